package dev.baton.server.zab;

import dev.baton.server.quorum.QuorumVerifier;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A member's protocol state at one moment, for operators and periodic checks.
 *
 * @param currentEpoch the epoch of the history; for a standalone server, that of its last transaction
 * @param committedZxid the last zxid that this member knows to be committed
 * @param quorum the effective quorum. During a reconfiguration, it covers both configurations
 * @param isReconfiguring whether a new configuration has been proposed and is not yet known to be committed
 * @param isDiverged whether this member has diverged from a quorum and has not installed a snapshot since
 * @param storageStalledNanos how long the storage has had pending work without completing any, or 0 if it is idle
 * @param waiting what this member is deliberately waiting for, or null
 * @param followsBaton whether this member follows a Baton server
 * @param sidePeers the peers with which this member can exchange {@link PeerMessage.Side} messages now
 * @param learners the learners that are connected to this leader or observer master, ordered by server ID
 * @param snapshotSyncCount how many learners this member has synchronized with a snapshot
 * @param logSyncCount how many learners this member has synchronized from the log
 * @param pendingSyncCount the number of syncs waiting for a quorum to confirm that this member is still the leader
 * @param isLeaderMoving whether this leader is transferring leadership to another member
 */
public record ZabStatus(
        long acceptedEpoch,
        long currentEpoch,
        long committedZxid,
        QuorumVerifier quorum,
        boolean isReconfiguring,
        boolean isDiverged,
        long storageStalledNanos,
        @Nullable Wait waiting,
        boolean followsBaton,
        List<Long> sidePeers,
        List<LearnerStatus> learners,
        long snapshotSyncCount,
        long logSyncCount,
        int pendingSyncCount,
        boolean isLeaderMoving) {
    /** Returns the number of learners that meet a condition. */
    public int countLearners(Predicate<LearnerStatus> condition) {
        return (int) learners.stream().filter(condition).count();
    }

    /** Returns whether a member is connected as a follower, rather than as an observer, and is up to date. */
    public boolean servesFollower(long member) {
        return countLearners(learner -> learner.id() == member && learner.serving() && !learner.observer()) > 0;
    }
}
