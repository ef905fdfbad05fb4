package dev.baton.simulation.disk;

import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageException;
import dev.baton.server.storage.StorageListener;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.ZxidRanges;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A disk with one ordered queue. Each operation has a few steps: write, sync the file, rename, sync the directory. A
 * crash may come between any two steps.
 *
 * <table>
 * <caption>Faults, and why the ensemble must survive them</caption>
 * <tr><td>crash</td><td>The disk completes any prefix of the current steps. Any prefix of the unsynced writes
 * survives. The first lost record is torn, and recovery removes it. Unsynced file names may be lost, with all later
 * entries of the log. The disk had reported none of this as durable.</td></tr>
 * <tr><td>slow, stalled</td><td>The disk reports nothing for a long time. This delays only the replies that wait for
 * it.</td></tr>
 * <tr><td>full, write error</td><td>The storage fails and the member halts. A part of the requested writes may be on
 * the disk.</td></tr>
 * <tr><td>sync error</td><td>The storage fails and the member halts. A part of the writes since the last sync is lost.
 * The disk had never reported them as durable.</td></tr>
 * <tr><td>purge</td><td>An operator keeps one snapshot and deletes everything else. Other members need a snapshot from
 * this one.</td></tr>
 * </table>
 *
 * Damage inside synced files is not simulated. Recovery finds it by checksums, which belong to the file storage.
 */
public final class SimDisk {
    /** One step of an operation. */
    private record Step(boolean sync, Runnable effect) {}

    private record Snapshot(byte[] body, long chain) {}

    /** A copy of everything that a disk contains. */
    public record Copy(
            ChainedLog log, Map<Long, Snapshot> snapshots, long accepted, long current, EnsembleRecord ensemble) {
        /** Returns the end of the history on this copy. */
        public HistoryEnd end() {
            return new HistoryEnd(current, log.lastZxid());
        }
    }

    private static final int FILE_ENTRIES_MAX = 40;
    private static final long LATENCY_MIN = 50_000;

    private final SimContext context;
    private final DiskOwner owner;
    private final SeededRandom random;
    private final ArrayDeque<StorageOp> queue = new ArrayDeque<>();

    /** The log after all submitted operations, completed or not. */
    private final ChainedLog ordered = new ChainedLog();

    /** The log as written to the disk, synced or not. */
    private final ChainedLog written = new ChainedLog();

    /** The first zxid of each log file, and whether the name of the file is synced. */
    private final TreeMap<Long, Boolean> files = new TreeMap<>();

    private final TreeMap<Long, Snapshot> snapshots = new TreeMap<>();
    private final Map<Long, Snapshot> received = new TreeMap<>();

    /** The log of the former disk, if an operator has replaced it. */
    private final ChainedLog lost = new ChainedLog();

    private boolean replaced;

    /** The body of the last snapshot of this member. */
    private final WireWriter own = new WireWriter();

    private long ownZxid;

    /** Whether a snapshot of this member has begun and not ended. */
    private boolean ownOpen;

    private long syncedZxid;
    private boolean rolls = true;
    private long accepted;
    private long current;
    private EnsembleRecord ensemble = EnsembleRecord.NONE;
    private long acceptedNamed;
    private long currentNamed;
    private long acceptedOrdered;
    private int incarnation;
    private boolean writing;
    private long latencyMax;
    private long stalledUntil;

    /** The number of operations that the disk works on. */
    private int inWork;

    /** The number of planned completions. Only the last one counts. */
    private int completions;

    private boolean full;
    private boolean writeFails;
    private boolean syncFails;

    /** Whether the disk has failed and accepts nothing. The process has not noticed it yet, or has not stopped yet. */
    private boolean failed;

    public SimDisk(SimContext context, DiskOwner owner, int number, long latencyMaxNanos) {
        this.context = context;
        this.owner = owner;
        random = context.chance("disk " + number);
        latencyMax = latencyMaxNanos;
        snapshots.put(0L, new Snapshot(SnapshotBodies.of(new DataTree()), ChainedLog.EMPTY));
    }

    // ---- state ----

    /** Returns the log after all submitted operations. The process relies on this state. */
    public ChainedLog ordered() {
        return ordered;
    }

