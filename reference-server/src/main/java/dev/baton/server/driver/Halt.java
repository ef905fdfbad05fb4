package dev.baton.server.driver;

import org.jspecify.annotations.Nullable;

/**
 * The permanent stop of a server because its storage failed or an invariant broke. The driver logs it, closes all
 * connections and ends the server. After the next start, the state on disk is the true one.
 */
public record Halt(String reason, @Nullable Throwable cause) {}
