package dev.baton.server.file;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Adds one batch of znodes or transactions to a tree, while the caller reads the next batch from a file. The thread uses
 * no file, and it starts only with the first batch. The caller adds the last batch itself, so small files need no thread.
 */
final class LoadThread implements AutoCloseable {
    /** The number of bytes of a file that make a batch. */
    static final int BATCH_BYTES = 1 << 20;

    /** The future receives each error, so none is left for the worker. */
    private final Worker worker = new WorkerThread("baton-load", unused -> {});

    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);

    /** Starts a batch. The caller has called {@link #await} since the last one. */
    void start(Runnable batch) {
        running = CompletableFuture.runAsync(batch, worker::execute);
    }

    /** Waits until the last batch is in the tree, and throws what it has thrown. */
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
