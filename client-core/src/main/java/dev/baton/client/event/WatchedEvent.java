package dev.baton.client.event;

import dev.baton.data.InternalApi;
import dev.baton.data.WatchEventType;
import java.util.Objects;

/**
 * A change reported by a watch.
 *
 * @param type what happened; the {@code _WATCH_REMOVED} types report that the client removed the watch
 * @param path the path of the znode, relative to the client's root
 * @param zxid the transaction that caused the event, or {@link #ZXID_UNKNOWN}
 */
public record WatchedEvent(WatchEventType type, String path, long zxid) {
    /**
     * The value of {@link #zxid()} when the transaction is unknown. This is the case for changes made during a
     * disconnection, and for all events from Apache ZooKeeper servers older than 3.9.
     */
    public static final long ZXID_UNKNOWN = -1;

    @InternalApi
    public WatchedEvent {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(path, "path");
    }
}
