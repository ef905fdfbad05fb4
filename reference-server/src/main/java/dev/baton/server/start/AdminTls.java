package dev.baton.server.start;

import dev.baton.server.net.http.AdminHttpServer;
import dev.baton.server.net.tls.TlsMaterial;
import dev.baton.server.net.tls.TlsSettings.ClientAuth;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.PeerOptions;
import dev.baton.server.options.ServerOption;
import dev.baton.server.options.ServerOptions;
import org.jspecify.annotations.Nullable;

/**
 * Validates and converts the TLS options of the admin HTTP server. As in Apache ZooKeeper, it uses the same key and
 * trust stores as the connections between members.
 */
final class AdminTls {
    private AdminTls() {}

    /** Returns whether TLS is enabled on the admin port. */
    static boolean isOn(ServerOptions options) {
        return options.get(AdminOptions.FORCE_HTTPS) || options.get(AdminOptions.PORT_UNIFICATION);
    }

    /**
     * Returns the TLS settings of the HTTP port, or null if it does not use TLS. This method reads each file once to
     * check it.
     *
     * @throws InvalidOptionException if an option is missing, or if a file cannot be used; the message names the option
     */
    static AdminHttpServer.@Nullable Tls settings(ServerOptions options) {
        if (!isOn(options)) {
            return null;
        }
        boolean certificates = options.get(AdminOptions.NEED_CLIENT_AUTH);
        require(options, PeerOptions.TLS.keyStore.location(), "a file with the server's key and certificates");
        if (certificates && TlsMapper.MEMBERS.acceptingTrust(options) == null) {
            require(options, PeerOptions.TLS.trustStore.location(), "a file with the certificates to trust");
        }
        TlsMaterial material = TlsMapper.MEMBERS.accepting(options, certificates ? ClientAuth.NEED : ClientAuth.WANT);
        return new AdminHttpServer.Tls(
                material, !options.get(AdminOptions.FORCE_HTTPS), ClientTls.identityRule(options));
    }

    private static void require(ServerOptions options, ServerOption<String> option, String allowed) {
        if (options.get(option).isEmpty()) {
            throw new InvalidOptionException("Option " + option
                    + ": it is empty, but TLS on the admin port needs it. Expected " + allowed + ".");
        }
    }
}
