package dev.baton.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOption;
import dev.baton.server.start.StartChecks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that Baton starts with any configuration that Apache ZooKeeper starts with. */
class ZooKeeperValuesTest {
    @TempDir
    Path dir;

    private final Properties system = new Properties();

    private LoadedConfig load(String... lines) throws IOException {
        return ConfigLoader.load(Files.write(dir.resolve("zoo.cfg"), List.of(lines)), system, false);
    }

    private static ServerOption<?> option(String key) {
        return OptionTable.rows().stream()
                .filter(row -> row.key().equals(key))
                .findFirst()
                .orElseThrow();
    }

    /** The last column is the value that takes effect. */
    @ParameterizedTest
    @CsvSource({
        "jute.maxbuffer, 0x9fffff, 10485759",
        "snapCount, 0X10, 16",
        "autopurge.purgeInterval, 3, 3",
        "autopurge.purgeInterval, 2d, 48",
        "autopurge.purgeInterval, 6H, 6",
        "autopurge.purgeInterval, 90m, 90m",
        "autopurge.purgeInterval, 45s, 45s",
        "autopurge.purgeInterval, 1500MS, 1500ms",
        "tickTime, +2000, 2000",
        "peerType, OBSERVER, observer",
        "DigestAuthenticationProvider.digestAlg, SHA3-256, SHA3-256",
        "DigestAuthenticationProvider.digestAlg, MD5, MD5",
        "snapshot.compression.method, GZ, gz",
        "ssl.keyStore.type, pkcs12, PKCS12",
        "standaloneEnabled, TRUE, true",
        "readonlymode.enabled, True, true",
        "forceSync, no, no",
        "skipACL, yes, yes"
    })
    void acceptsTheSameForms(String key, String value, String used) throws IOException {
        LoadedConfig loaded = load(key + "=" + value);

        assertThat(String.valueOf(printed(loaded, option(key)))).isEqualTo(used);
        assertThat(loaded.warnings()).noneMatch(warning -> warning.contains("is invalid"));
    }

    /** These values are invalid or out of range. The last column is the sensible value that is used instead. */
    @ParameterizedTest
    @CsvSource({
        "autopurge.snapRetainCount, 2, 3",
        "autopurge.purgeInterval, -1, 0",
        "autopurge.purgeInterval, -5m, 0",
        "jute.maxbuffer, 0x7fffffff, 67108864",
        "jute.maxbuffer, 4m, 1048575",
        "snapCount, 1, 2",
        "snapSizeLimitInKb, -1, 0",
        "preAllocSize, 64M, 65536",
        "globalOutstandingLimit, 0, 1",
        "maxClientCnxns, -1, 0",
        "maxCnxns, -5, 0",
        "initLimit, 0, 1",
        "minSessionTimeout, 0, 1",
        "electionPortBindRetry, -1, 3",
        "znode.container.checkIntervalMs, 0, 60000",
        "snapshot.compression.method, snappy, gz",
        "ssl.protocol, TLSv1.1, TLSv1.2",
        "ssl.protocol, SSL, TLSv1.3",
        "ssl.clientAuth, required, need",
        "ssl.quorum.clientAuth, '', need",
        "observerMasterPort, -1, 0",
        "'ssl.enabledProtocols', 'TLSv1.3,SSLv2Hello', TLSv1.3",
        "'ssl.enabledProtocols', 'TLSv1.2,TLSv1.1', TLSv1.2"
    })
    void usesTheNearestSensibleValueWithAWarning(String key, String value, String used) throws IOException {
        LoadedConfig loaded = load(key + "=" + value);

        assertThat(String.valueOf(printed(loaded, option(key)))).isEqualTo(used);
        assertThat(loaded.warnings())
                .anyMatch(warning -> warning.startsWith("Option " + key + ": value '" + value
                        + "' is invalid, so the server uses " + used + ". Expected "));
    }

