package dev.baton.recipes.internal.queue.delivery;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.data.AddWatchMode;
import dev.baton.data.WatchEventType;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Failed;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Lost;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Taken;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps a {@link QueueIndex} up to date. It lists the queue once per connection. After that, recursive watches report
 * each znode that is created or deleted, so an urgent or released item takes its place immediately. Confined to the
 * event loop.
 */
public final class QueueWatch {
    /** The owner of the index. */
    public interface Target {
        /** Lists the queue and builds a new index. */
        CompletableFuture<QueueIndex> readIndex();

        void replaceIndex(QueueIndex listed);

        /** Updates the index after a watched znode was created or deleted. */
        void apply(String node, boolean exists);
    }

    /** The maximum time that waiting calls rely on watches and the local clock before they check again. */
    static final Duration RECHECK = Duration.ofMinutes(1);

    /** Listings of at least this many names are sorted on a worker thread, so that they do not delay pings. */
    private static final int LARGE_LISTING = 1_000;

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final List<String> subtrees;
    private final Target target;
    private final Runnable changed;
    private final Consumer<Throwable> failed;
    private final FailureLog failureLog;

    /** The paths that had an event while the current listing was in flight, each mapped to whether it now exists. */
    private final Map<String, Boolean> changedWhileListing = new LinkedHashMap<>();

    private final List<ListenerRegistration> watches = new ArrayList<>();
    private long watchedSession;
    private boolean listing;

    /** Whether the index may have missed a change. */
    private boolean dirty = true;

    private int failedListings;
    private int failedClaims;
    private Timer backoff = Timer.NONE;
    private List<ListenerRegistration> listeners = List.of();
    private long relistAtNanos;
    private Timer wakeTimer = Timer.NONE;
    private long wakeAtNanos;
    private long generation;
    private boolean closed;

    /**
     * Creates a watch, which sends no request before the first {@link #refresh}.
     *
     * @param subtrees the roots of the subtrees to watch
     * @param changed asks the waiting calls to look at the index in a later task. It runs just before each change
     * @param failed receives the error if the queue cannot be listed and a retry would not help
     */
    public QueueWatch(
            RecipeContext context,
            String path,
            List<String> subtrees,
            Target target,
            Runnable changed,
            Consumer<Throwable> failed) {
        this.context = context;
        this.client = context.client();
        this.path = path;
        this.subtrees = subtrees;
        this.target = target;
        this.changed = changed;
        this.failed = failed;
        this.failureLog = new FailureLog(QueueLayout.LOG, path);
    }

    /** Returns whether the index is up to date. */
    boolean isCurrent() {
        return !listing && !dirty && !closed;
    }

    /**
     * Returns whether the index is up to date, and otherwise starts a listing. Only a call that wants an item does this.
     *
     * @param looksEmpty whether the index has no free item
     */
    public boolean refresh(boolean looksEmpty) {
        if (closed || listing || backoff != Timer.NONE) {
            return false;
        }
        listenToStates();
        // The server sends no events for an item or a claim that this client may not read, so a queue that looks empty
        // is listed again from time to time.
        if (dirty || (looksEmpty && System.nanoTime() - relistAtNanos >= 0)) {
            list();
        } else if (looksEmpty) {
            wakeAt(relistAtNanos);
        }
        return isCurrent();
    }

    /**
     * Returns a number that changes whenever a name may have come to refer to a different item. That happens when the
     * queue's znode is deleted, which restarts the sequence numbers, and when the connection state changes, which can
     * hide such a deletion. An item from an earlier generation must be re-read before it is deleted by name.
     */
    public long generation() {
        return generation;
    }

    /**
     * Returns whether a znode exists, including the events that the target gets only after the current listing.
     *
     * @param known what the target knows
     */
    boolean exists(String node, boolean known) {
        return changedWhileListing.getOrDefault(node, known);
    }

    /** Forces the queue to be listed again before the next item is chosen. */
    void invalidate() {
        dirty = true;
    }

