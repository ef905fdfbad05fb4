package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.options.OptionTable;
import dev.baton.server.storage.StorageException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts members without their server entries, as after a mistake in {@code zoo.cfg}. */
@Timeout(300)
class SeparatedMemberTest {
    @TempDir
    Path dir;

    private ChangingEnsemble ensemble;

    @BeforeEach
    void begin() {
        ensemble = new ChangingEnsemble(dir);
        startAll();
        ensemble.create(1, "shared", 5);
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

    @Test
    void aMemberRefusesToServeAloneAndNamesTheOthers() {
        ensemble.stop(1);
        assertThatThrownBy(() -> ensemble.startAlone(1))
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll(
                        ensemble.member(2).toString(), ensemble.member(3).toString(), "ensembleName");
        ensemble.start(1, 1, 2, 3);
        ensemble.awaitServing(1, 2, 3);
    }

    @Test
    void anEnsembleNameMakesAStandaloneServerOnPurpose() {
        ensemble.stop(1);
        ensemble.separate(1);
        ensemble.create(1, "/alone");
        ensemble.stop(1);
        ensemble.startAlone(1);
        assertThat(ensemble.children(1)).hasSize(6).contains("alone");
    }

    /**
     * A member that ran standalone without writing anything can rejoin the others, so it must keep their ensemble
     * identity.
     */
    @Test
    void membersThatWereAloneKeepTheIdentityOfTheirEnsemble() {
        for (long id = 1; id <= 2; id++) {
            ensemble.stop(id);
            ensemble.startAlone(id, options -> options.with(OptionTable.FORCE_MEMBERS, true));
            ensemble.stop(id);
            ensemble.start(id, 1, 2, 3);
            ensemble.awaitServing(1, 2, 3);
            ensemble.create(id, "after" + id, 3);
        }
        for (int restart = 0; restart < 2; restart++) {
            ensemble.stop(1, 2, 3);
            startAll();
            ensemble.create(1, "/restart" + restart);
        }
        assertThat(ensemble.children(2)).hasSize(5 + 6 + 2);
    }
}
