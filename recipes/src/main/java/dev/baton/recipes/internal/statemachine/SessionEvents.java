package dev.baton.recipes.internal.statemachine;

/** The session changes that recipes react to. A change can be reported more than once. */
public interface SessionEvents {
    /** Reports that the session is connected to a server that accepts writes. It can be a new session. */
    void sessionUp(long sessionId);

    /** Reports that the session has no connection to a server that accepts writes. */
    void sessionDown();

    /** Reports that a session has ended, with its ephemeral znodes and watches. It can be an earlier session. */
    void sessionLost(long sessionId);

    /** Reports that the client is closed, so that no further session follows. */
    void clientClosed();
}
