package dev.baton.recipes;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the client no longer holds a lock, or cannot prove that it does. Stop using the data that the lock
 * protects, because another client may hold the lock by now. Changes already made are not rolled back.
 */
public final class LockLostException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception for a recipe. */
    public LockLostException(ErrorContext context, String why) {
        this(context, why, null);
    }

    /** Creates an exception whose cause is the failure of a cancelled task. */
    public LockLostException(ErrorContext context, String why, @Nullable Throwable cause) {
        this(context, why, Applied.NO, cause);
    }

    /** Creates an exception for a call whose write may have been applied before the lock was lost. */
    public LockLostException(ErrorContext context, String why, Applied applied, @Nullable Throwable cause) {
        super(
                "this client can no longer prove that it is the holder (" + why
                        + "); stop the protected work, and acquire it again before you continue",
                context,
                applied,
                cause);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
