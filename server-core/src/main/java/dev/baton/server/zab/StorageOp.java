package dev.baton.server.zab;

import dev.baton.server.zab.identity.EnsembleRecord;

/**
 * An operation that the event loop submits to the log thread. Operations that affect the result of recovery carry a
 * token. Tokens increase monotonically, and {@code StorageListener.persisted} reports the highest completed one.
 */
public sealed interface StorageOp {
    /** The kinds of storage operation, one per implementation, for use in switch statements. */
    enum Kind {
        APPEND,
        SET_EPOCHS,
        SAVE_ENSEMBLE,
        TRUNCATE,
        INSTALL_SNAPSHOT,
        ROLL,
        PURGE,
        SNAPSHOT_BEGIN,
        SNAPSHOT_BYTES,
        SNAPSHOT_COMMIT,
        SNAPSHOT_ABORT
    }

    /** The {@link #token()} of an operation whose completion is not reported. */
    long NO_TOKEN = 0;

    /** Returns the type of this operation. */
    Kind kind();

    /** Returns the token that {@code StorageListener.persisted} will report, or {@link #NO_TOKEN}. */
    default long token() {
        return NO_TOKEN;
    }

    /**
     * Appends an entry to the log and makes it durable.
     *
     * @param entry the encoded {@code TxnEntry}, which must not be modified afterwards
     */
    record Append(long token, long zxid, byte[] entry) implements StorageOp {
        @Override
        public Kind kind() {
            return Kind.APPEND;
        }
    }

    /**
     * Makes both epochs durable. All earlier operations must be durable first: a member that has the epoch must also
     * have its history (ZOOKEEPER-4643, 4646, 4785).
     *
     * <p>The storage therefore first syncs the log, and then replaces the two files one after the other. For each, it
     * writes and syncs a temporary file, renames it, and syncs the directory. It replaces {@code accepted} before
     * {@code current}, because a crash must never leave {@code accepted < current}. It need not write a file whose
     * value does not change.
     *
     * @protocol quorum-wire.md#1-persistent-epoch-state
     */
    record SetEpochs(long token, long accepted, long current) implements StorageOp {
        @Override
        public Kind kind() {
            return Kind.SET_EPOCHS;
        }
    }

    /**
     * Stores the ensemble to which this directory belongs. The record is durable before all later operations. Earlier
     * entries need not be durable first.
     *
     * @param background whether later operations go ahead instead, so that commits do not wait for two more fsyncs
     */
    record SaveEnsemble(EnsembleRecord ensemble, boolean background) implements StorageOp {
        @Override
        public Kind kind() {
            return Kind.SAVE_ENSEMBLE;
        }
    }

    /**
     * Removes all entries after {@code zxid}. The storage truncates the file that contains {@code zxid}, and deletes
     * all later log files and snapshots. It deletes the last file first, so that a crash leaves a log without a gap. If
     * it cannot truncate, for example because the disk is full, the storage has failed (ZOOKEEPER-3701). The next entry
     * directly follows {@code zxid}.
     *
     * @param zxid the zxid of a log entry, or of the snapshot that immediately precedes the log
     * @param rebuildTree whether the server's tree contains later transactions. The storage then loads the newest
     *     snapshot that is not after {@code zxid}, and replays the log up to {@code zxid}. It passes the tree to
     *     {@code StorageListener.treeRebuilt} before it reports the token. If it cannot, the storage has failed
     */
    record Truncate(long token, long zxid, boolean rebuildTree) implements StorageOp {
        @Override
        public Kind kind() {
            return Kind.TRUNCATE;
        }
    }

    /**
     * Installs the most recently received snapshot with this zxid (see {@code Storage.receiveSnapshot}) as this
     * member's state. The storage passes its tree to {@code StorageListener.treeRebuilt} before reporting the token.
     *
     * <p>After a crash, recovery must find either the old state or the new one, never a mixture (ZOOKEEPER-2872). It
     * must neither replay the old log onto the new snapshot, which the entries may contradict, nor combine an older
     * snapshot with the new log. The order is therefore:
     *
     * <ol>
     *   <li>Delete any snapshots with a higher zxid.
     *   <li>Rename the file to its final name and sync the directory. It is then the newest snapshot.
     *   <li>Delete every log file, newest first.
     *   <li>Older snapshots may now be deleted.
     * </ol>
     *
     * <p>An implementation that cannot tell an old log from one that continues the snapshot after a crash needs a
     * durable marker before the first rename.
     *
     * @param diverged whether the old data differs from a quorum's, in which case the storage never deletes the old
     *     files
     */
    record InstallSnapshot(long token, long zxid, boolean diverged) implements StorageOp {

        @Override
        public Kind kind() {
            return Kind.INSTALL_SNAPSHOT;
        }
    }

    /** Rolls the log, so that the next entry starts a new file. Submitted when a snapshot begins. */
    record Roll() implements StorageOp {
        @Override
        public Kind kind() {
            return Kind.ROLL;
        }
    }

    /**
     * Deletes files that recovery no longer needs. {@code StorageListener.purged} follows if log files were deleted.
     *
     * @param snapshotsKept the number of snapshots to keep, at least 3. The log is kept from the oldest of them onward
     */
    record Purge(int snapshotsKept) implements StorageOp {
        /**
         * The minimum number of snapshots to keep. With fewer, a server might not be able to recover from a damaged
         * one.
         */
        public static final int SNAPSHOTS_KEPT_MIN = 3;

        public Purge {
            if (snapshotsKept < SNAPSHOTS_KEPT_MIN) {
                throw new IllegalArgumentException("a purge must keep at least " + SNAPSHOTS_KEPT_MIN + " snapshots");
            }
        }

        @Override
        public Kind kind() {
            return Kind.PURGE;
        }
    }

    /**
     * Begins a snapshot of this server's tree. {@link SnapshotBytes} and then {@link SnapshotCommit} or
     * {@link SnapshotAbort} follow. {@code StorageListener.snapshotDone} reports the result once, and only then may the
     * next snapshot begin. A failure changes nothing else, since the log still has all transactions.
     */
    record SnapshotBegin(long zxid) implements StorageOp {
        @Override
        public Kind kind() {
            return Kind.SNAPSHOT_BEGIN;
        }
    }

    /**
     * Appends bytes to the snapshot body. The array must not be modified afterwards.
     *
     * @param sync whether to write the body so far to the disk, which leaves less for the commit to write at once
     */
    record SnapshotBytes(byte[] bytes, boolean sync) implements StorageOp {
        @Override
        public Kind kind() {
            return Kind.SNAPSHOT_BYTES;
        }
    }

    /**
     * Makes the snapshot durable, and then visible. All earlier operations must be durable first: a snapshot that is
     * newer than the log would leave a gap in the log after a crash.
     *
     * @param digest the digest of the snapshotted tree
     */
    record SnapshotCommit(long digest) implements StorageOp {
        @Override
        public Kind kind() {
            return Kind.SNAPSHOT_COMMIT;
        }
    }

    /**
     * Discards the snapshot. This also follows a {@link Truncate} or {@link InstallSnapshot} that makes it obsolete.
     */
    record SnapshotAbort() implements StorageOp {
        @Override
        public Kind kind() {
            return Kind.SNAPSHOT_ABORT;
        }
    }
}
