package dev.baton.simulation.ensemble;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.statemachine.CloseReason;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.statemachine.SessionPolicy;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.election.ElectionSettings;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.net.Host;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.operator.MemberPlan;
import dev.baton.simulation.process.SimCluster;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** An ensemble that a test controls: the members, the network, the clients and the virtual time. */
final class Ensemble implements SimCluster {
    static final long MILLI = SimContext.MILLI;
    static final long SECOND = SimContext.SECOND;
    static final long TICK = 100 * MILLI;
    static final int TIMEOUT_MILLIS = 1_000;
    static final long LATENCY = 2 * MILLI;
    private static final int CLIENT_BASE = 20;

    private final SimContext context;
    private final Network network;
    private final HistoryChecker historyChecker;
    private final List<SimServer> servers = new ArrayList<>();
    private final List<ScriptedClient> clients = new ArrayList<>();

    /** @param change changes the settings of each member */
    Ensemble(long seed, int voters, int observers, UnaryOperator<ServerConfig> change) {
        context = new SimContext(seed, false);
        network = new Network(context, LATENCY);
        EnsembleConfig ensembleConfig = MemberPlan.ensembleConfig(voters, observers);
        historyChecker = new HistoryChecker(
                context, QuorumVerifier.of(ensembleConfig), sid -> member(sid).disk());
        ElectionSettings election = new ElectionSettings(50 * MILLI, 50 * MILLI, SECOND, true);
        for (int sid = 1; sid <= voters + observers; sid++) {
            ZabConfig config = ZabConfig.of(sid, ensembleConfig, TICK, 10, 5).withElection(election);
            ServerConfig node = ServerConfig.standalone(SessionPasswords.apacheCompatible())
                    .withSessions(new SessionPolicy(100, 200, 20_000))
                    .withFeatures(new ServerConfig.Features(true, false, false).withReadOnlyMode())
                    .withEnsemble(config);
            SimServer server = new SimServer(this, change.apply(node), sid, LATENCY);
            servers.add(server);
        }
    }

    /**
     * Starts an ensemble with production settings except for shorter times. Returns when a leader and all other members
     * serve.
     */
    static Ensemble started(long seed, int voters, int observers) {
        return started(seed, voters, observers, config -> config);
    }

    /** Does the same with changed settings. */
    static Ensemble started(long seed, int voters, int observers, UnaryOperator<ServerConfig> change) {
        Ensemble ensemble = new Ensemble(seed, voters, observers, change);
        ensemble.servers.forEach(SimServer::start);
        ensemble.awaitAllServing();
        return ensemble;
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

    @Override
    public void clientClosed(Host client, CloseReason reason) {
        ((ScriptedClient) client).closeReason = reason;
    }

    static void that(boolean holds, String text, Object... args) {
        ViolationError.unless(holds, "TEST", text, args);
    }

    long now() {
        return context.now();
    }

    List<SimServer> servers() {
        return servers;
    }

    SimServer leader() {
        return servers.stream()
                .filter(SimServer::isLeader)
                .max(Comparator.comparingLong(server -> server.stats().epoch()))
                .orElseThrow(() -> new AssertionError("no member leads: " + servers));
    }

    /** Returns a serving member that is not the leader. */
    SimServer follower() {
        return follower(0);
    }

    SimServer follower(int index) {
        return servers.stream()
                .filter(m -> m.isServing() && m.stats().mode() == ServerView.Mode.FOLLOWER)
                .skip(index)
                .findFirst()
                .orElseThrow(() -> new AssertionError("too few followers: " + servers));
    }

    void run(long nanos) {
        long until = now() + nanos;
        boolean more = true;
        while (more) {
            more = context.events().step(until);
        }
    }

    void await(String what, BooleanSupplier condition) {
        long until = now() + 60 * SECOND;
        while (!condition.getAsBoolean()) {
            that(now() < until && context.events().step(until), "%s did not come about: %s", what, servers);
        }
    }

    void awaitAllServing() {
        await(
                "a leader whom all follow",
                () -> servers.stream().allMatch(m -> !m.isUp() || m.isServing())
                        && servers.stream().filter(SimServer::isLeader).count() == 1
                        && servers.stream()
                                        .filter(SimServer::isUp)
                                        .map(m -> m.stats().epoch())
                                        .distinct()
                                        .count()
                                == 1);
    }

    /** Waits until all running members show the same state as the leader, and no message is on its way. */
    void awaitEqual() {
        awaitAllServing();
        await("equal states", () -> {
            ServerView.ZxidDigest leader = leader().view().digest();
            return servers.stream()
                    .filter(SimServer::isUp)
                    .allMatch(m -> m.isServing() && m.view().digest().equals(leader));
        });
    }

    ScriptedClient open(SimServer server) {
        ScriptedClient client = begin(server, new ConnectRequest(0, 0, TIMEOUT_MILLIS, 0, new byte[16], false), 0);
        await("a session at " + server, () -> client.session != null || client.closed);
        that(client.isConnected(), "no session: %s", client);
        return client;
    }

    /** Connects a client that resumes an earlier session. The returned client shows whether the server accepted it. */
    ScriptedClient resume(ScriptedClient earlier, SimServer server) {
        ScriptedClient client = begin(
                server,
                new ConnectRequest(
                        0,
                        earlier.lastZxid,
                        TIMEOUT_MILLIS,
                        earlier.session.sessionId(),
                        earlier.session.password(),
                        false),
                earlier.lastXid());
        await("an answer to a resumption", () -> client.session != null || client.closed);
        return client;
    }

    ScriptedClient begin(SimServer server, ConnectRequest request, int firstXid) {
        ScriptedClient client = new ScriptedClient(this, server, CLIENT_BASE + clients.size(), firstXid);
        clients.add(client);
        client.open(request);
        return client;
    }

    ScriptedClient.Call call(ScriptedClient client, OpRequest request) {
        ScriptedClient.Call call = client.send(request);
        await("an answer", () -> call.done);
        return call;
    }

    /** Sends a request, and returns its result. Fails if the request does not succeed. */
    @SuppressWarnings("unchecked")
    <T> T ok(ScriptedClient client, OpRequest request) {
        ScriptedClient.Call call = call(client, request);
        that(call.ok(), "%s at %s", call, client);
        return (T) call.body;
    }

    void isolate(SimServer server) {
        for (SimServer other : servers) {
            if (other != server) {
                network.cut(server, other);
                network.cut(other, server);
            }
        }
    }

    void heal() {
        network.healAll();
    }

    long covered(CoveragePoint what) {
        return context.coverage().count(what);
    }
}
