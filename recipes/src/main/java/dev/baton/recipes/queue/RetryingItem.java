package dev.baton.recipes.queue;

import dev.baton.recipes.internal.queue.layout.Failure;
import java.time.Instant;
import java.util.Optional;

/**
 * An item that has failed, and is being retried. See {@link WorkQueue#retryingItems}. Immutable.
 *
 * @param <T> the type of the value
 */
public final class RetryingItem<T> extends FailedItem<T> {
    private final Instant failingSince;
    private final Optional<Instant> nextAttempt;

    RetryingItem(Stored<T> item, int attempts, Failure failure, Optional<Instant> nextAttempt) {
        super(item, attempts, failure);
        this.failingSince = Instant.ofEpochMilli(failure.sinceMillis());
        this.nextAttempt = nextAttempt;
    }

    /** Returns when the item failed for the first time. */
    public Instant failingSince() {
        return failingSince;
    }

    /**
     * Returns when the next attempt is due, or an empty value while one is running. A time in the past means that the
     * item waits for a consumer, or for the end of a pause.
     */
    public Optional<Instant> nextAttempt() {
        return nextAttempt;
    }
}
