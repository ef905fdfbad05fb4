package dev.baton.server.start;

import dev.baton.server.auth.AuthPolicy;
import dev.baton.server.driver.AuditLog;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.Address;
import dev.baton.server.file.ConfigFiles;
import dev.baton.server.file.DiskReserve;
import dev.baton.server.file.FileStorageOptions;
import dev.baton.server.file.SessionSecret;
import dev.baton.server.net.Endpoint;
import dev.baton.server.net.client.ClientLimits;
import dev.baton.server.net.client.ClientSecurity;
import dev.baton.server.net.client.CredentialCheck;
import dev.baton.server.net.http.AdminHttpServer;
import dev.baton.server.net.peer.PeerSettings;
import dev.baton.server.net.tls.TlsMaterial;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.statemachine.MemoryBudget;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.server.statemachine.ReaperPolicy;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.ServerLimits;
import dev.baton.server.statemachine.SessionPolicy;
import dev.baton.server.statemachine.SnapshotPolicy;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.election.ElectionSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts the options into the settings of each part of the server. */
public final class OptionMapper {
    private static final Logger LOG = LoggerFactory.getLogger(OptionMapper.class);
    private static final long KIB = 1024;

    // Room for transactions that are larger than any request, such as closing a session with many ephemeral znodes.
    private static final int PACKET_BYTES = 64 << 20;

    private static final SecureRandom RANDOM = new SecureRandom();

    private OptionMapper() {}

    /**
     * Checks that the option values are consistent with each other.
     *
     * @throws InvalidOptionException if they are not; the message names the options and their values
     */
    public static void check(ServerOptions options) {
        long min = options.sessionTimeoutMin().toMillis();
        long max = options.sessionTimeoutMax().toMillis();
        if (min > max) {
            throw new InvalidOptionException(
                    "Options minSessionTimeout and maxSessionTimeout: the shortest session timeout (" + min
                            + " ms) is greater than the longest (" + max
                            + " ms). Their defaults are 2 and 20 times tickTime (" + options.get(OptionTable.TICK_TIME)
                            + " ms).");
        }
        if (!options.get(OptionTable.MULTI_ADDRESS)
                && options.ensembleConfig()
                        .filter(EnsembleConfig::hasSeveralAddresses)
                        .isPresent()) {
            throw new InvalidOptionException("Option multiAddress.enabled: a server entry has several addresses."
                    + " Set multiAddress.enabled=true on all members, or give each member one address.");
        }
        ChartMembership.checkOptions(options);
        ClientTls.check(options);
        ClientSasl.check(options);
        PeerSecurityMapper.check(options);
    }

    public static FileStorageOptions storage(ServerOptions options) {
        return new FileStorageOptions(
                options.dataDir(),
                options.dataLogDir(),
                options.get(OptionTable.FORCE_SYNC),
                options.get(OptionTable.PRE_ALLOC_SIZE) * KIB,
                options.get(OptionTable.SNAPSHOT_COMPRESSION).equals("gz"),
                options.get(OptionTable.SNAPSHOT_TRUST_EMPTY),
                options.get(OptionTable.DB_AUTOCREATE),
                options.get(OptionTable.SLOW_SYNC),
                RANDOM.nextLong(),
                hasOtherVoters(options) ? options.serverId() : FileStorageOptions.STANDALONE);
    }

    private static SnapshotPolicy snapshots(ServerOptions options) {
        return new SnapshotPolicy(
                options.get(OptionTable.SNAP_COUNT),
                options.get(OptionTable.SNAP_SIZE_LIMIT) * KIB,
                options.get(OptionTable.PURGE_RETAIN_COUNT),
                options.purgeInterval().orElse(Duration.ZERO).toMillis());
    }

    /** Returns the space that the storage keeps free, for a server without a purge interval. */
    public static DiskReserve reserve(ServerOptions options) {
        SnapshotPolicy policy = snapshots(options);
        long logBytes = policy.treeCostMin();
        if (policy.logBytes() > 0) {
            logBytes = Math.min(logBytes, policy.logBytes());
        }
        if (policy.txnCount() > 0) {
            logBytes = Math.min(logBytes, (long) policy.txnCount() * options.get(OptionTable.FRAME_BYTES_MAX));
        }
        return new DiskReserve(policy.retainCount(), logBytes);
    }

