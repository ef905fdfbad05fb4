package dev.baton.recipes.queue;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;

/** Thrown when a queue has reached its size limit. No item was added. */
public final class QueueFullException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    QueueFullException(ErrorContext context, int items, int maxItems) {
        super(
                "the queue is full with " + items + " items (the limit is " + maxItems
                        + "); wait for the consumers or add more, and requeue any dead letters with"
                        + " 'baton queues --requeue'. Delayed items count too, unless they wait in the database: put them"
                        + " through the outbox",
                context,
                Applied.NO,
                null);
    }

    @Override
    public boolean retryable() {
        return true;
    }
}
