package dev.baton.server.prepare;

import dev.baton.server.txn.TxnEntry;

/** A prepared transaction: its log entry, and the pending changes to discard once it is applied. */
public final class PreparedTxn {
    private final TxnEntry entry;
    private final PendingChanges.Sealed changes;
    private final long extraHeapBytes;
    private final long work;
    private final long treeGrowthBytes;

    PreparedTxn(TxnEntry entry, PendingChanges.Sealed changes, long extraHeapBytes, long work, long treeGrowthBytes) {
        this.treeGrowthBytes = treeGrowthBytes;
        this.work = work;
        this.extraHeapBytes = extraHeapBytes;
        this.entry = entry;
        this.changes = changes;
    }

    public TxnEntry entry() {
        return entry;
    }

    /**
     * Estimates the heap that this transaction uses beyond its encoded size, which is significant for a multi with many
     * operations or for a long ACL.
     */
    public long extraHeapBytes() {
        return extraHeapBytes;
    }

    /**
     * Returns the CPU cost of ACL and quota checks, which the transaction's size does not reflect. One unit is the cost
     * of one byte of an ordinary write.
     */
    public long work() {
        return work;
    }

    long treeGrowthBytes() {
        return treeGrowthBytes;
    }

    PendingChanges.Sealed changes() {
        return changes;
    }
}
