package dev.baton.client;

import dev.baton.client.tls.FileContexts;
import dev.baton.client.tls.KeyFiles;
import dev.baton.client.tls.TlsEngines;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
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
    public static final TlsOptions DEFAULT = new TlsOptions(new Values());

    private final Values values;

    /** The values; they change only before the options exist. */
    private static final class Values {
        private @Nullable Supplier<SSLContext> contexts;
        private @Nullable KeyFiles key;
        private @Nullable KeyFiles trust;
        private boolean hostNameVerified = true;
        private List<String> protocols = List.of();
        private List<String> ciphers = List.of();
    }

    private TlsOptions(Values values) {
        this.values = values;
    }

    private TlsOptions with(Consumer<Values> change) {
        Values copy = new Values();
        copy.contexts = values.contexts;
        copy.key = values.key;
        copy.trust = values.trust;
        copy.hostNameVerified = values.hostNameVerified;
        copy.protocols = values.protocols;
        copy.ciphers = values.ciphers;
        change.accept(copy);
        return new TlsOptions(copy);
    }

    /** Uses the contexts of a supplier. The client calls it for each connection, on a thread that may block. */
    public static TlsOptions of(Supplier<SSLContext> contexts) {
        return DEFAULT.with(v -> v.contexts = Objects.requireNonNull(contexts, "contexts"));
    }

    /**
     * Sets the certificates to trust, instead of those of the JDK.
     *
     * @param file a PEM file with one or more certificates ({@code .pem, .crt, .cer}), a JKS store ({@code .jks}) or a
     *     PKCS12 store
     * @param password the password of the store; null for PEM
     */
    public TlsOptions withTrust(Path file, char @Nullable [] password) {
        return withFiles(values.key, new KeyFiles(file, null, password, KeyFiles.typeOf(file)));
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
        return withFiles(new KeyFiles(file, null, password, type), values.trust);
    }

    /**
     * Sets the private key and the certificate chain of the client, from PEM files. Both can be in one file.
     *
     * @param chain the client's certificate, followed by the certificates of its issuers
     * @param privateKey the key in PKCS#8 format
     * @param password the password of the key; null if the key is not encrypted
     */
    public TlsOptions withKey(Path chain, Path privateKey, char @Nullable [] password) {
        return withFiles(new KeyFiles(chain, privateKey, password, KeyFiles.PEM), values.trust);
    }

    /** Sets whether the server's certificate must contain the host name. Default is true; use false in tests only. */
    public TlsOptions withHostNameVerified(boolean verified) {
        return with(v -> v.hostNameVerified = verified);
    }

    /** Sets the allowed protocol versions, for example {@code TLSv1.3}. Default are those of the JDK. */
    public TlsOptions withProtocols(List<String> names) {
        return with(v -> v.protocols = List.copyOf(names));
    }

    /** Sets the allowed cipher suites. Default are those of the JDK. */
    public TlsOptions withCiphers(List<String> names) {
        return with(v -> v.ciphers = List.copyOf(names));
    }

    TlsEngines engines() {
        Supplier<SSLContext> source =
                values.contexts == null ? new FileContexts(values.key, values.trust) : values.contexts;
        return new TlsEngines(source, values.hostNameVerified, values.protocols, values.ciphers);
    }

    private TlsOptions withFiles(@Nullable KeyFiles newKey, @Nullable KeyFiles newTrust) {
        if (values.contexts != null) {
            throw new IllegalArgumentException("key material comes from the supplied SSLContext; give it there");
        }
        return with(v -> {
            v.key = newKey;
            v.trust = newTrust;
        });
    }

    /** Leaves passwords out. */
    @Override
    public String toString() {
        return "TlsOptions["
                + (values.contexts == null ? "key=" + values.key + ", trust=" + values.trust : "own SSLContext")
                + ", hostNameVerified=" + values.hostNameVerified + "]";
    }
}
