package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.data.AddWatchMode;
import dev.baton.data.WatchEventType;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tracks a queue's items and claims, and offers the first free item to each call that wants one.
 *
 * <p>The reader lists the queue once per connection. After that, recursive watches report each item and claim that is
 * created or deleted, so an urgent or released item takes its place immediately. For a work queue, the reader also
 * tracks the delay notes, and the {@link WaitingLine} decides which free item belongs to this client.
 *
 * <p>Confined to the event loop. Reports from takers are handled in a later task, because they can arrive during an
 * offer.
 */
final class QueueReader {
    private static final Logger LOG = SafeLogger.of(QueueReader.class);

    /** The maximum time that waiting calls rely on watches and the local clock before the reader checks again. */
    private static final Duration RECHECK = Duration.ofMinutes(1);

    /**
     * The delay before deleting the metadata of items that no longer exist. It is randomized, so that usually only one
     * consumer does the work.
     */
    private static final ExponentialBackoff SWEEP_BACKOFF =
            new ExponentialBackoff(Duration.ofSeconds(2), Duration.ofMinutes(5));

    /** Listings of at least this many names are sorted on a worker thread, so that they do not delay pings. */
    private static final int LARGE_LISTING = 1_000;

    private final RecipeContext context;
    private final BatonClient client;
    private final Comparator<String> order;
    private final String path;
    private final @Nullable QueueLayout layout;
    private final @Nullable WaitingLine line;
    private final @Nullable NoteSweeper sweeper;
    private final Predicate<String> isItem;
    private final FailureLog failureLog;
    private final DueTimeCheck dueTimeCheck;
    private long generation;

    private QueueIndex index;
    private final Deque<Taker> takers = new ArrayDeque<>();

    /**
     * The pending {@code poll} and {@code take} calls that must not wait any longer, each mapped to the action that
     * completes the call if no item is free.
     */
    private final Map<Taker, Runnable> expiring = new LinkedHashMap<>();

    /** The paths that had an event while the current listing was in flight, each mapped to whether it now exists. */
    private final Map<String, Boolean> changedWhileListing = new LinkedHashMap<>();

    private final List<ListenerRegistration> watches = new ArrayList<>();
    private long watchedSession;
    private boolean listing;

    /** Whether the index may have missed a change. */
    private boolean dirty = true;

    /** The number of claims that this client is deleting in order to release their items. */
    private int releasing;

    private int failures;
    private @Nullable ListenerRegistration states;
    private ListenerRegistration credentials = () -> {};
    private Timer timer = Timer.NONE;
    private Timer relistTimer = Timer.NONE;
    private long relistAtNanos;
    private Timer sweepTimer = Timer.NONE;
    private int failedSweeps;

    /** The due time for which {@link #timer} is set, or 0. */
    private long timerDueMillis;

    private volatile boolean closed;

    /** A pending call that is waiting for an item. It calls {@link QueueReader#ended} when it completes. */
    interface Taker {
        /**
         * Tries to take an item. Afterwards the implementation must call {@link QueueReader#removed},
         * {@link QueueReader#putBack} or {@link QueueReader#offerAnother}.
         */
        void offer(String name);

        /** Fails the call. */
        void fail(Throwable error);

        /** Returns whether the call has completed. */
        boolean hasEnded();
    }

    /**
     * Creates a reader that has not listed the queue yet.
     *
     * @param layout the work queue's layout, or null for a simple queue, which has no claims or item metadata
     */
    QueueReader(
            BatonClient client,
            String path,
            @Nullable QueueLayout layout,
            Predicate<String> isItem,
            Comparator<String> order,
            DueTimeCheck dueTimeCheck) {
        this.context = RecipeContext.of(client);
        this.client = client;
        this.order = order;
        this.path = path;
        this.layout = layout;
        this.line = layout == null ? null : new WaitingLine(context, layout, this::serve);
        this.sweeper = layout == null ? null : new NoteSweeper(client, layout, dueTimeCheck::nowMillis);
        this.isItem = isItem;
        this.index = new QueueIndex(order, 0, List.of(), List.of(), List.of(), 0);
        this.dueTimeCheck = dueTimeCheck;
        this.failureLog = new FailureLog(LOG, path);
    }

