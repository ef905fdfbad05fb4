package dev.baton.recipes.barrier;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.recipes.internal.node.BatchedNodeUpdater;
import dev.baton.recipes.internal.node.NodeUpdate;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.node.MalformedValueException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * A latch that opens when clients have counted it down to zero. Thread-safe. It needs no closing.
 *
 * <pre>{@code
 * DistributedCountDownLatch loaded = DistributedCountDownLatch.on(client, "/latches/loaded", 3);
 * loaded.countDown();                                 // each of three clients
 * boolean done = loaded.await(Duration.ofMinutes(1)); // all who need the result
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> {@code await} returns true only after the ensemble has confirmed a count of zero. A latch
 *       with neither a stored nor an initial count is closed, and clients cannot count it down:
 *       {@link CountNotSetException}.
 *   <li><b>The connection breaks, or the session is lost:</b> {@code await} continues after the reconnection. The count
 *       is persistent.
 *   <li><b>The reply is lost:</b> as for a {@link dev.baton.recipes.atomic.DistributedCounter}. A call never counts
 *       twice.
 *   <li><b>The client is closed:</b> calls fail with {@link dev.baton.client.error.ClientClosedException}.
 * </ul>
 *
 * <p>The data of the znode are the count in eight bytes, big-endian, as in a {@code DistributedCounter}. Each change
 * ends after the {@linkplain BatonClient#withTimeout timeout of the client}.
 */
public final class DistributedCountDownLatch {
    private final BatchedNodeUpdater updater;

    /** The count while the znode has none. */
    private final OptionalLong initialCount;

    private DistributedCountDownLatch(BatonClient client, String path, OptionalLong initialCount) {
        this.initialCount = initialCount;
        this.updater = new BatchedNodeUpdater(client, path);
    }

    /** Returns the latch at a path, whose count a client sets with {@link #setCount}. Sends no request. */
    public static DistributedCountDownLatch on(BatonClient client, String path) {
        return new DistributedCountDownLatch(client, path, OptionalLong.empty());
    }

    /**
     * Returns the latch at a path, with an initial count. Sends no request.
     *
     * @param count the count until a client counts down or calls {@link #setCount}. All clients must use the same
     *     number
     */
    public static DistributedCountDownLatch on(BatonClient client, String path, long count) {
        return new DistributedCountDownLatch(client, path, OptionalLong.of(checked(count)));
    }

    private static long checked(long count) {
        if (count < 0) {
            throw new IllegalArgumentException("count is " + count + "; it must not be negative");
        }
        return count;
    }

    private BatonClient client() {
        return updater.client();
    }

    /** Sets the count, whatever it is. */
    public void setCount(long count) throws InterruptedException {
        RecipeUtils.await(client(), () -> setCountAsync(count));
    }

    /** Does the same as {@link #setCount(long)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> setCountAsync(long count) {
        byte[] data = encode(checked(count));
        return updater.callbacks()
                .unwrappedResult(updater.change(
                                "set count",
                                snapshot -> data,
                                NodeUpdate.WriteIdentity.REPEATABLE,
                                client().operationTimeout())
                        .thenApply(outcome -> null));
    }

    /**
     * Counts down by one. The count does not fall below zero.
     *
     * @return the new count
     * @throws CountNotSetException if no client has set a count
     */
    public long countDown() throws InterruptedException {
        return RecipeUtils.await(client(), () -> countDownAsync());
    }

    /** Does the same as {@link #countDown()} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Long> countDownAsync() {
        return countDownAsync(1);
    }

    /** Counts down by a number. Otherwise as {@link #countDown()}. */
    public long countDown(long number) throws InterruptedException {
        return RecipeUtils.await(client(), () -> countDownAsync(number));
    }

    /** Does the same as {@link #countDown(long)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Long> countDownAsync(long number) {
        if (number < 1) {
            throw new IllegalArgumentException("number is " + number + "; it must be positive");
        }
        return updater.callbacks()
                .unwrappedResult(updater.change(
                                "count down",
                                snapshot -> countedDown(snapshot, number),
                                NodeUpdate.WriteIdentity.AMBIGUOUS,
                                client().operationTimeout())
                        .thenApply(outcome -> ByteBuffer.wrap(outcome.after()).getLong()));
    }

    private byte[] countedDown(NodeSnapshot snapshot, long number) {
        return encode(Math.max(0, countOf(snapshot, "count down") - number));
    }

    private long countOf(NodeSnapshot snapshot, String operation) {
        byte[] data = snapshot.bytes();
        if (data.length == 0) {
            return initialCount.orElseThrow(
                    () -> new CountNotSetException(RecipeUtils.context(operation, updater.path(), client())));
        }
        if (data.length != Long.BYTES) {
            throw new MalformedValueException(
                    RecipeUtils.context(operation, updater.path(), client()),
                    "a latch has " + Long.BYTES + " bytes, not " + data.length,
                    null);
        }
        return ByteBuffer.wrap(data).getLong();
    }

    /**
     * Reads the count.
     *
     * @throws CountNotSetException if no client has set a count; such a latch is closed
     */
    public long getCount() throws InterruptedException {
        return RecipeUtils.await(client(), this::getCountAsync);
    }

    /** Does the same as {@link #getCount} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Long> getCountAsync() {
        return updater.callbacks()
                .unwrappedResult(NodeWatch.readAsync(client(), updater.path())
                        .thenApply(snapshot -> countOf(snapshot, "get the count")));
    }

    /**
     * Waits until the count is zero.
     *
     * @return false if the count is not zero after the timeout
     */
    @CheckReturnValue
    public boolean await(Duration timeout) throws InterruptedException {
        return RecipeUtils.await(client(), () -> awaitAsync(timeout));
    }

    /** Does the same as {@link #await} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Boolean> awaitAsync(Duration timeout) {
        RecipeUtils.positive(timeout);
        var zero = NodeWatch.awaitAsync(client(), updater.path(), this::isOpen, true);
        return updater.callbacks().result(RecipeUtils.endsInTime(zero, timeout));
    }

    private boolean isOpen(NodeSnapshot snapshot) {
        if (snapshot.bytes().length == 0) {
            return initialCount.equals(OptionalLong.of(0));
        }
        return snapshot.bytes().length == Long.BYTES
                && ByteBuffer.wrap(snapshot.bytes()).getLong() <= 0;
    }

    private static byte[] encode(long count) {
        return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
    }

    @Override
    public String toString() {
        return "DistributedCountDownLatch[" + updater.path() + "]";
    }
}
