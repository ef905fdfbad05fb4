package dev.baton.recipes.internal.queue.delivery;

import dev.baton.client.BatonClient;
import dev.baton.client.Transaction;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.contention.SessionLease;
import dev.baton.recipes.internal.node.SessionBudget;
import dev.baton.recipes.internal.queue.delivery.Command.AwaitSlot;
import dev.baton.recipes.internal.queue.delivery.Command.CheckClock;
import dev.baton.recipes.internal.queue.delivery.Command.Expire;
import dev.baton.recipes.internal.queue.delivery.Command.Refuse;
import dev.baton.recipes.internal.queue.delivery.Command.Request;
import dev.baton.recipes.internal.queue.delivery.Command.Start;
import dev.baton.recipes.internal.queue.delivery.Command.Wake;
import dev.baton.recipes.internal.queue.delivery.Command.Warn;
import dev.baton.recipes.internal.queue.delivery.WaitingCalls.Call;
import dev.baton.recipes.internal.queue.layout.Attempts;
import dev.baton.recipes.internal.queue.layout.Failure;
import dev.baton.recipes.internal.queue.layout.QueueClock;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link DeliveryMachine} of one queue object. It passes on the calls of handlers and of the application, asks
 * for one decision in each turn of the event loop, and has {@link ItemRequests} send what the machine has decided.
 * Confined to the event loop, unless a method says otherwise.
 *
 * @param <I> what handlers and calls receive for a claimed item
 */
public final class DeliveryDriver<I> {
    /** Makes a claimed item a dead letter, and ends its claim. */
    public interface DeadLetters {
        /** @param reported whether the last failure has been logged as an error, so that another would alert twice */
        CompletableFuture<Void> add(ItemClaim claim, Attempts last, boolean reported);
    }

    private record Await(BooleanSupplier condition, CompletableFuture<Void> met) {}

    private final RecipeContext context;
    private final BatonClient client;
    private final QueueLayout layout;
    private final QueueClock clock;
    private final Function<ItemClaim, I> wrap;
    private final DeliveryMachine machine;
    private final QueueObserver observer;
    private final ItemRequests requests;
    private final WaitingCalls<I, Call<I>> calls;
    private final Map<Recipient.Handler, CompletableFuture<Optional<I>>> askingHandlers = new LinkedHashMap<>();
    private final Map<String, FailureLog> warnings = new HashMap<>();
    private final List<Await> awaits = new ArrayList<>();
    private final Runnable changed = this::input;

    private boolean decisionDue;
    private boolean started;
    private volatile boolean closed;

    /** Creates a driver, which sends no request before the first call. May be called on any thread. */
    public DeliveryDriver(
            RecipeContext context,
            QueueLayout layout,
            DeliverySettings settings,
            QueueClock clock,
            DeadLetters deadLetters,
            Function<ItemClaim, I> wrap) {
        this.context = context;
        this.client = context.client();
        this.layout = layout;
        // A clock checks itself at most once a minute. The checks here can detect only a slow clock, so they must not
        // displace the more thorough ones of puts and claims.
        this.clock = clock.copy();
        this.wrap = wrap;
        this.machine = new DeliveryMachine(
                layout.path,
                Long.toHexString(UUID.randomUUID().getLeastSignificantBits()),
                settings,
                context.maxFrameBytes() / ItemRequests.bytesPerItem(layout),
                context.maxFrameBytes(),
                () -> CrashRetrySlot.of(context),
                new SessionShare(() -> SessionBudget.of(context), layout.parentBytes(), settings.nameLength()),
                System.nanoTime());
        this.calls = new WaitingCalls<>(context, layout.path, changed);
        this.observer =
                new QueueObserver(context, layout, settings.order(), clock, machine.queue, changed, this::refuseAll);
        this.requests = new ItemRequests(
                client, layout, clock, observer.watch, settings.maxAttempts(), deadLetters, this::input);
    }

    /** Returns the machine for an input, which a decision will follow. */
    private DeliveryMachine input() {
        if (!decisionDue) {
            decisionDue = true;
            context.afterTurn(this::flush);
        }
        machine.setTime(System.nanoTime(), clock.nowMillis());
        return machine;
    }

