package dev.baton.server;

import static dev.baton.server.ChangingEnsemble.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.server.options.OptionTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Member 3 acknowledges a write together with member 1, and then returns with a new disk or an old copy of its disk.
 * Member 2 was down during the write. Members 2 and 3 must not elect a leader that lacks the write.
 */
@Order(2) // This class is slow, so it starts early.
class LostHistoryTest {
    @TempDir
    Path dir;

    private ChangingEnsemble ensemble;

    @BeforeEach
    void begin() {
        ensemble = new ChangingEnsemble(dir);
        startAll();
    }

    @AfterEach
    void end() {
        ensemble.close();
    }

    private void startAll() {
        for (long id = 1; id <= 3; id++) {
            ensemble.start(id, 1, 2, 3);
        }
        ensemble.awaitServing(1, 2, 3);
    }

    private void writeWithoutMember2() {
        ensemble.stop(2);
        ensemble.awaitServing(1, 3);
        ensemble.create(1, "/kept");
        ensemble.stop(1, 3);
    }

    private void assertTheWriteReturnsWithMember1() {
        ensemble.start(2, 1, 2, 3);
        ensemble.start(3, 1, 2, 3);
        await().during(Duration.ofSeconds(3))
                .atMost(LIMIT)
                .until(() -> !ensemble.server(2).status().isServing()
                        && !ensemble.server(3).status().isServing());

        ensemble.start(1, 1, 2, 3);
        ensemble.awaitServing(1, 2, 3);
        assertThat(ensemble.children(3)).containsExactly("kept");
    }

    @Test
    void aMemberWithANewDiskDoesNotElectALeaderWithoutItsWrites() {
        writeWithoutMember2();
        ensemble.deleteData(3);
        assertTheWriteReturnsWithMember1();
    }

    @Test
    void aMemberWithAnOldCopyOfItsDiskDoesNotElectALeaderWithoutItsWrites() {
        ensemble.stop(1, 2, 3);
        ensemble.copyData(3, dir.resolve("copy"));
        startAll();
        writeWithoutMember2();
        ensemble.restoreData(3, dir.resolve("copy"));
        assertTheWriteReturnsWithMember1();
    }

    @Test
    void aMemberWithoutItsNewestLogDoesNotElectALeaderWithoutItsWrites() throws IOException {
        writeWithoutMember2();
        try (Stream<Path> files = Files.list(ensemble.dataDir(3).resolve("version-2"))) {
            Files.delete(files.filter(file -> file.getFileName().toString().startsWith("log."))
                    .max(Comparator.naturalOrder())
                    .orElseThrow());
        }
        assertTheWriteReturnsWithMember1();
    }

    /**
     * Members 2 and 3 cannot know whether the absent member has more data, so only the operator can decide to continue
     * without it.
     */
    @Test
    void theOperatorCanContinueWithoutTheWrites() {
        writeWithoutMember2();
        ensemble.deleteData(3);
        for (long id = 2; id <= 3; id++) {
            ensemble.start(id, ensemble.list(1, 2, 3), options -> options.with(OptionTable.FORCE_MEMBERS, true));
        }
        ensemble.awaitServing(2, 3);
        assertThat(ensemble.children(3)).isEmpty();
        ensemble.stop(2, 3);
        ensemble.start(2, 1, 2, 3);
        ensemble.start(3, 1, 2, 3);
        ensemble.awaitServing(2, 3);
    }

    @Test
    void aStartWithForceMembersWarnsEvenIfThereIsNothingToForce() {
        ensemble.stop(3);
        try (CapturedLog log = CapturedLog.of(BatonServer.class)) {
            ensemble.start(3, ensemble.list(1, 2, 3), options -> options.with(OptionTable.FORCE_MEMBERS, true));
            assertThat(log.messages()).anyMatch(message -> message.startsWith("Option forceMembers"));
        }
    }

    /** Once all members are present, nobody else can have more data, so they continue with what remains. */
    @Test
    void allMembersContinueWithTheOnlyDataThatRemain() {
        writeWithoutMember2();
        ensemble.deleteData(2);
        ensemble.deleteData(3);
        startAll();
        assertThat(ensemble.children(3)).containsExactly("kept");
    }

    /** The operator has shrunk the ensemble to a standalone server, and now grows that into a new ensemble. */
    @Test
    void aFormerMemberGrowsToAnEnsembleBeforeTheThirdMemberIsThere() {
        ensemble.stop(1, 2, 3);
        ensemble.separate(1);
        ensemble.create(1, "/alone");
        ensemble.stop(1);
        ensemble.deleteData(2);
        ensemble.start(1, 1, 2, 3);
        ensemble.start(2, 1, 2, 3);
        ensemble.awaitServing(1, 2);
        assertThat(ensemble.children(2)).containsExactly("alone");
    }

    /** A member that starts for the first time cannot have lost data, so its vote counts. */
    @Test
    void aMemberHelpsToElectALeaderAtItsFirstStart() {
        ensemble.stop(1, 2, 3);
        for (long id = 1; id <= 3; id++) {
            ensemble.deleteData(id);
        }
        ensemble.start(1, 1, 2, 3);
        ensemble.start(2, 1, 2, 3);
        ensemble.awaitServing(1, 2);
        ensemble.create(2, "/kept");
        ensemble.stop(2);
        ensemble.start(3, 1, 2, 3);
        ensemble.awaitServing(1, 3);
        assertThat(ensemble.children(3)).containsExactly("kept");
    }
}
