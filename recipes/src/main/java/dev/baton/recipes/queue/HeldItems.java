package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.RecipeContext;
import dev.baton.client.Transaction;
import dev.baton.client.event.ConnectionState;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The items that one client holds or is claiming, across all its queues. A crash aborts all of them, so it counts as
 * evidence against an item only if the client held no other. Confined to the event loop.
 *
 * <p>Two rules keep other items from being blamed for the crashes that a poison item causes. First, the ensemble always
 * knows whether an attempt runs alone, because the transaction that claims a second item also marks the first as
 * shared. Second, an item whose consumer crashed is isolated: it waits until the client holds nothing else, and other
 * items wait for it.
 */
final class HeldItems {
    /**
     * How long a previously crashed item may block the client's other items so that it can run alone. The limit applies
     * once to the wait and once to the attempt. It does not apply to an item's last attempt.
     */
    private static final long ISOLATION_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

    enum Isolation {
        NONE,
        /**
         * The item should run alone, so that another crash does not abort other items. Only handlers wait for this,
         * because a caller of {@code take} may itself hold items and would deadlock.
         */
        PREFERRED,
        /** The item must run alone, because this attempt decides whether it becomes a dead letter. */
        REQUIRED
    }

    enum Admission {
        GRANTED,
        /** A request is in flight; try again after its reply. */
        SOON,
        /** The item cannot be claimed until another item has been processed. */
        BLOCKED
    }

    private final RecipeContext context;
    private final BatonClient client;
    private final Set<Slot> waiting = new LinkedHashSet<>();
    private final Set<Slot> active = new LinkedHashSet<>();
    private final CompletableFuture<Void> emptyAfterClose = new CompletableFuture<>();

    /** The slot of the item that the ensemble may have recorded as the only one held by this client. */
    private @Nullable Slot sole;

    private long session;

    private HeldItems(RecipeContext context) {
        this.context = context;
        this.client = context.client();
        var unused = context.beforeClose(this::releaseAll);
    }

    static HeldItems of(RecipeContext context) {
        return context.shared(HeldItems.class, () -> new HeldItems(context));
    }

    /**
     * Creates a slot for an item that is about to be claimed.
     *
     * @param onChange called asynchronously when {@code Slot#enter} should be tried again
     */
    Slot newSlot(Isolation isolation, boolean forHandler, Runnable onChange) {
        Slot slot = new Slot(isolation, forHandler, onChange);
        waiting.add(slot);
        return slot;
    }

    /**
     * Releases the items that the application has taken, so that their attempts do not count. Items held by handlers
     * are left to their consumers, which release them when the handler returns; a handler that never returns may be the
     * reason why the process is exiting.
     */
    private CompletableFuture<Void> releaseAll() {
        dropLostItems();
        for (Slot slot : List.copyOf(active)) {
            if (slot.item != null && !slot.forHandler) {
                slot.item.release();
            }
        }
        changed();
        context.onTimeout(emptyAfterClose, releaseTimeout(client), () -> emptyAfterClose.complete(null));
        return emptyAfterClose;
    }

    /**
     * Returns how long a shutdown waits for an item to be released. Refunding an attempt is not worth waiting for a
     * connection.
     */
    static Duration releaseTimeout(BatonClient client) {
        return client.state() == ConnectionState.CONNECTED ? Duration.ofSeconds(5) : Duration.ZERO;
    }

    /**
     * Forgets the items taken in earlier sessions, which the application may never finish. A handler keeps its slot
     * until it returns, because it can still kill the process, and the items running alongside it must not be blamed
     * for that.
     */
    private void dropLostItems() {
        if (session != client.sessionId()) {
            session = client.sessionId();
            for (Slot slot : List.copyOf(active)) {
                if (slot.item != null && !slot.forHandler && slot.item.session() != session) {
                    slot.leave();
                }
            }
        }
    }

    /** Returns the item whose last attempt has kept all others waiting for an unusually long time, if there is one. */
    @Nullable
    WorkItem<?> overdueLastAttempt() {
        return sole != null && sole.isOverdue() ? sole.item : null;
    }

    private void changed() {
        waiting.forEach(slot -> context.execute(slot.onChange));
        if (active.isEmpty() && context.isClosing()) {
            emptyAfterClose.complete(null);
        }
    }

    /** Tracks one item, from before it is claimed until the ensemble has confirmed its outcome. */
    final class Slot {
        private final Isolation isolation;
        private final boolean forHandler;
        private final Runnable onChange;
        private long sinceNanos = System.nanoTime();
        private @Nullable WorkItem<?> item;
        private boolean ending;

        /** The slot of the client's only other item, which this slot's claim transaction marks as shared. */
        private @Nullable Slot neighbor;

        private Slot(Isolation isolation, boolean forHandler, Runnable onChange) {
            this.isolation = isolation;
            this.forHandler = forHandler;
            this.onChange = onChange;
        }

        /** Checks whether the item may be claimed now. If so, the claim must be sent in the same event loop task. */
        Admission enter() {
            dropLostItems();
            // Claim nothing while closing, because closing the session would look like a crash. Also wait while the
            // sole item is being claimed or finished, because a transaction that refers to its znodes would probably
            // fail.
            if (context.isClosing() || (sole != null && (sole.item == null || sole.ending))) {
                return Admission.SOON;
            }
            if (isIsolated() ? !active.isEmpty() : mustYield()) {
                return Admission.BLOCKED;
            }
            neighbor = sole;
            sole = active.isEmpty() ? this : sole;
            sinceNanos = System.nanoTime();
            waiting.remove(this);
            active.add(this);
            return Admission.GRANTED;
        }

        private boolean mustYield() {
            return (sole != null && sole.excludes(this)) || waiting.stream().anyMatch(other -> other.excludes(this));
        }

        private boolean isIsolated() {
            return isolation == Isolation.REQUIRED
                    || (isolation == Isolation.PREFERRED && System.nanoTime() - sinceNanos < ISOLATION_TIMEOUT_NANOS);
        }

        private boolean excludes(Slot other) {
            return isIsolated() && (isolation == Isolation.REQUIRED || other.forHandler);
        }

        /** Returns whether the slot has kept other items waiting for an unusually long time. */
        boolean isOverdue() {
            return isolation == Isolation.REQUIRED && System.nanoTime() - sinceNanos > ISOLATION_TIMEOUT_NANOS;
        }

        boolean isAlone() {
            return sole == this;
        }

        /** Appends the operations that mark the client's only other item as shared, if there is one. */
        Transaction markNeighbor(Transaction claim) {
            return neighbor == null || neighbor.item == null
                    ? claim
                    : neighbor.item.markShared().prepend(claim);
        }

        /** Reports that the neighbor has been marked as shared, or that its znodes no longer exist. */
        void neighborIsMarked() {
            if (neighbor != null && sole == neighbor) {
                sole = null;
                changed();
            }
            neighbor = null;
        }

        void hold(WorkItem<?> claimed) {
            item = claimed;
            session = claimed.session(); // if that session has already expired, the next check drops the item
            changed();
        }

        void beginEnding() {
            ending = true;
        }

        void leave() {
            sole = sole == this ? null : sole;
            boolean wasWaiting = waiting.remove(this);
            if (active.remove(this) || (wasWaiting && isolation != Isolation.NONE)) {
                changed();
            }
        }
    }
}
