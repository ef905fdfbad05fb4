package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Processes the items of a {@link WorkQueue} until it is closed, see {@link WorkQueue#consume}. Thread-safe. Close it
 * before the client.
 */
public final class WorkQueueConsumer implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(WorkQueueConsumer.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration FOREVER = Duration.ofDays(10_000);
    private static final long PAUSE_SECONDS_MAX = 60;
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofSeconds(1), Duration.ofSeconds(PAUSE_SECONDS_MAX));

    /** The number of failed items that wait for their next attempt. Beyond it, threads wait and claim no more items. */
    private static final int FAILED_ITEMS_MAX = 100;

    /** The number of items whose failures are counted. */
    private static final int COUNTED_ITEMS_MAX = 1_000;

    private final WorkQueue<?> queue;
    private final BatonClient client;
    private final String path;
    private final List<Thread> threads = new ArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CountDownLatch running;
    private final Set<CompletableFuture<?>> takes = ConcurrentHashMap.newKeySet();
    private final Set<WorkItem<?>> failedItems = ConcurrentHashMap.newKeySet();
    private final Semaphore failedItemSlots = new Semaphore(FAILED_ITEMS_MAX);

    /** The number of failures by the item's id. */
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();

    private <T> WorkQueueConsumer(
            WorkQueue<T> queue, BatonClient client, String path, int concurrency, ItemHandler<T, ?> handler) {
        this.queue = queue;
        this.client = client;
        this.path = path;

        this.running = new CountDownLatch(concurrency);
        for (int i = 1; i <= concurrency; i++) {
            Thread thread = new Thread(() -> run(queue, handler), "baton-consumer-" + path + "-" + i);
            thread.setDaemon(true);
            threads.add(thread);
        }
    }

    static <T> WorkQueueConsumer start(
            WorkQueue<T> queue, BatonClient client, String path, int concurrency, ItemHandler<T, ?> handler) {
        WorkQueueConsumer consumer = new WorkQueueConsumer(queue, client, path, concurrency, handler);
        consumer.threads.forEach(Thread::start);
        return consumer;
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private <T> void run(WorkQueue<T> source, ItemHandler<T, ?> handler) {
        try {
            while (!isClosed()) {
                processNext(source, handler);
            }
        } catch (InterruptedException e) {
            LOG.debug("a consumer thread ends because close() has interrupted it path={}", path);
        } finally {
            running.countDown();
        }
    }

    private <T> void processNext(WorkQueue<T> source, ItemHandler<T, ?> handler) throws InterruptedException {
        WorkItem<T> item;
        CompletableFuture<WorkItem<T>> take = source.takeAsync(FOREVER);
        takes.add(take);
        try {
            if (isClosed()) {
                take.cancel(false); // close() may have looked before this call was added
            }
            item = RecipeUtils.await(take, WorkItem::release);
        } catch (RuntimeException e) {
            takeFailed(e);
            return;
        } finally {
            takes.remove(take);
        }
        try {
            handler.handle(item);
        } catch (Throwable e) {
            handlerFailed(item, e);
            return;
        }
        acknowledge(item);
    }

    /**
     * The server refuses to show the queue, for example. No other failure ends a call without a time limit while queue
     * and client are open.
     */
    private void takeFailed(RuntimeException error) throws InterruptedException {
        if (isClosed()) {
            return;
        }
        if (queue.isClosed() || client.state().isFinal()) {
            LOG.info("the consumer ends because the queue or the client was closed path={}", path);
            closed.countDown();
            return;
        }
        LOG.warn("cannot take an item; the consumer tries again in {} s path={}", PAUSE_SECONDS_MAX, path, error);
        boolean unused = closed.await(PAUSE_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private void acknowledge(WorkItem<?> item) {
        boolean unused = Thread.interrupted(); // by close(): the handler has processed the item
        failures.remove(item.id());
        if (item.hasEnded()) {
            return; // by the handler
        }
        CallbackFuture.awaited(item.ackAsync())
                .exceptionally(error -> {
                    LOG.warn(
                            "an item was processed but not acknowledged; a consumer may get it again item={}",
                            item,
                            error);
                    return null;
                })
                .join();
    }

    /** Keeps the item for a pause, so that neither this consumer nor another one gets it again at once. */
    private void handlerFailed(WorkItem<?> item, Throwable error) throws InterruptedException {
        if (failures.size() >= COUNTED_ITEMS_MAX) {
            failures.clear(); // other consumers may have processed these items
        }
        int count = failures.merge(item.id(), 1, Integer::sum);
        Duration pause = Duration.ofNanos(BACKOFF.pauseNanos(count));
        LOG.warn(
                "the handler of a queue failed; a consumer gets the item again in {} ms item={} failures={}",
                pause.toMillis(),
                item,
                count,
                error);
        try {
            failedItemSlots.acquire();
        } catch (InterruptedException e) {
            item.release();
            throw e;
        }
        failedItems.add(item);
        if (isClosed()) {
            releaseFailed(item);
        } else {
            var unused = RecipeTimer.after(pause, () -> releaseFailed(item));
        }
    }

    private void releaseFailed(WorkItem<?> item) {
        if (failedItems.remove(item)) {
            item.release();
            failedItemSlots.release();
        }
    }

    /** Does the same as {@link #close(Duration)} with 30 seconds. */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Stops the consumer: it takes no more items, releases those whose handler has failed, and waits for running
     * handlers. After the timeout it interrupts the handlers that still run, and returns. If they throw, it releases
     * their items. In a handler, or on the client's callback thread, this method returns at once.
     */
    public void close(Duration timeout) {
        closed.countDown();
        takes.forEach(take -> take.cancel(false));
        failedItems.forEach(this::releaseFailed);
        if (threads.contains(Thread.currentThread()) || ClientHooks.isCallbackThread(client)) {
            return;
        }
        try {
            if (!running.await(RecipeTimer.boundedNanos(timeout), TimeUnit.NANOSECONDS)) {
                LOG.warn("handlers still run after {}; the consumer interrupts them path={}", timeout, path);
                threads.forEach(Thread::interrupt);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return "WorkQueueConsumer[" + path + (isClosed() ? ", closed" : "") + "]";
    }
}
