package dev.baton.client.error;

import java.io.Serial;

/** Thrown when a reply violates the protocol. The client closes the connection and tries another server. */
public final class ProtocolViolationException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    public ProtocolViolationException(ErrorContext context, Applied applied, String what) {
        super(
                context + ": the server violated the protocol (" + what + "); the client closed the connection",
                context,
                applied,
                null);
    }

    @Override
    public boolean retryable() {
        return true;
    }
}
