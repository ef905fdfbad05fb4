package dev.baton.recipes.internal.node;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.RecipeException;
import java.io.Serial;

/**
 * Thrown when a lock, an election or a queue has used up the sequence numbers of its znode.
 *
 * <p>The server numbers the children of a znode with a 32-bit counter that stops at 2,147,483,647. After that, the
 * numbers no longer define an order. The counter restarts when the znode is deleted and created again.
 */
public final class SequenceExhaustedException extends RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param context the operation, and the path of the znode whose counter is exhausted
     */
    public SequenceExhaustedException(ErrorContext context) {
        super(
                "the znode has used up its 2^31 sequence numbers; delete it when it has no children, which restarts"
                        + " the counter",
                context,
                Applied.NO,
                null);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
