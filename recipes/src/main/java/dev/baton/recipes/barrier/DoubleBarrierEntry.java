package dev.baton.recipes.barrier;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.EphemeralNode;
import dev.baton.recipes.internal.node.MaintainedNode;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The membership of this client in a {@link DistributedDoubleBarrier}, from {@code enter} to {@link #leave}.
 * Thread-safe.
 */
public final class DoubleBarrierEntry implements AutoCloseable {
    private static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofMillis(200);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMillis(200);
    private static final int COUNTS_PER_SESSION_TIMEOUT = 3;
    private static final long COUNT_NANOS_MIN = 100_000_000;

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final int members;
    private final String name = UUID.randomUUID().toString();
    private final ReadyNode ready;
    private final CompletableFuture<DoubleBarrierEntry> entered = new CompletableFuture<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private final AtomicBoolean awaiting = new AtomicBoolean();
    private volatile EphemeralNode node;
    private volatile long fencingToken;

    /** The zxid at which this client saw all members; 0 before. */
    private volatile long completeZxid;

    /** The attempts of this client to create {@code ready}, one after the other. The future never fails. */
    private volatile CompletableFuture<@Nullable Void> announcing = CompletableFuture.completedFuture(null);

    /** Whether {@code ready} admits all members that were present then. */
    private volatile boolean announced;

    @SuppressWarnings("NullAway.Init") // enter() sets the node
    private DoubleBarrierEntry(BatonClient client, String path, int members) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = path;
        this.members = members;
        this.ready = new ReadyNode(this.client, path, ZnodePath.child(path, name));
    }

    static CompletableFuture<DoubleBarrierEntry> enter(BatonClient client, String path, int members, Duration timeout) {
        DoubleBarrierEntry entry = new DoubleBarrierEntry(client, path, members);
        MaintainedNode.Listener listener = new MaintainedNode.Listener() {
            @Override
            public void present(long czxid) {
                entry.onPresent(czxid);
            }
        };
        entry.node = EphemeralNode.brief(client, ZnodePath.child(path, entry.name), new byte[0], listener)
                .start();
        RecipeUtils.onTimeout(
                entry.entered,
                timeout,
                () -> entry.entered.completeExceptionally(RecipeUtils.waitedTooLong(
                        "enter barrier", path, client, "not all members have entered", timeout)));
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

    /** Returns the zxid that created the znode of this member. Members that enter later have larger ones. */
    public long fencingToken() {
        return fencingToken;
    }

    private void onPresent(long czxid) {
        if (entered.isDone()) {
            return;
        }
        if (fencingToken == 0) {
            fencingToken = czxid;
        }
        count(czxid);
    }

    /**
     * Counts the members. The last one to arrive sees all others, because its listing is not older than its own znode,
     * and creates {@code ready}. Other members that see all enter as well. They create {@code ready} only if it does
     * not exist after a while, or before they leave. The reason is that a failed write costs the server as much as a
     * successful one.
     */
    private void count(long own) {
        client.getChildrenAsync(path).whenComplete((children, error) -> {
            if (entered.isDone()) {
                return;
            }
            if (error != null || membersOf(children.names()).size() < members) {
                awaitReady();
                return;
            }
            completeZxid = children.stat().pzxid();
            if (completeZxid == own) {
                announceReady();
            } else {
                var timer = RecipeTimer.after(ANNOUNCEMENT_TIMEOUT, this::checkReady);
                left.whenComplete((done, failure) -> timer.cancel(false));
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
     * Creates {@code ready} if necessary. Each member that has entered is responsible for it, because others may still
     * wait for it.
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
                awaitReady(); // another member creates it, or the next count tries again
            }
            return null;
        });
    }

    private void onAnnounced() {
        announced = true;
        entered.complete(this);
    }

    private void awaitReady() {
        if (entered.isDone() || !awaiting.compareAndSet(false, true)) {
            return;
        }
        var readiness = ready.await(fencingToken);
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
     * Counts again from time to time: the members that should create {@code ready} may have failed. Their znodes stay
     * until their sessions end.
     */
    private void countAgainLater() {
        long period = client.sessionTimeout().toNanos() / COUNTS_PER_SESSION_TIMEOUT;
        var timer = RecipeTimer.afterNanos(Math.max(COUNT_NANOS_MIN, period), () -> {
            if (!entered.isDone()) {
                count(fencingToken);
                countAgainLater();
            }
        });
        entered.whenComplete((done, error) -> timer.cancel(false));
    }

    /**
     * Leaves the barrier and waits until all members have left.
     *
     * @return false if a member is still present after the timeout. This client has left in any case
     */
    public boolean leave(Duration timeout) throws InterruptedException {
        return RecipeUtils.await(client, () -> leaveAsync(timeout));
    }

    /** Does the same as {@link #leave} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Boolean> leaveAsync(Duration timeout) {
        RecipeUtils.positive(timeout);
        CompletableFuture<Void> result = new CompletableFuture<>();
        CompletableFuture<Remains> departure = new CompletableFuture<>();
        CompletableFuture<NodeChildren> inside = RecipeUtils.retry(timeout, () -> client.getChildrenAsync(path));
        CompletableFuture<Void> gone = removeNode();
        inside.whenComplete((children, error) -> gone.whenComplete((done, ignored) -> {
            if (error == null || error instanceof NoNodeException) {
                Set<String> others = error == null ? membersOf(children.names()) : new TreeSet<>();
                others.remove(name);
                awaitGone(others, departure);
            } else {
                departure.completeExceptionally(error);
            }
        }));
        departure.whenComplete((remains, error) -> {
            if (error != null) {
                result.completeExceptionally(CallbackFuture.unwrapped(error));
            } else if (remains.onlyReady()) {
                RecipeUtils.forward(RecipeUtils.retry(cleanUpLimit(), () -> ready.remove(remains.version())), result);
            } else {
                result.complete(null);
            }
        });

        // After a timeout, this member still removes ready: the znode of a dead member ends with its session.
        result.whenComplete(
                (done, error) -> RecipeUtils.onTimeout(departure, cleanUpLimit(), () -> departure.cancel(false)));
        return callbacks.result(RecipeUtils.endsInTime(result, timeout));
    }

    /**
     * The state of the barrier after all members have left.
     *
     * @param onlyReady whether {@code ready} is the only child. Otherwise it does not exist, or a member of the next
     *     round may need it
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
     * Waits until the others have left. The member with the first name then removes {@code ready}. If it does not, all
     * members try.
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
        RecipeUtils.forward(waiting.thenApply(Remains::of), departure);
        departure.whenComplete((remains, error) -> waiting.cancel(false));
    }

    private static boolean isComplete(NodeSnapshot snapshot, Set<String> others, boolean cleansUp) {
        boolean allGone = snapshot.children().stream().noneMatch(others::contains);
        return allGone && (cleansUp || !Remains.of(snapshot).onlyReady());
    }

    /** Gives the member with the first name some time to remove {@code ready}. */
    private void cleanUpLater(NodeSnapshot snapshot, CompletableFuture<Remains> departure) {
        if (Remains.of(snapshot).onlyReady()) {
            var timer = RecipeTimer.after(CLEANUP_TIMEOUT, () -> cleanUpIfNecessary(departure));
            departure.whenComplete((done, error) -> timer.cancel(false));
        }
    }

    /**
     * Looks again before it removes {@code ready}: the next round may need it by now. Then the waiter reports the
     * change soon.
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

    private static Set<String> membersOf(List<String> names) {
        Set<String> members = new TreeSet<>(names);
        members.remove(ReadyNode.NAME);
        return members;
    }

    /** Leaves the barrier without waiting for the others. */
    @Override
    public void close() {
        if (!left.isDone()) {
            cleanUpAfter(removeNode());
        }
    }

    /** Removes {@code ready} if no member is left. A member that left earlier kept it if it saw this member. */
    private void cleanUpAfter(CompletableFuture<Void> removal) {
        removal.thenCompose(done -> RecipeUtils.retry(
                cleanUpLimit(), () -> client.getChildrenAsync(path).thenCompose(this::cleanUp)));
    }

    /**
     * Returns the time after which the client no longer removes {@code ready}, which ends with its creator's session.
     */
    private Duration cleanUpLimit() {
        return client.sessionTimeout().multipliedBy(2);
    }

    private CompletableFuture<Void> cleanUp(NodeChildren children) {
        Remains now = Remains.of(children);
        return now.onlyReady() ? ready.remove(now.version()) : CompletableFuture.completedFuture(null);
    }

    /**
     * Removes the znode of this member. Before that, it creates {@code ready} if other members may still wait for it.
     */
    private CompletableFuture<Void> removeNode() {
        if (left.isDone() || announced || !entered.isDone() || entered.isCompletedExceptionally()) {
            // The server executes the removal after the listing, which therefore shows all members of this round.
            left.complete(null);
            return node.closeAsync();
        }
        return ready.existsFor(completeZxid)
                .thenCompose(there -> {
                    if (!there) {
                        announceReady();
                    }
                    // This can take several requests. None succeeds after the removal of this znode.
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
