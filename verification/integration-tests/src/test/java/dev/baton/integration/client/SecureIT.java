package dev.baton.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.ConnectionDiagnostics;
import dev.baton.client.CreateOptions;
import dev.baton.client.SaslOptions;
import dev.baton.client.TlsOptions;
import dev.baton.client.error.AuthFailedException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoAuthException;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.ClientInfo;
import dev.baton.data.CreateMode;
import dev.baton.data.Perms;
import dev.baton.integration.harness.KeyStores;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests TLS, x509 and SASL on both kinds of server. With {@code -Dbaton.full=true} it also tests ensembles of
 * three members.
 *
 * <p>{@link InsecureServerIT} tests servers without TLS and SASL. {@link TlsPortIT} tests the features that only
 * Baton's server has.
 */
@Timeout(180)
@ExtendWith(ServerLogs.class)
@ParameterizedClass(name = "{0}")
@MethodSource("setups")
@Tag("extended")
class SecureIT {
    private static final char[] PASSWORD = KeyStores.PASSWORD.toCharArray();

    @TempDir
    static Path dir;

    private static final List<Integer> SECURE_PORTS = new ArrayList<>();
    private static AutoCloseable running;
    private static String servers;
    private static Path serverStore;
    private static Path ownStore;
    private static Path clientTrust;
    private static Path trustPem;
    private static Path jaas;

    /** The server product and the number of members. */
    record Setup(ServerProduct kind, int members) {
        Part part() {
            return Part.of(kind);
        }
    }

    @Parameter
    Setup setup;

    static Stream<Setup> setups() {
        Stream<Integer> sizes = Boolean.getBoolean("baton.full") ? Stream.of(1, 3) : Stream.of(1);
        return sizes.flatMap(size -> ServerProduct.tested().stream().map(kind -> new Setup(kind, size)));
    }

    @BeforeAll
    static void makeFiles() throws IOException {
        serverStore = KeyStores.selfSigned(dir.resolve("server.p12"), "server", "dns:localhost,ip:127.0.0.1");
        ownStore = KeyStores.selfSigned(dir.resolve("client.p12"), "client", "");
        trustPem = KeyStores.certificatePem(dir.resolve("server.pem"), serverStore);
        clientTrust = KeyStores.trusting(dir.resolve("trust.p12"), ownStore);
        jaas = Files.writeString(
                dir.resolve("jaas.conf"),
                "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_bob=\"bobsecret\"; };\n");
    }

    @BeforeParameterizedClassInvocation
    static void start(Setup setup) {
        SECURE_PORTS.clear();
        if (setup.members() == 1) {
            ServerUnderTest server =
                    setup.kind().server(secure(ServerSettings.forSuites())).start();
            running = server;
            servers = server.connectString();
        } else {
            EnsembleUnderTest ensemble = EnsembleUnderTest.of(
                            Collections.nCopies(setup.members(), setup.part()), SecureIT::secure)
                    .start();
            running = ensemble;
            servers = ensemble.connectString();
        }
    }

    /** Adds a TLS port to the settings of each server. */
    private static ServerSettings secure(ServerSettings settings) {
        int port = Ports.free();
        SECURE_PORTS.add(port);
        return settings.withConfig("secureClientPort", String.valueOf(port))
                .withConfig("serverCnxnFactory", "org.apache.zookeeper.server.NettyServerCnxnFactory")
                .withConfig("ssl.keyStore.location", serverStore.toString())
                .withConfig("ssl.keyStore.password", KeyStores.PASSWORD)
                .withConfig("ssl.trustStore.location", clientTrust.toString())
                .withConfig("ssl.trustStore.password", KeyStores.PASSWORD)
                .withConfig("authProvider.1", "org.apache.zookeeper.server.auth.SASLAuthenticationProvider")
                // Otherwise Apache ZooKeeper refuses DIGEST-MD5.
                .withProperty("zookeeper.fips-mode", "false")
                .withProperty("java.security.auth.login.config", jaas.toString());
    }

    @AfterParameterizedClassInvocation
    static void stop() throws Exception {
        running.close();
    }

