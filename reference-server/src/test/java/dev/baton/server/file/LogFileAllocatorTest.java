package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the sizes of the files that the allocator creates in advance. */
class LogFileAllocatorTest {
    private static final long MIB = 1 << 20;
    private static final long PREALLOC_BYTES = 20 * MIB;
    private static final long LIGHT = 1 << 10;

    @TempDir
    Path dir;

    private final WorkerThread worker = new WorkerThread("ahead", cause -> {});
    private final FaultyDisk disk = new FaultyDisk();
    private LogFileAllocator allocator;
    private long zxid;
    private volatile long nowNanos;

    @BeforeEach
    void create() throws IOException {
        DataDir data = new DataDir(dir, dir, disk.opener());
        data.create();
        allocator = new LogFileAllocator(data, PREALLOC_BYTES, worker, () -> nowNanos);
    }

    @AfterEach
    void close() throws IOException {
        worker.close();
        allocator.close();
    }

    @Test
    void filesGrowWithWhatALightLoadHasWritten() throws Exception {
        assertThat(next()).isEqualTo(MIB);
        sync(3 * MIB, LIGHT);
        assertThat(next()).as("made before these syncs").isEqualTo(MIB);
        sync(40 * MIB, LIGHT);
        assertThat(next()).isEqualTo(4 * MIB);
        assertThat(next()).isEqualTo(PREALLOC_BYTES);
    }

    @Test
    void filesAreSmallAgainAfterARoll() throws Exception {
        sync(3 * MIB, LIGHT);
        allocator.rolled();
        assertThat(next()).isEqualTo(MIB);
        assertThat(next()).isEqualTo(MIB);
    }

    @Test
    void filesHaveNoZerosUnderHeavyLoadEvenIfMostSyncsAreSmall() throws Exception {
        sync(3 * MIB, LIGHT);
        for (int i = 0; i < 100; i++) {
            sync(64 << 10, 64 << 10);
            sync(4 * LIGHT, LIGHT);
        }
        allocator.rolled();
        allocator.prepareNext();
        awaitWorker();
        assertThat(allocator.hasSpare()).isFalse();
        LogFileAllocator.Fresh fresh = allocator.begin(++zxid);
        assertThat(fresh.channel().size()).isEqualTo(LogFormat.HEADER_BYTES);
        allocator.finish(fresh.channel(), LogFormat.HEADER_BYTES);

        sync(MIB / 2, LIGHT);
        assertThat(next()).as("the load is light again").isEqualTo(MIB);
    }

    private void sync(long bytes, long bytesPerSync) {
        for (long done = 0; done < bytes; done += bytesPerSync) {
            allocator.synced(bytesPerSync);
        }
    }

    /** Regression: after a single failure, the allocator never preallocated a file again. */
    @Test
    void filesAreMadeAheadAgainAfterTheDiskWasFull() throws Exception {
        assertThat(next()).isEqualTo(MIB);
        LogFileAllocator.Fresh fresh = allocator.begin(++zxid);
        disk.bytesLeft.set(0);
        allocator.prepareNext();
        awaitWorker();
        assertThat(allocator.hasSpare()).isFalse();
        disk.bytesLeft.set(Long.MAX_VALUE);
        nowNanos = LogFileAllocator.RETRY_NANOS;
        allocator.prepareNext();
        awaitWorker();
        assertThat(allocator.hasSpare()).isTrue();
        allocator.finish(fresh.channel(), LogFormat.HEADER_BYTES);
    }

    private void awaitWorker() throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        worker.execute(done::countDown);
        assertThat(done.await(1, TimeUnit.MINUTES)).isTrue();
    }

    /**
     * Begins the next log file and prepares the one after it. Returns the number of preallocated bytes in the file that
     * was begun.
     */
    private long next() throws Exception {
        LogFileAllocator.Fresh fresh = allocator.begin(++zxid);
        allocator.finish(fresh.channel(), LogFormat.HEADER_BYTES);
        allocator.prepareNext();
        awaitWorker();
        assertThat(allocator.hasSpare()).isTrue();
        return fresh.size() - LogFormat.HEADER_BYTES;
    }
}
