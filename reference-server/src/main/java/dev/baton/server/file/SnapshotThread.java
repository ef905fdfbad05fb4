package dev.baton.server.file;

import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.StorageListener;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.StorageOp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes snapshots and purges old files on a separate thread. If a snapshot fails, this thread discards it and reports
 * the failure. The server continues, because the log still contains everything.
 */
final class SnapshotThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotThread.class);

    private final DataDir dir;
    private final FileStorageOptions options;
    private final StorageListener listener;
    private final Worker worker;
    private final AtomicLong pendingBytes = new AtomicLong();

    /** This server's snapshot in progress, or null. This field and the next are confined to the snapshot thread. */
    private @Nullable SnapshotWriter own;

    private long ownZxid;

    /**
     * The complete received snapshot that is waiting to be installed. The snapshot thread writes this field. The log
     * thread takes the value while the snapshot thread is idle.
     */
    private volatile @Nullable Received received;

    /** The snapshots that recovery could not use. */
    private volatile Set<Path> refused = Set.of();

    private volatile @Nullable DiskReserve reserve;
    private volatile boolean abandoned;

    SnapshotThread(DataDir dir, FileStorageOptions options, StorageListener listener, Worker.Factory workers) {
        this.dir = dir;
        this.options = options;
        this.listener = listener;
        this.worker = workers.create("baton-snapshot", listener::failed);
    }

    /** Returns the number of snapshot bytes that have been accepted but not yet written. */
    long pendingBytes() {
        return pendingBytes.get();
    }

    /** Adds an operation's bytes to the pending count before the log thread passes it to {@link #execute}. */
    void expect(StorageOp op) {
        if (op.kind() == StorageOp.Kind.SNAPSHOT_BYTES) {
            pendingBytes.addAndGet(((StorageOp.SnapshotBytes) op).bytes().length);
        }
    }

    /** Queues an operation on this server's own snapshot. */
    void execute(StorageOp op) {
        worker.execute(() -> run(op));
        if (isLast(op)) {
            makeRoom();
        }
    }

    private static boolean isLast(StorageOp op) {
        return op.kind() == StorageOp.Kind.SNAPSHOT_COMMIT || op.kind() == StorageOp.Kind.SNAPSHOT_ABORT;
    }

    /**
     * Sets the snapshots that recovery could not use. They do not count toward the number of snapshots that a purge
     * keeps.
     */
    void refuse(Set<Path> damaged) {
        refused = damaged;
    }

    /** Returns whether recovery could start from a snapshot, as far as is known without loading it. */
    boolean isUsable(DataDir.Numbered snapshot) {
        return !refused.contains(snapshot.path()) && SnapshotReader.looksComplete(dir.files(), snapshot);
    }

    void purge(int snapshotsKept) {
        worker.execute(() -> purge(purge -> purge.run(snapshotsKept)));
    }

    /** Sets the space that {@link #makeRoom} frees. */
    void keepFree(DiskReserve space) {
        reserve = space;
    }

    /**
     * Queues a purge that restores the reserve, if there is one. Called on the log thread, so that the purge cannot
     * overlap with a change of the history.
     */
    void makeRoom() {
        DiskReserve space = reserve;
        if (space != null) {
            worker.execute(() -> purge(purge -> purge.makeRoom(space)));
        }
    }

    /** One of the ways to run a purge. Returns the highest zxid whose log entry may be gone. */
    private interface Deletion {
        long apply(Purge purge) throws IOException;
    }

    private void purge(Deletion deletion) {
        try {
            long floor = deletion.apply(new Purge(dir, refused));
            if (floor > 0 && !abandoned) {
                listener.purged(floor);
            }
        } catch (IOException e) {
            LOG.warn("purge failed dir={} cause={}", dir.root(), e.toString());
        }
    }

    /** Starts receiving a snapshot, aborting any earlier transfer that has not finished. */
    SnapshotReceiver receive(long zxid) {
        return receive(new Receiver(zxid, null));
    }

    /**
     * Like {@link #receive}, but for a complete snapshot file from an operator.
     *
     * @param checked called on the snapshot thread with the zxid of the restored state, or with an empty value if the
     *     file cannot be loaded
     */
    SnapshotReceiver receiveFile(long zxid, Consumer<OptionalLong> checked) {
        return receive(new Receiver(zxid, checked));
    }

    private SnapshotReceiver receive(Receiver receiver) {
        worker.execute(receiver::open);
        return receiver;
    }

    /** Waits until all currently queued tasks have finished. Called on the log thread. */
    void awaitQueued() throws IOException {
        worker.awaitQueued();
    }

    /**
     * Removes and returns the last received snapshot. Called on the log thread.
     *
     * @throws IOException if there is no snapshot with this zxid, which indicates a bug
     */
    Received takeReceived(long zxid) throws IOException {
        awaitQueued();
        Received taken = received;
        received = null;
        if (taken == null || taken.zxid() != zxid) {
            throw new IOException("no snapshot of 0x" + Long.toHexString(zxid) + " was received");
        }
        return taken;
    }

    /** Finishes the queued tasks, then stops the thread. */
    @Override
    public void close() {
        worker.close();
    }

    /** Stops the thread without publishing any more files. */
    void abandon() {
        abandoned = true;
        worker.close();
    }

    /**
     * A complete snapshot, synced under a temporary name.
     *
     * @param restored the new history that an operator's snapshot starts, or null for a snapshot from another member
     */
    record Received(
            Path file, DataTree tree, long zxid, @Nullable NewHistory restored) {}

    /** Receives one snapshot. The public methods run on the event loop, the others on the snapshot thread. */
    private final class Receiver implements SnapshotReceiver {
        private final long zxid;

        /** Receives the result of checking an operator's file. Null for a snapshot from another member. */
        private final @Nullable Consumer<OptionalLong> operator;

        private @Nullable SnapshotWriter writer;

        /** The zxid of the state to install. An operator's snapshot gets a new one when it is complete. */
        private long installedZxid;

        Receiver(long zxid, @Nullable Consumer<OptionalLong> operator) {
            this.zxid = zxid;
            this.installedZxid = zxid;
            this.operator = operator;
        }

        @Override
        public long zxid() {
            return zxid;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
            pendingBytes.addAndGet(length);
            worker.execute(() -> append(copy));
        }

        @Override
        public void finish() {
            worker.execute(() -> {
                boolean ok = check();
                if (abandoned) {
                    return;
                }
                if (operator == null) {
                    listener.snapshotReceived(this, ok);
                } else {
                    operator.accept(ok ? OptionalLong.of(installedZxid) : OptionalLong.empty());
                }
            });
        }

        @Override
        public void abort() {
            worker.execute(this::forget);
        }

        private void open() {
            forgetReceived();
            try {
                writer = operator == null ? SnapshotWriter.receive(dir, zxid) : SnapshotWriter.receiveFile(dir, zxid);
            } catch (IOException | RuntimeException e) {
                failed(e);
            }
        }

        private void append(byte[] bytes) {
            pendingBytes.addAndGet(-bytes.length);
            if (writer == null || abandoned) {
                return;
            }
            try {
                writer.write(bytes);
            } catch (IOException | RuntimeException e) {
                failed(e);
            }
        }

        /** Returns whether the snapshot can be loaded. A damaged snapshot must not replace good files. */
        private boolean check() {
            SnapshotWriter whole = writer;
            if (whole == null || abandoned) {
                return false;
            }
            try {
                whole.seal();
                Path file = dir.receivedFile(zxid);
                DataDir.Numbered numbered = new DataDir.Numbered(file, zxid);
                SnapshotReader reader = new SnapshotReader(dir.files(), options.hashSeed());
                DataTree tree = (operator == null ? reader.load(numbered) : reader.loadUntrusted(numbered)).tree();
                received = operator == null ? new Received(file, tree, zxid, null) : beginNewHistory(whole, tree);
                writer = null;
                return true;
            } catch (IOException | RuntimeException e) {
                failed(e);
                return false;
            }
        }

        /**
         * Rewrites an uploaded snapshot without its sessions, and with a zxid that is higher than both this server's
         * last zxid and those in the upload.
         */
        private Received beginNewHistory(SnapshotWriter uploaded, DataTree tree) throws IOException {
            NewHistory history = NewHistory.after(Math.max(zxid, tree.highestZnodeZxid()), Instant.now());
            installedZxid = history.zxid();
            tree.closeAllSessions(installedZxid);
            uploaded.abort();
            SnapshotWriter rewritten = SnapshotWriter.receive(dir, installedZxid);
            writer = rewritten;
            rewritten.writeBody(tree);
            rewritten.seal();
            return new Received(dir.receivedFile(installedZxid), tree, installedZxid, history);
        }

        private void failed(Exception cause) {
            LOG.warn(
                    "snapshot of {} cannot be used zxid=0x{} cause={}",
                    operator == null ? "another member" : "an operator",
                    Long.toHexString(zxid),
                    cause.toString());
            forget();
        }

        private void forget() {
            SnapshotWriter unfinished = writer;
            writer = null;
            if (unfinished != null) {
                discard(unfinished);
            } else if (received != null && received.zxid() == installedZxid) {
                forgetReceived();
            }
        }
    }

    private void forgetReceived() {
        Received old = received;
        received = null;
        if (old != null) {
            try {
                dir.files().delete(old.file());
            } catch (IOException e) {
                LOG.warn("cannot remove a received snapshot file={} cause={}", old.file(), e.toString());
            }
        }
    }

    private static void discard(SnapshotWriter unfinished) {
        try {
            unfinished.abort();
        } catch (IOException e) {
            LOG.warn("cannot remove an unfinished snapshot cause={}", e.toString());
        }
    }

    /**
     * Executes an operation on this server's own snapshot. After a failure, the remaining bytes are ignored, and the
     * failure is reported when the snapshot is committed or aborted.
     */
    private void run(StorageOp op) {
        boolean published = false;
        try {
            switch (op.kind()) {
                case SNAPSHOT_BEGIN -> {
                    ownZxid = ((StorageOp.SnapshotBegin) op).zxid();
                    own = SnapshotWriter.begin(dir, ownZxid, options.compress());
                }
                case SNAPSHOT_BYTES -> append((StorageOp.SnapshotBytes) op);
                case SNAPSHOT_COMMIT -> published = publish(((StorageOp.SnapshotCommit) op).digest());
                default -> discardOwn();
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("snapshot failed zxid=0x{} dir={} cause={}", Long.toHexString(ownZxid), dir.root(), e.toString());
            discardOwn();
        }
        if (isLast(op) && !abandoned) {
            listener.snapshotDone(ownZxid, published);
        }
    }

    private void append(StorageOp.SnapshotBytes slice) throws IOException {
        pendingBytes.addAndGet(-slice.bytes().length);
        if (own != null && !abandoned) {
            own.write(slice.bytes());
            if (slice.sync()) {
                own.sync();
            }
        }
    }

    private boolean publish(long digest) throws IOException {
        if (own == null || abandoned) {
            return false;
        }
        own.commit(ownZxid, digest);
        own = null;
        return true;
    }

    private void discardOwn() {
        if (own != null) {
            discard(own);
            own = null;
        }
    }
}
