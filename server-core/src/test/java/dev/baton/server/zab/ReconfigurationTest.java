package dev.baton.server.zab;

import static dev.baton.server.zab.ZabProbe.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.TestConfigs;
import dev.baton.server.txn.SetDataTxn;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.ZabConfig.Reconfiguration;
import dev.baton.server.zab.ZabConfig.Reconfiguration.Source;
import dev.baton.server.zab.election.HistoryReport;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.log.ZxidRanges;
import dev.baton.wire.io.WireWriter;
import java.nio.charset.StandardCharsets;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests the outputs of a member when the configuration changes. Configurations have the format
 * {@code voters/observers@version}.
 */
class ReconfigurationTest {
    private static final long E1 = Zxid.start(1);
    private static final long E2 = Zxid.start(2);
    private static final long OLD = 1;

    private static LogEntry entry(long zxid, String members) {
        byte[] text = text(members, zxid).getBytes(StandardCharsets.UTF_8);
        WireWriter out = new WireWriter();
        new TxnEntry(
                        new TxnHeader(0, 0, zxid, 0, TxnType.RECONFIG),
                        new SetDataTxn("/zookeeper/config", text, -1),
                        null)
                .encode(out);
        return new LogEntry(zxid, out.toByteArray());
    }

    private static String text(String members, long version) {
        return TestConfigs.of(members, version).text();
    }

    private static ZabProbe probe(
            long self, EnsembleConfig inForce, @Nullable EnsembleConfig lastSeen, PersistentZabState state) {
        return new ZabProbe(
                ZabConfig.of(self, inForce, 500 * ZabProbe.MILLI, 10, 5).changedByTransactions(lastSeen), state);
    }

    private static PeerMessage.LearnerInfo info(long learner, boolean observer) {
        return new PeerMessage.LearnerInfo(observer, 0, learner, 0x10000, 0, PeerVersion.APACHE);
    }

    /**
     * Returns member 3, which leads and serves under the voters 1, 2 and 3. Members 4 and 5 are connected, but not in
     * the configuration.
     */
    private static ZabProbe leader() {
        ZabProbe probe = probe(3, TestConfigs.of("1,2,3/", OLD), null, ZabProbe.firstStart())
                .elected();
        for (long learner : new long[] {1, 2, 4, 5}) {
            probe.linkUp(learner).from(learner, info(learner, false)).persistAll();
            probe.from(learner, new PeerMessage.AckEpoch(0, 0));
        }
        probe.persistAll();
        for (long learner : new long[] {1, 2, 4, 5}) {
            probe.from(learner, new PeerMessage.Ack(E1));
        }
        probe.persistAll();
        assertThat(probe.zab.isServingLeader()).isTrue();
        return probe.forget();
    }

    /** Returns a member that follows member 3 in epoch 1. */
    private static ZabProbe follower(long self, String members) {
        ZabProbe probe = probe(self, TestConfigs.of(members, OLD), null, ZabProbe.firstStart());
        for (long voter : TestConfigs.of(members, OLD).voters()) {
            if (voter != self) {
                PeerState state = voter == 3 ? PeerState.LEADING : PeerState.FOLLOWING;
                probe.from(voter, new PeerMessage.Election(new Notification(state, new Vote(3, 0, 1, 1), "")));
            }
        }
        probe.linkUp(3)
                .from(3, new PeerMessage.LeaderInfo(E1, 0x10000, PeerVersion.APACHE))
                .persistAll();
        probe.from(3, new PeerMessage.Diff(0)).from(3, new PeerMessage.NewLeader(E1, text(members, 1)));
        probe.persistAll().from(3, new PeerMessage.UpToDate());
        assertThat(probe.take()).last().asString().contains("BROADCAST");
        return probe.forget();
    }

