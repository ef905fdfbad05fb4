package dev.baton.testing;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.internal.Durations;
import dev.baton.data.InternalApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TCP proxy that injects network faults between clients and one server. Its address stays the same when the server
 * restarts. This class is thread-safe.
 *
 * <pre>{@code
 * try (FaultProxy proxy = FaultProxy.to(server);
 *         BatonClient client = BatonClient.connect(proxy.connectString())) {
 *     proxy.blackHole(FaultProxy.Direction.TO_CLIENT); // requests arrive, replies do not
 *     ...
 *     proxy.heal();
 * }
 * }</pre>
 *
 * <p>Unless noted otherwise, a fault affects both existing and new connections until {@link #heal()} is called. The
 * proxy uses four daemon threads per connection, so it is not suitable for load tests.
 */
public final class FaultProxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FaultProxy.class);
    private static final int CONNECT_MILLIS_MAX = 5_000;

    private final ServerSocket listener;
    private final InetSocketAddress server;
    private final ProxyFaults faults = new ProxyFaults();
    private final @Nullable TrafficRecorder recorder;
    private final FaultLog log;
    private final Set<ProxyLink> links = ConcurrentHashMap.newKeySet();
    private final AtomicInteger accepted = new AtomicInteger();
    private volatile boolean closed;

    /** The direction in which bytes travel. */
    public enum Direction {
        /** From the client to the server: requests. */
        TO_SERVER,
        /** From the server to the client: replies and watch events. */
        TO_CLIENT
    }

    private FaultProxy(InetSocketAddress server, @Nullable TrafficRecorder recorder, FaultLog log) throws IOException {
        this.server = server;
        this.recorder = recorder;
        this.log = log;
        this.listener = new ServerSocket();
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    /**
     * Starts a proxy for a server. If a {@link BatonTest} fails, its report includes this proxy's faults.
     *
     * @throws UncheckedIOException if there is no free port
     */
    @CheckReturnValue
    public static FaultProxy to(TestMember server) {
        FaultLog log = server instanceof RecordedMember recorded ? recorded.faultLog() : new FaultLog();
        return start(server.connectString(), null, log);
    }

    /**
     * Starts a proxy for a server.
     *
     * @param server the server's address as {@code host:port}
     * @throws IllegalArgumentException if {@code server} is malformed
     * @throws UncheckedIOException if there is no free port
     */
    @CheckReturnValue
    public static FaultProxy to(String server) {
        return start(server, null, new FaultLog());
    }

    /**
     * Starts a proxy for a server and records its traffic.
     *
     * @param server the server's address as {@code host:port}
     * @param recorder receives every byte that the proxy forwards
     * @throws IllegalArgumentException if {@code server} is malformed
     * @throws UncheckedIOException if there is no free port
     */
    @CheckReturnValue
    @InternalApi
    public static FaultProxy to(String server, TrafficRecorder recorder) {
        return start(server, recorder, new FaultLog());
    }

    private static FaultProxy start(String server, @Nullable TrafficRecorder recorder, FaultLog log) {
        int colon = server.lastIndexOf(':');
        if (colon <= 0 || !server.substring(colon + 1).matches("\\d{1,5}")) {
            throw new IllegalArgumentException("invalid server '" + server + "': expected host:port");
        }
        String host = server.substring(0, colon).replace("[", "").replace("]", "");
        try {
            InetSocketAddress address = new InetSocketAddress(host, Integer.parseInt(server.substring(colon + 1)));
            FaultProxy proxy = new FaultProxy(address, recorder, log);
            ProxyLink.daemon("fault-proxy-accept", proxy::acceptAll);
            return proxy;
        } catch (IOException e) {
            throw new UncheckedIOException("the proxy cannot bind a port: " + e.getMessage(), e);
        }
    }

    /** Returns the port on which the proxy accepts clients. */
    public int port() {
        return listener.getLocalPort();
    }

    /** Returns the connect string for clients that use the proxy. */
    public String connectString() {
        return "127.0.0.1:" + port();
    }

    /** Returns the number of connections that the proxy has accepted, including those that it closed immediately. */
    public int acceptedCount() {
        return accepted.get();
    }

    /** Returns the number of open connections. */
    public int connectionCount() {
        return links.size();
    }

    /** Closes all open connections with a TCP reset. New connections are still accepted. */
    public void cut() {
        note("cut");
        links.forEach(ProxyLink::reset);
    }

    /**
     * Resets one connection after a given number of bytes. From now on, the proxy counts the bytes of all connections
     * in this direction. It forwards exactly {@code byteCount} bytes and then resets the connection that carries the
     * next one. The fault fires only once.
     */
    public void cutAfterBytes(Direction direction, long byteCount) {
        note("cutAfterBytes " + direction + " " + byteCount);
        faults.cutAfterBytes(direction, byteCount);
    }

    /**
     * Drops the reply to one write: the server executes the write, and the connection is then reset, so a plain write
     * has an unknown outcome. The fault fires only once. It requires a proxy with a single client and no TLS.
     *
     * @param write which write to affect, counting from now; 1 is the next one. The transactions that renew the
     *     client's session lease and the creation of receipts are not counted
     * @throws IllegalArgumentException if {@code write} is not positive
     */
    public void loseReply(int write) {
        if (write < 1) {
            throw new IllegalArgumentException("the write number must be at least 1, but is " + write);
        }
        note("loseReply " + write);
        faults.loseReply(write);
    }

    /** Closes new connections immediately. Existing connections are not affected. */
    public void refuse() {
        note("refuse");
        faults.refuse(true);
    }

    /**
     * Silently discards everything sent in one direction, including the closing of a connection, so that neither side
     * sees an error. {@link #heal()} does not restore the discarded bytes.
     */
    public void blackHole(Direction direction) {
        note("blackHole " + direction);
        faults.blackHole(direction, true);
    }

    /** Applies {@link #blackHole(Direction)} to both directions. */
    public void blackHole() {
        for (Direction direction : Direction.values()) {
            blackHole(direction);
        }
    }

    /** Holds back all bytes in one direction. After {@link #heal()} the proxy delivers them in order. */
    public void hold(Direction direction) {
        note("hold " + direction);
        faults.hold(direction, true);
    }

    /** Applies {@link #hold(Direction)} to both directions. */
    public void hold() {
        for (Direction direction : Direction.values()) {
            hold(direction);
        }
    }

    /**
     * Adds latency in one direction, without affecting order or throughput.
     *
     * @param delay the added latency, from zero to 10 minutes
     * @throws IllegalArgumentException if the delay is out of range
     */
    public void delay(Direction direction, Duration delay) {
        if (delay.isNegative() || delay.compareTo(Duration.ofMinutes(10)) > 0) {
            throw new IllegalArgumentException(
                    "delay is " + Durations.format(delay) + "; it must be between 0s and 10min");
        }
        note("delay " + direction + " " + delay.toMillis() + " ms");
        faults.delay(direction, delay.toNanos());
    }

    /** Clears all faults and delivers any bytes that were held back. */
    public void heal() {
        note("heal");
        faults.heal();
    }

    /** Resets all connections and stops the proxy. */
    @Override
    public void close() {
        closed = true;
        try {
            listener.close();
        } catch (IOException e) {
            LOG.debug("the listening socket was already closed", e);
        }
        links.forEach(ProxyLink::reset);
    }

    private void note(String fault) {
        log.add("proxy to " + server.getPort() + ": " + fault);
    }

    private void acceptAll() {
        while (!closed) {
            try {
                Socket client = listener.accept();
                int number = accepted.incrementAndGet();
                if (faults.refusing()) {
                    client.close();
                } else {
                    connect(client, number);
                }
            } catch (IOException e) {
                LOG.debug("the proxy did not accept a connection cause={}", e.toString());
            }
        }
    }

    private void connect(Socket client, int number) throws IOException {
        Socket target = new Socket();
        ProxyLink link = new ProxyLink(number, client, target, faults, recorder, links::remove);
        links.add(link);
        if (closed || faults.refusing()) {
            // The proxy was closed or began refusing after the accept, before this connection was registered.
            link.reset();
            return;
        }
        try {
            client.setTcpNoDelay(true);
            target.setTcpNoDelay(true);
            target.connect(server, CONNECT_MILLIS_MAX);
            link.start();
        } catch (IOException e) {
            LOG.debug("the proxy cannot connect server={} cause={}", server, e.toString());
            link.reset();
        }
    }

    @Override
    public String toString() {
        return "FaultProxy[" + connectString() + " -> " + server + "]";
    }
}
