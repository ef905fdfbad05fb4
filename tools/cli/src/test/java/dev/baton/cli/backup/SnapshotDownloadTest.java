package dev.baton.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.baton.cli.ExitCode;
import dev.baton.cli.config.Settings;
import dev.baton.cli.main.BatonMain;
import dev.baton.server.file.FileOpener;
import dev.baton.server.file.NewHistory;
import dev.baton.server.file.StoredHistory;
import dev.baton.server.tree.DataTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Saves a backup from an HTTP server that imitates ZooKeeper's admin server. */
class SnapshotDownloadTest {
    @TempDir
    Path dir;

    private final StringWriter out = new StringWriter();
    private HttpServer http;
    private byte[] snapshot;

    @BeforeEach
    void start() throws IOException {
        StoredHistory.create(dir.resolve("data"), new DataTree(), new NewHistory(7, 1), FileOpener.REAL);
        snapshot = Files.readAllBytes(dir.resolve("data/version-2/snapshot.700000000"));
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/commands/snapshot", exchange -> {
            boolean allowed =
                    "digest super:secret".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.getResponseHeaders().add("last_zxid", "0x700000000");
            exchange.sendResponseHeaders(allowed ? 200 : 401, allowed ? snapshot.length : -1);
            if (allowed) {
                exchange.getResponseBody().write(snapshot);
            }
            exchange.close();
        });
        http.start();
    }

    @AfterEach
    void stop() {
        http.stop(0);
    }

    private int run(String... words) {
        Map<String, String> settings =
                Map.of("BATON_ADMIN", "http://127.0.0.1:" + http.getAddress().getPort());
        PrintWriter printer = new PrintWriter(out, true);
        return BatonMain.run(new Settings(settings, Path.of("/nonexistent")), printer, printer, words);
    }

    @Test
    void theBackupContainsTheState() {
        String file = dir.resolve("backup.zip").toString();

        assertThat(run("backup", "save", "--auth", "digest:super:secret", file))
                .as("%s", out)
                .isZero();

        assertThat(run("backup", "verify", file)).as("%s", out).isZero();
        assertThat(out.toString()).contains("The backup is valid: ", "0x700000000");
    }

    @Test
    void aServerThatHasJustSentASnapshotSaysSo() {
        http.removeContext("/commands/snapshot");
        http.createContext("/commands/snapshot", exchange -> {
            exchange.sendResponseHeaders(429, -1);
            exchange.close();
        });

        assertThat(run("backup", "save", dir.resolve("backup.zip").toString())).isEqualTo(ExitCode.FAILED);
        assertThat(out.toString()).contains("one snapshot every five minutes").doesNotContain("--auth");
    }

    @Test
    void aDamagedSnapshotAndAMissingRightLeaveNoFile() {
        Path file = dir.resolve("backup.zip");
        snapshot[60] ^= 1;

        assertThat(run("backup", "save", "--auth", "digest:super:secret", file.toString()))
                .isEqualTo(ExitCode.FAILED);
        assertThat(run("backup", "save", file.toString())).isEqualTo(ExitCode.NO_RIGHT);
        assertThat(dir).isDirectoryNotContaining(path -> path.toString().contains("backup"));
    }
}
