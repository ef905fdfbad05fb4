package dev.baton.simulation.process;

import dev.baton.server.file.FileStorage;
import dev.baton.server.file.FileStorageOptions;
import dev.baton.server.file.NewHistory;
import dev.baton.server.file.StoredHistory;
import dev.baton.server.file.Worker;
import dev.baton.server.storage.LogCursor;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.Storage;
import dev.baton.server.storage.StorageException;
import dev.baton.server.storage.StorageListener;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.simulation.check.StorageChecker;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.disk.SimFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Runs the production storage of one process on its simulated disk and in virtual time, and checks its reports. */
final class SimStorage implements Storage {
    private static final Path DATA_DIR = Path.of("/data");
    private static final int CRASH_IN_RECOVERY_ONE_IN = 4;
    private static final int RECOVERY_OF_COPY_ONE_IN = 40;

    private final SimServer server;
    private final SimFiles disk;
    private final FileStorageOptions options;
    private final StorageListener completions;
    private final FileStorage storage;
    private final SeededRandom random;

    /** The workers by name. */
    private final Map<String, SimWorker> workers = new TreeMap<>();

    /** The storage reports that have yet to be delivered to the event loop. */
    private final ArrayDeque<Runnable> reports = new ArrayDeque<>();

    /**
     * The operations held back for the next batch. The real log thread can end a batch after any operation, so the
     * simulation holds later operations back until the current batch has been reported as durable.
     */
    private final List<StorageOp> nextBatch = new ArrayList<>();

    private boolean batchClosed;
    private boolean dead;
    private boolean receiving;
    private boolean snapshotOpen;
    private boolean snapshotAborted;

    SimStorage(SimServer server, StorageListener completions, LongSupplier clock, SeededRandom random) {
        this.server = server;
        this.disk = server.disk();
        this.options = server.storageOptions();
        this.random = random;
        this.completions = completions;
        Worker.Factory factory = (name, onError) -> workers.computeIfAbsent(name, unused -> new SimWorker());
        storage = new FileStorage(options, new Reports(), disk, factory, clock);
    }

    /** Returns the options of one member. Its log files are small, so that a run fills many of them. */
    static FileStorageOptions options(SeededRandom random) {
        return FileStorageOptions.in(DATA_DIR)
                .withLogDir(random.oneIn(3) ? Path.of("/log") : DATA_DIR)
                .withPreallocBytes(random.of(List.of(0, 4 << 10, 16 << 10)));
    }

