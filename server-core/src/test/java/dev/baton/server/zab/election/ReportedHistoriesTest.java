package dev.baton.server.zab.election;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.quorum.MajorityQuorum;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ReportedHistoriesTest {
    private static ReportedHistories of(long self) {
        return new ReportedHistories(self, new MajorityQuorum(new TreeSet<>(List.of(1L, 2L, 3L))));
    }

    /** Member 2 has no leader while member 1 is repaired, and so never lowers its marks. */
    @Test
    void aMemberThatHasLostALogFileIsTrustedAgainOnceItHasTheData() {
        ReportedHistories damaged = of(1);
        damaged.restore(Map.of(1L, new HistoryEnd(1, Zxid.of(1, Zxid.COUNTER_MAX))), false, false);
        ReportedHistories looking = of(2);
        Notification vote = new Notification(PeerState.LOOKING, Vote.ofNonVoter(1), "");

        looking.onNotification(1, vote.with(damaged.report(new HistoryEnd(1, Zxid.of(1, 5)))));
        assertThat(looking.votersWithLostData()).containsExactly(1L);

        HistoryEnd repaired = new HistoryEnd(1, Zxid.of(1, 10));
        damaged.onServing(3, repaired);
        looking.onNotification(1, vote.with(damaged.report(repaired)));
        assertThat(looking.votersWithLostData()).isEmpty();
    }
}
