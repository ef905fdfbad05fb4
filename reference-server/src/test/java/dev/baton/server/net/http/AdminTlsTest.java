package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.server.BatonServer;
import dev.baton.server.CapturedLog;
import dev.baton.server.RawClient;
import dev.baton.server.TestServers;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.PeerOptions;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.SetAcl;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS on the admin port, configured with Apache ZooKeeper's options. */
@Timeout(120)
class AdminTlsTest {
    private static final String KEY = "member.pem";
    private static final int READ_MILLIS_MAX = 30_000;

    @TempDir
    private Path dir;

    private static File file(String name) {
        return Path.of("src/test/resources/tls", name).toFile();
    }

    private ServerOptions options() {
        return TestServers.options(dir)
                .with(AdminOptions.ENABLED, true)
                .with(AdminOptions.PORT, 0)
                .with("ssl.quorum.keyStore.location", file(KEY).toString())
                .with("ssl.quorum.trustStore.location", file("trusted.pem").toString());
    }

    /**
     * Sends a request over TLS and returns the status of the answer.
     *
     * @param key file with the client's certificate, or null for none
     */
    private static int status(BatonServer server, String request, @Nullable String key, String... headers)
            throws IOException {
        SslContextBuilder tls =
                SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(file("trusted.pem"));
        if (key != null) {
            tls.keyManager(file(key), file(key));
        }
        try (Socket socket = ((JdkSslContext) tls.build())
                .context()
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), server.adminPort())) {
            socket.setSoTimeout(READ_MILLIS_MAX);
            String text = request + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n" + String.join("", headers)
                    + "\r\n";
            socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return answer.isEmpty() ? 0 : Integer.parseInt(answer.split(" ")[1]);
        }
    }

    @Test
    void forceHttpsAdmitsOnlyTls() throws IOException {
        try (BatonServer server = BatonServer.start(options().with(AdminOptions.FORCE_HTTPS, true))) {
            assertThat(status(server, "GET /commands/ruok", null)).isEqualTo(200);
            assertThat(HttpCalls.get(server.adminPort(), "/commands/ruok").status())
                    .isZero();
        }
    }

    @Test
    void aRemoteOperatorNeedsACertificateIfClientsDo() throws IOException {
        ServerOptions mutual = options()
                .with(AdminOptions.FORCE_HTTPS, true)
                .with(SecurityOptions.SECURE_CLIENT_PORT, 0)
                .with(SecurityOptions.SECURE_CLIENT_PORT_ADDRESS, "127.0.0.1")
                .with("ssl.keyStore.location", file(KEY).toString())
                .with("ssl.trustStore.location", file("trusted.pem").toString());
        try (BatonServer server = BatonServer.start(mutual)) {
            assertThat(status(server, "GET /commands/znode?path=/", KEY, "Via: proxy\r\n"))
                    .isEqualTo(200);
            assertThat(status(server, "GET /commands/znode?path=/", null, "Via: proxy\r\n"))
                    .isEqualTo(401);
        }
    }

    @Test
    void theLogNamesARefusedCertificate() {
        ServerOptions revoking = options()
                .with(AdminOptions.FORCE_HTTPS, true)
                .with("ssl.quorum.trustStore.location", file("authority.pem").toString())
                .with(PeerOptions.TLS.crl, true);
        try (CapturedLog log = CapturedLog.of(AdminTlsPort.class);
                BatonServer server = BatonServer.start(revoking)) {
            assertThatThrownBy(() -> status(server, "GET /metrics", "revoked.pem"))
                    .isInstanceOf(IOException.class);
            await().untilAsserted(() -> assertThat(log.messages()).anyMatch(line -> line.contains("CN=revoked")));
        }
    }

    @Test
    void portUnificationAdmitsBoth() throws IOException {
        try (BatonServer server = BatonServer.start(options().with(AdminOptions.PORT_UNIFICATION, true))) {
            assertThat(status(server, "GET /health/ready", null)).isEqualTo(200);
            assertThat(HttpCalls.get(server.adminPort(), "/health/ready").status())
                    .isEqualTo(200);
        }
    }

    @Test
    void theServerTrustStoreDecidesWhichOperatorsAreTrusted() throws IOException {
        ServerOptions separate = options()
                .with(AdminOptions.FORCE_HTTPS, true)
                .with(AdminOptions.NEED_CLIENT_AUTH, true)
                .with("ssl.quorum.server.trustStore.location", "src/test/resources/tls/client-authority.pem");
        try (BatonServer server = BatonServer.start(separate)) {
            assertThat(status(server, "GET /metrics", "client-only.pem")).isEqualTo(200);
            assertThatThrownBy(() -> status(server, "GET /metrics", KEY)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void needClientAuthRefusesOperatorsWithoutATrustedCertificate() throws IOException {
        ServerOptions strict = options().with(AdminOptions.FORCE_HTTPS, true).with(AdminOptions.NEED_CLIENT_AUTH, true);
        try (BatonServer server = BatonServer.start(strict)) {
            assertThat(status(server, "GET /metrics", KEY)).isEqualTo(200);
            assertThatThrownBy(() -> status(server, "GET /metrics", null)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> status(server, "GET /metrics", "stranger.pem"))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void aCertificateProvesTheRightsOfAnOperator() throws IOException {
        try (BatonServer server = BatonServer.start(options().with(AdminOptions.FORCE_HTTPS, true))) {
            try (RawClient client = RawClient.session(server.clientPort())) {
                List<Acl> acl =
                        List.of(new Acl(31, new AclId("x509", "CN=member")), new Acl(1, new AclId("world", "anyone")));
                assertThat(client.call(new SetAcl.Request("/", acl, -1))
                                .header()
                                .err())
                        .isZero();
            }
            assertThat(status(server, "POST /commands/stat_reset", KEY)).isEqualTo(200);
            assertThat(status(server, "POST /commands/stat_reset", "other.pem")).isEqualTo(403);
            assertThat(status(server, "POST /commands/stat_reset", null)).isEqualTo(401);
        }
    }

    @Test
    void aCertificateOpensTheZnodesOfItsOwner() throws IOException {
        try (BatonServer server = BatonServer.start(options().with(AdminOptions.FORCE_HTTPS, true))) {
            try (RawClient client = RawClient.session(server.clientPort())) {
                List<Acl> acl = List.of(new Acl(31, new AclId("x509", "CN=member")));
                RawClient.Reply created = client.call(new Create.Request("/private", new byte[1], acl, 0));
                assertThat(created.header().err()).isZero();
            }
            assertThat(status(server, "GET /commands/znode?path=/private", KEY)).isEqualTo(200);
            assertThat(status(server, "GET /commands/znode?path=/private", "other.pem"))
                    .isEqualTo(403);
        }
    }

    @Test
    void missingOptionsStopTheStart() {
        ServerOptions forced = options().with(AdminOptions.FORCE_HTTPS, true);
        assertThatThrownBy(() -> BatonServer.start(forced.with("ssl.quorum.keyStore.location", "")))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessageContaining("ssl.quorum.keyStore.location");
    }
}
