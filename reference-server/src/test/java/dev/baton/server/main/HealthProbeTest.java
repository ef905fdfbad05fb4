package dev.baton.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.server.BatonServer;
import dev.baton.server.PortReservation;
import dev.baton.server.TestServers;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the health check recognizes a server that serves clients. */
class HealthProbeTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    @Test
    void onlyAServerThatServesClientsIsHealthy() throws IOException {
        Path config;
        try (BatonServer server = TestServers.start(dir.resolve("data"))) {
            config = config(server.clientPort());
            awaitHealth(config, true, "Mode: standalone");
        }
        assertSilent(config, "the server is not responding: ");
        assertSilent(dir.resolve("none.cfg"), "the server is not responding: Configuration file");
    }

    @Test
    void aServerWithoutTheWordInItsWhitelistIsHealthy() throws IOException {
        ServerOptions options = ServerOptions.DEFAULT
                .withDataDir(dir.resolve("data"))
                .withClientPort(0)
                .with(OptionTable.FOUR_LETTER_WORDS, List.of("ruok"));
        try (BatonServer server = BatonServer.start(options)) {
            Path config = config(server.clientPort());
            await().atMost(LIMIT).until(() -> check(config).serves());
        }
    }

    @Test
    void anotherProgramOnThePortIsNotHealthy() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread answering = new Thread(() -> {
                while (!other.isClosed()) {
                    answer(other);
                }
            });
            answering.start();
            awaitHealth(
                    config(other.getLocalPort()),
                    false,
                    "the server is not serving clients; it answered 'HTTP/1.1 400?[2J'");
        }
    }

    private static void answer(ServerSocket other) {
        try (Socket socket = other.accept()) {
            socket.getInputStream().readNBytes(4);
            socket.getOutputStream().write("HTTP/1.1 400\033[2J\r\n".getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            // The probe did not wait for the reply, or the test is over.
        }
    }

    /** Repeats the check, which gives a server only two seconds to answer. */
    private static void awaitHealth(Path config, boolean serves, String text) {
        HealthProbe.Health expected = new HealthProbe.Health(serves, text);
        await().atMost(LIMIT).until(() -> check(config), expected::equals);
    }

    @Test
    void aServerWithOnlyATlsPortIsHealthyWhileItListens() throws IOException {
        Path config = dir.resolve("zoo.cfg");
        try (ServerSocket secure = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Files.write(
                    config,
                    List.of(
                            "secureClientPort=" + secure.getLocalPort(),
                            "secureClientPortAddress=127.0.0.1",
                            "ssl.keyStore.location=any.p12",
                            "ssl.clientAuth=none"));
            assertThat(check(config).serves()).isTrue();
        }
        assertSilent(config, "the server is not responding: ");
    }

    @Test
    void withAClientCertificateAServerWithOnlyATlsPortTellsItsMode() throws IOException {
        String pem = "src/test/resources/tls/member.pem";
        ServerOptions stores =
                ServerOptions.DEFAULT.with("ssl.keyStore.location", pem).with("ssl.trustStore.location", pem);
        try (PortReservation port = PortReservation.open()) {
            Path config = Files.write(
                    dir.resolve("zoo.cfg"),
                    List.of(
                            "dataDir=" + dir.resolve("data").toString().replace('\\', '/'),
                            "admin.enableServer=false",
                            "secureClientPort=" + port.port(),
                            "secureClientPortAddress=127.0.0.1",
                            "ssl.keyStore.location=" + pem,
                            "ssl.trustStore.location=" + pem));
            BatonServer server = BatonServer.start(
                    ConfigLoader.load(config, new Properties(), true).options());
            try {
                List<String> lines = new CopyOnWriteArrayList<>();
                await().atMost(LIMIT)
                        .until(
                                () -> HealthProbe.check(config, () -> stores, lines::add)
                                        .text(),
                                "Mode: standalone"::equals);
                assertThat(lines)
                        .containsOnly(
                                "Client port found: " + port.port() + ". Client address: 127.0.0.1. Client SSL: true.");
            } finally {
                server.close();
            }
        }
    }

    private static HealthProbe.Health check(Path config) {
        return HealthProbe.check(config, null, line -> {});
    }

    private static void assertSilent(Path config, String problem) {
        HealthProbe.Health health = check(config);
        assertThat(health.serves()).isFalse();
        assertThat(health.text()).startsWith(problem);
    }

    private Path config(int port) throws IOException {
        return Files.writeString(dir.resolve("zoo.cfg"), "clientPort=" + port + "\nclientPortAddress=127.0.0.1\n");
    }
}
