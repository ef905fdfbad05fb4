package dev.baton.server.net.client;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.data.AclId;
import dev.baton.server.admin.ConnectionTotals;
import dev.baton.server.admin.FourLetterWords;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.auth.RemoteClient;
import dev.baton.server.driver.ServerDriver;
import dev.baton.server.health.Limit;
import dev.baton.server.net.DescriptorBudget;
import dev.baton.server.net.Endpoint;
import dev.baton.server.net.FrameBuffer.SharedArray;
import dev.baton.server.net.HandshakeProgress;
import dev.baton.server.net.ListeningSocket;
import dev.baton.server.net.LocalConnections;
import dev.baton.server.net.NameLookup;
import dev.baton.server.net.ProofWorkers;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.sasl.SaslExchange;
import dev.baton.server.net.tls.TlsDetector;
import dev.baton.server.net.tls.TlsHandshakeLimiter;
import dev.baton.server.statemachine.Server;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Accepts clients on a plaintext port and a TLS port, and manages their connections. Confined to the event loop unless
 * noted otherwise.
 */
public final class ClientAcceptor {
    /**
     * The maximum number of connections accepted in one batch, before the server checks them. Each needs a file
     * descriptor, even if it is then refused.
     */
    private static final int ACCEPTED_TOGETHER_MAX = 4;

    /**
     * The number of extra loopback connections that are accepted beyond the connection limits, for four-letter words
     * only. Without this allowance, health probes would fail and an orchestrator would kill a healthy server that has
     * many clients.
     */
    private static final int PROBES_MAX = 8;

    private static final AttributeKey<Boolean> ON_SECURE_PORT = AttributeKey.valueOf(ClientAcceptor.class, "secure");
    private static final int PERCENT = 100;
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(64 << 10, 256 << 10);

    private final ServerDriver driver;
    private final ClientLimits limits;
    private final FourLetterWords words;
    private final RefusalCounter refusals;
    private final DescriptorBudget descriptors;
    private final SharedArray sharedArray = new SharedArray();
    private final Map<InetAddress, Integer> perAddress = new HashMap<>();
    private final Set<SocketChannel> channels = new LinkedHashSet<>();

    /** The connections that have sent neither a session request nor a four-letter word, oldest first. */
    private final Map<Channel, PendingConnection> evictable = new LinkedHashMap<>();

    private final ListeningSocket socket;
    private final ListeningSocket secureSocket;
    private final @Nullable TlsHandshakeLimiter handshakes;
    private final ClientSecurity security;
    private final ProofWorkers proofWorkers;
    private final LargeFrameGate largeFrames;
    private final RequestMemory requestMemory;
    private long nextChannelId = 1;
    private int probeCount;
    private long receivedBytes;
    private long droppedCount;

    public ClientAcceptor(
            ServerEventLoop eventLoop,
            ServerDriver driver,
            ClientLimits limits,
            FourLetterWords words,
            ClientSecurity security) {
        this.driver = driver;
        this.refusals = new RefusalCounter(limit -> driver.input(server -> server.limitRefused(limit)));
        this.descriptors = eventLoop.descriptors();
        this.limits = limits;
        this.words = words;
        ClientSecurity.Tls spoken = security.tls();
        this.handshakes = spoken == null
                ? null
                : new TlsHandshakeLimiter(
                        spoken.material(), spoken.handshakesMax(), eventLoop.workerThreads("baton-tls"));
        this.security = security;
        this.largeFrames = new LargeFrameGate(eventLoop.executor());
        this.requestMemory = new RequestMemory(eventLoop.executor(), limits.largeFramesBytesMax());
        this.proofWorkers = new ProofWorkers(eventLoop.workerThreads("baton-auth"));
        this.socket = new ListeningSocket(eventLoop, "clients", bootstrap(eventLoop, false));
        this.secureSocket = new ListeningSocket(eventLoop, "secure clients", bootstrap(eventLoop, true));
    }

