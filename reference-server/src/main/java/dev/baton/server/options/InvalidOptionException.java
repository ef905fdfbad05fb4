package dev.baton.server.options;

/**
 * Thrown when an option has an invalid value or conflicts with another option. The message names the key, the value and
 * the allowed values.
 */
public final class InvalidOptionException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a message for the operator. */
    public InvalidOptionException(String message) {
        super(message);
    }
}
