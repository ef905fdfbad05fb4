package dev.baton.server.net.tls;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of the server.
 *
 * @param key the server's own key and certificates
 * @param trust certificates of trusted clients or of their issuers, or null if the server requests no certificates
 * @param clientAuth whether clients must send certificates
 * @param protocols allowed versions of TLS
 * @param ciphers allowed cipher suites; empty for the defaults of the JDK
 * @param revocation how the server finds out whether a certificate was revoked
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
        /** Only by revocation lists: those in the trust file, and those that the JDK may download. */
        LISTS,
        /** By querying the OCSP responder, falling back to revocation lists if it does not answer. */
        ONLINE
    }

    public TlsSettings {
        protocols = List.copyOf(protocols);
        ciphers = List.copyOf(ciphers);
    }
}
