package dev.baton.recipes.queue;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.InternalApi;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.queue.delivery.DeliveryDriver;
import dev.baton.recipes.internal.queue.delivery.ItemClaim;
import dev.baton.recipes.internal.queue.delivery.WaitingCalls;
import dev.baton.recipes.internal.queue.layout.ItemCodec;
import dev.baton.recipes.internal.queue.layout.ItemRemoval;
import dev.baton.recipes.internal.queue.layout.QueueClock;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.recipes.internal.queue.layout.QueueListing;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A work queue with at-least-once delivery, retries and dead letters: each item is kept until a consumer has processed
 * it. Thread-safe.
 *
 * <pre>{@code
 * WorkQueue<String> mails = WorkQueue.on(client, "/queues/mails", DataCodec.utf8());
 * mails.put(mail);
 * try (WorkQueueConsumer consumer = mails.consume(4, item -> send(item.value()))) {
 *     awaitShutdown();
 * }
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> each item is redelivered until it is acknowledged or becomes a {@linkplain #deadLetters dead
 *       letter}, and only one consumer holds it at a time. {@link WorkItem#fencingToken()} distinguishes successive
 *       holders. A single consumer receives items in {@link QueueOrder}; with N consumers, the order can be off by
 *       about N items. A released or retried item keeps its place.
 *   <li><b>If a consumer loses its connection</b>, it keeps its items as long as its session is alive; see
 *       {@link WorkItem#isHeld()}.
 *   <li><b>If a consumer's session expires</b>, other consumers get its items, and its acknowledgments fail with
 *       {@link dev.baton.recipes.LockLostException}.
 *   <li><b>If a consumer crashes</b> or loses its session, the attempt counts for every item that it held. A client
 *       holds at most one such item at a time, across all its queues. Meanwhile it skips the rest of them, and takes
 *       other items as usual.
 *   <li><b>If a reply is lost</b>, the call still takes effect exactly once, and the puts of one thread keep their
 *       order. The outcome is unknown only if the session is lost too, or the call times out.
 *   <li><b>The size limit</b> is approximate: concurrent producers can exceed it by the number of items that they are
 *       adding.
 *   <li><b>Consumers stop claiming</b> while they hold as many items as a client can list: about 12,000 with the default
 *       frame size, or 7,700 if all have priorities and delays. One client also stops at what its session may hold: about
 *       8,000 items of all its queues, if their paths have 50 characters.
 *   <li><b>If the client is closed</b>, calls fail with {@link dev.baton.client.error.ClientClosedException}, and other
 *       consumers get the claimed items.
 * </ul>
 *
 * <p>Items are znodes named {@code <path>/queue-...}, with the same names and data as in Curator's queues. A claim is
 * an ephemeral znode, named after the item, under the claim path (Curator's {@code lockPath}), so Baton and Curator
 * consumers can share a queue. A second ephemeral znode, {@code <claim>-<uuid>}, identifies the holder for
 * {@link WorkItem#fence}. Attempts, backoffs and a pause are stored under {@code <path>-state} and are honored only by Baton
 * consumers. Dead letters are stored under {@code <path>-dead}.
 *
 * <p>Two queues collide if one lies at or below {@code <path>-claims}, {@code <path>-state} or {@code <path>-dead} of the
 * other. Calls that add or take items then fail with {@link IllegalStateException} in the new queue, or in the
 * inner one if both exist. The items that it already has can still be taken. A queue exists while it has items, and once
 * it has had a consumer.
 *
 * @param <T> the type of the items
 */
public final class WorkQueue<T> implements AutoCloseable {
    // DeliveryMachine shows the way of an item to a consumer, and QueueWriter its way into the queue.

    private static final int CONCURRENCY_MAX = 10_000;

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final QueueLayout layout;
    private final WorkQueueOptions<? super T> options;
    private final DataCodec<T> codec;
    private final QueueOrder<? super T> order;
    private final QueueClock clock;
    private final QueueWriter writer;
    private final ItemFinder finder;
    private final DeadLetterStore<T> deadLetters;
    private final Retries<T> retries;
    private final DeliveryDriver<WorkItem<T>> delivery;

    private WorkQueue(BatonClient client, String path, DataCodec<T> codec, WorkQueueOptions<? super T> options) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.path = path;
        this.layout = new QueueLayout(this.client, path, options.claimPath(path));
        this.options = options;
        this.codec = codec;
        this.order = options.order();
        this.clock = new QueueClock(this.client, path, options.clockMillis());
        this.writer = new QueueWriter(
                this.client,
                path,
                layout.collisions,
                options.maxItems(),
                options.maxDeadLetters(),
                QueueLayout.PREFIX.length() + order.nameLength(),
                DeadLetterStore.reserveBytes(layout));
        this.finder = new ItemFinder(this.client, path);
        this.deadLetters = new DeadLetterStore<>(context, layout, codec, writer, options.maxDeadLetters());
        this.retries = new Retries<>(layout, codec, clock);
        this.delivery =
                new DeliveryDriver<>(context, layout, options.delivery(), clock, deadLetters::add, this::itemOf);
    }

    private WorkItem<T> itemOf(ItemClaim claim) {
        return new WorkItem<>(context, delivery, claim, codec, order, writer);
    }

    /** Starts a call behind the acknowledgments and other settlements that its thread has asked for. */
    private <R> CompletableFuture<R> call(Function<BatonClient, CompletableFuture<R>> requests) {
        return context.call(view -> {
            delivery.flush();
            return requests.apply(view);
        });
    }

    /** Returns the {@code DeliveryDriver}, with which the simulator plays the threads of a consumer. */
    @InternalApi
    public Object driver() {
        return delivery;
    }

    /** Returns the queue at a path, with {@link WorkQueueOptions#DEFAULT}. Sends no request. */
    @CheckReturnValue
    public static <T> WorkQueue<T> on(BatonClient client, String path, DataCodec<T> codec) {
        return on(client, path, codec, WorkQueueOptions.DEFAULT);
    }

    /** Returns the queue at a path, with the given order. Sends no request. */
    @CheckReturnValue
    public static <T> WorkQueue<T> on(
            BatonClient client, String path, DataCodec<T> codec, QueueOrder<? super T> order) {
        return on(client, path, codec, WorkQueueOptions.of(order));
    }

    /**
     * Returns the queue at a path, with options. Sends no request.
     *
     * @throws IllegalArgumentException if the client could not list {@link WorkQueueOptions#withMaxItems} items
     *     plus the dead letters
     */
    @CheckReturnValue
    public static <T> WorkQueue<T> on(
            BatonClient client, String path, DataCodec<T> codec, WorkQueueOptions<? super T> options) {
        Objects.requireNonNull(codec, "codec");
        return new WorkQueue<>(client, Arguments.path(path), codec, options);
    }

    /** Starts a consumer that processes one item at a time. See {@link #consume(int, ItemHandler)}. */
    public WorkQueueConsumer consume(ItemHandler<T> handler) {
        return consume(1, handler);
    }

    /**
     * Starts a consumer that processes the queue's items until it is closed.
     *
     * <p>The consumer acknowledges an item when the handler returns. If the handler throws an exception, the consumer
     * logs it and {@linkplain WorkItem#fail fails} the item, which is retried after a backoff or becomes a dead
     * letter. The consumer survives disconnections and session expiry, and starts a handler only on an item that is
     * held. If the session expires during {@code handle}, another consumer can get the same item immediately, so call
     * {@link WorkItem#requireHeld()} before steps that must not happen twice.
     *
     * <p>During a backlog, a consumer with quick handlers claims up to three items ahead for each, and starts them
     * without waiting for the previous acknowledgments. A crash can therefore repeat up to four items for each handler,
     * and costs each waiting one an attempt. This applies only to first attempts that are not the last, in a queue that
     * is ordered by arrival. Items that no handler starts within a second go back to the queue.
     *
     * <p>The handler must not close its item, which would release it without counting the attempt.
     *
     * @param concurrency the number of items to process concurrently, each on its own daemon thread or
     *     {@linkplain WorkQueueOptions#withVirtualThreads virtual thread}; at most 10,000
     * @throws IllegalStateException if this queue object is closed
     */
    public WorkQueueConsumer consume(int concurrency, ItemHandler<T> handler) {
        Objects.requireNonNull(handler, "handler");
        Arguments.between("concurrency", concurrency, 1, CONCURRENCY_MAX);
        if (delivery.isClosed()) {
            throw WaitingCalls.closedError(path);
        }
        return new WorkQueueConsumer(this, context, path, options, delivery, concurrency, handler).start();
    }

    /**
     * Adds an item at the position determined by the {@link QueueOrder}.
     *
     * @return the item's id, as used by {@link WorkItem#id()} and {@link #remove}. If the reply was lost and a consumer
     *     has finished the item before the client could reconnect, the id is unique but differs from the consumer's
     * @throws QueueFullException if the queue is full
     */
    public String put(T item) {
        return context.awaitWrite("put", path, () -> putAsync(item));
    }

    /** Asynchronous version of {@link #put}. */
    @CheckReturnValue
    public CompletableFuture<String> putAsync(T item) {
        return putOne(entry(item));
    }

    /**
     * Adds a delayed item, which Baton consumers do not receive until the delay has elapsed. Once it is due, it takes
     * the position determined by the {@link QueueOrder}. The due time is computed from the producer's clock and
     * compared with the consumer's.
     *
     * <p>Curator consumers ignore the delay, unless the order is {@link QueueOrder#dueTime}. With that order, the later
     * of the two due times applies.
     *
     * @return the item's id, as used by {@link WorkItem#id()} and {@link #remove}
     * @throws QueueFullException if the queue is full; delayed items count toward the limit
     */
    public String put(T item, Duration delay) {
        return context.awaitWrite("put", path, () -> putAsync(item, delay));
    }

    /** Asynchronous version of {@link #put(Object, Duration)}. */
    @CheckReturnValue
    public CompletableFuture<String> putAsync(T item, Duration delay) {
        return Arguments.notNegative("delay", delay).isZero()
                ? putAsync(item)
                : putOne(entry(order.nameOf(item, clock.dueMillisAfter(delay)), item));
    }

    /**
     * Adds items like {@link #put}, in transactions of up to 500 items. If a transaction fails, the items from earlier
     * transactions remain in the queue.
     *
     * @return the ids, in the order of the items
     */
    public List<String> putAll(List<T> items) {
        return context.awaitWrite("putAll", path, () -> putAllAsync(items));
    }

    /** Asynchronous version of {@link #putAll}. */
    @CheckReturnValue
    public CompletableFuture<List<String>> putAllAsync(List<T> items) {
        List<QueueWriter.Entry> entries = items.stream().map(this::entry).toList();
        return call(view -> put(view, entries));
    }

    /**
     * An item from an outbox.
     *
     * @param <T> the type of the items
     * @param key see {@link WorkItem#key()}; empty if there is none
     */
    @InternalApi
    public record Relayed<T>(T item, String traceContext, String key) {}

    /** Like {@link #putAll}, for items from an outbox. */
    @InternalApi
    public List<String> relay(List<Relayed<T>> items) {
        return context.awaitWrite("put", path, () -> relayAsync(items));
    }

    /** Asynchronous version of {@link #relay}. */
    @InternalApi
    @CheckReturnValue
    public CompletableFuture<List<String>> relayAsync(List<Relayed<T>> items) {
        List<QueueWriter.Entry> entries = items.stream()
                .map(one -> entry(order.nameOf(one.item), one.item, one.traceContext, one.key))
                .toList();
        return call(view -> put(view, entries));
    }

    private CompletableFuture<String> putOne(QueueWriter.Entry entry) {
        return call(view -> Futures.mapped(put(view, List.of(entry)), ids -> ids.get(0)));
    }

    private CompletableFuture<List<String>> put(BatonClient view, List<QueueWriter.Entry> entries) {
        long beforeMillis = clock.nowMillis();
        CompletableFuture<List<String>> ids = Futures.composed(writer.put(view, entries), this::idsOf);
        var unused = ids.thenAccept(added -> added.stream()
                .findFirst()
                .filter(id -> QueueLayout.dueMillis(id) != 0)
                .ifPresent(id -> clock.compareWith(ZnodePath.child(path, id), beforeMillis)));
        return ids;
    }

    /** Returns the ids of the items that a put has added. */
    private CompletableFuture<List<String>> idsOf(List<QueueWriter.Chunk> chunks) {
        List<String> ids = new ArrayList<>();
        CompletableFuture<?> all = CompletableFuture.completedFuture(null);
        for (QueueWriter.Chunk chunk : chunks) {
            all = all.thenCompose(done -> idsOf(chunk)).thenAccept(ids::addAll);
        }
        return all.thenApply(done -> List.copyOf(ids));
    }

    private CompletableFuture<List<String>> idsOf(QueueWriter.Chunk chunk) {
        List<String> names = chunk.created().stream()
                .map(item -> ZnodePath.name(item.path()))
                .toList();
        // After a lost reply, the names lack their sequence numbers.
        return names.get(0).equals(chunk.entries().get(0).prefix())
                ? finder.idsOf(chunk.entries(), chunk.created().get(0).stat().czxid())
                : CompletableFuture.completedFuture(names);
    }

    private QueueWriter.Entry entry(T item) {
        return entry(order.nameOf(item), item);
    }

    private QueueWriter.Entry entry(String rank, T item) {
        return entry(rank, item, options.traceContext(), "");
    }

    private QueueWriter.Entry entry(String rank, T item, String traceContext, String key) {
        return new QueueWriter.Entry(
                QueueLayout.PREFIX + rank, ItemCodec.encode(codec.encode(item), traceContext, key));
    }

    /**
     * Removes an item that no consumer has claimed.
     *
     * @param id the id returned by {@code put}
     * @return whether this call removed the item; false if a consumer holds it or it is not in the queue
     */
    public boolean remove(String id) {
        return context.awaitWrite("remove", path, () -> removeAsync(id));
    }

    /** Asynchronous version of {@link #remove}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> removeAsync(String id) {
        checkId(id);
        return call(view -> new ItemRemoval(view, ZnodePath.child(path, id), layout).start());
    }

    private static void checkId(String id) {
        if (!Arguments.name("item id", id).startsWith(QueueLayout.PREFIX)) {
            throw new IllegalArgumentException("'" + id + "' is not an item id; use the id that put returned");
        }
    }

    /**
     * Claims the first free item, waiting for one if necessary. If the thread is interrupted, any item claimed by the
     * call is released.
     *
     * @throws DeadlineExceededException if no item became free before the timeout
     */
    @CheckReturnValue
    public WorkItem<T> take(Duration timeout) throws InterruptedException {
        return context.await(() -> takeAsync(timeout));
    }

    /** Asynchronous version of {@link #take}. If the future is cancelled, the client releases the item. */
    @CheckReturnValue
    public CompletableFuture<WorkItem<T>> takeAsync(Duration timeout) {
        Arguments.positive(timeout);
        return context.callNow(
                () -> Futures.mapped(
                        delivery.take(timeout),
                        found -> found.orElseThrow(
                                () -> Failures.waitedTooLong("take", path, client, "no item", timeout)),
                        WorkItem::release),
                WorkItem::release);
    }

    /** Claims the first free item, if there is one, without waiting. */
    @CheckReturnValue
    public Optional<WorkItem<T>> poll() {
        return context.awaitRead("poll", path, this::pollAsync);
    }

    /** Asynchronous version of {@link #poll()}. */
    @CheckReturnValue
    public CompletableFuture<Optional<WorkItem<T>>> pollAsync() {
        return pollAsync(Duration.ZERO);
    }

    /**
     * Claims the first free item, waiting up to the timeout for one. If the thread is interrupted, any item claimed by
     * the call is released.
     *
     * @param timeout the maximum time to wait; zero behaves like {@link #poll()}
     */
    @CheckReturnValue
    public Optional<WorkItem<T>> poll(Duration timeout) throws InterruptedException {
        return context.await(timeout, () -> pollAsync(timeout));
    }

    /** Asynchronous version of {@link #poll(Duration)}. */
    @CheckReturnValue
    public CompletableFuture<Optional<WorkItem<T>>> pollAsync(Duration timeout) {
        Arguments.notNegative("timeout", timeout);
        return context.callNow(() -> delivery.take(timeout), item -> item.ifPresent(WorkItem::release));
    }

    /**
     * Returns the number of items, including claimed ones, and taking into account all that were put before this call.
     * Apache ZooKeeper can return a stale count shortly after a leader change.
     */
    public int size() {
        return context.awaitRead("size", path, this::sizeAsync);
    }

    /** Asynchronous version of {@link #size}. */
    @CheckReturnValue
    public CompletableFuture<Integer> sizeAsync() {
        return call(view -> writer.confirmedSize());
    }

    /** Counts the items and dead letters. This lists the whole queue, so it costs more than {@link #size}. */
    public QueueStatus status() {
        return context.awaitRead("status", path, () -> statusAsync());
    }

    /** Asynchronous version of {@link #status}. */
    @CheckReturnValue
    public CompletableFuture<QueueStatus> statusAsync() {
        return call(view -> QueueStatus.read(view, layout, retries, clock.nowMillis()));
    }

    QueueListing listing() {
        return context.awaitRead("list", path, () -> call(view -> QueueListing.read(view, layout)));
    }

    /**
     * Pauses the queue for the consumers of all instances, until {@link #resume}, also across restarts. Once this call
     * has returned, no further item is claimed for a handler, {@code take} or {@code poll}. Running handlers finish
     * as usual. Items that were claimed ahead go back to the queue, and no item uses up an attempt.
     *
     * <p>Puts go on, up to the queue's size limit. The consumers of Curator and of earlier releases ignore the pause.
     *
     * @return false if the queue was already paused
     */
    public boolean pause() {
        return context.awaitWrite("pause", path, this::pauseAsync);
    }

    /** Asynchronous version of {@link #pause}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> pauseAsync() {
        return call(view -> layout.pause(view));
    }

    /**
     * Ends a {@linkplain #pause pause}. Items that have failed still wait for their backoffs; see {@link #retryNow()}.
     *
     * @return false if the queue was not paused
     */
    public boolean resume() {
        return context.awaitWrite("resume", path, this::resumeAsync);
    }

    /** Asynchronous version of {@link #resume}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> resumeAsync() {
        return call(view -> layout.resume(view));
    }

    /** Returns the items that have failed and are not dead letters yet, oldest first. */
    public List<RetryingItem<T>> retryingItems() {
        return context.awaitRead("retryingItems", path, this::retryingItemsAsync);
    }

    /** Asynchronous version of {@link #retryingItems}. */
    @CheckReturnValue
    public CompletableFuture<List<RetryingItem<T>>> retryingItemsAsync() {
        return call(view -> retries.list(view));
    }

    /**
     * Ends the backoff of all items that wait for a retry, for example after the repair of a system that they need. Each
     * retry counts as an attempt. Items that were put with a delay keep it, and dead letters stay.
     *
     * @return the number of items that were waiting
     */
    public int retryNow() {
        return context.awaitWrite("retryNow", path, this::retryNowAsync);
    }

    /** Asynchronous version of {@link #retryNow()}. */
    @CheckReturnValue
    public CompletableFuture<Integer> retryNowAsync() {
        return call(view -> retries.retryNow(view, id -> true));
    }

    /** Like {@link #retryNow()}, but only for the items with the given {@linkplain RetryingItem#id() ids}. */
    public int retryNow(Collection<String> ids) {
        return context.awaitWrite("retryNow", path, () -> retryNowAsync(ids));
    }

    /** Asynchronous version of {@link #retryNow(Collection)}. */
    @CheckReturnValue
    public CompletableFuture<Integer> retryNowAsync(Collection<String> ids) {
        Set<String> chosen = Set.copyOf(ids);
        return call(view -> retries.retryNow(view, chosen::contains));
    }

    /**
     * Returns the items that have exhausted their attempts, oldest first. They are kept until they are requeued or
     * purged.
     */
    public List<DeadLetter<T>> deadLetters() {
        return context.awaitRead("deadLetters", path, () -> deadLettersAsync());
    }

    /** Asynchronous version of {@link #deadLetters}. */
    @CheckReturnValue
    public CompletableFuture<List<DeadLetter<T>>> deadLettersAsync() {
        return call(view -> deadLetters.list(view, refusal -> {
            throw refusal;
        }));
    }

    /**
     * Like {@link #deadLetters}, but omits the dead letters that this client lacks permission to read.
     *
     * @param refused called on the event loop for each omitted dead letter
     */
    @InternalApi
    public List<DeadLetter<T>> readableDeadLetters(Consumer<NoAuthException> refused) {
        Objects.requireNonNull(refused, "refused");
        return context.awaitRead("deadLetters", path, () -> call(view -> deadLetters.list(view, refused)));
    }

    /** Requeues or purges the {@link #readableDeadLetters} that a filter accepts, and returns their number. */
    @InternalApi
    public int changeReadableDeadLetters(Predicate<? super DeadLetter<T>> filter, boolean purge) {
        Objects.requireNonNull(filter, "filter");
        return context.awaitWrite(
                purge ? "purgeDeadLetters" : "requeueDeadLetters",
                path,
                () -> call(view -> deadLetters.changeReadable(view, filter, purge)));
    }

    /**
     * Makes a dead letter an item again, with the same priority and a full set of attempts, but usually a new id. This
     * works even if the queue is full. It is atomic, so it is safe to retry after an unknown outcome.
     *
     * @param id the dead letter's {@link DeadLetter#id()}
     * @return false if there is no such dead letter
     * @throws dev.baton.recipes.node.MalformedValueException if the dead letter has an unknown format; it is kept
     */
    public boolean requeueDeadLetter(String id) {
        return context.awaitWrite("requeueDeadLetter", path, () -> requeueDeadLetterAsync(id));
    }

    /** Asynchronous version of {@link #requeueDeadLetter}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> requeueDeadLetterAsync(String id) {
        checkId(id);
        return call(view -> deadLetters.requeue(view, id).thenApply(count -> count > 0));
    }

    /**
     * Requeues all dead letters in their order, each like {@link #requeueDeadLetter}. If one fails, those before it and
     * possibly some after it remain requeued, and another call requeues the rest.
     *
     * @return the number of requeued items
     * @throws dev.baton.recipes.node.MalformedValueException if some have an unknown format. They are kept, and all
     *     others have been requeued
     */
    public int requeueDeadLetters() {
        return context.awaitWrite("requeueDeadLetters", path, () -> requeueDeadLettersAsync());
    }

    /** Asynchronous version of {@link #requeueDeadLetters()}. */
    @CheckReturnValue
    public CompletableFuture<Integer> requeueDeadLettersAsync() {
        return call(view -> deadLetters.requeue(view, null));
    }

    /**
     * Like {@link #requeueDeadLetters()}, but only for those that a filter accepts, for example by their {@code key()} or
     * {@code lastError()}.
     *
     * @param filter runs on a worker thread for all dead letters, before any is changed
     */
    public int requeueDeadLetters(Predicate<? super DeadLetter<T>> filter) {
        return context.awaitWrite("requeueDeadLetters", path, () -> requeueDeadLettersAsync(filter));
    }

    /** Asynchronous version of {@link #requeueDeadLetters(Predicate)}. */
    @CheckReturnValue
    public CompletableFuture<Integer> requeueDeadLettersAsync(Predicate<? super DeadLetter<T>> filter) {
        Objects.requireNonNull(filter, "filter");
        return call(view -> deadLetters.requeueIf(view, filter));
    }

    /**
     * Deletes a dead letter.
     *
     * @param id see {@link DeadLetter#id()}
     * @return false if there is no such dead letter
     */
    public boolean purgeDeadLetter(String id) {
        return context.awaitWrite("purgeDeadLetter", path, () -> purgeDeadLetterAsync(id));
    }

    /** Asynchronous version of {@link #purgeDeadLetter}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> purgeDeadLetterAsync(String id) {
        checkId(id);
        return call(view -> deadLetters.purge(view, id).thenApply(count -> count > 0));
    }

    /** Deletes all dead letters, and returns their number. */
    public int purgeDeadLetters() {
        return context.awaitWrite("purgeDeadLetters", path, () -> purgeDeadLettersAsync());
    }

    /** Asynchronous version of {@link #purgeDeadLetters()}. */
    @CheckReturnValue
    public CompletableFuture<Integer> purgeDeadLettersAsync() {
        return call(view -> deadLetters.purge(view, null));
    }

    /**
     * Deletes the dead letters that a filter accepts, and returns their number.
     *
     * @param filter runs on a worker thread for all dead letters, before any is deleted
     */
    public int purgeDeadLetters(Predicate<? super DeadLetter<T>> filter) {
        return context.awaitWrite("purgeDeadLetters", path, () -> purgeDeadLettersAsync(filter));
    }

    /** Asynchronous version of {@link #purgeDeadLetters(Predicate)}. */
    @CheckReturnValue
    public CompletableFuture<Integer> purgeDeadLettersAsync(Predicate<? super DeadLetter<T>> filter) {
        Objects.requireNonNull(filter, "filter");
        return call(view -> deadLetters.purgeIf(view, filter));
    }

    /**
     * Closes this queue object for consuming, and stops all its consumers. Waiting and subsequent calls that take an
     * item fail with {@link IllegalStateException}. Items that are already claimed stay claimed and can be
     * acknowledged, and {@code put} still works.
     */
    @Override
    public void close() {
        delivery.close();
    }

    @Override
    public String toString() {
        return "WorkQueue[" + path + ", " + order + "]";
    }
}
