package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.ErrorCode;
import dev.baton.data.WatchEventType;
import dev.baton.server.statemachine.CloseReason;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.ServerLimits;
import dev.baton.server.stats.Counter;
import dev.baton.server.stats.EnsembleStats;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.ZabConfig;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.Sync;
import dev.baton.wire.session.ConnectRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the ensemble's guarantees to its clients, on each kind of member. */
class EnsembleTest {
    private static final int EPHEMERAL = 1;

    /** Keeps 10 entries in memory, and the given number of entries on disk, for synchronizing learners. */
    private static ServerConfig withWindow(ServerConfig config, int logCount) {
        ZabConfig zab = Objects.requireNonNull(config.ensemble());
        return config.withEnsemble(zab.withWindow(new ZabConfig.WindowLimits(10, 1 << 20, 1 << 20, logCount)));
    }

    @Test
    void aWriteThroughAnyMemberIsAppliedByAll() {
        Ensemble ensemble = Ensemble.started(1, 3, 1);
        for (SimServer server : ensemble.servers()) {
            ScriptedClient client = ensemble.open(server);
            ensemble.ok(client, ScriptedClient.create("/by" + server.address(), 0));
            assertThat(ensemble.call(client, ScriptedClient.create("/by" + server.address(), 0))
                            .error())
                    .isEqualTo(ErrorCode.NODE_EXISTS);
        }
        ensemble.awaitEqual();
        for (SimServer server : ensemble.servers()) {
            ScriptedClient client = ensemble.open(server);
            for (SimServer by : ensemble.servers()) {
                ensemble.ok(client, new Exists.Request("/by" + by.address(), false));
            }
        }
        assertThat(ensemble.servers().stream()
                        .map(server -> server.view().ensemble().mode())
                        .toList())
                .containsExactlyInAnyOrder(
                        ServerMode.LEADER, ServerMode.FOLLOWER, ServerMode.FOLLOWER, ServerMode.OBSERVER);
        EnsembleStats leader = ensemble.leader().stats();
        assertThat(leader.followerCount()).isEqualTo(2);
        assertThat(leader.syncedFollowerCount()).isEqualTo(2);
        assertThat(leader.observerCount()).isEqualTo(1);
    }

    @Test
    void requestsOfASessionAreAnsweredInItsOrderWithItsOwnWritesSeen() {
        Ensemble ensemble = Ensemble.started(2, 3, 1);
        for (SimServer server : ensemble.servers()) {
            ScriptedClient client = ensemble.open(server);
            String path = "/fifo" + server.address();
            List<ScriptedClient.Call> calls = new ArrayList<>();
            calls.add(client.send(ScriptedClient.create(path, 0)));
            for (int i = 0; i < 50; i++) {
                calls.add(client.send(new SetData.Request(path, new byte[] {(byte) i}, i)));
                calls.add(client.send(new GetData.Request(path, false)));
                calls.add(client.send(new SetData.Request(path, new byte[0], 7_000)));
            }
            ensemble.await("all answers", () -> calls.stream().allMatch(call -> call.done));
            for (int i = 0; i < 50; i++) {
                assertThat(calls.get(1 + 3 * i).ok()).isTrue();
                GetData.Response read = (GetData.Response) calls.get(2 + 3 * i).body;
                assertThat(read.data()).containsExactly(i);
                assertThat(calls.get(3 + 3 * i).error()).isEqualTo(ErrorCode.BAD_VERSION);
            }
        }
        ensemble.awaitEqual();
    }

    @Test
    void aMultiThroughAFollowerIsOneTransaction() {
        Ensemble ensemble = Ensemble.started(3, 3, 0);
        ScriptedClient client = ensemble.open(ensemble.follower());
        ensemble.ok(
                client,
                new Multi.Request(List.of(
                        ScriptedClient.create("/m", 0),
                        ScriptedClient.create("/m/a", 0),
                        ScriptedClient.create("/m/b", 0))));
        ScriptedClient.Call failed = ensemble.call(
                client, new Multi.Request(List.of(new Delete.Request("/m/a", -1), new Delete.Request("/none", -1))));
        assertThat(failed.done).isTrue();
        ensemble.ok(client, new Exists.Request("/m/a", false));
        ensemble.awaitEqual();
    }

