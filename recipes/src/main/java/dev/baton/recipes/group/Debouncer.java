package dev.baton.recipes.group;

/**
 * Delays an action until nothing has changed for a quiet period, but for at most ten such periods. Does no I/O; not
 * thread-safe.
 */
final class Debouncer {
    private static final int PERIODS_MAX = 10;

    private final long quietNanos;
    private boolean waiting;
    private long firstChangeNanos;

    Debouncer(long quietNanos) {
        this.quietNanos = quietNanos;
    }

    /** Records a change and returns the delay until the action, superseding any earlier delay. */
    long onChange(long nowNanos) {
        if (!waiting) {
            waiting = true;
            firstChangeNanos = nowNanos;
        }
        long waitedNanos = nowNanos - firstChangeNanos;
        return waitedNanos / PERIODS_MAX >= quietNanos
                ? 0
                : Math.min(quietNanos, PERIODS_MAX * quietNanos - waitedNanos);
    }

    /** Resets the debouncer. Called when the action runs. */
    void reset() {
        waiting = false;
    }
}
