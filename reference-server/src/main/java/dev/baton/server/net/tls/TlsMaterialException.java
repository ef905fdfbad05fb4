package dev.baton.server.net.tls;

import java.io.Serial;

/**
 * Reports that keys or certificates cannot be used. The message names the file and the cause, and never contains a
 * password.
 */
public final class TlsMaterialException extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    TlsMaterialException(Throwable cause) {
        super(cause.getMessage(), cause);
    }
}
