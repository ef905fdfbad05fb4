package dev.baton.server;

import static dev.baton.server.ChangingEnsemble.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.server.options.OptionTable;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests growing a standalone server into a three-member ensemble without losing an acknowledged write. */
@Timeout(300)
class GrowFromOneTest {
    private static final List<String> DATA = List.of("a0", "a1", "a2", "a3", "a4");

    @TempDir
    Path dir;

    private ChangingEnsemble ensemble;

    @BeforeEach
    void serveAlone() {
        ensemble = new ChangingEnsemble(dir);
        ensemble.startAlone(1);
        ensemble.create(1, "a", 5);
        ensemble.stop(1);
    }

    @AfterEach
    void end() {
        ensemble.close();
    }

    /**
     * Starts members that wait 20 seconds for the member with the data. The two seconds used in other tests may be too
     * short for a start on a busy machine.
     */
    private void startPatient(int... order) {
        for (int id : order) {
            ensemble.start(id, ensemble.list(1, 2, 3), options -> options.with(OptionTable.INIT_LIMIT, 100));
        }
        ensemble.awaitServing(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"123", "132", "213", "231", "312", "321"})
    void theNewMembersGetTheDataInEveryOrderOfStarts(String order) {
        startPatient(order.chars().map(digit -> digit - '0').toArray());
        for (long id = 1; id <= 3; id++) {
            assertThat(ensemble.children(id)).as("member %s", id).isEqualTo(DATA);
        }
    }

    @Test
    void aMemberWithDataStaysOutOfAnEnsembleThatBeganWithoutThem() throws Exception {
        ensemble.start(2, 1, 2, 3);
        ensemble.start(3, 1, 2, 3);
        ensemble.awaitServing(2, 3);
        ensemble.create(2, "b", 9);
        ensemble.start(1, 1, 2, 3);
        ensemble.create(3, "c", 100);
        assertThat(ensemble.server(1).status().isServing()).isFalse();
        assertThat(ensemble.replacedFiles(1)).isEmpty();

        ensemble.stop(1, 2, 3);
        ensemble.startAlone(1);
        assertThat(ensemble.children(1)).isEqualTo(DATA);
    }

    @Test
    void theWayThatTheErrorNamesBringsTheDataBack() {
        ensemble.start(2, 1, 2, 3);
        ensemble.start(3, 1, 2, 3);
        ensemble.awaitServing(2, 3);
        ensemble.start(1, 1, 2, 3);
        ensemble.create(2, "b", 3);
        ensemble.stop(1, 2, 3);
        ensemble.deleteData(2);
        ensemble.deleteData(3);
        startPatient(3, 2, 1);
        assertThat(ensemble.children(3)).isEqualTo(DATA);
    }

    @Test
    void aServerThatServesAloneAgainDoesNotLoseWhatItWroteThen() {
        startPatient(1, 2, 3);
        ensemble.create(1, "b", 3);
        ensemble.stop(1, 2, 3);
        ensemble.separate(1);
        ensemble.create(1, "alone", 3);
        ensemble.stop(1);

        ensemble.start(2, 1, 2, 3);
        ensemble.start(3, 1, 2, 3);
        ensemble.awaitServing(2, 3);
        ensemble.create(2, "c", 20);
        ensemble.start(1, 1, 2, 3);
        ensemble.create(3, "d", 20);
        assertThat(ensemble.server(1).status().isServing()).isFalse();
        ensemble.stop(1);
        ensemble.startAlone(1);
        assertThat(ensemble.children(1))
                .contains("a0", "b0", "alone0", "alone2")
                .doesNotContain("c0");
    }

    @Test
    void anEmptyMemberKeepsNothingAside() throws Exception {
        ensemble.start(1, 1, 2, 3);
        ensemble.start(2, 1, 2, 3);
        ensemble.awaitServing(1, 2);
        await().atMost(LIMIT).until(() -> ensemble.children(2).equals(DATA));
        assertThat(ensemble.replacedFiles(2)).isEmpty();
    }
}
