package dev.baton.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.ExitCode;
import dev.baton.integration.harness.Terminal;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Saves the data of one kind of server while it runs, and restores it for the other kind. */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class BackupIT {
    @TempDir
    Path home;

    private final List<ServerUnderTest> servers = new ArrayList<>();

    @AfterEach
    void closeServers() {
        servers.forEach(ServerUnderTest::close);
    }

    private ServerUnderTest start(ServerProduct kind, Path dataDir) {
        ServerUnderTest server = kind.server(ServerSettings.forSuites(dataDir));
        servers.add(server);
        return server.start();
    }

    @ParameterizedTest
    @MethodSource("dev.baton.testing.harness.ServerProduct#tested")
    void anOperatorGoesBackInTime(ServerProduct kind) {
        ServerUnderTest live = start(kind, home.resolve("live"));
        String data = live.dataDir().toString();
        Terminal terminal = new Terminal(Map.of("CONNECT", live.connectString(), "TIMEOUT", "20"));
        terminal.replay("""
                $ baton create /config v1
                Created /config
                $ baton create /config/a 1
                Created /config/a
                $ baton create /config/b 2
                Created /config/b
                $ baton create /locked 1
                Created /locked
                """);
        String good = "0x" + Long.toHexString(live.lastZxid());
        TreeImage before = TreeImage.of(live);
        terminal.replay("""
                $ baton set /config v2
                $ baton delete /config/a
                $ baton create /config/c 3
                Created /config/c
                $ baton setAcl /locked world:anyone:r
                """);

        saveTwice(terminal, data);
        String backup = home.resolve("backup.zip").toString();
        run(terminal, "backup", "save", "--data-dir", data, backup);
        assertThat(run(terminal, "backup", "verify", backup)).startsWith("The backup is valid: ");
        assertThat(run(terminal, "at", good, "get", "/config", "--from", backup))
                .isEqualTo("v1\n");
        assertThat(run(terminal, "at", good, "ls", "/config", "--from", data)).isEqualTo("[a, b]\n");
        assertThat(run(terminal, "at", good, "export", "/config", "--from", data))
                .isEqualTo("/config v1\n/config/a 1\n/config/b 2\n");
        assertThat(run(terminal, "log", "blame", "/config", "--from", data)).contains("create", "v1", "setData", "v2");
        assertThat(run(terminal, "log", "diff", good + "..0x" + Long.toHexString(live.lastZxid()), "/", "--from", data))
                .contains("changed  /config ", "deleted  /config/a", "created  /config/c");

        assertThat(terminal.run("log", "blame", "/missing", "--from", data))
                .contains("No matching changes. The log begins at 20");

        // The files of a lagging member do not contain the state at a later time.
        assertThat(run(terminal, "restore", data, "--at", Instant.now().toString(), "--to", home + "/late"))
                .contains("Warning: The last transaction in these files is 0x");
        String restored = home.resolve("restored").toString();
        run(terminal, "restore", backup, "--zxid", good, "--to", restored);
        ServerUnderTest other =
                start(kind == ServerProduct.APACHE ? ServerProduct.BATON : ServerProduct.APACHE, Path.of(restored));
        assertThat(TreeImage.of(other).nodes()).isEqualTo(before.nodes());
        assertThat(other.lastZxid()).isGreaterThan(live.lastZxid());

        undo(terminal, good, data, live.connectString());
        undoDeletedQueue(terminal, live, data);
    }

    private static void undoDeletedQueue(Terminal terminal, ServerUnderTest live, String data) {
        run(terminal, "create", "/jobs");
        for (int i = 0; i < 6; i++) {
            run(terminal, "create", "-s", "/jobs/job-");
        }
        for (int i = 0; i < 4; i++) {
            run(terminal, "delete", "/jobs/job-000000000" + i);
        }
        String moment = "0x" + Long.toHexString(live.lastZxid());
        run(terminal, "deleteall", "/jobs");

        run(terminal, "undo", "/jobs", "--at", moment, "--from", data, "--yes");

        run(terminal, "create", "-s", "/jobs/job-");
        assertThat(run(terminal, "ls", "/jobs")).matches("\\[job-0000000004, job-0000000005, job-000000000[67]]\n");
    }

    /**
     * Checks that a second backup without new transactions prints a warning, since the member may have stopped after
     * the first.
     */
    private void saveTwice(Terminal terminal, String data) {
        Path backups = home.resolve("backups");
        assertThat(backups.toFile().mkdir()).isTrue();
        String warning = "An earlier backup has the same or newer transactions.";
        assertThat(run(terminal, "backup", "save", "--data-dir", data, backups.toString()))
                .doesNotContain(warning);
        assertThat(run(terminal, "backup", "save", "--data-dir", data, backups.toString()))
                .contains(warning);
    }

    private static void undo(Terminal terminal, String good, String data, String connectString) {
        assertThat(run(terminal, "undo", "/config", "--at", good, "--from", data, "--dry-run"))
                .contains("1 znodes to create, 1 to change, 1 to delete");
        assertThat(run(terminal, "get", "/config")).isEqualTo("v2\n");
        String now = Instant.now().plusSeconds(1).toString();
        assertThat(terminal.run("undo", "/config", "--at", now, "--from", data, "--yes"))
                .contains("Refused: The last transaction in these files is 0x");
        for (String command :
                List.of("undo /config --yes --from " + data, "restore " + data + " --to " + data + "-old")) {
            assertThat(terminal.run((command + " --at 2020-01-01T00:00Z").split(" ")))
                    .contains("The earliest available time is 20");
        }
        assertThat(run(terminal, "log", "show", "/config", "--since", "2020-01-01T00:00Z", "--from", data))
                .contains("v1");
        assertThat(terminal.run("undo", "/config", "--at", good, "--from", data))
                .contains("add --yes");
        assertThat(terminal.exitCode()).isEqualTo(ExitCode.USAGE);
        // An undo below a chroot must be refused. The data files contain full paths, so the undo would not find the
        // znode under its chrooted path, and would delete it.
        assertThat(terminal.run(
                        "undo", "/a", "--at", good, "--from", data, "--yes", "--connect", connectString + "/config"))
                .contains("Remove /config from the connect string and use the full path /config/a.");
        assertThat(terminal.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(terminal.run("undo", "/locked", "--at", good, "--from", data, "--yes"))
                .contains("Stopped. Some znodes may already have been reverted.")
                .contains("Insufficient permission : /locked");
        run(terminal, "undo", "/config", "--at", good, "--from", data, "--yes");
        assertThat(run(terminal, "get", "/config")).isEqualTo("v1\n");
        assertThat(run(terminal, "ls", "/config")).isEqualTo("[a, b]\n");
        assertThat(run(terminal, "get", "/config/a")).isEqualTo("1\n");
    }

    private static String run(Terminal terminal, String... words) {
        String output = terminal.run(words);
        assertThat(terminal.exitCode())
                .as("%s: %s", String.join(" ", words), output)
                .isZero();
        return output;
    }
}