    /** Makes a pending decision now, so that the caller's next request follows the settlements that it has asked for. */
    public void flush() {
        if (!decisionDue) {
            return;
        }
        decisionDue = false;
        machine.setTime(System.nanoTime(), clock.nowMillis());
        machine.decide(conditions()).forEach(this::execute);
        if (closed && machine.isInNeed(calls.size())) {
            refuseAll(WaitingCalls.closedError(layout.path));
        }
        for (Await await : List.copyOf(awaits)) {
            if (await.met.isDone() || await.condition.getAsBoolean()) {
                awaits.remove(await);
                await.met.complete(null);
            }
        }
    }

    private Conditions conditions() {
        QueueWatch watch = observer.watch;
        boolean paused = observer.isPaused();
        return new Conditions(
                calls.size(),
                calls.expiring(),
                machine.isInNeed(calls.size())
                        ? watch.refresh(paused || !machine.queue.index().hasFree())
                        : watch.isCurrent(),
                watch.generation(),
                paused,
                context.isClosing(),
                new SessionLease(context, client.sessionId()).isSufficient(),
                layout.hasParents(),
                client.sessionTimeout());
    }

    private void execute(Command command) {
        switch (command) {
            case Start(Item item, Recipient.Handler handler) -> start(item, handler);
            case Refuse(Recipient.Handler handler, Throwable error) ->
                resultFor(handler).completeExceptionally(error);
            case Expire(int spared) -> calls.expire(spared);
            case Wake(long atNanos) -> observer.watch.wakeAt(atNanos);
            case AwaitSlot _ -> CrashRetrySlot.of(context).onRelease(changed);
            case CheckClock(String item) -> clock.compareWith(ZnodePath.child(layout.path, item), 0);
            case Warn(String topic, String message) ->
                warnings.computeIfAbsent(topic, _ -> new FailureLog(QueueLayout.LOG, layout.path))
                        .warn(message);
            case Request request -> requests.send(request);
        }
    }

    private void start(Item item, Recipient.@Nullable Handler handler) {
        if (!resultFor(handler).complete(Optional.of(wrap.apply(requests.claimOf(item))))) {
            input().release(item);
        }
    }

    /** Ends the wait of a handler or of the oldest call. The result is already complete if there is none any more. */
    private CompletableFuture<Optional<I>> resultFor(Recipient.@Nullable Handler handler) {
        var result =
                handler != null ? askingHandlers.remove(handler) : calls.size() > 0 ? calls.dequeue().result : null;
        return result != null ? result : CompletableFuture.completedFuture(Optional.empty());
    }

    private void refuseAll(Throwable error) {
        calls.failAll(error);
        input().refuseHandlers(error);
    }

    // ---- the application ----

    /** Starts a call of {@code take} or {@code poll}, which waits up to the timeout for an item. */
    public CompletableFuture<Optional<I>> take(Duration timeout) {
        startRenewing();
        return calls.addWhenRoom(new Call<>(), timeout);
    }

    /** Removes an item. Its holder calls only one of this and the next four methods. */
    public CompletableFuture<Void> acknowledge(ItemClaim claim) {
        return settle(claim, machine::acknowledge);
    }

    /** Schedules a retry, or dead-letters the item. See {@link DeadLetters#add}. */
    public CompletableFuture<Void> fail(ItemClaim claim, Failure failure, boolean reported) {
        return settle(claim, item -> machine.fail(item, claim.attempts().failed(failure, clock.nowMillis()), reported));
    }

    /** Replaces an item with the one that a transaction creates. */
    public CompletableFuture<Void> postpone(ItemClaim claim, Transaction successor) {
        return settle(claim, item -> machine.postpone(item, successor));
    }

    /** Schedules another try of an item that the handler could not start, without counting the attempt. */
    public CompletableFuture<Void> putBack(ItemClaim claim, String reason) {
        return settle(claim, item -> machine.putBack(item, reason));
    }

    /** Gives an item back without counting the attempt. The future never fails. */
    public CompletableFuture<Void> release(ItemClaim claim) {
        return settle(claim, machine::release).exceptionally(lost -> null);
    }

