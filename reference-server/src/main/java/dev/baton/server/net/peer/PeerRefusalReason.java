package dev.baton.server.net.peer;

/** The reasons why this member closes a peer connection on its own, without a command from the state machine. */
public enum PeerRefusalReason {
    /** The peer is not a member. */
    UNLISTED,
    /** The first message is malformed, or this version does not support it. */
    BAD_HELLO,
    /** A packet is malformed or has an impossible length. */
    BAD_PACKET,
    /** The first message did not arrive in full before the timeout. */
    HANDSHAKE_TIMEOUT,
    /** Too many connections have yet to finish their handshake, and this one comes from the host with the most. */
    TOO_MANY,
    /** A learner connected while this member was following another leader. */
    NOT_LEADING,
    /** A received snapshot is incomplete or cannot be used. */
    BAD_SNAPSHOT,
    /** The peer has stopped reading. */
    STALLED,
    /** The peer does not use TLS, but this member requires it. */
    NOT_TLS,
    /** The TLS handshake failed, usually because this member does not trust the peer's certificate. */
    TLS_HANDSHAKE,
    /** The peer's certificate does not match the host in its server entry. */
    WRONG_CERTIFICATE,
    /** The peer did not log in, failed to authenticate, or authenticated as a user that is not a member. */
    LOGIN_FAILED
}
