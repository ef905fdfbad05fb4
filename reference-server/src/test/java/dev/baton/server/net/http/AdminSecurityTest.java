package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.server.BatonServer;
import dev.baton.server.RawClient;
import dev.baton.server.TestServers;
import dev.baton.server.admin.AdminCommand;
import dev.baton.server.admin.AdminCommand.Access;
import dev.baton.server.admin.CommandTable;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.AuthOptions;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.SetAcl;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the admin HTTP API is protected from other machines, from web pages, and from operators without permission.
 */
@Timeout(120)
class AdminSecurityTest {
    private static final String DIGEST = "Authorization: digest a:b";
    private static final String SUPER = "Authorization: digest super:secret";
    private static final String REMOTE = "X-Forwarded-For: 10.1.2.3";

    private BatonServer server;
    private int port;
    private Path data;

    @BeforeEach
    void start(@TempDir Path dir) {
        startWith(TestServers.options(dir));
    }

    private void startWith(ServerOptions options) {
        data = options.dataDir();
        server = BatonServer.start(options.with(AdminOptions.ENABLED, true)
                .with(AdminOptions.PORT, 0)
                .with(OptionTable.SUPER_DIGEST, "super:lK75jTNcA+U9vtVEw5vB51mj/w4=")
                .with(AdminOptions.RATE_INTERVAL, 0));
        port = server.adminPort();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void protectRoot(Acl... acl) throws IOException {
        try (RawClient client = RawClient.session(server.clientPort())) {
            assertThat(client.call(new SetAcl.Request("/", List.of(acl), -1))
                            .header()
                            .err())
                    .isZero();
        }
    }

    @Test
    @Tag("extended")
    void otherMachinesCannotConnectByDefault() throws IOException {
        List<InetAddress> others = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .toList();
        assumeThat(others).as("addresses besides loopback").isNotEmpty();
        for (InetAddress address : others) {
            assertThatThrownBy(() -> new Socket(address, port).close())
                    .as(address.toString())
                    .isInstanceOf(IOException.class);
        }
    }

    /**
     * By default, the root znode's ACL allows everything to everyone, which must not be enough for a remote request.
     */
    @Test
    void fromAnotherMachineTheRootMustNameTheOperator() throws IOException {
        for (AdminCommand<?> command : CommandTable.all()) {
            if (command.access().perms() != 0) {
                HttpCalls.Reply refused = fromElsewhere(command, DIGEST);
                assertThat(refused.status()).as(command.name()).isEqualTo(403);
                assertThat(refused.json().get("error").asText())
                        .contains(
                                "From another machine",
                                "the super user",
                                "whom the ACL of the root znode explicitly grants");
                assertThat(fromElsewhere(command, SUPER).status())
                        .as(command.name())
                        .isNotIn(401, 403);
            }
        }
        assertThat(HttpCalls.post(port, "/commands/stat_reset", DIGEST).status())
                .isEqualTo(200);
        // the digest of "a:b"
        protectRoot(new Acl(31, AclId.ANYONE), new Acl(16, new AclId("digest", "a:3OptnM09ILoVSfbZtd3mB0IViII=")));
        restartWithProtectRoot();
        AdminCommand<?> reset = Objects.requireNonNull(CommandTable.find("stat_reset"));
        assertThat(fromElsewhere(reset, DIGEST).status()).isEqualTo(200);
        assertThat(fromElsewhere(reset, "Authorization: digest a:c").status()).isEqualTo(403);
        assertThat(fromElsewhere(Objects.requireNonNull(CommandTable.find("snapshot")), DIGEST)
                        .status())
                .isEqualTo(403);
    }

    @Test
    void aClientThatNamesItselfInTheRootIsNoAdministratorWithoutProtectRoot() throws IOException {
        try (RawClient owner = RawClient.session(server.clientPort())) {
            List<Acl> closed = List.of(new Acl(31, new AclId("digest", "owner:hash")));
            assertThat(owner.call(new Create.Request("/secret", new byte[1], closed, 0))
                            .header()
                            .err())
                    .isZero();
        }
        // It also locks out everyone else, so the ACL alone does not show that it was ever open.
        protectRoot(new Acl(31, new AclId("digest", "a:3OptnM09ILoVSfbZtd3mB0IViII=")));
        List<String> commands = List.of("/commands/snapshot?streaming=true", "/commands/history?path=/secret");

        for (String command : commands) {
            for (String origin : List.of(REMOTE, "Accept: */*")) {
                HttpCalls.Reply refused = HttpCalls.get(port, command, DIGEST, origin);
                assertThat(refused.status()).as("%s, %s", command, origin).isEqualTo(403);
                assertThat(refused.json().get("error").asText()).contains("protectRoot=true");
            }
            assertThat(HttpCalls.get(port, command, SUPER, REMOTE).status()).isEqualTo(200);
        }
        assertThat(HttpCalls.post(port, "/commands/stat_reset", DIGEST).status())
                .isEqualTo(200);

        restartWithProtectRoot();
        for (String command : commands) {
            assertThat(HttpCalls.get(port, command, DIGEST, REMOTE).status()).isEqualTo(200);
        }
    }

    private void restartWithProtectRoot() {
        server.close();
        startWith(TestServers.options(data).withDataDir(data).with(OptionTable.PROTECT_ROOT, true));
    }

    @Test
    void aLoginThatTheClientPortRequiresIsAlsoRequiredOverHttp(@TempDir Path dir) throws IOException {
        server.close();
        server = BatonServer.start(TestServers.options(dir)
                .with(AdminOptions.ENABLED, true)
                .with(AdminOptions.PORT, 0)
                .with(AdminOptions.RATE_INTERVAL, 0)
                .with(AuthOptions.ENFORCED, true)
                .with(AuthOptions.ENFORCED_SCHEMES, List.of("digest")));
        port = server.adminPort();

        for (AdminCommand<?> command : CommandTable.all()) {
            String method = command.access().isCritical() ? "POST" : "GET";
            String uri = "/commands/" + command.name() + "?path=/";
            boolean open = command.access() == Access.OPEN || command.access() == Access.DETAILS;
            // The ip scheme accepts any credentials, but it is not the scheme that this server requires.
            for (String header : List.of("Accept: */*", "Authorization: ip 127.0.0.1")) {
                int status = HttpCalls.call(port, method, uri, header, "Content-Length: 0")
                        .status();
                assertThat(status == 401)
                        .as("%s with %s: %d", command.name(), header, status)
                        .isEqualTo(!open);
            }
        }
        assertThat(HttpCalls.call(port, "GET", "/commands/znode?path=/", DIGEST).status())
                .isEqualTo(200);
    }

    /** Restarts the server with one of the ways to make clients authenticate. */
    private void restartRequiring(String requirement, Path dir) {
        ServerOptions options = ServerOptions.DEFAULT
                .withDataDir(dir)
                .with(AdminOptions.ENABLED, true)
                .with(AdminOptions.PORT, 0)
                .with(OptionTable.SUPER_DIGEST, "super:lK75jTNcA+U9vtVEw5vB51mj/w4=");
        ServerOptions plain = options.withClientPort(0).with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1");
        server.close();
        server = BatonServer.start(
                switch (requirement) {
                    case "sasl" ->
                        plain.with(SecurityOptions.AUTH_PROVIDERS, List.of(SecurityOptions.SASL_PROVIDER))
                                .with(AuthOptions.SASL_REQUIRED, true);
                    case "x509" ->
                        withMutualTls(plain)
                                .with(AuthOptions.ENFORCED, true)
                                .with(AuthOptions.ENFORCED_SCHEMES, List.of("x509"));
                    case "mutual TLS" -> withMutualTls(options);
                    case "mutual TLS, and plaintext on loopback" -> withMutualTls(plain);
                    default -> throw new IllegalArgumentException(requirement);
                });
        port = server.adminPort();
    }

    private static ServerOptions withMutualTls(ServerOptions options) {
        return options.with(SecurityOptions.SECURE_CLIENT_PORT, 0)
                .with(SecurityOptions.SECURE_CLIENT_PORT_ADDRESS, "127.0.0.1")
                .with("ssl.keyStore.location", "src/test/resources/tls/member.pem")
                .with("ssl.trustStore.location", "src/test/resources/tls/trusted.pem");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sasl", "x509", "mutual TLS", "mutual TLS, and plaintext on loopback"})
    void aStrangerWhomTheClientPortRefusesGetsOnlyHealthAndMetrics(String requirement, @TempDir Path dir)
            throws IOException {
        restartRequiring(requirement, dir);
        for (AdminCommand<?> command : CommandTable.all()) {
            for (String header : List.of("Accept: */*", DIGEST, "Authorization: x509")) {
                assertThat(fromElsewhere(command, header).status() == 401)
                        .as("%s with %s", command.name(), header)
                        .isEqualTo(command.access() != Access.OPEN);
            }
        }
        for (String open : List.of("/metrics", "/health/ready", "/commands/ruok", "/commands/monitor")) {
            assertThat(HttpCalls.get(port, open, REMOTE).status()).as(open).isEqualTo(200);
        }
        for (String closed : List.of("znode?path=/", "history?path=/", "locks", "stats", "settings", "environment")) {
            assertThat(HttpCalls.get(port, "/commands/" + closed, REMOTE).status())
                    .as(closed)
                    .isEqualTo(401);
        }
        assertThat(HttpCalls.get(port, "/commands/settings", "Host: attacker.example")
                        .status())
                .isEqualTo(401);
        assertThat(HttpCalls.get(port, "/commands/snapshot", REMOTE, SUPER).status())
                .isEqualTo(requirement.startsWith("mutual TLS") ? 200 : 401);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sasl", "x509"})
    void theSuperUserMeetsARequiredLoginOnlyOnTheLocalAdminPort(String scheme, @TempDir Path dir) throws IOException {
        restartRequiring(scheme, dir);
        assertThat(HttpCalls.get(port, "/commands/sessions", SUPER).status()).isEqualTo(200);
        assertThat(HttpCalls.post(port, "/commands/stat_reset", SUPER).status()).isEqualTo(200);

        for (String other : List.of("Authorization: digest super:wrong", "Authorization: super -", DIGEST)) {
            assertThat(HttpCalls.get(port, "/commands/sessions", other).status())
                    .as(other)
                    .isEqualTo(401);
            assertThat(HttpCalls.post(port, "/commands/stat_reset", other).status())
                    .as(other)
                    .isEqualTo(401);
        }
        assertThat(HttpCalls.get(port, "/commands/sessions", SUPER, REMOTE).status())
                .isEqualTo(401);
        try (RawClient client = RawClient.session(server.clientPort())) {
            client.call(new Auth.Request(0, "digest", "super:secret".getBytes(StandardCharsets.US_ASCII)));
            assertThat(client.call(new Exists.Request("/", false)).header().err())
                    .isEqualTo(ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH.code());
        }
    }

    @Test
    void pathsThatAClientHasMadeHugeAreNotListed() throws IOException {
        try (RawClient client = RawClient.session(server.clientPort())) {
            for (int i = 0; i < 9; i++) {
                String path = "/" + i + "x".repeat(1_000_000);
                client.call(new Create.Request(path, null, Acl.OPEN, CreateMode.EPHEMERAL_SEQUENTIAL.flag()));
                client.call(new Exists.Request(path, true));
            }
            for (String command : List.of("dump", "sessions", "locks", "watches", "watches_by_path", "znode?path=/")) {
                assertThat(HttpCalls.call(port, "GET", "/commands/" + command).status())
                        .as(command)
                        .isEqualTo(503);
            }
        }
    }

    /** Sends a command as a local proxy would on behalf of another machine. */
    private HttpCalls.Reply fromElsewhere(AdminCommand<?> command, String identity) throws IOException {
        String method = command.access().isCritical() ? "POST" : "GET";
        return HttpCalls.call(port, method, "/commands/" + command.name(), identity, REMOTE, "Content-Length: 0");
    }

    @Test
    void aRequestThroughALocalProxyIsRemote() throws IOException {
        assertThat(HttpCalls.get(port, "/commands/sessions").status()).isEqualTo(200);
        for (String header :
                List.of("X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP", "Forwarded", "Via")) {
            assertThat(HttpCalls.get(port, "/commands/sessions", header + ": 127.0.0.1")
                            .status())
                    .as(header)
                    .isEqualTo(401);
        }
    }

    @Test
    void noUserLogsInWithDigestIfTheSchemeIsOff(@TempDir Path other) throws IOException {
        ServerOptions options = TestServers.options(other)
                .with(AdminOptions.ENABLED, true)
                .with(AdminOptions.PORT, 0)
                .with(OptionTable.SUPER_DIGEST, "super:lK75jTNcA+U9vtVEw5vB51mj/w4=");
        for (boolean on : new boolean[] {true, false}) {
            try (BatonServer guarded = BatonServer.start(options.with(OptionTable.DIGEST_ENABLED, on));
                    RawClient client = RawClient.awaitSession(guarded.clientPort())) {
                byte[] password = "super:secret".getBytes(StandardCharsets.US_ASCII);
                assertThat(client.call(new Auth.Request(0, "digest", password))
                                .header()
                                .err())
                        .isEqualTo(on ? 0 : ErrorCode.AUTH_FAILED.code());
                assertThat(HttpCalls.post(
                                        guarded.adminPort(),
                                        "/commands/stat_reset",
                                        "Authorization: digest super:secret")
                                .status())
                        .isEqualTo(on ? 200 : 401);
            }
        }
    }

    /**
     * No command that changes state may accept GET, since a link or an image in any web page can trigger a GET request.
     */
    @Test
    void noCommandThatChangesSomethingAcceptsGet() throws IOException {
        for (AdminCommand<?> command : CommandTable.all()) {
            if (command.access() == Access.CHANGE || command.access() == Access.IMPORT) {
                assertThat(HttpCalls.get(port, "/commands/" + command.name(), DIGEST)
                                .status())
                        .as(command.name())
                        .isEqualTo(405);
            }
        }
    }

    @Test
    void aHeaderDoesNotReplaceTheAddressOfTheClient() throws IOException {
        protectRoot(new Acl(31, new AclId("ip", "10.1.2.3")), new Acl(1, new AclId("world", "anyone")));
        String forged = "X-Forwarded-For: 10.1.2.3";
        assertThat(HttpCalls.post(port, "/commands/stat_reset", DIGEST, forged).status())
                .isEqualTo(403);
        assertThat(HttpCalls.get(port, "/commands/dump", "Host: attacker.example", "X-Forwarded-For: 127.0.0.1")
                        .status())
                .isEqualTo(403);
    }

    @Test
    void anAdministratorWithoutAllRightsCannotReadOrReplaceAllData() throws IOException {
        protectRoot(new Acl(16, new AclId("world", "anyone")));
        assertThat(HttpCalls.post(port, "/commands/stat_reset", DIGEST).status())
                .isEqualTo(200);
        assertThat(HttpCalls.get(port, "/commands/snapshot", DIGEST).status()).isEqualTo(403);
        assertThat(HttpCalls.post(port, "/commands/restore", DIGEST, "Content-Length: 0")
                        .status())
                .isEqualTo(403);
    }

    @Test
    void aBrowserRunsNothingFromAnAnswer() throws IOException {
        for (String path : List.of("/commands", "/commands/ruok", "/metrics", "/health/live", "/nothing")) {
            assertThat(HttpCalls.get(port, path).headers())
                    .as(path)
                    .containsIgnoringCase("content-security-policy: default-src 'none'")
                    .containsIgnoringCase("x-content-type-options: nosniff");
        }
    }

    @Test
    void metricsContainNoPathsAndNoSessions() throws IOException {
        try (RawClient client = new RawClient(server.clientPort())) {
            long session = client.handshake(0, new byte[16], 30_000).sessionId();
            client.call(new Create.Request("/planted-path", new byte[1], Acl.OPEN, 1));
            String metrics = HttpCalls.get(port, "/metrics").body();
            assertThat(metrics)
                    .contains("\nephemerals_count 1.0\n")
                    .doesNotContain("planted-path", Long.toString(session), Long.toHexString(session));
            Set<String> labels = new TreeSet<>();
            Pattern.compile("[{,](\\w+)=\"")
                    .matcher(metrics)
                    .results()
                    .map((MatchResult label) -> label.group(1))
                    .forEach(labels::add);
            assertThat(labels)
                    .isSubsetOf(
                            "area",
                            "condition",
                            "dir",
                            "gc",
                            "limit",
                            "of",
                            "pool",
                            "quantile",
                            "stage",
                            "state",
                            "version",
                            "member");
        }
    }
}
