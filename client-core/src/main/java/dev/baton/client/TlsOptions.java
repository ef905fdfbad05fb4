package dev.baton.client;

import dev.baton.client.tls.FileContexts;
import dev.baton.client.tls.KeyFiles;
import dev.baton.client.tls.TlsEngines;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Options for TLS, for {@link ClientOptions#withTls(TlsOptions)}. Immutable: each {@code with} method returns a changed
 * copy.
 *
 * <p>Keys and certificates come from files or from a supplier of an {@link SSLContext}. The client reads them again for
 * each connection, so a replaced file takes effect with the next connection. If the client has a certificate and the
 * server supports the scheme {@code x509}, the certificate also authenticates the client.
 *
 * <p>The JDK compares the server's certificate with the host of the connect string, as for HTTPS. The host must be a
 * subject alternative name. The common name counts only in a certificate without alternative names.
 */
public final class TlsOptions {
    /** Trusts the certificates that the JDK trusts, and sends no certificate of the client. */
    public static final TlsOptions DEFAULT = new TlsOptions(null, null, null, true, List.of(), List.of());

    private final @Nullable Supplier<SSLContext> contexts;
    private final @Nullable KeyFiles key;
    private final @Nullable KeyFiles trust;
    private final boolean hostNameVerified;
    private final List<String> protocols;
    private final List<String> ciphers;

    private TlsOptions(
            @Nullable Supplier<SSLContext> contexts,
            @Nullable KeyFiles key,
            @Nullable KeyFiles trust,
            boolean hostNameVerified,
            List<String> protocols,
            List<String> ciphers) {
        this.contexts = contexts;
        this.key = key;
        this.trust = trust;
        this.hostNameVerified = hostNameVerified;
        this.protocols = List.copyOf(protocols);
        this.ciphers = List.copyOf(ciphers);
    }

    /** Uses the contexts of a supplier. The client calls it for each connection, on a thread that may block. */
    public static TlsOptions of(Supplier<SSLContext> contexts) {
        return new TlsOptions(Objects.requireNonNull(contexts, "contexts"), null, null, true, List.of(), List.of());
    }

    /**
     * Sets the certificates to trust, instead of those of the JDK.
     *
     * @param file a PEM file with one or more certificates ({@code .pem, .crt, .cer}), a JKS store ({@code .jks}) or a
     *     PKCS12 store
     * @param password the password of the store; null for PEM
     */
    public TlsOptions withTrust(Path file, char @Nullable [] password) {
        return withFiles(key, new KeyFiles(file, null, password, KeyFiles.typeOf(file)));
    }

    /** Sets the certificates to trust, from a PEM file or from a store without a password. */
    public TlsOptions withTrust(Path file) {
        return withTrust(file, null);
    }

    /** Sets the private key and the certificate chain of the client, from a JKS or PKCS12 store. */
    public TlsOptions withKeyStore(Path file, char @Nullable [] password) {
        String type = KeyFiles.typeOf(file);
        if (type.equals(KeyFiles.PEM)) {
            throw new IllegalArgumentException(file + " is a PEM file; use withKey(chain, key, password)");
        }
        return withFiles(new KeyFiles(file, null, password, type), trust);
    }

    /**
     * Sets the private key and the certificate chain of the client, from PEM files. Both can be in one file.
     *
     * @param chain the client's certificate, followed by the certificates of its issuers
     * @param privateKey the key in PKCS#8 format
     * @param password the password of the key; null if the key is not encrypted
     */
    public TlsOptions withKey(Path chain, Path privateKey, char @Nullable [] password) {
        return withFiles(new KeyFiles(chain, privateKey, password, KeyFiles.PEM), trust);
    }

    /** Sets whether the server's certificate must contain the host name. Default is true; use false in tests only. */
    public TlsOptions withHostNameVerified(boolean verified) {
        return new TlsOptions(contexts, key, trust, verified, protocols, ciphers);
    }

    /** Sets the allowed protocol versions, for example {@code TLSv1.3}. Default are those of the JDK. */
    public TlsOptions withProtocols(List<String> names) {
        return new TlsOptions(contexts, key, trust, hostNameVerified, names, ciphers);
    }

    /** Sets the allowed cipher suites. Default are those of the JDK. */
    public TlsOptions withCiphers(List<String> names) {
        return new TlsOptions(contexts, key, trust, hostNameVerified, protocols, names);
    }

    TlsEngines engines() {
        Supplier<SSLContext> source = contexts == null ? new FileContexts(key, trust) : contexts;
        return new TlsEngines(source, hostNameVerified, protocols, ciphers);
    }

    private TlsOptions withFiles(@Nullable KeyFiles newKey, @Nullable KeyFiles newTrust) {
        if (contexts != null) {
            throw new IllegalArgumentException("key material comes from the supplied SSLContext; give it there");
        }
        return new TlsOptions(null, newKey, newTrust, hostNameVerified, protocols, ciphers);
    }

    /** Leaves passwords out. */
    @Override
    public String toString() {
        return "TlsOptions[" + (contexts == null ? "key=" + key + ", trust=" + trust : "own SSLContext")
                + ", hostNameVerified=" + hostNameVerified + "]";
    }
}
