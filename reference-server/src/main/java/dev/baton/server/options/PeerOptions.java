package dev.baton.server.options;

import java.util.ArrayList;
import java.util.List;

/**
 * The options for TLS and authentication between members, named as in Apache ZooKeeper. {@link OptionTable#rows()}
 * includes them.
 */
public final class PeerOptions {
    private static final List<ServerOption<?>> ROWS = new ArrayList<>();
    private static final String SECTION = "the name of a JAAS section";

    // TLS

    public static final ServerOption<Boolean> SSL_QUORUM = row(
            "sslQuorum",
            OptionType.flags(),
            false,
            "Ensembles: whether this member uses TLS to connect to other members, and requires it from them.");
    public static final ServerOption<Boolean> PORT_UNIFICATION = row(
            "portUnification",
            OptionType.flags(),
            false,
            "Ensembles: whether the quorum and election ports accept both TLS and plaintext"
                    + " connections. Use this only while migrating the members to TLS.");
    public static final ServerOption<String> KEY_STORE = row(
            "ssl.quorum.keyStore.location",
            OptionType.optionalFiles(),
            "",
            "Key store with this member's private key and certificates. If the file changes, it is"
                    + " reloaded for new connections.");
    public static final ServerOption<String> KEY_STORE_TYPE = storeType("ssl.quorum.keyStore");
    public static final ServerOption<String> KEY_STORE_PASSWORD = password("ssl.quorum.keyStore");
    public static final ServerOption<String> KEY_STORE_PASSWORD_PATH = passwordPath("ssl.quorum.keyStore");
    public static final ServerOption<String> KEY_STORE_KEY_PATH = keyPath("ssl.quorum.keyStore");

    public static final ServerOption<String> CLIENT_KEY_STORE = row(
            "ssl.quorum.client.keyStore.location",
            OptionType.optionalFiles(),
            "",
            "Key store for the connections that this member opens, whose certificate needs only the purpose"
                    + " clientAuth. If it is empty, ssl.quorum.keyStore serves both directions.");

    public static final ServerOption<String> CLIENT_KEY_STORE_TYPE = storeType("ssl.quorum.client.keyStore");
    public static final ServerOption<String> CLIENT_KEY_STORE_PASSWORD = password("ssl.quorum.client.keyStore");
    public static final ServerOption<String> CLIENT_KEY_STORE_PASSWORD_PATH =
            passwordPath("ssl.quorum.client.keyStore");
    public static final ServerOption<String> CLIENT_KEY_STORE_KEY_PATH = keyPath("ssl.quorum.client.keyStore");

    public static final ServerOption<String> TRUST_STORE = row(
            "ssl.quorum.trustStore.location",
            OptionType.optionalFiles(),
            "",
            "Certificates of the members or of their issuers. If the file changes, it is reloaded"
                    + " for new connections.");
    public static final ServerOption<String> TRUST_STORE_TYPE = storeType("ssl.quorum.trustStore");
    public static final ServerOption<String> TRUST_STORE_PASSWORD = password("ssl.quorum.trustStore");
    public static final ServerOption<String> TRUST_STORE_PASSWORD_PATH = passwordPath("ssl.quorum.trustStore");

    public static final ServerOption<String> SERVER_TRUST_STORE = row(
            "ssl.quorum.server.trustStore.location",
            OptionType.optionalFiles(),
            "",
            "Trust store for the connections that this member accepts. If it is empty, ssl.quorum.trustStore serves"
                    + " both directions.");

