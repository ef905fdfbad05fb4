package dev.baton.server.net.peer;

import dev.baton.server.net.sasl.SaslLogin;
import dev.baton.server.net.sasl.SaslMechanism;
import dev.baton.server.net.tls.TlsMaterial;
import org.jspecify.annotations.Nullable;

/**
 * How members encrypt their connections and authenticate each other.
 *
 * @param tls the TLS settings, or null if this member neither uses nor accepts TLS
 * @param sasl the SASL settings, or null if SASL is disabled
 */
public record PeerSecurity(@Nullable Tls tls, @Nullable Sasl sasl) {
    /** No security: neither TLS nor SASL. */
    public static final PeerSecurity NONE = new PeerSecurity(null, null);

    /**
     * The TLS settings.
     *
     * @param accepting creates the SSL engines for the connections that this member accepts
     * @param connecting creates the SSL engines for the connections that it opens
     * @param connects whether this member uses TLS for the connections that it opens
     * @param admitsPlain whether it also accepts connections without TLS
     * @param checksHost whether the certificate must contain the host to which this member connects
     * @param checksCallers whether the certificate of a connecting member must contain the host of its server entry
     * @param sharedCertificate whether all members have the same certificate, so that the certificate of an unlisted
     *     member must contain this member's own host
     * @param detectionMillis the timeout for the first byte of a connection
     */
    public record Tls(
            TlsMaterial accepting,
            TlsMaterial connecting,
            boolean connects,
            boolean admitsPlain,
            boolean checksHost,
            boolean checksCallers,
            boolean sharedCertificate,
            long detectionMillis) {}

    /**
     * The SASL settings.
     *
     * @param login the credentials with which this member authenticates to others, or null if it connects without any
     * @param accepted the mechanism that checks other members' logins
     * @param required whether this member refuses members that do not log in
     */
    public record Sasl(@Nullable SaslLogin login, SaslMechanism accepted, boolean required) {}
}
