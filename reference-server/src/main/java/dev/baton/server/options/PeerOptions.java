package dev.baton.server.options;

import dev.baton.data.InternalApi;
import java.util.ArrayList;
import java.util.List;

/**
 * The options for TLS and authentication between members, named as in Apache ZooKeeper. {@link OptionTable#rows()}
 * includes them.
 */
@InternalApi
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
    public static final TlsOptionGroup TLS = new TlsOptionGroup(ROWS, "ssl.quorum.", "members");
    public static final TlsOptionGroup.Store CLIENT_KEY_STORE = TLS.store(
            "ssl.quorum.client.keyStore",
            "Key store for the connections that this member opens, whose certificate needs only the purpose"
                    + " clientAuth. If it is empty, ssl.quorum.keyStore serves both directions.");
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

    private static <T> ServerOption<T> row(String key, OptionType<T> type, T defaultValue, String text) {
        ServerOption<T> option = new ServerOption<>(key, "zookeeper." + key, type, defaultValue, text);
        ROWS.add(option);
        return option;
    }
}
