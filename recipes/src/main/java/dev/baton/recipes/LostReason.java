package dev.baton.recipes;

/** The reason why a client lost a lock without releasing it. */
public enum LostReason {
    /**
     * The session expired: either the server said so, or a full session timeout has passed since the session was last
     * known to be alive.
     */
    SESSION_LOST,
    /**
     * The lock's znode was deleted, so the next participant can acquire the lock. Either another client deleted it, or
     * the server expired the session and reported the deletion first.
     */
    NODE_DELETED,
    /** Another znode has replaced the lock's znode. */
    NODE_REPLACED,
    /**
     * The client cannot prove that it holds the lock, and deletes the znode. Either it lacks permission to read the
     * znode, or a thread reentered a {@code JavaLock} whose lease had run out.
     */
    UNVERIFIABLE,
    /** The client was closed, and its session with it. */
    CLIENT_CLOSED,
    /** Another client requested revocation, and the grace period set by {@code withRevocationGrace} has elapsed. */
    REVOKED,
    /** The client has held the lock for the maximum time set by {@code withMaxHold}. */
    HELD_TOO_LONG,
    /** The {@link HealthCheck} failed or timed out. */
    UNHEALTHY
}
