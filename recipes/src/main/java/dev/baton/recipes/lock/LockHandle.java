package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A lock, or semaphore permits, that this client has acquired; see {@link dev.baton.recipes.DistributedLease}. The lock
 * belongs to this object rather than to a thread, so any thread can use and release it. Thread-safe.
 *
 * <ul>
 *   <li><b>Suspension.</b> The lock stays held without a connection as long as the session lease lasts. When the
 *       lease is about to expire, the state becomes {@link LockState#SUSPENDED}. If the client then renews the lease
 *       and finds its znode unchanged, the lock is held again, with the same token.
 *   <li><b>Loss.</b> {@link LockState#LOST} is final, and {@link #lost()} completes with the reason.
 *   <li><b>Release.</b> The client no longer holds the lock once {@link #release()} returns. It deletes the znode in
 *       the background, retrying after each reconnection. If the session expires first, the znode disappears with it.
 *       Releasing a lock twice, or after it was lost, does no harm.
 *   <li><b>Close.</b> When the client begins to close, the lock is lost with {@link LostReason#CLIENT_CLOSED}. If
 *       another living thread has acquired it with a blocking call, no other client gets it until you release it or the
 *       close timeout elapses.
 * </ul>
 *
 * <p>While the client holds a lock, it periodically renews the session lease with a write.
 *
 * <p>If another client deletes the lock's znode, {@link #isHeld()} returns false once the watch event arrives, which
 * can be after the next participant has been admitted. The client does not watch its znode for the first 250 ms after
 * the call that acquires the lock, and notices a deletion during that period only when the period ends.
 */
public interface LockHandle extends FencedLease, AutoCloseable {
    /**
     * Returns the path of the znode that represents this client in the lock. For several permits, it is that of the
     * newest one.
     */
    String participantPath();

    /** Returns the id of the session that owns the znode. The lock is lost when that session expires or is closed. */
    long sessionId();

    /** Returns the current state. Sends no request. */
    LockState state();

    /**
     * Returns a future that completes with the reason when the lock is lost. It never completes if you release the lock
     * first. Dependent stages run like the {@linkplain #addListener listeners}. Completing or cancelling the future has no effect on
     * the lock.
     */
    @CheckReturnValue
    CompletableFuture<LostReason> lost();

    /**
     * Runs an action when the lock is lost; see {@link #lost()}. Any exception it
     * throws is logged.
     */
    void onLost(Consumer<LostReason> action);

    /**
     * Returns a future that completes when another client asks the holder to release the lock, using
     * {@link Mutex#requestRevocation()} or Curator's {@code Revoker}. The lock stays held until you release it, unless
     * {@link LockOptions#withRevocationGrace} sets a limit. It can take up to 250 ms for the holder to notice the
     * request.
     */
    @CheckReturnValue
    CompletableFuture<Void> revocationRequested();

    /**
     * Adds a listener, which receives the current state first and then each change, in order. The listeners of a
     * handle run one at a time, on a thread that the client's other callbacks cannot hold up.
     */
    ListenerRegistration addListener(Consumer<LockState> listener);

    /**
     * Runs a task on the calling thread, and cancels it if the lock is lost. If the session is in danger of expiring,
     * the task is cancelled before the ensemble can admit another participant,
     * {@linkplain dev.baton.recipes.DistributedLease except behind an observer master}.
     *
     * <p>On cancellation, {@link LockContext#isCancelled()} returns true and the client interrupts the thread. A task
     * that ignores both keeps running, and only the fencing token protects shared data from it. This method does not
     * release the lock.
     *
     * @return the task's result
     * @throws E if the task throws it, and has not been cancelled
     * @throws LockLostException if the client cancelled the task, or the lock is not held. The cause is the
     *     exception that the task threw
     * @throws InterruptedException if another thread interrupts this one
     */
    <T, E extends Exception> T run(LockedTask<T, E> task) throws E, InterruptedException;

    /** Releases the lock. Returns immediately and deletes the znode in the background. */
    void release();

    /**
     * Releases the lock.
     *
     * @return a future that completes, never exceptionally, when the znode is deleted or is certain to disappear with
     *     its session
     */
    @CheckReturnValue
    CompletableFuture<Void> releaseAsync();

    /** Releases the lock; equivalent to {@link #release()}. */
    @Override
    default void close() {
        release();
    }
}
