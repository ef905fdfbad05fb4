package dev.baton.spring.config;

import java.io.Serial;

/**
 * Thrown when beans reject changed properties, which then keep their old values. It has no stack trace, because the
 * message names the properties.
 */
final class RefusedChangeException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    RefusedChangeException(String message) {
        super(message, null, false, false);
    }
}