    /** Returns what a disk stores about the ensemble of its member. */
    static EnsembleRecord ensembleOn(SimFiles disk) {
        try {
            EnsembleRecord stored = StoredHistory.in(DATA_DIR, DATA_DIR, disk).ensemble();
            return Objects.requireNonNullElse(stored, EnsembleRecord.NONE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Recovers from another disk, without any checks. */
    RecoveredState recoverCopy(SimFiles files) {
        return otherStorageOn(files).recover();
    }

    /** Runs recovery, which must succeed after every crash. Disk faults are suspended until the member is running. */
    @Override
    public RecoveredState recover() {
        disk.suspendFaults(true);
        try {
            RecoveredState state = recover(storage, server.stored());
            server.onRecovered(state.tree());
            disk.observe(this::checkPowerCut);
            return state;
        } finally {
            disk.suspendFaults(false);
        }
    }

    private RecoveredState recover(FileStorage files, StorageChecker checker) {
        try {
            RecoveredState state = files.recover();
            checker.onRecovered(state, files);
            return state;
        } catch (StorageException e) {
            throw new ViolationError("S2", "member " + server.address() + " failed to start: " + e.getMessage());
        }
    }

    /**
     * Occasionally checks recovery from what a power cut would leave now, while the member keeps running. A run's
     * actual crashes rarely fall between two particular steps of an operation.
     */
    private void checkPowerCut() {
        if (!dead && random.oneIn(RECOVERY_OF_COPY_ONE_IN) && server.stored().awaitsSeveralSteps()) {
            try {
                recover(otherStorageOn(disk.afterPowerCut()), server.stored().fork());
            } catch (ViolationError e) {
                server.onInternalError(e);
            }
        }
    }

    /** Checks that a member without its separate log directory refuses to start, or has lost nothing. */
    void checkLossOfLogDir() {
        if (options.logDir().equals(DATA_DIR)) {
            return;
        }
        Map<Path, byte[]> left = disk.contents();
        left.keySet().removeIf(file -> file.startsWith(options.logDir()));
        SimFiles copy = new SimFiles(server.context(), server.address(), 1);
        copy.replace(left);
        try {
            long recovered = otherStorageOn(copy).recover().lastZxid();
            ViolationError.unless(
                    recovered >= server.stored().durableZxid(),
                    "S2",
                    "member %s started at zxid %x although its log directory was lost",
                    server.address(),
                    recovered);
        } catch (StorageException refused) {
            server.reached(CoveragePoint.DISK_LOST_LOG_REFUSED);
        }
    }

    /** Reads an earlier state from the files, as the restore tool does. */
    DataTree treeAt(long zxid) throws IOException {
        return StoredHistory.in(DATA_DIR, options.logDir(), disk).stateAt(zxid).tree();
    }

    /** Returns the files that the restore tool writes for one member. */
    Map<Path, byte[]> restoredFiles(DataTree tree, NewHistory history) throws IOException {
        SimFiles empty = new SimFiles(server.context(), server.address(), 1);
        StoredHistory.create(DATA_DIR, tree, history, empty);
        return empty.contents();
    }

    /** Returns a storage instance that is used only for recovery. */
    private FileStorage otherStorageOn(SimFiles files) {
        return new FileStorage(options, new Reports(), files, (name, onError) -> new SimWorker(), () -> 0);
    }

    @Override
    public void submit(StorageOp op) {
        if (!server.beforeStorage(op)) {
            return;
        }
        if (op.kind() == StorageOp.Kind.SNAPSHOT_BEGIN) {
            snapshotOpen = true;
            snapshotAborted = false;
        } else if (op.kind() == StorageOp.Kind.SNAPSHOT_ABORT) {
            server.reached(CoveragePoint.SNAPSHOT_CANCELLED);
            snapshotAborted = true;
        } else if (op.kind() == StorageOp.Kind.INSTALL_SNAPSHOT) {
            server.reached(CoveragePoint.DISK_SNAPSHOT_INSTALLED);
        } else if (op instanceof StorageOp.Truncate cut && cut.rebuildTree()) {
            server.reached(CoveragePoint.DISK_TREE_REBUILT);
        }
        if (batchClosed) {
            nextBatch.add(op);
        } else {
            storage.submit(op);
            batchClosed = random.oneIn(2);
        }
    }

    private void openBatch() {
        batchClosed = false;
        if (!nextBatch.isEmpty()) {
            storage.submitAll(nextBatch);
            nextBatch.clear();
        }
    }

    /** Purges files with the minimum retention that an operator can configure. */
    void purge() {
        storage.submit(new StorageOp.Purge(StorageOp.Purge.SNAPSHOTS_KEPT_MIN));
    }

    /** Returns whether a snapshot is in progress. */
    boolean hasOpenSnapshot() {
        return snapshotOpen;
    }

    @Override
    public SnapshotReceiver receiveSnapshot(long zxid) {
        if (receiving) {
            server.reached(CoveragePoint.SNAPSHOT_TRANSFER_BROKEN);
        }
        receiving = true;
        return storage.receiveSnapshot(zxid);
    }

    @Override
    public LogCursor read(long afterZxid, long upToZxid) {
        server.reached(CoveragePoint.SYNC_FROM_LOG);
        return storage.read(afterZxid, upToZxid);
    }

    @Override
    public void close() {
        throw new UnsupportedOperationException("a simulated process never closes its storage");
    }

    /**
     * Kills the process. Each worker dies at a random step of its queued tasks. Sometimes another process starts
     * immediately, and dies at a random step of its recovery.
     */
    void crash(boolean powerCut) {
        dead = true;
        openBatch();
        workers.values().forEach(worker -> disk.interrupt(worker::awaitQueued));
        disk.endProcess(powerCut || random.oneIn(2));
        if (random.oneIn(CRASH_IN_RECOVERY_ONE_IN)) {
            disk.interrupt(this::recoverPartly);
            disk.endProcess(random.oneIn(2));
        }
    }

    private void recoverPartly() {
        try {
            otherStorageOn(disk).recover();
        } catch (StorageException e) {
            // Safe to ignore: if the files caused this failure, the next start fails too.
            server.reached(CoveragePoint.DISK_RECOVERY_INTERRUPTED);
        }
    }

    /**
     * Stands in for a storage thread. Each task takes effect halfway through the disk's latency, and is reported at the
     * end of it.
     */
    private final class SimWorker implements Worker {
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private boolean busy;

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
            if (!busy) {
                next();
            }
        }

        private void next() {
            busy = !tasks.isEmpty();
            if (busy) {
                later(() -> {
                    awaitQueued();
                    later(this::report);
                });
            }
        }

        private void report() {
            openBatch();
            while (!dead && !reports.isEmpty()) {
                Runnable report = reports.remove();
                server.whenAwake(() -> server.handle(report));
            }
            next();
        }

        private void later(Runnable action) {
            disk.afterHalfLatency(() -> {
                if (!dead) {
                    action.run();
                }
            });
        }

        @Override
        public void awaitQueued() {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }

        @Override
        public void repeat(long intervalNanos, Runnable task) {
            // The only periodic task measures free space, which the simulated disk does not model.
        }

        @Override
        public void close() {
            // There is nothing to stop: workers are closed only after a failed recovery, when they have no tasks.
        }
    }

    /** Checks the reports of the storage, and queues them for the event loop. */
    private final class Reports implements StorageListener {
        /**
         * Checks that every file that recovery reads is synced by the time the storage reports an operation as durable
         * (rule S1).
         */
        @Override
        public void persisted(long token) {
            Path file = disk.unsynced(this::counts);
            if (file != null) {
                fail("S1", "reported token " + token + " as durable before syncing " + file);
            }
            server.stored().onPersisted(token);
            reports.add(() -> completions.persisted(token));
        }

        /** Returns whether recovery reads this file. An abandoned snapshot need not be synced. */
        private boolean counts(Path file) {
            String name = String.valueOf(file.getFileName());
            Path dir = file.getParent();
            return !name.endsWith(".tmp")
                    && (storage.logDir().equals(dir) || storage.snapshotDir().equals(dir))
                    && !(name.startsWith("snapshot.") && disk.hasFailed());
        }

        @Override
        public void snapshotDone(long zxid, boolean ok) {
            if (ok) {
                server.reached(CoveragePoint.SNAPSHOT_TAKEN);
            } else if (!snapshotAborted) {
                requireFault("cannot write its snapshot");
            }
            reports.add(() -> {
                snapshotOpen = false;
                completions.snapshotDone(zxid, ok);
            });
        }

        @Override
        public void snapshotReceived(SnapshotReceiver receiver, boolean ok) {
            receiving = false;
            if (!ok && !server.hasHostilePeer()) {
                requireFault("cannot load the snapshot of its leader");
            }
            reports.add(() -> completions.snapshotReceived(receiver, ok));
        }

        @Override
        public void failed(Throwable cause) {
            requireFault("reported a storage failure: " + cause);
            reports.add(() -> completions.failed(cause));
        }

        private void requireFault(String what) {
            if (!disk.hasFailed() && !dead) {
                fail("HALT", what);
            }
        }

        /**
         * Reports a violation through the server, because an exception thrown from a listener would only reach the
         * storage and not fail the run.
         */
        private void fail(String rule, String what) {
            server.onInternalError(new ViolationError(rule, "member " + server.address() + " " + what));
        }

        @Override
        public void treeRebuilt(long token, DataTree tree) {
            server.onRebuilt(tree);
            reports.add(() -> completions.treeRebuilt(token, tree));
        }

        @Override
        public void purged(long zxid) {
            reports.add(() -> completions.purged(zxid));
        }

        @Override
        public void slowSync(String directory, long millis, long count) {
            // Never called, since a simulated sync takes no virtual time.
        }

        @Override
        public void diskSpace(String directory, int freePercent, boolean low, long fullInSeconds) {
            // Nothing to do, since the simulated disk does not model free space.
        }
    }
}
