package dev.baton.server.statemachine.sim;

import dev.baton.server.auth.AuthPolicy;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.statemachine.SessionPolicy;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.election.ElectionSettings;
import dev.baton.server.zab.sim.EventQueue;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** A simulated ensemble: its members, the network, the clients, and the time. */
final class Ensemble {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;
    static final long TICK = 100 * MILLI;
    static final int TIMEOUT_MILLIS = 1_000;
    static final SessionPolicy SESSIONS = new SessionPolicy(100, 200, 20_000);

    private final EventQueue events = new EventQueue();
    final Random random;
    private final Network network;
    private final List<SimNode> members = new ArrayList<>();
    private final List<SimClient> clients = new ArrayList<>();
    private final Map<Long, Long> digestAt = new HashMap<>();
    private final TreeMap<String, Integer> covered = new TreeMap<>();
    private final UnaryOperator<ZabConfig> zab;
    private final boolean reconfigurable;
    private final UnaryOperator<ServerConfig> change;
    private final EnsembleConfig roster;
    private long lanes;

    /** Whether the test plays the other members. They can give different transactions to a member and its successor. */
    private boolean attacked;

    Ensemble(long seed, int voters, int observers, UnaryOperator<ZabConfig> zab) {
        this(seed, voters, observers, zab, false, config -> config);
    }

    private Ensemble(
            long seed,
            int voters,
            int observers,
            UnaryOperator<ZabConfig> zab,
            boolean reconfigurable,
            UnaryOperator<ServerConfig> change) {
        random = new Random(seed);
        network = new Network(events, random);
        this.zab = zab;
        this.reconfigurable = reconfigurable;
        this.change = change;
        roster = EnsembleConfig.of(LongStream.rangeClosed(1, voters + observers)
                .mapToObj(sid -> entry(sid, sid <= voters))
                .toList());
        for (long sid = 1; sid <= voters + observers; sid++) {
            members.add(node(sid, roster));
        }
    }

    static EnsembleMember entry(long sid, boolean voter) {
        return new EnsembleMember(sid, "host" + sid, 2888, 3888, voter, "", 2181);
    }

    private SimNode node(long sid, EnsembleConfig told) {
        ElectionSettings election = new ElectionSettings(50 * MILLI, 50 * MILLI, SECOND, true);
        ZabConfig config = zab.apply(ZabConfig.of(sid, told, TICK, 10, 5).withElection(election));
        ServerConfig node = change.apply(ServerConfig.standalone(SessionPasswords.apacheCompatible())
                        .withSessions(SESSIONS))
                .withFeatures(new ServerConfig.Features(true, false, reconfigurable).withReadOnlyMode())
                .withEnsemble(config);
        // These tests do not check who may reconfigure.
        ServerConfig own = reconfigurable ? node.withAuth(AuthPolicy.DEFAULTS.withSkipAcl(true)) : node;
        return new SimNode(this, own, new SimStorage(events, random));
    }

    /** Starts an ensemble whose members can be changed. Returns when a leader and all members serve. */
    static Ensemble reconfigurable(long seed, int voters, int observers) {
        Ensemble ensemble = new Ensemble(seed, voters, observers, config -> config, true, config -> config);
        ensemble.members.forEach(SimNode::start);
        ensemble.awaitAllServing();
        return ensemble;
    }

    /** Starts only the first of three members. The test plays the others. */
    static Ensemble ofOne(long seed, boolean reconfigurable) {
        Ensemble ensemble = new Ensemble(seed, 3, 0, config -> config, reconfigurable, config -> config);
        ensemble.attacked = true;
        ensemble.member(1).start();
        return ensemble;
    }

    /** Starts an ensemble with other settings. Returns when a leader and all members serve. */
    static Ensemble changed(long seed, int voters, int observers, UnaryOperator<ServerConfig> change) {
        Ensemble ensemble = new Ensemble(seed, voters, observers, config -> config, false, change);
        ensemble.members.forEach(SimNode::start);
        ensemble.awaitAllServing();
        return ensemble;
    }

    /** Starts one more member. Its configuration contains the first members and itself. */
    SimNode join(boolean asVoter) {
        long sid = members.size() + 1L;
        List<EnsembleMember> told = new ArrayList<>(roster.members().values());
        told.add(entry(sid, asVoter));
        SimNode joiner = node(sid, EnsembleConfig.of(told));
        members.add(joiner);
        joiner.start();
        return joiner;
    }

