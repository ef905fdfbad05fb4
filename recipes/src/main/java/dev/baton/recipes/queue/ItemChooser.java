package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.queue.ClaimOutcome.Failed;
import dev.baton.recipes.queue.ClaimOutcome.Lost;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the items of a {@link WorkQueue} that this client tries to claim. Its {@link QueueIndex} tells which items are
 * free, and its {@link WaitingLine} which of them are meant for this client. Both follow the server through a
 * {@link QueueWatch}. Confined to the event loop.
 */
final class ItemChooser implements QueueWatch.Target {
    /**
     * An item that is reserved for one call until {@link #unreserve}.
     *
     * @param ticket the ticket that the claim must delete, if the call has one
     * @param incarnation the czxid of the queue's znode
     * @param hasAttempts whether the item has been claimed before
     * @param sameGeneration tells whether the name still certainly refers to this item; see
     *     {@link QueueWatch#generation}
     */
    record Choice(
            String item,
            @Nullable String ticket,
            long incarnation,
            boolean hasAttempts,
            BooleanSupplier sameGeneration) {}

    /**
     * The delay before deleting the metadata of items that no longer exist. It is randomized, so that usually only one
     * consumer does the work.
     */
    private static final ExponentialBackoff SWEEP_BACKOFF =
            new ExponentialBackoff(Duration.ofSeconds(2), Duration.ofMinutes(5));

    // A blocked item is delayed by up to the first value, plus the second for each blocked item. This bounds the
    // rate of tries, however many items there are.
    private static final Duration BLOCKED_DELAY = Duration.ofSeconds(1);
    private static final Duration BLOCKED_DELAY_PER_ITEM = Duration.ofMillis(30);

    private static final Duration BLOCKED_WARNING_AGE = Duration.ofMinutes(1);

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final QueueLayout layout;
    private final Comparator<String> order;
    private final boolean allowsClaimsAhead;
    private final QueueClock clock;
    private final Runnable changed;
    private final QueueWatch watch;
    private final WaitingLine line;
    private final FailureLog warnings;
    private final FailureLog blockedWarnings;
    private final FailureLog sweepFailures;
    private final Runnable onSlotReleased = this::restoreItemsSetAside;

    private QueueIndex index = QueueIndex.ofItems(List.of());
    private boolean paused;
    private boolean awaited;

    /** How many futures {@link #waitUntil} still waits for. */
    private int waits;

    private Timer sweepTimer = Timer.NONE;
    private int failedSweeps;

    /** Until this time, a blocked item is chosen only if no other item is free. */
    private long othersFirstUntilNanos = System.nanoTime();

    /**
     * Creates a chooser, which sends no request before the first {@link #reserveNext}.
     *
     * @param changed runs when {@link #reserveNext} and {@link #waitForItems} should be called again
     * @param failed receives the error if the queue cannot be listed and a retry would not help
     */
    ItemChooser(
            RecipeContext context,
            QueueLayout layout,
            WorkQueueOptions<?> options,
            Runnable changed,
            Consumer<Throwable> failed) {
        this.context = context;
        this.client = context.client();
        this.path = layout.path;
        this.layout = layout;
        this.order = options.order().comparator();
        // In another order, a new item would have to overtake those that were claimed ahead.
        this.allowsClaimsAhead = options.order().isByArrival() && options.maxAttempts() > 1;
        // A clock checks itself at most once a minute. The checks here can detect only a slow clock, so they must not
        // displace the more thorough ones of puts and claims.
        this.clock = new QueueClock(client, path, options.clockMillis());
        this.changed = changed;
        this.watch =
                new QueueWatch(context, path, List.of(layout.statePath, path, layout.claimPath), this, changed, failed);
        this.line = new WaitingLine(
                Long.toHexString(UUID.randomUUID().getLeastSignificantBits()),
                new TicketStore(client, layout),
                () -> index,
                System::nanoTime,
                watch::wakeAt);
        this.warnings = new FailureLog(SafeLogger.of(WorkQueue.class), path);
        this.blockedWarnings = new FailureLog(SafeLogger.of(WorkQueue.class), path);
        this.sweepFailures = new FailureLog(SafeLogger.of(WorkQueue.class), layout.statePath);
    }

    // ---- choosing ----

    /**
     * Reserves the next item for one of the given number of calls, or returns null if they must wait.
     *
     * @param ahead whether they claim ahead, and so must stop at an item that has been claimed before
     */
    @Nullable
    Choice reserveNext(int calls, boolean ahead) {
        index.advanceTo(clock.nowMillis());
        if (!index.hasFree() || System.nanoTime() - othersFirstUntilNanos >= 0) {
            index.admitBlocked();
        }
        if (waits > 0 || !watch.refresh(paused || !index.hasFree()) || !mayClaim()) {
            return null;
        }
        index.restoreDeferredIfNoneFree();
        WaitingLine.Turn turn = line.nextTurn(calls, item -> !ahead || !index.hasAttempts(item));
        if (turn == null) {
            return null;
        }
        index.setReserved(turn.item(), true);
        long generation = watch.generation();
        // A closed watch would not notice that the queue is recreated.
        BooleanSupplier sameGeneration = () -> generation == watch.generation() && !watch.isClosed();
        return new Choice(
                turn.item(), turn.ticket(), index.incarnation(), index.hasAttempts(turn.item()), sameGeneration);
    }

