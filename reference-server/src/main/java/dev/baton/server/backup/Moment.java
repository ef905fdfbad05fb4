package dev.baton.server.backup;

/**
 * Finds the last transaction at or before a given time. Timestamps come from the leaders' clocks, which can go
 * backwards, so the result is the transaction just before the first one with a later timestamp.
 *
 * <p>If a clock was wrong for more than a minute, the time can occur twice in the history. Only an operator can then
 * tell which state is meant.
 */
final class Moment {
    private static final long SKEW_MILLIS_MAX = 60_000;

    private final long millis;
    private long zxid;
    private long again;
    private long latestMillis = Long.MIN_VALUE;

    /** @param millis the point in time to look up, in milliseconds since the Unix epoch */
    Moment(long millis) {
        this.millis = millis;
    }

    /** Adds the next transaction of the history. */
    void add(long next, long nextMillis) {
        latestMillis = Math.max(latestMillis, nextMillis);
        if (latestMillis <= millis) {
            zxid = next;
        } else if (nextMillis <= millis && latestMillis - nextMillis > SKEW_MILLIS_MAX) {
            again = next;
        }
    }

    /** Returns the zxid of the last transaction at or before the requested time, or 0 if all are later. */
    long zxid() {
        return zxid;
    }

    /**
     * Returns the zxid for the second occurrence of the requested time, after a clock went backwards, or 0 if it occurs
     * only once.
     */
    long again() {
        return again;
    }
}
