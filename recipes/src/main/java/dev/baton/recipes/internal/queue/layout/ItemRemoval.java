package dev.baton.recipes.internal.queue.layout;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Removes an item that no consumer has claimed. One transaction claims the item and deletes the claim and the item, so
 * that no consumer can interfere.
 */
public final class ItemRemoval {
    private static final byte[] NO_DATA = {};

    private final BatonClient client;
    private final String item;
    private final QueueLayout layout;
    private final String claim;

    public ItemRemoval(BatonClient client, String item, QueueLayout layout) {
        this.client = client;
        this.item = item;
        this.layout = layout;
        this.claim = ZnodePath.child(layout.claimPath, ZnodePath.name(item));
    }

    public CompletableFuture<Boolean> start() {
        CompletableFuture<Boolean> removal = remove();
        // List the item's metadata znodes right away instead of after the removal's reply, so that the list cannot
        // include the metadata of a later item with the same name.
        CompletableFuture<List<ItemNote>> notes = layout.listNotesOf(ZnodePath.name(item));
        // Ignore a failure to delete the item's metadata znodes, because a later cleanup removes them.
        return Futures.unwrapFailures(removal.thenCompose(removed -> removed
                ? notes.thenCompose(found -> layout.delete(client, found)).handle((done, error) -> true)
                : CompletableFuture.completedFuture(false)));
    }

    private CompletableFuture<Boolean> remove() {
        return client.transaction()
                .create(claim, NO_DATA, QueueLayout.EPHEMERAL)
                .delete(item)
                .delete(claim)
                .commitAsync()
                .thenApply(done -> true)
                .exceptionallyCompose(wrapped -> {
                    Throwable error = CallbackFuture.unwrapped(wrapped);
                    if (error instanceof NoNodeException missing && missing.opIndex() == 0) {
                        return removeUnclaimable();
                    }
                    return error instanceof NodeExistsException || error instanceof NoNodeException
                            ? CompletableFuture.completedFuture(false)
                            : CompletableFuture.failedFuture(error);
                });
    }

    /** Creates the parent znode for claims, which is missing if no consumer has ever taken an item, and tries again. */
    private CompletableFuture<Boolean> removeUnclaimable() {
        return client.existsAsync(item)
                .thenCompose(stat -> stat.isEmpty()
                        ? CompletableFuture.completedFuture(false)
                        : Requests.ensureExists(client, layout.claimPath, NO_DATA, QueueLayout.PARENT)
                                .thenCompose(created -> remove()));
    }
}
