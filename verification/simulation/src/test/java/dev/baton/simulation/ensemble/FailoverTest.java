package dev.baton.simulation.ensemble;

import static dev.baton.simulation.ensemble.Ensemble.MILLI;
import static dev.baton.simulation.ensemble.Ensemble.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.statemachine.CloseReason;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.ZabConfig;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.process.SimServer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a leader is replaced and when it is not, with the timeouts of ZooKeeper's usual {@code zoo.cfg}. */
class FailoverTest {
    private Ensemble ensemble;

    private SimServer start(int voters, int observers, UnaryOperator<ZabConfig> change) {
        ensemble = Ensemble.started(
                3,
                voters,
                observers,
                config -> config.withEnsemble(change.apply(ZabConfig.of(
                        config.ensemble().self(), config.ensemble().ensembleConfig(), 2 * SECOND, 10, 5))));
        ensemble.run(5 * SECOND);
        return ensemble.leader();
    }

    private SimServer start() {
        return start(3, 0, zab -> zab);
    }

    private long nanosUntilReplaced(SimServer leader) {
        long begun = ensemble.now();
        ensemble.await(
                "another leader",
                () -> ensemble.servers().stream().anyMatch(member -> member != leader && member.isLeader()));
        return ensemble.now() - begun;
    }

    @Test
    void eachSilentLeaderIsReplacedSoonAfterLeaderTimeoutAndLogsItsPause() {
        start();
        for (int i = 0; i < 4; i++) {
            SimServer leader = ensemble.leader();
            leader.pause(3 * SECOND);

            assertThat(nanosUntilReplaced(leader)).isLessThan(2_500 * MILLI);

            ensemble.run(7 * SECOND);
            assertThat(ensemble.events(leader, "ensembleProblem[WARN, this leader was paused"))
                    .last()
                    .asString()
                    .contains("leaderTimeout=2000");
        }
    }

    /** The short pause is as long as TCP's backoff makes one second of packet loss. */
    @Test
    void aShortPauseOfTheLeaderOrALongOneOfTheWholeMachineCausesNoElection() {
        SimServer leader = start();
        long epoch = leader.stats().epoch();
        for (int i = 0; i < 10; i++) {
            leader.pause(1_750 * MILLI);
            ensemble.run(2_030 * MILLI);
            // The followers wake first, and find nothing in their sockets.
            ensemble.servers().forEach(member -> member.pause(4 * SECOND + (member == leader ? 200 * MILLI : 0)));
            ensemble.run(5 * SECOND);
        }

        assertThat(ensemble.leader().stats().epoch()).isEqualTo(epoch);
    }

    @Test
    void anApacheLeaderGetsSyncLimit() {
        SimServer leader = start(3, 0, zab -> zab.self() == 3 ? zab.withPeerVersion(PeerVersion.APACHE) : zab);
        ensemble.isolate(leader);

        assertThat(nanosUntilReplaced(leader)).isBetween(9 * SECOND, 11 * SECOND);
    }

    /** Otherwise its clients would see no reason to move until it gives up its role, after syncLimit. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatIsCutOffAnswersNoPingsAheadOfAWriteAndTakesNoClients(boolean observer) {
        SimServer leader = start(3, 1, zab -> zab);
        ScriptedClient client = ensemble.open(observer ? ensemble.member(4) : leader);
        ensemble.isolate(leader);
        // Without another leader, the observer has nowhere to go.
        ensemble.member(1).crash();
        client.send(ScriptedClient.create("/a", 0));
        ensemble.run(2 * SECOND);
        int answered = client.pongCount;

        ensemble.run(3 * SECOND);

        assertThat(client.isConnected()).isTrue();
        assertThat(client.pongCount).isPositive().isEqualTo(answered);
        assertThat(ensemble.resume(client, client.server).closeReason).isEqualTo(CloseReason.NOT_SERVING);
    }

    /** Their clients may know no other server, and would lose their sessions. */
    @Test
    void aDeposedLeaderAndItsObserverJoinTheNextLeaderBeforeSyncLimit() {
        SimServer leader = start(3, 1, zab -> zab);
        long epoch = leader.stats().epoch();
        ensemble.network().block(traffic -> traffic.listener() == leader && traffic.port() == Network.QUORUM_PORT);
        nanosUntilReplaced(leader);

        ensemble.run(SECOND);

        assertThat(ensemble.servers()).allMatch(member -> member.stats().epoch() > epoch);
    }

