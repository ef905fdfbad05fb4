package dev.baton.recipes.atomic;

import dev.baton.client.Incubating;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import dev.baton.client.internal.Durations;
import java.io.Serial;
import java.time.Duration;

/** Thrown when no permit will become available before the timeout. The call has not consumed a permit. */
@Incubating
public final class RateExceededException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final Duration retryAfter;

    RateExceededException(ErrorContext context, Duration retryAfter) {
        super(
                "rate limit exceeded; the next permit is available in "
                        + Durations.format(roundedUpToMillis(retryAfter)),
                context,
                Applied.NO,
                null);
        this.retryAfter = retryAfter;
    }

    private static Duration roundedUpToMillis(Duration time) {
        return Duration.ofMillis(time.plusMillis(1).minusNanos(1).toMillis());
    }

    /** Returns how long after the failure a permit may become available. */
    public Duration retryAfter() {
        return retryAfter;
    }

    @Override
    public boolean retryable() {
        return true;
    }
}
