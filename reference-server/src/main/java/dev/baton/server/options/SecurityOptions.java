package dev.baton.server.options;

import dev.baton.server.net.tls.StoreFile;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options for TLS and client authentication, named as in Apache ZooKeeper. {@link OptionTable#rows()} includes
 * them.
 */
public final class SecurityOptions {
    private static final List<ServerOption<?>> ROWS = new ArrayList<>();
    private static final int MILLIS_PER_DAY = 86_400_000;
    static final String PASSWORD = "any text";

    private static final String PROVIDERS = "org.apache.zookeeper.server.auth.";

    /** The authentication provider that enables SASL. */
    public static final String SASL_PROVIDER = PROVIDERS + "SASLAuthenticationProvider";

    static final String NEWEST_TLS = "TLSv1.3";
    private static final String OLDEST_TLS = "TLSv1.2";

    /** The value of {@link #IDENTITY_SOURCE} that selects the certificate's subject. */
    public static final String SUBJECT = "subject";

    /** The value of {@link #SECURE_CLIENT_PORT} that disables the port. */
    public static final int NO_PORT = -1;

    // TLS for clients

    public static final ServerOption<Integer> SECURE_CLIENT_PORT = row(
            "secureClientPort",
            OptionType.exactInts(NO_PORT, 65_535, ""),
            NO_PORT,
            "TCP port for TLS clients. 0 picks a free port, and -1 disables it. If clientPort is not"
                    + " set, the server has no plaintext port.");
    public static final ServerOption<String> SECURE_CLIENT_PORT_ADDRESS = row(
            "secureClientPortAddress",
            OptionType.texts("a host name or address, or empty for all addresses"),
            "",
            "Address on which the server accepts TLS clients.");
    public static final ServerOption<Boolean> PORT_UNIFICATION = row(
            "client.portUnification",
            OptionType.propertyFlags(),
            false,
            "Whether clientPort accepts both TLS and plaintext clients. Use this only while"
                    + " migrating clients to TLS.");
    public static final ServerOption<String> KEY_STORE = row(
            "ssl.keyStore.location",
            OptionType.optionalFiles(),
            "",
            "Key store with the server's private key and certificates. If the file changes, it is"
                    + " reloaded for new connections.");
    public static final ServerOption<String> KEY_STORE_TYPE = storeType("ssl.keyStore.type", "ssl.keyStore.location");
    public static final ServerOption<String> KEY_STORE_PASSWORD = row(
            "ssl.keyStore.password", OptionType.passwords(PASSWORD), "", "Password of the key store and of its key.");
    public static final ServerOption<String> KEY_STORE_PASSWORD_PATH = passwordPath("ssl.keyStore");
    public static final ServerOption<String> KEY_STORE_KEY_PATH = row(
            "ssl.keyStore.keyPath",
            OptionType.optionalFiles(),
            "",
            "PEM file with the private key, if ssl.keyStore.location has only the certificates, as in a Kubernetes Secret.");
    public static final ServerOption<String> TRUST_STORE = row(
            "ssl.trustStore.location",
            OptionType.optionalFiles(),
            "",
            "Certificates of trusted clients or of their issuers. Required if ssl.clientAuth is"
                    + " need. If the file changes, it is reloaded for new connections.");
    public static final ServerOption<String> TRUST_STORE_TYPE =
            storeType("ssl.trustStore.type", "ssl.trustStore.location");
    public static final ServerOption<String> TRUST_STORE_PASSWORD =
            row("ssl.trustStore.password", OptionType.passwords(PASSWORD), "", "Password of the trust store.");
    public static final ServerOption<String> TRUST_STORE_PASSWORD_PATH = passwordPath("ssl.trustStore");

    public static final ServerOption<String> SERVER_TRUST_STORE = row(
            "ssl.server.trustStore.location",
            OptionType.optionalFiles(),
            "",
            "Trust store that the server uses instead of ssl.trustStore, which then applies only to clients that"
                    + " share these settings.");

    public static final ServerOption<String> SERVER_TRUST_STORE_TYPE =
            storeType("ssl.server.trustStore.type", "ssl.server.trustStore.location");

    public static final ServerOption<String> SERVER_TRUST_STORE_PASSWORD = row(
            "ssl.server.trustStore.password",
            OptionType.passwords(PASSWORD),
            "",
            "Password of ssl.server.trustStore.location.");

    public static final ServerOption<String> SERVER_TRUST_STORE_PASSWORD_PATH = passwordPath("ssl.server.trustStore");
    public static final ServerOption<String> CLIENT_AUTH = row(
            "ssl.clientAuth",
            clientAuth(),
            "need",
            "Whether clients must present a certificate (need), can present one (want), or are not asked"
                    + " (none). The subject of a trusted certificate is the x509 identity of the client.");
    public static final ServerOption<String> PROTOCOL = row(
            "ssl.protocol",
            newestTls(),
            NEWEST_TLS,
            "Highest TLS version. The server also accepts older versions down to TLSv1.2, unless"
                    + " ssl.enabledProtocols is set.");
    public static final ServerOption<List<String>> ENABLED_PROTOCOLS = row(
            "ssl.enabledProtocols",
            enabledTls(),
            List.of(),
            "TLS versions that the server accepts. If it is empty, ssl.protocol applies.");
    public static final ServerOption<List<String>> CIPHER_SUITES =
            row("ssl.ciphersuites", cipherSuites(), List.of(), "Cipher suites that the server accepts.");
    public static final ServerOption<Boolean> CRL = row(
            "ssl.crl",
            OptionType.propertyFlags(),
            false,
            "Whether the server refuses clients with a revoked certificate. The revocation lists are in the PEM file of"
                    + " ssl.trustStore.location. With -Dcom.sun.security.enableCRLDP=true the JDK also downloads lists.");
    public static final ServerOption<Boolean> OCSP = row(
            "ssl.ocsp",
            OptionType.propertyFlags(),
            false,
            "Whether the server checks with OCSP if a certificate has been revoked. If the responder"
                    + " does not answer, the server falls back to revocation lists.");
    public static final ServerOption<Integer> DETECTION_TIMEOUT = row(
            "ssl.handshakeDetectionTimeoutMillis",
            OptionType.propertyInts(1, MILLIS_PER_DAY, "milliseconds"),
            5_000,
            "How long a client may take to send its first byte on a port that accepts TLS, before"
                    + " the server closes the connection.");
    public static final ServerOption<Integer> HANDSHAKES_MAX = row(
            "netty.server.outstandingHandshake.limit",
            OptionType.propertyInts(-1, 1_000_000, "handshakes"),
            1_000,
            "Maximum number of concurrent TLS handshakes. The server closes further connections. 0"
                    + " and -1 mean no limit, which is Apache ZooKeeper's default.");

    // Client authentication

    public static final ServerOption<String> X509_SUPER_USER = row(
            "X509AuthenticationProvider.superUser",
            OptionType.texts("the subject of a certificate, or empty for no super user"),
            "",
            "Subject of the super user's certificate. A client with this certificate bypasses all" + " ACL checks.");

    public static final ServerOption<String> IDENTITY_SOURCE = row(
            "X509AuthenticationProvider.clientCertIdType",
            OptionType.oneOfIgnoringCase(SUBJECT, "SAN"),
            SUBJECT,
            "Which part of its certificate is the x509 identity of a client: the subject, or an"
                    + " alternative name (SAN). The subject is also used if the clientCertIdSan options do not"
                    + " select exactly one alternative name.");
    public static final ServerOption<Integer> IDENTITY_NAME_TYPE = row(
            "X509AuthenticationProvider.clientCertIdSanMatchType",
            OptionType.exactInts(0, 8, ""),
            6,
            "Type of the alternative name: 1 for an e-mail address, 2 for a host name, 6 for a URI.");
    public static final ServerOption<String> IDENTITY_NAME = row(
            "X509AuthenticationProvider.clientCertIdSanMatchRegex",
            OptionType.patterns(),
            ".*",
            "Selects the alternative name if there are several of this type.");
    public static final ServerOption<String> IDENTITY_PART = row(
            "X509AuthenticationProvider.clientCertIdSanExtractRegex",
            OptionType.patterns(),
            ".*",
            "Selects the part of the alternative name that is the identity.");
    public static final ServerOption<Integer> IDENTITY_GROUP = row(
            "X509AuthenticationProvider.clientCertIdSanExtractMatcherGroupIndex",
            OptionType.exactInts(0, 100, ""),
            0,
            "Group of clientCertIdSanExtractRegex that is the identity. 0 means the whole match.");

    public static final ServerOption<List<String>> AUTH_PROVIDERS = row(
            "authProvider.N",
            OptionType.words("class names"),
            List.of(),
            "Authentication providers, one for each N, where N is any text. " + SASL_PROVIDER
                    + " enables SASL. The KeyAuthenticationProvider and the EnsembleAuthenticationProvider of"
                    + " the same package enable the schemes key and ensemble. The digest and ip providers need"
                    + " no entry, nor does x509 when TLS is enabled. Custom providers must implement"
                    + " dev.baton.server.options.AuthenticationProvider.");
    public static final ServerOption<String> JAAS_CONFIG = add(new ServerOption<>(
            "java.security.auth.login.config",
            "java.security.auth.login.config",
            OptionType.optionalFiles(),
            "",
            "JAAS file for SASL. It contains either users and their passwords, as options such as"
                    + " user_bob=\"secret\" of " + PROVIDERS
                    + "DigestLoginModule, or the Kerberos principal of this server with the Krb5LoginModule of"
                    + " the JDK. The server reads it only at startup."));
    public static final ServerOption<String> SASL_SECTION = row(
            "sasl.serverconfig",
            OptionType.texts("the name of a JAAS section"),
            "Server",
            "Name of the section in the JAAS file.");

    private SecurityOptions() {}

    /**
     * Returns the supported TLS version to use in place of an unsupported one, or null if the text is not a TLS
     * version.
     */
    private static @Nullable String nearestTls(@Nullable String version) {
        if (version == null || !isProtocol(version)) {
            return null;
        }
        return version.equals("TLS") || version.equals("SSL") ? NEWEST_TLS : OLDEST_TLS;
    }

    private static boolean isProtocol(String text) {
        return text.startsWith("TLS") || text.startsWith("SSL");
    }

    /**
     * Returns the given TLS versions without the unsupported ones, or the oldest supported version if none remains.
     * Returns null if an entry is not a TLS version.
     */
    private static @Nullable List<String> supportedTls(@Nullable List<String> versions) {
        if (versions == null || !versions.stream().allMatch(SecurityOptions::isProtocol)) {
            return null;
        }
        List<String> supported = versions.stream()
                .filter(List.of(NEWEST_TLS, OLDEST_TLS)::contains)
                .toList();
        return supported.isEmpty() ? List.of(OLDEST_TLS) : supported;
    }

    /** Accepts any version that Apache ZooKeeper accepts for {@code ssl.protocol}. */
    static OptionType<String> newestTls() {
        return OptionType.oneOfIgnoringCase(NEWEST_TLS, OLDEST_TLS)
                .withReplacement((parsed, standard) -> nearestTls(parsed));
    }

    /** Accepts any list that Apache ZooKeeper accepts for {@code ssl.enabledProtocols}. */
    static OptionType<List<String>> enabledTls() {
        return OptionType.wordsOf(NEWEST_TLS, OLDEST_TLS).withReplacement((parsed, standard) -> supportedTls(parsed));
    }

    /** Accepts the policies for certificates, and replaces any other text with the strictest one. */
    static OptionType<String> clientAuth() {
        return OptionType.oneOfIgnoringCase("need", "want", "none").withReplacement((parsed, standard) -> "need");
    }

    static OptionType<List<String>> cipherSuites() {
        return OptionType.words("JDK cipher suite names, separated by commas, or empty for the JDK's defaults");
    }

    /** Accepts the key store types and the empty string. */
    static OptionType<String> storeTypes() {
        return OptionType.oneOfIgnoringCase(
                Stream.concat(Stream.of(""), StoreFile.TYPES.stream()).toArray(String[]::new));
    }

    static List<ServerOption<?>> rows() {
        return ROWS;
    }

    private static ServerOption<String> storeType(String key, String of) {
        return row(
                key,
                storeTypes(),
                "",
                "Format of " + of + ". If it is empty, it is inferred from the file extension: .jks, .p12 or .pem.");
    }

    private static ServerOption<String> passwordPath(String store) {
        return row(
                store + ".passwordPath",
                OptionType.optionalFiles(),
                "",
                "File that contains the password. It overrides " + store + ".password.");
    }

    private static <T> ServerOption<T> row(String key, OptionType<T> type, T defaultValue, String text) {
        return add(new ServerOption<>(key, "zookeeper." + key, type, defaultValue, text));
    }

    private static <T> ServerOption<T> add(ServerOption<T> option) {
        ROWS.add(option);
        return option;
    }
}
