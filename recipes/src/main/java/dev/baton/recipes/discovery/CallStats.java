package dev.baton.recipes.discovery;

/** Statistics for the calls to one instance. Guarded by the {@link LoadBalancer}'s lock. */
final class CallStats {
    /** The weight of the latest call in the moving average of the latency. */
    private static final double NEWEST_WEIGHT = 0.2;

    /**
     * How long an instance's statistics remain valid. If they never expired, an instance that was once slow would never
     * be chosen again.
     */
    private static final long VALID_NANOS = 10_000_000_000L;

    private static final int FAILURES_COUNTED_MAX = 10;

    private int inFlight;
    private double averageNanos;
    private long lastNanos;
    private int consecutiveFailures;
    private int ejections;
    private long ejectedUntilNanos;
    private boolean ejected;
    private boolean everEjected;
    private long ejectedAtNanos;

    void begin() {
        inFlight++;
    }

    void succeed(long callNanos, long nowNanos) {
        end();
        long nanos = Math.max(1, callNanos);
        averageNanos = averageNanos == 0 || !isValid(nowNanos) ? nanos : average(nanos);
        lastNanos = nowNanos;
        consecutiveFailures = 0;
        ejections = 0;
    }

    /**
     * Records a failed call. Its duration counts toward the average latency only if it is above the average, because
     * failing quickly does not make an instance fast.
     *
     * <p>A call that began before the last ejection is ignored. Otherwise each call that was in flight would extend the
     * ejection.
     *
     * @param weight the number of failures that this one counts as
     * @return whether the call was counted
     */
    boolean fail(long callNanos, long nowNanos, int weight) {
        end();
        if (everEjected && nowNanos - callNanos - ejectedAtNanos < 0) {
            return false;
        }
        if (averageNanos != 0 && callNanos > averageNanos) {
            averageNanos = average(callNanos);
        }
        lastNanos = nowNanos;
        consecutiveFailures += weight;
        return true;
    }

    /** Records the end of a call that counts as neither a success nor a failure. */
    void end() {
        inFlight = Math.max(0, inFlight - 1);
    }

    private double average(long callNanos) {
        return averageNanos + NEWEST_WEIGHT * (callNanos - averageNanos);
    }

    private boolean isValid(long nowNanos) {
        return nowNanos - lastNanos < VALID_NANOS;
    }

    int inFlight() {
        return inFlight;
    }

    int consecutiveFailures() {
        return consecutiveFailures;
    }

    /** Returns the average latency, or 0 before the first success. */
    double averageNanos() {
        return averageNanos;
    }

    /**
     * Returns the expected cost of the next call, relative to other instances. Each consecutive failure doubles it.
     *
     * @param assumedNanos the latency to assume if there are no valid statistics
     */
    double cost(double assumedNanos, long nowNanos) {
        boolean valid = isValid(nowNanos);
        double nanos = averageNanos == 0 || !valid ? assumedNanos : averageNanos;
        int failures = valid ? Math.min(consecutiveFailures, FAILURES_COUNTED_MAX) : 0;
        return (inFlight + 1) * Math.max(1, nanos) * (1 << failures);
    }

    /** Ejects the instance. The duration doubles with each consecutive ejection. */
    void eject(long nowNanos, long baseNanos, long maxNanos) {
        ejected = true;
        everEjected = true;
        ejectedAtNanos = nowNanos;
        long nanos = baseNanos << Math.min(ejections, 10);
        ejectedUntilNanos = nowNanos + Math.min(maxNanos, Math.max(baseNanos, nanos));
        ejections++;
        consecutiveFailures = 0;
    }

    boolean isEjected(long nowNanos) {
        if (ejected && nowNanos - ejectedUntilNanos >= 0) {
            ejected = false;
        }
        return ejected;
    }

    /** Returns the time until the ejection ends. */
    long ejectedNanos(long nowNanos) {
        return ejectedUntilNanos - nowNanos;
    }
}