    @Test
    void aWatchFiresAtAnotherMemberThanTheWrite() {
        Ensemble ensemble = Ensemble.started(4, 3, 0);
        ScriptedClient watcher = ensemble.open(ensemble.follower(0));
        ScriptedClient writer = ensemble.open(ensemble.follower(1));
        ensemble.call(watcher, new Exists.Request("/watched", true));
        ensemble.ok(writer, ScriptedClient.create("/watched", 0));
        ensemble.await("the event", () -> watcher.watchEvents.size() == 1);
        assertThat(watcher.watchEvents.get(0).type()).isEqualTo(WatchEventType.NODE_CREATED);
    }

    @Test
    void acknowledgedWritesAndSessionsSurviveTheLeader() {
        Ensemble ensemble = Ensemble.started(5, 3, 0);
        ScriptedClient before = ensemble.open(ensemble.follower());
        ensemble.ok(before, ScriptedClient.create("/kept", 0));
        ensemble.ok(before, ScriptedClient.create("/mine", EPHEMERAL));
        SimServer old = ensemble.leader();
        old.crash();
        ensemble.await("the connection to close", () -> before.closed);
        assertThat(before.closeReason).isEqualTo(CloseReason.NOT_SERVING);
        ensemble.awaitAllServing();
        ScriptedClient after = ensemble.resume(before, ensemble.follower());
        assertThat(after.isConnected()).isTrue();
        ensemble.ok(after, new Exists.Request("/kept", false));
        ensemble.ok(after, new Exists.Request("/mine", false));
        ensemble.ok(after, ScriptedClient.create("/more", 0));
        old.start();
        ensemble.awaitEqual();
        ScriptedClient there = ensemble.open(old);
        ensemble.ok(there, new Exists.Request("/more", false));
    }

    /** Two followers that each send their votes into a dead connection cannot elect a leader. */
    @Test
    void membersReplaceAForgottenElectionConnectionWithinFourTicks() {
        Ensemble ensemble = Ensemble.started(5, 3, 0);
        ensemble.run(100 * Ensemble.TICK);
        SimServer old = ensemble.leader();
        ensemble.network().forgetBetween(ensemble.follower(0), ensemble.follower(1));
        ensemble.run(100 * Ensemble.TICK);
        old.crash();
        long since = ensemble.now();
        ensemble.awaitAllServing();
        assertThat(ensemble.now() - since).isLessThan(4 * Ensemble.TICK);
    }

    /**
     * A member must close a client's abandoned connection. The session stays alive, since its client uses it on another
     * member.
     */
    @Test
    void aMemberClosesTheForgottenConnectionOfAClientThatHasMoved() {
        Ensemble ensemble = Ensemble.started(6, 3, 0);
        for (SimServer left : ensemble.servers()) {
            ScriptedClient client = ensemble.open(left);
            ensemble.network().forgetBetween(client, left);
            SimServer next = ensemble.servers().get(left.address() % 3);
            ScriptedClient moved = ensemble.resume(client, next);
            ensemble.run(5 * Ensemble.TIMEOUT_MILLIS * Ensemble.MILLI);
            assertThat(client.closeReason).as("at %s", left).isEqualTo(CloseReason.SESSION_MOVED);
            assertThat(moved.isConnected()).isTrue();
        }
    }

