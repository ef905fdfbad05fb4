package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.internal.node.RetryBackoff;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The reader of a {@link WorkQueue}. Besides the items, it tracks their claims and {@link ItemNote}s, and lets the
 * {@link WaitingLine} decide which free item belongs to this client. Confined to the event loop.
 */
final class WorkQueueReader extends QueueReader {
    /**
     * The delay before deleting the metadata of items that no longer exist. It is randomized, so that usually only one
     * consumer does the work.
     */
    private static final ExponentialBackoff SWEEP_BACKOFF =
            new ExponentialBackoff(Duration.ofSeconds(2), Duration.ofMinutes(5));

    private final QueueLayout layout;
    private final Comparator<String> order;
    private final DueTimeCheck dueTimeCheck;
    private final WaitingLine line;
    private final FailureLog sweepFailures;
    private final Runnable onSlotReleased = this::offerItemsSetAside;

    /** The number of claims that this client is deleting in order to release their items. */
    private int releasing;

    private Timer sweepTimer = Timer.NONE;
    private int failedSweeps;
    private Timer dueTimer = Timer.NONE;

    /** The due time for which {@link #dueTimer} is set, or 0. */
    private long timerDueMillis;

    WorkQueueReader(BatonClient client, QueueLayout layout, Comparator<String> order, DueTimeCheck dueTimeCheck) {
        super(client, layout.path);
        this.layout = layout;
        this.order = order;
        this.dueTimeCheck = dueTimeCheck;
        this.line = new WaitingLine(context, layout, this::serve);
        this.sweepFailures = new FailureLog(SafeLogger.of(WorkQueue.class), layout.statePath);
    }

    /** Returns whether an item of the given index may be claimed now. */
    boolean mayClaim(QueueIndex known) {
        // Claim nothing while the client is closing, because closing the session would look like a consumer crash.
        return isCurrent(known) && !context.isClosing();
    }

    /**
     * Takes the client's {@link CrashRetrySlot} for an item. If the slot is in use, this returns false, and the item is
     * not offered again until the slot is free.
     */
    boolean acquireCrashRetrySlot(String name) {
        boolean acquired = CrashRetrySlot.of(context).tryAcquire(ZnodePath.child(path, name), onSlotReleased);
        if (!acquired) {
            index().setAside(name);
        }
        return acquired;
    }

    private void offerItemsSetAside() {
        index().restoreSetAside();
        serve();
    }

    WaitingLine line() {
        return line;
    }

    /**
     * Makes an item available again once its claim has been deleted. No items are offered until then, because the next
     * taker would otherwise get a later item while the deletion is still in flight.
     *
     * @return a future that completes when the item can be offered again
     */
    CompletableFuture<Void> release(String name, CompletableFuture<Void> claimDeleted) {
        context.execute(() -> releasing++);
        return claimDeleted.whenComplete((done, error) -> context.execute(() -> {
            releasing--;
            unreserve(name, /* lostRace= */ false);
            serve();
        }));
    }

    /** Lets the other consumers, if there are any, go first when an item that has failed here is due again. */
    void yieldRetry(String name, long dueMillis) {
        if (line.hasOtherConsumers()) {
            index().yieldUntil(name, dueMillis + RetryBackoff.YIELD_MILLIS);
        }
    }

    /** Reports that an offered znode is not an item. The reader ignores it until the next listing. */
    void skip(String name) {
        context.execute(() -> {
            index().setItem(name, false);
            unreserve(name, /* lostRace= */ false);
        });
    }

    // ---- offers ----

    @Override
    void serve() {
        if (releasing == 0 || isClosed()) {
            index().advanceTo(dueTimeCheck.nowMillis());
            super.serve();
        }
        boolean offering = releasing == 0 && mayClaim(index());
        if (offering && waitingCalls() > 0) {
            wakeWhenNextItemIsDue();
        }
        // The others would pair a yielded item with one of our tickets, and wait for us. But stay in line while there
        // is an item for us, or two clients that both yield would keep passing each other.
        if (offering && index().isYielding() && index().freeAt(0) == null) {
            line.letOthersPass();
        }
        line.adjust(waitingCalls(), offering, index().freeAt(0));
    }

    @Override
    @Nullable
    String chooseItem() {
        int position = mayClaim(index()) ? line.position() : WaitingLine.NOT_YET;
        String name = position == WaitingLine.NOT_YET ? null : index().freeAt(position);
        if (name != null) {
            line.reserve(name);
        }
        return name;
    }

    @Override
    void unreserve(String name, boolean lostRace) {
        super.unreserve(name, lostRace);
        line.unreserve(name, lostRace);
    }

