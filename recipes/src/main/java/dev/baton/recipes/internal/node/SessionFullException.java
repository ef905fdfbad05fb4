package dev.baton.recipes.internal.node;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;

/** Thrown when another participant of a lock or an election would exceed the client's {@link SessionBudget}. */
public final class SessionFullException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    public SessionFullException(ErrorContext context, long bytesMax) {
        super(
                "the paths of this client's locks and queue items already have the " + bytesMax + " bytes that one"
                        + " session may hold; hold fewer at a time, use more clients, or raise both the servers'"
                        + " jute.maxbuffer and the client's maxFrameBytes",
                context,
                Applied.NO,
                null);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
