package dev.baton.recipes.internal.queue.delivery;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.Transaction;
import dev.baton.client.TransactionResult;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.data.Stat;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.RejectedDeletion;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Failed;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Lost;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Taken;
import dev.baton.recipes.internal.queue.layout.Attempts;
import dev.baton.recipes.internal.queue.layout.ItemCodec;
import dev.baton.recipes.internal.queue.layout.ItemNote;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The znodes of one claim: the operations that acquire it, and the requests that end it.
 *
 * <p>A client holds an item with two ephemeral znodes, which are created and deleted together. The claim is named after
 * the item, so that a second client cannot create it. The holder's znode has a name that no other claim ever has.
 *
 * <p>Confined to the event loop. The getters may be called on any thread once the item is taken, because their values
 * no longer change.
 */
public final class ItemClaim {
    public static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(60);
    static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(5);

    // indexes among the operations that acquire the claim
    private static final int CHECK_ITEM = 0;
    private static final int CREATE_HOLDER = 1;
    private static final int COUNT_ATTEMPT = 2;

    public final String itemPath;
    public final String holderPath;

    public final Item item;

    /** Completes when the item is settled, or its settlement has failed. */
    final CompletableFuture<Void> settled = new CompletableFuture<>();

    private final BatonClient client;
    private final QueueLayout layout;
    private final QueueWatch watch;
    private final int maxAttempts;
    private final String id;
    private final String claimPath;
    private final String attemptsPath;

    private @Nullable Stat attemptsStat;
    private long token;
    private long session;
    private @Nullable NodeData node;
    private ItemCodec.@Nullable Content content;

    /** Whether a settlement may have been applied without a reply. */
    private boolean outcomeUnknown;

    /** @param id a UUID that no other claim has */
    ItemClaim(BatonClient client, QueueLayout layout, QueueWatch watch, Item item, String id, int maxAttempts) {
        this.client = client;
        this.layout = layout;
        this.watch = watch;
        this.item = item;
        this.id = id;
        this.maxAttempts = maxAttempts;
        this.itemPath = ZnodePath.child(layout.path, item.name);
        this.claimPath = ZnodePath.child(layout.claimPath, item.name);
        this.holderPath = claimPath + "-" + id;
        this.attemptsPath = layout.pathOf(ItemNote.attempts(item.name, item.incarnation));
    }

    /** Returns the zxid of the transaction that acquired the claim, and maybe those of other items. */
    public long token() {
        return token;
    }

    /** Returns the session that owns the claim. */
    public long session() {
        return session;
    }

    /** Returns the item's znode as it was when the item was taken. */
    public NodeData node() {
        return Objects.requireNonNull(node);
    }

    public ItemCodec.Content content() {
        return Objects.requireNonNull(content);
    }

    /** Returns the item's attempts, including this one, unless it is claimed only to be dead-lettered. */
    public Attempts attempts() {
        return item.before.isExhausted(maxAttempts) ? item.before : item.before.begin();
    }

    // ---- acquiring ----

    /** Creates the parent znodes, and returns the item's attempts so far. */
    CompletableFuture<Attempts> prepare() {
        return layout.ensureParents()
                .thenCompose(done -> item.repeated ? readAttempts() : CompletableFuture.completedFuture(Attempts.NONE));
    }

    private CompletableFuture<Attempts> readAttempts() {
        return client.getDataAsync(attemptsPath).handle((found, error) -> {
            if (error != null) {
                Failures.ignoring(NoNodeException.class, error);
                return Attempts.NONE;
            }
            attemptsStat = found.stat();
            return Attempts.decode(found.text());
        });
    }

