package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.RequestInterruptedException;
import dev.baton.recipes.LockLostException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed lock that is held through a {@link LockHandle}: a {@link Mutex}, either side of a
 * {@link DistributedReadWriteLock}, or a {@link CohortLock}. A {@link MultiLock} acquires several of them together.
 *
 * <p><b>Keep the handle.</b> The lock belongs to the handle, not to the thread or to this object. Code that drops the
 * handle can neither release the lock nor find out that it was lost:
 *
 * <pre>{@code
 * mutex.acquire(timeout);                            // wrong: no code can release this lock
 * write();
 *
 * try (LockHandle lock = mutex.acquire(timeout)) {   // right
 *     write(lock.fencingToken());
 * }
 * }</pre>
 *
 * <p>{@link #withLock} manages the handle for you. A blocking call that is interrupted never leaves the lock held.
 * Locks are thread-safe but not reentrant; for reentrancy, see {@link #asJavaLock()}.
 *
 * <p>A timeout limits the wait for other participants and for a connection. A connected client waits up to two seconds
 * for the server's replies even if the timeout is shorter, so a free lock is acquired even with a very short timeout.
 * To wait indefinitely, pass {@code ChronoUnit.FOREVER.getDuration()}.
 */
public interface FencedLock {
    /** Returns the path of the lock, relative to the root of its client. */
    String path();

    /**
     * Acquires the lock, waiting if another participant holds it.
     *
     * @param timeout the maximum time to wait, including time spent disconnected; positive
     * @return a future that completes with the handle. It fails with {@link LockTimeoutException} if the timeout
     *     expires, or as described by the implementing class. Cancel it to stop waiting. If you complete it yourself,
     *     for example with {@code orTimeout}, the client releases the lock
     */
    @CheckReturnValue
    CompletableFuture<LockHandle> acquireAsync(Duration timeout);

    /**
     * Acquires the lock if no other participant holds it or is waiting for it.
     *
     * @return a future that completes with the handle, or with an empty result if another participant was first. It
     *     fails with {@link LockTimeoutException} if no server replies within the client's timeout, or as described by
     *     the implementing class
     */
    @CheckReturnValue
    CompletableFuture<Optional<LockHandle>> tryAcquireAsync();

    /**
     * Acquires the lock if it becomes available before the timeout.
     *
     * @param timeout the maximum time to wait, including time spent disconnected; zero behaves like
     *     {@link #tryAcquire()}
     * @return a future that completes with the handle, or with an empty result if the timeout expires; otherwise as for
     *     {@link #acquireAsync}
     */
    @CheckReturnValue
    CompletableFuture<Optional<LockHandle>> tryAcquireAsync(Duration timeout);

    /**
     * Acquires the lock, waiting if another participant holds it. Keep the returned handle, because it is the only way
     * to release the lock.
     *
     * @param timeout the maximum time to wait, including time spent disconnected; positive
     * @throws LockTimeoutException if the timeout expires
     * @throws IllegalStateException if it would wait on the client's callback thread, which could deadlock
     * @throws BatonException as described by the implementing class
     * @throws InterruptedException if the thread is interrupted
     */
    @CheckReturnValue
    LockHandle acquire(Duration timeout) throws InterruptedException;

    /**
     * Acquires the lock if no other participant holds it or is waiting for it.
     *
     * @return the handle, or empty if another participant was first
     * @throws LockTimeoutException if no server replies within the client's timeout
     * @throws BatonException as described by the implementing class
     * @throws RequestInterruptedException if the thread is interrupted; the interrupt status stays set, and the lock is
     *     not left held
     */
    @CheckReturnValue
    Optional<LockHandle> tryAcquire();

    /**
     * Acquires the lock if it becomes available before the timeout.
     *
     * @param timeout the maximum time to wait, including time spent disconnected; zero behaves like
     *     {@link #tryAcquire()}
     * @return the handle, or empty if the timeout expires
     * @throws IllegalStateException if it would wait on the client's callback thread, which could deadlock
     * @throws BatonException as described by the implementing class
     * @throws InterruptedException if the thread is interrupted
     */
    @CheckReturnValue
    Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException;

    /**
     * Acquires the lock, runs a task on the calling thread, and releases the lock. The client cancels the task before
     * the ensemble can expire the session and admit another participant; see {@link LockHandle#run}.
     *
     * @param timeout the maximum time to wait for the lock; positive
     * @return the task's result
     * @throws E if the task throws it, and has not been cancelled
     * @throws LockTimeoutException if the lock was not acquired before the timeout
     * @throws LockLostException if the client cancelled the task, or could not start it in time
     * @throws InterruptedException if another thread interrupts this one
     */
    default <T, E extends Exception> T withLock(Duration timeout, LockedTask<T, E> task)
            throws E, InterruptedException {
        Objects.requireNonNull(task, "task");
        try (LockHandle handle = acquire(timeout)) {
            return handle.run(task);
        }
    }

    /**
     * Returns a view of this lock as a reentrant {@link java.util.concurrent.locks.Lock} that is owned by a thread. Its
     * {@code lock()} waits indefinitely, and its {@code unlock()} throws {@link LockLostException} if the lock was lost
     * while held.
     */
    default JavaLock asJavaLock() {
        return new JavaLock(this, /* identity= */ this, /* queueKey= */ this);
    }
}
