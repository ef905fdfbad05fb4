package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.integration.harness.ClientKind;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.integration.harness.Terminal;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests members of mixed ensembles that have missed many writes, and a member whose log was tampered with. */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class CatchUpIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int WRITES = 200;

    private static EnsembleUnderTest started(Part... parts) {
        return EnsembleUnderTest.of(List.of(parts), settings -> settings.inOwnProcess())
                .start();
    }

    private static ClientUnderTest connect(EnsembleUnderTest ensemble, int id) {
        return ClientKind.BATON.connect(ensemble.member(id).connectString());
    }

    /** Makes member 1 miss 20 MB of writes to one znode, which is more than a Baton learner buffers. */
    private static void missLargeWrites(EnsembleUnderTest ensemble) {
        try (ClientUnderTest client = connect(ensemble, 1)) {
            client.create("/value", "");
        }
        ensemble.kill(1);
        ensemble.awaitServing();
        try (ClientUnderTest client = connect(ensemble, 2)) {
            for (int i = 0; i < WRITES; i++) {
                client.setData("/value", "x".repeat(100_000));
            }
            client.setData("/value", "last");
        }
        ensemble.restart(1);
    }

    private static void assertValue(EnsembleUnderTest ensemble, int id, String expected) {
        try (ClientUnderTest client = connect(ensemble, id)) {
            client.sync("/");
            assertThat(client.getData("/value").bytes()).isEqualTo(ClientUnderTest.bytes(expected));
        }
    }

    @Test
    void batonTakesALongDiffFromApache() {
        try (EnsembleUnderTest ensemble = started(BATON, APACHE, APACHE)) {
            missLargeWrites(ensemble);

            assertThat(ensemble.wasSynchronized(1, "DIFF")).isTrue();
            assertValue(ensemble, 1, "last");
            assertThat(ensemble.member(1).log()).doesNotContain("abandoned", "differs");
        }
    }

    @Test
    void apacheGetsTheSmallerSnapshotFromBatonAndReadsItsLog() {
        try (EnsembleUnderTest ensemble = started(APACHE, BATON, BATON)) {
            missLargeWrites(ensemble);

            assertValue(ensemble, 1, "last");
            assertThat(ensemble.member(ensemble.leader().orElseThrow()).log()).contains("sync=SNAP");

            // Restart into a new epoch, so that the header of the next log file records the last zxid of the previous
            // epoch.
            ensemble.kill(2);
            ensemble.kill(3);
            ensemble.member(2).spawn();
            ensemble.restart(3);
            assertValue(ensemble, 2, "last");
            ensemble.kill(2);
            ensemble.replace(2, ServerProduct.APACHE);
            ensemble.restart(2);
            assertValue(ensemble, 2, "last");
        }
    }

    @Test
    void aChangedLogIsReportedWithoutAQuorumAndRepairedWithOne() throws IOException {
        try (EnsembleUnderTest ensemble = started(BATON, BATON, BATON)) {
            try (ClientUnderTest client = connect(ensemble, 3)) {
                client.create("/value", "good");
            }
            assertValue(ensemble, 1, "good");
            assertValue(ensemble, 2, "good");
            ensemble.kill(1);
            ensemble.kill(3);
            Path files = ensemble.member(3).filesDir();
            LogDamage.replaceText(ensemble.member(3), "good", "evil");
            ensemble.restart(3);

            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(status(ensemble))
                            .contains("DATA DIFFERS", "member 3 differs from that of members [2]", "runbook"));
            assertThat(filesIn(files, "baton-diverged.")).isEmpty();

            ensemble.member(1).spawn();
            await().atMost(LIMIT).until(() -> !filesIn(files, "baton-diverged.").isEmpty());
            ensemble.awaitServing();
            for (int id = 1; id <= ensemble.size(); id++) {
                assertValue(ensemble, id, "good");
            }
            assertThat(status(ensemble)).doesNotContain("DATA DIFFERS");
        }
    }

    private static String status(EnsembleUnderTest ensemble) {
        return new Terminal(Map.of()).run("status", "--connect", ensemble.connectString());
    }

    private static List<Path> filesIn(Path dir, String prefix) throws IOException {
        try (Stream<Path> all = Files.list(dir)) {
            return all.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .toList();
        }
    }
}
