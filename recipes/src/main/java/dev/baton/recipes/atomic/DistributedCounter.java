package dev.baton.recipes.atomic;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.internal.Futures;
import dev.baton.recipes.internal.node.BatchedNodeUpdater;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeUpdate;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.node.MalformedValueException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;

/**
 * An atomic counter stored in a znode and shared by many clients. It is thread-safe and does not need to be closed.
 *
 * <pre>{@code
 * DistributedCounter orders = DistributedCounter.on(client, "/counters/orders");
 * long number = orders.incrementAndGet();
 * }</pre>
 *
 * <p>The data format is that of Curator's {@code DistributedAtomicLong} (eight bytes, big-endian), or of its
 * {@code SharedCount} and {@code DistributedAtomicInteger} (four bytes). The value is zero if the znode does not exist
 * or has no data. An existing znode that has never had data may be a container, so the first write adds a child named
 * {@code baton-keep}, which stops the server from removing it.
 *
 * <ul>
 *   <li><b>Guarantee:</b> an update that is reported as successful was applied exactly once. The results of
 *       {@code addAndGet} are unique across clients, as long as they only add positive numbers.
 *   <li><b>If a reply is lost</b>, the update still takes effect exactly once. If the session is lost too, or the call
 *       times out during its write, it fails with {@link dev.baton.client.error.OutcomeUnknownException}.
 *   <li><b>If other clients update the value concurrently</b>, the client retries with a short random backoff until the
 *       timeout. The call then fails with {@link dev.baton.client.error.DeadlineExceededException}, having changed
 *       nothing.
 *   <li><b>If another client deletes and recreates the znode</b> between a call's read and its write (normally one
 *       round trip apart), and the new znode has the same version, the write overwrites its data and the call fails
 *       with {@link dev.baton.client.error.OutcomeUnknownException}.
 *   <li><b>Concurrent calls on the same instance</b> are batched into one write.
 *   <li><b>If the data has the wrong length</b>, calls fail with {@link MalformedValueException}. {@code set}
 *       overwrites such data.
 *   <li><b>If the client is closed</b>, calls fail with {@link dev.baton.client.error.ClientClosedException}, or with
 *       an unknown outcome if a write was in flight.
 * </ul>
 *
 * <p>Each update is bounded by the {@linkplain BatonClient#withTimeout client's timeout}.
 */
public final class DistributedCounter {
    private final BatchedNodeUpdater updater;
    private final Format format;

    /** How the value is encoded in the znode. */
    public enum Format {
        /** Eight bytes, as in Curator's {@code DistributedAtomicLong}. */
        LONG(Long.BYTES),
        /**
         * Four bytes, as in Curator's {@code SharedCount}. An update that overflows fails with
         * {@link ArithmeticException}.
         */
        INT(Integer.BYTES);

        private final int bytes;

        Format(int bytes) {
            this.bytes = bytes;
        }

        private byte[] encode(long value) {
            ByteBuffer buffer = ByteBuffer.allocate(bytes);
            if (this == LONG) {
                buffer.putLong(value);
            } else {
                buffer.putInt(Math.toIntExact(value));
            }
            return buffer.array();
        }

        private long decode(byte[] data) {
            return this == LONG
                    ? ByteBuffer.wrap(data).getLong()
                    : ByteBuffer.wrap(data).getInt();
        }
    }

    private DistributedCounter(BatonClient client, String path, Format format) {
        this.updater = new BatchedNodeUpdater(client, path);
        this.format = format;
    }

    /** Returns the counter at a path, with {@link Format#LONG}. Sends no request. */
    public static DistributedCounter on(BatonClient client, String path) {
        return on(client, path, Format.LONG);
    }

    /** Returns the counter at a path, with the given format. Sends no request. */
    public static DistributedCounter on(BatonClient client, String path, Format format) {
        Objects.requireNonNull(format, "format");
        return new DistributedCounter(client, path, format);
    }

    BatonClient client() {
        return updater.client();
    }

    /** Returns the path of the znode. */
    public String path() {
        return updater.path();
    }

    /**
     * Reads the current value, which reflects every update that any client completed before this call. On a read-only
     * server, the value is only as recent as that server's data. Apache ZooKeeper can return a stale value shortly
     * after a leader change.
     */
    public long get() {
        return updater.context().awaitRead("get", path(), this::getAsync);
    }

