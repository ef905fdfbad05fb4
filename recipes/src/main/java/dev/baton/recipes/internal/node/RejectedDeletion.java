package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Retries the deletion of an ephemeral znode after the server has rejected it, usually for lack of permission. The znode
 * blocks other clients, and without a retry it would go on doing so after an operator has corrected the ACL.
 */
public final class RejectedDeletion {
    private static final SafeLogger LOG = SafeLogger.of(RejectedDeletion.class);
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(500), Duration.ofSeconds(30));

    private RejectedDeletion() {}

    /**
     * Logs a warning, and retries in the background until the znode is gone or its session is over.
     *
     * @param what the role of the znode, for the warning
     * @param deletion makes one attempt; it must not delete another client's znode of the same name
     */
    public static void retry(
            BatonClient client,
            long session,
            String what,
            String path,
            Throwable cause,
            Supplier<CompletableFuture<?>> deletion) {
        LOG.warn("cannot delete {}; will retry for as long as the session lasts path={}", what, path, cause);
        schedule(client, session, deletion, 1);
    }

    private static void schedule(
            BatonClient client, long session, Supplier<CompletableFuture<?>> deletion, int attempt) {
        RecipeContext.of(client).scheduleNanos(BACKOFF.pauseNanos(attempt), () -> {
            if (client.sessionId() != session || client.state().isFinal()) {
                return;
            }
            deletion.get().whenComplete((done, error) -> {
                if (error != null && !(CallbackFuture.unwrapped(error) instanceof NoNodeException)) {
                    schedule(client, session, deletion, attempt + 1);
                }
            });
        });
    }
}
