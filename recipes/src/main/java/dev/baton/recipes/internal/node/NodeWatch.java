package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.AddWatchMode;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Follows one znode: sets a persistent watch, reads, and reads again after each change and each new connection. The
 * znode need not exist.
 *
 * <p>The caller sees only the results of reads, never an event. So duplicate and late events do no harm. The server
 * sets the watch before it replies to the read, so the caller misses no change. In a new session the client sets the
 * watch and reads again, after a sync. A local session can begin on a member that lags, and a listener must not see an
 * older state.
 *
 * <p>If the server refuses the watch or a read, a wait for a condition fails. Otherwise the client logs this once and
 * tries again from time to time. Conditions and listeners run on the event loop, so they must not run code of the user.
 *
 * @param <T> the result of a read
 */
public final class NodeWatch<T> extends SessionTask {
    private static final Logger LOG = SafeLogger.of(NodeWatch.class);

    private enum Mode {
        /** Ends when a read meets the condition or the server refuses it. */
        AWAIT,
        /** Ends only with the client or the registration. */
        FOLLOW,
        /** Does the same with a read of several requests, which can miss a change that happens between them. */
        FOLLOW_SEVERAL
    }

    private final Mode mode;

    /** Sends a read. The argument says whether it is the first one of a session. */
    private final Function<Boolean, CompletableFuture<T>> read;

    private final Predicate<T> condition;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    private @Nullable ListenerRegistration registration;

    /** The requests of the present session; late replies to those of earlier sessions do not count. */
    private Requests requests = new Requests();

    private boolean readDue;
    private boolean refusalLogged;

    private static final class Requests {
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
        super(client, "await", path, new SerialExecutor());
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

    /**
     * Does the same as {@link #start(BatonClient, String, Consumer)}.
     *
     * @param clientClosed runs after all other calls, if the client is closed before the registration
     */
    public static ListenerRegistration start(
            BatonClient client, String path, Consumer<NodeSnapshot> listener, Runnable clientClosed) {
        BatonClient onLoop = ClientHooks.onEventLoop(client);
        AtomicLong lastZxid = new AtomicLong(Long.MIN_VALUE);
        Consumer<NodeSnapshot> ifChanged = snapshot -> {
            long zxid = snapshot.exists() ? snapshot.mzxid() : -1;
            if (lastZxid.getAndSet(zxid) != zxid) {
                listener.accept(snapshot);
            }
        };
        return follow(client, path, Mode.FOLLOW, () -> readDataAsync(onLoop, path, false), ifChanged, clientClosed);
    }

    /**
     * Calls a listener with the result of a read, at the start and after each change of a znode or of its list of
     * children.
     *
     * @param read can send several requests, with the view of the client for the library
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
        AtomicBoolean called = new AtomicBoolean();
        Predicate<T> never = value -> {
            called.set(true);
            try {
                listener.accept(value);
            } catch (Throwable e) {
                LOG.warn("a listener threw an exception", e);
            }
            return false;
        };
        BatonClient onLoop = ClientHooks.onEventLoop(client);
        Function<Boolean, CompletableFuture<T>> forwards =
                first -> RecipeUtils.afterSync(first && called.get(), onLoop, path, read);
        CompletableFuture<T> end = new NodeWatch<>(client, path, mode, forwards, never).run();
        end.whenComplete((value, error) -> {
            if (RecipeUtils.isFinal(error)) {
                clientClosed.run();
            }
        });
        return () -> end.cancel(false);
    }

    /**
     * Waits until a znode meets a condition.
     *
     * @param sync whether the first read of a session must include all earlier commits
     * @return completes with the state that met the condition. Fails if the client is closed or the server refuses the
     *     read. If the caller completes or cancels the future, the wait ends
     */
    public static CompletableFuture<NodeSnapshot> awaitAsync(
            BatonClient client, String path, Predicate<NodeSnapshot> condition, boolean sync) {
        BatonClient onLoop = ClientHooks.onEventLoop(client);
        return new NodeWatch<>(client, path, Mode.AWAIT, first -> readDataAsync(onLoop, path, sync && first), condition)
                .run();
    }

