package dev.baton.spring.lock;

import dev.baton.recipes.lock.LockHandle;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * A distributed {@link Lock} with a fencing token. It is reentrant and owned by a thread.
 *
 * <ul>
 *   <li>Inside a Spring transaction, {@link #unlock()} takes effect only after the transaction completes, so the next
 *       holder sees the changes. If the lock was lost, the transaction rolls back.
 *   <li>A transaction during which its thread has held the lock commits only if the client can prove that it still holds
 *       the lock. Otherwise it rolls back with a {@link dev.baton.recipes.LockLostException}, or with the exception of
 *       {@code unlock()} if it has called that method and the lock is lost.
 *   <li>The default database fence covers what the thread writes while it holds the lock, also in auto-commit mode.
 *   <li>In a callback after a transaction, such as a {@code @TransactionalEventListener} without {@code @Async},
 *       acquiring the lock throws an {@link IllegalStateException}, unless the thread already holds it.
 *   <li>{@link #lock()} waits indefinitely, even across connection loss and session expiry. But while a transaction of the
 *       thread keeps a lock that it has unlocked, two transactions could wait for each other. {@code lock()} and
 *       {@code lockInterruptibly()} then throw a {@link org.springframework.dao.CannotAcquireLockException} after the
 *       session timeout plus five seconds.
 *   <li>{@link #unlock()} throws {@link java.util.ConcurrentModificationException} if the lock was lost, as Spring
 *       Integration's other registries do. Another holder may have been active at the same time. A resource that checks
 *       the fencing token rejects the late writes.
 *   <li>If a thread reacquires a lost lock, it gets a new hold with a larger fencing token. If {@code tryLock} then
 *       returns false, the thread no longer holds the lock. Otherwise its transactions fail until its last
 *       {@code unlock()}.
 *   <li>Failed requests throw {@link dev.baton.client.error.BatonException}.
 *   <li>Conditions are not supported.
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
     * Returns the handle of the current hold. Use it to check whether the lock is still held or to be notified if it is
     * lost. Do not release the handle; call {@link #unlock()} instead.
     *
     * @throws IllegalMonitorStateException if the calling thread does not hold the lock
     */
    LockHandle handle();

    /** Throws {@link UnsupportedOperationException}. */
    @Override
    default Condition newCondition() {
        throw new UnsupportedOperationException("a distributed lock does not support conditions");
    }
}
