package dev.baton.recipes.queue;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;

/**
 * The connection broke while a {@link SimpleQueue} removed an item, and the item does not exist any more. Either this
 * call or another client has taken it. {@link #item()} returns the item, so that the caller can decide whether to
 * process it.
 */
public final class ItemOutcomeUnknownException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final byte[] item;

    ItemOutcomeUnknownException(ErrorContext context, byte[] item) {
        super(
                "an item of " + item.length
                        + " bytes was removed; this call or another client has taken it, see item()",
                context,
                Applied.UNKNOWN,
                null);
        this.item = item;
    }

    /** Returns the bytes of the item, for the codec of the queue. */
    public byte[] item() {
        return item;
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
