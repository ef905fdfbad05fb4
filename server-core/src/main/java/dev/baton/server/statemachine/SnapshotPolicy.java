package dev.baton.server.statemachine;

import dev.baton.server.zab.StorageOp;

/**
 * Settings for snapshots and for the removal of old files. The server draws the real thresholds at random between half
 * and all of the given ones. The members of an ensemble therefore do not take snapshots at the same time.
 *
 * @param txnCount transactions logged since the last snapshot; 0 turns this trigger off
 * @param logBytes bytes logged since the last snapshot; 0 turns this trigger off
 * @param retainCount snapshots that a purge keeps
 * @param purgeIntervalMillis time between purges; 0 turns them off
 * @param oldStateBytesMax the most bytes of old state that all running snapshots together keep in memory, for the disk
 *     and for learners
 */
public record SnapshotPolicy(
        int txnCount, long logBytes, int retainCount, long purgeIntervalMillis, long oldStateBytesMax) {
    private static final long OLD_STATE_BYTES_MAX = 64L << 20;

    public static final SnapshotPolicy DEFAULTS = new SnapshotPolicy(100_000, 4L << 30, 3, 0);

    /** Makes settings for a heap of half a gigabyte. */
    public SnapshotPolicy(int txnCount, long logBytes, int retainCount, long purgeIntervalMillis) {
        this(txnCount, logBytes, retainCount, purgeIntervalMillis, OLD_STATE_BYTES_MAX);
    }

    public SnapshotPolicy {
        if (txnCount < 0
                || logBytes < 0
                || retainCount < StorageOp.Purge.SNAPSHOTS_KEPT_MIN
                || purgeIntervalMillis < 0
                || oldStateBytesMax < 0) {
            throw new IllegalArgumentException("snapshots: negative threshold or too few retained");
        }
    }
}
