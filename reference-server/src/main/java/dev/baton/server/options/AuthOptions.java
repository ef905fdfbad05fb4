package dev.baton.server.options;

import java.util.ArrayList;
import java.util.List;

/**
 * The options that say which identities clients need, and which rights these identities have, with the names of Apache
 * ZooKeeper. {@link OptionTable#rows()} includes them.
 */
public final class AuthOptions {
    private static final List<ServerOption<?>> ROWS = new ArrayList<>();

    public static final ServerOption<Boolean> ENFORCED = row(
            "enforce.auth.enabled",
            OptionType.propertyFlags(),
            false,
            "Whether a client must have an identity of one of enforce.auth.schemes before its first request. Otherwise"
                    + " the server refuses the request and closes the connection.");
    public static final ServerOption<List<String>> ENFORCED_SCHEMES = row(
            "enforce.auth.schemes",
            OptionType.words("names of authentication schemes, separated by commas"),
            List.of(),
            "Schemes of which a client needs one, for example sasl,x509.");
    public static final ServerOption<Boolean> SASL_REQUIRED = row(
            "sessionRequireClientSASLAuth",
            OptionType.propertyFlags(),
            false,
            "Whether clients must authenticate with SASL. This replaces both options before.");
    public static final ServerOption<Boolean> SASL_FAILURE_ALLOWED = row(
            "allowSaslFailedClients",
            OptionType.propertyFlags(),
            false,
            "Whether a client whose SASL authentication fails keeps its connection, without an identity. This has no"
                    + " effect if SASL is required.");
    public static final ServerOption<List<String>> SUPER_USERS = row(
            "superUser",
            OptionType.words("users of SASL, separated by commas, or empty"),
            List.of(),
            "Users of SASL that pass all access checks. Further options superUser.N add more.");
    public static final ServerOption<String> SUPER_PASSWORD = row(
            "SASLAuthenticationProvider.superPassword",
            OptionType.passwords("any text, or empty"),
            "",
            "Password of the user super for DIGEST-MD5. It replaces the password in the JAAS file.");
    public static final ServerOption<String> ANY_SASL_USER = row(
            "letAnySaslUserDoX",
            OptionType.texts("an id, or empty"),
            "",
            "The id that stands for all users of SASL in access control lists.");
    public static final ServerOption<String> AUTH_TO_LOCAL = row(
            "security.auth_to_local",
            OptionType.texts("rules with the form of MIT Kerberos"),
            "DEFAULT",
            "Rules that derive the first part of a user from its Kerberos principal.");
    public static final ServerOption<Boolean> HOST_REMOVED = row(
            "kerberos.removeHostFromPrincipal",
            OptionType.propertyFlags(),
            false,
            "Whether the user of bob/host@REALM is bob@REALM.");
    public static final ServerOption<Boolean> REALM_REMOVED = row(
            "kerberos.removeRealmFromPrincipal",
            OptionType.propertyFlags(),
            false,
            "Whether the user of bob@REALM is bob. This applies only to principals that match a rule of"
                    + " security.auth_to_local.");
    public static final ServerOption<List<String>> ENSEMBLE_NAMES = row(
            "ensembleAuthName",
            OptionType.words("names separated by commas, or empty for any name"),
            List.of(),
            "Names of this ensemble. If a client expects another one by the scheme ensemble, the server closes its"
                    + " connection. This needs the EnsembleAuthenticationProvider in authProvider.N.");

    private AuthOptions() {}

    static List<ServerOption<?>> rows() {
        return ROWS;
    }

    private static <T> ServerOption<T> row(String key, OptionType<T> type, T defaultValue, String text) {
        ServerOption<T> option = new ServerOption<>(key, "zookeeper." + key, type, defaultValue, text);
        ROWS.add(option);
        return option;
    }
}
