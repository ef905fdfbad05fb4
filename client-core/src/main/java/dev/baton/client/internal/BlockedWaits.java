package dev.baton.client.internal;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The calls for which threads are blocked until other clients act, such as lock acquisitions. Thread-safe. */
@SuppressWarnings("UndefinedEquals") // its collection of futures compares them by identity
public final class BlockedWaits {
    private final Set<CompletableFuture<?>> calls = ConcurrentHashMap.newKeySet();
    private final Set<Consumer<CompletableFuture<?>>> limits = ConcurrentHashMap.newKeySet();

    /** Blocks like {@link Futures#await}. */
    public <T> T await(CompletableFuture<T> call) throws InterruptedException {
        CompletableFuture<T> source = CallbackFuture.awaited(call);
        calls.add(source);
        try {
            limits.forEach(limit -> limit.accept(source));
            return Futures.await(source);
        } finally {
            calls.remove(source);
        }
    }

    /**
     * Passes each current and future call to a function that ends it in time, until {@code lifted} completes. The
     * function may get a call twice. Several limits can apply at once.
     */
    public void limit(Consumer<CompletableFuture<?>> limit, CompletableFuture<?> lifted) {
        limits.add(limit);
        lifted.thenRun(() -> limits.remove(limit));
        calls.forEach(limit);
    }
}
