package dev.baton.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.stats.MemberTimes;
import dev.baton.server.stats.Summary;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how the durations of a member's steps are measured. All times are in milliseconds. */
class MemberCountersTest {
    private static final long EPOCH = 1L << 32;

    private final MemberCounters counters = new MemberCounters();

    private void role(PeerState role, ZabPhase phase, long millis) {
        counters.role(
                new RoleChange(role, phase, 1, 1, TransitionReason.PROGRESS), TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private void proposed(int counter, long millis) {
        counters.proposed(EPOCH + counter, TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private void acknowledged(long voter, int counter, long millis) {
        counters.acknowledged(voter, EPOCH + counter, TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private void lead() {
        role(PeerState.LOOKING, ZabPhase.ELECTION, 100);
        role(PeerState.LEADING, ZabPhase.DISCOVERY, 130);
        role(PeerState.LEADING, ZabPhase.SYNCHRONIZATION, 140);
        role(PeerState.LEADING, ZabPhase.BROADCAST, 170);
    }

    @Test
    void measuresTheTimeWithoutALeader() {
        lead();
        role(PeerState.LOOKING, ZabPhase.ELECTION, 1_000);
        role(PeerState.FOLLOWING, ZabPhase.DISCOVERY, 1_001);
        role(PeerState.LOOKING, ZabPhase.ELECTION, 1_005);
        role(PeerState.FOLLOWING, ZabPhase.DISCOVERY, 1_010);
        role(PeerState.FOLLOWING, ZabPhase.SYNCHRONIZATION, 1_015);
        role(PeerState.FOLLOWING, ZabPhase.BROADCAST, 1_035);
        MemberTimes times = counters.times();
        assertThat(times.leaderUnavailable()).isEqualTo(Summary.of(70));
        assertThat(times.unavailable().count()).isEqualTo(2);
        assertThat(times.unavailable().sum()).isEqualTo(70 + 35);
        assertThat(times.followerSync()).isEqualTo(Summary.of(20));
        assertThat(times.observerSync()).isEqualTo(Summary.NONE);
        assertThat(times.election().sum()).isEqualTo(30 + 1 + 5);
    }

    @Test
    void measuresHowLongEachVoterTakesToAcknowledge() {
        lead();
        proposed(1, 200);
        acknowledged(1, 1, 203);
        acknowledged(1, 1, 250);
        proposed(2, 300);
        proposed(3, 310);
        acknowledged(2, 1, 312);
        proposed(4, 320);
        acknowledged(2, 2, 321);
        acknowledged(2, 3, 330);
        assertThat(counters.times().acks()).containsEntry(1L, Summary.of(3)).containsEntry(2L, Summary.of(20));
    }

    @Test
    void aVoterThatJoinsLaterOwesNothing() {
        lead();
        proposed(1, 200);
        acknowledged(3, 0, 9_000);
        proposed(2, 9_100);
        acknowledged(3, 2, 9_104);
        assertThat(counters.times().acks()).containsEntry(3L, Summary.of(4));
    }
}
