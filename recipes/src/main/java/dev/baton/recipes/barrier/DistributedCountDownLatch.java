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
import java.util.concurrent.CompletableFuture;

/**
 * A latch that opens when clients have counted it down to zero. Thread-safe. It needs no closing.
 *
 * <pre>{@code
 * DistributedCountDownLatch loaded = DistributedCountDownLatch.on(client, "/latches/loaded");
 * loaded.setCount(3);                   // once
 * loaded.countDown();                   // each of three clients
 * loaded.await(Duration.ofMinutes(1));  // all who need the result
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> {@code await} returns only after the ensemble has confirmed a count of zero. A latch without
 *       a count is closed, and clients cannot count it down: {@link CountNotSetException}.
 *   <li><b>The connection breaks, or the session is lost:</b> {@code await} continues after the reconnection. The count
 *       is persistent.
 *   <li><b>The reply is lost:</b> as for a {@link dev.baton.recipes.atomic.DistributedCounter}. A call never counts
 *       twice.
 *   <li><b>The client is closed:</b> calls fail with {@link dev.baton.client.error.ClientClosedException}.
 * </ul>
 *
 * <p>The data of the znode are the count in eight bytes, big-endian, as in a {@code DistributedCounter}. Methods
 * without a timeout use {@link BatonClient#operationTimeout()}.
 */
public final class DistributedCountDownLatch {
    private final BatchedNodeUpdater updater;

    private DistributedCountDownLatch(BatonClient client, String path) {
        this.updater = new BatchedNodeUpdater(client, path);
    }

    /** Returns the latch at a path. Sends no request. */
    public static DistributedCountDownLatch on(BatonClient client, String path) {
        return new DistributedCountDownLatch(client, path);
    }

    private BatonClient client() {
        return updater.client();
    }

    /** Sets the count, whatever it is. */
    public void setCount(long count) throws InterruptedException {
        setCount(count, client().operationTimeout());
    }

    /** Does the same as {@link #setCount(long)} within a time. */
    public void setCount(long count, Duration timeout) throws InterruptedException {
        RecipeUtils.await(client(), () -> setCountAsync(count, timeout));
    }

    /** Does the same as {@link #setCount(long)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> setCountAsync(long count) {
        return setCountAsync(count, client().operationTimeout());
    }

    /** Does the same as {@link #setCount(long, Duration)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> setCountAsync(long count, Duration timeout) {
        if (count < 0) {
            throw new IllegalArgumentException("count is " + count + "; it must not be negative");
        }
        byte[] data = encode(count);
        return updater.callbacks()
                .unwrappedResult(
                        updater.change("set count", snapshot -> data, NodeUpdate.WriteIdentity.REPEATABLE, timeout)
                                .thenApply(outcome -> null));
    }

    /**
     * Counts down by one. The count does not fall below zero.
     *
     * @return the new count
     * @throws CountNotSetException if no client has set a count
     */
    public long countDown() throws InterruptedException {
        return countDown(client().operationTimeout());
    }

    /** Does the same as {@link #countDown()} within a time. */
    public long countDown(Duration timeout) throws InterruptedException {
        return RecipeUtils.await(client(), () -> countDownAsync(timeout));
    }

    /** Does the same as {@link #countDown()} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Long> countDownAsync() {
        return countDownAsync(client().operationTimeout());
    }

    /** Does the same as {@link #countDown(Duration)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Long> countDownAsync(Duration timeout) {
        return countDownAsync(1, timeout);
    }

    /** Counts down by a number, within a time. Otherwise as {@link #countDown()}. */
    public long countDown(long number, Duration timeout) throws InterruptedException {
        return RecipeUtils.await(client(), () -> countDownAsync(number, timeout));
    }

    /** Does the same as {@link #countDown(long, Duration)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Long> countDownAsync(long number, Duration timeout) {
        if (number < 1) {
            throw new IllegalArgumentException("number is " + number + "; it must be positive");
        }
        return updater.callbacks()
                .unwrappedResult(updater.change(
                                "count down",
                                snapshot -> countedDown(snapshot, number),
                                NodeUpdate.WriteIdentity.AMBIGUOUS,
                                timeout)
                        .thenApply(outcome -> ByteBuffer.wrap(outcome.after()).getLong()));
    }

    private byte[] countedDown(NodeSnapshot snapshot, long number) {
        return encode(Math.max(0, countOf(snapshot, "count down") - number));
    }

    private long countOf(NodeSnapshot snapshot, String operation) {
        if (snapshot.bytes().length == 0) {
            throw new CountNotSetException(RecipeUtils.context(operation, updater.path(), client()));
        }
        return decode(snapshot);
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
     * @throws BarrierTimeoutException if the count is not zero after the timeout
     */
    public void await(Duration timeout) throws InterruptedException {
        RecipeUtils.await(client(), () -> awaitAsync(timeout));
    }

    /** Does the same as {@link #await} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> awaitAsync(Duration timeout) {
        RecipeUtils.positive(timeout);
        CompletableFuture<Void> result = new CompletableFuture<>();
        var zero = NodeWatch.awaitAsync(client(), updater.path(), DistributedCountDownLatch::isOpen, true);
        RecipeUtils.forward(zero.thenApply(snapshot -> null), result);
        RecipeUtils.onTimeout(
                result,
                timeout,
                () -> result.completeExceptionally(new BarrierTimeoutException(
                        RecipeUtils.context("await latch", updater.path(), client()),
                        timeout,
                        RecipeUtils.describeState(client()))));
        result.whenComplete((open, error) -> zero.cancel(false));
        return updater.callbacks().result(result);
    }

    private static boolean isOpen(NodeSnapshot snapshot) {
        return snapshot.bytes().length == Long.BYTES
                && ByteBuffer.wrap(snapshot.bytes()).getLong() <= 0;
    }

    private long decode(NodeSnapshot snapshot) {
        byte[] data = snapshot.bytes();
        if (data.length != Long.BYTES) {
            throw new MalformedValueException(
                    RecipeUtils.context("count down", updater.path(), client()),
                    "a latch has " + Long.BYTES + " bytes, not " + data.length,
                    null);
        }
        return ByteBuffer.wrap(data).getLong();
    }

    private static byte[] encode(long count) {
        return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
    }

    @Override
    public String toString() {
        return "DistributedCountDownLatch[" + updater.path() + "]";
    }
}
