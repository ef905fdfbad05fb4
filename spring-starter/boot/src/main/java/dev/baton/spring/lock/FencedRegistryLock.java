package dev.baton.spring.lock;

import dev.baton.recipes.lock.LockHandle;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * A {@link Lock} across processes with a fencing token. A thread owns it, and the lock is reentrant.
 *
 * <ul>
 *   <li>In a transaction of Spring, {@link #unlock()} has an effect only after the transaction has ended. So the next
 *       holder sees the changes. If the lock was lost, the transaction rolls back.
 *   <li>{@link #lock()} waits without a time limit, also after the loss of the connection or of the session.
 *   <li>{@link #unlock()} throws {@link java.util.ConcurrentModificationException} if the lock was lost, as the other
 *       registries of Spring Integration do. Another holder can have worked at the same time. A resource that checks
 *       the fencing token rejects the late writes.
 *   <li>If a thread acquires the lock again after the loss, it gets a new hold with a larger fencing token. If
 *       {@code tryLock} then returns false, the thread holds the lock no longer.
 *   <li>Failed requests throw {@link dev.baton.client.error.BatonException}.
 *   <li>The lock has no conditions.
 * </ul>
 */
public interface FencedRegistryLock extends Lock {
    /**
     * Returns the fencing token of the current hold; see {@link LockHandle#fencingToken()}.
     *
     * @throws IllegalMonitorStateException if the calling thread does not hold the lock
     */
    long fencingToken();

    /**
     * Returns the handle of the current hold. Use it to check whether the lock is still held and to learn of its loss.
     * Do not release it: {@link #unlock()} does.
     *
     * @throws IllegalMonitorStateException if the calling thread does not hold the lock
     */
    LockHandle handle();

    /** Throws {@link UnsupportedOperationException}. */
    @Override
    default Condition newCondition() {
        throw new UnsupportedOperationException("a lock across processes has no conditions");
    }
}
