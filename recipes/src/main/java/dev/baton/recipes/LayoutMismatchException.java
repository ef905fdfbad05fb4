package dev.baton.recipes;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;

/**
 * Thrown when a lock or an election finds a participant from another client library that would ignore this client's
 * znode, so that both could hold the lock or be the leader at the same time.
 *
 * <p>Curator and kazoo wait only for znodes that are named like their own. The message names the recipe or the layout
 * option that creates such znodes.
 */
public final class LayoutMismatchException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param context the operation, and the path of the lock or election
     * @param detail the other participant, and how to share the path with it
     */
    public LayoutMismatchException(ErrorContext context, String detail) {
        super(detail, context, Applied.NO, null);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
