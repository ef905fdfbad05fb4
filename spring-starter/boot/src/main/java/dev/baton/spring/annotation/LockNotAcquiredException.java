package dev.baton.spring.annotation;

import dev.baton.data.InternalApi;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a {@link ClusterLock} method or a task of {@code LockTemplate} does not run because the lock could not be acquired. {@link #isBusy()}
 * distinguishes a busy lock from a failure, which is described by the cause.
 */
public final class LockNotAcquiredException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final boolean busy;

    /**
     * Creates the exception.
     *
     * @param method what did not run, such as {@code Orders.ship}
     * @param path the path of the lock
     * @param busy see {@link #isBusy()}
     * @param cause null if the call did not wait and another caller held the lock
     */
    public LockNotAcquiredException(String method, String path, boolean busy, @Nullable Throwable cause) {
        this(method, path, busy, cause, "");
    }

    /** Creates the exception with a further sentence, unless that is empty. */
    @InternalApi
    public LockNotAcquiredException(
            String method, String path, boolean busy, @Nullable Throwable cause, String advice) {
        super(
                method + " did not run because it could not acquire the lock " + path + ": "
                        + (cause == null ? "another caller holds it" : cause.getMessage())
                        + (advice.isEmpty() ? "" : ". " + advice),
                cause);
        this.busy = busy;
    }

    /**
     * Returns true if a server confirmed that another caller held the lock. Returns false if no server answered in time,
     * the server rejected the request, or the thread was interrupted.
     */
    public boolean isBusy() {
        return busy;
    }
}
