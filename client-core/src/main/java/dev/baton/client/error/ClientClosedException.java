package dev.baton.client.error;

import java.io.Serial;

/** Thrown when the client is closed before the reply arrives. */
public final class ClientClosedException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    public ClientClosedException(ErrorContext context, Applied applied) {
        super(context + ": the client is closed", context, applied, null);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