    private static ClientOptions secure(String host, TlsOptions ssl) {
        String connect = SECURE_PORTS.stream().map(port -> host + ":" + port).collect(Collectors.joining(","));
        return ClientOptions.of(connect).withTls(ssl);
    }

    private static TlsOptions fromStores() {
        return TlsOptions.DEFAULT.withTrust(trustPem).withKeyStore(ownStore, PASSWORD);
    }

    @Test
    void tlsByKeyStoreWithX509() throws InterruptedException {
        try (BatonClient client = BatonClient.connect(secure("127.0.0.1", fromStores()))) {
            assertThat(client.whoAmI()).contains(new ClientInfo("x509", "CN=client"));
            List<Acl> mine = List.of(new Acl(Perms.ALL, new AclId("x509", "CN=client")));
            client.create("/x509", new byte[] {1}, CreateOptions.DEFAULT.withAcl(mine));
            assertThat(client.getData("/x509").data()).containsExactly(1);
        }
        try (BatonClient plain = BatonClient.connect(servers)) {
            plain.sync("/");
            assertThatThrownBy(() -> plain.getData("/x509")).isInstanceOf(NoAuthException.class);
        }
    }

    @Test
    void tlsByPemAndByName() throws InterruptedException {
        TlsOptions pem = TlsOptions.DEFAULT
                .withTrust(trustPem)
                .withKey(
                        KeyStores.certificatePem(dir.resolve("client.pem"), ownStore),
                        KeyStores.keyPem(dir.resolve("client.key"), ownStore),
                        null)
                .withProtocols(List.of("TLSv1.3"));
        try (BatonClient client = BatonClient.connect(secure("localhost", pem))) {
            byte[] large = new byte[900_000];
            client.create("/large", large, CreateOptions.of(CreateMode.EPHEMERAL));
            assertThat(client.getData("/large").data()).isEqualTo(large);
        }
    }

    @Test
    void aServerThatDemandsACertificateGetsNoneAndTheCauseIsTold() {
        TlsOptions bare = TlsOptions.DEFAULT.withTrust(trustPem);
        try (BatonClient client = BatonClient.connect(secure("127.0.0.1", bare))) {
            await("a failure")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> client.diagnostics().timeline().stream()
                            .map(ConnectionDiagnostics.Entry::event)
                            .anyMatch(what -> what.startsWith("connection attempt failed: ")));
            assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(100)).getData("/"))
                    .isInstanceOf(BatonException.class)
                    .hasMessageContaining("last failure")
                    .hasMessageNotContaining("no server has been reached yet");
        }
    }

    @Test
    void saslDigestMd5ComesBeforeEverythingElseAndAgainAfterAMove() throws InterruptedException {
        ClientOptions sasl = ClientOptions.of(servers).withSasl(SaslOptions.digestMd5("bob", "bobsecret"));
        List<Acl> bobs = List.of(new Acl(Perms.ALL, new AclId("sasl", "bob")));
        try (BatonClient client = BatonClient.connect(sasl)) {
            client.create("/bobs", new byte[] {7}, CreateOptions.DEFAULT.withAcl(bobs));
            client.updateServers(servers.replace("127.0.0.1", "localhost"));
            assertThat(client.getData("/bobs").data()).containsExactly(7);
            assertThat(client.whoAmI()).contains(new ClientInfo("sasl", "bob"));
        }
        try (BatonClient plain = BatonClient.connect(servers)) {
            plain.sync("/");
            assertThatThrownBy(() -> plain.getData("/bobs")).isInstanceOf(NoAuthException.class);
            plain.addAuth(AuthInfo.digest("super", "secret"));
            assertThat(plain.getData("/bobs").data()).containsExactly(7);
        }
    }

    @Test
    void wrongSaslPasswordEndsTheClientWithACause() {
        ClientOptions wrong = ClientOptions.of(servers).withSasl(SaslOptions.digestMd5("bob", "not his"));
        try (BatonClient client = BatonClient.connect(wrong)) {
            assertThatThrownBy(() -> client.getData("/"))
                    .isInstanceOf(AuthFailedException.class)
                    .hasMessageContaining("sasl");
        }
    }
}