    /**
     * Apache ZooKeeper leaders send a member list without a version. A follower must still store that list. Otherwise,
     * if it restarted with a new list in its configuration file, it could elect a second leader under the new list
     * alone.
     */
    @Test
    void aMemberKeepsTheListOfALeaderThatSendsNoVersion() {
        ZabProbe probe = new ZabProbe(
                ZabConfig.of(1, TestConfigs.of("1,2,3/", 0), 500 * ZabProbe.MILLI, 10, 5)
                        .changedByFiles(),
                ZabProbe.firstStart());
        probe.follow(3, 1).from(3, new PeerMessage.Diff(0)).from(3, new PeerMessage.NewLeader(E1, text("1,2,3/", 0)));
        probe.persistAll().from(3, new PeerMessage.UpToDate());
        assertThat(probe.storedEnsemble().active()).isEqualTo(TestConfigs.of("1,2,3/", E1));
    }

    /**
     * Returns member 3 with the given list in its configuration file. Its stored state has the voters 1, 2 and 3, and a
     * pending list.
     */
    private static ZabProbe interrupted(String file, Source source, String pending) {
        EnsembleRecord stored =
                EnsembleRecord.NONE.withConfigs(TestConfigs.of("1,2,3/", E1), TestConfigs.of(pending, E2));
        return new ZabProbe(
                ZabConfig.of(3, TestConfigs.of(file, 0), 500 * ZabProbe.MILLI, 10, 5)
                        .withReconfiguration(new Reconfiguration(null, source)),
                new PersistentZabState(2, 2, ZxidRanges.startingAt(0), stored));
    }

    /** Makes members 1 and 2 elect the probe and adopt its history. */
    private static void establish(ZabProbe probe, long round) {
        long epoch = probe.zab.status().currentEpoch();
        probe.persistAll().elected(round).pass(500 * ZabProbe.MILLI);
        probe.linkUp(1).from(1, probe.info(1, epoch));
        probe.linkUp(2).from(2, probe.info(2, epoch)).persistAll();
        PeerMessage.AckEpoch promise = new PeerMessage.AckEpoch((int) epoch, 0);
        probe.from(1, promise).from(2, promise).persistAll();
        PeerMessage.Ack adopted = new PeerMessage.Ack(Zxid.start(epoch + 1));
        probe.from(1, adopted).from(2, adopted).persistAll();
    }

    /**
     * The operator has removed member 4 from all configuration files, but a leader that still had the old file left its
     * member list pending. Member 4 must lose its vote right away, rather than at the next election that some failure
     * causes.
     */
    @Test
    void theListInTheFileIsActivatedAfterAPendingOne() {
        ZabProbe probe = interrupted("1,2,3/", Source.FILES, "1,2,3,4/");

        establish(probe, 1);
        assertThat(probe.storedEnsemble().active()).isEqualTo(TestConfigs.of("1,2,3,4/", Zxid.start(3)));
        assertThat(probe.take()).contains("LOOKING ELECTION RECONFIGURED");

        establish(probe, 2);
        assertThat(probe.storedEnsemble().active()).isEqualTo(TestConfigs.of("1,2,3/", Zxid.start(4)));
        assertThat(probe.zab.isServingLeader()).isTrue();
    }

    @Test
    void aPendingListThatMatchesTheFileNeedsNoSecondElection() {
        ZabProbe probe = interrupted("1,2,3,4/", Source.FILES, "1,2,3,4/");

        establish(probe, 1);

        assertThat(probe.storedEnsemble().active()).isEqualTo(TestConfigs.of("1,2,3,4/", Zxid.start(3)));
        assertThat(probe.zab.isServingLeader()).isTrue();
    }

    /** Returns member 1 in an election. It has stored the voters 1, 2 and 3, and has this list in its file. */
    private static ZabProbe restartedWith(String file) {
        EnsembleRecord stored = EnsembleRecord.NONE.withConfigs(TestConfigs.of("1,2,3/", E1), null);
        return new ZabProbe(
                        ZabConfig.of(1, TestConfigs.of(file, 0), 500 * ZabProbe.MILLI, 10, 5)
                                .changedByFiles(),
                        new PersistentZabState(1, 1, ZxidRanges.startingAt(0), stored))
                .persistAll();
    }