    @Test
    void aSessionEndsWithItsEphemeralsWhenItsClientIsSilentAndNotBefore() {
        Ensemble ensemble = Ensemble.started(6, 3, 0);
        ScriptedClient client = ensemble.open(ensemble.follower());
        ScriptedClient other = ensemble.open(ensemble.leader());
        ensemble.ok(client, ScriptedClient.create("/e", EPHEMERAL));
        // Let many session timeouts pass. The session must stay alive, although the leader hears of it only through the
        // follower.
        ensemble.run(10 * Ensemble.SECOND);
        ensemble.ok(other, new Exists.Request("/e", false));
        client.pinging = false;
        long silentSince = ensemble.now();
        ensemble.await(
                "the session to end",
                () -> ensemble.call(other, new Exists.Request("/e", false)).error() == ErrorCode.NO_NODE);
        long lived = ensemble.now() - silentSince;
        // The last ping may be a third of the timeout old when pinging stops.
        assertThat(lived).isGreaterThan(Ensemble.TIMEOUT_MILLIS * Ensemble.MILLI * 2 / 3);
        assertThat(lived).isLessThan(3 * Ensemble.TIMEOUT_MILLIS * Ensemble.MILLI);
        ensemble.await("its connection to close", () -> client.closed);
        for (SimServer server : ensemble.servers()) {
            ScriptedClient again = ensemble.resume(client, server);
            assertThat(again.isConnected()).isFalse();
            assertThat(again.closeReason).isEqualTo(CloseReason.RESUME_REFUSED);
        }
        ensemble.awaitEqual();
        assertThat(ensemble.leader().view().ephemerals()).isEmpty();
    }

    /**
     * The client extends its lease when it receives the reply, so the session must not expire while that reply is on
     * its way.
     */
    @Test
    void aSyncRenewsASessionWhileItsFollowerGetsNoPings() {
        Ensemble ensemble = Ensemble.started(7, 3, 0);
        SimServer follower = ensemble.follower();
        ScriptedClient client = ensemble.open(follower);
        client.pinging = false;
        ensemble.run(850 * Ensemble.MILLI);
        ensemble.network().cut(ensemble.leader(), follower);
        ScriptedClient.Call sync = client.send(new Sync.Request("/"));
        ensemble.run(400 * Ensemble.MILLI);
        ensemble.heal();
        ensemble.await("the reply", () -> sync.done);
        assertThat(ensemble.leader().view().serverStats().counters().get(Counter.EXPIRED_SESSIONS))
                .isZero();
        assertThat(sync.ok()).isTrue();
    }

    @Test
    void anElectionExpiresNoSession() {
        Ensemble ensemble = Ensemble.started(7, 5, 0);
        List<ScriptedClient> clients = ensemble.servers().stream()
                .flatMap(server -> Stream.generate(() -> ensemble.open(server)).limit(5))
                .toList();
        for (ScriptedClient client : clients) {
            ensemble.ok(client, ScriptedClient.create("/e" + client.id(), EPHEMERAL));
        }
        SimServer old = ensemble.leader();
        old.crash();
        ensemble.awaitAllServing();
        // Reconnect all clients late, but within one session timeout of the new leader taking over.
        ensemble.run(Ensemble.TIMEOUT_MILLIS * Ensemble.MILLI * 3 / 4);
        SimServer target = ensemble.follower();
        for (ScriptedClient client : clients) {
            assertThat(ensemble.resume(client, target).isConnected()).isTrue();
        }
        assertThat(ensemble.leader().view().serverStats().counters().get(Counter.EXPIRED_SESSIONS))
                .isZero();
        assertThat(ensemble.leader().view().ephemerals()).hasSize(clients.size());
    }

