package dev.baton.server.zab;

import dev.baton.server.zab.election.Vote;

/** One role of a member: looking, following or leading. Only {@link ZabMachine} replaces it. */
sealed interface RoleState permits LookingState, FollowingState, LeadingState {
    /** Enters the role. */
    void enter(long nowNanos);

    /** Exits the role. {@link ZabMachine} then closes the open quorum connections. */
    void exit(TransitionReason reason);

    /** Handles a new quorum connection. {@link ZabContext#connectedPeers} already contains the peer. */
    void onPeerUp(long nowNanos, long peer);

    /** Handles a closed quorum connection. {@link ZabContext#connectedPeers} no longer contains the peer. */
    void onPeerDown(long nowNanos, long peer);

    /**
     * Handles a message from an open quorum connection. Returns true if the message is valid and must also be passed on
     * to the server.
     */
    boolean onMessage(long nowNanos, long from, PeerMessage message);

    /** Handles a vote from another member that is looking for a leader. */
    default void onLookingPeer(long nowNanos, long peer, Vote vote) {}

    /** Handles the news that this member's epoch can commit nothing more, so that it need not wait for a timeout. */
    default void onEpochOvertaken() {}

    /** Handles completed storage operations. {@link ZabContext} is already up to date. */
    void onPersisted(long nowNanos);

    void onDeadline(long nowNanos);

    long deadlineNanos();

    /** Returns the zxid after which this role needs the log entries in memory, or {@link Long#MAX_VALUE} for none. */
    default long neededAfter() {
        return Long.MAX_VALUE;
    }

    /** Throws an exception if an invariant does not hold. */
    void verify();
}
