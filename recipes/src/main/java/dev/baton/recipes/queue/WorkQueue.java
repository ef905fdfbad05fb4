package dev.baton.recipes.queue;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.internal.ClientHooks;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A queue that keeps each item until a consumer has processed it. Thread-safe.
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
 *   <li><b>Guarantee:</b> consumers process each item at least once, and one consumer holds it at a time.
 *       {@link WorkItem#fencingToken()} distinguishes the holders of an item. The order is that of {@link QueueOrder}
 *       as one consumer sees it. A released item keeps its place.
 *   <li><b>The connection of a consumer breaks:</b> it keeps its items while its session lives, see
 *       {@link WorkItem#isHeld()}.
 *   <li><b>The session of a consumer ends:</b> other consumers get its items. Its acknowledgement fails with
 *       {@link dev.baton.recipes.LockLostException}.
 *   <li><b>A reply is lost:</b> the client finds out whether it has claimed or acknowledged the item. After a lost
 *       reply, {@link #put} fails with {@link dev.baton.client.error.OutcomeUnknownException}. To put the item again
 *       can duplicate it.
 *   <li><b>The limit</b> of items is approximate: concurrent calls of {@code put} can exceed it by their number.
 *   <li><b>The client is closed:</b> calls fail with {@link dev.baton.client.error.ClientClosedException}. Other
 *       consumers get the claimed items.
 * </ul>
 *
 * <p>Items are znodes {@code <path>/queue-...} with the names and data of Curator's queues. A claim is an ephemeral
 * znode with the item's name below the claim path, which is Curator's {@code lockPath}. So consumers of both libraries
 * can share a queue. A second ephemeral znode, {@code <claim>-<uuid>}, identifies the holder for
 * {@link WorkItem#fence}.
 *
 * @param <T> the type of the items
 */
public final class WorkQueue<T> implements AutoCloseable {
    static final String PREFIX = "queue-";
    static final CreateOptions CLAIM = CreateOptions.of(CreateMode.EPHEMERAL);
    static final CreateOptions CLAIM_PARENT =
            CreateOptions.of(CreateMode.CONTAINER).withParents();

    // the claims and the items of this queue use these, too
    final BatonClient client;
    final Callbacks callbacks;
    final String path;
    final String claimPath;
    final DataCodec<T> codec;
    final QueueOrder<? super T> order;
    final QueueReader reader;
    final LeaseRenewer leaseRenewer;
    private final QueueWriter writer;

    private WorkQueue(BatonClient client, String path, DataCodec<T> codec, WorkQueueOptions<? super T> options) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = path;
        this.claimPath = options.claimPath(path);
        this.codec = codec;
        this.order = options.order();
        this.reader =
                new QueueReader(this.client, path, claimPath, name -> name.startsWith(PREFIX), order.comparator());
        this.leaseRenewer = new LeaseRenewer(this.client);
        this.writer = new QueueWriter(this.client, path, options.maxItems());
    }

    /** Returns the queue at a path, with {@link WorkQueueOptions#DEFAULT}. Sends no request. */
    @CheckReturnValue
    public static <T> WorkQueue<T> on(BatonClient client, String path, DataCodec<T> codec) {
        return on(client, path, codec, WorkQueueOptions.DEFAULT);
    }

    /** Returns the queue at a path, with an order. Sends no request. */
    @CheckReturnValue
    public static <T> WorkQueue<T> on(
            BatonClient client, String path, DataCodec<T> codec, QueueOrder<? super T> order) {
        return on(client, path, codec, WorkQueueOptions.of(order));
    }

    /** Returns the queue at a path, with options. Sends no request. */
    @CheckReturnValue
    public static <T> WorkQueue<T> on(
            BatonClient client, String path, DataCodec<T> codec, WorkQueueOptions<? super T> options) {
        return new WorkQueue<>(client, RecipeUtils.path(path), codec, options);
    }

    /** Processes one item at a time, as {@link #consume(int, ItemHandler)} describes. */
    public WorkQueueConsumer consume(ItemHandler<T, ?> handler) {
        return consume(1, handler);
    }

    /**
     * Processes the items of the queue until the returned consumer is closed.
     *
     * <p>The consumer acknowledges an item when the handler returns. When the handler throws, the consumer logs a
     * warning, keeps the item for a pause, and then releases it. The pause is one second after the first failure of an
     * item and doubles with each further one, up to a minute. Meanwhile the consumer processes other items. It survives
     * disconnections and lost sessions. If the session is lost during {@code handle}, another consumer can get the same
     * item at once: call {@link WorkItem#requireHeld()} before steps that must not happen twice.
     *
     * @param concurrency the number of items that the consumer processes at a time, each on a separate daemon thread
     */
    public WorkQueueConsumer consume(int concurrency, ItemHandler<T, ?> handler) {
        if (concurrency < 1) {
            throw new IllegalArgumentException("concurrency is " + concurrency + "; it must be positive");
        }
        return WorkQueueConsumer.start(this, client, path, concurrency, handler);
    }

    /**
     * Adds an item, at the place that the {@link QueueOrder} gives it.
     *
     * @return the item's id, see {@link WorkItem#id()} and {@link #remove}
     * @throws QueueFullException if the queue has no room
     */
    public String put(T item) throws InterruptedException {
        return RecipeUtils.await(client, () -> putAsync(item));
    }

    /** Does the same as {@link #put} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<String> putAsync(T item) {
        return callbacks.unwrappedResult(writer.put(entry(item)));
    }

    /**
     * Adds items in transactions of up to 500 items. If a transaction fails, the items of the transactions before it
     * stay in the queue. Otherwise as {@link #put}.
     *
     * @return the ids, in the order of the items
     */
    public List<String> putAll(List<T> items) throws InterruptedException {
        return RecipeUtils.await(client, () -> putAllAsync(items));
    }

    /** Does the same as {@link #putAll} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<List<String>> putAllAsync(List<T> items) {
        return callbacks.unwrappedResult(
                writer.putAll(items.stream().map(this::entry).toList()));
    }

    private QueueWriter.Entry entry(T item) {
        return new QueueWriter.Entry(PREFIX + order.nameOf(item), ItemCodec.encode(codec.encode(item)));
    }

    /**
     * Removes an item that no consumer has claimed.
     *
     * @param id the result of {@code put}
     * @return whether this call removed the item; false if a consumer holds it now, or if it is not in the queue
     * @throws dev.baton.client.error.OutcomeUnknownException if a reply was lost and the item does not exist: this call
     *     or a consumer has removed it
     */
    public boolean remove(String id) throws InterruptedException {
        return RecipeUtils.await(client, () -> removeAsync(id));
    }

    /** Does the same as {@link #remove} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Boolean> removeAsync(String id) {
        if (!RecipeUtils.name("id of an item", id).startsWith(PREFIX)) {
            throw new IllegalArgumentException("'" + id + "' is not the id of an item; use the result of put");
        }
        return callbacks.result(new ItemRemoval(client, ZnodePath.child(path, id), claimPath).start());
    }

    /**
     * Claims the first free item, as soon as there is one. An interrupt releases the item.
     *
     * @throws DeadlineExceededException if no item was free until the timeout
     */
    @CheckReturnValue
    public WorkItem<T> take(Duration timeout) throws InterruptedException {
        return RecipeUtils.await(client, () -> takeAsync(timeout), WorkItem::release);
    }

    /**
     * Does the same as {@link #take} and returns a future. If the future is cancelled, the client releases the item.
     */
    @CheckReturnValue
    public CompletableFuture<WorkItem<T>> takeAsync(Duration timeout) {
        CompletableFuture<WorkItem<T>> item = RecipeUtils.mapped(
                claimWithin(timeout),
                found -> found.orElseThrow(() -> RecipeUtils.waitedTooLong("take", path, client, "no item", timeout)),
                WorkItem::release);
        return callbacks.result(item, WorkItem::release);
    }

    /** Claims the first free item if there is one now. */
    @CheckReturnValue
    public Optional<WorkItem<T>> poll() throws InterruptedException {
        return poll(Duration.ZERO);
    }

    /** Does the same as {@link #poll()} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Optional<WorkItem<T>>> pollAsync() {
        return pollAsync(Duration.ZERO);
    }

    /**
     * Claims the first free item, if there is one in time. An interrupt releases the item.
     *
     * @param timeout how long to wait at most; zero for the same as {@link #poll()}
     */
    @CheckReturnValue
    public Optional<WorkItem<T>> poll(Duration timeout) throws InterruptedException {
        return RecipeUtils.await(client, () -> pollAsync(timeout), item -> item.ifPresent(WorkItem::release));
    }

    /** Does the same as {@link #poll(Duration)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Optional<WorkItem<T>>> pollAsync(Duration timeout) {
        return callbacks.result(
                timeout.isZero() ? claimNow() : claimWithin(timeout), item -> item.ifPresent(WorkItem::release));
    }

    private CompletableFuture<Optional<WorkItem<T>>> claimNow() {
        leaseRenewer.start();
        ClaimAttempt<T> attempt = new ClaimAttempt<>(this, false);
        reader.nextAfterSync(attempt);
        return attempt.result();
    }

    private CompletableFuture<Optional<WorkItem<T>>> claimWithin(Duration timeout) {
        RecipeUtils.positive(timeout);
        leaseRenewer.start();
        ClaimAttempt<T> attempt = new ClaimAttempt<>(this, true);
        reader.next(attempt);
        RecipeUtils.onTimeout(attempt.result(), timeout, () -> {
            attempt.result().complete(Optional.empty());
            reader.removeEnded();
        });
        return attempt.result();
    }

    /** Returns the number of items, which includes claimed ones and all items that were put before this call. */
    public int size() throws InterruptedException {
        return RecipeUtils.await(client, this::sizeAsync);
    }

    /** Does the same as {@link #size} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Integer> sizeAsync() {
        return callbacks.result(writer.confirmedSize());
    }

    /**
     * Ends all calls that wait for an item, and all consumers of this object. They and later ones fail with
     * {@link IllegalStateException}. Claimed items stay claimed and can be acknowledged. {@code put} still works.
     */
    @Override
    public void close() {
        leaseRenewer.close();
        reader.close();
    }

    boolean isClosed() {
        return reader.isClosed();
    }

    @Override
    public String toString() {
        return "WorkQueue[" + path + ", " + order + "]";
    }
}
