package dev.baton.server.file;

import dev.baton.server.stats.Summary;
import dev.baton.server.storage.LogCursor;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.StartTimes;
import dev.baton.server.storage.Storage;
import dev.baton.server.storage.StorageException;
import dev.baton.server.storage.StorageListener;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.Zxid;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a server's data in files. It locks the directories and uses four threads. The package description says which
 * thread writes which files.
 *
 * <p>Only one thread may call {@link #submit}.
 */
public final class FileStorage implements Storage {
    private static final Logger LOG = LoggerFactory.getLogger(FileStorage.class);

    private final DataDir dir;
    private final FileStorageOptions options;
    private final List<Closeable> locks = new ArrayList<>();
    private final Worker ahead;
    private final Worker marks;
    private final LogFileAllocator allocator;
    private final EpochFiles epochs;
    private final EnsembleFile ensemble;
    private final LogThread log;
    private final SnapshotThread snapshots;
    private final List<DiskSpace> space;
    private boolean started;
    private StartTimes startTimes = StartTimes.NONE;
    private long foreignZxid = Zxid.NONE;

    /** Whether the directory already had a snapshot at startup. */
    private boolean usedBefore;

    /** The record of a server that has always been standalone. It is not stored as long as the zxids imply it. */
    private @Nullable EnsembleRecord implied;

    private boolean closed;

    /** Creates the storage. No file is accessed before {@link #recover()}. */
    public FileStorage(FileStorageOptions options, StorageListener listener, FileOpener files) {
        this(options, listener, files, WorkerThread::new, System::nanoTime);
    }

    /** Creates a storage with custom workers and a custom monotonic clock, for the simulator. */
    public FileStorage(
            FileStorageOptions options,
            StorageListener listener,
            FileOpener files,
            Worker.Factory workers,
            LongSupplier clock) {
        this.options = options;
        this.dir = new DataDir(options.dataDir(), options.logDir(), files);
        this.ahead = workers.create("baton-log-ahead", listener::failed);
        this.marks = workers.create("baton-marks", listener::failed);
        this.allocator = new LogFileAllocator(dir, options.preallocBytes(), ahead);
        this.snapshots = new SnapshotThread(dir, options, listener, workers);
        this.epochs = new EpochFiles(dir);
        this.ensemble = new EnsembleFile(dir);
        this.log = new LogThread(
                new LogWriter(allocator, options.forceSync()),
                listener,
                new LogThreadTasks(listener),
                dir,
                options.slowSyncMillis(),
                workers,
                clock);
        this.space = Stream.of(dir.logRoot(), dir.root())
                .distinct()
                .map(root -> new DiskSpace(root, files, listener, clock))
                .toList();
    }

    /**
     * Runs tasks on the log thread, in log order. Before a task changes the history, it waits for snapshots that are
     * about to be published, so that no snapshot of the old history can appear afterwards.
     */
    private final class LogThreadTasks implements LogThread.Tasks {
        private final HistoryRewriter change = new HistoryRewriter(dir, options);
        private final StorageListener listener;

        /** The record to write in the background. A later one replaces it, so a slow disk builds up no queue. */
        private final AtomicReference<@Nullable EnsembleRecord> unsaved = new AtomicReference<>();

        LogThreadTasks(StorageListener listener) {
            this.listener = listener;
        }

        @Override
        public void setEpochs(long accepted, long current) throws IOException {
            epochs.set(accepted, current);
        }

        @Override
        public void saveEnsemble(StorageOp.SaveEnsemble op) throws IOException {
            if (!op.background()) {
                unsaved.set(null);
                marks.awaitQueued();
                ensemble.save(op.ensemble());
            } else if (unsaved.getAndSet(op.ensemble()) == null) {
                marks.execute(this::saveInBackground);
            }
        }

        private void saveInBackground() {
            EnsembleRecord latest = unsaved.getAndSet(null);
            try {
                if (latest != null) {
                    ensemble.save(latest);
                }
            } catch (IOException e) {
                listener.failed(DiskFault.in(dir.files(), e, dir.snapshots()));
            }
        }

        @Override
        public @Nullable DataTree truncate(long zxid, boolean rebuildTree) throws IOException {
            snapshots.awaitQueued();
            return change.cut(zxid, rebuildTree);
        }

        @Override
        public DataTree installSnapshot(long zxid, boolean diverged) throws IOException {
            SnapshotThread.Received received = snapshots.takeReceived(zxid);
            if (diverged) {
                change.markDiverged();
            }
            NewHistory restored = received.restored();
            if (restored != null) {
                // Store the epochs before the new data. After a crash, old data with a higher epoch is safe, but new
                // data with a lower epoch is not.
                epochs.set(Math.max(restored.epoch(), epochs.accepted(0)), restored.epoch());
                ensemble.save(restored.ensemble().asStandalone(zxid));
            }
            change.install(received.file(), zxid);
            return received.tree();
        }

        @Override
        public void checkSpace() {
            space.forEach(DiskSpace::check);
        }

        @Override
        public void makeRoom() {
            snapshots.makeRoom();
        }

        @Override
        public void awaitPurge() throws IOException {
            snapshots.awaitQueued();
        }

        @Override
        public void purge(int snapshotsKept) {
            snapshots.purge(snapshotsKept);
        }

        @Override
        public void snapshot(StorageOp op) {
            snapshots.execute(op);
        }
    }

    /** @throws StorageException if another server uses the directory, the files cannot be read, or they are damaged */
    @Override
    public RecoveredState recover() {
        try {
            dir.create();
            locks.add(dir.files().lock(dir.root()));
            if (dir.isSplit()) {
                locks.add(dir.files().lock(dir.logRoot()));
            }
            usedBefore = !dir.snapshotFiles().isEmpty();
            Recovery recovery = new Recovery(dir, options, epochs, ensemble);
            RecoveredState recovered = recovery.run();
            startTimes = recovery.times();
            foreignZxid = recovery.foreignZxid();
            snapshots.refuse(recovery.rejectedSnapshots());
            log.start(recovered.lastZxid());
            started = true;
            return recovered;
        } catch (IOException e) {
            StorageException failure = DiskFault.in(dir.files(), e, dir.root(), dir.logRoot());
            close();
            throw failure;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Returns whether the directory was found empty although {@code db.autocreate} is false, and no leader has given this
     * member any data since. Its disk may have been replaced.
     */
    public boolean awaitsData(RecoveredState recovered) {
        return recovered.lastZxid() == 0
                && recovered.currentEpoch() == 0
                && dir.files().exists(dir.awaitsDataMarker());
    }

    /**
     * Stores the identity of the ensemble to which the directory belongs. Call this blocking method after
     * {@link #recover()} and before the first {@link #submit}.
     *
     * @throws IOException if the file cannot be written
     */
    public void saveEnsemble(EnsembleRecord owner) throws IOException {
        ensemble.save(owner);
    }

    /**
     * Records that a standalone server uses this directory from now on, so that its transactions, which exist nowhere
     * else, are not overwritten if the server later joins an ensemble. Call this blocking method after
     * {@link #recover()} and before the first {@link #submit}.
     *
     * @throws IOException if the file cannot be written
     * @throws StorageException if the log belongs to a different history from the snapshot
     */
    public void serveAlone(RecoveredState recovered) throws IOException {
        // A log from a different history is fatal only for a standalone server. In an ensemble, the digest comparison
        // detects and repairs it.
        if (foreignZxid != Zxid.NONE) {
            throw new StorageException("From " + Zxid.format(foreignZxid) + " on, the transaction log in " + dir.logs()
                    + " does not match the snapshot in " + dir.snapshots()
                    + ". If you have restored or replaced dataDir, move the log files of the previous data away."
                    + " Otherwise use 'baton restore' with an earlier zxid.");
        }
        // A new or freshly restored directory has no log yet.
        boolean expectsLog = recovered.lastZxid() == Zxid.NONE ? usedBefore : !Zxid.isStart(recovered.lastZxid());
        if (expectsLog && dir.logFiles().isEmpty()) {
            LOG.warn(
                    "there is no transaction log in {}: starting from the snapshot at {}. Any later changes are lost,"
                            + " unless the server was shut down gracefully. Check dataLogDir",
                    dir.logs(),
                    Zxid.format(recovered.lastZxid()));
        }
        EnsembleRecord alone = recovered.ensemble().asStandalone(recovered.lastZxid());
        boolean wasMember =
                recovered.currentEpoch() > 0 || recovered.ensemble().id().isKnown();
        if (!wasMember) {
            implied = alone;
        } else if (!alone.equals(recovered.ensemble())) {
            ensemble.save(alone);
        }
    }

    /**
     * Deletes the oldest files whenever the free space is below the reserve: now, after each snapshot, and every ten
     * seconds. Call this method after {@link #recover()} and before the first {@link #submit}. It does not block.
     */
    public void keepFree(DiskReserve reserve) {
        snapshots.keepFree(reserve);
        log.makeRoomFirst();
    }

    @Override
    public void submit(StorageOp op) {
        prepare(op);
        log.submit(op);
    }

    @Override
    public void submitAll(List<StorageOp> ops) {
        ops.forEach(this::prepare);
        log.submit(ops);
    }

    private void prepare(StorageOp op) {
        snapshots.expect(op);
        // After the last zxid of epoch 0, a standalone server's zxids look like those of an ensemble.
        if (implied != null && op instanceof StorageOp.Append append && append.zxid() == Zxid.COUNTER_MAX) {
            log.submit(new StorageOp.SaveEnsemble(implied, /* background= */ false));
        }
    }

    @Override
    public SnapshotReceiver receiveSnapshot(long zxid) {
        return snapshots.receive(zxid);
    }

    /**
     * Starts receiving a complete, uncompressed snapshot file from an operator. The rules of {@link #receiveSnapshot}
     * apply.
     *
     * <p>The snapshot begins a {@link NewHistory}, and none of its sessions survives.
     *
     * @param zxid the last transaction of this server
     * @param checked called on another thread with the zxid at which to install the file, or with an empty value if the
     *     file is unusable
     */
    public SnapshotReceiver receiveFile(long zxid, Consumer<OptionalLong> checked) {
        return snapshots.receiveFile(zxid, checked);
    }

    /** Returns where this storage writes the snapshot that begins at {@code zxid}. */
    public Path snapshotFile(long zxid) {
        return dir.snapshotFile(zxid, options.compress());
    }

    @Override
    public LogCursor read(long afterZxid, long upToZxid) {
        try {
            return LogFiles.cursor(dir, afterZxid, upToZxid);
        } catch (IOException e) {
            throw new StorageException("The log in " + dir.logs() + " cannot be read: " + e, e);
        }
    }

    /** Returns the snapshot directory. */
    public Path snapshotDir() {
        return dir.snapshots();
    }

    /** Returns the transaction log directory. */
    public Path logDir() {
        return dir.logs();
    }

    /** Returns the total length of all files in a directory in bytes, or 0 if it cannot be read. */
    public static long bytesIn(Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            long bytes = 0;
            for (Path file : files) {
                bytes += file.toFile().length();
            }
            return bytes;
        } catch (IOException e) {
            return 0;
        }
    }

    /**
     * A snapshot file on disk.
     *
     * @param zxid the zxid at which the snapshot started
     * @param wallMillis the time at which it was completed
     */
    public record SnapshotFile(long zxid, long wallMillis) {}

    /** Returns the newest snapshot, or null if there is none. This method reads the directory. */
    public @Nullable SnapshotFile lastSnapshot() {
        try {
            List<DataDir.Numbered> files = dir.snapshotFiles();
            return files.isEmpty()
                    ? null
                    : new SnapshotFile(
                            files.get(0).zxid(),
                            Files.getLastModifiedTime(files.get(0).path()).toMillis());
        } catch (IOException e) {
            return null;
        }
    }

    /** Returns how long {@link #recover()} took. */
    public StartTimes startTimes() {
        return startTimes;
    }

    /** Returns the fsync latencies of the transaction log. Thread-safe. */
    public Summary logSyncTimes() {
        return log.syncTimes();
    }

    /** Returns the 99th percentile of {@link #logSyncTimes()} in microseconds. Thread-safe. */
    public long logSyncP99Micros() {
        return log.syncP99Micros();
    }

    /** Resets {@link #logSyncTimes()}. Thread-safe. */
    public void resetLogSyncTimes() {
        log.resetSyncTimes();
    }

    /** Returns how many snapshot bytes are waiting to be written, so that the caller can apply backpressure. */
    public long snapshotBytesPending() {
        return snapshots.pendingBytes();
    }

    @Override
    public void close() {
        end(false, null);
    }

    /**
     * Closes the storage after a graceful shutdown. If the log has a directory of its own, this method first writes a
     * snapshot, so that {@code dataDir} is complete without it. If log and snapshots share a directory, no snapshot is
     * written: it would protect nothing, and would make the next purge delete history that operators might want to
     * restore.
     *
     * @param committed a tree that contains only committed transactions, and that no longer changes
     */
    public void close(DataTree committed) {
        end(false, dir.isSplit() ? committed : null);
    }

    private void writeLastSnapshot(DataTree tree) {
        long zxid = tree.lastZxid();
        try {
            boolean exists =
                    dir.snapshotFiles().stream().anyMatch(file -> file.zxid() == zxid && snapshots.isUsable(file));
            // A member applies transactions before its own disk has them, and a snapshot must not be ahead of the log.
            if (!exists && !hasLogEntryAfter(zxid - 1)) {
                return;
            }
            if (!exists) {
                SnapshotWriter.write(dir, tree, zxid, options.compress());
            }
            // Clear the marker that declares the log as required only if the log has no entries after the snapshot.
            // Such entries are proposals that this member may have acknowledged but has not applied.
            if (!hasLogEntryAfter(zxid)) {
                new LogMarker(dir).clear();
            }
        } catch (IOException | StorageException e) {
            LOG.warn("cannot write a snapshot at shutdown; the next start will replay the log cause={}", e.toString());
        }
    }

    private boolean hasLogEntryAfter(long zxid) throws IOException {
        try (LogFiles entries = LogFiles.after(dir, zxid)) {
            return entries.next() != null;
        }
    }

    /** Simulates a crash, for recovery tests: drops queued operations and leaves the files as they are. */
    public void kill() {
        end(true, null);
    }

    private void end(boolean abandon, @Nullable DataTree lastSnapshot) {
        if (closed) {
            return;
        }
        closed = true;
        if (started && abandon) {
            log.abandon();
        } else if (started) {
            log.close();
        }
        if (abandon) {
            snapshots.abandon();
        } else {
            snapshots.close();
        }
        ahead.close();
        marks.close();
        if (started && lastSnapshot != null) {
            writeLastSnapshot(lastSnapshot);
        }
        try {
            allocator.close();
            for (Closeable lock : locks) {
                lock.close();
            }
        } catch (IOException e) {
            throw new StorageException("Cannot close the data files in " + dir.root() + ": " + e, e);
        }
    }

    /**
     * Returns the free space that was last measured on the data disk or the log disk, whichever has less, or -1. Any
     * thread can call this method.
     */
    public long freeBytes() {
        return space.stream().mapToLong(DiskSpace::freeBytes).min().orElseThrow();
    }
}