    /**
     * Apache ZooKeeper interprets other words for yes and no as the safe setting, so Baton must not read them as the
     * opposite.
     */
    @Test
    void otherWordsForYesAndNoMeanTheSame() throws IOException {
        LoadedConfig loaded = load("forceSync=false", "skipACL=true", "enforceQuota=yes", "extendedTypesEnabled=1");

        assertThat(loaded.options().get(OptionTable.FORCE_SYNC)).isTrue();
        assertThat(loaded.options().get(OptionTable.SKIP_ACL)).isFalse();
        assertThat(loaded.options().get(OptionTable.ENFORCE_QUOTA)).isFalse();
        assertThat(loaded.options().get(OptionTable.EXTENDED_TYPES)).isFalse();
        assertThat(loaded.warnings()).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tickTime=0",
                "clientPort=70000",
                "electionAlg=1",
                "maxSessionTimeout=0",
                "DigestAuthenticationProvider.digestAlg=ROT13"
            })
    void refusesWhatWouldBreakAPromise(String line) {
        assertThatThrownBy(() -> load(line)).isInstanceOf(InvalidOptionException.class);
    }

    /**
     * Returns the warnings of a server that would start.
     *
     * @param settings the lines of zoo.cfg, separated by spaces; words in capitals stand for common settings
     */
    private List<String> warningsOfStart(String settings, @Nullable String jaas) throws IOException {
        Files.writeString(dir.resolve("myid"), "1");
        if (jaas != null) {
            system.setProperty(
                    "java.security.auth.login.config",
                    Files.writeString(dir.resolve("jaas.conf"), jaas).toString());
        }
        String lines = settings.replace("SASL", "authProvider.1=" + SecurityOptions.SASL_PROVIDER)
                .replace("CLIENT_TLS", "secureClientPort=2281 ssl.keyStore.location=DIR/member.pem")
                .replace("MEMBER_TLS", "MEMBERS sslQuorum=true ssl.quorum.trustStore.location=DIR/member.pem")
                .replace(
                        "SERVER_ONLY",
                        "MEMBERS sslQuorum=true ssl.quorum.keyStore.location=DIR/server-only.pem"
                                + " ssl.quorum.trustStore.location=DIR/server-authority.pem")
                .replace("MEMBERS", "server.1=127.0.0.1:1:2 server.2=b:1:2 server.3=c:1:2")
                .replace("DIR", "src/test/resources/tls");
        LoadedConfig loaded = load("dataDir=" + dir.toString().replace('\\', '/'), lines.replace(' ', '\n'));
        List<String> warnings = new ArrayList<>(loaded.warnings());
        StartChecks.checkSecurity(loaded.options(), warnings::add);
        return warnings;
    }

    /** Apache ZooKeeper starts with these, and no protection is missing. The second column is a part of the warning. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                SASL | no client can log in |
                SASL | no client can log in | Client { a.Module required; };
                SASL | no client can log in | Server { a.Module required; };
                SASL | | Server { a.Module required user_bob="secret"; };
                security.auth_to_local=RULE:x | |
                ssl.keyStore.type=BCFKS | has no effect because neither secureClientPort |
                ssl.context.supplier.class=a.Supplier | has no effect because neither secureClientPort |
                authProvider.x509=a.Provider | has no effect because neither secureClientPort |
                MEMBERS ssl.quorum.keyStore.type=BCFKS | has no effect because neither sslQuorum |
                admin.needClientAuth=true | has no effect because neither admin.forceHttps |
                admin.forceHttps=true ssl.quorum.keyStore.location=DIR/member.pem | |
                admin.portUnification=true admin.needClientAuth=true ssl.quorum.keyStore.location=DIR/member.pem ssl.quorum.trustStore.location=DIR/client-authority.pem | need no certificate |
                ssl.enabledProtocol=TLSv1.3 | Did you mean ssl.enabledProtocols |
                CLIENT_TLS ssl.clientAuth=none ssl.quorum.enabledProtocol=TLSv1.3 | is not known |
                clientPort=2181 secureClientPort=2281 | has no effect without ssl.keyStore.location |
                server.1=a:1:2;3;4 server.2=b:1:2 server.3=c:1:2 | has no effect without ssl.keyStore.location |
                MEMBERS portUnification=true | has no effect without ssl.quorum.keyStore.location |
                CLIENT_TLS ssl.clientAuth=want | does not ask clients for certificates |
                CLIENT_TLS ssl.clientAuth=none ssl.client.enable=true | ssl.client.enable is not known |
                CLIENT_TLS ssl.clientAuth=none ssl.client.keyStore.location=c.p12 | has no effect on this server |
                CLIENT_TLS ssl.server.trustStore.location=DIR/client-authority.pem | |
                MEMBER_TLS ssl.quorum.keyStore.location=DIR/member.pem ssl.quorum.allowReverseDnsLookup=true | only with the hosts |
                MEMBER_TLS ssl.quorum.keyStore.location=DIR/stranger.pem | other members would refuse |
                SERVER_ONLY | does not permit use for TLS client authentication |
                SERVER_ONLY ssl.quorum.clientAuth=none | |
                SERVER_ONLY ssl.quorum.client.keyStore.location=DIR/client-only.pem | Option ssl.quorum.client.keyStore.location: other members would refuse |
                SERVER_ONLY ssl.quorum.client.keyStore.location=DIR/client-only.pem ssl.quorum.server.trustStore.location=DIR/client-authority.pem | |
                MEMBERS server.1=0.0.0.0:1:2 | Only the last one takes effect |
                server.1=a:1:2; server.2=b:1:2: server.3=c:1:2:;2181 group.1=1:2:3: | |
                zookeeper.server.principal=zookeeper/a | only applies to Apache ZooKeeper clients |
                metricsProvider.className=a.Provider | loads no metrics provider |
                MEMBERS quorum.auth.enableSasl=true quorum.auth.kerberos.servicePrincipal=zk | | QuorumServer { a.Module required user_a="b"; };
                """)
    void startsWhereApacheZooKeeperDoes(String settings, @Nullable String warning, @Nullable String jaas)
            throws IOException {
        List<String> warnings = warningsOfStart(settings, jaas);
        if (warning == null) {
            assertThat(warnings).isEmpty();
        } else {
            assertThat(warnings).singleElement().asString().contains(warning);
        }
    }

    @Test
    void aStandaloneServerPrefersClientPortToItsEntry() throws IOException {
        LoadedConfig loaded = load("clientPort=2181", "server.1=a:1:2;2182");

        assertThat(loaded.options().clientPort()).isEqualTo(2181);
        assertThat(loaded.warnings()).anyMatch(warning -> warning.contains("different client ports"));
    }

    /** With these, the server would be less secure or less durable than the operator has asked for. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                CLIENT_TLS ssl.clientHostnameVerification=true | does not support
                CLIENT_TLS ssl.clientAuth=none ssl.enabledProtocol=TLSv1.3 | Did you mean ssl.enabledProtocols
                CLIENT_TLS ssl.server.truststore.location=a.pem | Did you mean ssl.server.trustStore.location
                MEMBER_TLS ssl.qourum.crl=true | Did you mean ssl.quorum.crl
                server.1=a:1:2;;4 server.2=b:1:2 | ssl.keyStore.location: it is empty
                server.1=a:1:2;3;4 server.2=b:1:2 ssl.keyStore.location=a.pem ssl.authProvider=other | does not support
                server.1=a:1:2;3;4 server.2=b:1:2 secureClientPort=5 | different client ports
                metricsProvider.httpsPort=4443 | does not support
                CLIENT_TLS ssl.authProvider=other | does not support
                CLIENT_TLS authProvider.x509=a.Provider | does not support
                CLIENT_TLS | ssl.trustStore.location: it is empty
                CLIENT_TLS ssl.server.trustStore.location=missing.pem | Option ssl.server.trustStore.location
                clientPort=2181 secureClientPort=2281 ssl.context.supplier.class=a.Supplier | does not support
                secureClientPort=2281 | ssl.keyStore.location: it is empty
                MEMBERS portUnification=true ssl.quorum.context.supplier.class=a.Supplier | does not support
                MEMBER_TLS portUnification=true | ssl.quorum.keyStore.location: it is empty
                MEMBER_TLS ssl.quorum.keyStore.location=DIR/member.pem ssl.quorum.client.keyStore.location=missing.pem | Option ssl.quorum.client.keyStore.location
                server.1=a:1:2 server.1=b:1:2 server.1=c:1:2 | Give each entry its own number
                """)
    void refusesToStartWithoutAProtection(String settings, String problem) {
        assertThatThrownBy(() -> warningsOfStart(settings, null))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessageContaining(problem);
    }

    @Test
    void aCommentInAnyEncodingIsIgnored() throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes("# für die Prüfung\n".getBytes(StandardCharsets.ISO_8859_1));
        text.writeBytes("dataDir=/dätä\n".getBytes(StandardCharsets.UTF_8));
        text.writeBytes("tickTime=700\n".getBytes(StandardCharsets.UTF_8));
        Path file = Files.write(dir.resolve("zoo.cfg"), text.toByteArray());

        LoadedConfig loaded = ConfigLoader.load(file, system, true);

        assertThat(loaded.options().tickTime()).hasMillis(700);
        assertThat(loaded.options().dataDir()).hasToString("/dätä");
    }

    @Test
    void aPropertyWithoutThePrefixWorksWhereZooKeeperReadsIt() {
        system.setProperty("readonlymode.enabled", "true");
        assertThat(ConfigLoader.load(null, system, true).options().get(OptionTable.READ_ONLY_MODE))
                .isTrue();
    }

    @Test
    void aPrefixDoesNotMakeAPropertyIneffective() {
        system.setProperty("zookeeper.readonlymode.enabled", "true");
        system.setProperty("zookeeper.jute.maxbuffer", "2000000");
        LoadedConfig loaded = ConfigLoader.load(null, system, true);
        assertThat(loaded.options().get(OptionTable.READ_ONLY_MODE)).isTrue();
        assertThat(loaded.options().get(OptionTable.FRAME_BYTES_MAX)).isEqualTo(2_000_000);
    }

    @Test
    void reportsAPropertyWithoutEffect() {
        system.setProperty("snapCount", "500");
        system.setProperty("learner.asyncSending", "20");
        LoadedConfig loaded = ConfigLoader.load(null, system, false);
        assertThat(loaded.options().isSet(OptionTable.SNAP_COUNT)).isFalse();
        assertThat(loaded.warnings())
                .containsExactly(
                        "Option learner.asyncSending: has no effect on this server.",
                        "System property snapCount has no effect. Use zookeeper.snapCount instead.");
    }

    @Test
    void tlsVersionsThatAreTooOldAreLeftOut() throws IOException {
        assertThat(load("ssl.enabledProtocols=TLSv1.1,TLSv1").options().get(SecurityOptions.TLS.enabledProtocols))
                .containsExactly("TLSv1.2");
    }

    private static <T> String printed(LoadedConfig loaded, ServerOption<T> option) {
        return option.format(loaded.options().get(option));
    }
}
