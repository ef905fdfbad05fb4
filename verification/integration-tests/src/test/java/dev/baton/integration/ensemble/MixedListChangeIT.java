package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;

import dev.baton.integration.harness.ClientKind;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.ServerLogs;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Changes the static membership of mixed ensembles while a client writes. Members restart in an order in which an
 * all-Apache ensemble loses nothing: followers first, the leader last.
 *
 * <p>The test takes minutes, so it runs only with {@code -Dbaton.full=true}.
 */
@ExtendWith(ServerLogs.class)
@EnabledIfSystemProperty(named = "baton.full", matches = "true")
@Tag("extended")
class MixedListChangeIT {
    private static final int PROOF = 50;
    private static final List<Integer> THREE = List.of(1, 2, 3);
    private static final List<Integer> FIVE = List.of(1, 2, 3, 4, 5);
    private static final List<Integer> REPLACED = List.of(1, 2, 4);

    /** Returns the server products of each test ensemble: three initial members, followed by the two that join them. */
    static Stream<List<Part>> ensembles() {
        return Stream.of(
                List.of(BATON, APACHE, BATON, APACHE, BATON),
                List.of(APACHE, APACHE, BATON, BATON, BATON),
                List.of(BATON, BATON, APACHE, BATON, APACHE));
    }

    @ParameterizedTest
    @MethodSource("ensembles")
    void growsFromThreeToFiveShrinksAndReplacesAMemberWithoutLoss(List<Part> parts) {
        try (EnsembleUnderTest ensemble =
                EnsembleUnderTest.of(parts.subList(0, 3), settings -> settings).start()) {
            try (Ledger ledger = Ledger.open(ensemble.connectString(), 1)) {
                ledger.awaitProgress(PROOF);
                ensemble.add(parts.get(3), parts.get(4));
                ensemble.member(4).spawn();
                ensemble.member(5).spawn();
                ensemble.awaitServing();
                restartWith(ensemble, THREE, FIVE, ledger);
                shrinkToThreeAndReplaceOne(ensemble, ledger);
                ledger.stop();
                EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
            }
            EnsembleChecks.equalTrees(ensemble);
        }
    }

    private static void shrinkToThreeAndReplaceOne(EnsembleUnderTest ensemble, Ledger ledger) {
        EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
        ensemble.member(4).stop();
        ensemble.member(5).stop();
        restartWith(ensemble, THREE, THREE, ledger);
        EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());

        ensemble.member(3).stop();
        ensemble.wipe(4);
        ensemble.list(4, REPLACED);
        ensemble.restart(4);
        restartWith(ensemble, List.of(1, 2), REPLACED, ledger);
    }

    /**
     * Restarts members with a new member list, the leader last. Until all have restarted, an Apache member does not
     * serve if its list lacks the leader.
     */
    private static void restartWith(
            EnsembleUnderTest ensemble, List<Integer> restarted, List<Integer> list, Ledger ledger) {
        List<Integer> order = new ArrayList<>(restarted);
        ensemble.leader().filter(restarted::contains).ifPresent(leader -> {
            order.remove(leader);
            order.add(leader);
        });
        for (int id : order) {
            ensemble.member(id).stop();
            ensemble.list(id, list);
            ensemble.member(id).start();
            ledger.awaitProgress(PROOF);
        }
        ensemble.awaitServing();
    }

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
