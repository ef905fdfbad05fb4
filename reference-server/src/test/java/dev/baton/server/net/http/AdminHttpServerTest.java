package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.server.BatonServer;
import dev.baton.server.CapturedLog;
import dev.baton.server.RawClient;
import dev.baton.server.TestServers;
import dev.baton.server.net.Strangers;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetWatches;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Timeout(120)
@Order(2) // This class is slow, so it starts early.
class AdminHttpServerTest {
    private static final int OK = 200;
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String ANYBODY = "Authorization: digest guest:guest";

    @TempDir
    private Path dir;

    private BatonServer server;
    private int port;

    @BeforeEach
    void start() {
        server = BatonServer.start(options().with(AdminOptions.METRICS_PROVIDER, "a.PrometheusMetricsProvider"));
        port = server.adminPort();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private ServerOptions options() {
        return TestServers.options(dir)
                .with(AdminOptions.ENABLED, true)
                .with(AdminOptions.PORT, 0)
                .with(AdminOptions.METRICS_HOST, "127.0.0.1")
                .with(OptionTable.FOUR_LETTER_WORDS, List.of("*"))
                .with(AdminOptions.METRICS_PORT, 0);
    }

    @Test
    void theListOfCommandsHasLinks() throws IOException {
        assertThat(HttpCalls.get(port, "/commands").body()).contains("<a href=\"/commands/monitor\">monitor</a>");
    }

    @Test
    void anUnknownNameIsAnErrorInTheFormOfApacheZooKeeper() throws IOException {
        HttpCalls.Reply reply = HttpCalls.get(port, "/commands/nothing");
        assertThat(reply.status()).isEqualTo(404);
        assertThat(reply.json().get("command").asText()).isEqualTo("nothing");
        assertThat(reply.json().get("error").asText()).isEqualTo("Unknown command: nothing");
        assertThat(HttpCalls.get(port, "/other").status()).isEqualTo(404);
    }

    @Test
    void theMetricsPortServesOnlyMetricsAndHealthChecks() throws IOException {
        int metricsPort = server.metricsPort();
        assertThat(HttpCalls.get(metricsPort, "/metrics").body())
                .contains("\nznode_count 5.0\n", "\n# TYPE packets_sent gauge\n")
                .doesNotContain("packets_sent_total");
        assertThat(HttpCalls.get(metricsPort, "/commands/ruok").status()).isEqualTo(404);
        assertThat(HttpCalls.get(metricsPort, "/commands").status()).isEqualTo(404);
        for (String check : List.of("live", "started", "ready")) {
            assertThat(HttpCalls.get(metricsPort, "/health/" + check).status())
                    .as(check)
                    .isEqualTo(OK);
        }
    }

    /** The JVM's own metrics of direct buffers do not see this memory. */
    @Test
    void theMetricsCountTheMemoryOfNetworkBuffers() throws IOException {
        ByteBuf buffer = PooledByteBufAllocator.DEFAULT.directBuffer(3 << 20);
        try {
            assertThat(HttpCalls.get(port, "/metrics").body().lines())
                    .filteredOn(line -> line.startsWith("baton_netty_direct_memory_bytes "))
                    .map(line -> Double.valueOf(line.substring(line.indexOf(' '))))
                    .singleElement()
                    .matches(bytes -> bytes >= buffer.capacity());
        } finally {
            buffer.release();
        }
    }

    @Test
    void aRunningServerIsLiveStartedAndReady() throws IOException {
        for (String check : List.of("live", "started", "ready")) {
            HttpCalls.Reply reply = HttpCalls.get(port, "/health/" + check);
            assertThat(reply.status()).as(check).isEqualTo(OK);
            assertThat(reply.json().get(check).asBoolean()).as(check).isTrue();
        }
        assertThat(HttpCalls.call(port, "HEAD", "/health/ready").body()).isEmpty();
    }

    @Test
    void aCommandThatChangesSomethingNeedsPostAndFromElsewhereCredentials() throws IOException {
        for (String command : List.of("stat_reset", "connection_stat_reset", "expire_session", "shed_connections")) {
            String path = "/commands/" + command + "?id=1&percentage=0";
            assertThat(HttpCalls.get(port, path, ANYBODY).status()).as(command).isEqualTo(405);
            assertThat(HttpCalls.post(port, path).status()).as(command).isEqualTo(OK);
            assertThat(HttpCalls.post(port, path, "X-Forwarded-For: 10.1.2.3").status())
                    .as(command)
                    .isEqualTo(401);
            assertThat(HttpCalls.post(port, path, "Origin: https://evil.example")
                            .status())
                    .as(command)
                    .isEqualTo(403);
            assertThat(HttpCalls.post(port, path, "Authorization: kerberos x").status())
                    .as(command)
                    .isEqualTo(401);
            assertThat(HttpCalls.post(port, path, ANYBODY).status()).as(command).isEqualTo(OK);
        }
        assertThat(HttpCalls.post(port, "/commands/ruok", ANYBODY).status()).isEqualTo(405);
    }

    @Test
    void onlyAnAdministratorOfTheRootMayChangeSomething() throws IOException {
        // the digest of "admin:secret"
        AclId admin = new AclId("digest", "admin:" + digest("admin:secret"));
        try (RawClient client = RawClient.session(server.clientPort())) {
            List<Acl> acl = List.of(new Acl(31, admin), new Acl(1, new AclId("world", "anyone")));
            assertThat(client.call(new SetAcl.Request("/", acl, -1)).header().err())
                    .isZero();
        }
        assertThat(HttpCalls.post(port, "/commands/stat_reset", ANYBODY).status())
                .isEqualTo(403);
        assertThat(HttpCalls.post(port, "/commands/stat_reset", "Authorization: digest admin:secret")
                        .status())
                .isEqualTo(OK);
    }

    private static String digest(String userAndPassword) {
        try {
            return java.util.Base64.getEncoder()
                    .encodeToString(java.security.MessageDigest.getInstance("SHA1")
                            .digest(userAndPassword.getBytes(StandardCharsets.UTF_8)));
        } catch (java.security.NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void sessionIdsAreNotForPagesInABrowser() throws IOException {
        assertThat(HttpCalls.get(port, "/commands/dump").status()).isEqualTo(OK);
        assertThat(HttpCalls.get(port, "/commands/dump", "Host: 127.0.0.1:" + port)
                        .status())
                .isEqualTo(OK);
        assertThat(HttpCalls.get(port, "/commands/dump", "Host: attacker.example:" + port)
                        .status())
                .isEqualTo(403);
        assertThat(HttpCalls.get(port, "/commands/monitor", "Host: zk1.example:" + port)
                        .status())
                .isEqualTo(OK);
    }

    @Test
    void aPageOfAnotherSiteCannotChangeAnything() throws IOException {
        String path = "/commands/stat_reset";
        assertThat(HttpCalls.post(port, path, ANYBODY, "Origin: http://attacker.example")
                        .status())
                .isEqualTo(403);
        // Simulates DNS rebinding: a web page reaches the server through a host name of its own site.
        String host = "attacker.example:" + port;
        assertThat(HttpCalls.post(port, path, ANYBODY, "Host: " + host, "Origin: http://" + host)
                        .status())
                .isEqualTo(403);
        assertThat(HttpCalls.get(port, "/commands/znode?path=/", ANYBODY, "Host: " + host)
                        .status())
                .isEqualTo(403);
        assertThat(HttpCalls.post(port, path, ANYBODY, "Origin: http://localhost:" + port)
                        .status())
                .isEqualTo(OK);
    }

    @Test
    void theConsoleComesFromTheServerAndLoadsNothingElse() throws IOException {
        HttpCalls.Reply page = HttpCalls.get(port, "/");
        assertThat(page.headers())
                .contains("text/html", "default-src 'none'; script-src 'self'")
                .doesNotContain("unsafe");
        assertThat(page.body()).contains("content=\"/commands\"").doesNotContain("http:", "https:", "//");
        assertThat(HttpCalls.get(port, "/console/app.js").headers()).contains("text/javascript");
        assertThat(HttpCalls.get(port, "/console/../../build.properties").status())
                .isEqualTo(404);
        assertThat(HttpCalls.get(port, "/console/nothing.js").status()).isEqualTo(404);
        assertThat(HttpCalls.get(server.metricsPort(), "/").status()).isEqualTo(404);
    }

    @Test
    void anOperatorEndsASession() throws IOException {
        try (RawClient client = new RawClient(server.clientPort())) {
            long id = client.handshake(0, new byte[16], 30_000).sessionId();
            client.call(new Create.Request("/of-the-session", new byte[0], Acl.OPEN, 1));
            String path = "/commands/expire_session?id=0x" + Long.toHexString(id);
            assertThat(HttpCalls.get(port, "/commands/sessions")
                            .json()
                            .get("sessions")
                            .get(0)
                            .get("ephemerals")
                            .asInt())
                    .isEqualTo(1);
            assertThat(HttpCalls.post(port, path, ANYBODY).json().get("expired").asBoolean())
                    .isTrue();
            assertThat(server.sessionCount()).isZero();
            assertThat(HttpCalls.post(port, path, ANYBODY).json().get("expired").asBoolean())
                    .isFalse();
        }
        assertThat(HttpCalls.post(port, "/commands/expire_session?id=x", ANYBODY)
                        .status())
                .isEqualTo(400);
    }

    @Test
    void theLimitsShowTheirUse() throws IOException {
        JsonNode limits = HttpCalls.get(port, "/commands/limits").json().get("limits");

        assertThat(limits.findValuesAsText("limit")).startsWith("znode-memory", "sessions", "connections");
        assertThat(limits.get(0).get("used").asLong())
                .isBetween(1L, limits.get(0).get("max").asLong());
        assertThat(limits.get(2).get("max").isNull()).isTrue();
    }

    @Test
    void anOperatorChangesALogLevel() throws IOException {
        String name = "dev.baton.test.levels";
        String path = "/commands/log_level?logger=" + name;
        assertThat(HttpCalls.post(port, path + "&level=loud", ANYBODY).status()).isEqualTo(400);
        assertThat(HttpCalls.post(port, path + "&level=debug", ANYBODY).status())
                .isEqualTo(OK);
        assertThat(LoggerFactory.getLogger(name).isDebugEnabled()).isTrue();
    }

    @Test
    void anOperatorOrdersASnapshot() throws IOException {
        try (RawClient client = RawClient.session(server.clientPort())) {
            client.call(new Create.Request("/in-the-snapshot", new byte[0], Acl.OPEN, 0));
            String zxid = HttpCalls.post(port, "/commands/snapshot?streaming=false", ANYBODY)
                    .json()
                    .get("last_zxid")
                    .asText();
            await().atMost(LIMIT)
                    .until(() -> zxid.equals("0x"
                            + HttpCalls.get(port, "/commands/last_snapshot")
                                    .json()
                                    .get("zxid")
                                    .asText()));
        }
    }

    @Test
    void aListThatWouldStopTheServerIsRefused() throws IOException {
        List<String> paths = IntStream.range(0, 20_001).mapToObj(i -> "/w" + i).toList();
        try (RawClient client = RawClient.session(server.clientPort())) {
            client.call(new SetWatches.Request(Long.MAX_VALUE, List.of(), paths, List.of()));
            HttpCalls.Reply reply = HttpCalls.get(port, "/commands/watches");
            assertThat(reply.status()).isEqualTo(503);
            assertThat(reply.json().get("error").asText())
                    .startsWith("The server has 20001 watches and lists at most 20000");
            assertThat(HttpCalls.get(port, "/commands/watch_summary").status()).isEqualTo(OK);
            try (RawClient word = new RawClient(server.clientPort())) {
                word.send("wchc".getBytes(StandardCharsets.US_ASCII));
                assertThat(new String(word.readToEnd(), StandardCharsets.US_ASCII))
                        .startsWith("The server has 20001 watches and lists at most 20000");
            }
        }
    }

    @Test
    void secretsAreNotInTheAnswers() throws IOException {
        String secret = "a-planted-secret";
        System.setProperty("zookeeper.ssl.keyStore.password", secret);
        System.setProperty("zookeeper.DigestAuthenticationProvider.superDigest", secret);
        System.setProperty("baton.sessionSecret", secret);
        System.setProperty("planted.command", "app.jar --spring.datasource.password=" + secret);
        System.setProperty("planted.url", "https://user:" + secret + "@example.com/");
        try {
            for (String command : List.of("system_properties", "environment", "configuration", "monitor", "stats")) {
                assertThat(HttpCalls.get(port, "/commands/" + command).body())
                        .as(command)
                        .doesNotContain(secret);
            }
            assertThat(HttpCalls.get(port, "/commands/system_properties").body())
                    .contains("\"********\"");
        } finally {
            System.clearProperty("zookeeper.ssl.keyStore.password");
            System.clearProperty("zookeeper.DigestAuthenticationProvider.superDigest");
            System.clearProperty("baton.sessionSecret");
            System.clearProperty("planted.command");
            System.clearProperty("planted.url");
        }
    }

    @Test
    @Tag("extended")
    void requestsThatAreTooLongOrNoHttpAreRefused() throws IOException {
        assertThat(HttpCalls.get(port, "/commands/%zz").status()).isEqualTo(400);
        assertThat(HttpCalls.get(port, "/commands/" + "x".repeat(5_000)).status())
                .isEqualTo(400);
        assertThat(HttpCalls.get(port, "/commands/ruok", "Cookie: " + "x".repeat(9_000))
                        .status())
                .isEqualTo(400);
        assertThat(HttpCalls.post(port, "/commands/ruok", "Content-Length: 1000000")
                        .status())
                .isEqualTo(413);
        assertThat(HttpCalls.send(port, "\u0000\u0001\u0002\r\n\r\n").status()).isNotEqualTo(OK);
        assertThat(HttpCalls.get(port, "/commands/ruok").status()).isEqualTo(OK);
    }

    /** Health checks must keep working, since an orchestrator restarts a member that does not respond. */
    @Test
    void healthChecksWorkBesideAnyNumberOfIdleConnections() throws IOException {
        List<Socket> idle = new ArrayList<>();
        try {
            do {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
            } while (idle.size() < 200);
            for (int checked : List.of(port, server.metricsPort())) {
                assertThat(HttpCalls.get(checked, "/health/live").status()).isEqualTo(OK);
                assertThat(HttpCalls.get(checked, "/health/ready").status()).isEqualTo(OK);
                assertThat(HttpCalls.get(checked, "/metrics").status()).isEqualTo(OK);
            }
            idle.get(100).setSoTimeout(5_000);
            assertThat(idle.get(100).getInputStream().read())
                    .as("the server closes idle connections")
                    .isEqualTo(-1);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    /** If each newcomer evicted the oldest connection, no client of a slow crowd would get a response. */
    @Test
    void theFirstOfASlowCrowdGetsAResponse() {
        // Retries, because on a slow machine the first connection can time out while the others arrive.
        await().atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .ignoreException(SocketException.class)
                .untilAsserted(() -> assertThat(responseToFirstOfCrowd()).startsWith("HTTP/1.1 200"));
    }

    private String responseToFirstOfCrowd() throws IOException {
        List<Socket> crowd = new ArrayList<>();
        try {
            while (crowd.size() < 40) {
                crowd.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            // This response shows that the server has accepted the earlier connections.
            assertThat(HttpCalls.get(port, "/health/live").status()).isEqualTo(OK);
            Socket first = crowd.get(0);
            first.getOutputStream().write("GET /health/live HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            return new String(first.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            for (Socket socket : crowd) {
                socket.close();
            }
        }
    }

    @Test
    void aSlowHealthCheckOutlastsTheConnectionsOfAnotherHost() throws IOException {
        List<Socket> idle = new ArrayList<>();
        try (Socket check = new Socket(InetAddress.getLoopbackAddress(), port)) {
            do {
                idle.add(Strangers.connect("127.0.0.9", port));
            } while (idle.size() < 64);
            idle.get(24).setSoTimeout(30_000);
            assertThat(idle.get(24).getInputStream().read()).isEqualTo(-1);

            check.setSoTimeout(30_000);
            check.getOutputStream()
                    .write("GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(check.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 200");
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void newConnectionsDoNotEndACommandOfAnAdministrator() throws IOException {
        List<Socket> idle = new ArrayList<>();
        try (Socket restore = new Socket(InetAddress.getLoopbackAddress(), port)) {
            restore.setSoTimeout(30_000);
            String head = "POST /commands/restore HTTP/1.1\r\nHost: localhost\r\n" + ANYBODY
                    + "\r\nContent-Length: 4\r\nExpect: 100-continue\r\n\r\n";
            restore.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(restore.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                    .isEqualTo("HTTP/1.1 100");
            for (int i = 0; i < 100; i++) {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            assertThat(HttpCalls.get(port, "/health/live").status()).isEqualTo(OK);
            restore.getOutputStream().write(new byte[4]);
            assertThat(new String(restore.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .contains("HTTP/1.1 400", "The body is not a complete, uncompressed snapshot file.");
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void theLogNamesEachChangeInOneLine() throws IOException {
        try (CapturedLog log = CapturedLog.of(AdminHttpHandler.class)) {
            HttpCalls.post(port, "/commands/shed_connections?percentage=0&x=a%0AERROR+planted", ANYBODY);
            assertThat(log.messages())
                    .filteredOn(line -> line.contains("planted"))
                    .singleElement()
                    .asString()
                    .startsWith("operator command=shed_connections parameters={")
                    .contains("a?ERROR planted")
                    .doesNotContain("\n");
        }
    }

    @Test
    void aPortInUseIsOneWarning() throws IOException {
        server.close();
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                CapturedLog log = CapturedLog.of(AdminHttpServer.class)) {
            server = BatonServer.start(options().with(AdminOptions.PORT, other.getLocalPort()));
            assertThat(server.adminPort()).isZero();
            assertThat(log.messages())
                    .filteredOn(line -> line.contains(":" + other.getLocalPort()))
                    .singleElement()
                    .asString()
                    .startsWith("HTTP is disabled for=admin reason=Cannot listen on 127.0.0.1:" + other.getLocalPort());
            RawClient.session(server.clientPort()).close();
        }
    }

    @Test
    void anEmbeddedServerHasNoHttpUnlessItsApplicationAsksForIt() {
        server.close();
        server = TestServers.start(dir);
        assertThat(server.adminPort()).isZero();
    }
}
