package dev.baton.server.net.tls;

import dev.baton.server.net.tls.TlsSettings.ClientAuth;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a member would accept its own certificates, in which case other members with the same trust stores do
 * too. Connections between members last for months, so a bad renewal would otherwise show only at the next election.
 *
 * @param accepting the settings for the connections that the member accepts
 * @param connecting the settings for the connections that it opens
 * @param serverHosts the hosts of which its server certificate must name one, or empty if names are not verified
 * @param clientHosts the same for its client certificate
 */
public record MemberCertificateCheck(
        TlsSettings accepting, TlsSettings connecting, List<String> serverHosts, List<String> clientHosts) {
    /** The key exchange algorithm that the JDK passes to a trust manager for TLS 1.3. */
    private static final String AUTH_TYPE = "UNKNOWN";

    /** Why the certificate in a key store would be refused. */
    public record Problem(StoreFile key, String reason) {
        @Override
        public String toString() {
            return "other members would refuse " + key + ": " + reason;
        }
    }

    /** The certificates for one side of a connection, and how the other side verifies them. */
    record Side(
            boolean client,
            StoreFile key,
            List<List<X509Certificate>> chains,
            X509TrustManager trust,
            List<String> hosts) {
        /** Returns null if one of the certificates is acceptable now. */
        private @Nullable Problem problem() {
            Problem problem = null;
            for (List<X509Certificate> chain : chains) {
                try {
                    verify(chain.toArray(X509Certificate[]::new));
                    return null;
                } catch (CertificateException e) {
                    problem = new Problem(key, String.valueOf(e.getMessage()));
                }
            }
            return problem;
        }

        private void verify(X509Certificate[] chain) throws CertificateException {
            if (client) {
                trust.checkClientTrusted(chain, AUTH_TYPE);
            } else {
                trust.checkServerTrusted(chain, AUTH_TYPE);
            }
            if (!hosts.isEmpty() && hosts.stream().noneMatch(host -> CertificateNames.include(chain[0], host))) {
                throw new CertificateException("the certificate does not name the host " + String.join(" or ", hosts));
            }
        }
    }

    /** Reads the files, and returns their first problem or null. This method can block. */
    public @Nullable Problem problem() {
        return problemOf(read());
    }

    /** Reads the files. The result can be checked again after they have been replaced. */
    List<Side> read() {
        List<Side> sides = new ArrayList<>();
        try {
            sides.add(side(false, accepting.key(), connecting, serverHosts));
            if (accepting.clientAuth() != ClientAuth.NONE) {
                sides.add(side(true, connecting.key(), accepting, clientHosts));
            }
        } catch (GeneralSecurityException e) {
            // The port that uses an unreadable file reports it, together with its option.
        }
        return sides;
    }

    private static Side side(boolean client, StoreFile key, TlsSettings verifier, List<String> hosts)
            throws GeneralSecurityException {
        return new Side(client, key, key.files().identity().chains(), TlsMaterial.trustManagers(verifier)[0], hosts);
    }

    static @Nullable Problem problemOf(List<Side> sides) {
        for (Side side : sides) {
            Problem problem = side.problem();
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    /** Returns whether a key store is one of the member's. Other ports often share it. */
    public boolean covers(StoreFile key) {
        return key.file().equals(accepting.key().file())
                || key.file().equals(connecting.key().file());
    }
}
