package dev.baton.recipes.discovery;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;

/**
 * Thrown when no instance of a service is available for a call. The message names the service, the reason and the
 * remedy.
 */
public final class NoInstanceException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    NoInstanceException(ErrorContext context, String service, String reason) {
        super("no instance of service '" + service + "' is available: " + reason, context, Applied.NO, null);
    }

    /** Returns true: an instance can appear at any time. */
    @Override
    public boolean retryable() {
        return true;
    }
}
