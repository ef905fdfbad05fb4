package dev.baton.recipes.internal.node;

import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.Durations;
import dev.baton.client.internal.recipe.RecipeContext;
import java.time.Duration;

/** The delay between the attempts at a queue item or a job's run. It doubles with each failure, up to a maximum. */
public record RetryBackoff(Duration initial, Duration max) {
    /** From one second to one minute. */
    public static final RetryBackoff DEFAULT = new RetryBackoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

    /**
     * How much longer than the backoff the instance waits on which an attempt has failed. The cause may be local, such as
     * an exhausted pool, and the instance nearest to the servers would otherwise win the race for every attempt.
     */
    public static final long YIELD_MILLIS = 250;

    /** Validates the bounds. */
    public RetryBackoff {
        Arguments.notNegative("the initial backoff", initial);
        if (Arguments.notNegative("the maximum backoff", max).compareTo(initial) < 0) {
            throw new IllegalArgumentException("the maximum backoff is " + Durations.format(max)
                    + "; it must be at least the initial backoff of " + Durations.format(initial));
        }
    }

    /** Returns the delay after the given number of failures, starting at 1. */
    public Duration after(int failures) {
        long nanos = RecipeContext.nanos(initial);
        int doublings = Math.max(0, Math.min(failures - 1, Long.numberOfLeadingZeros(nanos) - 1));
        return Duration.ofNanos(Math.min(nanos << doublings, RecipeContext.nanos(max)));
    }

    /** Returns text such as "attempt 2 of 3". A maximum of {@link Integer#MAX_VALUE} means that there is no limit. */
    public static String describeAttempt(int attempt, int maxAttempts) {
        return "attempt " + attempt + (maxAttempts == Integer.MAX_VALUE ? "" : " of " + maxAttempts);
    }

    @Override
    public String toString() {
        return Durations.format(initial) + ".." + Durations.format(max);
    }
}
