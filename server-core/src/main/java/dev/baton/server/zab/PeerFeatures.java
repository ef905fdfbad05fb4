package dev.baton.server.zab;

/**
 * Baton's extensions to the ZooKeeper quorum protocol. Members announce them in extra bytes after the handshake
 * records, which Apache ZooKeeper members ignore and never send.
 */
public final class PeerFeatures {
    /** No extensions: the member supports only the ZooKeeper protocol. */
    public static final int NONE = 0;

    /** A COMMIT, and the ACK of a proposal, also cover all earlier proposals. */
    public static final int CUMULATIVE = 1;

    /**
     * The learner needs a snapshot, whatever the leader would choose, for example because an earlier leader asked it to
     * truncate history that it only has as a snapshot. Leaders announce this feature if they support it.
     */
    public static final int SNAPSHOT_ON_DEMAND = 2;

    /**
     * The member sends the identity of the ensemble that its history belongs to, and stores the identity that the
     * leader sends.
     */
    public static final int ENSEMBLE_ID = 4;

    /** The member stores the member list that a leader has activated, even if the lists come from files. */
    public static final int MEMBER_LISTS = 8;

    /**
     * The learner follows the leader named in a COMMIT even if the COMMIT activates no configuration. This allows a
     * leadership transfer without an election.
     */
    public static final int NAMED_LEADER = 16;

    /**
     * The member's election notifications include how far each voter's history is known to have reached, which lets
     * members detect a voter that has lost data.
     */
    public static final int HISTORY_REPORTS = 32;

    /** The member exchanges {@link PeerMessage.Side} messages while it serves. */
    public static final int SIDE_MESSAGES = 32768;

    /** The learner can resume its connection on another socket. Only the transport uses this feature. */
    public static final int RESUMABLE = 256;

    /**
     * The learner sends {@link PeerMessage.Progress} during synchronization, and writes a long DIFF to disk as it
     * arrives.
     */
    public static final int PROGRESS = 1024;

    /**
     * The sender of a LearnerInfo is requesting a {@link SafetyCopy} instead of following. This is a request rather
     * than a capability, so it is not part of {@link #ALL}.
     */
    public static final int SAFETY_COPY = 4096;

    /** All features that this version supports. */
    public static final int ALL = CUMULATIVE
            | SNAPSHOT_ON_DEMAND
            | ENSEMBLE_ID
            | MEMBER_LISTS
            | NAMED_LEADER
            | HISTORY_REPORTS
            | SIDE_MESSAGES
            | RESUMABLE
            | PROGRESS;

    private PeerFeatures() {}

    /** Returns whether a set of feature bits includes the given feature. */
    public static boolean has(int features, int feature) {
        return (features & feature) == feature;
    }
}
