package dev.baton.recipes.queue;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.NodeData;
import dev.baton.client.error.Applied;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NotEmptyException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Failed;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Lost;
import dev.baton.recipes.internal.queue.delivery.ClaimOutcome.Taken;
import dev.baton.recipes.internal.queue.delivery.QueueIndex;
import dev.baton.recipes.internal.queue.delivery.QueueWatch;
import dev.baton.recipes.internal.queue.delivery.WaitingCalls;
import dev.baton.recipes.internal.queue.layout.ItemCodec;
import dev.baton.recipes.internal.queue.layout.QueueCollisions;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A queue with at-most-once delivery: an item is removed as soon as a client takes it. If that client then crashes, the
 * item is lost, so use a {@link WorkQueue} where that matters. Thread-safe.
 *
 * <pre>{@code
 * SimpleQueue<String> queue = SimpleQueue.on(client, "/queues/mails", DataCodec.utf8());
 * queue.put(mail);
 * String next = queue.take(Duration.ofSeconds(10));
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> at most one client gets an item. Each client sees the items in FIFO order.
 *   <li><b>If the connection is lost or the session expires</b>, {@code take} keeps waiting. Items are persistent.
 *   <li><b>If a reply is lost</b>, the call still takes effect exactly once. The outcome is unknown only if the session
 *       is lost too, or the request times out. A removal then fails with {@link ItemOutcomeUnknownException}, which
 *       carries the item.
 *   <li><b>If the timeout expires or the thread is interrupted</b> during a removal, the call waits for the outcome. If
 *       it has removed the item, it returns it, leaving the interrupt status set.
 *   <li><b>If the future is cancelled</b> during a removal, the client puts the item back in its old place, which takes
 *       another write. A closing client waits for that write, up to its close timeout. If the write fails, the item is
 *       lost and the client logs a warning.
 *   <li><b>If the codec fails</b>, the call fails with {@link MalformedValueException}, and the item is lost.
 *   <li><b>The size limit</b> is approximate: concurrent producers can exceed it by the number of items that they are
 *       adding.
 *   <li><b>If the client is closed</b>, calls fail with {@link dev.baton.client.error.ClientClosedException}. A call
 *       whose removal is still in flight fails with {@link ItemOutcomeUnknownException}, which carries the item.
 * </ul>
 *
 * <p>Items are znodes named {@code <path>/qn-<number>}, as in Curator's {@code SimpleDistributedQueue}. The client
 * caches the listing between calls and prefetches the next items, so {@code take} costs one round trip. If the path is
 * among the znodes that a {@link WorkQueue} keeps beside its own, calls fail as described there.
 *
 * @param <T> the type of the items
 */
public final class SimpleQueue<T> implements AutoCloseable {
    static final int ITEMS_MAX_DEFAULT = 10_000;
    private static final String PREFIX = QueueLayout.SIMPLE_PREFIX;
    private static final int READ_AHEAD = 16;
    private static final String RESTORED = "-restored-";
    private static final Duration RESTORE_TIMEOUT = Duration.ofMinutes(5);
    private static final SafeLogger LOG = SafeLogger.of(SimpleQueue.class);

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final DataCodec<T> codec;
    private final QueueCollisions collisions;
    private final QueueWriter writer;
    private final WaitingCalls<byte[], Take> calls;
    private final QueueWatch watch;
    private QueueIndex index = QueueIndex.ofItems(List.of());

    /** Prefetched reads of the next items in the current listing; used only by {@link Take#claim}. */
    private final Map<String, CompletableFuture<NodeData>> readAhead = new HashMap<>();

    private long readAheadGeneration;

    private SimpleQueue(BatonClient client, String path, DataCodec<T> codec, int maxItems) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.path = path;
        this.codec = codec;
        this.calls = new WaitingCalls<>(context, path, this::choose);
        this.watch = new QueueWatch(
                context, path, List.of(path), new Items(), () -> context.execute(this::choose), calls::failAll);
        this.collisions = new QueueCollisions(this.client, path, List.of());
        this.writer = new QueueWriter(this.client, path, collisions, maxItems, 0, PREFIX.length(), 0);
    }

    /** Returns the queue at a path, with at most 10,000 items. Sends no request. */
    @CheckReturnValue
    public static <T> SimpleQueue<T> on(BatonClient client, String path, DataCodec<T> codec) {
        return on(client, path, codec, ITEMS_MAX_DEFAULT);
    }

    /**
     * Returns the queue at a path, with the given size limit. Sends no request.
     *
     * @throws IllegalArgumentException if the client could not list that many items. The maximum is about 55,000 with
     *     the default for {@link dev.baton.client.ClientOptions#withMaxFrameBytes}
     */
    @CheckReturnValue
    public static <T> SimpleQueue<T> on(BatonClient client, String path, DataCodec<T> codec, int maxItems) {
        Objects.requireNonNull(codec, "codec");
        Arguments.atLeast("maxItems", maxItems, 1);
        return new SimpleQueue<>(client, Arguments.path(path), codec, maxItems);
    }

    /**
     * Adds an item to the tail of the queue.
     *
     * @throws QueueFullException if the queue is full
     */
    public void put(T item) {
        context.awaitWrite("put", path, () -> putAsync(item));
    }

    /** Asynchronous version of {@link #put}. */
    @CheckReturnValue
    public CompletableFuture<Void> putAsync(T item) {
        QueueWriter.Entry entry = new QueueWriter.Entry(PREFIX, codec.encode(item));
        return context.call(view -> Futures.mapped(writer.put(view, List.of(entry)), added -> null));
    }

    /**
     * Adds items to the tail of the queue, in transactions of up to 500 items. If a transaction fails, the items from
     * earlier transactions remain in the queue.
     *
     * @throws QueueFullException if the queue does not have room for all the items
     */
    public void putAll(List<T> items) {
        context.awaitWrite("putAll", path, () -> putAllAsync(items));
    }

    /** Asynchronous version of {@link #putAll}. */
    @CheckReturnValue
    public CompletableFuture<Void> putAllAsync(List<T> items) {
        List<QueueWriter.Entry> entries = new ArrayList<>(items.size());
        items.forEach(item -> entries.add(new QueueWriter.Entry(PREFIX, codec.encode(item))));
        return context.call(view -> Futures.mapped(writer.put(view, entries), added -> null));
    }

    /**
     * Removes and returns the first item, waiting for one if necessary.
     *
     * @throws DeadlineExceededException if no item became available before the timeout
     */
    public T take(Duration timeout) throws InterruptedException {
        return poll(Arguments.positive(timeout)).orElseThrow(() -> Failures.withStackTrace(noItem(timeout)));
    }

    /** Asynchronous version of {@link #take}. */
    @CheckReturnValue
    public CompletableFuture<T> takeAsync(Duration timeout) {
        return removeAsync(Arguments.positive(timeout), item -> item.orElseThrow(() -> noItem(timeout)));
    }

    private DeadlineExceededException noItem(Duration timeout) {
        return Failures.waitedTooLong("take", path, client, "no item", timeout);
    }

    /** Removes and returns the first item, if there is one, without waiting. */
    public Optional<T> poll() {
        try {
            return poll(Duration.ZERO);
        } catch (InterruptedException e) {
            // An interrupted poll throws only if it has not removed an item, so report that nothing was applied.
            throw context.interrupted("poll", path, Applied.NO);
        }
    }

    /** Asynchronous version of {@link #poll()}. */
    @CheckReturnValue
    public CompletableFuture<Optional<T>> pollAsync() {
        return pollAsync(Duration.ZERO);
    }

    /**
     * Removes and returns the first item, waiting up to the timeout for one.
     *
     * @param timeout the maximum time to wait; zero behaves like {@link #poll()}
     */
    public Optional<T> poll(Duration timeout) throws InterruptedException {
        context.blocking().checkMayWait(timeout);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        Take take = newTake(timeout);
        context.execute(() -> calls.add(take, timeout));
        try {
            // Wait on a copy of the future, so that an interrupt does not cancel a call that is already removing an
            // item.
            return Futures.await(take.result.copy()).map(this::decode);
        } catch (InterruptedException e) {
            context.execute(() -> take.stop(null));
            boolean hasItem = take.result
                    .handle((item, error) ->
                            error == null ? item.isPresent() : error instanceof ItemOutcomeUnknownException)
                    .join();
            if (!hasItem) {
                throw e;
            }
            try {
                return Futures.await(take.result).map(this::decode);
            } finally {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Asynchronous version of {@link #poll(Duration)}. */
    @CheckReturnValue
    public CompletableFuture<Optional<T>> pollAsync(Duration timeout) {
        return removeAsync(timeout, Function.identity());
    }

    private <R> CompletableFuture<R> removeAsync(Duration timeout, Function<Optional<T>, R> toResult) {
        Take take = newTake(timeout);
        CompletableFuture<Optional<byte[]>> removed =
                context.callNow(() -> calls.addWhenRoom(take, timeout), item -> take.restore());
        // The user's codec runs on the callback thread.
        return Futures.mapped(
                removed, item -> toResult.apply(item.map(this::decode)), late -> context.execute(take::restore));
    }

    private Take newTake(Duration timeout) {
        Arguments.notNegative("timeout", timeout);
        return new Take(!timeout.isZero());
    }

    private T decode(byte[] item) {
        return ItemCodec.valueOf(item, codec, Failures.context("take", path, client));
    }

    private CompletableFuture<NodeData> read(String name) {
        return client.getDataAsync(ZnodePath.child(path, name));
    }

    /**
     * Returns the number of items, taking into account all that were put before this call. Apache ZooKeeper can return
     * a stale count shortly after a leader change.
     */
    public int size() {
        return context.awaitRead("size", path, this::sizeAsync);
    }

    /** Asynchronous version of {@link #size}. */
    @CheckReturnValue
    public CompletableFuture<Integer> sizeAsync() {
        return context.call(() -> writer.confirmedSize());
    }

    /**
     * Closes this queue object for consuming. Waiting and subsequent calls that take an item fail with
     * {@link IllegalStateException}; {@code put} still works.
     */
    @Override
    public void close() {
        context.execute(() -> {
            calls.close();
            watch.close();
        });
    }

    /** Keeps the index. */
    private final class Items implements QueueWatch.Target {
        @Override
        public CompletableFuture<QueueIndex> readIndex() {
            return QueueLayout.names(client, path)
                    .thenCombine(
                            collisions.checkTake(),
                            (names, done) -> names.stream()
                                    .filter(name -> name.startsWith(PREFIX))
                                    .toList())
                    .thenCompose(items -> watch.buildIndex(items.size(), () -> QueueIndex.ofItems(items)));
        }

        @Override
        public void replaceIndex(QueueIndex listed) {
            listed.inherit(index);
            index = listed;
        }

        @Override
        public void apply(String node, boolean exists) {
            String name = ZnodePath.name(node);
            if (ZnodePath.parent(node).equals(path) && name.startsWith(PREFIX)) {
                index.setItem(name, exists);
            }
        }
    }

    /** Pairs the waiting calls with free items. Runs whenever either may have changed. */
    private void choose() {
        while (calls.size() > 0 && watch.refresh(!index.hasFree())) {
            index.restoreDeferredIfNoneFree();
            String name = index.firstFree();
            if (name == null) {
                calls.expire(0);
                return;
            }
            index.setReserved(name, true);
            calls.dequeue().claim(name);
        }
    }

    /**
     * Prefetches the next items. The reads are batched into one request, and sent after the removal that the caller is
     * waiting for.
     */
    private void readNext() {
        List<String> upcoming = index.firstFree(READ_AHEAD);
        if (readAhead.size() > 2 * READ_AHEAD) {
            // Drop the prefetched reads of items that other clients have taken.
            readAhead.keySet().retainAll(new HashSet<>(upcoming));
        }
        if (upcoming.stream().filter(readAhead::containsKey).count() <= Math.min(READ_AHEAD / 2, upcoming.size() - 1)) {
            upcoming.forEach(next -> readAhead.computeIfAbsent(next, this::read));
        }
    }

    /**
     * Puts a removed item back in its old place. The znode gets its old name plus a unique suffix, which keeps the
     * order. The old name itself is not safe: another consumer may still have a request for it in flight, and a
     * recreated parent reuses sequence numbers.
     */
    private CompletableFuture<?> recreate(String name, byte[] item) {
        int suffix = name.indexOf(RESTORED);
        String restored = (suffix < 0 ? name : name.substring(0, suffix)) + RESTORED + UUID.randomUUID();
        QueueWriter.Entry entry = new QueueWriter.Entry(restored, item);
        BatonClient patient = context.clientForCall(() -> false).withTimeout(RESTORE_TIMEOUT);
        return Requests.retryUnapplied(
                        patient, view -> writer.restore(view, view.transaction(), entry, CreateMode.PERSISTENT))
                .whenComplete((done, error) -> {
                    if (error != null) {
                        LOG.error(
                                "a cancelled call has removed an item, which may now be lost path={} name={}",
                                path,
                                restored,
                                error);
                    }
                });
    }

    /** The state of one call to {@link SimpleQueue#take} or {@link SimpleQueue#poll}. */
    private final class Take extends WaitingCalls.Call<byte[]> {
        private final boolean waits;

        private boolean deleting;
        private boolean late;
        private @Nullable Throwable lateError;

        /** The action that recreates the removed item, or null if this call has not removed one yet. */
        private @Nullable Runnable restoration;

        /** Completes when the current removal has failed or has been undone. Used only after a cancellation. */
        private CompletableFuture<Void> undone = CompletableFuture.completedFuture(null);

        Take(boolean waits) {
            this.waits = waits;
            result.whenComplete((item, error) -> {
                if (deleting && result.isCancelled()) {
                    delayCloseUntilUndone();
                }
            });
        }

        /**
         * Delays closing the client until a cancelled removal has been undone. Applications often close the client
         * right after cancelling their calls, and that must not lose the item.
         */
        private void delayCloseUntilUndone() {
            if (undone.isDone()) {
                undone = new CompletableFuture<>();
                context.delayCloseUntil(undone);
            }
        }

        /** If the call is removing an item, it first waits for the outcome, because the item would otherwise be lost. */
        @Override
        public void stop(@Nullable Throwable error) {
            late = true;
            lateError = error;
            if (!deleting) {
                super.stop(error);
            }
        }

        /** Puts the item back if this call has removed one, because the caller has cancelled the future. */
        void restore() {
            if (restoration != null) {
                delayCloseUntilUndone();
                restoration.run();
            }
        }

        /**
         * Returns whether this call may still remove an item. It must not once it has completed or has been told to
         * stop, for example on a timeout or an interrupt.
         */
        private boolean mayDelete() {
            deleting = !late && !result.isDone();
            return deleting;
        }

        /** Reads an item and then removes it. If it were removed first, a lost reply would lose the item. */
        void claim(String name) {
            long generation = watch.generation();
            if (readAheadGeneration != generation) {
                readAheadGeneration = generation;
                readAhead.clear();
            }
            CompletableFuture<NodeData> read = readAhead.remove(name);
            // Do not use a prefetched read if the sequence counter is exhausted, because a producer that keeps adding
            // items then gives them all the same name.
            if (read == null || read.isCompletedExceptionally() || QueuePosition.isExhausted(name)) {
                read = read(name);
            }
            read.thenCompose(item -> delete(name, item, generation))
                    .exceptionally(error -> notRemoved(CallbackFuture.unwrapped(error), /* ofItem= */ true))
                    // Continue in a later task, because choose() is still running if no request was sent.
                    .thenAccept(outcome -> context.execute(() -> claimEnded(name, outcome)));
            readNext();
        }

        private CompletableFuture<ClaimOutcome> delete(String name, NodeData item, long generation) {
            // A delete identifies a znode only by path, and names repeat after the queue has been recreated. So it is
            // not sent, or sent again, once that may have happened.
            BooleanSupplier outdated = () -> generation != watch.generation();
            if (outdated.getAsBoolean() || !mayDelete()) {
                return CompletableFuture.completedFuture(Lost.WITHDRAWN);
            }
            return context.clientForCall(outdated)
                    .deleteAsync(ZnodePath.child(path, name))
                    .thenCompose(deleted -> outdated.getAsBoolean()
                            ? takenUnlessRecreated(name, item)
                            : CompletableFuture.completedFuture(Taken.of(item)))
                    .exceptionally(wrapped -> {
                        Throwable error = CallbackFuture.unwrapped(wrapped);
                        // A znode with children cannot be deleted. Other errors, such as a missing permission, apply to
                        // all items and must not reorder them.
                        return Failures.isOutcomeUnknown(error)
                                ? outcomeUnknown(name, item)
                                : notRemoved(error, /* ofItem= */ error instanceof NotEmptyException);
                    });
        }

        /** Checks that a delete has removed the item that was read, and not one of a recreated queue. */
        private CompletableFuture<ClaimOutcome> takenUnlessRecreated(String name, NodeData item) {
            return client.existsAsync(path).handle((queue, error) -> {
                boolean same = error == null
                        && queue.isPresent()
                        && queue.get().czxid() <= item.stat().czxid();
                return same ? Taken.of(item) : outcomeUnknown(name, item);
            });
        }

        private ClaimOutcome outcomeUnknown(String name, NodeData item) {
            var error = new ItemOutcomeUnknownException(
                    Failures.context("take", ZnodePath.child(path, name), client),
                    Taken.of(item).data());
            return new Failed(error, /* retry= */ false, /* defer= */ false);
        }

        private ClaimOutcome notRemoved(Throwable error, boolean ofItem) {
            if (error instanceof NoNodeException) {
                return Lost.RACE;
            }
            return error instanceof CancellationException ? Lost.WITHDRAWN : Failed.of(error, ofItem);
        }

        private void claimEnded(String name, ClaimOutcome outcome) {
            watch.claimEnded(outcome, index.isClaimable(name));
            index.setReserved(name, false);
            context.execute(SimpleQueue.this::choose);
            if (outcome instanceof Taken taken) {
                handOver(name, taken.data());
                return;
            }
            deleting = false;
            undone.complete(null);
            // Only a call that waits survives failed requests and expired sessions.
            if (outcome instanceof Failed failed && !(waits && failed.retry())) {
                fail(name, failed);
            } else if (late) {
                stop(lateError);
            } else {
                calls.enqueue(this);
            }
        }

        private void handOver(String name, byte[] item) {
            restoration = () -> recreate(name, item).whenComplete((done, error) -> undone.complete(null));
            if (!result.complete(Optional.of(item))) {
                restore();
            }
        }

        private void fail(String name, Failed failed) {
            if (failed.defer()) {
                index.defer(name);
            }
            Throwable error = failed.error();
            if (!result.completeExceptionally(error) && error instanceof ItemOutcomeUnknownException) {
                // The call was cancelled, so just log a warning. Putting the item back could deliver it twice, because
                // another client may be the one that took it.
                LOG.warn("a cancelled call may have removed an item from the queue path={} name={}", path, name, error);
            }
        }
    }

    @Override
    public String toString() {
        return "SimpleQueue[" + path + "]";
    }
}
