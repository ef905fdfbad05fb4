package dev.baton.simulation.hosted;

import dev.baton.client.session.HostPort;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.statemachine.ReaperPolicy;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.SessionPolicy;
import dev.baton.server.zab.ZabConfig;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.instrument.SimulatedJdk;
import dev.baton.simulation.net.Host;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.operator.MemberPlan;
import dev.baton.simulation.process.SimCluster;
import dev.baton.simulation.process.SimServer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** An ensemble of three members for one test, which runs on a separate thread. */
public final class TestHost implements SimCluster {
    private static final int MEMBERS = 3;
    private static final int TICK_MILLIS = 500;
    private static final int INIT_LIMIT = 20;
    private static final int SYNC_LIMIT = 4;
    private static final int SESSION_MILLIS_MIN = 1_000;
    private static final int SESSION_MILLIS_MAX = 60_000;

    /**
     * A reaper policy that deletes containers and TTL nodes quickly. Some tests wait for that, and all others should
     * tolerate it.
     */
    private static final ReaperPolicy REAPER =
            new ReaperPolicy(300, ReaperPolicy.DEFAULTS.perMinuteMax(), ReaperPolicy.DEFAULTS.neverUsedMillis());

    private static final long LATENCY_NANOS = SimContext.MILLI;
    private static final long PLAY_NANOS_MAX = 3_600 * SimContext.SECOND;

    /** The first address of the proxies. The addresses of clients follow them. */
    private static final int LINKS = 10;

    private static final InheritableThreadLocal<@Nullable TestHost> HERE = new InheritableThreadLocal<>();

    private final SimContext context;
    private final Network network;
    private final HistoryChecker historyChecker;
    private final List<SimServer> servers = new ArrayList<>();
    private final TreeMap<String, Host> hosts = new TreeMap<>();
    private final CooperativeScheduler scheduler;
    private final HostedClientRuntime runtime;
    private final BackgroundFaults backgroundFaults;
    private int addresses = LINKS;

    private TestHost(long seed, boolean printing) {
        context = new SimContext(seed, printing);
        network = new Network(context, LATENCY_NANOS);
        EnsembleConfig ensembleConfig = MemberPlan.ensembleConfig(MEMBERS, 0);
        historyChecker = new HistoryChecker(
                context, QuorumVerifier.of(ensembleConfig), sid -> member(sid).stored(), "/");
        for (int sid = 1; sid <= MEMBERS; sid++) {
            ServerConfig config = ServerConfig.standalone(SessionPasswords.apacheCompatible())
                    .withSessions(new SessionPolicy(TICK_MILLIS, SESSION_MILLIS_MIN, SESSION_MILLIS_MAX))
                    .withReaper(REAPER)
                    .withFeatures(new ServerConfig.Features(true, true, false))
                    .withSeed(context.chance("member " + sid).nextLong())
                    .withEnsemble(
                            ZabConfig.of(sid, ensembleConfig, TICK_MILLIS * SimContext.MILLI, INIT_LIMIT, SYNC_LIMIT));
            SimServer server = new SimServer(this, config, sid, LATENCY_NANOS);
            servers.add(server);
            hosts.put(host(sid).toString(), server);
        }
        backgroundFaults = new BackgroundFaults(context, network, servers, LATENCY_NANOS);
        scheduler = new CooperativeScheduler(context);
        runtime = new HostedClientRuntime(this, scheduler);
    }

    private static HostPort host(long sid) {
        return new HostPort("member" + sid, 2181);
    }

    /** Returns the connect string that lists all members. It is the same for every test. */
    public static String connectString() {
        return LongStream.rangeClosed(1, MEMBERS)
                .mapToObj(sid -> host(sid).toString())
                .collect(Collectors.joining(","));
    }

    static TestHost here() {
        TestHost now = HERE.get();
        if (now == null) {
            throw new IllegalStateException("this thread does not belong to a hosted test");
        }
        return now;
    }

    /**
     * Runs a test. Throws whatever the test throws, or a violation of one of the simulation's rules.
     *
     * @param seed determines everything that is random
     * @param calm whether to inject no faults other than the test's own
     * @return a hash that is the same whenever the same run is repeated
     */
    public static long run(long seed, boolean calm, boolean printing, Callable<?> test) throws Exception {
        TestHost host = new TestHost(seed, printing);
        HERE.set(host);
        SimulatedJdk.enter(host.context, host.runtime);
        try {
            return host.run(calm, test);
        } finally {
            SimulatedJdk.leave();
            CooperativeScheduler.leave();
            HERE.remove();
        }
    }

    private long run(boolean calm, Callable<?> test) throws Exception {
        servers.forEach(SimServer::start);
        runUntil(() -> servers.stream().allMatch(SimServer::isServing));
        if (!calm) {
            backgroundFaults.begin();
        }
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        CooperativeThread main = new CooperativeThread(
                () -> {
                    try {
                        test.call();
                    } catch (Throwable e) {
                        failure.set(e);
                    }
                },
                "main");
        main.start();
        try {
            runUntil(() -> main.ended);
        } finally {
            scheduler.end();
        }
        Throwable thrown = failure.get();
        if (thrown instanceof Exception exception) {
            throw exception;
        }
        if (thrown instanceof Error error) {
            throw error;
        }
        return context.traceHash();
    }

    private void runUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (!context.events().step(PLAY_NANOS_MAX)) {
                throw new AssertionError("the test did not finish within one hour of virtual time");
            }
        }
    }

    /** Closes a session on behalf of its client, whatever that client is doing, and waits until the session is gone. */
    public static void endSession(long id) {
        TestHost host = here();
        SessionCloser closer = new SessionCloser(host.context, host.network, host.servers, host.newAddress(), id);
        closer.tryNextServer();
        host.scheduler.untilWithoutInterrupt(closer::isDone, CooperativeScheduler.FOREVER);
    }

    /** Returns the paths that the members watch for a session. */
    public static List<String> watchedPaths(long sessionId) {
        return here().servers.stream()
                .flatMap(server -> server.view().watchesBySession().stream())
                .filter(watches -> watches.sessionId() == sessionId)
                .flatMap(watches -> watches.paths().stream())
                .toList();
    }

    SimulatedProxy link(String member) {
        SimulatedProxy proxy = new SimulatedProxy(context.events(), network, addresses++, hostOf(member));
        hosts.put(proxy.connectString(), proxy);
        return proxy;
    }

    Host hostOf(String hostPort) {
        Host host = hosts.get(hostPort);
        if (host == null) {
            throw new IllegalArgumentException("unknown host: " + hostPort + " here: " + hosts.keySet());
        }
        return host;
    }

    BackgroundFaults backgroundFaults() {
        return backgroundFaults;
    }

    int newAddress() {
        return addresses++;
    }

    @Override
    public SimContext context() {
        return context;
    }

    @Override
    public Network network() {
        return network;
    }

    @Override
    public HistoryChecker historyChecker() {
        return historyChecker;
    }

    @Override
    public SimServer member(long id) {
        return servers.get((int) id - 1);
    }
}
