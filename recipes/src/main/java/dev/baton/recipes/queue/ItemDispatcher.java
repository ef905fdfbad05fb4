package dev.baton.recipes.queue;

import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.CreateMode;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.queue.ClaimOutcome.Failed;
import dev.baton.recipes.queue.ClaimOutcome.Lost;
import dev.baton.recipes.queue.ClaimOutcome.Taken;
import dev.baton.recipes.queue.ItemChooser.Choice;
import dev.baton.recipes.queue.WaitingCalls.Call;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The way of a {@link WorkQueue}'s item to a consumer, in four steps:
 *
 * <ol>
 *   <li><b>Choose</b> a free item for the oldest waiting call.
 *   <li><b>Claim</b> it on the server. Unless the claim ends as taken, the call waits again or fails.
 *   <li><b>Hand it over</b> as a {@link WorkItem}.
 *   <li><b>Settle</b> it: acknowledge, fail, postpone, put back or release it.
 * </ol>
 *
 * <p>{@link WaitingCalls} owns the calls, {@link ItemChooser} this client's picture of the queue, and each
 * {@link ItemClaim} the znodes of one claim. A consumer's {@link ItemFeed} makes its calls. Confined to the event loop,
 * unless a method says otherwise.
 */
final class ItemDispatcher<T> {
    private static final SafeLogger LOG = SafeLogger.of(WorkQueue.class);

    final WorkQueue<T> queue;

    private final RecipeContext context;
    private final QueueLayout layout;
    private final DataCodec<T> codec;
    private final WorkQueueOptions<?> options;
    private final QueueClock clock;
    private final QueueWriter writer;
    private final DeadLetterStore<T> deadLetters;
    private final WaitingCalls<WorkItem<T>, Call<WorkItem<T>>> calls;
    private final ItemChooser chooser;
    private final OpenClaims openClaims;
    private final List<ItemFeed<T>> feeds = new ArrayList<>();

    private volatile boolean closed;

    ItemDispatcher(
            WorkQueue<T> queue,
            RecipeContext context,
            QueueLayout layout,
            DataCodec<T> codec,
            WorkQueueOptions<?> options,
            QueueClock clock,
            QueueWriter writer,
            DeadLetterStore<T> deadLetters) {
        this.queue = queue;
        this.context = context;
        this.layout = layout;
        this.codec = codec;
        this.options = options;
        this.clock = clock;
        this.writer = writer;
        this.deadLetters = deadLetters;
        this.calls = new WaitingCalls<>(context, layout.path, this::choose);
        this.chooser = new ItemChooser(context, layout, options, this::choose, calls::failAll);
        this.openClaims = new OpenClaims(context);
    }

    /** Starts a call of {@code take} or {@code poll}, which waits up to the timeout for an item. */
    CompletableFuture<Optional<WorkItem<T>>> take(Duration timeout) {
        openClaims.start();
        return calls.addWhenRoom(new Call<>(), timeout);
    }

    /** Creates the feed of a consumer with the given number of handlers. May be called on any thread. */
    ItemFeed<T> newFeed(int handlers) {
        ItemFeed<T> feed = new ItemFeed<>(context, layout.path, this, handlers);
        context.execute(() -> feeds.add(feed));
        return feed;
    }

    /** Starts the call of an idle handler. It needs no room, so a consumer keeps working during a burst of other calls. */
    void add(ItemFeed<T>.Request request) {
        openClaims.start();
        calls.addWithoutTimeout(request);
    }

    /** See {@link ItemChooser#waitUntil}. */
    void waitUntil(CompletableFuture<?> future) {
        chooser.waitUntil(future);
    }

    // ---- 1. choose ----

    /** Pairs the waiting calls with free items. Runs whenever either may have changed. */
    void choose() {
        feeds.forEach(ItemFeed::adjust);
        while (calls.size() > 0) {
            Choice choice = chooser.reserveNext(calls.size(), /* ahead= */ false);
            if (choice == null) {
                break;
            }
            new Delivery(calls.dequeue(), choice).claim();
        }
        // Let calls time out only if no item is free. A free item at this point is meant for another consumer, but that
        // consumer may have crashed, in which case we will get the item.
        if (chooser.isDrained()) {
            calls.expire();
        }
        chooser.waitForItems(calls.size() + claimAhead());
    }

    /** Claims items that no waiting call can take, and returns how many more such claims wait for their turns. */
    private int claimAhead() {
        int waiting = 0;
        for (ItemFeed<T> feed : feeds) {
            int room = feed.room();
            int wanted = room <= 0 ? 0 : Math.min(room, chooser.backlog(calls.size() + waiting));
            for (; wanted > 0 && calls.size() == 0; wanted--) {
                Choice choice = chooser.reserveNext(wanted, /* ahead= */ true);
                if (choice == null) {
                    break;
                }
                new Delivery(feed.requestAhead(), choice).claim();
            }
            waiting += wanted;
        }
        return waiting;
    }

