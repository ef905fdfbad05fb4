package dev.baton.server.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.zab.log.Zxid;
import org.junit.jupiter.api.Test;

/** Tests how the leadership moves to another member without an election. Member 3 leads, and member 4 observes. */
class LeaderMoveTest {
    private static final long E1 = Zxid.start(1);

    private static ZabProbe leader() {
        return new ZabProbe(3, 3, ZabProbe.firstStart())
                .withLearnerVersion(PeerVersion.CURRENT)
                .serving(1, 2, 4);
    }

    private static ZabProbe moving(ZabProbe probe, long to) {
        return probe.step(zab -> zab.moveLeader(to));
    }

    @Test
    void theLeaderNamesTheNextOneFirstToItAndThenToTheOthers() {
        ZabProbe probe = moving(leader(), 1);
        assertThat(probe.take()).containsExactly("to 1: CommitAndActivate[zxid=0, designatedLeader=1]");
        assertThat(probe.zab.isServingLeader()).isFalse();
        probe.linkDown(1);
        assertThat(probe.take())
                .containsExactly(
                        "moved to 1",
                        "to 2: CommitAndActivate[zxid=0, designatedLeader=1]",
                        "to 4: CommitAndActivate[zxid=0, designatedLeader=1]");
        probe.linkDown(4).linkDown(2);
        assertThat(probe.take()).containsExactly("FOLLOWING DISCOVERY LEADER_MOVED", "connect 1");
    }

    @Test
    void theNextLeaderFirstHasEveryTransactionAndItsCommit() {
        ZabProbe probe = leader().propose(2).forget();
        moving(probe, 1).persistAll();
        assertThat(probe.take()).isEmpty();
        probe.from(2, new PeerMessage.Ack(E1 + 2));
        assertThat(probe.take())
                .contains("to 1: COMMIT 0x100000002")
                .doesNotContain("to 1: CommitAndActivate[zxid=4294967298, designatedLeader=1]");
        probe.from(1, new PeerMessage.Ack(E1 + 2));
        assertThat(probe.take()).containsExactly("to 1: CommitAndActivate[zxid=4294967298, designatedLeader=1]");
    }

    @Test
    void aFollowerThatDoesNotCatchUpLeavesTheLeadershipWhereItIs() {
        ZabProbe probe = leader().propose(1).persistAll().forget();
        moving(probe, 1).from(2, new PeerMessage.Ack(E1 + 1)).forget();
        probe.pass(400 * ZabProbe.MILLI);
        assertThat(probe.zab.isServingLeader()).isFalse();
        probe.pass(100 * ZabProbe.MILLI);
        assertThat(probe.take()).contains("not moved to 1: Member 1 did not catch up with the leader in time.");
        assertThat(probe.zab.isServingLeader()).isTrue();
    }

    /**
     * Once a leader has named its successor, that member may already be leading, so the old leader must not commit
     * anything more.
     */
    @Test
    void aLeaderThatHasNamedAnotherNeverContinues() {
        ZabProbe probe = moving(leader(), 1).pass(500 * ZabProbe.MILLI);
        assertThat(probe.take())
                .contains("not moved to 1: Member 1 did not take over in time.", "LOOKING ELECTION LEADER_MOVED");
    }

    /** Other learners may be unresponsive. They find the next leader through an election. */
    @Test
    void theFormerLeaderDoesNotWaitLongForTheOthers() {
        ZabProbe probe = moving(leader(), 1).linkDown(1).forget();
        probe.pass(100 * ZabProbe.MILLI);
        assertThat(probe.take()).contains("disconnect 2 LEADER_MOVED", "FOLLOWING DISCOVERY LEADER_MOVED", "connect 1");
    }

    @Test
    void theLeaderRefusesAMemberThatCannotLead() {
        ZabProbe probe = leader();
        assertThat(probe.zab.moveRefusal(4)).isEqualTo("Member 4 is not a voter, so it cannot lead.");
        assertThat(probe.zab.moveRefusal(9)).isEqualTo("Member 9 is not a voter, so it cannot lead.");
        assertThat(probe.zab.moveRefusal(2)).isNull();
        probe.linkDown(2);
        assertThat(probe.zab.moveRefusal(2)).isEqualTo("Member 2 is not connected to the leader.");
        probe.promises(2, 0, 0, 0);
        assertThat(probe.zab.moveRefusal(2)).isEqualTo("Member 2 is not in sync yet.");
        moving(probe.forget(), 2);
        assertThat(probe.take()).containsExactly("not moved to 2: Member 2 is not in sync yet.");
        assertThat(probe.zab.isServingLeader()).isTrue();
        assertThat(probe.zab.bestFollower()).isEqualTo(1);
    }

    @Test
    void aServerOfApacheZooKeeperIsNoNextLeader() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart()).serving(1, 2);
        assertThat(probe.zab.moveRefusal(1)).contains("Apache ZooKeeper");
        assertThat(probe.zab.bestFollower()).isEqualTo(-1);
    }

    @Test
    void theBestFollowerHasMostTransactions() {
        ZabProbe probe = leader().propose(2).persistAll();
        probe.from(1, new PeerMessage.Ack(E1 + 1)).from(2, new PeerMessage.Ack(E1 + 2));
        assertThat(probe.zab.bestFollower()).isEqualTo(2);
    }

    private static ZabProbe follower(long self) {
        ZabProbe probe = new ZabProbe(self, 3, ZabProbe.firstStart()).elected3();
        probe.linkUp(3).from(3, new PeerMessage.LeaderInfo(Zxid.start(7), 0x10000, PeerVersion.CURRENT));
        probe.persistAll().from(3, new PeerMessage.Diff(0)).from(3, new PeerMessage.NewLeader(Zxid.start(7), ""));
        return probe.persistAll().from(3, new PeerMessage.UpToDate()).forget();
    }

    @Test
    void theNamedMemberLeadsAtOnceAndTheOthersFollowIt() {
        ZabProbe named = follower(1).from(3, new PeerMessage.CommitAndActivate(0, 1));
        assertThat(named.take()).containsExactly("disconnect 3 LEADER_MOVED", "LEADING DISCOVERY LEADER_MOVED");
        ZabProbe other = follower(2).from(3, new PeerMessage.CommitAndActivate(0, 1));
        assertThat(other.take())
                .containsExactly("disconnect 3 LEADER_MOVED", "FOLLOWING DISCOVERY LEADER_MOVED", "connect 1");
    }

    @Test
    void theLeaderAcceptsWritesAgainAsSoonAsItsSuccessorDisconnects() {
        ZabProbe probe = moving(leader().propose(1), 1).forget();
        probe.linkDown(1);
        assertThat(probe.take()).containsExactly("not moved to 1: Member 1 has closed its connection.");
        assertThat(probe.zab.isServingLeader()).isTrue();
    }
}
