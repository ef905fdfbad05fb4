package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

import dev.baton.server.storage.StorageListener;
import dev.baton.server.zab.StorageOp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which durations the log thread reports as disk latency. */
class LogThreadTest {
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final AtomicLong clock = new AtomicLong();
    private final StorageListener listener = mock(StorageListener.class);
    private final LogThread.Tasks tasks = mock(LogThread.Tasks.class);
    private final Worker worker = new WorkerThread("test-log", error -> {});

    @TempDir
    private Path dir;

    private DataDir data;
    private LogFileAllocator allocator;
    private LogThread log;

    @BeforeEach
    void start() throws IOException {
        data = new DataDir(dir.resolve("data"), dir.resolve("log"), FileOpener.REAL);
        data.create();
        allocator = new LogFileAllocator(data, 0, new WorkerThread("test-ahead", error -> {}));
        log = new LogThread(
                new LogWriter(allocator, false), listener, tasks, data, 1_000, (name, onError) -> worker, clock::get);
    }

    @AfterEach
    void stop() throws IOException {
        log.close();
        allocator.close();
    }

    @Test
    void aStallInAnOperationBeforeTheAppendCounts() throws IOException {
        doAnswer(call -> clock.addAndGet(STALL_NANOS)).when(tasks).purge(anyInt());
        run(new StorageOp.Purge(3), append(1));
        assertThat(log.syncTimes().max()).isEqualTo(2_000);
        verify(listener).slowSync(data.logs().toString(), 2_000, 1);
    }

    @Test
    void idleTimeAfterTheEndOfAFileDoesNotCount() throws IOException {
        run(append(1), new StorageOp.Roll());
        clock.addAndGet(STALL_NANOS);
        run(append(2));
        assertThat(log.syncTimes().count()).isEqualTo(2);
        verify(listener, never()).slowSync(any(), anyLong(), anyLong());
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "log/version-2/log.1"})
    void nothingIsAcknowledgedOnceTheFilesAreFoundMissing(String lost) throws IOException {
        run(append(1));
        Files.move(dir.resolve(lost), dir.resolve("elsewhere"));

        log.start(1); // runs the periodic check at once
        run(append(2));

        verify(listener).failed(argThat(cause -> cause.getMessage().contains("was deleted or moved")));
        verify(listener, never()).persisted(2);
    }

    private static StorageOp append(long zxid) {
        return new StorageOp.Append(zxid, zxid, new byte[40]);
    }

    private void run(StorageOp... ops) throws IOException {
        log.submit(ops);
        worker.awaitQueued();
    }
}
