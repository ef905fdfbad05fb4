package dev.baton.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.BatonServer;
import dev.baton.server.options.AuthOptions;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the effect of each setting for TLS and SASL: an option, an error with the allowed values, or a warning. */
class SecurityConfigTest {
    private static final String SASL = "org.apache.zookeeper.server.auth.SASLAuthenticationProvider";

    @TempDir
    Path dir;

    private final Properties system = new Properties();

    private LoadedConfig load(String... lines) throws IOException {
        List<String> all = new ArrayList<>(List.of(lines));
        all.add("dataDir=" + dir.resolve("data"));
        return ConfigLoader.load(Files.write(dir.resolve("zoo.cfg"), all), system, true);
    }

    private void assertRefused(String message, String... lines) {
        assertThatThrownBy(() -> load(lines))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessage(message);
    }

    /** Checks for an error that the server reports only after it has read the files. */
    private void assertNotStarted(String message, String... lines) throws IOException {
        ServerOptions options = load(lines).options().withClientPort(0).with(OptionTable.PRE_ALLOC_SIZE, 64);
        assertThatThrownBy(() -> BatonServer.start(options))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessageContaining(message);
    }

    @Test
    void readsAFileOfZooKeeperWithTlsAndSasl() throws IOException {
        LoadedConfig loaded = load(
                "secureClientPort=2281",
                "secureClientPortAddress=127.0.0.1",
                "ssl.keyStore.location=/keys/server.jks",
                "ssl.keyStore.passwordPath=/keys/password",
                "ssl.trustStore.location=/keys/trust.pem",
                "ssl.clientAuth=WANT",
                "ssl.enabledProtocols=TLSv1.3,TLSv1.2",
                "ssl.ciphersuites=TLS_AES_128_GCM_SHA256",
                "authProvider.1=" + SASL,
                "authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider",
                "ssl.authProvider=x509",
                "java.security.auth.login.config=/conf/jaas.conf");
        ServerOptions options = loaded.options();
        assertThat(options.get(SecurityOptions.SECURE_CLIENT_PORT)).isEqualTo(2281);
        assertThat(options.get(SecurityOptions.TLS.clientAuth)).isEqualTo("want");
        assertThat(options.get(SecurityOptions.TLS.enabledProtocols)).containsExactly("TLSv1.3", "TLSv1.2");
        assertThat(options.get(SecurityOptions.AUTH_PROVIDERS)).hasSize(2).contains(SASL);
        assertThat(options.hasPlainPort()).isFalse();
        assertThat(loaded.warnings()).containsExactly("Option ssl.authProvider: has no effect on this server.");
        assertThat(load(
                                "clientPort=2181",
                                "secureClientPort=2281",
                                "ssl.keyStore.location=/k.p12",
                                "ssl.clientAuth=none")
                        .options()
                        .hasPlainPort())
                .isTrue();
    }

    @Test
    void systemPropertiesHaveThePrefix() throws IOException {
        system.setProperty("zookeeper.ssl.keyStore.location", "/keys/server.p12");
        system.setProperty("zookeeper.ssl.clientAuth", "none");
        system.setProperty("zookeeper.client.portUnification", "true");
        system.setProperty("zookeeper.authProvider.sasl", SASL);
        system.setProperty("java.security.auth.login.config", "/conf/jaas.conf");
        LoadedConfig loaded = load("clientPort=2181");
        assertThat(loaded.options().get(SecurityOptions.PORT_UNIFICATION)).isTrue();
        assertThat(loaded.options().get(SecurityOptions.AUTH_PROVIDERS)).containsExactly(SASL);
        assertThat(loaded.options().get(SecurityOptions.JAAS_CONFIG)).isEqualTo("/conf/jaas.conf");
        assertThat(loaded.warnings()).isEmpty();
    }

    @Test
    void aClientPrefersItsOwnKeyStore() {
        system.setProperty("zookeeper.ssl.keyStore.location", "/keys/server.p12");
        system.setProperty("zookeeper.ssl.keyStore.password", "of the server");
        assertThat(ConfigLoader.loadForClient(system).options().get(SecurityOptions.TLS.keyStore.location()))
                .isEqualTo("/keys/server.p12");

        system.setProperty("zookeeper.ssl.client.keyStore.location", "/keys/client.pem");
        ServerOptions client = ConfigLoader.loadForClient(system).options();

        assertThat(client.get(SecurityOptions.TLS.keyStore.location())).isEqualTo("/keys/client.pem");
        assertThat(client.get(SecurityOptions.TLS.keyStore.password())).isEmpty();
    }

    @Test
    void superUsersCanHaveSeveralKeys() throws IOException {
        assertThat(load("superUser=a@R", "superUser.2=b@R").options().get(AuthOptions.SUPER_USERS))
                .containsExactly("a@R", "b@R");
    }

