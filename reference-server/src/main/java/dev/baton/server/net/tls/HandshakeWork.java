package dev.baton.server.net.tls;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Promise;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of one connection's TLS handshake on the worker threads, and drops them once the connection has
 * closed. The oldest handshake goes first, so that under overload a handshake that has been started is finished before
 * its client gives up. Confined to the event loop.
 */
public final class HandshakeWork implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(HandshakeWork.class);

    /** Creates an SSL engine. This can read files. */
    public interface EngineSource {
        SSLEngine engine() throws TlsMaterialException;
    }

    private record Step(long rank, Runnable task) implements Runnable, Comparable<Step> {
        @Override
        public void run() {
            task.run();
        }

        @Override
        public int compareTo(Step other) {
            return Long.compare(rank, other.rank);
        }
    }

    private final ThreadPoolExecutor workers;
    private final Channel channel;
    private final long rank;
    private @Nullable Step queued;
    private int pendingSteps;
    private long idleSinceNanos = System.nanoTime();
    private long idleNanos;

    /** @param rank the position of this handshake in the workers' queue */
    HandshakeWork(ThreadPoolExecutor workers, Channel channel, long rank) {
        this.workers = workers;
        this.channel = channel;
        this.rank = rank;
        channel.closeFuture().addListener(closed -> {
            if (queued != null) {
                workers.remove(queued);
            }
        });
    }

    /**
     * Creates the engine and passes it to the consumer on the event loop. The consumer receives null if that fails, or
     * if the connection closes first.
     */
    public void createEngine(EngineSource source, Consumer<@Nullable SSLEngine> made) {
        Promise<@Nullable SSLEngine> engine = channel.eventLoop().newPromise();
        engine.addListener(done -> made.accept(engine.getNow()));
        channel.closeFuture().addListener(closed -> engine.trySuccess(null));
        execute(() -> engine.trySuccess(engineOf(source)));
    }

    private static @Nullable SSLEngine engineOf(EngineSource source) {
        try {
            return source.engine();
        } catch (TlsMaterialException | RuntimeException e) {
            LOG.error("cannot set up TLS for a connection cause={}", e.toString());
            return null;
        }
    }

    @Override
    public void execute(Runnable task) {
        if (pendingSteps++ == 0) {
            idleNanos += System.nanoTime() - idleSinceNanos;
        }
        // The caller may use the engine again before it returns, and would then wait for the worker.
        onEventLoop(() -> enqueue(new Step(rank, () -> runOnWorker(task))));
    }

    private void enqueue(Step step) {
        if (!channel.isOpen()) {
            return;
        }
        try {
            workers.execute(step);
            queued = step;
        } catch (RejectedExecutionException e) {
            LOG.debug("abandoning a TLS handshake because the server is shutting down");
            channel.close();
        }
    }

    private void runOnWorker(Runnable task) {
        if (channel.isOpen()) {
            task.run();
            onEventLoop(this::stepFinished);
        }
    }

    private void stepFinished() {
        if (--pendingSteps == 0) {
            queued = null;
            idleSinceNanos = System.nanoTime();
        }
    }

    private void onEventLoop(Runnable action) {
        try {
            channel.eventLoop().execute(action);
        } catch (RejectedExecutionException e) {
            LOG.debug("abandoning a TLS handshake because the server has shut down");
        }
    }

    /** Returns whether a step is queued or running, or was dropped. */
    boolean isPending() {
        return pendingSteps > 0;
    }

    /** Returns how long the handshake has waited for the peer, as opposed to the workers. */
    long peerMillis() {
        return TimeUnit.NANOSECONDS.toMillis(idleNanos + (isPending() ? 0 : System.nanoTime() - idleSinceNanos));
    }
}
