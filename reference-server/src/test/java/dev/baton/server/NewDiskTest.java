package dev.baton.server;

import static dev.baton.server.ChangingEnsemble.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member with {@code db.autocreate=false} returns with a new disk. Its vote must not help to elect a leader. */
class NewDiskTest {
    private static final UnaryOperator<ServerOptions> NO_AUTOCREATE =
            options -> options.with(OptionTable.DB_AUTOCREATE, false);

    @TempDir
    Path dir;

    private ChangingEnsemble ensemble;

    @BeforeEach
    void begin() {
        ensemble = new ChangingEnsemble(dir);
        for (long id = 1; id <= 3; id++) {
            ensemble.start(id, 1, 2, 3);
        }
        ensemble.awaitServing(1, 2, 3);
        ensemble.create(1, "/kept");
        ensemble.stop(3);
        ensemble.deleteData(3);
    }

    @AfterEach
    void end() {
        ensemble.close();
    }

    private void startWithNewDisk() {
        ensemble.start(3, ensemble.list(1, 2, 3), NO_AUTOCREATE);
    }

    @Test
    void theMemberGetsTheDataOfTheOthersAndVotesAgain() {
        startWithNewDisk();
        ensemble.awaitServing(1, 2, 3);
        assertThat(ensemble.children(3)).containsExactly("kept");

        ensemble.stop(2);
        ensemble.create(3, "/by-both");
        ensemble.stop(1, 3);
        ensemble.start(1, 1, 2, 3);
        startWithNewDisk();
        ensemble.awaitServing(1, 3);
        assertThat(ensemble.children(3)).containsExactly("by-both", "kept");
    }

    @Test
    void theMemberDoesNotHelpToElectALeader() {
        ensemble.stop(1, 2);
        ensemble.start(1, 1, 2, 3);
        startWithNewDisk();
        await().during(Duration.ofSeconds(3))
                .atMost(LIMIT)
                .until(() -> !ensemble.server(1).status().isServing()
                        && !ensemble.server(3).status().isServing());

        ensemble.start(2, 1, 2, 3);
        ensemble.awaitServing(1, 2, 3);
        assertThat(ensemble.children(3)).containsExactly("kept");
    }

    /** All members may appear empty only because their disks are not mounted, so they must not start a new ensemble. */
    @Test
    void membersThatAreAllEmptyBeginNoEnsembleAndSayWhy() throws IOException {
        ensemble.stop(1, 2);
        ensemble.deleteData(1);
        ensemble.deleteData(2);
        for (long id = 1; id <= 3; id++) {
            ensemble.start(id, ensemble.list(1, 2, 3), NO_AUTOCREATE);
        }
        await().atMost(LIMIT).until(() -> srvr(3).contains("s for data, and there is no time limit"));
        assertThat(srvr(3)).contains("\nWaiting: has waited ").contains("create the file 'initialize'");
    }

    private String srvr(long id) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), ensemble.server(id).clientPort())) {
            socket.getOutputStream().write("srvr".getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void aStandaloneServerDoesNotStart() {
        ServerOptions options = NO_AUTOCREATE.apply(TestServers.options(dir.resolve("alone")));
        assertThatThrownBy(() -> BatonServer.start(options).close())
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("initialize");
    }

    @Test
    void theMessageNamesTheFileThatAllowsAnEmptyStart() throws IOException {
        Path logs = dir.resolve("logs");
        ServerOptions options = NO_AUTOCREATE
                .apply(TestServers.options(dir.resolve("alone")))
                .with(OptionTable.DATA_LOG_DIR, logs.toString());
        assertThatThrownBy(() -> BatonServer.start(options).close())
                .hasMessageContaining(logs.resolve("initialize").toString());
        Files.createFile(logs.resolve("initialize"));
        BatonServer.start(options).close();
    }
}
