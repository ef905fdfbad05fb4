package dev.baton.integration.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.ServerLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeatedly kills the leader of three processes with SIGKILL while a client writes, and logs the length of each
 * outage.
 *
 * <p>{@code -Dbaton.kills=100} sets the number of kills. {@code -Dbaton.kills.members=APACHE,APACHE,APACHE} tests other
 * servers. An all-Baton ensemble shares a secret, so that it decides elections without waiting.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class LeaderKillsIT {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderKillsIT.class);
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(30);
    private static final int KILLS = Integer.getInteger("baton.kills", 1);

    private static List<Part> members() {
        String names = System.getProperty("baton.kills.members", "BATON,BATON,BATON");
        return Arrays.stream(names.split(",")).map(Part::valueOf).toList();
    }

    @Test
    void writesGoOnAndNothingAcknowledgedIsLost() {
        List<Duration> outages = new ArrayList<>();
        boolean allBaton = members().stream().allMatch(Part.BATON::equals);
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.of(
                        members(),
                        settings -> (allBaton
                                        ? settings.withConfig("sessionSecret", "a secret of the suites")
                                        : settings)
                                .inOwnProcess())
                .start()) {
            try (Ledger ledger = Ledger.open(ensemble.connectString(), 1)) {
                for (int kill = 0; kill < KILLS; kill++) {
                    ledger.awaitProgress(100);
                    int leader = ensemble.leader().orElseThrow();
                    ledger.takeLongestGap();
                    ensemble.kill(leader);
                    ledger.awaitProgress(20);
                    outages.add(ledger.takeLongestGap());
                    ensemble.restart(leader);
                }
                ledger.stop();
                EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
            }
            EnsembleChecks.equalTrees(ensemble);
        }
        Collections.sort(outages);
        LOG.warn(
                "write outage after SIGKILL of the leader members={} kills={} medianMillis={} maxMillis={} all={}",
                members(),
                KILLS,
                outages.get(outages.size() / 2).toMillis(),
                outages.get(outages.size() - 1).toMillis(),
                outages.stream().map(Duration::toMillis).toList());
        assertThat(outages).hasSize(KILLS).allMatch(outage -> outage.compareTo(OUTAGE_MAX) < 0);
    }
}
