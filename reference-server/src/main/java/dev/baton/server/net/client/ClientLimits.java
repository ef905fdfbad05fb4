package dev.baton.server.net.client;

/**
 * The limits of the client port.
 *
 * @param frameBytesMax maximum frame length
 * @param perAddressMax maximum number of connections from one address, 0 for no limit
 * @param totalMax maximum number of connections, 0 for no limit
 * @param handshakeMillis timeout for the first frame, measured from accepting the connection
 * @param backlog number of connections that can wait in the kernel, -1 for the default of the platform
 * @param stalledMillis time after which the server disconnects a client that reads none of its replies
 * @param largeFramesBytesMax memory for the large frames that all connections together are receiving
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
    private static final int HEAP_PER_LARGE_FRAMES = 16;

    public ClientLimits(
            int frameBytesMax, int perAddressMax, int totalMax, long handshakeMillis, int backlog, long stalledMillis) {
        this(
                frameBytesMax,
                perAddressMax,
                totalMax,
                handshakeMillis,
                backlog,
                stalledMillis,
                Runtime.getRuntime().maxMemory() / HEAP_PER_LARGE_FRAMES);
    }

    public ClientLimits(int frameBytesMax, int perAddressMax, int totalMax, long handshakeMillis, int backlog) {
        this(frameBytesMax, perAddressMax, totalMax, handshakeMillis, backlog, DEFAULT_STALLED_MILLIS);
    }
}