    @Test
    void aChangeThroughFilesIsReportedAsUnsupportedInAMixedEnsemble() {
        Notification oldFile = new Notification(PeerState.LOOKING, new Vote(2, 0, 1, 1), text("1,2,3/", 0));
        Notification ofBaton = oldFile.with(new HistoryReport(new HistoryEnd(1, 0), new TreeMap<>()));

        assertThat(restartedWith("1,2,4/")
                        .from(2, new PeerMessage.Election(ofBaton))
                        .warnings())
                .singleElement()
                .asString()
                .contains("members disagree")
                .doesNotContain("not supported");
        assertThat(restartedWith("1,2,4/")
                        .from(2, new PeerMessage.Election(oldFile))
                        .warnings())
                .anyMatch(warning -> warning.contains("not supported"));
    }

    /** Members 1 and 4 are a quorum of the new list only. */
    @Test
    void anApacheMemberOfTheNewListIsNotFollowedWithoutAQuorumOfTheOldOne() {
        ZabProbe probe = restartedWith("1,2,4/");
        Vote vote = new Vote(4, 0, 1, 1);

        probe.from(4, new PeerMessage.Election(new Notification(PeerState.LOOKING, vote, text("1,2,4/", 0))));
        probe.from(4, new PeerMessage.Election(new Notification(PeerState.LEADING, vote, text("1,2,4/", 0))));

        assertThat(probe.pass(10_000 * ZabProbe.MILLI).take()).doesNotContain("connect 4");
    }

    /** Member 3 still has the old file, so this member's vote elects it, and it needs this member's promise. */
    @Test
    void aMemberWithANewFileFollowsTheLeaderThatItsVoteHasElected() {
        ZabProbe probe = restartedWith("1,2,3,4/");
        Function<PeerState, PeerMessage> ofMember3 =
                state -> new PeerMessage.Election(new Notification(state, new Vote(3, 0, 1, 1), "")
                        .withLists(text("1,2,3/", 0), text("1,2,3/", E1))
                        .with(new HistoryReport(new HistoryEnd(1, 0), new TreeMap<>())));

        probe.from(3, ofMember3.apply(PeerState.LOOKING)).pass(1_000 * ZabProbe.MILLI);
        assertThat(probe.take()).doesNotContain("connect 3");

        probe.from(3, ofMember3.apply(PeerState.LEADING));
        assertThat(probe.take()).contains("connect 3");
    }

    /** The new members 4 and 5 were lost during the change, so the operator returns to the previous list. */
    @Test
    void forcingTheActiveListDropsAPendingOne() {
        ZabProbe probe = interrupted("1,2,3/", Source.FILES_FORCED, "3,4,5/");

        establish(probe, 1);

        assertThat(probe.zab.isServingLeader()).isTrue();
        assertThat(probe.warnings()).anyMatch(warning -> warning.contains("instead of voters [3, 4, 5]"));
    }

    @Test
    void aConfigurationIsDecidedByAQuorumOfBoth() {
        ZabProbe probe = leader().step(zab -> zab.propose(entry(E1 + 1, "3,4,5/")));
        assertThat(probe.take())
                .startsWith("configure 1,2,3/@1 pending 3,4,5/@100000001", "#3 persist 0x100000001")
                .contains("to 1: PROPOSAL 0x100000001", "to 4: PROPOSAL 0x100000001");
        assertThat(probe.zab.status().isReconfiguring()).isTrue();
        probe.persistAll().from(1, new PeerMessage.Ack(E1 + 1)).from(2, new PeerMessage.Ack(E1 + 1));
        assertThat(probe.take()).as("all old voters, and one of the new").isEmpty();
        probe.from(5, new PeerMessage.Ack(E1 + 1));
        assertThat(probe.take())
                .contains(
                        "configure 3,4,5/@100000001",
                        "to 1: CommitAndActivate[zxid=4294967297, designatedLeader=3]",
                        "to 5: CommitAndActivate[zxid=4294967297, designatedLeader=3]",
                        "apply 0x100000001");
        assertThat(probe.zab.status().isReconfiguring()).isFalse();
    }

