package dev.baton.wire.certificate;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import org.jspecify.annotations.Nullable;

/** Reads Java key stores, and explains how to convert those that the JDK cannot read. */
public final class KeyStoreParser {
    private static final String PEM_BEGIN = "-----BEGIN ";

    private KeyStoreParser() {}

    /**
     * Reads a key store.
     *
     * @param content the bytes of the file
     * @param type a type that the JDK knows, for example {@code PKCS12}
     * @param password the store's password, or null if it has none
     * @throws KeyFileException if the store cannot be read, or contains nothing that the JDK can use
     */
    public static KeyStore read(byte[] content, String type, char @Nullable [] password)
            throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(type);
        try {
            store.load(new ByteArrayInputStream(content), password);
        } catch (IOException e) {
            throw unreadable(content, type, e);
        }
        if (store.size() == 0 && password == null) {
            throw new KeyFileException("contains nothing that can be read without a password");
        }
        if (store.size() == 0) {
            throw new KeyFileException(
                    "contains no key and no certificate that the JDK trusts, as happens if openssl has created it without"
                            + " marking the certificates as trusted. Convert it, and use the new file: openssl pkcs12 -in old.p12 -nokeys -out new.pem");
        }
        return store;
    }

    private static KeyFileException unreadable(byte[] content, String type, IOException cause) {
        if (cause.getCause() instanceof UnrecoverableKeyException) {
            return new KeyFileException("cannot be opened with the given password", cause);
        }
        if (new String(content, StandardCharsets.ISO_8859_1).contains(PEM_BEGIN)) {
            return new KeyFileException(
                    "is a PEM file, not a store of type " + type + ". Its name must end in .pem", cause);
        }
        return new KeyFileException(
                "is not a " + type + " store that the JDK can read (" + cause.getMessage()
                        + "). Convert it, and use the new file: openssl pkcs12 -in old.p12 -out new.pem",
                cause);
    }
}