    /** Returns the zxid up to which the log survives any crash. */
    public long durableZxid() {
        for (Map.Entry<Long, Boolean> file : files.entrySet()) {
            if (!file.getValue()) {
                return Math.min(syncedZxid, written.zxidBefore(file.getKey()));
            }
        }
        return syncedZxid;
    }

    /** Returns whether a history with this chain number at {@code zxid} survives any crash. */
    public boolean hasDurably(long zxid, long chain) {
        return durableZxid() >= zxid && written.chainAt(zxid) == chain || written.baseZxid() > zxid;
    }

    /**
     * Returns whether this disk, or the one that it replaces, has stored a history with this chain number. The leader can
     * receive an acknowledgement after the operator has replaced the disk.
     */
    public boolean hasStored(long zxid, long chain) {
        return hasDurably(zxid, chain) || lost.chainAt(zxid) == chain;
    }

    /** Returns whether an operator has ever replaced this disk. */
    public boolean isReplaced() {
        return replaced;
    }

    public long durableAcceptedEpoch() {
        return acceptedNamed;
    }

    public long durableCurrentEpoch() {
        return currentNamed;
    }

    /** Returns the accepted epoch that was submitted last, durable or not. */
    public long orderedAcceptedEpoch() {
        return acceptedOrdered;
    }

    /** Returns whether the member has begun a snapshot and not ended it. */
    public boolean hasOpenSnapshot() {
        return ownOpen;
    }

    /** Returns what the disk stores about the ensemble of this member. */
    public EnsembleRecord ensemble() {
        return ensemble;
    }

    // ---- recovery ----

    /** Returns the state that a starting process finds on the disk. */
    public RecoveredState recover() {
        long snapshot = snapshots.lastKey();
        DataTree tree = stateAt(Long.MAX_VALUE);
        ZxidRanges history = ZxidRanges.startingAt(written.baseZxid());
        List<LogEntry> all = written.between(written.baseZxid(), Long.MAX_VALUE);
        int behindSnapshot = 0;
        for (LogEntry entry : all) {
            history.append(entry.zxid());
            behindSnapshot += entry.zxid() > snapshot ? 1 : 0;
        }
        ordered.copyFrom(written);
        acceptedOrdered = accepted;
        EnsembleRecord owner =
                ensemble.equals(EnsembleRecord.NONE) ? EnsembleRecord.ofUnnamed(tree.lastZxid(), accepted) : ensemble;
        return new RecoveredState(
                tree, tree.lastZxid(), snapshot, 0, behindSnapshot, 0, accepted, current, history, owner);
    }

    /** Returns the data tree at {@code zxid}: the newest snapshot up to there, and the later entries of the log. */
    private DataTree stateAt(long zxid) {
        Map.Entry<Long, Snapshot> base = snapshots.floorEntry(zxid);
        DataTree tree = SnapshotBodies.load(base.getValue().body(), base.getKey());
        for (LogEntry entry : written.between(base.getKey(), zxid)) {
            TxnEntry txn = TxnEntry.decode(new WireReader(entry.bytes()));
            tree.apply(txn.header(), txn.txn(), TreeListener.NONE);
        }
        return tree;
    }

    /** Returns the entries after {@code after} and up to {@code upTo}, or null if some of them are not in the log. */
    public @Nullable List<LogEntry> read(long after, long upTo) {
        return written.contains(after) && written.contains(upTo) ? written.between(after, upTo) : null;
    }

    // ---- operations ----

    /** Stores a snapshot from the leader until the member installs it. */
    public void keepReceived(long zxid, byte[] body, long chain) {
        received.put(zxid, new Snapshot(body, chain));
    }

    /** Adds an operation to the queue. */
    public void submit(StorageOp op) {
        order(op);
        if (failed) {
            return;
        }
        queue.add(op);
        if (!writing) {
            writing = true;
            startWriting();
        }
    }

