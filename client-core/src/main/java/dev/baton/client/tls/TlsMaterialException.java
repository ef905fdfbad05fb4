package dev.baton.client.tls;

import java.io.Serial;

/** Thrown when keys or certificates are unusable. The message names the file and the problem, but never a password. */
public final class TlsMaterialException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    TlsMaterialException(Throwable cause) {
        super(cause.getMessage(), cause);
    }
}
