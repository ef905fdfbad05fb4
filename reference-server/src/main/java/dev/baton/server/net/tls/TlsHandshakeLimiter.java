package dev.baton.server.net.tls;

import dev.baton.server.net.HandshakeProgress;
import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Limits the number of concurrent TLS handshakes. It has separate threads for the cryptography and for reading key
 * files, so neither blocks the event loop. Confined to the event loop.
 */
public final class TlsHandshakeLimiter {
    private static final int THREADS_MAX = 2;
    private static final int IDLE_SECONDS = 10;

    private final TlsMaterial material;
    private final int handshakesMax;
    private final Predicate<Channel> goesFirst;
    private final ThreadPoolExecutor workers;

    /** The handshakes in progress, oldest first. */
    private final Set<TlsDetector> handshakes = new LinkedHashSet<>();

    private long nextRank;

    /** @param handshakesMax the maximum number of concurrent handshakes, or less than 1 for no limit */
    public TlsHandshakeLimiter(TlsMaterial material, int handshakesMax, ThreadFactory threads) {
        this(material, handshakesMax, threads, channel -> false);
    }

    /** @param goesFirst selects the connections whose handshakes get a worker before all others */
    public TlsHandshakeLimiter(
            TlsMaterial material, int handshakesMax, ThreadFactory threads, Predicate<Channel> goesFirst) {
        this.goesFirst = goesFirst;
        this.material = material;
        this.handshakesMax = handshakesMax;
        // Each open connection has one step at a time, so the connection limits bound this queue.
        workers = new ThreadPoolExecutor(
                THREADS_MAX, THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new PriorityBlockingQueue<>(), threads);
        workers.allowCoreThreadTimeOut(true);
    }

    /** Returns the executor for the handshake of a connection, whether it was accepted or opened by this server. */
    public HandshakeWork workFor(Channel channel) {
        return new HandshakeWork(workers, channel, nextRank++ + (goesFirst.test(channel) ? Long.MIN_VALUE : 0));
    }

    /** Returns the keys and certificates for accepted connections. */
    TlsMaterial material() {
        return material;
    }

    /**
     * Returns whether another handshake may begin, after evicting one that is not advancing if necessary. If so, the
     * caller must call {@link #end} later.
     */
    boolean begin(TlsDetector handshake) {
        if (handshakesMax > 0 && handshakes.size() >= handshakesMax) {
            TlsDetector evicted = HandshakeProgress.leastAdvanced(handshakes, TlsDetector::progress);
            if (evicted == null) {
                return false;
            }
            evicted.evict();
        }
        handshakes.add(handshake);
        return true;
    }

    /** Returns the number of handshakes in progress. */
    public int count() {
        return handshakes.size();
    }

    /** Records that a handshake has completed, successfully or not. */
    void end(TlsDetector handshake) {
        handshakes.remove(handshake);
    }

    /** Shuts down the worker threads, so that no further tasks are accepted. */
    public void close() {
        workers.shutdown();
    }
}
