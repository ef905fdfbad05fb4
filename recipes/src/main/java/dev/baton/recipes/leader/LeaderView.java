package dev.baton.recipes.leader;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.Listeners;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the current leader of an election without taking part in it. Listeners receive the leaders in the order in
 * which they led, and never see an earlier leader again unless the ensemble is restored from a backup. The view can
 * miss short leaderships. While disconnected, it keeps the last known leader. Thread-safe.
 */
public final class LeaderView implements AutoCloseable {
    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final Listeners<Optional<Participant>> listeners = new Listeners<>();
    private volatile boolean started;
    private volatile Optional<Participant> leader = Optional.empty();
    private @Nullable ListenerRegistration watch;
    private boolean closed;
    private boolean known;

    private LeaderView(BatonClient client, String path) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.path = path;
    }

    /** Returns a view of the election at a path. Sends no request. */
    @CheckReturnValue
    public static LeaderView on(BatonClient client, String path) {
        return new LeaderView(client, Arguments.path(path));
    }

    /**
     * Starts tracking the leader until {@link #close} is called, and returns immediately. Reading the leader or adding
     * a listener also starts the view. Further calls have no effect.
     */
    public LeaderView start() {
        if (!started) {
            started = true;
            context.execute(() -> {
                if (watch == null && !closed) {
                    watch = NodeWatch.follow(client, path, this::read, this::take);
                }
            });
        }
        return this;
    }

    /** Returns the last known leader, or empty if there is none or no server has replied yet. */
    public Optional<Participant> leader() {
        start();
        return leader;
    }

    /**
     * Adds a listener, which receives the current leader as soon as a server has replied, and then each change in
     * order. The value is empty while there is no leader. A new {@link Participant#value()} also counts as a change,
     * although values published in quick succession can be missed. The listener must not block.
     */
    public ListenerRegistration addListener(Consumer<Optional<Participant>> listener) {
        start();
        return listeners.add(context::callback, listener);
    }

    /** Asks the leader to resign, like {@link LeaderLatch#requestRevocation()}. */
    public Optional<Participant> requestRevocation() {
        return context.awaitWrite("requestRevocation", path, this::requestRevocationAsync);
    }

    /** Asks the leader to resign, like {@link LeaderLatch#requestRevocation()}, without blocking. */
    @CheckReturnValue
    public CompletableFuture<Optional<Participant>> requestRevocationAsync() {
        return context.call(view -> ElectionParticipants.askLeader(view, path));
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
                // The election does not exist, or the first znode was deleted after it was listed. The watch reports
                // what happens next.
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
        // Compare the znode paths as well as the tokens. A rebuilt ensemble reuses tokens, but paths are unique.
        boolean same = seen.map(Participant::path).equals(leader.map(Participant::path))
                && seen.map(Participant::fencingToken).equals(leader.map(Participant::fencingToken));
        // If the leader is unchanged, keep the id that we already know, because a revocation request can overwrite the
        // id in the leader's znode.
        Optional<Participant> next =
                same ? leader.map(known -> known.withValue(seen.flatMap(Participant::value))) : seen;
        if (closed || known && next.equals(leader)) {
            return;
        }
        known = true;

        leader = next;
        listeners.publish(next);
    }

    /** Stops tracking the leader. {@link #leader()} keeps returning its last result. */
    @Override
    public void close() {
        listeners.close();
        context.execute(() -> {
            closed = true;
            if (watch != null) {
                watch.close();
            }
        });
    }

    @Override
    public String toString() {
        return "LeaderView[" + path + ", " + leader + "]";
    }
}
