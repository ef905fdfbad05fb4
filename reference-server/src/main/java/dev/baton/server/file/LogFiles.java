package dev.baton.server.file;

import dev.baton.server.storage.LogCursor;
import dev.baton.server.storage.StorageException;
import dev.baton.server.zab.log.Zxid;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.zip.Adler32;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries after a zxid from the log files, holding only one record and a buffer in memory. The reader fails
 * if entries are missing or damaged, but skips a torn write that a crash left at the end of a file.
 *
 * <p>A running server may concurrently append to the log and trim the zeros from the end of a finished file.
 *
 * @protocol storage.md#2-transaction-log-file
 */
final class LogFiles implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 18;

    /** A position in a log file. */
    record Position(Path file, long offset) {}

    private final FileOpener opener;
    private final Iterator<DataDir.Numbered> files;
    private final long after;
    private final Adler32 adler = new Adler32();

    /** The zxid of the last returned entry, or the zxid at which the reader began. */
    private long zxid;

    private boolean containsStart;
    private @Nullable Position torn;

    /** The file of the last record read. The channel is null once the end of the file is reached. */
    private Path file = Path.of("");

    private @Nullable FileChannel channel;
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private long size;

    /** The start offset, end offset and zxid of the last valid record in the file. */
    private long recordBegin;

    private long recordEnd;
    private long recordZxid;
    private boolean writtenByMember;

    /** The zxid that precedes the first one in the file, or 0 if the header does not record it. */
    private long previousZxid;

    /** Creates a reader for the entries after a zxid in these files. */
    LogFiles(FileOpener opener, List<DataDir.Numbered> files, long after) {
        this.opener = opener;
        this.files = files.iterator();
        this.after = after;
        this.zxid = after;
    }

    /**
     * Sets whether Baton wrote these files as an ensemble member, which affects how a damaged tail is judged; see
     * {@link LogTail#inspect}.
     */
    void setWrittenByMember(boolean member) {
        writtenByMember = member;
    }

    /** Creates a reader for all entries after a zxid. */
    static LogFiles after(DataDir dir, long zxid) throws IOException {
        return new LogFiles(dir.files(), dir.logFilesFrom(zxid + 1), zxid);
    }

    /** Returns the zxid of the first record in these files, or {@link Zxid#NONE} if they have no records. */
    static long firstZxid(FileOpener opener, List<DataDir.Numbered> files) throws IOException {
        try (LogFiles log = new LogFiles(opener, files, Zxid.NONE)) {
            return log.nextRecord() == null ? Zxid.NONE : log.recordZxid;
        }
    }

    /** Returns whether the records in these files exceed a size, and reads no more of them than that. */
    static boolean exceed(FileOpener opener, List<DataDir.Numbered> files, long bytes) throws IOException {
        long left = bytes;
        try (LogFiles log = new LogFiles(opener, files, Zxid.NONE)) {
            while (left >= 0 && log.nextRecord() != null) {
                left -= log.recordEnd - log.recordBegin;
            }
        }
        return left < 0;
    }

    /**
     * Returns the next entry, or null at the end of the log.
     *
     * @throws StorageException if the log is damaged, or the entry does not follow the previous one
     */
    byte @Nullable [] next() throws IOException {
        byte[] entry = nextRecord();
        // The first file usually begins before the requested zxid. Skip only that prefix: an old zxid later in the log
        // is an error, which the check below reports.
        while (entry != null && zxid == after && Long.compareUnsigned(recordZxid, after) <= 0) {
            containsStart |= recordZxid == after;
            entry = nextRecord();
        }
        if (entry == null) {
            return null;
        }
        // A torn write is harmless only if the next file continues without a gap, as after a crash and restart. With a
        // gap, the unreadable bytes held transactions that may have been acknowledged.
        if (!follows(recordZxid, zxid)) {
            throw torn == null
                    ? missing(zxid, recordZxid, file)
                    : damaged(torn, "the log continues in " + file + " at " + Zxid.format(recordZxid));
        }
        // The check above cannot detect that the end of the old epoch is missing, because a new epoch may follow any
        // zxid. So also check the file header, which records the zxid that precedes the file. Skip the check if that
        // zxid is the start of an epoch, which can be a snapshot's zxid but never appears in a log.
        if (recordBegin == LogFormat.HEADER_BYTES && previousZxid > zxid && !Zxid.isStart(previousZxid)) {
            throw new StorageException("Transactions are missing: " + file + " continues after "
                    + Zxid.format(previousZxid) + ", but the files before it end at " + Zxid.format(zxid)
                    + ". A log file was removed or truncated. Restore the missing files, or use the files of"
                    + " another member.");
        }
        torn = null;
        zxid = recordZxid;
        return entry;
    }

    /**
     * Returns whether two zxids can be consecutive in a log. The counter can also overflow into the next epoch, which
     * Apache ZooKeeper and earlier versions of this server allow.
     */
    static boolean follows(long next, long last) {
        return next == last + 1 || Zxid.follows(next, last);
    }

    /** Returns the zxid of the last returned entry, or the zxid at which the reader began. */
    long zxid() {
        return zxid;
    }

    /** Returns where the record of the last returned entry begins. */
    Position position() {
        return new Position(file, recordBegin);
    }

    /** Returns where a torn write begins, or null if none follows the last returned entry. */
    @Nullable
    Position torn() {
        return torn;
    }

    /** Returns the entry in the next valid record, regardless of its zxid. */
    private byte @Nullable [] nextRecord() throws IOException {
        while (channel != null || files.hasNext()) {
            FileChannel in = channel;
            if (in == null) {
                openFile(files.next().path());
                continue;
            }
            byte[] entry = readRecord(in);
            if (entry != null) {
                return entry;
            }
            LogTail.State tail = LogTail.inspect(in, recordEnd, recordZxid, writtenByMember);
            // A running server may have appended records since the read failed, which only looks like damage.
            endFile(tail == LogTail.State.DAMAGED && hasGrown(in) ? LogTail.State.CLEAN : tail);
        }
        return null;
    }

    private void openFile(Path next) throws IOException {
        FileChannel in = opener.read(next);
        channel = in;
        file = next;
        size = in.size();
        recordEnd = 0;
        recordZxid = Zxid.NONE;
        buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, size)).limit(0);
        if (size < LogFormat.HEADER_BYTES) {
            // A crash can leave a new file without a complete header.
            endFile(LogTail.inspect(in, recordEnd, recordZxid, writtenByMember));
            return;
        }
        fill(in, LogFormat.HEADER_BYTES);
        int magic = buffer.getInt();
        int version = buffer.getInt();
        previousZxid = buffer.getLong();
        recordEnd = LogFormat.HEADER_BYTES;
        if (magic == 0 && version == 0) {
            // The header's sector never reached the disk. The rest of the file shows whether this is a torn write or
            // damage.
            endFile(LogTail.inspect(in, recordEnd, recordZxid, writtenByMember));
        } else if (magic == LogFormat.MAGIC && version > LogFormat.VERSION) {
            // The header has no checksum, so this can also be damage.
            throw new StorageException(
                    StorageException.newerFormat("Transaction log " + file, version, LogFormat.VERSION)
                                    .getMessage()
                            + " If no newer version has used this directory, the file is damaged: restore it.");
        } else if (magic != LogFormat.MAGIC || version != LogFormat.VERSION) {
            throw damaged(new Position(file, 0), "the file does not begin with a log header");
        }
    }

    /** Closes the file, and fails if the bytes after its last valid record are damaged. */
    private void endFile(LogTail.State tail) throws IOException {
        Position end = new Position(file, recordEnd);
        if (tail == LogTail.State.DAMAGED) {
            throw damaged(end, "the record there does not match its checksum");
        }
        if (tail == LogTail.State.TORN) {
            torn = end;
        }
        close();
    }

    /** Returns whether a valid record now follows, which means that a running server has appended to the file. */
    private boolean hasGrown(FileChannel in) throws IOException {
        size = in.size();
        in.position(recordEnd);
        buffer.limit(0);
        return readRecord(in) != null;
    }

    /** Returns the entry in the next record of the file, or null if no valid record follows. */
    private byte @Nullable [] readRecord(FileChannel in) throws IOException {
        long entryBytesMax = size - recordEnd - LogFormat.RECORD_OVERHEAD_BYTES;
        if (entryBytesMax < 0) {
            return null;
        }
        try {
            fill(in, LogFormat.RECORD_HEADER_BYTES);
            long checksum = buffer.getLong();
            int length = buffer.getInt();
            // Check the length before allocating: in a torn or damaged record it can be anything.
            if (length < LogFormat.ENTRY_BYTES_MIN || length > entryBytesMax) {
                return null;
            }
            byte[] entry = new byte[length];
            int buffered = Math.min(buffer.remaining(), length);
            buffer.get(entry, 0, buffered);
            read(in, ByteBuffer.wrap(entry).position(buffered), length);
            fill(in, 1);
            adler.reset();
            adler.update(entry);
            if (buffer.get() != LogFormat.END_OF_RECORD || adler.getValue() != checksum) {
                return null;
            }
            recordBegin = recordEnd;
            recordEnd += length + LogFormat.RECORD_OVERHEAD_BYTES;
            recordZxid = LogFormat.zxidOf(entry);
            return entry;
        } catch (EOFException e) {
            // A running server has trimmed the zeros after the last record since the size was read.
            return null;
        }
    }

    private void fill(FileChannel in, int bytes) throws IOException {
        if (buffer.remaining() < bytes) {
            read(in, buffer.compact(), bytes);
            buffer.flip();
        }
    }

    private void read(FileChannel in, ByteBuffer target, int upTo) throws IOException {
        while (target.position() < upTo) {
            if (in.read(target) < 0) {
                throw new EOFException(file + " was truncated while it was being read");
            }
        }
    }

    static StorageException missing(long last, long next, Path file) {
        return new StorageException(
                "Transactions are missing: after " + Zxid.format(last) + " comes " + Zxid.format(next) + " in " + file
                        + ". A log file was removed, or a snapshot newer than the last intact one is damaged."
                        + " Restore the missing files, or use the files of another member.");
    }

    private StorageException damaged(Position position, String why) {
        return new StorageException("Transaction log " + position.file() + " is damaged at byte " + position.offset()
                + ", after transaction " + Zxid.format(zxid) + ": " + why
                + ". Later transactions may have been acknowledged, so the server does not discard them."
                + " Restore the file from a backup, or resynchronize the server from another member of the"
                + " ensemble.");
    }

    @Override
    public void close() throws IOException {
        FileChannel in = channel;
        channel = null;
        if (in != null) {
            in.close();
        }
    }

    /**
     * Opens the log for a learner, as {@link dev.baton.server.storage.Storage#read} describes. A new epoch can follow
     * any zxid, so the zxids alone cannot show that a purge has left a gap. The cursor therefore looks for a log entry
     * or snapshot at exactly {@code after}.
     */
    static LogCursor cursor(DataDir dir, long after, long upTo) throws IOException {
        boolean snapshot = dir.snapshotFiles().stream().anyMatch(file -> file.zxid() == after);
        LogFiles log = new LogFiles(dir.files(), dir.logFilesFrom(after), after);
        return new LogCursor() {
            @Override
            public byte @Nullable [] next() {
                long last = log.zxid;
                try {
                    byte[] entry = last < upTo ? log.next() : null;
                    if (entry == null && last < upTo) {
                        throw new StorageException("The log in " + dir.logs() + " ends at " + Zxid.format(last)
                                + " instead of " + Zxid.format(upTo) + ".");
                    }
                    // The first entry jumps to a new epoch. Unless a snapshot or log entry exists at the requested
                    // zxid, the end of the old epoch may have been purged, and the learner would silently miss it.
                    if (last == after && log.zxid > after + 1 && !snapshot && !log.containsStart) {
                        throw missing(after, log.zxid, log.file);
                    }
                    return entry;
                } catch (IOException e) {
                    throw new StorageException("The log in " + dir.logs() + " cannot be read: " + e, e);
                }
            }

            @Override
            public long zxid() {
                return log.zxid;
            }

            @Override
            public void close() {
                try {
                    log.close();
                } catch (IOException e) {
                    throw new StorageException("A log file in " + dir.logs() + " cannot be closed: " + e, e);
                }
            }
        };
    }
}