    /** Returns how many items may be claimed ahead: those that are left after the given calls and all other clients' tickets. */
    int backlog(int calls) {
        String first = index.firstFree();
        if (!allowsClaimsAhead || first == null || index.hasAttempts(first) || waits > 0 || !mayClaim()) {
            return 0;
        }
        // An item that may crash the process again should take no others with it.
        return CrashRetrySlot.of(context).item() != null
                ? 0
                : Math.max(0, index.free().size() - calls - line.rivals());
    }

    private boolean mayClaim() {
        // Claim nothing while the client is closing, because closing the session would look like a consumer crash.
        return watch.isCurrent() && !paused && !context.isClosing();
    }

    /** Returns whether the queue is paused, by the latest event or listing. */
    boolean isPaused() {
        return watch.exists(layout.pausedPath, paused);
    }

    /** Returns whether the queue is known to have no free item, or to be paused. */
    boolean isDrained() {
        return waits == 0 && watch.isCurrent() && (paused || !index.hasFree());
    }

    /** Keeps a place in line for each of the given number of calls, and wakes them when the next item is due. */
    void waitForItems(int calls) {
        awaited = calls > 0;
        boolean choosing = waits == 0 && mayClaim();
        QueueIndex.Scheduled next = index.firstScheduled();
        if (choosing && calls > 0 && next != null) {
            // The next item is not due yet by our clock, so check that clock against the server's.
            clock.compareWith(ZnodePath.child(path, next.item()), 0);
            long waitMillis =
                    Math.min(QueueWatch.RECHECK.toMillis(), Math.max(1, next.dueMillis() - clock.nowMillis()));
            watch.wakeAt(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis));
        }
        if (!client.state().isFinal()) {
            line.adjust(calls, choosing);
        }
    }

    /** Chooses no item until the future has completed. */
    void waitUntil(CompletableFuture<?> future) {
        waits++;
        future.whenComplete((done, error) -> {
            waits--;
            context.execute(changed);
        });
    }

    /** See {@link WaitingLine#joinWith}. */
    CompletableFuture<?> joinLineWith(WaitingLine.Carrier transaction, int calls) {
        return line.joinWith(transaction, calls);
    }

    // ---- a reserved item ----

    /**
     * Returns whether an item may still be claimed now that its attempts have been read. Watch events arrive before
     * replies, so the index includes any retry delay that was written together with them.
     *
     * @param retriesCrash whether the claim needs the client's {@link CrashRetrySlot}. If the slot is in use, the item
     *     is not chosen again until it is free
     * @param claimEnded releases the slot
     */
    boolean confirm(Choice choice, boolean retriesCrash, CompletableFuture<?> claimEnded) {
        if (!mayClaim() || choice.incarnation() != index.incarnation() || !index.isClaimable(choice.item())) {
            return false;
        }
        if (!retriesCrash) {
            return true;
        }
        CrashRetrySlot slot = CrashRetrySlot.of(context);
        if (slot.tryAcquire(ZnodePath.child(path, choice.item()), onSlotReleased)) {
            claimEnded.thenRun(slot::release);
            return true;
        }
        index.setAside(choice.item());
        warnings.warn("skipping " + choice.item() + " until this client has finished " + slot.item()
                + ", because consumers crashed on both items");
        return false;
    }

    private void restoreItemsSetAside() {
        index.restoreSetAside();
        changed.run();
    }

    /** See {@link QueueIndex#isClaimable}. */
    boolean isClaimable(Choice choice) {
        return index.isClaimable(choice.item());
    }

    /** Returns the notes of the item's elapsed retry delays. */
    List<ItemNote> delaysOf(Choice choice) {
        return index.delaysOf(choice.item());
    }

    /** Takes the outcome of a claim into account for later choices. */
    void claimEnded(Choice choice, ClaimOutcome outcome) {
        line.endTurn(choice.ticket(), outcome == Lost.RACE);
        watch.claimEnded(outcome, index.isClaimable(choice.item()));
        if (outcome instanceof Failed failed && failed.defer()) {
            defer(choice);
        }
    }

    /** Moves an item that cannot be taken behind all the others. */
    void defer(Choice choice) {
        index.defer(choice.item());
    }

    /**
     * Records that the handler could not start an item, and returns the delay before its next try.
     *
     * @param reason the obstacle, for the warning about an item that keeps waiting
     */
    Duration block(Choice choice, Duration tried, String reason) {
        long now = clock.nowMillis();
        Duration waited = Duration.ofMillis(now - index.block(choice.item(), now - tried.toMillis()));
        if (waited.compareTo(BLOCKED_WARNING_AGE) >= 0) {
            blockedWarnings.warn("the item " + choice.item() + " has been waiting for " + waited.toSeconds()
                    + "s and will be tried again: " + reason + "; waitingItems=" + index.blockedCount());
        }
        // Without the jitter, the items would be tried in a fixed rhythm, which could always favor the same one.
        return ExponentialBackoff.randomized(
                BLOCKED_DELAY.plus(BLOCKED_DELAY_PER_ITEM.multipliedBy(index.blockedCount())));
    }

    /** Records that the handler has started an item. */
    void unblock(Choice choice) {
        index.unblock(choice.item());
    }

    /** Lets the items that are not blocked go first for the given time. */
    void preferOthersFor(Duration time) {
        othersFirstUntilNanos = System.nanoTime() + time.toNanos();
    }

    /** Ignores a znode that is not an item until the next listing. */
    void skip(Choice choice) {
        index.setItem(choice.item(), false);
    }

    /** See {@link WaitingLine#yieldersAfterFailure}. */
    List<String> yieldersAfterFailure(List<String> earlier) {
        return line.yieldersAfterFailure(earlier);
    }

    void unreserve(Choice choice) {
        index.setReserved(choice.item(), false);
        context.execute(changed);
    }

    // ---- listings and watch events ----

    @Override
    public CompletableFuture<QueueIndex> readIndex() {
        CompletableFuture<Optional<NodeChildren>> items = QueueLayout.list(client, path);
        CompletableFuture<List<String>> claims = QueueLayout.names(client, layout.claimPath);
        CompletableFuture<Void> tickets =
                QueueLayout.names(client, layout.waitersPath).thenAccept(line::listed);
        CompletableFuture<List<ItemNote>> notes = layout.listNotes();
        CompletableFuture<Void> pause = layout.isPaused(client).thenAccept(listed -> paused = listed);
        return CompletableFuture.allOf(items, claims, tickets, notes, pause, layout.collisions.checkTake())
                .thenCompose(done ->
                        indexOf(items.getNow(Optional.empty()), claims.getNow(List.of()), notes.getNow(List.of())));
    }

    private CompletableFuture<QueueIndex> indexOf(
            Optional<NodeChildren> queue, List<String> claimsAndHolders, List<ItemNote> notes) {
        long incarnation = queue.map(found -> found.stat().czxid()).orElse(0L);
        List<String> items = queue.map(NodeChildren::names).orElse(List.of()).stream()
                .filter(ItemChooser::isItem)
                .toList();
        List<String> claims = claimsAndHolders.stream()
                .filter(name -> isItem(name) && ItemClaim.itemOfHolder(name) == null)
                .toList();
        long now = clock.nowMillis();
        return watch.buildIndex(items.size(), () -> new QueueIndex(order, incarnation, items, claims, notes, now));
    }

    @Override
    public void replaceIndex(QueueIndex listed) {
        listed.inherit(index);
        index = listed;
        if (listed.hasOrphans()) {
            sweepSoon();
        }
    }

    @Override
    public void apply(String node, boolean exists) {
        String parent = ZnodePath.parent(node);
        String name = ZnodePath.name(node);
        if (node.equals(path)) {
            // Item metadata refers to the czxid of the queue's znode, which we learn only from a listing.
            watch.invalidate();
        } else if (node.equals(layout.pausedPath)) {
            paused = exists;
        } else if (parent.equals(path)) {
            applyItem(name, exists);
        } else if (parent.equals(layout.claimPath)) {
            applyClaim(name, exists);
        } else if (parent.equals(layout.waitersPath)) {
            line.ticketChanged(name, exists);
        } else {
            applyNote(node, exists);
        }
    }

    /** A busy queue has about ten events for each item, and most of them come while all calls have their claims. */
    @Override
    public boolean isAwaited() {
        return awaited;
    }

    private void applyItem(String name, boolean exists) {
        if (isItem(name)) {
            index.setItem(name, exists);
        }
        if (index.isOrphaned(name)) {
            sweepSoon();
        }
    }

    private void applyClaim(String name, boolean exists) {
        if (!isItem(name)) {
            return;
        }
        if (ItemClaim.itemOfHolder(name) == null) {
            index.setClaim(name, exists);
        }
        if (exists) {
            line.claimCreated(name);
        }
    }

    private void applyNote(String node, boolean exists) {
        ItemNote note = layout.noteAt(node);
        if (note == null) {
            return;
        }
        index.setNote(note, exists);
        if (exists && (note.incarnation() != index.incarnation() || index.isOrphaned(note.item()))) {
            sweepSoon();
        }
    }

    private static boolean isItem(String name) {
        return name.startsWith(QueueLayout.PREFIX);
    }

    private void sweepSoon() {
        if (sweepTimer != Timer.NONE || watch.isClosed() || client.state().isFinal()) {
            return;
        }
        sweepTimer = context.scheduleWhileOpen(Duration.ofNanos(SWEEP_BACKOFF.pauseNanos(failedSweeps + 1)), () -> {
            sweepTimer = Timer.NONE;
            if (index.hasOrphans()) {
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

    void close() {
        watch.close();
        sweepTimer.cancel();
        line.close();
        waitForItems(0);
        CrashRetrySlot.of(context).stopWaiting(onSlotReleased);
    }
}
