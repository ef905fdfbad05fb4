package dev.baton.server.net.peer;

import dev.baton.server.net.sasl.SaslLogin;
import dev.baton.server.net.sasl.SaslMechanism;
import dev.baton.server.net.tls.TlsMaterial;
import org.jspecify.annotations.Nullable;

/**
 * How members encrypt their connections and prove their identity to each other.
 *
 * @param tls settings for TLS, or null if this member neither uses nor accepts it
 * @param sasl settings for SASL, or null if it is off
 */
public record PeerSecurity(@Nullable Tls tls, @Nullable Sasl sasl) {
    /** Neither TLS nor SASL. */
    public static final PeerSecurity NONE = new PeerSecurity(null, null);

    /**
     * The settings for TLS.
     *
     * @param material creates the engines
     * @param connects whether this member uses TLS for the connections that it opens
     * @param admitsPlain whether it also accepts connections without TLS
     * @param checksHost whether the certificate must contain the host to which this member connects
     * @param checksCallers whether the certificate of a connecting member must contain the host of its server entry
     * @param sharedCertificate whether all members have the same certificate, so that the certificate of an unlisted
     *     member must contain this member's own host
     * @param detectionMillis timeout for the first byte of a connection
     */
    public record Tls(
            TlsMaterial material,
            boolean connects,
            boolean admitsPlain,
            boolean checksHost,
            boolean checksCallers,
            boolean sharedCertificate,
            long detectionMillis) {}

    /**
     * The settings for SASL.
     *
     * @param login the credentials with which this member authenticates to others, or null if it connects without one
     * @param accepted the logins that it accepts
     * @param required whether it refuses members without a login
     */
    public record Sasl(@Nullable SaslLogin login, SaslMechanism accepted, boolean required) {}
}
