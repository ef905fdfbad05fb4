package dev.baton.server.file;

import dev.baton.server.zab.log.Zxid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.zip.Adler32;
import org.jspecify.annotations.Nullable;

/**
 * Writes entries as records to the current log file. Records are buffered and written in large chunks. Nothing is
 * durable before {@link #sync()}. Confined to the log thread.
 *
 * <p>When a file's preallocated space is used up, the writer rolls to the next one. If the allocator has none ready,
 * the file grows instead, up to {@link #GROWN_BYTES_MAX}.
 *
 * <p>A {@link BatchEnd} follows the last record.
 */
final class LogWriter {
    /** The initial buffer size. The buffer grows with the batches, up to a maximum. */
    private static final int BUFFER_BYTES_MIN = 1 << 14;

    private static final int BUFFER_BYTES_MAX = 1 << 20;

    /**
     * The size beyond which a file does not grow. A reader finds a zxid by scanning its file from the start, and a new
     * leader cannot serve until it has found the entries that a lagging follower lacks.
     */
    private static final long GROWN_BYTES_MAX = 64 << 20;

    private final LogFileAllocator allocator;
    private final boolean forceSync;
    private ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES_MIN);
    private final Adler32 adler = new Adler32();
    private @Nullable FileChannel channel;
    private @Nullable Path path;
    private long position;
    private long size;
    private long unsyncedBytes;
    private long lastZxid;

    /** The file offset up to which the data has been synced. */
    private long durableUpTo;

    private final BlankSectors blankSectors = new BlankSectors();

    LogWriter(LogFileAllocator allocator, boolean forceSync) {
        this.allocator = allocator;
        this.forceSync = forceSync;
    }

    /** Sets the last zxid of the history after it has been recovered, truncated or replaced. */
    void continueAfter(long zxid) {
        lastZxid = zxid;
    }

    /** Returns the file that is being written, or null. */
    @Nullable
    Path openFile() {
        return channel == null ? null : path;
    }

    void append(long zxid, byte[] entry) throws IOException {
        int bytes = entry.length + LogFormat.RECORD_OVERHEAD_BYTES;
        if (position + bytes + BatchEnd.BYTES > size && (allocator.hasSpare() || position >= GROWN_BYTES_MAX)) {
            roll();
        }
        if (channel == null) {
            LogFileAllocator.Fresh fresh = allocator.begin(zxid);
            path = fresh.path();
            channel = fresh.channel();
            position = LogFormat.HEADER_BYTES;
            size = fresh.size();
            if (zxid != lastZxid + 1 && lastZxid != Zxid.NONE) {
                recordPreviousZxid();
            }
            beginBatch();
        }
        lastZxid = zxid;
        put(entry, bytes);
        position += bytes;
        unsyncedBytes += bytes;
    }

    /** Records the preceding zxid in a new file's header. The file's first sync makes it durable. */
    private void recordPreviousZxid() throws IOException {
        ByteBuffer previous = ByteBuffer.allocate(Long.BYTES).putLong(0, lastZxid);
        LogFileAllocator.writeFully(current().position(LogFormat.PREVIOUS_ZXID_OFFSET), previous);
    }

    private void beginBatch() {
        durableUpTo = position;
        blankSectors.begin(position);
    }

    private void put(byte[] entry, int bytes) throws IOException {
        if (buffer.remaining() < bytes) {
            write();
            if (buffer.capacity() < BUFFER_BYTES_MAX) {
                buffer = ByteBuffer.allocateDirect(2 * buffer.capacity());
            }
        }
        adler.reset();
        adler.update(entry);
        if (buffer.remaining() < bytes) {
            ByteBuffer large = ByteBuffer.allocate(bytes);
            putRecord(large, entry);
            blankSectors.add(large.flip());
            LogFileAllocator.writeFully(current(), large);
        } else {
            putRecord(buffer, entry);
        }
    }

    private void putRecord(ByteBuffer target, byte[] entry) {
        target.putLong(adler.getValue()).putInt(entry.length).put(entry).put(LogFormat.END_OF_RECORD);
    }

    private FileChannel current() {
        FileChannel open = channel;
        if (open == null) {
            throw new IllegalStateException("no log file is open");
        }
        return open;
    }

    private void write() throws IOException {
        if (buffer.position() > 0) {
            blankSectors.add(buffer.flip());
            LogFileAllocator.writeFully(current(), buffer);
            buffer.clear();
        }
    }

    /** Writes the rest of the batch, followed by a {@link BatchEnd} mark, which the next record overwrites. */
    private void endBatch() throws IOException {
        if (buffer.remaining() < BatchEnd.BYTES) {
            write();
        }
        blankSectors.add(buffer.duplicate().flip());
        new BatchEnd(position - durableUpTo, blankSectors.count()).putInto(buffer);
        LogFileAllocator.writeFully(current(), buffer.flip());
        buffer.clear();
        current().position(position);
    }

    /** Makes all appended entries durable. Returns false if they already were. */
    boolean sync() throws IOException {
        if (unsyncedBytes == 0) {
            return false;
        }
        endBatch();
        if (forceSync) {
            current().force(false);
            beginBatch();
        }
        allocator.synced(unsyncedBytes);
        unsyncedBytes = 0;
        return true;
    }

    /** Finishes the current file. The next entry starts a new one. */
    void roll() throws IOException {
        if (channel != null) {
            sync();
            allocator.finish(current(), position);
            channel = null;
        }
    }

    /** Closes the file without writing the buffer. */
    void abandon() {
        if (channel != null) {
            try {
                channel.close();
            } catch (IOException e) {
                // the file is being abandoned anyway
                return;
            } finally {
                channel = null;
            }
        }
    }
}