    private void order(StorageOp op) {
        switch (op.kind()) {
            case APPEND -> {
                StorageOp.Append append = (StorageOp.Append) op;
                ViolationError.unless(
                        append.zxid() > ordered.lastZxid(),
                        "I7",
                        "the log goes from %x to %x",
                        ordered.lastZxid(),
                        append.zxid());
                ordered.add(new LogEntry(append.zxid(), append.entry()));
            }
            case SET_EPOCHS -> acceptedOrdered = ((StorageOp.SetEpochs) op).accepted();
            case TRUNCATE -> {
                long zxid = ((StorageOp.Truncate) op).zxid();
                ordered.truncate(zxid);
                ViolationError.unless(
                        ordered.lastZxid() == zxid, "I7", "a cut at %x leaves %x", zxid, ordered.lastZxid());
            }
            case INSTALL_SNAPSHOT -> {
                long zxid = ((StorageOp.InstallSnapshot) op).zxid();
                ordered.reset(zxid, receivedAt(zxid).chain());
            }
            case ROLL, PURGE, SAVE_ENSEMBLE, SNAPSHOT_BEGIN, SNAPSHOT_BYTES, SNAPSHOT_COMMIT, SNAPSHOT_ABORT -> {
                // These operations do not change the entries of the log.
            }
        }
    }

    private Snapshot receivedAt(long zxid) {
        Snapshot snapshot = received.get(zxid);
        if (snapshot == null) {
            throw new ViolationError("I13", String.format("a snapshot at %x is installed that never came", zxid));
        }
        return snapshot;
    }

    private void startWriting() {
        completeLater(queue.size());
    }

    /** Completes the operations in work when the disk has done them, and does not stall. */
    private void completeLater(int batch) {
        inWork = batch;
        int mine = incarnation;
        int own = ++completions;
        long latency = LATENCY_MIN + (long) (random.nextDouble() * latencyMax);
        context.events().at(Math.max(stalledUntil, context.now()) + latency, () -> {
            if (mine == incarnation && own == completions) {
                complete(batch);
            }
        });
    }

    private void complete(int batch) {
        List<Consumer<StorageListener>> reports = new ArrayList<>();
        List<StorageOp> ops = new ArrayList<>();
        long token = StorageOp.NO_TOKEN;
        for (int i = 0; i < batch; i++) {
            StorageOp op = queue.remove();
            token = Math.max(token, op.token());
            ops.add(op);
        }
        List<Step> steps = plan(ops, reports);
        if (token != StorageOp.NO_TOKEN && (full || writeFails || syncFails)) {
            fail(steps);
            return;
        }
        steps.forEach(step -> step.effect().run());
        if (token != StorageOp.NO_TOKEN) {
            long last = token;
            reports.add(listener -> listener.persisted(last));
        }
        writing = !queue.isEmpty();
        if (writing) {
            startWriting();
        }
        reports.forEach(owner::onDisk);
    }

    /** Fails after a random part of the steps. */
    private void fail(List<Step> steps) {
        String what = full ? "no space left" : writeFails ? "write error" : "sync error";
        int done = full || writeFails ? random.nextInt(steps.size()) : firstSync(steps);
        steps.subList(0, done).forEach(step -> step.effect().run());
        writeFails = false;
        syncFails = false;
        failed = true;
        queue.clear();
        loseUnsynced();
        owner.onDisk(listener -> listener.failed(new StorageException(what)));
    }

    private static int firstSync(List<Step> steps) {
        int index = 0;
        while (!steps.get(index).sync()) {
            index++;
        }
        return index;
    }

    // ---- steps ----

    private List<Step> plan(Iterable<StorageOp> ops, List<Consumer<StorageListener>> reports) {
        List<Step> steps = new ArrayList<>();
        for (StorageOp op : ops) {
            switch (op.kind()) {
                case APPEND -> {
                    StorageOp.Append append = (StorageOp.Append) op;
                    effect(steps, () -> write(new LogEntry(append.zxid(), append.entry())));
                }
                case SET_EPOCHS -> {
                    StorageOp.SetEpochs epochs = (StorageOp.SetEpochs) op;
                    // An epoch becomes durable only after the history that belongs to it.
                    sync(steps);
                    effect(steps, () -> accepted = epochs.accepted());
                    effect(steps, this::syncEpochNames);
                    effect(steps, () -> current = epochs.current());
                    effect(steps, this::syncEpochNames);
                }
                case SAVE_ENSEMBLE -> effect(steps, () -> ensemble = ((StorageOp.SaveEnsemble) op).ensemble());
                case TRUNCATE -> planTruncate(steps, (StorageOp.Truncate) op, reports);
                case INSTALL_SNAPSHOT -> effect(steps, () -> install((StorageOp.InstallSnapshot) op, reports));
                case ROLL -> effect(steps, () -> rolls = true);
                case PURGE -> effect(steps, () -> purge(((StorageOp.Purge) op).snapshotsKept(), reports));
                case SNAPSHOT_BEGIN -> effect(steps, () -> beginSnapshot(((StorageOp.SnapshotBegin) op).zxid()));
                case SNAPSHOT_BYTES -> effect(steps, () -> write(((StorageOp.SnapshotBytes) op).bytes()));
                case SNAPSHOT_COMMIT -> {
                    sync(steps);
                    effect(steps, () -> endSnapshot(publish(), reports));
                }
                case SNAPSHOT_ABORT -> {
                    context.reached(CoveragePoint.SNAPSHOT_CANCELLED);
                    effect(steps, () -> endSnapshot(false, reports));
                }
            }
        }
        sync(steps);
        return steps;
    }

