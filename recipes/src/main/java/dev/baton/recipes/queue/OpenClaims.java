package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.contention.SessionLease;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The claims of one queue object, each from its request until the ensemble has confirmed the item's outcome. Keeps the
 * session lease {@linkplain RecipeContext#renewLease renewed} for them, and releases them before the client closes.
 * Renewal starts with the first {@code take}, so that the lease is valid when an item arrives, and stops when the queue
 * is closed and no claim is left. Confined to the event loop.
 */
@SuppressWarnings("UndefinedEquals") // its collection of futures compares them by identity
final class OpenClaims {
    private final RecipeContext context;
    private final BatonClient client;

    /** The future that ends each claim, with the item if it was {@linkplain #takenByApplication taken}. */
    private final Map<CompletableFuture<Void>, Optional<WorkItem<?>>> entries = new LinkedHashMap<>();

    private boolean inUse;
    private boolean closed;
    private boolean ticking;
    private List<ListenerRegistration> listeners = List.of();

    OpenClaims(RecipeContext context) {
        this.context = context;
        this.client = context.client();
    }

    /**
     * Returns how long a shutdown waits for an item to be released. The result is zero while disconnected, since
     * waiting for a reconnection is not worth it: the release only keeps the attempt from being counted.
     */
    static Duration releaseTimeout(BatonClient client) {
        return client.state() == ConnectionState.CONNECTED ? Duration.ofSeconds(5) : Duration.ZERO;
    }

    /** Starts renewing the lease, unless the queue is closed. */
    void start() {
        if (closed || inUse) {
            return;
        }
        inUse = true;
        tickUntilUnused();
        context.renewLease();
    }

    /** Stops renewing the lease as soon as no claim is left. */
    void close() {
        closed = true;
        inUse = false;
    }

    /** Opens a claim, just before it is requested, until the future completes. The client must not be closing yet. */
    void add(CompletableFuture<Void> ended) {
        entries.put(ended, Optional.empty());
        ended.thenRun(() -> entries.remove(ended));
        tickUntilUnused();
    }

    /**
     * Records that the application has an item from {@code take} or {@code poll}. This is not done for a handler's item,
     * which its consumer always settles when the handler returns. A handler that never returns may be the reason why
     * the process is exiting, so its attempt must count.
     */
    void takenByApplication(CompletableFuture<Void> ended, WorkItem<?> item) {
        entries.replace(ended, Optional.of(item));
    }

    private void tickUntilUnused() {
        if (!ticking) {
            ticking = true;
            listeners = List.of(
                    context.beforeClose(this::releaseAll), context.addStateListener(change -> removeLostItems()));
            scheduleTick();
        }
    }

    private void scheduleTick() {
        context.scheduleNanos(SessionLease.renewalPeriodNanos(client), this::tick);
    }

    private void tick() {
        ticking = (inUse || !entries.isEmpty()) && !client.state().isFinal();
        if (ticking) {
            scheduleTick();
            context.renewLease();
        } else {
            listeners.forEach(ListenerRegistration::close);
        }
    }

    /** Forgets the items that the application took in earlier sessions and may never settle. */
    private void removeLostItems() {
        new LinkedHashMap<>(entries).forEach((ended, taken) -> {
            if (taken.isPresent() && taken.get().session() != client.sessionId()) {
                ended.complete(null);
            }
        });
    }

    /** Releases the items that the application has taken, so that their attempts do not count as crashes. */
    private CompletableFuture<Void> releaseAll() {
        List.copyOf(entries.values()).forEach(taken -> taken.ifPresent(WorkItem::release));
        CompletableFuture<Void> done = CompletableFuture.allOf(entries.keySet().toArray(CompletableFuture<?>[]::new));
        context.onTimeout(done, releaseTimeout(client), () -> done.complete(null));
        return done;
    }
}