    @Test
    void aSessionMovesAndItsFormerConnectionWritesNoMore() {
        Ensemble ensemble = Ensemble.started(8, 3, 0);
        ScriptedClient here = ensemble.open(ensemble.follower(0));
        ensemble.ok(here, ScriptedClient.create("/s", 0));
        ScriptedClient there = ensemble.resume(here, ensemble.follower(1));
        assertThat(there.isConnected()).isTrue();
        ScriptedClient.Call late = here.send(ScriptedClient.create("/late", 0));
        ensemble.await("the previous connection to close", () -> late.done);
        assertThat(late.lost).isTrue();
        assertThat(here.closeReason).isEqualTo(CloseReason.SESSION_MOVED);
        ensemble.ok(there, ScriptedClient.create("/s/there", 0));
        assertThat(ensemble.call(there, new Exists.Request("/late", false)).error())
                .isEqualTo(ErrorCode.NO_NODE);

        ensemble.awaitEqual();
        ScriptedClient atLeader = ensemble.resume(there, ensemble.leader());
        assertThat(atLeader.isConnected()).isTrue();
        ensemble.ok(atLeader, ScriptedClient.create("/s/leader", 0));
        ensemble.awaitEqual();
        ScriptedClient back = ensemble.resume(atLeader, ensemble.follower(0));
        assertThat(back.isConnected()).isTrue();
        atLeader.send(ScriptedClient.create("/late", 0));
        ensemble.await("the connection at the leader to close", () -> atLeader.closed);
        assertThat(atLeader.closeReason).isEqualTo(CloseReason.SESSION_MOVED);
        ensemble.ok(back, ScriptedClient.create("/late", 0));
    }

    /** ZooKeeper's FAQ expires a session by closing a second handle, from which the first may have taken it back. */
    @Test
    void aHandleClosesItsSessionAlthoughAnotherHasResumedIt() {
        Ensemble ensemble = Ensemble.started(8, 3, 0);
        for (SimServer server : ensemble.servers()) {
            SimServer next = ensemble.servers().get(server.address() % 3);
            ScriptedClient closing = ensemble.open(server);
            ScriptedClient other = ensemble.resume(closing, next);

            ensemble.ok(closing, new CloseSession.Request());

            ensemble.await("the other connection to close", () -> other.closed);
            assertThat(other.closeReason).isEqualTo(CloseReason.SESSION_EXPIRED);
        }
    }

    @Test
    void aClientClosesItsSessionThroughAFollower() {
        Ensemble ensemble = Ensemble.started(9, 3, 0);
        ScriptedClient client = ensemble.open(ensemble.follower());
        ensemble.ok(client, ScriptedClient.create("/e", EPHEMERAL));
        ScriptedClient.Call close = ensemble.call(client, new CloseSession.Request());
        assertThat(close.ok()).isTrue();
        assertThat(client.closeReason).isEqualTo(CloseReason.SESSION_CLOSED);
        ensemble.awaitEqual();
        ScriptedClient other = ensemble.open(ensemble.leader());
        assertThat(ensemble.call(other, new Exists.Request("/e", false)).error())
                .isEqualTo(ErrorCode.NO_NODE);
    }

    @Test
    void aWrongPasswordHarmsNoSession() {
        Ensemble ensemble = Ensemble.started(10, 3, 0);
        ScriptedClient victim = ensemble.open(ensemble.follower(0));
        ScriptedClient thief = ensemble.begin(
                ensemble.follower(1), new ConnectRequest(0, 0, 1_000, victim.id(), new byte[16], false), 0);
        ensemble.await("the refusal", () -> thief.closed);
        assertThat(thief.closeReason).isEqualTo(CloseReason.RESUME_REFUSED);
        ensemble.ok(victim, ScriptedClient.create("/still", 0));
    }

    @Test
    void syncAtALaggingFollowerShowsTheLatestWrite() {
        Ensemble ensemble = Ensemble.started(11, 3, 1);
        for (SimServer lagging : ensemble.servers()) {
            ScriptedClient writer = ensemble.open(ensemble.leader());
            ScriptedClient reader = ensemble.open(lagging);
            lagging.disk().slow(lagging == ensemble.leader() ? Ensemble.MILLI : 80 * Ensemble.MILLI);
            for (int i = 0; i < 20; i++) {
                String path = "/sync" + lagging.address() + "-" + i;
                ensemble.ok(writer, ScriptedClient.create(path, 0));
                ScriptedClient.Call sync = reader.send(new Sync.Request("/"));
                ScriptedClient.Call read = reader.send(new Exists.Request(path, false));
                ensemble.await("the read", () -> read.done);
                assertThat(sync.ok()).isTrue();
                assertThat(read.ok()).isTrue();
            }
            lagging.disk().slow(2 * Ensemble.MILLI);
        }
    }

