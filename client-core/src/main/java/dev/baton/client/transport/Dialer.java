package dev.baton.client.transport;

import dev.baton.client.internal.SafeLogger;
import dev.baton.client.session.HostPort;
import dev.baton.client.tls.TlsEngines;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Opens one connection by racing several hosts. It starts with the first host and adds the next one whenever an attempt
 * fails or is slow to respond. Each name is resolved afresh, and all of its addresses are tried.
 * The first channel to connect (with TLS, to complete the handshake with a valid certificate) wins, and the others are
 * closed. Everything runs on the event loop except DNS lookups, loading keys, and TLS computations.
 *
 * <p>TCP connections are cheap, but a TLS handshake costs the server milliseconds, and it is slowest when all clients
 * reconnect together. So the race pauses during a handshake. It must go on at some point, because the kernel also
 * accepts connections for a frozen process. The slow handshake then stays in the race, so that no progress is lost.
 */
final class Dialer {
    private static final SafeLogger LOG = SafeLogger.of(Dialer.class);

    /** The delay before starting the connection attempt to the next candidate. */
    static final long STAGGER_MILLIS = 75;

    /** The delay before trying a refused address again, or another one once {@link #QUICK_STARTS} are pending. */
    private static final long RETRY_MILLIS = 400;

    private static final int QUICK_STARTS = 3;
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

    private final Setup setup;
    private final Result result;
    private final Deque<Candidate> waiting = new ArrayDeque<>();
    private final List<Channel> running = new ArrayList<>();
    private final Map<HostPort, String> failures = new LinkedHashMap<>();
    private int active;
    private boolean over;
    private @Nullable Future<?> stagger;
    private long tlsPatienceNanos;

    /** The channel whose TLS handshake has paused the race. */
    private @Nullable Channel awaited;

    /**
     * The settings that all of a client's attempts share.
     *
     * @param loop the event loop on which the dialer runs
     * @param blocking runs tasks that may block
     * @param lookup resolves host names
     * @param order decides which address of a name comes first
     * @param tls creates the TLS engines, or null for plain connections
     */
    record Setup(
            EventLoop loop,
            Executor blocking,
            NameLookup lookup,
            AddressOrder order,
            @Nullable TlsEngines tls) {}

    /** Receives the result once, on the event loop, unless the dialer is stopped first. */
    interface Result {
        /** Called before the result, for each TLS handshake that begins. */
        default void tlsStarted() {}

        void connected(Channel channel, HostPort host, boolean otherAddresses);

        void failed(String why);
    }

    /** A connection candidate: an unresolved host or one of its addresses, with a TLS engine once that is created. */
    private record Candidate(
            HostPort host,
            @Nullable InetAddress address,
            @Nullable SSLEngine engine,
            boolean otherAddresses) {}

    Dialer(Setup setup, Result result) {
        this.setup = setup;
        this.result = result;
    }

    /**
     * Starts connecting. Must be called on the event loop.
     *
     * @param tlsPatienceNanos how long a TLS handshake may pause the race
     * @param handlers supplies the last handler of each channel's pipeline
     */
    void start(List<HostPort> hosts, long tlsPatienceNanos, Supplier<ChannelHandler> handlers) {
        this.tlsPatienceNanos = tlsPatienceNanos;
        hosts.forEach(host -> waiting.add(new Candidate(host, null, null, false)));
        next(handlers);
    }

    /** Aborts all attempts without reporting a result. */
    void stop() {
        over = true;
        if (stagger != null) {
            stagger.cancel(false);
        }
        List<Channel> left = List.copyOf(running);
        running.clear();
        for (Channel loser : left) {
            // Closing through TLS would block the event loop while a worker holds the engine, for example to check
            // whether a certificate is revoked.
            if (loser.pipeline().first() instanceof SslHandler tls) {
                loser.pipeline().remove(tls);
            }
            loser.close();
        }
    }

    private void next(Supplier<ChannelHandler> handlers) {
        if (over || awaited != null) {
            return;
        }
        Candidate candidate = waiting.poll();
        if (candidate == null) {
            if (active == 0) {
                stop();
                result.failed(failureText());
            }
            return;
        }
        active++;
        if (candidate.address() == null || (setup.tls() != null && candidate.engine() == null)) {
            find(candidate, handlers);
        } else {
            connect(candidate, candidate.address(), handlers);
        }
        if (awaited == null) {
            resumeAfter(TimeUnit.MILLISECONDS.toNanos(active < QUICK_STARTS ? STAGGER_MILLIS : RETRY_MILLIS), handlers);
        }
    }

    private void resumeAfter(long delayNanos, Supplier<ChannelHandler> handlers) {
        if (stagger != null) {
            stagger.cancel(false);
        }
        stagger = setup.loop().schedule(() -> resume(handlers), delayNanos, TimeUnit.NANOSECONDS);
    }

    private void resume(Supplier<ChannelHandler> handlers) {
        awaited = null;
        if (!waiting.isEmpty()) {
            next(handlers);
        }
    }

