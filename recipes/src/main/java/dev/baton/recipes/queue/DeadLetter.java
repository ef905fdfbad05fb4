package dev.baton.recipes.queue;

import dev.baton.recipes.internal.queue.layout.Failure;
import java.time.Instant;

/**
 * An item that has exhausted its delivery attempts. See {@link WorkQueue#deadLetters}. Immutable.
 *
 * @param <T> the type of the value
 */
public final class DeadLetter<T> extends FailedItem<T> {
    private final Instant failedAt;

    DeadLetter(Stored<T> item, int attempts, Failure failure, Instant failedAt) {
        super(item, attempts, failure);
        this.failedAt = failedAt;
    }

    /** Returns when the item became a dead letter, by the server's clock. */
    public Instant failedAt() {
        return failedAt;
    }
}
