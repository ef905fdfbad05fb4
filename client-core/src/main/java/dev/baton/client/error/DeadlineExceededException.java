package dev.baton.client.error;

import java.io.Serial;

/** Thrown when a request times out before its reply arrives, or when a wait for other clients times out. */
public non-sealed class DeadlineExceededException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final boolean sent;

    public DeadlineExceededException(ErrorContext context, Applied applied, boolean sent, String situation) {
        super(
                context + ": no reply before the timeout; the request was " + (sent ? "sent" : "never sent") + " ("
                        + situation + ")",
                context,
                applied,
                null);
        this.sent = sent;
    }

    /** Creates an exception for a wait that timed out without changing anything. */
    public DeadlineExceededException(ErrorContext context, String message) {
        super(context + ": " + message, context, Applied.NO, null);
        this.sent = false;
    }

    @Override
    public final boolean retryable() {
        return true;
    }

    /** Returns whether the request was sent. A request that was not sent changed nothing. */
    public final boolean sent() {
        return sent;
    }
}