    public static final ServerOption<String> SERVER_TRUST_STORE_TYPE = storeType("ssl.quorum.server.trustStore");
    public static final ServerOption<String> SERVER_TRUST_STORE_PASSWORD = password("ssl.quorum.server.trustStore");
    public static final ServerOption<String> SERVER_TRUST_STORE_PASSWORD_PATH =
            passwordPath("ssl.quorum.server.trustStore");
    public static final ServerOption<String> CLIENT_AUTH = row(
            "ssl.quorum.clientAuth",
            SecurityOptions.clientAuth(),
            "need",
            "Whether a connecting member must present a certificate (need), can present one (want), or is not asked"
                    + " (none).");
    public static final ServerOption<Boolean> HOSTNAME_VERIFICATION = row(
            "ssl.quorum.hostnameVerification",
            OptionType.propertyFlags(),
            true,
            "Whether the certificate of a member must contain the host of its server entry.");
    public static final ServerOption<Boolean> CLIENT_HOSTNAME_VERIFICATION = row(
            "ssl.quorum.clientHostnameVerification",
            OptionType.propertyFlags(),
            true,
            "Whether host name verification also applies to members that connect to this one. It has"
                    + " no effect without ssl.quorum.hostnameVerification.");
    public static final ServerOption<String> PROTOCOL = row(
            "ssl.quorum.protocol",
            SecurityOptions.newestTls(),
            SecurityOptions.NEWEST_TLS,
            "Highest TLS version between members. They also accept TLSv1.2, unless"
                    + " ssl.quorum.enabledProtocols is set.");
    public static final ServerOption<List<String>> ENABLED_PROTOCOLS = row(
            "ssl.quorum.enabledProtocols",
            SecurityOptions.enabledTls(),
            List.of(),
            "TLS versions between members. If it is empty, ssl.quorum.protocol applies.");
    public static final ServerOption<List<String>> CIPHER_SUITES =
            row("ssl.quorum.ciphersuites", SecurityOptions.cipherSuites(), List.of(), "Cipher suites between members.");
    public static final ServerOption<Boolean> CRL = row(
            "ssl.quorum.crl", OptionType.propertyFlags(), false, "Like ssl.crl, but for the members' certificates.");
    public static final ServerOption<Boolean> OCSP = row(
            "ssl.quorum.ocsp", OptionType.propertyFlags(), false, "Like ssl.ocsp, but for the members' certificates.");
    public static final ServerOption<Integer> DETECTION_TIMEOUT = row(
            "ssl.quorum.handshakeDetectionTimeoutMillis",
            OptionType.propertyInts(1, 86_400_000, "milliseconds"),
            5_000,
            "How long a connecting member may take to send its first byte on a port that accepts TLS.");

    // SASL authentication

    public static final ServerOption<Boolean> SASL = row(
            "quorum.auth.enableSasl",
            OptionType.flags(),
            false,
            "Ensembles: whether members can authenticate each other with SASL, using Kerberos or a"
                    + " password. The credentials are in the JAAS file that java.security.auth.login.config names.");
    public static final ServerOption<Boolean> LEARNER_REQUIRES_SASL = row(
            "quorum.auth.learnerRequireSasl",
            OptionType.flags(),
            false,
            "Ensembles: whether this member logs in when it connects to another one.");
    public static final ServerOption<Boolean> SERVER_REQUIRES_SASL = row(
            "quorum.auth.serverRequireSasl",
            OptionType.flags(),
            false,
            "Ensembles: whether this member refuses connecting members that do not log in.");
    public static final ServerOption<String> LEARNER_SECTION = row(
            "quorum.auth.learner.saslLoginContext",
            OptionType.texts(SECTION),
            "QuorumLearner",
            "Section of the JAAS file with the Kerberos principal of this member and its keytab, or"
                    + " with the options username and password.");
    public static final ServerOption<String> SERVER_SECTION = row(
            "quorum.auth.server.saslLoginContext",
            OptionType.texts(SECTION),
            "QuorumServer",
            "Section of the JAAS file with the Kerberos principal for which other members request"
                    + " tickets, or with the users that this member accepts, as options such as user_bob=\"secret\".");
    public static final ServerOption<String> SERVICE_PRINCIPAL = row(
            "quorum.auth.kerberos.servicePrincipal",
            OptionType.texts("a principal like zkquorum/_HOST"),
            "zkquorum/localhost",
            "Kerberos principal of the other members. _HOST means the host of the server entry of each member.");

    private PeerOptions() {}

    static List<ServerOption<?>> rows() {
        return ROWS;
    }

    private static ServerOption<String> storeType(String store) {
        return row(
                store + ".type",
                SecurityOptions.storeTypes(),
                "",
                "Format of " + store + ".location. If it is empty, it is inferred from the file extension.");
    }

    private static ServerOption<String> password(String store) {
        return row(
                store + ".password",
                OptionType.passwords(SecurityOptions.PASSWORD),
                "",
                "Password of " + store + ".location.");
    }

    private static ServerOption<String> passwordPath(String store) {
        return row(
                store + ".passwordPath",
                OptionType.optionalFiles(),
                "",
                "File that contains the password. It overrides " + store + ".password.");
    }

    private static ServerOption<String> keyPath(String store) {
        return row(
                store + ".keyPath",
                OptionType.optionalFiles(),
                "",
                "PEM file with the private key, if " + store
                        + ".location has only the certificates, as in a Kubernetes Secret.");
    }

    private static <T> ServerOption<T> row(String key, OptionType<T> type, T defaultValue, String text) {
        ServerOption<T> option = new ServerOption<>(key, "zookeeper." + key, type, defaultValue, text);
        ROWS.add(option);
        return option;
    }
}
