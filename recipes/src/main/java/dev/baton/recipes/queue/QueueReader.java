package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.internal.CallbackFuture;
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
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a queue's items, and offers the first free item to each call that wants one.
 *
 * <p>The reader lists the queue once per connection. After that, recursive watches report each znode that is created or
 * deleted, so an urgent or released item takes its place immediately.
 *
 * <p>Confined to the event loop. Reports from takers are handled in a later task, because they can arrive during an
 * offer.
 */
abstract sealed class QueueReader permits SimpleQueueReader, WorkQueueReader {
    private static final SafeLogger LOG = SafeLogger.of(QueueReader.class);

    /** The maximum time that waiting calls rely on watches and the local clock before the reader checks again. */
    static final Duration RECHECK = Duration.ofMinutes(1);

    /** Listings of at least this many names are sorted on a worker thread, so that they do not delay pings. */
    private static final int LARGE_LISTING = 1_000;

    final RecipeContext context;
    final BatonClient client;
    final String path;

    private final FailureLog failureLog;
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

    private int failedListings;
    private int failedTakes;
    private Timer backoff = Timer.NONE;
    private @Nullable ListenerRegistration states;
    private ListenerRegistration credentials = () -> {};
    private Timer relistTimer = Timer.NONE;
    private long relistAtNanos;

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

    /** Creates a reader that has not listed the queue yet. */
    QueueReader(BatonClient client, String path) {
        this.context = RecipeContext.of(client);
        this.client = client;
        this.path = path;
        this.index = QueueIndex.ofItems(List.of());
        this.failureLog = new FailureLog(LOG, path);
    }

    /** Returns the roots of the subtrees to watch. */
    abstract List<String> watchedPaths();

    /** Lists the queue and builds a new index. */
    abstract CompletableFuture<QueueIndex> readIndex();

    /** Updates the index after a watched znode was created or deleted. */
    abstract void apply(String node, boolean exists);

    /** Returns the free item to offer to the next call, or null if that call must wait. */
    abstract @Nullable String chooseItem();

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

    /** Returns the index, which the next listing replaces. */
    QueueIndex index() {
        return index;
    }

    /** Returns whether the given index is still the current one and is being kept up to date. */
    boolean isCurrent(QueueIndex known) {
        return known == index && !listing && !dirty && !closed;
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
            failedTakes = 0;
            unreserve(name, /* lostRace= */ false);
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
            unreserve(name, /* lostRace= */ true);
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
            unreserve(name, /* lostRace= */ false);
            enqueue(taker, takers::addFirst);
        });
    }

    /** Reports that an offered item may still be in the queue, where it keeps its place. */
    void putBack(String name) {
        context.execute(() -> {
            unreserve(name, /* lostRace= */ false);
            serve();
        });
    }

    /**
     * Reports that the attempt to take the offered item must be repeated, for example because a request failed. The
     * item keeps its place in the queue, and the given taker is put first in line for the next free item.
     */
    void putBackAndOfferAnother(String name, Taker taker) {
        context.execute(() -> {
            unreserve(name, /* lostRace= */ false);
            backOff(++failedTakes);
            enqueue(taker, takers::addFirst);
        });
    }

    /** Lists the queue again after a backoff, and offers nothing until then. */
    private void backOff(int attempt) {
        dirty = true;
        if (backoff == Timer.NONE) {
            backoff = context.scheduleNanos(Requests.backoffNanos(attempt), this::refresh);
        }
    }

    /** Ends this client's reservation of an offered item. */
    void unreserve(String name, boolean lostRace) {
        index.setReserved(name, false);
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
    void invalidate() {
        dirty = true;
    }

    private void refresh() {
        context.execute(() -> {
            backoff.cancel();
            backoff = Timer.NONE;
            invalidate();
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
                serve();
            }
        });
    }

    boolean isClosed() {
        return closed;
    }

    int waitingCalls() {
        return takers.size();
    }

    /** Offers the free items to the waiting calls, after listing the queue if necessary. */
    void serve() {
        if (closed) {
            failAll(new IllegalStateException("this queue instance for " + path + " is closed; create a new one"));
            return;
        }
        if (!hasTaker() || listing || backoff != Timer.NONE) {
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
        // Items that could not be read get another chance only when nothing else is free.
        if (index.freeAt(0) == null) {
            index.restoreDeferred();
        }
        while (hasTaker()) {
            String name = chooseItem();
            if (name == null) {
                break;
            }
            index.setReserved(name, true);
            takers.remove().offer(name);
        }
        // Let waiting calls time out only if no item is free. A free item at this point is meant for another consumer,
        // but that consumer may have crashed, in which case we will get the item.
        if (index.freeAt(0) == null) {
            expireTakers();
            scheduleRelisting();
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

    private void scheduleRelisting() {
        if (relistTimer == Timer.NONE && !takers.isEmpty()) {
            relistTimer = context.scheduleNanos(Math.max(1, relistAtNanos - System.nanoTime()), () -> {
                relistTimer = Timer.NONE;
                serve();
            });
        }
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
                    stop(); // do not let a timer outlive the client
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
        watch().thenCompose(watching -> readIndex())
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

    /** Builds an index from a listing of the given number of items, on a worker thread if that would take long. */
    CompletableFuture<QueueIndex> buildIndex(int items, Supplier<QueueIndex> builder) {
        return items < LARGE_LISTING ? CompletableFuture.completedFuture(builder.get()) : context.offload(builder::get);
    }

    /** Adds the watches, unless the current session has them. */
    private CompletableFuture<Void> watch() {
        long session = client.sessionId();
        if (session != 0 && session == watchedSession) {
            return CompletableFuture.completedFuture(null);
        }
        removeWatches();
        CompletableFuture<Void> all =
                CompletableFuture.allOf(watchedPaths().stream().map(this::watch).toArray(CompletableFuture<?>[]::new));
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
        if (listing) {
            changedWhileListing.put(event.path(), created);
        } else {
            apply(event.path(), created);
            serve();
        }
    }

    /** Replaces the index with that of a new listing. */
    void listed(QueueIndex found) {
        failedListings = 0;
        relistAtNanos = System.nanoTime() + RECHECK.toNanos();
        found.inherit(index);
        index = found;
        // Replay the events that arrived during the listing. This is safe because a znode's last event is either newer
        // than the listing or consistent with it.
        changedWhileListing.forEach(this::apply);
        changedWhileListing.clear();
        serve();
    }

    private void listingFailed(Throwable error) {
        dirty = true;
        if (Failures.isFinal(error) || Failures.failureOf(error) == NodeFailure.REFUSED) {
            failAll(error);
        } else if (!closed) {
            failureLog.failed("cannot list the items of a queue; consumers keep waiting", error);
            backOff(++failedListings);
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
            stop();
            removeWatches();
            serve();
        });
    }

    /** Stops the background work, because the reader or its client is closed. */
    void stop() {
        relistTimer.cancel();
    }

    private void removeWatches() {
        watchedSession = 0;
        watches.forEach(ListenerRegistration::close);
        watches.clear();
    }
}
