package dev.baton.recipes.queue;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.Transaction;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An item of a {@link WorkQueue} that this client has claimed. Call {@link #ack()} when you have processed it. If you
 * release it, or if the session ends before, another consumer gets it. Thread-safe.
 *
 * @param <T> the type of the value
 */
public final class WorkItem<T> implements FencedLease, AutoCloseable {
    private static final Duration ACK_TIMEOUT = Duration.ofSeconds(60);

    private final WorkQueue<T> queue;
    private final BatonClient client;
    private final String path;
    private final ItemClaim claim;
    private final List<byte[]> data;
    private final AtomicBoolean ended = new AtomicBoolean();

    WorkItem(WorkQueue<T> queue, String path, ItemClaim claim, List<byte[]> data) {
        this.queue = queue;
        this.client = queue.client;
        this.path = path;
        this.claim = claim;
        this.data = List.copyOf(data);
    }

    /** Returns the session that owns the claim. */
    long session() {
        return claim.session();
    }

    /**
     * Decodes and returns the value that a client has put. If Curator's {@code putMulti} has put several as one item,
     * this is the first one.
     *
     * @throws MalformedValueException if the codec fails; you can still acknowledge the item
     */
    public T value() {
        return decode(data.get(0));
    }

    /** Returns all values of the item: one, or several that Curator's {@code putMulti} has put as one item. */
    public List<T> values() {
        return data.stream().map(this::decode).toList();
    }

    private T decode(byte[] bytes) {
        return ItemCodec.valueOf(bytes, queue.codec, RecipeUtils.context("decode", path, client));
    }

    /** Returns the name of the item's znode, which is unique in the queue. */
    public String id() {
        return ZnodePath.name(path);
    }

    /** Returns the fencing token: the zxid of the claim. Each later holder of the item has a larger token. */
    @Override
    public long fencingToken() {
        return claim.token();
    }

    /**
     * Returns whether this client can prove that it holds the item now. The result becomes false before another
     * consumer can get the item because this session ended. The client does not notice that a person deletes the claim.
     *
     * <p>The queue renews the lease from its first {@code take} on. If the session is older than its timeout by then,
     * the first renewal takes up to half of the timeout.
     */
    @Override
    public boolean isHeld() {
        return client.state() == ConnectionState.CONNECTED && remainingNanos() > 0;
    }

    @Override
    public void requireHeld() {
        if (!isHeld()) {
            throw RecipeUtils.withStackTrace(lost(
                    ended.get()
                            ? "the item was acknowledged or released"
                            : "the session may have ended; " + RecipeUtils.describeState(client)));
        }
    }

    @Override
    public Duration remainingLease() {
        return Duration.ofNanos(Math.max(0, remainingNanos()));
    }

    private long remainingNanos() {
        return ended.get() ? 0 : LeaseRenewer.remainingNanos(client, claim.session());
    }

    @Override
    public Transaction fence(Transaction transaction) {
        return transaction.prepend(client.transaction().check(claim.holderPath()));
    }

    private LockLostException lost(String reason) {
        return new LockLostException(RecipeUtils.context("process item", path, client), reason);
    }

    /** Returns whether the item was acknowledged, postponed or released here. */
    boolean hasEnded() {
        return ended.get();
    }

    private boolean end() {
        boolean first = ended.compareAndSet(false, true);
        queue.leaseRenewer.remove(this);
        return first;
    }

    /**
     * Acknowledges the item: removes it from the queue, in one transaction with the claim. Call it once.
     *
     * @throws LockLostException if this client does not hold the item any more; another consumer gets it
     */
    public void ack() throws InterruptedException {
        RecipeUtils.await(client, this::ackAsync);
    }

    /** Does the same as {@link #ack} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> ackAsync() {
        return queue.callbacks.result(finish(client.transaction()));
    }

    /**
     * Replaces the item by a new one that consumers do not get before a time. The ensemble does both or neither. Only
     * for queues with {@link QueueOrder#delay}.
     *
     * @param newValue the value of the new item, for example with the number of failures
     * @param notBefore the due time; it replaces the one that the order computes
     * @throws LockLostException if this client does not hold the item any more; another consumer gets it
     */
    public void postpone(T newValue, Instant notBefore) throws InterruptedException {
        RecipeUtils.await(client, () -> postponeAsync(newValue, notBefore));
    }

    /** Does the same as {@link #postpone} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> postponeAsync(T newValue, Instant notBefore) {
        if (!queue.order.hasDueTimes()) {
            throw new IllegalStateException("the queue has the order " + queue.order
                    + "; only queues with QueueOrder.delay can postpone items");
        }
        String next =
                ZnodePath.parent(path) + "/" + WorkQueue.PREFIX + queue.order.nameOfRank(notBefore.toEpochMilli());
        return queue.callbacks.result(finish(client.transaction()
                .create(
                        next,
                        ItemCodec.encode(queue.codec.encode(newValue)),
                        CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL))));
    }

    /** Removes the item in one transaction with other operations. */
    private CompletableFuture<Void> finish(Transaction more) {
        if (!end()) {
            return CompletableFuture.failedFuture(lost("the item was acknowledged or released before"));
        }
        CompletableFuture<Void> result = new CompletableFuture<>();
        long deadline = System.nanoTime() + ACK_TIMEOUT.toNanos();
        result.whenComplete((done, error) -> {
            if (error == null) {
                queue.reader.removed(id());
            } else {
                queue.reader.putBack(id());
            }
        });
        acknowledge(more, deadline, result);
        return result;
    }

    private void acknowledge(Transaction more, long deadline, CompletableFuture<Void> result) {
        if (client.sessionId() != claim.session()) {
            claimLost(result);
            return;
        }
        more.prepend(claim.deletion(client).delete(path)).commitAsync().whenComplete((done, error) -> {
            if (error == null) {
                result.complete(null);
            } else if (error instanceof NoNodeException) {
                claimLost(result);
            } else if (!(error instanceof BatonException known)
                    || RecipeUtils.isFinal(error)
                    || !known.retryable()
                    || deadline - System.nanoTime() < 0) {
                result.completeExceptionally(error);
            } else if (known.applied() == Applied.UNKNOWN) {
                lookUp(more, deadline, result);
            } else {
                acknowledge(more, deadline, result);
            }
        });
    }

    private void claimLost(CompletableFuture<Void> result) {
        var unused = claim.removeAsync(client); // a person may have deleted only the claim
        result.completeExceptionally(lost("the claim was deleted; another consumer gets the item"));
    }

    /**
     * Finds out what became of the transaction whose reply was lost. The claim ends only with the item, or with the
     * session.
     */
    private void lookUp(Transaction more, long deadline, CompletableFuture<Void> result) {
        CompletableFuture<Optional<Stat>> claimStat = RecipeUtils.retry(
                ACK_TIMEOUT, () -> client.syncAsync(path).thenCompose(synced -> client.existsAsync(claim.path())));
        CompletableFuture<Optional<Stat>> itemStat = RecipeUtils.retry(ACK_TIMEOUT, () -> client.existsAsync(path));
        claimStat
                .thenCombine(itemStat, (foundClaim, foundItem) -> {
                    if (foundClaim.isPresent() && foundClaim.get().czxid() == claim.token()) {
                        acknowledge(more, deadline, result);
                    } else if (foundItem.isEmpty() && client.sessionId() == claim.session()) {
                        result.complete(null);
                    } else {
                        claimLost(result);
                    }
                    return result;
                })
                .whenComplete((next, error) -> {
                    if (error != null) {
                        result.completeExceptionally(CallbackFuture.unwrapped(error));
                    }
                });
    }

    /**
     * Releases the item, which keeps its place in the queue. Returns at once; the client deletes the claim in the
     * background. Does nothing after {@code ack} or {@code postpone}.
     */
    public void release() {
        var unused = releaseAsync();
    }

    /**
     * Does the same as {@link #release}. The future completes when other consumers can get the item. It never fails.
     */
    @CheckReturnValue
    public CompletableFuture<Void> releaseAsync() {
        if (!end()) {
            return CompletableFuture.completedFuture(null);
        }
        return queue.callbacks.result(
                claim.removeAsync(client).whenComplete((done, error) -> queue.reader.putBack(id())));
    }

    /** Releases the item, unless it was acknowledged or postponed. */
    @Override
    public void close() {
        release();
    }

    @Override
    public String toString() {
        return "WorkItem[" + path + ", token=" + fencingToken() + "]";
    }
}
