package dev.baton.spring.autoconfigure;

import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.TlsOptions;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.springframework.boot.ssl.SslBundle;

/** Creates the client from the properties, the connection details and the customizers. */
final class ClientFactory {
    private ClientFactory() {}

    static BatonClient connect(
            BatonProperties properties, BatonConnectionDetails details, List<BatonClientCustomizer> customizers) {
        ClientOptions options = options(properties, details);
        for (BatonClientCustomizer customizer : customizers) {
            options = customizer.customize(options);
        }
        return BatonClient.connect(options);
    }

    static ClientOptions options(BatonProperties p, BatonConnectionDetails details) {
        String servers = details.getConnectString();
        ClientOptions options = BatonConfigurationException.checked(
                details.describeSource(),
                servers.indexOf('@') < 0 ? servers : "(hidden, because it can contain a password)",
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
                backoff.min() + " to " + backoff.max(),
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
        return encrypted(options, p, details);
    }

    /**
     * Adds TLS. The client asks the details for the bundle with each connection, so it uses a reloaded bundle for the
     * next one.
     */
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
        if (protocols != null) {
            ssl = ssl.withProtocols(List.of(protocols));
        }
        String[] ciphers = bundle.getOptions().getCiphers();
        if (ciphers != null) {
            ssl = ssl.withCiphers(List.of(ciphers));
        }
        return options.withTls(ssl);
    }

    private static ClientOptions set(
            ClientOptions options, String name, Object value, Function<ClientOptions, ClientOptions> change) {
        return BatonConfigurationException.checked("baton." + name, value, () -> change.apply(options));
    }
}
