package dev.baton.client;

import dev.baton.client.internal.Arguments;
import dev.baton.client.tls.FileContexts;
import dev.baton.client.tls.TlsEngines;
import dev.baton.wire.certificate.KeyFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * TLS options, for {@link ClientOptions#withTls(TlsOptions)}. Instances are immutable: each {@code with} method returns
 * a modified copy.
 *
 * <p>Keys and certificates come from files or from an {@link SSLContext} supplier. They are reloaded for every
 * connection, so a rotated certificate takes effect on the next one. If the client has a certificate and the server
 * supports the {@code x509} scheme, the certificate also authenticates the client (mutual TLS).
 *
 * <p>As with HTTPS, the JDK verifies the server's certificate against the host in the connect string. The host must be
 * one of the subject alternative names; the common name is used only if the certificate has none.
 */
public final class TlsOptions {
    /** The default options: the JDK's default trust store and no client certificate. */
    public static final TlsOptions DEFAULT = new TlsOptions(new Values());

    private final Values values;

    /** Holds the option values. Must not be modified after being passed to the options constructor. */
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

    /**
     * Returns options that obtain their context from a supplier. The supplier is called for every connection, on a
     * thread that may block.
     */
    public static TlsOptions of(Supplier<SSLContext> contexts) {
        return DEFAULT.with(v -> v.contexts = Objects.requireNonNull(contexts, "contexts"));
    }

    /**
     * Sets the certificates to trust, replacing the JDK's default trust store.
     *
     * @param file a PEM file with one or more certificates ({@code .pem, .crt, .cer}), a JKS store ({@code .jks}) or a
     *     PKCS12 store
     * @param password the store password, or null for PEM
     */
    public TlsOptions withTrust(Path file, char @Nullable [] password) {
        return withFiles(values.key, KeyFiles.of(file, null, password));
    }

    /** Sets the certificates to trust, from a PEM file or from a store without a password. */
    public TlsOptions withTrust(Path file) {
        return withTrust(file, null);
    }

    /** Sets the client's private key and certificate chain from a JKS or PKCS12 key store. */
    public TlsOptions withKeyStore(Path file, char @Nullable [] password) {
        if (KeyFiles.PEM.equals(KeyFiles.typeOf(file))) {
            throw new IllegalArgumentException(file + " is a PEM file; use withKey(chain, key, password)");
        }
        return withFiles(KeyFiles.of(file, null, password), values.trust);
    }

    /**
     * Sets the client's private key and certificate chain from PEM files. Both may be in the same file.
     *
     * @param chain the client's certificate, followed by those of its issuers
     * @param privateKey the key in PKCS#8 format, or in unencrypted PKCS#1 or SEC1 format
     * @param password the key's password, or null if the key is not encrypted
     */
    public TlsOptions withKey(Path chain, Path privateKey, char @Nullable [] password) {
        Objects.requireNonNull(chain, "chain");
        Objects.requireNonNull(privateKey, "privateKey");
        return withFiles(new KeyFiles(chain, KeyFiles.PEM, privateKey, password, null), values.trust);
    }

    /**
     * Sets whether to verify the host name in the server's certificate. The default is true; disable it only in tests.
     */
    public TlsOptions withHostNameVerified(boolean verified) {
        return with(v -> v.hostNameVerified = verified);
    }

    /** Sets the allowed protocol versions, for example {@code TLSv1.3}. If not set, the JDK's defaults apply. */
    public TlsOptions withProtocols(List<String> names) {
        return with(v -> v.protocols = Arguments.matching(
                "protocol", names, "TLSv1(\\.[1-3])?|SSLv3|SSLv2Hello", "a standard name such as TLSv1.3 or TLSv1.2"));
    }

    /** Sets the allowed cipher suites by their JDK names, not OpenSSL's. If not set, the JDK's defaults apply. */
    public TlsOptions withCiphers(List<String> names) {
        // Validate only the format, because the supported suites depend on the provider of the SSLContext.
        return with(v -> v.ciphers = Arguments.matching(
                "cipher suite", names, "(TLS|SSL)_\\w+", "a standard name such as TLS_AES_128_GCM_SHA256"));
    }

    TlsEngines engines() {
        Supplier<SSLContext> source =
                values.contexts == null ? new FileContexts(values.key, values.trust) : values.contexts;
        return new TlsEngines(source, values.hostNameVerified, values.protocols, values.ciphers);
    }

    private TlsOptions withFiles(@Nullable KeyFiles newKey, @Nullable KeyFiles newTrust) {
        if (values.contexts != null) {
            throw new IllegalArgumentException(
                    "keys and trusted certificates cannot be combined with a supplied SSLContext;"
                            + " configure them in that context");
        }
        return with(v -> {
            v.key = newKey;
            v.trust = newTrust;
        });
    }

    /** Returns a description that omits the passwords. */
    @Override
    public String toString() {
        return "TlsOptions["
                + (values.contexts == null ? "key=" + values.key + ", trust=" + values.trust : "own SSLContext")
                + ", hostNameVerified=" + values.hostNameVerified + "]";
    }
}
