package dev.baton.server.file;

import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StartTimes;
import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.log.ZxidRanges;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the data tree from the files. It loads the newest complete snapshot and replays every later transaction
 * without a gap. It cuts off what a crash left at the end of the last log. It fails if it would otherwise silently lose
 * an acknowledged transaction.
 *
 * @protocol storage.md#6-fuzzy-snapshots-recovery
 */
final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);
    private static final int SNAPSHOTS_TRIED_MAX = 100;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final DataDir dir;
    private final FileStorageOptions options;
    private final FileOpener opener;
    private final EpochFiles epochs;
    private final EnsembleFile ensemble;
    private final WireReader reader = new WireReader(new byte[0]);

    private DataTree tree = new DataTree();
    private long snapshotZxid = RecoveredState.NO_SNAPSHOT;
    private long digestsFrom = Long.MAX_VALUE;
    private long lastZxid;
    private long logBytes;
    private long logTxns;
    private long digestMismatches;
    private ZxidRanges history = ZxidRanges.startingAt(0);

    /** The last zxid to replay. If it is set, recovery does not change the files. */
    private long upTo = Long.MAX_VALUE;

    /** Whether {@link #check} runs, which changes no file. */
    private boolean isCheck;

    /** The newest snapshot that was complete once and cannot be read now. */
    private DataDir.@Nullable Numbered damagedSnapshot;

    private final Set<Path> refusedSnapshots = new HashSet<>();

    /** The snapshot and the logs from which the tree comes. */
    private final Set<Path> used = new LinkedHashSet<>();

    private StartTimes times = StartTimes.NONE;

    Recovery(DataDir dir, FileStorageOptions options, EpochFiles epochs, EnsembleFile ensemble) {
        this.dir = dir;
        this.options = options;
        this.opener = dir.files();
        this.epochs = epochs;
        this.ensemble = ensemble;
    }

    /**
     * Builds the tree at a zxid without changing the files. No thread may write the log meanwhile.
     *
     * @throws StorageException if that zxid is not in the log, or no snapshot is old enough
     */
    static DataTree treeAt(DataDir dir, FileStorageOptions options, long zxid) throws IOException {
        Recovery recovery = new Recovery(dir, options, new EpochFiles(dir), new EnsembleFile(dir));
        recovery.upTo = zxid;
        if (!recovery.loadSnapshot()) {
            throw new StorageException(
                    "There is no snapshot in " + dir.snapshots() + " from 0x" + Long.toHexString(zxid) + " or before.");
        }
        recovery.replay();
        if (recovery.lastZxid != zxid) {
            throw new StorageException("The log in " + dir.logs() + " ends at 0x" + Long.toHexString(recovery.lastZxid)
                    + " and cannot be cut at 0x" + Long.toHexString(zxid) + ".");
        }
        return recovery.tree;
    }

    RecoveredState run() throws IOException {
        long begun = System.nanoTime();
        dir.deleteLeftovers();
        new HistoryRewriter(dir, options).resume();
        dir.refuseMixedUp();
        epochs.load();
        List<DataDir.Numbered> logs = dir.logFiles();
        if (!loadSnapshot()) {
            beginEmpty(logs);
        }
        long loaded = System.nanoTime();
        LogFiles.Position torn = replay();
        checkEnd(logs);
        if (torn != null) {
            cut(torn.file(), torn.offset());
        }
        long replayed = System.nanoTime();
        syncUsedFiles();
        times = new StartTimes(
                (System.nanoTime() - begun) / NANOS_PER_MILLI,
                (loaded - begun) / NANOS_PER_MILLI,
                (replayed - loaded) / NANOS_PER_MILLI,
                logTxns);
        if (opener.delete(dir.initializeMarker())) {
            opener.delete(dir.awaitsDataMarker());
        }
        return result();
    }

    /** Returns or throws the same as {@link #run}, but changes no file. A server may run on the directory. */
    RecoveredState check() throws IOException {
        isCheck = true;
        dir.refuseMixedUp();
        epochs.load();
        List<DataDir.Numbered> logs = dir.logFiles();
        if (!loadSnapshot()) {
            beginEmpty(logs);
        }
        replay();
        checkEnd(logs);
        return result();
    }

    private RecoveredState result() throws IOException {
        long epochOfHistory = Zxid.epoch(lastZxid);
        long current = epochs.current(epochOfHistory);
        long accepted = epochs.accepted(Math.max(epochOfHistory, current));
        if (accepted < current) {
            throw new StorageException("The epochs in " + dir.snapshots() + " contradict each other: acceptedEpoch is "
                    + accepted + " and currentEpoch is " + current
                    + ". One of the files is older than the other; restore both, or remove the whole data"
                    + " directory of this member so that it gets its data from the others.");
        }
        return new RecoveredState(
                tree,
                lastZxid,
                snapshotZxid,
                logBytes,
                logTxns,
                digestMismatches,
                accepted,
                current,
                history,
                recoverEnsemble());
    }

    /**
     * Makes durable what this member will say that it has. If the last process crashed before a sync, or if an operator
     * has just copied the files, only the memory of the machine can have a part of them.
     */
    private void syncUsedFiles() throws IOException {
        if (!options.forceSync()) {
            return;
        }
        for (Path file : used) {
            try (FileChannel channel = opener.open(file, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
        opener.sync(dir.snapshots());
        if (dir.isSplit()) {
            opener.sync(dir.logs());
        }
    }

    /** Returns how long {@link #run} took. */
    StartTimes times() {
        return times;
    }

    /** Returns the snapshots that {@link #run} could not use, although they look complete. */
    Set<Path> refusedSnapshots() {
        return Set.copyOf(refusedSnapshots);
    }

    private EnsembleRecord recoverEnsemble() throws IOException {
        EnsembleRecord found = ensemble.load();
        return found == null ? EnsembleRecord.ofUnnamed(lastZxid, epochs.accepted(0)) : found;
    }

    /**
     * Loads the newest complete snapshot and returns whether there is one. It fails if all snapshots are damaged.
     *
     * <p>A snapshot with a correct checksum and a wrong digest lacks some data. Recovery uses it only if the log does
     * not contain all transactions between an older snapshot and this one.
     */
    private boolean loadSnapshot() throws IOException {
        List<DataDir.Numbered> snapshots =
                dir.snapshotFiles().stream().filter(file -> file.zxid() <= upTo).toList();
        SnapshotReader snapshotReader = new SnapshotReader(opener, options.hashSeed());
        List<String> refused = new ArrayList<>();
        DataDir.Numbered wrongDigest = null;
        for (DataDir.Numbered file : snapshots.subList(0, Math.min(SNAPSHOTS_TRIED_MAX, snapshots.size()))) {
            if (!SnapshotReader.looksWhole(opener, file)) {
                refused.add(file.path().getFileName() + ": not whole");
                continue;
            }
            if (wrongDigest != null && !logLeads(file.zxid(), wrongDigest.zxid())) {
                break;
            }
            try {
                SnapshotReader.Loaded loaded = snapshotReader.load(file);
                if (!loaded.digestMatches()) {
                    refused.add(file.path().getFileName() + ": wrong digest");
                    refusedSnapshots.add(file.path());
                    wrongDigest = wrongDigest == null ? file : wrongDigest;
                    continue;
                }
                use(file, loaded);
                if (!refused.isEmpty()) {
                    LOG.warn(
                            "newer snapshots cannot be used dir={} used=0x{} refused={}",
                            dir.snapshots(),
                            Long.toHexString(file.zxid()),
                            refused);
                }
                return true;
            } catch (IOException | MalformedRecordException e) {
                refused.add(file.path().getFileName() + ": " + e);
                refusedSnapshots.add(file.path());
                damagedSnapshot = damagedSnapshot == null ? file : damagedSnapshot;
            }
        }
        if (wrongDigest != null) {
            use(wrongDigest, snapshotReader.load(wrongDigest));
            return true;
        }
        if (!snapshots.isEmpty()) {
            throw new StorageException("None of the snapshots in " + dir.snapshots() + " can be read: " + refused
                    + ". Restore one from a backup or from another server of the ensemble.");
        }
        return false;
    }

    /** Returns whether the log has every transaction after {@code from} up to {@code to}. */
    private boolean logLeads(long from, long to) throws IOException {
        try (LogFiles log = LogFiles.after(dir, from)) {
            while (Long.compareUnsigned(log.zxid(), to) < 0) {
                if (log.next() == null) {
                    return false;
                }
            }
            return true;
        } catch (StorageException e) {
            return false;
        }
    }

    private void use(DataDir.Numbered file, SnapshotReader.Loaded loaded) {
        refusedSnapshots.remove(file.path());
        used.add(file.path());
        tree = loaded.tree();
        snapshotZxid = file.zxid();
        lastZxid = file.zxid();
        history = ZxidRanges.startingAt(lastZxid);
        if (loaded.digestZxid() != SnapshotReader.Loaded.NO_DIGEST) {
            digestsFrom = loaded.digestZxid();
        }
        if (!loaded.digestMatches()) {
            digestMismatches++;
            LOG.warn("the recorded digest is not that of the snapshot file={}", file.path());
        }
    }

    private void beginEmpty(List<DataDir.Numbered> logs) throws IOException {
        tree = new DataTree(options.hashSeed());
        digestsFrom = 0;
        long first = LogFiles.firstZxid(opener, logs);
        if (first != Zxid.NONE) {
            if (!options.trustEmpty()) {
                throw new StorageException(
                        "There are transaction logs in " + dir.logs() + " but no snapshot in " + dir.snapshots()
                                + ". Without one it is unknown whether the logs are complete. Restore the snapshots,"
                                + " or set snapshot.trust.empty=true once if the logs come from a server older than"
                                + " 3.5.");
            }
            if (!Zxid.follows(first, lastZxid)) {
                lastZxid = first - 1;
                history = ZxidRanges.startingAt(lastZxid);
            }
            return;
        }
        if (epochs.current(0) > 0) {
            // Members that began empty here could outvote those with the data, or cut their history.
            throw new StorageException(
                    "There is no snapshot in " + dir.snapshots() + ", but its file currentEpoch shows"
                            + " that this member had data. Restore the missing files, or remove the whole data directory of"
                            + " this member so that it gets its data from the others.");
        }
        if (isCheck) {
            return;
        }
        if (!options.autocreate() && !opener.exists(dir.initializeMarker())) {
            opener.open(dir.awaitsDataMarker(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                    .close();
            opener.sync(dir.root());
        }
        writeSnapshot();
        snapshotZxid = 0;
    }

    private void writeSnapshot() throws IOException {
        SnapshotWriter.write(dir, tree, tree.lastZxid(), options.compress());
    }

    /** Replays the transactions after the snapshot. Returns where the rest of an interrupted write begins, or null. */
    private LogFiles.@Nullable Position replay() throws IOException {
        List<DataDir.Numbered> files = dir.logFilesFrom(lastZxid + 1);
        files.forEach(file -> used.add(file.path()));
        try (LogFiles log = new LogFiles(opener, files, lastZxid)) {
            log.setOfLearner(ensemble.load() != null);
            for (byte[] entry = log.next(); entry != null && log.zxid() <= upTo; entry = log.next()) {
                apply(entry, log);
            }
            return log.torn();
        }
    }

    /** Fails if the files show that there were later transactions. */
    private void checkEnd(List<DataDir.Numbered> logs) {
        if (damagedSnapshot != null && Long.compareUnsigned(damagedSnapshot.zxid(), lastZxid) > 0) {
            throw new StorageException(
                    "Snapshot " + damagedSnapshot.path() + " is damaged, and the log in " + dir.logs()
                            + " ends before it, at 0x" + Long.toHexString(lastZxid)
                            + ". Restore the snapshot or the log from a backup, or the server from another member of the"
                            + " ensemble.");
        }
        DataDir.Numbered last = logs.isEmpty() ? null : logs.get(logs.size() - 1);
        if (last != null
                && Long.compareUnsigned(last.zxid(), lastZxid) > 0
                && !LogFiles.follows(last.zxid(), lastZxid)) {
            throw LogFiles.missing(lastZxid, last.zxid(), last.path());
        }
    }

    private void apply(byte[] entry, LogFiles log) {
        long zxid = log.zxid();
        TxnEntry decoded;
        try {
            reader.reset(entry, 0, entry.length);
            decoded = TxnEntry.decode(reader);
        } catch (RuntimeException e) {
            throw new StorageException(
                    "Transaction 0x" + Long.toHexString(zxid) + " in "
                            + log.position().file()
                            + " cannot be understood (" + e
                            + "). It may come from a newer version of the server.",
                    e);
        }
        tree.apply(decoded.header(), decoded.txn(), TreeListener.NONE);
        checkDigest(decoded);
        if (Zxid.isStart(zxid)) {
            // The counter has overflowed into the next epoch.
            history = ZxidRanges.startingAt(zxid);
        } else {
            history.append(zxid);
        }
        lastZxid = zxid;
        logTxns++;
        logBytes += entry.length + LogFormat.RECORD_OVERHEAD_BYTES;
    }

    private void checkDigest(TxnEntry entry) {
        if (entry.digest() != null
                && entry.digest().version() == SnapshotFormat.DIGEST_VERSION
                && Long.compareUnsigned(entry.zxid(), digestsFrom) > 0
                && entry.digest().treeDigest() != tree.digest()) {
            if (digestMismatches++ == 0) {
                LOG.warn("the tree differs from what the log says zxid=0x{}", Long.toHexString(entry.zxid()));
            }
        }
    }

    /** Removes the rest of an interrupted write. The server has acknowledged none of it. */
    private void cut(Path file, long position) throws IOException {
        LOG.warn("removing the unfinished end of a log file={} position={}", file, position);
        try (FileChannel channel = opener.open(file, StandardOpenOption.WRITE)) {
            BatchEnd.seal(channel, position);
        }
    }
}
