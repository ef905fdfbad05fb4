package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.data.WatcherType;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists the items of a queue and offers their names to the calls that want an item. The reader uses a listing until no
 * due item is left. Then it lists the children again and sets watches, so that waiting calls hear of new items.
 */
final class QueueReader {
    /** Curator's queues are containers. If one was removed and created again, an old name can stand for a new item. */
    private static final long STALE_NANOS = Duration.ofSeconds(10).toNanos();

    /** The longest wait for a due time: a person can set the clock of this machine. */
    private static final long CLOCK_CHECK_MILLIS = 60_000;

    private final BatonClient client;
    private final String path;
    private final @Nullable String claimPath;
    private final Predicate<String> isItem;
    private final Comparator<String> order;
    private final SerialExecutor serial = new SerialExecutor();
    private final Watcher watcher = event -> refresh();

    // only tasks of serial use these
    private final Deque<Taker> takers = new ArrayDeque<>();
    private final Deque<String> names = new ArrayDeque<>();
    private final Set<String> offered = new HashSet<>();
    private boolean listing;

    /** Whether the queue may have changed since the last listing. */
    private boolean dirty = true;

    private int listings;
    private long listedAtNanos;
    private int failures;
    private @Nullable ListenerRegistration states;
    private @Nullable ScheduledFuture<?> timer;
    private volatile boolean closed;

    /** A call that wants an item. */
    interface Taker {
        /**
         * Tries to take an item. Afterwards the taker calls {@link QueueReader#removed}, {@link QueueReader#putBack} or
         * {@link QueueReader#offerAnother}.
         */
        void offer(String name);

        /** Ends the call without an item. */
        void fail(Throwable error);

        /** Returns whether the call has ended. */
        boolean hasEnded();

        /**
         * Ends the call if it does not wait. The reader calls this when no item is due now. Returns whether the call
         * has ended.
         */
        boolean endsWithoutItem();
    }

    /**
     * Returns a reader that has not listed the queue yet.
     *
     * @param claimPath the parent of the claims, whose names are those of claimed items; null if the queue has no
     *     claims
     */
    QueueReader(
            BatonClient client,
            String path,
            @Nullable String claimPath,
            Predicate<String> isItem,
            Comparator<String> order) {
        this.client = client;
        this.path = path;
        this.claimPath = claimPath;
        this.isItem = isItem;
        this.order = order;
    }

    /** Offers the next item to a taker, as soon as there is one. */
    void next(Taker taker) {
        serial.execute(() -> {
            takers.add(taker);
            serve();
        });
    }

    /** Does the same after a sync and a new listing, which show all items that were put before this call. */
    void nextAfterSync(Taker taker) {
        client.syncAsync(path).whenComplete((synced, error) -> {
            if (error != null) {
                taker.fail(error);
            } else {
                refresh();
                next(taker);
            }
        });
    }

    /** Returns the known names that follow. Only for a taker that is in {@link Taker#offer}. */
    List<String> upcoming(int count) {
        return names.stream().limit(count).toList();
    }

    /**
     * Returns the number of listings so far: data that were read for an earlier listing are old. Only for a taker that
     * is in {@link Taker#offer}.
     */
    int listings() {
        return listings;
    }

    /** Reports that an offered item is not in the queue any more. */
    void removed(String name) {
        serial.execute(() -> offered.remove(name));
    }

    /**
     * Reports that an offered item may still be in the queue. The reader lists the queue again, because no watch
     * reports this.
     */
    void putBack(String name) {
        serial.execute(() -> {
            offered.remove(name);
            dirty = true;
            serve();
        });
    }

    /** Does the same as {@link #putBack}, and offers the next item to this taker first. */
    void putBackAndOfferAnother(String name, Taker taker) {
        serial.execute(() -> takers.addFirst(taker));
        putBack(name);
    }

    /** Reports that another client has the offered item, and offers the next item to this taker first. */
    void offerAnother(String name, Taker taker) {
        serial.execute(() -> {
            offered.remove(name);
            takers.addFirst(taker);
            serve();
        });
    }

    /** Lists the queue again before the next offer. */
    void refresh() {
        serial.execute(() -> {
            dirty = true;
            serve();
        });
    }

    /** Removes the takers that have ended. */
    void removeEnded() {
        serial.execute(() -> takers.removeIf(Taker::hasEnded));
    }

    boolean isClosed() {
        return closed;
    }

