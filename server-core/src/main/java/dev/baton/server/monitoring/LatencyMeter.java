package dev.baton.server.monitoring;

import dev.baton.server.stats.Latency;
import java.util.concurrent.TimeUnit;

/** Tracks the minimum, mean and maximum of a series of durations. */
public final class LatencyMeter {
    private long count;
    private long sumNanos;
    private long minNanos;
    private long maxNanos;

    public void record(long nanos) {
        minNanos = count == 0 ? nanos : Math.min(minNanos, nanos);
        maxNanos = Math.max(maxNanos, nanos);
        sumNanos += nanos;
        count++;
    }

    public void reset() {
        count = 0;
        sumNanos = 0;
        minNanos = 0;
        maxNanos = 0;
    }

    public Latency view() {
        double avgMillis = count == 0 ? 0 : (double) sumNanos / count / TimeUnit.MILLISECONDS.toNanos(1);
        return new Latency(TimeUnit.NANOSECONDS.toMillis(minNanos), avgMillis, TimeUnit.NANOSECONDS.toMillis(maxNanos));
    }
}
