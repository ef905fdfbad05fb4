package dev.baton.recipes.node;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.BatchedNodeUpdater;
import dev.baton.recipes.internal.node.NodeUpdate;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * A typed value in one znode, which all clients can read, change and observe. Thread-safe.
 * It needs closing only if it follows the znode: after {@link #start}, {@link #cached} or {@link #addListener}.
 *
 * <pre>{@code
 * NodeValue<String> banner = NodeValue.on(client, "/settings/banner", DataCodec.utf8());
 * banner.set("closed today");
 * banner.addListener(text -> show(text.orElse("")));
 * }</pre>
 *
 * <p>The znode's data are the encoded value, as in Curator's {@code SharedValue} and {@code DistributedAtomicValue}.
 * The value is empty if the znode does not exist. A change creates the znode and its parents.
 *
 * <ul>
 *   <li><b>Guarantee:</b> a change that the client reports was made exactly once. No other change comes between the
 *       read and the write of {@link #updateAndGet} and {@link #compareAndSet}.
 *   <li><b>The connection breaks</b> before the reply: the client finds out whether the ensemble made the change, and
 *       otherwise repeats it. If another client has changed the znode since, the call fails with
 *       {@link dev.baton.client.error.OutcomeUnknownException}.
 *   <li><b>Other clients change the value at the same time:</b> the client repeats the change until the timeout. Then
 *       the call fails with {@link dev.baton.client.error.DeadlineExceededException}, and nothing was changed.
 *   <li><b>The data cannot be decoded:</b> reads and updates fail with {@link MalformedValueException}. {@link #set}
 *       replaces such data.
 *   <li><b>The client is closed:</b> calls fail with {@link dev.baton.client.error.ClientClosedException}. Listeners
 *       get no more calls.
 * </ul>
 *
 * <p>Each change ends after the {@linkplain BatonClient#withTimeout timeout of the client}.
 *
 * @param <T> the type of the value
 */
public final class NodeValue<T> implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(NodeValue.class);

    private final BatchedNodeUpdater updater;
    private final DataCodec<T> codec;
    private final Set<ListenerRegistration> registrations = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile Optional<T> cached = Optional.empty();
    private volatile boolean closed;

    /**
     * A value as the client read it, for {@link #compareAndSet}.
     *
     * @param <T> the type of the value
     * @param value the value; empty if the znode did not exist
     * @param zxid the transaction that wrote the value; 0 if the znode did not exist
     */
    public record Versioned<T>(Optional<T> value, long zxid) {}

    private NodeValue(BatonClient client, String path, DataCodec<T> codec) {
        this.updater = new BatchedNodeUpdater(client, path);
        this.codec = codec;
    }

    /** Returns the value at a path. Sends no request. */
    public static <T> NodeValue<T> on(BatonClient client, String path, DataCodec<T> codec) {
        return new NodeValue<>(client, path, codec);
    }

    /** Returns the path of the znode. */
    public String path() {
        return updater.path();
    }

    /** Follows the znode for {@link #cached()} until {@link #close}. Returns at once. A second call does nothing. */
    public NodeValue<T> start() {
        if (!started.get() && !started.getAndSet(true)) {
            addListener(value -> cached = value);
        }
        return this;
    }

    /**
     * Returns the last value that the client has seen, however old, without a request. The first call does the same as
     * {@link #start}. The result is empty before the first reply, and while the znode does not exist.
     */
    public Optional<T> cached() {
        start();
        return cached;
    }

    /** Reads the value. The result includes every change that any client has completed before this call. */
    public Optional<T> get() throws InterruptedException {
        return getVersioned().value();
    }

    /** Does the same as {@link #get} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Optional<T>> getAsync() {
        return RecipeUtils.unwrapFailures(getVersionedAsync().thenApply(Versioned::value));
    }

    /** Reads the value and its version, as {@link #get} does. */
    public Versioned<T> getVersioned() throws InterruptedException {
        NodeSnapshot snapshot =
                RecipeUtils.await(updater.client(), () -> NodeWatch.readAsync(updater.client(), updater.path()));
        try {
            return versioned(snapshot);
        } catch (MalformedValueException e) {
            throw RecipeUtils.withStackTrace(e);
        }
    }

    /** Does the same as {@link #getVersioned} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Versioned<T>> getVersionedAsync() {
        // the codec of the user runs on the callback thread
        return RecipeUtils.unwrapFailures(updater.callbacks()
                .result(NodeWatch.readAsync(updater.client(), updater.path()))
                .thenApply(this::versioned));
    }

    private Versioned<T> versioned(NodeSnapshot snapshot) {
        return new Versioned<>(decode(snapshot), zxidOf(snapshot));
    }

    /** Replaces the value, whatever it is. */
    public void set(T value) throws InterruptedException {
        RecipeUtils.await(updater.client(), () -> setAsync(value));
    }

    /** Does the same as {@link #set(Object)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> setAsync(T value) {
        byte[] data = codec.encode(value);
        return updater.callbacks()
                .unwrappedResult(updater.change(
                                "set",
                                snapshot -> data,
                                NodeUpdate.WriteIdentity.REPEATABLE,
                                updater.client().operationTimeout())
                        .thenApply(outcome -> null));
    }

    /**
     * Replaces the value by the result of a function.
     *
     * @param function gets the value, which is empty if the znode does not exist. The client can call it several times,
     *     on a separate thread. The call fails with what the function throws
     * @return the new value
     */
    public T updateAndGet(Function<Optional<T>, T> function) throws InterruptedException {
        return RecipeUtils.await(updater.client(), () -> updateAndGetAsync(function));
    }

    /** Does the same as {@link #updateAndGet(Function)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<T> updateAndGetAsync(Function<Optional<T>, T> function) {
        return updater.callbacks()
                .unwrappedResult(updater.changeByUser(
                                "update",
                                snapshot -> codec.encode(function.apply(decode(snapshot))),
                                updater.client().operationTimeout())
                        .thenApply(outcome -> decode(outcome.after())));
    }

    /**
     * Replaces the value if no client has written the znode since {@link #getVersioned} read it.
     *
     * @return whether this call replaced the value
     */
    public boolean compareAndSet(Versioned<T> expected, T value) throws InterruptedException {
        return RecipeUtils.await(updater.client(), () -> compareAndSetAsync(expected, value));
    }

    /** Does the same as {@link #compareAndSet(Versioned, Object)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Boolean> compareAndSetAsync(Versioned<T> expected, T value) {
        byte[] data = codec.encode(value);
        return updater.callbacks()
                .unwrappedResult(updater.change(
                                "compareAndSet",
                                snapshot -> zxidOf(snapshot) == expected.zxid() ? data : null,
                                NodeUpdate.WriteIdentity.AMBIGUOUS,
                                updater.client().operationTimeout())
                        .thenApply(BatchedNodeUpdater.Outcome::written));
    }

    /**
     * Calls a listener with the current value first, and then after each change, until you close the registration or
     * this object. It needs no {@link #start}.
     *
     * <p>The value is empty while the znode does not exist. The client combines changes that follow each other quickly:
     * the listener gets the newest value, and never an older one after a newer one. After a reconnection it gets the
     * value of that time if it has changed. The client logs a warning for data that cannot be decoded, and the listener
     * is not called.
     *
     * @param listener the client calls it on its callback thread, once at a time. The client logs what it throws
     */
    public ListenerRegistration addListener(Consumer<Optional<T>> listener) {
        ListenerRegistration registration = updater.callbacks()
                .<NodeSnapshot>subscribe(
                        forwarder -> NodeWatch.start(updater.client(), updater.path(), forwarder),
                        snapshot -> tell(listener, snapshot));
        registrations.add(registration);
        if (closed) {
            close();
        }
        return () -> remove(registration);
    }

    /** Stops following the znode, and removes all listeners. Reads and changes remain possible. */
    @Override
    public void close() {
        closed = true;
        registrations.forEach(this::remove);
    }

    private void remove(ListenerRegistration registration) {
        registrations.remove(registration);
        registration.close();
    }

    private void tell(Consumer<Optional<T>> listener, NodeSnapshot snapshot) {
        Optional<T> value;
        try {
            value = decode(snapshot);
        } catch (MalformedValueException e) {
            LOG.warn("a listener misses a value that cannot be decoded path={}", path(), e);
            return;
        }
        listener.accept(value);
    }

    private static long zxidOf(NodeSnapshot snapshot) {
        return snapshot.exists() ? snapshot.mzxid() : 0;
    }

    private Optional<T> decode(NodeSnapshot snapshot) {
        return snapshot.exists() ? Optional.of(decode(snapshot.bytes())) : Optional.empty();
    }

    private T decode(byte[] data) {
        try {
            return codec.decode(data);
        } catch (Throwable e) {
            throw new MalformedValueException(
                    RecipeUtils.context("decode", path(), updater.client()),
                    "the codec cannot decode " + data.length + " bytes",
                    e);
        }
    }

    @Override
    public String toString() {
        return "NodeValue[" + path() + "]";
    }
}
