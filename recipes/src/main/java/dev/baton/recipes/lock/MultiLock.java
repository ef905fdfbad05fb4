package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A group of locks that are acquired together, all or none. Thread-safe.
 *
 * <p>The client acquires the locks one by one in path order, so clients with overlapping sets of locks cannot deadlock.
 * The handle is held as long as all the locks are. If one of them is lost, the client releases the others and the
 * handle is lost.
 *
 * <p>Each part has its own fencing token: pass {@link LockHandle#fencingToken(String)} to the resource that the part
 * protects. With more than one part, {@link LockHandle#fencingToken()} throws an {@link IllegalStateException}.
 */
public final class MultiLock implements FencedLock {
    private final List<FencedLock> locks;

    private MultiLock(List<FencedLock> locks) {
        this.locks = locks;
    }

    /**
     * Returns a lock that combines several locks with distinct paths. Nested multi-locks are flattened. Paths are
     * compared as the server sees them, including the chroot and the namespace.
     *
     * @param locks at least one lock. A {@link CohortLock} that wraps a multi-lock is not allowed, since its parts
     *     cannot be sorted among the others
     */
    public static MultiLock of(Collection<? extends FencedLock> locks) {
        List<FencedLock> ordered = new ArrayList<>();
        for (FencedLock lock : locks) {
            if (lock instanceof CohortLock cohort && cohort.wrapsMultiLock()) {
                throw new IllegalArgumentException("a cohort of several locks cannot be part of a multi-lock: " + lock);
            }
            ordered.addAll(lock instanceof MultiLock several ? several.locks : List.of(lock));
        }
        ordered.sort(Comparator.comparing(QueueLock::serverPathOf));
        long paths = ordered.stream().map(QueueLock::serverPathOf).distinct().count();
        if (ordered.isEmpty() || paths != ordered.size()) {
            throw new IllegalArgumentException(
                    "a multi-lock needs at least one lock, and must not contain a path twice: " + locks);
        }
        return new MultiLock(List.copyOf(ordered));
    }

    /** Returns the locks in the order of their acquisition. */
    List<FencedLock> locks() {
        return locks;
    }

    MultiLock forCaller(boolean keptByCaller) {
        return new MultiLock(locks.stream()
                .map(lock -> QueueLock.forCaller(lock, keptByCaller))
                .toList());
    }

    /** Returns all paths in the order of acquisition, separated by commas. */
    @Override
    public String path() {
        return locks.stream().map(FencedLock::path).collect(Collectors.joining(","));
    }

    /**
     * Acquires all locks. The timeout applies to all of them together. If the client loses one lock while it waits for
     * the next, it releases the others, and the acquisition fails with {@link LockLostException}.
     */
    @Override
    @CheckReturnValue
    public CompletableFuture<LockHandle> acquireAsync(Duration timeout) {
        Arguments.positive(timeout);
        long deadline = System.nanoTime() + RecipeContext.nanos(timeout);
        Step step = lock -> {
            CompletableFuture<LockHandle> one = CallbackFuture.sourceOf(
                    lock.acquireAsync(Duration.ofNanos(Math.max(1, deadline - System.nanoTime()))));
            return new Pending(one, one.thenApply(Optional::of));
        };
        RecipeContext context = QueueLock.contextOf(this);
        var all = new SequentialAcquisition<LockHandle>(context, forCaller(true).locks, step, handle -> handle, null);
        return context.call(all::start, LockHandle::release);
    }

    @Override
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        Step step = lock -> {
            CompletableFuture<Optional<LockHandle>> one = CallbackFuture.sourceOf(lock.tryAcquireAsync());
            return new Pending(one, one);
        };
        RecipeContext context = QueueLock.contextOf(this);
        var all = new SequentialAcquisition<>(
                context, forCaller(true).locks, step, Optional::of, Optional.<LockHandle>empty());
        return context.call(all::start, taken -> taken.ifPresent(LockHandle::release));
    }

    /**
     * The future that acquires one lock, and the result derived from it. Both are kept because cancelling the result
     * would not cancel the acquisition.
     */
    private record Pending(CompletableFuture<?> acquisition, CompletableFuture<Optional<LockHandle>> result) {}

    private interface Step {
        Pending acquire(FencedLock lock);
    }

    /** Acquires the locks one at a time, and releases them all if an acquisition fails or a lock is lost. */
    private static final class SequentialAcquisition<T> {
        private final List<FencedLock> locks;
        private final Step step;
        private final Function<LockHandle, T> granted;
        private final @Nullable T whenBusy;
        private final CompletableFuture<T> result = new CompletableFuture<>();

        /** The parts can belong to different clients, so all their results are handled in this one context. */
        private final RecipeContext context;

        private final List<LockHandle> acquired = new ArrayList<>();
        private @Nullable CompletableFuture<?> current;

        SequentialAcquisition(
                RecipeContext context,
                List<FencedLock> locks,
                Step step,
                Function<LockHandle, T> granted,
                @Nullable T whenBusy) {
            this.context = context;
            this.locks = locks;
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
                handOver(new MultiHandle(
                        acquired, locks.stream().map(FencedLock::path).toList()));
                return;
            }
            try {
                Pending pending = step.acquire(locks.get(acquired.size()));
                current = pending.acquisition();
                pending.result().whenComplete((handle, error) -> context.execute(() -> answered(handle, error)));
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
            acquired.add(handle);
            CallbackFuture.sourceOf(handle.lost())
                    .thenAccept(reason -> context.execute(() -> {
                        if (reason != LostReason.CLIENT_CLOSED) {
                            lost(handle.path(), reason.toString());
                        } else if (!result.isDone()) {
                            fail(new ClientClosedException(new ErrorContext("lock", handle.path(), 0), Applied.NO));
                        }
                    }));
            next();
        }

        private void handOver(LockHandle all) {
            if (all.state() == LockState.LOST) {
                lost(all.path(), "one part of the multi-lock");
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
        return "MultiLock[" + path() + "]";
    }
}