    @SuppressWarnings("deprecation") // MAX_MESSAGES_PER_READ: it tunes the allocator that the transport has chosen
    private ServerBootstrap bootstrap(ServerEventLoop eventLoop, boolean secure) {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(eventLoop.group())
                .channelFactory(eventLoop.serverChannels())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.MAX_MESSAGES_PER_READ, ACCEPTED_TOGETHER_MAX)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .childAttr(ON_SECURE_PORT, secure)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        accept(channel, secure);
                    }
                });
        if (limits.backlog() > 0) {
            bootstrap.option(ChannelOption.SO_BACKLOG, limits.backlog());
        }
        return bootstrap;
    }

    /** Binds the port, as {@link ListeningSocket#bind} does. Called on the thread that starts the server. */
    @CheckReturnValue
    public CompletableFuture<InetSocketAddress> bind(Endpoint where) {
        return socket.bind(where);
    }

    /** Binds the TLS client port, like {@link #bind}. TLS must be enabled. */
    @CheckReturnValue
    public CompletableFuture<InetSocketAddress> bindSecure(Endpoint where) {
        Objects.requireNonNull(handshakes, "TLS is not enabled");
        return secureSocket.bind(where);
    }

    /** Returns the current or last address of the port. Any thread can call this method. */
    public InetSocketAddress address() {
        return socket.address();
    }

    /** Returns the address of the TLS client port, like {@link #address()}. The port number is 0 if there is none. */
    public InetSocketAddress secureAddress() {
        return secureSocket.address();
    }

    /** Returns the number of the plaintext or TLS port, or -1 if it is not open. Any thread can call this method. */
    public int port(boolean secure) {
        return socket(secure).port();
    }

    /** Moves an open port to another address, keeping existing connections. */
    public void move(boolean secure, Endpoint where, NameLookup names) {
        socket(secure).move(where, names);
    }

    /** Closes a port and the connections that it has accepted. The sessions stay open. */
    public void closePort(boolean secure) {
        socket(secure).close();
        for (SocketChannel channel : List.copyOf(channels)) {
            if (channel.attr(ON_SECURE_PORT).get() == secure) {
                channel.close();
            }
        }
    }

    private ListeningSocket socket(boolean secure) {
        return secure ? secureSocket : socket;
    }

    private void accept(SocketChannel channel, boolean secure) {
        InetSocketAddress remote = channel.remoteAddress();
        if (remote == null) {
            channel.close();
            return;
        }
        InetAddress address = remote.getAddress();
        RefusalReason full = limitReachedBy(address);
        if (full == null && !descriptors.admits(DescriptorBudget.RESERVED_FROM_CLIENTS) && !evict(false)) {
            full = RefusalReason.DESCRIPTORS;
        }
        if (full != null && !(LocalConnections.isLocal(channel) && (probeCount < PROBES_MAX || evict(true)))) {
            refuse(channel, full, remote);
            return;
        }
        channels.add(channel);
        perAddress.merge(address, 1, Integer::sum);
        probeCount += full == null ? 0 : 1;
        PendingConnection connection = new PendingConnection(channel, remote, driver.nanoTime(), full);
        evictable.put(channel, connection);
        channel.config().setRecvByteBufAllocator(connection.reads);
        channel.closeFuture().addListener(closed -> forget(connection));
        channel.pipeline().addLast(tlsDetectorFor(connection, secure));
    }

    /**
     * Closes a connection whose handshake is not advancing, and returns whether there was one.
     *
     * @param probe whether it must be one of the extra connections for probes, or must not. A client that took the
     *     place of a probe would keep one of the reserved descriptors
     */
    private boolean evict(boolean probe) {
        Stream<PendingConnection> candidates =
                evictable.values().stream().filter(connection -> (connection.probeOnly != null) == probe);
        PendingConnection evicted = HandshakeProgress.leastAdvanced(
                candidates::iterator, connection -> TlsDetector.progressOf(connection.channel));
        if (evicted == null) {
            return false;
        }
        evictable.remove(evicted.channel);
        RefusalReason reason = Objects.requireNonNullElse(evicted.probeOnly, RefusalReason.DESCRIPTORS);
        refusals.add(reason, evicted.remote, "evicted, because its handshake is not advancing");
        evicted.channel.close();
        return true;
    }

    /** Protects a connection from eviction, because its first request has arrived. */
    void keep(Channel channel) {
        evictable.remove(channel);
    }

    /** Returns the limit that another connection from this address would exceed, or null. */
    private @Nullable RefusalReason limitReachedBy(InetAddress address) {
        if (limits.totalMax() > 0 && channels.size() >= limits.totalMax()) {
            return RefusalReason.TOTAL_LIMIT;
        }
        boolean full = limits.perAddressMax() > 0 && perAddress.getOrDefault(address, 0) >= limits.perAddressMax();
        return full ? RefusalReason.ADDRESS_LIMIT : null;
    }

    private ChannelHandler tlsDetectorFor(PendingConnection connection, boolean secure) {
        ClientSecurity.Tls settings = security.tls();
        boolean usesTls = settings != null && (secure || settings.unified());
        return usesTls
                ? new TlsDetector(
                        Objects.requireNonNull(handshakes),
                        new ClientTlsPort(this, Objects.requireNonNull(settings), connection, !secure))
                : admit(connection, List.of(), limits.handshakeMillis());
    }

    /** An accepted connection whose client has not been authenticated yet. */
    static final class PendingConnection {
        private final SocketChannel channel;
        private final InetSocketAddress remote;
        private final long acceptedNanos;
        private final LimitedReadAllocator reads = new LimitedReadAllocator();

        /** The reason why the connection is restricted to four-letter words, or null if it is not. */
        private final @Nullable RefusalReason probeOnly;

        private PendingConnection(
                SocketChannel channel,
                InetSocketAddress remote,
                long acceptedNanos,
                @Nullable RefusalReason probeOnly) {
            this.channel = channel;
            this.remote = remote;
            this.acceptedNanos = acceptedNanos;
            this.probeOnly = probeOnly;
        }

        InetSocketAddress remote() {
            return remote;
        }
    }

    long ageMillis(PendingConnection connection) {
        return TimeUnit.NANOSECONDS.toMillis(driver.nanoTime() - connection.acceptedNanos);
    }

    /**
     * Creates the request handler for a client that has been authenticated with these identities.
     *
     * @param handshakeMillis the time left to receive the first frame
     */
    ClientHandler admit(PendingConnection connection, List<AclId> proved, long handshakeMillis) {
        IpAddress address = IpAddress.of(connection.remote.getAddress().getAddress());
        RemoteClient peer = new RemoteClient(address, connection.remote.getPort(), proved);
        SocketClientChannel channel =
                new SocketClientChannel(nextChannelId++, peer, connection.channel, limits.stalledMillis());
        ClientHandler handler = new ClientHandler(channel, this, handshakeMillis, connection.probeOnly);
        connection.reads.limitTo(handler::readBytesMax);
        return handler;
    }

    private void refuse(SocketChannel channel, RefusalReason reason, InetSocketAddress remote) {
        refusals.add(reason, remote);
        channel.close();
    }

    private void forget(PendingConnection connection) {
        channels.remove(connection.channel);
        evictable.remove(connection.channel);
        probeCount -= connection.probeOnly == null ? 0 : 1;
        perAddress.computeIfPresent(connection.remote.getAddress(), (key, count) -> count == 1 ? null : count - 1);
    }

    ServerDriver driver() {
        return driver;
    }

    ClientLimits limits() {
        return limits;
    }

    FourLetterWords words() {
        return words;
    }

    /** Returns a new SASL exchange, or null if SASL is disabled. */
    @Nullable
    SaslExchange saslExchange() {
        return security.sasl() == null ? null : new SaslExchange(security.sasl());
    }

    /** Returns the check for auth packets with this scheme, or null if the state machine checks them. */
    @Nullable
    CredentialCheck providerOf(String scheme) {
        return security.providers().get(scheme);
    }

    ProofWorkers proofWorkers() {
        return proofWorkers;
    }

    LargeFrameGate largeFrames() {
        return largeFrames;
    }

    RequestMemory requestMemory() {
        return requestMemory;
    }

    SharedArray sharedArray() {
        return sharedArray;
    }

    RefusalCounter refusals() {
        return refusals;
    }

    /** Counts bytes received from a client. */
    void received(int bytes) {
        receivedBytes += bytes;
    }

    /** Counts a connection that the client closed, or that the network lost. */
    void dropped() {
        droppedCount++;
    }

    /** Tells the state machine how much of the connection limits is in use. */
    public void measureLimits(Server server) {
        int ofBusiest = perAddress.values().stream().max(Integer::compare).orElse(0);
        server.limitMeasured(Limit.CONNECTIONS_PER_ADDRESS, ofBusiest, limits.perAddressMax());
        server.limitMeasured(Limit.CONNECTIONS, channels.size(), limits.totalMax());
        server.limitMeasured(Limit.FILE_DESCRIPTORS, descriptors.used(channels.size()), descriptors.max());
    }

    /** Returns the connection and byte counts, for operators. */
    public ConnectionTotals totals() {
        long refused = 0;
        for (RefusalReason reason : RefusalReason.values()) {
            refused += refusals.count(reason);
        }
        return new ConnectionTotals(
                receivedBytes,
                refused,
                droppedCount,
                refusals.count(RefusalReason.HANDSHAKE_TIMEOUT),
                handshakes == null ? 0 : handshakes.count(),
                refusals.count(RefusalReason.HANDSHAKE_LIMIT),
                refusals.count(RefusalReason.TLS_HANDSHAKE));
    }

    /**
     * Closes a percentage of the connections, spread evenly by age. The sessions stay open.
     *
     * @param percentage the percentage to close, from 0 to 100
     * @return the number of connections closed
     */
    public int shed(int percentage) {
        int closed = 0;
        int seen = 0;
        for (SocketChannel channel : List.copyOf(channels)) {
            seen++;
            if (closed * PERCENT < seen * percentage) {
                channel.close();
                closed++;
            }
        }
        return closed;
    }

    /** Closes the ports and all connections. The sessions stay open. */
    public void close() {
        socket.close();
        secureSocket.close();
        List.copyOf(channels).forEach(SocketChannel::close);
        proofWorkers.close();
        if (handshakes != null) {
            handshakes.close();
        }
    }
}
