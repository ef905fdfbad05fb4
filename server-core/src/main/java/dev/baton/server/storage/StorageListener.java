package dev.baton.server.storage;

import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.StorageOp;

/**
 * Receives the results of storage operations, on the storage's own threads. Implementations hand them to the event loop
 * and return immediately. The event loop must receive the results from each queue in order; see {@link #treeRebuilt}.
 */
public interface StorageListener {
    /**
     * Reports that all operations up to this token are durable. One call can cover several operations. Tokens are
     * reported in ascending order.
     */
    void persisted(long token);

    /**
     * Reports the outcome of a snapshot, once for each {@link StorageOp.SnapshotBegin}.
     *
     * @param zxid the zxid at which the snapshot began
     * @param ok whether the snapshot is durable and visible under its name; if not, nothing of it remains
     */
    void snapshotDone(long zxid, boolean ok);

    /**
     * Reports that {@link StorageOp.Truncate} or {@link StorageOp.InstallSnapshot} has built a new tree, which now
     * belongs to the server. This call comes before {@link #persisted} reports the token or a higher one. The event
     * loop must receive both in this order, even if it combines several reports of {@link #persisted}.
     *
     * @param token the operation's token
     * @param tree the new tree, whose last zxid is that of the operation
     */
    void treeRebuilt(long token, DataTree tree);

    /**
     * Reports the result of {@link SnapshotReceiver#finish()}.
     *
     * @param receiver the receiver that finished
     * @param ok whether the snapshot is complete, was loaded, and is ready for {@link StorageOp.InstallSnapshot}
     */
    void snapshotReceived(SnapshotReceiver receiver, boolean ok);

    /**
     * Reports a slow fsync of the transaction log.
     *
     * @param count the number of slow fsyncs since startup
     */
    void slowSync(String directory, long millis, long count);

    /**
     * Reports that a disk is low on free space, or has enough again.
     *
     * @param fullInSeconds the time until the disk is full at the recent rate, or negative if free space is not
     *     shrinking
     */
    void diskSpace(String directory, int freePercent, boolean low, long fullInSeconds);

    /** Reports that log entries up to this zxid may have been purged, since a snapshot covers them. */
    void purged(long zxid);

    /**
     * Reports that the storage has failed, so the server must stop. This is called at most once, and no further
     * callbacks follow.
     */
    void failed(Throwable cause);
}
