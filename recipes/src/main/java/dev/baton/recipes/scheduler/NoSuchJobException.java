package dev.baton.recipes.scheduler;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;

/** Thrown when no instance has ever scheduled a job at a path. Nothing was changed. */
public final class NoSuchJobException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    NoSuchJobException(ErrorContext context) {
        super(
                "no job has been scheduled at this path; expected the scheduler's path followed by the job's name, as"
                        + " 'baton jobs' lists it",
                context,
                Applied.NO,
                null);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
