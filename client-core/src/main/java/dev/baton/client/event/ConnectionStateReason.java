package dev.baton.client.event;

/** The reason for a connection state change. */
public enum ConnectionStateReason {
    /** A server opened a new session. */
    SESSION_OPENED,
    /** A server accepted the existing session. */
    SESSION_RESUMED,
    /** The connection was lost. */
    CONNECTION_BROKEN,
    /**
     * The server sent nothing for a few seconds, or for two thirds of the session timeout if the client knows no other
     * server.
     */
    SERVER_SILENT,
    /**
     * The client deliberately reconnected while no request was in flight: to move its session to another server, or to
     * renew its lease after the wall clock has jumped forward.
     */
    MOVED_BY_CHOICE,
    /** The server sent data that violates the protocol. */
    PROTOCOL_VIOLATION,
    /** The server reported that the session has expired. */
    EXPIRED_BY_SERVER,
    /**
     * The session timeout elapsed on the client's clock, so the ensemble may soon give this client's locks to others.
     */
    EXPIRED_LOCALLY,
    /** The client is connecting in order to open a new session, either at startup or after losing a session. */
    NEW_SESSION_SOUGHT,
    /** The server rejected the credentials. */
    AUTH_REFUSED,
    /** The application closed the client. */
    CLOSED_BY_OWNER
}
