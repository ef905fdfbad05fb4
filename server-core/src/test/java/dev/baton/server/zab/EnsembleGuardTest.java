package dev.baton.server.zab;

import static dev.baton.server.zab.ZabProbe.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.ensemble.TestConfigs;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.log.ZxidRanges;
import org.junit.jupiter.api.Test;

/** Tests which data a member must keep, whoever becomes the leader. */
class EnsembleGuardTest {
    private static final long E1 = Zxid.start(1);
    private static final EnsembleId OWN = new EnsembleId(7, EnsembleId.CONFIRMED);
    private static final EnsembleId OTHER = new EnsembleId(8, EnsembleId.CONFIRMED);

    private static PersistentZabState of(EnsembleRecord ensemble, long last) {
        ZxidRanges history = ZxidRanges.startingAt(0);
        for (long zxid = 1; zxid <= last; zxid++) {
            history.append(zxid);
        }
        return new PersistentZabState(0, 0, history, ensemble);
    }

    private static PeerMessage vote(Vote vote) {
        return new PeerMessage.Election(new Notification(PeerState.LOOKING, vote, ""));
    }

    @Test
    void membersWithoutDataWaitForEveryVoter() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart());
        probe.from(2, vote(new Vote(3, 0, 1, 0)));
        probe.pass(4_900 * ZabProbe.MILLI);
        assertThat(probe.take()).noneMatch(order -> order.startsWith("LEADING"));
        probe.pass(200 * ZabProbe.MILLI);
        assertThat(probe.take()).contains("LEADING DISCOVERY ELECTED");
    }

    @Test
    void membersWithoutDataDoNotElectOneOfThemWhileAVoterWithDataIsHeard() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart());
        PeerMessage leads = new PeerMessage.Election(new Notification(PeerState.LEADING, new Vote(1, 5, 9, 0), ""));
        probe.from(1, leads).from(2, vote(new Vote(3, 0, 1, 0)));
        probe.pass(4_900 * ZabProbe.MILLI);
        assertThat(probe.take()).noneMatch(order -> order.startsWith("LEADING"));
    }

    /**
     * Returns a member that has lost contact with the only member with transactions, as when the first server of a
     * growing ensemble fails before the others have its data.
     */
    private static ZabProbe afterTheLossOfAMemberWithTransactions() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart());
        probe.from(1, vote(new Vote(1, 5, 1, 0)));
        probe.pass(300 * ZabProbe.MILLI);
        probe.forget().step(zab -> zab.peerDown(1, PeerConnectionType.ELECTION));
        for (int second = 0; second < 60; second++) {
            probe.from(2, vote(new Vote(3, 0, 9, 0))).pass(1_000 * ZabProbe.MILLI);
        }
        return probe;
    }

    @Test
    void membersWithoutDataWaitForAVoterThatHadTransactions() {
        ZabProbe probe = afterTheLossOfAMemberWithTransactions();
        assertThat(probe.take()).noneMatch(order -> order.startsWith("LEADING"));
        assertThat(probe.warnings())
                .isNotEmpty()
                .allMatch(text -> text.contains("s for member 1, and there is no time limit"));

        probe.from(1, vote(new Vote(1, 0, 9, 0))).from(1, vote(new Vote(3, 0, 9, 0)));
        probe.pass(300 * ZabProbe.MILLI);
        assertThat(probe.take()).contains("LEADING DISCOVERY ELECTED");
    }

    /**
     * The only voter with data comes back and starts again from its first election round. The waiting member must still
     * vote for it.
     */
    @Test
    void aMemberThatHasWaitedVotesForTheVoterWithTransactions() {
        ZabProbe probe = afterTheLossOfAMemberWithTransactions().forget();
        probe.from(1, vote(new Vote(1, 5, 1, 0)));
        assertThat(probe.take()).contains("to 1: LOOKING 3(0x0 e0)/r9");
        probe.from(1, vote(new Vote(1, 5, 9, 0))).pass(300 * ZabProbe.MILLI);
        assertThat(probe.take()).contains("FOLLOWING DISCOVERY ELECTED");
    }

    /**
     * Two members form a quorum, but wait briefly for the third, which may know that they were restored from old disk
     * images.
     */
    @Test
    void aMemberWithDataWaitsOneTickForAnUnheardVoter() {
        ZabProbe probe = new ZabProbe(3, 3, state(0, 0, 1, 2));
        probe.from(2, vote(new Vote(3, 2, 1, 0)));
        assertThat(probe.pass(499 * ZabProbe.MILLI).take()).noneMatch(order -> order.startsWith("LEADING"));
        assertThat(probe.pass(ZabProbe.MILLI).take()).contains("LEADING DISCOVERY ELECTED");
        assertThat(probe.warnings()).isEmpty();
    }

    /**
     * The operator has removed three of five members from the configuration files, although those members never agreed
     * to the change.
     */
    @Test
    void aMemberWithAnotherListSaysThatItNeedsTheOldOne() {
        EnsembleRecord five =
                EnsembleRecord.NONE.withConfigs(TestConfigs.of(5, 0).withVersion(E1), null);
        ZabProbe probe = new ZabProbe(2, 2, of(five, 5), ZabConfig::changedByFiles);
        probe.from(1, vote(new Vote(2, 5, 1, 0))).pass(2_000 * ZabProbe.MILLI);
        assertThat(probe.warnings())
                .anyMatch(text -> text.contains("for members 3, 4, 5") && text.contains("both the old and the new"));
    }

    @Test
    void aMemberOfAnotherEnsembleDoesNotFollow() {
        ZabProbe probe = new ZabProbe(1, 3, of(EnsembleRecord.NONE.withId(OWN), 5)).elected3();
        probe.linkUp(3).forget();
        probe.from(3, new PeerMessage.LeaderInfo(E1, 0x10000, PeerVersion.CURRENT, OTHER));
        assertThat(probe.take()).contains("LOOKING ELECTION DATA_KEPT");
    }

    @Test
    void aMemberWithoutDataJoinsAnyEnsemble() {
        ZabProbe probe = new ZabProbe(1, 3, of(EnsembleRecord.NONE.withId(OWN), 0)).elected3();
        probe.linkUp(3).forget();
        probe.from(3, new PeerMessage.LeaderInfo(E1, 0x10000, PeerVersion.CURRENT, OTHER));
        assertThat(probe.take()).contains("FOLLOWING SYNCHRONIZATION PROGRESS");
    }

    /**
     * A member that was offline for a long time receives a snapshot. That is worth a warning only if the member's last
     * entries are from an earlier epoch, because only then can the snapshot lack them.
     */
    @Test
    void anOperatorIsWarnedOnlyIfASnapshotCanLackTransactions() {
        assertThat(afterSnapshot(9).warnings()).isEmpty();
        assertThat(afterSnapshot(E1 + 9).warnings())
                .singleElement()
                .asString()
                .startsWith("the leader's history replaces transactions=5 ");
    }

    private static ZabProbe afterSnapshot(long zxid) {
        ZabProbe probe = new ZabProbe(1, 3, of(EnsembleRecord.NONE.withId(OWN), 5)).elected3();
        probe.linkUp(3).from(3, new PeerMessage.LeaderInfo(E1, 0x10000, PeerVersion.CURRENT, OWN));
        probe.persistAll().from(3, new PeerMessage.Snap(zxid)).forget();
        probe.step(zab -> zab.snapshotReceived(3, zxid));
        assertThat(probe.take()).anyMatch(order -> order.contains("install"));
        return probe;
    }

    /** Apache ZooKeeper leaders send no ensemble identity. */
    @Test
    void whatAServerWroteAloneIsNotReplacedByAnUnknownLeader() {
        EnsembleRecord alone = EnsembleRecord.NONE.asStandalone(0).joining(5, 0, 99);
        for (PeerMessage replacing : new PeerMessage[] {new PeerMessage.Snap(E1 + 9), new PeerMessage.Trunc(0)}) {
            ZabProbe probe = new ZabProbe(1, 3, of(alone, 5)).elected3();
            probe.linkUp(3);
            probe.from(3, new PeerMessage.LeaderInfo(E1, 0x10000, PeerVersion.APACHE));
            probe.forget().from(3, replacing);
            assertThat(probe.take()).contains("LOOKING ELECTION DATA_KEPT");
            assertThat(probe.zab.lastZxid()).isEqualTo(5);
        }
    }

    /**
     * When a standalone server grows into an ensemble, its ensemble identity stays provisional until other members know
     * it. Otherwise the server could not rejoin the other members if they chose a different identity while it was
     * offline.
     */
    @Test
    void theIdentityOfAGrownServerIsNotFinalWhileOnlyThisMemberKnowsIt() {
        EnsembleRecord alone = EnsembleRecord.NONE.asStandalone(0).joining(5, 0, 99);
        ZabProbe probe = new ZabProbe(1, 3, of(alone, 5)).serving(2);
        EnsembleRecord stored = probe.storedEnsemble();
        assertThat(stored.hasStandaloneData()).isFalse();
        assertThat(stored.id()).isEqualTo(new EnsembleId(alone.id().value(), 1));
        probe = new ZabProbe(1, 3, new PersistentZabState(1, 1, of(stored, 5).history(), stored)).elected3();
        probe.linkUp(3).forget();
        probe.from(3, new PeerMessage.LeaderInfo(Zxid.start(2), 0x10000, PeerVersion.CURRENT, OTHER));
        assertThat(probe.take()).contains("FOLLOWING SYNCHRONIZATION PROGRESS");
    }

    /** A crash must not make a leader reuse an epoch that another member has already heard of. */
    @Test
    void aMemberOfAnotherEnsembleReceivesTheEpochOnceItIsDurable() {
        ZabProbe probe = new ZabProbe(3, 3, of(EnsembleRecord.NONE.withId(OWN), 5)).elected();
        probe.linkUp(1).from(1, probe.info(1, 0)).forget();
        PeerMessage foreign = new PeerMessage.LearnerInfo(false, 0, 2, 0x10000, 0, PeerVersion.CURRENT, OTHER, 0);
        probe.linkUp(2).from(2, foreign);
        assertThat(probe.take()).containsExactly("to 2: LEADERINFO 0x100000000 after #1");
    }

    /**
     * Copies of a standalone server's data that were taken at different times get different ensemble identities, even
     * though they share one history. A follower must therefore be able to drop an identity that it derived from such a
     * copy.
     */
    @Test
    void aFollowerOfALeaderWithoutIdentityGivesUpTheIdentityOfItsStandaloneData() {
        EnsembleRecord alone = EnsembleRecord.NONE.asStandalone(0).joining(5, 0, 99);
        ZabProbe probe = new ZabProbe(1, 3, of(alone.named("ours", alone.id(), 0), 5)).elected3();
        probe.linkUp(3).from(3, new PeerMessage.LeaderInfo(E1, 0x10000, PeerVersion.APACHE));
        probe.persistAll().from(3, new PeerMessage.Diff(5)).from(3, new PeerMessage.NewLeader(E1, ""));
        assertThat(probe.storedEnsemble()).isEqualTo(EnsembleRecord.NONE.named("ours", EnsembleId.NONE, 0));
    }

    /**
     * An ensemble can adopt standalone data without the directory recording that, for example if Apache ZooKeeper ran
     * on it. The later epoch is then the only evidence.
     */
    @Test
    void aLaterEpochShowsThatStandaloneDataBelongToAnEnsembleAgain() {
        EnsembleRecord alone = EnsembleRecord.NONE.withId(OWN).asStandalone(E1 + 5);
        assertThat(alone.joining(E1 + 9, 1, 99).hasStandaloneData()).isTrue();
        assertThat(alone.joining(Zxid.of(2, 1), 2, 99)).isEqualTo(EnsembleRecord.NONE.withId(OWN));
    }

    @Test
    void anOverflowOfTheCounterDoesNotShowThatStandaloneDataBelongsToAnEnsemble() {
        EnsembleRecord joined =
                EnsembleRecord.NONE.withId(OWN).asStandalone(E1 + 5).joining(Zxid.of(2, 1), 1, 99);
        assertThat(joined.hasStandaloneData()).isTrue();
        assertThat(joined.joining(Zxid.of(2, 1), 3, 99))
                .as("after a promise and a restart")
                .isEqualTo(joined);
    }

    @Test
    void copiesOfStandaloneDataAreOneEnsemble() {
        EnsembleRecord alone = EnsembleRecord.NONE.asStandalone(0);
        assertThat(alone.joining(5, 0, 99).id())
                .isEqualTo(alone.joining(5, 0, 99).id());
        assertThat(alone.joining(5, 0, 99).id())
                .isNotEqualTo(alone.joining(6, 0, 99).id());
        assertThat(alone.joining(0, 0, 99)).as("nothing was written").isEqualTo(EnsembleRecord.NONE);
    }
}
