package dev.baton.spring.autoconfigure;

import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.SaslOptions;
import dev.baton.client.TlsOptions;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Creates the client from the properties, the connection details and the customizers. */
final class ClientFactory {
    /**
     * Matches an ACL entry, {@code scheme:id:permissions}. The id may contain colons, as it does in the digest and ip
     * schemes.
     */
    private static final Pattern ACL_ENTRY = Pattern.compile("([^:]+):(.*):([cdrwa]+)");

    private static final Map<Character, Integer> PERMISSIONS =
            Map.of('c', Perms.CREATE, 'd', Perms.DELETE, 'r', Perms.READ, 'w', Perms.WRITE, 'a', Perms.ADMIN);

    private ClientFactory() {}

    static BatonClient connect(
            BatonProperties properties,
            BatonConnectionDetails details,
            @Nullable SslBundles bundles,
            List<BatonClientCustomizer> customizers) {
        BatonConnectionDetails tls = tlsFromProperties(properties, details)
                ? new PropertiesBatonConnectionDetails(properties, bundles)
                : details;
        ClientOptions options = encrypted(options(properties, details), properties, tls);
        for (BatonClientCustomizer customizer : customizers) {
            options = customizer.customize(options);
        }
        return BatonClient.connect(options);
    }

    static ClientOptions options(BatonProperties p, BatonConnectionDetails details) {
        String servers = details.getConnectString();
        ClientOptions options = BatonConfigurationException.checked(
                details.describeSource(),
                servers.indexOf('@') < 0 ? servers : "(hidden because it may contain a password)",
                () -> ClientOptions.of(servers));
        options = set(options, "session-timeout", p.sessionTimeout(), o -> o.withSessionTimeout(p.sessionTimeout()));
        options = set(options, "connect-timeout", p.connectTimeout(), o -> o.withConnectTimeout(p.connectTimeout()));
        options = set(
                options, "operation-timeout", p.operationTimeout(), o -> o.withOperationTimeout(p.operationTimeout()));
        options = set(options, "close-timeout", p.closeTimeout(), o -> o.withCloseTimeout(p.closeTimeout()));
        BatonProperties.Backoff backoff = p.backoff();
        options = set(
                options,
                "backoff",
                BatonConfigurationException.format(backoff.min()) + " to "
                        + BatonConfigurationException.format(backoff.max()),
                o -> o.withBackoff(backoff.min(), backoff.max()));
        options = set(options, "max-in-flight", p.maxInFlight(), o -> o.withMaxInFlight(p.maxInFlight()));
        options = set(
                options,
                "max-frame-size",
                p.maxFrameSize(),
                o -> o.withMaxFrameBytes(
                        (int) Math.min(Integer.MAX_VALUE, p.maxFrameSize().toBytes())));
        options = options.withOverloadPolicy(p.overloadPolicy())
                .withReadOnlyAllowed(p.readOnlyAllowed())
                .withShuffledServers(p.shuffleServers());
        for (AuthInfo auth : details.getAuth()) {
            options = options.withAuth(auth);
        }
        SaslOptions sasl = details.getSasl();
        if (sasl != null) {
            options = options.withSasl(sasl);
        }
        if (!p.acl().isEmpty()) {
            List<Acl> acl = p.acl().stream().map(ClientFactory::parseAcl).toList();
            options = options.withAclProvider(path -> acl);
        }
        return options;
    }

    private static Acl parseAcl(String entry) {
        Matcher parts = ACL_ENTRY.matcher(entry);
        if (!parts.matches()) {
            throw new BatonConfigurationException(
                    "baton.acl",
                    // mask a digest id, which contains a password hash
                    entry.startsWith("digest:") ? "digest:***" : entry,
                    "expected scheme:id:permissions",
                    "Use for example sasl:orders:cdrwa, auth::cdrwa or world:anyone:r. The letters stand for create,"
                            + " delete, read, write and admin.");
        }
        int perms = 0;
        for (char letter : parts.group(3).toCharArray()) {
            perms |= PERMISSIONS.getOrDefault(letter, 0);
        }
        return new Acl(perms, new AclId(parts.group(1), parts.group(2)));
    }

    static boolean tlsFromProperties(BatonProperties properties, BatonConnectionDetails details) {
        return details.usesSslProperties() && properties.ssl().isOn();
    }

    /** Enables TLS. The bundle is looked up for each connection, so a reloaded bundle applies to the next one. */
    private static ClientOptions encrypted(
            ClientOptions options, BatonProperties properties, BatonConnectionDetails details) {
        SslBundle bundle = details.getSslBundle();
        if (bundle == null) {
            return options;
        }
        TlsOptions ssl = TlsOptions.of(() -> Objects.requireNonNullElse(details.getSslBundle(), bundle)
                        .createSslContext())
                .withHostNameVerified(properties.ssl().verifyHostname());
        String[] protocols = bundle.getOptions().getEnabledProtocols();
        if (protocols != null && protocols.length > 0) {
            ssl = ssl.withProtocols(List.of(protocols));
        }
        String[] ciphers = bundle.getOptions().getCiphers();
        if (ciphers != null && ciphers.length > 0) {
            ssl = ssl.withCiphers(List.of(ciphers));
        }
        return options.withTls(ssl);
    }

    private static ClientOptions set(
            ClientOptions options, String name, Object value, Function<ClientOptions, ClientOptions> change) {
        return BatonConfigurationException.checked("baton." + name, value, () -> change.apply(options));
    }
}
