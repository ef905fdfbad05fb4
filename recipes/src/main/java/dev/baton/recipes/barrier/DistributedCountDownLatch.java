package dev.baton.recipes.barrier;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.Futures;
import dev.baton.recipes.internal.node.BatchedNodeUpdater;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.node.MalformedValueException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * A latch that opens when clients have counted it down to zero. It is thread-safe and does not need to be closed.
 *
 * <pre>{@code
 * DistributedCountDownLatch loaded = DistributedCountDownLatch.on(client, "/latches/loaded", 3);
 * loaded.countDown();                                 // each of three clients
 * boolean done = loaded.await(Duration.ofMinutes(1)); // all who need the result
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> {@code await} returns true only after the ensemble has confirmed a count of zero. A latch
 *       with neither a stored nor an initial count stays closed, and counting it down fails with
 *       {@link CountNotSetException}.
 *   <li><b>If the connection is lost or the session expires</b>, {@code await} continues after reconnecting. The count
 *       is persistent.
 *   <li><b>If a reply is lost</b>, the latch behaves like a {@link dev.baton.recipes.atomic.DistributedCounter}. A call
 *       never counts twice.
 *   <li><b>If the client is closed</b>, calls fail with {@link dev.baton.client.error.ClientClosedException}.
 * </ul>
 *
 * <p>The znode stores the count as eight big-endian bytes, like a {@code DistributedCounter}. Each update is bounded by
 * the {@linkplain BatonClient#withTimeout client's timeout}.
 */
public final class DistributedCountDownLatch {
    private final BatchedNodeUpdater updater;

    /** The count to assume while none is stored in the znode. */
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
     * @param count the count until a client counts down or calls {@link #setCount}. All clients must use the same value
     */
    public static DistributedCountDownLatch on(BatonClient client, String path, long count) {
        return new DistributedCountDownLatch(client, path, OptionalLong.of(Arguments.atLeast("count", count, 0)));
    }

    private BatonClient client() {
        return updater.client();
    }

    /** Sets the count unconditionally. */
    public void setCount(long count) {
        updater.context().awaitWrite("setCount", updater.path(), () -> setCountAsync(count));
    }

    /** Asynchronous version of {@link #setCount(long)}. */
    @CheckReturnValue
    public CompletableFuture<Void> setCountAsync(long count) {
        byte[] data = encode(Arguments.atLeast("count", count, 0));
        return updater.context()
                .call(() -> Futures.mapped(
                        updater.change("set count", snapshot -> data, client().operationTimeout()), outcome -> null));
    }

    /**
     * Counts down by one. The count does not fall below zero.
     *
     * @return the new count
     * @throws CountNotSetException if no client has set a count
     */
    public long countDown() {
        return updater.context().awaitWrite("countDown", updater.path(), () -> countDownAsync());
    }

    /** Asynchronous version of {@link #countDown()}. */
    @CheckReturnValue
    public CompletableFuture<Long> countDownAsync() {
        return countDownAsync(1);
    }

    /** Like {@link #countDown()}, but counts down by the given amount. */
    public long countDown(long number) {
        return updater.context().awaitWrite("countDown", updater.path(), () -> countDownAsync(number));
    }

    /** Asynchronous version of {@link #countDown(long)}. */
    @CheckReturnValue
    public CompletableFuture<Long> countDownAsync(long number) {
        Arguments.atLeast("number", number, 1);
        return updater.context()
                .call(() -> Futures.mapped(
                        updater.change(
                                "count down", snapshot -> countedDown(snapshot, number), client().operationTimeout()),
                        outcome -> ByteBuffer.wrap(outcome.after()).getLong()));
    }

    private byte[] countedDown(NodeSnapshot snapshot, long number) {
        return encode(Math.max(0, countOf(snapshot, "count down") - number));
    }

    private long countOf(NodeSnapshot snapshot, String operation) {
        byte[] data = snapshot.bytes();
        if (data.length == 0) {
            return initialCount.orElseThrow(
                    () -> new CountNotSetException(Failures.context(operation, updater.path(), client())));
        }
        if (data.length != Long.BYTES) {
            throw new MalformedValueException(
                    Failures.context(operation, updater.path(), client()),
                    "expected " + Long.BYTES + " bytes for a latch, but found " + data.length
                            + "; a count is not text, so change it only with setCount",
                    null);
        }
        return ByteBuffer.wrap(data).getLong();
    }

    /**
     * Reads the count.
     *
     * @throws CountNotSetException if no client has set a count; such a latch blocks its waiters
     */
    public long getCount() {
        return updater.context().awaitRead("getCount", updater.path(), this::getCountAsync);
    }

    /** Asynchronous version of {@link #getCount}. */
    @CheckReturnValue
    public CompletableFuture<Long> getCountAsync() {
        return updater.context()
                .call(() -> NodeWatch.readEvenIfReadOnlyAsync(client(), updater.path())
                        .thenApply(snapshot -> countOf(snapshot, "get the count")));
    }

    /**
     * Waits until the count is zero.
     *
     * @return false if the count has not reached zero when the timeout expires
     * @throws MalformedValueException if the znode contains something other than a count
     */
    @CheckReturnValue
    public boolean await(Duration timeout) throws InterruptedException {
        return updater.context().await(() -> awaitAsync(timeout));
    }

    /** Asynchronous version of {@link #await}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> awaitAsync(Duration timeout) {
        Arguments.positive(timeout);
        return updater.context()
                .callNow(() -> NodeWatch.awaitCondition(updater.context(), updater.path(), this::isOpen, timeout));
    }

    private boolean isOpen(NodeSnapshot snapshot) {
        if (snapshot.bytes().length == 0) {
            return initialCount.equals(OptionalLong.of(0));
        }
        return countOf(snapshot, "await") <= 0;
    }

    private static byte[] encode(long count) {
        return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
    }

    @Override
    public String toString() {
        return "DistributedCountDownLatch[" + updater.path() + "]";
    }
}
