package dev.baton.recipes.barrier;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;

/** Thrown when a latch is counted down or read before any client has set its count. Nothing was changed. */
public final class CountNotSetException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    CountNotSetException(ErrorContext context) {
        super("the latch has no count; call setCount first", context, Applied.NO, null);
    }

    @Override
    public boolean retryable() {
        return true;
    }
}
