package dev.baton.server.monitoring;

import dev.baton.server.stats.Summary;
import java.util.Arrays;

/**
 * Summarizes a series of durations or counts in constant memory: count, sum, minimum, maximum and percentiles.
 * Durations are in milliseconds unless the owner says otherwise. Percentiles are exact below 32, and otherwise at most
 * 6% too high. Not thread-safe.
 */
public final class DurationSummary {
    /** The limit below which each value has its own histogram bucket. */
    private static final int EXACT_BELOW = 32;

    /** The number of histogram buckets between one power of two and the next. */
    private static final int BUCKETS_PER_DOUBLING = 16;

    private static final int SHIFT_MAX = 27;
    private static final int BUCKET_COUNT = EXACT_BELOW + SHIFT_MAX * BUCKETS_PER_DOUBLING;

    private final long[] buckets = new long[BUCKET_COUNT];
    private long count;
    private long sum;
    private long min;
    private long max;

    /** Records a duration. Negative values, caused by a clock going backwards, are ignored. */
    public void record(long duration) {
        if (duration < 0) {
            return;
        }
        long value = Math.min(duration, Integer.MAX_VALUE);
        buckets[bucketOf(value)]++;
        min = count == 0 ? value : Math.min(min, value);
        max = Math.max(max, value);
        sum += value;
        count++;
    }

    /** Clears all recorded durations. */
    public void reset() {
        Arrays.fill(buckets, 0);
        count = 0;
        sum = 0;
        min = 0;
        max = 0;
    }

    /** Returns the current summary. All values are 0 if nothing has been recorded. */
    public Summary view() {
        return new Summary(
                count,
                sum,
                min,
                max,
                percentile(0.5),
                percentile(0.9),
                percentile(0.95),
                percentile(0.99),
                percentile(0.999));
    }

    private long percentile(double part) {
        long rank = (long) Math.ceil(part * count);
        long seen = 0;
        for (int bucket = 0; bucket < BUCKET_COUNT && count > 0; bucket++) {
            seen += buckets[bucket];
            if (seen >= rank) {
                return Math.min(largestIn(bucket), max);
            }
        }
        return 0;
    }

    private static int bucketOf(long value) {
        if (value < EXACT_BELOW) {
            return (int) value;
        }
        int shift = Long.SIZE - Integer.numberOfTrailingZeros(EXACT_BELOW) - Long.numberOfLeadingZeros(value);
        return EXACT_BELOW + (shift - 1) * BUCKETS_PER_DOUBLING + (int) (value >>> shift) - BUCKETS_PER_DOUBLING;
    }

    private static long largestIn(int bucket) {
        if (bucket < EXACT_BELOW) {
            return bucket;
        }
        int shift = (bucket - EXACT_BELOW) / BUCKETS_PER_DOUBLING + 1;
        long top = (long) (bucket - EXACT_BELOW) % BUCKETS_PER_DOUBLING + BUCKETS_PER_DOUBLING;
        return (top + 1 << shift) - 1;
    }
}