    /** Returns the operations that claim the item and count the attempt. */
    Transaction acquisition() {
        // The holder's znode comes first and the claim last, because other consumers recognize the start and the end of
        // an item's operations by the watch events for these two znodes.
        Transaction claim = client.transaction().check(itemPath).create(holderPath, new byte[0], QueueLayout.EPHEMERAL);
        // Either operation fails if another consumer has recorded an attempt in the meantime.
        claim = attemptsStat == null
                ? claim.create(attemptsPath, attempts().encode())
                : claim.setData(attemptsPath, attempts().encode(), attemptsStat.version());
        for (ItemNote delay : item.delays) {
            claim = claim.delete(layout.pathOf(delay));
        }
        if (item.ticket != null) {
            claim = claim.delete(layout.ticketPath(item.ticket));
        }
        return claim.create(claimPath, id.getBytes(StandardCharsets.US_ASCII), QueueLayout.EPHEMERAL);
    }

    /** Returns the holder's znode of the {@link #acquisition} that begins at an offset in a transaction. */
    static Stat holderIn(TransactionResult result, int offset) {
        return result.created(offset + CREATE_HOLDER).stat();
    }

    /**
     * Reads the item behind a transaction with its {@link #acquisition}, and returns the outcome. Unless the item is
     * taken, the claim is undone. The future never fails.
     *
     * @param alone whether the transaction claims no other item
     */
    CompletableFuture<ClaimOutcome> acquired(CompletableFuture<TransactionResult> claiming, int offset, boolean alone) {
        // The server executes the read after the claim. The outcome waits for it even after a rejection, so that the
        // outcomes of a list are reported in order.
        return client.getDataAsync(itemPath)
                .handle(this::itemRead)
                .thenCompose(read -> claiming.thenCompose(result -> claimed(holderIn(result, offset), read)))
                .exceptionallyCompose(wrapped -> {
                    Throwable error = CallbackFuture.unwrapped(wrapped);
                    return Failures.isOutcomeUnknown(error)
                            ? undoIfApplied(error)
                            : CompletableFuture.completedFuture(
                                    alone || Failed.isTransient(error) ? rejected(error) : Lost.LIST_REJECTED);
                });
    }

    private ClaimOutcome itemRead(NodeData found, @Nullable Throwable error) {
        if (error != null) {
            return error instanceof NoNodeException ? Lost.WITHDRAWN : Failed.of(error, /* ofItem= */ true);
        }
        node = found;
        Taken taken = Taken.of(found);
        try {
            content = ItemCodec.decode(taken.data());
            return taken;
        } catch (IOException e) {
            QueueLayout.LOG.warn(
                    "skipping a queue znode that is not a valid item path={} name={}", layout.path, item.name, e);
            return Lost.MALFORMED;
        }
    }

    private CompletableFuture<ClaimOutcome> claimed(Stat holder, ClaimOutcome read) {
        token = holder.czxid();
        session = holder.ephemeralOwner();
        // If the queue may have been recreated, the name may now belong to a different item.
        ClaimOutcome outcome = read instanceof Failed || isSameGeneration() ? read : Lost.WITHDRAWN;
        return outcome instanceof Taken
                ? CompletableFuture.completedFuture(outcome)
                : remove(/* countsAttempt= */ false).thenApply(done -> outcome);
    }

    private boolean isSameGeneration() {
        return item.generation == watch.generation();
    }

    private ClaimOutcome rejected(Throwable error) {
        int operation = error instanceof ServerErrorException known ? known.opIndex() : ServerErrorException.NO_INDEX;
        boolean inCreate = operation == CREATE_HOLDER || (operation == COUNT_ATTEMPT && attemptsStat == null);
        if (error instanceof NoNodeException && inCreate) {
            layout.parentIsMissing(); // the next claim recreates it
            return Lost.WITHDRAWN;
        }
        return Failures.failureOf(error) == NodeFailure.CONFLICT
                ? Lost.RACE
                : Failed.of(error, /* ofItem= */ operation == CHECK_ITEM || operation == COUNT_ATTEMPT);
    }

    /** Finds out whether a claim whose reply was lost has succeeded. If so, undoes it, so that it does not count. */
    private CompletableFuture<ClaimOutcome> undoIfApplied(Throwable lostReply) {
        return Requests.retry(
                        client,
                        CLEANUP_TIMEOUT,
                        () -> Requests.afterQuorumSync(client, claimPath, () -> client.existsAsync(holderPath)))
                .thenCompose(holder -> holder.isPresent()
                        ? claimed(holder.get(), Lost.WITHDRAWN)
                        : CompletableFuture.completedFuture(
                                new Failed(lostReply, /* retry= */ true, /* defer= */ false)))
                .exceptionally(error -> Failed.of(error, /* ofItem= */ false));
    }

