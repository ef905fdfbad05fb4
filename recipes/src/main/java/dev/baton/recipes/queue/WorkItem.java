package dev.baton.recipes.queue;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.Transaction;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.CreateMode;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.contention.SessionLease;
import dev.baton.recipes.internal.contention.ZnodeHold;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.queue.delivery.DeliveryDriver;
import dev.baton.recipes.internal.queue.delivery.ItemClaim;
import dev.baton.recipes.internal.queue.layout.Failure;
import dev.baton.recipes.internal.queue.layout.ItemCodec;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.recipes.internal.starter.TransactionalHandler;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An item that this client has claimed from a {@link WorkQueue}. Call {@link #ack()} when you have processed it, or
 * {@link #fail} if processing failed. If you release it, or the session expires first, it is redelivered to another
 * consumer. Thread-safe.
 *
 * @param <T> the type of the value
 */
public final class WorkItem<T> implements FencedLease, AutoCloseable {
    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final DeliveryDriver<?> delivery;
    private final ItemClaim claim;
    private final SessionLease lease;
    private final ItemCodec.Content content;
    private final DataCodec<T> codec;
    private final QueueOrder<?> order;
    private final QueueWriter writer;
    private final AtomicBoolean ended = new AtomicBoolean();

    /** Whether a shutdown has stopped the handler. The item will be redelivered, so its work must not commit. */
    private volatile boolean stopped;

    private volatile boolean reportedLapse;

    private volatile boolean acknowledged;

    /** The handler that is processing the item, if it runs transactions. */
    private volatile @Nullable TransactionalHandler handler;

    /** Set if that handler has acknowledged the item in a transaction; tells whether the transaction has committed. */
    private volatile @Nullable BooleanSupplier deferredAck;

    WorkItem(
            RecipeContext context,
            DeliveryDriver<?> delivery,
            ItemClaim claim,
            DataCodec<T> codec,
            QueueOrder<?> order,
            QueueWriter writer) {
        this.context = context;
        this.client = context.client();
        this.path = claim.itemPath;
        this.delivery = delivery;
        this.claim = claim;
        this.lease = new SessionLease(context, claim.session());
        this.content = claim.content();
        this.codec = codec;
        this.order = order;
        this.writer = writer;
    }

    /**
     * Decodes and returns the item's value. If Curator's {@code putMulti} stored several values as one item, this is
     * the first.
     *
     * @throws MalformedValueException if the codec fails; you can still acknowledge the item
     */
    public T value() {
        return decode(content.values().get(0));
    }

    /**
     * Returns all values of the item. There is more than one only if the item was added by Curator's {@code putMulti}.
     */
    public List<T> values() {
        return content.values().stream().map(this::decode).toList();
    }

    private T decode(byte[] bytes) {
        return ItemCodec.valueOf(bytes, codec, Failures.context("decode", path, client));
    }

    /** Returns the name of the item's znode, which is unique in the queue. */
    public String id() {
        return ZnodePath.name(path);
    }

    /**
     * Returns the number of this delivery attempt, starting at 1. Attempts that ended with a release are not counted,
     * nor are those of Curator consumers, or those in which a Spring listener did not get its lock.
     * See {@link WorkQueueOptions#withMaxAttempts}.
     */
    public int attempt() {
        return claim.attempts().count();
    }

    /**
     * Returns the key with which the item was scheduled, if it is a task from an outbox. The item keeps it when it is
     * retried, postponed or requeued.
     */
    public Optional<String> key() {
        return content.key();
    }

    /** Returns the producer's trace context, if it stored one with {@link WorkQueueOptions#withTraceContext}. */
    public Optional<String> traceContext() {
        return Optional.of(content.traceContext()).filter(text -> !text.isEmpty());
    }

    /**
     * Returns the fencing token: the zxid of the claim. Each later holder of the item has a larger token. Items that were
     * claimed together share a token, so it is not an id.
     */
    @Override
    public long fencingToken() {
        return claim.token();
    }

    @Override
    public List<ExclusiveHold> exclusiveHolds() {
        return List.of(new ZnodeHold(client, path, claim.holderPath, claim.token(), claim.session()));
    }

    /**
     * Returns whether this client can currently prove that it holds the item. The result becomes false before the
     * session can expire and another consumer can get the item, {@linkplain dev.baton.recipes.DistributedLease except
     * behind an observer master}. The client does not notice if someone deletes the claim manually. The result also
     * becomes false when {@linkplain WorkQueueConsumer#close(Duration) a shutdown} interrupts the item's handler.
     *
     * <p>The queue starts renewing the session lease on the first call to {@code take}.
     */
    @Override
    public boolean isHeld() {
        return !remainingLease().isZero();
    }

    /** Ends the handler's lease. The claim stays until the handler returns, so that no other consumer overlaps it. */
    void stop() {
        stopped = true;
    }

    private void requireNotStopped() {
        if (stopped) {
            throw Failures.withStackTrace(lost("the handler was interrupted by a shutdown"));
        }
    }

    @Override
    public void requireHeld() {
        requireNotStopped();
        if (!isHeld()) {
            throw Failures.withStackTrace(lost(
                    ended.get()
                            ? "the item was acknowledged or released"
                            : "the session may have expired; " + Failures.describeState(client)));
        }
    }

    @Override
    public Duration remainingLease() {
        if (ended.get() || stopped) {
            return Duration.ZERO;
        }
        long nanos = lease.remainingNanos();
        if (nanos == 0) {
            reportedLapse = true; // for good, because a later check may only be that of the commit of partial work
        }
        return Duration.ofNanos(nanos);
    }

    /** Returns whether the application has ever been told that the session lease had run out. */
    boolean hasReportedLapse() {
        return reportedLapse;
    }

    /**
     * {@inheritDoc}
     *
     * @throws LockLostException if a shutdown has interrupted the item's handler
     */
    @Override
    public Transaction fence(Transaction transaction) {
        requireNotStopped();
        return transaction.prepend(client.transaction().check(claim.holderPath));
    }

    private LockLostException lost(String reason) {
        return new LockLostException(Failures.context("process item", path, client), reason);
    }

    /** Returns whether the item has been acknowledged, failed, postponed or released through this object. */
    boolean hasEnded() {
        return ended.get();
    }

    /**
     * Marks the item as settled on the calling thread, so that {@link #isHeld} is false by the time the call returns.
     */
    private boolean end() {
        return ended.compareAndSet(false, true);
    }

    /**
     * Acknowledges the item, atomically removing it and its claim from the queue. Call this only once. It works even if
     * the thread's interrupt status is set, and leaves it set; an interrupt during the call only stops the wait for the
     * reply. If the acknowledgment fails, the item is released.
     *
     * <p>In a transaction of a Spring {@code @QueueListener}, this method returns immediately. The item is acknowledged
     * when the listener ends, if the transaction has committed; otherwise the attempt has failed. Do not acknowledge
     * before a listener's transaction begins, because it could then no longer commit.
     *
     * @throws LockLostException if this client no longer holds the item. Another consumer will get it, unless the
     *     exception's {@code applied()} is {@code UNKNOWN} and the acknowledgment has succeeded after all
     */
    public void ack() {
        context.awaitDespiteInterrupt("ack", path, this::ackAsync);
    }

    /** Asynchronous version of {@link #ack}. */
    @CheckReturnValue
    public CompletableFuture<Void> ackAsync() {
        TransactionalHandler running = handler;
        BooleanSupplier commit = running == null || hasEnded() ? null : running.pendingCommit(this);
        if (commit == null) {
            return settle(() -> delivery.acknowledge(claim).thenRun(() -> acknowledged = true));
        }
        // The future cannot wait for the commit, because the transaction may be waiting for the future.
        deferredAck = commit;
        return CompletableFuture.completedFuture(null);
    }

    /** Returns whether the application's own acknowledgment has removed the item from the queue. */
    boolean isAcknowledged() {
        return acknowledged;
    }

    /** Defers an acknowledgment in the handler's transactions, until {@link #endDeferral}. */
    void beginDeferral(TransactionalHandler transactional) {
        handler = transactional;
    }

    /** Returns null unless an acknowledgment was deferred, and otherwise whether its transaction has committed. */
    @Nullable
    BooleanSupplier endDeferral() {
        BooleanSupplier committed = deferredAck;
        handler = null;
        deferredAck = null;
        return committed;
    }

    /**
     * Begins to acknowledge the item for a handler that has returned.
     *
     * @return the rest, which must run on the event loop
     */
    Supplier<CompletableFuture<Void>> beginAck() {
        return end() ? () -> delivery.acknowledge(claim) : () -> CompletableFuture.completedFuture(null);
    }

    /**
     * Reports that this attempt has failed. The item is retried after the {@linkplain WorkQueueOptions#withBackoff
     * backoff}, or becomes a dead letter if this was its last attempt. If the queue has other consumers, they get a head
     * start of 250 ms for the retry. Interrupts are handled as in {@link #ack}.
     *
     * @param error the failure, whose description and stack trace are stored; see {@link FailedItem}
     * @throws LockLostException if this client no longer holds the item; the attempt still counts
     */
    public void fail(Throwable error) {
        context.awaitDespiteInterrupt("fail", path, () -> failAsync(error));
    }

    /** Asynchronous version of {@link #fail}. */
    @CheckReturnValue
    public CompletableFuture<Void> failAsync(Throwable error) {
        return failAsync(error, /* reported= */ false);
    }

    /** See {@link DeadLetterStore#add}. */
    CompletableFuture<Void> failAsync(Throwable error, boolean reported) {
        Failure failure = Failure.of(Objects.requireNonNull(error, "error"));
        return settle(() -> delivery.fail(claim, failure, reported));
    }

    /**
     * Atomically replaces the item with a new one that is not delivered before the given time. The new item has a full
     * set of attempts. Supported only by queues with {@link QueueOrder#dueTime}.
     *
     * @param newValue the value of the new item
     * @param notBefore the due time, which overrides the one computed by the queue's order
     * @throws LockLostException if this client no longer holds the item, as in {@link #ack}
     * @throws dev.baton.client.error.RequestTooLargeException if the value is too large; this client keeps the item
     */
    public void postpone(T newValue, Instant notBefore) {
        context.awaitDespiteInterrupt("postpone", path, () -> postponeAsync(newValue, notBefore));
    }

    /** Asynchronous version of {@link #postpone}. */
    @CheckReturnValue
    public CompletableFuture<Void> postponeAsync(T newValue, Instant notBefore) {
        Arguments.inEpochMillis("notBefore", notBefore);
        if (!order.hasDueTimes()) {
            throw new IllegalStateException(
                    "cannot postpone an item in a queue with the order " + order + "; use QueueOrder.dueTime");
        }
        QueueWriter.Entry next = new QueueWriter.Entry(
                QueueLayout.PREFIX + QueueOrder.nameOfDueTime(notBefore.toEpochMilli()),
                ItemCodec.encode(codec.encode(newValue), content.trailer()));
        Transaction successor = client.transaction()
                .create(
                        ZnodePath.child(ZnodePath.parent(path), next.prefix()),
                        next.data(),
                        CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL));
        return writer.isReadable(next) ? settle(() -> delivery.postpone(claim, successor)) : writer.tooLarge(next);
    }

    /** See {@link DeliveryDriver#putBack}. */
    CompletableFuture<Void> putBackAsync(String reason) {
        return settle(() -> delivery.putBack(claim, reason));
    }

    private CompletableFuture<Void> settle(Supplier<CompletableFuture<Void>> settlement) {
        if (!end()) {
            return CompletableFuture.failedFuture(lost("the item was already acknowledged or released"));
        }
        // Return a copy, so that cancelling only stops the wait and not the transaction.
        return context.callNow(() -> settlement.get().copy());
    }

    /**
     * Releases the item, which keeps its place in the queue. The attempt does not count. Returns immediately and
     * deletes the claim in the background. Has no effect after {@code ack}, {@code fail} or {@code postpone}.
     */
    public void release() {
        var unused = releaseAsync();
    }

    /**
     * Like {@link #release}, but returns a future that completes, never exceptionally, when other consumers can get the
     * item.
     */
    @CheckReturnValue
    public CompletableFuture<Void> releaseAsync() {
        return deferredAck == null && end()
                ? context.callNow(() -> delivery.release(claim))
                : CompletableFuture.completedFuture(null);
    }

    /** Releases the item, unless it was acknowledged, failed or postponed. */
    @Override
    public void close() {
        release();
    }

    @Override
    public String toString() {
        return "WorkItem[" + path + ItemCodec.describeKey(key()) + ", token=" + fencingToken() + "]";
    }
}
