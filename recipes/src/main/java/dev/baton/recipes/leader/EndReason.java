package dev.baton.recipes.leader;

/** The reason why a leadership has ended. */
public enum EndReason {
    /** The leader called {@link LeaderLatch#resign}, or its {@link LeaderTask} has returned or failed. */
    RESIGNED,
    /** The health check of {@link LeaderOptions#withHealthCheck} failed. */
    UNHEALTHY,
    /**
     * Another client asked for the leadership: {@link LeaderLatch#requestRevocation} or Curator's {@code Revoker}.
     */
    PREEMPTED,
    /** The process closed its latch. */
    CLOSED,
    /**
     * For most of the session timeout, the client could not prove that its session lives. The latch ended the leader's
     * task before another client could lead.
     */
    LEASE_EXPIRING,
    /**
     * The session ended: the server reported it, or the session timeout has passed since the last proof of the session.
     */
    SESSION_LOST,
    /**
     * The leader's znode was deleted, so the next participant can lead. Another client deleted it, or the server ended
     * the session and reported the deletion first.
     */
    NODE_DELETED,
    /** Another znode has replaced the leader's, or the client has no right to read it. */
    UNVERIFIABLE,
    /** The client was closed, which ended the session. */
    CLIENT_CLOSED;

    /** Returns whether the leadership was lost: neither the application nor another client has asked for its end. */
    boolean isLoss() {
        return this == UNHEALTHY
                || this == LEASE_EXPIRING
                || this == SESSION_LOST
                || this == NODE_DELETED
                || this == UNVERIFIABLE;
    }
}
