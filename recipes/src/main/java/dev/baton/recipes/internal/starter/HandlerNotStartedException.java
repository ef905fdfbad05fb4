package dev.baton.recipes.internal.starter;

import java.io.Serial;

/**
 * Thrown by a queue's item handler that could not start its work, as a Spring listener cannot without its lock. The
 * item is redelivered later, and the attempt does not count.
 */
public final class HandlerNotStartedException extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates the exception with the message of its cause. */
    public HandlerNotStartedException(Throwable cause) {
        super(cause.getMessage(), cause);
    }
}
