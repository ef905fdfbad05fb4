package dev.baton.recipes.lock;

import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.ErrorContext;
import java.io.Serial;
import java.time.Duration;

/**
 * The time was up before the client acquired the lock. The client has given up its place in the queue. The separate
 * type distinguishes this from a timeout of a task under {@link FencedLock#withLock}.
 */
public final class LockTimeoutException extends DeadlineExceededException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** Creates an exception for a recipe. */
    public LockTimeoutException(ErrorContext context, Duration timeout, String situation) {
        super(
                context,
                "not acquired within " + timeout + " (" + situation
                        + "); another lock handle is open, in this process or another one, or no server answers");
    }
}
