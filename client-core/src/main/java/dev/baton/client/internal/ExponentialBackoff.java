package dev.baton.client.internal;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongUnaryOperator;

/**
 * Exponential backoff with jitter. The delay doubles up to a limit, and half of it is random, so that clients that
 * failed at the same moment do not all retry at the same moment.
 */
public final class ExponentialBackoff {
    private final long minNanos;
    private final long maxNanos;

    /**
     * Creates a backoff with the given bounds.
     *
     * @param min the delay after the first failure, before jitter
     * @param max the maximum delay
     */
    public ExponentialBackoff(Duration min, Duration max) {
        this.minNanos = min.toNanos();
        this.maxNanos = max.toNanos();
    }

    /** Returns the delay in nanoseconds after the given number of consecutive failures. */
    public long pauseNanos(int failures) {
        return pauseNanos(failures, ThreadLocalRandom.current()::nextLong);
    }

    /**
     * Returns the delay using the caller's source of random numbers.
     *
     * @param randomBelow returns a random number from 0 (inclusive) to its argument (exclusive)
     */
    public long pauseNanos(int failures, LongUnaryOperator randomBelow) {
        int doublings = Math.max(0, Math.min(failures - 1, Long.numberOfLeadingZeros(minNanos) - 1));
        long full = Math.min(minNanos << doublings, maxNanos);
        return full / 2 + randomBelow.applyAsLong(full / 2 + 1);
    }

    /** Returns a random delay between half and all of {@code longest}, for retries at a fixed interval. */
    public static Duration randomized(Duration longest) {
        return Duration.ofNanos(new ExponentialBackoff(longest, longest).pauseNanos(1));
    }
}
