package dev.baton.server.net.tls;

import dev.baton.wire.certificate.KeyFiles;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key store or trust store, as the options describe it.
 *
 * @param file a key store or a PEM file; for the server's own key, it contains the private key and its chain
 * @param type {@code PEM}, or a key store type that the JDK supports
 * @param password the password of the store or the key, or empty for none
 * @param passwordFile a file that contains the password on one line, or null to use {@code password}
 * @param keyFile a PEM file with the private key, or null if {@code file} contains it
 */
public record StoreFile(
        Path file,
        String type,
        String password,
        @Nullable Path passwordFile,
        @Nullable Path keyFile) {
    /** The store types that can be configured. */
    public static final List<String> TYPES = List.of(KeyFiles.JKS, KeyFiles.PKCS12, KeyFiles.PEM);

    /** Returns the reader for these files. */
    public KeyFiles files() {
        return new KeyFiles(file, type, keyFile, password.toCharArray(), passwordFile);
    }

    /** Returns a description that omits the password. */
    @Override
    public String toString() {
        return files().toString();
    }
}
