package dev.baton.client.event;

import dev.baton.data.InternalApi;
import java.util.Objects;

/**
 * A connection state change, or the initial notification that tells a new {@link ConnectionStateListener} the current
 * state.
 *
 * @param previous the previous state; equal to {@code state} in the initial notification
 * @param state the new state
 * @param reason the reason for the change
 * @param detail a human-readable description of the reason, for logging
 * @param oldSessionId the previous session id, or 0 if there was no session; always 0 in the initial notification
 * @param newSessionId the new session id, or 0 if there is no session
 */
public record ConnectionStateChange(
        ConnectionState previous,
        ConnectionState state,
        ConnectionStateReason reason,
        String detail,
        long oldSessionId,
        long newSessionId) {
    @InternalApi
    public ConnectionStateChange {
        Objects.requireNonNull(previous, "previous");
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(detail, "detail");
    }

    /** Returns whether this is the initial notification of a newly added listener rather than a change. */
    public boolean isInitial() {
        return previous == state;
    }

    /**
     * Returns whether the client is connected with a session that the listener has not seen before. This is the time to
     * create ephemeral znodes and set watches.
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
