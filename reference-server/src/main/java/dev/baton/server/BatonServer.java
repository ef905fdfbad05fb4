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
import dev.baton.server.net.admin.AdminCommands;
import dev.baton.server.net.admin.LeaderMoves;
import dev.baton.server.net.client.ClientAcceptor;
import dev.baton.server.net.client.ClientLimits;
import dev.baton.server.net.client.ClientSecurity;
import dev.baton.server.net.http.AdminHttpServer;
import dev.baton.server.net.peer.PeerNetwork;
import dev.baton.server.net.peer.PeerSecurity;
import dev.baton.server.net.peer.PeerSettings;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.start.AddressChangeHandler;
import dev.baton.server.start.CertificateMonitor;
import dev.baton.server.start.ChartMembership;
import dev.baton.server.start.ClientAuth;
import dev.baton.server.start.DirectoryOwner;
import dev.baton.server.start.DynamicConfigWriter;
import dev.baton.server.start.LocalServerInfo;
import dev.baton.server.start.OptionMapper;
import dev.baton.server.start.OwnHostName;
import dev.baton.server.start.SecretFiles;
import dev.baton.server.start.StartChecks;
import dev.baton.server.statemachine.Server;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.statemachine.ServerView.Mode;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.tree.DataTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.util.Optional;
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
 * <p>Methods that query the server block on its event loop. They throw {@link IllegalStateException} if it does not
 * respond within 30 s, if the server is closed, or if the calling thread is interrupted, in which case the interrupt
 * status is preserved.
 */
