package dev.baton.server.file;

import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.StorageListener;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.StorageOp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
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

    /** The unfinished snapshot of this server, or null. Only the snapshot thread uses this field and the next one. */
    private @Nullable SnapshotWriter own;

    private long ownZxid;

    /**
     * The complete received snapshot that waits for its installation. The snapshot thread writes this field. The log
     * thread takes the value while the snapshot thread is idle.
     */
    private volatile @Nullable Received received;

    /** The snapshots that recovery could not use. */
    private volatile Set<Path> refused = Set.of();

    private volatile boolean abandoned;

    SnapshotThread(DataDir dir, FileStorageOptions options, StorageListener listener, Worker.Factory workers) {
        this.dir = dir;
        this.options = options;
        this.listener = listener;
        this.worker = workers.create("baton-snapshot", listener::failed);
    }

    /** Returns the number of bytes of snapshots that the storage has accepted and this thread has not written yet. */
    long pendingBytes() {
        return pendingBytes.get();
    }

    /** Counts the bytes of an operation that the log thread will pass to {@link #execute}. */
    void expect(StorageOp op) {
        if (op.kind() == StorageOp.Kind.SNAPSHOT_BYTES) {
            pendingBytes.addAndGet(((StorageOp.SnapshotBytes) op).bytes().length);
        }
    }

    /** Queues an operation of this server's snapshot. */
    void execute(StorageOp op) {
        worker.execute(() -> run(op));
    }

    /** Sets the snapshots that recovery could not use. A purge does not count them among those that it keeps. */
    void refuse(Set<Path> damaged) {
        refused = damaged;
    }

    void purge(int snapshotsKept) {
        worker.execute(() -> {
            try {
                long floor = new Purge(dir, refused).run(snapshotsKept);
                if (floor > 0 && !abandoned) {
                    listener.purged(floor);
                }
            } catch (IOException e) {
                LOG.warn("purge failed dir={} cause={}", dir.root(), e.toString());
            }
        });
    }

    /** Begins to receive a snapshot. An earlier reception that is not finished counts as aborted. */
    SnapshotReceiver receive(long zxid) {
        return receive(new Receiver(zxid, null));
    }

    /**
     * Begins to receive a complete snapshot file from an operator, as {@link #receive} does.
     *
     * @param checked receives on this thread whether the server can load the file
     */
    SnapshotReceiver receiveFile(long zxid, Consumer<Boolean> checked) {
        return receive(new Receiver(zxid, checked));
    }

    private SnapshotReceiver receive(Receiver receiver) {
        worker.execute(receiver::open);
        return receiver;
    }

    /** Waits until this thread has finished all tasks that are queued now. The log thread calls this method. */
    void awaitQueued() throws IOException {
        worker.awaitQueued();
    }

    /**
     * Returns the last received snapshot and forgets it. The log thread calls this method.
     *
     * @throws IOException if there is no snapshot with this zxid, which is a defect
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

    /** Finishes the queued tasks, then ends the thread. */
    @Override
    public void close() {
        worker.close();
    }

    /** Ends the thread. It publishes no further file. */
    void abandon() {
        abandoned = true;
        worker.close();
    }

    /** A complete snapshot from another member, synced under a temporary name. */
    record Received(Path file, DataTree tree, long zxid) {}

    /** Receives one snapshot. The public methods run on the event loop, the others on the snapshot thread. */
    private final class Receiver implements SnapshotReceiver {
        private final long zxid;

        /** Receives the result for a whole file from an operator. Null for a snapshot from another member. */
        private final @Nullable Consumer<Boolean> operator;

        private @Nullable SnapshotWriter writer;

        Receiver(long zxid, @Nullable Consumer<Boolean> operator) {
            this.zxid = zxid;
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
                    operator.accept(ok);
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
                writer = null;
                received = new Received(file, tree, zxid);
                return true;
            } catch (IOException | RuntimeException e) {
                failed(e);
                return false;
            }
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
            } else if (received != null && received.zxid() == zxid) {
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
     * Executes an operation of this server's snapshot. After a failure, this thread ignores the other bytes of the
     * snapshot, and reports the failure at its end.
     */
    private void run(StorageOp op) {
        boolean published = false;
        try {
            switch (op.kind()) {
                case SNAPSHOT_BEGIN -> {
                    ownZxid = ((StorageOp.SnapshotBegin) op).zxid();
                    own = SnapshotWriter.begin(dir, ownZxid, options.compress());
                }
                case SNAPSHOT_BYTES -> append(((StorageOp.SnapshotBytes) op).bytes());
                case SNAPSHOT_COMMIT -> published = publish(((StorageOp.SnapshotCommit) op).digest());
                default -> discardOwn();
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("snapshot failed zxid=0x{} dir={} cause={}", Long.toHexString(ownZxid), dir.root(), e.toString());
            discardOwn();
        }
        boolean ended = op.kind() == StorageOp.Kind.SNAPSHOT_COMMIT || op.kind() == StorageOp.Kind.SNAPSHOT_ABORT;
        if (ended && !abandoned) {
            listener.snapshotDone(ownZxid, published);
        }
    }

    private void append(byte[] bytes) throws IOException {
        pendingBytes.addAndGet(-bytes.length);
        if (own != null && !abandoned) {
            own.write(bytes);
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
