package dev.baton.server.monitoring;

import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides whether this server's disks are low on space or slow. All reports of these conditions are based on this
 * class.
 */
public final class DiskHealth {
    /** How long the disk counts as slow after a single slow or stalled sync. */
    private static final long SLOW_NANOS = 60_000_000_000L;

    /** The fsync latency above which the disk counts as slow if the 99th percentile stays there. */
    private static final long SLUGGISH_MICROS = 200_000;

    /**
     * For how many consecutive samples (three minutes) the 99th percentile of fsync latency must be high before the
     * disk counts as slow. The percentile covers at most two minutes, so a single outlier is not enough.
     */
    private static final int SLUGGISH_SAMPLES = 18;

    private final MonitoredServer server;
    private final SortedSet<String> lowDirectories = new TreeSet<>();
    private long slowUntilNanos = Long.MIN_VALUE;
    private int sluggishSamples;

    DiskHealth(MonitoredServer server) {
        this.server = server;
    }

    public void space(String directory, boolean low) {
        if (low) {
            lowDirectories.add(directory);
        } else {
            lowDirectories.remove(directory);
        }
    }

    public void slowSync() {
        slowUntilNanos = server.nowNanos() + SLOW_NANOS;
    }

    /** Records the 99th percentile of the recent syncs. */
    void sample(long syncMicros) {
        sluggishSamples = syncMicros > SLUGGISH_MICROS ? Math.min(SLUGGISH_SAMPLES, sluggishSamples + 1) : 0;
    }

    /** Clears the recorded sync times when an operator resets the statistics. */
    void resetSyncs() {
        slowUntilNanos = Long.MIN_VALUE;
        sluggishSamples = 0;
    }

    boolean isLow() {
        return !lowDirectories.isEmpty();
    }

    boolean isSlow() {
        return server.nowNanos() < slowUntilNanos || sluggishSamples == SLUGGISH_SAMPLES;
    }
}
