package dev.baton.server.net.client;

/**
 * The limits of the client port.
 *
 * @param frameBytesMax the maximum frame length
 * @param perAddressMax the maximum number of connections per address, or 0 for no limit
 * @param totalMax the maximum number of connections, or 0 for no limit
 * @param handshakeMillis the timeout for the first frame, measured from when the connection is accepted or its TLS handshake ends
 * @param backlog the size of the kernel's accept queue, or -1 for the platform default
 * @param stalledMillis the time after which the server disconnects a client that reads none of its replies
 * @param largeFramesBytesMax the total memory for large frames being received, across all connections
 */
public record ClientLimits(
        int frameBytesMax,
        int perAddressMax,
        int totalMax,
        long handshakeMillis,
        int backlog,
        long stalledMillis,
        long largeFramesBytesMax) {
    private static final long DEFAULT_STALLED_MILLIS = 60_000;

    /** Creates limits with the default time for a client that reads nothing. */
    public ClientLimits(
            int frameBytesMax,
            int perAddressMax,
            int totalMax,
            long handshakeMillis,
            int backlog,
            long largeFramesBytesMax) {
        this(
                frameBytesMax,
                perAddressMax,
                totalMax,
                handshakeMillis,
                backlog,
                DEFAULT_STALLED_MILLIS,
                largeFramesBytesMax);
    }
}