    /** Forgets a feed that has been closed. */
    void remove(ItemFeed<T> feed) {
        feeds.remove(feed);
    }

    /** The remaining steps, for one chosen item. */
    final class Delivery {
        private final Call<WorkItem<T>> call;

        /** The same call, if it is a consumer's. */
        private final ItemFeed<T>.@Nullable Request request;

        private final Choice choice;
        private final ItemClaim claim;
        private final long startNanos = System.nanoTime();

        /**
         * Completes when this client no longer has a claim on the item, and is not requesting one. If the application
         * holds the item when the session is lost, {@link OpenClaims} completes it.
         */
        final CompletableFuture<Void> ended = new CompletableFuture<>();

        private CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);
        private boolean acknowledged;
        private boolean returned;

        private Delivery(Call<WorkItem<T>> call, Choice choice) {
            this.call = call;
            this.request = call instanceof ItemFeed<T>.Request ofFeed ? ofFeed : null;
            this.choice = choice;
            this.claim = new ItemClaim(context.client(), layout, clock, choice, options.maxAttempts());
            ended.thenRun(() -> chooser.unreserve(choice));
        }

        /** Returns whether the item has been claimed before. */
        boolean isRepeated() {
            return choice.hasAttempts();
        }

        /** Returns whether this is the item's first attempt and not its last, so that a crash cannot make it a dead letter. */
        boolean canSpareAttempt() {
            return claim.attempts().count() == 1 && options.maxAttempts() > 1;
        }

        /** Returns whether the item may still go to a handler. A change of the connection may have hidden a pause. */
        boolean isStillWanted() {
            return choice.sameGeneration().getAsBoolean() && !chooser.isPaused() && !context.isClosing();
        }

        /** Returns whether the acknowledgment has been requested. */
        boolean isAcknowledged() {
            return acknowledged;
        }

        /** Returns whether the item was released, or has failed without a backoff, so that it keeps its place. */
        boolean isReturned() {
            return returned;
        }

        /** Returns a future that completes, never exceptionally, when a settlement in progress has ended. */
        CompletableFuture<Void> settled() {
            return settled;
        }

        // ---- 2. claim ----

        private void claim() {
            if (request != null) {
                request.claiming(this);
            }
            claim.prepare()
                    .thenCompose(prepared -> {
                        if (call.result.isDone() || !chooser.confirm(choice, claim.retriesCrash(), ended)) {
                            return CompletableFuture.<ClaimOutcome>completedFuture(Lost.WITHDRAWN);
                        }
                        openClaims.add(ended);
                        return claim.acquire(chooser.delaysOf(choice));
                    })
                    .exceptionally(error -> Failed.of(error, /* ofItem= */ true))
                    // Continue in a later task, because choose() is still running if no request was sent.
                    .thenAccept(outcome -> context.execute(() -> claimEnded(outcome)));
        }

        private void claimEnded(ClaimOutcome outcome) {
            chooser.claimEnded(choice, outcome);
            if (outcome instanceof Taken taken) {
                handOver(taken.data());
                return;
            }
            end();
            if (chooser.isClaimable(choice)) {
                keepOrder();
            }
            if (outcome instanceof Failed failed && !failed.retry()) {
                call.stop(failed.error());
            } else {
                tryAnotherItem();
            }
        }

        /** Keeps the items that were claimed behind this one from overtaking it, now that it stays in the queue. */
        private void keepOrder() {
            if (request != null) {
                request.missed();
            }
        }

        /** Makes the call wait again. A feed decides anew whether it needs an item. */
        private void tryAnotherItem() {
            if (request == null) {
                calls.enqueue(call);
            } else {
                call.stop(null);
            }
        }

        // ---- 3. hand over ----

        private void handOver(byte[] data) {
            ItemCodec.Content content;
            try {
                content = ItemCodec.decode(data);
            } catch (IOException e) {
                skipMalformed(e);
                return;
            }
            if (claim.isExhausted()) {
                deadLetterExhausted();
                return;
            }
            WorkItem<T> item = new WorkItem<>(context, this, claim, content, codec, options.order(), writer);
            if (request == null) {
                openClaims.takenByApplication(ended, item);
            }
            // Nobody else would release the item if the client is closing, because it has already released those that
            // it held, or if the call timed out or was cancelled while the claim was in flight. A pause that the
            // servers have ordered before the claim is known by now, because watch events arrive before replies.
            if (context.isClosing() || chooser.isPaused() || !call.result.complete(Optional.of(item))) {
                item.release();
                keepOrder();
                tryAnotherItem();
            }
        }

        private void skipMalformed(IOException defect) {
            LOG.warn(
                    "skipping a queue znode that is not a valid item path={} name={}",
                    layout.path,
                    choice.item(),
                    defect);
            claim.release().thenRun(() -> {
                chooser.skip(choice);
                end();
                tryAnotherItem();
            });
        }

