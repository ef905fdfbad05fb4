package dev.baton.server.runtime;

import dev.baton.server.admin.FileFacts;
import dev.baton.server.file.FileStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads statistics about the server's directories on an on-demand thread. If the disk hangs, callers get the previous
 * values. Thread-safe.
 */
final class FileFactsReader {
    /** How long results are cached, so that frequent requests do not keep the disk busy. */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long UNKNOWN = -1;

    private final FileStorage storage;
    private final CertificateMonitor certificates;
    private final ThreadFactory threads;
    private FileFacts latest = FileFacts.NONE;

    /** The read in progress, or null. */
    private @Nullable CompletableFuture<FileFacts> reading;

    private long begunNanos;

    FileFactsReader(FileStorage storage, CertificateMonitor certificates, ThreadFactory threads) {
        this.storage = storage;
        this.certificates = certificates;
        this.threads = threads;
    }

    synchronized CompletableFuture<FileFacts> read() {
        long now = System.nanoTime();
        boolean fresh = reading == null && !latest.equals(FileFacts.NONE) && now - begunNanos < FRESH_NANOS;
        boolean hangs = reading != null && now - begunNanos >= FRESH_NANOS;
        if (fresh || hangs) {
            return CompletableFuture.completedFuture(latest);
        }
        CompletableFuture<FileFacts> present = reading;
        if (present == null) {
            present = new CompletableFuture<>();
            reading = present;
            begunNanos = now;
            threads.newThread(this::run).start();
        }
        return present;
    }

    private void run() {
        FileFacts facts = new FileFacts(
                FileStorage.bytesIn(storage.snapshotDir()),
                FileStorage.bytesIn(storage.logDir()),
                freeBytes(storage.snapshotDir()),
                freeBytes(storage.logDir()),
                snapshot(storage.lastSnapshot()),
                certificates.firstExpiry(),
                System.currentTimeMillis());
        CompletableFuture<FileFacts> done;
        synchronized (this) {
            latest = facts;
            done = reading;
            reading = null;
        }
        if (done != null) {
            done.complete(facts);
        }
    }

    private static FileFacts.@Nullable Snapshot snapshot(FileStorage.@Nullable SnapshotFile last) {
        return last == null ? null : new FileFacts.Snapshot(last.zxid(), last.wallMillis());
    }

    private static long freeBytes(Path directory) {
        try {
            return Files.getFileStore(directory).getUsableSpace();
        } catch (IOException e) {
            return UNKNOWN;
        }
    }
}
