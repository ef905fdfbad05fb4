package dev.baton.server.zab;

import static dev.baton.server.zab.ZabProbe.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.zab.election.HistoryReport;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how a follower connects to a leader that accepts no learners yet. Apache ZooKeeper opens its port after the
 * election, and then waits for its quorum until {@code initLimit}.
 */
class ConnectToLeaderTest {
    private static final long LAST = Zxid.start(1) + 1;
    private static final long SECOND = 1_000 * ZabProbe.MILLI;

    private final ZabProbe probe = new ZabProbe(1, 3, state(1, 1, LAST));

    private static PeerMessage looking(long round) {
        return new PeerMessage.Election(new Notification(PeerState.LOOKING, new Vote(3, LAST, round, 1), ""));
    }

    /** Elects member 3 with the votes of this member and member 3. Member 2 is not running. */
    private void elect() {
        probe.persistAll();
        probe.step(zab -> zab.peerUp(3, PeerConnectionType.ELECTION));
        probe.from(3, looking(1)).pass(SECOND / 2);
        assertThat(probe.take()).endsWith("FOLLOWING DISCOVERY ELECTED", "connect 3");
    }

    /**
     * A follower that gave up early would leave the elected member waiting for it, and the ensemble without a leader.
     */
    @Test
    void triesAgainWhileTheLeaderIsReachable() {
        elect();
        for (int attempt = 0; attempt < 20; attempt++) {
            probe.linkDown(3).pass(SECOND / 10);
            assertThat(probe.take()).containsExactly("connect 3");
        }
    }

    /** A proxy in front of the leader accepts connections even while the leader's port is closed. */
    @Test
    void triesAgainIfTheConnectionEndsBeforeTheFirstMessage() {
        elect();
        for (int attempt = 0; attempt < 20; attempt++) {
            probe.linkUp(3).forget().linkDown(3).pass(SECOND / 10);
            assertThat(probe.take()).containsExactly("connect 3");
        }
    }

    /** The elected member may have joined another leader, and then refuses all learners. */
    @Test
    void givesUpAfterSyncLimit() {
        elect();
        assertThat(refuseFor(2 * SECOND)).containsOnly("connect 3");
        assertThat(refuseFor(SECOND)).anyMatch(line -> line.startsWith("LOOKING ELECTION"));
    }

    /** The limits are 2.5 s and 5 s. An Apache ZooKeeper leader sends nothing until it has a quorum. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitsSyncLimitForABatonLeaderAndInitLimitForAnApacheOne(boolean apache) {
        Notification vote = new Notification(PeerState.LOOKING, new Vote(3, LAST, 1, 1), "");
        HistoryReport marks = new HistoryReport(new HistoryEnd(1, LAST), new TreeMap<>());
        probe.from(3, new PeerMessage.Election(apache ? vote : vote.with(marks)))
                .pass(SECOND / 2);

        probe.linkUp(3).forget().pass(apache ? 4 * SECOND : 2 * SECOND);
        assertThat(probe.take()).isEmpty();
        assertThat(probe.pass(SECOND).take()).contains("LOOKING ELECTION LEADER_SILENT");
    }

    @Test
    void looksForAnotherLeaderAtOnceIfTheProcessEnds() {
        elect();
        probe.linkUp(3).forget();
        probe.step(zab -> zab.peerDown(3, PeerConnectionType.ELECTION)).linkDown(3);
        assertThat(probe.take()).contains("LOOKING ELECTION LEADER_LOST");
    }

    /**
     * An elected member can give up on its learners and start another election. It still accepts connections then, so a
     * follower that ignored its vote would wait for it until the timeout.
     */
    @Test
    void looksForAnotherLeaderAtOnceIfTheMemberBeginsAnotherElection() {
        elect();
        probe.linkUp(3).linkDown(3).pass(SECOND / 10).linkUp(3).forget().from(3, looking(2));
        assertThat(probe.take()).contains("LOOKING ELECTION LEADER_LOST");
    }

    /** A better vote reached the elected member before its own election ended. */
    @Test
    void looksForAnotherLeaderImmediatelyIfTheMemberVotesForABetterCandidate() {
        elect();
        Notification better = new Notification(PeerState.LOOKING, new Vote(2, LAST + 1, 1, 1), "");
        probe.linkUp(3).forget().from(3, new PeerMessage.Election(better));
        assertThat(probe.take()).contains("LOOKING ELECTION LEADER_LOST");
    }

    /**
     * In a larger ensemble, a member can be elected by the others' votes before this follower has received any vote
     * from it.
     */
    @Test
    void looksForAnotherLeaderImmediatelyIfTheFirstVoteOfTheMemberIsForAnotherElection() {
        ZabProbe ofFive = new ZabProbe(1, 5, state(1, 1, LAST));
        ofFive.persistAll();
        ofFive.from(2, looking(1)).from(4, looking(1)).pass(SECOND);
        assertThat(ofFive.take()).endsWith("FOLLOWING DISCOVERY ELECTED", "connect 3");
        ofFive.linkUp(3).forget().from(3, looking(2));
        assertThat(ofFive.take()).contains("LOOKING ELECTION LEADER_LOST");
    }

    /** Delayed votes can make two members elect each other. Neither of them has violated the protocol. */
    @Test
    void looksForAnotherLeaderIfTheMemberConnectsAsALearner() {
        elect();
        probe.linkUp(3).linkDown(3).linkUp(3).forget().from(3, probe.info(3, 1));
        assertThat(probe.take()).startsWith("disconnect 3 LEADER_LOST", "LOOKING ELECTION LEADER_LOST");
    }

    @Test
    void staysWithAnElectedMemberThatConfirmsThatItLeads() {
        elect();
        refuseFor(SECOND);
        probe.from(3, new PeerMessage.Election(new Notification(PeerState.LEADING, new Vote(3, LAST, 1, 1), "")));
        assertThat(refuseFor(SECOND)).contains("connect 3").noneMatch(line -> line.startsWith("LOOKING"));
    }

    /**
     * An elected member whose disk stalls must disconnect its followers. They would otherwise wait for it,
     * although they could elect another leader.
     */
    @Test
    void anElectedMemberWithAStalledDiskSendsItsFollowersAway() {
        ZabProbe elected = new ZabProbe(3, 3, state(1, 1, LAST)).persistAll().elected();
        elected.linkUp(1).from(1, elected.info(1, 1)).pass(3 * SECOND);
        assertThat(elected.take()).contains("LOOKING ELECTION STORAGE_BEHIND");

        elected.linkUp(1).from(1, elected.info(1, 1));
        assertThat(elected.take()).containsExactly("disconnect 1 NOT_LEADING");
        elected.from(1, looking(1));
        assertThat(elected.take()).containsExactly("to 1: LOOKING none/r1");
    }

    private List<String> refuseFor(long nanos) {
        List<String> effects = new ArrayList<>();
        for (long passed = 0; passed < nanos; passed += SECOND / 10) {
            effects.addAll(probe.linkDown(3).pass(SECOND / 10).take());
        }
        return effects;
    }

    @Test
    void staysWithAnElectedMemberThatRepeatsItsVote() {
        elect();
        probe.linkUp(3).forget().from(3, looking(1));
        assertThat(probe.take()).noneMatch(line -> line.startsWith("LOOKING"));
    }
}
