package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A lock, or permits of a semaphore, that this client has acquired, see {@link FencedLease}. It belongs to this object,
 * not to a thread: any thread can use and release it. Thread-safe.
 *
 * <ul>
 *   <li><b>Suspension.</b> When the connection breaks, or the session lease is about to end, the state becomes
 *       {@link LockState#SUSPENDED}. After the reconnection the client reads the lock's znode again. If it is
 *       unchanged, the client holds the lock again, with the same token.
 *   <li><b>Loss.</b> {@link LockState#LOST} is final, and {@link #lost()} completes with the reason.
 *   <li><b>Release.</b> The client no longer holds the lock when {@link #release()} returns. It deletes the znode in
 *       the background, and repeats the request after each reconnection. If the session ends before, the znode
 *       disappears with it. To release a lock twice, or after its loss, has no effect.
 *   <li><b>Close.</b> To close the client ends its session, and the lock is lost with {@link LostReason#CLIENT_CLOSED}.
 * </ul>
 *
 * <p>While the client holds a lock, it extends the session lease by regular syncs with the leader.
 *
 * <p>If another client deletes the lock's znode, {@link #isHeld()} returns false when the server's event arrives. That
 * can be later than the admission of the next participant. In the first quarter of a second after the call that
 * acquires the lock, the client does not watch its znode. It then notices the deletion at the end of that time.
 */
public interface LockHandle extends FencedLease, AutoCloseable {
    /** Returns the path of the znode that represents this client in the lock. Of several znodes it is the newest. */
    String path();

    /** Returns the id of the session that owns the znode. The lock ends with it. */
    long sessionId();

    /** Returns the state that the client knows. {@link #isHeld()} also checks the session lease. */
    LockState state();

    /**
     * Returns a future that completes with the reason when the lock is lost. It never completes if you release the lock
     * before. Dependent stages run on the client's callback thread. To complete or cancel the future has no effect on
     * the lock.
     */
    @CheckReturnValue
    CompletableFuture<LostReason> lost();

    /**
     * Runs an action on the client's callback thread when the lock is lost, see {@link #lost()}. The client logs its
     * exception.
     */
    default void onLost(Consumer<LostReason> action) {
        lost().thenAccept(action).exceptionally(error -> {
            SafeLogger.of(LockHandle.class).warn("the action for a lost lock threw an exception lock={}", this, error);
            return null;
        });
    }

    /**
     * Returns a future that completes when another client asks for the lock, see {@link Mutex#requestRevocation()}.
     * Curator's {@code Revoker} sends the same request. The lock stays held until you release it, unless
     * {@link LockOptions#withRevocationGrace} sets a limit. The request can take a quarter of a second to arrive.
     */
    @CheckReturnValue
    CompletableFuture<Void> revocationRequested();

    /**
     * Adds a listener, which receives the current state first and then each change, in order. It runs on the client's
     * callback thread.
     */
    ListenerRegistration addListener(Consumer<LockState> listener);

    /**
     * Runs a task on this thread, and cancels it when the lock is lost. If the session may end, it cancels the task
     * before the ensemble can admit another participant. Then {@link LockContext#isCancelled()} returns true, and the
     * client interrupts the thread. A task that ignores both continues, and only the fencing token protects shared data
     * from it. The lock stays held after the task.
     *
     * @return what the task returned
     * @throws LockLostException if the client cancelled the task, or could not start it in time. The cause is the
     *     exception that the task threw
     * @throws InterruptedException if another thread interrupts this one
     */
    default <T> T run(LockedTask<T> task) throws InterruptedException {
        return LockContext.run(path(), this, task);
    }

    /** Releases the lock. Returns at once, and deletes the znode in the background. */
    void release();

    /**
     * Releases the lock.
     *
     * @return completes, never exceptionally, when the znode is deleted or certain to end with its session
     */
    @CheckReturnValue
    CompletableFuture<Void> releaseAsync();

    /** Releases the lock, as {@link #release()}. */
    @Override
    default void close() {
        release();
    }
}
