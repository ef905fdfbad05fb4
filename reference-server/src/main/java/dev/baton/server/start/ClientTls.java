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
public final class ClientTls {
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
        if (!SecurityOptions.TLS.keyStore.isSet(options)) {
            throw new InvalidOptionException("Option ssl.keyStore.location: it is empty, but secureClientPort,"
                    + " client.portUnification or a TLS port in this member's entry needs it. Expected a file with the"
                    + " server's key and certificates.");
        }
        if (TlsMapper.CLIENTS.clientAuth(options) == ClientAuth.NEED
                && TlsMapper.CLIENTS.acceptingTrust(options) == null) {
            throw new InvalidOptionException("Option ssl.trustStore.location: it is empty, but ssl.clientAuth is '"
                    + options.get(SecurityOptions.TLS.clientAuth)
                    + "'. Expected a file with the certificates to trust, or ssl.clientAuth=none.");
        }
        int group = options.get(SecurityOptions.IDENTITY_GROUP);
        Pattern part = Pattern.compile(options.get(SecurityOptions.IDENTITY_PART));
        if (group > part.matcher("").groupCount()) {
            throw new InvalidOptionException("Options " + SecurityOptions.IDENTITY_GROUP + " and "
                    + SecurityOptions.IDENTITY_PART + ": the expression has no group " + group + ".");
        }
        TlsMapper.file(options, SecurityOptions.TLS.keyStore);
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
        ClientAuth auth = TlsMapper.CLIENTS.clientAuth(options);
        if (auth == ClientAuth.WANT && TlsMapper.CLIENTS.acceptingTrust(options) == null) {
            warnings.accept("Option " + SecurityOptions.TLS.clientAuth + ": without "
                    + SecurityOptions.TLS.trustStore.location()
                    + ", the server does not ask clients for certificates.");
        }
        return TlsMapper.CLIENTS.accepting(options, auth);
    }

    /** Returns whether a client on another machine can connect only with a trusted certificate. */
    public static boolean requiresCertificates(ServerOptions options, boolean plainPortOpen) {
        // A plaintext port on one address, usually the loopback, may be out of reach for callers of the admin port.
        boolean plainForAll =
                plainPortOpen && OptionMapper.clientEndpoint(options).isEverywhere();
        return options.isTlsEnabled() && TlsMapper.CLIENTS.clientAuth(options) == ClientAuth.NEED && !plainForAll;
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
