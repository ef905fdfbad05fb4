package dev.baton.client.session;

/**
 * Calculates how long the client waits for a ping reply when there are other servers to try. A machine that loses its
 * power or its network closes no connection, so only silence shows that it is gone. With the default session timeout,
 * the client leaves after three seconds of silence, which is half of the shortest lease.
 *
 * <p>A slow server can look the same, because Apache ZooKeeper answers a ping only after the session's earlier writes.
 * The client therefore waits longer if moving would do harm, and twice as long after each move that did not help.
 */
final class SilenceTimeout {
    private static final long SECOND = 1_000_000_000L;

    /** How long to wait for a write whose outcome would become unknown. This outlasts a disk that stalls briefly. */
    private static final long PLAIN_WRITE_NANOS = 6 * SECOND;

    /** The slowest upload, 50 kB/s, that is not mistaken for silence. The kernel's buffer hides its real progress. */
    private static final long UPLOAD_NANOS_PER_BYTE = 20_000;

    private static final int DOUBLINGS_MAX = 16;

    /** The doublings are forgotten once the servers have not been slow for this many normal timeouts. */
    private static final int CALM_TIMEOUTS = 5;

    private long normalNanos;
    private int doublings;
    private long lastSlowNanos;

    void opened(long sessionTimeoutNanos) {
        // A short session has a short lease, but less than a second would not outlast an ordinary garbage collection.
        normalNanos = Math.max(SECOND, Math.min(sessionTimeoutNanos / 10, 2 * SECOND));
    }

    /** Returns how long the server may be quiet before the client pings it. */
    long pingIntervalNanos() {
        return normalNanos / 2;
    }

    /**
     * Returns when to leave the server. Once that time has come, the requests in flight may postpone it.
     *
     * @param sinceNanos when the server's silence after the outstanding ping began
     * @param leaseExpiryNanos when a lease that a recipe relies on runs out, or {@link Keepalive#NEVER}
     */
    long deadlineNanos(long sinceNanos, long leaseExpiryNanos, OperationQueue operations, long nowNanos) {
        long timeout = normalNanos << doublings;
        if (nowNanos < sinceNanos + timeout) {
            return sinceNanos + timeout; // spares a busy client from scanning its requests in every step
        }
        // Only the oldest request counts as an upload, because its reply would end the silence.
        Operation oldest = operations.oldest();
        long patient = (operations.hasPlainWriteInFlight() ? PLAIN_WRITE_NANOS << doublings : timeout)
                + (oldest == null ? 0 : oldest.sentBytes * UPLOAD_NANOS_PER_BYTE);
        // A lease matters more, so leave in time to renew it elsewhere. Even the shortest lease has room for 1.75
        // timeouts, which by default outlasts a stall of three seconds.
        long affordable = Math.max(timeout / 4 * 7, leaseExpiryNanos - normalNanos - sinceNanos);
        return sinceNanos + Math.min(patient, affordable);
    }

    /** Records that the server has sent something, after it had left a ping unanswered for the given time. */
    void heard(long waitedNanos, long nowNanos) {
        if (waitedNanos >= normalNanos) {
            lastSlowNanos = nowNanos;
        } else if (nowNanos - lastSlowNanos >= CALM_TIMEOUTS * normalNanos) {
            doublings = 0;
        }
    }

    /** Records that the client has left a silent server. */
    void timedOut(long nowNanos) {
        doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
        lastSlowNanos = nowNanos;
    }
}
