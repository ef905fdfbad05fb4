package dev.baton.recipes.lock;

import dev.baton.recipes.LostReason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Adapts a distributed lock to the JDK's {@code Lock} interface; see {@link FencedLock#asJavaLock()}. The lock is
 * reentrant and owned by a thread. Thread-safe.
 *
 * <ul>
 *   <li><b>Instances for the same lock and client are interchangeable.</b> A thread that has locked one of them also
 *       holds the others, and can unlock any of them. The exception is {@link CohortLock}, whose instances are always
 *       separate.
 *   <li><b>A thread never waits for itself.</b> Methods that wait throw an {@link IllegalStateException} if the thread
 *       holds the same path through a different kind of view: the other half of a read-write lock, a cohort lock or a
 *       multi-lock. To go from writing to reading, use handles and {@link DistributedReadWriteLock#downgrade}.
 *   <li><b>If the lock is lost while a thread holds it</b>, that thread's next locking call acquires it again, with a
 *       larger fencing token. If that call is {@code tryLock} and returns false, the thread no longer holds the lock.
 *       Otherwise its final {@link #unlock()} reports the loss.
 *   <li><b>A suspended lock counts as lost</b> if a call finds that its {@linkplain LockHandle#remainingLease() lease}
 *       has run out. Until then, the session cannot have expired, so reentrant calls and {@code unlock} succeed. They
 *       send no request, and do not detect that an operator has deleted the znode or killed the session. If a jump of
 *       the wall clock has ended the lease, a call first waits up to 500 ms for its renewal.
 *   <li><b>While a closing client waits for the thread</b>, reentrant calls and {@code unlock} still succeed.
 * </ul>
 */
public final class JavaLock extends ThreadOwnedLock<LockHandle> {
    private final FencedLock lock;

    JavaLock(FencedLock lock, Object identity, Object queueKey) {
        super(lock.path(), identity, List.of(queueKey));
        this.lock = lock;
    }

    /**
     * Returns the handle of the lock held by this thread, for access to its fencing token and state. Do not release the
     * handle; call {@link #unlock()} instead.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     */
    public LockHandle handle() {
        return currentHandle();
    }

    @Override
    Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        return lock.tryAcquire(timeout);
    }

    @Override
    void release(LockHandle handle) {
        handle.release();
    }

    @Override
    void giveUp(LockHandle handle) {
        if (handle instanceof NodeHandle node) {
            // Report a loss instead of a release, so that the handle's listeners and the metrics see it.
            node.context.execute(() -> node.held.giveUp(LostReason.UNVERIFIABLE));
        } else {
            handle.release();
        }
    }
}
