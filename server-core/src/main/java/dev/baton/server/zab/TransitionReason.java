package dev.baton.server.zab;

/** The reason for a change of phase or for closing a connection. */
public enum TransitionReason {
    /** The member is starting up. */
    START,
    /** An election has produced a result. */
    ELECTED,
    /** The next phase of the protocol has begun normally. */
    PROGRESS,
    /** A learner connected to a member that is not the leader. */
    NOT_LEADING,
    /** The connection to the leader failed. */
    LEADER_LOST,
    /** The leader was silent for too long. */
    LEADER_SILENT,
    /** The members that this leader can still reach do not form a quorum. */
    QUORUM_LOST,
    /**
     * So many learners have timed out that the rest do not form a quorum. The cause may be that this member cannot
     * receive messages.
     */
    QUORUM_SILENT,
    /** No quorum connected to the new leader in time. */
    NO_QUORUM_CAME,
    /** A learner was silent, or failed to acknowledge a proposal, for too long. */
    LEARNER_SILENT,
    /** A learner's history is ahead of the leader's. */
    LEARNER_AHEAD,
    /** This member has transactions that the leader lacks, and refuses to discard them. */
    DATA_KEPT,
    /** This member has no data, and no member of the ensemble lists it. */
    NOT_LISTED,
    /** This member's data differs from that of a quorum, so it needs a snapshot. */
    DATA_DIFFERS,
    /** This member lost its data, and has copied another voter's while waiting for a leader. */
    DATA_COPIED,
    /** A learner needs entries that are no longer in memory. */
    FELL_BEHIND,
    /** A learner has forwarded more requests than the leader or its observer master will queue for it. */
    TOO_MANY_WRITES,
    /** A learner has a later configuration than the leader. */
    CONFIG_TOO_NEW,
    /** Another member has accepted a later epoch than the one that this member leads or follows. */
    EPOCH_OVERTAKEN,
    /** The epoch has no zxids left. */
    EPOCH_EXHAUSTED,
    /** Synchronization failed. */
    SYNC_FAILED,
    /** The peer sent a message that the protocol does not allow at this point. */
    PROTOCOL_VIOLATION,
    /** A new ensemble configuration changes the leader or this member's role. */
    RECONFIGURED,
    /** An operator has transferred leadership to another member. */
    LEADER_MOVED,
    /** This member's disk is unresponsive or too slow. */
    STORAGE_BEHIND,
    /** This member's storage has failed. */
    STORAGE_FAILED,
    /** This member closed the connection because it changed phase. */
    LEFT
}
