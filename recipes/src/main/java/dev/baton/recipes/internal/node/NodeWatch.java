package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.AddWatchMode;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Watches one znode, which need not exist: sets a persistent watch, reads, and re-reads after each change and each
 * reconnection.
 *
 * <p>The caller sees only the results of reads, never events, so duplicate and late events are harmless. The server
 * sets the watch before it replies to the read, so no change is missed. In a new session, the client sets the watch and
 * reads again. Each read supersedes the previous one regardless of its zxids, because the ensemble may have been
 * restored from a backup. A read-only server is good enough for listeners, but not for waiting on a condition.
 *
 * <p>If the server rejects the watch or a read, a wait on a condition fails, whereas for a listener the client logs the
 * rejection once and retries periodically. Conditions and listeners run on the event loop, so they must not run user
 * code. Any thread may start and close a watch with a listener; waits are confined to the loop.
 *
 * @param <T> the result of a read
 */
public final class NodeWatch<T> extends SessionTask {
    private static final SafeLogger LOG = SafeLogger.of(NodeWatch.class);

    private enum Mode {
        /** Watches until a read meets the condition or the server rejects a read. */
        AWAIT,
        /** Watches until the client or the registration is closed. */
        FOLLOW,
        /** Like {@code FOLLOW}, but for a read that takes several requests and can miss a change between them. */
        FOLLOW_SEVERAL
    }

    private final Mode mode;

    /** Performs the read. Its argument is true for the first read in a session. */
    private final Function<Boolean, CompletableFuture<T>> read;

    private final Predicate<T> condition;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    private @Nullable ListenerRegistration registration;

    /** The requests of the current session. Late replies from earlier sessions are ignored. */
    private InFlight requests = new InFlight();

    private boolean readDue;
    private boolean refusalLogged;

    private static final class InFlight {
        boolean watchSent;
        boolean watching;
        boolean reading;
        boolean firstRead = true;
    }

    private NodeWatch(
            BatonClient client,
            String path,
            Mode mode,
            Function<Boolean, CompletableFuture<T>> read,
            Predicate<T> condition) {
        super(client, "await", path);
        this.mode = mode;
        this.read = read;
        this.condition = condition;
    }

    /**
     * Calls a listener with the current state of a znode, and then after each change, until the registration is closed.
     */
    public static ListenerRegistration start(BatonClient client, String path, Consumer<NodeSnapshot> listener) {
        return start(client, path, listener, () -> {});
    }

    /** Like {@link #start(BatonClient, String, Consumer)}, with a callback for when the client is closed. */
    public static ListenerRegistration start(
            BatonClient client, String path, Consumer<NodeSnapshot> listener, Runnable clientClosed) {
        return start(client, path, listener, () -> {}, clientClosed);
    }

    /**
     * Like {@link #start(BatonClient, String, Consumer)}, with callbacks for when the znode cannot be read.
     *
     * @param refused runs when the server rejects a read. The listener then gets the next state even if it is unchanged
     * @param clientClosed runs after all other calls, if the client is closed before the registration is
     */
    public static ListenerRegistration start(
            BatonClient client, String path, Consumer<NodeSnapshot> listener, Runnable refused, Runnable clientClosed) {
        BatonClient onLoop = RecipeContext.of(client).client();
        var changes = new Object() {
            private @Nullable NodeSnapshot last;

            CompletableFuture<NodeSnapshot> read() {
                return readDataAsync(onLoop, path, false).whenComplete((snapshot, error) -> {
                    if (error != null && !Failures.isFinal(error) && Failures.failureOf(error) == NodeFailure.REFUSED) {
                        last = null;
                        refused.run();
                    }
                });
            }

            void report(NodeSnapshot snapshot) {
                if (!snapshot.equals(last)) {
                    last = snapshot;
                    listener.accept(snapshot);
                }
            }
        };
        return follow(client, path, Mode.FOLLOW, changes::read, changes::report, clientClosed);
    }

    /**
     * Calls a listener with the result of a read, initially and after each change to a znode or its list of children.
     *
     * @param read may send several requests, using the recipes' internal view of the client
     */
    public static <T> ListenerRegistration follow(
            BatonClient client, String path, Supplier<CompletableFuture<T>> read, Consumer<T> listener) {
        return follow(client, path, Mode.FOLLOW_SEVERAL, read, listener, () -> {});
    }

