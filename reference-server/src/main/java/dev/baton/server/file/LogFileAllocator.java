package dev.baton.server.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates log files, and preallocates them with zeros while the load is light. A sync into allocated blocks costs half
 * as much as one that grows the file, but the disk writes each block twice. Files are therefore not preallocated under
 * heavy load, when many writes share each sync.
 *
 * <p>A background thread creates the next file while the current one fills, so the log thread only has to rename it.
 * The preallocated size is the number of bytes written under light load so far. If no file is ready, the log thread
 * creates a small one.
 *
 * <p>All methods except {@link #close} are confined to the log thread.
 */
final class LogFileAllocator implements AutoCloseable {
    private static final int FIRST_BYTES = 1 << 20;

    /** The load counts as light if the average sync covers at most this many bytes. */
    private static final int LIGHT_BYTES_PER_SYNC_MAX = 8 << 10;

    /** How many times the write load is sampled in the time that it takes to fill a log file of the minimum size. */
    private static final int SAMPLES_PER_FILE = 4;

    /**
     * The size of each write that fills a file with zeros. It is kept small because Linux would cache a larger write as
     * one large folio, and then treat the whole folio as dirty whenever a log record changes part of it.
     */
    private static final int PAGE_BYTES = 4096;

    /** The delay before preallocation is retried after a failure. */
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
     * Whether the last attempt to create a file failed. It is retried later, since space may be freed on a full disk.
     */
    private volatile boolean failed;

    private volatile long failedNanos;

    /**
     * The number of bytes logged under light load. It determines how much to preallocate, is reset to 0 by heavy load,
     * and is reduced after each snapshot.
     */
    private long lightBytes;

    /** The bytes and syncs in the current load sample. */
    private long sampleBytes;

    private long sampleSyncs;

    /** A preallocated file that has not been given its final name yet. */
    private record Spare(FileChannel channel, long size) {}

    /**
     * A log file that is ready for new records. The channel is positioned after the header, and the file is zero-filled
     * up to {@code size}.
     */
    record Fresh(Path path, FileChannel channel, long size) {}

    LogFileAllocator(DataDir dir, long preallocBytes, Worker worker, LongSupplier clock) {
        this.clock = clock;
        this.dir = dir;
        this.opener = dir.files();
        this.preallocBytes = preallocBytes;
        this.worker = worker;
        this.firstBytes = Math.min(preallocBytes, FIRST_BYTES);
        this.lightBytes = firstBytes;
    }

    /** Returns a new file named after the zxid. Its directory entry is durable. */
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
        new LogMarker(dir).set(zxid);
        ready.channel.position(LogFormat.HEADER_BYTES);
        return new Fresh(dir.logFile(zxid), ready.channel, ready.size);
    }

    /** Records the number of bytes covered by a sync. */
    void synced(long bytes) {
        sampleBytes += bytes;
        sampleSyncs++;
        if (sampleBytes >= firstBytes / SAMPLES_PER_FILE) {
            lightBytes = sampleBytes <= sampleSyncs * LIGHT_BYTES_PER_SYNC_MAX ? lightBytes + sampleBytes : 0;
            sampleBytes = 0;
            sampleSyncs = 0;
        }
    }

    /** Starts creating the next file in the background, unless that is already in progress or the load is heavy. */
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
                // The log thread can do without this file. If the disk has failed, its next write will fail too.
                failedNanos = clock.getAsLong();
                failed = true;
            }
        });
    }

    /** Returns whether a preallocated file is ready for {@link #begin}. */
    boolean hasSpare() {
        return spare != null;
    }

    /**
     * Resets the preallocation size after a snapshot has rolled the log. Otherwise each snapshot would close a large
     * file with most of its preallocated space unused.
     */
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
                // Trimming is optional: the records are already durable, and zeros after them do no harm.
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
            // Give up the partly preallocated file. On a full disk, its zeros would take the space that the records
            // need.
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

    /** Closes and deletes the preallocated file, after the background thread has stopped. */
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
