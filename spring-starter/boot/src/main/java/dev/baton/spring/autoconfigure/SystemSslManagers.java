package dev.baton.spring.autoconfigure;

import java.security.NoSuchAlgorithmException;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslManagerBundle;

/**
 * Replaces {@code SslBundle.systemDefault()}, which Spring Boot 3.4 does not have. An empty bundle is not enough,
 * because only the JVM's default context presents the certificate in {@code javax.net.ssl.keyStore}.
 */
final class SystemSslManagers implements SslManagerBundle {
    private final SslManagerBundle defaults = SslManagerBundle.from(null, null);

    static SslBundle bundle() {
        return SslBundle.of(null, null, null, null, new SystemSslManagers());
    }

    @Override
    public KeyManagerFactory getKeyManagerFactory() {
        return defaults.getKeyManagerFactory();
    }

    @Override
    public TrustManagerFactory getTrustManagerFactory() {
        return defaults.getTrustManagerFactory();
    }

    @Override
    public SSLContext createSslContext(String protocol) {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("cannot create the JVM's default SSL context", e);
        }
    }
}