    /** Does the same for the children of a znode, without a sync. The condition gets each state, one at a time. */
    public static CompletableFuture<NodeSnapshot> awaitChildrenAsync(
            BatonClient client, String path, Predicate<NodeSnapshot> condition) {
        BatonClient onLoop = ClientHooks.onEventLoop(client);
        return new NodeWatch<>(client, path, Mode.AWAIT, first -> readChildrenAsync(onLoop, path, false), condition)
                .run();
    }

    private CompletableFuture<T> run() {
        begin();
        result.whenComplete((value, error) -> tell(this::close));
        return result;
    }

    @Override
    public void sessionUp(long sessionId) {
        if (session != sessionId) {
            requests = new Requests();
        }
        readDue = true; // a persistent watch does not report the changes during a disconnection
        super.sessionUp(sessionId);
    }

    @Override
    void proceed() {
        Requests sent = requests;
        if (!sent.watchSent) {
            watch(sent);
        }
        if (readDue && !sent.reading) {
            readDue = false;
            sent.reading = true;
            CompletableFuture<T> reply = read.apply(sent.firstRead);
            sent.firstRead = false;
            onReply(reply, value -> seen(sent, value), error -> {
                sent.reading = false;
                failed(sent, error);
            });
        }
    }

    private void watch(Requests sent) {
        sent.watchSent = true;
        // The event enters the queue twice. So it cannot overtake a reply that arrived while the read was sent.
        var added =
                client.addWatchAsync(path, AddWatchMode.PERSISTENT, event -> serial.execute(() -> tell(this::changed)));
        onReply(added, watch -> sent.watching = true, error -> {
            sent.watchSent = false;
            failed(sent, error);
        });
        added.thenAccept(watch -> serial.execute(() -> {
            closeWatch(); // that of an earlier session
            registration = watch;
            if (isEnded()) {
                closeWatch();
            }
        }));
    }

    /** Handles an event. The reply to a single request comes after the event, so it shows the change. */
    private void changed() {
        readDue |= !requests.reading || mode == Mode.FOLLOW_SEVERAL;
    }

    private void seen(Requests sent, T value) {
        sent.reading = false;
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

    private void failed(Requests sent, Throwable error) {
        if (!isCurrent(sent)) {
            return;
        }
        if (RecipeUtils.failureOf(error) == NodeFailure.REFUSED) {
            if (mode == Mode.AWAIT) {
                fail(error);
                return;
            }
            if (!refusalLogged) {
                refusalLogged = true;
                LOG.warn(
                        "the server refuses to show an observed znode; the client tries again from time to time path={} reason={}",
                        path,
                        error.toString());
            }
        }
        readDue = true;
        backOff();
    }

    private boolean isCurrent(Requests sent) {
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

    /** Reads a znode after a sync, so that the result includes all earlier commits. */
    public static CompletableFuture<NodeSnapshot> readAsync(BatonClient client, String path) {
        return readAsync(client, path, client.operationTimeout());
    }

    /** Does the same as {@link #readAsync(BatonClient, String)} within a time. */
    public static CompletableFuture<NodeSnapshot> readAsync(BatonClient client, String path, Duration timeout) {
        BatonClient onLoop = ClientHooks.onEventLoop(client).withTimeout(timeout);
        CompletableFuture<Void> synced = onLoop.syncAsync(path);
        CompletableFuture<NodeData> read = onLoop.getDataAsync(path);
        return snapshot(synced.thenCompose(done -> read), NodeWatch::of);
    }

    /** Reads the data of a znode, which need not exist; with {@code sync}, the result includes all earlier commits. */
    static CompletableFuture<NodeSnapshot> readDataAsync(BatonClient client, String path, boolean sync) {
        return snapshot(RecipeUtils.afterSync(sync, client, path, () -> client.getDataAsync(path)), NodeWatch::of);
    }

    /** Does the same for the children of a znode. */
    static CompletableFuture<NodeSnapshot> readChildrenAsync(BatonClient client, String path, boolean sync) {
        return snapshot(
                RecipeUtils.afterSync(sync, client, path, () -> client.getChildrenAsync(path)),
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
