package dev.baton.server.zab;

import static dev.baton.server.zab.ZabProbe.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.data.AclId;
import dev.baton.server.ensemble.TestConfigs;
import dev.baton.server.zab.election.HistoryReport;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.InvariantViolationException;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.ReplicaLog;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.log.ZxidRanges;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a leader does, and what it must not do too early. */
class LeaderTest {
    private static final long E1 = Zxid.start(1);
    private static final long E2 = Zxid.start(2);
    private static final byte[] NO_BODY = new byte[0];

    /** ZOOKEEPER-1291: the leader's own promise is durable before any learner receives the epoch. */
    @Test
    void zk1291_theLeaderSendsItsEpochOnceItIsDurable() {
        ZabProbe probe = new ZabProbe(3, 3, state(1, 1, E1 + 1)).elected().forget();
        probe.linkUp(1).from(1, probe.info(1, 1));
        assertThat(probe.take()).containsExactly("#1 accepted=2 current=1", "to 1: LEADERINFO 0x200000000 after #1");
    }

    @Test
    void theEpochIsLargerThanAllAcceptedOnes() {
        ZabProbe probe = new ZabProbe(3, 3, state(1, 1, E1 + 1)).elected().forget();
        probe.linkUp(1).from(1, probe.info(1, 8));
        assertThat(probe.take()).containsExactly("#1 accepted=9 current=1", "to 1: LEADERINFO 0x900000000 after #1");
    }

