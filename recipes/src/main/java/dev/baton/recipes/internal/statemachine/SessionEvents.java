package dev.baton.recipes.internal.statemachine;

/** The session changes that recipes react to. A change can be reported more than once. */
public interface SessionEvents {
    /** Reports that the session is connected to a server that accepts writes. This may be a new session. */
    void sessionUp(long sessionId);

    /** Reports that the session has no connection to a server that accepts writes. */
    void sessionDown();

    /**
     * Reports that a session has been lost, along with its ephemeral znodes and watches. This may be an earlier session
     * than the current one.
     */
    void sessionLost(long sessionId);

    /** Reports that the client has been closed and will not open another session. */
    void clientClosed();
}
