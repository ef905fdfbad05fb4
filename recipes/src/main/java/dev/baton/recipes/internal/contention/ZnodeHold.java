package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.node.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * An {@code ExclusiveHold} that lasts as long as a znode exists.
 *
 * @param recipePath the path of the recipe, as the client sees it
 * @param holderPath the holder's znode, whose name is never reused
 * @param sessionId the session that owns the holder's znode
 */
public record ZnodeHold(BatonClient client, String recipePath, String holderPath, long fencingToken, long sessionId)
        implements ExclusiveHold {
    @Override
    public String serverPath() {
        return RecipeContext.of(client).serverPath(recipePath);
    }

    @Override
    public boolean confirm() {
        RecipeContext context = RecipeContext.of(client);
        SessionLease lease = new SessionLease(context, sessionId);
        while (true) {
            // Wait for a connection as long as the lease lasts, but no longer: a fence keeps its row locked meanwhile,
            // which would block the next holder.
            long leaseNanos = lease.remainingNanos();
            Duration timeout = leaseNanos > 0
                    ? Waits.allowingReplies(client, Duration.ofNanos(leaseNanos))
                    : client.operationTimeout();
            try {
                context.awaitRead("confirm", recipePath, () -> Requests.retry(client, timeout, this::check));
                return true;
            } catch (NoNodeException e) {
                return false;
            } catch (DeadlineExceededException | OutcomeUnknownException e) {
                if (!lease.isProven()) {
                    throw e;
                }
            }
        }
    }

    /** Checks the znode in a transaction, which needs a quorum. A read could be answered from stale state. */
    private CompletableFuture<?> check(Duration timeout) {
        return client.withTimeout(timeout).transaction().check(holderPath).commitAsync();
    }
}
