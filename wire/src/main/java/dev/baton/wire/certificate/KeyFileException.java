package dev.baton.wire.certificate;

import java.io.Serial;
import java.security.GeneralSecurityException;

/**
 * Thrown when a key or certificate file is unusable. Parsers word their messages so that {@link KeyFiles} can prefix
 * the file name, for example "contains no private key in PEM format". If an external tool can convert the file, the
 * message includes the command.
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
