package dev.baton.server.net.tls;

/** The reasons why a port refuses a connection before its TLS handshake completes. */
public enum TlsRefusal {
    /** The first byte did not arrive in time, or the handshake took too long. */
    TIMEOUT,
    /** The connection does not use TLS, but the port requires it. */
    NOT_TLS,
    /**
     * The handshake failed. A certificate is missing or not trusted, or the two sides have no protocol or cipher suite
     * in common.
     */
    HANDSHAKE,
    /** Too many handshakes are in progress, and this one is either not advancing or the newest. */
    HANDSHAKE_LIMIT,
    /** The peer tried to renegotiate TLS on its connection. */
    RENEGOTIATION
}
