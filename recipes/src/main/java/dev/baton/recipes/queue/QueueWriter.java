package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.Transaction;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.node.SequenceExhaustedException;
import dev.baton.recipes.internal.queue.layout.QueueCollisions;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Adds items to a bounded queue, in the order of the calls. Puts are pipelined, but wait behind a check of the queue's
 * size and behind a put that needs further transactions. Confined to the event loop.
 */
final class QueueWriter {
    private static final int CHUNK_ITEMS_MAX = 500;
    private static final int CHUNK_BYTES_MAX = 256 * 1024;
    private static final int PUTS_PER_CHECK_MAX = 50;
    /**
     * How many sequence numbers to leave unused before reporting the counter as exhausted. This is a safety margin for
     * the items that producers add between two checks.
     */
    private static final int SEQUENCE_RESERVE = 1_000_000;

    /** The bytes per name in a listing, besides the prefix: the length field and the sequence number. */
    private static final int NAME_OVERHEAD_BYTES = 4 + 10;

    /** The bytes in a read reply besides the data: the header, the length field and the stat. */
    private static final int REPLY_OVERHEAD_BYTES = 16 + 4 + 68;

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final QueueCollisions collisions;
    private final int maxItems;
    private final int reserveBytes;

    /** The puts that have items to send, by their numbers. */
    private final NavigableMap<Long, Put> waiting = new TreeMap<>();

    private long calls;

    /** Whether the waiting puts must wait for a reply. */
    private boolean busy;

    /** The number of items that may be added before the next check. If it is negative, the queue's znode is missing. */
    private int itemsUntilCheck;

    /** An item to add: its name prefix and its znode's data. */
    record Entry(String prefix, byte[] data) {}

    /**
     * Creates a writer.
     *
     * @param maxRestored how far {@link #restore} can exceed {@code maxItems}
     * @param prefixLength the length of an item's name without its sequence number
     * @param reserveBytes how much of a frame an item must leave free for the requests that handle it later
     */
    QueueWriter(
            BatonClient client,
            String path,
            QueueCollisions collisions,
            int maxItems,
            int maxRestored,
            int prefixLength,
            int reserveBytes) {
        // Leave a tenth of the frame free, because the size limit is approximate.
        int frameBytes = RecipeContext.of(client).maxFrameBytes();
        long listable = frameBytes * 9L / 10 / (prefixLength + NAME_OVERHEAD_BYTES);
        if (maxItems > listable - maxRestored) {
            throw new IllegalArgumentException(
                    "maxItems of the queue " + path + " is " + maxItems
                            + (maxRestored == 0 ? "" : ", and a requeue can add maxDeadLetters=" + maxRestored)
                            + ", but a consumer can list only " + listable + " items with maxFrameBytes=" + frameBytes
                            + "; lower the limit, split the queue, or raise maxFrameBytes in all its clients and, on ZooKeeper, the servers' jute.maxbuffer");
        }
        this.context = RecipeContext.of(client);
        this.client = client;
        this.path = path;
        this.collisions = collisions;
        this.maxItems = maxItems;
        this.reserveBytes = Math.max(REPLY_OVERHEAD_BYTES, Math.min(reserveBytes, frameBytes / 2));
    }

    /** The znodes that one transaction has created for the given entries. */
    record Chunk(List<Entry> entries, List<CreateResult> created) {}

    /** Adds items, in as many transactions as necessary. */
    CompletableFuture<List<Chunk>> put(BatonClient view, List<Entry> entries) {
        for (Entry entry : entries) {
            if (!isReadable(entry)) {
                return tooLarge(entry);
            }
        }
        return entries.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : new Put(view, view.transaction(), entries, CreateMode.PERSISTENT_SEQUENTIAL, /* limited= */ true)
                        .start();
    }

    /**
     * Adds an item that was in the queue before, in the same transaction as other operations. The size limit does not
     * apply, because the item has been accepted once.
     */
    CompletableFuture<List<Chunk>> restore(BatonClient view, Transaction first, Entry entry, CreateMode mode) {
        return new Put(view, first, List.of(entry), mode, /* limited= */ false).start();
    }

    /** One call that adds items. */
    private final class Put {
        final long number = calls++;
        final CompletableFuture<List<Chunk>> result = new CompletableFuture<>();
        private final BatonClient view;
        private final Transaction first;
        private final CreateMode mode;
        private final boolean limited;
        private final List<Chunk> chunks = new ArrayList<>();
        private List<Entry> unsent;

