package dev.baton.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.integration.harness.RawConnection;
import dev.baton.integration.harness.Terminal;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.CreateTtl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Moves a data directory from one kind of server to the other and back. Each server must serve exactly the data that it
 * finds.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class InterchangeIT {
    private static final String FULL = "baton.full";
    private static final int OPERATIONS = 400;
    /** Two rounds are enough to hand the directory over once in each direction. {@code -Dbaton.full=true} runs more. */
    private static final int ROUNDS = Boolean.getBoolean(FULL) ? 6 : 2;

    @TempDir
    Path home;

    private final List<ServerUnderTest> servers = new ArrayList<>();

    @AfterEach
    void closeServers() {
        servers.forEach(ServerUnderTest::close);
    }

    /**
     * Odd rounds end with SIGKILL, and even rounds with SIGTERM. Each round first compares the data with that of the
     * previous round.
     */
    @ParameterizedTest
    @EnumSource(ServerProduct.class)
    void roundsInTurn(ServerProduct first) {
        Path dataDir = home.resolve("data");
        ServerProduct kind = first;
        TreeImage before = null;
        for (int round = 0; round < ROUNDS; round++) {
            ServerUnderTest server = start(kind, dataDir, "");
            if (before != null) {
                assertThat(TreeImage.of(server).nodes()).isEqualTo(before.nodes());
            }
            RawConnection open = new MixedWorkload(server, round).run(OPERATIONS);
            before = TreeImage.of(server);
            end(server, round % 2 == 1);
            open.close();
            kind = other(kind);
        }
        assertThat(before.size()).isGreaterThan(60);
        assertThat(files(dataDir, "snapshot.")).hasSizeGreaterThan(2);
    }

    /**
     * Runs only in the full build, because it starts eight more servers and every build already reads compressed
     * snapshots.
     */
    @ParameterizedTest
    @EnumSource(ServerProduct.class)
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void fromSnapshotsAlone(ServerProduct writer) {
        Path dataDir = home.resolve("data");
        TreeImage written = writeUntilASnapshotHasAll(writer, dataDir, "");
        files(dataDir, "log.").forEach(InterchangeIT::delete);

        ServerUnderTest reader = start(other(writer), dataDir, "");

        assertThat(TreeImage.of(reader).nodes()).isEqualTo(written.nodes());
    }

    @ParameterizedTest
    @EnumSource(ServerProduct.class)
    void fromCompressedSnapshots(ServerProduct writer) {
        Path dataDir = home.resolve("data");
        TreeImage written = writeUntilASnapshotHasAll(writer, dataDir, "gz");
        files(dataDir, "log.").forEach(InterchangeIT::delete);
        files(dataDir, "snapshot.").stream()
                .filter(file -> !file.toString().endsWith(".gz"))
                .forEach(InterchangeIT::delete);
        assertThat(files(dataDir, "snapshot.")).isNotEmpty();

        ServerUnderTest reader = start(other(writer), dataDir, "");

        assertThat(TreeImage.of(reader).nodes()).isEqualTo(written.nodes());
    }

    /** Disabling these features changes the format of the logged transactions and of the snapshots. */
    @ParameterizedTest
    @ValueSource(strings = {"digest.enabled", "closeSessionTxn.enabled"})
    void fromAnApacheServerWithoutAFeature(String feature) {
        Path dataDir = home.resolve("data");
        ServerUnderTest apache = ServerProduct.APACHE.server(ServerSettings.forSuites(dataDir)
                .withProperty("zookeeper.snapCount", "150")
                .withProperty("znode.container.checkIntervalMs", "3600000")
                .withProperty("zookeeper." + feature, "false"));
        servers.add(apache);
        RawConnection open = new MixedWorkload(apache.start(), 7).run(OPERATIONS);
        TreeImage written = TreeImage.of(apache);
        apache.kill();
        open.close();

        assertThat(TreeImage.of(start(ServerProduct.BATON, dataDir, "")).nodes())
                .isEqualTo(written.nodes());
    }

    @Test
    void theDoctorListsWhatApacheDeletes() throws IOException {
        Path dataDir = home.resolve("data");
        ServerUnderTest baton = start(ServerProduct.BATON, dataDir, "");
        try (RawConnection connection = RawConnection.session(baton)) {
            connection.call(new CreateTtl.Request("/ttl", new byte[0], Acl.OPEN, 5, 3_600_000));
            connection.call(new Create.Request("/ttl/below", new byte[0], Acl.OPEN, 0));
            connection.call(new Create.Request("/kept", new byte[0], Acl.OPEN, 0));
        }
        Set<String> before = TreeImage.of(baton).nodes().keySet();
        baton.stop();
        assertThat(doctor(dataDir, "extendedTypesEnabled=true")).doesNotContain("ERROR");
        List<String> listed = doctor(dataDir, "")
                .lines()
                .map(line -> line.strip().split("\\s+"))
                .filter(words -> words[1].equals("znode"))
                .map(words -> words[2])
                .toList();

        ServerUnderTest apache = ServerProduct.APACHE.server(
                ServerSettings.forSuites(dataDir).withConfig("extendedTypesEnabled", "false"));
        servers.add(apache);
        Set<String> deleted = new TreeSet<>(before);
        deleted.removeAll(TreeImage.of(apache.start()).nodes().keySet());
        assertThat(deleted).containsExactly("/ttl", "/ttl/below").containsExactlyElementsOf(listed);
    }

    private String doctor(Path dataDir, String line) throws IOException {
        Path config = Files.writeString(home.resolve("zoo.cfg"), "dataDir=" + dataDir + "\n" + line + "\n");
        return new Terminal(Map.of()).run("doctor", "--for", "apache", config.toString());
    }

    @Test
    void sequenceNumbersAndZxidsGoOn() {
        Path dataDir = home.resolve("data");
        ServerProduct kind = ServerProduct.APACHE;
        long lastZxid = 0;
        for (int i = 0; i < 4; i++) {
            ServerUnderTest server = start(kind, dataDir, "");
            assertThat(server.lastZxid()).isEqualTo(lastZxid);
            try (RawConnection connection = RawConnection.session(server)) {
                Create.Request request = new Create.Request("/s-", new byte[0], Acl.OPEN, 2);
                RawConnection.Reply reply = connection.call(request);
                assertThat(reply.error()).isEqualTo(ErrorCode.OK);
                assertThat(((Create.Response) reply.as(request)).path()).isEqualTo("/s-000000000" + i);
            }
            lastZxid = server.lastZxid();
            end(server, i % 2 == 0);
            kind = other(kind);
        }
    }

    /** Starts a server of this kind in the directory. It writes a snapshot every few hundred transactions. */
    private ServerUnderTest start(ServerProduct kind, Path dataDir, String compression) {
        return start(kind, dataDir, compression, 150);
    }

    private ServerUnderTest start(ServerProduct kind, Path dataDir, String compression, int snapCount) {
        ServerUnderTest server = kind.server(ServerSettings.forSuites(dataDir)
                .withProperty("zookeeper.snapCount", Integer.toString(snapCount))
                .withProperty("znode.container.checkIntervalMs", "3600000")
                .withProperty("zookeeper.snapshot.compression.method", compression));
        servers.add(server);
        return server.start();
    }

    private static void end(ServerUnderTest server, boolean kill) {
        if (kill) {
            server.kill();
        } else {
            server.stop();
        }
    }

    /** Runs a workload on a data directory until its newest snapshot contains all transactions. */
    private TreeImage writeUntilASnapshotHasAll(ServerProduct kind, Path dataDir, String compression) {
        ServerUnderTest writing = start(kind, dataDir, compression);
        new MixedWorkload(writing, 99).run(OPERATIONS).close();
        writing.stop();
        ServerUnderTest server = start(kind, dataDir, compression, 2);
        // Apache's server writes a snapshot when it starts. Baton's server writes one after every second transaction.
        if (newestSnapshot(dataDir) != server.lastZxid()) {
            try (RawConnection connection = RawConnection.session(server)) {
                await("a snapshot that contains all transactions")
                        .atMost(Duration.ofSeconds(60))
                        .pollInterval(Duration.ofMillis(200))
                        .until(() -> {
                            if (newestSnapshot(dataDir) == server.lastZxid()) {
                                return true;
                            }
                            connection.call(new Create.Request("/filler-", new byte[0], Acl.OPEN, 2));
                            return false;
                        });
            }
        }
        server.stop();
        // Read the data again, since the server may have written more after the last check.
        return imageOf(kind, dataDir, compression);
    }

    private TreeImage imageOf(ServerProduct kind, Path dataDir, String compression) {
        ServerUnderTest server = start(kind, dataDir, compression);
        TreeImage image = TreeImage.of(server);
        server.stop();
        return image;
    }

    private static long newestSnapshot(Path dataDir) {
        return files(dataDir, "snapshot.").stream()
                .map(file -> file.getFileName().toString().split("\\.")[1])
                .mapToLong(hex -> Long.parseLong(hex, 16))
                .max()
                .orElse(-1);
    }

    private static List<Path> files(Path dataDir, String prefix) {
        try (Stream<Path> files = Files.list(dataDir.resolve("version-2"))) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path file) {
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ServerProduct other(ServerProduct kind) {
        return kind == ServerProduct.APACHE ? ServerProduct.BATON : ServerProduct.APACHE;
    }
}
