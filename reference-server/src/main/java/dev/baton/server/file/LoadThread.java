package dev.baton.server.file;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Applies one batch of znodes or transactions to a tree while the caller reads the next batch from a file. The thread
 * does no file I/O, and is started only for the first batch. The caller applies the last batch itself, so small files
 * need no thread.
 */
final class LoadThread implements AutoCloseable {
    /** The size of a batch, in bytes read from the file. */
    static final int BATCH_BYTES = 1 << 20;

    /** Errors are reported through the future, so the worker's error handler has nothing to do. */
    private final Worker worker = new WorkerThread("baton-load", unused -> {});

    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);

    /** Starts a batch. The caller must have called {@link #await} since the previous one. */
    void start(Runnable batch) {
        running = CompletableFuture.runAsync(batch, worker::execute);
    }

    /** Waits until the last batch has been applied, and rethrows its exception, if any. */
    void await() {
        try {
            running.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}
