package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.StoredZnode;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.Zxid;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the snapshots and logs of a data directory without changing any file. A Baton or Apache ZooKeeper server may be
 * running on the directory. The history ends with the last complete record, whose transaction may not be committed yet.
 */
public final class StoredHistory {
    private final DataDir dir;

    /**
     * A snapshot file.
     *
     * @param zxid the zxid in the file's name
     */
    public record Snapshot(Path file, long zxid) {}

    /**
     * The data tree at a point in time.
     *
     * @param digestMismatches the number of transactions after which the tree differed from the digest in the log
     */
    public record State(DataTree tree, long zxid, long digestMismatches) {}

    private StoredHistory(DataDir dir) {
        this.dir = dir;
    }

    /** Returns the history in a data directory, which contains {@code version-2}. The log directory may be the same. */
    public static StoredHistory in(Path dataDir, Path logDir, FileOpener files) {
        return new StoredHistory(new DataDir(dataDir, logDir, files));
    }

    /**
     * Returns the history in a data directory that also contains the logs.
     *
     * @throws StorageException if there is no log. It is probably in another directory, and without it the history would
     *     lack the newest transactions
     */
    public static StoredHistory in(Path dataDir, FileOpener files) throws IOException {
        DataDir dir = new DataDir(dataDir, dataDir, files);
        List<DataDir.Numbered> snapshots = dir.snapshotFiles();
        String logDir = new LogMarker(dir).missingLogDir();
        if (logDir != null) {
            throw new StorageException("There is no transaction log in " + dir.logs()
                    + ". Also specify the member's dataLogDir, which was " + logDir + ". If the log is lost, specify "
                    + dataDir + " in its place to use the last snapshot without the later changes.");
        }
        // A directory that create() has just written has a snapshot at the start of an epoch and needs no log yet.
        long newest = snapshots.isEmpty() ? Zxid.NONE : snapshots.get(0).zxid();
        boolean created = newest != Zxid.NONE && Zxid.isStart(newest);
        if (!snapshots.isEmpty() && !created && dir.logFiles().isEmpty()) {
            throw new StorageException("There is no transaction log in " + dir.logs()
                    + ". Also specify the member's dataLogDir. If it has none, specify " + dataDir + " in its place.");
        }
        return new StoredHistory(dir);
    }

    /**
     * Returns the complete snapshots, oldest first.
     *
     * @throws StorageException if a snapshot has a newer format
     */
    public List<Snapshot> snapshots() throws IOException {
        List<Snapshot> whole = new ArrayList<>();
        for (DataDir.Numbered file : dir.snapshotFiles()) {
            SnapshotReader.refuseNewerFormat(dir.files(), file);
            if (SnapshotReader.looksComplete(dir.files(), file)) {
                whole.add(0, new Snapshot(file.path(), file.zxid()));
            }
        }
        return whole;
    }

    /** Returns whether the snapshots and the log exceed a size, without the zeros that are preallocated for the log. */
    public boolean exceeds(long bytes) throws IOException {
        long snapshotBytes = dir.snapshotFiles().stream()
                .mapToLong(file -> file.path().toFile().length())
                .sum();
        return LogFiles.exceed(dir.files(), dir.logFiles(), bytes - snapshotBytes);
    }

    /** Verifies a snapshot without loading it, since a member's machine may have no memory for a second tree. */
    public boolean matchesChecksum(Snapshot snapshot) throws IOException {
        return SnapshotReader.matchesChecksum(dir.files(), new DataDir.Numbered(snapshot.file(), snapshot.zxid()));
    }

    /** Returns the log files that may contain transactions after a zxid, in order. */
    public List<Path> logFilesAfter(long zxid) throws IOException {
        return dir.logFilesFrom(zxid + 1).stream().map(DataDir.Numbered::path).toList();
    }

    /**
     * Returns one znode of a snapshot without loading the others, or null if the snapshot does not contain it.
     *
     * @throws StorageException if the snapshot is damaged
     */
    public static @Nullable StoredZnode find(Snapshot snapshot, String path) throws IOException {
        try {
            return SnapshotReader.find(FileOpener.REAL, new DataDir.Numbered(snapshot.file(), snapshot.zxid()), path);
        } catch (MalformedRecordException e) {
            throw new StorageException("Snapshot " + snapshot.file() + " is damaged: " + e.getMessage(), e);
        }
    }

    /** Returns the content of the ensemble identity file, or null if there is none. */
    public @Nullable EnsembleRecord ensemble() throws IOException {
        return new EnsembleFile(dir).load();
    }

    /** Returns the names of the directories with replaced files. A new one means that the history has changed. */
    public List<String> replacements() throws IOException {
        return ReplacedFiles.names(dir);
    }

