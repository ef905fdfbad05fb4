package dev.baton.server.start;

import dev.baton.data.AclId;
import dev.baton.server.auth.AuthPolicy;
import dev.baton.server.net.client.CredentialCheck;
import dev.baton.server.options.AuthOptions;
import dev.baton.server.options.AuthenticationProvider;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts the authentication options into the server's policy, and creates the authentication providers. */
public final class ClientAuth {
    private static final Logger LOG = LoggerFactory.getLogger(ClientAuth.class);
    private static final String APACHE = "org.apache.zookeeper.server.auth.";
    private static final String KEY_PROVIDER = APACHE + "KeyAuthenticationProvider";
    private static final String ENSEMBLE_PROVIDER = APACHE + "EnsembleAuthenticationProvider";

    /** The Apache ZooKeeper providers that are built in, so their classes are not needed. */
    private static final Set<String> BUILT_IN = Set.of(
            SecurityOptions.SASL_PROVIDER,
            KEY_PROVIDER,
            ENSEMBLE_PROVIDER,
            SecurityOptions.X509_PROVIDER,
            APACHE + "DigestAuthenticationProvider",
            APACHE + "IPAuthenticationProvider");

    /** The built-in schemes that no provider may redefine. */
    private static final Set<String> RESERVED_SCHEMES =
            Set.of("world", "auth", "super", "digest", "ip", "x509", "sasl", "key", "ensemble");

    private ClientAuth() {}

    /**
     * Returns the providers that are not built in, by scheme name.
     *
     * @throws InvalidOptionException if the server cannot use a class
     */
    static Map<String, CredentialCheck> providers(ServerOptions options, Consumer<String> warnings) {
        Map<String, CredentialCheck> byScheme = new TreeMap<>();
        for (String name : providerClasses(options)) {
            AuthenticationProvider provider = create(name);
            if (provider == null) {
                // Apache ZooKeeper starts too. Without the scheme, its ACL entries admit nobody.
                warnings.accept("Option authProvider: the class " + name
                        + " is not on the class path, so its scheme is missing.");
                continue;
            }
            String scheme = schemeOf(name, provider);
            if (byScheme.put(scheme, (client, proof) -> check(provider, scheme, client, proof)) != null) {
                throw refused(name, "another provider already uses the scheme '" + scheme + "'");
            }
        }
        return byScheme;
    }

    /** Returns the class names of the providers that are not built in. */
    public static List<String> providerClasses(ServerOptions options) {
        return options.get(SecurityOptions.AUTH_PROVIDERS).stream()
                .filter(name -> !BUILT_IN.contains(name))
                .toList();
    }

    /** Creates a provider, or returns null if there is no such class. */
    private static @Nullable AuthenticationProvider create(String name) {
        try {
            Class<?> type = Class.forName(name, true, loader());
            if (!AuthenticationProvider.class.isAssignableFrom(type)) {
                throw refused(name, "the class does not implement " + AuthenticationProvider.class.getName());
            }
            return (AuthenticationProvider) type.getConstructor().newInstance();
        } catch (ClassNotFoundException e) {
            return null;
        } catch (ReflectiveOperationException | LinkageError | SecurityException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw refused(name, "the server cannot create an instance of the class: " + cause);
        }
    }

    /**
     * Returns the class loader for providers. An application that embeds the server may have its classes in a loader
     * that the server's own loader cannot see.
     */
    private static ClassLoader loader() {
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        return context == null ? ClientAuth.class.getClassLoader() : context;
    }

    private static String schemeOf(String name, AuthenticationProvider provider) {
        String scheme;
        try {
            scheme = provider.scheme();
        } catch (RuntimeException | LinkageError e) {
            throw refused(name, "its scheme() method threw an exception: " + e);
        }
        if (scheme == null || !scheme.matches("[\\w.-]+") || RESERVED_SCHEMES.contains(scheme)) {
            throw refused(
                    name,
                    "its scheme is '" + scheme + "', but it must consist of letters, digits, '_', '.' and '-', and be"
                            + " none of " + new TreeSet<>(RESERVED_SCHEMES));
        }
        return scheme;
    }

    private static InvalidOptionException refused(String name, String reason) {
        return new InvalidOptionException(
                "Option authProvider: the server cannot use the class " + name + ": " + reason + ".");
    }