    private static <T> ListenerRegistration follow(
            BatonClient client,
            String path,
            Mode mode,
            Supplier<CompletableFuture<T>> read,
            Consumer<T> listener,
            Runnable clientClosed) {

        Predicate<T> never = value -> {
            try {
                listener.accept(value);
            } catch (Throwable e) {
                LOG.warn("a listener threw an exception", e);
            }
            return false;
        };
        NodeWatch<T> watch = new NodeWatch<>(client, path, mode, first -> read.get(), never);
        watch.context.runOnLoop(() -> watch.run().whenComplete((value, error) -> {
            if (Failures.isFinal(error)) {
                clientClosed.run();
            }
        }));
        return () -> watch.context.runOnLoop(() -> watch.result.cancel(false));
    }

    /**
     * Waits until a znode meets a condition.
     *
     * @param sync whether the first read in a session must reflect all earlier commits
     * @return a future that completes with the state that met the condition, or fails if the client is closed or the
     *     server rejects the read. Completing or cancelling it ends the wait
     */
    public static CompletableFuture<NodeSnapshot> awaitAsync(
            BatonClient client, String path, Predicate<NodeSnapshot> condition, boolean sync) {
        BatonClient onLoop = RecipeContext.of(client).client();
        return new NodeWatch<>(
                        client, path, Mode.AWAIT, first -> readConfirmedAsync(onLoop, path, sync && first), condition)
                .run();
    }

    /** Returns whether a znode meets a condition before a timeout. Waits like {@link #awaitAsync}, with a sync. */
    public static CompletableFuture<Boolean> awaitCondition(
            RecipeContext context, String path, Predicate<NodeSnapshot> condition, Duration timeout) {
        BatonClient client = context.client();
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        Predicate<NodeSnapshot> noting = snapshot -> {
            boolean met = condition.test(snapshot);
            if (!met) {
                blocked.complete(true);
            }
            return met;
        };
        return Waits.whenRoom(
                context,
                timeout,
                left -> Waits.completesWithin(client, awaitAsync(client, path, noting, true), blocked, left),
                () -> false);
    }

    /** Waits until the children of a znode meet a condition, without a sync. The condition gets each state, one at a time. */
    public static CompletableFuture<NodeSnapshot> awaitChildrenAsync(
            BatonClient client, String path, Predicate<NodeSnapshot> condition) {
        BatonClient onLoop = RecipeContext.of(client).client();
        return new NodeWatch<>(client, path, Mode.AWAIT, first -> readChildrenAsync(onLoop, path, false), condition)
                .run();
    }

    private CompletableFuture<T> run() {
        context.checkOnLoop();
        begin();
        // Re-read when credentials are added, because the server withholds events for a znode that the client may not
        // read.
        ListenerRegistration credentials = RecipeContext.of(client).addAuthListener(() -> tell(() -> readDue = true));
        result.whenComplete((value, error) -> {
            credentials.close();
            close();
        });
        return result;
    }

    @Override
    public void sessionUp(long sessionId) {
        if (session != sessionId) {
            requests = new InFlight();
        }
        readDue = true; // a persistent watch does not report the changes during a disconnection
        super.sessionUp(sessionId);
    }

    @Override
    boolean acceptsReadOnlyServer() {
        return mode != Mode.AWAIT;
    }

    @Override
    void proceed() {
        InFlight sent = requests;
        if (!sent.watchSent) {
            watch(sent);
        }
        if (readDue && !sent.reading) {
            readDue = false;
            sent.reading = true;
            CompletableFuture<T> reply = read.apply(sent.firstRead);
            onReply(reply, value -> seen(sent, value), error -> {
                sent.reading = false;
                failed(sent, error);
            });
        }
    }

    private void watch(InFlight sent) {
        sent.watchSent = true;

        var added = client.addWatchAsync(path, AddWatchMode.PERSISTENT, event -> tell(this::changed));
        onReply(added, watch -> sent.watching = true, error -> {
            sent.watchSent = false;
            failed(sent, error);
        });
        added.thenAccept(watch -> context.execute(() -> {
            closeWatch(); // close any watch left from an earlier session
            registration = watch;
            if (isEnded()) {
                closeWatch();
            }
        }));
    }

    /**
     * Schedules a new read after a watch event. No new read is needed if a read that consists of a single request is in
     * flight, because its reply comes after the event and so reflects the change.
     */
    private void changed() {
        readDue |= !requests.reading || mode == Mode.FOLLOW_SEVERAL;
    }

