package dev.baton.recipes.leader;

/** The reason why a leadership has ended. */
public enum EndReason {
    /** The leader called {@link LeaderLatch#resign}, or its {@link LeaderTask} returned or threw an exception. */
    RESIGNED,
    /** The health check set by {@link LeaderOptions#withHealthCheck} failed. */
    UNHEALTHY,
    /**
     * Another client asked the leader to resign, using {@link LeaderLatch#requestRevocation} or Curator's
     * {@code Revoker}.
     */
    PREEMPTED,
    /** The process closed its latch. */
    CLOSED,
    /**
     * The client could not prove that its session was alive for most of the session timeout. The latch stopped the
     * leader's task, or called the second of its two callbacks, before another client could become leader,
     * {@linkplain dev.baton.recipes.DistributedLease except behind an observer master}.
     */
    LEASE_EXPIRING,
    /**
     * The session expired: either the server said so, or a full session timeout has passed since the session was last
     * known to be alive.
     */
    SESSION_LOST,
    /**
     * The leader's znode was deleted, so the next participant can lead. Either another client deleted it, or the server
     * expired the session and reported the deletion first.
     */
    NODE_DELETED,
    /** The leader's znode was replaced by another, or the client lacks permission to read it. */
    UNVERIFIABLE,
    /** The client was closed, and its session with it. */
    CLIENT_CLOSED,
    /**
     * A participant from another client library has joined that ignores this leader and may already consider itself the
     * leader. See {@link LeaderOptions#withLayout}.
     */
    LAYOUT_MISMATCH;

    /**
     * Returns whether the leadership was lost, rather than given up at the request of the application or another
     * client.
     */
    boolean isLoss() {
        return this == UNHEALTHY
                || this == LEASE_EXPIRING
                || this == SESSION_LOST
                || this == NODE_DELETED
                || this == UNVERIFIABLE
                || this == LAYOUT_MISMATCH;
    }
}
