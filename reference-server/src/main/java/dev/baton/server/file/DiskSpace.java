package dev.baton.server.file;

import dev.baton.server.storage.StorageListener;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Monitors the free space on a directory's disk. It reports when space is low, and extrapolates from the last hour when
 * the disk will be full. Confined to the log thread, except for {@link #freeBytes}.
 */
final class DiskSpace {
    /** The maximum interval between checks. The log thread also calls {@link #check} after each sync. */
    static final long INTERVAL_NANOS = 10_000_000_000L;

    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int SAMPLES_MAX = 60;
    private static final int PERCENT = 100;

    /** The percentage below which free space counts as low. It counts as sufficient again slightly above that. */
    private static final int LOW_PERCENT = 10;

    private static final int SUFFICIENT_PERCENT = 12;

    private record Sample(long nanos, long freeBytes) {}

    private final Path directory;
    private final FileOpener disk;
    private final StorageListener listener;
    private final LongSupplier clock;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private boolean measured;
    private long measuredNanos;
    private volatile long freeBytes = -1;

    /** The free percentage that was last reported, or 100 if there is enough space. */
    private int reportedPercent = PERCENT;

    DiskSpace(Path directory, FileOpener disk, StorageListener listener, LongSupplier clock) {
        this.directory = directory;
        this.disk = disk;
        this.listener = listener;
        this.clock = clock;
    }

    /** Measures the free space, but at most once a second. */
    void check() {
        long now = clock.getAsLong();
        if (measured && now - measuredNanos < TimeUnit.SECONDS.toNanos(1)) {
            return;
        }
        measured = true;
        measuredNanos = now;
        long total = disk.totalBytes(directory);
        long free = disk.freeBytes(directory);
        if (total <= 0) {
            return;
        }
        freeBytes = free;
        sample(now, free);
        int percent = (int) (free * (double) PERCENT / total);
        // Report low space again each time the free percentage halves. The strict comparison keeps 0% from being
        // reported repeatedly.
        boolean low = percent < Math.min(LOW_PERCENT, reportedPercent) && percent <= reportedPercent / 2;
        boolean sufficient = percent >= SUFFICIENT_PERCENT && reportedPercent < LOW_PERCENT;
        if (low || sufficient) {
            reportedPercent = low ? percent : PERCENT;
            listener.diskSpace(directory.toString(), percent, low, secondsLeft(now, free));
        }
    }

    /** Returns the free space at the last check, or -1 if it is unknown. */
    long freeBytes() {
        return freeBytes;
    }

    private void sample(long now, long free) {
        Sample last = samples.peekLast();
        if (last == null || now - last.nanos() >= SAMPLE_NANOS) {
            samples.add(new Sample(now, free));
        }
        if (samples.size() > SAMPLES_MAX) {
            samples.remove();
        }
    }

    /** Returns the seconds until the disk is full at the current rate, or -1 if its free space is not shrinking. */
    private long secondsLeft(long now, long free) {
        Sample first = samples.element();
        long used = first.freeBytes() - free;
        return used <= 0 || now == first.nanos()
                ? -1
                : (long) (free * ((now - first.nanos()) / (double) TimeUnit.SECONDS.toNanos(1)) / used);
    }
}