    private CompletableFuture<Void> settle(ItemClaim claim, Consumer<Item> settlement) {
        if (claim.item.state() != Item.State.RUNNING) {
            return claim.lost(); // with its session, or released by the closing client
        }
        input();
        settlement.accept(claim.item);
        return claim.settled.copy(); // cancelling only stops the wait
    }

    /** Fails the waiting and all later calls. Claimed items can still be settled. May be called on any thread. */
    public void close() {
        closed = true;
        context.execute(() -> {
            calls.close();
            observer.close();
            input().queue.line.close();
            CrashRetrySlot.of(context).stopWaiting(changed);
        });
    }

    /** May be called on any thread. */
    public boolean isClosed() {
        return closed;
    }

    // ---- the session ----

    /** Renews the lease from the first call on, so that it is valid when an item arrives. */
    private void startRenewing() {
        if (!started && !closed) {
            started = true;
            renew(List.of(context.beforeClose(this::releaseTaken), context.addStateListener(change -> forgetLost())));
        }
    }

    private void renew(List<ListenerRegistration> listeners) {
        if ((!closed || machine.hasItems()) && !client.state().isFinal()) {
            context.scheduleNanos(SessionLease.renewalPeriodNanos(client), () -> renew(listeners));
            context.renewLease();
        } else {
            listeners.forEach(ListenerRegistration::close);
        }
    }

    private void forgetLost() {
        for (Item item : machine.taken()) {
            if (requests.claimOf(item).session() != client.sessionId()) {
                input().released(item);
            }
        }
    }

    /** Releases the application's items before the session is closed, so that their attempts do not count as crashes. */
    private CompletableFuture<Void> releaseTaken() {
        input().taken().forEach(machine::release);
        return whenReleased(() -> !machine.hasItems());
    }

    /** Does not wait for a reconnection, which is not worth it: a release only keeps an attempt from being counted. */
    private CompletableFuture<Void> whenReleased(BooleanSupplier condition) {
        CompletableFuture<Void> done = when(condition);
        Duration timeout = client.state() == ConnectionState.CONNECTED ? Duration.ofSeconds(5) : Duration.ZERO;
        context.onTimeout(done, timeout, () -> done.complete(null));
        return done;
    }

    private CompletableFuture<Void> when(BooleanSupplier condition) {
        Await await = new Await(condition, new CompletableFuture<>());
        awaits.add(await);
        input();
        return await.met;
    }

    // ---- consumers ----

    /** Supplies the handlers of one consumer with items. Except for {@link #drained}, it may be used on any thread. */
    public final class Feed {
        private final Recipient consumer;

        public Feed(int handlers) {
            this.consumer = new Recipient(handlers, System.nanoTime());
        }

        /** One thread of the consumer. */
        public final class Handler {
            private final Recipient.Handler handler = new Recipient.Handler(consumer);

            /**
             * Asks for an item. It needs no room, so a consumer keeps working during a burst of other calls.
             *
             * @param first runs on the event loop before the next decision, and may settle the previous item. If it does
             *     not, that must have been done before
             * @return an item that may start, or none once the feed is closed, or the error of a claim. Do not cancel it
             */
            public CompletableFuture<Optional<I>> next(Runnable first) {
                CompletableFuture<Optional<I>> result = new CompletableFuture<>();
                context.execute(() -> {
                    first.run();
                    if (consumer.closed) {
                        result.complete(Optional.empty());
                    } else {
                        startRenewing();
                        askingHandlers.put(handler, result);
                        input().ask(handler);
                    }
                });
                return result;
            }
        }

        /** Starts no more items, and returns the waiting ones. */
        public void close() {
            context.execute(() -> {
                input().close(consumer);
                askingHandlers.keySet().stream()
                        .filter(handler -> handler.recipient == consumer)
                        .toList()
                        .forEach(handler -> resultFor(handler).complete(Optional.empty()));
            });
        }

        /**
         * Returns a future that completes when all items are settled, and all other claims are released. Call it on
         * the event loop, when the last handler has returned. If the session were closed first, each claim would count
         * as a crash.
         */
        public CompletableFuture<Void> drained() {
            close();
            return when(() -> consumer.closed && !consumer.isSettling())
                    .thenCompose(done -> whenReleased(consumer::isEmpty));
        }
    }
}