    private static boolean hasOtherVoters(ServerOptions options) {
        return options.ensembleConfig().stream()
                .flatMap(ensemble -> ensemble.voters().stream())
                .anyMatch(voter -> voter != options.serverId());
    }

    /**
     * Returns the configuration of the state machine.
     *
     * @param awaitsData whether this member must get its data from the others. It then never starts an empty ensemble,
     *     even if no other member has data
     */
    public static ServerConfig node(
            ServerOptions options, SessionPasswords passwords, AuthPolicy auth, boolean awaitsData) {
        ServerConfig alone = alone(options, passwords, auth);
        EnsembleConfig ensemble = options.ensembleConfig().orElse(null);
        if (ensemble == null) {
            return alone;
        }
        ZabConfig member = member(options, ensemble);
        if (awaitsData) {
            member = member.withElection(member.election().withEmptyStart(ElectionSettings.EmptyStart.NEVER));
        }
        if (options.get(OptionTable.FORCE_MEMBERS)) {
            return alone.withEnsemble(member.withReconfiguration(
                    new ZabConfig.Reconfiguration(null, ZabConfig.Reconfiguration.Source.FILES_FORCED)));
        }
        return alone.withEnsemble(member);
    }

    private static ServerConfig alone(ServerOptions options, SessionPasswords passwords, AuthPolicy auth) {
        return ServerConfig.standalone(passwords)
                .withSessions(new SessionPolicy(
                        options.get(OptionTable.TICK_TIME),
                        (int) options.sessionTimeoutMin().toMillis(),
                        (int) options.sessionTimeoutMax().toMillis(),
                        localSessions(options)))
                .withAuth(auth)
                .withLimits(limitsOfNode(options))
                .withReaper(new ReaperPolicy(
                        options.get(OptionTable.CONTAINER_CHECK_INTERVAL),
                        options.get(OptionTable.CONTAINER_MAX_PER_MINUTE),
                        options.get(OptionTable.CONTAINER_MAX_NEVER_USED)))
                .withSnapshots(snapshots(options))
                .withFeatures(new ServerConfig.Features(
                        options.get(OptionTable.EXTENDED_TYPES),
                        options.get(OptionTable.ENFORCE_QUOTA),
                        options.get(OptionTable.RECONFIG_ENABLED),
                        options.get(OptionTable.READ_ONLY_MODE),
                        options.get(OptionTable.STANDALONE_ENABLED) ? 2 : 1,
                        options.get(OptionTable.LEADER_SERVES),
                        options.get(OptionTable.MULTI_ADDRESS),
                        options.get(OptionTable.PROTECT_ROOT)))
                .withSeed(RANDOM.nextLong());
    }

    /** Returns how the server treats local sessions. A standalone server has none. */
    private static SessionPolicy.Local localSessions(ServerOptions options) {
        if (options.ensembleConfig().isEmpty() || !options.get(OptionTable.LOCAL_SESSIONS)) {
            return SessionPolicy.Local.NONE;
        }
        return options.get(OptionTable.LOCAL_SESSIONS_UPGRADING)
                ? SessionPolicy.Local.UPGRADED
                : SessionPolicy.Local.FIXED;
    }

    private static ServerLimits limitsOfNode(ServerOptions options) {
        return ServerLimits.of(
                memory(options),
                options.get(OptionTable.FRAME_BYTES_MAX),
                options.get(OptionTable.GLOBAL_OUTSTANDING_LIMIT));
    }

    private static MemoryBudget memory(ServerOptions options) {
        return MemoryBudget.of(Runtime.getRuntime().maxMemory())
                .withTreePercent(options.get(OptionTable.TREE_HEAP_PERCENT));
    }

    /**
     * Returns the ZAB settings. If a session secret is configured, all members must be Baton servers, so a faster
     * election is enabled.
     */
    static ZabConfig member(ServerOptions options, EnsembleConfig ensemble) {
        ZabConfig config = ZabConfig.of(
                        options.serverId(),
                        ensemble,
                        TimeUnit.MILLISECONDS.toNanos(options.get(OptionTable.TICK_TIME)),
                        options.get(OptionTable.INIT_LIMIT),
                        options.get(OptionTable.SYNC_LIMIT))
                .withLeaderTimeoutNanos(TimeUnit.MILLISECONDS.toNanos(options.get(OptionTable.LEADER_TIMEOUT)))
                .withObserverMasterPort(options.get(OptionTable.OBSERVER_MASTER_PORT))
                .withJoinsUnlisted(options.get(OptionTable.JOIN_UNLISTED));
        config = config.withWindow(config.window().withBytesMax(memory(options).max(Share.RECENT_ENTRIES)));
        if (ChartMembership.applies(options)) {
            config = config.withElection(config.election().withEmptyStart(ElectionSettings.EmptyStart.ALL_VOTERS));
        }
        return config;
    }

