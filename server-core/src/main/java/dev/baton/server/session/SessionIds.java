package dev.baton.server.session;

/**
 * Generates session IDs. The top byte is the low byte of the server ID. It is followed by 40 bits of a millisecond
 * clock, which is read once, and a counter.
 *
 * @protocol client-wire.md#3-connect
 */
public final class SessionIds {
    private static final int SERVER_ID_SHIFT = 56;
    private static final int CLOCK_SHIFT_LEFT = 24;
    private static final int CLOCK_SHIFT_RIGHT = 8;

    private long next;

    /**
     * @param serverId the low byte of the server ID, 0 to 254; 255 marks the owners of TTL nodes
     * @param startMillis the current time, which must be later than at the previous startup
     */
    public SessionIds(int serverId, long startMillis) {
        next = (long) serverId << SERVER_ID_SHIFT | startMillis << CLOCK_SHIFT_LEFT >>> CLOCK_SHIFT_RIGHT;
    }

    /** Returns the low byte of the ID of the server that generated a session ID. */
    public static int serverIdOf(long sessionId) {
        return (int) (sessionId >>> SERVER_ID_SHIFT);
    }

    /** Returns an ID that this method has not returned before. The caller must skip IDs that are in use. */
    public long next() {
        // Skip reserved IDs: on the wire, 0 requests a new session, and in the tree, Long.MIN_VALUE marks containers.
        while (next == 0 || next == Long.MIN_VALUE) {
            next++;
        }
        return next++;
    }
}
