package dev.baton.server.net.tls;

import io.netty.channel.EventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of concurrent TLS handshakes. It has separate threads for the cryptography and for reading key
 * files, so neither blocks the event loop. Confined to the event loop.
 */
public final class TlsHandshakeLimiter {
    private static final Logger LOG = LoggerFactory.getLogger(TlsHandshakeLimiter.class);
    private static final int THREADS_MAX = 2;
    private static final int IDLE_SECONDS = 10;

    /** Extra queue capacity for tasks from connections that have finished their handshake. */
    private static final int TASKS_MORE = 1_024;

    private final TlsMaterial material;
    private final int handshakesMax;
    private final ThreadPoolExecutor workers;
    private int handshakes;

    /** Creates an SSL engine. */
    private interface EngineSource {
        SSLEngine engine() throws TlsMaterialException;
    }

    /** @param handshakesMax the maximum number of concurrent handshakes, or less than 1 for no limit */
    public TlsHandshakeLimiter(TlsMaterial material, int handshakesMax, ThreadFactory threads) {
        this.material = material;
        this.handshakesMax = handshakesMax;
        // Each handshake has one task at a time, so this queue is never full.
        int tasks = handshakesMax < 1 ? Integer.MAX_VALUE : handshakesMax + TASKS_MORE;
        workers = new ThreadPoolExecutor(
                THREADS_MAX, THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(tasks), threads);
        workers.allowCoreThreadTimeOut(true);
    }

    /** Returns the executor that runs handshake tasks. */
    Executor workers() {
        return workers;
    }

    /** Returns whether another handshake may begin. If so, the caller must call {@link #end} later. */
    boolean begin() {
        if (handshakesMax > 0 && handshakes >= handshakesMax) {
            return false;
        }
        handshakes++;
        return true;
    }

    /** Returns the number of handshakes in progress. */
    public int count() {
        return handshakes;
    }

    /** Records that a handshake has completed, successfully or not. */
    void end() {
        handshakes--;
    }

    /**
     * Creates an engine for an accepted connection and passes it to the consumer on the event loop. The consumer
     * receives null if that fails.
     */
    void accepting(EventLoop loop, Consumer<@Nullable SSLEngine> made) {
        create(loop, material::engine, made);
    }

    /**
     * Like {@link #accepting}, but for a connection that this server opens.
     *
     * @param client the keys and certificates for the client's role
     * @param checksHost whether the peer's certificate must contain this host
     */
    public void connecting(
            TlsMaterial client,
            EventLoop loop,
            String host,
            int port,
            boolean checksHost,
            Consumer<@Nullable SSLEngine> made) {
        create(loop, () -> client.engineTo(host, port, checksHost), made);
    }

    private void create(EventLoop loop, EngineSource source, Consumer<@Nullable SSLEngine> made) {
        try {
            workers.execute(() -> deliver(loop, made, engineOf(source)));
        } catch (RejectedExecutionException e) {
            LOG.debug("not creating a TLS engine because the server is shutting down");
            made.accept(null);
        }
    }

    private static void deliver(EventLoop loop, Consumer<@Nullable SSLEngine> made, @Nullable SSLEngine engine) {
        try {
            loop.execute(() -> made.accept(engine));
        } catch (RejectedExecutionException e) {
            LOG.debug("dropping a TLS engine because the server has shut down");
        }
    }

    private static @Nullable SSLEngine engineOf(EngineSource source) {
        try {
            return source.engine();
        } catch (TlsMaterialException | RuntimeException e) {
            LOG.error("cannot set up TLS for a connection cause={}", e.toString());
            return null;
        }
    }

    /** Shuts down the worker threads, so that no further tasks are accepted. */
    public void close() {
        workers.shutdown();
    }
}
