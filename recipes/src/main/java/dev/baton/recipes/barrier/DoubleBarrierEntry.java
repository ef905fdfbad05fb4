package dev.baton.recipes.barrier;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.EphemeralNode;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.MaintainedNode;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * This client's place in a {@link DistributedDoubleBarrier}, from {@code enter} until {@link #leave}. Thread-safe.
 */
public final class DoubleBarrierEntry implements AutoCloseable {
    private static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofMillis(200);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMillis(200);
    private static final int COUNTS_PER_SESSION_TIMEOUT = 3;
    private static final long COUNT_NANOS_MIN = 100_000_000;

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final int participants;
    private final String name = UUID.randomUUID().toString();
    private final ReadyNode ready;
    private final CompletableFuture<DoubleBarrierEntry> entered = new CompletableFuture<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();

    /** Completes when this participant starts waiting for the other participants to enter. */
    private final CompletableFuture<Boolean> awaiting = new CompletableFuture<>();

    private EphemeralNode node;
    private long arrivalZxid;

    /** The zxid at which this client saw all participants present; 0 until then. */
    private long completeZxid;

    /**
     * Completes when all of this client's attempts so far to create the {@code ready} znode have finished. It never
     * fails.
     */
    private CompletableFuture<@Nullable Void> announcing = CompletableFuture.completedFuture(null);

    /**
     * Whether the {@code ready} znode is known to exist and to admit all the participants that this client has counted.
     */
    private boolean announced;

