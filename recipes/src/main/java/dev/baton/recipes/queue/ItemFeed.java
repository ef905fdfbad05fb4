package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the handlers of one {@link WorkQueueConsumer} with items, and decides when each may start. It requests an item
 * for each idle handler. During a backlog, it also claims as many ahead as its {@link ClaimWindow} allows. Confined to the
 * event loop.
 *
 * <p>A crash costs an attempt for each item that waits here, or whose acknowledgment is on its way. So only an item
 * that {@linkplain ItemDispatcher.Delivery#canSpareAttempt can spare one} does either.
 */
final class ItemFeed<T> {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final Duration CHECK_PERIOD = Duration.ofMillis(20);

    /** How long an item that was claimed ahead waits for a handler. */
    private static final long WAIT_NANOS_MAX = Duration.ofMillis(500).toNanos();

    private final RecipeContext context;
    private final BatonClient client;
    private final ItemDispatcher<T> source;
    private final ClaimWindow window;
    private final FailureLog warnings;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private final Deque<Handler> idle = new ArrayDeque<>();

    /** The requests that have no item yet. */
    private final Set<Request> open = new LinkedHashSet<>();

    /** The requests whose items have arrived and not started, in that order. */
    private final Deque<Request> waiting = new ArrayDeque<>();

    /** Each claim, from its request until the ensemble has confirmed its end. */
    private final Set<ItemDispatcher<T>.Delivery> deliveries = new LinkedHashSet<>();

    /** Completes when all acknowledgments that have been sent so far have ended. */
    private CompletableFuture<Void> acknowledgments = DONE;

    /** The number of open claims on items that have been claimed before. */
    private int repeatedClaims;

    private boolean checking;

    ItemFeed(RecipeContext context, String path, ItemDispatcher<T> source, int handlers) {
        this.context = context;
        this.client = context.client();
        this.source = source;
        this.window = new ClaimWindow(handlers, System.nanoTime());
        this.warnings = new FailureLog(SafeLogger.of(WorkQueueConsumer.class), path);
    }

    /** A call for one item. It ends without one if its claim is lost. */
    final class Request extends WaitingCalls.Call<WorkItem<T>> {
        private final boolean ahead;
        private ItemDispatcher<T>.@Nullable Delivery delivery;
        private @Nullable WorkItem<T> item;
        private CompletableFuture<Void> earlierAcknowledgments = DONE;
        private long sinceNanos;

        private Request(boolean ahead) {
            this.ahead = ahead;
            open.add(this);
            var unused = result.whenComplete((found, error) -> ended(found, error));
        }

        /** Reports that the claim for this request begins. */
        void claiming(ItemDispatcher<T>.Delivery begun) {
            delivery = begun;
            earlierAcknowledgments = acknowledgments;
            sinceNanos = System.nanoTime();
            deliveries.add(begun);
            var unused = begun.ended.thenRun(() -> deliveries.remove(begun));
            repeatedClaims += begun.isRepeated() ? 1 : 0;
        }

        /** Reports that the claim has left its item in the queue, where later ones must not overtake it. */
        void missed() {
            window.failed();
            giveBack();
        }

        private void ended(@Nullable Optional<WorkItem<T>> found, @Nullable Throwable error) {
            open.remove(this);
            repeatedClaims -= delivery != null && delivery.isRepeated() ? 1 : 0;
            if (found != null && found.isPresent()) {
                item = found.get();
                long now = System.nanoTime();
                window.claimed(now - sinceNanos);
                sinceNanos = now;
                waiting.addLast(this);
            } else if (error != null && !result.isCancelled() && idle.size() > unstarted()) {
                idle.removeLast().next.completeExceptionally(error);
            }
            context.execute(source::choose);
        }

        /** Returns whether the acknowledgment of this request's item should get a place in line for another one. */
        boolean expectsSuccessor(boolean hasBacklog) {
            return !closed.isDone() && (hasBacklog || unstarted() <= idle.size());
        }

        /** Reports the acknowledgment of this request's item, with a future that never fails. */
        void acknowledging(CompletableFuture<Void> settled) {
            acknowledgments = CompletableFuture.allOf(acknowledgments, settled);
        }

        private ItemDispatcher<T>.Delivery delivery() {
            return Objects.requireNonNull(delivery);
        }

        private WorkItem<T> item() {
            return Objects.requireNonNull(item);
        }
    }

    /** One thread of the consumer. It may be created on any thread. */
    final class Handler {
        private CompletableFuture<Optional<WorkItem<T>>> next = new CompletableFuture<>();
        private ItemDispatcher<T>.@Nullable Delivery current;
        private long startedNanos;

        /** The acknowledgment that must have ended before the next item starts. */
        private CompletableFuture<Void> awaited = DONE;

        /**
         * Asks for an item, after the previous one has been settled or released. May be called on any thread.
         *
         * @return an item that may start, or none once the feed is closed, or the error of a claim. Do not cancel it
         */
        CompletableFuture<Optional<WorkItem<T>>> next() {
            CompletableFuture<Optional<WorkItem<T>>> result = new CompletableFuture<>();
            context.execute(() -> finished(result));
            return result;
        }

        private void finished(CompletableFuture<Optional<WorkItem<T>>> result) {
            ItemDispatcher<T>.Delivery previous = current;
            next = result;
            current = null;
            if (previous == null) {
                becomeIdle();
            } else if (previous.isAcknowledged()) {
                long now = System.nanoTime();
                window.succeeded(now - startedNanos, now);
                awaited = previous.canSpareAttempt() ? DONE : previous.settled();
                becomeIdle();
            } else {
                window.failed();
                if (previous.isReturned()) {
                    giveBack();
                }
                // The same item may be the next one.
                var unused = CompletableFuture.anyOf(previous.ended, closed).thenRun(this::becomeIdle);
            }
        }

        private void becomeIdle() {
            idle.addLast(this);
            context.execute(source::choose);
        }

        private void start(Request request) {
            current = request.delivery;
            startedNanos = System.nanoTime();
            next.complete(Optional.of(request.item()));
        }
    }

    private int unstarted() {
        return open.size() + waiting.size();
    }

    /** Starts the items that may start, returns those that never will, and requests one for each handler that is left. */
    void adjust() {
        while (!waiting.isEmpty()) {
            Request first = waiting.getFirst();
            if (closed.isDone() || !first.delivery().isStillWanted()) {
                waiting.removeFirst().item().release();
                giveBack();
            } else if (mayStart(first)) {
                idle.removeFirst().start(waiting.removeFirst());
            } else {
                checkSoon();
                break;
            }
        }
        while (closed.isDone() && !idle.isEmpty()) {
            idle.removeFirst().next.complete(Optional.empty());
        }
        while (idle.size() > unstarted()) {
            source.add(new Request(/* ahead= */ false));
        }
    }

    private boolean mayStart(Request first) {
        // Replies arrive in order, so an acknowledgment from before the claim is open only if it had to be retried.
        // Waiting for it limits what a crash can repeat.
        return !idle.isEmpty()
                && idle.getFirst().awaited.isDone()
                && first.earlierAcknowledgments.isDone()
                && first.item().hasLeaseForHandler();
    }

    /** Watches the waiting items, since no event reports a renewed lease or a stalled handler. */
    private void checkSoon() {
        if (!checking) {
            checking = true;
            context.schedule(CHECK_PERIOD, this::check);
        }
    }

    private void check() {
        checking = false;
        Request first = waiting.peekFirst();
        long waitedNanos = first == null ? 0 : System.nanoTime() - first.sinceNanos;
        if (waitedNanos > WAIT_NANOS_MAX) {
            giveBack();
        }
        if (first != null
                && waitedNanos > client.sessionTimeout().toNanos()
                && !first.item().hasLeaseForHandler()) {
            warnings.warn("cannot start a handler, because writes are too slow to renew the session lease;"
                    + " reduce the load or raise the session timeout");
        }
        source.choose();
    }

    /** Returns how many more items may be claimed ahead now. */
    int room() {
        // A repeated claim may bring an item that must not wait, so no other may take its handler.
        return closed.isDone() || repeatedClaims > 0 ? 0 : idle.size() + window.size(System.nanoTime()) - unstarted();
    }

    Request requestAhead() {
        return new Request(/* ahead= */ true);
    }

    /** Returns the items that were claimed ahead. No other is chosen before they are back in their places. */
    private void giveBack() {
        for (Request request : List.copyOf(waiting)) {
            if (request.ahead) {
                request.item().release();
                withdraw(request);
            }
        }
        waiting.removeIf(request -> request.ahead);
        List.copyOf(open).stream().filter(request -> request.ahead).forEach(this::withdraw);
    }

    private void withdraw(Request ahead) {
        ahead.result.cancel(false);
        source.waitUntil(ahead.delivery().ended);
        window.suspend(System.nanoTime());
    }

    /** Starts no more items, and returns the waiting ones. */
    void close() {
        closed.complete(null);
        List.copyOf(open).forEach(request -> request.result.cancel(false));
        adjust();
    }

    /**
     * Returns a future that completes when all items are settled, and all other claims are released. Call it when
     * the last handler has returned. If the session were closed first, each claim would count as a
     * crash.
     */
    CompletableFuture<Void> drained() {
        close();
        source.remove(this);
        return allOf(ItemDispatcher.Delivery::settled).thenCompose(done -> {
            CompletableFuture<Void> released = allOf(delivery -> delivery.ended);
            context.onTimeout(released, OpenClaims.releaseTimeout(client), () -> released.complete(null));
            return released;
        });
    }

    private CompletableFuture<Void> allOf(Function<ItemDispatcher<T>.Delivery, CompletableFuture<Void>> step) {
        return CompletableFuture.allOf(deliveries.stream().map(step).toArray(CompletableFuture<?>[]::new));
    }
}
