package dev.baton.recipes.internal.queue.delivery;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.Transaction;
import dev.baton.client.TransactionResult;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.Futures;
import dev.baton.data.CreateMode;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Failed;
import dev.baton.recipes.internal.queue.delivery.Command.Acknowledge;
import dev.baton.recipes.internal.queue.delivery.Command.AcknowledgeAlone;
import dev.baton.recipes.internal.queue.delivery.Command.Claim;
import dev.baton.recipes.internal.queue.delivery.Command.DeadLetter;
import dev.baton.recipes.internal.queue.delivery.Command.DeleteTicket;
import dev.baton.recipes.internal.queue.delivery.Command.FindTickets;
import dev.baton.recipes.internal.queue.delivery.Command.Forget;
import dev.baton.recipes.internal.queue.delivery.Command.Prepare;
import dev.baton.recipes.internal.queue.delivery.Command.PutBack;
import dev.baton.recipes.internal.queue.delivery.Command.Release;
import dev.baton.recipes.internal.queue.delivery.Command.Replace;
import dev.baton.recipes.internal.queue.delivery.Command.Request;
import dev.baton.recipes.internal.queue.delivery.Command.Retry;
import dev.baton.recipes.internal.queue.delivery.Command.Settle;
import dev.baton.recipes.internal.queue.layout.Attempts;
import dev.baton.recipes.internal.queue.layout.QueueClock;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sends the requests that the {@link DeliveryMachine} has decided on, and passes their replies back to it. Each
 * {@link ItemClaim} contributes the operations of one item. Confined to the event loop.
 */