    /** Removed members still receive and acknowledge everything, but their acknowledgments no longer count. */
    @Test
    void whoLeftDecidesNothing() {
        ZabProbe probe =
                leader().step(zab -> zab.propose(entry(E1 + 1, "3,4,5/"))).persistAll();
        for (long learner : new long[] {1, 2, 4}) {
            probe.from(learner, new PeerMessage.Ack(E1 + 1));
        }
        probe.propose(1).persistAll().forget();
        probe.from(1, new PeerMessage.Ack(E1 + 2)).from(2, new PeerMessage.Ack(E1 + 2));
        assertThat(probe.take()).isEmpty();
        probe.from(4, new PeerMessage.Ack(E1 + 2));
        assertThat(probe.take()).contains("to 4: COMMIT 0x100000002", "apply 0x100000002");
    }

    /** While a configuration is not committed, all later proposals need both quorums. */
    @Test
    void whatIsBehindAPendingConfigurationWaitsForIt() {
        ZabProbe probe = leader().step(zab -> zab.propose(entry(E1 + 1, "3,4,5/")))
                .propose(1)
                .persistAll();
        probe.from(1, new PeerMessage.Ack(E1 + 2))
                .from(2, new PeerMessage.Ack(E1 + 2))
                .forget();
        probe.from(4, new PeerMessage.Ack(E1 + 1));
        assertThat(probe.take())
                .as("of the new voters, only the leader has the entry after the configuration")
                .contains("apply 0x100000001")
                .doesNotContain("apply 0x100000002");
        probe.from(4, new PeerMessage.Ack(E1 + 2));
        assertThat(probe.take()).contains("apply 0x100000002");
    }

    @Test
    void aLeaderThatIsRemovedNamesTheVoterThatHasMostAndDecidesNothingMore() {
        ZabProbe probe =
                leader().step(zab -> zab.propose(entry(E1 + 1, "1,2,4/"))).propose(1);
        probe.persistAll().from(1, new PeerMessage.Ack(E1 + 1)).forget();
        probe.from(2, new PeerMessage.Ack(E1 + 2));
        assertThat(probe.take())
                .contains("to 1: CommitAndActivate[zxid=4294967297, designatedLeader=2]", "apply 0x100000001");
        assertThat(probe.zab.isServingLeader()).isFalse();
        probe.from(1, new PeerMessage.Ack(E1 + 2)).from(4, new PeerMessage.Ack(E1 + 2));
        assertThat(probe.take()).doesNotContain("apply 0x100000002");
        probe.linkDown(1).linkDown(2);
        assertThat(probe.take())
                .contains("FOLLOWING DISCOVERY ELECTED", "connect 2")
                .doesNotContain("LOOKING ELECTION RECONFIGURED");
    }

    /** A removed leader steps down after a timeout, even if the learners never receive the new configuration. */
    @Test
    void aRemovedLeaderStopsEvenIfItsLearnersStay() {
        ZabProbe probe = leader().step(zab -> zab.propose(entry(E1 + 1, "1,2,4/")));
        probe.persistAll().from(1, new PeerMessage.Ack(E1 + 1));
        probe.from(2, new PeerMessage.Ack(E1 + 1)).forget();
        probe.pass(3_000 * ZabProbe.MILLI);
        assertThat(probe.take()).contains("FOLLOWING DISCOVERY ELECTED");
    }

    @Test
    void theLeaderThatWasNamedLeadsAtOnce() {
        ZabProbe probe = follower(2, "1,2,3/");
        probe.from(3, new PeerMessage.Proposal(entry(E1 + 1, "1,2,4/")))
                .persistAll()
                .forget();
        probe.from(3, new PeerMessage.CommitAndActivate(E1 + 1, 2));
        assertThat(probe.take())
                .containsSubsequence(
                        "configure 1,2,4/@100000001",
                        "disconnect 3 RECONFIGURED",
                        "LEADING DISCOVERY ELECTED",
                        "apply 0x100000001");
    }

    @Test
    void aFollowerTurnsToTheLeaderThatWasNamed() {
        ZabProbe probe = follower(1, "1,2,3/");
        probe.from(3, new PeerMessage.Proposal(entry(E1 + 1, "1,2,4/")))
                .persistAll()
                .forget();
        probe.from(3, new PeerMessage.CommitAndActivate(E1 + 1, 2));
        assertThat(probe.take())
                .containsSubsequence("disconnect 3 RECONFIGURED", "FOLLOWING DISCOVERY ELECTED", "connect 2");
    }

