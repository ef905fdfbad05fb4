package dev.baton.recipes.lock;

import dev.baton.recipes.LostReason;
import java.time.Duration;

/**
 * Receives the outcome of lock acquisitions, for metrics and alerts. Register it with {@link LockOptions#withListener};
 * it receives only events from then on, not the current state. One listener can serve any number of locks.
 *
 * <p>Each acquisition results in either {@link #onAcquired} or {@link #onGaveUp}, and an acquired lock later results in
 * either {@link #onReleased} or {@link #onLost}. The methods are called in this order, one at a time, on the client's
 * callback thread. Exceptions thrown by the listener are logged.
 */
public interface LockListener {
    /**
     * Called when the client has acquired the lock.
     *
     * @param path the path that the recipe was created with
     * @param waited how long the acquisition took
     */
    default void onAcquired(String path, Duration waited) {}

    /** Called when an attempt to acquire the lock fails or is abandoned. */
    default void onGaveUp(String path, Duration waited, GaveUpReason reason) {}

    /** Called when the client has released the lock. */
    default void onReleased(String path, Duration held) {}

    /** Called when the client has lost the lock before releasing it. See {@link LockHandle#lost()}. */
    default void onLost(String path, Duration held, LostReason reason) {}
}
