package dev.baton.cli.config;

import dev.baton.client.tls.FileContexts;
import dev.baton.wire.certificate.KeyFiles;
import java.nio.file.Path;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Reads the {@code tls.*} settings, which name PEM files or JKS and PKCS12 stores. */
public final class TlsSettings {
    private TlsSettings() {}

    /**
     * Returns the context for all TLS connections.
     *
     * @param find returns the value of a setting, or null
     */
    public static SSLContext context(Function<String, @Nullable String> find) {
        return new FileContexts(
                        files(find.apply("tls.certificate"), find.apply("tls.key"), find.apply("tls.password")),
                        files(find.apply("tls.trust"), null, find.apply("tls.trust.password")))
                .get();
    }

    @SuppressWarnings("NullAway") // NullAway does not see that KeyFiles accepts a null password
    private static @Nullable KeyFiles files(
            @Nullable String certificates, @Nullable String key, @Nullable String password) {
        if (certificates == null) {
            return null;
        }
        return KeyFiles.of(
                Path.of(certificates),
                key == null ? null : Path.of(key),
                password == null ? null : password.toCharArray());
    }
}
