package dev.baton.client.transport;

import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import org.jspecify.annotations.Nullable;

/** A watcher that can receive any number of events, and therefore drops some if the callback thread falls behind. */
public interface LossyWatcher extends Watcher {

    /**
     * Called on the event loop before an event is queued for the callback thread.
     *
     * @param delivery passes the event to this watcher
     * @param congested whether the callback thread is far behind
     * @return the watcher that the callback thread must call, or null to drop the event
     */
    @Nullable
    Watcher beforeQueueing(WatchedEvent event, Watcher delivery, boolean congested);
}
