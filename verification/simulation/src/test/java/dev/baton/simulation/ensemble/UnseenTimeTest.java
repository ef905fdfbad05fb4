package dev.baton.simulation.ensemble;

import static dev.baton.simulation.ensemble.Ensemble.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.monitoring.Trends;
import dev.baton.server.zab.wire.SideMessage.StateChange.State;
import dev.baton.simulation.process.SimServer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what a member's trends say about the time in which it did not run. */
class UnseenTimeTest {
    private static Trends.Member seen(SimServer by, SimServer member) {
        return by.view().trends().view().stream()
                .filter(one -> one.id() == member.address())
                .findFirst()
                .orElseThrow();
    }

    private static List<Trends.Period> unseen(SimServer server) {
        return seen(server, server).unseen();
    }

    @Test
    void anIdleMemberMissesOnlyTheTimeBeforeItsStart() {
        Ensemble ensemble = Ensemble.started(1, 3, 1);
        ensemble.run(60 * SECOND);
        assertThat(ensemble.servers())
                .allSatisfy(server -> assertThat(unseen(server)).hasSize(1));
    }

    @Test
    void aPausedLeaderRecordsItsPauseAndBlamesNobodyForIt() {
        Ensemble ensemble = Ensemble.started(1, 3, 0);
        SimServer paused = ensemble.leader();
        paused.pause(20 * SECOND);
        ensemble.run(25 * SECOND);

        Trends.Period pause = unseen(paused).getLast();
        assertThat(pause.toMillis() - pause.fromMillis()).isBetween(19_500L, 20_500L);
        for (SimServer member : ensemble.servers()) {
            assertThat(seen(paused, member).changes())
                    .noneMatch(change -> change.state() == State.LOST && change.wallMillis() < pause.toMillis());
        }
    }

    @Test
    void oldPausesAreMergedInsteadOfForgotten() {
        Ensemble ensemble = Ensemble.started(1, 3, 0);
        SimServer paused = ensemble.follower();
        long started = unseen(paused).getFirst().toMillis();
        for (int i = 0; i < 70; i++) {
            paused.pause(5 * SECOND);
            ensemble.run(8 * SECOND);
        }
        assertThat(unseen(paused)).hasSize(64);
        assertThat(unseen(paused).getFirst().fromMillis()).isZero();
        assertThat(unseen(paused).getFirst().toMillis()).isGreaterThan(started);
    }

    @Test
    void aRestartedFollowerLearnsWhoIsMissing() {
        Ensemble ensemble = Ensemble.started(1, 5, 0);
        ensemble.run(3 * SECOND);
        SimServer dead = ensemble.follower();
        dead.crash();
        SimServer restarted = ensemble.follower();
        restarted.crash();
        ensemble.run(5 * SECOND);
        restarted.start();
        ensemble.run(10 * SECOND);
        assertThat(seen(restarted, dead).changes().getLast().state()).isEqualTo(State.LOST);
    }
}
