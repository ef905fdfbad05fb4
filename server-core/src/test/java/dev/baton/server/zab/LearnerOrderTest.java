package dev.baton.server.zab;

import static dev.baton.server.zab.ZabProbe.entry;
import static dev.baton.server.zab.ZabProbe.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.ReplicaLog;
import dev.baton.server.zab.log.Zxid;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the order of a learner's steps. A prefix such as zk335 names the ZOOKEEPER ticket that a test rules out. */
class LearnerOrderTest {
    private static final long E1 = Zxid.start(1);
    private static final long E2 = Zxid.start(2);

    @Test
    void zk335_aPromiseLeavesOnceItCannotBeTakenBack() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1));
        probe.elected3();
        probe.forget();
        probe.linkUp(3);
        probe.forget();
        probe.from(3, new PeerMessage.LeaderInfo(E2, 0x10000, PeerVersion.APACHE));
        assertThat(probe.take())
                .containsExactly(
                        "#1 accepted=2 current=1",
                        "to 3: ACKEPOCH 1 0x100000001 after #1",
                        "FOLLOWING SYNCHRONIZATION PROGRESS");
    }

    @Test
    void anEpochAcceptedBeforeIsAnsweredButNotPromisedAgain() {
        ZabProbe probe = new ZabProbe(1, 3, state(2, 1, E1 + 1));
        probe.elected3().linkUp(3).forget();
        probe.from(3, new PeerMessage.LeaderInfo(E2, 0x10000, PeerVersion.APACHE));
        assertThat(probe.take()).containsExactly("to 3: ACKEPOCH -1 0x100000001", "FOLLOWING SYNCHRONIZATION PROGRESS");
    }

    @Test
    void anOlderEpochIsNotFollowed() {
        ZabProbe probe = new ZabProbe(1, 3, state(3, 1, E1 + 1));
        probe.elected3().linkUp(3).forget();
        probe.from(3, new PeerMessage.LeaderInfo(E2, 0x10000, PeerVersion.APACHE));
        assertThat(probe.take()).startsWith("disconnect 3 EPOCH_OVERTAKEN", "LOOKING ELECTION EPOCH_OVERTAKEN");
    }

    /** ZOOKEEPER-4643, 4646, 4785, 3911: the history, the epoch and the reply go through one queue, in this order. */
    @Test
    void zk4646_newLeaderIsAnsweredBehindTheHistoryAndTheEpoch() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).follow(3, 2);
        probe.from(3, new PeerMessage.Diff(E1 + 3));
        probe.from(3, new PeerMessage.Proposal(entry(1, 2))).from(3, new PeerMessage.Commit(E1 + 2));
        probe.from(3, new PeerMessage.Proposal(entry(1, 3))).from(3, new PeerMessage.Commit(E1 + 3));
        assertThat(probe.take()).as("nothing is logged before NEWLEADER").isEmpty();
        probe.from(3, new PeerMessage.NewLeader(E2, ""));
        assertThat(probe.take())
                .containsExactly(
                        "#2 persist 0x100000002",
                        "#3 persist 0x100000003",
                        "#4 accepted=2 current=2",
                        "to 3: ACK 0x200000000 after #4");
    }

    /** A crash between any two steps leaves the old epoch, or the new epoch with its whole history. */
    @Test
    void zk4643_noCrashLeavesAnEpochWithoutItsHistory() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).follow(3, 2);
        probe.from(3, new PeerMessage.Diff(E1 + 2));
        probe.from(3, new PeerMessage.Proposal(entry(1, 2))).from(3, new PeerMessage.Commit(E1 + 2));
        probe.from(3, new PeerMessage.NewLeader(E2, ""));
        List<StorageOp> lane = probe.lane();
        for (int crash = 0; crash <= lane.size(); crash++) {
            long current = 1;
            long last = E1 + 1;
            for (StorageOp order : lane.subList(0, crash)) {
                if (order instanceof StorageOp.SetEpochs epochs) {
                    current = epochs.current();
                } else if (order instanceof StorageOp.Append persist) {
                    last = persist.zxid();
                }
            }
            assertThat(current == 1 || last == E1 + 2)
                    .as("crash after %s steps", crash)
                    .isTrue();
        }
    }

    /** ZOOKEEPER-4394: proposals and commits reach a learner during synchronization in every possible order. */
    @Test
    void zk4394_everyInterleavingInsideTheSyncPhaseEndsTheSame() {
        List<PeerMessage> entries = List.of(
                new PeerMessage.Proposal(entry(2, 1)),
                new PeerMessage.Proposal(entry(2, 2)),
                new PeerMessage.UpToDate());
        List<PeerMessage> commits = List.of(new PeerMessage.Commit(E2 + 1), new PeerMessage.Commit(E2 + 2));
        List<List<PeerMessage>> orders = new ArrayList<>();
        interleave(entries, commits, new ArrayList<>(), orders);
        assertThat(orders).hasSizeGreaterThan(3);
        for (List<PeerMessage> order : orders) {
            for (int newLeaderAt = 0; newLeaderAt <= order.indexOf(new PeerMessage.UpToDate()); newLeaderAt++) {
                checkInterleaving(order, newLeaderAt);
            }
        }
    }

    private static void checkInterleaving(List<PeerMessage> order, int newLeaderAt) {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).follow(3, 2);
        probe.from(3, new PeerMessage.Diff(E1 + 1));
        for (int i = 0; i < order.size(); i++) {
            if (i == newLeaderAt) {
                long committed = order.subList(0, i).stream()
                        .filter(PeerMessage.Commit.class::isInstance)
                        .count();
                probe.from(3, new PeerMessage.NewLeader(E2, ""));
                assertThat(Zxid.counter(probe.zab.lastZxid()))
                        .as("only what is committed is logged before UPTODATE")
                        .isEqualTo(committed == 0 ? 1 : committed);
                probe.persistAll();
            }
            probe.from(3, order.get(i));
        }
        probe.persistAll();
        assertThat(probe.zab.appliedZxid())
                .as("%s, NEWLEADER at %s", order, newLeaderAt)
                .isEqualTo(E2 + 2);
        assertThat(probe.zab.status().committedZxid()).isEqualTo(E2 + 2);
    }

    /** Builds all orders in which each commit comes after its proposal. */
    private static void interleave(
            List<PeerMessage> left, List<PeerMessage> right, List<PeerMessage> soFar, List<List<PeerMessage>> found) {
        if (left.isEmpty() && right.isEmpty()) {
            found.add(List.copyOf(soFar));
            return;
        }
        if (!left.isEmpty()) {
            soFar.add(left.get(0));
            interleave(left.subList(1, left.size()), right, soFar, found);
            soFar.remove(soFar.size() - 1);
        }
        boolean proposed = !right.isEmpty()
                && soFar.contains(new PeerMessage.Proposal(new LogEntry(
                        ((PeerMessage.Commit) right.get(0)).zxid(), new byte[] {
                            2, (byte) Zxid.counter(((PeerMessage.Commit) right.get(0)).zxid())
                        })));
        if (proposed) {
            soFar.add(right.get(0));
            interleave(left, right.subList(1, right.size()), soFar, found);
            soFar.remove(soFar.size() - 1);
        }
    }

    @Test
    void zk4925_aHoleInTheDiffEndsTheSync() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).follow(3, 2);
        probe.from(3, new PeerMessage.Diff(E1 + 3)).from(3, new PeerMessage.Proposal(entry(1, 3)));
        assertThat(probe.take()).startsWith("disconnect 3 PROTOCOL_VIOLATION", "LOOKING ELECTION PROTOCOL_VIOLATION");
        assertThat(probe.zab.lastZxid()).isEqualTo(E1 + 1);
    }

    @Test
    void zk4925_aHoleInTheBroadcastEndsTheService() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).serveUnder(3, 2);
        probe.from(3, new PeerMessage.Proposal(entry(2, 1)));
        probe.from(3, new PeerMessage.Proposal(entry(2, 3)));
        assertThat(probe.take())
                .startsWith(
                        "#3 persist 0x200000001",
                        "disconnect 3 PROTOCOL_VIOLATION",
                        "LOOKING ELECTION PROTOCOL_VIOLATION");
    }

    /** ZOOKEEPER-5094: a truncation takes effect as soon as it is requested, even if the connection then breaks. */
    @Test
    void zk5094_anInterruptedTruncationLeavesMemoryAndLogEqual() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1, E1 + 2)).follow(3, 2);
        probe.from(3, new PeerMessage.Trunc(E1 + 1)).linkDown(3).persistAll();
        assertThat(probe.take())
                .startsWith("#2 truncate 0x100000001", "LOOKING ELECTION LEADER_LOST")
                .anyMatch(order -> order.contains("LOOKING 1(0x100000001 e1)"));
        probe.follow(3, 3);
        probe.from(3, new PeerMessage.Diff(E1 + 1)).from(3, new PeerMessage.Proposal(entry(3, 1)));
        probe.from(3, new PeerMessage.Commit(Zxid.of(3, 1))).from(3, new PeerMessage.NewLeader(Zxid.start(3), ""));
        assertThat(probe.zab.lastZxid()).isEqualTo(Zxid.of(3, 1));
    }

    @Test
    void aCutWhereThereIsNoEntryIsRefused() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1, E1 + 2)).follow(3, 2);
        probe.from(3, new PeerMessage.Trunc(E1 + 7));
        assertThat(probe.take()).startsWith("disconnect 3 PROTOCOL_VIOLATION");
        assertThat(probe.zab.lastZxid()).isEqualTo(E1 + 2);
    }

    /** ZOOKEEPER-3642, 2872: an incomplete snapshot has no effect. */
    @Test
    void zk2872_aBrokenSnapshotTransferChangesNothing() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).follow(3, 2);
        probe.from(3, new PeerMessage.Snap(E1 + 9)).linkDown(3).persistAll();
        assertThat(probe.take())
                .startsWith("LOOKING ELECTION LEADER_LOST")
                .noneMatch(order -> order.contains("install"))
                .anyMatch(order -> order.contains("LOOKING 1(0x100000001 e1)"));
    }

    /**
     * Each part of a snapshot shows that the leader is alive. After the last part, the learner still has work to do,
     * and the leader may be silent.
     */
    @Test
    void aLargeSnapshotMayTakeLongerThanInitLimit() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).follow(3, 2).persistAll();
        probe.from(3, new PeerMessage.Snap(E1 + 9)).forget();
        for (int i = 0; i < 10; i++) {
            probe.pass(4_000 * ZabProbe.MILLI).step(zab -> zab.snapshotProgress(3, false));
        }
        probe.step(zab -> zab.snapshotProgress(3, true)).pass(60_000 * ZabProbe.MILLI);
        assertThat(probe.take()).isEmpty();
        probe.step(zab -> zab.snapshotReceived(3, E1 + 9)).persistAll();
        assertThat(probe.take()).containsExactly("#2 install 0x100000009");
        probe.pass(5_100 * ZabProbe.MILLI);
        assertThat(probe.take()).contains("LOOKING ELECTION LEADER_SILENT");
    }

    @Test
    void zk3642_newLeaderWaitsForTheSnapshotBeforeIt() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).follow(3, 2);
        probe.from(3, new PeerMessage.Snap(E1 + 9));
        probe.from(3, new PeerMessage.Proposal(entry(1, 10))).from(3, new PeerMessage.Commit(E1 + 10));
        probe.from(3, new PeerMessage.NewLeader(E2, ""));
        assertThat(probe.take()).isEmpty();
        probe.step(zab -> zab.snapshotReceived(3, E1 + 9));
        assertThat(probe.take())
                .containsExactly(
                        "#2 install 0x100000009",
                        "#3 persist 0x10000000a",
                        "#4 accepted=2 current=2",
                        "to 3: ACK 0x200000000 after #4");
    }

    /**
     * A member cannot truncate below its own snapshot, which it received from a short-lived leader. It asks the next
     * leader for a new snapshot instead.
     */
    @Test
    void zk4837_aCutBelowTheOwnSnapshotNeedsAnother() {
        PersistentZabState snapshot =
                new PersistentZabState(2, 1, dev.baton.server.zab.log.ZxidRanges.startingAt(E1 + 5));
        ZabProbe probe = new ZabProbe(1, 3, snapshot).follow(3, 3);
        probe.from(3, new PeerMessage.Trunc(E1 + 3));
        assertThat(probe.take()).startsWith("disconnect 3 SYNC_FAILED");
        probe.elected3().forget();
        probe.linkUp(3);
        assertThat(probe.take()).singleElement().asString().contains("flags=" + PeerMessage.LearnerInfo.SNAPSHOT);
    }

    @Test
    void aProposalIsAcknowledgedOnlyWhenItIsDurable() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).serveUnder(3, 2);
        probe.from(3, new PeerMessage.Proposal(entry(2, 1))).from(3, new PeerMessage.Proposal(entry(2, 2)));
        assertThat(probe.take()).containsExactly("#3 persist 0x200000001", "#4 persist 0x200000002");
        probe.step(zab -> zab.persisted(3));
        assertThat(probe.take()).containsExactly("to 3: ACK 0x200000001");
        probe.step(zab -> zab.persisted(4));
        assertThat(probe.take()).containsExactly("to 3: ACK 0x200000002");
    }

    @Test
    void whatIsCommittedIsAppliedAlthoughTheOwnDiskIsLate() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).serveUnder(3, 2);
        probe.from(3, new PeerMessage.Proposal(entry(2, 1))).from(3, new PeerMessage.Commit(E2 + 1));
        assertThat(probe.take()).containsExactly("#3 persist 0x200000001", "apply 0x200000001");
        probe.persistAll();
        assertThat(probe.take()).containsExactly("to 3: ACK 0x200000001");
    }

    /**
     * A follower with a slow disk would use unbounded memory, so it leaves, and rejoins when its disk has caught up.
     */
    @Test
    void aFollowerLeavesWhenTooMuchWaitsForItsDisk() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).serveUnder(3, 2);
        byte[] large = new byte[1 << 20];
        for (int i = 1; i <= ReplicaLog.BACKLOG_BYTES_MAX / large.length; i++) {
            assertThat(probe.take()).noneMatch(order -> order.startsWith("LOOKING"));
            probe.from(3, new PeerMessage.Proposal(new LogEntry(E2 + i, large)));
        }
        assertThat(probe.take()).endsWith("disconnect 3 STORAGE_BEHIND", "LOOKING ELECTION STORAGE_BEHIND");
    }

    /** ZOOKEEPER-2845: the vote of this member includes logged entries that are not committed. */
    @Test
    void zk2845_aVoteCountsWhatIsLoggedNotWhatIsApplied() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).serveUnder(3, 2);
        probe.from(3, new PeerMessage.Proposal(entry(2, 1)));
        probe.forget().linkDown(3);
        assertThat(probe.take()).as("a vote names what is durable").containsExactly("LOOKING ELECTION LEADER_LOST");
        probe.persistAll();
        assertThat(probe.take()).anyMatch(order -> order.contains("LOOKING 1(0x200000001 e2)"));
        assertThat(probe.zab.appliedZxid()).isEqualTo(E1 + 1);
    }

    @Test
    void aSilentLeaderIsLeft() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).serveUnder(3, 2);
        probe.pass(2400 * ZabProbe.MILLI).from(3, new PeerMessage.Ping(E2));
        assertThat(probe.take()).singleElement().asString().contains("Pong");
        probe.pass(2400 * ZabProbe.MILLI);
        assertThat(probe.take()).isEmpty();
        probe.pass(200 * ZabProbe.MILLI);
        assertThat(probe.take()).startsWith("disconnect 3 LEADER_SILENT", "LOOKING ELECTION LEADER_SILENT");
    }

    @Test
    void aConnectionIsTriedFiveTimes() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1));
        probe.elected3().forget();
        for (int attempt = 1; attempt < 5; attempt++) {
            probe.linkDown(3);
            assertThat(probe.take()).isEmpty();
            probe.pass(100 * ZabProbe.MILLI);
            assertThat(probe.take()).containsExactly("connect 3");
        }
        probe.linkDown(3);
        assertThat(probe.take()).startsWith("disconnect 3 LEADER_LOST", "LOOKING ELECTION LEADER_LOST");
    }

    /** Observers receive entries by INFORM, and acknowledge only NEWLEADER. */
    @Test
    void anObserverAppliesWhatItIsInformedOf() {
        ZabProbe probe = new ZabProbe(4, 3, state(1, 1, E1 + 1)).serveUnder(3, 2);
        probe.from(3, new PeerMessage.Inform(entry(2, 1)));
        assertThat(probe.take()).containsExactly("#3 persist 0x200000001", "apply 0x200000001");
        probe.persistAll();
        assertThat(probe.take()).isEmpty();
    }

    @Test
    void aFailedDiskIsTheEnd() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1)).serveUnder(3, 2);
        probe.step(ZabMachine::storageFailed);
        assertThat(probe.take()).containsExactly("disconnect 3 STORAGE_FAILED", "LOOKING ELECTION STORAGE_FAILED");
        probe.from(3, new PeerMessage.Ping(E2)).pass(60_000 * ZabProbe.MILLI);
        assertThat(probe.take()).isEmpty();
    }

    /** An Apache ZooKeeper leader cannot be asked for a snapshot, but sends one to a learner without a history. */
    @Test
    void aDivergedMemberGivesNoPromiseShowsNoHistoryAndRefusesADiff() {
        ZabProbe probe = new ZabProbe(1, 3, ZabProbe.state(1, 1, Zxid.of(1, 1))).serveUnder(3, 2);
        probe.step(core -> core.leaveWithDivergedData(/* repair= */ true))
                .settle(3, 3)
                .linkUp(3)
                .forget();

        probe.from(3, new PeerMessage.LeaderInfo(Zxid.start(3), 0x10000, PeerVersion.APACHE));
        assertThat(probe.take()).anyMatch(output -> output.startsWith("to 3: ACKEPOCH -1 0x0"));

        probe.from(3, new PeerMessage.Diff(Zxid.of(1, 1)));
        assertThat(probe.take()).contains("disconnect 3 DATA_DIFFERS");
    }
}
