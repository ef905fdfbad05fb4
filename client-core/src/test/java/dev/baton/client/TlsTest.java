package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the client's TLS support against a JDK TLS server, with certificates that the test generates. */
@Timeout(120)
class TlsTest {
    private static TestCertificates server;
    private static TestCertificates ownKey;

    @TempDir
    Path dir;

    @BeforeAll
    static void makeCertificates() {
        server = TestCertificates.selfSigned("server", "localhost", "127.0.0.1");
        ownKey = TestCertificates.selfSigned("client");
    }

    private static FakeServer serving(TestCertificates shown, X509Certificate... demanded) {
        return serving(FakeServer::wellBehaved, shown, demanded);
    }

    private static FakeServer serving(FakeServer.Script script, TestCertificates shown, X509Certificate... demanded) {
        SSLContext context = shown.serverContext(demanded);
        return new FakeServer(script, new javax.net.ServerSocketFactory() {
            @Override
            public java.net.ServerSocket createServerSocket(int port) {
                throw new UnsupportedOperationException();
            }

            @Override
            public java.net.ServerSocket createServerSocket(int port, int backlog) {
                throw new UnsupportedOperationException();
            }

            @Override
            public java.net.ServerSocket createServerSocket(int port, int backlog, java.net.InetAddress address)
                    throws IOException {
                SSLServerSocket socket =
                        (SSLServerSocket) context.getServerSocketFactory().createServerSocket(port, backlog, address);
                socket.setNeedClientAuth(demanded.length > 0);
                return socket;
            }
        });
    }

    private static ClientOptions options(String servers, TlsOptions ssl) {
        return ClientOptions.of(servers)
                .withShuffledServers(false)
                .withBackoff(Duration.ofMillis(10), Duration.ofMillis(50))
                .withTls(ssl);
    }

    private static void reads(ClientOptions options) throws InterruptedException {
        try (BatonClient client = BatonClient.connect(options)) {
            assertThat(client.getData("/x").data()).containsExactly(1, 2, 3);
        }
    }

