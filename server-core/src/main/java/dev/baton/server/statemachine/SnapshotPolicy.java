package dev.baton.server.statemachine;

import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.StorageOp;

/**
 * Settings for snapshots and for the removal of old files.
 *
 * <p>A snapshot costs as many bytes as the tree has, and saves the replay of the log at the next start. So it is due
 * when that replay would cost about as much as loading the tree. The cost of both is the number of their bytes, plus a
 * fixed amount for each transaction or znode. Two limits of the operator can make a snapshot due earlier.
 *
 * <p>The server draws the real thresholds at random between half and all of the given ones. The members of an ensemble
 * therefore do not take snapshots at the same time.
 *
 * @param txnCount limit of the transactions since the last snapshot; 0 means no limit
 * @param logBytes limit of the bytes of these transactions; 0 means no limit
 * @param retainCount snapshots that a purge keeps
 * @param purgeIntervalMillis time between purges; 0 turns them off
 * @param oldStateBytesMax the most bytes of old state that all running snapshots together keep in memory, for the disk
 *     and for learners
 * @param treeCostMin a smaller tree counts as one with this cost, so that it does not get a snapshot every moment
 */
public record SnapshotPolicy(
        int txnCount,
        long logBytes,
        int retainCount,
        long purgeIntervalMillis,
        long oldStateBytesMax,
        long treeCostMin) {
    private static final long OLD_STATE_BYTES_MAX = 64L << 20;
    private static final long TREE_COST_MIN = 256L << 20;
    private static final long TXN_COST = 1024;
    private static final long ZNODE_COST = 512;

    public static final SnapshotPolicy DEFAULTS = new SnapshotPolicy(0, 0, 3, 0);

    /** Makes settings for a heap of half a gigabyte. */
    public SnapshotPolicy(int txnCount, long logBytes, int retainCount, long purgeIntervalMillis) {
        this(txnCount, logBytes, retainCount, purgeIntervalMillis, OLD_STATE_BYTES_MAX);
    }

    /** Makes settings with the usual smallest cost of a tree. */
    public SnapshotPolicy(
            int txnCount, long logBytes, int retainCount, long purgeIntervalMillis, long oldStateBytesMax) {
        this(txnCount, logBytes, retainCount, purgeIntervalMillis, oldStateBytesMax, TREE_COST_MIN);
    }

    public SnapshotPolicy {
        if (txnCount < 0
                || logBytes < 0
                || retainCount < StorageOp.Purge.SNAPSHOTS_KEPT_MIN
                || purgeIntervalMillis < 0
                || oldStateBytesMax < 0
                || treeCostMin < 0) {
            throw new IllegalArgumentException("snapshots: negative threshold or too few retained");
        }
    }

    /**
     * Returns whether the log since the last snapshot has reached a threshold.
     *
     * @param share the part of each threshold that counts, from 0.5 to 1
     */
    boolean isDue(long txns, long bytes, DataTree tree, double share) {
        long treeCost = Math.max(treeCostMin, tree.nodeCount() * ZNODE_COST + tree.dataSizeBytes());
        return txns * TXN_COST + bytes >= share * treeCost
                || txnCount > 0 && txns >= share * txnCount
                || logBytes > 0 && bytes >= share * logBytes;
    }
}
