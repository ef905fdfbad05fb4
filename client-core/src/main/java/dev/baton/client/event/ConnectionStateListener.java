package dev.baton.client.event;

/**
 * A listener that receives a client's current connection state and then every change, in order.
 *
 * <p>The listener runs on the client's callback thread, in order with replies and watch events: if the server answered
 * a request before the change, its future completes before the listener is called. Recipes and caches already reflect
 * each change when the listener is called. Exceptions thrown by the listener are logged and otherwise ignored.
 *
 * <p>The listener may make blocking requests, for example to register again. To wait for a lock or an election, add it
 * with an executor.
 */
@FunctionalInterface
public interface ConnectionStateListener {
    /**
     * Called once with the current state ({@link ConnectionStateChange#isInitial()} is true), and then on every change.
     */
    void onStateChange(ConnectionStateChange change);
}
