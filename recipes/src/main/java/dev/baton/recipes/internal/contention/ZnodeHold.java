package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.internal.node.Requests;
import java.util.concurrent.CompletableFuture;

/**
 * An {@code ExclusiveHold} that lasts as long as a znode exists.
 *
 * @param recipePath the path of the recipe, as the client sees it
 * @param holderPath the holder's znode, whose name is never reused
 */
public record ZnodeHold(BatonClient client, String recipePath, String holderPath, long fencingToken)
        implements ExclusiveHold {
    @Override
    public String path() {
        return RecipeContext.of(client).serverPath(recipePath);
    }

    @Override
    public boolean confirm() {
        try {
            RecipeContext.of(client)
                    .awaitRead(
                            "confirm",
                            recipePath,
                            () -> Requests.retry(client, client.operationTimeout(), this::check));
            return true;
        } catch (NoNodeException e) {
            return false;
        }
    }

    /** Checks the znode in a transaction, which needs a quorum. A read could be answered from stale state. */
    private CompletableFuture<?> check() {
        return client.transaction().check(holderPath).commitAsync();
    }
}
