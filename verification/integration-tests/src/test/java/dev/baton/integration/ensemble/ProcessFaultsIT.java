package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.ServerLogs;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests faults of single members, one after the other, while a client writes to an ensemble of processes. No
 * acknowledged write is lost, a majority serves without the member, and all members have the same data in the end.
 *
 * <p>Every build runs a short selection. {@code -Dbaton.full=true} runs all faults, with three and with five members.
 * The test logs the longest time without an acknowledgment.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class ProcessFaultsIT {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessFaultsIT.class);
    private static final int FULL_SIZE = 5;

    static Stream<Arguments> faults() {
        if (!Boolean.getBoolean("baton.full")) {
            return Stream.of(arguments(3, List.of(Fault.DEAF_LEADER, Fault.SPOILED_LOG)));
        }
        return Stream.of(arguments(3, List.of(Fault.values())), arguments(FULL_SIZE, List.of(Fault.values())));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void anEnsembleOutlives(int size, List<Fault> faults) {
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.proxied(
                        Collections.nCopies(size, BATON),
                        settings -> settings.inOwnProcess()
                                .withConfig("syncLimit", "4")
                                .withConfig("sessionSecret", "a secret of the suites"))
                .start()) {
            try (Ledger ledger = Ledger.open(ensemble.connectString(), 1)) {
                ledger.awaitProgress(100);
                for (Fault fault : faults) {
                    ledger.takeLongestGap();
                    fault.strike(ensemble, ledger);
                    ensemble.awaitServing();
                    ledger.awaitProgress(20);
                    LOG.warn(
                            "fault={} members={} longestWriteGapMillis={}",
                            fault,
                            size,
                            ledger.takeLongestGap().toMillis());
                }
                ledger.stop();
                EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
            }
            assertThat(ensemble.running()).hasSize(size);
            assertThat(EnsembleChecks.equalTrees(ensemble)).isGreaterThan(100);
        }
    }
}
