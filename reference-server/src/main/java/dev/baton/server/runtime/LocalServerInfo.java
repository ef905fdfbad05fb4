package dev.baton.server.runtime;

import dev.baton.server.admin.ConnectionTotals;
import dev.baton.server.admin.EventRecorder;
import dev.baton.server.admin.FileFacts;
import dev.baton.server.admin.LeaderMoves;
import dev.baton.server.admin.LogLevels;
import dev.baton.server.admin.MemberRelay;
import dev.baton.server.admin.ServerInfo;
import dev.baton.server.admin.SessionEnds;
import dev.baton.server.admin.Snapshots;
import dev.baton.server.admin.StoredData;
import dev.baton.server.admin.contract.Settings.Setting;
import dev.baton.server.admin.contract.Settings.Source;
import dev.baton.server.driver.ServerDriver;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.FileStorage;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.net.DirectMemory;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.client.ClientAcceptor;
import dev.baton.server.net.http.AdminHttpServer;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOption;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.ClientTls;
import dev.baton.server.statemachine.Server;
import dev.baton.server.stats.Summary;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.StartTimes;
import dev.baton.server.zab.wire.SideMessage;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Provides admin commands with information about this server's configuration and files. */
public final class LocalServerInfo implements ServerInfo {
    /**
     * The release of Apache ZooKeeper whose protocol and output formats this server follows. Monitoring tools read this
     * version.
     */
    private static final String COMPATIBLE_WITH = "3.9.6";

    private final ServerOptions options;
    private final FileStorage storage;
    private final ServerDriver driver;
    private final FileFactsReader files;
    private final LogLevels logLevels;
    private final @Nullable AdminHttpServer http;
    private final EventRecorder events = new EventRecorder();
    private final LeaderMoves leaderMoves = new LeaderMoves();
    private final SessionEnds sessionEnds = new SessionEnds();
    private final MemberRelay relay;
    private final Snapshots snapshots;
    private final StoredData storedData;
    private volatile @Nullable ClientAcceptor acceptor;

    /** @param http the admin HTTP server, or null if there is none */
    public LocalServerInfo(
            ServerOptions options,
            FileStorage storage,
            ServerDriver driver,
            ServerEventLoop eventLoop,
            CertificateMonitor certificates,
            @Nullable AdminHttpServer http) {
        this.options = options;
        this.storage = storage;
        this.driver = driver;
        this.files = new FileFactsReader(storage, certificates, eventLoop.workerThreads("baton-files"));
        this.logLevels = new LogLevels(eventLoop.executor());
        this.http = http;
        driver.listen(events);
        driver.listen(leaderMoves);
        driver.listen(sessionEnds);
        this.relay = new MemberRelay(options.serverId(), driver.view(), driver::input, eventLoop.executor());
        driver.listen(relay);
        this.snapshots = new Snapshots(
                new Snapshots.Settings(
                        options.get(AdminOptions.SNAPSHOT_ENABLED),
                        options.get(AdminOptions.RESTORE_ENABLED),
                        options.get(AdminOptions.RATE_INTERVAL)),
                new SnapshotStore(storage),
                eventLoop.executor());
        driver.listen(snapshots);
        this.storedData = new StoredData(
                options.dataDir(),
                options.dataLogDir(),
                options.get(AdminOptions.BACKUP_DIR),
                eventLoop.executor(),
                eventLoop.workerThreads("baton-history"));
    }

    /** Gives the snapshot commands access to the file storage. */
    private record SnapshotStore(FileStorage storage) implements Snapshots.Store {
        @Override
        public Path fileOf(long zxid) {
            return storage.snapshotFile(zxid);
        }

        @Override
        public SnapshotReceiver receive(long zxid, Consumer<OptionalLong> checked) {
            return storage.receiveFile(zxid, checked);
        }

        @Override
        public long pendingBytes() {
            return storage.snapshotBytesPending();
        }
    }

    /** Sets the client acceptor once it has bound its port. */
    public void serving(ClientAcceptor clients) {
        acceptor = clients;
    }

    /** Takes a sample, for which it supplies what the state machine cannot measure. */
    public void sample(Server server) {
        ClientAcceptor clients = acceptor;
        if (clients != null) {
            clients.measureLimits(server);
        }
        Runtime runtime = Runtime.getRuntime();
        server.sample(
                logSyncTimes().count() == 0 ? SideMessage.Sample.NONE : storage.logSyncP99Micros(),
                new SideMessage.Resources(
                        runtime.totalMemory() - runtime.freeMemory(), runtime.maxMemory(), storage.freeBytes()));
    }

    private int clientPort() {
        if (!options.hasPlainPort()) {
            return SecurityOptions.NO_PORT;
        }
        ClientAcceptor clients = acceptor;
        return clients == null ? options.clientPort() : clients.port(/* secure= */ false);
    }

    private int secureClientPort() {
        ClientAcceptor clients = acceptor;
        return clients == null ? options.secureClientPort() : clients.port(/* secure= */ true);
    }

    /** Returns the version of this build, or "dev" if the classes do not come from a jar. */
    static String ownVersion() {
        String version = LocalServerInfo.class.getPackage().getImplementationVersion();
        return version == null ? "dev" : version;
    }

    @Override
    public String version() {
        return COMPATIBLE_WITH + "-baton-" + ownVersion() + ", built on " + BuildDate.text();
    }

    @Override
    public long serverId() {
        return options.serverId();
    }

