package dev.baton.server.admin;

import dev.baton.server.backup.Backup;
import dev.baton.server.backup.History;
import dev.baton.server.backup.ZnodeHistory;
import dev.baton.server.file.FileOpener;
import dev.baton.server.file.StoredHistory;
import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the history of znodes and the list of backups from the disk. The work is done on a single on-demand thread, and
 * the futures complete on the event loop. Thread-safe.
 */
public final class StoredData {
    private static final int WAITING_MAX = 16;
    private static final long IDLE_MILLIS_MAX = 100;

    private final Path dataDir;
    private final Path logDir;
    private final @Nullable Path backupDir;
    private final Executor eventLoop;
    private final ThreadPoolExecutor reader;

    /** @param backupDir the backup directory, or empty for none */
    public StoredData(Path dataDir, Path logDir, String backupDir, Executor eventLoop, ThreadFactory threads) {
        this.dataDir = dataDir;
        this.logDir = logDir;
        this.backupDir = backupDir.isEmpty() ? null : Path.of(backupDir);
        this.eventLoop = eventLoop;
        this.reader = new ThreadPoolExecutor(
                1, 1, IDLE_MILLIS_MAX, TimeUnit.MILLISECONDS, new ArrayBlockingQueue<>(WAITING_MAX), threads);
        reader.allowCoreThreadTimeOut(true);
    }

    /**
     * The backups on this machine.
     *
     * @param directory the backup directory, or null if none is configured
     * @param problems a message for each file that cannot be read
     */
    record Backups(@Nullable Path directory, List<Backup> all, List<String> problems) {}

    Path dataDir() {
        return dataDir;
    }

    Path logDir() {
        return logDir;
    }

    /** Reads the history of a znode up to a transaction. */
    CompletableFuture<ZnodeHistory> history(AdminContext context, String path, long upTo) {
        return read(context, () -> {
            try (History history = History.open(dataDir, logDir)) {
                return ZnodeHistory.read(history, path, upTo);
            }
        });
    }

    /** Finds out whether the history exceeds a size. */
    CompletableFuture<Boolean> exceeds(AdminContext context, long bytes) {
        return read(
                context,
                () -> StoredHistory.in(dataDir, logDir, FileOpener.REAL).exceeds(bytes));
    }

    CompletableFuture<Backups> backups(AdminContext context) {
        Path directory = backupDir;
        if (directory == null) {
            return CompletableFuture.completedFuture(new Backups(null, List.of(), List.of()));
        }
        return read(context, () -> {
            if (!Files.isDirectory(directory)) {
                throw AdminException.failed("There is no directory " + directory + ". Create it, or change the option"
                        + " admin.backupDir.");
            }
            List<String> problems = new ArrayList<>();
            return new Backups(directory, Backup.list(directory, problems::add), problems);
        });
    }

    /** Queues a read, which is skipped if the operator has left when its turn comes. */
    private <T> CompletableFuture<T> read(AdminContext context, Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            reader.execute(() -> complete(result, () -> {
                context.requireWaiting();
                return work.call();
            }));
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(AdminException.tooMany(
                    "The server is reading its files for " + WAITING_MAX + " other requests. Try again later."));
        }
        return result.whenCompleteAsync((done, failure) -> {}, eventLoop);
    }

    private static <T> void complete(CompletableFuture<T> result, Callable<T> work) {
        try {
            result.complete(work.call());
        } catch (IOException e) {
            result.completeExceptionally(AdminException.failed("Cannot read the data files: " + e));
        } catch (StorageException e) {
            result.completeExceptionally(AdminException.failed(String.valueOf(e.getMessage())));
        } catch (Exception e) {
            result.completeExceptionally(e);
        }
    }
}
