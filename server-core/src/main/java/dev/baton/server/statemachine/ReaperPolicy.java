package dev.baton.server.statemachine;

/**
 * Settings for the deletion of containers and TTL nodes.
 *
 * @param checkIntervalMillis the longest time between the starts of two passes; 0 disables the reaper
 * @param perMinuteMax the maximum number of deletions proposed per minute; 0 for no limit
 * @param neverUsedMillis the age at which a container that never had a child is deleted too; 0 for never
 */
public record ReaperPolicy(long checkIntervalMillis, int perMinuteMax, long neverUsedMillis) {
    public static final ReaperPolicy DEFAULTS = new ReaperPolicy(60_000, 0, 0);

    public ReaperPolicy {
        if (checkIntervalMillis < 0 || perMinuteMax < 0 || neverUsedMillis < 0) {
            throw new IllegalArgumentException("the reaper's intervals and rate must not be negative");
        }
    }

    boolean limitsRate() {
        return perMinuteMax > 0;
    }
}
