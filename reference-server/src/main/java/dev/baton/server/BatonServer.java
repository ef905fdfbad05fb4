package dev.baton.server;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.server.auth.AuthPolicy;
import dev.baton.server.driver.AuditLog;
import dev.baton.server.driver.Halt;
import dev.baton.server.driver.ServerDriver;
import dev.baton.server.driver.StorageCompletions;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.FileStorage;
import dev.baton.server.file.FileStorageOptions;
import dev.baton.server.internal.FaultHooks;
import dev.baton.server.net.Endpoint;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.Transport;
import dev.baton.server.net.admin.AdminCommands;
import dev.baton.server.net.client.ClientAcceptor;
import dev.baton.server.net.client.ClientLimits;
import dev.baton.server.net.client.ClientSecurity;
import dev.baton.server.net.http.AdminHttpServer;
import dev.baton.server.net.peer.PeerNetwork;
import dev.baton.server.net.peer.PeerSecurity;
import dev.baton.server.net.peer.PeerSettings;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.PeerOptions;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.start.AddressChangeHandler;
import dev.baton.server.start.CertificateMonitor;
import dev.baton.server.start.ClientAuth;
import dev.baton.server.start.DirectoryOwner;
import dev.baton.server.start.DynamicConfigWriter;
import dev.baton.server.start.LocalServerInfo;
import dev.baton.server.start.OptionMapper;
import dev.baton.server.start.OwnHostName;
import dev.baton.server.statemachine.Server;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.statemachine.ServerView.Mode;
import dev.baton.server.storage.RecoveredState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running Baton server: a standalone server or a member of an ensemble. Thread-safe.
 *
 * <pre>{@code
 * try (BatonServer server = BatonServer.start(ServerOptions.DEFAULT.withDataDir(dir).withClientPort(0));
 *         BatonClient client = BatonClient.connect(server.connectString())) {
 *     ...
 * }
 * }</pre>
 *
 * <p>Methods that ask the server wait for its event loop. They throw {@link IllegalStateException} if it does not
 * answer within 30 s, if the server is closed, or if the calling thread is interrupted. The interrupt flag stays set.
 */
