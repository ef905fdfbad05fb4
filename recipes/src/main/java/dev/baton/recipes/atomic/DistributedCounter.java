package dev.baton.recipes.atomic;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.recipes.internal.node.BatchedNodeUpdater;
import dev.baton.recipes.internal.node.NodeUpdate;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.node.MalformedValueException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;

/**
 * A number in a znode, which many clients change. Thread-safe. It needs no closing.
 *
 * <pre>{@code
 * DistributedCounter orders = DistributedCounter.on(client, "/counters/orders");
 * long number = orders.incrementAndGet();
 * }</pre>
 *
 * <p>The data are those of Curator's {@code DistributedAtomicLong} (eight bytes, big-endian), or of its
 * {@code SharedCount} and {@code DistributedAtomicInteger} (four bytes). The number is zero if the znode does not exist
 * or has no data.
 *
 * <ul>
 *   <li><b>Guarantee:</b> a change that the client reports was made exactly once. The results of {@code addAndGet} are
 *       unique among all clients that only add positive numbers.
 *   <li><b>The connection breaks</b> before the reply: the client finds out whether the ensemble made the change, and
 *       otherwise repeats it. If another client has changed the number since, the call fails with
 *       {@link dev.baton.client.error.OutcomeUnknownException}.
 *   <li><b>Other clients change the number at the same time:</b> the client repeats the change after short random
 *       pauses until the timeout. Then the call fails with {@link dev.baton.client.error.DeadlineExceededException},
 *       and nothing was changed.
 *   <li><b>Concurrent calls of one object</b> share a write.
 *   <li><b>The data have another length:</b> calls fail with {@link MalformedValueException}. {@code set} replaces such
 *       data.
 *   <li><b>The client is closed:</b> calls fail with {@link dev.baton.client.error.ClientClosedException}, or with an
 *       unknown outcome if a write was under way.
 * </ul>
 *
 * <p>Each change ends after the {@linkplain BatonClient#withTimeout timeout of the client}.
 */
public final class DistributedCounter {
    private final BatchedNodeUpdater updater;
    private final Format format;

    /** The format of the number in the znode. */
    public enum Format {
        /** Eight bytes, as in Curator's {@code DistributedAtomicLong}. */
        LONG(Long.BYTES),
        /**
         * Four bytes, as in Curator's {@code SharedCount}. Changes to a larger number fail with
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

    /** Returns the counter at a path, with a format. Sends no request. */
    public static DistributedCounter on(BatonClient client, String path, Format format) {
        return new DistributedCounter(client, path, format);
    }

    BatonClient client() {
        return updater.client();
    }

    /** Returns the path of the znode. */
    public String path() {
        return updater.path();
    }

    /** Reads the number. The result includes every change that any client has completed before this call. */
    public long get() throws InterruptedException {
        return RecipeUtils.await(client(), this::getAsync);
    }

    /** Does the same as {@link #get} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Long> getAsync() {
        return updater.callbacks()
                .unwrappedResult(NodeWatch.readAsync(client(), path()).thenApply(this::decode));
    }

    /**
     * Adds to the number.
     *
     * @return the new number
     * @throws ArithmeticException if the new number is too large or too small for the format
     */
    public long addAndGet(long delta) throws InterruptedException {
        return RecipeUtils.await(client(), () -> addAndGetAsync(delta));
    }

    /** Does the same as {@link #addAndGet(long)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Long> addAndGetAsync(long delta) {
        return change("add", number -> Math.addExact(number, delta));
    }

    /** Adds one to the number, as {@link #addAndGet} does, and returns the new number. */
    public long incrementAndGet() throws InterruptedException {
        return addAndGet(1);
    }

    /** Does the same as {@link #incrementAndGet} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Long> incrementAndGetAsync() {
        return addAndGetAsync(1);
    }

    /** Replaces the number, whatever it is. */
    public void set(long value) throws InterruptedException {
        RecipeUtils.await(client(), () -> setAsync(value));
    }

    /** Does the same as {@link #set(long)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> setAsync(long value) {
        byte[] data = format.encode(value);
        return updater.callbacks()
                .unwrappedResult(updater.change(
                                "set",
                                snapshot -> data,
                                NodeUpdate.WriteIdentity.REPEATABLE,
                                client().operationTimeout())
                        .thenApply(outcome -> null));
    }

    /**
     * Replaces the number by the result of a function.
     *
     * @param function the client can call it several times, on a separate thread. The call fails with what the function
     *     throws
     * @return the new number
     */
    public long updateAndGet(LongUnaryOperator function) throws InterruptedException {
        return RecipeUtils.await(client(), () -> updateAndGetAsync(function));
    }

    /** Does the same as {@link #updateAndGet(LongUnaryOperator)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Long> updateAndGetAsync(LongUnaryOperator function) {
        return updater.callbacks()
                .unwrappedResult(updater.changeByUser("update", edit(function), client().operationTimeout())
                        .thenApply(this::valueAfter));
    }

    /**
     * Replaces the number if it is the expected one.
     *
     * @return whether the number was the expected one
     */
    public boolean compareAndSet(long expected, long value) throws InterruptedException {
        return RecipeUtils.await(client(), () -> compareAndSetAsync(expected, value));
    }

    /** Does the same as {@link #compareAndSet(long, long)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Boolean> compareAndSetAsync(long expected, long value) {
        byte[] data = format.encode(value);
        return updater.callbacks()
                .unwrappedResult(updater.change(
                                "compareAndSet",
                                snapshot -> decode(snapshot) == expected ? data : null,
                                NodeUpdate.WriteIdentity.AMBIGUOUS,
                                client().operationTimeout())
                        .thenApply(BatchedNodeUpdater.Outcome::written));
    }

    private CompletableFuture<Long> change(String verb, LongUnaryOperator function) {
        return updater.callbacks()
                .unwrappedResult(updater.change(
                                verb, edit(function), NodeUpdate.WriteIdentity.AMBIGUOUS, client().operationTimeout())
                        .thenApply(this::valueAfter));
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
                    RecipeUtils.context("count", path(), client()),
                    "a counter of the format " + format + " has " + format.bytes + " bytes, not " + data.length,
                    null);
        }
        return format.decode(data);
    }

    @Override
    public String toString() {
        return "DistributedCounter[" + path() + "]";
    }
}
