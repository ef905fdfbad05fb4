package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.TransactionResult;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One call of {@link WorkQueue#take} or {@link WorkQueue#poll}: tries to claim the items that the reader offers, until
 * it has one.
 */
final class ClaimAttempt<T> implements QueueReader.Taker {
    private static final Logger LOG = SafeLogger.of(ClaimAttempt.class);
    private static final Duration LOOKUP_TIMEOUT = Duration.ofMinutes(5);

    private final WorkQueue<T> queue;
    private final BatonClient client;
    private final String path;
    private final String claimPath;
    private final QueueReader reader;
    private final boolean waits;
    private final CompletableFuture<Optional<WorkItem<T>>> result = new CompletableFuture<>();

    /** Distinguishes the claims of this call from other claims of the same session. */
    private final String id = UUID.randomUUID().toString();

    /**
     * Prepares an attempt.
     *
     * @param waits whether the call waits for an item; otherwise its result is empty if there is none
     */
    ClaimAttempt(WorkQueue<T> queue, boolean waits) {
        this.queue = queue;
        this.client = queue.client;
        this.path = queue.path;
        this.claimPath = queue.claimPath;
        this.reader = queue.reader;
        this.waits = waits;
    }

    CompletableFuture<Optional<WorkItem<T>>> result() {
        return result;
    }

    @Override
    public boolean hasEnded() {
        return result.isDone();
    }

    @Override
    public boolean endsWithoutItem() {
        if (!waits) {
            result.complete(Optional.empty());
        }
        return !waits;
    }

    @Override
    public void fail(Throwable error) {
        result.completeExceptionally(error);
    }

    /**
     * Claims an item and reads it. The server executes the read after the claim: if the item exists then, no other
     * consumer has processed it. So the client must not create the parent of the claims in the same request, because
     * the claim would follow the read. It creates the parent separately and sends both requests again.
     */
    @Override
    public void offer(String name) {
        String claim = ZnodePath.child(claimPath, name);
        String holder = claim + "-" + id;
        CompletableFuture<TransactionResult> claiming = client.transaction()
                .create(claim, data(), WorkQueue.CLAIM)
                .create(holder, null, WorkQueue.CLAIM)
                .commitAsync();
        CompletableFuture<NodeData> reading = client.getDataAsync(ZnodePath.child(path, name));
        claiming.whenComplete((created, claimError) -> reading.whenComplete((node, readError) -> {
            if (claimError instanceof NodeExistsException) {
                reader.offerAnother(name, this);
            } else if (claimError instanceof NoNodeException) {
                createParent(name);
            } else if (claimError != null) {
                claimFailed(name, claim, CallbackFuture.unwrapped(claimError));
            } else {
                claimed(name, claimOf(claim, created.created(0).stat()), node, readError);
            }
        }));
    }

    private byte[] data() {
        return id.getBytes(StandardCharsets.US_ASCII);
    }

    private ItemClaim claimOf(String claim, Stat stat) {
        return new ItemClaim(claim, claim + "-" + id, stat.czxid(), stat.ephemeralOwner());
    }

    private void createParent(String name) {
        RecipeUtils.ensureExists(client, claimPath, new byte[0], WorkQueue.CLAIM_PARENT)
                .whenComplete((done, error) -> {
                    if (error == null) {
                        offer(name);
                    } else {
                        tryAgain(name, CallbackFuture.unwrapped(error));
                    }
                });
    }

    private void claimed(String name, ItemClaim claim, @Nullable NodeData node, @Nullable Throwable readError) {
        if (node == null) {
            giveUpClaim(name, claim, readError instanceof NoNodeException ? null : readError);
            return;
        }
        byte[] bytes = node.data();
        try {
            List<byte[]> data = ItemCodec.decode(bytes == null ? new byte[0] : bytes);
            if (!data.isEmpty()) {
                WorkItem<T> item = new WorkItem<>(queue, ZnodePath.child(path, name), claim, data);
                queue.leaseRenewer.add(item);
                if (!result.complete(Optional.of(item))) {
                    item.release();
                }
                return;
            }
        } catch (IOException e) {
            LOG.warn("a znode in a queue is not an item; it stays there path={} name={}", path, name, e);
        }
        // The reader keeps the name in its set of offered items, so that it does not offer the znode again.
        var unused = claim.removeAsync(client);
        reader.next(this);
    }

    /** Removes the claim of an item that does not exist or cannot be read, and tries another item. */
    private void giveUpClaim(String name, ItemClaim claim, @Nullable Throwable error) {
        var unused = claim.removeAsync(client);
        tryAgain(name, error);
    }

    private void tryAgain(String name, @Nullable Throwable error) {
        if (error != null
                && (!(error instanceof BatonException known) || !known.retryable() || RecipeUtils.isFinal(error))) {
            reader.putBack(name);
            fail(error);
        } else {
            reader.putBackAndOfferAnother(name, this);
        }
    }

    /** After a lost reply, the session and the data of the claim show whether this call has created it. */
    private void claimFailed(String name, String claim, Throwable error) {
        if (!(error instanceof BatonException known) || known.applied() != Applied.UNKNOWN) {
            tryAgain(name, error);
            return;
        }
        RecipeUtils.retry(LOOKUP_TIMEOUT, () -> client.syncAsync(claim).thenCompose(done -> client.getDataAsync(claim)))
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        Throwable cause = CallbackFuture.unwrapped(failure);
                        tryAgain(name, cause instanceof NoNodeException ? null : cause);
                    } else if (isOwn(found)) {
                        giveUpClaim(name, claimOf(claim, found.stat()), null);
                    } else {
                        tryAgain(name, null);
                    }
                });
    }

    private boolean isOwn(NodeData found) {
        return found.stat().ephemeralOwner() == client.sessionId() && Arrays.equals(found.data(), data());
    }
}
