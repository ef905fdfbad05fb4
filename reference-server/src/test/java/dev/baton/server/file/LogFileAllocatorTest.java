package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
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
    private DataDir data;
    private LogFileAllocator allocator;
    private long zxid;

    @BeforeEach
    void create() throws IOException {
        data = new DataDir(dir, dir, disk.opener());
        data.create();
        allocator = new LogFileAllocator(data, PREALLOC_BYTES, worker);
    }

    @AfterEach
    void close() throws IOException {
        worker.close();
        allocator.close();
    }

    @Test
    void aFileIsTwiceAsLargeAsWhatALightLoadWroteToTheLastOne() throws Exception {
        assertThat(next()).isEqualTo(MIB);
        sync(3 * MIB, LIGHT);
        assertThat(next()).isEqualTo(6 * MIB);
        sync(40 * MIB, LIGHT);
        assertThat(next()).isEqualTo(PREALLOC_BYTES);
        sync(MIB, LIGHT);
        assertThat(next()).as("after a snapshot has rolled the log early").isEqualTo(2 * MIB);
    }

    /** A sync of the log waits for all zeros that the disk is writing. */
    @Test
    void zerosAreWrittenAndSyncedInSmallSlices() throws Exception {
        for (int i = 0; i < 40; i++) {
            long bytesLeft = disk.bytesLeft.get();
            int syncs = disk.syncs.get();
            sync(MIB / 4, LIGHT);
            assertThat(bytesLeft - disk.bytesLeft.get()).isBetween(1L, MIB);
            assertThat(disk.syncs).hasValueGreaterThan(syncs);
        }
        assertThat(next()).isEqualTo(PREALLOC_BYTES);
    }

    @Test
    void theLogDoesNotWaitForASlice() throws Exception {
        sync(MIB, LIGHT);
        Semaphore slowDisk = new Semaphore(0);
        worker.execute(slowDisk::acquireUninterruptibly);
        try {
            for (long done = 0; done < 5 * MIB; done += LIGHT) {
                allocator.synced(LIGHT);
            }
            assertThat(next()).as("a file of its own").isEqualTo(MIB);
        } finally {
            slowDisk.release();
        }
        worker.awaitQueued();
        assertThat(next()).as("no slices have piled up").isEqualTo(2 * MIB + MIB / 2);
    }

    @Test
    void filesHaveNoZerosUnderHeavyLoadEvenIfMostSyncsAreSmall() throws Exception {
        for (int i = 0; i < 100; i++) {
            sync(64 << 10, 64 << 10);
            sync(4 * LIGHT, LIGHT);
        }
        assertThat(next()).isZero();

        sync(MIB, LIGHT);
        assertThat(allocator.hasSpare()).as("the load is light again").isTrue();
    }

    @Test
    void aFullDiskGetsTheZerosBackAndFilesArePreparedAgainLater() throws Exception {
        sync(MIB, LIGHT);
        disk.bytesLeft.set(0);
        sync(MIB, LIGHT);
        assertThat(allocator.hasSpare()).isFalse();
        assertThat(data.spareLogFile()).doesNotExist();

        disk.bytesLeft.set(Long.MAX_VALUE);
        sync(MIB, LIGHT);
        assertThat(next()).isEqualTo(2 * MIB);
    }

    @Test
    void aFinishedFileKeepsItsRecordsAndLosesItsZeros() throws Exception {
        sync(10 * MIB, LIGHT);
        LogFileAllocator.Fresh fresh = allocator.begin(++zxid);
        allocator.finish(fresh.channel(), 3 * MIB + 5);
        worker.awaitQueued();
        assertThat(fresh.path()).hasSize(3 * MIB + 5 + BatchEnd.BYTES);
    }

    private void sync(long bytes, long bytesPerSync) throws IOException {
        for (long done = 0; done < bytes; done += bytesPerSync) {
            allocator.synced(bytesPerSync);
            if ((done + bytesPerSync) % (MIB / 16) == 0) {
                worker.awaitQueued();
            }
        }
    }

    /** Begins the next log file, and returns its number of preallocated bytes. */
    private long next() throws IOException {
        LogFileAllocator.Fresh fresh = allocator.begin(++zxid);
        try (FileChannel channel = fresh.channel()) {
            assertThat(channel.size()).isEqualTo(fresh.size());
        }
        return fresh.size() - LogFormat.HEADER_BYTES;
    }
}
