package dev.baton.client.error;

import java.io.Serial;

/** The time was up: before the reply to a request arrived, or before a wait for other clients had its result. */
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

    /** Creates an exception for a wait, which has changed nothing. */
    public DeadlineExceededException(ErrorContext context, String message) {
        super(context + ": " + message, context, Applied.NO, null);
        this.sent = false;
    }

    @Override
    public final boolean retryable() {
        return true;
    }

    /** Returns whether the client has sent the request. If not, the request has changed nothing. */
    public final boolean sent() {
        return sent;
    }
}
