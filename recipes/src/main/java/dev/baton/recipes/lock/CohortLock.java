package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A lock for many threads of one process that need it often. They wait in this process, and pass the lock on to each
 * other while the process holds one znode. All of them must use this object. Thread-safe.
 *
 * <p>After a number of hand-overs, or after a time, the process releases the lock, so that other processes get their
 * turn. Other processes wait longer than with a plain lock. After a request for revocation the process passes the lock
 * on no more.
 *
 * <p>All members of the process have the same fencing token while they share a znode. So a resource that checks tokens
 * distinguishes processes, not the members of one process. Loss and suspension apply to all members.
 * {@link LockOptions#withMaxHold} applies to the znode, so choose it longer than {@code handOverTime}.
 */
public final class CohortLock implements FencedLock {
    /** The timeout of one acquisition for the whole process. The members have separate timeouts. */
    private static final Duration PROCESS_TIMEOUT = Duration.ofDays(1);

    private final FencedLock lock;
    private final long handOverNanos;
    private final CohortMachine<Member> machine;
    private final SerialExecutor serial = new SerialExecutor();

    // The executor guards these and the machine.
    private @Nullable CompletableFuture<LockHandle> acquisition;
    private @Nullable LockHandle sharedHandle;
    private long acquiredNanos;

    /** A waiting member. @param lock the shared lock with the trace of this member */
    private record Member(CompletableFuture<LockHandle> result, FencedLock lock) {}

    private CohortLock(FencedLock lock, int maxHandOvers, Duration handOverTime) {
        this.lock = lock;
        this.handOverNanos = RecipeTimer.boundedNanos(handOverTime);
        this.machine = new CohortMachine<>(maxHandOvers, new Commands());
    }

    /**
     * Returns a lock that shares another one among the threads of this process.
     *
     * @param maxHandOvers how often the process passes the lock on before it releases it; at least 1
     */
    public static CohortLock of(FencedLock lock, int maxHandOvers) {
        return of(lock, maxHandOvers, PROCESS_TIMEOUT);
    }

    /**
     * Returns a lock that shares another one among the threads of this process, with a limit in time.
     *
     * @param maxHandOvers how often the process passes the lock on before it releases it; at least 1
     * @param handOverTime how long after its acquisition the process passes the lock on; positive. The last holder
     *     keeps it until it releases it
     */
    public static CohortLock of(FencedLock lock, int maxHandOvers, Duration handOverTime) {
        if (maxHandOvers < 1) {
            throw new IllegalArgumentException("maxHandOvers is " + maxHandOvers + "; it must be at least 1");
        }
        return new CohortLock(lock, maxHandOvers, RecipeUtils.positive(handOverTime));
    }

    /** Returns the shared lock. */
    FencedLock shared() {
        return lock;
    }

    @Override
    public String path() {
        return lock.path();
    }

    /** Returns whether the shared lock consists of several locks. */
    boolean isOfSeveral() {
        return lock instanceof MultiLock || lock instanceof CohortLock inner && inner.isOfSeveral();
    }

    @Override
    @CheckReturnValue
    public CompletableFuture<LockHandle> acquireAsync(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("timeout is " + timeout + "; it must be positive");
        }
        Member member = new Member(new CompletableFuture<>(), QueueLock.withCurrentTrace(lock));
        serial.execute(() -> join(member, timeout));
        return QueueLock.callbacksOf(lock).result(member.result(), LockHandle::release);
    }

    /** Acquires the lock if no member of this process and no other participant holds it or waits for it. */
    @Override
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        return lock.tryAcquireAsync();
    }

    private void join(Member member, Duration timeout) {
        CompletableFuture<LockHandle> result = member.result();
        var timer = RecipeTimer.after(
                timeout,
                () -> result.completeExceptionally(new LockTimeoutException(
                        new ErrorContext("lock", path(), 0), timeout, "waiting in this process")));
        result.whenComplete((handle, error) -> {
            timer.cancel(false);
            if (error != null) {
                serial.execute(() -> leave(member));
            }
        });
        machine.join(member);
    }

    private void leave(Member member) {
        if (sharedHandle != null && mustRelease(sharedHandle)) {
            machine.recall();
        }
        machine.leave(member);
    }

    /**
     * Returns whether the process must release the lock, also because it cannot prove that it holds it. Then only the
     * ensemble can admit the next participant.
     */
    private boolean mustRelease(LockHandle handle) {
        return System.nanoTime() - acquiredNanos >= handOverNanos
                || CallbackFuture.sourceOf(handle.revocationRequested()).isDone()
                || !handle.isHeld();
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
            CallbackFuture.sourceOf(handle.lost()).thenRun(() -> serial.execute(() -> lost(handle)));
            machine.granted();
        }
    }

    private void lost(LockHandle handle) {
        if (sharedHandle == handle) {
            sharedHandle = null;
            machine.lost();
        }
    }

    /** Executes the commands of the machine, and passes each result to it through the executor. */
    private final class Commands implements CohortMachine.Commands<Member> {
        @Override
        public void acquire(Member first) {
            CompletableFuture<LockHandle> next = CallbackFuture.sourceOf(
                    RecipeUtils.futureOf(() -> first.lock().acquireAsync(PROCESS_TIMEOUT)));
            acquisition = next;
            next.whenComplete((handle, error) -> serial.execute(() -> acquired(handle, error)));
        }

        @Override
        public void cancel() {
            Objects.requireNonNull(acquisition).cancel(false);
        }

        @Override
        public void release() {
            LockHandle handle = Objects.requireNonNull(sharedHandle);
            sharedHandle = null;
            handle.release();
        }

        @Override
        public void grant(Member member) {
            LockHandle own =
                    new CohortHandle(Objects.requireNonNull(sharedHandle), () -> serial.execute(() -> leave(member)));
            if (!member.result().complete(own)) {
                own.release();
            }
        }

        @Override
        public void refuse(Member member, Throwable error) {
            member.result().completeExceptionally(error);
        }
    }

    @Override
    public String toString() {
        return "CohortLock[" + lock + "]";
    }
}
