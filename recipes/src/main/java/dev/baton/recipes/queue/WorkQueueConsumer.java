package dev.baton.recipes.queue;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Durations;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.RetryBackoff;
import dev.baton.recipes.internal.queue.delivery.DeliveryDriver;
import dev.baton.recipes.internal.starter.HandlerNotStartedException;
import dev.baton.recipes.internal.starter.TracedHandler;
import dev.baton.recipes.internal.starter.TransactionalHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Processes the items of a {@link WorkQueue} until it is closed. See {@link WorkQueue#consume}. Thread-safe.
 *
 * <p>For a graceful shutdown, close the consumer before the client. Closing the client interrupts running handlers
 * immediately, and waits for them only up to its close timeout. After that, their items stay claimed until the session
 * expires.
 */
public final class WorkQueueConsumer implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(WorkQueueConsumer.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
    private static final Runnable NOTHING = () -> {};

    final WorkQueue<?> queue;

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final WorkQueueOptions<?> options;
    private final FailureLog takeFailures;
    private final List<Thread> threads = new ArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final DeliveryDriver<?> delivery;
    private final DeliveryDriver<?>.Feed feed;
    private final AtomicInteger running;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final Set<WorkItem<?>> activeItems = ConcurrentHashMap.newKeySet();

    /** Whether a shutdown has interrupted the handlers, or is about to. */
    private volatile boolean aborted;

    <T> WorkQueueConsumer(
            WorkQueue<T> queue,
            RecipeContext context,
            String path,
            WorkQueueOptions<?> options,
            DeliveryDriver<WorkItem<T>> delivery,
            int concurrency,
            ItemHandler<T> handler) {
        this.queue = queue;
        this.delivery = delivery;
        this.context = context;
        this.client = context.client();
        this.path = path;
        this.options = options;
        this.takeFailures = new FailureLog(LOG, path);

        this.running = new AtomicInteger(concurrency);
        DeliveryDriver<WorkItem<T>>.Feed items = delivery.new Feed(concurrency);
        this.feed = items;
        for (int i = 1; i <= concurrency; i++) {
            String name = "baton-consumer-" + path + "-" + i;
            Runnable task = () -> run(items.new Handler(), handler);
            threads.add(
                    options.virtualThreads() ? context.newVirtualThread(name, task) : context.newThread(name, task));
        }
    }

    WorkQueueConsumer start() {
        ListenerRegistration closeStep = context.beforeClose(this::stopWithClient, () -> !activeItems.isEmpty());
        stopped.thenRun(closeStep::close);
        threads.forEach(Thread::start);
        return this;
    }

    /**
     * Stops the handlers when the client closes. This happens while the session still holds their items, so that no
     * other consumer processes an item at the same time.
     */
    private CompletableFuture<Void> stopWithClient() {
        stopTaking();
        abortHandlers();
        return stopped;
    }

    private void abortHandlers() {
        aborted = true;
        activeItems.forEach(WorkItem::stop);
        // Interrupt the handlers from a worker thread. Thread.interrupt() can block while it closes a channel, and the
        // caller may be the event loop.
        context.newWorker().execute(() -> threads.forEach(Thread::interrupt));
    }

    private void stopTaking() {
        closed.countDown();
        feed.close();
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private <T> void run(DeliveryDriver<WorkItem<T>>.Feed.Handler slot, ItemHandler<T> handler) {
        // An acknowledgment travels with the request for the next item, so that one decision sees both.
        Runnable acknowledgment = NOTHING;
        try {
            while (!isClosed()) {
                WorkItem<T> item = next(slot, acknowledgment);
                acknowledgment = NOTHING;
                // Clear any stale interrupt before checking isClosed(). A later interrupt comes from close(), and
                // must reach the handler.
                boolean unused = Thread.interrupted();
                if (item != null && isClosed()) {
                    item.release();
                } else if (item != null && process(item, handler)) {
                    acknowledgment = acknowledgmentOf(item);
                }
            }
        } finally {
            context.execute(acknowledgment);
            if (running.decrementAndGet() == 0) {
                context.execute(() -> Futures.forward(feed.drained(), stopped));
            }
        }
    }

    /** Waits for an item that may start. Only closing the feed ends the wait, and not an interrupt. */
    private <T> @Nullable WorkItem<T> next(DeliveryDriver<WorkItem<T>>.Feed.Handler slot, Runnable acknowledgment) {
        try {
            return slot.next(acknowledgment).join().orElse(null);
        } catch (CompletionException e) {
            takeFailed(CallbackFuture.unwrapped(e));
            return null;
        }
    }

    private static Runnable acknowledgmentOf(WorkItem<?> item) {
        Supplier<CompletableFuture<Void>> rest = item.beginAck();
        return () -> {
            var unused = rest.get().exceptionally(error -> {
                LOG.warn(
                        "an item was processed but not acknowledged, so it may be redelivered item={}",
                        item,
                        CallbackFuture.unwrapped(error));
                return null;
            });
        };
    }

    /** Runs the handler. Returns true if its item is to be acknowledged, and otherwise begins to fail or release it. */
    private <T> boolean process(WorkItem<T> item, ItemHandler<T> handler) {
        activeItems.add(item);
        if (aborted) {
            item.stop(); // abortHandlers() may have run before it could see this item
        }
        if (handler instanceof TransactionalHandler transactional) {
            item.beginDeferral(transactional);
        }
        AtomicReference<@Nullable Boolean> finishedInTrace = new AtomicReference<>();
        Throwable failure = null;
        try {
            if (handler instanceof TracedHandler traced) {
                traced.handleInTrace(item, e -> finishedInTrace.set(finish(item, e)));
            } else {
                handler.handle(item);
            }
        } catch (Throwable e) {
            failure = e;
        }
        Boolean succeeded = finishedInTrace.get();
        return succeeded != null ? succeeded : finish(item, failure);
    }

    /** Logs how the handler has ended. The result is that of {@link #process}. */
    private boolean finish(WorkItem<?> item, @Nullable Throwable failure) {
        // Neither the exception nor the interrupt flag tells whether a shutdown has cut the work short, because the
        // handler may have swallowed both. A closing client also makes isHeld() false before the interrupt arrives.
        boolean cutShort = aborted || context.isClosing();
        boolean unused = Thread.interrupted(); // the flag must not disturb a log appender, or the next item
        activeItems.remove(item);
        BooleanSupplier ackCommitted = item.endDeferral();
        if (item.isAcknowledged() || (ackCommitted != null && ackCommitted.getAsBoolean())) {
            if (failure != null) {
                LOG.errorOrWarn(
                        !cutShort, "a queue handler failed after it had acknowledged its item item={}", item, failure);
            }
            return true;
        }
        if (ackCommitted != null && failure == null) {
            failure = new IllegalStateException("the item was acknowledged in a transaction that did not commit");
        }
        // A handler that returns after isHeld() was false has probably given up. If the session has survived, an
        // acknowledgment would succeed, and the rest of the work would never be done.
        boolean gaveUp = failure == null && item.hasReportedLapse();
        if ((cutShort || gaveUp) && !item.hasEnded()) {
            LOG.info(
                    "a handler {}; its item will be redelivered, and the attempt does not count item={}",
                    cutShort ? "was interrupted by the shutdown" : "returned after its lease had run out",
                    item,
                    failure);
            item.release();
            return false;
        }
        if (failure instanceof HandlerNotStartedException reason) {
            putBack(item, reason);
        } else if (failure != null) {
            fail(item, failure);
        }
        return failure == null;
    }

    private void putBack(WorkItem<?> item, HandlerNotStartedException reason) {
        LOG.debug("a handler could not start; the attempt does not count item={} reason={}", item, reason.getMessage());
        var unused = CallbackFuture.awaited(item.putBackAsync(String.valueOf(reason.getMessage())))
                .exceptionally(error -> {
                    takeFailures.failed("cannot delay an item whose handler could not start", error);
                    return null;
                });
    }

    /**
     * Handles a failed take, for example when the server denies access to the queue. Transient failures do not get
     * here, because a take without a timeout retries them as long as the queue and the client are open.
     */
    private void takeFailed(Throwable error) {
        if (isClosed()) {
            return;
        }
        if (delivery.isClosed() || client.state().isFinal()) {
            LOG.info("stopping the consumer because the queue or the client was closed path={}", path);
            stopTaking();
            return;
        }
        // Back off only briefly, because the cause can be a single unreadable item that must not hold up the others.
        takeFailures.failed("cannot take an item; retrying every second", error);
        try {
            boolean unused = closed.await(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            // Only close() stops a consumer. Any other interrupt was meant for a handler that has already returned.
            LOG.debug("a consumer thread was interrupted path={} closed={}", path, isClosed());
        }
    }

    /** Fails an item whose handler has run its course. */
    private void fail(WorkItem<?> item, Throwable failure) {
        boolean last = !item.hasEnded() && item.attempt() >= options.maxAttempts();
        String attempt = RetryBackoff.describeAttempt(item.attempt(), options.maxAttempts());
        LOG.errorOrWarn(
                last, "a queue handler failed on {}; {} item={}", attempt, consequenceOfFailure(item), item, failure);
        if (item.hasEnded()) {
            // The handler has already acknowledged, failed, postponed or released the item.
            return;
        }
        var unused = CallbackFuture.awaited(item.failAsync(failure, /* reported= */ last))
                .exceptionally(error -> {
                    LOG.warn("cannot record a failed attempt, so it counts as a consumer crash item={}", item, error);
                    return null;
                });
    }

    private String consequenceOfFailure(WorkItem<?> item) {
        if (item.hasEnded()) {
            return "it had already settled the item";
        }
        return item.attempt() < options.maxAttempts()
                ? "the item will be retried in " + Durations.format(options.backoff(item.attempt()))
                : "the item will not be retried and becomes a dead letter";
    }

    /** Returns the path of the queue. */
    public String path() {
        return path;
    }

    /** Returns the maximum number of items that the consumer processes concurrently. */
    public int concurrency() {
        return threads.size();
    }

    /** Returns the items whose handlers are running now. */
    public List<WorkItem<?>> activeItems() {
        return List.copyOf(activeItems);
    }

    /** Calls {@link #close(Duration)} with a timeout of 30 seconds. */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Shuts the consumer down gracefully: it stops taking items and waits for running handlers. When the timeout
     * expires, it ends the leases of the remaining handlers, interrupts them and returns. Whether they then return or
     * throw, their items are released and the attempt does not count. If a handler is still running when the session is
     * closed or expires, its attempt counts as a crash.
     *
     * <p>If this method is called from a handler or on the client's callback thread, or if the calling thread is
     * interrupted while it waits, it returns immediately and the shutdown continues in the background. If the interrupt
     * flag is already set, the method still waits and leaves the flag set.
     */
    public void close(Duration timeout) {
        Arguments.notNegative("timeout", timeout);
        stopTaking();
        if (threads.contains(Thread.currentThread()) || context.blocking().isClientThread()) {
            context.schedule(timeout, () -> interruptHandlers(timeout));
            return;
        }
        boolean interrupted = Thread.interrupted();
        try {
            if (!Futures.completesWithin(stopped.copy(), timeout)) {
                interruptHandlers(timeout);
            }
        } catch (InterruptedException e) {
            // The caller is no longer waiting, but the handlers still get the full timeout.
            context.schedule(timeout, () -> interruptHandlers(timeout));
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Asynchronous version of {@link #close(Duration)}. The future completes when all handlers have returned and their
     * items are acknowledged or released, which is after the timeout if a handler has to be interrupted.
     */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync(Duration timeout) {
        Arguments.notNegative("timeout", timeout);
        stopTaking();
        context.onTimeout(stopped, timeout, () -> interruptHandlers(timeout));
        return context.observe(stopped);
    }

    private void interruptHandlers(Duration timeout) {
        if (running.get() > 0) {
            LOG.warn(
                    "interrupting the handlers that are still running after {} path={}",
                    Durations.format(timeout),
                    path);
            abortHandlers();
        }
    }

    @Override
    public String toString() {
        return "WorkQueueConsumer[" + path + (isClosed() ? ", closed" : "") + "]";
    }
}
