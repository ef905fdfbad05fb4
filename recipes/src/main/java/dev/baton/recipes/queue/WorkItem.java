package dev.baton.recipes.queue;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.NodeData;
import dev.baton.client.Transaction;
import dev.baton.client.error.Applied;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.CreateMode;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.contention.SessionLease;
import dev.baton.recipes.internal.contention.ZnodeHold;
import dev.baton.recipes.internal.node.ErrorText;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * An item that this client has claimed from a {@link WorkQueue}. Call {@link #ack()} when you have processed it, or
 * {@link #fail} if processing failed. If you release it, or the session expires first, it is redelivered to another
 * consumer. Thread-safe.
 *
 * @param <T> the type of the value
 */
public final class WorkItem<T> implements FencedLease, AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(WorkQueue.class);
    private static final Duration ACK_TIMEOUT = Duration.ofSeconds(60);

    private final WorkQueue<T> queue;
    private final BatonClient client;
    private final String path;
    private final ItemClaim claim;
    private final SessionLease lease;
    private final Attempts attempts;
    private final OpenClaims.Entry entry;
    private final NodeData node;
    private final ItemCodec.Content content;

    /**
     * The reader's {@linkplain QueueReader#generation generation} when the item was read. If it has changed since, the
     * name may refer to a different item.
     */
    private final long generation;

    private final AtomicBoolean ended = new AtomicBoolean();

    /** Whether a shutdown has stopped the handler. The item will be redelivered, so its work must not commit. */
    private volatile boolean stopped;

    /** Whether a transaction that removes the claim may have been applied. Confined to the event loop. */
    private boolean outcomeUnknown;

    WorkItem(
            WorkQueue<T> queue,
            String path,
            ItemClaim claim,
            Attempts attempts,
            OpenClaims.Entry entry,
            NodeData node,
            ItemCodec.Content content,
            long generation) {
        this.queue = queue;
        this.client = queue.client;
        this.path = path;
        this.claim = claim;
        this.lease = new SessionLease(queue.context, claim.session());
        this.attempts = attempts;
        this.entry = entry;
        this.node = node;
        this.content = content;
        this.generation = generation;
    }

    /** Returns the session that owns the claim. */
    long session() {
        return claim.session();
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
        return ItemCodec.valueOf(bytes, queue.codec, Failures.context("decode", path, client));
    }

    /** Returns the name of the item's znode, which is unique in the queue. */
    public String id() {
        return ZnodePath.name(path);
    }

    /**
     * Returns the number of this delivery attempt, starting at 1. Attempts that ended with a release are not counted,
     * nor are those of Curator consumers. See {@link WorkQueueOptions#withMaxAttempts}.
     */
    public int attempt() {
        return attempts.count();
    }

    /** Returns the producer's trace context, if it stored one with {@link WorkQueueOptions#withTraceContext}. */
    public Optional<String> traceContext() {
        return Optional.of(content.traceContext()).filter(text -> !text.isEmpty());
    }

    /** Returns the fencing token: the zxid of the claim. Each later holder of the item has a larger token. */
    @Override
    public long fencingToken() {
        return claim.token();
    }

    @Override
    public List<ExclusiveHold> exclusiveHolds() {
        return List.of(new ZnodeHold(client, path, claim.holderPath(), claim.token(), claim.session()));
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

    /** Returns whether enough of the lease remains to start a handler. */
    boolean hasLeaseForHandler() {
        return lease.isSufficient();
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
        return ended.get() || stopped ? Duration.ZERO : Duration.ofNanos(lease.remainingNanos());
    }

    /**
     * {@inheritDoc}
     *
     * @throws LockLostException if a shutdown has interrupted the item's handler
     */
    @Override
    public Transaction fence(Transaction transaction) {
        requireNotStopped();
        return transaction.prepend(client.transaction().check(claim.holderPath()));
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
     * reply. If the acknowledgement fails, the item is released.
     *
     * @throws LockLostException if this client no longer holds the item. Another consumer will get it, unless the
     *     exception's {@code applied()} is {@code UNKNOWN} and the acknowledgement has succeeded after all
     */
    public void ack() {
        queue.context.awaitDespiteInterrupt("ack", path, this::ackAsync);
    }

    /** Asynchronous version of {@link #ack}. */
    @CheckReturnValue
    public CompletableFuture<Void> ackAsync() {
        return ackAsync(false);
    }

    /**
     * Acknowledges the item.
     *
     * @param takesNext whether the caller will immediately take another item, in which case the same transaction puts
     *     it in the waiting line
     */
    CompletableFuture<Void> ackAsync(boolean takesNext) {
        return finish(
                () -> removing(client.transaction()).joiningLineIf(takesNext).start());
    }

    /**
     * Reports that this attempt has failed. The item is retried after the {@linkplain WorkQueueOptions#withBackoff
     * backoff}, or becomes a dead letter if this was its last attempt. If the queue has other consumers, they get a head
     * start of 250 ms for the retry. Interrupts are handled as in {@link #ack}.
     *
     * @param error the failure, whose description is stored in the dead letter
     * @throws LockLostException if this client no longer holds the item; the attempt still counts
     */
    public void fail(Throwable error) {
        queue.context.awaitDespiteInterrupt("fail", path, () -> failAsync(error));
    }

    /** Asynchronous version of {@link #fail}. */
    @CheckReturnValue
    public CompletableFuture<Void> failAsync(Throwable error) {
        Attempts failed =
                attempts.failed(ErrorText.describe(Objects.requireNonNull(error, "error"), Attempts.ERROR_BYTES_MAX));
        return finish(() -> failed.isExhausted(queue.options.maxAttempts())
                ? moveToDeadLetters(failed)
                : retryAfter(queue.options.backoff(failed.count()), failed));
    }

    /** Dead-letters an item that had no attempts left when it was claimed. Must be called on the event loop. */
    CompletableFuture<Void> deadLetter() {
        ended.set(true);
        return settle(() -> moveToDeadLetters(attempts));
    }

    private CompletableFuture<Void> moveToDeadLetters(Attempts last) {
        byte[] data = Objects.requireNonNull(node.data());
        return Requests.retry(client, ACK_TIMEOUT, () -> queue.deadLetters.creation(id(), claim.token(), last, data))
                .thenCompose(creation -> creation.isEmpty()
                        ? CompletableFuture.completedFuture("the dead letter limit has been reached")
                        : removing(creation.get()).start().thenApply(done -> ""))
                .exceptionallyCompose(wrapped -> {
                    Throwable error = CallbackFuture.unwrapped(wrapped);
                    return error instanceof LockLostException || Failures.isFinal(error)
                            ? CompletableFuture.failedFuture(error)
                            : CompletableFuture.completedFuture(error.toString());
                })
                .thenCompose(
                        obstacle -> obstacle.isEmpty() ? CompletableFuture.completedFuture(null) : park(last, obstacle))
                .thenRun(() -> LOG.warn(
                        "an item has used up its attempts and is now a dead letter item={} attempts={} error={}",
                        path,
                        last.count(),
                        last.lastError()));
    }

    /** Makes the item a dead letter without moving it. */
    private CompletableFuture<Void> park(Attempts last, String obstacle) {
        queue.warnings.warn("the dead letter " + id() + " stays in the queue and counts toward its limit: " + obstacle
                + "; once the handlers work again, run 'baton queues --requeue " + queue.context.serverPath(queue.path)
                + "'");
        String note = queue.layout.pathOf(ItemNote.parked(id(), claim.incarnation()));
        Transaction parking =
                client.transaction().create(note, last.encode()).setData(claim.attemptsPath(), last.encode());
        // A full server may have room only for a tiny note.
        Transaction essential = client.transaction().create(note, last.brief().encode());
        return new Settlement(parking, essential, /* keepsItem= */ true).start();
    }

    private CompletableFuture<Void> retryAfter(Duration delay, Attempts last) {
        Transaction delaying = client.transaction();
        long dueMillis = queue.dueMillisAfter(delay);
        if (!delay.isZero()) {
            ItemNote note = new ItemNote(id(), claim.incarnation(), dueMillis);
            delaying = delaying.create(queue.layout.pathOf(note), new byte[0]);
        }
        queue.reader.yieldRetry(id(), dueMillis);
        return keeping(delaying, last).start();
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
        queue.context.awaitDespiteInterrupt("postpone", path, () -> postponeAsync(newValue, notBefore));
    }

    /** Asynchronous version of {@link #postpone}. */
    @CheckReturnValue
    public CompletableFuture<Void> postponeAsync(T newValue, Instant notBefore) {
        Arguments.inEpochMillis("notBefore", notBefore);
        if (!queue.order.hasDueTimes()) {
            throw new IllegalStateException(
                    "cannot postpone an item in a queue with the order " + queue.order + "; use QueueOrder.dueTime");
        }
        QueueWriter.Entry next = new QueueWriter.Entry(
                WorkQueue.PREFIX + QueueOrder.nameOfDueTime(notBefore.toEpochMilli()),
                ItemCodec.encode(queue.codec.encode(newValue), content.traceContext()));
        if (!queue.writer.isReadable(next)) {
            return queue.writer.tooLarge(next);
        }
        Transaction creation = client.transaction()
                .create(
                        ZnodePath.parent(path) + "/" + next.prefix(),
                        next.data(),
                        CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL));
        return finish(() -> removing(creation).start());
    }

    /** Returns the settlement that deletes the item and then applies {@code more}. */
    private Settlement removing(Transaction more) {
        Transaction removal = more.prepend(client.transaction().delete(path));
        // Delete the znode that records the attempts before the item, so that other consumers do not mistake it for an
        // orphan.
        Transaction whole = removal.prepend(client.transaction().delete(claim.attemptsPath()));
        return new Settlement(whole, removal, /* keepsItem= */ false);
    }

    /** Returns the settlement that applies {@code changes} and records the attempts. */
    private Settlement keeping(Transaction changes, Attempts last) {
        return new Settlement(changes.setData(claim.attemptsPath(), last.encode()), changes, /* keepsItem= */ true);
    }

    private CompletableFuture<Void> finish(Supplier<CompletableFuture<Void>> outcome) {
        if (!end()) {
            return CompletableFuture.failedFuture(lost("the item was already acknowledged or released"));
        }
        // Return a copy, so that cancelling only stops the wait and not the transaction.
        return queue.context.callNow(() -> settle(outcome).copy());
    }

    private CompletableFuture<Void> settle(Supplier<CompletableFuture<Void>> outcome) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        Futures.futureOf(outcome).whenComplete((done, error) -> {
            if (error == null) {
                entry.remove();
                result.complete(null);
            } else {
                // The operation failed, and the caller can no longer release the item. Remove the claim, which would
                // otherwise last as long as the session. Count the attempt, or an item that cannot be acknowledged
                // would be redelivered forever.
                claim.abandonAsync(client).thenRun(() -> {
                    entry.remove();
                    queue.reader.putBack(id());
                });
                Throwable cause = CallbackFuture.unwrapped(error);
                result.completeExceptionally(outcomeUnknown ? Failures.afterUnknownWrite(cause) : cause);
            }
        });
        return result;
    }

    /**
     * Commits the transaction that acknowledges, fails or postpones the item and removes its claim. It needs no receipt
     * and is simply retried, because it deletes the holder's znode, which only one attempt can do.
     */
    private final class Settlement {
        private final Transaction whole;
        private final Transaction essential;
        private final boolean keepsItem;
        private boolean joinsLine;

        /** Prepares the transaction. See {@link ItemClaim#commit} for the parameters. */
        Settlement(Transaction changes, Transaction essentialChanges, boolean keepsItem) {
            this.keepsItem = keepsItem;
            this.whole = claim.endWith(client, changes);
            this.essential = claim.endWith(client, essentialChanges);
        }

        Settlement joiningLineIf(boolean takesNext) {
            joinsLine = takesNext
                    && queue.reader.line().needsTicket(queue.reader.index().freeAt(0) != null);
            return this;
        }

        CompletableFuture<Void> start() {
            return Requests.retry(client, ACK_TIMEOUT, this::verifyAndCommit).thenRun(() -> {
                if (keepsItem) {
                    queue.reader.putBack(id());
                } else {
                    queue.reader.removed(id());
                }
            });
        }

        private CompletableFuture<Void> verifyAndCommit() {
            // The claim znode is ephemeral, so it was lost with the previous session.
            if (client.sessionId() != claim.session()) {
                return claimLost();
            }
            if (queue.reader.generation() == generation && !queue.reader.isClosed()) {
                return commit();
            }
            // The queue may have been deleted and recreated. The claim survives that, and a new item can have the old
            // name, so check the item's identity before deleting it.
            return client.existsAsync(path)
                    .thenCompose(stat -> stat.isPresent()
                                    && stat.get().czxid() != node.stat().czxid()
                            ? claimLost()
                            : commit());
        }

        private CompletableFuture<Void> commit() {
            WaitingLine line = queue.reader.line();
            boolean withTicket = joinsLine;
            // Join the waiting line for the next item only in the first attempt to commit. If that attempt's outcome is
            // unknown, recoverAfter() finds out whether we have joined.
            joinsLine = false;
            return ItemClaim.commit(withTicket ? line.join(whole) : whole, essential)
                    .thenAccept(done -> {
                        if (withTicket && done.size() > whole.size()) {
                            line.created(done.created(whole.size()).path());
                        }
                    })
                    .exceptionallyCompose(wrapped -> {
                        Throwable error = CallbackFuture.unwrapped(wrapped);
                        if (withTicket) {
                            line.recoverAfter(error);
                        }
                        return failed(error);
                    });
        }

        private CompletableFuture<Void> failed(Throwable error) {
            outcomeUnknown |= Failures.isOutcomeUnknown(error);
            if (!(error instanceof NoNodeException missing)) {
                return CompletableFuture.failedFuture(error);
            }
            if (missing.opIndex() == 0 && outcomeUnknown && client.sessionId() == claim.session()) {
                // The session is alive, so an earlier attempt has deleted the holder's znode, unless an operator has.
                return client.existsAsync(path).thenCompose(item -> {
                    if (keepsItem || item.isEmpty()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    outcomeUnknown = false;
                    return claimLost();
                });
            }
            // The claim is lost if the holder znode, the item or the claim znode is missing. If any other znode is
            // missing, it is just a parent of item metadata or dead letters, and the claim is intact.
            return missing.opIndex() <= (keepsItem ? 0 : 1) || missing.opIndex() == essential.size() - 1
                    ? claimLost()
                    : CompletableFuture.failedFuture(error);
        }

        private CompletableFuture<Void> claimLost() {
            return CompletableFuture.failedFuture(
                    outcomeUnknown
                            ? new LockLostException(
                                    Failures.context("process item", path, client),
                                    "the reply was lost and the claim is gone, so the item will be redelivered unless"
                                            + " the request was applied",
                                    Applied.UNKNOWN,
                                    null)
                            : lost("the claim was deleted, so the item will be redelivered"));
        }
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
        if (!end()) {
            return CompletableFuture.completedFuture(null);
        }
        return queue.context.callNow(() -> {
            return queue.reader
                    .release(id(), claim.releaseAsync(client).thenRun(entry::remove))
                    .copy();
        });
    }

    /** Releases the item, unless it was acknowledged, failed or postponed. */
    @Override
    public void close() {
        release();
    }

    @Override
    public String toString() {
        return "WorkItem[" + path + ", token=" + fencingToken() + "]";
    }
}