    /** Offers the next item to a waiting call, as soon as there is one. */
    void next(Taker taker) {
        context.execute(() -> enqueue(taker, takers::addLast));
    }

    /**
     * Offers an item to a call that does not wait. Syncs first, so that the reader has received the events for all
     * items put before this call.
     *
     * @param giveUp completes the call without an item
     */
    void nextAfterSync(Taker taker, Runnable giveUp) {
        client.syncAsync(path).whenComplete((synced, error) -> {
            if (error != null) {
                taker.fail(error);
            } else {
                context.execute(() -> {
                    markExpiring(taker, giveUp);
                    enqueue(taker, takers::addLast);
                });
            }
        });
    }

    private void enqueue(Taker taker, Consumer<Taker> add) {
        if (!taker.hasEnded()) {
            add.accept(taker);
        }
        serve();
    }

    private void markExpiring(Taker taker, Runnable giveUp) {
        if (!taker.hasEnded()) {
            expiring.put(taker, giveUp);
        }
    }

    /** Returns the names of the next free items. May only be called from {@link Taker#offer}. */
    List<String> upcoming(int count) {
        return index.firstFree(count);
    }

    /** Returns the index, which the next listing replaces. */
    QueueIndex index() {
        return index;
    }

    /** Returns whether the given index is still the current one and is being kept up to date. */
    boolean isCurrent(QueueIndex known) {
        return known == index && !listing && !dirty && !closed;
    }

    /** Returns the waiting line of a work queue. */
    WaitingLine line() {
        return Objects.requireNonNull(line);
    }

    /** Deletes the metadata znodes of items that no longer exist. The result indicates whether that succeeded. */
    CompletableFuture<Boolean> sweep() {
        return Objects.requireNonNull(sweeper).sweep();
    }

    /**
     * Returns a number that changes whenever a name may have come to refer to a different item. That happens when the
     * queue's znode is deleted, which restarts the sequence numbers, and when the connection state changes, which can
     * hide such a deletion. An item from an earlier generation must be re-read before it is deleted by name.
     */
    long generation() {
        return generation;
    }

    /**
     * Applies a timeout to a call that is waiting for an item. Even with a short timeout, the queue is checked once
     * before the call gives up, so the call never misses an item that a non-waiting call would get.
     *
     * @param giveUp completes the call without an item
     */
    void limitWait(Taker taker, CompletableFuture<?> result, Duration timeout, Runnable giveUp) {
        Runnable finalCheck = () -> client.syncAsync(path)
                .whenComplete((synced, error) -> context.execute(() -> {
                    markExpiring(taker, giveUp);
                    serve();
                }));
        Waits.onWaitTimeout(client, result, timeout, finalCheck, giveUp);
    }

    /** Reports that an offered item is no longer in the queue, or that another client has claimed it. */
    void removed(String name) {
        context.execute(() -> {
            unreserve(name);
            // Watch events arrive before replies, so the index normally already shows that the item is gone or claimed.
            // If it still shows the item as free, list the queue again rather than offer the same item in a loop.
            dirty |= index.isFree(name);
            serve();
        });
    }

    /**
     * Reports that the offered item has been removed or claimed by another client, and puts the given taker first in
     * line for the next item.
     */
    void offerAnother(String name, Taker taker) {
        context.execute(() -> {
            unreserveAfterLostRace(name);
            dirty |= index.isFree(name);
            enqueue(taker, takers::addFirst);
        });
    }

    /**
     * Reports that the given taker did not take the offered item, and puts that taker first in line for the next free
     * item.
     */
    void offerAgain(String name, Taker taker) {
        context.execute(() -> {
            unreserve(name);
            enqueue(taker, takers::addFirst);
        });
    }

    /** Reports that an offered item may still be in the queue, where it keeps its place. */
    void putBack(String name) {
        context.execute(() -> {
            unreserve(name);
            serve();
        });
    }

