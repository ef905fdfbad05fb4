package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.Transaction;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.recipe.RecipeContext;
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
     * How long an item whose consumer has crashed before may block the client's other items, so that it is processed
     * alone. The limit applies twice: to the wait for the other items to finish, and to the processing of this item. It
     * does not apply to an item's last attempt.
     */
    private static final long ISOLATION_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

    enum Isolation {
        NONE,
        /**
         * The item should be processed alone, so that another crash does not abort other items. This applies only to
         * items for a consumer's handlers; a caller of {@code take} may itself hold other items, and would deadlock
         * waiting for them.
         */
        PREFERRED,
        /** The item must run alone, because this attempt decides whether it becomes a dead letter. */
        REQUIRED
    }

    enum Admission {
        GRANTED,
        /** The item cannot be claimed while another request is in flight; try again after its reply. */
        SOON,
        /** The item cannot be claimed until another item has been processed. */
        BLOCKED
    }

    private final RecipeContext context;
    private final BatonClient client;
    private final Set<Slot> waiting = new LinkedHashSet<>();
    private final Set<Slot> active = new LinkedHashSet<>();
    private final CompletableFuture<Void> emptyAfterClose = new CompletableFuture<>();

    /**
     * The item that may be recorded in the ensemble as the only item held by this client, or null. That record must be
     * updated before the client claims a second item.
     */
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
     * Starts tracking an item that is about to be claimed.
     *
     * @param onChange called asynchronously when {@code Slot#enter} should be tried again
     */
    Slot newSlot(Isolation isolation, boolean forHandler, Runnable onChange) {
        Slot slot = new Slot(isolation, forHandler, onChange);
        waiting.add(slot);
        return slot;
    }

    /**
     * Releases the items that the application has taken, so that their attempts do not count. An item that a handler is
     * processing is released by its consumer when the handler returns. It is not released here, because a handler that
     * never returns may be the reason why the process is exiting.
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
     * Returns how long a shutdown waits for an item to be released. The result is zero while disconnected, since
     * waiting for a reconnection is not worth it: the release only keeps the attempt from being counted.
     */
    static Duration releaseTimeout(BatonClient client) {
        return client.state() == ConnectionState.CONNECTED ? Duration.ofSeconds(5) : Duration.ZERO;
    }

    /**
     * Forgets the items that the application took in earlier sessions and may never finish. An item that a handler is
     * processing still counts as held until the handler returns, because the item could still crash the process, and
     * other items must not be blamed for the crash.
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

        /**
         * The client's only other item, if any. This item's claim transaction records that the other one no longer runs
         * alone.
         */
        private @Nullable Slot neighbor;

        private Slot(Isolation isolation, boolean forHandler, Runnable onChange) {
            this.isolation = isolation;
            this.forHandler = forHandler;
            this.onChange = onChange;
        }

        /** Checks whether the item may be claimed now. If so, the claim must be sent in the same event loop task. */
        Admission enter() {
            dropLostItems();
            // Claim nothing while the client is closing, because closing the session would look like a consumer crash.
            // Also wait while the only item held by this client is being claimed or finished: a new claim has to update
            // that item's znodes, and would probably fail.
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

        /** Returns whether this item has kept other items waiting for an unusually long time. */
        boolean isOverdue() {
            return isolation == Isolation.REQUIRED && System.nanoTime() - sinceNanos > ISOLATION_TIMEOUT_NANOS;
        }

        boolean isAlone() {
            return sole == this;
        }

        /**
         * Extends a claim transaction so that it also marks the item that this client already holds as no longer being
         * processed alone. Returns the transaction unchanged if there is no such item to mark.
         */
        Transaction markNeighbor(Transaction claim) {
            return neighbor == null || neighbor.item == null
                    ? claim
                    : neighbor.item.markShared().prepend(claim);
        }

        /**
         * Reports that the client's other item has been recorded as no longer running alone, or that its znodes no
         * longer exist.
         */
        void neighborIsMarked() {
            if (neighbor != null && sole == neighbor) {
                sole = null;
                changed();
            }
            neighbor = null;
        }

        void hold(WorkItem<?> claimed) {
            item = claimed;
            session = claimed.session(); // if that session has already expired, dropLostItems() removes the item later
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
