package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.node.RecipeTimer;
import java.util.HashSet;
import java.util.Set;

/**
 * Renews the lease of the session by syncs to the leader, see {@link ClientHooks#leaseExpiryNanos}. It begins with
 * the first {@code take}, so that the lease is valid when an item arrives. It ends when the queue is closed and no item
 * is held. Thread-safe.
 */
final class LeaseRenewer {
    private static final int TICKS = 6;

    private final BatonClient client;

    // guarded by this
    private final Set<WorkItem<?>> items = new HashSet<>();
    private boolean inUse;
    private boolean closed;
    private boolean ticking;

    LeaseRenewer(BatonClient client) {
        this.client = client;
    }

    /**
     * Returns the time for which a session certainly lives, in nanoseconds. The result is not positive if the client
     * cannot prove it.
     */
    static long remainingNanos(BatonClient client, long session) {
        long remaining = ClientHooks.leaseExpiryNanos(client) - System.nanoTime();
        // The client compares the session afterwards: the lease of the next session does not count for this one.
        return client.sessionId() == session ? remaining : 0;
    }

    /** Begins to renew the lease, unless the queue is closed. */
    void start() {
        synchronized (this) {
            if (closed || inUse) {
                return;
            }
            inUse = true;
            tickUntilUnused();
        }
        ClientHooks.renewLease(client);
    }

    /** Stops when no item is held any more. */
    synchronized void close() {
        closed = true;
        inUse = false;
    }

    synchronized void add(WorkItem<?> item) {
        items.add(item);
        tickUntilUnused();
    }

    synchronized void remove(WorkItem<?> item) {
        items.remove(item);
    }

    private synchronized void tickUntilUnused() {
        if (!ticking) {
            ticking = true;
            scheduleTick();
        }
    }

    private void scheduleTick() {
        var unused = RecipeTimer.afterNanos(periodNanos(), this::tick);
    }

    private void tick() {
        synchronized (this) {
            items.removeIf(item -> item.session() != client.sessionId());
            ticking = (inUse || !items.isEmpty()) && !client.state().isFinal();
            if (!ticking) {
                return;
            }
            scheduleTick();
        }
        ClientHooks.renewLease(client);
    }

    private long periodNanos() {
        return Math.max(1, client.sessionTimeout().toNanos() / TICKS);
    }
}
