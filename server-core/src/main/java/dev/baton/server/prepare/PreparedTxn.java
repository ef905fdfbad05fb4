package dev.baton.server.prepare;

import dev.baton.server.txn.TxnEntry;

/** A prepared transaction: its log entry, and the pending changes to discard once it is applied. */
public final class PreparedTxn {
    private final TxnEntry entry;
    private final PendingChanges.Sealed changes;
    private final long extraHeapBytes;

    PreparedTxn(TxnEntry entry, PendingChanges.Sealed changes, long extraHeapBytes) {
        this.extraHeapBytes = extraHeapBytes;
        this.entry = entry;
        this.changes = changes;
    }

    public TxnEntry entry() {
        return entry;
    }

    /** Estimates the heap that many operations or a long ACL take, in addition to the encoded transaction. */
    public long extraHeapBytes() {
        return extraHeapBytes;
    }

    PendingChanges.Sealed changes() {
        return changes;
    }
}