    private void find(Candidate candidate, Supplier<ChannelHandler> handlers) {
        HostPort host = candidate.host();
        InetAddress known = candidate.address() != null ? candidate.address() : literalAddress(host);
        if (known != null && setup.tls() == null) {
            found(host, List.of(new Candidate(host, known, null, false)), handlers);
            return;
        }
        setup.blocking().execute(() -> {
            List<Candidate> candidates = new ArrayList<>();
            String failure = "";
            try {
                List<InetAddress> addresses = known == null ? setup.lookup().addressesOf(host.host()) : List.of(known);
                for (InetAddress address : addresses) {
                    // An IPv4 and an IPv6 address, as for localhost, usually belong to the same server.
                    boolean others = candidate.otherAddresses()
                            || addresses.stream()
                                    .anyMatch(
                                            other -> other.getClass() == address.getClass() && !other.equals(address));
                    candidates.add(new Candidate(host, address, engine(host), others));
                }
            } catch (UnknownHostException | SecurityException e) {
                failure = "cannot resolve host " + host.host();
            } catch (Throwable e) {
                failure = describe(e);
            }
            String why = failure;
            try {
                setup.loop().execute(() -> {
                    if (why.isEmpty()) {
                        candidates.sort(
                                Comparator.comparing(each -> Objects.requireNonNull(each.address()), setup.order()));
                        found(host, candidates, handlers);
                    } else {
                        lost(host, why, handlers);
                    }
                });
            } catch (RejectedExecutionException e) {
                LOG.debug("the client is already closed", e);
            }
        });
    }

    private static @Nullable InetAddress literalAddress(HostPort host) {
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(host.host());
        try {
            return literal == null ? null : InetAddress.getByAddress(host.host(), literal);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(host + " has an address of invalid length", e);
        }
    }

    private @Nullable SSLEngine engine(HostPort host) {
        TlsEngines tls = setup.tls();
        return tls == null ? null : tls.engine(host.host(), host.port());
    }

    private void found(HostPort host, List<Candidate> candidates, Supplier<ChannelHandler> handlers) {
        active--;
        for (int i = candidates.size() - 1; i >= 0; i--) {
            waiting.addFirst(candidates.get(i));
        }
        if (candidates.isEmpty()) {
            failures.put(host, "no address");
        }
        next(handlers);
    }

    private void lost(HostPort host, String why, Supplier<ChannelHandler> handlers) {
        active--;
        failures.put(host, why);
        next(handlers);
    }

    private void connect(Candidate candidate, InetAddress address, Supplier<ChannelHandler> handlers) {
        ChannelFuture future = new Bootstrap()
                .group(setup.loop())
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .handler(handlers.get())
                .connect(new InetSocketAddress(address, candidate.host().port()));
        Channel channel = future.channel();
        running.add(channel);
        future.addListener(done -> {
            SSLEngine engine = candidate.engine();
            if (!done.isSuccess()) {
                failed(channel, candidate.host(), describe(done.cause()), handlers);
                retryLater(candidate, TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS), handlers);
            } else if (engine == null) {
                won(channel, candidate);
            } else if (awaited == null) {
                startTls(channel, candidate, engine, handlers);
            } else if (running.remove(channel)) {
                // Another server has accepted first. This one is next in line, and needs no idle connection until then.
                channel.close();
                active--;
                waiting.addFirst(candidate);
            }
        });
    }

    /** A silent address keeps the race open until it times out, and a server that has failed may be back by then. */
    private void retryLater(Candidate candidate, long delayNanos, Supplier<ChannelHandler> handlers) {
        if (!over) {
            Runnable retry = () -> {
                waiting.add(candidate);
                next(handlers);
            };
            setup.loop().schedule(retry, delayNanos, TimeUnit.NANOSECONDS);
        }
    }

    private void startTls(Channel channel, Candidate candidate, SSLEngine engine, Supplier<ChannelHandler> handlers) {
        SslHandler tls = new SslHandler(engine, setup.blocking());
        // Disable Netty's TLS handshake timeout. The connection attempt already has a timeout, and with two it would be
        // unclear which one fired.
        tls.setHandshakeTimeoutMillis(0);
        tls.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                won(channel, candidate);
            } else {
                failed(channel, candidate.host(), "TLS: " + rootMessage(handshake.cause()), handlers);
                // The long delay lets the race end with this error if the other servers fail too.
                var withoutEngine =
                        new Candidate(candidate.host(), candidate.address(), null, candidate.otherAddresses());
                retryLater(withoutEngine, tlsPatienceNanos, handlers);
            }
        });
        // Unless this handshake wins, the server may be frozen, and must not come first in the next race again.
        setup.order().passOver(Objects.requireNonNull(candidate.address()));
        awaited = channel;
        resumeAfter(tlsPatienceNanos, handlers);
        channel.pipeline().addFirst(tls);
        result.tlsStarted();
    }

    private static String rootMessage(@Nullable Throwable cause) {
        Throwable root = cause;
        while (root != null && root.getCause() != null) {
            root = root.getCause();
        }
        return root == null ? "failed" : describe(root);
    }

    /** Returns the message of a failure. Some have none, such as Netty's exception for a closed connection. */
    static String describe(Throwable failure) {
        if (failure instanceof ClosedChannelException) {
            return "connection closed by the server";
        }
        return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    private void failed(Channel channel, HostPort host, String why, Supplier<ChannelHandler> handlers) {
        if (running.remove(channel)) {
            channel.close();
            if (channel == awaited) {
                awaited = null;
            }
            lost(host, why, handlers);
        }
    }

    private void won(Channel channel, Candidate winner) {
        if (!running.remove(channel)) {
            channel.close();
            return;
        }
        stop();
        setup.order().reached(Objects.requireNonNull(winner.address()));
        result.connected(channel, winner.host(), winner.otherAddresses());
    }

    private String failureText() {
        if (failures.size() == 1) {
            return failures.values().iterator().next();
        }
        return failures.toString();
    }
}
