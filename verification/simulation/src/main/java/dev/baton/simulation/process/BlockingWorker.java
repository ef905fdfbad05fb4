package dev.baton.simulation.process;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.TimeUnit;

/** Replaces the thread for blocking work. The event loop continues before each task runs. */
final class BlockingWorker extends AbstractExecutorService {
    private final SimServer server;

    BlockingWorker(SimServer server) {
        this.server = server;
    }

    @Override
    public void execute(Runnable task) {
        server.later(task);
    }

    // ---- A simulated process never shuts this executor down. ----

    @Override
    public void shutdown() {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<Runnable> shutdownNow() {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return false;
    }
}
