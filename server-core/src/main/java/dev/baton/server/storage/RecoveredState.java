package dev.baton.server.storage;

import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.PersistentZabState;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.log.ZxidRanges;

/**
 * The state that a server recovers from disk at startup.
 *
 * @param tree the state at {@code lastZxid}, which the caller now owns
 * @param lastZxid the last transaction on disk, or 0 for an empty database
 * @param snapshotZxid the zxid of the loaded snapshot, or -1 if there was none
 * @param logBytesSinceSnapshot the size of the log after that snapshot, which counts toward the next one
 * @param logTxnsSinceSnapshot the number of transactions after that snapshot, which also counts toward the next one
 * @param digestMismatches the number of transactions whose recorded digest differs from that of the resulting tree
 * @param acceptedEpoch the highest epoch promised to a leader
 * @param currentEpoch the epoch of the history, which may be older than that of {@code lastZxid}
 * @param history the zxids in the log, ending at {@code lastZxid}. Transactions below its floor are only in the
 *     snapshot. The caller now owns this object
 * @param ensemble the ensemble that the directory belongs to
 */
public record RecoveredState(
        DataTree tree,
        long lastZxid,
        long snapshotZxid,
        long logBytesSinceSnapshot,
        long logTxnsSinceSnapshot,
        long digestMismatches,
        long acceptedEpoch,
        long currentEpoch,
        ZxidRanges history,
        EnsembleRecord ensemble) {
    /** The value of {@link #snapshotZxid()} if no snapshot was found at startup. */
    public static final long NO_SNAPSHOT = -1;

    /** Returns a copy with a different record of the ensemble that the data belongs to. */
    public RecoveredState withEnsemble(EnsembleRecord owner) {
        return new RecoveredState(
                tree,
                lastZxid,
                snapshotZxid,
                logBytesSinceSnapshot,
                logTxnsSinceSnapshot,
                digestMismatches,
                acceptedEpoch,
                currentEpoch,
                history,
                owner);
    }

    /** Returns the part of this state that the ZAB core needs. */
    public PersistentZabState zab() {
        EnsembleRecord joined = ensemble.joining(lastZxid, acceptedEpoch, tree.digest());
        // A standalone server does not store the epochs that its zxids overflow into, but no leader may use them again.
        long used = joined.hasStandaloneData() ? Zxid.epoch(lastZxid) : 0;
        return new PersistentZabState(Math.max(acceptedEpoch, used), Math.max(currentEpoch, used), history, joined);
    }
}
