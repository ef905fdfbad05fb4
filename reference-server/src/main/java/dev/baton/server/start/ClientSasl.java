package dev.baton.server.start;

import dev.baton.server.net.sasl.JaasSection;
import dev.baton.server.net.sasl.PrincipalNames;
import dev.baton.server.net.sasl.SaslMechanism;
import dev.baton.server.options.AuthOptions;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import java.net.URI;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks the SASL options for clients and reads the JAAS file. */
final class ClientSasl {
    private ClientSasl() {}

    private static boolean isOn(ServerOptions options) {
        return options.get(SecurityOptions.AUTH_PROVIDERS).contains(SecurityOptions.SASL_PROVIDER);
    }

    /**
     * Checks the options without reading any file.
     *
     * @throws InvalidOptionException if options contradict each other; the message names them
     */
    static void check(ServerOptions options) {
        if (isOn(options)) {
            names(options, "");
        }
    }

    /**
     * Returns the SASL mechanism for clients, or null if SASL is disabled or has no users.
     *
     * @throws InvalidOptionException if the server cannot use the JAAS file
     */
    static @Nullable SaslMechanism mechanism(ServerOptions options, Consumer<String> warnings) {
        if (!isOn(options)) {
            return null;
        }
        String jaas = options.get(SecurityOptions.JAAS_CONFIG);
        String section = options.get(SecurityOptions.SASL_SECTION);
        SaslMechanism mechanism = jaas.isEmpty() ? null : read(options, jaas, section);
        if (mechanism == null) {
            warnings.accept("Option " + SecurityOptions.JAAS_CONFIG + ": authProvider enables SASL, but no client can"
                    + " log in. Expected a JAAS file whose section '" + section + "' has a principal or users.");
        }
        return mechanism;
    }

    private static @Nullable SaslMechanism read(ServerOptions options, String jaas, String section) {
        PrincipalNames names = names(options, PrincipalNames.defaultRealm());
        try {
            return JaasSection.read(file(jaas), section, names, options.get(AuthOptions.SUPER_PASSWORD));
        } catch (IllegalArgumentException e) {
            throw new InvalidOptionException("Option " + SecurityOptions.JAAS_CONFIG + ": " + e.getMessage() + ".");
        }
    }

    private static PrincipalNames names(ServerOptions options, String defaultRealm) {
        try {
            return PrincipalNames.of(
                    options.get(AuthOptions.AUTH_TO_LOCAL),
                    options.get(AuthOptions.HOST_REMOVED),
                    options.get(AuthOptions.REALM_REMOVED),
                    defaultRealm);
        } catch (IllegalArgumentException e) {
            throw new InvalidOptionException("Option " + AuthOptions.AUTH_TO_LOCAL + ": " + e.getMessage()
                    + ". Expected DEFAULT or rules such as RULE:[1:$1@$0](.*@EXAMPLE.COM)s/@.*//.");
        }
    }

    /**
     * Returns the JAAS file that an option value refers to. As in the JDK, the value is a path or a URL. The JDK allows
     * a leading {@code =} to exclude other files; this server never reads others.
     */
    static Path file(String value) {
        String only = value.startsWith("=") ? value.substring(1) : value;
        return only.startsWith("file:") ? Path.of(URI.create(only)) : Path.of(only);
    }
}