        /** Dead-letters an item that had no attempts left when it was claimed. The call waits for the next item. */
        private void deadLetterExhausted() {
            settle(() -> deadLetters.add(claim, claim.attempts(), /* reported= */ false))
                    .whenComplete((done, error) -> {
                        if (error == null || error instanceof LockLostException || Failed.isTransient(error)) {
                            tryAnotherItem();
                        } else {
                            chooser.defer(choice);
                            call.stop(error);
                        }
                    });
        }

        // ---- 4. settle: the WorkItem calls at most one of the next five methods ----

        /**
         * Removes the item.
         *
         * @param takesNext whether its handler goes on without waiting for the result, in which case the same
         *     transaction can get a place in the waiting line for the next claim
         */
        CompletableFuture<Void> ack(boolean takesNext) {
            acknowledged = true;
            boolean joins = takesNext && request != null && request.expectsSuccessor(chooser.backlog(calls.size()) > 0);
            CompletableFuture<Void> result =
                    settle(() -> joins ? chooser.joinLineWith(claim::ack, calls.size()) : claim.ack(List.of()));
            if (request != null) {
                request.acknowledging(settled);
            }
            return result;
        }

        /** Schedules a retry, or dead-letters the item if this was its last attempt. */
        CompletableFuture<Void> fail(Failure failure, boolean reported) {
            chooser.unblock(choice);
            Attempts failed = claim.attempts().failed(failure, clock.nowMillis());
            if (failed.isExhausted(options.maxAttempts())) {
                return settle(() -> deadLetters.add(claim, failed, reported));
            }
            Duration backoff = options.backoff(failed.count());
            List<String> yielders = chooser.yieldersAfterFailure(claim.earlierYielders());
            long dueMillis = backoff.isZero() ? clock.nowMillis() : clock.dueMillisAfter(backoff);
            returned = backoff.isZero();
            boolean immediate = backoff.isZero() && yielders.isEmpty();
            return settle(() -> claim.retryAt(immediate ? 0 : dueMillis, yielders, failed));
        }

        /** Replaces the item with another one. */
        CompletableFuture<Void> postpone(QueueWriter.Entry next) {
            CreateOptions sequential = CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL);
            return settle(() -> claim.replaceWith(
                    context.client().transaction().create(layout.path + "/" + next.prefix(), next.data(), sequential)));
        }

        /** Schedules another try of an item that the handler could not start, without counting the attempt. */
        CompletableFuture<Void> putBack(String reason) {
            long dueMillis = clock.dueMillisAfter(chooser.block(choice, elapsed(), reason));
            // The other items get as much time as this try has taken, so that neither kind can starve the other.
            return settle(
                    () -> claim.putBack(dueMillis).thenRun(() -> chooser.preferOthersFor(elapsed())), claim::release);
        }

        private Duration elapsed() {
            return Duration.ofNanos(System.nanoTime() - startNanos);
        }

        /** Gives the item back without counting the attempt. The future never fails. */
        CompletableFuture<Void> release() {
            returned = true;
            CompletableFuture<Void> released = claim.release().thenRun(this::end);
            // The next call would otherwise get a later item while the deletion of the claim is still in flight.
            chooser.waitUntil(released);
            return released;
        }

        private CompletableFuture<Void> settle(Supplier<CompletableFuture<?>> settlement) {
            // Count the attempt, or an item that cannot be acknowledged would be redelivered forever.
            return settle(settlement, claim::abandon);
        }

        /** Runs a settlement, and removes the claim with {@code giveUp} if that fails. */
        private CompletableFuture<Void> settle(
                Supplier<CompletableFuture<?>> settlement, Supplier<CompletableFuture<Void>> giveUp) {
            CompletableFuture<Void> result = new CompletableFuture<>();
            settled = result.exceptionally(error -> null);
            Futures.futureOf(() -> settlement.get().thenRun(this::end)).whenComplete((done, error) -> {
                if (error == null) {
                    result.complete(null);
                } else {
                    // The caller can no longer release the item. Remove the claim, which would otherwise last as long
                    // as the session.
                    giveUp.get().thenRun(this::end);
                    result.completeExceptionally(claim.settlementError(CallbackFuture.unwrapped(error)));
                }
            });
            return result;
        }

        /** Ends the delivery. If the item is still in the queue, it can be chosen again. */
        private void end() {
            ended.complete(null);
        }
    }

    /** Fails the waiting and all later calls. Claimed items can still be settled. May be called on any thread. */
    void close() {
        closed = true;
        context.execute(() -> {
            openClaims.close();
            calls.close();
            chooser.close();
            feeds.forEach(ItemFeed::adjust);
        });
    }

    /** May be called on any thread. */
    boolean isClosed() {
        return closed;
    }
}
