package dev.baton.server.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Creates log files, and preallocates them with zeros while the load is light. A sync into allocated blocks costs half
 * as much as one that grows the file, but the disk writes each block twice. Files are therefore not preallocated under
 * heavy load, when many writes share each sync.
 *
 * <p>A background thread fills the next file while the current one is written, so the log thread only has to rename it.
 * It adds one slice of zeros for each half as many bytes of records, and syncs each slice. The log's syncs therefore
 * never wait for more than a slice, and under a steady load each file is twice as large as the one before, up to the
 * limit. If no file is ready, the log thread creates a small one.
 *
 * <p>All methods except {@link #close} are confined to the log thread.
 */
final class LogFileAllocator implements AutoCloseable {
    private static final int FIRST_BYTES = 1 << 20;

    /** The load counts as light if the average sync covers at most this many bytes. */
    private static final int LIGHT_BYTES_PER_SYNC_MAX = 8 << 10;

    private static final int TRIM_BYTES = 2 << 20;

    /** The number of slices in a log file of the minimum size. */
    private static final int SLICES_PER_FILE = 2;

    /**
     * The size of each write that fills a file with zeros. It is kept small because Linux would cache a larger write as
     * one large folio, and then treat the whole folio as dirty whenever a log record changes part of it.
     */
    private static final int PAGE_BYTES = 4096;

    private final DataDir dir;
    private final FileOpener opener;
    private final long preallocBytes;
    private final long firstBytes;
    private final long sliceBytes;
    private final Worker worker;

    /** The next file. It belongs to the background thread while {@link #filling} is set. */
    private volatile @Nullable Spare spare;

    private volatile boolean filling;

    /** Whether the last sample of the load was light. */
    private boolean light = true;

    /** The bytes and syncs in the current load sample. */
    private long sampleBytes;

    private long sampleSyncs;

    /** A file that has not been given its final name yet, with a header and this many zeros. */
    private record Spare(FileChannel channel, long zeros) {}

    /**
     * A log file that is ready for new records. The channel is positioned after the header, and the file is zero-filled
     * up to {@code size}.
     */
    record Fresh(Path path, FileChannel channel, long size) {}

    LogFileAllocator(DataDir dir, long preallocBytes, Worker worker) {
        this.dir = dir;
        this.opener = dir.files();
        this.preallocBytes = preallocBytes;
        this.worker = worker;
        this.firstBytes = Math.min(preallocBytes, FIRST_BYTES);
        this.sliceBytes = firstBytes / SLICES_PER_FILE;
    }

    /** Returns a new file named after the zxid. Its directory entry is durable. */
    Fresh begin(long zxid) throws IOException {
        Spare ready = hasSpare() ? spare : null;
        Path tmp = ready == null ? dir.tmpLogFile() : dir.spareLogFile();
        if (ready == null) {
            ready = fill(tmp, null, light ? firstBytes : 0);
        } else {
            spare = null;
        }
        opener.rename(tmp, dir.logFile(zxid));
        opener.sync(dir.logs());
        new LogMarker(dir).set(zxid);
        ready.channel.position(LogFormat.HEADER_BYTES);
        return new Fresh(dir.logFile(zxid), ready.channel, LogFormat.HEADER_BYTES + ready.zeros);
    }

    /** Records the number of bytes covered by a sync, and starts the next slice of zeros if it is due. */
    void synced(long bytes) {
        sampleBytes += bytes;
        sampleSyncs++;
        if (sampleBytes >= sliceBytes / 2) {
            light = sampleBytes <= sampleSyncs * LIGHT_BYTES_PER_SYNC_MAX;
            sampleBytes = 0;
            sampleSyncs = 0;
            // Skip the slice if the disk is still busy with the last one.
            if (light && !filling && spareZeros() < preallocBytes) {
                filling = true;
                worker.execute(this::addSlice);
            }
        }
    }

    private void addSlice() {
        try {
            spare = fill(dir.spareLogFile(), spare, Math.min(preallocBytes, spareZeros() + sliceBytes));
        } catch (IOException e) {
            // The log thread can do without this file, and the next slice starts a new one. If the disk has failed, the
            // log's next write will fail too.
            spare = null;
        }
        filling = false;
    }

    private long spareZeros() {
        Spare next = spare;
        return next == null ? 0 : next.zeros;
    }

    /** Returns whether a preallocated file is ready for {@link #begin}. */
    boolean hasSpare() {
        return !filling && spare != null && spareZeros() >= firstBytes;
    }

    /**
     * Removes the unused zeros of a finished file and closes it, in the background. The {@link BatchEnd} after the last
     * record stays.
     */
    void finish(FileChannel channel, long end) {
        worker.execute(() -> {
            try (channel) {
                // With the discard mount option, the disk is busy until it has freed the blocks, so free few at a time.
                long keep = end + BatchEnd.BYTES;
                for (long size = channel.size(); size > keep; size -= TRIM_BYTES) {
                    channel.truncate(Math.max(keep, size - TRIM_BYTES));
                }
            } catch (IOException e) {
                // Trimming is optional: the records are already durable, and zeros after them do no harm.
                return;
            }
        });
    }

    /** Extends a file until it has this many zeros, and syncs it. Creates the file if {@code begun} is null. */
    private Spare fill(Path path, @Nullable Spare begun, long zeros) throws IOException {
        FileChannel channel = begun != null
                ? begun.channel
                : opener.open(
                        path,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE);
        try {
            if (begun == null) {
                opener.restrict(path);
                writeFully(channel, LogFormat.header());
            }
            long size = LogFormat.HEADER_BYTES + zeros;
            ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
            for (long at = channel.position(); at < size; at += page.limit()) {
                page.clear().limit((int) Math.min(PAGE_BYTES - at % PAGE_BYTES, size - at));
                writeFully(channel, page);
            }
            channel.force(true);
            return new Spare(channel, zeros);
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
