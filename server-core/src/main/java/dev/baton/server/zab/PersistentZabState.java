package dev.baton.server.zab;

import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.InvariantViolationException;
import dev.baton.server.zab.log.ZxidRanges;

/**
 * The ZAB state that a member recovers from disk.
 *
 * @param acceptedEpoch the highest epoch that it has promised
 * @param currentEpoch the epoch of its history. This may be older than the epoch of the last transaction: a member that
 *     crashes during synchronization has only part of the leader's history, and must not claim the leader's epoch
 * @param history the zxids in the log after the snapshot, all of which have been applied to the tree
 * @param ensemble the ensemble that this history belongs to
 */
public record PersistentZabState(long acceptedEpoch, long currentEpoch, ZxidRanges history, EnsembleRecord ensemble) {
    public PersistentZabState {
        InvariantViolationException.unless(
                acceptedEpoch >= currentEpoch,
                () -> "accepted epoch " + acceptedEpoch + " is older than current epoch " + currentEpoch);
    }

    /** Creates the state of a member whose data directory does not record which ensemble it belongs to. */
    public PersistentZabState(long acceptedEpoch, long currentEpoch, ZxidRanges history) {
        this(acceptedEpoch, currentEpoch, history, EnsembleRecord.NONE);
    }
}