    /** Calls a provider, shielding the server from whatever it throws or returns. */
    @SuppressWarnings("CatchingUnchecked") // an error in a provider must affect only that client
    private static List<AclId> check(
            AuthenticationProvider provider, String scheme, InetAddress client, byte[] credentials) {
        try {
            Set<@Nullable String> ids = provider.authenticate(client, credentials);
            List<AclId> proved = new ArrayList<>();
            if (ids != null) {
                for (String id : ids) {
                    if (id != null && !id.isEmpty()) {
                        proved.add(new AclId(scheme, id));
                    }
                }
            }
            return List.copyOf(proved);
        } catch (Throwable e) {
            LOG.warn("authentication provider failed scheme={} client={}", scheme, client.getHostAddress(), e);
            return List.of();
        }
    }

    /**
     * Returns the authentication policy.
     *
     * @param providers the schemes of the providers that are not built in
     */
    public static AuthPolicy policy(ServerOptions options, Set<String> providers) {
        String superDigest = options.get(OptionTable.SUPER_DIGEST);
        String superX509 = options.get(SecurityOptions.X509_SUPER_USER);
        String anySaslUser = options.get(AuthOptions.ANY_SASL_USER);
        return new AuthPolicy(
                options.get(OptionTable.SKIP_ACL),
                superDigest.isEmpty() ? null : superDigest,
                options.get(OptionTable.DIGEST_ALGORITHM),
                superX509.isEmpty() ? null : superX509,
                new AuthPolicy.SaslPolicy(
                        Set.copyOf(options.get(AuthOptions.SUPER_USERS)),
                        anySaslUser.isEmpty() ? null : anySaslUser,
                        options.get(AuthOptions.SASL_FAILURE_ALLOWED)),
                requiredSchemes(options),
                new AuthPolicy.Schemes(
                        Set.copyOf(schemes(options, providers)), Set.copyOf(options.get(AuthOptions.ENSEMBLE_NAMES))));
    }

    /**
     * Returns the names of the enabled schemes, which are the same that Apache ZooKeeper would enable with these
     * options.
     */
    private static Set<String> schemes(ServerOptions options, Set<String> providers) {
        List<String> enabled = options.get(SecurityOptions.AUTH_PROVIDERS);
        Set<String> names = new TreeSet<>(providers);
        names.add("ip");
        if (options.get(OptionTable.DIGEST_ENABLED)) {
            names.add("digest");
        }
        if (enabled.contains(SecurityOptions.X509_PROVIDER) || options.isTlsEnabled() || AdminTls.isOn(options)) {
            names.add("x509");
        }
        if (enabled.contains(SecurityOptions.SASL_PROVIDER)) {
            names.add("sasl");
        }
        if (enabled.contains(KEY_PROVIDER)) {
            names.add("key");
        }
        if (enabled.contains(ENSEMBLE_PROVIDER)) {
            names.add("ensemble");
        }
        return names;
    }

    /** Returns whether any client can bypass all access checks, either as a super user or because ACLs are skipped. */
    public static boolean hasAdministrator(ServerOptions options) {
        Set<String> schemes = schemes(options, Set.of());
        return options.get(OptionTable.SKIP_ACL)
                || schemes.contains("digest")
                        && !options.get(OptionTable.SUPER_DIGEST).isEmpty()
                || schemes.contains("x509")
                        && !options.get(SecurityOptions.X509_SUPER_USER).isEmpty()
                || schemes.contains("sasl")
                        && !options.get(AuthOptions.SUPER_USERS).isEmpty();
    }

    private static Set<String> requiredSchemes(ServerOptions options) {
        if (options.get(AuthOptions.SASL_REQUIRED)) {
            return Set.of("sasl");
        }
        return options.get(AuthOptions.ENFORCED) ? Set.copyOf(options.get(AuthOptions.ENFORCED_SCHEMES)) : Set.of();
    }

    /**
     * Checks that clients have a way to authenticate with the required schemes.
     *
     * @throws InvalidOptionException if they do not
     */
    static void checkRequired(ServerOptions options, Set<String> providers) {
        Set<String> available = schemes(options, providers);
        available.remove("ensemble");
        boolean bySasl = options.get(AuthOptions.SASL_REQUIRED);
        String key = bySasl ? AuthOptions.SASL_REQUIRED.key() : AuthOptions.ENFORCED_SCHEMES.key();
        Set<String> required = requiredSchemes(options);
        if (required.isEmpty() && options.get(AuthOptions.ENFORCED)) {
            throw new InvalidOptionException("Option " + key + ": it is empty, but " + AuthOptions.ENFORCED
                    + " is true. Expected one or more of: " + String.join(", ", available) + ".");
        }
        for (String scheme : new TreeSet<>(required)) {
            if (!available.contains(scheme)) {
                throw new InvalidOptionException("Option " + key + ": no client can authenticate with the scheme '"
                        + scheme + "'. Available schemes: " + String.join(", ", available)
                        + ", and the schemes that authProvider.N adds.");
            }
        }
    }
}