    /**
     * Returns the settings of the transport between members.
     *
     * @throws InvalidOptionException if the server cannot use a file that they need
     */
    public static PeerSettings peers(ServerOptions options, EnsembleConfig ensemble) {
        int limit = options.get(OptionTable.CONNECT_TO_LEADER_LIMIT);
        long connectMillis =
                (long) options.get(OptionTable.TICK_TIME) * (limit == 0 ? options.get(OptionTable.INIT_LIMIT) : limit);
        return new PeerSettings(
                options.serverId(),
                ensemble.members(),
                options.get(OptionTable.CONNECT_TIMEOUT),
                (int) Math.min(connectMillis, Integer.MAX_VALUE),
                options.get(OptionTable.HANDSHAKE_TIMEOUT),
                options.get(OptionTable.TICK_TIME) / 2,
                packetBytesMax(limitsOfNode(options), options.get(OptionTable.FRAME_BYTES_MAX)),
                true,
                options.get(OptionTable.TCP_KEEP_ALIVE),
                PeerSecurityMapper.security(options, LOG::warn));
    }

    /**
     * Returns the size of the largest packet that this member accepts from another. This is far more than a leader
     * proposes: the history can contain a larger transaction from an earlier version, and a member that refused it
     * could never rejoin. A member that is catching up has no clients, so the packet takes the place of a reply.
     */
    static int packetBytesMax(ServerLimits limits, int requestBytesMax) {
        return (int) Math.max(Math.max(PACKET_BYTES, 3L * requestBytesMax), limits.replyBytesMax());
    }

    /** Returns the four-letter words that the server answers. Like Apache ZooKeeper, it adds some to the whitelist. */
    public static List<String> fourLetterWords(ServerOptions options) {
        List<String> words = new ArrayList<>(options.get(OptionTable.FOUR_LETTER_WORDS));
        // Always allow srvr, since status checks depend on it.
        words.add("srvr");
        if (options.get(OptionTable.READ_ONLY_MODE)) {
            // A read-only client sends isro to find a server that accepts writes again.
            words.add("isro");
        }
        return words;
    }

    /** Returns the files in which the server stores reconfigurations. */
    public static ConfigFiles configFiles(ServerOptions options) {
        return new ConfigFiles(options.configFile().orElse(null), options.dataDir());
    }

    /** Returns the endpoints on which this server accepts election connections. */
    public static List<Endpoint> electionEndpoints(ServerOptions options, EnsembleMember self) {
        return peerEndpoints(options, self, Address::electionPort);
    }

    /** Returns the endpoints on which this server accepts learners. */
    public static List<Endpoint> quorumEndpoints(ServerOptions options, EnsembleMember self) {
        return peerEndpoints(options, self, Address::quorumPort);
    }

    /**
     * Returns the endpoints on which this server accepts observers while it is a follower. Only a voter with
     * {@code observerMasterPort} has any.
     */
    public static List<Endpoint> observerEndpoints(ServerOptions options, EnsembleMember self) {
        int port = options.get(OptionTable.OBSERVER_MASTER_PORT);
        return port == 0 || !self.voter() ? List.of() : peerEndpoints(options, self, address -> port);
    }

    /** Returns an endpoint for each address in the server entry, or for the wildcard address. */
    private static List<Endpoint> peerEndpoints(
            ServerOptions options, EnsembleMember self, ToIntFunction<Address> port) {
        boolean everywhere = options.get(OptionTable.QUORUM_LISTEN_ON_ALL_IPS);
        return self.addresses().stream()
                .map(address -> new Endpoint(everywhere ? "" : address.host(), port.applyAsInt(address)))
                .distinct()
                .toList();
    }

