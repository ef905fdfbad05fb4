package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.error.BatonException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that a client acquires and holds through a {@link LockHandle}. It is a {@link Mutex}, one of the two locks of
 * a {@link DistributedReadWriteLock}, a {@link CohortLock}, or a {@link MultiLock}.
 *
 * <p><b>Keep the handle.</b> The lock belongs to the handle, not to the thread or to this object. Code that drops the
 * handle cannot release the lock, and cannot find out that the lock is lost:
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
 * <p>{@link #withLock} keeps the handle for you. An interrupted blocking call leaves no lock behind. Locks are
 * thread-safe. They are not reentrant, see {@link #asJavaLock()}.
 */
public interface FencedLock {
    /** Returns the path of the lock. */
    String path();

    /**
     * Acquires the lock and waits for it if another participant holds it.
     *
     * @param timeout how long to wait at most, including the time without a connection; zero for the same
     *     as {@link #tryAcquire()}
     * @return completes with the handle. Fails with {@link LockTimeoutException} if the time is up, or as the class
     *     describes. Cancel it to stop waiting. If you complete it yourself, for example with {@code orTimeout}, the
     *     client releases the lock
     */
    @CheckReturnValue
    CompletableFuture<LockHandle> acquireAsync(Duration timeout);

    /**
     * Acquires the lock if no other participant holds it or waits for it.
     *
     * @return completes with the handle, or with an empty result if another participant was there first. Fails with
     *     {@link LockTimeoutException} if no server answers within the timeout of the client, or as the class describes
     */
    @CheckReturnValue
    CompletableFuture<Optional<LockHandle>> tryAcquireAsync();

    /**
     * Acquires the lock if that succeeds in time.
     *
     * @param timeout how long to wait at most, including the time without a connection; zero for the same
     *     as {@link #tryAcquire()}
     * @return completes with the handle, or with an empty result if the time is up; otherwise as {@link #acquireAsync}
     */
    @CheckReturnValue
    default CompletableFuture<Optional<LockHandle>> tryAcquireAsync(Duration timeout) {
        return timeout.isZero() ? tryAcquireAsync() : LockFailures.emptyAfterTimeout(acquireAsync(timeout));
    }

    /**
     * Acquires the lock and waits for it if another participant holds it. Keep the returned handle: only the handle
     * releases the lock.
     *
     * @param timeout how long to wait at most, including the time without a connection; positive
     * @throws LockTimeoutException if the time is up
     * @throws IllegalStateException on the client's callback thread, which must not wait for the client
     * @throws BatonException as the class describes
     * @throws InterruptedException if the thread is interrupted
     */
    @CheckReturnValue
    default LockHandle acquire(Duration timeout) throws InterruptedException {
        QueueLock.checkBlockingCall(this);
        return RecipeUtils.await(acquireAsync(timeout), LockHandle::release);
    }

    /**
     * Acquires the lock if no other participant holds it or waits for it.
     *
     * @return the handle, or empty if another participant was there first
     * @throws LockTimeoutException if no server answers within the timeout of the client
     * @throws IllegalStateException on the client's callback thread, which must not wait for the client
     * @throws BatonException as the class describes
     * @throws InterruptedException if the thread is interrupted
     */
    @CheckReturnValue
    default Optional<LockHandle> tryAcquire() throws InterruptedException {
        QueueLock.checkBlockingCall(this);
        return RecipeUtils.await(tryAcquireAsync(), handle -> handle.ifPresent(LockHandle::release));
    }

    /**
     * Acquires the lock if that succeeds in time.
     *
     * @param timeout how long to wait at most, including the time without a connection; zero for the same
     *     as {@link #tryAcquire()}
     * @return the handle, or empty if the time is up
     * @throws IllegalStateException on the client's callback thread, which must not wait for the client
     * @throws BatonException as the class describes
     * @throws InterruptedException if the thread is interrupted
     */
    @CheckReturnValue
    default Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        if (timeout.isZero()) {
            return tryAcquire();
        }
        QueueLock.checkBlockingCall(this);
        return RecipeUtils.await(
                LockFailures.emptyAfterTimeout(CallbackFuture.awaited(acquireAsync(timeout))),
                handle -> handle.ifPresent(LockHandle::release));
    }

    /**
     * Acquires the lock, runs a task on this thread, and releases the lock. The client cancels the task before the
     * ensemble can admit another participant because this session ended, see {@link LockHandle#run}.
     *
     * @param timeout how long to wait for the lock at most; positive
     * @return what the task returned
     * @throws LockTimeoutException if the lock was not acquired in time
     * @throws LockLostException if the client cancelled the task, or could not start it in time
     * @throws InterruptedException if another thread interrupts this one
     */
    default <T> T withLock(Duration timeout, LockedTask<T> task) throws InterruptedException {
        try (LockHandle handle = acquire(timeout)) {
            return handle.run(task);
        }
    }

    /**
     * Returns this lock as a reentrant {@link java.util.concurrent.locks.Lock} of the JDK, which belongs to a thread.
     * Its {@code lock()} waits without a limit. Its {@code unlock()} throws {@link LockLostException} if the lock was
     * lost before.
     */
    default JavaLock asJavaLock() {
        return new JavaLock(this);
    }
}
