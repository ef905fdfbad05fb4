package dev.baton.server.net.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;

/**
 * Adds the subject and the issuer to the error for a refused certificate, because the JDK's error names neither. The
 * JDK still verifies host names and algorithms, as it does for every plain {@link X509TrustManager}.
 */
record SubjectNamingTrustManager(X509TrustManager delegate) implements X509TrustManager {
    private static final int NAME_CHARS_MAX = 256;

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        try {
            delegate.checkClientTrusted(chain, authType);
        } catch (CertificateException e) {
            throw refusal(chain[0], e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        try {
            delegate.checkServerTrusted(chain, authType);
        } catch (CertificateException e) {
            throw refusal(chain[0], e);
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.getAcceptedIssuers();
    }

    private static CertificateException refusal(X509Certificate certificate, CertificateException e) {
        // The JDK chooses the TLS alert by the direct cause, which also has the more readable message.
        Throwable cause = e.getCause() == null ? e : e.getCause();
        return new CertificateException(
                "the certificate of '" + printable(certificate.getSubjectX500Principal()) + "', issued by '"
                        + printable(certificate.getIssuerX500Principal()) + "', is not trusted: " + cause.getMessage(),
                cause);
    }

    /** Anyone can choose the names in a refused certificate, and they end up in the log. */
    private static String printable(X500Principal principal) {
        String name = principal.getName().replaceAll("\\p{Cc}", "?");
        return name.substring(0, Math.min(name.length(), NAME_CHARS_MAX));
    }
}