    @Override
    public String clientAddress() {
        String host = options.clientHost();
        return clientPort() < 0 ? "" : (host.isEmpty() ? "0.0.0.0" : host) + ":" + clientPort();
    }

    @Override
    public String fileConfiguration() {
        return options.ensembleConfig().map(EnsembleConfig::text).orElse("");
    }

    @Override
    public @Nullable String initialConfiguration() {
        return options.get(OptionTable.RECONFIG_ENABLED)
                ? options.ensembleConfig().map(EnsembleConfig::text).orElse(null)
                : null;
    }

    @Override
    public Map<String, Object> configuration(FileFacts facts) {
        Map<String, Object> conf = new LinkedHashMap<>();
        conf.put("clientPort", clientPort());
        conf.put("secureClientPort", secureClientPort());
        conf.put("dataDir", storage.snapshotDir());
        conf.put("dataDirSize", facts.snapshotDirBytes());
        conf.put("dataLogDir", storage.logDir());
        conf.put("dataLogSize", facts.logDirBytes());
        conf.put("tickTime", options.get(OptionTable.TICK_TIME));
        conf.put("maxClientCnxns", options.get(OptionTable.MAX_CLIENT_CNXNS));
        conf.put("minSessionTimeout", (int) options.sessionTimeoutMin().toMillis());
        conf.put("maxSessionTimeout", (int) options.sessionTimeoutMax().toMillis());
        conf.put("clientPortListenBacklog", options.get(OptionTable.LISTEN_BACKLOG));
        conf.put("serverId", options.serverId());
        options.ensembleConfig().ifPresent(ensemble -> addMembers(conf, ensemble));
        return conf;
    }

    private void addMembers(Map<String, Object> conf, EnsembleConfig ensemble) {
        EnsembleMember self = ensemble.member(options.serverId());
        conf.put("initLimit", options.get(OptionTable.INIT_LIMIT));
        conf.put("syncLimit", options.get(OptionTable.SYNC_LIMIT));
        conf.put("electionAlg", options.get(OptionTable.ELECTION_ALG));
        conf.put("electionPort", self.electionPort());
        conf.put("quorumPort", self.quorumPort());
        conf.put("peerType", self.voter() ? 0 : 1);
        for (EnsembleMember member : ensemble.members().values()) {
            conf.put("server." + member.serverId(), member.text());
        }
        conf.put("version", Long.toHexString(ensemble.version()));
    }

    @Override
    public boolean requiresClientCertificates() {
        return ClientTls.requiresCertificates(options, clientPort() != SecurityOptions.NO_PORT);
    }

    @Override
    public List<Setting> settings() {
        ServerOptions inForce = options.ensembleConfig()
                .map(ensemble -> options.withClientAddressOf(ensemble.member(options.serverId())))
                .orElse(options);
        // These options can have a placeholder, such as -1 for a number of ticks or 0 for any free port.
        Map<ServerOption<?>, Object> resolved = Map.of(
                OptionTable.MIN_SESSION_TIMEOUT, options.sessionTimeoutMin().toMillis(),
                OptionTable.MAX_SESSION_TIMEOUT, options.sessionTimeoutMax().toMillis(),
                OptionTable.DATA_LOG_DIR, options.dataLogDir(),
                OptionTable.CLIENT_PORT, clientPort(),
                SecurityOptions.SECURE_CLIENT_PORT, secureClientPort());
        return OptionTable.rows().stream()
                .map(option -> setting(inForce, option, resolved.get(option)))
                .toList();
    }

    /** Describes an option. Its formatted values contain no secrets. */
    private static <T> Setting setting(ServerOptions all, ServerOption<T> option, @Nullable Object resolved) {
        String value = resolved == null ? option.format(all.get(option)) : resolved.toString();
        String defaultValue = option.format(option.defaultValue());
        Source source = all.isSet(option) ? Source.CONFIGURATION : Source.DEFAULT;
        return new Setting(option.key(), value, defaultValue, source, option.description());
    }

    @Override
    public ConnectionTotals connectionTotals() {
        ClientAcceptor clients = acceptor;
        return clients == null ? ConnectionTotals.NONE : clients.totals();
    }

    @Override
    public long directMemoryBytes() {
        return DirectMemory.usedBytes();
    }

    @Override
    public Summary logSyncTimes() {
        return storage.logSyncTimes();
    }

    @Override
    public StartTimes startTimes() {
        return storage.startTimes();
    }

    @Override
    public Summary pauseTimes() {
        return http == null ? Summary.NONE : http.pauses();
    }

    @Override
    public EventRecorder events() {
        return events;
    }

    @Override
    public LeaderMoves leaderMoves() {
        return leaderMoves;
    }

    @Override
    public MemberRelay relay() {
        return relay;
    }

    @Override
    public SessionEnds sessionEnds() {
        return sessionEnds;
    }

    @Override
    public Snapshots snapshots() {
        return snapshots;
    }

    @Override
    public StoredData storedData() {
        return storedData;
    }

    @Override
    public LogLevels logLevels() {
        return logLevels;
    }

    @Override
    public CompletableFuture<FileFacts> readFiles() {
        return files.read();
    }

    @Override
    public int shedConnections(int percentage) {
        ClientAcceptor clients = acceptor;
        return clients == null ? 0 : clients.shed(percentage);
    }

    @Override
    public void submit(Consumer<Server> input) {
        driver.input(input);
    }

    @Override
    public void report(Consumer<ServerEvents> event) {
        driver.report(event);
    }

    @Override
    public void resetLogSyncTimes() {
        storage.resetLogSyncTimes();
    }
}
