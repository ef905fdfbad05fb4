package dev.baton.recipes.discovery;

/**
 * Calculates from the results of a health check whether an instance is healthy. Each good result expires. Pure; not
 * thread-safe.
 */
final class HealthStatus {
    private final long validNanos;
    private boolean passing;
    private long reportedNanos;

    /**
     * Starts as unhealthy.
     *
     * @param validNanos the time until a good result expires
     */
    HealthStatus(long validNanos) {
        this.validNanos = validNanos;
    }

    void report(boolean healthy, long nowNanos) {
        passing = healthy;
        reportedNanos = nowNanos;
    }

    boolean isHealthy(long nowNanos) {
        return passing && nowNanos - reportedNanos < validNanos;
    }

    /** Returns the time until the last good result expires. */
    long nextReviewNanos(long nowNanos) {
        return isHealthy(nowNanos) ? reportedNanos + validNanos - nowNanos : validNanos;
    }
}
