package dev.baton.cli.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAccess;
import dev.baton.cli.config.Settings;
import dev.baton.cli.config.TlsSettings;
import dev.baton.cli.net.Problem;
import dev.baton.server.BatonServer;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnsembleProbeTest {
    private static final Duration NEVER = Duration.ofDays(1);

    /**
     * A server that answers {@code srvr} if it has a role, but never creates a session. It closes the connection after
     * a while.
     */
    private static final class BlockedServer implements AutoCloseable {
        private final ServerSocket port = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        private final Queue<Socket> waiting = new ConcurrentLinkedQueue<>();
        private final String role;
        private final Duration end;
        private final Duration delay;

        BlockedServer(String role, Duration end) throws IOException {
            this(role, end, Duration.ZERO);
        }

        BlockedServer(String role, Duration end, Duration delay) throws IOException {
            this.delay = delay;
            this.role = role;
            this.end = end;
            Thread thread = new Thread(this::serve, "blocked-server");
            thread.setDaemon(true);
            thread.start();
        }

        private void serve() {
            while (!port.isClosed()) {
                try {
                    Socket socket = port.accept();
                    waiting.add(socket);
                    byte[] word = socket.getInputStream().readNBytes(4);
                    if (new String(word, StandardCharsets.US_ASCII).equals("srvr")) {
                        String answer = role.isEmpty() ? "" : "Zxid: 0x100000001\nMode: " + role + "\n";
                        CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS)
                                .execute(() -> reply(socket, answer));
                    } else {
                        CompletableFuture.delayedExecutor(end.toMillis(), TimeUnit.MILLISECONDS)
                                .execute(() -> close(socket));
                    }
                } catch (IOException e) {
                    if (!port.isClosed()) {
                        throw new UncheckedIOException(e);
                    }
                }
            }
        }

        String address() {
            return "127.0.0.1:" + port.getLocalPort();
        }

        private static void reply(Socket socket, String answer) {
            try (socket) {
                socket.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static void close(Socket socket) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() throws IOException {
            port.close();
            waiting.forEach(BlockedServer::close);
        }
    }

    @Test
    void theAdminPortOfAnotherServerOnTheSameHostIsNotUsed(@TempDir Path dir) throws IOException, InterruptedException {
        try (BatonServer other = BatonServer.start(withAdminPort(dir));
                BlockedServer wanted = new BlockedServer("standalone", Duration.ZERO)) {
            String admin = "http://{host}:" + other.adminPort();

            assertThat(probe(other.connectString(), admin, false).verdict()).isNotNull();
            EnsembleState ensemble = probe(wanted.address(), admin, false);
            assertThat(ensemble.verdict()).isNull();
            assertThat(ensemble.members().get(0).admin()).isNull();
        }
    }

    @Test
    void aServerWhoseClientPortIsUnreachableIsNotHealthy(@TempDir Path dir) throws InterruptedException {
        try (BatonServer server = BatonServer.start(withAdminPort(dir))) {
            EnsembleState ensemble = probe("127.0.0.1:1", "http://127.0.0.1:" + server.adminPort(), false);

            assertThat(Health.of(ensemble).exitCode()).isEqualTo(ExitCode.NOT_CONNECTED);
            assertThat(Diagnosis.of(ensemble.members().get(0), ensemble).text()).contains("cannot connect to it: ");
        }
    }

    private static ServerOptions withAdminPort(Path dir) {
        return ServerOptions.DEFAULT
                .withDataDir(dir)
                .withClientPort(0)
                .with(AdminOptions.ENABLED, true)
                .with(AdminOptions.HOST, "127.0.0.1")
                .with(AdminOptions.PORT, 0);
    }

    @Test
    void aPortThatServesOnlyProbesByDefaultIsNamedOnlyIfItWasChosen() throws IOException, InterruptedException {
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        byte[] refusal =
                "{\"error\":\"Use localhost.\",\"error_code\":\"probes-only\"}".getBytes(StandardCharsets.UTF_8);
        http.createContext("/", exchange -> {
            exchange.sendResponseHeaders(403, refusal.length);
            exchange.getResponseBody().write(refusal);
            exchange.close();
        });
        http.start();
        try {
            int port = http.getAddress().getPort();
            assertThat(probe("127.0.0.1:1", "http://{host}:" + port, false).notes())
                    .isEmpty();
            assertThat(probe("127.0.0.1:1", "http://127.0.0.1:" + port, false).notes())
                    .singleElement()
                    .asString()
                    .doesNotContain("--auth");
        } finally {
            http.stop(0);
        }
    }

    @Test
    void anAdminPortThatRefusesIsNamed() throws IOException, InterruptedException {
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/", exchange -> {
            exchange.sendResponseHeaders(403, -1);
            exchange.close();
        });
        http.start();
        try {
            String admin = "http://127.0.0.1:" + http.getAddress().getPort();
            assertThat(probe("127.0.0.1:1", admin, false).notes())
                    .singleElement()
                    .asString()
                    .contains(admin, "403", "--auth");
        } finally {
            http.stop(0);
        }
    }

    @Test
    void adminPortsAreFoundWithoutCredentials() throws IOException, InterruptedException {
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        Queue<String> credentials = new ConcurrentLinkedQueue<>();
        http.createContext("/", exchange -> {
            credentials.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            exchange.sendResponseHeaders(404, -1);
            exchange.close();
        });
        http.start();
        Map<String, String> variables = Map.of(
                "BATON_CONNECT", "127.0.0.1:1",
                "BATON_ADMIN", "http://{host}:" + http.getAddress().getPort(),
                "BATON_AUTH", "digest:super:secret");
        try {
            EnsembleProbe.runPatiently(access(variables), List.of(), List.of());
        } finally {
            http.stop(0);
        }
        assertThat(credentials).containsOnly("null");
    }

    @Test
    void anUntrustedCertificateIsNamedForBothPorts() throws IOException, InterruptedException {
        HttpsServer https = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        https.setHttpsConfigurator(new HttpsConfigurator(TlsSettings.context(
                Map.of("tls.certificate", "../../reference-server/src/test/resources/tls/member.pem")::get)));
        https.start();
        try {
            String address = "127.0.0.1:" + https.getAddress().getPort();
            EnsembleState ensemble = probe(address, "https://" + address, true);

            assertThat(ensemble.notes()).singleElement().asString().contains("TLS failed: ", "BATON_TLS_TRUST");
            assertThat(ensemble.members().get(0).problem().kind()).isEqualTo(Problem.Kind.TLS);
        } finally {
            https.stop(0);
        }
    }

    private static EnsembleState probe(String connect, String admin, boolean tls) throws InterruptedException {
        Map<String, String> variables = Map.of(
                "BATON_CONNECT",
                connect,
                "BATON_ADMIN",
                admin,
                "BATON_TLS",
                Boolean.toString(tls),
                "BATON_TIMEOUT",
                "60");
        return EnsembleProbe.runPatiently(access(variables), List.of(), List.of());
    }

    /**
     * A server may close the connection instead of creating a session, as a follower does when it has lost its leader.
     */
    @Test
    void aServerThatClosesTheConnectionCreatesNoSession() throws IOException, InterruptedException {
        assertThat(problemOf("follower", Duration.ZERO))
                .isEqualTo("cannot create a session: the server closed the connection; see its log for the reason");
    }

    @Test
    void aPortForTlsClosesOtherConnections() throws IOException, InterruptedException {
        assertThat(problemOf("", NEVER))
                .startsWith("the server closed the connection. If this is a TLS port, add --tls");
    }

    /** On a busy machine, opening a session can take a second even though the ensemble accepts writes. */
    @Test
    void aBriefRunWaitsLongerWhileAllServersAnswer() throws IOException, InterruptedException {
        for (String role : List.of("leader", "standalone", "follower")) {
            assertThat(problemOf(role, Duration.ofSeconds(1))).startsWith("cannot create a session: the server closed");
        }
    }

    @Test
    void aBriefRunWaitsLongerIfTheAnswersSoFarWereSlow() {
        // A stalled machine can fail one attempt, but a wrong timeout fails all of them.
        await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .untilAsserted(() -> {
                    try (BlockedServer follower =
                                    new BlockedServer("follower", Duration.ofSeconds(1), Duration.ofSeconds(1));
                            BlockedServer leader = new BlockedServer("leader", Duration.ZERO, Duration.ofSeconds(2))) {
                        ServerAccess access = access(Map.of(
                                "BATON_CONNECT",
                                follower.address() + "," + leader.address(),
                                "BATON_ADMIN",
                                "http://127.0.0.1:1"));
                        assertThat(EnsembleProbe.runBriefly(access, List.of()).members())
                                .extracting(MemberState::role)
                                .containsExactlyInAnyOrder("follower", "leader");
                    }
                });
    }

    private static ServerAccess access(Map<String, String> variables) {
        return new ServerAccess(new Settings(variables, Path.of("/nonexistent"))::find);
    }

    private static String problemOf(String role, Duration end) throws IOException, InterruptedException {
        try (BlockedServer server = new BlockedServer(role, end)) {
            ServerAccess access =
                    access(Map.of("BATON_CONNECT", server.address(), "BATON_ADMIN", "http://127.0.0.1:1"));
            return EnsembleProbe.runBriefly(access, List.of())
                    .members()
                    .get(0)
                    .problem()
                    .text();
        }
    }

    @Test
    @Tag("extended")
    void aBriefRunDoesNotWaitForALeaderThatHangs() {
        // A stalled machine can fail one attempt, but a wrong timeout fails all of them.
        await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .untilAsserted(() -> {
                    try (BlockedServer first = new BlockedServer("follower", NEVER);
                            BlockedServer second = new BlockedServer("follower", NEVER);
                            ServerSocket hanging = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
                        ServerAccess access = access(Map.of(
                                "BATON_CONNECT",
                                first.address() + "," + second.address() + ",127.0.0.1:" + hanging.getLocalPort(),
                                "BATON_ADMIN",
                                "http://127.0.0.1:1"));
                        long start = System.nanoTime();
                        EnsembleState ensemble = EnsembleProbe.runBriefly(access, List.of());

                        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(4));
                        assertThat(ensemble.namedMembers()).isEmpty();
                        assertThat(ensemble.members()).hasSize(3);
                        assertThat(ensemble.members().subList(0, 2)).allSatisfy(state -> {
                            assertThat(state.role()).isEqualTo("follower");
                            assertThat(state.isBlocked()).isTrue();
                            assertThat(state.problem()).hasToString("cannot create a session: timed out");
                        });
                    }
                });
    }
}
