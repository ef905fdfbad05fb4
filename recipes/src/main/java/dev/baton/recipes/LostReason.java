package dev.baton.recipes;

/** The reason why a client has lost a lock that it did not release. */
public enum LostReason {
    /**
     * The session ended: the server reported it, or the session timeout has passed since the last proof of the session.
     */
    SESSION_LOST,
    /**
     * The lock's znode was deleted, so the next participant can hold the lock. Another client deleted it, or the server
     * ended the session and reported the deletion first.
     */
    NODE_DELETED,
    /** Another znode has replaced the lock's znode. */
    NODE_REPLACED,
    /**
     * The client has no right to read the lock's znode, so it cannot prove that it holds the lock. It deletes the
     * znode.
     */
    UNVERIFIABLE,
    /** The client was closed, which ended the session. */
    CLIENT_CLOSED,
    /** Another client asked for the lock, and the time of {@code withRevocationGrace} has passed. */
    REVOKED,
    /** The client has held the lock for the time of {@code withMaxHold}. */
    HELD_TOO_LONG,
    /** The {@link HealthCheck} failed or did not return in time. */
    UNHEALTHY
}
