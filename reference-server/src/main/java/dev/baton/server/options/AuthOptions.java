package dev.baton.server.options;

import dev.baton.data.InternalApi;
import java.util.ArrayList;
import java.util.List;

/**
 * The options for required authentication and for authorization, named as in Apache ZooKeeper.
 * {@link OptionTable#rows()} includes them.
 */
@InternalApi
public final class AuthOptions {
    private static final List<ServerOption<?>> ROWS = new ArrayList<>();

    public static final ServerOption<Boolean> ENFORCED = row(
            "enforce.auth.enabled",
            OptionType.propertyFlags(),
            false,
            "Whether a client must authenticate with one of enforce.auth.schemes before its first"
                    + " request. Otherwise the server refuses the request and closes the connection.");
    public static final ServerOption<List<String>> ENFORCED_SCHEMES = row(
            "enforce.auth.schemes",
            OptionType.words("names of authentication schemes, separated by commas"),
            List.of(),
            "Authentication schemes, of which a client must use at least one, for example sasl,x509.");
    public static final ServerOption<Boolean> SASL_REQUIRED = row(
            "sessionRequireClientSASLAuth",
            OptionType.propertyFlags(),
            false,
            "Whether clients must authenticate with SASL. This overrides enforce.auth.enabled and"
                    + " enforce.auth.schemes.");
    public static final ServerOption<Boolean> SASL_FAILURE_ALLOWED = row(
            "allowSaslFailedClients",
            OptionType.propertyFlags(),
            false,
            "Whether a client whose SASL authentication fails keeps its connection, without an identity. This has no"
                    + " effect if SASL is required.");
    public static final ServerOption<List<String>> SUPER_USERS = row(
            "superUser",
            OptionType.words("SASL users, separated by commas, or empty"),
            List.of(),
            "SASL users that bypass all ACL checks. Use superUser.N to add more.");
    public static final ServerOption<String> SUPER_PASSWORD = row(
            "SASLAuthenticationProvider.superPassword",
            OptionType.passwords("any text, or empty"),
            "",
            "Password of the user super for DIGEST-MD5. It overrides the password in the JAAS file.");
    public static final ServerOption<String> ANY_SASL_USER = row(
            "letAnySaslUserDoX",
            OptionType.texts("an id, or empty"),
            "",
            "The ID that matches every SASL user in an ACL.");
    public static final ServerOption<String> AUTH_TO_LOCAL = row(
            "security.auth_to_local",
            OptionType.texts("rules in MIT Kerberos format"),
            "DEFAULT",
            "Rules that derive the first part of a user name from a Kerberos principal.");
    public static final ServerOption<Boolean> HOST_REMOVED = row(
            "kerberos.removeHostFromPrincipal",
            OptionType.propertyFlags(),
            false,
            "Whether to remove the host from a Kerberos principal, so that bob/host@REALM becomes" + " bob@REALM.");
    public static final ServerOption<Boolean> REALM_REMOVED = row(
            "kerberos.removeRealmFromPrincipal",
            OptionType.propertyFlags(),
            false,
            "Whether to remove the realm from a Kerberos principal, so that bob@REALM becomes bob."
                    + " This applies only to principals that match a rule of security.auth_to_local.");
    public static final ServerOption<List<String>> ENSEMBLE_NAMES = row(
            "ensembleAuthName",
            OptionType.words("names separated by commas, or empty for any name"),
            List.of(),
            "Names of this ensemble. If a client asks for a different name with the ensemble"
                    + " authentication scheme, the server closes its connection. This requires the"
                    + " EnsembleAuthenticationProvider in authProvider.N.");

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
