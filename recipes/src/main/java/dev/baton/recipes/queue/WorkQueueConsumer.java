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
import dev.baton.recipes.internal.starter.HandlerNotStartedException;
import dev.baton.recipes.internal.starter.TracedHandler;
import dev.baton.recipes.internal.starter.TransactionalHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Processes the items of a {@link WorkQueue} until it is closed. See {@link WorkQueue#consume}. Thread-safe.
 *
 * <p>For a graceful shutdown, close the consumer before the client. Closing the client interrupts running handlers
 * immediately, and waits for them only up to its close timeout. After that, their items stay claimed until the session
 * expires.
 */
@SuppressWarnings("UndefinedEquals") // its collection of futures compares them by identity
public final class WorkQueueConsumer implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(WorkQueueConsumer.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
    private static final long LEASE_CHECK_MILLIS = 20;
    private static final Duration FOREVER = Duration.ofDays(10_000);

    final WorkQueue<?> queue;

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final WorkQueueOptions<?> options;
    private final FailureLog takeFailures;
    private final List<Thread> threads = new ArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CountDownLatch running;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final Set<CompletableFuture<?>> takes = ConcurrentHashMap.newKeySet();
    private final Set<WorkItem<?>> activeItems = ConcurrentHashMap.newKeySet();

    /** Whether a shutdown has interrupted the handlers, or is about to. */
    private volatile boolean aborted;

    /**
     * How a thread's item leaves this consumer.
     *
     * @param settled completes when the item is settled or released, and never fails
     * @param overlaps whether the next item may be claimed before that. Only an acknowledgment allows it, because after
     *     a failure or a release, the same item may be the next one
     */
    private record Outcome(CompletableFuture<Void> settled, boolean overlaps) {
        static Outcome none() {
            return new Outcome(CompletableFuture.completedFuture(null), /* overlaps= */ false);
        }
    }

    <T> WorkQueueConsumer(
            RecipeContext context,
            String path,
            WorkQueueOptions<?> options,
            ItemDispatcher<T> source,
            int concurrency,
            ItemHandler<T> handler) {
        this.queue = source.queue;
        this.context = context;
        this.client = context.client();
        this.path = path;
        this.options = options;
        this.takeFailures = new FailureLog(LOG, path);

        this.running = new CountDownLatch(concurrency);
        for (int i = 1; i <= concurrency; i++) {
            threads.add(context.newThread("baton-consumer-" + path + "-" + i, () -> run(source, handler)));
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
        takes.forEach(take -> take.cancel(false));
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private <T> void run(ItemDispatcher<T> source, ItemHandler<T> handler) {
        Outcome previous = Outcome.none();
        try {
            while (!isClosed()) {
                try {
                    WorkItem<T> item = takeAfter(previous, source);
                    if (item != null) {
                        previous =
                                awaitStart(item, previous) ? process(item, handler) : releaseUnstarted(item, previous);
                    }
                } catch (InterruptedException e) {
                    // Only close() stops a consumer, so keep running. Any other interrupt was meant for a handler that
                    // has already returned.
                    LOG.debug("a consumer thread was interrupted path={} closed={}", path, isClosed());
                }
            }
            previous.settled().join();
        } finally {
            running.countDown();
            if (running.getCount() == 0) {
                stopped.complete(null);
            }
        }
    }

    /**
     * Takes an item once the previous one is settled, or in the same round trip as its acknowledgment. Returns null if
     * that fails or the consumer is closed.
     */
    private <T> @Nullable WorkItem<T> takeAfter(Outcome previous, ItemDispatcher<T> source)
            throws InterruptedException {
        CompletableFuture<Void> ready =
                previous.overlaps() ? CompletableFuture.completedFuture(null) : previous.settled();
        // The event loop goes from one step to the next, so that this thread is woken only once for each item.
        // Cancelling the take cancels only the empty stage between them, and not the settlement.
        CompletableFuture<Optional<WorkItem<T>>> take = context.callNow(
                () -> Futures.composed(
                        ready.thenRunAsync(() -> {}, context::runOnLoop),
                        done -> source.take(FOREVER, /* forHandler= */ true)),
                late -> late.ifPresent(WorkItem::release));
        takes.add(take);
        try {
            if (isClosed()) {
                take.cancel(false); // close() may have run before it could see and cancel this call
            }
            return Futures.await(take).orElseThrow();
        } catch (RuntimeException e) {
            takeFailed(source, e);
            return null;
        } finally {
            takes.remove(take);
        }
    }

    /** Runs the handler, and begins to settle or release its item. */
    private <T> Outcome process(WorkItem<T> item, ItemHandler<T> handler) {
        activeItems.add(item);
        if (aborted) {
            item.stop(); // abortHandlers() may have run before it could see this item
        }
        if (handler instanceof TransactionalHandler transactional) {
            item.beginDeferral(transactional);
        }
        AtomicReference<Outcome> finishedInTrace = new AtomicReference<>();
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
        Outcome finished = finishedInTrace.get();
        return finished != null ? finished : finish(item, failure);
    }

    /** Logs how the handler has ended, and settles or releases its item. */
    private Outcome finish(WorkItem<?> item, @Nullable Throwable failure) {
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
            return settle(item, null);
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
            return new Outcome(release(item), /* overlaps= */ false);
        }
        return failure instanceof HandlerNotStartedException reason ? putBack(item, reason) : settle(item, failure);
    }

    private Outcome putBack(WorkItem<?> item, HandlerNotStartedException reason) {
        LOG.debug("a handler could not start; the attempt does not count item={} reason={}", item, reason.getMessage());
        CompletableFuture<Void> settled = CallbackFuture.awaited(item.putBackAsync(String.valueOf(reason.getMessage())))
                .exceptionally(error -> {
                    takeFailures.failed("cannot delay an item whose handler could not start", error);
                    return null;
                });
        return new Outcome(settled, /* overlaps= */ false);
    }

    /**
     * Waits until the previous item is settled, and this one's lease is long enough to start a handler. Returns false if
     * the session is lost or the consumer is closed first.
     */
    private boolean awaitStart(WorkItem<?> item, Outcome previous) {
        long warnAtNanos = System.nanoTime() + client.sessionTimeout().toNanos();
        while (true) {
            // Clear any stale interrupt before checking isClosed(). A later interrupt comes from close(), and must
            // reach the handler.
            Thread.interrupted();
            if (isClosed()
                    || client.sessionId() != item.session()
                    || client.state().isFinal()) {
                return false;
            }
            // Replies arrive in order, so the previous acknowledgment is still open only if it had to be retried.
            boolean hasLease = item.hasLeaseForHandler();
            if (hasLease && previous.settled().isDone()) {
                return true;
            }
            if (!hasLease && System.nanoTime() - warnAtNanos > 0) {
                takeFailures.warn("cannot start a handler, because writes are too slow to renew the session lease;"
                        + " reduce the load or raise the session timeout");
            }
            try {
                boolean unused = closed.await(LEASE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                // the next round checks whether the interrupt came from close()
            }
        }
    }

    /**
     * Handles a failed take, for example when the server denies access to the queue. Transient failures do not get
     * here, because a take without a timeout retries them as long as the queue and the client are open.
     */
    private void takeFailed(ItemDispatcher<?> source, RuntimeException error) throws InterruptedException {
        if (isClosed()) {
            return;
        }
        if (source.isClosed() || client.state().isFinal()) {
            LOG.info("stopping the consumer because the queue or the client was closed path={}", path);
            closed.countDown();
            return;
        }
        // Back off only briefly, because the cause can be a single unreadable item that must not hold up the others.
        takeFailures.failed("cannot take an item; retrying every second", error);
        boolean unused = closed.await(1, TimeUnit.SECONDS);
    }

    /** Acknowledges or fails an item whose handler has run its course. */
    private Outcome settle(WorkItem<?> item, @Nullable Throwable failure) {
        boolean last = !item.hasEnded() && item.attempt() >= options.maxAttempts();
        if (failure != null) {
            String attempt = RetryBackoff.describeAttempt(item.attempt(), options.maxAttempts());
            LOG.errorOrWarn(
                    last,
                    "a queue handler failed on {}; {} item={}",
                    attempt,
                    consequenceOfFailure(item),
                    item,
                    failure);
        }
        if (item.hasEnded()) {
            // The handler has already acknowledged, failed, postponed or released the item.
            return Outcome.none();
        }
        CompletableFuture<Void> settled = CallbackFuture.awaited(
                        failure == null ? item.ackAsync(!isClosed()) : item.failAsync(failure, /* reported= */ last))
                .exceptionally(error -> {
                    LOG.warn(
                            failure == null
                                    ? "an item was processed but not acknowledged, so it may be redelivered item={}"
                                    : "cannot record a failed attempt, so it counts as a consumer crash item={}",
                            item,
                            error);
                    return null;
                });
        return new Outcome(settled, /* overlaps= */ failure == null);
    }

    private String consequenceOfFailure(WorkItem<?> item) {
        if (item.hasEnded()) {
            return "it had already settled the item";
        }
        return item.attempt() < options.maxAttempts()
                ? "the item will be retried in " + Durations.format(options.backoff(item.attempt()))
                : "the item will not be retried and becomes a dead letter";
    }

    /**
     * Releases an item. The future waits for the release if the client is connected. If the session were closed first,
     * the attempt would count as a crash.
     */
    private CompletableFuture<Void> release(WorkItem<?> item) {
        CompletableFuture<Void> released = new CompletableFuture<>();
        Futures.forward(CallbackFuture.awaited(item.releaseAsync()), released);
        context.onTimeout(released, OpenClaims.releaseTimeout(client), () -> released.complete(null));
        return released;
    }

    private Outcome releaseUnstarted(WorkItem<?> item, Outcome previous) {
        return new Outcome(CompletableFuture.allOf(previous.settled(), release(item)), /* overlaps= */ false);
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
            if (!running.await(RecipeContext.nanos(timeout), TimeUnit.NANOSECONDS)) {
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
        if (running.getCount() > 0) {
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
