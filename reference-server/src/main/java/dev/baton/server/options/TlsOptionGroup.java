package dev.baton.server.options;

import dev.baton.data.InternalApi;
import dev.baton.server.net.tls.StoreFile;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options for TLS with one kind of peer: {@linkplain SecurityOptions#TLS clients} or {@linkplain PeerOptions#TLS
 * other members}. Both kinds have the same options, with different prefixes.
 */
@InternalApi
public final class TlsOptionGroup {
    private static final String NEWEST = "TLSv1.3";
    private static final String OLDEST = "TLSv1.2";
    private static final int MILLIS_PER_DAY = 86_400_000;
    private static final String RELOADED = " If the file changes, it is reloaded for new connections.";

    public final Store keyStore;
    public final Store trustStore;
    public final Store serverTrustStore;
    public final ServerOption<String> clientAuth;
    public final ServerOption<String> protocol;
    public final ServerOption<List<String>> enabledProtocols;
    public final ServerOption<List<String>> cipherSuites;
    public final ServerOption<Boolean> crl;
    public final ServerOption<Boolean> ocsp;
    public final ServerOption<Integer> detectionTimeout;

    private final List<ServerOption<?>> rows;

    /**
     * The options for one file with keys or certificates.
     *
     * @param keyPath null for a trust store, which has no private key
     */
    public record Store(
            ServerOption<String> location,
            ServerOption<String> type,
            ServerOption<String> password,
            ServerOption<String> passwordPath,
            @Nullable ServerOption<String> keyPath) {

        /** Returns whether the options name a file for this store. */
        public boolean isSet(ServerOptions options) {
            return !options.get(location).isEmpty();
        }
    }

    /**
     * @param rows the table to which the options are added
     * @param peers what the descriptions call the other side
     */
    TlsOptionGroup(List<ServerOption<?>> rows, String prefix, String peers) {
        this.rows = rows;
        keyStore = store(
                prefix + "keyStore",
                "Key store with the private key and certificates that the server presents to " + peers + "."
                        + RELOADED);
        trustStore = store(
                prefix + "trustStore",
                "Certificates of trusted " + peers + " or of their issuers. Required if " + prefix
                        + "clientAuth is need." + RELOADED);
        serverTrustStore = store(
                prefix + "server.trustStore",
                "Trust store that replaces " + prefix + "trustStore for the connections that the server accepts.");
        clientAuth = row(
                prefix + "clientAuth",
                // Any other text means the strictest policy.
                OptionType.oneOfIgnoringCase("need", "want", "none").withReplacement((parsed, standard) -> "need"),
                "need",
                "Whether connecting " + peers
                        + " must present a certificate (need), can present one (want), or are not asked (none).");
        protocol = row(
                prefix + "protocol",
                OptionType.oneOfIgnoringCase(NEWEST, OLDEST).withReplacement((parsed, standard) -> nearest(parsed)),
                NEWEST,
                "Highest TLS version for " + peers + ". The server also accepts " + OLDEST + ", unless " + prefix
                        + "enabledProtocols is set.");
        enabledProtocols = row(
                prefix + "enabledProtocols",
                OptionType.wordsOf(NEWEST, OLDEST).withReplacement((parsed, standard) -> supported(parsed)),
                List.of(),
                "TLS versions for " + peers + ". If it is empty, " + prefix + "protocol applies.");
        cipherSuites = row(
                prefix + "ciphersuites",
                OptionType.words("JDK cipher suite names, separated by commas, or empty for the JDK's defaults"),
                List.of(),
                "Cipher suites for " + peers + ".");
        crl = row(
                prefix + "crl",
                OptionType.propertyFlags(),
                false,
                "Whether the server refuses " + peers + " with a revoked certificate. The revocation lists are in the"
                        + " PEM file of " + trustStore.location
                        + ". With -Dcom.sun.security.enableCRLDP=true the JDK also downloads lists.");
        ocsp = row(
                prefix + "ocsp",
                OptionType.propertyFlags(),
                false,
                "Whether the server checks with OCSP if the certificates of " + peers + " have been revoked. If the"
                        + " responder does not answer, the server falls back to revocation lists.");
        detectionTimeout = row(
                prefix + "handshakeDetectionTimeoutMillis",
                OptionType.propertyInts(1, MILLIS_PER_DAY, "milliseconds"),
                5_000,
                "How long " + peers + " may take to send their first byte on a port that accepts TLS, before the"
                        + " server closes the connection.");
    }

    /** Returns the TLS versions that the options enable. */
    public List<String> protocols(ServerOptions options) {
        List<String> enabled = options.get(enabledProtocols);
        if (!enabled.isEmpty()) {
            return enabled;
        }
        return options.get(protocol).equals(NEWEST) ? List.of(NEWEST, OLDEST) : List.of(OLDEST);
    }

    /** Adds the options of a store, whose name ends in {@code keyStore} or {@code trustStore}. */
    Store store(String name, String description) {
        String location = name + ".location";
        return new Store(
                row(location, OptionType.optionalFiles(), "", description),
                row(
                        name + ".type",
                        OptionType.oneOfIgnoringCase(Stream.concat(Stream.of(""), StoreFile.TYPES.stream())
                                .toArray(String[]::new)),
                        "",
                        "Format of " + location
                                + ". If it is empty, it is inferred from the file extension: .jks, .p12 or .pem."),
                row(name + ".password", OptionType.passwords("any text"), "", "Password of " + location + "."),
                row(
                        name + ".passwordPath",
                        OptionType.optionalFiles(),
                        "",
                        "File that contains the password. It overrides " + name + ".password."),
                name.endsWith("keyStore") ? keyPath(name) : null);
    }

    private ServerOption<String> keyPath(String store) {
        return row(
                store + ".keyPath",
                OptionType.optionalFiles(),
                "",
                "PEM file with the private key, if " + store
                        + ".location has only the certificates, as in a Kubernetes Secret.");
    }

    /**
     * Returns the supported TLS version to use in place of one that only Apache ZooKeeper accepts, or null if the text
     * is not a TLS version.
     */
    private static @Nullable String nearest(@Nullable String version) {
        if (version == null || !isProtocol(version)) {
            return null;
        }
        return version.equals("TLS") || version.equals("SSL") ? NEWEST : OLDEST;
    }

    /**
     * Returns the given TLS versions without the unsupported ones, or the oldest supported version if none remains.
     * Returns null if an entry is not a TLS version.
     */
    private static @Nullable List<String> supported(@Nullable List<String> versions) {
        if (versions == null || !versions.stream().allMatch(TlsOptionGroup::isProtocol)) {
            return null;
        }
        List<String> supported =
                versions.stream().filter(List.of(NEWEST, OLDEST)::contains).toList();
        return supported.isEmpty() ? List.of(OLDEST) : supported;
    }

    private static boolean isProtocol(String text) {
        return text.startsWith("TLS") || text.startsWith("SSL");
    }

    private <T> ServerOption<T> row(String key, OptionType<T> type, T defaultValue, String text) {
        ServerOption<T> option = new ServerOption<>(key, "zookeeper." + key, type, defaultValue, text);
        rows.add(option);
        return option;
    }
}
