package dev.baton.client.transport;

import dev.baton.client.internal.SafeLogger;
import dev.baton.client.session.HostPort;
import dev.baton.client.tls.TlsEngines;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Opens one connection by racing several hosts. It starts with the first host and adds the next one whenever an attempt
 * fails or is slow to respond, up to three at a time. Each name is resolved afresh, and all of its addresses are tried.
 * The first channel to connect (with TLS, to complete the handshake with a valid certificate) wins, and the others are
 * closed. Everything runs on the event loop except DNS lookups, loading keys, and TLS computations.
 */
final class Dialer {
    private static final SafeLogger LOG = SafeLogger.of(Dialer.class);

    /** The delay before starting the connection attempt to the next candidate. */
    static final long STAGGER_MILLIS = 75;

    private static final int ACTIVE_MAX = 3;
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

    private final Setup setup;
    private final Result result;
    private final Deque<Candidate> waiting = new ArrayDeque<>();
    private final List<Channel> running = new ArrayList<>();
    private final Map<HostPort, String> failures = new LinkedHashMap<>();
    private int active;
    private boolean over;
    private @Nullable Future<?> stagger;

    /**
     * The settings that all of a client's attempts share.
     *
     * @param loop the event loop on which the dialer runs
     * @param blocking runs tasks that may block
     * @param lookup resolves host names
     * @param tls creates the TLS engines, or null for plain connections
     */
    record Setup(
            EventLoop loop,
            Executor blocking,
            NameLookup lookup,
            @Nullable TlsEngines tls) {}

    /** Receives the result once, on the event loop, unless the dialer is stopped first. */
    interface Result {
        void connected(Channel channel, HostPort host);

        void failed(String why);
    }

    /** A connection candidate: either an unresolved host, or one of its addresses together with its TLS engine. */
    private record Candidate(
            HostPort host,
            @Nullable InetAddress address,
            @Nullable SSLEngine engine) {}

    Dialer(Setup setup, Result result) {
        this.setup = setup;
        this.result = result;
    }

    /**
     * Starts connecting. Must be called on the event loop.
     *
     * @param handlers supplies the last handler of each channel's pipeline
     */
    void start(List<HostPort> hosts, Supplier<ChannelHandler> handlers) {
        hosts.forEach(host -> waiting.add(new Candidate(host, null, null)));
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
        left.forEach(Channel::close);
    }

    private void next(Supplier<ChannelHandler> handlers) {
        if (over) {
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
        if (candidate.address() == null) {
            find(candidate.host(), handlers);
        } else {
            connect(candidate, candidate.address(), handlers);
        }
        if (stagger != null) {
            stagger.cancel(false);
        }
        stagger = setup.loop().schedule(() -> startNextAttempt(handlers), STAGGER_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void startNextAttempt(Supplier<ChannelHandler> handlers) {
        if (!over && active < ACTIVE_MAX && !waiting.isEmpty()) {
            next(handlers);
        }
    }

    private void find(HostPort host, Supplier<ChannelHandler> handlers) {
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(host.host());
        if (literal != null && setup.tls() == null) {
            found(host, List.of(new Candidate(host, address(host, literal), null)), handlers);
            return;
        }
        setup.blocking().execute(() -> {
            List<Candidate> candidates = new ArrayList<>();
            String failure = "";
            try {
                List<InetAddress> addresses =
                        literal == null ? setup.lookup().addressesOf(host.host()) : List.of(address(host, literal));
                for (InetAddress address : addresses) {
                    candidates.add(new Candidate(host, address, engine(host)));
                }
            } catch (UnknownHostException | SecurityException e) {
                failure = "cannot resolve host " + host.host();
            } catch (Throwable e) {
                failure = String.valueOf(e.getMessage());
            }
            String why = failure;
            try {
                setup.loop().execute(() -> {
                    if (why.isEmpty()) {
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

    private static InetAddress address(HostPort host, byte[] literal) {
        try {
            return InetAddress.getByAddress(host.host(), literal);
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
        SSLEngine engine = candidate.engine();
        SslHandler tls = engine == null ? null : new SslHandler(engine, setup.blocking());
        if (tls != null) {
            // Disable Netty's TLS handshake timeout. The connection attempt already has a timeout, and with two it
            // would be unclear which one fired.
            tls.setHandshakeTimeoutMillis(0);
        }
        ChannelFuture future = new Bootstrap()
                .group(setup.loop())
                .channel(SharedEventLoops.channelType())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tls != null) {
                            channel.pipeline().addLast(tls);
                        }
                        channel.pipeline().addLast(handlers.get());
                    }
                })
                .connect(new InetSocketAddress(address, candidate.host().port()));
        Channel channel = future.channel();
        running.add(channel);
        future.addListener(done -> {
            if (!done.isSuccess()) {
                failed(channel, candidate.host(), String.valueOf(done.cause().getMessage()), handlers);
            } else if (tls == null) {
                won(channel, candidate.host());
            } else {
                tls.handshakeFuture()
                        .addListener(shaken -> tlsHandshakeDone(channel, candidate.host(), shaken, handlers));
            }
        });
    }

    private void tlsHandshakeDone(
            Channel channel, HostPort host, Future<?> handshake, Supplier<ChannelHandler> handlers) {
        if (handshake.isSuccess()) {
            won(channel, host);
        } else {
            failed(channel, host, "TLS: " + rootMessage(handshake.cause()), handlers);
        }
    }

    private static String rootMessage(@Nullable Throwable cause) {
        Throwable root = cause;
        while (root != null && root.getCause() != null) {
            root = root.getCause();
        }
        return root == null ? "failed" : String.valueOf(root.getMessage());
    }

    private void failed(Channel channel, HostPort host, String why, Supplier<ChannelHandler> handlers) {
        if (running.remove(channel)) {
            channel.close();
            lost(host, why, handlers);
        }
    }

    private void won(Channel channel, HostPort host) {
        if (!running.remove(channel)) {
            channel.close();
            return;
        }
        stop();
        result.connected(channel, host);
    }

    private String failureText() {
        if (failures.size() == 1) {
            return failures.values().iterator().next();
        }
        return failures.toString();
    }
}