    private static void isRefused(ClientOptions options, String why) {
        try (BatonClient client = BatonClient.connect(options)) {
            await("an attempt to connect")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> client.diagnostics().toString().contains(why));
            assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(50)).getData("/x"))
                    .isInstanceOf(DeadlineExceededException.class)
                    .hasMessageContaining("never sent")
                    .hasMessageContaining(why);
        }
    }

    private TlsOptions trusting(TestCertificates trusted) {
        return TlsOptions.DEFAULT.withTrust(trusted.writePem(dir.resolve("trust.pem")));
    }

    @Test
    void connectsByAddressAndByName() throws InterruptedException {
        try (FakeServer fake = serving(server)) {
            reads(options(fake.address(), trusting(server)));
            reads(options("localhost:" + fake.port(), trusting(server)));
        }
    }

    @Test
    void aServerThatClosesTheConnectionIsNamedAsTheCause() {
        FakeServer.Script closing = connection -> {
            connection.socket.shutdownOutput();
            connection.silence();
        };
        try (FakeServer plaintext = new FakeServer(closing)) {
            isRefused(options(plaintext.address(), trusting(server)), "TLS: connection closed by the server");
        }
    }

    @Test
    void readsKeyStoresOfBothKinds() throws InterruptedException {
        Path pkcs12 = server.writeStore(dir.resolve("trust.p12"), "PKCS12", "secret");
        Path jks = ownKey.writeStore(dir.resolve("own.jks"), "JKS", "secret");
        try (FakeServer fake = serving(server, ownKey.certificate())) {
            reads(options(
                    fake.address(),
                    TlsOptions.DEFAULT
                            .withTrust(pkcs12, "secret".toCharArray())
                            .withKeyStore(jks, "secret".toCharArray())));
        }
    }

    @Test
    void showsItsOwnCertificateFromPem() throws InterruptedException {
        List<String> seen = new CopyOnWriteArrayList<>();
        FakeServer.Script looking = connection -> {
            SSLSession session = ((SSLSocket) connection.socket).getSession();
            seen.add(session.getPeerPrincipal().getName());
            FakeServer.wellBehaved(connection);
        };
        TlsOptions own = trusting(server)
                .withKey(ownKey.writePem(dir.resolve("own.pem")), ownKey.writeKeyPem(dir.resolve("own.key")), null);
        try (FakeServer fake = serving(looking, server, ownKey.certificate())) {
            reads(options(fake.address(), own));
            assertThat(seen).containsOnly("CN=client");
        }
    }

    @Test
    void takesContextsFromASupplier() throws InterruptedException {
        AtomicInteger asked = new AtomicInteger();
        SSLContext context = TestCertificates.selfSigned("any").serverContext(server.certificate());
        try (FakeServer fake = serving(server)) {
            reads(options(fake.address(), TlsOptions.of(() -> {
                asked.incrementAndGet();
                return context;
            })));
            assertThat(asked).hasPositiveValue();
        }
    }

    @Test
    void rejectsACertificateWithoutATrustedIssuer() {
        try (FakeServer fake = serving(server)) {
            isRefused(options(fake.address(), trusting(ownKey)), "TLS: ");
        }
    }

    @Test
    void refusesACertificateForAnotherHost() throws InterruptedException {
        TestCertificates other = TestCertificates.selfSigned("127.0.0.1", "zk9.example.com");
        try (FakeServer fake = serving(other)) {
            isRefused(
                    options(fake.address(), trusting(other)),
                    "No subject alternative names matching IP address 127.0.0.1 found");
            reads(options(fake.address(), trusting(other).withHostNameVerified(false)));
        }
    }

    @Test
    void theCommonNameCountsOnlyWithoutAlternativeNames() throws InterruptedException {
        TestCertificates bare = TestCertificates.selfSigned("localhost");
        try (FakeServer fake = serving(bare)) {
            reads(options("localhost:" + fake.port(), trusting(bare)));
        }
        TestCertificates other = TestCertificates.selfSigned("localhost", "zk9.example.com");
        try (FakeServer fake = serving(other)) {
            isRefused(options("localhost:" + fake.port(), trusting(other)), "matching localhost found");
        }
    }

    @Test
    void aServerThatSpeaksNoTlsAndOneThatSaysNothingAreLeft() throws InterruptedException {
        try (FakeServer plain = new FakeServer(connection -> connection.sendRaw(new byte[] {'n', 'o', '\n', 0, 0}));
                FakeServer silent = new FakeServer(FakeServer.Connection::silence);
                FakeServer good = serving(server)) {
            reads(options(plain.address() + "," + silent.address() + "," + good.address(), trusting(server)));
        }
    }

    @Test
    void unreadableFilesAreNamed() throws IOException {
        Path nothing = dir.resolve("nothing.pem");
        isRefused(options("127.0.0.1:1", TlsOptions.DEFAULT.withTrust(nothing)), "nothing.pem");
        Path empty = Files.writeString(dir.resolve("empty.pem"), "no certificate");
        isRefused(options("127.0.0.1:1", TlsOptions.DEFAULT.withTrust(empty)), "empty.pem contains no certificate");
    }

    @Test
    void replacedFilesAreUsedFromTheNextConnectionOnAndBrokenOnesAreNot() throws IOException, InterruptedException {
        TestCertificates renewed = TestCertificates.selfSigned("renewed", "127.0.0.1");
        Path trust = server.writePem(dir.resolve("trust.pem"));
        try (FakeServer before = serving(server);
                FakeServer after = serving(renewed);
                BatonClient client =
                        BatonClient.connect(options(before.address(), TlsOptions.DEFAULT.withTrust(trust)))) {
            assertThat(client.getData("/x").data()).hasSize(3);

            Files.writeString(trust, "half a file");
            Files.setLastModifiedTime(trust, FileTime.fromMillis(1_000));
            client.updateServers(before.address() + "," + "127.0.0.1:1");
            client.updateServers(before.address());
            assertThat(client.getData("/x").data()).hasSize(3);

            renewed.writePem(trust);
            Files.setLastModifiedTime(trust, FileTime.fromMillis(2_000));
            client.updateServers(after.address());
            await().atMost(Duration.ofSeconds(30)).until(() -> after.accepted.get() > 0);
            await().atMost(Duration.ofSeconds(30)).until(() -> client.state() == ConnectionState.CONNECTED);
            assertThat(client.getData("/x").data()).hasSize(3);
            await().atMost(Duration.ofSeconds(30)).until(() -> after.openConnections() == 1);
        }
    }
}