        /** Whether the queue was found to have room for the items. */
        boolean admitted;

        Put(BatonClient view, Transaction first, List<Entry> entries, CreateMode mode, boolean limited) {
            this.view = view;
            this.first = first;
            this.unsent = entries;
            this.mode = mode;
            this.limited = limited;
        }

        /** Returns the number of items that count toward the size limit. */
        int items() {
            return limited ? unsent.size() : 0;
        }

        CompletableFuture<List<Chunk>> start() {
            result.whenComplete((done, error) -> waiting.remove(number));
            waiting.put(number, this);
            proceed();
            if (waiting.containsKey(number)) {
                context.occupyRoomUntil(result);
                context.onTimeout(result, view.operationTimeout(), () -> {
                    // A request that has been sent times out by itself, and knows whether it may have been applied.
                    if (waiting.containsKey(number) && chunks.isEmpty()) {
                        result.completeExceptionally(
                                Failures.deadlineExceeded(Failures.context("put", path, client), client));
                    }
                });
            }
            return result;
        }

        void send() {
            List<Entry> entries = unsent.subList(0, nextChunkSize());
            boolean more = entries.size() < unsent.size();
            busy = more;
            Futures.futureOf(() -> create(entries)).whenComplete((created, wrapped) -> {
                Throwable error = wrapped == null ? null : CallbackFuture.unwrapped(wrapped);
                if (error == null) {
                    chunks.add(new Chunk(entries, created));
                    unsent = unsent.subList(entries.size(), unsent.size());
                } else if (error instanceof NoNodeException missing && isOfItem(missing.opIndex())) {
                    admitted = false;
                    itemsUntilCheck = -1;
                } else {
                    result.completeExceptionally(error);
                }
                if (unsent.isEmpty()) {
                    result.complete(chunks);
                } else if (!result.isDone()) {
                    waiting.put(number, this);
                }
                busy &= !more;
                if (!waiting.isEmpty()) {
                    context.execute(QueueWriter.this::proceed);
                }
            });
        }

        private boolean isOfItem(int opIndex) {
            return opIndex == NoNodeException.NO_INDEX || opIndex >= first.size();
        }

        private int nextChunkSize() {
            int size = 1;
            long bytes = unsent.get(0).data().length;
            while (size < Math.min(unsent.size(), CHUNK_ITEMS_MAX)) {
                bytes += unsent.get(size).data().length;
                if (bytes > CHUNK_BYTES_MAX) {
                    break;
                }
                size++;
            }
            return size;
        }

        private CompletableFuture<List<CreateResult>> create(List<Entry> entries) {
            CreateOptions options = CreateOptions.of(mode);
            if (first.size() == 0 && entries.size() == 1) {
                Entry entry = entries.get(0);
                return view.createAsync(path + "/" + entry.prefix(), entry.data(), options)
                        .thenApply(List::of);
            }
            Transaction all = first;
            for (Entry entry : entries) {
                all = all.create(path + "/" + entry.prefix(), entry.data(), options);
            }
            return all.commitAsync()
                    .thenApply(done -> IntStream.range(first.size(), done.size())
                            .mapToObj(done::created)
                            .toList());
        }
    }

    /** Sends the waiting puts. Reads the queue's size only periodically, and more often when it is nearly full. */
    private void proceed() {
        while (!busy && !waiting.isEmpty()) {
            Put next = waiting.firstEntry().getValue();
            if (!next.admitted && next.items() > itemsUntilCheck) {
                check(/* confirmed= */ false);
                return;
            }
            itemsUntilCheck -= next.admitted ? 0 : next.items();
            next.admitted = true;
            waiting.remove(next.number);
            next.send();
        }
    }

