package dev.baton.simulation.ensemble;

import static dev.baton.simulation.ensemble.Ensemble.MILLI;
import static dev.baton.simulation.ensemble.Ensemble.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.server.statemachine.CloseReason;
import dev.baton.server.statemachine.HostileRecords;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.ServerLimits;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.log.Zxid;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Reconfig;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.Sync;
import dev.baton.wire.session.ConnectRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests observers that learn from a follower, with {@code observerMasterPort}. */
class ObserverMasterTest {
    private static final int EPHEMERAL = 1;

    private Ensemble ensemble;

    private static ServerConfig with(ServerConfig config, UnaryOperator<ZabConfig> change) {
        return config.withEnsemble(change.apply(Objects.requireNonNull(config.ensemble())));
    }

    private static ServerConfig withPort(ServerConfig config) {
        return with(config, zab -> zab.withObserverMasterPort(Network.OBSERVER_PORT));
    }

    /** Starts an ensemble, and returns its last observer. With two voters, all observers use the same follower. */
    private SimServer start(int voters, int observers, UnaryOperator<ServerConfig> change) {
        ensemble = Ensemble.started(1, voters, observers, config -> change.apply(withPort(config)));
        assertThat(ensemble.leader().stats().observerCount()).isZero();
        return ensemble.member(voters + observers);
    }

    private SimServer masterOf(SimServer observer) {
        return ensemble.servers().stream()
                .filter(other -> other != observer && other.isUp())
                .filter(other -> ensemble.network().between(observer, other).stream()
                        .anyMatch(connection -> connection.port() == Network.OBSERVER_PORT))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no follower serves " + observer));
    }

    private void awaitAll(List<ScriptedClient.Call> calls) {
        ensemble.await("all answers", () -> calls.stream().allMatch(call -> call.done));
    }

    @Test
    void theLeaderMissesAnObserverOfAFollowerOnlyWhenItIsGone() {
        start(3, 4, config -> config);
        ensemble.run(5 * SECOND);
        for (SimServer server : ensemble.servers()) {
            assertThat(ensemble.events(server, "memberLost")).isEmpty();
            assertThat(server.stats().leader()).isEqualTo(ensemble.leader().address());
        }
        ensemble.member(7).crash();
        ensemble.await(
                "a report",
                () -> !ensemble.events(ensemble.leader(), "memberLost[7").isEmpty());
    }

    @Test
    void observersSpreadOverTheServingFollowers() {
        start(3, 4, config -> config);
        // Right after an election, the follower that serves first can get all observers, so let them connect again.
        List<SimServer> observers = ensemble.servers().subList(3, 7);
        observers.forEach(SimServer::crash);
        observers.forEach(SimServer::start);

        ensemble.awaitAllServing();

        assertThat(ensemble.follower(0).view().member().syncedObserverCount()).isEqualTo(2);
        assertThat(ensemble.follower(1).view().member().syncedObserverCount()).isEqualTo(2);
    }

    @Test
    void repliesReachTheRightMemberInOrder() {
        start(2, 2, config -> config);
        List<ScriptedClient> clients =
                ensemble.servers().stream().map(ensemble::open).toList();
        List<ScriptedClient.Call> calls = new ArrayList<>();
        clients.forEach(client -> ensemble.ok(client, ScriptedClient.create("/" + client.id(), 0)));
        for (int i = 0; i < 30; i++) {
            for (ScriptedClient client : clients) {
                calls.add(client.send(new SetData.Request("/" + client.id(), new byte[0], i)));
                calls.add(client.send(new Sync.Request("/")));
            }
        }
        awaitAll(calls);
        assertThat(calls).allMatch(ScriptedClient.Call::ok);
        ensemble.awaitEqual();
    }

    @Test
    void aSyncWaitsForTheEntriesThatTheObserverLacks() {
        SimServer observer = start(3, 1, config -> config);
        SimServer master = masterOf(observer);
        ScriptedClient reader = ensemble.open(observer);
        master.step(server -> server.congested(observer.address(), true));
        ensemble.ok(ensemble.open(ensemble.leader()), ScriptedClient.create("/new", 0));
        ScriptedClient.Call sync = reader.send(new Sync.Request("/"));
        ensemble.run(100 * MILLI);
        assertThat(sync.done).isFalse();
        master.step(server -> server.congested(observer.address(), false));
        ensemble.ok(reader, new Exists.Request("/new", false));
    }

