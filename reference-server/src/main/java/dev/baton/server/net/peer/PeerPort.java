package dev.baton.server.net.peer;

import dev.baton.server.ensemble.EnsembleMember.Address;
import dev.baton.server.net.Endpoint;
import dev.baton.server.net.FrameBuffer;
import dev.baton.server.net.ListeningSocket;
import dev.baton.server.zab.PeerConnectionType;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A port for other members. It accepts connections, and opens connections to the same port of other members.
 * {@link ElectionPort} and {@link QuorumPort} implement their protocols in {@link #read} and the {@code on*} callbacks.
 */
abstract class PeerPort {
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 << 10, 1 << 20);

    final PeerNetwork network;
    final PortSockets sockets;

    /** The port's name, as shown in the log. */
    final String name;

    private final PeerConnectionType type;
    private final Set<PeerConnection> open = new LinkedHashSet<>();
    private final SortedMap<Long, Attempt> attempts = new TreeMap<>();

    PeerPort(PeerNetwork network, PeerConnectionType type) {
        this.network = network;
        this.type = type;
        this.name = type.name().toLowerCase(Locale.ROOT);
        this.sockets = newSockets(name);
    }

    /** Creates sockets whose connections belong to this port. */
    final PortSockets newSockets(String purpose) {
        return new PortSockets(network, () -> newSocket(purpose));
    }

    private ListeningSocket newSocket(String purpose) {
        return new ListeningSocket(
                network.eventLoop,
                purpose,
                new ServerBootstrap()
                        .group(network.eventLoop.group())
                        .channelFactory(network.eventLoop.serverChannels())
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .option(ChannelOption.AUTO_READ, false)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                        .childHandler(new ChannelInitializer<SocketChannel>() {
                            @Override
                            protected void initChannel(SocketChannel child) {
                                accept(child, purpose);
                            }
                        }));
    }

    // Port-specific behavior

    /** Called with a newly accepted connection, which is still anonymous. */
    abstract void onAccepted(PeerConnection connection);

    /** Called with the connection from a successful {@link #dial}. It may read nothing until auto-read is enabled. */
    abstract void onConnected(PeerConnection connection);

    /** Called with a short reason when a {@link #dial} fails. */
    abstract void onConnectFailed(long peer, String reason);

    /**
     * Reads the next message from the received bytes, if it is complete. Returns whether another one may follow.
     *
     * @throws dev.baton.wire.io.MalformedRecordException if the connection must be closed
     */
    abstract boolean read(PeerConnection connection, FrameBuffer frames);

    /** Reports that {@link PeerConnection#isWritable} may have changed. */
    abstract void onWritabilityChanged(PeerConnection connection);

    /**
     * Reports that a TLS failure is closing a connection, for example because the peer rejects this member's
     * certificate.
     */
    void onTlsFailure(PeerConnection connection, String reason) {}

    /** Reports that a connection was closed by either side. Not called after {@link #close}. */
    abstract void onClosed(PeerConnection connection);

    // Events for the state machine

    final void reportUp(long peer) {
        network.report(server -> server.peerUp(peer, type));
    }

    final void reportDown(long peer) {
        network.report(server -> server.peerDown(peer, type));
    }

    final void reportUnreachable(long peer, String reason) {
        network.report(server -> server.unreachable(peer, type, reason));
    }

    // Connections

    private void accept(SocketChannel channel, String socketName) {
        InetSocketAddress remote = channel.remoteAddress();
        if (network.isClosed() || remote == null || !network.anonymous.makeRoomFor(channel, socketName)) {
            channel.close();
            return;
        }
        PeerConnection connection = add(channel, PeerConnection.ANONYMOUS, socketName);
        network.anonymous.add(connection, remote.getAddress());
        onAccepted(connection);
        if (network.tls != null) {
            network.tls.accept(channel);
        }
    }

    private PeerConnection add(SocketChannel channel, long peer, String socketName) {
        PeerConnection connection = new PeerConnection(this, channel, peer, socketName);
        open.add(connection);
        channel.pipeline().addLast(connection);
        return connection;
    }

    /** Removes a closed connection. */
    final void remove(PeerConnection connection) {
        open.remove(connection);
        network.anonymous.remove(connection);
        if (!network.isClosed()) {
            onClosed(connection);
        }
    }

    /** Stops accepting connections, and closes the existing ones. */
    void close() {
        sockets.close();
        cancelDials();
        List.copyOf(open).forEach(PeerConnection::close);
    }

    /**
     * Opens a connection to a member that this port is not already dialing. Either {@link #onConnected} or
     * {@link #onConnectFailed} follows, perhaps before this method returns.
     *
     * @param addresses the member's addresses, best first; if empty, the attempt fails in a later task
     * @param seenAt the address at which the member is known to be right now, or null. It is dialed second if the
     *     member's only host name resolves to something else
     * @param timeoutMillis the timeout for each step: TCP, TLS and login
     * @param hello the bytes to send before the login, or null
     */
    final void dial(
            long peer,
            List<Address> addresses,
            @Nullable InetAddress seenAt,
            int timeoutMillis,
            byte @Nullable [] hello) {
        if (network.isClosed()) {
            return;
        }
        Attempt attempt = new Attempt(peer, addresses, seenAt, timeoutMillis, hello);
        attempts.put(peer, attempt);
        if (addresses.isEmpty()) {
            network.eventLoop.executor().execute(() -> attempt.fail("not a listed member"));
        } else {
            attempt.callNext();
        }
    }

    final boolean isDialing(long peer) {
        return attempts.containsKey(peer);
    }

    final boolean isDialing() {
        return !attempts.isEmpty();
    }

    /**
     * Cancels the attempt to connect to a member, without reporting a failure. A login is aborted immediately; other
     * steps finish first.
     */
    final void cancelDial(long peer) {
        Attempt attempt = attempts.remove(peer);
        if (attempt != null && attempt.loggingIn != null) {
            attempt.loggingIn.close();
        }
    }

    final void cancelDials() {
        List.copyOf(attempts.keySet()).forEach(this::cancelDial);
    }

    /**
     * An address to dial.
     *
     * @param resolved the IP address to use instead of resolving the host name, or null. TLS and Kerberos still verify
     *     the name
     */
    private record Target(Address address, @Nullable InetAddress resolved) {}

    /**
     * An attempt to connect to a member. It dials the member's addresses in turn, without waiting long for an
     * unresponsive one (Happy Eyeballs, RFC 8305). Only one socket at a time proceeds beyond the TCP handshake, because
     * each hello message makes the peer replace its previous connection.
     */
    private final class Attempt {
        private final long peer;
        private final Queue<Target> waiting = new ArrayDeque<>();
        private final @Nullable InetAddress seenAt;
        private final int timeoutMillis;
        private final byte @Nullable [] hello;

        /** The host in the member's Kerberos principal. As in Apache ZooKeeper, it is the last host in sorted order. */
        private final String principalHost;

        /** The addresses being dialed: those still waiting for TCP, and the one that has connected. */
        private final List<Call> calls = new ArrayList<>();

        private @Nullable Call connected;
        private @Nullable SocketChannel loggingIn;

        Attempt(
                long peer,
                List<Address> addresses,
                @Nullable InetAddress seenAt,
                int timeoutMillis,
                byte @Nullable [] hello) {
            this.peer = peer;
            addresses.forEach(address -> waiting.add(new Target(address, null)));
            // Use the address at which the member was last seen only if the member has a single configured address. If
            // it has several, the port to dial is unknown.
            this.seenAt = addresses.size() == 1 ? seenAt : null;
            this.timeoutMillis = timeoutMillis;
            this.hello = hello;
            this.principalHost = addresses.stream()
                    .map(Address::host)
                    .max(Comparator.naturalOrder())
                    .orElse("");
        }

        private boolean isCancelled() {
            return attempts.get(peer) != this;
        }

        void callNext() {
            if (isCancelled() || connected != null || waiting.isEmpty()) {
                return;
            }
            Target target = waiting.remove();
            Call call = new Call(target);
            calls.add(call);
            if (!waiting.isEmpty()) {
                callNextSoon();
            }
            Address address = target.address();
            int port = type == PeerConnectionType.ELECTION ? address.electionPort() : address.quorumPort();
            if (target.resolved() != null) {
                call.connect(new InetSocketAddress(target.resolved(), port));
                return;
            }
            Endpoint endpoint = new Endpoint(address.host(), port);
            network.names().find(endpoint, found -> {
                if (seenAt != null && !endpoint.isLiteral() && (found == null || !seenAt.equals(found.getAddress()))) {
                    // Also try the address at which the member was last seen, since DNS caches keep a restarted pod's
                    // old address, by default for 30 s. The host name is still tried first, because behind NAT or a
                    // proxy the member's source address is unreachable.
                    waiting.add(new Target(address, seenAt));
                    callNextSoon();
                }
                call.connect(found);
            });
        }

        private void callNextSoon() {
            network.schedule(network.settings().nextAddressMillis(), this::callNext);
        }

        /** Tries the remaining addresses after one has failed, but waits only briefly for unresponsive ones. */
        private void onFailure(Call call, String reason) {
            calls.remove(call);
            if (connected == call) {
                connected = null;
            }
            if (calls.isEmpty() && waiting.isEmpty()) {
                fail(reason);
                return;
            }
            // Limit the wait for the remaining addresses, because the address that failed may recover long before an
            // unresponsive one times out.
            PeerSettings settings = network.settings();
            network.schedule(settings.replyMillis() + (long) waiting.size() * settings.nextAddressMillis(), () -> {
                if (connected == null) {
                    fail(reason);
                }
            });
            callNext();
        }

        void fail(String reason) {
            if (attempts.remove(peer, this)) {
                onConnectFailed(peer, reason);
            }
        }

        /** Dials a single address. The steps are name lookup, TCP, TLS, hello and login. */
        private final class Call extends ChannelInboundHandlerAdapter {
            private final Target target;
            private final Address address;

            Call(Target target) {
                this.target = target;
                this.address = target.address();
            }

            void connect(@Nullable InetSocketAddress found) {
                if (found == null) {
                    onFailure(this, "unknown host " + address.host());
                    return;
                }
                network.anonymous.expect(peer, /* dialed= */ true, found.getAddress());
                new Bootstrap()
                        .group(network.eventLoop.group())
                        .channelFactory(network.eventLoop.socketChannels())
                        .disableResolver()
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.AUTO_READ, false)
                        .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                        .handler(this)
                        .connect(found)
                        .addListener((ChannelFuture made) -> {
                            if (made.isSuccess()) {
                                secure((SocketChannel) made.channel());
                            } else {
                                onFailure(this, textOf(made.cause()));
                            }
                        });
            }

            private void secure(SocketChannel channel) {
                if (connected != null) {
                    // A socket to another of the member's addresses has connected first. Close this socket, but queue
                    // its address again in case TLS or the login fails on the other socket.
                    channel.close();
                    calls.remove(this);
                    waiting.add(target);
                    return;
                }
                connected = this;
                if (network.tls == null) {
                    logIn(channel, "");
                } else {
                    network.tls.connect(channel, address.host(), timeoutMillis, failure -> logIn(channel, failure));
                }
            }

            private void logIn(SocketChannel channel, String tlsFailure) {
                if (endsAfter(channel, tlsFailure)) {
                    return;
                }
                if (hello != null) {
                    channel.writeAndFlush(Unpooled.wrappedBuffer(hello), channel.voidPromise());
                }
                PeerSecurity.Sasl sasl = network.settings().security().sasl();
                if (sasl == null || sasl.login() == null) {
                    finish(channel, "");
                    return;
                }
                loggingIn = channel;
                PeerLogin login = new PeerLogin(
                        channel,
                        sasl.login(),
                        principalHost,
                        network.logins,
                        timeoutMillis,
                        failure -> finish(channel, failure));
                channel.pipeline().addLast(login);
            }

            private void finish(SocketChannel channel, String loginFailure) {
                if (!endsAfter(channel, loginFailure)) {
                    attempts.remove(peer);
                    onConnected(add(channel, peer, name));
                }
            }

            /** Aborts the call if the attempt is cancelled or the last step failed, and returns whether it did. */
            private boolean endsAfter(SocketChannel channel, String failure) {
                boolean ends = isCancelled() || !failure.isEmpty();
                if (ends) {
                    channel.close();
                    onFailure(this, failure);
                }
                return ends;
            }

            /** Closes a channel that fails before the next handler has been added to its pipeline. */
            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                if (ctx.pipeline().last() == this) {
                    ctx.close();
                } else {
                    ctx.fireExceptionCaught(cause);
                }
            }
        }
    }

    /** Returns the reason for a connection failure, as shown to operators. */
    static String textOf(Throwable cause) {
        if (cause instanceof ConnectTimeoutException) {
            return "no answer";
        }
        String text = cause.getMessage();
        if (text == null) {
            // A channel that closes before it is connected fails without a message.
            return "connection closed";
        }
        String lowerCase = text.toLowerCase(Locale.ROOT);
        return Stream.of("connection refused", "connection reset")
                .filter(lowerCase::contains)
                .findFirst()
                .orElse(text);
    }
}
