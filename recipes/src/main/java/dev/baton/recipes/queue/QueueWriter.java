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
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.node.SequenceExhaustedException;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Adds items to a bounded queue. Confined to the event loop. */
final class QueueWriter {
    private static final Duration PARENT_TIMEOUT = Duration.ofSeconds(15);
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

    private final BatonClient client;
    private final String path;
    private final int maxItems;
    private final int reserveBytes;
    private final DueTimeCheck dueTimeCheck;

    private int putsUntilCheck;

    /** The number of items that have passed the size check so far. */
    private long admitted;

    /**
     * The number of items that have passed the size check and have since been sent or abandoned. Items that have passed
     * the check but are still unsent are missing from the queue size that the server reports.
     */
    private long sent;

    /** An item to add: its name prefix and its znode's data. */
    record Entry(String prefix, byte[] data) {}

    /**
     * Creates a writer.
     *
     * @param prefixLength the length of an item's name without its sequence number
     * @param reserveBytes how much of a frame an item must leave free for the requests that handle it later
     */
    QueueWriter(
            BatonClient client,
            String path,
            int maxItems,
            int prefixLength,
            int reserveBytes,
            DueTimeCheck dueTimeCheck) {
        // Leave a tenth of the frame free, because the size limit is approximate.
        int frameBytes = RecipeContext.of(client).maxFrameBytes();
        long listable = frameBytes * 9L / 10 / (prefixLength + NAME_OVERHEAD_BYTES);
        if (maxItems > listable) {
            throw new IllegalArgumentException("maxItems of the queue " + path + " is " + maxItems
                    + ", but a consumer can list only " + listable + " items with maxFrameBytes=" + frameBytes
                    + "; lower the limit, split the queue, or raise maxFrameBytes in all its clients");
        }
        this.client = client;
        this.path = path;
        this.maxItems = maxItems;
        this.reserveBytes = Math.max(REPLY_OVERHEAD_BYTES, Math.min(reserveBytes, frameBytes / 2));
        this.dueTimeCheck = dueTimeCheck;
    }

