package dev.baton.benchmarks.load;

import org.HdrHistogram.Histogram;

/** One generator thread's counters for the measurement window. Not thread-safe. */
final class ThreadCounters {
    private static final long LATENCY_NANOS_MAX = 60_000_000_000L;

    private final long fromNanos;
    private final long untilNanos;
    private final Histogram reads = new Histogram(LATENCY_NANOS_MAX, 3);
    private final Histogram writes = new Histogram(LATENCY_NANOS_MAX, 3);
    private long operations;
    private long outsideWindow;
    private volatile boolean counted;

    ThreadCounters(long fromNanos, long untilNanos) {
        this.fromNanos = fromNanos;
        this.untilNanos = untilNanos;
    }

    boolean inWindow(long nowNanos) {
        return !isBeforeWindow(nowNanos) && !isOver(nowNanos);
    }

    /**
     * Returns whether the measurement window is over. On a slow machine it stays open until something has been counted,
     * subject to the recorder's timeout.
     */
    boolean isOver(long nowNanos) {
        return isAfterWindow(nowNanos) && counted;
    }

    /** Returns whether a time is past the planned end of the window. Any thread may call this. */
    boolean isAfterWindow(long nanos) {
        return nanos - untilNanos >= 0;
    }

    /** Returns whether a time is before the window. */
    boolean isBeforeWindow(long nanos) {
        return nanos - fromNanos < 0;
    }

    /** Returns whether anything was counted. Any thread may call this. */
    boolean hasCounted() {
        return counted;
    }

    void latency(int kind, long nanos) {
        (kind == Script.WRITE ? writes : reads).recordValue(Math.min(nanos, LATENCY_NANOS_MAX));
    }

    void operation() {
        operations(1);
    }

    void operations(int count) {
        operations += count;
        if (!counted) {
            counted = true;
        }
    }

    void operationOutsideWindow() {
        outsideWindow++;
    }

    long operationsOfRun() {
        return operations + outsideWindow;
    }

    long operations() {
        return operations;
    }

    Histogram reads() {
        return reads;
    }

    Histogram writes() {
        return writes;
    }
}