    @Test
    void aWinnerThatNobodyCanConnectToFollowsAnotherMember() {
        SimServer leader = start();
        SimServer winner = ensemble.member(2);
        ensemble.network().block(traffic -> traffic.listener() == winner && traffic.port() == Network.QUORUM_PORT);
        leader.crash();

        assertThat(nanosUntilReplaced(leader)).isLessThan(12 * SECOND);
        assertThat(ensemble.leader()).isSameAs(ensemble.member(1));
    }

    @Test
    void aWinnerThatGivesUpBeforeItsFollowersIsPassedOverToo() {
        SimServer leader = start();
        // One follower still confirms the leader to the other, so both try to join it again.
        ensemble.network().block(traffic -> traffic.listener() == leader && traffic.port() == Network.QUORUM_PORT);
        ensemble.network().resetBetween(leader, ensemble.member(1));
        ensemble.member(1).pause(500 * MILLI);

        assertThat(nanosUntilReplaced(leader)).isLessThan(12 * SECOND);
    }

    @Test
    void aWinnerThatLostItsVoterToAnUnreachableCandidateStandsAgain() {
        SimServer leader = start();
        ensemble.member(1).crash();
        ensemble.ok(ensemble.open(leader), ScriptedClient.create("/a", 0));
        leader.crash();
        // Member 2 wins, but member 1 has just started and waits a tick for the third voter, which has the better vote.
        ensemble.member(1).start();
        ensemble.run(SECOND);
        ensemble.network().block(traffic -> traffic.listener() == leader && traffic.port() == Network.QUORUM_PORT);
        leader.start();

        assertThat(nanosUntilReplaced(leader)).isLessThan(15 * SECOND);
    }

    @Test
    void theOnlyMemberWithAWriteIsNotPassedOverForGood() {
        SimServer leader = start();
        SimServer winner = ensemble.member(2);
        ensemble.member(1).crash();
        ensemble.ok(ensemble.open(leader), ScriptedClient.create("/a", 0));
        ensemble.network().block(traffic -> traffic.listener() == winner && traffic.port() == Network.QUORUM_PORT);
        leader.crash();
        ensemble.member(1).start();

        ensemble.run(60 * SECOND);
        assertThat(ensemble.servers()).noneMatch(SimServer::isLeader);

        ensemble.heal();
        nanosUntilReplaced(leader);
        assertThat(ensemble.leader()).isSameAs(winner);
    }

    @Test
    void patienceGrowsUntilAHandshakeSucceedsAndThenReturnsToNormal() {
        SimServer first = start(3, 0, zab -> ZabConfig.of(zab.self(), zab.ensembleConfig(), SECOND, 20, 2));
        // Storing an epoch takes longer than twice syncLimit.
        ensemble.servers()
                .forEach(member -> member.onEpochs(epochs -> member.disk().stallUntil(ensemble.now() + 5 * SECOND)));
        first.crash();
        nanosUntilReplaced(first);

        ensemble.servers().forEach(member -> member.onEpochs(epochs -> {}));
        first.start();
        ensemble.run(60 * SECOND);
        SimServer second = ensemble.leader();
        ensemble.isolate(second);

        assertThat(nanosUntilReplaced(second)).isLessThan(2_200 * MILLI);
    }

    @Test
    void followersNeedNotReachEachOther() {
        SimServer leader = start(5, 0, zab -> zab);
        ensemble.member(3).crash();
        ensemble.network()
                .block(traffic -> traffic.involves(ensemble.member(1)) && traffic.involves(ensemble.member(2)));
        leader.crash();

        assertThat(nanosUntilReplaced(leader)).isLessThan(2 * SECOND);
    }
}
