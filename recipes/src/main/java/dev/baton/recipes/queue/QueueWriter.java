package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.Transaction;
import dev.baton.client.error.NoNodeException;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Adds items to a queue with a limited size. */
final class QueueWriter {
    private static final Duration PARENT_TIMEOUT = Duration.ofSeconds(15);
    private static final int CHUNK_ITEMS_MAX = 500;
    private static final int CHUNK_BYTES_MAX = 256 * 1024;
    private static final int PUTS_PER_CHECK_MAX = 50;

    private final BatonClient client;
    private final String path;
    private final int maxItems;

    // guarded by this
    private int putsUntilCheck;

    /** An item to add: the beginning of its name, and the data of its znode. */
    record Entry(String prefix, byte[] data) {}

    QueueWriter(BatonClient client, String path, int maxItems) {
        this.client = client;
        this.path = path;
        this.maxItems = maxItems;
    }

    /** Adds an item and returns the name of its znode. */
    CompletableFuture<String> put(Entry entry) {
        String node = path + "/" + entry.prefix();
        return checkRoom(1)
                .thenCompose(checked -> withParent(() ->
                        client.createAsync(node, entry.data(), CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL))))
                .thenApply(created -> ZnodePath.name(created.path()));
    }

    /** Sends a request. If the parent does not exist, creates it and sends the request again. */
    private <T> CompletableFuture<T> withParent(Supplier<CompletableFuture<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        request.get().whenComplete((created, error) -> {
            if (error == null) {
                result.complete(created);
            } else if (error instanceof NoNodeException) {
                RecipeUtils.forward(createParent().thenCompose(done -> withParent(request)), result);
            } else {
                result.completeExceptionally(error);
            }
        });
        return result;
    }

    /** Adds items in several transactions, one after the other, and returns the names of their znodes. */
    CompletableFuture<List<String>> putAll(List<Entry> entries) {
        if (entries.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return checkRoom(entries.size()).thenCompose(checked -> putChunks(entries, new ArrayList<>(entries.size())));
    }

    /** Adds the entries that have no name yet. */
    private CompletableFuture<List<String>> putChunks(List<Entry> entries, List<String> names) {
        int from = names.size();
        if (from >= entries.size()) {
            return CompletableFuture.completedFuture(List.copyOf(names));
        }
        Transaction chunk = client.transaction();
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
        return withParent(transaction::commitAsync).thenCompose(done -> {
            for (int i = 0; i < transaction.size(); i++) {
                names.add(ZnodePath.name(done.created(i).path()));
            }
            return putChunks(entries, names);
        });
    }

    /**
     * Creates the queue's znode. It is not a container. After the removal of a container, the sequence numbers would
     * begin again, and a new item could have an old name. The client repeats the request until it knows the outcome.
     * Otherwise a lost reply would leave the caller in doubt about items that the client has never sent.
     */
    private CompletableFuture<Void> createParent() {
        return RecipeUtils.retry(
                PARENT_TIMEOUT,
                () -> RecipeUtils.ensureExists(
                        client,
                        path,
                        new byte[0],
                        CreateOptions.of(CreateMode.PERSISTENT).withParents()));
    }

    /**
     * Fails if the queue has no room. Asks the ensemble for the size after some items, and more often when the queue is
     * nearly full.
     */
    private CompletableFuture<Void> checkRoom(int items) {
        synchronized (this) {
            putsUntilCheck -= items;
            if (putsUntilCheck >= 0) {
                return CompletableFuture.completedFuture(null);
            }
        }
        // The server may lag behind and count items that consumers have removed.
        return size().thenCompose(
                        size -> size + items > maxItems ? confirmedSize() : CompletableFuture.completedFuture(size))
                .thenCompose(size -> {
                    if (size + items > maxItems) {
                        return CompletableFuture.failedFuture(
                                new QueueFullException(RecipeUtils.context("put", path, client), size, maxItems));
                    }
                    synchronized (this) {
                        putsUntilCheck = Math.min(PUTS_PER_CHECK_MAX, (maxItems - size) / 4) - items;
                    }
                    return CompletableFuture.completedFuture(null);
                });
    }

    /** Returns the number of items, with all that were added before this call. */
    CompletableFuture<Integer> confirmedSize() {
        CompletableFuture<?> synced = client.syncAsync(path);
        return RecipeUtils.unwrapFailures(size().thenCombine(synced, (size, done) -> size));
    }

    private CompletableFuture<Integer> size() {
        return client.existsAsync(path)
                .thenApply(stat -> stat.map(found -> found.numChildren()).orElse(0));
    }
}