    /**
     * Reads the queue's size, creating its znode if necessary, and admits the waiting puts. The server answers after
     * the puts that were sent before, so the size includes them.
     */
    private void check(boolean confirmed) {
        busy = true;
        long callsBefore = calls;
        CompletableFuture<?> synced =
                confirmed ? Requests.syncUnlessReadOnly(client, path) : CompletableFuture.completedFuture(null);
        client.existsAsync(path)
                .thenCombine(synced, (stat, done) -> stat)
                .thenCombine(collisions.checkPut(), (stat, done) -> stat)
                .thenCompose(stat -> stat.isPresent()
                        ? CompletableFuture.completedFuture(stat)
                        : createParent().thenApply(done -> stat))
                .whenComplete((stat, error) -> context.execute(() -> {
                    if (error != null) {
                        List.copyOf(waiting.headMap(callsBefore).values())
                                .forEach(put -> put.result.completeExceptionally(CallbackFuture.unwrapped(error)));
                    } else if (!admit(stat, confirmed ? callsBefore : 0)
                            && !waiting.firstEntry().getValue().admitted) {
                        // Before reporting a full queue, confirm its size: a lagging server may still count items that
                        // consumers have removed.
                        check(/* confirmed= */ true);
                        return;
                    }
                    busy = false;
                    proceed();
                }));
    }

    /**
     * Admits the waiting puts that fit into the queue.
     *
     * @param confirmedCalls the number of calls for which the size is recent enough to reject them
     * @return false if a later call does not fit
     */
    private boolean admit(Optional<Stat> queue, long confirmedCalls) {
        long size = queue.map(Stat::numChildren).orElse(0);
        // cversion counts both creations and deletions, so it overflows before the sequence counter does. Read it as
        // unsigned.
        long sequence = queue.map(stat -> Integer.toUnsignedLong(stat.cversion() + stat.numChildren()) / 2)
                .orElse(0L);
        ErrorContext failed = Failures.context("put", path, client);
        itemsUntilCheck = 0;
        for (Put put : List.copyOf(waiting.values())) {
            int items = put.items();
            if (items > 0 && sequence + items > Integer.MAX_VALUE - SEQUENCE_RESERVE) {
                put.result.completeExceptionally(new SequenceExhaustedException(failed)); // names would repeat
            } else if (items == 0 || size + items <= maxItems) {
                put.admitted = true;
                size += items;
            } else if (put.number < confirmedCalls) {
                put.result.completeExceptionally(new QueueFullException(failed, (int) size, maxItems));
            } else {
                return false;
            }
        }
        if (sequence <= Integer.MAX_VALUE - SEQUENCE_RESERVE - PUTS_PER_CHECK_MAX) {
            itemsUntilCheck = (int) Math.max(0, Math.min(PUTS_PER_CHECK_MAX, (maxItems - size) / 4) - 1);
        }
        return true;
    }

    /**
     * Returns whether the item can be read back. A reply can be larger than the request, so an item that barely fits
     * into a request could be stuck in the queue forever.
     */
    boolean isReadable(Entry entry) {
        return entry.data().length <= context.maxFrameBytes() - reserveBytes;
    }

    <T> CompletableFuture<T> tooLarge(Entry entry) {
        return CompletableFuture.failedFuture(new RequestTooLargeException(
                Failures.context("put", path, client),
                (long) entry.data().length + reserveBytes,
                context.maxFrameBytes()));
    }

    /**
     * Creates the queue's znode. It is not a container, because removing a container would restart the sequence
     * numbers, and a new item could get an old name.
     * A failure is never reported as an unknown outcome, because no item has been sent yet.
     */
    private CompletableFuture<Void> createParent() {
        BatonClient view = context.clientUntil(waiting::isEmpty);
        return Requests.retry(
                        client,
                        client.operationTimeout(),
                        () -> Requests.ensureExists(view, path, new byte[0], QueueLayout.PARENT))
                .exceptionallyCompose(error -> {
                    if (!Failures.isOutcomeUnknown(error)) {
                        return CompletableFuture.failedFuture(error);
                    }
                    ErrorContext put = Failures.context("put", path, client);
                    return CompletableFuture.failedFuture(
                            error instanceof ClientClosedException
                                    ? new ClientClosedException(put, Applied.NO)
                                    : Failures.deadlineExceeded(put, client));
                });
    }

    /** Returns the number of items, including all that were added before this call. */
    CompletableFuture<Integer> confirmedSize() {
        CompletableFuture<?> synced = Requests.syncUnlessReadOnly(client, path);
        return Futures.unwrapFailures(size().thenCombine(synced, (size, done) -> size));
    }

    private CompletableFuture<Integer> size() {
        return client.existsAsync(path)
                .thenApply(stat -> stat.map(found -> found.numChildren()).orElse(0));
    }
}