    @SuppressWarnings("NullAway.Init") // the node field is initialized by enter()
    private DoubleBarrierEntry(BatonClient client, String path, int participants) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.path = path;
        this.participants = participants;
        this.ready = new ReadyNode(this.client, path, ZnodePath.child(path, name));
    }

    static CompletableFuture<DoubleBarrierEntry> enter(
            BatonClient client, String path, int participants, Duration timeout) {
        DoubleBarrierEntry entry = new DoubleBarrierEntry(client, path, participants);
        MaintainedNode.Listener listener = new MaintainedNode.Listener() {
            @Override
            public void present(long czxid) {
                entry.onPresent(czxid);
            }
        };
        entry.node = EphemeralNode.brief(client, ZnodePath.child(path, entry.name), new byte[0], listener)
                .start();
        Runnable giveUp = () -> entry.entered.completeExceptionally(
                Failures.waitedTooLong("enter barrier", path, client, "not all participants have entered", timeout));
        Waits.onWaitTimeout(client, entry.entered, timeout, () -> entry.awaiting.thenRun(giveUp), giveUp);
        entry.node.established().whenComplete((done, error) -> {
            if (error != null) {
                entry.entered.completeExceptionally(CallbackFuture.unwrapped(error));
            }
        });
        entry.entered.whenComplete((done, error) -> {
            if (error != null) {
                entry.left.complete(null);
                entry.cleanUpAfter(entry.node.closeAsync());
            }
        });
        return entry.entered;
    }

    private void onPresent(long czxid) {
        if (entered.isDone()) {
            return;
        }
        if (arrivalZxid == 0) {
            arrivalZxid = czxid;
        }
        count(czxid);
    }

    /**
     * Counts the participants that have arrived. The last participant to arrive is certain to see all the others, and
     * creates the {@code ready} znode. Any other participant that sees everyone enters too, but creates {@code ready}
     * only if it is still missing after a while or when that participant leaves. This avoids a burst of failing
     * creates, each of which costs the server as much as a successful write.
     */
    private void count(long own) {
        client.getChildrenAsync(path).whenComplete((children, error) -> {
            if (entered.isDone()) {
                return;
            }
            if (error != null || participantsOf(children.names()).size() < participants) {
                awaitReady();
                return;
            }
            completeZxid = children.stat().pzxid();
            // If the latest change to the children is the creation of our znode, we are the last to arrive.
            if (completeZxid == own) {
                announceReady();
            } else {
                var timer = context.schedule(ANNOUNCEMENT_TIMEOUT, this::checkReady);
                left.whenComplete((done, failure) -> timer.cancel());
                entered.complete(this);
            }
        });
    }

    private void checkReady() {
        ready.existsFor(completeZxid).thenAccept(there -> {
            if (there) {
                announced = true;
            } else {
                announceReady();
            }
        });
    }

    /**
     * Creates the {@code ready} znode if necessary. Every participant that has entered must make sure that it exists,
     * because other participants may still be waiting for it.
     */
    private void announceReady() {
        if (announced || left.isDone()) {
            return;
        }
        announcing = announcing.thenCompose(
                before -> announced || left.isDone() ? CompletableFuture.completedFuture(null) : announceReadyOnce());
    }

    private CompletableFuture<@Nullable Void> announceReadyOnce() {
        return ready.announce(completeZxid).handle((certain, error) -> {
            if (error != null) {
                entered.completeExceptionally(CallbackFuture.unwrapped(error));
            } else if (certain) {
                onAnnounced();
            } else {
                // The ready znode may not have been created. Wait until another participant creates it, or until this
                // client counts the participants again and retries.
                awaitReady();
            }
            return null;
        });
    }

    private void onAnnounced() {
        announced = true;
        entered.complete(this);
    }

    private void awaitReady() {
        if (entered.isDone() || !awaiting.complete(true)) {
            return;
        }
        var readiness = ready.await(arrivalZxid);
        readiness.whenComplete((snapshot, error) -> {
            if (error == null) {
                onAnnounced();
            } else {
                entered.completeExceptionally(CallbackFuture.unwrapped(error));
            }
        });
        left.whenComplete((done, error) -> readiness.cancel(false));
        countAgainLater();
    }

    /**
     * Counts the participants again periodically, in case those that should create the {@code ready} znode have
     * crashed. No watch would report that, because their znodes remain until their sessions expire.
     */
    private void countAgainLater() {
        long period = client.sessionTimeout().toNanos() / COUNTS_PER_SESSION_TIMEOUT;
        var timer = context.scheduleNanos(Math.max(COUNT_NANOS_MIN, period), () -> {
            if (!entered.isDone()) {
                count(arrivalZxid);
                countAgainLater();
            }
        });
        entered.whenComplete((done, error) -> timer.cancel());
    }

    /**
     * Leaves the barrier and waits until all participants have left. A participant whose session expires counts as
     * having left, even if it is still working.
     *
     * @return false if a participant is still present when the timeout expires. This client has left either way
     */
    public boolean leave(Duration timeout) throws InterruptedException {
        context.blocking().checkMayWait();
        return Futures.await(leaveAsync(timeout)); // an interrupted participant still leaves, without waiting
    }

    /** Asynchronous version of {@link #leave}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> leaveAsync(Duration timeout) {
        Arguments.positive(timeout);
        return context.callNow(() -> depart(timeout));
    }

    private CompletableFuture<Boolean> depart(Duration timeout) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        CompletableFuture<Remains> departure = new CompletableFuture<>();
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        CompletableFuture<NodeChildren> inside = Requests.retry(client, timeout, () -> client.getChildrenAsync(path));
        CompletableFuture<Void> gone = removeNode();
        inside.whenComplete((children, error) -> gone.whenComplete((done, ignored) -> {
            if (error == null || error instanceof NoNodeException) {
                Set<String> others = error == null ? participantsOf(children.names()) : new TreeSet<>();
                others.remove(name);
                awaitGone(others, departure);
                if (!others.isEmpty()) {
                    blocked.complete(true);
                }
            } else {
                departure.completeExceptionally(error);
            }
        }));
        departure.whenComplete((remains, error) -> {
            if (error != null) {
                result.completeExceptionally(CallbackFuture.unwrapped(error));
            } else if (remains.onlyReady()) {
                Futures.forward(Requests.retry(client, cleanUpLimit(), () -> ready.remove(remains.version())), result);
            } else {
                result.complete(null);
            }
        });

        // Keep waiting in the background after a timeout, so that the ready znode is still removed once the session of
        // a dead participant has expired.
        result.whenComplete(
                (done, error) -> context.onTimeout(departure, cleanUpLimit(), () -> departure.cancel(false)));
        return Waits.completesWithin(client, result, blocked, timeout);
    }

    /**
     * The state of the barrier's znode after all participants have left.
     *
     * @param onlyReady whether {@code ready} is the only child. If false, either {@code ready} does not exist or a
     *     participant of the next round may need it
     * @param version the version of the barrier's znode
     */
    private record Remains(boolean onlyReady, int version) {
        static Remains of(NodeSnapshot snapshot) {
            return of(snapshot.children(), snapshot.version());
        }

        static Remains of(NodeChildren children) {
            return of(children.names(), children.stat().version());
        }

        private static Remains of(List<String> names, int version) {
            return new Remains(names.equals(List.of(ReadyNode.NAME)), version);
        }
    }

    /**
     * Waits until the other participants have left. The participant whose name sorts first then removes the {@code
     * ready} znode. If that participant does not, all the others try to remove it.
     */
    private void awaitGone(Set<String> others, CompletableFuture<Remains> departure) {
        if (departure.isDone()) {
            return;
        }
        boolean first = others.stream().noneMatch(other -> other.compareTo(name) < 0);
        var waiting = NodeWatch.awaitChildrenAsync(client, path, snapshot -> {
            boolean complete = isComplete(snapshot, others, first);
            if (!complete) {
                cleanUpLater(snapshot, departure);
            }
            return complete;
        });
        Futures.forward(waiting.thenApply(Remains::of), departure);
        departure.whenComplete((remains, error) -> waiting.cancel(false));
    }

    private static boolean isComplete(NodeSnapshot snapshot, Set<String> others, boolean cleansUp) {
        boolean allGone = snapshot.children().stream().noneMatch(others::contains);
        return allGone && (cleansUp || !Remains.of(snapshot).onlyReady());
    }

    /** Removes the {@code ready} znode after a delay, in case the participant that is responsible for it does not. */
    private void cleanUpLater(NodeSnapshot snapshot, CompletableFuture<Remains> departure) {
        if (Remains.of(snapshot).onlyReady()) {
            var timer = context.schedule(CLEANUP_TIMEOUT, () -> cleanUpIfNecessary(departure));
            departure.whenComplete((done, error) -> timer.cancel());
        }
    }

    /**
     * Lists the children again, and triggers the removal of the {@code ready} znode if it is the only child. If
     * participants are present, the next round has begun and may need that znode.
     */
    private void cleanUpIfNecessary(CompletableFuture<Remains> departure) {
        client.getChildrenAsync(path).whenComplete((children, error) -> {
            if (error == null) {
                Remains now = Remains.of(children);
                if (now.onlyReady()) {
                    departure.complete(now);
                }
            }
        });
    }

    private static Set<String> participantsOf(List<String> names) {
        Set<String> participants = new TreeSet<>(names);
        participants.remove(ReadyNode.NAME);
        return participants;
    }

    /** Leaves the barrier without waiting for the others. */
    @Override
    public void close() {
        context.execute(() -> {
            if (!left.isDone()) {
                cleanUpAfter(removeNode());
            }
        });
    }

    /**
     * Removes the {@code ready} znode if no participants remain after this participant has left. Participants that left
     * earlier could not remove {@code ready}, because this participant was still present.
     */
    private void cleanUpAfter(CompletableFuture<Void> removal) {
        removal.thenCompose(done -> Requests.retry(
                client, cleanUpLimit(), () -> client.getChildrenAsync(path).thenCompose(this::cleanUp)));
    }

    /**
     * Returns how long to keep trying to remove the {@code ready} znode. Giving up is harmless, because it disappears
     * with its creator's session.
     */
    private Duration cleanUpLimit() {
        return client.sessionTimeout().multipliedBy(2);
    }

    private CompletableFuture<Void> cleanUp(NodeChildren children) {
        Remains now = Remains.of(children);
        return now.onlyReady() ? ready.remove(now.version()) : CompletableFuture.completedFuture(null);
    }

    /**
     * Removes this participant's znode, first creating {@code ready} if other participants may still be waiting for it.
     */
    private CompletableFuture<Void> removeNode() {
        if (left.isDone() || announced || !entered.isDone() || entered.isCompletedExceptionally()) {
            // No other participant depends on us to create the ready znode, so delete our own znode immediately. If
            // leave() has just requested the participant list, the server executes that request before the delete, so
            // the list still includes us.
            left.complete(null);
            return node.closeAsync();
        }
        return ready.existsFor(completeZxid)
                .thenCompose(there -> {
                    if (!there) {
                        announceReady();
                    }
                    // Wait until the ready znode has been created. That can take several requests, and they succeed
                    // only while our own participant znode exists.
                    return announcing;
                })
                .thenCompose(done -> {
                    left.complete(null);
                    return node.closeAsync();
                });
    }

    @Override
    public String toString() {
        return "DoubleBarrierEntry[" + path + "/" + name + "]";
    }
}
