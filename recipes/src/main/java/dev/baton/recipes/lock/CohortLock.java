package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.node.OrderedNotifier;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.CohortMachine;
import dev.baton.recipes.internal.statemachine.CohortMachine.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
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
    private final CohortMachine machine;
    private final OrderedNotifier<Runnable> inbox = new OrderedNotifier<>();

    // only the thread that takes steps from the inbox uses these
    private final NavigableMap<Long, Member> members = new TreeMap<>();
    private final List<Output> outputs = new ArrayList<>();
    private @Nullable CompletableFuture<LockHandle> acquisition;
    private @Nullable LockHandle sharedHandle;
    private long acquiredNanos;
    private @Nullable Throwable refusal;
    private long lastMember;

    /** A waiting member. @param lock the shared lock with the trace of this member */
    private record Member(CompletableFuture<LockHandle> result, FencedLock lock) {}

    private CohortLock(FencedLock lock, int maxHandOvers, Duration handOverTime) {
        this.lock = lock;
        this.handOverNanos = RecipeTimer.boundedNanos(handOverTime);
        this.machine = new CohortMachine(maxHandOvers);
        inbox.subscribe(Runnable::run);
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
    public CompletableFuture<LockHandle> lockAsync(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("timeout is " + timeout + "; it must be positive");
        }
        Member member = new Member(new CompletableFuture<>(), QueueLock.withCurrentTrace(lock));
        post(() -> join(member, timeout));
        return QueueLock.callbacksOf(lock).result(member.result(), LockHandle::release);
    }

    /** Acquires the lock if no member of this process and no other participant holds it or waits for it. */
    @Override
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryLockAsync() {
        return lock.tryLockAsync();
    }

    private void join(Member who, Duration timeout) {
        long member = ++lastMember;
        members.put(member, who);
        CompletableFuture<LockHandle> result = who.result();
        var timer = RecipeTimer.after(
                timeout,
                () -> result.completeExceptionally(new LockTimeoutException(
                        new ErrorContext("lock", path(), 0), timeout, "waiting in this process")));
        result.whenComplete((handle, error) -> {
            timer.cancel(false);
            if (error != null) {
                post(() -> leave(member));
            }
        });
        machine.join(member, outputs);
        execute();
    }

    private void leave(long member) {
        members.remove(member);
        if (sharedHandle != null && mustRelease(sharedHandle)) {
            machine.recall(outputs);
        }
        machine.leave(member, outputs);
        execute();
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

    /** Executes a step. One thread at a time executes the steps of all members. */
    private void post(Runnable step) {
        inbox.publish(step);
        inbox.deliver();
    }

    private void execute() {
        while (!outputs.isEmpty()) {
            Output output = outputs.remove(0);
            if (output instanceof Output.Acquire) {
                begin();
            } else if (output instanceof Output.Cancel && acquisition != null) {
                acquisition.cancel(false);
            } else if (output instanceof Output.Return && sharedHandle != null) {
                sharedHandle.release();
                sharedHandle = null;
                machine.returned(outputs);
            } else if (output instanceof Output.Grant grant) {
                grant(grant.member());
            } else if (output instanceof Output.Refuse refuse) {
                refuse(refuse.member());
            }
        }
    }

    private void begin() {
        FencedLock asked =
                members.isEmpty() ? lock : members.firstEntry().getValue().lock();
        CompletableFuture<LockHandle> next =
                CallbackFuture.sourceOf(RecipeUtils.futureOf(() -> asked.lockAsync(PROCESS_TIMEOUT)));
        acquisition = next;
        next.whenComplete((handle, error) -> post(() -> acquired(handle, error)));
    }

    private void acquired(@Nullable LockHandle handle, @Nullable Throwable error) {
        acquisition = null;
        if (handle == null) {
            refusal = error == null ? null : RecipeUtils.unwrapped(error);
            machine.refused(outputs);
        } else {
            sharedHandle = handle;
            acquiredNanos = System.nanoTime();
            CallbackFuture.sourceOf(handle.lost()).thenRun(() -> post(() -> lost(handle)));
            machine.granted(outputs);
        }
        execute();
    }

    private void lost(LockHandle handle) {
        if (sharedHandle == handle) {
            sharedHandle = null;
            machine.lost(outputs);
            execute();
        }
    }

    private void grant(long member) {
        Member who = members.remove(member);
        LockHandle handle = sharedHandle;
        if (who == null || handle == null) {
            machine.leave(member, outputs);
            return;
        }
        LockHandle own = new CohortHandle(handle, () -> post(() -> leave(member)));
        if (!who.result().complete(own)) {
            own.release();
        }
    }

    private void refuse(long member) {
        Member who = members.remove(member);
        Throwable why = refusal;
        if (who != null) {
            who.result()
                    .completeExceptionally(
                            why != null
                                    ? why
                                    : new LockLostException(new ErrorContext("lock", path(), 0), "not acquired"));
        }
    }

    @Override
    public String toString() {
        return "CohortLock[" + lock + ", " + machine + "]";
    }
}