public final class BatonServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BatonServer.class);
    private static final long ANSWER_SECONDS_MAX = 30;
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long BIND_RETRY_NANOS = 1_000_000_000;

    private final ServerOptions options;
    private final ServerEventLoop eventLoop;
    private final FileStorage storage;
    private final ServerDriver driver;
    private final ClientAcceptor acceptor;
    private final @Nullable PeerNetwork peers;
    private final @Nullable AdminHttpServer http;
    private final ServerEnd ended;
    private final FaultHooks hooks;
    private boolean closed;

    private BatonServer(
            ServerOptions options,
            ServerEventLoop eventLoop,
            FileStorage storage,
            ServerDriver driver,
            ClientAcceptor acceptor,
            @Nullable PeerNetwork peers,
            @Nullable AdminHttpServer http,
            ServerEnd ended,
            FaultHooks hooks) {
        this.options = options;
        this.eventLoop = eventLoop;
        this.storage = storage;
        this.driver = driver;
        this.acceptor = acceptor;
        this.peers = peers;
        this.http = http;
        this.ended = ended;
        this.hooks = hooks;
    }

    /**
     * Starts a server and returns when it accepts connections. A member of an ensemble serves clients as soon as it has
     * a leader; this method does not wait for that.
     *
     * @throws InvalidOptionException if the options contradict each other
     * @throws dev.baton.server.storage.StorageException if another server uses the data directory, or if its files are
     *     damaged
     * @throws UncheckedIOException if the server cannot bind a port or write its directory
     */
    @CheckReturnValue
    public static BatonServer start(ServerOptions options) {
        long begun = System.nanoTime();
        FaultHooks hooks = FaultHooks.current();
        ServerEnd ended = new ServerEnd();
        Transport transport = Transport.best(options.get(OptionTable.IO_URING));
        ServerEventLoop eventLoop = ServerEventLoop.create(ended, transport, hooks);
        FileStorage storage = null;
        AdminHttpServer http = null;
        try {
            OptionMapper.check(options);
            ServerOptions validated = DirectoryOwner.withForcedMembers(options);
            AdminHttpServer.Settings httpSettings = OptionMapper.http(validated);
            http = httpSettings == null ? null : AdminHttpServer.start(httpSettings, ended);
            DirectoryOwner.requireDirectories(validated);
            DirectoryOwner.requireFreePorts(validated);
            StorageCompletions completions = new StorageCompletions(eventLoop.executor(), ended);
            FileStorageOptions files = OptionMapper.storage(validated);
            storage = new FileStorage(files, completions, (path, modes) -> hooks.onFile(FileChannel.open(path, modes)));
            RecoveredState found = storage.recover();
            RecoveredState recovered = DirectoryOwner.check(
                    validated, storage.awaitsData(found) ? DirectoryOwner.awaitData(validated, found) : found);
            if (validated.ensembleConfig().isEmpty()) {
                storage.serveAlone(recovered);
            } else if (!recovered.ensemble().equals(found.ensemble())) {
                storage.saveEnsemble(recovered.ensemble());
            }
            ServerOptions checked = DirectoryOwner.withMembersInForce(validated, recovered);
            BatonServer server = start(checked, eventLoop, storage, completions, recovered, http, ended, hooks);
            ended.onFailure(() -> server.end(true));
            LOG.info(
                    "listening address={} dataDir={} zxid=0x{} znodes={} startMillis={}",
                    server.listening(),
                    checked.dataDir().toAbsolutePath(),
                    Long.toHexString(recovered.lastZxid()),
                    recovered.tree().nodeCount(),
                    (System.nanoTime() - begun) / NANOS_PER_MILLI);
            audit(options, AuditLog::started);
            if (checked.ensembleConfig().isEmpty()) {
                await(eventLoop, () -> {
                    server.driver.report(events -> events.serving(Mode.STANDALONE, -1, recovered.lastZxid()));
                    return true;
                });
            }
            return server;
        } catch (IOException e) {
            abort(options, eventLoop, storage, http, hooks);
            throw new UncheckedIOException(e.getMessage(), e);
        } catch (RuntimeException | Error e) {
            abort(options, eventLoop, storage, http, hooks);
            throw e;
        }
    }

    private static BatonServer start(
            ServerOptions options,
            ServerEventLoop eventLoop,
            FileStorage storage,
            StorageCompletions completions,
            RecoveredState recovered,
            @Nullable AdminHttpServer http,
            ServerEnd ended,
            FaultHooks hooks)
            throws IOException {
        ClientSecurity security = OptionMapper.security(options);
        ClientSecurity.Tls tls = security.tls();
        SessionPasswords passwords = OptionMapper.passwords(options);
        AuthPolicy auth = ClientAuth.policy(options, security.providers().keySet());
        Server server = new Server(OptionMapper.node(options, passwords, auth), recovered);
        AtomicReference<ClientAcceptor> served = new AtomicReference<>();
        ServerDriver driver = new ServerDriver(
                eventLoop.executor(),
                server,
                storage,
                completions,
                storage::snapshotBytesPending,
                halt -> halted(halt, served.get(), ended));
        LocalServerInfo info =
                new LocalServerInfo(options, storage, driver, eventLoop, tls == null ? null : tls.material(), http);
        ClientLimits limits = OptionMapper.limits(options);
        AdminCommands commands = new AdminCommands(
                options.get(OptionTable.FOUR_LETTER_WORDS), eventLoop.executor(), server.view(), info);
        ClientAcceptor acceptor = new ClientAcceptor(eventLoop, driver, limits, commands, security);
        served.set(acceptor);
        if (options.get(OptionTable.AUDIT)) {
            driver.audit(OptionMapper.auditLog(options));
        }
        OwnHostName.await(OptionMapper.clientEndpoint(options));
        OwnHostName.await(OptionMapper.secureEndpoint(options));
        PeerNetwork peers = peers(options, eventLoop, storage, driver, acceptor);
        try {
            hooks.onStart(eventLoop.executor());
            serve(options, eventLoop, driver, acceptor, peers);
        } catch (IOException | RuntimeException | Error e) {
            await(eventLoop, () -> closePorts(acceptor, peers));
            throw e;
        }
        info.serving(acceptor);
        eventLoop.executor().execute(() -> driver.sampleRegularly(info::syncMicros));
        if (tls != null) {
            new CertificateMonitor(tls.material(), options.get(SecurityOptions.KEY_STORE), eventLoop, driver).start();
        }
        if (http != null) {
            http.serve(commands, eventLoop.executor());
        }
        return new BatonServer(options, eventLoop, storage, driver, acceptor, peers, http, ended, hooks);
    }

    private static void serve(
            ServerOptions options,
            ServerEventLoop eventLoop,
            ServerDriver driver,
            ClientAcceptor acceptor,
            @Nullable PeerNetwork peers)
            throws IOException {
        await(eventLoop, () -> {
            eventLoop.pollWhile(driver::expectsSync);
            driver.start();
            if (peers != null) {
                peers.start();
                EnsembleMember self = options.ensembleConfig().orElseThrow().member(options.serverId());
                peers.listenForObservers(OptionMapper.observerEndpoints(options, self));
            }
            return true;
        });
        if (options.hasPlainPort()) {
            bound(acceptor.bind(OptionMapper.clientEndpoint(options)));
        }
        Endpoint secure = OptionMapper.secureEndpoint(options);
        if (secure != null) {
            bound(acceptor.bindSecure(secure));
        }
    }

    /** Binds the ports for other members and returns the network, or null for a standalone server. */
    private static @Nullable PeerNetwork peers(
            ServerOptions options,
            ServerEventLoop eventLoop,
            FileStorage storage,
            ServerDriver driver,
            ClientAcceptor clients)
            throws IOException {
        EnsembleConfig ensemble = options.ensembleConfig().orElse(null);
        if (ensemble == null) {
            return null;
        }
        DynamicConfigWriter configWriter =
                new DynamicConfigWriter(OptionMapper.configFiles(options), options.serverId(), ensemble);
        AddressChangeHandler addressChangeHandler = new AddressChangeHandler(options, eventLoop, clients, ensemble);
        PeerSettings settings = OptionMapper.peers(options, ensemble);
        PeerNetwork peers = new PeerNetwork(
                eventLoop,
                settings,
                storage,
                storage::snapshotBytesPending,
                driver::input,
                configWriter.andThen(addressChangeHandler));
        addressChangeHandler.attach(peers);
        PeerSecurity.Tls tls = settings.security().tls();
        if (tls != null) {
            new CertificateMonitor(tls.material(), options.get(PeerOptions.KEY_STORE), eventLoop, driver).start();
        }
        EnsembleMember self = ensemble.member(options.serverId());
        OwnHostName.awaitAny(OptionMapper.quorumEndpoints(options, self));
        int attempts = options.get(OptionTable.ELECTION_PORT_BIND_RETRY);
        for (int attempt = 1; ; attempt++) {
            try {
                bound(peers.bind(
                        OptionMapper.electionEndpoints(options, self), OptionMapper.quorumEndpoints(options, self)));
                driver.attach(peers);
                return peers;
            } catch (IOException e) {
                if (attempts != 0 && attempt >= attempts) {
                    throw e;
                }
                LOG.warn("cannot bind the ports for other members attempt={} cause={}", attempt, e.getMessage());
                LockSupport.parkNanos(BIND_RETRY_NANOS);
            }
        }
    }

    private static boolean closePorts(ClientAcceptor acceptor, @Nullable PeerNetwork peers) {
        acceptor.close();
        if (peers != null) {
            peers.close();
        }
        return true;
    }

    /** Waits until a port listens. */
    private static void bound(CompletableFuture<?> port) throws IOException {
        try {
            port.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    /** Closes the connections of clients at once, so that they connect to another server. */
    private static void halted(Halt halt, @Nullable ClientAcceptor acceptor, ServerEnd ended) {
        if (acceptor != null) {
            acceptor.close();
        }
        ended.fail(halt.reason());
    }

    private static void audit(ServerOptions options, Consumer<AuditLog> event) {
        if (options.get(OptionTable.AUDIT)) {
            event.accept(OptionMapper.auditLog(options));
        }
    }

    private static void abort(
            ServerOptions options,
            ServerEventLoop eventLoop,
            @Nullable FileStorage storage,
            @Nullable AdminHttpServer http,
            FaultHooks hooks) {
        audit(options, AuditLog::startFailed);
        hooks.onEnd();
        if (http != null) {
            http.close();
        }
        eventLoop.close();
        if (storage != null) {
            storage.close();
        }
    }

    /** Returns the port for clients without TLS, or 0 if there is none. A reconfiguration can change it. */
    public int clientPort() {
        return acceptor.address().getPort();
    }

    /** Returns the port for clients with TLS, or 0 if there is none. */
    public int secureClientPort() {
        return acceptor.secureAddress().getPort();
    }

    /**
     * Returns the port where operators reach this server over HTTP, or 0 if there is none. {@code AdminOptions} has its
     * settings.
     */
    public int adminPort() {
        return http == null ? 0 : http.port();
    }

    /** Returns the port that serves only metrics, or 0 if there is none. */
    public int metricsPort() {
        return http == null ? 0 : http.metricsPort();
    }

    /** Returns the connect string for clients on this machine. It names the port without TLS if there is one. */
    public String connectString() {
        InetSocketAddress address = options.hasPlainPort() ? acceptor.address() : acceptor.secureAddress();
        String host = address.getAddress().isAnyLocalAddress() ? "127.0.0.1" : address.getHostString();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
    }

    private String listening() {
        String plain = options.hasPlainPort() ? shown(acceptor.address()) : "none";
        return secureClientPort() == 0 ? plain : plain + " secureAddress=" + shown(acceptor.secureAddress());
    }

    private static String shown(InetSocketAddress address) {
        return (address.getAddress().isAnyLocalAddress() ? "*" : address.getHostString()) + ":" + address.getPort();
    }

    /** Returns the options with which the server started. */
    public ServerOptions options() {
        return options;
    }

    /**
     * Returns a future that completes with the reason when the server ends. Reasons are {@link #close()},
     * {@link #kill()}, a failed disk, or an error that the server cannot survive. After a failure, the server closes
     * itself. Dependent stages run on the thread that ends the server, and perhaps without free memory.
     */
    @CheckReturnValue
    public CompletableFuture<String> terminated() {
        return ended.reason().copy();
    }

    /**
     * Expires a session, as the server does when the session timeout has passed without a request. It returns before
     * the ensemble has deleted the session's ephemeral znodes.
     *
     * @return whether the session existed
     */
    public boolean expireSession(long sessionId) {
        return await(eventLoop, () -> {
            boolean known = driver.view().sessions().stream()
                    .anyMatch(b -> b.sessionIds().contains(sessionId));
            if (known) {
                driver.input(machine -> machine.expire(sessionId));
            }
            return known;
        });
    }

    /** Returns the zxid of the last transaction that this server has applied. */
    public long lastZxid() {
        return await(eventLoop, () -> driver.view().serverStats().lastZxid());
    }

    /** Returns the role and the position of this server. */
    public ServerStatus status() {
        return await(eventLoop, () -> {
            ServerView.EnsembleStats stats = driver.view().ensemble();
            ServerView.ZxidDigest tree = driver.view().digest();
            return new ServerStatus(
                    ServerStatus.Role.valueOf(stats.mode().name()),
                    stats.leader(),
                    stats.epoch(),
                    tree.zxid(),
                    tree.digest());
        });
    }

    /** Returns the number of live sessions. */
    public int sessionCount() {
        return await(eventLoop, () -> {
            ServerView.ServerStats stats = driver.view().serverStats();
            return stats.sessionCount();
        });
    }

    /**
     * Stops the server as a crash of its process does, for tests. Connections break, sessions stay open, and the server
     * writes nothing more. Every acknowledged write is already on the disk.
     */
    public void kill() {
        end(true);
    }

    /**
     * Stops the server. It closes the connections, writes all accepted transactions, and keeps the sessions for the
     * next start.
     */
    @Override
    public void close() {
        end(false);
    }

    private synchronized void end(boolean abrupt) {
        if (closed) {
            return;
        }
        closed = true;
        if (http != null) {
            http.close();
        }
        Future<?> stopped = submit(eventLoop, () -> {
            driver.stop();
            return closePorts(acceptor, peers);
        });
        // A paused server stops before it reads what has arrived during the pause.
        hooks.onEnd();
        try {
            resultOf(stopped);
        } catch (IllegalStateException e) {
            LOG.warn("the event loop did not answer while the server was stopping", e);
        }
        if (abrupt) {
            storage.kill();
        } else {
            storage.close();
        }
        eventLoop.close();
        ended.closed(abrupt ? "killed" : "closed");
        LOG.info("stopped address={} abrupt={}", listening(), abrupt);
        if (!abrupt) {
            audit(options, AuditLog::stopped);
        }
    }

    /** Runs work on the event loop and returns its result. */
    private static <T> T await(ServerEventLoop eventLoop, Callable<T> work) {
        return resultOf(submit(eventLoop, work));
    }

    private static <T> Future<T> submit(ServerEventLoop eventLoop, Callable<T> work) {
        if (eventLoop.isCurrentThread()) {
            return CompletableFuture.failedFuture(new IllegalStateException(
                    "this method waits for the event loop, so the event loop must not call it"));
        }
        try {
            return eventLoop.executor().submit(work);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static <T> T resultOf(Future<T> work) {
        try {
            return work.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("the event loop of the server does not answer", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the event loop of the server", e);
        }
    }
}
