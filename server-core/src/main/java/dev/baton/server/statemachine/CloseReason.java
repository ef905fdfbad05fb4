package dev.baton.server.statemachine;

/** The reason why the server closes a client connection. */
public enum CloseReason {
    /** The client closed its session. */
    SESSION_CLOSED,
    /** The session expired, or an operator terminated it. */
    SESSION_EXPIRED,
    /** The client resumed the session on another connection. */
    SESSION_MOVED,
    /** The session to resume is unknown, or its password is wrong. The client has been told that it expired. */
    RESUME_REFUSED,
    /** The leader skipped one of the client's writes, so the outcome is unknown. */
    WRITE_SKIPPED,
    /** This member is not currently serving clients. */
    NOT_SERVING,
    /** This member is the leader, and does not accept clients because of {@code leaderServes=no}. */
    LEADER_REFUSES_CLIENTS,
    /** The client has seen a zxid that this server has not reached. */
    ZXID_AHEAD,
    /** The server refused an auth packet. */
    AUTH_FAILED,
    /** The client sent a request without authenticating with a required scheme. */
    AUTH_REQUIRED,
    /** The client meant to connect to a different ensemble. */
    FOREIGN_ENSEMBLE,
    /** The client sent an operation that does not exist or is not for clients. */
    UNIMPLEMENTED,
    /** The client sent a request before the handshake, or a second handshake. */
    PROTOCOL_VIOLATION,
    /** A read failed with an internal error. The connection's watches are removed with it. */
    READ_FAILED,
    /** The client is not reading its replies. */
    OUTBOUND_OVERFLOW,
    /** Watches are using too much memory in total, and this connection uses the most. */
    TOO_MANY_WATCHES,
    /** The client requested a new session, and the server already has as many as its heap allows. */
    TOO_MANY_SESSIONS,
    /** The server has halted. */
    HALTED
}
