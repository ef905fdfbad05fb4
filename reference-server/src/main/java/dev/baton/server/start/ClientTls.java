package dev.baton.server.start;

import dev.baton.server.net.tls.IdentityRule;
import dev.baton.server.net.tls.TlsMaterial;
import dev.baton.server.net.tls.TlsSettings.ClientAuth;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the TLS options for clients and creates the TLS material from them. */
final class ClientTls {
    static final TlsOptionGroup GROUP = new TlsOptionGroup(
            new TlsOptionGroup.Store(
                    SecurityOptions.KEY_STORE,
                    SecurityOptions.KEY_STORE_TYPE,
                    SecurityOptions.KEY_STORE_PASSWORD,
                    SecurityOptions.KEY_STORE_PASSWORD_PATH,
                    SecurityOptions.KEY_STORE_KEY_PATH),
            new TlsOptionGroup.Store(
                    SecurityOptions.TRUST_STORE,
                    SecurityOptions.TRUST_STORE_TYPE,
                    SecurityOptions.TRUST_STORE_PASSWORD,
                    SecurityOptions.TRUST_STORE_PASSWORD_PATH),
            new TlsOptionGroup.Store(
                    SecurityOptions.SERVER_TRUST_STORE,
                    SecurityOptions.SERVER_TRUST_STORE_TYPE,
                    SecurityOptions.SERVER_TRUST_STORE_PASSWORD,
                    SecurityOptions.SERVER_TRUST_STORE_PASSWORD_PATH),
            SecurityOptions.CLIENT_AUTH,
            SecurityOptions.PROTOCOL,
            SecurityOptions.ENABLED_PROTOCOLS,
            SecurityOptions.CIPHER_SUITES,
            SecurityOptions.CRL,
            SecurityOptions.OCSP);

    private ClientTls() {}

    /**
     * Checks the options without reading any file.
     *
     * @throws InvalidOptionException if options contradict each other; the message names them
     */
    static void check(ServerOptions options) {
        int secure = options.secureClientPort();
        if (secure > 0 && options.hasPlainPort() && secure == options.clientPort()) {
            throw new InvalidOptionException("Options secureClientPort and clientPort: both have the value " + secure
                    + ". Use two different ports, only secureClientPort, or clientPort with"
                    + " client.portUnification=true.");
        }
        if (!options.isTlsEnabled()) {
            return;
        }
        if (options.get(SecurityOptions.KEY_STORE).isEmpty()) {
            throw new InvalidOptionException("Option ssl.keyStore.location: it is empty, but secureClientPort,"
                    + " client.portUnification or a TLS port in this member's entry needs it. Expected a file with the"
                    + " server's key and certificates.");
        }
        if (GROUP.clientAuth(options) == ClientAuth.NEED && GROUP.acceptingTrust(options) == null) {
            throw new InvalidOptionException("Option ssl.trustStore.location: it is empty, but ssl.clientAuth is '"
                    + options.get(SecurityOptions.CLIENT_AUTH)
                    + "'. Expected a file with the certificates to trust, or ssl.clientAuth=none.");
        }
        int group = options.get(SecurityOptions.IDENTITY_GROUP);
        Pattern part = Pattern.compile(options.get(SecurityOptions.IDENTITY_PART));
        if (group > part.matcher("").groupCount()) {
            throw new InvalidOptionException("Options " + SecurityOptions.IDENTITY_GROUP + " and "
                    + SecurityOptions.IDENTITY_PART + ": the expression has no group " + group + ".");
        }
        GROUP.key().file(options);
    }

    /**
     * Returns the keys and certificates for TLS, or null if the server accepts no TLS. This method reads each file once
     * to check it.
     *
     * @throws InvalidOptionException if a file cannot be used; the message names its option
     */
    static @Nullable TlsMaterial material(ServerOptions options, Consumer<String> warnings) {
        if (!options.isTlsEnabled()) {
            return null;
        }
        check(options); // The TLS port may come from a stored entry, which the first check did not see.
        ClientAuth auth = GROUP.clientAuth(options);
        if (auth == ClientAuth.WANT && GROUP.acceptingTrust(options) == null) {
            warnings.accept("Option " + SecurityOptions.CLIENT_AUTH + ": without " + SecurityOptions.TRUST_STORE
                    + ", the server does not ask clients for certificates.");
        }
        return GROUP.accepting(options, auth);
    }

    /** Returns whether a client on another machine can connect only with a trusted certificate. */
    static boolean requiresCertificates(ServerOptions options, boolean plainPortOpen) {
        // A plaintext port on one address, usually the loopback, may be out of reach for callers of the admin port.
        boolean plainForAll =
                plainPortOpen && OptionMapper.clientEndpoint(options).isEverywhere();
        return options.isTlsEnabled() && GROUP.clientAuth(options) == ClientAuth.NEED && !plainForAll;
    }

    /** Returns the rule that derives a client's identity from its certificate, or null to use the subject. */
    static @Nullable IdentityRule identityRule(ServerOptions options) {
        return options.get(SecurityOptions.IDENTITY_SOURCE).equals(SecurityOptions.SUBJECT)
                ? null
                : new IdentityRule(
                        options.get(SecurityOptions.IDENTITY_NAME_TYPE),
                        Pattern.compile(options.get(SecurityOptions.IDENTITY_NAME)),
                        Pattern.compile(options.get(SecurityOptions.IDENTITY_PART)),
                        options.get(SecurityOptions.IDENTITY_GROUP));
    }
}
