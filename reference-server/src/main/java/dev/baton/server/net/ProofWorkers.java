package dev.baton.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and verifies credentials on worker threads, because SASL mechanisms and authentication providers can block.
 * The threads exist only while they have work. Confined to the event loop.
 */
public final class ProofWorkers {
    private static final Logger LOG = LoggerFactory.getLogger(ProofWorkers.class);
    private static final int THREADS_MAX = 8;
    private static final int IDLE_SECONDS = 10;

    private final ThreadPoolExecutor workers;

    /** The checks of open connections, oldest first. Each has one at a time, so the connection limit bounds this set. */
    private final Set<Check<?>> waiting = new LinkedHashSet<>();

    /** The owners of the running checks. */
    private final Set<Object> running = new HashSet<>();

    public ProofWorkers(ThreadFactory threads) {
        workers = new ThreadPoolExecutor(
                THREADS_MAX, THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
        workers.allowCoreThreadTimeOut(true);
    }

    /**
     * Runs a check and passes its result to the consumer on the event loop, unless the connection closes before the
     * check starts.
     *
     * @param owner identifies the client or member across its connections. Its checks run one at a time, so that its
     *     retries cannot occupy all threads while a provider or Kerberos is slow
     * @param started runs on the event loop when the check starts
     */
    public <T> void check(Channel channel, Object owner, Runnable started, Supplier<T> work, Consumer<T> done) {
        Check<T> check = new Check<>(channel, owner, started, work, done);
        waiting.add(check);
        channel.closeFuture().addListener(check.drop);
        startNext();
    }

    private void startNext() {
        if (running.size() < THREADS_MAX) {
            waiting.stream()
                    .filter(check -> check.channel.isOpen() && !running.contains(check.owner))
                    .findFirst()
                    .ifPresent(Check::start);
        }
    }

    private final class Check<T> {
        private final Channel channel;
        private final Object owner;
        private final Runnable started;
        private final Supplier<T> work;
        private final Consumer<T> done;
        private final ChannelFutureListener drop = closed -> waiting.remove(this);

        Check(Channel channel, Object owner, Runnable started, Supplier<T> work, Consumer<T> done) {
            this.channel = channel;
            this.owner = owner;
            this.started = started;
            this.work = work;
            this.done = done;
        }

        void start() {
            waiting.remove(this);
            channel.closeFuture().removeListener(drop);
            running.add(owner);
            started.run();
            try {
                workers.execute(this::run);
            } catch (RejectedExecutionException e) {
                LOG.debug("skipping a credential check because the server is shutting down");
            }
        }

        private void run() {
            try {
                T result = work.get();
                onEventLoop(() -> done.accept(result));
            } finally {
                onEventLoop(() -> {
                    running.remove(owner);
                    startNext();
                });
            }
        }

        private void onEventLoop(Runnable action) {
            try {
                channel.eventLoop().execute(action);
            } catch (RejectedExecutionException e) {
                LOG.debug("dropping the result of a credential check because the server has shut down");
            }
        }
    }

    public void close() {
        workers.shutdownNow();
    }
}
