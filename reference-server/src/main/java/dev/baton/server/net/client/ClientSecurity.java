package dev.baton.server.net.client;

import dev.baton.server.net.sasl.SaslMechanism;
import dev.baton.server.net.tls.IdentityRule;
import dev.baton.server.net.tls.TlsMaterial;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The security protocols that clients can use.
 *
 * @param tls the TLS settings, or null if TLS is disabled
 * @param sasl the SASL mechanism, or null if SASL is disabled
 * @param providers the authentication providers that check auth packets outside the state machine, by scheme name
 */
public record ClientSecurity(@Nullable Tls tls, @Nullable SaslMechanism sasl, Map<String, CredentialCheck> providers) {
    /**
     * The TLS settings.
     *
     * @param material creates the SSL engines
     * @param unified whether the plaintext port also accepts TLS
     * @param handshakesMax the maximum number of concurrent handshakes, or less than 1 for no limit
     * @param detectionMillis the timeout for the first byte of a connection
     * @param identity derives a client's identity from its certificate, or null to use the subject
     */
    public record Tls(
            TlsMaterial material,
            boolean unified,
            int handshakesMax,
            long detectionMillis,
            @Nullable IdentityRule identity) {}
}
