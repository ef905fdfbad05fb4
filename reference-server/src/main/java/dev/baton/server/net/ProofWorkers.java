package dev.baton.server.net;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and verifies credentials on worker threads, because SASL mechanisms and authentication providers can block.
 * The threads exist only while they have work.
 */
public final class ProofWorkers {
    private static final Logger LOG = LoggerFactory.getLogger(ProofWorkers.class);
    private static final int THREADS_MAX = 8;
    private static final int IDLE_SECONDS = 10;

    private final ThreadPoolExecutor workers;

    public ProofWorkers(ThreadFactory threads) {
        // Each connection has one check at a time, so the connection limit bounds this queue.
        workers = new ThreadPoolExecutor(
                THREADS_MAX, THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
        workers.allowCoreThreadTimeOut(true);
    }

    /**
     * Runs a check and passes its result to the consumer on the event loop.
     *
     * @param wanted returns whether the connection is still waiting when the check is about to run; must be thread-safe
     */
    public <T> void check(Executor eventLoop, BooleanSupplier wanted, Supplier<T> check, Consumer<T> done) {
        try {
            workers.execute(() -> {
                if (wanted.getAsBoolean()) {
                    T result = check.get();
                    pass(eventLoop, () -> done.accept(result));
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("skipping an authentication check because the server is shutting down");
        }
    }

    private static void pass(Executor eventLoop, Runnable result) {
        try {
            eventLoop.execute(result);
        } catch (RejectedExecutionException e) {
            LOG.debug("dropping an authentication result because the server has shut down");
        }
    }

    public void close() {
        workers.shutdownNow();
    }
}
