package dev.baton.integration.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.security.auth.module.Krb5LoginModule;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.SaslOptions;
import dev.baton.integration.harness.KeyDistributionCenter;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.URIParameter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.security.auth.Subject;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginException;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests Kerberos authentication of both clients against both servers. The key distribution center runs in this process.
 */
@Timeout(180)
@ResourceLock(KeyDistributionCenter.JVM_CONFIGURATION)
@ExtendWith(ServerLogs.class)
@ParameterizedClass(name = "{0}")
@MethodSource("setups")
@Tag("extended")
class KerberosIT {
    private static final String REALM = KeyDistributionCenter.REALM;

    /**
     * The name of the JAAS section. It is not the default name, which Apache's clients in other suites would pick up.
     */
    private static final String LOGIN = "KerberosIT";

    private static final String SERVER = "zookeeper/localhost@" + REALM;

    @TempDir
    static Path dir;

    private static KeyDistributionCenter kdc;
    private static Path krb5;
    private static Path keyTab;
    private static ServerUnderTest running;

    /** @param shortNames whether the server removes host and realm from the user */
    record Setup(ServerProduct kind, boolean shortNames) {}

    @Parameter
    Setup setup;

    /** Every build runs one setup per server; {@code -Dbaton.full=true} adds the others. */
    static Stream<Setup> setups() {
        return ServerProduct.tested().stream()
                .flatMap(kind -> Stream.of(new Setup(kind, false), new Setup(kind, true)))
                .filter(setup -> Boolean.getBoolean("baton.full")
                        || setup.shortNames() == (setup.kind() == ServerProduct.BATON));
    }

    @BeforeAll
    static void startKeyDistributionCenter() throws KrbException, LoginException {
        kdc = KeyDistributionCenter.start(dir);
        keyTab = kdc.createKeys("all.keytab", SERVER, "alice@" + REALM, "worker/node1@" + REALM);
        krb5 = kdc.configuration(Duration.ofHours(8));
        System.setProperty(KeyDistributionCenter.JVM_CONFIGURATION, krb5.toString());
        // The JDK caches the Kerberos configuration, and an earlier suite in this JVM may have loaded another one, so
        // force a refresh.
        Krb5LoginModule login = new Krb5LoginModule();
        Map<String, String> options = Map.of(
                "refreshKrb5Config", "true", "useKeyTab", "true", "keyTab", keyTab.toString(), "principal", SERVER);
        login.initialize(new Subject(), null, Map.of(), options);
        assertThat(login.login()).isTrue();
    }

    @AfterAll
    static void stopKeyDistributionCenter() throws KrbException {
        kdc.close();
    }

    @BeforeParameterizedClassInvocation
    static void start(Setup setup) throws IOException {
        Path jaas =
                Files.writeString(dir.resolve("server.conf"), KeyDistributionCenter.section("Server", keyTab, SERVER));
        ServerSettings settings = ServerSettings.forSuites()
                .withConfig("authProvider.1", "org.apache.zookeeper.server.auth.SASLAuthenticationProvider")
                .withConfig("kerberos.removeHostFromPrincipal", String.valueOf(setup.shortNames()))
                .withConfig("kerberos.removeRealmFromPrincipal", String.valueOf(setup.shortNames()))
                .withProperty("java.security.auth.login.config", jaas.toString())
                .withProperty("java.security.krb5.conf", krb5.toString());
        running = setup.kind().server(settings).start();
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        running.close();
    }

    @ParameterizedTest
    @CsvSource({"baton, alice", "apache, alice", "baton, worker/node1", "apache, worker/node1"})
    void aClientHasTheUserOfItsPrincipal(String client, String name) throws Exception {
        String principal = name + "@" + REALM;
        String user = setup.shortNames() ? name.split("/")[0] : principal;
        assertThat(
                        client.equals("baton")
                                ? batonUsers(SaslOptions.kerberos(principal, keyTab))
                                : apacheUsers(principal))
                .contains("sasl:" + user);
    }

    @Test
    void aClientReconnectsWhileTheKdcIsDown() throws InterruptedException {
        SaslOptions login = SaslOptions.kerberos("alice@" + REALM, keyTab);
        List<String> users = batonUsers(login);
        kdc.link().refuse();
        try {
            assertThat(batonUsers(login)).isEqualTo(users);
        } finally {
            kdc.link().heal();
        }
    }

    private static List<String> batonUsers(SaslOptions login) throws InterruptedException {
        ClientOptions options = ClientOptions.of("localhost:" + running.port()).withSasl(login);
        try (BatonClient client = BatonClient.connect(options)) {
            return client.whoAmI().stream()
                    .map(id -> id.authScheme() + ":" + id.user())
                    .toList();
        }
    }

    private static List<String> apacheUsers(String principal) throws Exception {
        Path jaas =
                Files.writeString(dir.resolve("client.conf"), KeyDistributionCenter.section(LOGIN, keyTab, principal));
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("zookeeper.server.principal", SERVER);
        config.setProperty("zookeeper.sasl.clientconfig", LOGIN);
        Configuration.setConfiguration(Configuration.getInstance("JavaLoginConfig", new URIParameter(jaas.toUri())));
        try (ZooKeeper client = new ZooKeeper("localhost:" + running.port(), 30_000, event -> {}, config)) {
            return client.whoAmI().stream()
                    .map(id -> id.getAuthScheme() + ":" + id.getUser())
                    .toList();
        } finally {
            Configuration.setConfiguration(null);
        }
    }
}
