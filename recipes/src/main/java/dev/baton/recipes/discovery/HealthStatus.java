package dev.baton.recipes.discovery;

/**
 * Determines from the results of a health check whether an instance is healthy. A passing result is valid only for a
 * limited time. Does no I/O; not thread-safe.
 */
final class HealthStatus {
    private final long validNanos;
    private boolean passing;
    private long reportedNanos;

    /**
     * Creates a status that is initially unhealthy.
     *
     * @param validNanos how long a passing result remains valid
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

    /** Returns the time until the last passing result expires. */
    long nextReviewNanos(long nowNanos) {
        return isHealthy(nowNanos) ? reportedNanos + validNanos - nowNanos : validNanos;
    }
}