    private void serve() {
        takers.removeIf(Taker::hasEnded);
        if (closed) {
            failAll(new IllegalStateException("the queue object for " + path + " is closed; create another one"));
            return;
        }
        if (!names.isEmpty() && System.nanoTime() - listedAtNanos > STALE_NANOS) {
            names.clear();
            dirty = true;
        }
        while (!takers.isEmpty() && !names.isEmpty() && millisUntilDue(names.element()) <= 0) {
            String name = names.remove();
            offered.add(name);
            takers.remove().offer(name);
        }
        if (takers.isEmpty() || listing) {
            return;
        }
        listenToStates();
        if (dirty) {
            list();
            return;
        }
        takers.removeIf(Taker::endsWithoutItem);
        if (!takers.isEmpty() && !names.isEmpty()) {
            long wait = Math.min(CLOCK_CHECK_MILLIS, Math.max(1, millisUntilDue(names.element())));
            RecipeUtils.cancel(timer);
            timer = RecipeTimer.after(Duration.ofMillis(wait), () -> serial.execute(this::serve));
        }
    }

    private static long millisUntilDue(String name) {
        long due = QueueOrder.dueMillis(name);
        return due == 0 ? 0 : due - System.currentTimeMillis();
    }

    private void listenToStates() {
        if (states == null) {
            states = ClientHooks.addListener(client, change -> {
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
        CompletableFuture<List<String>> claimed =
                claimPath == null ? CompletableFuture.completedFuture(List.of()) : children(claimPath);
        children(path)
                .thenCombine(claimed, QueueReader::minus)
                .whenComplete((free, error) -> serial.execute(() -> {
                    listing = false;
                    if (closed) {
                        removeWatches();
                    } else if (error == null) {
                        listed(free);
                    } else {
                        listingFailed(CallbackFuture.unwrapped(error));
                    }
                }));
    }

    private void listed(List<String> free) {
        failures = 0;
        listings++;
        listedAtNanos = System.nanoTime();
        names.clear();
        free.stream()
                .filter(isItem)
                .filter(name -> !offered.contains(name))
                .sorted(order)
                .forEach(names::add);
        serve();
    }

    private static List<String> minus(List<String> items, List<String> claimed) {
        Set<String> excluded = new HashSet<>(claimed);
        List<String> free = new ArrayList<>(items);
        free.removeIf(excluded::contains);
        return free;
    }

    /**
     * Returns the names of a znode's children and watches them. If the znode does not exist, the watch reports its
     * creation.
     */
    private CompletableFuture<List<String>> children(String node) {
        CompletableFuture<List<String>> result = new CompletableFuture<>();
        client.getChildrenAsync(node, watcher).whenComplete((children, error) -> {
            if (error instanceof NoNodeException) {
                client.existsAsync(node, watcher).whenComplete((stat, failure) -> {
                    if (failure == null && stat.isPresent()) {
                        refresh(); // another client has created it in between
                    }
                    finish(result, List.of(), failure);
                });
            } else {
                finish(result, names(children), error);
            }
        });
        return result;
    }

    private static List<String> names(@Nullable NodeChildren children) {
        return children == null ? List.of() : children.names();
    }

    private static void finish(CompletableFuture<List<String>> result, List<String> names, @Nullable Throwable error) {
        if (error == null) {
            result.complete(names);
        } else {
            result.completeExceptionally(error);
        }
    }

    private void listingFailed(Throwable error) {
        dirty = true;
        if (RecipeUtils.isFinal(error) || RecipeUtils.failureOf(error) == NodeFailure.REFUSED) {
            failAll(error);
        } else {
            var unused = RecipeTimer.afterNanos(RecipeTimer.pauseNanos(++failures), this::refresh);
        }
    }

    private void failAll(Throwable error) {
        List<Taker> all = List.copyOf(takers);
        takers.clear();
        all.forEach(taker -> taker.fail(error));
    }

    /** Closes the reader. Waiting takers and later ones fail. */
    void close() {
        serial.execute(() -> {
            closed = true;
            if (states != null) {
                states.close();
                states = null;
            }
            RecipeUtils.cancel(timer);
            removeWatches();
            serve();
        });
    }

    /** Removes the watches that exist. */
    private void removeWatches() {
        RecipeUtils.unwatch(client, path, WatcherType.ANY, watcher);
        if (claimPath != null) {
            RecipeUtils.unwatch(client, claimPath, WatcherType.ANY, watcher);
        }
    }
}
