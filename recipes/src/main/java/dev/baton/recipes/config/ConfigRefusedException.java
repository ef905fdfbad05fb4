package dev.baton.recipes.config;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the validator rejects a version, the requested version does not exist or is not active, or a znode
 * contains unexpected data. The message says which.
 */
public final class ConfigRefusedException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    ConfigRefusedException(ErrorContext context, String why, @Nullable Throwable cause) {
        super(why + "; this call has published nothing", context, Applied.NO, cause);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
