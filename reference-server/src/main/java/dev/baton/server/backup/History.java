package dev.baton.server.backup;

import dev.baton.server.file.StoredHistory;
import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.StoredZnode;
import dev.baton.server.txn.TxnEntry;
import dev.baton.wire.io.WireReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The history of an ensemble, read from a member's data directory or from a backup. A server may be running on the
 * directory. The caller must close the history, which deletes any files extracted from a backup.
 *
 * <p>Methods throw {@link StorageException} if the files are damaged or do not go back far enough.
 */
public final class History implements AutoCloseable {
    private final Path source;
    private final StoredHistory stored;
    private final @Nullable Extract extract;
    private final FileProgress files;
    private final Range range;

    /**
     * The range of transactions in a history. Times come from the leaders' clocks.
     *
     * @param snapshotZxid the zxid of the earliest available state
     * @param firstTime the earliest time whose state is known, or null if the log is empty
     * @param lastTime the time of the last transaction in the log, or null if the log is empty
     */
    public record Range(
            long snapshotZxid,
            long lastZxid,
            @Nullable Instant firstTime,
            @Nullable Instant lastTime) {}

    private History(Path source, StoredHistory stored, @Nullable Extract extract, FileProgress files)
            throws IOException {
        this.source = source;
        this.stored = stored;
        this.extract = extract;
        this.files = files;
        this.range = findRange(stored, source, files);
    }

    /**
     * Opens a history.
     *
     * @param source a backup file, or a data directory with a {@code version-2} subdirectory
     * @param logDir the transaction log directory, or null if the logs are in {@code source}
     */
    public static History open(Path source, @Nullable Path logDir) throws IOException {
        return open(source, logDir, ProgressListener.NONE);
    }

    /** Opens a history, and reports progress while opening it and during {@link #zxidAt} and {@link #at}. */
    public static History open(Path source, @Nullable Path logDir, ProgressListener progress) throws IOException {
        FileProgress files = new FileProgress(progress);
        if (Files.isDirectory(source)) {
            if (!Files.isDirectory(source.resolve("version-2"))) {
                throw new StorageException(source + " is not a data directory: it has no version-2 subdirectory.");
            }
            return new History(source, files.history(source, logDir), null, files);
        }
        Extract extract = Extract.of(source, files);
        try {
            return new History(source, files.history(extract.dir(), extract.dir()), extract, files);
        } catch (IOException | RuntimeException e) {
            extract.close();
            throw e;
        }
    }

    /** Returns the range of the history, which starts at the oldest snapshot that is followed by a log without gaps. */
    private static Range findRange(StoredHistory stored, Path source, FileProgress files) throws IOException {
        StorageException failure = new StorageException("There is no complete snapshot in " + source + ".");
        for (StoredHistory.Snapshot snapshot : stored.snapshots()) {
            try {
                RangeReader reader = new RangeReader(snapshot.zxid());
                files.begin("Reading the log", stored.logFilesAfter(snapshot.zxid()));
                stored.forEachEntry(snapshot.zxid(), reader::add);
                return reader.range();
            } catch (StorageException e) {
                failure = e;
            }
        }
        throw failure;
    }

    /** Computes the range of a history from its log entries. The first entries can be older than the snapshot. */
    private static final class RangeReader {
        private final long snapshotZxid;
        private long lastZxid;
        private long firstMillis = -1;
        private long latestMillis = -1;
        private long lastMillis = -1;

        RangeReader(long snapshotZxid) {
            this.snapshotZxid = snapshotZxid;
            this.lastZxid = snapshotZxid;
        }

        boolean add(byte[] entry) {
            lastMillis = StoredHistory.timeOf(entry);
            latestMillis = Math.max(latestMillis, lastMillis);
            long zxid = StoredHistory.zxidOf(entry);
            if (zxid >= snapshotZxid && firstMillis < 0) {
                firstMillis = latestMillis;
            }
            lastZxid = Math.max(lastZxid, zxid);
            return true;
        }

        Range range() {
            return new Range(snapshotZxid, lastZxid, instant(firstMillis), instant(lastMillis));
        }

        private static @Nullable Instant instant(long millis) {
            return millis < 0 ? null : Instant.ofEpochMilli(millis);
        }
    }

    public Range range() {
        return range;
    }

