package dev.baton.client.event;

/**
 * The state of a client's connection.
 *
 * <pre>
 * CONNECTING -> CONNECTED -> SUSPENDED -> CONNECTED (same session)
 *                                      -> LOST -> CONNECTING (new session) ...
 * any -> CLOSED, and AUTH_FAILED when the server refuses the credentials
 * </pre>
 */
public enum ConnectionState {
    /**
     * The client has no session and is trying to connect. This is the initial state and the state after {@link #LOST}.
     */
    CONNECTING,
    /** The client has a session on a server that serves reads and writes. */
    CONNECTED,
    /** The client has a session on a server that has lost its quorum and serves only reads. */
    READ_ONLY,
    /** The client is disconnected, but its session may still be alive. Locks and leadership may soon be lost. */
    SUSPENDED,
    /** The session has expired, and its ephemeral znodes and watches are gone. The client opens a new session. */
    LOST,
    /** The server rejected the credentials. The client does not reconnect. */
    AUTH_FAILED,
    /** The application closed the client. */
    CLOSED;

    /** Returns whether the client has a session on a server and can therefore get replies to its requests. */
    public boolean isConnected() {
        return this == CONNECTED || this == READ_ONLY;
    }

    /** Returns whether this state is terminal, meaning that the client will never reconnect. */
    public boolean isFinal() {
        return this == AUTH_FAILED || this == CLOSED;
    }
}
