package dev.baton.client.session;

/**
 * Calculates how long the client waits for a handshake reply when there are other servers to try. The kernel keeps
 * accepting connections for a frozen process, so only a reply shows that a server is working.
 *
 * <p>The timeout is a multiple of the time that connecting and earlier handshakes took, and at least
 * {@link #FLOOR_NANOS}. It doubles with each consecutive handshake that times out, so if all servers are slow, the
 * client wastes at most the time that one reply would have taken. This class does not limit the duration of the whole
 * attempt.
 */
final class HandshakeTimeout {
    /** The minimum timeout, chosen to outlast common pauses such as garbage collections, elections and slow disks. */
    static final long FLOOR_NANOS = 750_000_000L;

    private static final int MULTIPLIER = 4;
    private static final int DOUBLINGS_MAX = 20;

    private long typicalNanos;
    private int consecutiveTimeouts;

    /**
     * Returns the timeout for a handshake that is about to be sent.
     *
     * @param connectNanos how long it took to connect
     */
    long nanos(long connectNanos) {
        long measured = Math.min(Math.max(connectNanos, typicalNanos), Long.MAX_VALUE >> (DOUBLINGS_MAX + 3));
        return Math.max(FLOOR_NANOS, MULTIPLIER * measured) << Math.min(consecutiveTimeouts, DOUBLINGS_MAX);
    }

    /**
     * Records how long a handshake reply took, whether or not it granted a session. A slow reply keeps the timeout
     * raised for the next few handshakes.
     */
    void answered(long tookNanos) {
        typicalNanos = Math.max(tookNanos, typicalNanos / 2);
        consecutiveTimeouts = 0;
    }

    /** Records that a handshake timed out. */
    void timedOut() {
        consecutiveTimeouts++;
    }
}
