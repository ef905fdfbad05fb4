package dev.baton.wire.certificate;

import java.io.Serial;
import java.security.GeneralSecurityException;

/**
 * Thrown when a key or certificate file is unusable. A parser's message is meant to follow the file name, as in
 * "contains no private key in PEM format", and {@link KeyFiles} puts the name in front. If an external tool can convert
 * the file, the message includes the command.
 */
public final class KeyFileException extends GeneralSecurityException {
    @Serial
    private static final long serialVersionUID = 1L;

    KeyFileException(String message) {
        super(message);
    }

    KeyFileException(String message, Throwable cause) {
        super(message, cause);
    }
}
