package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.NodeData;
import dev.baton.client.Transaction;
import dev.baton.client.TransactionResult;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.RejectedDeletion;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.queue.ClaimOutcome.Failed;
import dev.baton.recipes.queue.ClaimOutcome.Lost;
import dev.baton.recipes.queue.ClaimOutcome.Taken;
import dev.baton.recipes.queue.ItemChooser.Choice;
import dev.baton.wire.path.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One claim on an item: the requests that acquire it, and those that end it.
 *
 * <p>A client holds an item with two ephemeral znodes, which are created and deleted together. The claim is named after
 * the item, so that a second client cannot create it. The holder's znode has a name that no other claim ever has.
 *
 * <p>Confined to the event loop. The getters may be called on any thread once the item is taken, because their values
 * no longer change.
 */
final class ItemClaim {
    static final CreateOptions EPHEMERAL = CreateOptions.of(CreateMode.EPHEMERAL);
    static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(5);

    /** The length of the suffix that a holder's name adds to the item's name: a hyphen and a UUID. */
    private static final int HOLDER_SUFFIX = 37;

    // operation indexes in the transaction that acquires the claim
    private static final int CHECK_ITEM = 0;
    private static final int CREATE_HOLDER = 1;
    private static final int COUNT_ATTEMPT = 2;

    final String itemPath;
    final String holderPath;

    private final BatonClient client;
    private final QueueLayout layout;
    private final QueueClock clock;
    private final Choice choice;
    private final int maxAttempts;
    private final String id = UUID.randomUUID().toString();
    private final String claimPath;
    private final String attemptsPath;

    /** The item's attempts before this claim. */
    private Attempts before = Attempts.NONE;

    private List<String> earlierYielders = List.of();
    private @Nullable Stat attemptsStat;
    private long token;
    private long session;
    private @Nullable NodeData node;

    /** Whether a settlement may have been applied without a reply. */
    private boolean outcomeUnknown;

    ItemClaim(BatonClient client, QueueLayout layout, QueueClock clock, Choice choice, int maxAttempts) {
        this.client = client;
        this.layout = layout;
        this.clock = clock;
        this.choice = choice;
        this.maxAttempts = maxAttempts;
        this.itemPath = ZnodePath.child(layout.path, choice.item());
        this.claimPath = ZnodePath.child(layout.claimPath, choice.item());
        this.holderPath = claimPath + "-" + id;
        this.attemptsPath = layout.pathOf(ItemNote.attempts(choice.item(), choice.incarnation()));
    }

    /** Returns the item that the name of a holder's znode refers to, or null if the name is that of a claim. */
    static @Nullable String itemOfHolder(String name) {
        int end = name.length() - HOLDER_SUFFIX;
        return end > 0 && name.charAt(end) == '-' && name.charAt(end + 9) == '-' && name.charAt(end + 24) == '-'
                ? name.substring(0, end)
                : null;
    }

    /** Returns the zxid of the transaction that acquired the claim. */
    long token() {
        return token;
    }

    /** Returns the session that owns the claim. */
    long session() {
        return session;
    }

    /** Returns the item's znode as it was when the item was taken. */
    NodeData node() {
        return Objects.requireNonNull(node);
    }

    /** Returns the item's attempts, including this one. */
    Attempts attempts() {
        return isExhausted() ? before : before.begin();
    }

    /** Returns the clients that have left this attempt to others. */
    List<String> earlierYielders() {
        return earlierYielders;
    }

    /** Returns whether the item has no attempts left, so that it is claimed only to be dead-lettered. */
    boolean isExhausted() {
        return before.isExhausted(maxAttempts);
    }

    /** Returns whether the item's last attempt has ended in a crash, and this one could too. */
    boolean retriesCrash() {
        return before.unfinished() && !isExhausted();
    }

    // ---- acquiring ----

