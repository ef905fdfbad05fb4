package dev.baton.server.file;

import dev.baton.server.monitoring.DurationSummary;
import dev.baton.server.stats.Summary;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Summarizes the log's fsync latencies in milliseconds. Count, sum, minimum and maximum cover the time since startup.
 * The percentiles cover only the last one to two minutes, so they show when a disk becomes slow after months of uptime,
 * and when it recovers. Thread-safe.
 */
final class SyncTimes {
    static final Duration INTERVAL = Duration.ofMinutes(1);

    private DurationSummary all = new DurationSummary();

    /** The latencies of the current interval and of the previous one, in microseconds. */
    private DurationSummary recent = new DurationSummary();

    private DurationSummary present = new DurationSummary();
    private long presentSinceNanos;

    SyncTimes(long nowNanos) {
        presentSinceNanos = nowNanos;
    }

    synchronized void record(long micros, long nowNanos) {
        advance(nowNanos);
        all.record(millis(micros));
        recent.record(micros);
        present.record(micros);
    }

    private void advance(long nowNanos) {
        long age = nowNanos - presentSinceNanos;
        if (age >= INTERVAL.toNanos()) {
            recent = age < 2 * INTERVAL.toNanos() ? present : new DurationSummary();
            present = new DurationSummary();
            presentSinceNanos = nowNanos;
        }
    }

    synchronized Summary view(long nowNanos) {
        advance(nowNanos);
        Summary total = all.view();
        Summary last = recent.view();
        return new Summary(
                total.count(),
                total.sum(),
                total.min(),
                total.max(),
                millis(last.p50()),
                millis(last.p90()),
                millis(last.p95()),
                millis(last.p99()),
                millis(last.p999()));
    }

    private static long millis(long micros) {
        return TimeUnit.MICROSECONDS.toMillis(micros);
    }

    /** Returns the 99th percentile in microseconds, because a fast disk syncs in less than a millisecond. */
    synchronized long p99Micros(long nowNanos) {
        advance(nowNanos);
        return recent.view().p99();
    }

    /** Resets all statistics. */
    synchronized void reset() {
        all = new DurationSummary();
        recent = new DurationSummary();
        present = new DurationSummary();
    }
}