    @Test
    void aLeaderThatIsCutOffAnswersNeitherWritesNorSyncs() {
        Ensemble ensemble = Ensemble.started(12, 3, 0);
        SimServer old = ensemble.leader();
        ScriptedClient client = ensemble.open(old);
        ensemble.isolate(old);
        ScriptedClient.Call sync = client.send(new Sync.Request("/"));
        ScriptedClient.Call write = client.send(ScriptedClient.create("/unanswered", 0));
        ensemble.await("the old leader to give up", () -> !old.isServing());
        ensemble.await("the calls to complete", () -> sync.done && write.done);
        assertThat(sync.lost).isTrue();
        assertThat(write.lost).isTrue();
        ensemble.await(
                "another leader",
                () -> ensemble.servers().stream().anyMatch(server -> server != old && server.isLeader()));
        ScriptedClient other = ensemble.open(ensemble.leader());
        ensemble.ok(other, ScriptedClient.create("/answered", 0));
        ensemble.heal();
        ensemble.awaitEqual();
    }

    @Test
    void aLeaderThatIsCutOffAnswersNoReadOfAResumedSession() {
        Ensemble ensemble = Ensemble.started(12, 3, 0);
        SimServer old = ensemble.leader();
        ScriptedClient before = ensemble.open(ensemble.follower());
        ensemble.isolate(old);
        // The old leader cannot rule out that the session has just sent a write to its successor, so it must not answer
        // the session's reads.
        ScriptedClient after = ensemble.resume(before, old);
        assertThat(after.isConnected()).isTrue();
        ScriptedClient.Call read = after.send(new Exists.Request("/", false));
        ensemble.await("the read to complete", () -> read.done);
        assertThat(read.lost).isTrue();
    }

    @Test
    void whoDoesNotServeTakesNoClients() {
        Ensemble ensemble = Ensemble.started(13, 3, 0);
        SimServer lonely = ensemble.follower();
        ensemble.isolate(lonely);
        ensemble.await("the follower to give up", () -> !lonely.isServing());
        ScriptedClient client = ensemble.begin(lonely, new ConnectRequest(0, 0, 1_000, 0, new byte[16], false), 0);
        ensemble.await("the refusal", () -> client.closed);
        assertThat(client.closeReason).isEqualTo(CloseReason.NOT_SERVING);
        ensemble.heal();
        ensemble.awaitEqual();
        ensemble.open(lonely);
    }

