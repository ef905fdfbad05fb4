package dev.baton.server.zab.log;

import java.util.function.Supplier;

/**
 * Indicates a bug in this server, which then shuts down. The message contains the evidence. No peer message or client
 * request may be able to cause it, since the server validates both before changing its state.
 */
public final class InvariantViolationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public InvariantViolationException(String message) {
        super(message);
    }

    /**
     * Throws an exception unless {@code holds} is true. The message is built lazily, because these checks also run in
     * production.
     */
    public static void unless(boolean holds, Supplier<String> message) {
        if (!holds) {
            throw new InvariantViolationException(message.get());
        }
    }
}
