package dev.baton.recipes.queue;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;

/** The queue has reached its limit. The call has added no item. */
public final class QueueFullException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    QueueFullException(ErrorContext context, int items, int maxItems) {
        super(
                "there are " + items + " items of at most " + maxItems + "; wait for consumers, or raise the limit",
                context,
                Applied.NO,
                null);
    }

    @Override
    public boolean retryable() {
        return true;
    }
}