    /** Asynchronous version of {@link #get}. */
    @CheckReturnValue
    public CompletableFuture<Long> getAsync() {
        return updater.context()
                .call(() -> NodeWatch.readEvenIfReadOnlyAsync(client(), path()).thenApply(this::decode));
    }

    /**
     * Atomically adds to the value.
     *
     * @return the new value
     * @throws ArithmeticException if the new value overflows the format
     */
    public long addAndGet(long delta) {
        return updater.context().awaitWrite("addAndGet", path(), () -> addAndGetAsync(delta));
    }

    /** Asynchronous version of {@link #addAndGet(long)}. */
    @CheckReturnValue
    public CompletableFuture<Long> addAndGetAsync(long delta) {
        return change("add", number -> Math.addExact(number, delta));
    }

    /** Atomically increments the value and returns the new value. See {@link #addAndGet}. */
    public long incrementAndGet() {
        return addAndGet(1);
    }

    /** Asynchronous version of {@link #incrementAndGet}. */
    @CheckReturnValue
    public CompletableFuture<Long> incrementAndGetAsync() {
        return addAndGetAsync(1);
    }

    /** Sets the value unconditionally. */
    public void set(long value) {
        updater.context().awaitWrite("set", path(), () -> setAsync(value));
    }

    /** Asynchronous version of {@link #set(long)}. */
    @CheckReturnValue
    public CompletableFuture<Void> setAsync(long value) {
        byte[] data = format.encode(value);
        return updater.context()
                .call(() -> Futures.mapped(
                        updater.change("set", snapshot -> data, client().operationTimeout()), outcome -> null));
    }

    /**
     * Atomically replaces the value with the result of a function.
     *
     * @param function may be called several times, on a separate thread. If it throws an exception, the call fails with
     *     that exception
     * @return the new value
     */
    public long updateAndGet(LongUnaryOperator function) {
        return updater.context().awaitWrite("updateAndGet", path(), () -> updateAndGetAsync(function));
    }

    /** Asynchronous version of {@link #updateAndGet(LongUnaryOperator)}. */
    @CheckReturnValue
    public CompletableFuture<Long> updateAndGetAsync(LongUnaryOperator function) {
        Objects.requireNonNull(function, "function");
        return updater.context()
                .call(() -> Futures.mapped(
                        updater.changeByUser("update", edit(function), client().operationTimeout()), this::valueAfter));
    }

    /**
     * Atomically sets the value if it equals the expected value.
     *
     * @return whether the value was the expected one
     */
    public boolean compareAndSet(long expected, long value) {
        return updater.context().awaitWrite("compareAndSet", path(), () -> compareAndSetAsync(expected, value));
    }

    /** Asynchronous version of {@link #compareAndSet(long, long)}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> compareAndSetAsync(long expected, long value) {
        byte[] data = format.encode(value);
        return updater.context()
                .call(() -> Futures.mapped(
                        updater.change(
                                "compareAndSet",
                                snapshot -> decode(snapshot) == expected ? data : null,
                                client().operationTimeout()),
                        BatchedNodeUpdater.Outcome::written));
    }

    /** Updates the value with an internal function, which is safe to run on the event loop. */
    CompletableFuture<Long> change(String verb, LongUnaryOperator function) {
        return updater.context()
                .call(() -> Futures.mapped(
                        updater.change(verb, edit(function), client().operationTimeout()), this::valueAfter));
    }

    private NodeUpdate.Change edit(LongUnaryOperator function) {
        return snapshot -> format.encode(function.applyAsLong(decode(snapshot)));
    }

    private long valueAfter(BatchedNodeUpdater.Outcome outcome) {
        return format.decode(outcome.after());
    }

    private long decode(NodeSnapshot snapshot) {
        byte[] data = snapshot.bytes();
        if (data.length == 0) {
            return 0;
        }
        if (data.length != format.bytes) {
            throw new MalformedValueException(
                    Failures.context("count", path(), client()),
                    "expected " + format.bytes + " bytes for a counter in format " + format + ", but found "
                            + data.length + "; a counter is not text, so change it only with DistributedCounter.set",
                    null);
        }
        return format.decode(data);
    }

    @Override
    public String toString() {
        return "DistributedCounter[" + path() + "]";
    }
}
