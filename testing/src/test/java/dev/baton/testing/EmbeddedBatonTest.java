package dev.baton.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.data.CreateMode;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the embedded server for tests. */
@Timeout(120)
class EmbeddedBatonTest {
    private static final byte[] DATA = "kept".getBytes(StandardCharsets.UTF_8);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void servesWhenStartReturns() throws IOException {
        try (EmbeddedBaton server = EmbeddedBaton.start()) {
            assertThat(server.isRunning()).isTrue();
            assertThat(server.port()).isPositive();
            assertThat(server.connectString()).isEqualTo("127.0.0.1:" + server.port());
            assertThat(ask(server.port(), "ruok")).isEqualTo("imok");
        }
    }

    @Test
    void deletesItsDirectoryOnClose() {
        Path dir;
        try (EmbeddedBaton server = EmbeddedBaton.start();
                BatonClient client = BatonClient.connect(server.connectString())) {
            client.create("/a", DATA);
            dir = server.options().dataDir();
            assertThat(dir).isDirectoryRecursivelyContaining(path -> Files.isRegularFile(path));
        }
        assertThat(dir.getParent()).doesNotExist();
    }

    @Test
    void keepsAGivenDirectory(@TempDir Path dir) {
        EmbeddedBaton.start(options -> options.withDataDir(dir)).close();
        assertThat(dir).isNotEmptyDirectory();
    }

    @Test
    void keepsAddressDataAndSessionsAfterARestart() {
        try (EmbeddedBaton server = EmbeddedBaton.start();
                BatonClient client = connect(server)) {
            String address = server.connectString();
            client.create("/a", DATA);
            client.create("/e", DATA, CreateOptions.of(CreateMode.EPHEMERAL));
            long session = client.sessionId();

            server.stop();
            assertThat(server.isRunning()).isFalse();
            server.restart();

            assertThat(server.connectString()).isEqualTo(address);
            assertThat(client.getData("/a").data()).isEqualTo(DATA);
            assertThat(client.exists("/e")).isPresent();
            assertThat(client.sessionId()).isEqualTo(session);
        }
    }

    @Test
    void keepsAcknowledgedWritesAfterAKill() {
        try (EmbeddedBaton server = EmbeddedBaton.start();
                BatonClient client = connect(server)) {
            for (int round = 0; round < 3; round++) {
                client.create("/round-" + round, DATA);
                server.kill();
                assertThat(server.isRunning()).isFalse();
                server.restart();
                // Read before writing again. If the client notices the broken connection only now, it retries a read,
                // but would not retry a write.
                assertThat(client.exists("/round-" + round)).isPresent();
            }
            assertThat(client.getChildren("/").names()).contains("round-0", "round-1", "round-2");
        }
    }

    @Test
    void restartsARunningServer() {
        try (EmbeddedBaton server = EmbeddedBaton.start();
                BatonClient client = connect(server)) {
            client.create("/a", DATA);
            server.restart();
            assertThat(client.exists("/a")).isPresent();
        }
    }