    @Test
    void passwordsAreNotPrinted() throws IOException {
        String printed = load(
                        "secureClientPort=2281",
                        "ssl.keyStore.location=/k.p12",
                        "ssl.keyStore.password=hidden",
                        "ssl.clientAuth=none")
                .options()
                .format();
        assertThat(printed)
                .contains("secureClientPort=2281\n", "ssl.keyStore.password=********\n")
                .doesNotContain("hidden", "\nclientPort=");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "secureClientPort=70000|an integer from -1 to 65535. Default: -1.",
                "ssl.keyStore.type=BCFKS|one of (empty), JKS, PKCS12, PEM. Default: empty.",
                "ssl.trustStore.type=bks|one of (empty), JKS, PKCS12, PEM. Default: empty.",
                "ssl.protocol=newest|one of TLSv1.3, TLSv1.2. Default: TLSv1.3."
            })
    void aWrongValueIsReportedWithKeyAndAllowedValues(String line, String allowed) {
        String[] parts = line.split("=");
        assertRefused(
                "Option " + parts[0] + ": value '" + parts[1] + "' is invalid. Expected " + allowed,
                "client.portUnification=true",
                line);
    }

    @Test
    void rejectsOptionsThatContradictEachOther() {
        assertRefused(
                "Option ssl.keyStore.location: it is empty, but secureClientPort, client.portUnification or a TLS"
                        + " port in this member's entry needs it."
                        + " Expected a file with the server's key and certificates.",
                "secureClientPort=2281");
        assertRefused(
                "Option ssl.trustStore.location: it is empty, but ssl.clientAuth is 'need'. Expected a"
                        + " file with the certificates to trust, or ssl.clientAuth=none.",
                "secureClientPort=2281",
                "ssl.keyStore.location=/k.p12");
        assertRefused(
                "Option ssl.keyStore.location: value '/k.store' has an unknown file extension. Expected"
                        + " .jks, .p12 or .pem, or any extension if ssl.keyStore.type is one of JKS, PKCS12, PEM.",
                "secureClientPort=2281",
                "ssl.clientAuth=none",
                "ssl.keyStore.location=/k.store");
        assertRefused(
                "Options secureClientPort and clientPort: both have the value 2181. Use two different"
                        + " ports, only secureClientPort, or clientPort with client.portUnification=true.",
                "clientPort=2181",
                "secureClientPort=2181",
                "ssl.keyStore.location=/k.p12");
        assertRefused(
                "Options X509AuthenticationProvider.clientCertIdSanExtractMatcherGroupIndex and"
                        + " X509AuthenticationProvider.clientCertIdSanExtractRegex: the expression has no group 2.",
                "secureClientPort=2281",
                "ssl.clientAuth=none",
                "ssl.keyStore.location=/k.p12",
                "X509AuthenticationProvider.clientCertIdSanExtractRegex=^spiffe://(.*)",
                "X509AuthenticationProvider.clientCertIdSanExtractMatcherGroupIndex=2");
        assertRefused(
                "Option X509AuthenticationProvider.clientCertIdSanMatchRegex: value '(' is invalid."
                        + " Expected a regular expression. Default: .*.",
                "X509AuthenticationProvider.clientCertIdSanMatchRegex=(");
        assertRefused(
                "Option security.auth_to_local: the rule 'RULE:x' is invalid. Expected DEFAULT or rules"
                        + " such as RULE:[1:$1@$0](.*@EXAMPLE.COM)s/@.*//.",
                "security.auth_to_local=RULE:x",
                "authProvider.1=" + SASL);
    }

    @Test
    void warnsOfSettingsWithoutEffect() throws IOException {
        assertThat(load("ssl.keyStore.location=/k.p12", "ssl.clientAuth=none").warnings())
                .containsExactly(
                        "Option ssl.keyStore.location: has no effect because neither secureClientPort nor"
                                + " client.portUnification is set.",
                        "Option ssl.clientAuth: has no effect because neither secureClientPort nor"
                                + " client.portUnification is set.");
        assertThat(load("java.security.auth.login.config=/jaas.conf").warnings())
                .containsExactly(
                        "Option java.security.auth.login.config: has no effect without authProvider.1=" + SASL + ".");
        assertThat(load("ssl.quorum.keyStore.location=/k.p12").warnings())
                .containsExactly("Option ssl.quorum.keyStore.location: has no effect because neither sslQuorum nor"
                        + " portUnification is set.");
        assertThat(load("ssl.sslProvider=OPENSSL").warnings())
                .containsExactly(
                        "Option ssl.sslProvider: has no effect on this server: the server always uses the JDK's"
                                + " TLS implementation, which has the same protocols and cipher suites.");
        assertThat(load("ssl.hostnameVerification=true").warnings())
                .containsExactly("Option ssl.hostnameVerification: has no effect on this server.");
    }

    @Test
    void warnsOfAServerWithoutAnAdministrator() throws IOException {
        String off = "DigestAuthenticationProvider.enabled=false";
        assertThat(load(off, "DigestAuthenticationProvider.superDigest=super:hash")
                        .warnings())
                .containsExactly("Option DigestAuthenticationProvider.enabled: it is false, but no other administrator"
                        + " is configured. Set X509AuthenticationProvider.superUser for TLS, or superUser for SASL.");
        String[] certificate = {
            off,
            "X509AuthenticationProvider.superUser=CN=admin",
            "authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider"
        };
        assertThat(load(certificate).warnings()).isEmpty();
        assertThat(load("DigestAuthenticationProvider.enabled=true").warnings()).isEmpty();
    }

    @Test
    void unusableFilesStopTheStart() throws IOException {
        Path broken = Files.writeString(dir.resolve("broken.pem"), "no key");
        String[] tls = {"client.portUnification=true", "ssl.clientAuth=none", "ssl.keyStore.location=" + broken};
        assertNotStarted(
                "Option ssl.keyStore.location: PEM file " + broken + " contains no private key in PEM format", tls);
        Path missing = dir.resolve("missing.p12");
        assertNotStarted(
                "Option ssl.keyStore.location: PKCS12 file " + missing + " cannot be read: ",
                "client.portUnification=true",
                "ssl.clientAuth=none",
                "ssl.keyStore.location=" + missing);
    }
}
