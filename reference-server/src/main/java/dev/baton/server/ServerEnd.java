package dev.baton.server;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Terminates a server after a fatal error, which any of its threads can report here. The first reason wins: this class
 * logs it, completes the {@link #reason()} future and closes the server. Thread-safe.
 *
 * <p>The JVM may be out of memory when an error arrives, so this class keeps some memory in reserve, and no step
 * depends on the success of an earlier one.
 */
final class ServerEnd implements Consumer<Throwable> {
    private static final Logger LOG = LoggerFactory.getLogger(ServerEnd.class);
    private static final int RESERVE_BYTES = 1 << 20;
    private static final String UNDESCRIBED = "defect: out of memory while reporting an internal error";

    private final CompletableFuture<String> reason = new CompletableFuture<>();

    /** Memory that is never read, but is released on a fatal error so that the error can be handled. */
    @SuppressWarnings("UnusedVariable")
    private volatile byte @Nullable [] reserve = new byte[RESERVE_BYTES];

    private volatile @Nullable Runnable release;

    /**
     * Returns a future that completes with the reason for termination. Its dependent stages run on the thread that
     * terminates the server.
     */
    CompletableFuture<String> reason() {
        return reason;
    }

    /**
     * Sets the action that closes the server's ports, threads and files. It runs on a separate thread if the server
     * terminates on its own.
     */
    void onFailure(Runnable closing) {
        release = closing;
        if (reason.isDone()) {
            release();
        }
    }

    /** Terminates the server because one of its threads hit a fatal error. */
    @Override
    public void accept(Throwable cause) {
        reserve = null;
        String text = UNDESCRIBED;
        try {
            text = "defect: " + cause;
            LOG.error(
                    "server stops reason=defect thread={}",
                    Thread.currentThread().getName(),
                    cause);
        } catch (RuntimeException | Error alsoFailed) {
            // Logging failed too, but the future must still report the error.
            fail(text);
            return;
        }
        fail(text);
    }

    /** Terminates the server for a reason that has already been logged. */
    void fail(String text) {
        if (reason.complete(text)) {
            release();
        }
    }

    /** Records that the application has closed the server. */
    void closed(String how) {
        reason.complete(how);
    }

    private void release() {
        Runnable closing = release;
        release = null;
        if (closing != null) {
            Thread thread = new Thread(closing, "baton-stop");
            thread.setDaemon(true);
            thread.start();
        }
    }
}
