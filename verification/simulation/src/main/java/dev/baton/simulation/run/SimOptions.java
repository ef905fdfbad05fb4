package dev.baton.simulation.run;

import dev.baton.client.session.Chroot;
import dev.baton.client.session.HostPort;
import dev.baton.client.session.SessionConfig;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.ServerLimits;
import dev.baton.server.statemachine.SessionPolicy;
import dev.baton.server.statemachine.SnapshotPolicy;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.election.ElectionSettings;
import dev.baton.server.zab.log.Zxid;
import dev.baton.simulation.client.Recipe;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.operator.MemberPlan;
import dev.baton.simulation.process.ApacheLeaderPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a run, drawn from its seed: the ensemble's size, quorum type and observers, and its clients. Some
 * members support none of Baton's protocol extensions. Some runs have small windows, so that every kind of learner
 * synchronization occurs, and others have short epochs that run out of zxids. Times are multiples of the tick, which is
 * at most two seconds (Apache ZooKeeper's default), so runs with the same number of ticks differ in length.
 *
 * @param ensembleConfig the members of the ensemble
 * @param nodes the settings of each member
 * @param tickMillis unit of all times
 * @param safetyTicks how long faults occur
 * @param networkDelayMax longest network delay without faults, in nanoseconds
 * @param diskLatencyMax longest latency of a healthy disk, in nanoseconds
 * @param sessionMillis session timeout that clients request
 * @param workers number of client programs that read and write
 * @param lockers number of client programs that take a lock
 * @param recipes the recipes that further client programs use
 * @param players number of client programs for each of these recipes
 * @param paceNanos mean time that a simulated client waits between operations
 * @param fastClocks whether clocks may run fast, so that leases cannot be relied on
 * @param changes how an operator changes the members during the run, or null if they stay the same
 */
public record SimOptions(
        EnsembleConfig ensembleConfig,
        List<ServerConfig> nodes,
        long tickMillis,
        int safetyTicks,
        long networkDelayMax,
        long diskLatencyMax,
        int sessionMillis,
        int workers,
        int lockers,
        List<Recipe> recipes,
        int players,
        long paceNanos,
        boolean fastClocks,
        @Nullable MemberPlan changes) {
    /** The network address of the first client. */
    public static final int CLIENT_BASE = 100;

    private static final int INIT_LIMIT = 10;
    static final int SYNC_LIMIT = 5;

    /** Replaces {@link #INIT_LIMIT} in liveness mode, so that a member that waits for it never continues. */
    private static final int ENDLESS_INIT_LIMIT = 30_000;

    /**
     * The target for the mean length of an epoch, in session timeouts. With three, sessions can still expire in an
     * epoch of half the mean length.
     */
    private static final int EPOCH_SESSIONS = 3;

    private static final int FRAME_BYTES_MAX = 0xFFFFF;

    /**
     * The soft limit for a client's unsent bytes. It must exceed 256 KiB, because the server's channels report drained
     * output only if more than that was queued.
     */
    private static final int OUTBOUND_BYTES_SOFT = 300_000;

    /** One in this many runs includes membership changes. */
    private static final int CHANGES_ONE_IN = 6;

    /** In liveness mode, only one in this many of the other runs keeps its members. */
    private static final int LIVENESS_UNCHANGED_ONE_IN = 3;

    /** In one out of this many of the remaining runs, most members use Apache ZooKeeper's protocol. */
    private static final int PLAIN_MEMBERS_ONE_IN = 8;

    /** Sessions start as local sessions in one out of this many runs. */
    private static final int LOCAL_SESSIONS_ONE_IN = 6;

    /** In one out of this many runs, two observers use followers as observer masters. */
    private static final int OBSERVER_MASTERS_ONE_IN = 8;

    /** Replaces {@link #OBSERVER_MASTERS_ONE_IN} in Apache mode. */
    private static final int APACHE_OBSERVER_MASTERS_ONE_IN = 4;

    /** In one out of this many runs in Apache mode, about half of the members behave like Baton. */
    private static final int MIXED_ONE_IN = 4;

    /** The tick of Apache ZooKeeper's sample configuration. */
    private static final int ROUTINE_TICK_MILLIS = 2_000;

    private static final int DEFAULT_SESSION_MILLIS = 20_000;

    /** Returns the options for this seed in {@link Mode#BATON}. */
    public static SimOptions draw(long seed) {
        return draw(seed, Mode.BATON);
    }

    /** Returns the options for this seed. */
    public static SimOptions draw(long seed, Mode mode) {
        SimOptions options = mode.isRoutine() ? drawRoutine(seed) : drawEnsemble(seed, mode);
        if (mode == Mode.LIVENESS) {
            return options.withNodes(SimOptions::forLiveness);
        }
        if (mode == Mode.ROUTINE) {
            // Only Baton's protocol replaces a silent leader in time.
            return options.withNodes(SimOptions::withBatonProtocol);
        }
        if (!mode.emulatesApache()) {
            return options;
        }
        SeededRandom random = new SeededRandom(SeededRandom.mix(seed + 46));
        boolean mixed = random.oneIn(MIXED_ONE_IN);
        return options.withNodes(SimOptions::withoutLeaderTimeout)
                .withNodes(node -> mixed && random.oneIn(2)
                        ? node
                        : node.withEnsemble(
                                Objects.requireNonNull(node.ensemble()).withLeaderPolicy(ApacheLeaderPolicy.INSTANCE)));
    }

    /**
     * Draws a healthy ensemble that survives the loss of any member, with the default timeouts.
     * There are no local sessions, since they end with their connection.
     */
    private static SimOptions drawRoutine(long seed) {
        SeededRandom random = new SeededRandom(SeededRandom.mix(seed));
        int voters = random.of(List.of(3, 3, 3, 5));
        int observers = random.oneIn(4) ? 1 : 0;
        EnsembleConfig ensembleConfig = MemberPlan.ensembleConfig(voters, observers);
        long tickNanos = ROUTINE_TICK_MILLIS * SimContext.MILLI;
        return new SimOptions(
                        ensembleConfig,
                        nodes(random, ensembleConfig, voters + observers, ROUTINE_TICK_MILLIS),
                        ROUTINE_TICK_MILLIS,
                        random.between(40, 70),
                        tickNanos / random.of(List.of(200, 400)),
                        tickNanos / random.of(List.of(100, 200)),
                        DEFAULT_SESSION_MILLIS,
                        1,
                        0,
                        recipes(random),
                        random.between(2, 3),
                        tickNanos * random.between(1, 3) / 4,
                        false,
                        null)
                .withNodes(node -> node.withEnsemble(Objects.requireNonNull(node.ensemble())
                        .withElection(ElectionSettings.DEFAULTS)
                        .withCounterMax(Zxid.COUNTER_MAX - 1)));
    }

    private static SimOptions drawEnsemble(long seed, Mode mode) {
        boolean observerMasters = new SeededRandom(SeededRandom.mix(seed + 45))
                .oneIn(mode == Mode.APACHE ? APACHE_OBSERVER_MASTERS_ONE_IN : OBSERVER_MASTERS_ONE_IN);
        SimOptions options = drawWithoutChanges(seed, mode, observerMasters);
        SeededRandom random = new SeededRandom(SeededRandom.mix(seed + 2));
        if (random.oneIn(CHANGES_ONE_IN) || mode == Mode.LIVENESS && !random.oneIn(LIVENESS_UNCHANGED_ONE_IN)) {
            options = options.withChanges(random);
        } else if (random.oneIn(PLAIN_MEMBERS_ONE_IN)) {
            options = options.withNodes(node -> random.oneIn(2) ? withPlainProtocol(node) : node);
        }
        if (observerMasters && options.changes() == null) {
            options = options.withNodes(SimOptions::withObserverMasterPort);
        }
        return random.oneIn(LOCAL_SESSIONS_ONE_IN) ? options.withNodes(SimOptions::withLocalSessions) : options;
    }

    /** Rule I20 covers only Baton's members, which never wait for initLimit. */
    private static ServerConfig forLiveness(ServerConfig node) {
        ZabConfig zab = Objects.requireNonNull(node.ensemble());
        return node.withEnsemble(
                ZabConfig.of(zab.self(), zab.ensembleConfig(), zab.tickNanos(), ENDLESS_INIT_LIMIT, SYNC_LIMIT)
                        .withElection(zab.election())
                        .withWindow(zab.window())
                        .withCounterMax(zab.counterMax())
                        .withObserverMasterPort(zab.observerMasterPort()));
    }

    /** Apache ZooKeeper's leaders ping twice per tick, and their followers wait for syncLimit. */
    private static ServerConfig withoutLeaderTimeout(ServerConfig node) {
        return node.withEnsemble(Objects.requireNonNull(node.ensemble()).withLeaderTimeoutNanos(Long.MAX_VALUE));
    }

    private static ServerConfig withObserverMasterPort(ServerConfig node) {
        return node.withEnsemble(Objects.requireNonNull(node.ensemble()).withObserverMasterPort(Network.OBSERVER_PORT));
    }

    private static ServerConfig withBatonProtocol(ServerConfig node) {
        return node.withEnsemble(Objects.requireNonNull(node.ensemble()).withPeerVersion(PeerVersion.CURRENT));
    }

    private static ServerConfig withPlainProtocol(ServerConfig node) {
        ZabConfig zab = Objects.requireNonNull(node.ensemble());
        return node.withEnsemble(zab.withPeerVersion(PeerVersion.APACHE));
    }

    /** Local sessions must be upgradable to global ones, because the workloads create ephemeral znodes. */
    private static ServerConfig withLocalSessions(ServerConfig node) {
        return node.withSessions(node.sessions().withLocal(SessionPolicy.Local.UPGRADED));
    }

    private SimOptions withNodes(UnaryOperator<ServerConfig> change) {
        return with(ensembleConfig, nodes.stream().map(change).toList(), changes);
    }

    private static SimOptions drawWithoutChanges(long seed, Mode mode, boolean observerMasters) {
        SeededRandom random = new SeededRandom(SeededRandom.mix(seed));
        int voters = random.of(List.of(1, 2, 3, 3, 3, 3, 4, 5, 5));
        int fewObservers = random.oneIn(4) ? 1 : 0;
        int observers = observerMasters ? 2 : fewObservers;
        long tick = random.of(List.of(500L, 1_000L, 2_000L, 2_000L, 3_000L));
        EnsembleConfig ensembleConfig = ensembleConfig(random, voters, observers);
        List<ServerConfig> nodes = nodes(random, ensembleConfig, voters + observers, tick);
        long tickNanos = tick * SimContext.MILLI;
        return new SimOptions(
                ensembleConfig,
                nodes,
                tick,
                random.between(80, 240),
                tickNanos / random.of(List.of(20, 50, 100)),
                tickNanos / random.of(List.of(20, 50, 100)),
                // In Apache mode, often use session timeouts shorter than SYNC_LIMIT ticks. A deposed leader keeps
                // running for that long, which affects only sessions that expire sooner.
                (int) tick * (mode == Mode.APACHE && random.oneIn(2) ? random.between(2, 3) : random.between(4, 16)),
                random.between(1, 3),
                random.between(0, 2),
                recipes(random),
                random.between(2, 3),
                tickNanos * random.between(1, 6) / 2,
                random.oneIn(4),
                null);
    }

    private SimOptions withChanges(SeededRandom random) {
        MemberPlan plan = MemberPlan.draw(random);
        EnsembleConfig first = plan.first();
        boolean byRequests = plan.way() != MemberPlan.Way.FILES;
        List<ServerConfig> machines = nodes(random, first, MemberPlan.MACHINES, tickMillis).stream()
                .map(node -> node.withFeatures(new ServerConfig.Features(true, false, byRequests).withReadOnlyMode())
                        .withAuth(node.auth().withSkipAcl(byRequests)))
                .toList();
        SimOptions options = with(first, machines, plan);
        // An Apache ZooKeeper leader passes no identity on, so a quorum of new members may choose another one, and an
        // earlier member then stays out until an operator steps in. With one seed, all members choose the same. That
        // does not help with the identity of a standalone server, which comes from its data.
        if (plan.lists().get(0).size() == 1) {
            return options.withNodes(SimOptions::withBatonProtocol);
        }
        return options.hasOnlyBatonMembers()
                ? options
                : options.withNodes(node -> node.withSeed(machines.get(0).seed()));
    }

    private SimOptions with(EnsembleConfig first, List<ServerConfig> machines, @Nullable MemberPlan plan) {
        return new SimOptions(
                first,
                machines,
                tickMillis,
                safetyTicks,
                networkDelayMax,
                diskLatencyMax,
                sessionMillis,
                workers,
                lockers,
                recipes,
                players,
                paceNanos,
                fastClocks,
                plan);
    }

    private static List<Recipe> recipes(SeededRandom random) {
        List<Recipe> all = List.of(Recipe.values());
        int first = random.nextInt(all.size());
        int second = (first + 1 + random.nextInt(all.size() - 1)) % all.size();
        return List.of(all.get(first), all.get(second));
    }

    /** Returns the ensemble's configuration. Some ensembles with five voters use groups and weights. */
    private static EnsembleConfig ensembleConfig(SeededRandom random, int voters, int observers) {
        EnsembleConfig majority = MemberPlan.ensembleConfig(voters, observers);
        if (voters == 5 && random.oneIn(3)) {
            return majority.withGroups(
                    new TreeMap<>(Map.of(1L, new TreeSet<>(List.of(1L, 2L, 3L)), 2L, new TreeSet<>(List.of(4L, 5L)))),
                    new TreeMap<>(Map.of(4L, 2L)));
        }
        return majority;
    }

    /**
     * Returns a policy that takes a snapshot after about {@code every} transactions, triggered by either their count or
     * their cost.
     */
    private static SnapshotPolicy snapshots(int every, long purgeMillis) {
        int txnCount = every % 2 == 0 ? every : 0;
        return new SnapshotPolicy(txnCount, 0, 3, purgeMillis, 1200L * every);
    }

    private static List<ServerConfig> nodes(SeededRandom random, EnsembleConfig ensembleConfig, int count, long tick) {
        long tickNanos = tick * SimContext.MILLI;
        ElectionSettings election =
                new ElectionSettings(tickNanos / 5, tickNanos / 5, tickNanos, ElectionSettings.EmptyStart.QUORUM);
        ZabConfig.WindowLimits window = windowOf(random.between(2, 60), random.between(0, 120));
        long counterMax = random.oneIn(4) ? random.between(100, 600) : Zxid.COUNTER_MAX - 1;
        int snapshotEvery = random.oneIn(3) ? 100_000 : random.between(20, 200);
        long purge = tick * random.between(20, 100);
        // In some runs, a few queued requests fill the backlog.
        long backlogBytes = snapshotEvery % 3 == 0 ? 500 : 1 << 20;
        ServerLimits limits = limits(random)
                .withMemory(ServerLimits.DEFAULTS
                        .memory()
                        .with(Share.SNAPSHOTS, 20L * snapshotEvery)
                        .with(Share.QUEUED_REQUESTS, backlogBytes));
        List<ServerConfig> nodes = new ArrayList<>();
        for (long sid = 1; sid <= count; sid++) {
            int version = random.oneIn(4) ? PeerVersion.APACHE : PeerVersion.CURRENT;
            ZabConfig zab = ZabConfig.of(sid, ensembleConfig, tickNanos, INIT_LIMIT, SYNC_LIMIT)
                    .withElection(election)
                    .withWindow(window)
                    .withPeerVersion(version)
                    .withCounterMax(counterMax);
            nodes.add(ServerConfig.standalone(SessionPasswords.apacheCompatible())
                    .withSessions(SessionPolicy.ofTick((int) tick))
                    .withFeatures(new ServerConfig.Features(true, false, false).withReadOnlyMode())
                    .withSnapshots(snapshots(snapshotEvery, purge))
                    // Make every other member cache even short child lists, since few lists in a run reach the cache's
                    // default threshold.
                    .withLimits(sid % 2 == 0 ? limits : limits.withCachedChildrenMin(1))
                    .withSeed(random.nextLong())
                    .withEnsemble(zab));
        }
        return nodes;
    }

    /**
     * Returns the limits for entries kept in memory. In half of the runs they are so small that ordinary entries reach
     * the byte limits of the in-memory log, of a DIFF and of a learner's buffer. In four of five runs, a member keeps
     * fewer entries than the limits allow unless a learner needs them: none, or about 20%, 40% or 60%.
     */
    private static ZabConfig.WindowLimits windowOf(int entriesMax, int logEntriesMax) {
        long bytesMax = entriesMax % 2 == 0 ? 1 << 20 : 200L * entriesMax;
        long tailBytes = logEntriesMax % 5 == 4 ? Long.MAX_VALUE : 40L * entriesMax * (logEntriesMax % 5);
        return new ZabConfig.WindowLimits(entriesMax, bytesMax, tailBytes, logEntriesMax);
    }

    /** Returns small limits in half of the runs, so that writes often wait. */
    private static ServerLimits limits(SeededRandom random) {
        ServerLimits normal = ServerLimits.DEFAULTS;
        return random.oneIn(2)
                ? normal
                : new ServerLimits(
                        random.between(2, 20),
                        OUTBOUND_BYTES_SOFT,
                        normal.outboundBytesHard(),
                        random.between(1, 10),
                        random.between(5_000, 100_000),
                        normal.identitiesMax(),
                        normal.multiOpsMax());
    }

    /** Returns the settings of an extra member that appears only in its own member list. */
    ServerConfig unlisted() {
        long sid = members() + 1L;
        List<EnsembleMember> listed = new ArrayList<>(ensembleConfig.members().values());
        listed.add(MemberPlan.ensembleConfig(members() + 1, 0).member(sid));
        ZabConfig member = Objects.requireNonNull(nodes.get(0).ensemble());
        return nodes.get(0)
                .withEnsemble(ZabConfig.of(sid, EnsembleConfig.of(listed), tickNanos(), INIT_LIMIT, SYNC_LIMIT)
                        .withElection(member.election()));
    }

    public long tickNanos() {
        return tickMillis * SimContext.MILLI;
    }

    public int members() {
        return nodes.size();
    }

    public int clients() {
        return workers + lockers + recipes.size() * players;
    }

    /**
     * Returns the factor by which the simulated clients must slow down so that sessions can expire. A new leader resets
     * every session's timeout, since it cannot know when the previous leader last heard from each client. An abandoned
     * session, with its ephemeral znodes, therefore expires only in an epoch that outlasts the timeout. Here an epoch
     * may be as short as a hundred transactions, which many clients would use up every time before the timeout elapses.
     *
     * @param decidedPerNano rate of committed transactions
     */
    long slowness(double decidedPerNano) {
        double wanted = decidedPerNano * EPOCH_SESSIONS * sessionMillis * SimContext.MILLI;
        return Math.max(1, (long) Math.ceil(wanted / counterMax()));
    }

    boolean hasLocalSessions() {
        return nodes.get(0).sessions().local() != SessionPolicy.Local.NONE;
    }

    /** Returns whether all members use Baton's protocol, with which an ensemble survives a replaced disk. */
    boolean hasOnlyBatonMembers() {
        return nodes.stream()
                .allMatch(node -> Objects.requireNonNull(node.ensemble()).isBaton());
    }

    /** Returns whether no epoch of this run can run out of zxids. */
    boolean hasLongEpochs() {
        return counterMax() == Zxid.COUNTER_MAX - 1;
    }

    /** Returns whether the leader of this run has only a few proposals in flight, so that writes wait for their turn. */
    boolean limitsProposals() {
        return nodes.get(0).limits().proposalCountMax() < ServerLimits.DEFAULTS.proposalCountMax();
    }

    private long counterMax() {
        return Objects.requireNonNull(nodes.get(0).ensemble()).counterMax();
    }

    /** Returns the settings for a new client process, which tries the servers in a random order. */
    SessionConfig session(SeededRandom random) {
        return session(random, IntStream.rangeClosed(1, members()).boxed().toList());
    }

    /** Returns the settings for a new client process that knows only some of the servers. */
    SessionConfig session(SeededRandom random, List<Integer> servers) {
        List<HostPort> hosts = new ArrayList<>();
        for (int server : servers) {
            hosts.add(random.nextInt(hosts.size() + 1), SimClient.host(server));
        }
        // A client with the default session timeout, as in routine mode, also reconnects with the defaults.
        boolean defaults = sessionMillis == DEFAULT_SESSION_MILLIS;
        return new SessionConfig(
                hosts,
                sessionMillis,
                defaults ? 5 * SimContext.SECOND : tickNanos() * 2,
                defaults ? 50 * SimContext.MILLI : tickNanos() / 10,
                defaults ? SimContext.SECOND : tickNanos(),
                tickNanos() * 4,
                FRAME_BYTES_MAX,
                false,
                Chroot.NONE,
                List.of(),
                false,
                random.oneIn(3) ? tickNanos() * 40 : Long.MAX_VALUE,
                random.nextLong());
    }
}
