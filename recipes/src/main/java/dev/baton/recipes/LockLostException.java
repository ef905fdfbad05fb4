package dev.baton.recipes;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * The client does not hold the lock, or cannot prove it. Stop using the data that the lock protects: another client can
 * hold the lock now. Earlier changes stay.
 */
public final class LockLostException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception for a recipe. */
    public LockLostException(ErrorContext context, String why) {
        this(context, why, null);
    }

    /** Creates an exception with the failure of a cancelled task. */
    public LockLostException(ErrorContext context, String why, @Nullable Throwable cause) {
        super(
                "this client cannot prove that it holds it (" + why + "); stop the work under it, and acquire it again",
                context,
                Applied.NO,
                cause);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