    /**
     * A member acknowledges a configuration only when its entry is durable, so it still needs the new voters after a
     * crash.
     */
    @Test
    void aConfigurationIsDurableBeforeItIsAcknowledged() {
        ZabProbe probe = follower(1, "1,2,3/");
        probe.from(3, new PeerMessage.Proposal(entry(E1 + 1, "3,4,5/")));
        assertThat(probe.take())
                .containsExactly("configure 1,2,3/@1 pending 3,4,5/@100000001", "#3 persist 0x100000001");
        probe.persistAll();
        assertThat(probe.take()).containsExactly("to 3: ACK 0x100000001");
    }

    /** On a congested connection, the second proposal overtakes the commit of the first. */
    @Test
    void aSecondConfigurationProvesThatTheFirstIsCommitted() {
        ZabProbe probe = follower(1, "1,2,3/");

        probe.from(3, new PeerMessage.Proposal(entry(E1 + 1, "3,4,5/")));
        probe.from(3, new PeerMessage.Proposal(entry(E1 + 2, "1,2,3/")));

        assertThat(probe.take()).contains("configure 3,4,5/@100000001 pending 1,2,3/@100000002");
        assertThat(probe.storedEnsemble().active()).isEqualTo(TestConfigs.of("3,4,5/", E1 + 1));
    }

    /** The snapshot of a new leader contains two configurations, and the connection breaks before NEWLEADER. */
    @Test
    void aMemberCountsTheConfigurationInASnapshotAndTheOneBeforeIt() {
        ZabProbe probe = probe(1, TestConfigs.of("1,2,3/", OLD), null, ZabProbe.firstStart());
        probe.settle(3, 2).linkUp(3);
        probe.from(
                3,
                new PeerMessage.LeaderInfo(E2, 0x10000, PeerVersion.CURRENT, EnsembleId.NONE, text("3,4,5/", E1 + 1)));

        probe.from(3, new PeerMessage.Snap(E1 + 2))
                .step(zab -> zab.snapshotReceived(3, E1 + 2))
                .linkDown(3)
                .step(zab -> zab.treeRebuilt(TestConfigs.of("1,2,3/", E1 + 2)));

        assertThat(probe.take()).contains("configure 3,4,5/@100000001 pending 1,2,3/@100000002");
    }

    /** A member's file keeps the last list that includes it, which need not be the last committed one. */
    @Test
    void aMemberOutsideTheActiveConfigurationStillCountsItAfterARestart() {
        EnsembleRecord stored = EnsembleRecord.NONE.withConfigs(TestConfigs.of("3,4,5/", E1 + 1), null);

        ZabProbe probe = probe(
                1,
                TestConfigs.of("1,2,3/", OLD),
                TestConfigs.of("1,2,3/", E1 + 2),
                new PersistentZabState(1, 1, state(1, 1, E1 + 1, E1 + 2).history(), stored));

        assertThat(probe.take()).startsWith("configure 3,4,5/@100000001 pending 1,2,3/@100000002");
    }

    @Test
    void aVoterThatBecomesAnObserverReturnsAsOne() {
        ZabProbe probe = follower(1, "1,2,3/");
        probe.from(3, new PeerMessage.Proposal(entry(E1 + 1, "2,3/1")))
                .persistAll()
                .forget();
        probe.from(3, new PeerMessage.CommitAndActivate(E1 + 1, 3));
        assertThat(probe.take()).containsSubsequence("OBSERVING DISCOVERY ELECTED", "connect 3");
        probe.linkUp(3);
        assertThat(probe.take()).singleElement().asString().contains("LearnerInfo[observer=true");
    }

    @Test
    void anObserverThatIsPromotedReturnsAsAVoter() {
        ZabProbe probe = follower(4, "1,2,3/4");
        probe.from(3, new PeerMessage.InformAndActivate(3, entry(E1 + 1, "1,2,3,4/")));
        assertThat(probe.take())
                .containsSubsequence("configure 1,2,3,4/@100000001", "FOLLOWING DISCOVERY ELECTED", "connect 3");
        probe.linkUp(3);
        assertThat(probe.take()).singleElement().asString().contains("LearnerInfo[observer=false");
    }

