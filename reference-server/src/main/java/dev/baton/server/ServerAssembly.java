package dev.baton.server;

import dev.baton.server.admin.AdminCommands;
import dev.baton.server.auth.AuthPolicy;
import dev.baton.server.driver.AuditLog;
import dev.baton.server.driver.Halt;
import dev.baton.server.driver.ServerDriver;
import dev.baton.server.driver.StorageCompletions;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.FileStorage;
import dev.baton.server.internal.FaultHooks;
import dev.baton.server.net.Endpoint;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.client.ClientAcceptor;
import dev.baton.server.net.client.ClientSecurity;
import dev.baton.server.net.http.AdminHttpServer;
import dev.baton.server.net.peer.PeerNetwork;
import dev.baton.server.net.peer.PeerSecurity;
import dev.baton.server.net.peer.PeerSettings;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.runtime.AddressChangeHandler;
import dev.baton.server.runtime.CertificateMonitor;
import dev.baton.server.runtime.DynamicConfigWriter;
import dev.baton.server.runtime.LocalServerInfo;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.start.ActiveMembers;
import dev.baton.server.start.ChartMembership;
import dev.baton.server.start.ClientAuth;
import dev.baton.server.start.DataChecks;
import dev.baton.server.start.OptionMapper;
import dev.baton.server.start.OwnHostName;
import dev.baton.server.start.PortChecks;
import dev.baton.server.start.SecretFiles;
import dev.baton.server.start.StartChecks;
import dev.baton.server.statemachine.Server;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.storage.RecoveredState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the parts of a server, and holds them for {@link BatonServer}. Each step of {@link #start} sets some fields,
 * which do not change after that method has returned.
 */
@SuppressWarnings("NullAway.Init")
final class ServerAssembly {
    // Operators know this logger by the name of the public class.
    private static final Logger LOG = LoggerFactory.getLogger(BatonServer.class);

    private static final long BIND_RETRY_NANOS = 1_000_000_000;

    private final long createdNanos = System.nanoTime();
    final FaultHooks hooks = FaultHooks.current();
    final ServerEnd ended = new ServerEnd();
    final ServerEventLoop eventLoop = ServerEventLoop.create(ended, hooks);
    private final StorageCompletions completions = new StorageCompletions(eventLoop.executor(), ended);

    /** The options in force. The steps add the secrets from files and the active member list. */
    ServerOptions options;

    @Nullable
    AdminHttpServer http;

    FileStorage storage;
    ServerDriver driver;
    LocalServerInfo info;
    volatile ClientAcceptor acceptor; // a halt on the event loop reads it during the start
    private CertificateMonitor certificates;
    private AdminCommands commands;
    private @Nullable PeerNetwork peers;

    ServerAssembly(ServerOptions options) {
        this.options = options;
    }

    /** Starts the server. If a step fails, this method releases what the earlier ones have acquired. */
    void start() {
        try {
            checkOptions();
            // Recovery can take long, and an orchestrator's probes need an answer meanwhile.
            openAdminPort();
            DataChecks.requireDirectories(options);
            // Recovery can truncate the log, so first make sure that no other server is writing it.
            PortChecks.requireFree(options);
            RecoveredState recovered = recover();
            buildCore(recovered);
            // Once the ports are open, a crowd of clients may rightly use up the descriptors.
            requireDescriptors();
            bindPorts();
            startMonitoring();
            announce(recovered);
        } catch (IOException e) {
            abort();
            throw new UncheckedIOException(e.getMessage(), e);
        } catch (RuntimeException | Error e) {
            abort();
            throw e;
        }
    }

    private void checkOptions() {
        OptionMapper.check(options);
        // Code that turns off syncing, as test servers do, needs no reminder.
        StartChecks.unsafeOptions(
                        options.configFile().isPresent() ? options : options.with(OptionTable.FORCE_SYNC, true))
                .forEach(LOG::warn);
        options = ActiveMembers.withForcedMembers(SecretFiles.read(options));
    }

    private void openAdminPort() {
        AdminHttpServer.Settings settings = OptionMapper.http(options);
        if (settings != null) {
            http = AdminHttpServer.start(settings, ended);
        }
    }

    /** Reads the data directory, checks that this server may use it, and records which ensemble it belongs to. */
    private RecoveredState recover() throws IOException {
        storage = new FileStorage(
                OptionMapper.storage(options),
                completions,
                (path, modes) -> hooks.onFile(FileChannel.open(path, modes)));
        RecoveredState onDisk = storage.recover();
        RecoveredState recovered = DataChecks.check(options, onDisk, storage.awaitsData(onDisk));
        if (options.ensembleConfig().isEmpty()) {
            storage.serveAlone(recovered);
        } else if (!recovered.ensemble().equals(onDisk.ensemble())) {
            storage.saveEnsemble(recovered.ensemble());
        }
        options = ActiveMembers.withActiveMembers(options, recovered);
        return recovered;
    }

    /** Builds the state machine, its driver and what serves clients and operators. None of them runs yet. */
    private void buildCore(RecoveredState recovered) throws IOException {
        ClientSecurity security = OptionMapper.security(options);
        SessionPasswords passwords = OptionMapper.passwords(options);
        AuthPolicy auth = ClientAuth.policy(options, security.providers().keySet());
        Server server =
                new Server(OptionMapper.node(options, passwords, auth, storage.awaitsData(recovered)), recovered);
        driver = new ServerDriver(
                eventLoop.executor(), server, storage, completions, storage::snapshotBytesPending, this::halted);
        certificates = new CertificateMonitor(eventLoop, driver);
        info = new LocalServerInfo(options, storage, driver, eventLoop, certificates, http);
        commands = new AdminCommands(OptionMapper.fourLetterWords(options), eventLoop.executor(), server.view(), info);
        acceptor = new ClientAcceptor(eventLoop, driver, OptionMapper.limits(options), commands, security);
        if (security.tls() != null) {
            certificates.add(security.tls().material());
        }
        if (http != null) {
            http.tls().ifPresent(certificates::add);
            info.relay().serve(commands, http.executor());
        }
        if (options.get(OptionTable.AUDIT)) {
            driver.audit(OptionMapper.auditLog(options));
        }
        ChartMembership.checkLearned(options, driver, ended::fail);
    }

    private void requireDescriptors() throws IOException {
        // The client port, the log file and its successor. A member also has two ports and up to two connections with
        // each other member.
        int members = options.ensembleConfig()
                .map(ensemble -> ensemble.members().size())
                .orElse(0);
        eventLoop.descriptors().requireRoomForClient(3 + 2 * members);
    }

    /** Binds the ports for other members, starts the state machine, and then lets the clients in. */
    private void bindPorts() throws IOException {
        Endpoint plain = OptionMapper.clientEndpoint(options);
        Endpoint secure = OptionMapper.secureEndpoint(options);
        OwnHostName.await(plain);
        OwnHostName.await(secure);
        if (options.ensembleConfig().isPresent()) {
            PeerNetwork network = buildPeerNetwork(options.ensembleConfig().get());
            bindPeerPorts(network);
            driver.attach(network);
            peers = network;
        }
        try {
            hooks.onStart(eventLoop.executor());
            eventLoop.await(Executors.callable(this::startCore));
            if (options.hasPlainPort()) {
                awaitBound(acceptor.bind(plain));
            }
            if (secure != null) {
                awaitBound(acceptor.bindSecure(secure));
            }
        } catch (IOException | RuntimeException | Error e) {
            eventLoop.await(Executors.callable(this::closePorts));
            throw e;
        }
    }

    private PeerNetwork buildPeerNetwork(EnsembleConfig ensemble) {
        DynamicConfigWriter configWriter =
                new DynamicConfigWriter(OptionMapper.configFiles(options), options.serverId(), ensemble);
        AddressChangeHandler addressChangeHandler = new AddressChangeHandler(options, eventLoop, acceptor, ensemble);
        PeerSettings settings = OptionMapper.peers(options, ensemble);
        PeerNetwork network = new PeerNetwork(
                eventLoop,
                settings,
                storage,
                storage::snapshotBytesPending,
                driver::input,
                configWriter.andThen(addressChangeHandler));
        addressChangeHandler.attach(network);
        PeerSecurity.Tls tls = settings.security().tls();
        if (tls != null) {
            certificates.add(tls.accepting());
            certificates.add(tls.connecting());
        }
        return network;
    }

    private void bindPeerPorts(PeerNetwork network) throws IOException {
        List<Endpoint> quorum = OptionMapper.quorumEndpoints(options, ownEntry());
        OwnHostName.awaitAny(quorum);
        String unreachable = OwnHostName.loopbackProblem(options);
        if (unreachable != null) {
            LOG.warn(unreachable);
        }
        int attempts = options.get(OptionTable.ELECTION_PORT_BIND_RETRY);
        for (int attempt = 1; ; attempt++) {
            try {
                awaitBound(network.bind(OptionMapper.electionEndpoints(options, ownEntry()), quorum));
                return;
            } catch (IOException e) {
                if (attempts != 0 && attempt >= attempts) {
                    throw new IOException(
                            e.getMessage() + ". This server has the ID " + options.serverId()
                                    + ", so it uses the entry server." + options.serverId()
                                    + ". If that entry belongs to another server, correct the myid file.",
                            e);
                }
                LOG.warn("cannot bind the ports for other members attempt={} cause={}", attempt, e.getMessage());
                LockSupport.parkNanos(BIND_RETRY_NANOS);
            }
        }
    }

    private EnsembleMember ownEntry() {
        return options.ensembleConfig().orElseThrow().member(options.serverId());
    }

    private static void awaitBound(CompletableFuture<?> port) throws IOException {
        try {
            port.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    /** Must be called on the event loop. */
    private void startCore() {
        eventLoop.pollWhile(driver::expectsSync);
        if (options.purgeInterval().isEmpty()) {
            storage.keepFree(OptionMapper.reserve(options));
        }
        driver.start();
        if (peers != null) {
            peers.start();
            peers.listenForObservers(OptionMapper.observerEndpoints(options, ownEntry()));
        }
    }

    private void startMonitoring() {
        info.serving(acceptor);
        eventLoop.executor().execute(() -> driver.sampleRegularly(info::sample));
        certificates.start();
        if (http != null) {
            http.serve(commands, eventLoop.executor());
        }
    }

    private void announce(RecoveredState recovered) {
        LOG.info(
                "listening address={} dataDir={} zxid=0x{} znodes={} startMillis={}",
                addresses(),
                options.dataDir().toAbsolutePath(),
                Long.toHexString(recovered.lastZxid()),
                recovered.tree().nodeCount(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - createdNanos));
        audit(AuditLog::started);
        if (options.ensembleConfig().isEmpty()) {
            eventLoop.await(Executors.callable(
                    () -> driver.report(events -> events.serving(ServerMode.STANDALONE, -1, recovered.lastZxid()))));
        }
    }

    private void abort() {
        audit(AuditLog::startFailed);
        hooks.onEnd();
        if (http != null) {
            http.close();
        }
        // The event loop stops first, so that nothing is submitted to a storage that is closing.
        eventLoop.close();
        if (storage != null) {
            storage.close();
        }
    }

    /** Closes client connections immediately, so that the clients reconnect to another server. */
    private void halted(Halt halt) {
        if (acceptor != null) {
            acceptor.close();
        }
        ended.fail(halt.reason());
    }

    /** Must be called on the event loop. */
    void closePorts() {
        acceptor.close();
        if (peers != null) {
            peers.close();
        }
    }

    void audit(Consumer<AuditLog> event) {
        if (options.get(OptionTable.AUDIT)) {
            event.accept(OptionMapper.auditLog(options));
        }
    }

    /** Returns the addresses for clients, for the log. */
    String addresses() {
        String plain = options.hasPlainPort() ? format(acceptor.address()) : "none";
        InetSocketAddress secure = acceptor.secureAddress();
        return secure.getPort() == 0 ? plain : plain + " secureAddress=" + format(secure);
    }

    private static String format(InetSocketAddress address) {
        return (address.getAddress().isAnyLocalAddress() ? "*" : address.getHostString()) + ":" + address.getPort();
    }
}
