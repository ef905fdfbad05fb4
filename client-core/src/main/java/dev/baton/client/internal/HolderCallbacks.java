package dev.baton.client.internal;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Runs the callbacks that tell a client's holders about their locks and leaderships. They bypass the callback thread,
 * where any blocked callback could keep a holder at work after its successor has started. Thread-safe.
 */
@SuppressWarnings("UndefinedEquals") // its collection of futures compares them by identity
public final class HolderCallbacks {
    private final Executor workers;
    private final Set<CompletableFuture<Void>> unfinished = ConcurrentHashMap.newKeySet();
    private final Set<Thread> running = ConcurrentHashMap.newKeySet();

    public HolderCallbacks(Executor workers) {
        this.workers = workers;
    }

    /** Returns an executor for the callbacks of one holder, which run one at a time and in order. */
    @SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
    public Executor newQueue() {
        Executor serial = new SerialWorker(workers);
        return callback -> {
            CompletableFuture<Void> finished = new CompletableFuture<>();
            unfinished.add(finished);
            serial.execute(() -> {
                running.add(Thread.currentThread());
                try {
                    callback.run();
                } finally {
                    running.remove(Thread.currentThread());
                    unfinished.remove(finished);
                    finished.complete(null);
                }
            });
        };
    }

    /** Returns a future that completes when all callbacks that are queued so far have returned. */
    public CompletableFuture<Void> finished() {
        return CompletableFuture.allOf(unfinished.toArray(new CompletableFuture<?>[0]));
    }

    /** Returns whether the caller is one of these callbacks. */
    boolean isCurrent() {
        return running.contains(Thread.currentThread());
    }
}
