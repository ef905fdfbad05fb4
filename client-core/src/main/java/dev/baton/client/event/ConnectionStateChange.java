package dev.baton.client.event;

import java.util.Objects;

/**
 * A change of the connection's state, or the current state that a new {@link ConnectionStateListener} receives first.
 *
 * @param previous the state before; for the current state, the same as {@code state}
 * @param state the state after
 * @param reason the kind of cause
 * @param detail the cause in words, for logs
 * @param oldSessionId the session before, 0 if there was none; also 0 for the current state
 * @param newSessionId the session after, 0 if there is none
 */
public record ConnectionStateChange(
        ConnectionState previous,
        ConnectionState state,
        ConnectionStateReason reason,
        String detail,
        long oldSessionId,
        long newSessionId) {
    public ConnectionStateChange {
        Objects.requireNonNull(previous, "previous");
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(detail, "detail");
    }

    /** Returns whether this is the current state at the registration of the listener, and not a change. */
    public boolean isInitial() {
        return previous == state;
    }

    /**
     * Returns whether the client is connected with a session that the listener has not seen before. Create ephemeral
     * znodes and watches then.
     */
    public boolean opensNewSession() {
        return state.isConnected() && newSessionId != oldSessionId;
    }

    @Override
    public String toString() {
        return previous + " -> " + state + " reason=" + reason + " old=0x" + Long.toHexString(oldSessionId) + " new=0x"
                + Long.toHexString(newSessionId) + (detail.isEmpty() ? "" : " (" + detail + ")");
    }
}
