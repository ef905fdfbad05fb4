package dev.baton.client.error;

import java.io.Serial;

/**
 * Thrown when the server rejects the client's credentials. The client does not reconnect; create a new client with
 * valid credentials.
 */
public final class AuthFailedException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    public AuthFailedException(ErrorContext context, Applied applied, String scheme) {
        super(
                context + ": the server rejected the credentials for scheme '" + scheme
                        + "'; correct them and create a new client",
                context,
                applied,
                null);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
