package dev.baton.server.file;

import dev.baton.server.statemachine.ServerView;
import dev.baton.server.storage.StorageListener;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.EnsembleRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log on a separate thread. The thread writes all queued operations, syncs once, and reports the last token
 * as durable. Under load, one sync serves many requests. Without load, no request waits for a timer.
 *
 * <p>After a failure the thread reports it once and ignores all later operations. An {@link Error} counts as a failure
 * too.
 */
final class LogThread implements AutoCloseable {
    /**
     * The largest number of bytes for one sync. With a long queue, the first requests need not wait for the last ones.
     */
    private static final int BATCH_BYTES_MAX = 4 << 20;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final ConcurrentLinkedQueue<StorageOp[]> queue = new ConcurrentLinkedQueue<>();
    private final LogWriter writer;
    private final StorageListener listener;
    private final Tasks tasks;
    private final Path directory;

    /** The thread reports syncs that take at least this time. */
    private final long slowSyncMillis;

    private final Worker worker;
    private final LongSupplier clock;

    /** Whether the worker has a task that will look at the queue. */
    private final AtomicBoolean scheduled = new AtomicBoolean();

    private final Runnable drain = this::drain;
    private volatile boolean abandoned;
    private boolean failed;
    private long slowSyncCount;

    /** The start of the work for the next sync. A disk can also stall in the operations before the sync. */
    private long begunNanos;

    private final SyncTimes syncTimes;

    /** Operations that keep the order of the log but do not append to it. */
    interface Tasks {
        /** Makes both epochs durable. */
        void setEpochs(long accepted, long current) throws IOException;

        /** Cuts the log while none of its files is open. Returns the tree if the caller wants it rebuilt. */
        @Nullable
        DataTree truncate(long zxid, boolean rebuildTree) throws IOException;

        void saveEnsemble(EnsembleRecord ensemble) throws IOException;

        /** Replaces the whole history while no log file is open. Returns the new tree. */
        DataTree installSnapshot(long zxid) throws IOException;

        /** Checks the free space of the disks if it is time for that. */
        void checkSpace();

        /** Starts to delete old files and returns at once. */
        void purge(int snapshotsKept);

        /** Starts an operation of a snapshot and returns at once. */
        void snapshot(StorageOp op);
    }

    /** @param directory of the log files */
    LogThread(
            LogWriter writer,
            StorageListener listener,
            Tasks tasks,
            Path directory,
            long slowSyncMillis,
            Worker.Factory workers,
            LongSupplier clock) {
        this.directory = directory;
        this.slowSyncMillis = slowSyncMillis;
        this.writer = writer;
        this.listener = listener;
        this.tasks = tasks;
        this.worker = workers.create("baton-log", this::fail);
        this.clock = clock;
        this.syncTimes = new SyncTimes(clock.getAsLong());
    }

    void start() {
        worker.repeat(DiskSpace.INTERVAL_NANOS, tasks::checkSpace);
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
        scheduled.set(false);
        for (StorageOp[] ops = queue.poll(); ops != null; ops = queue.poll()) {
            if (!failed && !abandoned) {
                batch(ops);
                tasks.checkSpace();
            }
        }
    }

    /**
     * Writes these operations and those in the queue, then syncs once. It syncs more often if there are many bytes or
     * if the order requires it.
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
        long millis = (now - begunNanos) / NANOS_PER_MILLI;
        begunNanos = now;
        syncTimes.record(millis, now);
        if (millis >= slowSyncMillis && !abandoned) {
            listener.slowSync(directory.toString(), millis, ++slowSyncCount);
        }
    }

    /** Returns the times that the disk took to sync the log. Any thread can call this method. */
    ServerView.Summary syncTimes() {
        return syncTimes.view(clock.getAsLong());
    }

    /** Forgets the times that {@link #syncTimes()} summarizes. */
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
                // A durable epoch implies that the history before it is durable too (ZOOKEEPER-4643, 4646, 4785).
                sync();
                StorageOp.SetEpochs epochs = (StorageOp.SetEpochs) op;
                tasks.setEpochs(epochs.accepted(), epochs.current());
            }
            case SAVE_ENSEMBLE -> tasks.saveEnsemble(((StorageOp.SaveEnsemble) op).ensemble());
            case TRUNCATE -> {
                writer.roll();
                StorageOp.Truncate cut = (StorageOp.Truncate) op;
                rebuilt(op.token(), tasks.truncate(cut.zxid(), cut.rebuildTree()));
            }
            case INSTALL_SNAPSHOT -> {
                writer.roll();
                rebuilt(op.token(), tasks.installSnapshot(((StorageOp.InstallSnapshot) op).zxid()));
            }
            case ROLL -> {
                sync();
                writer.roll();
            }
            case PURGE -> tasks.purge(((StorageOp.Purge) op).snapshotsKept());
            case SNAPSHOT_BEGIN, SNAPSHOT_BYTES, SNAPSHOT_ABORT -> tasks.snapshot(op);
            case SNAPSHOT_COMMIT -> {
                // A member applies transactions before its disk has them. So the snapshot could be newer than the log.
                sync();
                tasks.snapshot(op);
            }
        }
        return 0;
    }

    private void rebuilt(long token, @Nullable DataTree tree) {
        // The time for building a tree says nothing about the disk.
        begunNanos = clock.getAsLong();
        if (tree != null && !abandoned) {
            listener.treeRebuilt(token, tree);
        }
    }

    private void fail(Throwable cause) {
        failed = true;
        if (!abandoned) {
            listener.failed(cause instanceof IOException fault ? DiskFault.in(directory.toString(), fault) : cause);
        }
    }

    /** Executes the queued operations and ends the thread. It waits for the disk without a limit. */
    @Override
    public void close() {
        worker.execute(this::end);
        try {
            worker.awaitQueued();
        } catch (IOException e) {
            // The worker has reported its error, and has skipped the last task.
            writer.abandon();
        }
        // A closed worker would refuse the task for a later operation.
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

    /** Ends the thread as a crash does: it drops queued operations and reports nothing more. */
    void abandon() {
        abandoned = true;
        close();
    }
}
