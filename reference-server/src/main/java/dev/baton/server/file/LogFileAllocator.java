package dev.baton.server.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates log files that are filled with zeros. A sync into allocated blocks costs half as much as a sync that lets the
 * file grow.
 *
 * <p>The log thread creates a small first file itself. Each further file is four times larger, up to the configured
 * size. A separate thread creates it while the previous file fills, so the log thread only renames it.
 *
 * <p>A snapshot can end a file before it is full. Then the next files get the size that was used, because further zeros
 * would be written without need.
 */
final class LogFileAllocator implements AutoCloseable {
    private static final int FIRST_BYTES = 1 << 20;
    private static final int GROWTH = 4;
    private static final int ZERO_BYTES = 1 << 18;

    /** The time after a failure until the allocator creates a file in advance again. */
    static final long RETRY_NANOS = 10_000_000_000L;

    private final DataDir dir;
    private final FileOpener opener;
    private final long preallocBytes;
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
    private long nextBytes;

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
        this.nextBytes = Math.min(preallocBytes, FIRST_BYTES);
    }

    /** Returns a file whose name contains the zxid. The name is durable. The log thread calls this method. */
    Fresh begin(long zxid) throws IOException {
        Spare ready = spare;
        spare = null;
        Path tmp = ready == null ? dir.tmpLogFile() : dir.spareLogFile();
        if (ready == null) {
            ready = prepare(tmp, Math.min(nextBytes, FIRST_BYTES));
        } else {
            requested = false;
        }
        opener.rename(tmp, dir.logFile(zxid));
        opener.sync(dir.logs());
        ready.channel.position(LogFormat.HEADER_BYTES);
        return new Fresh(ready.channel, ready.size);
    }

    /**
     * Starts to create the next file in the background, unless that is in progress. The log thread calls this method.
     */
    void prepareNext() {
        boolean again = failed && clock.getAsLong() - failedNanos >= RETRY_NANOS;
        if (requested && !again || preallocBytes == 0) {
            return;
        }
        requested = true;
        failed = false;
        nextBytes = Math.min(preallocBytes, nextBytes * GROWTH);
        long bytes = nextBytes;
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

    /** Adapts the size of the next files after a file ended before it was full. The log thread calls this method. */
    void endedEarly(long end) {
        nextBytes = Math.min(nextBytes, Math.max(FIRST_BYTES, end + end / 4) / GROWTH);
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
            ByteBuffer zero = ByteBuffer.allocateDirect((int) Math.min(ZERO_BYTES, zeros));
            for (long left = zeros; left > 0; left -= zero.limit()) {
                zero.clear().limit((int) Math.min(zero.capacity(), left));
                writeFully(channel, zero);
            }
            channel.force(true);
            return new Spare(channel, LogFormat.HEADER_BYTES + zeros);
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