    /** Walks through every step of the first leader of an empty ensemble. */
    @Test
    void fromElectionToService() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).elected();
        assertThat(probe.take())
                .containsExactly(
                        "LOOKING ELECTION START",
                        "to 1: LOOKING 3(0x0 e0)/r1",
                        "to 2: LOOKING 3(0x0 e0)/r1",
                        "LEADING DISCOVERY ELECTED");
        probe.promises(1, 0, 0, 0);
        assertThat(probe.take())
                .containsExactly(
                        "#1 accepted=1 current=0",
                        "to 1: LEADERINFO 0x100000000 after #1",
                        "#2 accepted=1 current=1",
                        "LEADING SYNCHRONIZATION PROGRESS",
                        "to 1: DIFF 0x0",
                        "to 1: NEWLEADER 0x100000000");
        probe.from(1, new PeerMessage.Ack(E1));
        assertThat(probe.take()).as("the leader's epoch is not durable yet").isEmpty();
        probe.persistAll();
        assertThat(probe.take()).containsExactly("LEADING BROADCAST PROGRESS", "to 1: UPTODATE");
        probe.propose(1);
        assertThat(probe.take()).containsExactly("#3 persist 0x100000001", "to 1: PROPOSAL 0x100000001");
        probe.persistAll();
        assertThat(probe.take()).as("one of three is no quorum").isEmpty();
        probe.from(1, new PeerMessage.Ack(E1 + 1));
        assertThat(probe.take()).containsExactly("to 1: COMMIT 0x100000001", "apply 0x100000001");
    }

    @Test
    void aLeaderWhoseDiskHangsCommitsAndAppliesWhatAQuorumHas() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        probe.propose(1);
        probe.from(1, new PeerMessage.Ack(E1 + 1)).forget();
        probe.from(2, new PeerMessage.Ack(E1 + 1));
        assertThat(probe.take())
                .containsExactly("to 1: COMMIT 0x100000001", "to 2: COMMIT 0x100000001", "apply 0x100000001");
    }

    /**
     * While its disk hangs, this member stays out of elections and another one leads. It could not store an epoch, so
     * electing it would only waste time.
     */
    @Test
    void aLeaderWhoseDiskHangsForSyncLimitStepsDownAndVotesWhenTheDiskAnswers() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        probe.propose(1);
        for (int i = 0; i < 9; i++) {
            probe.pass(250 * ZabProbe.MILLI)
                    .from(1, new PeerMessage.Ack(E1 + 1))
                    .from(2, new PeerMessage.Ack(E1 + 1));
        }
        assertThat(probe.zab.isServingLeader()).isTrue();
        probe.forget().pass(250 * ZabProbe.MILLI);
        assertThat(probe.take()).endsWith("LOOKING ELECTION STORAGE_BEHIND");
        probe.elected(2).pass(10_000 * ZabProbe.MILLI);
        assertThat(probe.take()).as("this member sends no vote").noneMatch(order -> order.contains("LOOKING 3("));
        probe.persistAll();
        assertThat(probe.take()).anyMatch(order -> order.contains("LOOKING 3(0x100000001 e1)"));
    }

    @Test
    void aLeaderStepsDownWhenTooMuchWaitsForItsDisk() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        byte[] large = new byte[1 << 20];
        for (int i = 1; i <= ReplicaLog.BACKLOG_BYTES_MAX / large.length; i++) {
            assertThat(probe.zab.isServingLeader()).isTrue();
            probe.propose(new LogEntry(E1 + i, large));
            probe.from(1, new PeerMessage.Ack(E1 + i)).from(2, new PeerMessage.Ack(E1 + i));
        }
        assertThat(probe.take()).contains("LOOKING ELECTION STORAGE_BEHIND");
    }

    /** etcd 14370: the only member of an ensemble commits an entry after its disk has written it, not before. */
    @Test
    void et14370_aSingleMemberDecidesAfterItsDisk() {
        ZabProbe probe = new ZabProbe(1, 1, ZabProbe.firstStart()).persistAll().persistAll();
        assertThat(probe.zab.isServingLeader()).isTrue();
        probe.forget().propose(2);
        assertThat(probe.take()).containsExactly("#3 persist 0x100000001", "#4 persist 0x100000002");
        probe.persistAll();
        assertThat(probe.take()).containsExactly("apply 0x100000001", "apply 0x100000002");
    }

    @Test
    void proposalsArePipelinedAndDecidedInOrder() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1);
        probe.propose(3).persistAll().forget();
        probe.from(1, new PeerMessage.Ack(E1 + 2));
        assertThat(probe.take())
                .containsExactly(
                        "to 1: COMMIT 0x100000001",
                        "to 1: COMMIT 0x100000002",
                        "apply 0x100000001",
                        "apply 0x100000002");
    }

    /** ZOOKEEPER-3104: a learner that connects under load receives NEWLEADER after all uncommitted proposals. */
    @Test
    void zk3104_newLeaderComesBehindWhatIsUnderWay() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1);
        probe.propose(3).persistAll().from(1, new PeerMessage.Ack(E1 + 1)).forget();
        probe.linkUp(2).from(2, probe.info(2, 0)).forget();
        probe.from(2, new PeerMessage.AckEpoch(0, 0));
        assertThat(probe.take())
                .containsExactly(
                        "to 2: DIFF 0x100000001",
                        "to 2: PROPOSAL 0x100000001",
                        "to 2: COMMIT 0x100000001",
                        "to 2: PROPOSAL 0x100000002",
                        "to 2: PROPOSAL 0x100000003",
                        "to 2: NEWLEADER 0x100000000");
        probe.from(2, new PeerMessage.Ack(E1));
        assertThat(probe.take()).containsExactly("to 2: UPTODATE");
        probe.from(2, new PeerMessage.Ack(E1 + 3));
        assertThat(probe.take()).contains("to 2: COMMIT 0x100000003", "apply 0x100000003");
    }

    /** ZOOKEEPER-3911: a learner returns to its leader with uncommitted entries. It must not keep them as committed. */
    @Test
    void zk3911_anUndecidedTailIsCutAndProposedAgain() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        probe.propose(2).linkDown(1).forget();
        probe.linkUp(1).from(1, probe.info(1, 1)).forget();
        probe.from(1, new PeerMessage.AckEpoch(PeerMessage.AckEpoch.NOT_A_PROMISE, E1 + 2));
        assertThat(probe.take())
                .containsExactly(
                        "to 1: TRUNC 0x0",
                        "to 1: PROPOSAL 0x100000001",
                        "to 1: PROPOSAL 0x100000002",
                        "to 1: NEWLEADER 0x100000000");
    }

    /** ZOOKEEPER-2247: a leader stops leading when its disk fails. */
    @Test
    void zk2247_aLeaderWithoutADiskStopsAtOnce() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        probe.propose(1).forget();
        probe.step(ZabMachine::storageFailed);
        assertThat(probe.take())
                .containsExactly(
                        "disconnect 1 STORAGE_FAILED",
                        "disconnect 2 STORAGE_FAILED",
                        "LOOKING ELECTION STORAGE_FAILED");
        probe.from(1, new PeerMessage.Ack(E1 + 1)).from(2, new PeerMessage.Ack(E1 + 1));
        assertThat(probe.take()).isEmpty();
        assertThat(probe.zab.isServingLeader()).isFalse();
    }

    @Test
    void aLeaderWithoutAQuorumStepsDown() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        probe.linkDown(1);
        assertThat(probe.zab.isServingLeader()).isTrue();
        probe.linkDown(2);
        assertThat(probe.take()).contains("LOOKING ELECTION QUORUM_LOST");
    }

    @Test
    void silentLearnersAreNoQuorum() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        probe.pass(3_000 * ZabProbe.MILLI);
        assertThat(probe.take())
                .contains(
                        "disconnect 1 LEARNER_SILENT",
                        "disconnect 2 LEARNER_SILENT",
                        "LOOKING ELECTION QUORUM_SILENT",
                        "to 1: LOOKING none/r2");
    }

    /**
     * A synchronized learner sends nothing until it may serve, and the slowest member of the quorum determines how long
     * that takes.
     */
    @Test
    void whoWaitsForTheOthersIsNotSilent() {
        ZabProbe probe = new ZabProbe(5, 5, ZabProbe.firstStart()).elected();
        probe.linkUp(1).from(1, probe.info(1, 0)).promises(2, 0, 0, 0).from(1, new PeerMessage.AckEpoch(0, 0));
        probe.persistAll().from(1, new PeerMessage.Ack(E1));
        probe.pass(3_000 * ZabProbe.MILLI).from(2, new PeerMessage.Ack(E1));
        assertThat(probe.take()).contains("to 1: UPTODATE", "to 2: UPTODATE");
        probe.pass(2_400 * ZabProbe.MILLI);
        assertThat(probe.zab.isServingLeader()).as("silence within the limit").isTrue();
        probe.forget().pass(200 * ZabProbe.MILLI);
        assertThat(probe.take())
                .contains(
                        "disconnect 1 LEARNER_SILENT", "disconnect 2 LEARNER_SILENT", "LOOKING ELECTION QUORUM_SILENT");
    }

    /**
     * The leader steps down as soon as the timeout expires, not at the next ping, since no client can write in the
     * meantime.
     */
    @Test
    void silenceEndsWhenItsLimitPasses() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        probe.pass(100 * ZabProbe.MILLI);
        probe.from(1, new PeerMessage.Ack(E1)).from(2, new PeerMessage.Ack(E1));
        probe.pass(2_500 * ZabProbe.MILLI);
        assertThat(probe.zab.isServingLeader()).isTrue();
        probe.pass(ZabProbe.MILLI);
        assertThat(probe.zab.isServingLeader()).isFalse();
    }

    @Test
    void aLearnerThatIsAheadDoesNotCount() {
        ZabProbe probe = new ZabProbe(3, 3, state(1, 1, E1 + 1)).elected();
        probe.linkUp(1).from(1, probe.info(1, 1)).persistAll().forget();
        probe.from(1, new PeerMessage.AckEpoch(1, E1 + 2));
        assertThat(probe.take()).containsExactly("disconnect 1 LEARNER_AHEAD");
    }

    /** The others would otherwise keep electing a member that is behind this one, and cannot count its promise. */
    @Test
    void aWinnerThatStoodBackIsACandidateAgainWhenTheNextOneTurnsItAway() {
        ZabProbe probe = new ZabProbe(3, 3, state(1, 1, E1 + 1)).elected().pass(5_001 * ZabProbe.MILLI);
        assertThat(probe.take()).contains("to 1: LOOKING none/r2");

        probe.follow(2, 2).persistAll().linkDown(2);

        assertThat(probe.take()).anyMatch(line -> line.startsWith("to 1: LOOKING 3("));
    }

    @Test
    void anAnswerThatIsNoPromiseDoesNotCount() {
        ZabProbe probe = new ZabProbe(3, 3, state(1, 1, E1 + 1)).elected();
        probe.linkUp(1).from(1, probe.info(1, 1)).persistAll().forget();
        probe.from(1, new PeerMessage.AckEpoch(PeerMessage.AckEpoch.NOT_A_PROMISE, E1 + 1));
        assertThat(probe.take()).isEmpty();
        probe.promises(2, 1, 1, E1 + 1);
        assertThat(probe.take()).contains("LEADING SYNCHRONIZATION PROGRESS");
    }

    /**
     * The leader ignores acknowledgments of another epoch, or of entries that it never sent, and closes the
     * connection.
     */
    @Test
    void strangeAcknowledgmentsAreNotCounted() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        probe.propose(1).forget();
        probe.from(1, new PeerMessage.Ack(E1 + 2));
        assertThat(probe.take()).containsExactly("disconnect 1 PROTOCOL_VIOLATION");
        probe.from(2, new PeerMessage.Ack(E2));
        assertThat(probe.take()).startsWith("disconnect 2 PROTOCOL_VIOLATION");
        assertThat(probe.zab.status().committedZxid()).isZero();
    }

    /** ZOOKEEPER-3109: the voters have changed their votes, so no learner connects. */
    @Test
    void zk3109_aLeaderWithoutLearnersGivesUpAfterSyncLimit() {
        Notification vote = new Notification(PeerState.LOOKING, new Vote(3, E1 + 1, 1, 1), "")
                .with(new HistoryReport(new HistoryEnd(1, E1 + 1), new TreeMap<>()));
        ZabProbe probe = new ZabProbe(3, 3, state(1, 1, E1 + 1));
        probe.from(1, new PeerMessage.Election(vote)).from(2, new PeerMessage.Election(vote));
        probe.forget().pass(2_499 * ZabProbe.MILLI);
        assertThat(probe.take()).isEmpty();
        probe.pass(2 * ZabProbe.MILLI);
        assertThat(probe.take()).startsWith("LOOKING ELECTION NO_QUORUM_CAME");
    }

    /**
     * A learner with a full disk halts as soon as it has to store something. A new leader that loses its quorum this
     * way must step down, so that it is free to follow another leader.
     */
    @Test
    void aLeaderLeavesWhenItsQuorumEndsBeforeItServes() {
        ZabProbe probe = new ZabProbe(3, 3, state(1, 1, E1 + 1)).elected();
        probe.linkUp(1).linkDown(1).linkUp(1).from(1, probe.info(1, 1)).forget().linkDown(1);
        assertThat(probe.take()).startsWith("LOOKING ELECTION QUORUM_LOST");

        probe.persistAll().elected(2).promises(1, 2, 1, E1 + 1).promises(2, 2, 1, E1 + 1);
        assertThat(probe.take()).contains("LEADING SYNCHRONIZATION PROGRESS");
        probe.linkDown(1);
        assertThat(probe.take()).isEmpty();
        probe.linkDown(2);
        assertThat(probe.take()).startsWith("LOOKING ELECTION QUORUM_LOST");
    }

    /**
     * A voter that joins another leader does not notify the member that it voted for, so that member must time out well
     * before a large initLimit.
     */
    @Test
    void aLeaderWhoseVotersHaveLeftDoesNotWaitForALargeInitLimit() {
        ZabConfig config = ZabConfig.of(3, TestConfigs.of(3, 0), 2_000 * ZabProbe.MILLI, 30_000, 5);
        ZabProbe probe = new ZabProbe(config, state(1, 1, E1 + 1)).elected().forget();
        probe.pass(30_000 * ZabProbe.MILLI);
        assertThat(probe.take()).startsWith("LOOKING ELECTION NO_QUORUM_CAME");
    }

    @Test
    void aLargeInitLimitAppliesOnlyOnceAQuorumHasPromisedTheEpoch() {
        ZabConfig config = ZabConfig.of(3, TestConfigs.of(3, 0), 2_000 * ZabProbe.MILLI, 30_000, 5);
        ZabProbe probe = new ZabProbe(config, state(1, 1, E1 + 1)).elected();
        // Member 1 loses power before it sends its promise, which leaves the connection open.
        probe.linkUp(1).from(1, probe.info(1, 1)).persistAll().pass(30_000 * ZabProbe.MILLI);
        assertThat(probe.take()).contains("LOOKING ELECTION NO_QUORUM_CAME");

        probe.elected(2).promises(2, 1, 1, E1 + 1).persistAll().pass(600_000 * ZabProbe.MILLI);
        probe.from(2, new PeerMessage.Ack(Zxid.start(3)));
        assertThat(probe.zab.isServingLeader()).isTrue();
    }

    /** Member 1 is the only other voter, and is slow to load the history. A tick is 500 ms. */
    @Test
    void aLeaderWaitsForATransferThatMakesProgressAndSaysSo() {
        ZabProbe probe = new ZabProbe(3, 3, state(1, 1, E1 + 1)).withLearnerVersion(PeerVersion.CURRENT);
        probe.elected().promises(1, 1, 1, 0).persistAll().forget();

        for (int tick = 0; tick < 30; tick++) {
            probe.pass(500 * ZabProbe.MILLI).from(1, new PeerMessage.Progress());
        }
        assertThat(probe.take()).isEmpty();
        assertThat(probe.zab.status().waiting().text()).contains("for member 1 to receive its history");
        assertThat(probe.notices()).singleElement().asString().contains("for member 1 to receive its history");

        probe.pass(2_600 * ZabProbe.MILLI);
        assertThat(probe.take()).contains("disconnect 1 QUORUM_SILENT", "LOOKING ELECTION QUORUM_SILENT");
    }

    /** On a busy machine, learners can take longer than a tick to connect. */
    @Test
    void aLeaderWaitsForVotersThatStillVoteForIt() {
        ZabProbe probe = new ZabProbe(3, 3, state(1, 1, E1 + 1)).elected().forget();
        probe.from(1, new PeerMessage.Election(new Notification(PeerState.LOOKING, new Vote(3, E1 + 1, 1, 1), "")));
        probe.forget().pass(4_999 * ZabProbe.MILLI);
        assertThat(probe.take()).isEmpty();
        probe.pass(2 * ZabProbe.MILLI);
        assertThat(probe.take()).startsWith("LOOKING ELECTION NO_QUORUM_CAME");
    }

    /**
     * A voter that has promised a later epoch can follow as a non-voting member. If the leader stepped down instead, a
     * single member could interrupt the whole ensemble.
     */
    @Test
    void aVoterWithALaterEpochEndsNothing() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1);
        probe.linkUp(2).from(2, probe.info(2, 5));
        assertThat(probe.take()).containsExactly("to 2: LEADERINFO 0x100000000 after #1");
        assertThat(probe.zab.isServingLeader()).isTrue();
    }

    @Test
    void aSyncIsAnsweredWhenAQuorumStillFollows() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        probe.propose(1).persistAll().from(1, new PeerMessage.Ack(E1 + 1)).forget();
        PeerMessage.Request question = new PeerMessage.Request(7, 42, 9, NO_BODY, null);
        probe.step(zab -> zab.sync(question));
        assertThat(probe.take()).containsExactly("to 1: PING", "to 2: PING");
        probe.from(1, new PeerMessage.Pong(E1 + 1, List.of()));
        assertThat(probe.take()).containsExactly("synced 42");
    }

    @Test
    void aSyncOfALearnerIsAnsweredInItsStreamBehindTheCommits() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        probe.propose(1).persistAll().forget();
        probe.from(2, new PeerMessage.Request(7, 42, 9, NO_BODY, null));
        probe.from(1, new PeerMessage.Pong(E1 + 1, List.of()));
        assertThat(probe.take()).as("the proposal is not committed").containsExactly("to 1: PING", "to 2: PING");
        probe.from(1, new PeerMessage.Ack(E1 + 1));
        assertThat(probe.take())
                .containsExactly(
                        "to 1: COMMIT 0x100000001", "to 2: COMMIT 0x100000001", "to 2: SYNC", "apply 0x100000001");
    }

    /** A Baton learner relays such a sync if it is an observer master. */
    @ParameterizedTest
    @ValueSource(ints = {PeerVersion.APACHE, PeerVersion.CURRENT})
    void aSyncFromApacheIsAnsweredBeforeTheCommitsOfLaterWrites(int learnerVersion) {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart())
                .withLearnerVersion(learnerVersion)
                .serving(1, 2);
        probe.propose(1).from(2, new PeerMessage.Request(7, 42, 9, NO_BODY, List.of(new AclId("ip", "10.0.0.1"))));
        probe.propose(1).persistAll().forget();

        probe.from(1, new PeerMessage.Ack(E1 + 2))
                .from(1, new PeerMessage.Pong(E1 + 1, List.of()))
                .from(2, new PeerMessage.Pong(E1 + 1, List.of()));

        assertThat(probe.take())
                .filteredOn(line -> line.startsWith("to 2"))
                .containsExactly("to 2: COMMIT 0x100000001", "to 2: SYNC", "to 2: COMMIT 0x100000002");
    }

    /**
     * Learners match sync replies to requests by order, so a reply meant for the previous connection would be taken for
     * the reply to another request.
     */
    @Test
    void aSyncOfAFormerConnectionIsNotAnsweredOnTheNext() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        probe.from(2, new PeerMessage.Request(7, 42, 9, NO_BODY, null)).linkDown(2);
        probe.linkUp(2)
                .from(2, probe.info(2, 1))
                .from(2, new PeerMessage.AckEpoch(-1, 0))
                .from(2, new PeerMessage.Ack(E1));
        probe.pass(500 * ZabProbe.MILLI);
        for (int i = 0; i < 3; i++) {
            probe.from(1, new PeerMessage.Pong(E1, List.of()));
        }
        assertThat(probe.take()).contains("to 2: UPTODATE").doesNotContain("to 2: SYNC");
    }

    /** A reply to a ping that was sent before the sync request proves nothing about the time after it. */
    @Test
    void anOlderPongDoesNotConfirm() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        probe.pass(250 * ZabProbe.MILLI);
        assertThat(probe.take()).containsExactly("to 1: PING", "to 2: PING");
        probe.step(zab -> zab.sync(new PeerMessage.Request(7, 42, 9, NO_BODY, null)))
                .forget();
        probe.from(1, new PeerMessage.Pong(E1, List.of())).from(2, new PeerMessage.Pong(E1, List.of()));
        assertThat(probe.take()).isEmpty();
        probe.from(1, new PeerMessage.Pong(E1, List.of()));
        assertThat(probe.take()).containsExactly("synced 42");
    }

    @Test
    void aCongestedLearnerRestsAndCatchesUp() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        probe.step(zab -> zab.congested(2, true)).propose(2).persistAll().from(1, new PeerMessage.Ack(E1 + 2));
        assertThat(probe.take()).noneMatch(order -> order.startsWith("to 2"));
        probe.step(zab -> zab.congested(2, false));
        assertThat(probe.take())
                .containsExactly(
                        "to 2: PROPOSAL 0x100000001",
                        "to 2: COMMIT 0x100000001",
                        "to 2: PROPOSAL 0x100000002",
                        "to 2: COMMIT 0x100000002");
    }

    /**
     * Apache ZooKeeper members need a COMMIT for every transaction, including entries that they received before their
     * connection became congested.
     */
    @Test
    void aCongestedLearnerThatMissesCommitsComesAnew() {
        ZabConfig.WindowLimits tiny = new ZabConfig.WindowLimits(1, 1 << 20, 1 << 20, 100);
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart(), tiny).serving(1, 2);
        probe.propose(4).persistAll().step(zab -> zab.congested(2, true)).from(1, new PeerMessage.Ack(E1 + 4));
        probe.forget().step(zab -> zab.congested(2, false));
        assertThat(probe.take()).containsExactly("disconnect 2 FELL_BEHIND");
    }

    @Test
    void aLearnerFarBehindIsBroughtUpFromTheLog() {
        ZabConfig.WindowLimits tiny = new ZabConfig.WindowLimits(1, 1 << 20, 1 << 20, 100);
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart(), tiny).serving(1);
        probe.propose(4).persistAll().from(1, new PeerMessage.Ack(E1 + 4)).forget();
        probe.linkUp(2).from(2, probe.info(2, 0)).forget();
        probe.from(2, new PeerMessage.AckEpoch(0, 0));
        assertThat(probe.take()).containsExactly("to 2: DIFF 0x100000004", "log to 2: 0x0 to 0x100000003");
        probe.step(zab -> zab.transferEnded(2, E1 + 3, true));
        assertThat(probe.take())
                .containsExactly(
                        "to 2: PROPOSAL 0x100000004", "to 2: COMMIT 0x100000004", "to 2: NEWLEADER 0x100000000");
    }

    /**
     * Transferring 800 MB at 50 MB/s takes longer than a learner may be silent, so the transfer would never finish if
     * its progress did not count.
     */
    @Test
    void aLearnerMayBeSilentWhileItsConnectionTakesASnapshot() {
        ZabConfig.WindowLimits tiny = new ZabConfig.WindowLimits(1, 1 << 20, 1 << 20, 0);
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart(), tiny).serving(1);
        probe.propose(4).persistAll().from(1, new PeerMessage.Ack(E1 + 4));
        probe.linkUp(2)
                .from(2, probe.info(2, 0))
                .from(2, new PeerMessage.AckEpoch(0, 0))
                .forget();
        for (int i = 0; i < 20; i++) {
            passWith1(probe, 1_000);
            boolean full = i % 2 == 0;
            probe.step(zab -> zab.congested(2, full));
        }
        assertThat(probe.take()).noneMatch(order -> order.contains("disconnect"));
        probe.step(zab -> zab.transferEnded(2, E1 + 4, true));
        passWith1(probe, 20_000);
        assertThat(probe.take())
                .as("the learner may need as long again to load the snapshot")
                .noneMatch(order -> order.contains("disconnect"));
        passWith1(probe, 6_000);
        assertThat(probe.take()).contains("disconnect 2 LEARNER_SILENT");
    }

    private static void passWith1(ZabProbe probe, int millis) {
        for (int passed = 0; passed < millis; passed += 500) {
            probe.pass(500 * ZabProbe.MILLI).from(1, new PeerMessage.Ack(E1 + 4));
        }
    }

    /**
     * The leader sends entries in portions, because they stay in memory, once per learner, until the connection has
     * accepted them.
     */
    @Test
    void aLearnerGetsEntriesInPortions() {
        ZabConfig.WindowLimits window = new ZabConfig.WindowLimits(100, 64 << 20, 64 << 20, 0);
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart(), window).serving(1);
        byte[] large = new byte[1 << 19];
        for (int i = 1; i <= 10; i++) {
            probe.propose(new LogEntry(E1 + i, large));
        }
        probe.persistAll().from(1, new PeerMessage.Ack(E1 + 10)).forget();
        probe.linkUp(2).from(2, probe.info(2, 0)).forget().from(2, new PeerMessage.AckEpoch(0, 0));
        assertThat(probe.take())
                .as("the first portion and the next one")
                .filteredOn(order -> order.contains("PROPOSAL"))
                .hasSize(4);
        probe.step(zab -> zab.congested(2, true)).pass(1);
        assertThat(probe.take()).isEmpty();
        probe.step(zab -> zab.congested(2, false)).pass(1);
        assertThat(probe.take()).filteredOn(order -> order.contains("PROPOSAL")).hasSize(6);
    }

    @Test
    void aLearnerThatLacksManyBytesGetsASnapshotAlsoIfTheEntriesAreFew() {
        ZabConfig.WindowLimits window = new ZabConfig.WindowLimits(10, 64 << 20, 64 << 20, 1_000);
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart(), window).serving(1);
        byte[] large = new byte[1 << 20];
        for (int i = 1; i <= 150; i++) {
            probe.propose(new LogEntry(E1 + i, large)).persistAll();
            probe.from(1, new PeerMessage.Ack(E1 + i));
        }
        probe.linkUp(2).from(2, probe.info(2, 0)).forget().from(2, new PeerMessage.AckEpoch(0, 0));
        assertThat(probe.take()).singleElement().isEqualTo("snapshot to 2");
    }

    @Test
    void aSyncThatCannotBeReadEndsTheConnection() {
        ZabConfig.WindowLimits tiny = new ZabConfig.WindowLimits(1, 1 << 20, 1 << 20, 0);
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart(), tiny).serving(1);
        probe.propose(4).persistAll().from(1, new PeerMessage.Ack(E1 + 4));
        probe.linkUp(2).from(2, probe.info(2, 0)).forget().from(2, new PeerMessage.AckEpoch(0, 0));
        assertThat(probe.take()).singleElement().isEqualTo("snapshot to 2");
        probe.step(zab -> zab.transferEnded(2, 0, false));
        assertThat(probe.take()).containsExactly("disconnect 2 SYNC_FAILED");
    }

    /**
     * A snapshot replaces everything that the learner had. It must contain all entries that were committed with the
     * learner's acknowledgment. Otherwise a crash before the later entries are durable would undo that
     * acknowledgment.
     */
    @Test
    void aSnapshotHasTheWholeHistoryThatTheEpochBeginsWith() {
        ZabProbe probe = new ZabProbe(3, 3, state(1, 1, E1 + 1)).serveUnder(1, 3);
        long tail = Zxid.of(3, 1);
        probe.from(1, new PeerMessage.Proposal(ZabProbe.entry(3, 1)))
                .persistAll()
                .linkDown(1);
        assertThat(probe.zab.appliedZxid()).as("the member received no commit").isEqualTo(E1 + 1);
        probe.elected(2).forget().promises(2, 3, 2, E2 + 5);
        assertThat(probe.take()).containsSubsequence("apply 0x300000001", "snapshot to 2");
        assertThat(probe.zab.status().committedZxid())
                .as("no quorum has it yet")
                .isLessThan(tail);
        probe.step(zab -> zab.transferEnded(2, tail, true));
        assertThat(probe.take()).containsExactly("to 2: NEWLEADER 0x400000000");
        probe.persistAll().from(2, new PeerMessage.Ack(Zxid.start(4)));
        assertThat(probe.take()).containsExactly("LEADING BROADCAST PROGRESS", "to 2: UPTODATE");
        assertThat(probe.zab.status().committedZxid()).isEqualTo(tail);
    }

    @Test
    void anObserverIsInformedOfWhatIsDecided() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1);
        probe.linkUp(4)
                .from(4, probe.info(4, 0))
                .from(4, new PeerMessage.AckEpoch(0, 0))
                .from(4, new PeerMessage.Ack(E1));
        probe.forget().propose(1).persistAll();
        assertThat(probe.take()).noneMatch(order -> order.startsWith("to 4"));
        probe.from(1, new PeerMessage.Ack(E1 + 1));
        assertThat(probe.take()).contains("to 4: INFORM 0x100000001");
    }

    @Test
    void onlyTheNextZxidCanBeProposed() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1);
        assertThat(probe.zab.nextZxid()).isEqualTo(E1 + 1);
        assertThatThrownBy(() -> probe.step(zab -> zab.propose(ZabProbe.entry(1, 2))))
                .isInstanceOf(InvariantViolationException.class);
    }

    /**
     * A new leader must step down if sending a snapshot to its only learner fails. Otherwise two would-be leaders could
     * keep waiting for the same learner, and neither would follow the other.
     */
    @Test
    void aNewLeaderLeavesWhenTheSnapshotForItsOnlyLearnerFails() {
        ZabProbe probe = new ZabProbe(3, 3, new PersistentZabState(1, 1, ZxidRanges.startingAt(E1 + 5))).elected();
        assertThat(probe.promises(1, 0, 0, 0).take()).contains("snapshot to 1");
        probe.step(zab -> zab.transferEnded(1, E1 + 5, false));
        assertThat(probe.take()).startsWith("disconnect 1 SYNC_FAILED", "LOOKING ELECTION QUORUM_LOST");
    }
}
