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
import java.util.concurrent.locks.LockSupport;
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
    private final long slowSyncMillis;
    private final Thread thread;
    private volatile boolean parked;
    private volatile boolean closing;
    private volatile boolean abandoned;
    private boolean failed;
    private long slowSyncCount;

    /** Whether the log has entries that are not synced yet, and since when. */
    private boolean appending;

    private long appendingSinceNanos;

    private final SyncTimes syncTimes = new SyncTimes(System.nanoTime());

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

    /**
     * @param directory of the log files
     * @param slowSyncMillis the thread reports syncs that take at least this time
     */
    LogThread(LogWriter writer, StorageListener listener, Tasks tasks, Path directory, long slowSyncMillis) {
        this.directory = directory;
        this.slowSyncMillis = slowSyncMillis;
        this.writer = writer;
        this.listener = listener;
        this.tasks = tasks;
        this.thread = new Thread(this::run, "baton-log");
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((dead, cause) -> fail(cause));
    }

    void start() {
        thread.start();
    }

    /** Queues the operations of one turn of the event loop. The caller must not change the array afterwards. */
    void submit(StorageOp... ops) {
        queue.add(ops);
        if (parked) {
            LockSupport.unpark(thread);
        }
    }

    void submit(List<StorageOp> ops) {
        submit(ops.toArray(StorageOp[]::new));
    }

    private void run() {
        while (true) {
            StorageOp[] ops = await();
            if (ops == null) {
                break;
            }
            if (!failed) {
                batch(ops);
                tasks.checkSpace();
            }
        }
        if (failed || abandoned) {
            writer.abandon();
            return;
        }
        try {
            writer.roll();
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
    }

    /**
     * Writes these operations and those in the queue, then syncs once. It syncs more often if there are many bytes or
     * if the order requires it.
     */
    private void batch(StorageOp[] first) {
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
        long begun = System.nanoTime();
        if (writer.sync()) {
            long now = System.nanoTime();
            syncTimes.record((now - begun) / NANOS_PER_MILLI, now);
            reportIfSlow();
        }
    }

    /** Reports a disk that was slow. A file system can also delay the creation of a file, before the sync begins. */
    private void reportIfSlow() {
        long millis = (System.nanoTime() - appendingSinceNanos) / NANOS_PER_MILLI;
        if (millis >= slowSyncMillis && appending && !abandoned) {
            listener.slowSync(directory.toString(), millis, ++slowSyncCount);
        }
        appending = false;
    }

    /** Returns the times that the disk took to sync the log. Any thread can call this method. */
    ServerView.Summary syncTimes() {
        return syncTimes.view(System.nanoTime());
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
                if (!appending) {
                    appending = true;
                    appendingSinceNanos = System.nanoTime();
                }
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
            case ROLL -> writer.roll();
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

    /** Returns the next operations, or null when the thread must end. */
    private StorageOp @Nullable [] await() {
        StorageOp[] ops = queue.poll();
        if (ops != null) {
            return abandoned ? null : ops;
        }
        while (ops == null) {
            parked = true;
            ops = queue.poll();
            if (ops == null) {
                if (closing) {
                    return null;
                }
                tasks.checkSpace();
                LockSupport.parkNanos(this, DiskSpace.INTERVAL_NANOS);
                ops = queue.poll();
            }
            parked = false;
        }
        return abandoned ? null : ops;
    }

    /** Executes the queued operations and ends the thread. */
    @Override
    public void close() {
        closing = true;
        LockSupport.unpark(thread);
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends the thread as a crash does: it drops queued operations and reports nothing more. */
    void abandon() {
        abandoned = true;
        close();
    }
}
