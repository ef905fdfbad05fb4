package dev.baton.server.file;

import dev.baton.server.stats.Summary;
import dev.baton.server.storage.StorageException;
import dev.baton.server.storage.StorageListener;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.StorageOp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log on a dedicated thread, with group commit: the thread writes all queued operations, syncs once, and
 * reports the last token as durable. Under load, one sync serves many requests; when idle, no request waits for a
 * timer.
 *
 * <p>A failure, including an {@link Error}, is reported once, and all later operations are ignored.
 */
final class LogThread implements AutoCloseable {
    /**
     * The number of bytes after which a batch is synced, so that the head of a long queue does not wait for its tail.
     */
    private static final int BATCH_BYTES_MAX = 4 << 20;

    private final ConcurrentLinkedQueue<StorageOp[]> queue = new ConcurrentLinkedQueue<>();
    private final LogWriter writer;
    private final StorageListener listener;
    private final Tasks tasks;
    private final DataDir dir;

    /** The threshold for reporting a slow sync. */
    private final long slowSyncMillis;

    private final Worker worker;
    private final LongSupplier clock;

    /** Whether a task that will drain the queue has been submitted to the worker. */
    private final AtomicBoolean scheduled = new AtomicBoolean();

    private final Runnable drain = this::drain;
    private volatile boolean abandoned;
    private boolean failed;
    private long slowSyncCount;

    /** When the work for the next sync began. A disk can also stall in the writes that precede the sync. */
    private long begunNanos;

    private final SyncTimes syncTimes;

    /** Operations that are ordered with the log but do not append to it. */
    interface Tasks {
        /** Makes both epochs durable. */
        void setEpochs(long accepted, long current) throws IOException;

        /** Truncates the log while no log file is open. Returns the rebuilt tree if requested. */
        @Nullable
        DataTree truncate(long zxid, boolean rebuildTree) throws IOException;

        void saveEnsemble(StorageOp.SaveEnsemble op) throws IOException;

        /** Replaces the whole history while no log file is open. Returns the new tree. */
        DataTree installSnapshot(long zxid, boolean diverged) throws IOException;

        /** Checks the free disk space if a check is due. */
        void checkSpace();

        /** Starts deleting old files in the background if the free space is below the reserve. */
        void makeRoom();

        /** Waits until the deletions that have been started are done. */
        void awaitPurge() throws IOException;

        /** Starts deleting old files in the background. */
        void purge(int snapshotsKept);

        /** Hands a snapshot operation to the snapshot thread and returns immediately. */
        void snapshot(StorageOp op);
    }

    LogThread(
            LogWriter writer,
            StorageListener listener,
            Tasks tasks,
            DataDir dir,
            long slowSyncMillis,
            Worker.Factory workers,
            LongSupplier clock) {
        this.dir = dir;
        this.slowSyncMillis = slowSyncMillis;
        this.writer = writer;
        this.listener = listener;
        this.tasks = tasks;
        this.worker = workers.create("baton-log", this::fail);
        this.clock = clock;
        this.syncTimes = new SyncTimes(clock.getAsLong());
    }

    /**
     * Starts the log thread.
     *
     * @param lastZxid the last zxid in the recovered history
     */
    void start(long lastZxid) {
        writer.continueAfter(lastZxid);
        worker.repeat(DiskSpace.INTERVAL_NANOS, this::checkFiles);
    }

    /** Fails the storage if its files have been deleted. Writes to a deleted file succeed, but a restart loses them. */
    private void checkFiles() {
        tasks.checkSpace();
        tasks.makeRoom();
        for (Path needed : Arrays.asList(dir.snapshots(), dir.logs(), writer.openFile())) {
            if (needed != null && !failed && !dir.files().exists(needed)) {
                fail(new StorageException(
                        needed + " was deleted or moved while the server was running, or is inaccessible."
                                + " Put it back, or treat it as a lost disk. Keep data out of temporary directories."));
            }
        }
    }

    /** Frees space before the operations that are submitted later, which could otherwise meet a full disk. */
    void makeRoomFirst() {
        worker.execute(() -> {
            try {
                tasks.makeRoom();
                tasks.awaitPurge();
            } catch (IOException e) {
                fail(e);
            }
        });
    }

    /** Queues the operations of one turn of the event loop. The caller must not change the array afterwards. */
    void submit(StorageOp... ops) {
        queue.add(ops);
        if (!scheduled.getAndSet(true)) {
            worker.execute(drain);
        }
    }

    void submit(List<StorageOp> ops) {
        submit(ops.toArray(StorageOp[]::new));
    }

    private void drain() {
        // Clear the flag before polling the queue. In the reverse order, an operation submitted between the two steps
        // would never be run.
        scheduled.set(false);
        for (StorageOp[] ops = queue.poll(); ops != null; ops = queue.poll()) {
            // Never write after a failure: the operating system may have dropped unsynced data, so a later successful
            // sync would report a log with a gap as durable.
            if (!failed && !abandoned) {
                batch(ops);
                tasks.checkSpace();
            }
        }
    }

