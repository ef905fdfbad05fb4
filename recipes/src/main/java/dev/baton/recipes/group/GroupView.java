package dev.baton.recipes.group;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.EventFutures;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.internal.node.ChildrenSnapshots;
import dev.baton.recipes.internal.node.Listeners;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A local, continuously updated view of a group's members. {@link #snapshot()} sends no request. While disconnected,
 * the view keeps the last known members and marks them as not current. Thread-safe.
 */
public final class GroupView implements AutoCloseable {
    private static final GroupSnapshot UNKNOWN = new GroupSnapshot(List.of(), false);

    private final RecipeContext context;
    private final Listeners<GroupSnapshot> listeners = new Listeners<>();
    private final ChildrenSnapshots children;
    private final boolean immediate;
    private final EventFutures<GroupSnapshot> readyFutures = new EventFutures<>(this::observeReady);

    private final Debouncer debouncer;
    private GroupSnapshot published = UNKNOWN;
    private Timer timer = Timer.NONE;

    private volatile GroupSnapshot latest = UNKNOWN;

    GroupView(BatonClient client, String path, GroupViewOptions options) {
        this.context = RecipeContext.of(client);
        this.immediate = options.quietPeriod().isZero();
        this.debouncer = new Debouncer(RecipeContext.nanos(options.quietPeriod()));
        this.children = ChildrenSnapshots.start(client, path, options.readsData(), this::onSnapshot);
    }

    /** Returns the currently known members. */
    public GroupSnapshot snapshot() {
        return latest;
    }

    /**
     * Returns a future that completes when the view has first read all members, or fails if the client is closed before
     * then.
     */
    @CheckReturnValue
    public CompletableFuture<GroupSnapshot> ready() {
        return readyFutures.get();
    }

    private CompletableFuture<GroupSnapshot> observeReady() {
        return context.callNow(() -> Futures.mapped(children.ready(), first -> latest));
    }

    /** Waits for {@link #ready()} to complete. Returns whether the view was ready before the timeout. */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return context.awaitCompletion(this::ready, timeout);
    }

    /**
     * Adds a listener, which receives the current members as soon as they are known, and then each change.
     *
     * @param listener called serially on the client's callback thread. Exceptions that it throws are logged
     */
    public ListenerRegistration addListener(Consumer<GroupSnapshot> listener) {
        return listeners.add(context::callback, listener);
    }

    /** Stops tracking the group. {@link #snapshot()} still returns the last known members. */
    @Override
    public void close() {
        listeners.close();
        children.close();
        context.execute(() -> timer.cancel());
    }

    private void onSnapshot(ChildrenSnapshots.Snapshot snapshot) {
        GroupSnapshot next = snapshotOf(snapshot);
        if (next.equals(latest)) {
            return;
        }
        latest = next;
        if (immediate) {
            publish();
        } else {
            timer.cancel();
            timer = context.scheduleWhileOpen(Duration.ofNanos(debouncer.onChange(System.nanoTime())), this::publish);
        }
    }

    /** Notifies the listeners, unless the group has returned to the last published state. */
    private void publish() {
        debouncer.reset();
        if (!latest.equals(published)) {
            published = latest;
            listeners.publish(published);
        }
    }

    private static GroupSnapshot snapshotOf(ChildrenSnapshots.Snapshot snapshot) {
        return new GroupSnapshot(
                snapshot.entries().values().stream()
                        .map(entry -> new GroupMember(
                                entry.name(), entry.data(), entry.stat().czxid()))
                        .toList(),
                snapshot.current());
    }
}