    /** Adds an item and returns the name of its znode. */
    CompletableFuture<String> put(BatonClient view, Entry entry) {
        String node = path + "/" + entry.prefix();
        long beforeMillis = dueTimeCheck.nowMillis();
        if (!isReadable(entry)) {
            return tooLarge(entry);
        }
        return checkRoom(1)
                .thenCompose(checked -> withParent(
                        view,
                        1,
                        () -> view.createAsync(node, entry.data(), CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL))))
                .thenApply(created -> nameOfNew(created.path(), beforeMillis));
    }

    /**
     * Adds an item in the same transaction as other operations, whose failures are propagated. Does not check the
     * item's size.
     */
    CompletableFuture<CreateResult> putAfter(Transaction first, BatonClient view, Entry entry) {
        Transaction both = first.create(
                path + "/" + entry.prefix(), entry.data(), CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL));
        return checkRoom(1)
                .thenCompose(checked -> withParent(view, 1, first.size(), both::commitAsync))
                .thenApply(done -> done.created(first.size()));
    }

    private String nameOfNew(String item, long beforeMillis) {
        dueTimeCheck.compareWith(item, beforeMillis);
        return ZnodePath.name(item);
    }

    /** Creates an item with a given name, ignoring the size limit because the item was in the queue before. */
    CompletableFuture<Void> restore(String node, byte[] data) {
        return withParent(client, 0, () -> client.createAsync(node, data)).thenRun(() -> {});
    }

    /** Sends a request that creates items. If the parent does not exist, creates it and sends the request again. */
    private <T> CompletableFuture<T> withParent(BatonClient view, int items, Supplier<CompletableFuture<T>> request) {
        return withParent(view, items, NoNodeException.NO_INDEX, request);
    }

    /** Like the overload above, but for a transaction whose item creations start at index {@code firstItem}. */
    private <T> CompletableFuture<T> withParent(
            BatonClient view, int items, int firstItem, Supplier<CompletableFuture<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        countSent(items);
        request.get().whenComplete((created, error) -> {
            if (error == null) {
                result.complete(created);
            } else if (error instanceof NoNodeException missing && missing.opIndex() >= firstItem) {
                readmit(items);
                Futures.forward(
                        createParent(view)
                                .whenComplete((done, failure) -> countSent(failure == null ? 0 : items))
                                .thenCompose(done -> withParent(view, items, firstItem, request)),
                        result);
            } else {
                result.completeExceptionally(error);
            }
        });
        return result;
    }

    /**
     * Returns whether the item can be read back. A reply can be larger than the request, so an item that barely fits
     * into a request could be stuck in the queue forever.
     */
    boolean isReadable(Entry entry) {
        return entry.data().length <= RecipeContext.of(client).maxFrameBytes() - reserveBytes;
    }

    <T> CompletableFuture<T> tooLarge(Entry entry) {
        return CompletableFuture.failedFuture(new RequestTooLargeException(
                Failures.context("put", path, client),
                (long) entry.data().length + reserveBytes,
                RecipeContext.of(client).maxFrameBytes()));
    }

    /**
     * Counts items as unsent again after the request to create them has failed, so that size checks in progress include
     * those items too.
     */
    private void readmit(int items) {
        admitted += items;
    }

    private void countSent(int items) {
        sent += items;
    }

    /** Adds items in several transactions, one after the other, and returns the names of their znodes. */
    CompletableFuture<List<String>> putAll(BatonClient view, List<Entry> entries) {
        if (entries.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        for (Entry entry : entries) {
            if (!isReadable(entry)) {
                return tooLarge(entry);
            }
        }
        return checkRoom(entries.size())
                .thenCompose(checked -> putChunks(view, entries, new ArrayList<>(entries.size())));
    }

    /** Adds the entries that have not been added yet, one transaction at a time. */
    private CompletableFuture<List<String>> putChunks(BatonClient view, List<Entry> entries, List<String> names) {
        int from = names.size();
        if (from >= entries.size()) {
            return CompletableFuture.completedFuture(List.copyOf(names));
        }
        Transaction chunk = view.transaction();
        int bytes = 0;
        int to = from;
        while (to < entries.size() && to - from < CHUNK_ITEMS_MAX) {
            Entry entry = entries.get(to);
            bytes += entry.data().length;
            if (to > from && bytes > CHUNK_BYTES_MAX) {
                break;
            }
            chunk = chunk.create(
                    path + "/" + entry.prefix(), entry.data(), CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL));
            to++;
        }
        Transaction transaction = chunk;
        long beforeMillis = dueTimeCheck.nowMillis();
        int remaining = entries.size() - to;
        var committed = withParent(view, transaction.size(), transaction::commitAsync)
                .whenComplete((done, error) -> countSent(error == null ? 0 : remaining));
        return committed.thenCompose(done -> {
            for (int i = 0; i < transaction.size(); i++) {
                names.add(nameOfNew(done.created(i).path(), beforeMillis));
            }
            return putChunks(view, entries, names);
        });
    }

    /**
     * Creates the queue's znode. It is not a container, because removing a container would restart the sequence
     * numbers, and a new item could get an old name.
     */
    private CompletableFuture<Void> createParent(BatonClient view) {
        return createParents(() -> Requests.ensureExists(
                view, path, new byte[0], CreateOptions.of(CreateMode.PERSISTENT).withParents()));
    }

    /**
     * Creates the parent znodes that a put needs, with retries. A failure is never reported as an unknown outcome,
     * because no item has been sent yet.
     */
    <T> CompletableFuture<T> createParents(Supplier<CompletableFuture<T>> creation) {
        return Requests.retry(client, PARENT_TIMEOUT, creation).exceptionallyCompose(error -> {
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

    /**
     * Fails if the queue is full. Reads the size from the ensemble only periodically, and more often when the queue is
     * nearly full.
     */
    private CompletableFuture<Void> checkRoom(int items) {
        putsUntilCheck -= items;
        if (putsUntilCheck >= 0) {
            admitted += items;
            return CompletableFuture.completedFuture(null);
        }
        return checkSize(items, false);
    }

    private CompletableFuture<Void> checkSize(int items, boolean confirmed) {
        long sentBefore = sent;
        return (confirmed ? confirmedSize() : sizeBeforePut(items)).thenCompose(stored -> {
            // Concurrent puts all read the same queue size, so each put must also count the unsent items that earlier
            // puts are about to add.
            long size = stored + admitted - sentBefore;
            if (size + items <= maxItems) {
                admitted += items;
                putsUntilCheck = (int) Math.min(PUTS_PER_CHECK_MAX, (maxItems - size) / 4) - items;
                return CompletableFuture.completedFuture(null);
            }
            // Before reporting a full queue, confirm its size: a lagging server may still count items that consumers
            // have removed.
            return confirmed
                    ? CompletableFuture.failedFuture(
                            new QueueFullException(Failures.context("put", path, client), (int) size, maxItems))
                    : checkSize(items, true);
        });
    }

    /**
     * Returns the number of items, or fails if the sequence counter is nearly exhausted, which would give items
     * duplicate names.
     */
    private CompletableFuture<Integer> sizeBeforePut(int items) {
        return client.existsAsync(path).thenApply(stat -> {
            if (stat.isEmpty()) {
                return 0;
            }
            Stat queue = stat.get();
            // cversion counts both creations and deletions, so it overflows before the sequence counter does. Read it
            // as unsigned.
            long created = Integer.toUnsignedLong(queue.cversion() + queue.numChildren()) / 2;
            if (created + items > Integer.MAX_VALUE - SEQUENCE_RESERVE) {
                throw new SequenceExhaustedException(Failures.context("put", path, client));
            }
            return queue.numChildren();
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
