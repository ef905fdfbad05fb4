package dev.baton.wire.op;

/** How a server handles an operation. */
public enum OpKind {
    /** The connected server replies from its own copy of the tree. */
    READ,
    /** The ensemble commits a transaction. */
    WRITE,
    /** The request goes to the leader and is answered in order with the writes, but creates no transaction. */
    SYNC,
    /**
     * The request concerns the session or its watches. The connected server replies, in order with the other requests
     * of the session.
     */
    LOCAL,
    /**
     * The request concerns the connection's identity. The server replies immediately, possibly ahead of earlier
     * requests.
     */
    CONNECTION,
    /** Only servers send this operation to each other. It is rejected if a client sends it. */
    INTERNAL
}
