package dev.baton.server.statemachine;

import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.StorageOp;

/**
 * Settings for taking snapshots and purging old files.
 *
 * <p>A snapshot costs a write of the whole tree, and saves replaying the log at the next startup. It is therefore due
 * when that replay would cost about as much as loading the tree. Both costs are estimated as the number of bytes plus a
 * fixed amount per transaction or znode. The operator can set two limits that trigger a snapshot earlier.
 *
 * <p>The actual thresholds are randomized between 50% and 100% of the given ones, so that the members of an ensemble do
 * not all take snapshots at the same time.
 *
 * @param txnCount the maximum number of transactions between snapshots; 0 means no limit
 * @param logBytes the maximum total size of these transactions; 0 means no limit
 * @param retainCount the number of snapshots that a purge keeps
 * @param purgeIntervalMillis the time between purges; 0 disables them
 * @param treeCostMin the minimum cost assumed for a tree, so that a small tree is not snapshotted constantly
 */
public record SnapshotPolicy(int txnCount, long logBytes, int retainCount, long purgeIntervalMillis, long treeCostMin) {
    private static final long TREE_COST_MIN = 256L << 20;
    private static final long TXN_COST = 1024;
    private static final long ZNODE_COST = 512;

    public static final SnapshotPolicy DEFAULTS = new SnapshotPolicy(0, 0, 3, 0);

    /** Creates settings with the default minimum tree cost. */
    public SnapshotPolicy(int txnCount, long logBytes, int retainCount, long purgeIntervalMillis) {
        this(txnCount, logBytes, retainCount, purgeIntervalMillis, TREE_COST_MIN);
    }

    public SnapshotPolicy {
        if (txnCount < 0
                || logBytes < 0
                || retainCount < StorageOp.Purge.SNAPSHOTS_KEPT_MIN
                || purgeIntervalMillis < 0
                || treeCostMin < 0) {
            throw new IllegalArgumentException(
                    "invalid snapshot policy: a threshold is negative, or too few snapshots are retained");
        }
    }

    /**
     * Returns whether the log since the last snapshot has reached a threshold.
     *
     * @param share the factor applied to each threshold, from 0.5 to 1
     */
    boolean isDue(long txns, long bytes, DataTree tree, double share) {
        long treeCost = Math.max(treeCostMin, tree.nodeCount() * ZNODE_COST + tree.dataSizeBytes());
        return txns * TXN_COST + bytes >= share * treeCost
                || txnCount > 0 && txns >= share * txnCount
                || logBytes > 0 && bytes >= share * logBytes;
    }
}
