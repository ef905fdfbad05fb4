package dev.baton.bindings.jdbc.internal.fence;

import java.util.OptionalLong;

/**
 * How far the application has come in a connection's transaction.
 *
 * @param empty whether it has sent nothing, so that the fence may commit. That includes auto-commit mode
 * @param firstReadNanos the {@link System#nanoTime} before which the transaction had no snapshot, if it may have one
 */
public record Progress(boolean empty, OptionalLong firstReadNanos) {
    public static final Progress NONE = new Progress(true, OptionalLong.empty());
}