    /** Creates the parent znodes and reads the item's attempts. Usually neither needs a request. */
    CompletableFuture<Void> prepare() {
        return layout.ensureParents()
                .thenCompose(done -> choice.hasAttempts() ? readAttempts() : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Void> readAttempts() {
        return client.getDataAsync(attemptsPath)
                .thenAccept(found -> {
                    before = Attempts.decode(found.text());
                    attemptsStat = found.stat();
                })
                .exceptionally(error -> Failures.ignoring(NoNodeException.class, error));
    }

    /**
     * Claims the item, counts the attempt, and reads the item, in one round trip. Unless the item is taken, the claim
     * is undone.
     *
     * @param delays the item's elapsed retry delays, which the claim deletes
     */
    CompletableFuture<ClaimOutcome> acquire(List<ItemNote> delays) {
        // The transaction creates the holder's znode first and the claim last, because other consumers recognize its
        // start and end by the watch events for these two znodes.
        Transaction claim = client.transaction().check(itemPath).create(holderPath, new byte[0], EPHEMERAL);
        // Either operation fails if another consumer has recorded an attempt in the meantime.
        claim = attemptsStat == null
                ? claim.create(attemptsPath, attempts().encode())
                : claim.setData(attemptsPath, attempts().encode(), attemptsStat.version());
        for (ItemNote delay : delays) {
            claim = claim.delete(layout.pathOf(delay));
            earlierYielders = delay.yielders();
        }
        if (choice.ticket() != null) {
            claim = claim.delete(layout.ticketPath(choice.ticket()));
        }
        claim = claim.create(claimPath, id.getBytes(StandardCharsets.US_ASCII), EPHEMERAL);
        long sentMillis = clock.nowMillis();
        CompletableFuture<TransactionResult> claiming = claim.commitAsync();
        // The server executes the read after the claim.
        CompletableFuture<ClaimOutcome> reading = client.getDataAsync(itemPath).handle(this::itemRead);
        return claiming.thenCompose(result -> {
                    Stat holder = result.created(CREATE_HOLDER).stat();
                    clock.compareWithClaim(holderPath, holder, sentMillis);
                    return reading.thenCompose(outcome -> claimed(holder, outcome));
                })
                .exceptionallyCompose(wrapped -> {
                    Throwable error = CallbackFuture.unwrapped(wrapped);
                    return Failures.isOutcomeUnknown(error)
                            ? undoIfApplied(error)
                            : CompletableFuture.completedFuture(rejected(error));
                });
    }

    private ClaimOutcome itemRead(NodeData item, @Nullable Throwable error) {
        if (error != null) {
            return error instanceof NoNodeException ? Lost.WITHDRAWN : Failed.of(error, /* ofItem= */ true);
        }
        node = item;
        return Taken.of(item);
    }

    private CompletableFuture<ClaimOutcome> claimed(Stat holder, ClaimOutcome read) {
        token = holder.czxid();
        session = holder.ephemeralOwner();
        // If the queue may have been recreated, the name may now belong to a different item.
        ClaimOutcome outcome = read instanceof Taken && !choice.sameGeneration().getAsBoolean() ? Lost.WITHDRAWN : read;
        return outcome instanceof Taken
                ? CompletableFuture.completedFuture(outcome)
                : release().thenApply(done -> outcome);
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

    // ---- settling: each method ends the claim, or fails with LockLostException if it is already gone ----

    /** Deletes the item. This transaction is a {@link WaitingLine.Carrier}. */
    CompletableFuture<List<String>> ack(List<String> ticketPrefixes) {
        return removing(client.transaction()).start(ticketPrefixes);
    }

    /** Deletes the item, and creates its successor or its dead letter. */
    CompletableFuture<?> replaceWith(Transaction creation) {
        return removing(creation).start(List.of());
    }

    private Settlement removing(Transaction more) {
        Transaction removal = more.prepend(client.transaction().delete(itemPath));
        // Delete the znode that records the attempts before the item, so that other consumers do not mistake it for an
        // orphan.
        Transaction whole = removal.prepend(client.transaction().delete(attemptsPath));
        return new Settlement(whole, removal, /* keepsItem= */ false);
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
            ItemNote note = new ItemNote(choice.item(), choice.incarnation(), dueMillis, yielders);
            delay = delay.create(layout.pathOf(note), new byte[0]);
        }
        return new Settlement(delay.setData(attemptsPath, last.encode()), delay, /* keepsItem= */ true)
                .start(List.of());
    }

    /** Like {@link #retryAt}, but leaves the item's attempts and yielders as they were before this claim. */
    CompletableFuture<?> putBack(long dueMillis) {
        return retryAt(dueMillis, earlierYielders, before);
    }

    /** Makes the item a dead letter without moving it. */
    CompletableFuture<?> park(Attempts last) {
        String note = layout.pathOf(ItemNote.parked(choice.item(), choice.incarnation()));
        Transaction parking = client.transaction().create(note, last.encode()).setData(attemptsPath, last.encode());
        // A full server may have room only for a tiny note.
        Transaction essential = client.transaction().create(note, last.brief().encode());
        return new Settlement(parking, essential, /* keepsItem= */ true).start(List.of());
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
        private boolean sent;

        /** Prepares the transaction. See {@link ItemClaim#commit} for the parameters. */
        Settlement(Transaction changes, Transaction essentialChanges, boolean keepsItem) {
            this.keepsItem = keepsItem;
            this.whole = endWith(changes);
            this.essential = endWith(essentialChanges);
        }

        CompletableFuture<List<String>> start(List<String> ticketPrefixes) {
            // Only the first attempt creates the tickets. If its reply is lost, the waiting line looks them up.
            return Requests.retry(
                    client,
                    SETTLE_TIMEOUT,
                    () -> mayBeHeld()
                            .thenCompose(held -> held ? send(sent ? List.of() : ticketPrefixes) : claimLost()));
        }

        private CompletableFuture<Boolean> mayBeHeld() {
            // The claim znode is ephemeral, so it was lost with the previous session.
            if (client.sessionId() != session) {
                return CompletableFuture.completedFuture(false);
            }
            if (choice.sameGeneration().getAsBoolean()) {
                return CompletableFuture.completedFuture(true);
            }
            // The queue may have been deleted and recreated. The claim survives that, and a new item can have the old
            // name, so check the item's identity before deleting it.
            return client.existsAsync(itemPath)
                    .thenApply(stat -> stat.isEmpty()
                            || stat.get().czxid() == node().stat().czxid());
        }

        private CompletableFuture<List<String>> send(List<String> ticketPrefixes) {
            sent = true;
            Transaction all = whole;
            for (String prefix : ticketPrefixes) {
                all = all.create(layout.ticketPath(prefix), new byte[0], TicketStore.TICKET);
            }
            return commit(all, essential)
                    .thenApply(done -> IntStream.range(whole.size(), done.size())
                            .mapToObj(ticket ->
                                    ZnodePath.name(done.created(ticket).path()))
                            .toList())
                    .exceptionallyCompose(error -> failed(CallbackFuture.unwrapped(error)));
        }

        private CompletableFuture<List<String>> failed(Throwable error) {
            outcomeUnknown |= Failures.isOutcomeUnknown(error);
            if (!(error instanceof NoNodeException missing)) {
                return CompletableFuture.failedFuture(error);
            }
            if (missing.opIndex() == 0 && outcomeUnknown && client.sessionId() == session) {
                // The session is alive, so an earlier attempt has deleted the holder's znode, unless an operator has.
                return client.existsAsync(itemPath).thenCompose(item -> {
                    if (keepsItem || item.isEmpty()) {
                        return CompletableFuture.completedFuture(List.of());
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

        private CompletableFuture<List<String>> claimLost() {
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
    static CompletableFuture<TransactionResult> commit(Transaction whole, Transaction essential) {
        return whole.commitAsync()
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof ServerErrorException rejected
                                && !rejected.retryable()
                                && rejected.opIndex() > 0
                        ? essential.commitAsync()
                        : CompletableFuture.failedFuture(error));
    }

    // ---- giving up ----

    /** Removes the claim and restores the item's previous attempt count. The future never fails. */
    CompletableFuture<Void> release() {
        return remove(/* giveBack= */ true);
    }

    /** Removes the claim. Its attempt still counts. The future never fails. */
    CompletableFuture<Void> abandon() {
        return remove(/* giveBack= */ false);
    }

    /**
     * Deletes the claim and holder znodes, unless the session that owns them is gone. Never deletes another client's
     * claim.
     */
    private CompletableFuture<Void> remove(boolean giveBack) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        Requests.retry(client, CLEANUP_TIMEOUT, () -> removeOnce(giveBack)).whenComplete((done, error) -> {
            if (error != null && !(error instanceof NoNodeException) && !Failures.isFinal(error)) {
                RejectedDeletion.retry(client, session, "a claim", claimPath, error, () -> removeOnce(giveBack));
            }
            result.complete(null);
        });
        return result;
    }

    private CompletableFuture<Void> removeOnce(boolean giveBack) {
        if (client.sessionId() != session) {
            return CompletableFuture.completedFuture(null);
        }
        Transaction none = client.transaction();
        // Keep the znode that records the attempts even if the count is back to zero. Deleting and recreating it would
        // reuse its version numbers, and consumers rely on those to detect concurrent attempts.
        Transaction changes = giveBack ? none.setData(attemptsPath, before.encode()) : none;
        return client.existsAsync(claimPath)
                .thenCompose(stat -> stat.isPresent() && stat.get().czxid() == token
                        ? commit(endWith(changes), endWith(none)).thenRun(() -> {})
                        : client.deleteAsync(holderPath));
    }
}
