package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.contention.SessionLease;
import dev.baton.recipes.internal.node.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A lock for many threads of one process that acquire it frequently. The threads queue locally and
 * hand the lock over to each other while the process holds a single znode. They must all use the same instance.
 * Thread-safe.
 *
 * <p>After a maximum number of hand-overs, or a maximum time, the process releases the lock so that other processes get
 * their turn. They still wait longer than with a plain lock. After a revocation request, the process stops handing the
 * lock over.
 *
 * <p>Threads that share a znode have the same fencing token, so a resource that checks tokens distinguishes processes,
 * not the threads of one process. Loss and suspension apply to all of them. {@link LockOptions#withMaxHold} applies to
 * the znode, so make it longer than {@code handOverTime}. Commit a {@linkplain LockHandle#fence fenced} transaction
 * before you release the handle, because its check passes for as long as any thread holds the znode.
 */
public final class CohortLock implements FencedLock {
    /** The timeout for acquiring the shared lock on behalf of the whole process. Each contender has its own timeout. */
    private static final Duration PROCESS_TIMEOUT = Duration.ofDays(1);

    final QueueLock lock;
    private final long handOverNanos;
    private final CohortMachine<Contender> machine;
    private final RecipeContext context;

    /**
     * Serializes access to the state machine and the fields below. It is not the event loop, because a detour through
     * the loop would make local hand-overs a third slower.
     */
    private final Executor steps = new CallerRunsQueue();

    private @Nullable CompletableFuture<?> acquisition;
    private @Nullable LockHandle sharedHandle;

    private @Nullable Contender holder;
    private long grantedNanos;
    private long acquiredNanos;
    private boolean cancelled;

    /** Completes with the result of the initial non-blocking attempt to acquire the shared lock, if one was made. */
    private CompletableFuture<Boolean> probed = CompletableFuture.completedFuture(true);

    /**
     * A call that waits for the lock, or holds it.
     *
     * @param lock the shared lock, carrying this contender's trace id
     * @param brief whether its timeout is so short that it can expire before the server replies
     */
    private record Contender(CompletableFuture<LockHandle> result, FencedLock lock, Thread thread, boolean brief) {}

    private CohortLock(QueueLock lock, int maxHandOvers, Duration handOverTime) {
        this.lock = lock;
        this.context = lock.context;
        this.handOverNanos = RecipeContext.nanos(handOverTime);
        this.machine = new CohortMachine<>(maxHandOvers, new Commands());
    }

    /**
     * Returns a lock that shares the given lock among the threads of this process.
     *
     * @param lock the lock to share; for a cohort lock, the lock that it shares
     * @param maxHandOvers how many times the process hands the lock over before releasing it; at least 1
     * @throws IllegalArgumentException if the lock is not one of Baton's own, such as a decorator or a mock
     */
    public static CohortLock of(FencedLock lock, int maxHandOvers) {
        return of(lock, maxHandOvers, PROCESS_TIMEOUT);
    }

    /**
     * Returns a lock that shares the given lock among the threads of this process, for a limited time per acquisition.
     *
     * @param lock the lock to share; for a cohort lock, the lock that it shares
     * @param maxHandOvers how many times the process hands the lock over before releasing it; at least 1
     * @param handOverTime how long after acquiring the lock the process keeps handing it over; positive. The last
     *     holder keeps the lock until it releases it
     * @throws IllegalArgumentException if the lock is not one of Baton's own, such as a decorator or a mock
     */
    public static CohortLock of(FencedLock lock, int maxHandOvers, Duration handOverTime) {
        Arguments.atLeast("maxHandOvers", maxHandOvers, 1);
        return new CohortLock(
                QueueLock.underlying(lock), maxHandOvers, Arguments.positive("handOverTime", handOverTime));
    }

    @Override
    public String path() {
        return lock.path();
    }

    @Override
    @CheckReturnValue
    public LockHandle acquire(Duration timeout) throws InterruptedException {
        context.checkMayLock(path());
        return AbstractHandle.keptByCaller(context.await(() -> acquireAsync(timeout)));
    }

    @Override
    @CheckReturnValue
    public CompletableFuture<LockHandle> acquireAsync(Duration timeout) {
        return CallbackFuture.of(join(timeout), context::callback, LockHandle::release);
    }

    @Override
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire() {
        context.checkMayLock(path());
        return context.awaitRead("lock", path(), this::tryAcquireAsync).map(AbstractHandle::keptByCaller);
    }

    /** Acquires the lock if no thread of this process and no other participant holds it or waits for it. */
    @Override
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        return lock.tryAcquireAsync();
    }

    @Override
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        context.checkMayLock(path());
        return context.await(timeout, () -> tryAcquireAsync(timeout)).map(AbstractHandle::keptByCaller);
    }

    @Override
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(Duration timeout) {
        return timeout.isZero()
                ? tryAcquireAsync()
                : CallbackFuture.of(
                        LockFailures.emptyAfterTimeout(join(timeout), LockHandle::release),
                        context::callback,
                        taken -> taken.ifPresent(LockHandle::release));
    }

    @Override
    public JavaLock asJavaLock() {
        return new JavaLock(this, /* identity= */ this, lock.queueKey());
    }

    private CompletableFuture<LockHandle> join(Duration timeout) {
        Arguments.positive(timeout);
        Contender contender = new Contender(
                new CompletableFuture<>(),
                lock.forCaller(false),
                Thread.currentThread(),
                timeout.compareTo(Waits.replyTimeout(context.client())) < 0);
        steps.execute(() -> join(contender, timeout));
        return contender.result();
    }

    private void join(Contender contender, Duration timeout) {
        CompletableFuture<LockHandle> result = contender.result();
        Runnable giveUp = () -> steps.execute(() -> describeTimeout(contender.thread())
                .thenAccept(report -> result.completeExceptionally(new LockTimeoutException(
                        new ErrorContext("lock", path(), 0), timeout, report.text(), report.isBusy()))));
        Runnable timedOut = () -> {
            if (contender.brief()) {
                context.onTimeout(result, Waits.replyTimeout(context.client()).minus(timeout), giveUp);
                probed.thenRun(giveUp);
            } else {
                giveUp.run();
            }
        };
        context.onTimeout(result, timeout, () -> steps.execute(timedOut));
        result.whenComplete((handle, error) -> {
            if (error != null) {
                steps.execute(() -> leave(contender));
            }
        });
        machine.join(contender);
    }

    private CompletableFuture<TimeoutReport> describeTimeout(Thread caller) {
        Contender current = holder;
        if (sharedHandle == null || current == null) {
            return TimeoutReport.ofLongestWaiting(context.client(), path(), caller);
        }
        return CompletableFuture.completedFuture(TimeoutReport.ofCohort(
                context.client(),
                current.thread(),
                caller,
                Duration.ofNanos(System.nanoTime() - grantedNanos),
                Math.max(0, machine.waitingCount() - 1)));
    }

    private void leave(Contender contender) {
        if (sharedHandle != null && mustRelease(sharedHandle)) {
            machine.recall();
        }
        machine.leave(contender);
    }

    /**
     * Returns whether the process must release the lock instead of handing it over. Like any new holder, the next
     * thread needs enough of the lease to start work. Without that, only the ensemble can admit it.
     */
    private boolean mustRelease(LockHandle handle) {
        boolean usable = handle.isHeld() && new SessionLease(context, handle.sessionId()).isSufficient();
        return System.nanoTime() - acquiredNanos >= handOverNanos || isRevoked(handle) || !usable;
    }

    /**
     * Returns whether revocation of the shared lock has been requested. This method gets a new future from the handle
     * on every call, because a cached future could complete later than the future that the lock holder is watching.
     */
    private static boolean isRevoked(LockHandle handle) {
        // Try to complete the source, which fails if revocation has already completed it. Completing it also detaches
        // it from the handle, which would otherwise retain one future per hand-over.
        return !CallbackFuture.awaited(handle.revocationRequested()).complete(null);
    }

    private void acquired(@Nullable LockHandle handle, @Nullable Throwable error) {
        acquisition = null;
        if (handle == null) {
            machine.refused(
                    error != null
                            ? CallbackFuture.unwrapped(error)
                            : new LockLostException(new ErrorContext("lock", path(), 0), "not acquired"));
        } else {
            sharedHandle = handle;

            acquiredNanos = System.nanoTime();
            CallbackFuture.sourceOf(handle.lost()).thenRun(() -> steps.execute(() -> lost(handle)));
            machine.granted();
        }
    }

    private void lost(LockHandle handle) {
        if (sharedHandle == handle) {
            sharedHandle = null;
            machine.lost();
        }
    }

    /**
     * Runs steps one at a time and in order. A thread that adds a step while none is running executes the queue itself.
     */
    private static final class CallerRunsQueue implements Executor {
        private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
        private final AtomicInteger unfinished = new AtomicInteger();

        @Override
        public void execute(Runnable step) {
            waiting.add(step);
            if (unfinished.getAndIncrement() > 0) {
                return;
            }
            do {
                try {
                    waiting.remove().run();
                } catch (Throwable e) {
                    SafeLogger.of(CohortLock.class).error("internal error in a cohort lock", e);
                }
            } while (unfinished.decrementAndGet() > 0);
        }
    }

    /** Executes the commands of the state machine, and reports each result in a later task. */
    private final class Commands implements CohortMachine.Commands<Contender> {
        @Override
        public void acquire(Contender first) {
            cancelled = false;
            if (first.brief()) {
                probe(first);
            } else {
                enqueue(first);
            }
        }

        /**
         * Tries to acquire the shared lock without waiting. Unlike a waiting acquisition, this reveals whether the lock
         * is contended.
         */
        private void probe(Contender first) {
            CompletableFuture<Boolean> answered = new CompletableFuture<>();
            CompletableFuture<Optional<LockHandle>> attempt =
                    CallbackFuture.sourceOf(first.lock().tryAcquireAsync());
            probed = answered;
            acquisition = attempt;
            attempt.whenComplete((taken, error) -> steps.execute(() -> {
                if (error == null && taken.isPresent()) {
                    acquired(taken.get(), null);
                } else if (error != null && !(CallbackFuture.unwrapped(error) instanceof LockTimeoutException)) {
                    acquired(null, error);
                } else if (cancelled) {
                    acquired(null, new CancellationException());
                } else {
                    enqueue(first);
                }
                answered.complete(true);
            }));
        }

        private void enqueue(Contender first) {
            CompletableFuture<LockHandle> next =
                    CallbackFuture.sourceOf(first.lock().acquireAsync(PROCESS_TIMEOUT));
            acquisition = next;
            next.whenComplete((handle, error) -> steps.execute(() -> acquired(handle, error)));
        }

        @Override
        public void cancel() {
            cancelled = true;
            Objects.requireNonNull(acquisition).cancel(false);
        }

        @Override
        public void release() {
            LockHandle handle = Objects.requireNonNull(sharedHandle);
            sharedHandle = null;
            handle.release();
        }

        @Override
        public void grant(Contender contender) {
            holder = contender;
            grantedNanos = System.nanoTime();
            LockHandle own = new CohortHandle(
                    path(), context, Objects.requireNonNull(sharedHandle), () -> steps.execute(() -> leave(contender)));
            if (!contender.result().complete(own)) {
                own.release();
            }
        }

        @Override
        public void refuse(Contender contender, Throwable error) {
            contender.result().completeExceptionally(error);
        }
    }

    @Override
    public String toString() {
        return "CohortLock[" + lock + "]";
    }
}
