package dev.baton.server.file;

import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StartTimes;
import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.log.ZxidRanges;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the data tree from disk: loads the newest complete snapshot, replays all later transactions, which must have
 * no gaps, and truncates a torn write at the end of the last log. Recovery fails rather than silently lose an
 * acknowledged transaction.
 *
 * @protocol storage.md#6-fuzzy-snapshots-recovery
 */
final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);
    private static final int SNAPSHOTS_TRIED_MAX = 100;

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

    /** Whether this is a dry run by {@link #check}, which must not change any file. */
    private boolean dryRun;

    /** Whether the newest log file is missing, so that this member has to get its transactions from the others. */
    private boolean logLost;

    /** The newest snapshot that was once complete but is now unreadable. */
    private DataDir.@Nullable Numbered damagedSnapshot;

    private final Set<Path> rejectedSnapshots = new HashSet<>();

    /** The snapshot and logs from which the tree was built. */
    private final Set<Path> used = new LinkedHashSet<>();

    /**
     * The zxid of the first transaction with a digest mismatch, if that transaction begins an epoch, which suggests
     * that the log comes from another history. Otherwise {@link Zxid#NONE}.
     */
    private long foreignZxid = Zxid.NONE;

    private StartTimes times = StartTimes.NONE;

    Recovery(DataDir dir, FileStorageOptions options, EpochFiles epochs, EnsembleFile ensemble) {
        this.dir = dir;
        this.options = options;
        this.opener = dir.files();
        this.epochs = epochs;
        this.ensemble = ensemble;
    }

    /**
     * Builds the tree at a zxid without changing the files. The log must not be written concurrently.
     *
     * @throws StorageException if that zxid is not in the log, or no snapshot is old enough
     */
    static DataTree treeAt(DataDir dir, FileStorageOptions options, long zxid) throws IOException {
        Recovery recovery = new Recovery(dir, options, new EpochFiles(dir), new EnsembleFile(dir));
        recovery.upTo = zxid;
        if (!recovery.loadSnapshot()) {
            throw new StorageException(
                    "There is no snapshot in " + dir.snapshots() + " at 0x" + Long.toHexString(zxid) + " or earlier.");
        }
        recovery.replay();
        if (recovery.lastZxid != zxid) {
            throw new StorageException("The log in " + dir.logs() + " ends at 0x" + Long.toHexString(recovery.lastZxid)
                    + " and cannot be truncated at 0x" + Long.toHexString(zxid) + ".");
        }
        return recovery.tree;
    }

    RecoveredState run() throws IOException {
        long begun = System.nanoTime();
        // Read this file before changing any other, because it can show that the directory needs a newer version.
        ensemble.load();
        dir.deleteLeftovers();
        // Finish an interrupted snapshot installation first: until then, the files can be a partial old history.
        new HistoryRewriter(dir, options).resume();
        dir.refuseMixedUp();
        checkNewestLog();
        epochs.load();
        List<DataDir.Numbered> logs = dir.logFiles();
        if (!loadSnapshot()) {
            beginEmpty(logs);
        }
        long loaded = System.nanoTime();
        LogFiles.Position torn = replay();
        // Validate before truncating, so that a recovery that fails leaves the log as it was.
        checkEnd(logs);
        if (torn != null) {
            truncateTornWrite(torn.file(), torn.offset());
        }
        long replayed = System.nanoTime();
        syncUsedFiles();
        if (logLost) {
            recordLostLog();
        }
        // Don't mark the log as required if it belongs to another history. The operator must be able to move such a log
        // away without the server then reporting it as lost.
        if (foreignZxid == Zxid.NONE) {
            new LogMarker(dir).update(Long.MAX_VALUE);
        }
        times = new StartTimes(
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun),
                TimeUnit.NANOSECONDS.toMillis(loaded - begun),
                TimeUnit.NANOSECONDS.toMillis(replayed - loaded),
                logTxns);
        // With an "initialize" file, the operator declares that the directory is meant to be empty, so stop waiting for
        // data. The file applies to one start only.
        if (opener.delete(dir.initializeMarker())) {
            opener.delete(dir.awaitsDataMarker());
        }
        return result();
    }

    /** A dry run of {@link #run}, with the same result or exception. A server may be running on the directory. */
    RecoveredState check() throws IOException {
        dryRun = true;
        ensemble.load();
        dir.refuseMixedUp();
        checkNewestLog();
        epochs.load();
        List<DataDir.Numbered> logs = dir.logFiles();
        if (!loadSnapshot()) {
            beginEmpty(logs);
        }
        replay();
        checkEnd(logs);
        return result();
    }

    /**
     * Fails if the newest log file is missing, unless other members can supply its transactions. That includes a file
     * that Apache ZooKeeper has removed in a truncation, which looks the same.
     */
    private void checkNewestLog() throws IOException {
        LogMarker marker = new LogMarker(dir);
        logLost = marker.isLogMissing();
        // If dataLogDir were misconfigured or unmounted on all members, they would continue with old data although the
        // logs still exist.
        if (logLost && (options.memberId() == FileStorageOptions.STANDALONE || marker.mayBeElsewhere())) {
            throw marker.refusal();
        }
    }

    /**
     * Makes the directory look like an old image of this member's disk, which the election protects against. This must
     * be durable before the log marker is updated, since the marker is the only other evidence of the loss.
     */
    private void recordLostLog() throws IOException {
        LOG.warn(
                "the newest transaction log is missing from {}: this member is treated as having lost its data after {},"
                        + " and will resynchronize from the others",
                dir.logs(),
                Zxid.format(lastZxid));
        RecoveredState found = result();
        // It is unknown how far the log went, so assume that it reached the end of the epoch.
        long epoch = found.currentEpoch();
        SortedMap<Long, HistoryEnd> marks = new TreeMap<>(found.ensemble().reported());
        marks.merge(
                options.memberId(),
                new HistoryEnd(epoch, Zxid.of(Math.max(epoch, Zxid.epoch(lastZxid)), Zxid.COUNTER_MAX)),
                BinaryOperator.maxBy(Comparator.naturalOrder()));
        ensemble.save(found.ensemble().withReported(marks));
        // The current epoch claims all of the history that its leader began with. With that claim, the shortened log
        // could win an election against complete logs of an earlier epoch.
        epochs.set(found.acceptedEpoch(), Math.min(epoch, Zxid.epoch(lastZxid)));
    }

    private RecoveredState result() throws IOException {
        EnsembleRecord owner = recoverEnsemble();
        // If an epoch file is missing, derive the epoch from the last zxid that can have come from a leader.
        long epochOfHistory = Zxid.epoch(owner.hasStandaloneData() ? owner.standaloneSince() : lastZxid);
        long current = epochs.current(epochOfHistory);
        long accepted = epochs.accepted(Math.max(epochOfHistory, current));
        // The accepted epoch is always written first, so not even a crash can leave it below the current one.
        if (accepted < current) {
            throw new StorageException("The epochs in " + dir.snapshots() + " contradict each other: acceptedEpoch is "
                    + accepted + " and currentEpoch is " + current
                    + ". One of the files is older than the other; restore both, or remove the whole data"
                    + " directory of this member so that it resynchronizes from the others.");
        }
        return new RecoveredState(
                tree, lastZxid, snapshotZxid, logBytes, logTxns, digestMismatches, accepted, current, history, owner);
    }

    /**
     * Syncs the recovered files before this member tells others that it has their contents. If the previous process
     * crashed before a sync, or an operator has just copied the files, some of the data may be only in the page cache.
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

    /** Returns the zxid from which the log appears to belong to another history, or {@link Zxid#NONE}. */
    long foreignZxid() {
        return foreignZxid;
    }

    /** Returns whether the newest log file was missing. */
    boolean isLogLost() {
        return logLost;
    }

    /** Returns the snapshots that {@link #run} could not use, although they look complete. */
    Set<Path> rejectedSnapshots() {
        return Set.copyOf(rejectedSnapshots);
    }

    private EnsembleRecord recoverEnsemble() throws IOException {
        EnsembleRecord found = ensemble.load();
        return found == null ? EnsembleRecord.ofUnnamed(lastZxid, epochs.accepted(0)) : found;
    }

    /**
     * Loads the newest complete snapshot and returns whether there is one. Fails if all snapshots are damaged.
     *
     * <p>A snapshot with a correct checksum but a wrong digest lacks some data. It is used only as a last resort, if
     * its state cannot be rebuilt from an older snapshot and the log.
     */
    private boolean loadSnapshot() throws IOException {
        List<DataDir.Numbered> snapshots =
                dir.snapshotFiles().stream().filter(file -> file.zxid() <= upTo).toList();
        SnapshotReader snapshotReader = new SnapshotReader(opener, options.hashSeed());
        List<String> rejected = new ArrayList<>();
        DataDir.Numbered wrongDigest = null;
        for (DataDir.Numbered file : snapshots.subList(0, Math.min(SNAPSHOTS_TRIED_MAX, snapshots.size()))) {
            SnapshotReader.refuseNewerFormat(opener, file);
            // Apache ZooKeeper leaves an incomplete file if it is interrupted, so that does not count as damage.
            if (!SnapshotReader.looksComplete(opener, file)) {
                rejected.add(file.path().getFileName() + ": incomplete");
                continue;
            }
            // Fall back to an older snapshot only if the log covers everything from it up to the snapshot with the
            // wrong digest. Otherwise transactions would be lost.
            if (wrongDigest != null && !logCovers(file.zxid(), wrongDigest.zxid())) {
                break;
            }
            try {
                SnapshotReader.Loaded loaded = snapshotReader.load(file);
                if (!loaded.digestMatches()) {
                    rejected.add(file.path().getFileName() + ": wrong digest");
                    rejectedSnapshots.add(file.path());
                    wrongDigest = wrongDigest == null ? file : wrongDigest;
                    continue;
                }
                use(file, loaded);
                if (!rejected.isEmpty()) {
                    LOG.warn(
                            "newer snapshots cannot be used dir={} used=0x{} refused={}",
                            dir.snapshots(),
                            Long.toHexString(file.zxid()),
                            rejected);
                }
                return true;
            } catch (IOException | MalformedRecordException e) {
                rejected.add(file.path().getFileName() + ": " + e);
                rejectedSnapshots.add(file.path());
                // Falling back is safe only if the log reaches this snapshot's zxid, which checkEnd verifies.
                damagedSnapshot = damagedSnapshot == null ? file : damagedSnapshot;
            }
        }
        if (wrongDigest != null) {
            use(wrongDigest, snapshotReader.load(wrongDigest));
            return true;
        }
        // Snapshots exist but none is usable. Starting with an empty tree would silently drop all data.
        if (!snapshots.isEmpty()) {
            throw new StorageException("None of the snapshots in " + dir.snapshots() + " can be read: " + rejected
                    + ". Restore one from a backup or from another server of the ensemble.");
        }
        return false;
    }

    /** Returns whether the log has every transaction after {@code from} up to {@code to}. */
    private boolean logCovers(long from, long to) throws IOException {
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
        rejectedSnapshots.remove(file.path());
        used.add(file.path());
        tree = loaded.tree();
        snapshotZxid = file.zxid();
        lastZxid = file.zxid();
        history = ZxidRanges.startingAt(lastZxid);
        // A fuzzy snapshot already contains effects of later transactions, so the digests in the log are comparable
        // only after the zxid of the snapshot's own digest.
        if (loaded.digestZxid() != SnapshotReader.Loaded.NO_DIGEST) {
            digestsFrom = loaded.digestZxid();
        }
        if (!loaded.digestMatches()) {
            digestMismatches++;
            LOG.warn("the snapshot does not match its recorded digest file={}", file.path());
        }
    }

    private void beginEmpty(List<DataDir.Numbered> logs) throws IOException {
        tree = new DataTree(options.hashSeed());
        digestsFrom = 0;
        long first = LogFiles.firstZxid(opener, logs);
        if (first != Zxid.NONE) {
            // An empty database starts with a snapshot, so a log without one means that files have been lost, unless it
            // comes from ZooKeeper before 3.5.
            if (!options.trustEmpty()) {
                throw new StorageException(
                        "There are transaction logs in " + dir.logs() + " but no snapshot in " + dir.snapshots()
                                + ". Without one it is unknown whether the logs are complete. Check dataDir and whether"
                                + " its disk is mounted. If the snapshots are lost, move " + dir.snapshots()
                                + (dir.isSplit() ? " and " + dir.logs() : "")
                                + " away on a member of a working ensemble, so that it resynchronizes from the others."
                                + " Otherwise restore a backup. Set snapshot.trust.empty=true once only if the logs come"
                                + " from a server older than 3.5.");
            }
            if (!Zxid.follows(first, lastZxid)) {
                LOG.warn(
                        "snapshot.trust.empty is set, but the log in {} begins at {}: all earlier changes are missing",
                        dir.logs(),
                        Zxid.format(first));
                lastZxid = first - 1;
                history = ZxidRanges.startingAt(lastZxid);
            }
            return;
        }
        if (epochs.current(0) > 0) {
            // This member once had data, so refuse to start. If several such members started empty, they could outvote
            // the members that still have the data, or truncate their history.
            throw new StorageException("There is no snapshot in " + dir.snapshots()
                    + ", but its file currentEpoch shows that this member had data. Restore the missing files,"
                    + " or remove the whole data directory of this member so that it resynchronizes from the others.");
        }
        if (dryRun) {
            return;
        }
        // The disk may have been replaced. Write a marker file to record that before writing the empty snapshot, which
        // would otherwise make the directory look like a valid empty database after a restart.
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

    /** Replays the transactions after the snapshot. Returns where a torn write begins, or null if there is none. */
    private LogFiles.@Nullable Position replay() throws IOException {
        List<DataDir.Numbered> files = dir.logFilesFrom(lastZxid + 1);
        files.forEach(file -> used.add(file.path()));
        try (LogFiles log = new LogFiles(opener, files, lastZxid);
                LoadThread thread = new LoadThread()) {
            // Only Baton writes the ensemble file, so if it exists, assume that a Baton member wrote the log. One batch
            // of records may then span many minutes.
            log.setWrittenByMember(ensemble.load() != null);
            List<TxnEntry> batch = new ArrayList<>();
            long batchBegin = 0;
            for (byte[] entry = log.next(); entry != null && log.zxid() <= upTo; entry = log.next()) {
                batch.add(decode(entry, log));
                count(entry, log.zxid());
                if (logBytes - batchBegin >= LoadThread.BATCH_BYTES) {
                    List<TxnEntry> full = batch;
                    // Batches must be applied in order, and the tree is not thread-safe, so run one at a time.
                    thread.await();
                    thread.start(() -> full.forEach(this::apply));
                    batch = new ArrayList<>();
                    batchBegin = logBytes;
                }
            }
            thread.await();
            batch.forEach(this::apply);
            return log.torn();
        }
    }

    /** Fails if the files show that transactions existed beyond the last one replayed. */
    private void checkEnd(List<DataDir.Numbered> logs) {
        // The damaged snapshot's name proves that the history once went further than the log does now.
        if (damagedSnapshot != null && Long.compareUnsigned(damagedSnapshot.zxid(), lastZxid) > 0) {
            throw new StorageException("Snapshot " + damagedSnapshot.path() + " is damaged, and the log in "
                    + dir.logs() + " ends before it, at 0x" + Long.toHexString(lastZxid)
                    + ". Restore the snapshot or the log from a backup, or resynchronize the server from"
                    + " another member of the ensemble.");
        }
        DataDir.Numbered last = logs.isEmpty() ? null : logs.get(logs.size() - 1);
        // The name of the last log file proves that the zxid in it existed, even if the file holds no readable record.
        // Such a file is harmless only if it is named after the very next zxid, which means that the server crashed
        // before writing the file's first record.
        if (last != null
                && Long.compareUnsigned(last.zxid(), lastZxid) > 0
                && !LogFiles.follows(last.zxid(), lastZxid)) {
            throw LogFiles.missing(lastZxid, last.zxid(), last.path());
        }
    }

    private TxnEntry decode(byte[] entry, LogFiles log) {
        try {
            reader.reset(entry, 0, entry.length);
            return TxnEntry.decode(reader);
        } catch (RuntimeException e) {
            throw new StorageException(
                    "Transaction 0x" + Long.toHexString(log.zxid()) + " in "
                            + log.position().file() + " cannot be parsed (" + e
                            + "). If a newer version of the server wrote it, use that version.",
                    e);
        }
    }

    /** Records an entry in the log statistics and the zxid ranges of the history. */
    private void count(byte[] entry, long zxid) {
        if (Zxid.isStart(zxid)) {
            // The counter has overflowed into the next epoch.
            history = ZxidRanges.startingAt(zxid);
        } else {
            history.append(zxid, entry.length);
        }
        lastZxid = zxid;
        logTxns++;
        logBytes += entry.length + LogFormat.RECORD_OVERHEAD_BYTES;
    }

    /** Applies a transaction and verifies the digest. May run on the {@link LoadThread}. */
    private void apply(TxnEntry entry) {
        boolean beginsEpoch = Zxid.epoch(entry.zxid()) > Zxid.epoch(tree.lastZxid());
        tree.apply(entry.header(), entry.txn(), TreeListener.NONE);
        if (entry.digest() != null
                && entry.digest().version() == SnapshotFormat.DIGEST_VERSION
                && Long.compareUnsigned(entry.zxid(), digestsFrom) > 0
                && entry.digest().treeDigest() != tree.digest()) {
            // Log only the first mismatch, since later digests usually differ as a consequence.
            if (digestMismatches++ == 0) {
                foreignZxid = beginsEpoch ? entry.zxid() : Zxid.NONE;
                LOG.warn("the tree differs from the digest in the log zxid=0x{}", Long.toHexString(entry.zxid()));
            }
        }
    }

    /** Truncates a torn write, none of which was acknowledged. */
    private void truncateTornWrite(Path file, long position) throws IOException {
        LOG.warn("truncating an incomplete write at the end of a log file={} position={}", file, position);
        try (FileChannel channel = opener.open(file, StandardOpenOption.WRITE)) {
            BatchEnd.seal(channel, position);
        }
    }
}
