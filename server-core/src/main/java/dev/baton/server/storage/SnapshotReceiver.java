package dev.baton.server.storage;

import dev.baton.server.zab.StorageOp;

/**
 * Receives the body of a snapshot from another member: sessions, ACLs, znodes and terminator, but not the signature
 * that follows. Calls return immediately, and the storage does the work asynchronously. The bytes go to a temporary
 * file, so a failed transfer changes nothing (ZOOKEEPER-2872, 3642).
 */
public interface SnapshotReceiver {
    /** Returns the snapshot's zxid, as announced by the sender. */
    long zxid();

    /** Appends bytes to the snapshot body. They are copied before this method returns. */
    void write(byte[] bytes, int offset, int length);

    /**
     * Completes the body. The storage finishes and syncs the file, and loads the tree from it, outside the event loop.
     * {@link StorageListener#snapshotReceived} reports the result. The storage keeps the tree and the file until
     * {@link StorageOp.InstallSnapshot}, {@link #abort()}, or the end of another transfer.
     */
    void finish();

    /** Discards the snapshot, complete or not. Has no effect after {@link StorageOp.InstallSnapshot} was submitted. */
    void abort();
}
