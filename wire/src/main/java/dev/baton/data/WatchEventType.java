package dev.baton.data;

/** The type of a watch event. Servers never send the types marked "client-side". */
public enum WatchEventType {
    /** Client-side: the connection state changed. */
    NONE(-1),
    /** The znode was created. */
    NODE_CREATED(1),
    /** The znode was deleted. */
    NODE_DELETED(2),
    /** The data of the znode was replaced. */
    NODE_DATA_CHANGED(3),
    /** A child of the znode was created or deleted. */
    NODE_CHILDREN_CHANGED(4),
    /** Client-side: a data watch was removed. */
    DATA_WATCH_REMOVED(5),
    /** Client-side: a child watch was removed. */
    CHILD_WATCH_REMOVED(6),
    /** Client-side: a persistent watch was removed. */
    PERSISTENT_WATCH_REMOVED(7),
    /**
     * Client-side: a persistent watch has dropped events because its watcher was too far behind. The path is that of
     * the watch, which stays active. Read the watched znodes again.
     */
    EVENTS_DROPPED(-2);

    private final int code;

    WatchEventType(int code) {
        this.code = code;
    }

    /** Returns the numeric code used on the wire. */
    public int code() {
        return code;
    }

    /**
     * Returns the constant for a wire code.
     *
     * @throws dev.baton.wire.io.MalformedRecordException if the code is unknown
     */
    public static WatchEventType of(int code) {
        for (WatchEventType type : values()) {
            if (type.code == code) {
                return type;
            }
        }
        throw new dev.baton.wire.io.MalformedRecordException("unknown watch event type " + code);
    }
}
