package dev.baton.recipes.queue;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.NodeData;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A queue that removes an item when a client takes it. Thread-safe. If the client fails afterwards, the item is lost:
 * use a {@link WorkQueue} where that matters.
 *
 * <pre>{@code
 * SimpleQueue<String> queue = SimpleQueue.on(client, "/queues/mails", DataCodec.utf8());
 * queue.put(mail);
 * String next = queue.take(Duration.ofSeconds(10));
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> at most one client gets an item. The order is that of arrival as one client sees it.
 *   <li><b>The connection breaks, or the session is lost:</b> {@code take} continues to wait. Items are persistent.
 *   <li><b>The reply of a removal is lost:</b> the client looks for the item. If it does not exist, the call fails with
 *       {@link ItemOutcomeUnknownException}, which has the item.
 *   <li><b>The reply of {@code put} is lost:</b> it fails with {@link dev.baton.client.error.OutcomeUnknownException}.
 *       To put the item again can duplicate it.
 *   <li><b>The timeout ends</b> during a removal: the call waits for the outcome. So it never reports an empty queue
 *       after it has removed an item. If the caller cancels the future at that moment, the item is lost.
 *   <li><b>The codec fails:</b> the call fails with {@link MalformedValueException}, and the item is lost.
 *   <li><b>The limit</b> of items is approximate: concurrent calls of {@code put} can exceed it by their number.
 *   <li><b>The client is closed:</b> calls fail with {@link dev.baton.client.error.ClientClosedException}.
 * </ul>
 *
 * <p>Items are znodes {@code <path>/qn-<number>}, as in Curator's {@code SimpleDistributedQueue}. The client keeps the
 * listing between calls and reads the next items in advance. So {@code take} costs one round trip.
 *
 * @param <T> the type of the items
 */
public final class SimpleQueue<T> implements AutoCloseable {
    static final String PREFIX = "qn-";
    static final int ITEMS_MAX_DEFAULT = 10_000;
    private static final int READ_AHEAD = 16;

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final DataCodec<T> codec;
    private final QueueReader reader;
    private final QueueWriter writer;

    /** Reads of items that follow in the present listing; only {@link Take#offer} uses it. */
    private final Map<String, CompletableFuture<NodeData>> readAhead = new HashMap<>();

    private int readAheadListing;

    private SimpleQueue(BatonClient client, String path, DataCodec<T> codec, int maxItems) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = path;
        this.codec = codec;
        this.reader = new QueueReader(
                this.client,
                path,
                null,
                name -> name.startsWith(PREFIX),
                Comparator.comparing((String name) -> name.substring(PREFIX.length())));
        this.writer = new QueueWriter(this.client, path, maxItems);
    }

    /** Returns the queue at a path, with at most 10,000 items. Sends no request. */
    @CheckReturnValue
    public static <T> SimpleQueue<T> on(BatonClient client, String path, DataCodec<T> codec) {
        return on(client, path, codec, ITEMS_MAX_DEFAULT);
    }

    /** Returns the queue at a path, with a limit for the number of items. Sends no request. */
    @CheckReturnValue
    public static <T> SimpleQueue<T> on(BatonClient client, String path, DataCodec<T> codec, int maxItems) {
        if (maxItems < 1) {
            throw new IllegalArgumentException("maxItems is " + maxItems + "; it must be positive");
        }
        return new SimpleQueue<>(client, RecipeUtils.path(path), codec, maxItems);
    }

    /**
     * Adds an item at the end.
     *
     * @throws QueueFullException if the queue has no room
     */
    public void put(T item) throws InterruptedException {
        RecipeUtils.await(client, () -> putAsync(item));
    }

    /** Does the same as {@link #put} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> putAsync(T item) {
        return callbacks.unwrappedResult(
                writer.put(new QueueWriter.Entry(PREFIX, codec.encode(item))).thenApply(name -> null));
    }

    /**
     * Adds items at the end, in transactions of up to 500 items. If a transaction fails, the items of the transactions
     * before it stay in the queue.
     *
     * @throws QueueFullException if the queue has no room for all items
     */
    public void putAll(List<T> items) throws InterruptedException {
        RecipeUtils.await(client, () -> putAllAsync(items));
    }

    /** Does the same as {@link #putAll} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> putAllAsync(List<T> items) {
        List<QueueWriter.Entry> entries = new ArrayList<>(items.size());
        items.forEach(item -> entries.add(new QueueWriter.Entry(PREFIX, codec.encode(item))));
        return callbacks.unwrappedResult(writer.putAll(entries).thenApply(names -> null));
    }

    /**
     * Removes and returns the first item, as soon as there is one.
     *
     * @throws DeadlineExceededException if there was no item until the timeout
     */
    public T take(Duration timeout) throws InterruptedException {
        return poll(RecipeUtils.positive(timeout)).orElseThrow(() -> RecipeUtils.withStackTrace(noItem(timeout)));
    }

    /** Does the same as {@link #take} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<T> takeAsync(Duration timeout) {
        return RecipeUtils.mapped(
                pollAsync(RecipeUtils.positive(timeout)), item -> item.orElseThrow(() -> noItem(timeout)), item -> {});
    }

    private DeadlineExceededException noItem(Duration timeout) {
        return RecipeUtils.waitedTooLong("take", path, client, "no item", timeout);
    }

    /** Removes and returns the first item, if there is one now. */
    public Optional<T> poll() throws InterruptedException {
        return poll(Duration.ZERO);
    }

    /** Does the same as {@link #poll()} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Optional<T>> pollAsync() {
        return pollAsync(Duration.ZERO);
    }

    /**
     * Removes and returns the first item, if there is one in time.
     *
     * @param timeout how long to wait at most; zero for the same as {@link #poll()}
     */
    public Optional<T> poll(Duration timeout) throws InterruptedException {
        return RecipeUtils.await(client, () -> remove(timeout)).map(this::decode);
    }

    /** Does the same as {@link #poll(Duration)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Optional<T>> pollAsync(Duration timeout) {
        // the codec of the user runs on the callback thread
        return RecipeUtils.mapped(callbacks.result(remove(timeout)), item -> item.map(this::decode), item -> {});
    }

    private CompletableFuture<Optional<byte[]>> remove(Duration timeout) {
        Take take = new Take(!timeout.isZero());
        if (timeout.isZero()) {
            reader.nextAfterSync(take);
            return take.result;
        }
        RecipeUtils.positive(timeout);
        reader.next(take);
        RecipeUtils.onTimeout(take.result, timeout, () -> {
            take.timeOut();
            reader.removeEnded();
        });
        return take.result;
    }

    private T decode(byte[] item) {
        return ItemCodec.valueOf(item, codec, RecipeUtils.context("take", path, client));
    }

    private CompletableFuture<NodeData> read(String name) {
        return client.getDataAsync(ZnodePath.child(path, name));
    }

    /** Returns the number of items, which includes all that were put before this call. */
    public int size() throws InterruptedException {
        return RecipeUtils.await(client, this::sizeAsync);
    }

    /** Does the same as {@link #size} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Integer> sizeAsync() {
        return callbacks.result(writer.confirmedSize());
    }

    /**
     * Ends all calls that wait for an item. They and later ones fail with {@link IllegalStateException}. {@code put}
     * still works.
     */
    @Override
    public void close() {
        reader.close();
    }

    /**
     * Reads the next items. The client sends several reads in one request, and after the removal that the caller waits
     * for.
     */
    private void readNext() {
        List<String> upcoming = reader.upcoming(READ_AHEAD);
        if (readAhead.size() > 2 * READ_AHEAD) {
            readAhead.keySet().retainAll(new HashSet<>(upcoming)); // other clients have taken the rest
        }
        if (upcoming.stream().filter(readAhead::containsKey).count() <= Math.min(READ_AHEAD / 2, upcoming.size() - 1)) {
            upcoming.forEach(next -> readAhead.computeIfAbsent(next, this::read));
        }
    }

    /** One call of {@link SimpleQueue#take} or {@link SimpleQueue#poll}. */
    private final class Take implements QueueReader.Taker {
        final CompletableFuture<Optional<byte[]>> result = new CompletableFuture<>();
        private final boolean waits;

        // guarded by this
        private boolean deleting;
        private boolean late;

        Take(boolean waits) {
            this.waits = waits;
        }

        /**
         * Ends the call, unless it is removing an item. Then it waits for the outcome, because the item would be lost
         * otherwise.
         */
        void timeOut() {
            synchronized (this) {
                late = true;
                if (deleting) {
                    return;
                }
            }
            result.complete(Optional.empty());
        }

        /** Returns whether this call may remove an item. After it has reported an empty queue, it may not. */
        private synchronized boolean mayDelete() {
            deleting = !late && !result.isDone();
            return deleting;
        }

        /** Ends the call if its timeout has passed meanwhile. This call has not removed the item. */
        private void notRemoved() {
            boolean isLate;
            synchronized (this) {
                deleting = false;
                isLate = late;
            }
            if (isLate) {
                result.complete(Optional.empty());
            }
        }

        @Override
        public boolean endsWithoutItem() {
            if (!waits) {
                result.complete(Optional.empty());
            }
            return !waits;
        }

        @Override
        public boolean hasEnded() {
            return result.isDone();
        }

        @Override
        public void fail(Throwable error) {
            result.completeExceptionally(error);
        }

        /** Reads an item and then removes it. In the other order, a lost reply would lose the item. */
        @Override
        public void offer(String name) {
            if (readAheadListing != reader.listings()) {
                readAheadListing = reader.listings();
                readAhead.clear();
            }
            CompletableFuture<NodeData> read = readAhead.remove(name);
            if (read == null || read.isCompletedExceptionally()) {
                read = read(name);
            }
            read.whenComplete((data, error) -> {
                if (error == null) {
                    delete(name, bytes(data));
                } else if (error instanceof NoNodeException) {
                    reader.offerAnother(name, this);
                } else {
                    notTaken(name, error);
                }
            });
            readNext();
        }

        private void delete(String name, byte[] item) {
            if (!mayDelete()) {
                reader.putBack(name);
                return;
            }
            client.deleteAsync(ZnodePath.child(path, name)).whenComplete((deleted, error) -> {
                if (error == null) {
                    taken(name, item);
                } else if (error instanceof NoNodeException) {
                    notRemoved();
                    reader.offerAnother(name, this);
                } else {
                    lookUp(name, item, error);
                }
            });
        }

        private void taken(String name, byte[] item) {
            reader.removed(name);
            result.complete(Optional.of(item));
        }

        /** Looks for an item after the reply of its removal was lost. If it exists, the call removes it again. */
        private void lookUp(String name, byte[] item, Throwable error) {
            boolean unknown = error instanceof BatonException known && known.applied() == Applied.UNKNOWN;
            if (!unknown || RecipeUtils.isFinal(error)) {
                notTaken(name, error);
                return;
            }
            String node = ZnodePath.child(path, name);
            RecipeUtils.retry(
                            Duration.ofSeconds(30),
                            () -> client.syncAsync(node).thenCompose(done -> client.existsAsync(node)))
                    .whenComplete((stat, failure) -> {
                        if (failure == null && stat.isPresent()) {
                            notRemoved();
                            delete(name, item);
                        } else {
                            reader.putBack(name);
                            result.completeExceptionally(
                                    new ItemOutcomeUnknownException(RecipeUtils.context("take", node, client), item));
                        }
                    });
        }

        /**
         * Tries again if the call waits: a wait survives failed requests and lost sessions. The call has not removed
         * the item.
         */
        private void notTaken(String name, Throwable error) {
            if (waits && error instanceof BatonException known && known.retryable()) {
                notRemoved();
                reader.putBackAndOfferAnother(name, this);
            } else {
                reader.putBack(name);
                result.completeExceptionally(error);
            }
        }

        private byte[] bytes(NodeData data) {
            byte[] bytes = data.data();
            return bytes == null ? new byte[0] : bytes;
        }
    }

    @Override
    public String toString() {
        return "SimpleQueue[" + path + "]";
    }
}
