package dev.baton.recipes.leader;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.WatcherType;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.OrderedNotifier;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Follows the leader at a path, without taking part in the election. Listeners receive the leaders in the order of
 * their leaderships, and never an earlier leader again. The view can miss short leaderships. While the connection is
 * broken, it keeps the leader that it knows. Thread-safe.
 */
public final class LeaderView implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(LeaderView.class);
    private static final Duration RETRY = Duration.ofMillis(500);

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final OrderedNotifier<Optional<Participant>> listeners = new OrderedNotifier<>();
    private final AtomicInteger looks = new AtomicInteger();
    private final Watcher watcher = event -> look();
    private final ListenerRegistration states;

    private volatile Optional<Participant> leader = Optional.empty();
    private volatile boolean known;
    private volatile boolean closed;

    // written by the client's event loop only
    private volatile long session;
    private volatile long lastToken;

    private LeaderView(BatonClient client, String path) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = path;
        // the server keeps the watch until the session ends
        this.states = ClientHooks.addListener(this.client, change -> {
            if (change.current().isConnected() && change.newSessionId() != session) {
                session = change.newSessionId();
                look();
            }
        });
    }

    /** Follows the leader at a path until {@link #close}. */
    @CheckReturnValue
    public static LeaderView open(BatonClient client, String path) {
        LeaderView view = new LeaderView(client, path);
        view.look();
        return view;
    }

    /** Returns the leader that this view knows; empty if there is none, or if no server has answered yet. */
    public Optional<Participant> leader() {
        return leader;
    }

    /**
     * Adds a listener, which receives the current leader first, as soon as a server has answered, and then each change,
     * in order. The value is empty while there is no leader. A new {@link Participant#value()} is a change, too; the
     * view can miss values that follow each other quickly. The listener must not block.
     */
    public ListenerRegistration addListener(Consumer<Optional<Participant>> listener) {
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

    /** Reads the leader. Only one read runs at a time; if something changes meanwhile, another one follows. */
    private void look() {
        if (closed || client.state().isFinal() || looks.getAndIncrement() != 0) {
            return;
        }
        seen().whenComplete((seen, error) -> {
            boolean again = looks.getAndSet(0) > 1;
            if (closed) {
                unwatch(); // this read has set a watch after the end
                return;
            }
            if (error != null && !client.state().isFinal()) {
                LOG.debug("could not read the leader path={}", path, error);
                var unused = RecipeTimer.after(ExponentialBackoff.randomised(RETRY), this::look);
                return;
            }
            if (error == null) {
                take(seen);
            }
            if (again) {
                look();
            }
        });
    }

    /**
     * Reads the leader with watches. The watch of {@code exists} also reports changes of the data, which is the
     * published value.
     */
    private CompletableFuture<Optional<Participant>> seen() {
        return client.existsAsync(path, watcher).thenCompose(stat -> {
            if (stat.isEmpty()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            CompletableFuture<Optional<LeaderMetadata>> published = stat.get().dataLength() == 0
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : LeaderMetadata.read(client, path);
            return client.getChildrenAsync(path, watcher)
                    .thenCompose(children -> read(QueuePosition.inOrder(AdmissionRule.participants(children.names()))))
                    .thenCombine(published, (leader, value) -> leader.map(one -> LeaderMetadata.addTo(one, value)));
        });
    }

    private CompletableFuture<Optional<Participant>> read(List<String> inOrder) {
        if (inOrder.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        String node = ZnodePath.child(path, inOrder.get(0));
        return client.getDataAsync(node)
                .handle((data, error) -> {
                    if (error == null) {
                        return CompletableFuture.completedFuture(
                                Optional.of(ElectionParticipants.participantOf(node, data)));
                    }
                    Throwable cause =
                            error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
                    // the znode was deleted after the list: the watch on the children reports that
                    return cause instanceof NoNodeException
                            ? CompletableFuture.completedFuture(Optional.<Participant>empty())
                            : CompletableFuture.<Optional<Participant>>failedFuture(cause);
                })
                .thenCompose(next -> next);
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
        states.close();
        unwatch();
    }

    private void unwatch() {
        RecipeUtils.unwatch(client, path, WatcherType.ANY, watcher);
    }

    @Override
    public String toString() {
        return "LeaderView[" + path + ", " + leader + "]";
    }
}
