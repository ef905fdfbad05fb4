package dev.baton.recipes.lock;

import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.Durations;
import java.io.Serial;
import java.time.Duration;

/**
 * Thrown when the timeout expires before the lock is acquired. The client has given up its place in the queue. The
 * message names the holder, or says that the client was disconnected. This dedicated type distinguishes an acquisition
 * timeout from a timeout inside a task run by {@link FencedLock#withLock}.
 */
public final class LockTimeoutException extends DeadlineExceededException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final boolean busy;

    /** Creates an exception for a recipe. */
    public LockTimeoutException(ErrorContext context, Duration timeout, String situation, boolean busy) {
        super(context, "not acquired within " + Durations.format(timeout) + ": " + situation);
        this.busy = busy;
    }

    /**
     * Returns true if other callers had the lock or the permits, and false if no server confirmed that, for example
     * because none was answering when the timeout expired.
     */
    public boolean isBusy() {
        return busy;
    }
}
