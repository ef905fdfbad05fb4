package dev.baton.recipes.internal.queue.layout;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.ResponseTooLargeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.internal.node.Batches;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Refuses a queue that would share znodes with another one; see {@link QueueLayout}. The path alone cannot tell, because
 * {@code /app/order-state} is a good path as long as {@code /app/order} is not a work queue. A path counts as a queue
 * if it has items, or the state that a work queue's first consumer creates. Confined to the event loop.
 */
public final class QueueCollisions {
    private static final Pattern SUFFIX =
            Pattern.compile("(" + QueueLayout.CLAIMS + "|" + QueueLayout.STATE + "|" + QueueLayout.DEAD + ")(?=/|$)");

    // Notes and dead letters begin like items, but have a tilde.
    private static final Pattern WORK_ITEM = Pattern.compile(QueueLayout.PREFIX + "[^~]*");
    private static final Pattern ANY_ITEM = Pattern.compile(WORK_ITEM + "|" + QueueLayout.SIMPLE_PREFIX + ".*");

    private final BatonClient client;
    private final String path;
    private final List<String> companions;
    private boolean passed;

    /** @param companions the parent znodes that the queue keeps beside its own */
    public QueueCollisions(BatonClient client, String path, List<String> companions) {
        this.client = client;
        this.path = path;
        this.companions = companions;
    }

    /** Fails with an {@link IllegalStateException} if the queue collides. Once it has passed, it sends no requests. */
    public CompletableFuture<Void> checkPut() {
        if (passed) {
            return completedFuture(null);
        }
        List<String> owners = SUFFIX.matcher(path)
                .results()
                .map(suffix -> path.substring(0, suffix.start()))
                .filter(owner -> ZnodePath.defectOf(owner) == null)
                .toList();
        // A queue that has its state keeps its companions, and the queue that lies in one of them is refused.
        CompletableFuture<Void> outside = companions.isEmpty()
                ? completedFuture(null)
                : hasState(path).thenCompose(has -> refuseAny(has ? List.of() : companions, ANY_ITEM));
        return CompletableFuture.allOf(refuseAny(owners, WORK_ITEM), outside).thenRun(() -> passed = true);
    }

    /** Like {@link #checkPut}, but lets consumers drain the items that a colliding queue already has. */
    public CompletableFuture<Void> checkTake() {
        return checkPut()
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof IllegalStateException
                        ? hasItems(path, ANY_ITEM)
                                .thenCompose(has -> has ? completedFuture(null) : CompletableFuture.failedFuture(error))
                        : CompletableFuture.failedFuture(error));
    }

    private CompletableFuture<Void> refuseAny(List<String> others, Pattern items) {
        return Batches.forEach(
                others,
                other -> hasState(other).thenAcceptBoth(hasItems(other, items), (state, item) -> {
                    if (state || item) {
                        throw new IllegalStateException("the queue " + path + " collides with the queue " + other
                                + ", because a work queue keeps its own znodes under its path with -claims, -state and"
                                + " -dead, and under its claim path. Choose another path, or delete the other queue"
                                + " and those znodes if it is no longer used");
                    }
                }));
    }

    private CompletableFuture<Boolean> hasState(String queue) {
        return testChildren(
                queue + QueueLayout.STATE, names -> completedFuture(names.containsAll(QueueLayout.STATE_CHILDREN)));
    }

    /** Claims have the same names as items, but are ephemeral. */
    private CompletableFuture<Boolean> hasItems(String queue, Pattern items) {
        return testChildren(
                queue,
                names -> names.stream()
                        .filter(items.asMatchPredicate())
                        .max(String::compareTo) // the least likely to be taken meanwhile
                        .map(name -> client.existsAsync(ZnodePath.child(queue, name))
                                .thenApply(
                                        stat -> stat.isPresent() && stat.get().ephemeralOwner() == 0))
                        .orElse(completedFuture(false)));
    }

    /** Returns false for a znode that this client cannot list, which may be anyone's and must not stop the queue. */
    private CompletableFuture<Boolean> testChildren(
            String node, Function<List<String>, CompletableFuture<Boolean>> test) {
        return QueueLayout.names(client, node).thenCompose(test).exceptionally(error -> {
            if (!(CallbackFuture.unwrapped(error) instanceof ResponseTooLargeException)) {
                Failures.ignoring(NoAuthException.class, error);
            }
            return false;
        });
    }
}
