package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.internal.node.Batches;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Adds items whose delay is not part of their name. Confined to the event loop.
 *
 * <p>The delay is stored in a separate znode, an {@code ItemNote}, which is named after the item. It must exist as soon
 * as the item does, but the item's name is known only from the reply. The transaction therefore creates a temporary
 * marker znode, which belongs to the item with the same czxid, and the producer then replaces the marker with the note.
 * While there are markers, consumers compare czxids before claiming an item, and complete the replacement if the
 * producer has crashed.
 */
final class DelayedPuts {
    private static final Duration PRODUCERS_TURN = Duration.ofSeconds(1);

    /**
     * The number of puts between cleanups of metadata znodes whose items are gone. Producers clean up too, because all
     * consumers may be Curator clients, which never do.
     */
    private static final int PUTS_PER_SWEEP = 256;

    private final WorkQueue<?> queue;
    private final BatonClient client;
    private final QueueLayout layout;

    DelayedPuts(WorkQueue<?> queue) {
        this.queue = queue;
        this.client = queue.client;
        this.layout = queue.layout;
    }

    /** Adds an item and returns its name. */
    CompletableFuture<String> put(BatonClient view, QueueWriter.Entry entry, long dueMillis) {
        ItemNote marker = ItemNote.marker(dueMillis);
        long beforeMillis = queue.dueTimeCheck.nowMillis();
        return create(view, entry, marker)
                .thenCompose(chunks -> queue.idsOf(chunks).thenCompose(ids -> {
                    String item = ids.get(0);
                    long czxid = chunks.get(0).created().get(0).stat().czxid();
                    if (!ItemFinder.isName(item)) {
                        return CompletableFuture.completedFuture(item); // the marker delays the item if it still exists
                    }
                    queue.dueTimeCheck.compareForDelay(ZnodePath.child(layout.path, item), beforeMillis);
                    if (ThreadLocalRandom.current().nextInt(PUTS_PER_SWEEP) == 0) {
                        var unused = queue.reader.sweep();
                    }
                    return view.existsAsync(layout.path)
                            .thenCompose(parent -> parent.isPresent()
                                            && parent.get().czxid() < czxid
                                    ? replace(view, marker, item, parent.get().czxid())
                                    : view.deleteAsync(layout.pathOf(marker)))
                            // if this fails, the temporary marker znode stays and still delays the item
                            .handle((done, error) -> item);
                }));
    }

    private CompletableFuture<List<QueueWriter.Chunk>> create(
            BatonClient view, QueueWriter.Entry entry, ItemNote marker) {
        // Create the delay marker before the item, so that consumers learn of the delay before they see the item.
        return queue.writer
                .putAfter(view.transaction().create(layout.pathOf(marker), null), view, entry)
                .exceptionallyCompose(error -> {
                    if (!(CallbackFuture.unwrapped(error) instanceof NoNodeException missing)
                            || missing.opIndex() != 0) {
                        return CompletableFuture.failedFuture(error);
                    }
                    return queue.writer
                            .createParents(() -> layout.createMissing(view))
                            .thenCompose(done -> create(view, entry, marker));
                });
    }

    private CompletableFuture<Void> replace(BatonClient view, ItemNote marker, String item, long incarnation) {
        return view.transaction()
                .check(ZnodePath.child(layout.path, item))
                .create(layout.pathOf(new ItemNote(item, incarnation, marker.dueMillis())), null)
                .delete(layout.pathOf(marker))
                .commitAsync()
                .thenRun(() -> {})
                .exceptionallyCompose(error ->
                        CallbackFuture.unwrapped(error) instanceof NoNodeException missing && missing.opIndex() == 0
                                ? view.deleteAsync(layout.pathOf(marker))
                                : CompletableFuture.failedFuture(error));
    }

    /**
     * Finds out whether one of the temporary delay markers belongs to an item, and if so, records the delay in the
     * index.
     */
    CompletableFuture<Void> matchMarkers(String item, QueueIndex index) {
        if (!index.hasUnmatchedMarkers()) {
            return CompletableFuture.completedFuture(null);
        }
        return Batches.forEach(
                        index.unreadMarkers(),
                        marker -> client.existsAsync(layout.pathOf(marker))
                                .thenAccept(stat -> stat.ifPresent(found -> index.markerRead(marker, found.czxid()))))
                .thenCompose(done -> client.existsAsync(ZnodePath.child(layout.path, item)))
                .thenAccept(stat -> {
                    ItemNote marker = stat.isEmpty()
                            ? null
                            : index.matchMarker(item, stat.get().czxid());
                    if (marker != null) {
                        queue.context.schedule(PRODUCERS_TURN, () -> {
                            if (queue.reader.isCurrent(index)
                                    && index.delaysOf(item).contains(marker)) {
                                var unused = replace(client, marker, item, index.incarnation());
                            }
                        });
                    }
                });
    }
}
