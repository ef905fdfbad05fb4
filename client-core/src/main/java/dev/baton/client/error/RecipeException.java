package dev.baton.client.error;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a recipe operation fails, possibly without any request having failed. Recipes and other libraries extend
 * this class, so that catching {@link BatonException} covers all errors.
 */
public abstract non-sealed class RecipeException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message what happened and what to do about it; it is prefixed with a description of the context
     * @param context the recipe's operation and path
     * @param applied whether the call may have changed data
     * @param cause the failure of the underlying request, or null
     */
    protected RecipeException(String message, ErrorContext context, Applied applied, @Nullable Throwable cause) {
        super(context + ": " + message, context, applied, cause);
    }
}
