package dev.baton.server.driver;

import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.statemachine.Server;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.StorageException;
import dev.baton.server.storage.StorageListener;
import dev.baton.server.tree.DataTree;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes completion notices from the storage threads to the event loop. Only the most recently completed operation
 * matters, so a busy event loop handles several notices in one task, or picks them up during its current turn without
 * any task.
 */
public final class StorageCompletions implements StorageListener {
    private static final Logger LOG = LoggerFactory.getLogger(StorageCompletions.class);

    /** A rebuilt tree, and the token of the operation that built it. */
    private record RebuiltTree(long token, DataTree tree) {}

    private final Executor executor;
    private final Consumer<Throwable> onError;
    private final Runnable take = this::take;
    private final AtomicBoolean queued = new AtomicBoolean();
    private final Queue<RebuiltTree> rebuilt = new ConcurrentLinkedQueue<>();
    private volatile long persistedToken;
    private long passedToken;
    private @Nullable ServerDriver driver;

    /**
     * @param executor the event loop
     * @param onError receives errors that terminate a storage thread, on that thread
     */
    public StorageCompletions(Executor executor, Consumer<Throwable> onError) {
        this.executor = executor;
        this.onError = onError;
    }

    /**
     * Sets the driver to wake up on completions. Must be called on the event loop before the storage receives any
     * operation.
     */
    void attach(ServerDriver owner) {
        driver = owner;
    }

    /**
     * Passes newly completed storage operations to the state machine. Returns the token of the last operation that it
     * has been told about.
     */
    long passTo(Server server) {
        long token = persistedToken;
        if (token == passedToken) {
            return token;
        }
        passedToken = token;
        // Deliver each rebuilt tree before the token of the operation that built it.
        for (RebuiltTree next = rebuilt.peek(); next != null && next.token() <= token; next = rebuilt.peek()) {
            rebuilt.remove();
            server.treeRebuilt(next.token(), next.tree());
        }
        server.persisted(token);
        return token;
    }

    @Override
    public void persisted(long token) {
        persistedToken = token;
        if (queued.compareAndSet(false, true)) {
            later(take);
        }
    }

    private void take() {
        queued.set(false);
        if (driver != null && persistedToken != passedToken) {
            // Waking the driver is enough, since it picks up new completions at the start of every turn.
            driver.wake();
        }
    }

    @Override
    public void treeRebuilt(long token, DataTree tree) {
        rebuilt.add(new RebuiltTree(token, tree));
    }

    @Override
    public void snapshotReceived(SnapshotReceiver receiver, boolean ok) {
        later(() -> {
            if (driver != null) {
                driver.snapshotReceived(receiver, ok);
            }
        });
    }

    @Override
    public void purged(long zxid) {
        input(server -> server.purged(zxid));
    }

    @Override
    public void snapshotDone(long zxid, boolean ok) {
        input(server -> server.snapshotDone(zxid, ok));
    }

    @Override
    public void slowSync(String directory, long millis, long count) {
        input(Server::diskSlow);
        report(events -> events.slowSync(directory, millis, count));
    }

    @Override
    public void diskSpace(String directory, int freePercent, boolean low, long fullInSeconds) {
        input(server -> server.diskSpace(directory, low));
        report(events -> events.diskSpace(directory, freePercent, low, fullInSeconds));
    }

    private void report(Consumer<ServerEvents> event) {
        later(() -> {
            if (driver != null) {
                driver.report(event);
            }
        });
    }

    /** Returns the token of the last operation that the storage has completed. */
    long persistedToken() {
        return persistedToken;
    }

    /** Reports a failure. An {@link Error} may mean that the JVM is out of memory, so it bypasses the event loop. */
    @Override
    public void failed(Throwable cause) {
        if (cause instanceof Error) {
            onError.accept(cause);
            return;
        }
        if (cause instanceof StorageException) {
            // The message explains the disk fault, and the server logs it as the reason for stopping.
            input(server -> server.storageFailed(String.valueOf(cause.getMessage())));
            return;
        }
        LOG.error("storage failed", cause);
        input(server -> server.storageFailed(String.valueOf(cause)));
    }

    private void input(Consumer<Server> event) {
        later(() -> {
            if (driver != null) {
                driver.input(event);
            }
        });
    }

    private void later(Runnable work) {
        try {
            executor.execute(work);
        } catch (RejectedExecutionException e) {
            // The event loop has shut down, so there is no one left to notify.
            return;
        }
    }
}
