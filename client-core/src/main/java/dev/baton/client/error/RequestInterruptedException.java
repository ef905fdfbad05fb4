package dev.baton.client.error;

import java.io.Serial;

/**
 * Thrown when a thread is interrupted before or during a blocking request. The thread's interrupt flag is still set.
 * {@link #applied()} is {@code NO} for a read and for a request that was never sent, and {@code UNKNOWN} for a change
 * that the server may still apply.
 *
 * <p>Methods that wait for other clients and take a timeout throw {@link InterruptedException} instead.
 */
public final class RequestInterruptedException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception for a request that either changed nothing or has an unknown outcome. */
    public RequestInterruptedException(ErrorContext context, Applied applied) {
        super(
                context + ": the thread was interrupted; "
                        + (applied == Applied.NO
                                ? "the request was not applied"
                                : "the change may have been applied, so read the data before you retry"),
                context,
                applied,
                null);
    }

    /** Returns false: an interrupt asks the thread to stop, and a retry would fail as long as the flag is set. */
    @Override
    public boolean retryable() {
        return false;
    }
}
