package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a returning member that has old data that the other members lack. */
@Timeout(300)
@Order(2) // This class is slow, so it starts early.
class ReturningMemberTest {
    private static final int EARLIER_STARTS = 3;

    @TempDir
    Path dir;

    private ChangingEnsemble ensemble;

    @BeforeEach
    void runForSomeEpochs() {
        ensemble = new ChangingEnsemble(dir);
        for (int start = 0; start < EARLIER_STARTS; start++) {
            startAll();
            ensemble.create(1 + start % 3, "/old" + start);
            ensemble.stop(1, 2, 3);
        }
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

    /** @param identified whether the returning member knows its ensemble; Apache ZooKeeper does not store that */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRunningQuorumGoesOnAndTheReturningMemberKeepsItsData(boolean identified) throws IOException {
        ensemble.deleteData(1);
        ensemble.deleteData(2);
        ensemble.start(1, 1, 2, 3);
        ensemble.start(2, 1, 2, 3);
        long leader = ensemble.awaitServing(1, 2);
        ensemble.create(1, "new", 100);
        if (!identified) {
            Files.delete(ensemble.dataDir(3).resolve("version-2").resolve("baton-ensemble"));
        }

        ensemble.start(3, 1, 2, 3);
        ensemble.create(2, "later", 100);
        assertThat(ensemble.awaitServing(1, 2))
                .as("the leader stayed the leader")
                .isEqualTo(leader);
        assertThat(ensemble.server(3).status().isServing()).isFalse();
        assertThat(ensemble.replacedFiles(3)).isEmpty();
        assertThat(ensemble.children(1)).hasSize(200);

        ensemble.stop(3);
        ensemble.separate(3);
        assertThat(ensemble.children(3)).containsExactly("old0", "old1", "old2");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void theOthersElectALeaderWithoutTheReturningMember(long restarted) {
        ensemble.deleteData(1);
        ensemble.deleteData(2);
        ensemble.start(1, 1, 2, 3);
        ensemble.start(2, 1, 2, 3);
        ensemble.awaitServing(1, 2);
        ensemble.create(1, "new", 10);
        ensemble.start(3, 1, 2, 3);
        ensemble.stop(restarted);
        ensemble.start(restarted, 1, 2, 3);
        ensemble.awaitServing(1, 2);
        assertThat(ensemble.children(1)).hasSize(10);
        assertThat(ensemble.server(3).status().isServing()).isFalse();
    }
}
