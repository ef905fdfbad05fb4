package dev.baton.server.zab.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.quorum.MajorityQuorum;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests which learners must reply before a sync is confirmed. */
class PingRoundsTest {
    private final PingRounds<String> rounds =
            new PingRounds<>(() -> new MajorityQuorum(new TreeSet<>(List.of(1L, 2L, 3L))), 1);

    private void begin(long... pinged) {
        assertThat(rounds.wantsRound()).isTrue();
        for (long sid : pinged) {
            rounds.onPingSent(sid);
        }
        rounds.begin();
    }

    @Test
    void anAnswerToAnEarlierPingProvesNothing() {
        rounds.onLearner(2);
        rounds.onPingSent(2);
        rounds.ask("now", 7);
        begin(2);
        assertThat(rounds.onPong(2)).isTrue();
        assertThat(rounds.takeConfirmed()).isEmpty();
        assertThat(rounds.onPong(2)).isTrue();
        assertThat(rounds.takeConfirmed()).containsExactly(new PingRounds.Confirmed<>("now", 7));
    }

    /** A leader must keep confirming syncs after its only serving learner has been replaced. */
    @Test
    void aRoundBegunWithoutAQuorumIsConfirmedByWhoComesLater() {
        rounds.onLearner(2);
        rounds.ask("first", 7);
        begin(2);
        rounds.onGone(2);
        begin();
        rounds.ask("second", 8);
        assertThat(rounds.takeConfirmed()).isEmpty();

        rounds.onLearner(3);
        begin(3);
        assertThat(rounds.onPong(3)).isTrue();
        assertThat(rounds.takeConfirmed())
                .containsExactly(new PingRounds.Confirmed<>("first", 7), new PingRounds.Confirmed<>("second", 8));
    }
}