    private static void effect(List<Step> steps, Runnable effect) {
        steps.add(new Step(false, effect));
    }

    private void sync(List<Step> steps) {
        steps.add(new Step(true, () -> syncedZxid = written.lastZxid()));
        steps.add(new Step(true, this::syncNames));
    }

    private void syncNames() {
        files.replaceAll((first, named) -> true);
    }

    private void syncEpochNames() {
        acceptedNamed = accepted;
        currentNamed = current;
    }

    private void write(LogEntry entry) {
        if (rolls
                || files.isEmpty()
                || written.between(files.lastKey() - 1, Long.MAX_VALUE).size() >= FILE_ENTRIES_MAX) {
            files.put(entry.zxid(), false);
            rolls = false;
        }
        written.add(entry);
    }

    private void planTruncate(List<Step> steps, StorageOp.Truncate cut, List<Consumer<StorageListener>> reports) {
        sync(steps);
        effect(steps, () -> snapshots.tailMap(cut.zxid(), false).clear());
        for (long first : files.descendingKeySet()) {
            if (first > cut.zxid()) {
                effect(steps, () -> cutTo(Math.max(cut.zxid(), written.zxidBefore(first))));
            }
        }
        effect(steps, () -> {
            cutTo(cut.zxid());
            if (cut.rebuildTree()) {
                context.reached(CoveragePoint.DISK_TREE_REBUILT);
                reports.add(listener -> listener.treeRebuilt(cut.token(), stateAt(cut.zxid())));
            }
        });
    }

    private void cutTo(long zxid) {
        written.truncate(zxid);
        files.tailMap(zxid, false).clear();
        syncedZxid = Math.min(syncedZxid, zxid);
    }

    private void install(StorageOp.InstallSnapshot install, List<Consumer<StorageListener>> reports) {
        Snapshot snapshot = receivedAt(install.zxid());
        received.remove(install.zxid());
        context.reached(CoveragePoint.DISK_SNAPSHOT_INSTALLED);
        files.clear();
        snapshots.clear();
        snapshots.put(install.zxid(), snapshot);
        written.reset(install.zxid(), snapshot.chain());
        syncedZxid = install.zxid();
        reports.add(listener ->
                listener.treeRebuilt(install.token(), SnapshotBodies.load(snapshot.body(), install.zxid())));
    }

    private void beginSnapshot(long zxid) {
        ownZxid = zxid;
        ownOpen = true;
        own.clear();
    }

    private void endSnapshot(boolean ok, List<Consumer<StorageListener>> reports) {
        ownOpen = false;
        reports.add(listener -> listener.snapshotDone(ownZxid, ok));
    }

    private void write(byte[] bytes) {
        own.writeBytes(bytes, 0, bytes.length);
    }

    /** Makes the complete snapshot of this member visible. Returns false if the disk cannot keep it. */
    private boolean publish() {
        ViolationError.unless(
                written.lastZxid() >= ownZxid,
                "I13",
                "a snapshot at %x is newer than the log at %x",
                ownZxid,
                written.lastZxid());
        if (full || !written.contains(ownZxid)) {
            return false;
        }
        context.reached(CoveragePoint.SNAPSHOT_TAKEN);
        snapshots.put(ownZxid, new Snapshot(own.toByteArray(), written.chainAt(ownZxid)));
        return true;
    }

    private void purge(int kept, List<Consumer<StorageListener>> reports) {
        while (snapshots.size() > kept) {
            snapshots.pollFirstEntry();
        }
        forgetBelow(snapshots.firstKey());
        reports.add(listener -> listener.purged(snapshots.firstKey()));
    }

