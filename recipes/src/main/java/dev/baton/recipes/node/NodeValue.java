package dev.baton.recipes.node;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.InternalApi;
import dev.baton.recipes.internal.node.BatchedNodeUpdater;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Listeners;
import dev.baton.recipes.internal.node.NodeUpdate;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A typed value, stored in a single znode, that all clients can read, update and watch. Thread-safe. It needs to be
 * closed only if it is watching the znode, that is, after {@link #start}, {@link #cached} or {@link #addListener}.
 *
 * <pre>{@code
 * NodeValue<String> banner = NodeValue.on(client, "/settings/banner", DataCodec.utf8());
 * banner.set("closed today");
 * banner.addListener(text -> show(text.orElse("")));
 * }</pre>
 *
 * <p>The znode's data is the encoded value, as in Curator's {@code SharedValue} and {@code DistributedAtomicValue}. The
 * value is empty if the znode does not exist. An update creates the znode and its parents if necessary.
 *
 * <ul>
 *   <li><b>Guarantee:</b> an update that is reported as successful was applied exactly once. {@link #updateAndGet} and
 *       {@link #compareAndSet} are atomic: no other update comes between their read and their write.
 *   <li><b>If a reply is lost</b>, the update still takes effect exactly once. If the session is lost too, or the call
 *       times out during its write, it fails with {@link dev.baton.client.error.OutcomeUnknownException}.
 *   <li><b>If other clients update the value concurrently</b>, the client retries until the timeout. The call then
 *       fails with {@link dev.baton.client.error.DeadlineExceededException}, having changed nothing.
 *   <li><b>If another client deletes and recreates the znode</b> between a call's read and its write (normally one
 *       round trip apart), and the new znode has the same version, the write overwrites its data and the call fails
 *       with {@link dev.baton.client.error.OutcomeUnknownException}.
 *   <li><b>If the data cannot be decoded</b>, reads and updates fail with {@link MalformedValueException}. {@link #set}
 *       overwrites such data.
 *   <li><b>If the client is closed</b>, calls fail with {@link dev.baton.client.error.ClientClosedException}, and
 *       listeners are no longer called.
 * </ul>
 *
 * <p>Each update is bounded by the {@linkplain BatonClient#withTimeout client's timeout}.
 *
 * @param <T> the type of the value
 */
public final class NodeValue<T> implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(NodeValue.class);

    private final BatchedNodeUpdater updater;
    private final DataCodec<T> codec;
    private final RecipeContext context;

    /**
     * The executor that decodes values for {@link #cached}. Listener events pass through it too, so that a listener
     * never sees a newer value than {@link #cached} returns.
     */
    private final Executor decoder;

    private final Set<ListenerRegistration> watches = new HashSet<>();
    private boolean caching;
    private volatile boolean started;
    private volatile Optional<T> cached = Optional.empty();
    private volatile boolean closed;

    /**
     * A value as the client read it, for {@link #compareAndSet}.
     *
     * @param <T> the type of the value
     * @param value the value; empty if the znode did not exist
     * @param zxid the transaction that wrote the value; 0 if the znode did not exist
     * @param modifiedMillis the server's time of that transaction, which disambiguates zxids that a rebuilt ensemble
     *     has reused; 0 if the znode did not exist
     */
    public record Versioned<T>(Optional<T> value, long zxid, long modifiedMillis) {
        @InternalApi
        public Versioned {}
    }

    private NodeValue(BatonClient client, String path, DataCodec<T> codec) {
        this.updater = new BatchedNodeUpdater(client, path);
        this.context = updater.context();
        this.decoder = context.newWorker();
        this.codec = codec;
    }

    /** Returns the value at a path. Sends no request. */
    public static <T> NodeValue<T> on(BatonClient client, String path, DataCodec<T> codec) {
        Objects.requireNonNull(codec, "codec");
        return new NodeValue<>(client, path, codec);
    }

    /** Returns the path of the znode. */
    public String path() {
        return updater.path();
    }

    /**
     * Starts watching the znode for {@link #cached()} until {@link #close} is called, and returns immediately. Further
     * calls have no effect.
     */
    public NodeValue<T> start() {
        if (!started) {
            started = true;
            context.execute(() -> {
                if (!caching) {
                    caching = true;
                    var unused = follow(decoder, value -> cached = value);
                }
            });
        }
        return this;
    }

    /**
     * Returns the last value that the client has seen, however stale, without sending a request. The first call implies
     * {@link #start}. The result is empty until the first reply arrives, and while the znode does not exist.
     */
    public Optional<T> cached() {
        start();
        return cached;
    }

    /**
     * Reads the current value, which reflects every update that any client completed before this call. On a read-only
     * server, the value is only as recent as that server's data. Apache ZooKeeper can return a stale value shortly
     * after a leader change.
     */
    public Optional<T> get() {
        return getVersioned().value();
    }

    /** Asynchronous version of {@link #get}. */
    @CheckReturnValue
    public CompletableFuture<Optional<T>> getAsync() {
        return readAndDecode(this::decode);
    }

    /** Like {@link #get}, but also returns the value's version. */
    public Versioned<T> getVersioned() {
        NodeSnapshot snapshot = context.awaitRead(
                "get", path(), () -> NodeWatch.readEvenIfReadOnlyAsync(updater.client(), updater.path()));
        try {
            return versioned(snapshot);
        } catch (MalformedValueException e) {
            throw Failures.withStackTrace(e);
        }
    }

    /** Asynchronous version of {@link #getVersioned}. */
    @CheckReturnValue
    public CompletableFuture<Versioned<T>> getVersionedAsync() {
        return readAndDecode(this::versioned);
    }

    /**
     * Reads the znode and decodes it. The user's codec runs on the callback thread, so that results keep their order.
     */
    private <R> CompletableFuture<R> readAndDecode(Function<NodeSnapshot, R> decode) {
        return Futures.mapped(context.call(() -> NodeWatch.readEvenIfReadOnlyAsync(updater.client(), path())), decode);
    }

    private Versioned<T> versioned(NodeSnapshot snapshot) {
        return new Versioned<>(decode(snapshot), snapshot.mzxid(), snapshot.mtimeMillis());
    }

    /** Sets the value unconditionally. */
    public void set(T value) {
        context.awaitWrite("set", path(), () -> setAsync(value));
    }

    /** Asynchronous version of {@link #set(Object)}. */
    @CheckReturnValue
    public CompletableFuture<Void> setAsync(T value) {
        byte[] data = codec.encode(value);
        return updater.context()
                .call(() -> Futures.mapped(
                        updater.change("set", snapshot -> data, updater.client().operationTimeout()), outcome -> null));
    }

    /**
     * Atomically replaces the value with the result of a function.
     *
     * @param function receives the current value, which is empty if the znode does not exist. It may be called several
     *     times, on a separate thread. If it throws an exception, the call fails with that exception
     * @return the new value
     */
    public T updateAndGet(Function<Optional<T>, T> function) {
        return context.awaitWrite("updateAndGet", path(), () -> updateAndGetAsync(function));
    }

    /** Asynchronous version of {@link #updateAndGet(Function)}. */
    @CheckReturnValue
    public CompletableFuture<T> updateAndGetAsync(Function<Optional<T>, T> function) {
        Objects.requireNonNull(function, "function");
        NodeUpdate.Change change = snapshot -> codec.encode(function.apply(decode(snapshot)));
        return context.call(() -> Futures.composed(
                updater.changeByUser("update", change, updater.client().operationTimeout()),
                outcome -> context.offload(() -> decode(outcome.after()))));
    }

    /**
     * Replaces the value if no client has written the znode since {@link #getVersioned} read it.
     *
     * @return whether this call replaced the value
     */
    public boolean compareAndSet(Versioned<T> expected, T value) {
        return context.awaitWrite("compareAndSet", path(), () -> compareAndSetAsync(expected, value));
    }

    /** Asynchronous version of {@link #compareAndSet(Versioned, Object)}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> compareAndSetAsync(Versioned<T> expected, T value) {
        Objects.requireNonNull(expected, "expected");
        byte[] data = codec.encode(value);
        return updater.context()
                .call(() -> Futures.mapped(
                        updater.change(
                                "compareAndSet",
                                snapshot -> snapshot.mzxid() == expected.zxid()
                                                && snapshot.mtimeMillis() == expected.modifiedMillis()
                                        ? data
                                        : null,
                                updater.client().operationTimeout()),
                        BatchedNodeUpdater.Outcome::written));
    }

    /**
     * Adds a listener, which receives the current value and then each change, until you close the registration or this
     * object. There is no need to call {@link #start}.
     *
     * <p>The value is empty while the znode does not exist. Changes in quick succession are coalesced: the listener
     * receives the latest value, and never an older value after a newer one unless the ensemble is restored from a
     * backup. After a reconnection, it receives the current value if that has changed. If the data cannot be decoded,
     * the client logs a warning and does not call the listener.
     *
     * @param listener called serially on the client's callback thread. Exceptions that it throws are logged
     */
    public ListenerRegistration addListener(Consumer<Optional<T>> listener) {
        Objects.requireNonNull(listener, "listener");
        return follow(call -> decoder.execute(() -> context.callback(call)), listener);
    }

    /** Adds a listener that runs on an executor, where it may block for long and acquire locks. It is still called serially. */
    public ListenerRegistration addListener(Consumer<Optional<T>> listener, Executor executor) {
        Objects.requireNonNull(listener, "listener");
        Executor calls = context.callbacksOn(executor);
        return follow(call -> decoder.execute(() -> calls.execute(call)), listener);
    }

    private ListenerRegistration follow(Executor thread, Consumer<Optional<T>> listener) {
        Listeners<NodeSnapshot> snapshots = new Listeners<>();
        ListenerRegistration subscription = snapshots.add(thread, snapshot -> tell(listener, snapshot));
        ListenerRegistration watch = NodeWatch.start(updater.client(), path(), snapshots::publish);
        context.execute(() -> {
            if (closed) {
                watch.close();
            } else {
                watches.add(watch);
            }
        });
        return () -> {
            subscription.close();
            watch.close();
            context.execute(() -> watches.remove(watch));
        };
    }

    /** Stops watching the znode and removes all listeners. The value can still be read and updated. */
    @Override
    public void close() {
        closed = true;
        context.execute(() -> {
            watches.forEach(ListenerRegistration::close);
            watches.clear();
        });
    }

    private void tell(Consumer<Optional<T>> listener, NodeSnapshot snapshot) {
        if (closed) {
            return;
        }
        Optional<T> value;
        try {
            value = decode(snapshot);
        } catch (MalformedValueException e) {
            LOG.warn("not notifying a listener of a value that cannot be decoded path={}", path(), e);
            return;
        }
        listener.accept(value);
    }

    private Optional<T> decode(NodeSnapshot snapshot) {
        return snapshot.exists() ? Optional.of(decode(snapshot.bytes())) : Optional.empty();
    }

    private T decode(byte[] data) {
        try {
            return codec.decode(data);
        } catch (Throwable e) {
            throw new MalformedValueException(Failures.context("decode", path(), updater.client()), e);
        }
    }

    @Override
    public String toString() {
        return "NodeValue[" + path() + "]";
    }
}
