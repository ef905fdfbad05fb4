package dev.baton.client.event;

/**
 * A callback for watch events.
 *
 * <p>Watchers run on the client's callback thread, one call at a time, in the order in which the server sent the
 * events. An event is delivered before any asynchronous result that reflects the change, but a blocking call may return
 * such a result first. Exceptions thrown by a watcher are logged and otherwise ignored. When the session is lost, all
 * watches are removed; only a {@link ConnectionStateListener} is notified of that.
 */
@FunctionalInterface
public interface Watcher {
    /** Called for each event. It may make blocking requests, which delay the client's other callbacks. */
    void onEvent(WatchedEvent event);
}