    /**
     * Writes these operations and those in the queue, then syncs once. It syncs earlier if the batch grows too large or
     * an operation depends on the preceding entries being durable.
     */
    private void batch(StorageOp[] first) {
        begunNanos = clock.getAsLong();
        try {
            long token = StorageOp.NO_TOKEN;
            long bytes = 0;
            for (StorageOp[] ops = first; ops != null; ops = bytes < BATCH_BYTES_MAX ? queue.poll() : null) {
                for (StorageOp op : ops) {
                    if (bytes >= BATCH_BYTES_MAX) {
                        complete(token);
                        bytes = 0;
                    }
                    bytes += execute(op);
                    token = Math.max(token, op.token());
                }
            }
            complete(token);
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
        }
    }

    private void complete(long token) throws IOException {
        // A token may be reported only after the sync, since it lets the member acknowledge the entries.
        sync();
        if (token != StorageOp.NO_TOKEN && !abandoned) {
            listener.persisted(token);
        }
    }

    private void sync() throws IOException {
        if (!writer.sync()) {
            return;
        }
        long now = clock.getAsLong();
        long millis = TimeUnit.NANOSECONDS.toMillis(now - begunNanos);
        syncTimes.record(TimeUnit.NANOSECONDS.toMicros(now - begunNanos), now);
        begunNanos = now;
        if (millis >= slowSyncMillis && !abandoned) {
            listener.slowSync(dir.logs().toString(), millis, ++slowSyncCount);
        }
    }

    /** Returns the fsync latencies of the log. Thread-safe. */
    Summary syncTimes() {
        return syncTimes.view(clock.getAsLong());
    }

    long syncP99Micros() {
        return syncTimes.p99Micros(clock.getAsLong());
    }

    /** Resets {@link #syncTimes()}. */
    void resetSyncTimes() {
        syncTimes.reset();
    }

    /** Executes an operation and returns how many bytes it adds to the next sync. */
    private int execute(StorageOp op) throws IOException {
        switch (op.kind()) {
            case APPEND -> {
                StorageOp.Append append = (StorageOp.Append) op;
                writer.append(append.zxid(), append.entry());
                return append.entry().length;
            }
            case SET_EPOCHS -> {
                // Sync first. A durable epoch claims that the history before it is durable too, and a member that
                // crashed in between could win an election without that history (ZOOKEEPER-4643, 4646, 4785).
                sync();
                StorageOp.SetEpochs epochs = (StorageOp.SetEpochs) op;
                tasks.setEpochs(epochs.accepted(), epochs.current());
            }
            case SAVE_ENSEMBLE -> tasks.saveEnsemble((StorageOp.SaveEnsemble) op);
            case TRUNCATE -> {
                // Sync and close the current file, which the truncation may shorten or move.
                writer.roll();
                StorageOp.Truncate cut = (StorageOp.Truncate) op;
                writer.continueAfter(cut.zxid());
                rebuilt(op.token(), tasks.truncate(cut.zxid(), cut.rebuildTree()));
            }
            case INSTALL_SNAPSHOT -> {
                writer.roll();
                StorageOp.InstallSnapshot install = (StorageOp.InstallSnapshot) op;
                writer.continueAfter(install.zxid());
                rebuilt(op.token(), tasks.installSnapshot(install.zxid(), install.diverged()));
            }
            case ROLL -> {
                sync();
                writer.roll();
            }
            case PURGE -> tasks.purge(((StorageOp.Purge) op).snapshotsKept());
            case SNAPSHOT_BEGIN, SNAPSHOT_BYTES, SNAPSHOT_ABORT -> tasks.snapshot(op);
            case SNAPSHOT_COMMIT -> {
                // A member applies transactions before they are on its disk, so without this sync the snapshot could be
                // ahead of the log.
                sync();
                tasks.snapshot(op);
            }
        }
        return 0;
    }

    private void rebuilt(long token, @Nullable DataTree tree) {
        // Restart the timer, so that rebuilding a tree is not reported as a slow sync.
        begunNanos = clock.getAsLong();
        if (tree != null && !abandoned) {
            listener.treeRebuilt(token, tree);
        }
    }

    private void fail(Throwable cause) {
        failed = true;
        if (!abandoned) {
            listener.failed(cause instanceof IOException fault ? DiskFault.in(dir.files(), fault, dir.logs()) : cause);
        }
    }

    /** Executes the queued operations and stops the thread. It waits for the disk without a timeout. */
    @Override
    public void close() {
        worker.execute(this::end);
        try {
            worker.awaitQueued();
        } catch (IOException e) {
            // The worker has already reported its error and skipped the final task, so close the file here.
            writer.abandon();
        }
        // Keep a later submit() from scheduling a task, which the closed worker would reject.
        scheduled.set(true);
        worker.close();
    }

    private void end() {
        drain();
        try {
            if (!failed && !abandoned) {
                writer.roll();
            }
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
        writer.abandon();
    }

    /** Simulates a crash: drops the queued operations, stops the thread and reports nothing more. */
    void abandon() {
        abandoned = true;
        close();
    }
}
