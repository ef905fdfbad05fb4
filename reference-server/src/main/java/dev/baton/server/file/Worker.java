package dev.baton.server.file;

import java.io.IOException;
import java.util.function.Consumer;

/** Runs storage tasks in order. The server uses a {@link WorkerThread}; the simulator uses virtual time. */
public interface Worker extends AutoCloseable {
    /** Creates workers. */
    @FunctionalInterface
    interface Factory {
        /** @param onError receives the first error that a task did not handle */
        Worker create(String name, Consumer<Throwable> onError);
    }

    /** Queues a task. */
    void execute(Runnable task);

    /** Runs a task now and then periodically, until the worker is closed. */
    void repeat(long intervalNanos, Runnable task);

    /**
     * Waits until the worker has finished all currently queued tasks.
     *
     * @throws IOException if a task has failed with an error
     */
    void awaitQueued() throws IOException;

    /** Runs the queued tasks, then stops the worker. */
    @Override
    void close();
}
