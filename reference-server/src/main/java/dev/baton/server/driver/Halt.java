package dev.baton.server.driver;

import org.jspecify.annotations.Nullable;

/**
 * A permanent stop of the server after a storage failure or a broken invariant. The driver logs it, closes all
 * connections and terminates the server. On the next start, the state on disk is authoritative.
 */
public record Halt(String reason, @Nullable Throwable cause) {}
