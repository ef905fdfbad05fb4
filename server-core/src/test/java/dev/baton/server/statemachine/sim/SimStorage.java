package dev.baton.server.statemachine.sim;

import dev.baton.server.statemachine.ServerInput;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageOp;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.SnapshotParser;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.tree.TreeLoader;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.ZxidRanges;
import dev.baton.server.zab.sim.EventQueue;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A simulated disk with one ordered queue. A crash keeps the completed operations and any prefix of the running ones.
 * Snapshots contain real bodies, and the log contains real entries. Recovery loads and replays them.
 */
final class SimStorage {
    private static final int LENGTH_MAX = 1 << 24;

    private final EventQueue events;
    private final Random random;
    private final TreeMap<Long, byte[]> snapshots = new TreeMap<>();
    private final List<LogEntry> log = new ArrayList<>();
    private final Map<Long, byte[]> received = new TreeMap<>();
    private final ArrayDeque<StorageOp> lane = new ArrayDeque<>();
    private final WireWriter own = new WireWriter();
    private long ownZxid;
    private long accepted;
    private long current;
    private EnsembleRecord ensemble = EnsembleRecord.NONE;
    private int incarnation;
    private boolean writing;
    private long latencyMax = 2 * Ensemble.MILLI;
    int rebuilds;

    SimStorage(EventQueue events, Random random) {
        this.events = events;
        this.random = random;
        snapshots.put(0L, bodyOf(new DataTree()));
    }

    void slow(long latencyNanos) {
        latencyMax = latencyNanos;
    }

    static byte[] bodyOf(DataTree tree) {
        WireWriter out = new WireWriter();
        dev.baton.server.tree.TreeSnapshotter cursor = tree.beginSnapshot();
        while (cursor.emitSlice(100, out)) {
            // The condition writes the body.
        }
        return out.toByteArray();
    }

    static DataTree load(byte[] body, long zxid) {
        TreeLoader loader = new TreeLoader(DataTree.DEFAULT_HASH_SEED);
        new SnapshotParser(loader, LENGTH_MAX).parse(body, 0, body.length);
        return loader.finish(zxid);
    }

    RecoveredState recover() {
        long snapshot = snapshots.lastKey();
        DataTree tree = stateAt(Long.MAX_VALUE);
        ZxidRanges history = ZxidRanges.startingAt(snapshot);
        log.stream().filter(e -> e.zxid() > snapshot).forEach(e -> history.append(e.zxid()));
        return new RecoveredState(tree, tree.lastZxid(), snapshot, 0, 0, 0, accepted, current, history, ensemble);
    }

    long lastZxid() {
        return log.isEmpty() ? snapshots.lastKey() : log.get(log.size() - 1).zxid();
    }

    /** Returns the tree from the newest snapshot that is not after {@code zxid}, and the log up to there. */
    private DataTree stateAt(long zxid) {
        Map.Entry<Long, byte[]> snapshot = snapshots.floorEntry(zxid);
        DataTree tree = load(snapshot.getValue(), snapshot.getKey());
        for (LogEntry entry : log) {
            if (entry.zxid() > snapshot.getKey() && entry.zxid() <= zxid) {
                TxnEntry txn = TxnEntry.decode(new WireReader(entry.bytes()));
                tree.apply(txn.header(), txn.txn(), TreeListener.NONE);
            }
        }
        return tree;
    }

    /** Returns the entries after {@code after} up to {@code upTo}, or null if some are missing. */
    List<LogEntry> read(long after, long upTo) {
        boolean begins =
                snapshots.containsKey(after) || after == 0 || log.stream().anyMatch(e -> e.zxid() == after);
        List<LogEntry> found =
                log.stream().filter(e -> e.zxid() > after && e.zxid() <= upTo).toList();
        boolean whole = begins
                && (found.isEmpty()
                        ? after == upTo
                        : found.get(found.size() - 1).zxid() == upTo);
        return whole && (log.isEmpty() || log.get(0).zxid() <= after + 1 || snapshots.containsKey(after))
                ? found
                : null;
    }

    void keepReceived(long zxid, byte[] body) {
        received.put(zxid, body);
    }

    void submit(StorageOp op, SimNode owner) {
        lane.add(op);
        if (!writing) {
            writing = true;
            startWriting(owner);
        }
    }

