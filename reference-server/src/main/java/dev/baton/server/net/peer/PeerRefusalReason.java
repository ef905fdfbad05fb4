package dev.baton.server.net.peer;

/** The reasons for which this member ends a connection to another member without a command of the state machine. */
public enum PeerRefusalReason {
    /** The peer is not a member. */
    UNLISTED,
    /** The first message is malformed, or this version does not support it. */
    BAD_HELLO,
    /** A packet is malformed or has an impossible length. */
    BAD_PACKET,
    /** The first message was not complete in time. */
    HANDSHAKE_TIMEOUT,
    /** Too many connections have not sent their first message. */
    TOO_MANY,
    /** A learner connected while this member follows a leader. */
    NOT_LEADING,
    /** A learner wants to continue a connection that has ended. */
    UNKNOWN_STREAM,
    /** A received snapshot is incomplete or cannot be used. */
    BAD_SNAPSHOT,
    /** The peer does not read what this member sends. */
    STALLED,
    /** The peer does not use TLS, but this member requires it. */
    NOT_TLS,
    /** The TLS handshake failed, mostly because this member does not trust the certificate of the peer. */
    TLS_HANDSHAKE,
    /** The certificate of the peer belongs to another host than its server entry. */
    WRONG_CERTIFICATE,
    /** The peer has not logged in, or as a user that it could not prove, or that is no member. */
    LOGIN_FAILED
}
