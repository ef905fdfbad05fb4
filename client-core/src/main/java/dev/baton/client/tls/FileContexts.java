package dev.baton.client.tls;

import dev.baton.client.internal.SafeLogger;
import dev.baton.wire.certificate.KeyFiles;
import dev.baton.wire.certificate.Reloader;
import java.security.GeneralSecurityException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Supplies an SSLContext built from files, and rebuilds it when a file changes. If the new content cannot be read, for
 * example because a file is half written, this class logs the error, keeps the previous context, and checks again for
 * the next connection. Thread-safe. Blocks while it reads files.
 */
public final class FileContexts implements Supplier<SSLContext> {
    private static final SafeLogger LOG = SafeLogger.of(FileContexts.class);

    private final Reloader<SSLContext> contexts;

    /**
     * Creates a supplier without reading the files yet.
     *
     * @param key the client's key, or null for none
     * @param trust the certificates to trust, or null for the JDK's default trust store
     */
    public FileContexts(@Nullable KeyFiles key, @Nullable KeyFiles trust) {
        this.contexts = new Reloader<>(
                key,
                trust,
                () -> KeyFiles.clientContext(key, trust),
                () -> LOG.info("Reloaded the TLS files: key={} trust={}", key, trust),
                e -> LOG.warn("Cannot use the changed TLS files, keeping the previous ones: {}", e.getMessage()));
    }

    @Override
    public SSLContext get() {
        try {
            return contexts.get();
        } catch (GeneralSecurityException e) {
            throw new TlsMaterialException(e);
        }
    }
}
