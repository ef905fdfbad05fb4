package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.InternalApi;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.recipes.internal.queue.layout.QueueListing;
import dev.baton.wire.path.ZnodePath;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A summary of a {@link WorkQueue}'s contents. The numbers come from several reads, so they are not an atomic snapshot.
 *
 * @param path the path of the queue
 * @param depth the number of items, including claimed and delayed ones. Unlike {@link WorkQueue#size}, it leaves
 *     out the dead letters that stay in the queue for lack of room
 * @param claimed the number of items that consumers hold, including those that were claimed ahead and wait for a handler
 * @param idleConsumers the number of consumers that wait for an item, up to 64 for each queue object. Curator's
 *     consumers are not included
 * @param delayed the number of items that are not due yet, because of a delay or a backoff
 * @param oldest when the oldest item that is not delayed was added, by the server's clock
 * @param deadLetters the number of dead letters
 * @param failingSince when the first of the {@linkplain WorkQueue#retryingItems items that are being retried} began to
 *     fail. It considers the 100 oldest items that have been tried
 * @param paused whether the queue is {@linkplain WorkQueue#pause paused}
 */
public record QueueStatus(
        String path,
        int depth,
        int claimed,
        int idleConsumers,
        int delayed,
        Optional<Instant> oldest,
        int deadLetters,
        Optional<Instant> failingSince,
        boolean paused) {
    @InternalApi
    public QueueStatus {}

    /** Reads the status. Must be called on the event loop. */
    static CompletableFuture<QueueStatus> read(
            BatonClient client, QueueLayout layout, Retries<?> retries, long nowMillis) {
        CompletableFuture<QueueListing> listed = QueueListing.read(client, layout);
        CompletableFuture<List<String>> dead = QueueLayout.names(client, layout.deadPath);
        CompletableFuture<List<String>> tickets = QueueLayout.names(client, layout.waitersPath);
        // Count on a worker, because a long listing would delay pings.
        return CompletableFuture.allOf(listed, dead, tickets)
                .thenCompose(done -> RecipeContext.of(client).offload(() -> Items.of(listed.join(), nowMillis)))
                .thenCompose(items -> oldest(client, layout.path, items.due())
                        .thenCombine(
                                retries.failingSince(client, listed.join()),
                                (oldest, failingSince) -> new QueueStatus(
                                        layout.path,
                                        items.count() - items.parked(),
                                        items.claimed(),
                                        items.idle(tickets.join().size(), listed.join().paused),
                                        items.count() - items.due().size() - items.parked(),
                                        oldest,
                                        DeadLetterStore.count(dead.join()) + items.parked(),
                                        failingSince,
                                        listed.join().paused)));
    }

    /**
     * A summary of the queue's items.
     *
     * @param due the items that are neither delayed nor parked, oldest first
     */
    private record Items(int count, int claimed, int parked, List<String> due) {
        static Items of(QueueListing listing, long nowMillis) {
            int claimed =
                    (int) listing.items.stream().filter(listing::isClaimed).count();
            int parked = (int) listing.items.stream().filter(listing::isParked).count();
            return new Items(listing.items.size(), claimed, parked, listing.due(nowMillis));
        }

        /** Returns how many of the tickets are those of idle consumers. During a backlog, busy ones have tickets too. */
        int idle(int tickets, boolean paused) {
            return paused || claimed == 0 ? tickets : Math.max(0, tickets - Math.max(0, due.size() - claimed));
        }
    }

    /**
     * Finds the creation time of the oldest item that still exists. Consumers are constantly removing the oldest items,
     * so whenever an item turns out to be gone, the search skips ahead twice as far as before.
     */
    private static CompletableFuture<Optional<Instant>> oldest(BatonClient client, String path, List<String> items) {
        CompletableFuture<Optional<Instant>> oldest = CompletableFuture.completedFuture(Optional.empty());
        for (int i = 0; i < items.size(); i = 2 * i + 1) {
            String item = ZnodePath.child(path, items.get(i));
            oldest = oldest.thenCompose(found -> found.isPresent()
                    ? CompletableFuture.completedFuture(found)
                    : client.existsAsync(item).thenApply(stat -> stat.map(it -> Instant.ofEpochMilli(it.ctime()))));
        }
        return oldest;
    }
}