    /**
     * Returns the last transaction at or before the given time.
     *
     * @throws StorageException if the time is outside the history, or occurs twice in it because a clock was wrong
     */
    public long zxidAt(Instant time) throws IOException {
        Instant knownUntil = extract == null ? Instant.MAX : extract.manifest().time();
        if (time.isAfter(knownUntil)) {
            throw new StorageException("The backup " + source + " was taken at " + knownUntil + " and does not cover "
                    + time + ". Use a later backup.");
        }
        Moment moment = new Moment(time.toEpochMilli());
        files.begin("Finding the time", stored.logFilesAfter(range.snapshotZxid()));
        stored.forEachEntry(range.snapshotZxid(), entry -> {
            moment.add(StoredHistory.zxidOf(entry), StoredHistory.timeOf(entry));
            return true;
        });
        if (range.firstTime() == null) {
            throw new StorageException(
                    source + " has no transaction log, so the time of its snapshot is unknown. Choose"
                            + " the state by its zxid, 0x" + Long.toHexString(range.snapshotZxid()) + ".");
        }
        if (moment.again() != 0) {
            throw new StorageException("A leader's clock was wrong, so two states match " + time + " in " + source
                    + ". Choose one by its zxid: 0x" + Long.toHexString(Math.max(moment.zxid(), range.snapshotZxid()))
                    + " or, later, 0x" + Long.toHexString(moment.again()) + ".");
        }
        if (time.isBefore(range.firstTime())) {
            throw new StorageException(
                    "The state at " + time + " is not in " + source + ". The earliest available time is "
                            + range.firstTime() + ". Check the time zone, or use an older backup.");
        }
        return moment.zxid();
    }

    /** Returns a znode as of the earliest state in this history, or null if it did not exist. Needs little memory. */
    @Nullable
    StoredZnode first(String path) throws IOException {
        for (StoredHistory.Snapshot snapshot : stored.snapshots()) {
            if (snapshot.zxid() == range.snapshotZxid()) {
                return StoredHistory.find(snapshot, path);
            }
        }
        throw new StorageException(
                "The first snapshot in " + source + " was purged while it was being read. Try again.");
    }

    /** Returns the data tree as of the given transaction. */
    public PastTree at(long zxid) throws IOException {
        if (extract != null && (zxid < range.snapshotZxid() || zxid > range.lastZxid())) {
            throw new StorageException("The backup " + source + " contains the states from 0x"
                    + Long.toHexString(range.snapshotZxid()) + " to 0x" + Long.toHexString(range.lastZxid())
                    + ", not 0x" + Long.toHexString(zxid) + ". Use another backup.");
        }
        Optional<StoredHistory.Snapshot> base = stored.snapshots().stream()
                .filter(snapshot -> snapshot.zxid() <= zxid)
                .reduce((older, newer) -> newer);
        if (base.isPresent()) {
            files.begin("Loading", stored, base.get());
        }
        return new PastTree(stored.stateAt(zxid));
    }

    /** Passes the changes in an inclusive range of zxids to the consumer, in order. */
    public void forEachChange(long from, long upTo, Consumer<Change> consumer) throws IOException {
        forEachChangeWithPrevious(from, upTo, (change, previousZxid) -> consumer.accept(change));
    }

    /**
     * Passes each change to the consumer, together with the zxid that precedes its transaction. The tree at that zxid
     * can be rebuilt from this history unless the zxid is below {@link Range#snapshotZxid()}.
     */
    public void forEachChangeWithPrevious(long from, long upTo, ObjLongConsumer<Change> consumer) throws IOException {
        WireReader reader = new WireReader(new byte[0]);
        long[] last = {range.snapshotZxid()};
        stored.forEachEntry(range.snapshotZxid(), entry -> {
            long zxid = StoredHistory.zxidOf(entry);
            if (zxid > upTo) {
                return false;
            }
            // The log can begin before the snapshot, so don't assume that the snapshot's zxid precedes this entry.
            long previous = Math.min(last[0], zxid - 1);
            if (zxid >= from) {
                reader.reset(entry, 0, entry.length);
                Change.read(TxnEntry.decode(reader), change -> consumer.accept(change, previous));
            }
            last[0] = Math.max(last[0], zxid);
            return true;
        });
    }

    @Override
    public void close() throws IOException {
        if (extract != null) {
            extract.close();
        }
    }
}
