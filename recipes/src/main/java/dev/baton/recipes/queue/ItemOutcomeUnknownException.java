package dev.baton.recipes.queue;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;

/**
 * Thrown when a {@link SimpleQueue} cannot tell whether it has removed an item, because the session was lost or the
 * request timed out. Either this call or another client may have taken it, or it may still be in the queue. {@link #item()} returns the
 * item, so that the caller can decide whether to process it.
 */
public final class ItemOutcomeUnknownException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final byte[] item;

    ItemOutcomeUnknownException(ErrorContext context, byte[] item) {
        super(
                "an item of " + item.length
                        + " bytes may have been removed, and it is unknown whether this call or another client took it; see"
                        + " item()",
                context,
                Applied.UNKNOWN,
                null);
        this.item = item;
    }

    /** Returns the encoded item, which you can decode with the queue's codec. */
    public byte[] item() {
        return item;
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