    void crash() {
        incarnation++;
        writing = false;
        int kept = lane.isEmpty() ? 0 : random.nextInt(lane.size() + 1);
        for (int i = 0; i < kept; i++) {
            perform(lane.remove(), new ArrayList<>());
        }
        lane.clear();
        received.clear();
    }

    private void startWriting(SimNode owner) {
        int batch = lane.size();
        int mine = incarnation;
        events.after(50_000 + (long) (random.nextDouble() * latencyMax), () -> {
            if (mine == incarnation) {
                complete(batch, owner);
            }
        });
    }

    private void complete(int batch, SimNode owner) {
        List<ServerInput> reports = new ArrayList<>();
        long token = StorageOp.NO_TOKEN;
        for (int i = 0; i < batch; i++) {
            StorageOp op = lane.remove();
            token = Math.max(token, op.token());
            perform(op, reports);
        }
        if (token != StorageOp.NO_TOKEN) {
            reports.add(new ServerInput.Persisted(token));
        }
        writing = !lane.isEmpty();
        if (writing) {
            startWriting(owner);
        }
        reports.forEach(report -> owner.whenAwake(() -> owner.step(report)));
    }

    private void perform(StorageOp op, List<ServerInput> reports) {
        switch (op.kind()) {
            case APPEND -> {
                StorageOp.Append append = (StorageOp.Append) op;
                Ensemble.that(append.zxid() > lastZxid(), "log goes from %x to %x", lastZxid(), append.zxid());
                log.add(new LogEntry(append.zxid(), append.entry()));
            }
            case SET_EPOCHS -> {
                StorageOp.SetEpochs epochs = (StorageOp.SetEpochs) op;
                accepted = epochs.accepted();
                current = epochs.current();
            }
            case SAVE_ENSEMBLE -> ensemble = ((StorageOp.SaveEnsemble) op).ensemble();
            case TRUNCATE -> {
                StorageOp.Truncate cut = (StorageOp.Truncate) op;
                log.removeIf(e -> e.zxid() > cut.zxid());
                snapshots.tailMap(cut.zxid(), false).clear();
                Ensemble.that(lastZxid() == cut.zxid(), "cut at %x leaves %x", cut.zxid(), lastZxid());
                if (cut.rebuildTree()) {
                    rebuilds++;
                    reports.add(new ServerInput.TreeRebuilt(cut.token(), stateAt(cut.zxid())));
                }
            }
            case INSTALL_SNAPSHOT -> {
                StorageOp.InstallSnapshot install = (StorageOp.InstallSnapshot) op;
                byte[] body = received.remove(install.zxid());
                log.clear();
                snapshots.clear();
                snapshots.put(install.zxid(), body);
                reports.add(new ServerInput.TreeRebuilt(install.token(), load(body, install.zxid())));
            }
            case ROLL -> {
                // This simulation has no log files.
            }
            case PURGE -> purge(((StorageOp.Purge) op).snapshotsKept(), reports);
            case SNAPSHOT_BEGIN -> {
                ownZxid = ((StorageOp.SnapshotBegin) op).zxid();
                own.clear();
            }
            case SNAPSHOT_BYTES -> {
                byte[] bytes = ((StorageOp.SnapshotBytes) op).bytes();
                own.writeBytes(bytes, 0, bytes.length);
            }
            case SNAPSHOT_COMMIT -> {
                Ensemble.that(
                        ownZxid <= lastZxid(), "a snapshot at %x is newer than the log at %x", ownZxid, lastZxid());
                snapshots.put(ownZxid, own.toByteArray());
                reports.add(new ServerInput.SnapshotDone(ownZxid, true));
            }
            case SNAPSHOT_ABORT -> reports.add(new ServerInput.SnapshotDone(ownZxid, false));
        }
    }

    private void purge(int kept, List<ServerInput> reports) {
        while (snapshots.size() > kept) {
            snapshots.pollFirstEntry();
        }
        long floor = snapshots.firstKey();
        log.removeIf(e -> e.zxid() <= floor);
        reports.add(new ServerInput.LogPurged(floor));
    }

    /** Keeps one snapshot and deletes everything else, as an operator could do. */
    void keepOnlySnapshotAt(long zxid) {
        byte[] body = bodyOf(stateAt(zxid));
        snapshots.clear();
        snapshots.put(zxid, body);
        log.removeIf(e -> e.zxid() <= zxid);
    }
}
