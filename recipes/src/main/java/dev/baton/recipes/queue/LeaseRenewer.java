package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import java.util.HashSet;
import java.util.Set;

/**
 * Asks the client to keep renewing the session lease; see {@link RecipeContext#renewLease}. Renewal starts with the
 * first {@code take}, so that the lease is valid when an item arrives, and stops when the queue is closed and no item
 * is held. Confined to the event loop.
 */
final class LeaseRenewer {
    private static final int TICKS = 6;

    private final RecipeContext context;
    private final BatonClient client;

    private final Set<WorkItem<?>> items = new HashSet<>();
    private boolean inUse;
    private boolean closed;
    private boolean ticking;

    LeaseRenewer(RecipeContext context) {
        this.context = context;
        this.client = context.client();
    }

    /**
     * Returns how long a session is guaranteed to stay alive, in nanoseconds. The result is zero or negative if the
     * client cannot prove that it is alive. May be called from any thread.
     */
    static long remainingNanos(RecipeContext context, long session) {
        long remaining = context.leaseExpiryNanos() - System.nanoTime();
        // Check the session id after reading the lease, so that the next session's lease is not mistaken for this
        // one's.
        return context.client().sessionId() == session ? remaining : 0;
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

    /** Stops renewing the lease as soon as no item is held. */
    void close() {
        closed = true;
        inUse = false;
    }

    void add(WorkItem<?> item) {
        items.add(item);
        tickUntilUnused();
    }

    void remove(WorkItem<?> item) {
        items.remove(item);
    }

    private void tickUntilUnused() {
        if (!ticking) {
            ticking = true;
            scheduleTick();
        }
    }

    private void scheduleTick() {
        context.scheduleNanos(periodNanos(), this::tick);
    }

    private void tick() {
        items.removeIf(item -> item.session() != client.sessionId());
        ticking = (inUse || !items.isEmpty()) && !client.state().isFinal();
        if (!ticking) {
            return;
        }
        scheduleTick();
        context.renewLease();
    }

    private long periodNanos() {
        return Math.max(1, client.sessionTimeout().toNanos() / TICKS);
    }
}
