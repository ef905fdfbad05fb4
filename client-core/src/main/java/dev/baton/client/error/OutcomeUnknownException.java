package dev.baton.client.error;

import java.io.Serial;

/**
 * Thrown when the connection is lost after a request was sent but before its reply arrived. The server may or may not
 * have executed the request. Read the data to find out, or make the request safe to retry with an expected version or
 * with protection.
 */
public final class OutcomeUnknownException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    public OutcomeUnknownException(ErrorContext context, String why) {
        super(
                context + ": the outcome is unknown (" + why
                        + "); the server may have executed the request. Read the data to find out, or make a retry safe"
                        + " with an expected version or a protected create",
                context,
                Applied.UNKNOWN,
                null);
    }

    @Override
    public boolean retryable() {
        return true;
    }
}
