package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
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
    private final String claimPath;
    private final String claim;

    /** Whether the reply of an attempt was lost, so that it may have removed the item. */
    private volatile boolean outcomeUnknown;

    ItemRemoval(BatonClient client, String item, String claimPath) {
        this.client = client;
        this.item = item;
        this.claimPath = claimPath;
        this.claim = ZnodePath.child(claimPath, ZnodePath.name(item));
    }

    CompletableFuture<Boolean> start() {
        return RecipeUtils.unwrapFailures(RecipeUtils.retry(TIMEOUT, this::attempt)
                .handle((outcome, error) -> {
                    if (outcomeUnknown && (error != null || outcome == Outcome.GONE)) {
                        throw new OutcomeUnknownException(
                                RecipeUtils.context("remove", item, client),
                                "the item was removed, or the client could not look for it");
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
                .delete(claim)
                .delete(item)
                .commitAsync()
                .handle((done, wrapped) -> {
                    Throwable error = wrapped == null ? null : CallbackFuture.unwrapped(wrapped);
                    if (error == null) {
                        return CompletableFuture.completedFuture(Outcome.REMOVED);
                    }
                    if (error instanceof NodeExistsException || error instanceof NoNodeException) {
                        return lookUp(error instanceof NodeExistsException);
                    }
                    outcomeUnknown |= error instanceof BatonException known && known.applied() == Applied.UNKNOWN;
                    return CompletableFuture.<Outcome>failedFuture(error);
                })
                .thenCompose(next -> next);
    }

    /**
     * Finds out why an attempt failed. If the parent of the claims does not exist, no consumer has ever taken an item:
     * this creates it.
     */
    private CompletableFuture<Outcome> lookUp(boolean claimed) {
        return client.existsAsync(item).thenCompose(stat -> {
            if (stat.isEmpty()) {
                return CompletableFuture.completedFuture(Outcome.GONE);
            }
            return claimed
                    ? CompletableFuture.completedFuture(Outcome.CLAIMED)
                    : RecipeUtils.ensureExists(client, claimPath, NO_DATA, WorkQueue.CLAIM_PARENT)
                            .thenCompose(created -> attempt());
        });
    }
}
