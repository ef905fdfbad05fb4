package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.wire.path.ZnodePath;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A summary of a {@link WorkQueue}'s contents. The numbers come from several reads, so they are not an atomic snapshot.
 *
 * @param path the path of the queue
 * @param depth the number of items, including claimed and delayed ones
 * @param claimed the number of items that consumers hold
 * @param delayed the number of items that are not due yet, because of a delay or a backoff
 * @param oldest when the oldest item that is not delayed was added, by the server's clock
 * @param deadLetters the number of dead letters
 */
public record QueueStatus(String path, int depth, int claimed, int delayed, Optional<Instant> oldest, int deadLetters) {
    private static final int SEQUENCE_DIGITS = 10;

    /** Reads the status. Must be called on the event loop. */
    static CompletableFuture<QueueStatus> read(BatonClient client, QueueLayout layout, long nowMillis) {
        CompletableFuture<Void> synced = Requests.syncUnlessReadOnly(client, layout.path);
        CompletableFuture<Optional<NodeChildren>> listing = QueueLayout.list(client, layout.path);
        CompletableFuture<List<String>> claims =
                layout.findClaimPath(client).thenCompose(parent -> QueueLayout.names(client, parent));
        CompletableFuture<List<ItemNote>> notes = layout.listNotes();
        CompletableFuture<List<String>> dead = QueueLayout.names(client, layout.deadPath);
        RecipeContext context = RecipeContext.of(client);
        // Count and sort on a worker, because a long listing would delay pings.
        return CompletableFuture.allOf(synced, listing, claims, notes, dead)
                .thenCompose(done -> context.offload(() -> {
                    Optional<NodeChildren> queue = listing.getNow(Optional.empty());
                    List<String> items = queue.map(NodeChildren::names).orElse(List.of()).stream()
                            .filter(name -> name.startsWith(WorkQueue.PREFIX))
                            .toList();
                    long incarnation = queue.map(found -> found.stat().czxid()).orElse(0L);
                    Set<String> notDue = new HashSet<>();
                    for (ItemNote note : notes.getNow(List.of())) {
                        if (note.incarnation() == incarnation && note.dueMillis() > nowMillis) {
                            notDue.add(note.item());
                        }
                    }
                    List<String> due = new ArrayList<>(items);
                    due.removeIf(name -> notDue.contains(name) || QueueOrder.dueMillis(name) > nowMillis);
                    due.sort(
                            Comparator.comparing(name -> name.substring(Math.max(0, name.length() - SEQUENCE_DIGITS))));
                    Set<String> claimed = new HashSet<>(claims.getNow(List.of()));
                    return new Items(
                            items.size(),
                            (int) items.stream().filter(claimed::contains).count(),
                            due);
                }))
                .thenCompose(items -> oldest(client, layout.path, items.due())
                        .thenApply(oldest -> new QueueStatus(
                                layout.path,
                                items.count(),
                                items.claimed(),
                                items.count() - items.due().size(),
                                oldest,
                                DeadLetterStore.count(dead.getNow(List.of())))));
    }

    /**
     * A summary of the queue's items.
     *
     * @param due the items that are not delayed, oldest first
     */
    private record Items(int count, int claimed, List<String> due) {}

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
