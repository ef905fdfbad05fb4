package dev.baton.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.ClientOptions;
import dev.baton.client.OverloadPolicy;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** Checks that each property changes its client option. */
class ClientFactoryTest {
    @Test
    void usesTheDefaultsOfTheClient() {
        ClientOptions options = options(Map.of());
        ClientOptions defaults = ClientOptions.of("localhost:2181");
        assertThat(options).usingRecursiveComparison().isEqualTo(defaults);
    }

    @Test
    void appliesEachProperty() {
        ClientOptions options = options(Map.ofEntries(
                Map.entry("baton.connect-string", "a:1,b:2/shop"),
                Map.entry("baton.session-timeout", "7s"),
                Map.entry("baton.connect-timeout", "6s"),
                Map.entry("baton.operation-timeout", "5s"),
                Map.entry("baton.close-timeout", "4s"),
                Map.entry("baton.backoff.min", "3s"),
                Map.entry("baton.backoff.max", "8s"),
                Map.entry("baton.max-in-flight", "9"),
                Map.entry("baton.overload-policy", "await"),
                Map.entry("baton.max-frame-size", "2MB"),
                Map.entry("baton.read-only-allowed", "true"),
                Map.entry("baton.shuffle-servers", "false"),
                Map.entry("baton.auth[0].credentials", "user:secret"),
                Map.entry("baton.auth[1].scheme", "x"),
                Map.entry("baton.auth[1].credentials", "y")));

        assertThat(options.connectString()).isEqualTo("a:1,b:2/shop");
        assertThat(options.chroot()).isEqualTo("/shop");
        assertThat(options.sessionTimeout()).isEqualTo(Duration.ofSeconds(7));
        assertThat(options.connectTimeout()).isEqualTo(Duration.ofSeconds(6));
        assertThat(options.operationTimeout()).isEqualTo(Duration.ofSeconds(5));
        assertThat(options.closeTimeout()).isEqualTo(Duration.ofSeconds(4));
        assertThat(options.minBackoff()).isEqualTo(Duration.ofSeconds(3));
        assertThat(options.maxBackoff()).isEqualTo(Duration.ofSeconds(8));
        assertThat(options.maxInFlight()).isEqualTo(9);
        assertThat(options.overloadPolicy()).isEqualTo(OverloadPolicy.AWAIT);
        assertThat(options.maxFrameBytes()).isEqualTo(2 << 20);
        assertThat(options.readOnlyAllowed()).isTrue();
        assertThat(options.shuffledServers()).isFalse();
        assertThat(options.auth())
                .extracting(auth -> auth.scheme() + " " + new String(auth.credentials(), StandardCharsets.UTF_8))
                .containsExactly("digest user:secret", "x y");
    }

    @Test
    void aConnectStringWithAPasswordIsNotPrinted() {
        assertThatThrownBy(() -> options(Map.of("baton.connect-string", "user:secret@host:2181")))
                .isInstanceOf(BatonConfigurationException.class)
                .hasMessageContaining("withAuth")
                .hasMessageNotContaining("secret");
    }

    @Test
    void thePropertiesSelectKerberos(@TempDir Path dir) throws IOException {
        String keytab = Files.createFile(dir.resolve("orders.keytab")).toString();

        assertThat(options(Map.of()).sasl()).isNull();
        assertThat(options(Map.of(
                                "baton.sasl.kerberos.principal",
                                "orders",
                                "baton.sasl.kerberos.keytab",
                                "file:" + keytab))
                        .sasl())
                .hasToString("SaslOptions[GSSAPI]");
        assertThat(options(Map.of("baton.sasl.kerberos.ticket-cache", "true")).sasl())
                .hasToString("SaslOptions[GSSAPI]");
    }

    @Test
    void theAclAppliesToEachNewZnode() {
        assertThat(options(Map.of("baton.acl", "digest:ops:aGFzaA==:cdrwa, auth::rw, world:anyone:r"))
                        .aclProvider()
                        .aclOf("/x"))
                .containsExactly(
                        new Acl(Perms.ALL, new AclId("digest", "ops:aGFzaA==")),
                        new Acl(Perms.READ | Perms.WRITE, AclId.AUTH),
                        new Acl(Perms.READ, AclId.ANYONE));
    }

    @ParameterizedTest
    @CsvSource({
        "sasl.username=a, baton.sasl.password: the property is missing",
        "sasl.password=a, baton.sasl.username: the property is missing",
        "sasl.kerberos.principal=a, baton.sasl.kerberos.keytab: the property is missing",
        "sasl.kerberos.principal=a sasl.kerberos.keytab=none, the file does not exist",
        "sasl.username=a sasl.kerberos.ticket-cache=true, more than one login method",
        "acl=world:anyone, expected scheme:id:permissions",
        "acl=world:anyone:x, expected scheme:id:permissions",
    })
    void anIncompleteLoginOrAclIsRejected(String properties, String message) {
        Map<String, String> values = Stream.of(properties.split(" "))
                .map(property -> property.split("=", 2))
                .collect(Collectors.toMap(pair -> "baton." + pair[0], pair -> pair[1]));

        assertThatThrownBy(() -> options(values))
                .isInstanceOf(BatonConfigurationException.class)
                .hasMessageContaining(message);
    }

    @Test
    void credentialsAreNotPrinted() {
        assertThat(properties(Map.of("baton.auth[0].credentials", "user:secret", "baton.sasl.password", "secret"))
                        .toString())
                .doesNotContain("secret");
    }

    private static ClientOptions options(Map<String, String> values) {
        BatonProperties properties = properties(values);
        return ClientFactory.options(properties, new PropertiesBatonConnectionDetails(properties, null));
    }

    private static BatonProperties properties(Map<String, String> values) {
        return new Binder(new MapConfigurationPropertySource(values)).bindOrCreate("baton", BatonProperties.class);
    }
}
