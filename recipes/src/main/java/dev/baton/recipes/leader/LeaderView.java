package dev.baton.recipes.leader;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.OrderedNotifier;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Follows the leader at a path, without taking part in the election. Listeners receive the leaders in the order of
 * their leaderships, and never an earlier leader again. The view can miss short leaderships. While the connection is
 * broken, it keeps the leader that it knows. Thread-safe.
 */
public final class LeaderView implements AutoCloseable {
    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final OrderedNotifier<Optional<Participant>> listeners = new OrderedNotifier<>();
    private final AtomicBoolean started = new AtomicBoolean();

    private volatile ListenerRegistration watch = () -> {};
    private volatile Optional<Participant> leader = Optional.empty();
    private volatile boolean closed;

    // only the listener of the watch uses these
    private boolean known;
    private long lastToken;

    private LeaderView(BatonClient client, String path) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = path;
    }

    /** Returns a view of the election at a path. Sends no request. */
    @CheckReturnValue
    public static LeaderView on(BatonClient client, String path) {
        return new LeaderView(client, RecipeUtils.path(path));
    }

    /**
     * Follows the leader until {@link #close}. Returns at once. The first read or listener starts the view, too. A second
     * call does nothing.
     */
    public LeaderView start() {
        if (!started.getAndSet(true) && !closed) {
            watch = NodeWatch.follow(client, path, this::read, this::take);
            if (closed) {
                watch.close();
            }
        }
        return this;
    }

    /** Returns the leader that this view knows; empty if there is none, or if no server has answered yet. */
    public Optional<Participant> leader() {
        start();
        return leader;
    }

    /**
     * Adds a listener, which receives the current leader first, as soon as a server has answered, and then each change,
     * in order. The value is empty while there is no leader. A new {@link Participant#value()} is a change, too; the
     * view can miss values that follow each other quickly. The listener must not block.
     */
    public ListenerRegistration addListener(Consumer<Optional<Participant>> listener) {
        start();
        return callbacks.subscribe(listeners, listener);
    }

    /** Asks the leader to end its leadership, as {@link LeaderLatch#requestRevocation()}. */
    public Optional<Participant> requestRevocation() throws InterruptedException {
        return RecipeUtils.await(client, this::requestRevocationAsync);
    }

    /** Asks the leader to end its leadership, as {@link LeaderLatch#requestRevocation()}. */
    @CheckReturnValue
    public CompletableFuture<Optional<Participant>> requestRevocationAsync() {
        return callbacks.unwrappedResult(ElectionParticipants.askLeader(client, path));
    }

    /** Reads the leader, and the published value if the znode of the election has data. */
    private CompletableFuture<Optional<Participant>> read() {
        return client.getChildrenAsync(path)
                .thenCompose(children -> {
                    CompletableFuture<Optional<LeaderMetadata>> published =
                            children.stat().dataLength() == 0
                                    ? CompletableFuture.completedFuture(Optional.empty())
                                    : LeaderMetadata.read(client, path);
                    return readFirst(QueuePosition.inOrder(AdmissionRule.participants(children.names())))
                            .thenCombine(
                                    published, (first, value) -> first.map(one -> LeaderMetadata.addTo(one, value)));
                })
                // There is no election, or the first znode was deleted after the list. The watch reports what follows.
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof NoNodeException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(error));
    }

    private CompletableFuture<Optional<Participant>> readFirst(List<String> inOrder) {
        if (inOrder.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        String node = ZnodePath.child(path, inOrder.get(0));
        return client.getDataAsync(node).thenApply(data -> Optional.of(ElectionParticipants.participantOf(node, data)));
    }

    private void take(Optional<Participant> seen) {
        long token = seen.map(Participant::fencingToken).orElse(0L);
        boolean same = token == leader.map(Participant::fencingToken).orElse(0L);
        boolean outdated = seen.isPresent() && token < lastToken;
        // a request for revocation can replace the id
        Optional<Participant> next =
                same ? leader.map(known -> known.withValue(seen.flatMap(Participant::value))) : seen;
        if (closed || outdated || known && next.equals(leader)) {
            return;
        }
        known = true;
        lastToken = Math.max(lastToken, token);
        leader = next;
        listeners.publish(next);
        listeners.deliver();
    }

    /** Stops following the leader. {@link #leader()} keeps its last result. */
    @Override
    public void close() {
        closed = true;
        watch.close();
    }

    @Override
    public String toString() {
        return "LeaderView[" + path + ", " + leader + "]";
    }
}