    /** A reconfiguration must not disturb members that it does not affect. */
    @Test
    void aFollowerWhoseLeaderStaysStays() {
        ZabProbe probe = follower(1, "1,2,3/");
        probe.from(3, new PeerMessage.Proposal(entry(E1 + 1, "1,2,3,4/")))
                .persistAll()
                .forget();
        probe.from(3, new PeerMessage.CommitAndActivate(E1 + 1, 3));
        assertThat(probe.take()).containsExactly("configure 1,2,3,4/@100000001", "apply 0x100000001");
    }

    /** The only copy of a configuration may be in a log. Then the election needs both the old and the new voters. */
    @Test
    void afterARestartAPendingConfigurationCountsInTheElection() {
        ZabProbe probe = probe(2, TestConfigs.of("1,2,3/", OLD), TestConfigs.of("2,4,5/", E1 + 1), state(1, 1, E1 + 1));
        Vote mine = new Vote(2, E1 + 1, 1, 1);
        probe.from(1, new PeerMessage.Election(new Notification(PeerState.LOOKING, mine, "")));
        probe.from(3, new PeerMessage.Election(new Notification(PeerState.LOOKING, mine, "")));
        probe.pass(1_000 * ZabProbe.MILLI);
        assertThat(probe.take())
                .as("all old voters agree, but only one of the new ones")
                .noneMatch(order -> order.contains("LEADING"));
        probe.from(5, new PeerMessage.Election(new Notification(PeerState.LOOKING, mine, "")));
        probe.pass(1_000 * ZabProbe.MILLI);
        assertThat(probe.take()).contains("LEADING DISCOVERY ELECTED");
    }

    /**
     * ZOOKEEPER-1324: after a crash in the middle of a reconfiguration, the next leader completes it together with its
     * history.
     */
    @Test
    void zk1324_aNewLeaderBringsAPendingConfigurationIntoForce() {
        ZabProbe probe = probe(2, TestConfigs.of("1,2,3/", OLD), TestConfigs.of("2,4,5/", E1 + 1), state(1, 1, E1 + 1));
        Vote mine = new Vote(2, E1 + 1, 1, 1);
        for (long voter : new long[] {1, 3, 4, 5}) {
            probe.from(voter, new PeerMessage.Election(new Notification(PeerState.LOOKING, mine, "")));
        }
        for (long learner : new long[] {1, 4}) {
            probe.linkUp(learner);
            probe.from(learner, new PeerMessage.LearnerInfo(false, E1, learner, 0x10000, 1, PeerVersion.APACHE));
        }
        probe.persistAll();
        for (long learner : new long[] {1, 4}) {
            probe.from(learner, new PeerMessage.AckEpoch(1, E1 + 1));
        }
        probe.persistAll();
        assertThat(probe.take())
                .anyMatch(order -> order.startsWith("to 4: NEWLEADER"))
                .noneMatch(order -> order.startsWith("configure 2,4,5/"));
        probe.from(4, new PeerMessage.Ack(E2));
        assertThat(probe.take())
                .as("a quorum of the new voters, but not of the old ones")
                .isEmpty();
        probe.from(1, new PeerMessage.Ack(E2));
        assertThat(probe.take())
                .containsSubsequence("LEADING BROADCAST PROGRESS", "configure 2,4,5/@100000001", "to 1: UPTODATE");
    }

    /** If an uncommitted configuration is truncated from the history, the member forgets it. */
    @Test
    void aConfigurationThatIsCutOffIsForgotten() {
        ZabProbe probe =
                probe(1, TestConfigs.of("1,2,3/", OLD), TestConfigs.of("1,4,5/", E1 + 2), state(1, 1, E1 + 1, E1 + 2));
        for (long voter : new long[] {2, 3, 4, 5}) {
            PeerState state = voter == 3 ? PeerState.LEADING : PeerState.FOLLOWING;
            probe.from(voter, new PeerMessage.Election(new Notification(state, new Vote(3, E1 + 1, 1, 2), "")));
        }
        probe.linkUp(3)
                .from(3, new PeerMessage.LeaderInfo(E2, 0x10000, PeerVersion.APACHE))
                .persistAll();
        probe.forget().from(3, new PeerMessage.Trunc(E1 + 1));
        assertThat(probe.take()).contains("configure 1,2,3/@1");
        assertThat(probe.zab.status().isReconfiguring()).isFalse();
    }

