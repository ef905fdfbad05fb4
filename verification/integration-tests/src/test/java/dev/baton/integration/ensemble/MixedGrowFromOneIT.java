package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;

import dev.baton.integration.harness.ClientKind;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.ServerLogs;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Grows a standalone server into an ensemble whose new members run the other product.
 *
 * <p>The test starts many processes, so it runs only with {@code -Dbaton.full=true}.
 */
@ExtendWith(ServerLogs.class)
@EnabledIfSystemProperty(named = "baton.full", matches = "true")
@Tag("extended")
class MixedGrowFromOneIT {
    private static final int PROOF = 50;
    private static final List<Integer> THREE = List.of(1, 2, 3);

    @ParameterizedTest
    @EnumSource(
            value = Part.class,
            names = {"APACHE", "BATON"})
    void growsFromOneToThreeWithoutLoss(Part first) {
        Part further = first == BATON ? APACHE : BATON;
        Set<String> written = new TreeSet<>();
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.of(first)) {
            ensemble.member(1).start();
            try (ClientUnderTest client = ClientKind.BATON.connect(ensemble.connectString())) {
                client.create(Ledger.BASE, "");
                for (int i = 0; i < PROOF; i++) {
                    written.add(client.create(Ledger.BASE + "/" + i, "data").path());
                }
            }
            ensemble.member(1).stop();
            ensemble.add(further, further);
            ensemble.list(1, THREE);
            // Start this member first. Apache ZooKeeper loses the data if the two empty members elect a leader before
            // it is up.
            ensemble.member(1).spawn();
            ensemble.member(2).spawn();
            ensemble.awaitServing();
            ensemble.restart(3);
            EnsembleChecks.nothingLost(ensemble, written);
            EnsembleChecks.equalTrees(ensemble);
        }
    }
}
