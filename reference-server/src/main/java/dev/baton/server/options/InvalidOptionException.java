package dev.baton.server.options;

/**
 * An option has a value that is not allowed, or that contradicts another option. The message names the key, the value
 * and the allowed values.
 */
public final class InvalidOptionException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a message for the operator. */
    public InvalidOptionException(String message) {
        super(message);
    }
}
