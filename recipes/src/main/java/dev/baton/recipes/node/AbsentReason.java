package dev.baton.recipes.node;

/** The reason why the client cannot prove that the znode of a {@link PersistentNode} exists. */
public enum AbsentReason {
    /** The connection was lost. The znode still exists as long as the session is alive. */
    SUSPENDED,
    /** The session has expired, so the ensemble removes the znode. */
    SESSION_LOST,
    /** Another client or an operator has deleted the znode. */
    DELETED,
    /** Another session or another recipe of this client owns the znode. The client waits until it is deleted. */
    TAKEN,
    /**
     * The server refuses to create the znode, for example because of an ACL. The client retries with increasing
     * backoff.
     */
    REFUSED,
    /** The application has closed the {@link PersistentNode}. This is the last notification. */
    CLOSED,
    /** The application has closed the client, and its session with it. This is the last notification. */
    CLIENT_CLOSED
}