    private void forgetBelow(long zxid) {
        written.forgetUpTo(zxid);
        ordered.forgetUpTo(zxid);
        while (files.size() > 1 && files.higherKey(files.firstKey()) <= zxid + 1) {
            files.pollFirstEntry();
        }
    }

    // ---- faults ----

    /** Ends all operations, because the process or its machine has died. */
    public void crash() {
        incarnation++;
        writing = false;
        failed = false;
        ownOpen = false;
        List<Step> steps = plan(queue, new ArrayList<>());
        int done = queue.isEmpty() ? 0 : random.nextInt(steps.size() + 1);
        steps.subList(0, done).forEach(step -> step.effect().run());
        queue.clear();
        received.clear();
        loseUnsynced();
    }

    private void loseUnsynced() {
        List<LogEntry> unsynced = written.between(syncedZxid, Long.MAX_VALUE);
        if (!unsynced.isEmpty()) {
            int kept = random.nextInt(unsynced.size() + 1);
            if (kept < unsynced.size()) {
                context.reached(random.oneIn(2) ? CoveragePoint.DISK_TORN_WRITE : CoveragePoint.DISK_UNSYNCED_LOST);
                written.truncate(written.zxidBefore(unsynced.get(kept).zxid()));
            }
        }
        for (long first : new ArrayList<>(files.keySet())) {
            boolean named = files.getOrDefault(first, true);
            if (!named && random.oneIn(2)) {
                context.reached(CoveragePoint.DISK_NAME_LOST);
                written.truncate(written.zxidBefore(first));
            }
        }
        files.tailMap(written.lastZxid(), false).clear();
        syncNames();
        syncedZxid = written.lastZxid();
        if (random.oneIn(2)) {
            accepted = acceptedNamed;
            current = currentNamed;
        }
        syncEpochNames();
        rolls = true;
    }

    /** Returns a copy of the disk of a stopped process. */
    public Copy copy() {
        ChainedLog log = new ChainedLog();
        log.copyFrom(written);
        return new Copy(log, new TreeMap<>(snapshots), accepted, current, ensemble);
    }

    /** Returns the content of a new disk. */
    public static Copy empty() {
        Snapshot nothing = new Snapshot(SnapshotBodies.of(new DataTree()), ChainedLog.EMPTY);
        return new Copy(new ChainedLog(), Map.of(0L, nothing), 0, 0, EnsembleRecord.NONE);
    }

    /** Replaces the disk of a stopped process by one with this content. */
    public void replace(Copy content) {
        lost.copyFrom(written);
        replaced = true;
        ordered.copyFrom(content.log());
        written.copyFrom(ordered);
        files.clear();
        snapshots.clear();
        snapshots.putAll(content.snapshots());
        syncedZxid = written.lastZxid();
        rolls = true;
        accepted = content.accepted();
        current = content.current();
        acceptedOrdered = accepted;
        syncEpochNames();
        ensemble = content.ensemble();
    }

    /** Sets the longest latency of an operation from now on. */
    public void slow(long latencyMaxNanos) {
        latencyMax = latencyMaxNanos;
    }

    /** Completes no operation before this time. */
    public void stallUntil(long nanos) {
        stalledUntil = nanos;
    }

    /** Makes the disk full, or gives it space again. */
    public void fill(boolean isFull) {
        full = isFull;
    }

    /** Makes the next write fail. */
    public void failWrite() {
        writeFails = true;
    }

    /** Makes the next sync fail. A part of the unsynced writes is then lost. */
    public void failSync() {
        syncFails = true;
    }

    /** Ends all faults of the disk. */
    public void repair(long latencyMaxNanos) {
        latencyMax = latencyMaxNanos;
        boolean stalls = stalledUntil > context.now();
        stalledUntil = 0;
        if (stalls && writing) {
            completeLater(inWork);
        }
        full = false;
        writeFails = false;
        syncFails = false;
    }

    /** Deletes everything except a new snapshot, as an operator might do. Returns false if that is not possible now. */
    public boolean keepOnlySnapshotAt(long zxid) {
        if (writing || !written.contains(zxid) || zxid != written.lastZxid() || durableZxid() < zxid) {
            return false;
        }
        Snapshot snapshot = new Snapshot(SnapshotBodies.of(stateAt(zxid)), written.chainAt(zxid));
        snapshots.clear();
        snapshots.put(zxid, snapshot);
        forgetBelow(zxid);
        return true;
    }
}
