package dev.baton.recipes.atomic;

import dev.baton.client.Incubating;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the task has run, but this client lost its lock before it could store the result. Another client may run
 * the task again, or may already have done so. Call {@code run} again to get the stored result.
 */
@Incubating
public final class ResultNotStoredException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    ResultNotStoredException(ErrorContext context, @Nullable Throwable cause) {
        super(
                "the client lost the lock before it could store the result; call run again to get the stored"
                        + " result",
                context,
                Applied.NO,
                cause);
    }

    @Override
    public boolean retryable() {
        return true;
    }
}
