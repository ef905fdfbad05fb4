package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Removes an item that no consumer has claimed. One transaction claims the item and deletes the claim and the item, so
 * that no consumer can interfere.
 */
final class ItemRemoval {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final byte[] NO_DATA = {};

    private enum Outcome {
        REMOVED,
        CLAIMED,
        GONE
    }

    private final BatonClient client;
    private final String item;
    private final QueueLayout layout;
    private final String claim;

    /** Whether the reply to an earlier attempt was lost, in which case that attempt may have removed the item. */
    private boolean outcomeUnknown;

    ItemRemoval(BatonClient client, String item, QueueLayout layout) {
        this.client = client;
        this.item = item;
        this.layout = layout;
        this.claim = ZnodePath.child(layout.claimPath, ZnodePath.name(item));
    }

    CompletableFuture<Boolean> start() {
        String name = ZnodePath.name(item);
        CompletableFuture<Boolean> removal = remove();
        // List the item's metadata znodes right away instead of after the removal's reply, so that the list cannot
        // include the metadata of a later item with the same name.
        CompletableFuture<List<ItemNote>> notes = layout.listNotes(layout.shardOf(name))
                .thenApply(all ->
                        all.stream().filter(note -> note.item().equals(name)).toList());
        // Ignore a failure to delete the item's metadata znodes, because a later cleanup removes them.
        return Futures.unwrapFailures(removal.thenCompose(removed -> removed
                ? notes.thenCompose(layout::delete).handle((done, error) -> true)
                : CompletableFuture.completedFuture(false)));
    }

    private CompletableFuture<Boolean> remove() {
        long session = client.sessionId();
        return Futures.unwrapFailures(Requests.retry(client, TIMEOUT, this::attempt)
                .handle((outcome, error) -> {
                    // After a lost reply, finding the item claimed proves that it was not removed only if the session
                    // is unchanged. A removal sent in an earlier session may still arrive after the claim has been
                    // released.
                    boolean settled =
                            outcome == Outcome.REMOVED || (outcome == Outcome.CLAIMED && client.sessionId() == session);
                    if (outcomeUnknown && !settled) {
                        throw new OutcomeUnknownException(
                                Failures.context("remove", item, client),
                                "the reply was lost, and the item is gone or could not be checked");
                    }
                    if (error != null) {
                        throw new CompletionException(CallbackFuture.unwrapped(error));
                    }
                    return outcome == Outcome.REMOVED;
                }));
    }

    private CompletableFuture<Outcome> attempt() {
        return client.transaction()
                .create(claim, NO_DATA, WorkQueue.CLAIM)
                .delete(item)
                .delete(claim)
                .commitAsync()
                .handle((done, wrapped) -> {
                    Throwable error = wrapped == null ? null : CallbackFuture.unwrapped(wrapped);
                    if (error == null) {
                        return CompletableFuture.completedFuture(Outcome.REMOVED);
                    }
                    if (error instanceof NodeExistsException || error instanceof NoNodeException) {
                        return lookUp(error instanceof NodeExistsException);
                    }
                    outcomeUnknown |= Failures.isOutcomeUnknown(error);
                    return CompletableFuture.<Outcome>failedFuture(error);
                })
                .thenCompose(next -> next);
    }

    /**
     * Finds out why a removal failed. If the parent znode for claims is missing because no consumer has ever taken an
     * item, creates it.
     */
    private CompletableFuture<Outcome> lookUp(boolean claimed) {
        return client.existsAsync(item).thenCompose(stat -> {
            if (stat.isEmpty()) {
                return CompletableFuture.completedFuture(Outcome.GONE);
            }
            return claimed
                    ? CompletableFuture.completedFuture(Outcome.CLAIMED)
                    : Requests.ensureExists(client, layout.claimPath, NO_DATA, QueueLayout.PARENT)
                            .thenCompose(created -> attempt());
        });
    }
}
