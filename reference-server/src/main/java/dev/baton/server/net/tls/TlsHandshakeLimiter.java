package dev.baton.server.net.tls;

import io.netty.channel.Channel;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Limits the number of concurrent TLS handshakes. It has separate threads for the cryptography and for reading key
 * files, so neither blocks the event loop. Confined to the event loop.
 */
public final class TlsHandshakeLimiter {
    private static final int THREADS_MAX = 2;
    private static final int IDLE_SECONDS = 10;

    private final TlsMaterial material;
    private final int handshakesMax;
    private final ThreadPoolExecutor workers;
    private int handshakes;
    private long nextRank;

    /** @param handshakesMax the maximum number of concurrent handshakes, or less than 1 for no limit */
    public TlsHandshakeLimiter(TlsMaterial material, int handshakesMax, ThreadFactory threads) {
        this.material = material;
        this.handshakesMax = handshakesMax;
        // Each open connection has one step at a time, so the connection limits bound this queue.
        workers = new ThreadPoolExecutor(
                THREADS_MAX, THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new PriorityBlockingQueue<>(), threads);
        workers.allowCoreThreadTimeOut(true);
    }

    /** Returns the executor for the handshake of a connection, whether it was accepted or opened by this server. */
    public HandshakeWork workFor(Channel channel) {
        return new HandshakeWork(workers, channel, nextRank++);
    }

    /** Returns the keys and certificates for accepted connections. */
    TlsMaterial material() {
        return material;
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

    /** Shuts down the worker threads, so that no further tasks are accepted. */
    public void close() {
        workers.shutdown();
    }
}
