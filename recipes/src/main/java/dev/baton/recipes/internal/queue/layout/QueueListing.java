package dev.baton.recipes.internal.queue.layout;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.Requests;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * What the names of a queue's znodes tell about its items. It comes from several reads, so it is not an atomic snapshot.
 * Immutable.
 */
public final class QueueListing {
    /** The items, oldest first. */
    public final List<String> items;

    /** The czxid of the queue's znode. */
    public final long incarnation;

    /** Changes whenever an item is added or removed. */
    public final long itemsZxid;

    /** Any claim that is missing from this listing, and has not ended before it, has a larger zxid. */
    public final long claimsZxid;

    public final boolean paused;

    private final Set<String> claims;
    private final Set<String> attempted = new HashSet<>();
    private final Map<String, ItemNote> delays = new HashMap<>();

    private QueueListing(
            Optional<NodeChildren> queue, Optional<NodeChildren> claims, List<ItemNote> notes, boolean paused) {
        this.items = queue.map(NodeChildren::names).orElse(List.of()).stream()
                .filter(name -> name.startsWith(QueueLayout.PREFIX))
                .sorted(Comparator.comparing(QueueLayout::sequenceOf))
                .toList();
        this.incarnation = queue.map(found -> found.stat().czxid()).orElse(0L);
        this.itemsZxid = queue.map(found -> found.stat().pzxid()).orElse(0L);
        this.claimsZxid = claims.map(found -> found.stat().pzxid()).orElse(0L);
        this.claims = new HashSet<>(claims.map(NodeChildren::names).orElse(List.of()));
        this.paused = paused;
        for (ItemNote note :
                notes.stream().filter(QueueLayout.isOfAnItemIn(queue)).toList()) {
            if (note.isDelay()) {
                delays.merge(note.item(), note, (one, other) -> one.dueMillis() > other.dueMillis() ? one : other);
            } else {
                attempted.add(note.item());
            }
        }
    }

    /** Lists a queue, with all changes from before this call. Must be called on the event loop. */
    public static CompletableFuture<QueueListing> read(BatonClient client, QueueLayout layout) {
        CompletableFuture<Void> synced = Requests.syncUnlessReadOnly(client, layout.path);
        CompletableFuture<Optional<NodeChildren>> queue = QueueLayout.list(client, layout.path);
        CompletableFuture<Optional<NodeChildren>> claims =
                layout.findClaimPath(client).thenCompose(parent -> QueueLayout.list(client, parent));
        CompletableFuture<List<ItemNote>> notes = layout.listNotes();
        CompletableFuture<Boolean> paused = layout.isPaused(client);
        // Sort on a worker, because a long listing would delay pings.
        return CompletableFuture.allOf(synced, queue, claims, notes, paused)
                .thenCompose(done -> RecipeContext.of(client)
                        .offload(() -> new QueueListing(queue.join(), claims.join(), notes.join(), paused.join())));
    }

    public boolean isClaimed(String item) {
        return claims.contains(item);
    }

    /** Returns whether an item is a dead letter that has stayed in the queue. */
    public boolean isParked(String item) {
        return retryMillis(item) == Long.MAX_VALUE;
    }

    /** Returns when an item's backoff ends, or 0 if it has none. */
    public long retryMillis(String item) {
        ItemNote delay = delays.get(item);
        return delay == null ? 0 : delay.dueMillis();
    }

    /** Returns the backoffs that have not ended yet. */
    public List<ItemNote> backoffs(long nowMillis) {
        return delays.values().stream()
                .filter(note -> !note.isParked() && note.dueMillis() > nowMillis)
                .toList();
    }

    /** Returns the items that have been claimed at least once, and are no dead letters, oldest first. */
    public List<String> attempted() {
        return items.stream()
                .filter(item -> attempted.contains(item) && !isParked(item))
                .toList();
    }

    /** Returns the items that are neither delayed nor parked, oldest first. */
    public List<String> due(long nowMillis) {
        return items.stream()
                .filter(item -> Math.max(retryMillis(item), QueueLayout.dueMillis(item)) <= nowMillis)
                .toList();
    }

    /** Returns the items that consumers have begun and will go on with, or may begin now. */
    public List<String> unfinished(long nowMillis) {
        return items.stream()
                .filter(item ->
                        isClaimed(item) || (!paused && !isParked(item) && QueueLayout.dueMillis(item) <= nowMillis))
                .toList();
    }
}
