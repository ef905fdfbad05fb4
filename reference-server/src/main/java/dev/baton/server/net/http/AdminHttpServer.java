package dev.baton.server.net.http;

import dev.baton.server.admin.AdminCommands;
import dev.baton.server.driver.LogRateLimiter;
import dev.baton.server.net.DescriptorBudget;
import dev.baton.server.net.Endpoint;
import dev.baton.server.net.HandshakeProgress;
import dev.baton.server.net.ListeningSocket;
import dev.baton.server.net.LocalConnections;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.tls.IdentityRule;
import dev.baton.server.net.tls.TlsDetector;
import dev.baton.server.net.tls.TlsHandshakeLimiter;
import dev.baton.server.net.tls.TlsMaterial;
import dev.baton.server.stats.Summary;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The admin HTTP server. It starts before the server has loaded its data, so that an orchestrator can monitor a long
 * startup. If a port is in use, the server runs without it.
 *
 * <p>Each connection serves one request. The number of connections, the request size and the request duration are
 * limited. At the limit, a new connection evicts one that has not been authorized, from the host that has the most. A
 * host's idle connections therefore cannot block a health check, which would make an orchestrator restart a healthy
 * member.
 */
public final class AdminHttpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminHttpServer.class);
    private static final int CONNECTIONS_MAX = DescriptorBudget.ADMIN_CONNECTIONS_MAX;

    /** The maximum number of authorized connections, which leaves room for unauthorized ones such as health checks. */
    private static final int PRIVILEGED_MAX = 8;

    private static final int LINE_BYTES_MAX = 4 << 10;
    private static final int HEADER_BYTES_MAX = 8 << 10;
    private static final int BODY_BYTES_MAX = 64 << 10;

    /**
     * The addresses of the admin server.
     *
     * @param commands the address for commands, health checks and metrics, or null for none
     * @param loopbackOnly whether that address answers only probes, unless a client connects to a loopback address
     * @param commandPath the URL path of the commands, for example {@code /commands}
     * @param metrics a second address that serves only metrics and health checks, or null for none
     * @param tls the TLS settings for the command address, or null if it does not use TLS
     * @param hostNames the names of this server besides {@code localhost} and its addresses, in lowercase
     */
    public record Settings(
            @Nullable Endpoint commands,
            boolean loopbackOnly,
            String commandPath,
            @Nullable Endpoint metrics,
            @Nullable Tls tls,
            Set<String> hostNames) {}

    /**
     * The TLS settings of the admin port.
     *
     * @param material the key and the trusted certificates
     * @param admitsPlain whether plaintext connections are also accepted
     * @param identity derives an operator's identity from the certificate, or null to use the subject
     */
    public record Tls(
            TlsMaterial material,
            boolean admitsPlain,
            @Nullable IdentityRule identity) {}

    /**
     * The parts of the server that answer requests.
     *
     * @param commands executes the admin commands
     * @param liveness checks that the event loop is running
     */
    record Service(AdminCommands commands, LivenessProbe liveness) {}

    private final Settings settings;
    private final ServerEventLoop eventLoop;
    private final @Nullable TlsHandshakeLimiter handshakes;
    private final LogRateLimiter refusalLines = new LogRateLimiter(1);
    private final ConsoleFiles console;
    private final WebPages webPages;
    private final PauseMeter pauses = new PauseMeter();
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<Integer> port = new CompletableFuture<>();
    private final CompletableFuture<Integer> metricsPort = new CompletableFuture<>();

    /** The service that answers requests, or null until the server has loaded its data. */
    private volatile @Nullable Service service;

    /** The connections that can send commands and that a new one may evict, oldest first. */
    private final Set<Channel> replaceable = new LinkedHashSet<>();

    /**
     * The evictable connections that can only send probes or read metrics, oldest first. Anyone on the network can open
     * them.
     */
    private final Set<Channel> probes = new LinkedHashSet<>();

    private int privilegedCount;

    private AdminHttpServer(Settings settings, ServerEventLoop eventLoop) {
        this.settings = settings;
        this.eventLoop = eventLoop;
        Tls tls = settings.tls();
        this.handshakes = tls == null
                ? null
                : new TlsHandshakeLimiter(tls.material(), CONNECTIONS_MAX, eventLoop.workerThreads("baton-admin-tls"));
        this.console = new ConsoleFiles(settings.commandPath());
        this.webPages = new WebPages(settings.hostNames());
    }

    /**
     * Starts the server and returns immediately.
     *
     * @param onError receives fatal errors
     */
    public static AdminHttpServer start(Settings settings, Consumer<Throwable> onError) {
        ServerEventLoop eventLoop = ServerEventLoop.createIdle("baton-admin", cause -> {
            if (cause instanceof Error) {
                onError.accept(cause);
            } else {
                LOG.error("an HTTP task failed", cause);
            }
        });
        AdminHttpServer server = new AdminHttpServer(settings, eventLoop);
        server.eventLoop.executor().execute(server::listen);
        return server;
    }

    private void listen() {
        pauses.start(eventLoop.executor());
        listen("admin", settings.commands(), false, port);
        listen("metrics", settings.metrics(), true, metricsPort);
    }

    private void listen(String name, @Nullable Endpoint where, boolean metricsOnly, CompletableFuture<Integer> bound) {
        if (where == null) {
            bound.complete(0);
            return;
        }
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(eventLoop.group())
                .channelFactory(eventLoop.serverChannels())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel, metricsOnly);
                    }
                });
        new ListeningSocket(eventLoop, name, bootstrap)
                .bind(where)
                .thenApply(InetSocketAddress::getPort)
                .whenComplete((number, failure) -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    if (cause == null) {
                        LOG.info("HTTP listening for={} address={}", name, new Endpoint(where.host(), number));
                    } else {
                        LOG.warn("HTTP is disabled for={} reason={}", name, cause.getMessage());
                    }
                    bound.complete(cause == null ? number : 0);
                });
    }

    private void accept(Channel channel, boolean metricsOnly) {
        if (replaceable.size() + probes.size() + privilegedCount == CONNECTIONS_MAX) {
            // Evict from the larger group, so that a flood of probes cannot lock out commands, or vice versa.
            evictOneOf(probes.size() > replaceable.size() ? probes : replaceable);
        }
        Set<Channel> group = metricsOnly || acceptsOnlyProbes(channel) ? probes : replaceable;
        group.add(channel);
        channel.closeFuture().addListener(closed -> group.remove(channel));
        HttpDecoderConfig limits =
                new HttpDecoderConfig().setMaxInitialLineLength(LINE_BYTES_MAX).setMaxHeaderSize(HEADER_BYTES_MAX);
        channel.pipeline()
                .addLast(
                        new HttpServerCodec(limits),
                        new UploadHandler(commandPath()),
                        new HttpObjectAggregator(BODY_BYTES_MAX, true),
                        new AdminHttpHandler(this, metricsOnly));
        Tls tls = settings.tls();
        if (handshakes != null && tls != null && !metricsOnly) {
            AdminTlsPort port = new AdminTlsPort(channel, tls, refusalLines);
            channel.pipeline().addFirst(new TlsDetector(handshakes, port));
        }
    }

    private void evictOneOf(Set<Channel> group) {
        Map<String, Long> counts =
                group.stream().collect(Collectors.groupingBy(AdminHttpServer::hostOf, Collectors.counting()));
        Long most = Collections.max(counts.values());
        List<Channel> ofBusiest = group.stream()
                .filter(channel -> most.equals(counts.get(hostOf(channel))))
                .toList();
        // A newcomer may be a health check, so it is never refused. The older half is spared here too.
        Channel evicted = Objects.requireNonNullElse(
                HandshakeProgress.leastAdvanced(ofBusiest, TlsDetector::progressOf),
                ofBusiest.get(ofBusiest.size() / 2));
        if (refusalLines.tryPass()) {
            LOG.warn("too many HTTP connections, so the busiest host makes room client={}", evicted.remoteAddress());
        }
        group.remove(evicted);
        evicted.close();
    }

    private static String hostOf(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getHostString() : "";
    }

    /**
     * Protects an authorized connection from eviction until it closes.
     *
     * @return false if there are already too many authorized connections
     */
    boolean keep(Channel channel) {
        if (privilegedCount == PRIVILEGED_MAX) {
            return false;
        }
        if (replaceable.remove(channel)) {
            privilegedCount++;
            channel.closeFuture().addListener(closed -> privilegedCount--);
        }
        return true;
    }

    /**
     * Starts answering commands, once the server has loaded its data and is accepting clients.
     *
     * @param node the server's event loop
     */
    public void serve(AdminCommands commands, Executor node) {
        service = new Service(commands, new LivenessProbe(node, System::nanoTime));
    }

    /** Returns this server's event loop, which builds the responses to commands. */
    public Executor executor() {
        return eventLoop.executor();
    }

    @Nullable
    Service service() {
        return service;
    }

    /** Returns whether a connection to the admin port may only send health probes. */
    boolean acceptsOnlyProbes(Channel channel) {
        return settings.loopbackOnly() && !LocalConnections.isLocal(channel);
    }

    ConsoleFiles console() {
        return console;
    }

    WebPages webPages() {
        return webPages;
    }

    String commandPath() {
        return settings.commandPath();
    }

    /** Returns the uptime of this server. */
    long ageNanos() {
        return System.nanoTime() - startNanos;
    }

    /** Returns a summary of the process's pause times in milliseconds. Any thread can call this method. */
    public Summary pauses() {
        return pauses.pauses();
    }

    /** Returns the port for commands, or 0 if there is none. This method waits until the port is bound. */
    public int port() {
        return port.join();
    }

    /** Returns the keys and certificates of the admin port, if it accepts TLS. */
    public Optional<TlsMaterial> tls() {
        return Optional.ofNullable(settings.tls()).map(Tls::material);
    }

    /** Returns the metrics-only port, or 0 if there is none. Like {@link #port()}, it waits until the port is bound. */
    public int metricsPort() {
        return metricsPort.join();
    }

    /** Closes the ports and all connections. */
    @Override
    public void close() {
        if (handshakes != null) {
            handshakes.close();
        }
        eventLoop.close();
    }
}
