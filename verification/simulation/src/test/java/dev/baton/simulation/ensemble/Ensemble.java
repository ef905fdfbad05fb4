package dev.baton.simulation.ensemble;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.ClientAddress;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.statemachine.CloseReason;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.SessionPolicy;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.stats.ZxidDigest;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.election.ElectionSettings;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.net.Host;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.process.SimCluster;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectRequest;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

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

    /** The initial configuration of each member. */
    private final List<ServerConfig> configs = new ArrayList<>();

    /** The events that each member has reported, as text. */
    private final List<List<String>> events = new ArrayList<>();

    /** The hosts that an attacker runs in place of members, by address. */
    private final Map<Integer, Host> hostile = new TreeMap<>();

    private final List<EnsembleMember> firstMembers;
    private final UnaryOperator<ServerConfig> change;
    private boolean forked;

    /** @param change changes the settings of each member */
    Ensemble(long seed, int voters, int observers, UnaryOperator<ServerConfig> change) {
        this.change = change;
        context = new SimContext(seed, false);
        network = new Network(context, LATENCY);
        firstMembers = LongStream.rangeClosed(1, voters + observers)
                .mapToObj(id -> entry(id, id <= voters))
                .toList();
        historyChecker = new HistoryChecker(
                context,
                QuorumVerifier.of(EnsembleConfig.of(firstMembers)),
                id -> member(id).stored());
        firstMembers.forEach(member -> add(firstMembers));
    }

    /** Returns a member's entry in the ensemble configuration. */
    static EnsembleMember entry(long id, boolean voter) {
        EnsembleMember.Address address =
                new EnsembleMember.Address("host" + id, Network.QUORUM_PORT, Network.ELECTION_PORT);
        return new EnsembleMember(id, List.of(address), voter, new ClientAddress("", 2181), ClientAddress.NONE);
    }

    /** Adds a member with the next free id, whose configuration lists the given members. */
    private SimServer add(List<EnsembleMember> listed) {
        int id = servers.size() + 1;
        ZabConfig zab = ZabConfig.of(id, EnsembleConfig.of(listed), TICK, 10, 5)
                .withElection(
                        new ElectionSettings(50 * MILLI, 50 * MILLI, 500 * MILLI, ElectionSettings.EmptyStart.QUORUM));
        ServerConfig config = change.apply(ServerConfig.standalone(SessionPasswords.apacheCompatible())
                .withSessions(new SessionPolicy(100, 200, 20_000))
                .withFeatures(new ServerConfig.Features(true, false, false).withReadOnlyMode())
                .withEnsemble(zab));
        if (config.sessions().local() != SessionPolicy.Local.NONE) {
            historyChecker.allowLocalSessions();
        }
        SimServer server = new SimServer(this, config, id, LATENCY);
        List<String> texts = new ArrayList<>();
        server.listen((ServerEvents) Proxy.newProxyInstance(
                ServerEvents.class.getClassLoader(), new Class<?>[] {ServerEvents.class}, (proxy, event, values) -> {
                    texts.add(event.getName() + Arrays.toString(values));
                    return null;
                }));
        servers.add(server);
        configs.add(config);
        events.add(texts);
        return server;
    }

    /**
     * Starts an ensemble with production settings except for shorter times. Returns when a leader and all other members
     * serve.
     */
    static Ensemble started(long seed, int voters, int observers) {
        return started(seed, voters, observers, config -> config);
    }

    /** Starts an ensemble with customized settings, and waits until all members serve. */
    static Ensemble started(long seed, int voters, int observers, UnaryOperator<ServerConfig> change) {
        Ensemble ensemble = new Ensemble(seed, voters, observers, change);
        ensemble.servers.forEach(SimServer::start);
        ensemble.awaitAllServing();
        return ensemble;
    }

    /** Starts an ensemble that any client may reconfigure. */
    static Ensemble reconfigurable(long seed, int voters, int observers) {
        return started(seed, voters, observers, Ensemble::withReconfig);
    }

    static ServerConfig withReconfig(ServerConfig config) {
        return config.withFeatures(new ServerConfig.Features(true, false, true).withReadOnlyMode())
                .withAuth(config.auth().withSkipAcl(true));
    }

    /** Starts an additional member, whose configuration lists the initial members and itself. */
    SimServer join(boolean asVoter) {
        List<EnsembleMember> listed = new ArrayList<>(firstMembers);
        listed.add(entry(servers.size() + 1, asVoter));
        SimServer joiner = add(listed);
        joiner.start();
        return joiner;
    }

    /** Restores the initial configuration file of a stopped member. */
    void resetConfigFile(SimServer server) {
        server.configure(configs.get(server.address() - 1));
    }

    /** Writes another member list to the configuration file of a stopped member. */
    void editConfigFile(SimServer server, EnsembleConfig list) {
        editZab(server, zab -> zab.withEnsembleConfig(list));
    }

    /** Changes the initial ZAB settings of a stopped member. */
    void editZab(SimServer server, UnaryOperator<ZabConfig> edit) {
        ServerConfig config = configs.get(server.address() - 1);
        server.configure(config.withEnsemble(edit.apply(config.ensemble())));
    }

    /** Gives a stopped member a new seed, as a real restart would. A new ensemble then gets a different identity. */
    void changeSeed(SimServer server, long seed) {
        server.configure(configs.get(server.address() - 1).withSeed(seed));
    }

    /** Kills a member's process, and lets an attacker take over its address and id. */
    HostileMember takeOver(SimServer server, Consumer<PeerMessage> listener) {
        server.crash();
        HostileMember attacker = new HostileMember(network, server.address(), listener);
        hostile.put(server.address(), attacker);
        return attacker;
    }

    @Override
    public boolean hasHostileMember() {
        return !hostile.isEmpty();
    }

    /** Allows the members to lose committed transactions from now on, and to report that. */
    void allowFork() {
        forked = true;
        historyChecker.stop();
    }

    @Override
    public boolean mayHaveForked() {
        return forked;
    }

    @Override
    public @Nullable Host hostAt(int address) {
        return hostile.getOrDefault(address, address >= 1 && address <= servers.size() ? member(address) : null);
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
                .orElseThrow(() -> new AssertionError("no member is the leader: " + servers));
    }

    /** Returns a serving member that is not the leader. */
    SimServer follower() {
        return follower(0);
    }

    SimServer follower(int index) {
        return servers.stream()
                .filter(m -> m.isServing() && m.stats().mode() == ServerMode.FOLLOWER)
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
            that(now() < until && context.events().step(until), "timed out waiting for '%s': %s", what, servers);
        }
    }

    void awaitAllServing() {
        await(
                "a leader that all members follow",
                () -> servers.stream().allMatch(m -> !m.isUp() || m.isServing())
                        && servers.stream().filter(SimServer::isLeader).count() == 1
                        && servers.stream()
                                        .filter(SimServer::isUp)
                                        .map(m -> m.stats().epoch())
                                        .distinct()
                                        .count()
                                == 1);
    }

    /** Waits until all running members have the same state as the leader and no message is in flight. */
    void awaitEqual() {
        awaitAllServing();
        await("equal states", () -> {
            ZxidDigest leader = leader().view().digest();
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
        await("a reply to the session resumption", () -> client.session != null || client.closed);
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

    /** Expires a session at this member, as an operator would. */
    void expire(ScriptedClient client, SimServer at) {
        at.step(s -> s.expire(client.id()));
    }

    /** Tells the leader whether the socket to a learner is full. While it is, the learner gets pings, but no proposals. */
    void congest(SimServer learner, boolean full) {
        leader().step(s -> s.congested(learner.address(), full));
    }

    /** Returns the events of a member that begin with this text, for example {@code sessionEnded[17, true}. */
    List<String> events(SimServer server, String start) {
        return events.get(server.address() - 1).stream()
                .filter(text -> text.startsWith(start))
                .toList();
    }

    void heal() {
        network.healAll();
    }

    long covered(CoveragePoint what) {
        return context.coverage().count(what);
    }
}