    // ---- settling: each request ends the claim, or fails with LockLostException if it is already gone ----

    /** Returns the operations that delete the item and its claim. They are valid only in the item's generation. */
    Transaction acknowledgment() {
        return endWith(withoutAttempts(client.transaction().delete(itemPath)));
    }

    /** Records that a transaction with the {@link #acknowledgment} may have been applied. */
    void replyLost() {
        outcomeUnknown = true;
    }

    /** Deletes the item, and creates its successor or its dead letter, if any. */
    public CompletableFuture<?> replaceWith(Transaction creation) {
        Transaction removal = creation.prepend(client.transaction().delete(itemPath));
        return new Settlement(withoutAttempts(removal), removal, /* keepsItem= */ false).start();
    }

    /** The attempts are deleted before the item, so that other consumers do not mistake them for an orphan. */
    private Transaction withoutAttempts(Transaction removal) {
        return removal.prepend(client.transaction().delete(attemptsPath));
    }

    /**
     * Records a failed attempt.
     *
     * @param dueMillis the time of the retry, or 0 for an immediate one
     * @param yielders the clients that let others go first at that time
     */
    CompletableFuture<?> retryAt(long dueMillis, List<String> yielders, Attempts last) {
        Transaction delay = client.transaction();
        if (dueMillis != 0) {
            ItemNote note = new ItemNote(item.name, item.incarnation, dueMillis, yielders);
            delay = delay.create(layout.pathOf(note), new byte[0]);
        }
        return new Settlement(delay.setData(attemptsPath, last.encode()), delay, /* keepsItem= */ true).start();
    }

    /** Makes the item a dead letter without moving it. */
    public CompletableFuture<?> park(Attempts last) {
        String note = layout.pathOf(ItemNote.parked(item.name, item.incarnation));
        Transaction parking = client.transaction().create(note, last.encode()).setData(attemptsPath, last.encode());
        // A full server may have room only for a tiny note.
        Transaction essential = client.transaction().create(note, last.brief().encode());
        return new Settlement(parking, essential, /* keepsItem= */ true).start();
    }

    /** Returns the error for the caller of a failed settlement, given that of its last request. */
    Throwable settlementError(Throwable last) {
        return outcomeUnknown ? Failures.afterUnknownWrite(last) : last;
    }

    /**
     * A transaction that settles the item and removes its claim. It needs no receipt and is simply retried, because it
     * deletes the holder's znode, which only one attempt can do.
     */
    private final class Settlement {
        private final Transaction whole;
        private final Transaction essential;
        private final boolean keepsItem;

        /** Prepares the transaction. See {@link ItemClaim#commit} for the parameters. */
        Settlement(Transaction changes, Transaction essentialChanges, boolean keepsItem) {
            this.keepsItem = keepsItem;
            this.whole = endWith(changes);
            this.essential = endWith(essentialChanges);
        }

        CompletableFuture<Void> start() {
            return Requests.retry(
                    client, SETTLE_TIMEOUT, () -> mayBeHeld().thenCompose(held -> held ? send() : lost()));
        }

        private CompletableFuture<Boolean> mayBeHeld() {
            // The claim znode is ephemeral, so it was lost with the previous session.
            if (client.sessionId() != session) {
                return CompletableFuture.completedFuture(false);
            }
            if (isSameGeneration()) {
                return CompletableFuture.completedFuture(true);
            }
            // The queue may have been deleted and recreated. The claim survives that, and a new item can have the old
            // name, so check the item's identity before deleting it.
            return client.existsAsync(itemPath)
                    .thenApply(stat -> stat.isEmpty()
                            || stat.get().czxid() == node().stat().czxid());
        }

