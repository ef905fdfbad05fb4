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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the snapshots and logs of a data directory without changing a file. A server of Baton or Apache ZooKeeper may
 * run on the directory meanwhile. The history ends with the last complete record, whose transaction may not be committed
 * yet.
 */
public final class StoredHistory {
    private final DataDir dir;

    /**
     * A snapshot.
     *
     * @param zxid zxid in the name of the file
     */
    public record Snapshot(Path file, long zxid) {}

    /**
     * The data tree at one moment.
     *
     * @param digestMismatches number of transactions after which the tree differed from the digest in the log
     */
    public record State(DataTree tree, long zxid, long digestMismatches) {}

    private StoredHistory(DataDir dir) {
        this.dir = dir;
    }

    /** Returns the history in a data directory, which contains {@code version-2}. The directories can be equal. */
    public static StoredHistory in(Path dataDir, Path logDir) {
        return in(dataDir, logDir, FileOpener.REAL);
    }

    /** Returns the history in a data directory of another file system. */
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
        // No log belongs to the snapshot that create() makes.
        long newest = snapshots.isEmpty() ? Zxid.NONE : snapshots.get(0).zxid();
        boolean created = newest != Zxid.NONE && Zxid.isStart(newest);
        if (!snapshots.isEmpty() && !created && dir.logFiles().isEmpty()) {
            throw new StorageException("There is no transaction log in " + dir.logs()
                    + ". Name the dataLogDir of the member, too. If it has none, name " + dataDir + " again.");
        }
        return new StoredHistory(dir);
    }

    /** Returns the complete snapshots, the oldest one first. */
    public List<Snapshot> snapshots() throws IOException {
        List<Snapshot> whole = new ArrayList<>();
        for (DataDir.Numbered file : dir.snapshotFiles()) {
            if (SnapshotReader.looksWhole(dir.files(), file)) {
                whole.add(0, new Snapshot(file.path(), file.zxid()));
            }
        }
        return whole;
    }

    /** Returns the log files that can have transactions after a zxid, in their order. */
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

    /** Returns the content of the file with the identity of the ensemble, or null if there is none. */
    public @Nullable EnsembleRecord ensemble() throws IOException {
        return new EnsembleFile(dir).load();
    }

    /** Returns the names of the directories with replaced files. A new one means that the history has changed. */
    public List<String> replacements() throws IOException {
        return ReplacedFiles.names(dir);
    }

    /**
     * Passes encoded entries to the visitor in their order, until it returns false. The first ones can be older than the
     * snapshot, because the method begins at the start of a file.
     *
     * @param snapshotZxid snapshot that the entries continue
     * @throws StorageException if the log is damaged, or transactions after the snapshot are missing
     */
    public void forEachEntry(long snapshotZxid, Predicate<byte[]> visitor) throws IOException {
        List<DataDir.Numbered> files = dir.logFilesFrom(snapshotZxid + 1);
        long first = LogFiles.firstZxid(dir.files(), files);
        boolean older = first != Zxid.NONE && Long.compareUnsigned(first, snapshotZxid) <= 0;
        try (LogFiles log = new LogFiles(dir.files(), files, older ? first - 1 : snapshotZxid)) {
            byte[] entry = log.next();
            while (entry != null && visitor.test(entry)) {
                entry = log.next();
            }
        }
    }

    /**
     * Rebuilds the tree after one transaction.
     *
     * @param zxid a transaction in the log, or that of a snapshot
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
                // A snapshot of Apache's server can contain transactions after the zxid in its name.
                if (loaded.digestZxid() <= zxid && loaded.digestMatches()) {
                    return replay(loaded, snapshot.zxid(), zxid);
                }
            } catch (MalformedRecordException e) {
                // An older snapshot and the log lead to the same state.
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
                            + ". The last one before is " + Zxid.format(last) + ".");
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

    /** Returns the bytes with which a log file begins. */
    public static byte[] logHeader() {
        return LogFormat.header().array();
    }

    /** Returns an encoded entry as a record of a log file. */
    public static byte[] recordOf(byte[] entry) {
        return LogFormat.record(entry).array();
    }

    /** Returns the zxid of an encoded entry. */
    public static long zxidOf(byte[] entry) {
        return LogFormat.zxidOf(entry);
    }

    /** Returns the leader's clock time of an encoded entry, in milliseconds since 1970. */
    public static long timeOf(byte[] entry) {
        return LogFormat.timeOf(entry);
    }

    /**
     * Creates a data directory that contains one state.
     *
     * @param dataDir the new directory
     * @param epoch epoch that the new history continues. Its first transaction gets a higher zxid than all of this epoch
     *     and the earlier ones
     */
    public static void create(Path dataDir, DataTree tree, long epoch, EnsembleRecord ensemble) throws IOException {
        DataDir dir = new DataDir(dataDir, dataDir, FileOpener.REAL);
        if (dir.files().exists(dir.snapshots())) {
            throw new StorageException(dir.snapshots() + " exists. Choose another directory, or remove it.");
        }
        dir.create();
        new EpochFiles(dir).set(epoch, epoch);
        new EnsembleFile(dir).save(ensemble);
        long zxid = Zxid.of(epoch, 0);
        SnapshotWriter.write(dir, tree, zxid, false);
    }
}
