package dev.baton.client.error;

import java.io.Serial;

/**
 * Thrown when the client already has the maximum number of requests in flight, or of recipe calls waiting to start.
 * Nothing was sent.
 */
public final class OverloadedException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    public OverloadedException(ErrorContext context, int maxInFlight) {
        super(
                context + ": " + maxInFlight
                        + " requests are already in flight; wait for their replies, raise maxInFlight,"
                        + " or use OverloadPolicy.AWAIT",
                context,
                Applied.NO,
                null);
    }

    /** Creates an exception for a recipe call. */
    public OverloadedException(ErrorContext context, String message) {
        super(context + ": " + message, context, Applied.NO, null);
    }

    @Override
    public boolean retryable() {
        return true;
    }
}
