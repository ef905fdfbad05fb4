package dev.baton.server.net.tls;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The server's TLS settings.
 *
 * @param key the server's own key and certificates
 * @param trust the certificates of trusted clients or their issuers, or null if the server requests no certificates
 * @param clientAuth whether clients must send certificates
 * @param protocols the allowed TLS versions
 * @param ciphers the allowed cipher suites, or empty for the JDK's defaults
 * @param revocation how the server checks whether a certificate has been revoked
 */
public record TlsSettings(
        StoreFile key,
        @Nullable StoreFile trust,
        ClientAuth clientAuth,
        List<String> protocols,
        List<String> ciphers,
        Revocation revocation) {
    /** Whether clients must send certificates. */
    public enum ClientAuth {
        /** The server does not request a certificate. */
        NONE,
        /**
         * The server requests a certificate and also accepts clients without one. It refuses a certificate that it does
         * not trust.
         */
        WANT,
        /** The server requires a certificate. */
        NEED
    }

    /** How the server checks whether a certificate has been revoked. */
    public enum Revocation {
        /** Revocation is not checked. */
        UNCHECKED,
        /** Revocation is checked only against CRLs: those in the trust file, and any that the JDK downloads. */
        LISTS,
        /** Revocation is checked with the OCSP responder, falling back to CRLs if it does not answer. */
        ONLINE
    }

    public TlsSettings {
        protocols = List.copyOf(protocols);
        ciphers = List.copyOf(ciphers);
    }
}
