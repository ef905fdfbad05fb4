package dev.baton.benchmarks.clients;

/** Computes the lengths of a measurement window and its warm-up. */
final class Clocks {
    /** The warm-up period before each measurement window, as a fraction of the window's length. */
    private static final double SETTLE_SHARE = 0.25;

    private Clocks() {}

    static long settleNanos(double seconds) {
        return (long) (seconds * SETTLE_SHARE * 1e9);
    }

    static long nanos(double seconds) {
        return (long) (seconds * 1e9);
    }
}