    /**
     * Passes encoded entries to the visitor in order, until it returns false. The first ones can be older than the
     * snapshot, because the method begins at the start of a file.
     *
     * @param snapshotZxid the zxid of the snapshot that the entries follow
     * @throws StorageException if the log is damaged, or transactions after the snapshot are missing
     */
    public void forEachEntry(long snapshotZxid, Predicate<byte[]> visitor) throws IOException {
        // Check that the log reaches the zxid of every later snapshot. This is the only way to detect a lost log file
        // if it was the last file, or if the next file begins a new epoch.
        Deque<Long> later = new ArrayDeque<>();
        snapshots().stream()
                .map(Snapshot::zxid)
                .filter(zxid -> zxid > snapshotZxid && !Zxid.isStart(zxid))
                .distinct()
                .forEach(later::add);
        List<DataDir.Numbered> files = dir.logFilesFrom(snapshotZxid + 1);
        long first = LogFiles.firstZxid(dir.files(), files);
        boolean older = first != Zxid.NONE && Long.compareUnsigned(first, snapshotZxid) <= 0;
        try (LogFiles log = new LogFiles(dir.files(), files, older ? first - 1 : snapshotZxid)) {
            for (byte[] entry = log.next(); entry != null; entry = log.next()) {
                if (!later.isEmpty() && later.element() == log.zxid()) {
                    later.remove();
                }
                if (!visitor.test(entry)) {
                    return;
                }
            }
        }
        if (!later.isEmpty()) {
            throw new StorageException(
                    "Transactions are missing: the log in " + dir.logs() + " does not cover the range from "
                            + Zxid.format(snapshotZxid) + " to the snapshot at " + Zxid.format(later.element()) + ".");
        }
    }

    /**
     * Rebuilds the tree as of the given transaction.
     *
     * @param zxid the zxid of a transaction in the log, or of a snapshot
     * @throws StorageException if the files do not contain this state
     */
    public State stateAt(long zxid) throws IOException {
        List<Snapshot> candidates = new ArrayList<>(snapshots());
        candidates.removeIf(snapshot -> Long.compareUnsigned(snapshot.zxid(), zxid) > 0);
        for (int i = candidates.size() - 1; i >= 0; i--) {
            Snapshot snapshot = candidates.get(i);
            try {
                SnapshotReader.Loaded loaded = new SnapshotReader(dir.files(), DataTree.DEFAULT_HASH_SEED)
                        .load(new DataDir.Numbered(snapshot.file(), snapshot.zxid()));
                // A snapshot from Apache ZooKeeper can contain transactions after the zxid in its name.
                if (loaded.digestZxid() <= zxid && loaded.digestMatches()) {
                    return replay(loaded, snapshot.zxid(), zxid);
                }
            } catch (MalformedRecordException e) {
                // Try an older snapshot, which leads to the same state together with the log.
                continue;
            }
        }
        throw new StorageException("The state at 0x" + Long.toHexString(zxid) + " is not in " + dir.root()
                + ": no usable snapshot is old enough.");
    }

    private State replay(SnapshotReader.Loaded loaded, long snapshotZxid, long zxid) throws IOException {
        DataTree tree = loaded.tree();
        long last = snapshotZxid;
        long mismatches = 0;
        try (LogFiles log = LogFiles.after(dir, snapshotZxid)) {
            while (last != zxid) {
                byte[] entry = log.next();
                if (entry == null || Long.compareUnsigned(log.zxid(), zxid) > 0) {
                    throw new StorageException("There is no transaction " + Zxid.format(zxid) + " in " + dir.logs()
                            + ". The closest earlier one is " + Zxid.format(last) + ".");
                }
                TxnEntry decoded = TxnEntry.decode(new WireReader(entry));
                tree.apply(decoded.header(), decoded.txn(), TreeListener.NONE);
                last = log.zxid();
                mismatches += differs(decoded, tree, loaded.digestZxid()) ? 1 : 0;
            }
        }
        return new State(tree, zxid, mismatches);
    }

    private static boolean differs(TxnEntry entry, DataTree tree, long digestZxid) {
        return entry.digest() != null
                && entry.digest().version() == SnapshotFormat.DIGEST_VERSION
                && digestZxid != SnapshotReader.Loaded.NO_DIGEST
                && Long.compareUnsigned(entry.zxid(), digestZxid) > 0
                && entry.digest().treeDigest() != tree.digest();
    }

    /** Returns the header of a log file. */
    public static byte[] logHeader() {
        return LogFormat.header().array();
    }

    /** Wraps an encoded entry in a log record. */
    public static byte[] recordOf(byte[] entry) {
        return LogFormat.record(entry).array();
    }

    /** Returns the zxid of an encoded entry. */
    public static long zxidOf(byte[] entry) {
        return LogFormat.zxidOf(entry);
    }

    /** Returns the leader's timestamp from an encoded entry, in milliseconds since the Unix epoch. */
    public static long timeOf(byte[] entry) {
        return LogFormat.timeOf(entry);
    }

    /**
     * Creates a data directory that begins a new history with the persistent znodes of a tree.
     *
     * @param tree the source, from which sessions and ephemeral znodes are removed
     */
    public static void create(Path dataDir, DataTree tree, NewHistory history, FileOpener files) throws IOException {
        DataDir dir = new DataDir(dataDir, dataDir, files);
        if (dir.files().exists(dir.snapshots())) {
            throw new StorageException(dir.snapshots() + " already exists. Choose another directory, or remove it.");
        }
        tree.closeAllSessions(history.zxid());
        dir.create();
        // The snapshot comes last, so that a server refuses to start on a directory that is incomplete.
        new EpochFiles(dir).set(history.epoch(), history.epoch());
        new EnsembleFile(dir).save(history.ensemble());
        SnapshotWriter.write(dir, tree, history.zxid(), false);
    }
}
