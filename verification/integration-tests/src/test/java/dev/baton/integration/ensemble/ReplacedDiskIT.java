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
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Members 1 and 3 acknowledge a write while member 2 is down. Then member 3 returns with a new disk, or an old copy of
 * its disk. While member 1 is down, members 2 and 3 must not elect a leader, because neither has the write.
 *
 * <p>Every build replaces a disk in a Baton ensemble. {@code -Dbaton.full=true} adds the old copy, and ensembles in
 * which one of the members runs Apache ZooKeeper.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class ReplacedDiskIT {
    private static final String FULL = "baton.full";
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    static Stream<List<Part>> ensembles() {
        Stream<List<Part>> always = Stream.of(List.of(BATON, BATON, BATON));
        Stream<List<Part>> full =
                Stream.of(List.of(APACHE, BATON, BATON), List.of(BATON, APACHE, BATON), List.of(BATON, BATON, APACHE));
        return Boolean.getBoolean(FULL) ? Stream.concat(always, full) : always;
    }

    @ParameterizedTest
    @MethodSource("ensembles")
    void aNewDiskLosesNoWrite(List<Part> parts) {
        try (EnsembleUnderTest ensemble = started(parts)) {
            writeWithoutMember2(ensemble);
            ensemble.wipe(3);
            theWriteReturnsWithMember1(ensemble);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void anOldCopyOfADiskLosesNoWrite() {
        try (EnsembleUnderTest ensemble = started(List.of(BATON, BATON, BATON))) {
            Path data = ensemble.member(3).filesDir();
            killAll(ensemble);
            copy(data, dir.resolve("copy"));
            ensemble.start();
            writeWithoutMember2(ensemble);
            ensemble.wipe(3);
            copy(dir.resolve("copy"), data);
            theWriteReturnsWithMember1(ensemble);
        }
    }

    private static EnsembleUnderTest started(List<Part> parts) {
        return EnsembleUnderTest.of(parts, settings -> settings.inOwnProcess()).start();
    }

    private static void killAll(EnsembleUnderTest ensemble) {
        for (int id = 1; id <= ensemble.size(); id++) {
            ensemble.kill(id);
        }
    }

    private static void writeWithoutMember2(EnsembleUnderTest ensemble) {
        ensemble.kill(2);
        ensemble.awaitServing();
        try (ClientUnderTest client = ClientKind.BATON.connect(ensemble.connectString())) {
            client.create("/kept", "x");
        }
        killAll(ensemble);
    }

    private static void theWriteReturnsWithMember1(EnsembleUnderTest ensemble) {
        ensemble.member(2).spawn();
        ensemble.member(3).spawn();
        await().atMost(LIMIT).until(() -> saysWhatItNeeds(ensemble, 2) && saysWhatItNeeds(ensemble, 3));
        String status = new Terminal(Map.of()).run("status", "--connect", ensemble.connectString());
        assertThat(status).contains("s for member 1, and there is no time limit. Data was lost on member 3");
        await().during(Duration.ofSeconds(4))
                .atMost(LIMIT)
                .until(() -> ensemble.mode(2).isEmpty() && ensemble.mode(3).isEmpty());

        ensemble.restart(1);
        for (int id = 1; id <= ensemble.size(); id++) {
            try (ClientUnderTest client =
                    ClientKind.BATON.connect(ensemble.member(id).connectString())) {
                client.sync("/");
                assertThat(client.exists("/kept")).as("at member %s", id).isPresent();
            }
        }
    }

    /**
     * Returns whether a member reports that it is not serving. A Baton member must also ask for member 1 to be started.
     */
    private static boolean saysWhatItNeeds(EnsembleUnderTest ensemble, int id) {
        return ensemble.member(id)
                .fourLetterWord("srvr")
                .contains(
                        ensemble.member(id).kind() == ServerProduct.BATON ? "Start member 1" : "not currently serving");
    }

    private static void copy(Path source, Path target) {
        try (Stream<Path> paths = Files.walk(source)) {
            for (Path path : paths.toList()) {
                Files.copy(path, target.resolve(source.relativize(path).toString()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
