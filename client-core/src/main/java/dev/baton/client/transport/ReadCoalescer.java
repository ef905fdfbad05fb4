package dev.baton.client.transport;

/**
 * Calculates how long the client pauses before it reads replies and sends requests. If a server sends replies one by
 * one, each reply wakes the event loop and then the callback thread. With many requests in flight, a short pause
 * coalesces several replies into one burst. Each connection has its own instance.
 *
 * <p>The pause grows while a burst answers at most an eighth of the requests in flight. The client keeps reading
 * without a pause if a burst answers more than a quarter of them, or if it is large, since a full socket buffer could
 * stall the server. The server therefore always has work: at most a quarter of the requests are in the socket, another
 * quarter are with the client, and half are with the server. By Little's law, a pause then lasts at most a quarter of a
 * request's latency. Each request sees two pauses, one before it is sent and one before its reply is read. The client
 * never pauses if the server already sends bursts or if few requests are in flight.
 */
final class ReadCoalescer {
    /** The minimum number of requests in flight for the client to pause. */
    static final int UNDER_WAY_MIN = 12;

    static final long REST_NANOS_MIN = 60_000;
    static final long REST_NANOS_MAX = 1_920_000;

    /** If a burst of replies has more bytes than this, the client reads the next one without pausing first. */
    static final int BURST_BYTES_MAX = 32 * 1024;

    private static final int SHARE_TO_END = 4;
    private static final int SHARE_TO_GROW = 8;

    private long restNanos;

    /**
     * Returns how long to pause after a burst has been read and handled.
     *
     * @param answered the number of requests that the burst answered
     * @param bytes the size of the burst
     * @param due the number of requests still awaiting a reply
     * @return the pause before the next read, or 0 to read immediately
     */
    long afterBurst(int answered, int bytes, int due) {
        long before = (long) answered + due;
        if (before < UNDER_WAY_MIN) {
            restNanos = 0;
            return 0;
        }
        if (answered * (long) SHARE_TO_END > before || bytes > BURST_BYTES_MAX) {
            restNanos = restNanos <= REST_NANOS_MIN ? 0 : restNanos / 2;
            return 0;
        }
        if (answered * (long) SHARE_TO_GROW <= before) {
            restNanos = Math.min(REST_NANOS_MAX, Math.max(REST_NANOS_MIN, restNanos * 2));
        }
        return restNanos;
    }
}
