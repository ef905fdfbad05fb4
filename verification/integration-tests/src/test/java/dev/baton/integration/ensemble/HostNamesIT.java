package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.ServerLogs;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Changes the addresses of host names while the members of an ensemble run, as an orchestrator does. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have only one loopback address")
@ExtendWith(ServerLogs.class)
@Tag("extended")
class HostNamesIT {
    private static final Logger LOG = LoggerFactory.getLogger(HostNamesIT.class);

    /**
     * The maximum time to notice a new address. It is shorter than the JVM's default DNS cache times: 30 seconds for
     * addresses and 10 seconds for failed lookups.
     */
    private static final Duration DELAY_MAX = Duration.ofSeconds(8);

    @Test
    void aMemberWithANewAddressServesAtOnceAndWaitsForItsName() {
        try (EnsembleUnderTest ensemble =
                EnsembleUnderTest.named(Collections.nCopies(3, BATON), settings -> settings)) {
            ensemble.start();
            int moved = ensemble.leader().orElseThrow();
            ensemble.kill(moved);
            Duration usual = untilServing(ensemble, () -> ensemble.restart(moved));
            ensemble.kill(moved);
            ensemble.names().forget(moved);
            ensemble.awaitServing();

            ensemble.member(moved).spawn();
            await("the member to report its missing name")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> ensemble.member(moved).log().contains("waiting for this server's host name"));
            assertThat(ensemble.member(moved).alive()).isTrue();

            Duration took = untilServing(ensemble, () -> ensemble.names().move(moved, "127.0.0.33"));
            LOG.warn("a member serves after millis={} and usualMillis={}", took.toMillis(), usual.toMillis());
            assertThat(took).isLessThan(usual.plus(DELAY_MAX));
        }
    }

    private static Duration untilServing(EnsembleUnderTest ensemble, Runnable change) {
        long begun = System.nanoTime();
        change.run();
        ensemble.awaitServing();
        return Duration.ofNanos(System.nanoTime() - begun);
    }
}