    private void seen(InFlight sent, T value) {
        sent.reading = false;
        sent.firstRead = false; // only on success: a failed read may not have synced, so its retry must sync
        if (!isCurrent(sent)) {
            return;
        }
        if (condition.test(value)) {
            close();
            result.complete(value);
        } else if (sent.watching) {
            failures = 0;
            refusalLogged = false;
        }
    }

    private void failed(InFlight sent, Throwable error) {
        if (!isCurrent(sent)) {
            return;
        }
        if (Failures.failureOf(error) == NodeFailure.REFUSED) {
            if (mode == Mode.AWAIT) {
                fail(error);
                return;
            }
            if (!refusalLogged) {
                refusalLogged = true;
                LOG.warn(
                        "the server rejected a read of a watched znode; will retry periodically path={} reason={}",
                        path,
                        error.toString());
            }
        }
        readDue = true;
        backOff();
    }

    private boolean isCurrent(InFlight sent) {
        return sent == requests && session != 0;
    }

    @Override
    void fail(Throwable error) {
        close();
        result.completeExceptionally(error);
    }

    private void close() {
        end();
        closeWatch();
    }

    private void closeWatch() {
        if (registration != null) {
            registration.close();
            registration = null;
        }
    }

    /**
     * Reads a znode after a sync, so that the result reflects all earlier commits, unless a deposed Apache ZooKeeper
     * leader answers.
     */
    public static CompletableFuture<NodeSnapshot> readAsync(BatonClient client, String path) {
        return readAsync(client, path, client.operationTimeout());
    }

    /**
     * Reads a znode for information only. A read-only server cannot sync, so the result is then only as recent as that
     * server's data. Never use this method to determine the outcome of a write.
     */
    public static CompletableFuture<NodeSnapshot> readEvenIfReadOnlyAsync(BatonClient client, String path) {
        BatonClient onLoop = RecipeContext.of(client).client();
        CompletableFuture<Void> synced = Requests.syncUnlessReadOnly(onLoop, path);
        CompletableFuture<NodeData> read = onLoop.getDataAsync(path);
        return snapshot(synced.thenCompose(done -> read), NodeWatch::of);
    }

    /** Like {@link #readAsync(BatonClient, String)}, with a timeout. */
    public static CompletableFuture<NodeSnapshot> readAsync(BatonClient client, String path, Duration timeout) {
        BatonClient onLoop = RecipeContext.of(client).client().withTimeout(timeout);
        CompletableFuture<Void> synced = onLoop.syncAsync(path);
        CompletableFuture<NodeData> read = onLoop.getDataAsync(path);
        return snapshot(synced.thenCompose(done -> read), NodeWatch::of);
    }

    /** Reads the data of a znode, which need not exist; with {@code sync}, the result includes all earlier commits. */
    static CompletableFuture<NodeSnapshot> readDataAsync(BatonClient client, String path, boolean sync) {
        return snapshot(Requests.afterSync(sync, client, path, () -> client.getDataAsync(path)), NodeWatch::of);
    }

    /**
     * Reads the data of a znode, which need not exist. With {@code confirm}, a quorum confirms that the result includes
     * all earlier commits, see {@link InFlight#afterQuorumSync}.
     */
    public static CompletableFuture<NodeSnapshot> readConfirmedAsync(BatonClient client, String path, boolean confirm) {
        return snapshot(
                Requests.afterQuorumSyncIf(confirm, client, path, () -> client.getDataAsync(path)), NodeWatch::of);
    }

    /** Reads the children of a znode, optionally confirmed by a quorum. */
    static CompletableFuture<NodeSnapshot> readChildrenAsync(BatonClient client, String path, boolean confirm) {
        return snapshot(
                Requests.afterQuorumSyncIf(confirm, client, path, () -> client.getChildrenAsync(path)),
                list -> NodeSnapshot.of(list.stat(), null, list.names()));
    }

    private static NodeSnapshot of(NodeData node) {
        return NodeSnapshot.of(node.stat(), node.data(), List.of());
    }

    private static <T> CompletableFuture<NodeSnapshot> snapshot(
            CompletableFuture<T> read, Function<T, NodeSnapshot> snapshotOf) {
        CompletableFuture<NodeSnapshot> result = new CompletableFuture<>();
        read.whenComplete((reply, error) -> {
            if (error == null) {
                result.complete(snapshotOf.apply(reply));
            } else if (CallbackFuture.unwrapped(error) instanceof NoNodeException) {
                result.complete(NodeSnapshot.MISSING);
            } else {
                result.completeExceptionally(CallbackFuture.unwrapped(error));
            }
        });
        return result;
    }
}
