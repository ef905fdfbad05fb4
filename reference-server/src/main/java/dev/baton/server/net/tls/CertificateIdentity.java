package dev.baton.server.net.tls;

import dev.baton.data.AclId;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives the ACL identity of a peer from its certificate. */
public final class CertificateIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateIdentity.class);

    private static final String SCHEME = "x509";

    private CertificateIdentity() {}

    /**
     * Returns the identity of the other side, or an empty list if it has sent no certificate.
     *
     * @param rule derives the identity from the certificate, or null to use the subject in RFC 2253 format
     */
    public static List<AclId> of(SSLSession session, @Nullable IdentityRule rule) {
        try {
            Certificate[] chain = session.getPeerCertificates();
            if (chain.length > 0 && chain[0] instanceof X509Certificate own) {
                return List.of(new AclId(SCHEME, IdentityRule.identityOf(own, rule)));
            }
        } catch (SSLPeerUnverifiedException e) {
            LOG.debug("the client presented no certificate");
        }
        return List.of();
    }
}
