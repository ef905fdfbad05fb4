package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.ActiveMembers;
import dev.baton.server.storage.StorageException;
import dev.baton.wire.op.Reconfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Starts a copy of a member's data elsewhere, as for a restore test, while the ensemble runs. */
@Isolated("It reads the log of all servers.")
@Timeout(300)
class CopiedDirectoryTest {
    private static final UnaryOperator<ServerOptions> RECONFIGURABLE =
            options -> options.with(OptionTable.RECONFIG_ENABLED, true).with(OptionTable.SKIP_ACL, true);

    @TempDir
    Path dir;

    private ChangingEnsemble ensemble;
    private ChangingEnsemble copy;

    @BeforeEach
    void begin() throws IOException {
        ensemble = new ChangingEnsemble(dir.resolve("live"));
        copy = new ChangingEnsemble(dir.resolve("copy"));
        for (long id = 1; id <= 3; id++) {
            ensemble.start(id, ensemble.list(1, 2, 3), RECONFIGURABLE);
        }
        ensemble.awaitServing(1, 2, 3);
        ensemble.create(1, "old", 5);
        ensemble.start(4, ensemble.list(1, 2, 3, 4), RECONFIGURABLE);
        ensemble.awaitServing(1, 2, 3, 4);
        try (RawClient client = ensemble.connect(1)) {
            String joining = ensemble.member(4).toString();
            assertThat(client.call(new Reconfig.Request(joining, null, null, -1))
                            .header()
                            .err())
                    .isZero();
        }
        ensemble.awaitServing(1, 2, 3, 4);
        for (long id = 1; id <= 3; id++) {
            copyData(id);
        }
    }

    @AfterEach
    void end() {
        copy.close();
        ensemble.close();
    }

    private void copyData(long id) throws IOException {
        Path from = ensemble.dataDir(1).resolve("version-2");
        Path to = copy.dataDir(id).resolve("version-2");
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, to.resolve(file.getFileName().toString()));
            }
        }
    }

    @Test
    void aCopyRefusesToStartAndNamesTheOptionForIt() {
        assertThatThrownBy(() -> copy.start(1, copy.list(1, 2, 3), RECONFIGURABLE))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("ensembleName");
        assertThat(ensemble.children(1)).hasSize(5);
    }

    @Test
    void anEditedEntryHasNoEffectAndIsReported() {
        try (CapturedLog log = CapturedLog.of(ActiveMembers.class)) {
            ensemble.stop(1);
            ensemble.start(1, ensemble.list(1, 2, 3), RECONFIGURABLE);
            ensemble.awaitServing(1, 2, 3, 4);
            // Filter by this member's address, since other tests start servers at the same time.
            String address = ":" + ensemble.member(4).clientPort();
            assertThat(log.messages())
                    .filteredOn(line -> line.contains(address))
                    .singleElement()
                    .asString()
                    .contains("server.4 has no effect");
        }
    }

    @Test
    void aNamedCopyIsASeparateEnsemble() {
        UnaryOperator<ServerOptions> named =
                options -> RECONFIGURABLE.apply(options).with(OptionTable.ENSEMBLE_NAME, "restore test");
        for (int start = 0; start < 2; start++) {
            for (long id = 1; id <= 3; id++) {
                copy.start(id, copy.list(1, 2, 3), named);
            }
            copy.awaitServing(1, 2, 3);
            copy.create(1, "/copy" + start);
            copy.stop(1, 2, 3);
        }
        ensemble.create(2, "/live");
        assertThat(ensemble.children(3)).hasSize(6).contains("live");
        copy.separate(2);
        assertThat(copy.children(2)).hasSize(7).contains("copy0", "copy1").doesNotContain("live");
    }
}
