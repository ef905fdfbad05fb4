package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A group of locks that are acquired together, all or none. Thread-safe.
 *
 * <p>The client acquires the locks one by one in path order, so clients with overlapping sets of locks cannot deadlock.
 * The handle is held as long as all the locks are. If one of them is lost, the client releases the others and the
 * handle is lost.
 *
 * <p>The methods behave like those of a {@link FencedLock}. The handle has a fencing token for each part instead of a
 * single one: pass {@link MultiLockHandle#fencingToken(String)} to the resource that the part protects.
 */
public final class MultiLock {
    /** One of the locks, and its queue of znodes. The two differ only for a {@link CohortLock}. */
    private record Part(FencedLock lock, QueueLock queue) {
        String serverPath() {
            return queue.context.serverPath(queue.path());
        }

        Object identity() {
            return lock instanceof CohortLock ? lock : queue.identity();
        }

        FencedLock forCaller() {
            // A copy of a cohort lock would have its own queue of waiters.
            return lock instanceof CohortLock ? lock : queue.forCaller(/* keptByCaller= */ true);
        }
    }

    /** The parts, in acquisition order. */
    private final List<Part> locks;

    private final List<String> paths;

    /** The parts can belong to different clients, so all their results are handled in this one context. */
    private final RecipeContext context;

    private MultiLock(List<Part> locks) {
        this.locks = locks;
        this.paths = locks.stream().map(part -> part.lock().path()).toList();
        this.context = locks.get(0).queue().context;
    }

    /**
     * Returns a lock that combines several locks. Sends no request.
     *
     * @param locks at least one lock. Their paths must differ as the server sees them, including the chroot and the
     *     namespace
     * @throws IllegalArgumentException if a lock is not one of Baton's own, such as a decorator or a mock
     */
    public static MultiLock of(Collection<? extends FencedLock> locks) {
        List<Part> ordered = locks.stream()
                .map(lock -> new Part(lock, QueueLock.underlying(lock)))
                .sorted(Comparator.comparing(Part::serverPath))
                .toList();
        long paths = ordered.stream().map(Part::serverPath).distinct().count();
        if (ordered.isEmpty() || paths != ordered.size()) {
            throw new IllegalArgumentException(
                    "a multi-lock needs at least one lock, and must not contain a path twice: " + locks);
        }
        return new MultiLock(ordered);
    }

    /**
     * Acquires all locks, waiting if necessary. See {@link FencedLock#acquire}.
     *
     * @param timeout the maximum time to wait for all of them together; positive
     * @throws LockLostException if the client loses one lock while it waits for the next. It releases the others
     */
    @CheckReturnValue
    public MultiLockHandle acquire(Duration timeout) throws InterruptedException {
        checkBlockingCall(timeout);
        return AbstractHandle.keptByCaller(context.await(() -> acquireAsync(timeout)));
    }

    /** Asynchronous version of {@link #acquire}. Cancel the future to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<MultiLockHandle> acquireAsync(Duration timeout) {
        return context.callNow(waiting(timeout)::start, MultiLockHandle::release);
    }

    /** Acquires all locks if they are free. See {@link FencedLock#tryAcquire()}. */
    @CheckReturnValue
    public Optional<MultiLockHandle> tryAcquire() {
        checkBlockingCall(Duration.ZERO);
        return context.awaitRead("lock", allPaths(), this::tryAcquireAsync).map(AbstractHandle::keptByCaller);
    }

    /** Asynchronous version of {@link #tryAcquire()}. */
    @CheckReturnValue
    public CompletableFuture<Optional<MultiLockHandle>> tryAcquireAsync() {
        Step step = lock -> CallbackFuture.sourceOf(lock.tryAcquireAsync());
        var all = new SequentialAcquisition<>(step, Optional::of, Optional.<MultiLockHandle>empty());
        return context.callNow(all::start, taken -> taken.ifPresent(MultiLockHandle::release));
    }

    /** Acquires all locks if they become available before the timeout. See {@link FencedLock#tryAcquire(Duration)}. */
    @CheckReturnValue
    public Optional<MultiLockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        checkBlockingCall(timeout);
        return context.await(timeout, () -> tryAcquireAsync(timeout)).map(AbstractHandle::keptByCaller);
    }

    /** Asynchronous version of {@link #tryAcquire(Duration)}. Cancel the future to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<Optional<MultiLockHandle>> tryAcquireAsync(Duration timeout) {
        if (timeout.isZero()) {
            return tryAcquireAsync();
        }
        SequentialAcquisition<MultiLockHandle> all = waiting(timeout);
        return context.callNow(
                () -> LockFailures.emptyAfterTimeout(all.start(), MultiLockHandle::release),
                taken -> taken.ifPresent(MultiLockHandle::release));
    }

    /** Acquires all locks, runs a task on the calling thread, and releases them. See {@link FencedLock#withLock}. */
    public <T, E extends Exception> T withLock(Duration timeout, MultiLockedTask<T, E> task)
            throws E, InterruptedException {
        Objects.requireNonNull(task, "task");
        try (MultiLockHandle handle = acquire(timeout)) {
            return handle.run(task);
        }
    }

    /**
     * Returns a view of this lock that is reentrant and owned by a thread. It behaves like a {@link JavaLock}, but
     * offers no fencing tokens.
     */
    public Lock asJavaLock() {
        Object identity = locks.stream().map(Part::identity).toList();
        List<Object> queueKeys =
                locks.stream().map(part -> part.queue().queueKey()).toList();
        return new ThreadOwnedLock<MultiLockHandle>(allPaths(), identity, queueKeys) {
            @Override
            Optional<MultiLockHandle> tryAcquire(Duration timeout) throws InterruptedException {
                return MultiLock.this.tryAcquire(timeout);
            }

            @Override
            void release(MultiLockHandle handle) {
                handle.release();
            }
        };
    }

    private String allPaths() {
        return String.join(",", paths);
    }

    private void checkBlockingCall(Duration timeout) {
        for (Part part : locks) {
            part.queue().context.checkMayLock(part.lock().path());
            part.queue().context.blocking().checkMayWait(timeout);
        }
    }

    private SequentialAcquisition<MultiLockHandle> waiting(Duration timeout) {
        long deadline = System.nanoTime() + RecipeContext.nanos(Arguments.positive(timeout));
        Step step = lock -> {
            CompletableFuture<LockHandle> one = CallbackFuture.sourceOf(
                    lock.acquireAsync(Duration.ofNanos(Math.max(1, deadline - System.nanoTime()))));
            return Futures.mapped(one, Optional::of, taken -> taken.ifPresent(LockHandle::release));
        };
        return new SequentialAcquisition<>(step, handle -> handle, null);
    }

    private interface Step {
        CompletableFuture<Optional<LockHandle>> acquire(FencedLock lock);
    }

    /** Acquires the locks one at a time, and releases them all if an acquisition fails or a lock is lost. */
    private final class SequentialAcquisition<T> {
        /** The locks, with the owner and trace id of the thread that creates this object. */
        private final List<FencedLock> parts =
                locks.stream().map(Part::forCaller).toList();

        private final Step step;
        private final Function<MultiLockHandle, T> granted;
        private final @Nullable T whenBusy;
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final List<LockHandle> acquired = new ArrayList<>();
        private @Nullable CompletableFuture<?> current;

        SequentialAcquisition(Step step, Function<MultiLockHandle, T> granted, @Nullable T whenBusy) {
            this.step = step;
            this.granted = granted;
            this.whenBusy = whenBusy;
        }

        CompletableFuture<T> start() {
            next();
            result.whenComplete((handle, error) -> {
                if (error != null) {
                    context.execute(this::releaseAcquired);
                }
            });
            return result;
        }

        private void next() {
            if (acquired.size() == locks.size()) {
                handOver(new MultiHandle(paths, context, acquired));
                return;
            }
            try {
                CompletableFuture<Optional<LockHandle>> pending = step.acquire(parts.get(acquired.size()));
                current = pending;
                pending.whenComplete((handle, error) -> context.execute(() -> answered(handle, error)));
            } catch (Throwable e) {
                fail(e);
            }
        }

        private void answered(@Nullable Optional<LockHandle> answer, @Nullable Throwable error) {
            current = null;
            if (answer != null && answer.isPresent()) {
                take(answer.get());
            } else if (answer != null && whenBusy != null) {
                releaseAcquired();
                result.complete(whenBusy);
            } else {
                fail(
                        error == null
                                ? new IllegalStateException("unexpected outcome BUSY for an acquisition that waits")
                                : CallbackFuture.unwrapped(error));
            }
        }

        private void take(LockHandle handle) {
            if (result.isDone()) {
                // the caller has given up in the meantime
                handle.release();
                return;
            }
            String path = paths.get(acquired.size());
            acquired.add(handle);
            CallbackFuture.sourceOf(handle.lost())
                    .thenAccept(reason -> context.execute(() -> {
                        if (reason != LostReason.CLIENT_CLOSED) {
                            lost(path, reason.toString());
                        } else if (!result.isDone()) {
                            fail(new ClientClosedException(new ErrorContext("lock", path, 0), Applied.NO));
                        }
                    }));
            next();
        }

        private void handOver(MultiLockHandle all) {
            if (all.state() == LockState.LOST) {
                lost(allPaths(), "one part of the multi-lock");
            } else if (!result.complete(granted.apply(all))) {
                all.release();
            }
        }

        /** Fails the acquisition after one lock was lost. The caller decides whether to retry. */
        private void lost(String path, String why) {
            if (!result.isDone()) {
                fail(new LockLostException(
                        new ErrorContext("lock", path, 0), "lost while the other locks were being acquired: " + why));
            }
        }

        private void fail(Throwable cause) {
            releaseAcquired();
            result.completeExceptionally(cause);
        }

        private void releaseAcquired() {
            if (current != null) {
                current.cancel(false);
            }
            for (int i = acquired.size() - 1; i >= 0; i--) {
                acquired.get(i).release();
            }
            acquired.clear();
        }
    }

    @Override
    public String toString() {
        return "MultiLock[" + allPaths() + "]";
    }
}