    @Test
    void withoutALeaderReadsAreServedToThoseWhoAgree() {
        Ensemble ensemble = Ensemble.started(19, 3, 0);
        SimServer lonely = ensemble.follower();
        ScriptedClient client = ensemble.open(lonely);
        ensemble.ok(client, ScriptedClient.create("/seen", 0));
        ensemble.awaitEqual();
        ensemble.isolate(lonely);
        ensemble.await("read-only mode", lonely::isReadOnly);
        assertThat(client.closed).isTrue();

        ScriptedClient strict = ensemble.begin(lonely, new ConnectRequest(0, 0, 1_000, 0, new byte[16], false), 0);
        ensemble.await("the refusal", () -> strict.closed);
        assertThat(strict.closeReason).isEqualTo(CloseReason.NOT_SERVING);

        ScriptedClient reader = ensemble.begin(lonely, new ConnectRequest(0, 0, 1_000, 0, new byte[16], true), 0);
        ensemble.await("a session", reader::isConnected);
        assertThat(reader.session.readOnly()).isTrue();
        ScriptedClient.Call write = reader.send(ScriptedClient.create("/unseen", 0));
        ScriptedClient.Call sync = reader.send(new Sync.Request("/"));
        ScriptedClient.Call read = reader.send(new Exists.Request("/seen", false));
        ensemble.await("the answers", () -> read.done);
        assertThat(write.error()).isEqualTo(ErrorCode.NOT_READ_ONLY);
        assertThat(sync.error()).isEqualTo(ErrorCode.NOT_READ_ONLY);
        assertThat(read.ok()).isTrue();

        ConnectRequest again =
                new ConnectRequest(0, client.lastZxid, 1_000, client.id(), client.session.password(), true);
        ScriptedClient known = ensemble.begin(lonely, again, client.lastXid());
        ensemble.await("the locally known session to resume", known::isConnected);
        assertThat(ensemble.call(known, new CloseSession.Request()).error()).isEqualTo(ErrorCode.NOT_READ_ONLY);

        ScriptedClient elsewhere = ensemble.open(ensemble.leader());
        ConnectRequest unknown = new ConnectRequest(0, 0, 1_000, elsewhere.id(), elsewhere.session.password(), true);
        ScriptedClient stranger = ensemble.begin(lonely, unknown, 0);
        ensemble.await("the unknown session's connection to close", () -> stranger.closed);
        assertThat(stranger.session).isNull();

        ScriptedClient shortLived = ensemble.begin(lonely, new ConnectRequest(0, 0, 1_000, 0, new byte[16], true), 0);
        ensemble.await("a session", shortLived::isConnected);
        assertThat(ensemble.call(shortLived, new CloseSession.Request()).ok()).isTrue();
        assertThat(shortLived.closeReason).isEqualTo(CloseReason.SESSION_CLOSED);

        ensemble.heal();
        ensemble.await("the end of read-only mode", () -> reader.closed);
        ensemble.awaitEqual();
        ensemble.ok(ensemble.open(lonely), new Exists.Request("/seen", false));
    }

    /** ZOOKEEPER-2845: a transaction that a member logged, but no leader committed, must not stay in its tree. */
    @Test
    void anUndecidedTailIsCutAndTheTreeRebuilt() {
        Ensemble ensemble = Ensemble.started(14, 3, 0);
        SimServer old = ensemble.leader();
        ScriptedClient client = ensemble.open(old);
        ensemble.ok(client, ScriptedClient.create("/decided", 0));
        ensemble.awaitEqual();
        ensemble.isolate(old);
        client.send(ScriptedClient.create("/undecided", 0));
        ensemble.run(20 * Ensemble.MILLI);
        old.crash();
        ensemble.awaitAllServing();
        // The committed transactions are from the same epoch as the member's uncommitted ones, so it truncates its log
        // instead of receiving a snapshot.
        ensemble.heal();
        old.start();
        ensemble.awaitEqual();
        assertThat(ensemble.covered(CoveragePoint.DISK_TREE_REBUILT) + ensemble.covered(CoveragePoint.SYNC_SNAP))
                .isPositive();
        ScriptedClient there = ensemble.open(old);
        ensemble.ok(there, new Exists.Request("/decided", false));
        assertThat(ensemble.call(there, new Exists.Request("/undecided", false)).error())
                .isEqualTo(ErrorCode.NO_NODE);
    }

    @Test
    void aMemberThatMissedTooMuchGetsASnapshotAndGoesOnFromThere() {
        Ensemble ensemble = Ensemble.started(15, 3, 0, config -> withWindow(config, 5));
        SimServer away = ensemble.follower();
        away.crash();
        ensemble.awaitAllServing();
        ScriptedClient writer = ensemble.open(ensemble.leader());
        for (int i = 0; i < 100; i++) {
            ensemble.ok(writer, ScriptedClient.create("/s" + i, i % 10 == 0 ? EPHEMERAL : 0));
        }
        away.start();
        ensemble.awaitEqual();
        assertThat(ensemble.covered(CoveragePoint.SYNC_SNAP)).isPositive();
        ensemble.ok(writer, ScriptedClient.create("/afterwards", 0));
        away.crash();
        away.start();
        ensemble.awaitEqual();
        ensemble.ok(ensemble.open(away), new Exists.Request("/afterwards", false));
    }