    /**
     * Starts an ensemble with production settings except for shorter times. Returns when a leader and all members
     * serve.
     */
    static Ensemble started(long seed, int voters, int observers) {
        Ensemble ensemble = new Ensemble(seed, voters, observers, config -> config);
        ensemble.members.forEach(SimNode::start);
        ensemble.awaitAllServing();
        return ensemble;
    }

    static void that(boolean holds, String text, Object... args) {
        if (!holds) {
            throw new AssertionError(String.format(text, args));
        }
    }

    long now() {
        return events.now();
    }

    EventQueue events() {
        return events;
    }

    Network network() {
        return network;
    }

    List<SimNode> members() {
        return members;
    }

    SimNode member(long id) {
        return members.get((int) id - 1);
    }

    SimNode leader() {
        return members.stream()
                .filter(SimNode::isLeader)
                .max(java.util.Comparator.comparingLong(member -> member.stats().epoch()))
                .orElseThrow(() -> new AssertionError("no leader: " + members));
    }

    /** Returns a serving member that does not lead. */
    SimNode follower() {
        return follower(0);
    }

    SimNode follower(int index) {
        return members.stream()
                .filter(m -> m.isServing() && m.stats().mode() == ServerView.Mode.FOLLOWER)
                .skip(index)
                .findFirst()
                .orElseThrow(() -> new AssertionError("too few followers: " + members));
    }

    List<SimClient> clientsOf(SimNode member) {
        return clients.stream().filter(c -> c.member == member && !c.closed).toList();
    }

    void run(long nanos) {
        long until = now() + nanos;
        while (events.step(until)) {
            // The condition runs the events.
        }
    }

    void await(String what, BooleanSupplier condition) {
        long until = now() + 60 * SECOND;
        while (!condition.getAsBoolean()) {
            that(events.now() < until && events.step(until), "%s did not come about: %s", what, members);
        }
    }

    void awaitAllServing() {
        await(
                "a leader whom all follow",
                () -> members.stream().allMatch(m -> !m.isUp() || m.isServing())
                        && members.stream().filter(SimNode::isLeader).count() == 1
                        && members.stream()
                                        .filter(SimNode::isUp)
                                        .map(m -> m.stats().epoch())
                                        .distinct()
                                        .count()
                                == 1);
    }

    /** Waits until all running members have the same state as the leader. */
    void awaitEqual() {
        awaitAllServing();
        await("equal states", () -> {
            ServerView.ZxidDigest leader = leader().view().digest();
            return members.stream()
                    .filter(SimNode::isUp)
                    .allMatch(m -> m.isServing() && m.view().digest().equals(leader));
        });
    }

    SimClient open(SimNode member) {
        SimClient client = begin(member, new ConnectRequest(0, 0, TIMEOUT_MILLIS, 0, new byte[16], false), 0);
        await("a session at " + member, () -> client.session != null || client.closed);
        that(client.isConnected(), "no session: %s", client);
        return client;
    }

    /** Opens a connection that resumes an earlier session. The caller must check the result. */
    SimClient resume(SimClient earlier, SimNode member) {
        SimClient client = begin(
                member,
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

    SimClient begin(SimNode member, ConnectRequest request, int firstXid) {
        SimClient client = new SimClient(this, member, ++lanes, firstXid);
        clients.add(client);
        client.open(request);
        return client;
    }

    SimClient.Call call(SimClient client, OpRequest request) {
        SimClient.Call call = client.send(request);
        await("an answer", () -> call.done);
        return call;
    }

    /** Makes a call that must succeed. */
    @SuppressWarnings("unchecked")
    <T> T ok(SimClient client, OpRequest request) {
        SimClient.Call call = call(client, request);
        that(call.ok(), "%s at %s", call, client);
        return (T) call.body;
    }

    void isolate(SimNode member) {
        for (SimNode other : members) {
            if (other != member) {
                network.cut(member, other);
                network.cut(other, member);
            }
        }
    }

    void heal() {
        network.heal(members);
    }

    void covers(String what) {
        covered.merge(what, 1, Integer::sum);
    }

    int covered(String what) {
        return covered.getOrDefault(what, 0);
    }

    TreeMap<String, Integer> coverage() {
        return covered;
    }

    /** Checks that all serving members have the same state at the same zxid. */
    void onStep(SimNode member) {
        if (!member.isServing() || attacked) {
            return;
        }
        ServerView.ZxidDigest digest = member.view().digest();
        Long known = digestAt.putIfAbsent(digest.zxid(), digest.digest());
        that(
                known == null || known == digest.digest(),
                "member %s has digest %x at %x, others had %x",
                member.id(),
                digest.digest(),
                digest.zxid(),
                known);
    }
}
