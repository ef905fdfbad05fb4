package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.Transaction;
import dev.baton.client.TransactionResult;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.RejectedDeletion;
import dev.baton.recipes.internal.node.Requests;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The two ephemeral znodes with which a client holds an item. They are created in one transaction.
 *
 * @param path the claim, which is named after the item, so that a second client cannot create it
 * @param holderPath the znode that identifies the holder; no other claim on the item ever has this name
 * @param token the zxid of the transaction
 * @param session the session that owns the znodes
 * @param incarnation the czxid of the queue's znode
 * @param attemptsPath the path of the znode that records the attempt count
 * @param before the previous contents of that znode
 */
record ItemClaim(
        String path,
        String holderPath,
        long token,
        long session,
        long incarnation,
        String attemptsPath,
        Attempts before) {
    private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(5);

    /** The length of the suffix that a holder's name adds to the item's name: a hyphen and a UUID. */
    private static final int HOLDER_SUFFIX = 37;

    /** Returns the item that the name of a holder's znode refers to, or null if the name is that of a claim. */
    static @Nullable String itemOfHolder(String name) {
        int end = name.length() - HOLDER_SUFFIX;
        return end > 0 && name.charAt(end) == '-' && name.charAt(end + 9) == '-' && name.charAt(end + 24) == '-'
                ? name.substring(0, end)
                : null;
    }

    /**
     * Returns a transaction that applies the given changes and deletes the claim, and fails unless the client holds the
     * item. The claim is deleted last, because other consumers receive the events in operation order and would
     * otherwise try to claim an item that only appears to be free.
     */
    Transaction endWith(BatonClient client, Transaction changes) {
        return client.transaction()
                .delete(path)
                .prepend(changes)
                .prepend(client.transaction().delete(holderPath));
    }

    /**
     * Commits a transaction. If the server rejects it, commits a smaller transaction with only the essential operations
     * instead. For example, it must still be possible to acknowledge an item after an operator has deleted the queue's
     * metadata.
     */
    static CompletableFuture<TransactionResult> commit(Transaction whole, Transaction essential) {
        return whole.commitAsync()
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof ServerErrorException rejected
                                && !rejected.retryable()
                                && rejected.opIndex() > 0
                        ? essential.commitAsync()
                        : CompletableFuture.failedFuture(error));
    }

    /** Removes the claim and restores the item's previous attempt count. The future never fails. */
    CompletableFuture<Void> releaseAsync(BatonClient client) {
        return removeAsync(client, /* giveBack= */ true);
    }

    /** Removes the claim. Its attempt still counts. The future never fails. */
    CompletableFuture<Void> abandonAsync(BatonClient client) {
        return removeAsync(client, /* giveBack= */ false);
    }

    /**
     * Deletes the claim and holder znodes, unless the session that owns them is gone. Never deletes another client's
     * claim.
     */
    private CompletableFuture<Void> removeAsync(BatonClient client, boolean giveBack) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        Requests.retry(client, REMOVAL_TIMEOUT, () -> removeOnceAsync(client, giveBack))
                .whenComplete((done, error) -> {
                    if (error != null && !(error instanceof NoNodeException) && !Failures.isFinal(error)) {
                        RejectedDeletion.retry(
                                client, session, "a claim", path, error, () -> removeOnceAsync(client, giveBack));
                    }
                    result.complete(null);
                });
        return result;
    }

    private CompletableFuture<Void> removeOnceAsync(BatonClient client, boolean giveBack) {
        if (client.sessionId() != session) {
            return CompletableFuture.completedFuture(null);
        }
        Transaction none = client.transaction();
        // Keep the znode that records the attempts even if the count is back to zero. Deleting and recreating it would
        // reuse its version numbers, and consumers rely on those to detect concurrent attempts.
        Transaction changes = giveBack ? none.setData(attemptsPath, before.encode()) : none;
        return client.existsAsync(path)
                .thenCompose(stat -> stat.isPresent() && stat.get().czxid() == token
                        ? commit(endWith(client, changes), endWith(client, none))
                                .thenRun(() -> {})
                        : client.deleteAsync(holderPath));
    }
}
