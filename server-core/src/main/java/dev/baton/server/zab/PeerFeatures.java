package dev.baton.server.zab;

/**
 * The features that Baton members share beyond the ZooKeeper protocol. Members announce them in bytes after the
 * handshake records. Members of Apache ZooKeeper ignore these bytes and send none.
 */
public final class PeerFeatures {
    /** A member that supports only the ZooKeeper protocol. */
    public static final int NONE = 0;

    /** A COMMIT, and the ACK of a proposal, also cover all earlier proposals. */
    public static final int CUMULATIVE = 1;

    /**
     * The learner needs a snapshot, whatever the leader would choose. It could not truncate its history as an earlier
     * leader demanded, because it has only a snapshot of that part. Leaders that support this announce the feature too.
     */
    public static final int SNAPSHOT_ON_DEMAND = 2;

    /**
     * The member sends the identity of the ensemble to which its history belongs, and stores the identity that the
     * leader sends.
     */
    public static final int ENSEMBLE_ID = 4;

    /** The member keeps the list of members that a leader has activated, even if the lists come from files. */
    public static final int MEMBER_LISTS = 8;

    /**
     * The learner follows the leader that a COMMIT names, also if the COMMIT activates no configuration. This moves the
     * leadership without an election.
     */
    public static final int NAMED_LEADER = 16;

    /** The member adds to its votes how far the histories of the voters have reached. */
    public static final int HISTORY_REPORTS = 32;

    /** The member exchanges {@link PeerMessage.Sample} and {@link PeerMessage.StateChange} while it serves. */
    public static final int TRENDS = 64;

    /** The learner can continue its connection on another socket. Only the transport uses this feature. */
    public static final int RESUMABLE = 256;

    /** All features of this version. */
    public static final int ALL = CUMULATIVE
            | SNAPSHOT_ON_DEMAND
            | ENSEMBLE_ID
            | MEMBER_LISTS
            | NAMED_LEADER
            | HISTORY_REPORTS
            | TRENDS
            | RESUMABLE;

    private PeerFeatures() {}

    /** Returns whether {@code features} contain {@code feature}. */
    public static boolean has(int features, int feature) {
        return (features & feature) == feature;
    }
}
