package dev.baton.server.statemachine;

/** The reason why the server ends a client's connection. */
public enum CloseReason {
    /** The client closed its session. */
    SESSION_CLOSED,
    /** The session has expired, or an operator ended it. */
    SESSION_EXPIRED,
    /** The client resumed the session on another connection. */
    SESSION_MOVED,
    /**
     * The session to resume is unknown, or its password is wrong. The server has reported to the client that it has
     * expired.
     */
    RESUME_REFUSED,
    /** The leader made no transaction for a write of the client, so the outcome is unknown. */
    WRITE_SKIPPED,
    /** This member does not serve clients now. */
    NOT_SERVING,
    /** This member leads, and {@code leaderServes=no} leaves the clients to the other members. */
    LEADER_REFUSES_CLIENTS,
    /** The client has seen a zxid that this server has not reached. */
    ZXID_AHEAD,
    /** The server refused an auth packet. */
    AUTH_FAILED,
    /** The client has sent a request without an identity that the operator requires. */
    AUTH_REQUIRED,
    /** The client expects another ensemble. */
    FOREIGN_ENSEMBLE,
    /** The client sent an operation that does not exist or is not for clients. */
    UNIMPLEMENTED,
    /** The client sent a request before the handshake, or a second handshake. */
    PROTOCOL_VIOLATION,
    /** A defect of this server made a read fail. The watches of the connection end with it. */
    READ_FAILED,
    /** The client does not read its replies. */
    OUTBOUND_OVERFLOW,
    /** A single reply exceeds the bound for outbound bytes. */
    REPLY_TOO_LARGE,
    /** The server has halted. */
    HALTED
}
