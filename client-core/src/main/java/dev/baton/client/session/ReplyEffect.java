package dev.baton.client.session;

/** The effect of a reply on its connection. */
enum ReplyEffect {
    /** The reply has no effect on the connection. */
    NONE,
    /**
     * The server has caught up with all committed transactions: it has answered the quorum check that the client sends
     * when a new session replaces a lost one.
     */
    CAUGHT_UP,
    /** The server reports that the session does not exist. */
    SESSION_GONE,
    /** The session has moved to another server. */
    SESSION_MOVED,
    /** The reply is part of the SASL exchange. */
    SASL_ANSWER,
    /** The server rejected the client's credentials. */
    AUTH_REFUSED,
    /** The server has closed the session as requested. */
    CLOSED,
    /** The reply violates the protocol. */
    VIOLATION
}