    @Test
    void aMemberThatMissedALittleGetsItFromTheLog() {
        Ensemble ensemble = Ensemble.started(16, 3, 0, config -> withWindow(config, 1_000));
        SimServer away = ensemble.follower();
        away.crash();
        ensemble.awaitAllServing();
        ScriptedClient writer = ensemble.open(ensemble.leader());
        for (int i = 0; i < 100; i++) {
            ensemble.ok(writer, ScriptedClient.create("/s" + i, 0));
        }
        away.start();
        ensemble.awaitEqual();
        assertThat(ensemble.covered(CoveragePoint.SYNC_FROM_LOG)).isPositive();
        assertThat(ensemble.covered(CoveragePoint.SYNC_SNAP)).isZero();
    }

    @Test
    void anObserverServesButDoesNotDecide() {
        Ensemble ensemble = Ensemble.started(17, 3, 2);
        SimServer observer = ensemble.member(4);
        ScriptedClient client = ensemble.open(observer);
        ensemble.ok(client, ScriptedClient.create("/o", 0));
        ensemble.follower(0).crash();
        ensemble.ok(client, ScriptedClient.create("/o/minority", 0));
        ensemble.follower(0).crash();
        ScriptedClient.Call call = client.send(ScriptedClient.create("/o/none", 0));
        ensemble.await("the member to stop serving", () -> !observer.isServing());
        ensemble.await("the call to complete", () -> call.done);
        assertThat(call.lost).isTrue();
    }

    /** ZOOKEEPER-4646, 4785: an acknowledged transaction must be on the disks of a quorum. */
    @Test
    void whatIsAcknowledgedSurvivesTheCrashOfAll() {
        Ensemble ensemble = Ensemble.started(20, 3, 0);
        for (int i = 0; i < 10; i++) {
            ScriptedClient client = ensemble.open(i % 2 == 0 ? ensemble.leader() : ensemble.follower());
            // The replying member writes fast and the others write slowly. The reply must wait until a quorum has
            // written.
            ensemble.servers().forEach(server -> server.disk().slow(200 * Ensemble.MILLI));
            client.server.disk().slow(Ensemble.MILLI);
            String path = "/all" + i;
            ensemble.ok(client, ScriptedClient.create(path, 0));
            ensemble.servers().forEach(SimServer::crash);
            ensemble.servers().forEach(server -> server.disk().slow(2 * Ensemble.MILLI));
            // Start the two members with the shortest logs first. This is the worst case, since the member that stays
            // down has at least as much on its disk as either of them.
            List<SimServer> poorestFirst = new ArrayList<>(ensemble.servers());
            poorestFirst.sort(Comparator.comparingLong(server -> server.stored().durableZxid()));
            poorestFirst.subList(0, 2).forEach(SimServer::start);
            ensemble.awaitAllServing();
            ensemble.ok(ensemble.open(ensemble.leader()), new Exists.Request(path, false));
            poorestFirst.get(2).start();
            ensemble.awaitAllServing();
        }
    }