    /**
     * ZOOKEEPER-1783: the list in the members' files gets a version, so that it takes precedence over a future member's
     * list.
     */
    @Test
    void zk1783_theFirstConfigurationGetsAVersion() {
        ZabProbe probe = probe(3, TestConfigs.of("1,2,3/", 0), null, ZabProbe.firstStart())
                .elected();
        probe.linkUp(1).from(1, info(1, false));
        assertThat(probe.take()).contains("configure 1,2,3/@0 pending 1,2,3/@100000000");
        probe.persistAll().from(1, new PeerMessage.AckEpoch(0, 0)).persistAll();
        probe.from(1, new PeerMessage.Ack(E1)).persistAll();
        assertThat(probe.take()).contains("configure 1,2,3/@100000000", "to 1: UPTODATE");
        assertThat(probe.zab.ensembleConfig().version()).isEqualTo(E1);
    }

    /**
     * A joining member's file lists only some of the members. They tell it who the voters are, and it then follows the
     * leader as a non-voting member.
     */
    @Test
    void aMemberToBeLearnsTheConfigurationWhileItLooks() {
        ZabProbe probe =
                probe(4, TestConfigs.of("1,4/", 0), null, ZabProbe.firstStart()).forget();
        probe.from(
                1,
                new PeerMessage.Election(
                        new Notification(PeerState.FOLLOWING, new Vote(3, 0, 1, 1), text("1,2,3/", 7))));
        assertThat(probe.take())
                .startsWith("configure 1,2,3/@7", "LOOKING ELECTION RECONFIGURED")
                .anyMatch(order -> order.startsWith("to 3: LOOKING"));
        probe.from(
                3,
                new PeerMessage.Election(new Notification(PeerState.LEADING, new Vote(3, 0, 1, 1), text("1,2,3/", 7))));
        assertThat(probe.take()).contains("FOLLOWING DISCOVERY ELECTED", "connect 3");
    }

    /**
     * This member does not know yet that a later configuration makes it a voter, but the members that do know are
     * waiting for its vote. It must pass one on even if their round is earlier than its own.
     */
    @Test
    void aMemberWithoutAVotePassesOnTheBestVote() {
        ZabProbe probe = probe(5, TestConfigs.of("1,2,3/", OLD), null, ZabProbe.firstStart());
        probe.from(1, new PeerMessage.Election(new Notification(PeerState.LOOKING, new Vote(3, 9, 0, 0), "")));
        assertThat(probe.take()).contains("to 1: LOOKING 3(0x9 e0)/r1", "to 2: LOOKING 3(0x9 e0)/r1");
    }

    /**
     * A learner with a later configuration than the leader's also has a later history, so the leader must not accept
     * it.
     */
    @Test
    void aLearnerWithALaterConfigurationIsSentAway() {
        ZabProbe probe = leader().linkDown(1).linkUp(1).forget();
        probe.from(1, new PeerMessage.LearnerInfo(false, E1, 1, 0x10000, 9, PeerVersion.APACHE));
        assertThat(probe.take()).containsExactly("disconnect 1 CONFIG_TOO_NEW");
    }

    /**
     * With reconfiguration disabled, a member ignores configurations in messages, so its configuration never changes.
     */
    @Test
    void withoutTheOptionConfigurationsAreIgnored() {
        ZabProbe probe = new ZabProbe(4, 3, ZabProbe.firstStart()).forget();
        probe.from(
                1,
                new PeerMessage.Election(
                        new Notification(PeerState.FOLLOWING, new Vote(3, 0, 1, 1), text("1,2,5/", 7))));
        assertThat(probe.take()).noneMatch(order -> order.startsWith("configure"));
    }
}
