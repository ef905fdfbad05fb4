package dev.baton.server.net.client;

import dev.baton.server.net.sasl.SaslMechanism;
import dev.baton.server.net.tls.IdentityRule;
import dev.baton.server.net.tls.TlsMaterial;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The security protocols that clients can use.
 *
 * @param tls settings for TLS, or null if TLS is off
 * @param sasl the SASL mechanism, or null if SASL is off
 * @param providers checks of auth packets outside of the state machine, by the names of their schemes
 */
public record ClientSecurity(@Nullable Tls tls, @Nullable SaslMechanism sasl, Map<String, CredentialCheck> providers) {
    /**
     * The settings for TLS.
     *
     * @param material creates the engines
     * @param unified whether the plaintext port also accepts TLS
     * @param handshakesMax maximum number of concurrent handshakes; less than 1 for no limit
     * @param detectionMillis timeout for the first byte of a connection
     * @param identity chooses the identity of a client from its certificate; null for the subject
     */
    public record Tls(
            TlsMaterial material,
            boolean unified,
            int handshakesMax,
            long detectionMillis,
            @Nullable IdentityRule identity) {}
}