    @Test
    void anObserverGetsNoEntryWithoutACommit() {
        SimServer observer = start(2, 1, config -> config);
        ScriptedClient writer = ensemble.open(ensemble.leader());
        ensemble.awaitEqual();
        long before = observer.stats().committedZxid();
        ensemble.network().cut(ensemble.follower(), ensemble.leader());
        writer.send(ScriptedClient.create("/open", 0));
        ensemble.run(200 * MILLI);
        assertThat(ensemble.follower().stored().ordered().lastZxid()).isGreaterThan(before);
        assertThat(observer.stored().ordered().lastZxid()).isEqualTo(before);
    }

    @Test
    void sessionsLiveWhileTheirClientsPingAnObserver() {
        SimServer observer = start(3, 1, config -> config);
        ScriptedClient client = ensemble.open(observer);
        ensemble.ok(client, ScriptedClient.create("/mine", EPHEMERAL));
        ensemble.run(10 * SECOND);
        ensemble.ok(client, new Exists.Request("/mine", false));
        client.pinging = false;
        ensemble.run(3 * SECOND);
        assertThat(ensemble.resume(client, observer).closeReason).isEqualTo(CloseReason.RESUME_REFUSED);
    }

    /**
     * The session moves among a follower and its two observers. The leader cannot see these moves, because all three
     * members reach it through that follower.
     */
    @Test
    void aFormerConnectionWritesNothingAfterItsSessionHasMoved() {
        start(2, 2, config -> config);
        ScriptedClient first = ensemble.open(ensemble.member(3));
        ScriptedClient second = ensemble.resume(first, ensemble.member(4));
        assertWriteClosesConnection(first);
        ensemble.ok(second, ScriptedClient.create("/second", 0));
        ensemble.awaitEqual();
        ScriptedClient third = ensemble.resume(second, ensemble.follower());
        assertWriteClosesConnection(second);
        ensemble.awaitEqual();
        ScriptedClient fourth = ensemble.resume(third, ensemble.member(3));
        assertThat(third.closeReason).isEqualTo(CloseReason.SESSION_MOVED);
        ensemble.ok(fourth, ScriptedClient.create("/late", 0));
    }

    private void assertWriteClosesConnection(ScriptedClient client) {
        client.send(ScriptedClient.create("/late", 0));
        ensemble.run(100 * MILLI);
        assertThat(client.closeReason).isEqualTo(CloseReason.SESSION_MOVED);
    }

    /** Sends a request to resume a session, and closes the connection before the reply can arrive. */
    private void abandonAttempt(ScriptedClient earlier, SimServer server) {
        ConnectRequest request = new ConnectRequest(
                0, 0, Ensemble.TIMEOUT_MILLIS, earlier.session.sessionId(), earlier.session.password(), false);
        ScriptedClient attempt = ensemble.begin(server, request, 1);
        ensemble.run(20 * MILLI);
        attempt.drop();
        ensemble.run(20 * MILLI);
    }

    /**
     * A delayed, abandoned attempt to resume a session makes the observer master the session's owner again. The leader
     * would then accept an old write that the client sent through the observer, so the observer master must refuse that
     * write.
     */
    @Test
    void anAbandonedAttemptAtTheMasterDoesNotReviveAnOldWriteOfAnObserver() {
        SimServer observer = start(3, 1, config -> config);
        SimServer master = masterOf(observer);
        ScriptedClient first = ensemble.open(observer);
        ensemble.awaitEqual();
        ensemble.network().cut(observer, master);
        ensemble.network().cut(master, ensemble.leader());
        first.send(ScriptedClient.create("/late", 0));
        abandonAttempt(first, master);
        first.drop();
        ScriptedClient second = ensemble.resume(first, ensemble.leader());
        assertThat(ensemble.call(second, new Exists.Request("/late", false)).error())
                .isEqualTo(ErrorCode.NO_NODE);

        ensemble.heal();
        ensemble.run(500 * MILLI);
        assertThat(ensemble.call(ensemble.open(ensemble.leader()), new Exists.Request("/late", false))
                        .error())
                .isEqualTo(ErrorCode.NO_NODE);
    }