    /**
     * Lists the queue again if the outcome of a claim casts doubt on the index.
     *
     * @param looksClaimable whether the index still shows the item as unclaimed
     */
    public void claimEnded(ClaimOutcome outcome, boolean looksClaimable) {
        if (outcome instanceof Taken) {
            failedClaims = 0;
        } else if (outcome == Lost.RACE) {
            // Watch events arrive before replies, so the index normally already shows that the item is gone or claimed.
            // If it does not, the same item would be chosen in a loop.
            dirty |= looksClaimable;
        } else if (outcome instanceof Failed failure && failure.retry()) {
            backOff(++failedClaims);
        }
    }

    /**
     * Reports a change no later than at the given {@link System#nanoTime}. Only the earliest time is kept, so the caller
     * must ask again after each report.
     */
    void wakeAt(long deadlineNanos) {
        long delayNanos = deadlineNanos - System.nanoTime();
        boolean earliest = wakeTimer == Timer.NONE || deadlineNanos - wakeAtNanos < 0;
        if (delayNanos <= 0) {
            changed.run();
        } else if (earliest && !closed && !client.state().isFinal()) {
            wakeTimer.cancel();
            wakeAtNanos = deadlineNanos;
            wakeTimer = context.scheduleNanos(delayNanos, () -> {
                wakeTimer = Timer.NONE;
                changed.run();
            });
        }
    }

    private void backOff(int attempt) {
        dirty = true;
        if (backoff == Timer.NONE) {
            backoff = context.scheduleNanos(Requests.backoffNanos(attempt), this::startOver);
        }
    }

    private void startOver() {
        context.execute(() -> {
            backoff.cancel();
            backoff = Timer.NONE;
            dirty = true;
            changed.run();
        });
    }

    private void listenToStates() {
        if (listeners.isEmpty()) {
            listeners = List.of(
                    context.addAuthListener(this::startOver),
                    context.addStateListener(change -> stateChanged(change.state())));
        }
    }

    private void stateChanged(ConnectionState state) {
        generation++;
        // No item may be chosen until the queue has been listed again. A request to take it would wait for the next
        // connection, by which time its name may belong to a different item.
        dirty = true;
        if (state.isFinal()) {
            wakeTimer.cancel(); // do not let a timer outlive the client
        }
        if (state == ConnectionState.CONNECTED || state.isFinal()) {
            startOver();
        }
    }

    private void list() {
        listing = true;
        dirty = false;
        // Add the watches first, so that every change is either in the listing or reported by an event.
        watch().thenCompose(watching -> target.readIndex())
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
    public CompletableFuture<QueueIndex> buildIndex(int items, Supplier<QueueIndex> builder) {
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
                CompletableFuture.allOf(subtrees.stream().map(this::watch).toArray(CompletableFuture<?>[]::new));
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
        changed.run();
        if (listing) {
            changedWhileListing.put(event.path(), created);
        } else {
            target.apply(event.path(), created);
        }
    }

    private void listed(QueueIndex found) {
        changed.run();
        failedListings = 0;
        relistAtNanos = System.nanoTime() + RECHECK.toNanos();
        target.replaceIndex(found);
        // Replay the events that arrived during the listing. This is safe because a znode's last event is either newer
        // than the listing or consistent with it.
        changedWhileListing.forEach(target::apply);
        changedWhileListing.clear();
    }

    private void listingFailed(Throwable error) {
        dirty = true;
        if (Failures.isFinal(error) || Failures.failureOf(error) == NodeFailure.REFUSED) {
            failed.accept(error);
        } else if (!closed) {
            failureLog.failed("cannot list the items of a queue; consumers keep waiting", error);
            backOff(++failedListings);
        }
    }

    boolean isClosed() {
        return closed;
    }

    public void close() {
        closed = true;
        generation++; // a closed watch would not notice that the queue is recreated
        listeners.forEach(ListenerRegistration::close);
        wakeTimer.cancel();
        removeWatches();
    }

    private void removeWatches() {
        watchedSession = 0;
        watches.forEach(ListenerRegistration::close);
        watches.clear();
    }
}