final class ItemRequests {
    private static final CreateOptions TICKET = CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL);

    // An item needs at most six operations in a list, each with a header, a name and an ACL, or a stat in the reply.
    private static final int OPERATIONS = 6;
    private static final int OPERATION_BYTES = 400;

    private final BatonClient client;
    private final QueueLayout layout;
    private final QueueClock clock;
    private final QueueWatch watch;
    private final int maxAttempts;
    private final DeliveryDriver.DeadLetters deadLetters;
    private final Supplier<DeliveryMachine> input;
    private final FailureLog ticketFailures;
    private final Map<Item, ItemClaim> claims = new HashMap<>();

    /** The id of the latest claim. Counting up from a random one is cheaper than a random one for each. */
    private UUID lastId = UUID.randomUUID();

    /** @param input returns the machine for an input */
    ItemRequests(
            BatonClient client,
            QueueLayout layout,
            QueueClock clock,
            QueueWatch watch,
            int maxAttempts,
            DeliveryDriver.DeadLetters deadLetters,
            Supplier<DeliveryMachine> input) {
        this.client = client;
        this.layout = layout;
        this.clock = clock;
        this.watch = watch;
        this.maxAttempts = maxAttempts;
        this.deadLetters = deadLetters;
        this.input = input;
        this.ticketFailures = new FailureLog(QueueLayout.LOG, layout.waitersPath);
    }

    /** Returns the most bytes that one item adds to the request or the reply of a list. */
    static int bytesPerItem(QueueLayout layout) {
        return OPERATIONS * (layout.parentBytes() + OPERATION_BYTES);
    }

    ItemClaim claimOf(Item item) {
        return claims.computeIfAbsent(item, _ -> {
            lastId = new UUID(lastId.getMostSignificantBits(), lastId.getLeastSignificantBits() + 1);
            return new ItemClaim(client, layout, watch, item, lastId.toString(), maxAttempts);
        });
    }

    void send(Request request) {
        switch (request) {
            case Prepare(Item item) -> prepare(item);
            case Claim(List<Item> items) ->
                claim(items.stream().map(this::claimOf).toList());
            case Acknowledge list -> acknowledge(list);
            case Settle settlement -> settle(settlement);
            case Release(Item item, boolean countsAttempt) ->
                claimOf(item).remove(countsAttempt).thenRun(() -> input.get().released(item));
            case Forget(Item item) ->
                Optional.ofNullable(claims.remove(item)).ifPresent(claim -> claim.settled.complete(null));
            case DeleteTicket(String name) -> deleteTicket(name);
            case FindTickets _ -> findTickets();
        }
    }

    // ---- claims ----

    private void prepare(Item item) {
        var unused = claimOf(item).prepare().whenComplete((before, error) -> {
            if (error == null) {
                input.get().prepared(item, before);
            } else {
                claimed(item, Failed.of(error, /* ofItem= */ true));
            }
        });
    }

    /** Claims the items, counts their attempts, and reads them, in one round trip. */
    private void claim(List<ItemClaim> list) {
        List<Transaction> parts = list.stream().map(ItemClaim::acquisition).toList();
        long sentMillis = clock.nowMillis();
        CompletableFuture<TransactionResult> committed = joined(parts).commitAsync();
        var unused = committed.whenComplete((result, error) -> {
            if (error == null) {
                clock.compareWithClaim(list.getFirst().holderPath, ItemClaim.holderIn(result, 0), sentMillis);
            } else if (Failures.isOutcomeUnknown(CallbackFuture.unwrapped(error))) {
                input.get().replyLost(list.size());
            }
        });
        int offset = 0;
        for (int i = 0; i < list.size(); i++) {
            ItemClaim claim = list.get(i);
            var _ = claim.acquired(committed, offset, /* alone= */ list.size() == 1)
                    .thenAccept(outcome -> claimed(claim.item, outcome));
            offset += parts.get(i).size();
        }
    }

    private void claimed(Item item, ClaimOutcome outcome) {
        DeliveryMachine machine = input.get();
        watch.claimEnded(outcome, machine.queue.index().isClaimable(item.name));
        machine.claimed(item, outcome);
    }

    /** Joins by halves, because each step copies the operations. */
    private Transaction joined(List<Transaction> parts) {
        int half = parts.size() / 2;
        return half == 0
                ? parts.getFirst()
                : joined(parts.subList(half, parts.size())).prepend(joined(parts.subList(0, half)));
    }

    // ---- settlements ----

    private void acknowledge(Acknowledge list) {
        Transaction all = joined(Stream.concat(
                        list.items().stream().map(item -> claimOf(item).acknowledgment()),
                        list.ticketPrefixes().stream()
                                .map(prefix ->
                                        client.transaction().create(layout.ticketPath(prefix), new byte[0], TICKET)))
                .toList());
        CompletableFuture<TransactionResult> committed = list.items().isEmpty()
                ? layout.ensureParents().thenCompose(done -> all.commitAsync())
                : all.commitAsync();
        var unused = committed.whenComplete((result, error) -> {
            if (error != null) {
                notAcknowledged(list, CallbackFuture.unwrapped(error));
                return;
            }
            List<String> tickets = IntStream.range(
                            all.size() - list.ticketPrefixes().size(), all.size())
                    .mapToObj(ticket -> ZnodePath.name(result.created(ticket).path()))
                    .toList();
            input.get().acknowledged(list, tickets);
        });
    }

    private void notAcknowledged(Acknowledge list, Throwable error) {
        if (Failures.isOutcomeUnknown(error)) {
            list.items().forEach(item -> claimOf(item).replyLost());
            input.get()
                    .replyLost(
                            Math.max(list.items().size(), list.ticketPrefixes().size()));
        }
        if (list.items().isEmpty() && error instanceof NoNodeException) {
            layout.parentIsMissing();
        } else if (list.items().isEmpty()) {
            ticketFailures.failed(
                    "cannot join the line of waiting consumers, so this consumer may race with them for items", error);
        }
        input.get().notAcknowledged(list, Failures.failureOf(error));
    }

    private void settle(Settle settlement) {
        ItemClaim claim = claimOf(settlement.item());
        var unused = Futures.futureOf(() -> start(settlement, claim).thenRun(() -> {}))
                .whenComplete((done, wrapped) -> {
                    Failed failed = null;
                    if (wrapped != null) {
                        Throwable error = claim.settlementError(CallbackFuture.unwrapped(wrapped));
                        boolean passing = error instanceof LockLostException || Failed.isTransient(error);
                        failed = new Failed(error, /* retry= */ passing, /* defer= */ !passing);
                        claim.settled.completeExceptionally(error);
                    }
                    input.get().settled(claim.item, failed);
                });
    }

    private CompletableFuture<?> start(Settle settlement, ItemClaim claim) {
        return switch (settlement) {
            case AcknowledgeAlone _ -> claim.replaceWith(client.transaction());
            case Replace replace -> claim.replaceWith(replace.creation());
            case DeadLetter letter -> deadLetters.add(claim, letter.attempts(), letter.reported());
            case Retry(Item _, Duration backoff, List<String> yielders, Attempts attempts) -> {
                long dueMillis = backoff.isZero() ? clock.nowMillis() : clock.dueMillisAfter(backoff);
                yield claim.retryAt(backoff.isZero() && yielders.isEmpty() ? 0 : dueMillis, yielders, attempts);
            }
            // Without the jitter, the items would be tried in a fixed rhythm, which could always favor the same one.
            case PutBack(Item item, Duration delayMax) ->
                claim.retryAt(
                        clock.dueMillisAfter(ExponentialBackoff.randomized(delayMax)),
                        item.earlierYielders(),
                        item.before);
        };
    }

    // ---- tickets ----

    private void deleteTicket(String name) {
        var unused = Requests.retry(
                        client, ItemClaim.CLEANUP_TIMEOUT, () -> client.deleteAsync(layout.ticketPath(name)))
                .whenComplete((done, error) -> {
                    if (error != null && !(error instanceof NoNodeException)) {
                        ticketFailures.failed(
                                "cannot delete a consumer's ticket; it remains until the session expires or is closed",
                                error);
                    }
                    input.get().queue.line.deleted(name);
                });
    }

    private void findTickets() {
        String parent = layout.waitersPath;
        var unused = Requests.retry(
                        client,
                        ItemClaim.CLEANUP_TIMEOUT,
                        () -> Requests.afterQuorumSync(client, parent, () -> QueueLayout.names(client, parent)))
                .thenAccept(names -> input.get().queue.line.found(names));
    }
}
