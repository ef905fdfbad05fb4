package dev.baton.server.stats;

/**
 * A summary of durations in milliseconds since the last reset. All values are 0 if there were none.
 *
 * @param p50 the median
 */
public record Summary(long count, long sum, long min, long max, long p50, long p90, long p95, long p99, long p999) {
    public static final Summary NONE = new Summary(0, 0, 0, 0, 0, 0, 0, 0, 0);

    /** Returns the summary of a single value. */
    public static Summary of(long value) {
        return new Summary(1, value, value, value, value, value, value, value, value);
    }

    public double avg() {
        return count == 0 ? 0 : (double) sum / count;
    }
}