    @Test
    void aClientOfAnObserverReconnectsAndWritesAfterADelayedAttemptAtTheMaster() {
        SimServer observer = start(3, 1, config -> config);
        ScriptedClient client = ensemble.open(observer);
        ensemble.awaitEqual();
        abandonAttempt(client, masterOf(observer));
        assertWriteClosesConnection(client);
        ensemble.ok(ensemble.resume(client, observer), ScriptedClient.create("/late", 0));
    }

    @Test
    void aFormerConnectionThatStaysOpenForLongStillWritesNothing() {
        start(2, 2, config -> config);
        ScriptedClient first = ensemble.open(ensemble.member(3));
        ScriptedClient second = ensemble.resume(first, ensemble.member(4));
        abandonAttempt(second, ensemble.follower());
        ensemble.run(3 * Ensemble.TIMEOUT_MILLIS * MILLI);
        assertWriteClosesConnection(first);
    }

    @Test
    void underAnApacheLeaderAClientOfAnObserverCanWriteAgainAfterADelayedAttemptAtTheMaster() {
        SimServer observer = start(3, 1, config -> with(config, zab -> zab.withPeerVersion(PeerVersion.APACHE)));
        ScriptedClient client = ensemble.open(observer);
        ensemble.awaitEqual();
        abandonAttempt(client, masterOf(observer));
        // Wait until the observer master has forgotten the session, which a follower does after twice the session
        // timeout.
        ensemble.run(3 * Ensemble.TIMEOUT_MILLIS * MILLI);
        ensemble.ok(client, ScriptedClient.create("/again", 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"crash", "power", "isolated", "leader"})
    void anObserverMovesOn(String fault) {
        SimServer observer = start(5, 1, config -> config);
        SimServer master = masterOf(observer);
        switch (fault) {
            case "crash" -> master.crash();
            case "power" -> master.losePower();
            case "isolated" -> ensemble.network().cut(ensemble.leader(), master);
            default -> ensemble.leader().crash();
        }
        ensemble.await("the observer leaves", () -> !observer.isServing());
        long left = ensemble.now();
        ensemble.await("the observer returns", observer::isServing);
        assertThat(ensemble.now() - left).isLessThan(2 * SECOND);
        assertThat(ensemble.leader().stats().observerCount()).isZero();
        assertThat(observer.stats().leader()).isEqualTo(ensemble.leader().address());
        ensemble.ok(ensemble.open(observer), ScriptedClient.create("/after", 0));
    }

    @Test
    void anObserverUsesTheLeaderIfNoFollowerServesIt() {
        ensemble = Ensemble.started(1, 3, 1, config -> config.serverId() == 4 ? withPort(config) : config);
        assertThat(ensemble.leader().stats().observerCount()).isEqualTo(1);
    }

    @Test
    void anObserverThatIsAheadOfItsNextFollowerKeepsItsEntries() {
        SimServer observer = start(3, 1, config -> config);
        SimServer master = masterOf(observer);
        SimServer slow = ensemble.follower(0) == master ? ensemble.follower(1) : ensemble.follower(0);
        ScriptedClient client = ensemble.open(observer);
        ensemble.awaitEqual();
        ensemble.congest(slow, true);
        ensemble.ok(client, ScriptedClient.create("/ahead", 0));
        master.crash();
        ensemble.run(200 * MILLI);
        assertThat(masterOf(observer)).isSameAs(slow);
        assertThat(observer.isServing()).isFalse();
        ensemble.congest(slow, false);
        ensemble.awaitEqual();
        assertThat(ensemble.covered(CoveragePoint.SYNC_TRUNC)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000})
    void aFollowerSendsItsTreeOrItsLog(int logEntriesMax) {
        ZabConfig.WindowLimits window = new ZabConfig.WindowLimits(5, 1 << 20, 1 << 20, logEntriesMax);
        SimServer observer = start(3, 1, config -> with(config, zab -> zab.withWindow(window)));
        observer.crash();
        ScriptedClient client = ensemble.open(ensemble.leader());
        for (int i = 0; i < 30; i++) {
            ensemble.ok(client, ScriptedClient.create("/n" + i, 0));
        }
        observer.start();
        ensemble.awaitEqual();
        assertThat(ensemble.leader().stats().observerCount()).isZero();
        assertThat(ensemble.covered(CoveragePoint.SYNC_SNAP)).isEqualTo(logEntriesMax == 0 ? 1 : 0);
    }

    @Test
    void reconfigurationsReachAnObserver() {
        SimServer observer = start(4, 2, Ensemble::withReconfig);
        ScriptedClient client = ensemble.open(observer);
        ensemble.ok(client, new Reconfig.Request(null, "5", null, -1));
        GetData.Response read = ensemble.ok(client, new GetData.Request("/zookeeper/config", false));
        assertThat(new String(read.data(), StandardCharsets.UTF_8)).doesNotContain("server.5");

        SimServer former = ensemble.leader();
        ensemble.call(ensemble.open(former), new Reconfig.Request(null, String.valueOf(former.address()), null, -1));
        ensemble.await("another leader", () -> former.isServing() && !former.isLeader());
        ensemble.awaitEqual();
        assertThat(observer.stats().leader()).isEqualTo(ensemble.leader().address());
        assertThat(masterOf(observer).isLeader()).isFalse();

        ensemble.ok(
                ensemble.open(ensemble.leader()),
                new Reconfig.Request(Ensemble.entry(6, true).toString(), null, null, -1));
        ensemble.await("the observer votes", () -> observer.stats().mode() == ServerMode.FOLLOWER);
        ensemble.awaitEqual();
    }

    /** Together, the observers forward more writes than the leader buffers for one learner. */
    @Test
    void theWritesOfManyObserversDoNotCostTheFollowerItsLeader() {
        ServerLimits limits = new ServerLimits(1_000, 4 << 20, 16 << 20, 2, 100_000, 8, 100);
        start(2, 4, config -> config.withLimits(limits));
        List<ScriptedClient> clients =
                ensemble.servers().stream().map(ensemble::open).toList();
        List<ScriptedClient.Call> calls = new ArrayList<>();
        for (ScriptedClient client : clients) {
            for (int i = 0; i < 30; i++) {
                calls.add(client.send(new Create.Request("/n" + calls.size(), new byte[5_000], Acl.OPEN, 0)));
            }
        }
        awaitAll(calls);
        assertThat(calls).allMatch(ScriptedClient.Call::ok);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aHostileObserverHarmsNobody(long seed) {
        SimServer honest = start(2, 2, config -> config);
        SimServer follower = ensemble.follower();
        List<ScriptedClient> clients = List.of(ensemble.open(follower), ensemble.open(honest));
        Random random = new Random(seed);
        HostileRecords records = new HostileRecords(random);
        long start = Zxid.start(follower.stats().epoch());
        records.learn(start);
        List<PeerMessage> heard = new ArrayList<>();
        HostileMember hostile = ensemble.takeOver(ensemble.member(3), heard::add);
        int port = Network.OBSERVER_PORT;
        for (int i = 0; i < 1_000; i++) {
            if (!hostile.isConnected(follower, port)) {
                // Sometimes claim the leader's or the follower's id instead of the attacker's own.
                long claimed = random.nextInt(4) == 0 ? 1 + random.nextInt(2) : 3;
                hostile.connect(follower, port);
                List<PeerMessage> handshake = List.of(
                        new PeerMessage.LearnerInfo(
                                true, 0, claimed, PeerMessage.LearnerInfo.PROTOCOL_VERSION, 0, PeerVersion.APACHE),
                        new PeerMessage.AckEpoch(0, follower.stats().committedZxid()),
                        new PeerMessage.Ack(start));
                handshake
                        .subList(0, random.nextInt(3) == 0 ? random.nextInt(3) : 3)
                        .forEach(message -> hostile.send(follower, port, HostileMember.encode(message)));
            }
            hostile.send(follower, port, HostileMember.encode(records.any(PeerMessage.class)));
            ensemble.run(3 * MILLI);
        }
        assertThat(heard).hasAtLeastOneElementOfType(PeerMessage.UpToDate.class);
        clients.forEach(client -> ensemble.ok(client, ScriptedClient.create("/" + client.id(), 0)));
        ensemble.awaitEqual();
    }
}