    /**
     * Reports that the attempt to take the offered item must be repeated, for example because a request failed. The
     * item keeps its place in the queue, and the given taker is put first in line for the next free item.
     */
    void putBackAndOfferAnother(String name, Taker taker) {
        context.execute(() -> {
            unreserve(name);
            dirty = true; // list the queue again, with backoff; offering the item again would be a busy loop
            enqueue(taker, takers::addFirst);
        });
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
            unreserve(name);
            serve();
        }));
    }

    /** Reports that an offered znode is not an item. The reader ignores it until the next listing. */
    void skip(String name) {
        context.execute(() -> {
            index.setItem(name, false);
            unreserve(name);
        });
    }

    private void unreserve(String name) {
        index.setReserved(name, false);
        if (line != null) {
            line.unreserve(name, /* lostRace= */ false);
        }
    }

    private void unreserveAfterLostRace(String name) {
        index.setReserved(name, false);
        if (line != null) {
            line.unreserve(name, /* lostRace= */ true);
        }
    }

    /** Reports that an item could not be read. If the error is permanent, the item is deferred behind all others. */
    void readFailed(String name, Throwable error) {
        if (Failures.failureOf(error) == NodeFailure.REFUSED) {
            defer(name);
        }
    }

    /** Moves an item that cannot be taken behind all the others. */
    void defer(String name) {
        context.execute(() -> index.defer(name));
    }

    /** Forces the queue to be listed again before the next offer. */
    private void refresh() {
        context.execute(() -> {
            dirty = true;
            serve();
        });
    }

    /**
     * Removes a waiting call that has completed. Doing so here saves scanning thousands of waiting calls on every
     * offer.
     */
    void ended(Taker taker) {
        context.execute(() -> {
            expiring.remove(taker);
            if (takers.remove(taker)) {
                adjustLine();
            }
        });
    }

    boolean isClosed() {
        return closed;
    }

    private void serve() {
        offerItems();
        adjustLine();
    }

    private void adjustLine() {
        if (line != null) {
            line.adjust(takers.size(), isCurrent(index) && releasing == 0, index.freeAt(0));
        }
    }

    private void offerItems() {
        if (closed) {
            failAll(new IllegalStateException("this queue instance for " + path + " is closed; create a new one"));
            return;
        }
        if (!hasTaker() || listing || releasing > 0) {
            return;
        }
        listenToStates();
        // The server sends no events for an item or a claim that this client may not read, so a queue that looks empty
        // is listed again from time to time.
        dirty |= index.freeAt(0) == null && System.nanoTime() - relistAtNanos >= 0;
        if (dirty) {
            list();
            return;
        }
        index.advanceTo(dueTimeCheck.nowMillis());
        // Items that could not be read get another chance only when nothing else is free.
        if (index.freeAt(0) == null) {
            index.restoreDeferred();
        }
        while (hasTaker()) {
            int position = line == null ? 0 : line.position();
            String name = position == WaitingLine.NOT_YET ? null : index.freeAt(position);
            if (name == null) {
                break;
            }
            index.setReserved(name, true);
            if (line != null) {
                line.reserve(name);
            }
            takers.remove().offer(name);
        }
        // Let waiting calls time out only if no item is free. A free item at this point is reserved for a client ahead
        // of us in the waiting line, but that client may have crashed, in which case we will get the item.
        if (index.freeAt(0) == null) {
            expireTakers();
        }
        if (!takers.isEmpty()) {
            scheduleRechecks();
        }
    }

    /** Returns whether any call is waiting for an item, after dropping completed calls from the front of the queue. */
    private boolean hasTaker() {
        while (!takers.isEmpty() && takers.element().hasEnded()) {
            takers.remove();
        }
        return !takers.isEmpty();
    }

    private void expireTakers() {
        expiring.entrySet().removeIf(call -> {
            // A taker that is no longer in the list of waiting takers is already trying to take an offered item, so let
            // it finish.
            boolean waiting = takers.remove(call.getKey());
            if (waiting) {
                call.getValue().run();
            }
            return waiting;
        });
    }

    private void scheduleRechecks() {
        String first = index.firstScheduled();
        if (first != null && index.dueMillis(first) != timerDueMillis) {
            // The next item is not due yet by our clock, so check that clock against the server's.
            dueTimeCheck.compareForDelay(ZnodePath.child(path, first), 0);
            timerDueMillis = index.dueMillis(first);
            long wait = Math.min(RECHECK.toMillis(), Math.max(1, timerDueMillis - dueTimeCheck.nowMillis()));
            timer.cancel();
            timer = context.schedule(Duration.ofMillis(wait), () -> {
                timerDueMillis = 0;
                serve();
            });
        }
        if (relistTimer == Timer.NONE && index.freeAt(0) == null) {
            relistTimer = context.scheduleNanos(Math.max(1, relistAtNanos - System.nanoTime()), () -> {
                relistTimer = Timer.NONE;
                serve();
            });
        }
    }

    private void sweepSoon() {
        if (sweepTimer != Timer.NONE || closed || client.state().isFinal()) {
            return;
        }
        sweepTimer = context.scheduleNanos(SWEEP_BACKOFF.pauseNanos(failedSweeps + 1), () -> {
            sweepTimer = Timer.NONE;
            if (index.hasOrphans()) {
                var unused = sweep().thenAccept(succeeded -> {
                    failedSweeps = succeeded ? 0 : failedSweeps + 1;
                    if (!succeeded) {
                        sweepSoon();
                    }
                });
            }
        });
    }

    private void listenToStates() {
        if (states == null) {
            credentials = context.addAuthListener(this::refresh);
            states = context.addStateListener(change -> {
                generation++;
                // Offer no more items until the queue has been listed again. A request to take an item would wait for
                // the next connection, by which time the item's name may belong to a different item.
                dirty = true;
                if (change.state().isFinal()) {
                    cancelTimers(); // do not let a timer outlive the client
                }
                if (change.state() == ConnectionState.CONNECTED
                        || change.state().isFinal()) {
                    refresh();
                }
            });
        }
    }

    private void list() {
        listing = true;
        dirty = false;
        // Add the watches first, so that every change is either in the listing or reported by an event.
        watch().thenCompose(watching -> readListing())
                .thenCompose(found -> indexOf(found).thenApply(sorted -> new Indexed(sorted, found.tickets())))
                .whenComplete((found, error) -> context.execute(() -> {
                    listing = false;
                    if (error == null) {
                        listed(found);
                    } else {
                        changedWhileListing.clear();
                        listingFailed(CallbackFuture.unwrapped(error));
                    }
                }));
    }

    private record Listing(
            long incarnation, List<String> items, List<String> claims, List<ItemNote> notes, List<String> tickets) {}

    private record Indexed(QueueIndex index, List<String> tickets) {}

    private CompletableFuture<Listing> readListing() {
        CompletableFuture<Optional<NodeChildren>> items = QueueLayout.list(client, path);
        CompletableFuture<List<String>> none = CompletableFuture.completedFuture(List.of());
        CompletableFuture<List<String>> claims = layout == null ? none : QueueLayout.names(client, layout.claimPath);
        CompletableFuture<List<String>> tickets = layout == null ? none : QueueLayout.names(client, layout.waitersPath);
        CompletableFuture<List<ItemNote>> notes =
                layout == null ? CompletableFuture.completedFuture(List.of()) : layout.listNotes();
        return CompletableFuture.allOf(claims, tickets, notes)
                .thenCombine(
                        items,
                        (done, queue) -> new Listing(
                                queue.map(found -> found.stat().czxid()).orElse(0L),
                                queue.map(NodeChildren::names).orElse(List.of()).stream()
                                        .filter(isItem)
                                        .toList(),
                                claims.getNow(List.of()).stream()
                                        .filter(name -> isItem.test(name) && ItemClaim.itemOfHolder(name) == null)
                                        .toList(),
                                notes.getNow(List.of()),
                                tickets.getNow(List.of())));
    }

    private CompletableFuture<QueueIndex> indexOf(Listing found) {
        long now = dueTimeCheck.nowMillis();
        Supplier<QueueIndex> sort =
                () -> new QueueIndex(order, found.incarnation(), found.items(), found.claims(), found.notes(), now);
        return found.items().size() < LARGE_LISTING
                ? CompletableFuture.completedFuture(sort.get())
                : context.offload(sort::get);
    }

    /** Adds the watches, unless the current session has them. */
    private CompletableFuture<Void> watch() {
        long session = client.sessionId();
        if (session != 0 && session == watchedSession) {
            return CompletableFuture.completedFuture(null);
        }
        removeWatches();
        CompletableFuture<Void> all = layout == null
                ? watch(path)
                : CompletableFuture.allOf(watch(layout.statePath), watch(path), watch(layout.claimPath));
        // If the session changes while the watches are being added, the CONNECTED event triggers another listing, which
        // adds them again.
        return all.thenRun(() -> watchedSession = session);
    }

    private CompletableFuture<Void> watch(String parent) {
        return client.addWatchAsync(parent, AddWatchMode.PERSISTENT_RECURSIVE, event -> {
                    if (event.type() == WatchEventType.NODE_DELETED
                            && event.path().equals(path)) {
                        generation++;
                    }
                    onEvent(event);
                })
                .thenAccept(watch -> context.execute(() -> {
                    watches.add(watch);
                    if (closed) {
                        removeWatches();
                    }
                }));
    }

    private void onEvent(WatchedEvent event) {
        boolean created = event.type() == WatchEventType.NODE_CREATED;
        if (!created && event.type() != WatchEventType.NODE_DELETED) {
            return;
        }
        // List the queue again if its znode was created or deleted. Item metadata refers to that znode's czxid, which
        // we learn only from a listing.
        dirty |= layout != null && event.path().equals(path);
        if (listing) {
            changedWhileListing.put(event.path(), created);
        } else {
            apply(event.path(), created);
            serve();
        }
    }

    private void apply(String node, boolean exists) {
        String parent = ZnodePath.parent(node);
        String name = ZnodePath.name(node);
        if (parent.equals(path)) {
            if (isItem.test(name)) {
                index.setItem(name, exists);
            }
            if (index.isOrphaned(name) || (!exists && index.hasUnmatchedMarkers())) {
                sweepSoon();
            }
        } else if (layout != null && parent.equals(layout.claimPath)) {
            applyClaim(name, exists);
        } else if (layout != null && parent.equals(layout.waitersPath)) {
            if (exists) {
                line().add(name);
            } else {
                line().remove(name, index.claimCount());
            }
        } else if (layout != null) {
            ItemNote note = layout.noteAt(node);
            if (note != null) {
                index.setNote(note, exists);
                if (exists
                        && !note.isMarker()
                        && (note.incarnation() != index.incarnation() || index.isOrphaned(note.item()))) {
                    sweepSoon();
                }
            }
        }
    }

    private void applyClaim(String name, boolean exists) {
        if (!isItem.test(name)) {
            return;
        }
        String held = ItemClaim.itemOfHolder(name);
        if (held == null) {
            index.setClaim(name, exists);
            if (exists) {
                line().claimEnds(index.isReserved(name));
            }
        } else if (exists && !index.isClaimed(held)) {
            line().claimBegins();
        }
    }

    private void listed(Indexed found) {
        failures = 0;
        relistAtNanos = System.nanoTime() + RECHECK.toNanos();
        found.index().inherit(index);
        index = found.index();
        if (line != null) {
            line.listed(found.tickets());
        }
        // Replay the events that arrived during the listing. This is safe because a znode's last event is either newer
        // than the listing or consistent with it.
        changedWhileListing.forEach(this::apply);
        changedWhileListing.clear();
        if (index.hasOrphans()) {
            sweepSoon();
        }
        serve();
    }

    private void listingFailed(Throwable error) {
        dirty = true;
        if (Failures.isFinal(error) || Failures.failureOf(error) == NodeFailure.REFUSED) {
            failAll(error);
        } else if (!closed) {
            failureLog.failed("cannot list the items of a queue; consumers keep waiting", error);
            context.scheduleNanos(Requests.backoffNanos(++failures), this::refresh);
        }
    }

    private void failAll(Throwable error) {
        List<Taker> all = List.copyOf(takers);
        takers.clear();
        all.forEach(taker -> taker.fail(error));
    }

    /** Closes the reader. Calls that are waiting for an item fail, as do later ones. */
    void close() {
        context.execute(() -> {
            closed = true;
            if (states != null) {
                states.close();
                credentials.close();
                states = null;
            }
            cancelTimers();
            if (line != null) {
                line.close();
            }
            removeWatches();
            serve();
        });
    }

    private void cancelTimers() {
        timer.cancel();
        relistTimer.cancel();
        sweepTimer.cancel();
    }

    private void removeWatches() {
        watchedSession = 0;
        watches.forEach(ListenerRegistration::close);
        watches.clear();
    }
}
