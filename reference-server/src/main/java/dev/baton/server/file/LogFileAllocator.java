package dev.baton.server.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates log files, and fills them with zeros while the load is light. A sync into allocated blocks costs half as much
 * as a sync that lets the file grow. But the disk writes each block twice. So a file gets no zeros under heavy load,
 * when many writes share each sync.
 *
 * <p>A separate thread creates the next file while the previous one fills, so the log thread only renames it. The file
 * gets as many zeros as the light load has written so far. If no file is ready, the log thread creates a small one.
 *
 * <p>Only the log thread calls the methods, except {@link #close}.
 */
final class LogFileAllocator implements AutoCloseable {
    private static final int FIRST_BYTES = 1 << 20;

    /** The load is light if a sync covers at most this number of bytes on average. */
    private static final int LIGHT_BYTES_PER_SYNC_MAX = 8 << 10;

    /** The allocator judges the load this many times while the smallest file fills. */
    private static final int SAMPLES_PER_FILE = 4;

    /**
     * The size of one write of zeros. Linux keeps a larger write in one unit of its cache, a folio. It would then count
     * the whole folio as written for each sync that changes a part of it.
     */
    private static final int PAGE_BYTES = 4096;

    /** The time after a failure until the allocator creates a file in advance again. */
    static final long RETRY_NANOS = 10_000_000_000L;

    private final DataDir dir;
    private final FileOpener opener;
    private final long preallocBytes;
    private final long firstBytes;
    private final Worker worker;
    private final LongSupplier clock;
    private volatile @Nullable Spare spare;
    private boolean requested;

    /**
     * Whether the last attempt to create a file failed. A full disk can get free space again, so the allocator tries
     * again later.
     */
    private volatile boolean failed;

    private volatile long failedNanos;

    /** The bytes that the log has got under light load, since the last heavy load or snapshot. 0 under heavy load. */
    private long lightBytes;

    /** The bytes and the syncs since the allocator has judged the load. */
    private long sampleBytes;

    private long sampleSyncs;

    /** A file that waits for its final name. */
    private record Spare(FileChannel channel, long size) {}

    /** A file for new records. The channel is positioned after the header. The file has zeros up to {@code size}. */
    record Fresh(FileChannel channel, long size) {}

    LogFileAllocator(DataDir dir, long preallocBytes, Worker worker, LongSupplier clock) {
        this.clock = clock;
        this.dir = dir;
        this.opener = dir.files();
        this.preallocBytes = preallocBytes;
        this.worker = worker;
        this.firstBytes = Math.min(preallocBytes, FIRST_BYTES);
        this.lightBytes = firstBytes;
    }

    /** Returns a file whose name contains the zxid. The name is durable. */
    Fresh begin(long zxid) throws IOException {
        Spare ready = spare;
        spare = null;
        Path tmp = ready == null ? dir.tmpLogFile() : dir.spareLogFile();
        if (ready == null) {
            ready = prepare(tmp, lightBytes == 0 ? 0 : firstBytes);
        } else {
            requested = false;
        }
        opener.rename(tmp, dir.logFile(zxid));
        opener.sync(dir.logs());
        ready.channel.position(LogFormat.HEADER_BYTES);
        return new Fresh(ready.channel, ready.size);
    }

    /** Records that a sync has covered a number of bytes. */
    void synced(long bytes) {
        sampleBytes += bytes;
        sampleSyncs++;
        if (sampleBytes >= firstBytes / SAMPLES_PER_FILE) {
            lightBytes = sampleBytes <= sampleSyncs * LIGHT_BYTES_PER_SYNC_MAX ? lightBytes + sampleBytes : 0;
            sampleBytes = 0;
            sampleSyncs = 0;
        }
    }

    /** Starts to create the next file in the background, unless that is in progress or the load is heavy. */
    void prepareNext() {
        boolean again = failed && clock.getAsLong() - failedNanos >= RETRY_NANOS;
        if (requested && !again || preallocBytes == 0 || lightBytes == 0) {
            return;
        }
        requested = true;
        failed = false;
        long bytes = Math.min(preallocBytes, Math.max(firstBytes, lightBytes));
        worker.execute(() -> {
            try {
                spare = prepare(dir.spareLogFile(), bytes);
            } catch (IOException e) {
                // The log thread continues without this file. If the disk has failed, the next write of the log thread
                // fails too.
                failedNanos = clock.getAsLong();
                failed = true;
            }
        });
    }

    /** Returns whether {@link #begin} would find a file that is ready. */
    boolean hasSpare() {
        return spare != null;
    }

    /** Begins with small files again. Otherwise each snapshot would end a large file whose zeros are not used. */
    void rolled() {
        lightBytes = Math.min(lightBytes, firstBytes);
    }

    /**
     * Removes the unused zeros of a finished file and closes it, in the background. The {@link BatchEnd} after the last
     * record stays.
     */
    void finish(FileChannel channel, long end) {
        worker.execute(() -> {
            try (channel) {
                channel.truncate(end + BatchEnd.BYTES);
            } catch (IOException e) {
                // The records are durable, and zeros after them do no harm.
                return;
            }
        });
    }

    private Spare prepare(Path path, long zeros) throws IOException {
        FileChannel channel = opener.open(
                path, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        try {
            opener.restrict(path);
            writeFully(channel, LogFormat.header());
            long size = LogFormat.HEADER_BYTES + zeros;
            ByteBuffer page = ByteBuffer.allocateDirect(PAGE_BYTES);
            for (long at = LogFormat.HEADER_BYTES; at < size; at += page.limit()) {
                page.clear().limit((int) Math.min(PAGE_BYTES - at % PAGE_BYTES, size - at));
                writeFully(channel, page);
            }
            channel.force(true);
            return new Spare(channel, size);
        } catch (IOException | RuntimeException e) {
            // On a full disk the zeros would take the space that the records need.
            channel.close();
            opener.delete(path);
            throw e;
        }
    }

    static void writeFully(FileChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    /** Closes and deletes the prepared file after the thread has ended. */
    @Override
    public void close() throws IOException {
        Spare unused = spare;
        spare = null;
        if (unused != null) {
            unused.channel.close();
            opener.delete(dir.spareLogFile());
        }
    }
}
