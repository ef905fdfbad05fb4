package dev.baton.server.options;

import dev.baton.data.InternalApi;
import java.util.ArrayList;
import java.util.List;

/**
 * The options for TLS and client authentication, named as in Apache ZooKeeper. {@link OptionTable#rows()} includes
 * them.
 */
@InternalApi
public final class SecurityOptions {
    private static final List<ServerOption<?>> ROWS = new ArrayList<>();

    private static final String PROVIDERS = "org.apache.zookeeper.server.auth.";

    /** The authentication provider that enables SASL. */
    public static final String SASL_PROVIDER = PROVIDERS + "SASLAuthenticationProvider";

    /** The authentication provider of the scheme x509. */
    public static final String X509_PROVIDER = PROVIDERS + "X509AuthenticationProvider";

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
    public static final TlsOptionGroup TLS = new TlsOptionGroup(ROWS, "ssl.", "clients");
    public static final ServerOption<Integer> HANDSHAKES_MAX = row(
            "netty.server.outstandingHandshake.limit",
            OptionType.propertyInts(-1, 1_000_000, "handshakes"),
            1_000,
            "Maximum number of concurrent TLS handshakes. A further one evicts an idle one, or is refused. 0"
                    + " and -1 mean no limit, which is Apache ZooKeeper's default.");

    // Client authentication

    public static final ServerOption<String> X509_SUPER_USER = row(
            "X509AuthenticationProvider.superUser",
            OptionType.texts("the subject of a certificate, or empty for no super user"),
            "",
            "Subject of the super user's certificate. A client with this certificate bypasses all ACL checks.");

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

    static List<ServerOption<?>> rows() {
        return ROWS;
    }

    private static <T> ServerOption<T> row(String key, OptionType<T> type, T defaultValue, String text) {
        return add(new ServerOption<>(key, "zookeeper." + key, type, defaultValue, text));
    }

    private static <T> ServerOption<T> add(ServerOption<T> option) {
        ROWS.add(option);
        return option;
    }
}