    /**
     * After a reconnection, a sync must wait for a write that the leader has held back. Otherwise the client would
     * conclude that its create was lost, and leave a znode that blocks a lock.
     */
    @Test
    void aSyncAfterAReconnectionWaitsForTheWriteThatTheLeaderHasHeldBack() {
        Ensemble ensemble = Ensemble.started(
                21, 3, 0, config -> config.withLimits(new ServerLimits(1_000, 4 << 20, 16 << 20, 2, 100_000, 8, 100)));
        ScriptedClient client = ensemble.open(ensemble.follower());
        ScriptedClient other = ensemble.open(ensemble.follower(1));
        ensemble.servers().forEach(server -> server.disk().stallUntil(ensemble.now() + 2 * Ensemble.TICK));
        for (int i = 0; i < 20; i++) {
            other.send(new SetData.Request("/", new byte[0], -1));
        }
        ensemble.run(20 * Ensemble.MILLI);
        client.send(ScriptedClient.create("/lock", 1));
        ensemble.run(20 * Ensemble.MILLI);
        client.drop();

        ScriptedClient again = ensemble.resume(client, ensemble.follower());
        again.send(new Sync.Request("/"));
        assertThat(ensemble.call(again, new Exists.Request("/lock", false)).ok())
                .isTrue();
    }

    @Test
    void aSyncFromApacheWaitsForTheHeldBackWritesOfOtherSessions() {
        Ensemble ensemble = Ensemble.started(
                21,
                3,
                0,
                config -> config.withLimits(new ServerLimits(1_000, 4 << 20, 16 << 20, 2, 100_000, 8, 100))
                        .withEnsemble(config.ensemble().withPeerVersion(PeerVersion.APACHE)));
        ScriptedClient client = ensemble.open(ensemble.follower());
        ScriptedClient other = ensemble.open(ensemble.follower());
        ensemble.servers().forEach(server -> server.disk().stallUntil(ensemble.now() + Ensemble.TICK));
        for (int i = 0; i < 20; i++) {
            other.send(ScriptedClient.create("/n" + i, 0));
        }
        ensemble.run(20 * Ensemble.MILLI);

        client.send(new Sync.Request("/"));

        assertThat(ensemble.call(client, new Exists.Request("/n19", false)).ok())
                .isTrue();
    }

    @Test
    void aLeaderDisconnectsALearnerThatForwardsTooMuch() {
        int bytesMax = 100_000;
        Ensemble ensemble = Ensemble.started(
                21, 3, 0, config -> config.withLimits(new ServerLimits(1_000, 4 << 20, 16 << 20, 2, bytesMax, 8, 100)));
        SimServer leader = ensemble.leader();
        SimServer follower = ensemble.follower();
        ScriptedClient client = ensemble.open(follower);
        ScriptedClient other = ensemble.open(ensemble.follower(1));
        ensemble.servers().forEach(server -> server.disk().slow(100 * Ensemble.MILLI));
        // Imitate a learner that ignores the limit on outstanding forwarded writes.
        WireWriter body = new WireWriter();
        new SetData.Request("/", new byte[bytesMax / 10], -1).writeTo(body);
        for (int i = 0; i < 40; i++) {
            leader.step(s -> s.received(
                    follower.address(),
                    new PeerMessage.Request(client.id(), -1, OpCode.SET_DATA.code(), body.toByteArray(), List.of())));
        }
        ensemble.await("the learner to stop serving", () -> !follower.isServing());
        ensemble.ok(other, ScriptedClient.create("/served", 0));
        ensemble.awaitEqual();
        GetData.Response root = ensemble.ok(other, new GetData.Request("/", false));
        assertThat(root.stat().version())
                .as("writes that were applied without waiting")
                .isEqualTo(2);
    }

    @Test
    void anEnsembleOfOneServes() {
        Ensemble ensemble = Ensemble.started(18, 1, 0);
        SimServer only = ensemble.leader();
        ScriptedClient client = ensemble.open(only);
        ensemble.ok(client, new Create.Request("/one", new byte[0], dev.baton.data.Acl.OPEN, 0));
        ensemble.ok(client, new Sync.Request("/"));
        only.crash();
        only.start();
        ensemble.awaitAllServing();
        ensemble.ok(ensemble.open(only), new Exists.Request("/one", false));
    }
}
