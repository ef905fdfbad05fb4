package dev.baton.client.error;

import java.io.Serial;

/**
 * Thrown when the session expires before the reply arrives, either because the server reports it as expired or because
 * the session timeout has elapsed on the client's clock. The session's ephemeral znodes and watches are gone, and the
 * client opens a new session. A plain read without a watch waits for that session instead of throwing this exception.
 */
public final class SessionExpiredException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    public SessionExpiredException(ErrorContext context, Applied applied, String why) {
        super(
                context + ": the session is lost (" + why
                        + "), along with its ephemeral znodes and watches. The client is opening a new session;"
                        + " recreate them when it is CONNECTED",
                context,
                applied,
                null);
    }

    @Override
    public boolean retryable() {
        return true;
    }
}