public final class BatonServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BatonServer.class);
    private static final long ANSWER_SECONDS_MAX = 30;
    private static final long BIND_RETRY_NANOS = 1_000_000_000;

    /**
     * The timeout for handing over leadership, which normally takes milliseconds. It is short so that most of the
     * shutdown timeout remains for the shutdown itself.
     */
    private static final long HAND_OVER_SECONDS_MAX = 3;

    private final ServerOptions options;
    private final LocalServerInfo info;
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
            LocalServerInfo info,
            ServerEventLoop eventLoop,
            FileStorage storage,
            ServerDriver driver,
            ClientAcceptor acceptor,
            @Nullable PeerNetwork peers,
            @Nullable AdminHttpServer http,
            ServerEnd ended,
            FaultHooks hooks) {
        this.options = options;
        this.info = info;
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
     * Starts a server and waits until it accepts connections. An ensemble member serves clients only once it has a
     * leader, which this method does not wait for.
     *
     * @throws InvalidOptionException if the options contradict each other
     * @throws dev.baton.server.storage.StorageException if another server uses the data directory, or if its files are
     *     damaged
     * @throws UncheckedIOException if the server cannot bind a port or write to its directory
     */
    @CheckReturnValue
    public static BatonServer start(ServerOptions options) {
        long begun = System.nanoTime();
        FaultHooks hooks = FaultHooks.current();
        ServerEnd ended = new ServerEnd();
        ServerEventLoop eventLoop = ServerEventLoop.create(ended, hooks);
        FileStorage storage = null;
        AdminHttpServer http = null;
        try {
            OptionMapper.check(options);
            // Code that turns off syncing, as test servers do, needs no reminder.
            StartChecks.unsafeOptions(
                            options.configFile().isPresent() ? options : options.with(OptionTable.FORCE_SYNC, true))
                    .forEach(LOG::warn);
            ServerOptions validated = DirectoryOwner.withForcedMembers(SecretFiles.read(options));
            AdminHttpServer.Settings httpSettings = OptionMapper.http(validated);
            http = httpSettings == null ? null : AdminHttpServer.start(httpSettings, ended);
            DirectoryOwner.requireDirectories(validated);
            DirectoryOwner.requireFreePorts(validated);
            StorageCompletions completions = new StorageCompletions(eventLoop.executor(), ended);
            FileStorageOptions files = OptionMapper.storage(validated);
            storage = new FileStorage(files, completions, (path, modes) -> hooks.onFile(FileChannel.open(path, modes)));
            RecoveredState found = storage.recover();
            RecoveredState owned = DirectoryOwner.check(
                    validated, storage.awaitsData(found) ? DirectoryOwner.awaitData(validated, found) : found);
            RecoveredState recovered = ChartMembership.checkStored(validated, owned);
            if (validated.ensembleConfig().isEmpty()) {
                storage.serveAlone(recovered);
            } else if (!recovered.ensemble().equals(found.ensemble())) {
                storage.saveEnsemble(recovered.ensemble());
            }
            ServerOptions checked = DirectoryOwner.withActiveMembers(validated, recovered);
            BatonServer server = start(checked, eventLoop, storage, completions, recovered, http, ended, hooks);
            ended.onFailure(() -> server.end(true));
            LOG.info(
                    "listening address={} dataDir={} zxid=0x{} znodes={} startMillis={}",
                    server.listening(),
                    checked.dataDir().toAbsolutePath(),
                    Long.toHexString(recovered.lastZxid()),
                    recovered.tree().nodeCount(),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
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
        ServerConfig config = OptionMapper.node(options, passwords, auth);
        Server server = new Server(
                storage.awaitsData(recovered) ? DirectoryOwner.neverBeginningEmpty(config) : config, recovered);
        AtomicReference<ClientAcceptor> served = new AtomicReference<>();
        ServerDriver driver = new ServerDriver(
                eventLoop.executor(),
                server,
                storage,
                completions,
                storage::snapshotBytesPending,
                halt -> halted(halt, served.get(), ended));
        CertificateMonitor certificates = new CertificateMonitor(eventLoop, driver);
        if (tls != null) {
            certificates.add(tls.material());
        }
        if (http != null) {
            http.tls().ifPresent(certificates::add);
        }
        LocalServerInfo info = new LocalServerInfo(options, storage, driver, eventLoop, certificates, http);
        ClientLimits limits = OptionMapper.limits(options);
        AdminCommands commands =
                new AdminCommands(OptionMapper.fourLetterWords(options), eventLoop.executor(), server.view(), info);
        ClientAcceptor acceptor = new ClientAcceptor(eventLoop, driver, limits, commands, security);
        served.set(acceptor);
        if (http != null) {
            info.relay().serve(commands, http.executor());
        }
        if (options.get(OptionTable.AUDIT)) {
            driver.audit(OptionMapper.auditLog(options));
        }
        driver.onEnsembleChange(change -> {
            String refusal = ChartMembership.refusal(options, change.active());
            if (refusal != null) {
                // Stop before this member joins the ensemble. If it reported ready, the rolling update would go on to
                // restart the other members with the unsafe member list.
                driver.stop();
                LOG.error(refusal);
                ended.fail("unsafe change of the number of members");
            }
        });
        OwnHostName.await(OptionMapper.clientEndpoint(options));
        OwnHostName.await(OptionMapper.secureEndpoint(options));
        PeerNetwork peers = peers(options, eventLoop, storage, driver, acceptor, certificates);
        try {
            hooks.onStart(eventLoop.executor());
            serve(options, eventLoop, driver, acceptor, peers);
        } catch (IOException | RuntimeException | Error e) {
            await(eventLoop, () -> closePorts(acceptor, peers));
            throw e;
        }
        info.serving(acceptor);
        eventLoop.executor().execute(() -> driver.sampleRegularly(info::sample));
        certificates.start();
        if (http != null) {
            http.serve(commands, eventLoop.executor());
        }
        return new BatonServer(options, info, eventLoop, storage, driver, acceptor, peers, http, ended, hooks);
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
            ClientAcceptor clients,
            CertificateMonitor certificates)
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
            certificates.add(tls.accepting());
            certificates.add(tls.connecting());
        }
        EnsembleMember self = ensemble.member(options.serverId());
        OwnHostName.awaitAny(OptionMapper.quorumEndpoints(options, self));
        String unreachable = OwnHostName.loopbackProblem(options);
        if (unreachable != null) {
            LOG.warn(unreachable);
        }
        int attempts = options.get(OptionTable.ELECTION_PORT_BIND_RETRY);
        for (int attempt = 1; ; attempt++) {
            try {
                bound(peers.bind(
                        OptionMapper.electionEndpoints(options, self), OptionMapper.quorumEndpoints(options, self)));
                driver.attach(peers);
                return peers;
            } catch (IOException e) {
                if (attempts != 0 && attempt >= attempts) {
                    throw new IOException(
                            e.getMessage() + ". This server has the ID " + self.serverId()
                                    + ", so it uses the entry server." + self.serverId()
                                    + ". If that entry belongs to another server, correct the myid file.",
                            e);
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

    /** Waits for a bind operation to complete. */
    private static void bound(CompletableFuture<?> port) throws IOException {
        try {
            port.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    /** Closes client connections immediately, so that the clients reconnect to another server. */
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

    /** Returns the plaintext client port, or 0 if there is none. A reconfiguration can change it. */
    public int clientPort() {
        return acceptor.address().getPort();
    }

    /** Returns the TLS client port, or 0 if there is none. */
    public int secureClientPort() {
        return acceptor.secureAddress().getPort();
    }

    /** Returns the admin HTTP port, or 0 if there is none. It is configured through {@code AdminOptions}. */
    public int adminPort() {
        return http == null ? 0 : http.port();
    }

    /** Returns the port that serves only metrics, or 0 if there is none. */
    public int metricsPort() {
        return http == null ? 0 : http.metricsPort();
    }

    /** Returns the connect string for clients on this machine. It uses the plaintext port if there is one. */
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

    /** Returns the options that the server was started with. */
    public ServerOptions options() {
        return options;
    }

    /**
     * Returns a future that completes with the reason when the server terminates: {@link #close()}, {@link #kill()}, a
     * disk failure or a fatal error. After a failure, the server closes itself. Dependent stages run on the thread that
     * terminates the server, possibly while the JVM is out of memory.
     */
    @CheckReturnValue
    public CompletableFuture<String> terminated() {
        return ended.reason().copy();
    }

    /**
     * Expires a session as if its timeout had elapsed. This method returns before the session's ephemeral znodes are
     * deleted.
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

    /** Returns the current role, epoch and last zxid of this server. */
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
     * Simulates a process crash, for tests. Connections are dropped, sessions stay open, and nothing more is written.
     * Every acknowledged write is already on disk.
     */
    public void kill() {
        end(true);
    }

    /**
     * Shuts the server down gracefully. It closes the connections, writes all accepted transactions, and keeps the
     * sessions for the next start. With a separate {@code dataLogDir}, it also writes a snapshot. With
     * {@code moveLeaderOnStop}, a leader first hands over its leadership.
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
        if (!abrupt && options.get(OptionTable.MOVE_LEADER_ON_STOP)) {
            handOverLeadership();
        }
        if (http != null) {
            http.close();
        }
        Future<Optional<DataTree>> stopped = submit(eventLoop, () -> {
            driver.stop();
            closePorts(acceptor, peers);
            return Optional.ofNullable(driver.committedTree());
        });
        // A test may have paused the event loop. Resume it only after the stop task is queued, so that the server stops
        // without reading the data that arrived during the pause.
        hooks.onEnd();
        Optional<DataTree> committed = Optional.empty();
        try {
            committed = resultOf(stopped);
        } catch (IllegalStateException e) {
            LOG.warn("the event loop did not respond while the server was stopping", e);
        }
        if (abrupt) {
            storage.kill();
        } else {
            committed.ifPresentOrElse(storage::close, storage::close);
        }
        eventLoop.close();
        ended.closed(abrupt ? "killed" : "closed");
        LOG.info("stopped address={} abrupt={}", listening(), abrupt);
        if (!abrupt) {
            audit(options, AuditLog::stopped);
        }
    }

    private void handOverLeadership() {
        try {
            CompletableFuture.supplyAsync(() -> LeaderMoves.handOver(driver.view(), info), eventLoop.executor())
                    .thenCompose(moved -> moved)
                    .get(HAND_OVER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            LOG.warn("stopping without a confirmed leadership transfer: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs a task on the event loop and returns its result. */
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
            throw new IllegalStateException("the server's event loop is not responding", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the server's event loop", e);
        }
    }
}