        private CompletableFuture<Void> send() {
            return commit(whole, essential)
                    .thenRun(() -> {})
                    .exceptionallyCompose(error -> failed(CallbackFuture.unwrapped(error)));
        }

        private CompletableFuture<Void> failed(Throwable error) {
            outcomeUnknown |= Failures.isOutcomeUnknown(error);
            if (!(error instanceof NoNodeException missing)) {
                return CompletableFuture.failedFuture(error);
            }
            if (missing.opIndex() == 0 && outcomeUnknown && client.sessionId() == session) {
                // The session is alive, so an earlier attempt has deleted the holder's znode, unless an operator has.
                return client.existsAsync(itemPath).thenCompose(stat -> {
                    if (keepsItem || stat.isEmpty()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    outcomeUnknown = false;
                    return lost();
                });
            }
            // The claim is lost if the holder znode, the item or the claim znode is missing. If any other znode is
            // missing, it is just a parent of item metadata or dead letters, and the claim is intact.
            return missing.opIndex() <= (keepsItem ? 0 : 1) || missing.opIndex() == essential.size() - 1
                    ? lost()
                    : CompletableFuture.failedFuture(error);
        }
    }

    /** Returns the failure of a settlement whose claim is gone. */
    CompletableFuture<Void> lost() {
        ErrorContext context = Failures.context("process item", itemPath, client);
        return CompletableFuture.failedFuture(
                outcomeUnknown
                        ? new LockLostException(
                                context,
                                "the reply was lost and the claim is gone, so the item will be redelivered unless"
                                        + " the request was applied",
                                Applied.UNKNOWN,
                                null)
                        : new LockLostException(context, "the claim was deleted, so the item will be redelivered"));
    }

    /**
     * Returns a transaction that applies the given changes and deletes the claim, and fails unless the client holds the
     * item. The claim is deleted last, because other consumers receive the events in operation order and would
     * otherwise try to claim an item that only appears to be free.
     */
    private Transaction endWith(Transaction changes) {
        return client.transaction()
                .delete(claimPath)
                .prepend(changes)
                .prepend(client.transaction().delete(holderPath));
    }

    /**
     * Commits a transaction. If the server rejects it, commits a smaller transaction with only the essential operations
     * instead. For example, it must still be possible to acknowledge an item after an operator has deleted the queue's
     * metadata.
     */
    public static CompletableFuture<TransactionResult> commit(Transaction whole, Transaction essential) {
        return whole.commitAsync()
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof ServerErrorException rejected
                                && !rejected.retryable()
                                && rejected.opIndex() > 0
                        ? essential.commitAsync()
                        : CompletableFuture.failedFuture(error));
    }

    // ---- giving up ----

    /**
     * Deletes the claim and holder znodes, unless the session that owns them is gone. Never deletes another client's
     * claim. The future never fails.
     *
     * @param countsAttempt if false, the item gets its previous attempts back
     */
    CompletableFuture<Void> remove(boolean countsAttempt) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        Requests.retry(client, CLEANUP_TIMEOUT, () -> removeOnce(countsAttempt)).whenComplete((done, error) -> {
            if (error != null && !(error instanceof NoNodeException) && !Failures.isFinal(error)) {
                RejectedDeletion.retry(client, session, "a claim", claimPath, error, () -> removeOnce(countsAttempt));
            }
            result.complete(null);
        });
        return result;
    }

    private CompletableFuture<Void> removeOnce(boolean countsAttempt) {
        if (client.sessionId() != session) {
            return CompletableFuture.completedFuture(null);
        }
        Transaction none = client.transaction();
        // Keep the znode that records the attempts even if the count is back to zero. Deleting and recreating it would
        // reuse its version numbers, and consumers rely on those to detect concurrent attempts.
        Transaction changes = countsAttempt ? none : none.setData(attemptsPath, item.before.encode());
        return client.existsAsync(claimPath)
                .thenCompose(stat -> stat.isPresent() && stat.get().czxid() == token
                        ? commit(endWith(changes), endWith(none)).thenRun(() -> {})
                        : client.deleteAsync(holderPath));
    }
}
