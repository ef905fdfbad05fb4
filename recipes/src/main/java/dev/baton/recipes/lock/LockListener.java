package dev.baton.recipes.lock;

import dev.baton.recipes.LostReason;
import java.time.Duration;

/**
 * Receives the results of acquisitions, for metrics and alarms. It has no current state: it receives events from the
 * moment when {@link LockOptions#withListener} adds it. One listener can serve any number of locks.
 *
 * <p>Each acquisition leads to {@link #onAcquired} or {@link #onGaveUp}, and the first of these later to
 * {@link #onReleased} or {@link #onLost}, in this order. The calls come one at a time, on the client's callback thread.
 * The client logs exceptions of the listener.
 */
public interface LockListener {
    /**
     * The client has acquired the lock.
     *
     * @param path the path that the recipe was created with
     * @param waited the time since the call
     */
    default void onAcquired(String path, Duration waited) {}

    /** The acquisition ended without the lock. */
    default void onGaveUp(String path, Duration waited, GaveUpReason reason) {}

    /** The client has released the lock. */
    default void onReleased(String path, Duration held) {}

    /** The client has lost the lock before it released it, see {@link LockHandle#lost()}. */
    default void onLost(String path, Duration held, LostReason reason) {}
}