    /** Returns how this server derives session passwords. All members of an ensemble must use the same method. */
    public static SessionPasswords passwords(ServerOptions options) throws IOException {
        String secret = options.get(OptionTable.SESSION_SECRET);
        if (!secret.isEmpty()) {
            return SessionPasswords.keyed(secret.getBytes(StandardCharsets.UTF_8));
        }
        return options.ensembleConfig().isPresent()
                ? SessionPasswords.apacheCompatible()
                : SessionPasswords.keyed(SessionSecret.readOrCreate(options.dataDir()));
    }

    public static ClientLimits limits(ServerOptions options) {
        return new ClientLimits(
                options.get(OptionTable.FRAME_BYTES_MAX),
                options.get(OptionTable.MAX_CLIENT_CNXNS),
                options.get(OptionTable.MAX_CNXNS),
                options.get(OptionTable.HANDSHAKE_TIMEOUT),
                options.get(OptionTable.LISTEN_BACKLOG),
                memory(options).max(Share.LARGE_REQUESTS));
    }

    /**
     * Returns the settings for TLS, SASL and the authentication providers.
     *
     * @throws InvalidOptionException if the server cannot use a file that they need
     */
    public static ClientSecurity security(ServerOptions options) {
        TlsMaterial material = ClientTls.material(options, LOG::warn);
        ClientSecurity.Tls tls = material == null
                ? null
                : new ClientSecurity.Tls(
                        material,
                        options.get(SecurityOptions.PORT_UNIFICATION),
                        options.get(SecurityOptions.HANDSHAKES_MAX),
                        options.get(SecurityOptions.TLS.detectionTimeout),
                        ClientTls.identityRule(options));
        Map<String, CredentialCheck> providers = ClientAuth.providers(options, LOG::warn);
        ClientAuth.checkRequired(options, providers.keySet());
        return new ClientSecurity(tls, ClientSasl.mechanism(options, LOG::warn), providers);
    }

    /**
     * Returns the settings of the admin HTTP server, or null if the server needs none. An embedded server has HTTP only
     * if its application asks for it, because the default port often belongs to the application.
     */
    public static AdminHttpServer.@Nullable Settings http(ServerOptions options) {
        boolean wanted = options.configFile().isPresent() || options.isSet(AdminOptions.ENABLED);
        // Listen on all addresses by default, because probes written for Apache ZooKeeper connect to the address of the
        // pod or machine. Commands are then still accepted only on a loopback address.
        boolean remoteProbes = options.configFile().isPresent() && !options.isSet(AdminOptions.HOST);
        Endpoint commands = wanted && options.get(AdminOptions.ENABLED)
                ? new Endpoint(remoteProbes ? "" : options.get(AdminOptions.HOST), options.get(AdminOptions.PORT))
                : null;
        Endpoint metrics = options.get(AdminOptions.METRICS_PROVIDER).contains("Prometheus")
                ? new Endpoint(options.get(AdminOptions.METRICS_HOST), options.get(AdminOptions.METRICS_PORT))
                : null;
        return commands == null && metrics == null
                ? null
                : new AdminHttpServer.Settings(
                        commands,
                        remoteProbes,
                        options.get(AdminOptions.COMMAND_PATH),
                        metrics,
                        commands == null ? null : AdminTls.settings(options),
                        hostNames(options));
    }

    /** Returns the host names that the admin HTTP server accepts in URLs. */
    private static Set<String> hostNames(ServerOptions options) {
        Stream<String> members = options.ensembleConfig().stream()
                .flatMap(ensemble -> ensemble.members().values().stream())
                .flatMap(member -> member.hosts().stream());
        return Stream.concat(members, options.get(AdminOptions.ALLOWED_HOSTS).stream())
                .map(host -> host.toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    public static AuditLog auditLog(ServerOptions options) {
        return new AuditLog(options.get(OptionTable.AUDIT_FORMAT).equals("json"));
    }

    /** Returns the endpoint on which the server accepts plaintext clients. */
    public static Endpoint clientEndpoint(ServerOptions options) {
        return new Endpoint(options.clientHost(), options.clientPort());
    }

    /** Returns the endpoint on which the server accepts TLS clients, or null if there is no separate port for them. */
    public static @Nullable Endpoint secureEndpoint(ServerOptions options) {
        int port = options.secureClientPort();
        return port == SecurityOptions.NO_PORT ? null : new Endpoint(options.secureClientHost(), port);
    }
}