    private void wakeWhenNextItemIsDue() {
        QueueIndex.Scheduled first = index().firstScheduled();
        if (first != null && first.dueMillis() != timerDueMillis) {
            // The next item is not due yet by our clock, so check that clock against the server's.
            dueTimeCheck.compareWith(ZnodePath.child(path, first.item()), 0);
            timerDueMillis = first.dueMillis();
            long wait = Math.min(RECHECK.toMillis(), Math.max(1, timerDueMillis - dueTimeCheck.nowMillis()));
            dueTimer.cancel();
            dueTimer = context.schedule(Duration.ofMillis(wait), () -> {
                timerDueMillis = 0;
                serve();
            });
        }
    }

    // ---- listings and watch events ----

    @Override
    List<String> watchedPaths() {
        return List.of(layout.statePath, path, layout.claimPath);
    }

    @Override
    CompletableFuture<QueueIndex> readIndex() {
        CompletableFuture<Optional<NodeChildren>> items = QueueLayout.list(client, path);
        CompletableFuture<List<String>> claims = QueueLayout.names(client, layout.claimPath);
        CompletableFuture<Void> tickets =
                QueueLayout.names(client, layout.waitersPath).thenAccept(line::listed);
        CompletableFuture<List<ItemNote>> notes = layout.listNotes();
        return CompletableFuture.allOf(items, claims, tickets, notes)
                .thenCompose(done ->
                        indexOf(items.getNow(Optional.empty()), claims.getNow(List.of()), notes.getNow(List.of())));
    }

    private CompletableFuture<QueueIndex> indexOf(
            Optional<NodeChildren> queue, List<String> claimsAndHolders, List<ItemNote> notes) {
        long incarnation = queue.map(found -> found.stat().czxid()).orElse(0L);
        List<String> items = queue.map(NodeChildren::names).orElse(List.of()).stream()
                .filter(WorkQueueReader::isItem)
                .toList();
        List<String> claims = claimsAndHolders.stream()
                .filter(name -> isItem(name) && ItemClaim.itemOfHolder(name) == null)
                .toList();
        long now = dueTimeCheck.nowMillis();
        return buildIndex(items.size(), () -> new QueueIndex(order, incarnation, items, claims, notes, now));
    }

    @Override
    void listed(QueueIndex found) {
        super.listed(found);
        if (found.hasOrphans()) {
            sweepSoon();
        }
    }

    @Override
    void apply(String node, boolean exists) {
        String parent = ZnodePath.parent(node);
        String name = ZnodePath.name(node);
        if (node.equals(path)) {
            // Item metadata refers to the czxid of the queue's znode, which we learn only from a listing.
            invalidate();
        } else if (parent.equals(path)) {
            applyItem(name, exists);
        } else if (parent.equals(layout.claimPath)) {
            applyClaim(name, exists);
        } else if (!parent.equals(layout.waitersPath)) {
            applyNote(node, exists);
        } else if (exists) {
            line.add(name);
        } else {
            line.remove(name, index().claimCount());
        }
    }

    private void applyItem(String name, boolean exists) {
        if (isItem(name)) {
            index().setItem(name, exists);
        }
        if (index().isOrphaned(name)) {
            sweepSoon();
        }
    }

    private void applyClaim(String name, boolean exists) {
        if (!isItem(name)) {
            return;
        }
        String held = ItemClaim.itemOfHolder(name);
        if (held == null) {
            index().setClaim(name, exists);
            if (exists) {
                line.claimEnds(index().isReserved(name));
            }
        } else if (exists && !index().isClaimed(held)) {
            line.claimBegins();
        }
    }

    private void applyNote(String node, boolean exists) {
        ItemNote note = layout.noteAt(node);
        if (note == null) {
            return;
        }
        index().setNote(note, exists);
        if (exists && (note.incarnation() != index().incarnation() || index().isOrphaned(note.item()))) {
            sweepSoon();
        }
    }

    private static boolean isItem(String name) {
        return name.startsWith(WorkQueue.PREFIX);
    }

    private void sweepSoon() {
        if (sweepTimer != Timer.NONE || isClosed() || client.state().isFinal()) {
            return;
        }
        sweepTimer = context.scheduleNanos(SWEEP_BACKOFF.pauseNanos(failedSweeps + 1), () -> {
            sweepTimer = Timer.NONE;
            if (index().hasOrphans()) {
                layout.deleteOrphanedNotes().whenComplete((done, error) -> {
                    failedSweeps = error == null ? 0 : failedSweeps + 1;
                    if (error != null) {
                        sweepFailures.failed("cannot clean up the attempt records of removed queue items", error);
                        sweepSoon();
                    }
                });
            }
        });
    }

    @Override
    void stop() {
        super.stop();
        dueTimer.cancel();
        sweepTimer.cancel();
        line.close();
        CrashRetrySlot.of(context).stopWaiting(onSlotReleased);
    }
}
