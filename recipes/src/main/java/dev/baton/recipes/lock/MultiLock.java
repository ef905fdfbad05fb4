package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.SerialExecutor;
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
 * Several locks that a client acquires together: all or none. Thread-safe.
 *
 * <p>The client acquires them one after the other in the order of their paths. So clients with overlapping sets of
 * locks never wait for each other in a cycle. The handle is held while the client holds each of the locks. When the
 * client loses one of them, it releases the others, and the handle is lost.
 */
public final class MultiLock implements FencedLock {
    private final List<FencedLock> locks;

    private MultiLock(List<FencedLock> locks) {
        this.locks = locks;
    }

    /**
     * Returns a lock that consists of several locks with different paths. It replaces another multi-lock by its parts.
     *
     * @param locks at least one. A {@link CohortLock} of a multi-lock is not allowed, since its parts cannot be sorted
     *     among the others
     */
    public static MultiLock of(Collection<? extends FencedLock> locks) {
        List<FencedLock> ordered = new ArrayList<>();
        for (FencedLock lock : locks) {
            if (lock instanceof CohortLock cohort && cohort.isOfSeveral()) {
                throw new IllegalArgumentException("a cohort of several locks cannot be part of a multi-lock: " + lock);
            }
            ordered.addAll(lock instanceof MultiLock several ? several.locks : List.of(lock));
        }
        ordered.sort(Comparator.comparing(FencedLock::path));
        long paths = ordered.stream().map(FencedLock::path).distinct().count();
        if (ordered.isEmpty() || paths != ordered.size()) {
            throw new IllegalArgumentException(
                    "a multi-lock needs at least one lock, and each path only once: " + locks);
        }
        return new MultiLock(List.copyOf(ordered));
    }

    /** Returns the locks in the order of their acquisition. */
    List<FencedLock> locks() {
        return locks;
    }

    MultiLock withCurrentTrace() {
        return new MultiLock(locks.stream().map(QueueLock::withCurrentTrace).toList());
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
        long deadline = System.nanoTime() + RecipeTimer.boundedNanos(timeout);
        Step step = lock -> {
            CompletableFuture<LockHandle> one = CallbackFuture.sourceOf(
                    lock.acquireAsync(Duration.ofNanos(Math.max(1, deadline - System.nanoTime()))));
            return new Pending(one, one.thenApply(Optional::of));
        };
        return QueueLock.callbacksOf(this)
                .result(
                        new SequentialAcquisition<LockHandle>(withCurrentTrace().locks, step, handle -> handle, null)
                                .start(),
                        LockHandle::release);
    }

    @Override
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        Step step = lock -> {
            CompletableFuture<Optional<LockHandle>> one = CallbackFuture.sourceOf(lock.tryAcquireAsync());
            return new Pending(one, one);
        };
        return QueueLock.callbacksOf(this)
                .result(
                        new SequentialAcquisition<>(
                                        withCurrentTrace().locks, step, Optional::of, Optional.<LockHandle>empty())
                                .start(),
                        taken -> taken.ifPresent(LockHandle::release));
    }

    /** The acquisition of one lock, and its result. To cancel the result would not cancel the acquisition. */
    private record Pending(CompletableFuture<?> acquisition, CompletableFuture<Optional<LockHandle>> result) {}

    private interface Step {
        Pending acquire(FencedLock lock);
    }

    /** Acquires one lock after the other, and releases them when one acquisition fails or one lock is lost. */
    private static final class SequentialAcquisition<T> {
        private final List<FencedLock> locks;
        private final Step step;
        private final Function<LockHandle, T> granted;
        private final @Nullable T whenBusy;
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final SerialExecutor serial = new SerialExecutor();

        // only tasks of serial use these
        private final List<LockHandle> acquired = new ArrayList<>();
        private @Nullable CompletableFuture<?> current;

        SequentialAcquisition(
                List<FencedLock> locks, Step step, Function<LockHandle, T> granted, @Nullable T whenBusy) {
            this.locks = locks;
            this.step = step;
            this.granted = granted;
            this.whenBusy = whenBusy;
        }

        CompletableFuture<T> start() {
            serial.execute(this::next);
            result.whenComplete((handle, error) -> {
                if (error != null) {
                    serial.execute(this::releaseAcquired);
                }
            });
            return result;
        }

        private void next() {
            if (acquired.size() == locks.size()) {
                handOver(new MultiHandle(acquired));
                return;
            }
            try {
                Pending pending = step.acquire(locks.get(acquired.size()));
                current = pending.acquisition();
                pending.result().whenComplete((handle, error) -> serial.execute(() -> answered(handle, error)));
            } catch (RuntimeException e) {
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
                                ? new IllegalStateException("an acquisition that waits cannot end with BUSY")
                                : CallbackFuture.unwrapped(error));
            }
        }

        private void take(LockHandle handle) {
            if (result.isDone()) {
                // the caller has given up meanwhile
                handle.release();
                return;
            }
            acquired.add(handle);
            CallbackFuture.sourceOf(handle.lost())
                    .thenAccept(reason -> serial.execute(() -> lost(handle.path(), reason.toString())));
            next();
        }

        private void handOver(LockHandle all) {
            if (all.state() == LockState.LOST) {
                lost(all.path(), "one of several");
            } else if (!result.complete(granted.apply(all))) {
                all.release();
            }
        }

        /** Ends the acquisition after the loss of one lock. The caller decides whether to try again. */
        private void lost(String path, String why) {
            if (!result.isDone()) {
                fail(new LockLostException(
                        new ErrorContext("lock", path, 0), "lost during the acquisition of the others: " + why));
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
