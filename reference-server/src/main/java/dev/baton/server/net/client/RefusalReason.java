package dev.baton.server.net.client;

import dev.baton.server.health.Limit;
import org.jspecify.annotations.Nullable;

/** The reasons why the network layer closes a connection on its own, without a command from the state machine. */
public enum RefusalReason {
    /** A frame length is zero, negative or over the limit. The data is malformed or belongs to another protocol. */
    BAD_LENGTH,
    /** The first frame is not a session request, or a later frame has no header. */
    BAD_FRAME,
    /** The first frame did not arrive in full before the timeout. */
    HANDSHAKE_TIMEOUT,
    /** The client's address has too many connections. */
    ADDRESS_LIMIT,
    /** The server has too many connections. */
    TOTAL_LIMIT,
    /** The server needs its remaining file descriptors for its storage and for other members. */
    DESCRIPTORS,
    /**
     * The client is not reading its replies, or is holding up others with a large request that it does not finish
     * sending.
     */
    STALLED,
    /** The client does not use TLS on a port that requires it. */
    NOT_TLS,
    /**
     * The TLS handshake failed. A certificate is missing or not trusted, or the two sides have no protocol or cipher
     * suite in common.
     */
    TLS_HANDSHAKE,
    /** Too many TLS handshakes are in progress. */
    HANDSHAKE_LIMIT,
    /** The client tried to renegotiate TLS on its connection. */
    RENEGOTIATION;

    /** Returns the limit behind this reason, or null if the client or its network is at fault. */
    @Nullable
    Limit limit() {
        return switch (this) {
            case ADDRESS_LIMIT -> Limit.CONNECTIONS_PER_ADDRESS;
            case TOTAL_LIMIT -> Limit.CONNECTIONS;
            case DESCRIPTORS -> Limit.FILE_DESCRIPTORS;
            case HANDSHAKE_LIMIT -> Limit.TLS_HANDSHAKES;
            case BAD_LENGTH, BAD_FRAME, HANDSHAKE_TIMEOUT, STALLED, NOT_TLS, TLS_HANDSHAKE, RENEGOTIATION -> null;
        };
    }
}
