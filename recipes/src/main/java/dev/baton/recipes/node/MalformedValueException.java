package dev.baton.recipes.node;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** Thrown when a znode's data does not have the format that the recipe expects. The data was not modified. */
public final class MalformedValueException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates the exception. Intended for use by recipes. */
    public MalformedValueException(ErrorContext context, String problem, @Nullable Throwable cause) {
        super(
                problem + "; check which program writes this znode, and correct or delete its data",
                context,
                Applied.NO,
                cause);
    }

    /** Creates the exception for data that the application's codec has rejected. Intended for use by recipes. */
    public MalformedValueException(ErrorContext context, Throwable codecFailure) {
        super(
                "cannot decode the value: " + codecFailure
                        + "; if its class has changed, deploy a version that can read the stored format",
                context,
                Applied.NO,
                codecFailure);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