    @Test
    void expiresSessions() {
        List<ConnectionStateChange> changes = new CopyOnWriteArrayList<>();
        try (EmbeddedBaton server = EmbeddedBaton.start();
                BatonClient victim = connect(server);
                BatonClient other = connect(server)) {
            victim.addConnectionStateListener(changes::add);
            victim.create("/e", DATA, CreateOptions.of(CreateMode.EPHEMERAL));
            other.sync("/");
            assertThat(server.sessionCount()).isEqualTo(2);
            long session = victim.sessionId();

            assertThat(server.expireSession(victim)).isTrue();

            await().atMost(LIMIT).until(() -> other.exists("/e").isEmpty());
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(changes)
                            .anyMatch(change ->
                                    change.state() == ConnectionState.LOST && change.oldSessionId() == session));
            assertThat(server.expireSession(session)).isFalse();
        }
    }

    @Test
    void grantsShortSessions() {
        try (EmbeddedBaton server = EmbeddedBaton.start();
                BatonClient client = BatonClient.connect(
                        ClientOptions.of(server.connectString()).withSessionTimeout(Duration.ofMillis(300)))) {
            // Retry, because on a loaded host such a short session can expire at any time.
            await().atMost(LIMIT).ignoreExceptions().until(() -> {
                client.sync("/");
                return client.sessionTimeout().equals(Duration.ofMillis(300));
            });
        }
    }

    @Test
    void acceptsOptionsAndRejectsWrongOnes() throws IOException {
        try (EmbeddedBaton server =
                EmbeddedBaton.start(options -> options.with(OptionTable.FOUR_LETTER_WORDS, List.of("srvr")))) {
            assertThat(ask(server.port(), "ruok")).contains("not in the whitelist");
        }
        assertThatThrownBy(() -> EmbeddedBaton.start(
                        options -> options.withSessionTimeouts(Duration.ofSeconds(2), Duration.ofSeconds(1))))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessageContaining("minSessionTimeout");
    }

    @Test
    void reportsThatItDoesNotRun() {
        EmbeddedBaton server = EmbeddedBaton.start();
        server.kill();
        server.stop();
        assertThatThrownBy(server::sessionCount)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageMatching("EmbeddedBaton\\[127\\.0\\.0\\.1:\\d+] is not running");
        server.close();
        server.close();
        assertThatThrownBy(server::restart)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("is closed");
    }

    @Test
    void reportsThatItsPortIsInUse() throws IOException {
        try (EmbeddedBaton server = EmbeddedBaton.start()) {
            server.stop();
            try (ServerSocket thief = new ServerSocket()) {
                thief.bind(new java.net.InetSocketAddress("127.0.0.1", server.port()));
                assertThatThrownBy(server::restart).hasMessageContaining("Cannot listen on");
                assertThat(server.isRunning()).isFalse();
            }
            server.restart();
            assertThat(server.isRunning()).isTrue();
        }
    }

    @Test
    void severalServersShareNoState() {
        try (EmbeddedBaton one = EmbeddedBaton.start();
                EmbeddedBaton two = EmbeddedBaton.start();
                BatonClient client = connect(one);
                BatonClient other = connect(two)) {
            client.create("/only-here", DATA);
            assertThat(other.exists("/only-here")).isEmpty();
        }
    }

    @Test
    void hasTheFaultsOfASingleServer() {
        try (EmbeddedBaton server = EmbeddedBaton.start();
                BatonClient client = connect(server)) {
            client.create("/a", DATA);
            server.hangDisk();
            CompletableFuture<?> write = client.setDataAsync("/a", DATA);
            await().during(Duration.ofMillis(300)).atMost(LIMIT).until(() -> !write.isDone());
            server.heal();
            assertThat(write).succeedsWithin(LIMIT);

            server.isolateFromClients();
            await().atMost(LIMIT).until(() -> client.state() == ConnectionState.SUSPENDED);
            server.heal();
            assertThat(client.exists("/a")).isPresent();

            server.fillDisk();
            CompletableFuture<?> lost = client.setDataAsync("/a", DATA);
            await().atMost(LIMIT).until(() -> !server.isRunning());
            server.heal();
            server.restart();
            assertThat(client.exists("/a")).isPresent();
            assertThat(lost).failsWithin(LIMIT);
        }
    }

    @Test
    void namesTheRemedyForFaultsThatNeedMore() {
        try (EmbeddedBaton server = EmbeddedBaton.start()) {
            assertThatThrownBy(server::isolateFromMembers)
                    .isInstanceOf(FaultNotSupportedException.class)
                    .hasMessage("the fault 'isolateFromMembers' is not supported with a single server."
                            + " Start an ensemble with members = 3.");
            assertThatThrownBy(() -> server.replaceImage("baton:2"))
                    .isInstanceOf(FaultNotSupportedException.class)
                    .hasMessageContaining("backend = CONTAINERS");
        }
    }

    @Test
    void keepsTheLogOfEachServer() {
        try (ServerLogLevel debug = new ServerLogLevel(Level.DEBUG);
                EmbeddedBaton server = EmbeddedBaton.start();
                EmbeddedBaton other = EmbeddedBaton.start();
                BatonClient client = connect(server)) {
            client.sync("/");
            String opened = "session opened id=0x" + Long.toHexString(client.sessionId());
            assertThat(server.log()).contains(opened);
            assertThat(other.log()).doesNotContain(opened);
        }
    }

    @Test
    void logsNoOrdinarySessionAtInfo() {
        try (ServerLogLevel info = new ServerLogLevel(Level.INFO);
                EmbeddedBaton server = EmbeddedBaton.start()) {
            try (BatonClient client = connect(server)) {
                client.sync("/");
            }
            assertThat(server.log()).contains("serving mode=").doesNotContain("session opened", "session ended");
        }
    }

    @Test
    void isAnEnsembleWithOneMember() {
        try (TestEnsemble ensemble = EmbeddedBaton.start()) {
            assertThat(ensemble.members()).hasSize(1);
            assertThat(ensemble.member(1).connectString()).isEqualTo(ensemble.connectString());
            assertThatThrownBy(() -> ensemble.member(2))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("there is no member 2; expected one of [1]");
        }
    }

    private static BatonClient connect(EmbeddedBaton server) {
        return BatonClient.connect(ClientOptions.of(server.connectString()).withOperationTimeout(LIMIT));
    }

    private static String ask(int port, String word) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }
}
