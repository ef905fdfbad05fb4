package dev.baton.recipes.group;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.ChildrenSnapshots;
import dev.baton.recipes.internal.node.OrderedNotifier;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows the members of a group. {@link #snapshot()} sends no request. While there is no connection, the view keeps
 * the last known members and marks them as not current. Thread-safe.
 */
public final class GroupView implements AutoCloseable {
    private static final GroupSnapshot UNKNOWN = new GroupSnapshot(List.of(), false);

    private final BatonClient client;
    private final Callbacks callbacks;
    private final SerialExecutor serial = new SerialExecutor();
    private final OrderedNotifier<GroupSnapshot> listeners = new OrderedNotifier<>();
    private final ChildrenSnapshots children;
    private final boolean immediate;

    // The executor guards these.
    private final Debouncer debouncer;
    private GroupSnapshot published = UNKNOWN;
    private @Nullable ScheduledFuture<?> timer;

    private volatile GroupSnapshot latest = UNKNOWN;
    private volatile boolean closed;

    GroupView(BatonClient client, String path, GroupViewOptions options) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.immediate = options.quietPeriod().isZero();
        this.debouncer = new Debouncer(RecipeTimer.boundedNanos(options.quietPeriod()));
        this.children = ChildrenSnapshots.start(
                client, path, options.readsData(), snapshot -> serial.execute(() -> onSnapshot(snapshot)));
    }

    /** Returns the members that are known now. */
    public GroupSnapshot snapshot() {
        return latest;
    }

    /** Completes when the view has read all members for the first time. Fails if the client is closed before. */
    @CheckReturnValue
    public CompletableFuture<GroupSnapshot> ready() {
        return callbacks.unwrappedResult(children.ready().thenApply(GroupView::snapshotOf));
    }

    /** Waits for {@link #ready()}. Returns whether the view was ready in time. */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return RecipeUtils.isInTime(client, this::ready, timeout);
    }

    /**
     * Calls a listener with the current members first, as soon as they are known, and then after each change.
     *
     * @param listener the view calls it once at a time, on the client's callback thread. The view logs what it throws
     */
    public ListenerRegistration addListener(Consumer<GroupSnapshot> listener) {
        return callbacks.subscribe(listeners, listener);
    }

    /** Stops following the group. {@link #snapshot()} still returns the last known members. */
    @Override
    public void close() {
        closed = true;
        children.close();
        serial.execute(() -> RecipeUtils.cancel(timer));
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
            RecipeUtils.cancel(timer);
            timer = RecipeTimer.afterNanos(debouncer.onChange(System.nanoTime()), () -> serial.execute(this::publish));
        }
    }

    /** Does nothing if the group has returned to the last published state. */
    private void publish() {
        debouncer.reset();
        GroupSnapshot now = latest;
        if (!closed && !now.equals(published)) {
            published = now;
            listeners.publish(now);
            listeners.deliver();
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
