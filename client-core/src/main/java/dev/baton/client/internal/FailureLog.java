package dev.baton.client.internal;

import dev.baton.client.error.AuthFailedException;
import dev.baton.client.error.BadVersionException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Logs the failures of background work, which has no caller to throw to. Thread-safe.
 *
 * <p>An error that a retry cannot fix, such as a missing permission or an exceeded quota, is logged as a warning
 * immediately. A lost reply or a race with another client is routine, and becomes a warning only if it keeps happening.
 * There is at most one warning a minute, so a retry loop neither floods the log nor falls silent.
 */
public final class FailureLog {
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int ROUTINE_FAILURES_PER_WINDOW = 20;

    private final SafeLogger log;
    private final String path;
    private final LongSupplier nanoTime;

    // guarded by this
    private long windowStartNanos;
    private int failuresInWindow;
    private boolean warnedInWindow;

    /** Creates a failure log for the background work on the given path. */
    public FailureLog(SafeLogger log, String path) {
        this(log, path, () -> System.nanoTime());
    }

    FailureLog(SafeLogger log, String path, LongSupplier nanoTime) {
        this.log = log;
        this.path = path;
        this.nanoTime = nanoTime;
    }

    /**
     * Logs a failure.
     *
     * @param message what failed, and what happens next
     */
    public void failed(String message, Throwable wrapped) {
        Throwable error = CallbackFuture.unwrapped(wrapped);
        // The client logs its own shutdown, so there is no need for every recipe to repeat it.
        boolean clientStopped = error instanceof ClientClosedException || error instanceof AuthFailedException;
        if (!clientStopped && shouldWarn(isRoutine(error))) {
            log.warn("{} path={} reason={}", message, path, error.toString());
        } else {
            log.debug("{} path={} reason={}", message, path, error.toString());
        }
    }

    /** Logs a warning without an exception, at most once a minute. */
    public void warn(String message) {
        if (shouldWarn(false)) {
            log.warn("{} path={}", message, path);
        }
    }

    /** Like {@link #warn(String)}, with a command. It ends the line, so that nothing else is pasted with it. */
    public void warn(String message, String command) {
        if (shouldWarn(false)) {
            log.warn("{} path={}; run: {}", message, path, command);
        }
    }

    private static boolean isRoutine(Throwable error) {
        return error instanceof NoNodeException
                || error instanceof NodeExistsException
                || error instanceof BadVersionException
                || (error instanceof BatonException known && known.retryable());
    }

    private synchronized boolean shouldWarn(boolean routine) {
        long now = nanoTime.getAsLong();
        if (failuresInWindow == 0 || now - windowStartNanos >= WINDOW_NANOS) {
            windowStartNanos = now;
            failuresInWindow = 0;
            warnedInWindow = false;
        }
        failuresInWindow++;
        if (warnedInWindow || (routine && failuresInWindow <= ROUTINE_FAILURES_PER_WINDOW)) {
            return false;
        }
        warnedInWindow = true;
        windowStartNanos = now;
        return true;
    }
}
