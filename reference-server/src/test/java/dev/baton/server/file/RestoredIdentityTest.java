package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.DataChecks;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.identity.EnsembleId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the identity with which a server starts on a restored directory if its options name the ensemble. */
class RestoredIdentityTest {
    private static final NewHistory FIRST = new NewHistory(5_000, 11);
    private static final NewHistory SECOND = new NewHistory(6_000, 13);

    @TempDir
    Path dir;

    private EnsembleId identityAfter(NewHistory restore, String name) throws IOException {
        Path dataDir = Files.createTempDirectory(dir, "member");
        StoredHistory.create(dataDir, new DataTree(), restore, FileOpener.REAL);
        ServerOptions options = ServerOptions.DEFAULT.with(OptionTable.ENSEMBLE_NAME, name);
        return DataChecks.check(options, Disks.recover(dataDir), /* awaitsData= */ false)
                .ensemble()
                .id();
    }

    /**
     * Each restore needs a new ensemble identity. Otherwise a single restored member could win the old ensemble's next
     * election and replace its data.
     */
    @Test
    void eachRestoreGetsAnotherIdentity() throws IOException {
        assertThat(identityAfter(SECOND, "prod")).isNotEqualTo(identityAfter(FIRST, "prod"));
    }

    @Test
    void theMembersOfOneRestoreShareAnIdentityUnlessTheirNamesDiffer() throws IOException {
        assertThat(identityAfter(FIRST, "prod"))
                .isEqualTo(identityAfter(FIRST, "prod"))
                .isNotEqualTo(identityAfter(FIRST, "staging"));
    }
}
