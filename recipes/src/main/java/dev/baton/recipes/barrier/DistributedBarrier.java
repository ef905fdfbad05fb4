package dev.baton.recipes.barrier;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.Requests;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A barrier that blocks all waiting clients until one client removes it. It is thread-safe and does not need to be
 * closed.
 *
 * <pre>{@code
 * DistributedBarrier maintenance = DistributedBarrier.on(client, "/barriers/maintenance");
 * maintenance.setBarrier();                                 // one client
 * boolean open = maintenance.await(Duration.ofMinutes(10)); // the others
 * maintenance.removeBarrier();
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> {@code await} returns true only after the ensemble has confirmed that the barrier's znode
 *       does not exist.
 *   <li><b>If the connection is lost or the session expires</b>, {@code await} continues after reconnecting. The znode
 *       is persistent.
 *   <li><b>If a reply is lost</b>, {@code setBarrier} and {@code removeBarrier} still take effect exactly once.
 *   <li><b>If the client is closed</b>, calls fail with {@link dev.baton.client.error.ClientClosedException}.
 * </ul>
 *
 * <p>The znode is compatible with Curator's {@code DistributedBarrier}. {@code setBarrier} and {@code removeBarrier}
 * are bounded by the {@linkplain BatonClient#withTimeout client's timeout}.
 */
public final class DistributedBarrier {
    private final RecipeContext context;
    private final String path;

    private DistributedBarrier(BatonClient client, String path) {
        this.context = RecipeContext.of(client);
        this.path = path;
    }

    /** Returns the barrier at a path. Sends no request. */
    public static DistributedBarrier on(BatonClient client, String path) {
        return new DistributedBarrier(client, Arguments.path(path));
    }

    /** Sets the barrier, unless it is already set. */
    public void setBarrier() {
        context.awaitWrite("setBarrier", path, () -> setBarrierAsync());
    }

    /** Asynchronous version of {@link #setBarrier()}. */
    @CheckReturnValue
    public CompletableFuture<Void> setBarrierAsync() {
        CreateOptions options = CreateOptions.of(CreateMode.PERSISTENT).withParents();
        return context.call(
                call -> Requests.retryUnapplied(call, view -> Requests.ensureExists(view, path, new byte[0], options)));
    }

    /** Removes the barrier, if it is set, releasing all waiting clients. */
    public void removeBarrier() {
        context.awaitWrite("removeBarrier", path, () -> removeBarrierAsync());
    }

    /** Asynchronous version of {@link #removeBarrier()}. */
    @CheckReturnValue
    public CompletableFuture<Void> removeBarrierAsync() {
        return context.call(call -> Requests.retryUnapplied(call, view -> view.deleteAsync(path))
                .exceptionally(error -> Failures.ignoring(NoNodeException.class, error)));
    }

    /**
     * Waits until the barrier is not set.
     *
     * @return false if it is still set when the timeout expires
     */
    @CheckReturnValue
    public boolean await(Duration timeout) throws InterruptedException {
        return context.await(() -> awaitAsync(timeout));
    }

    /** Asynchronous version of {@link #await}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> awaitAsync(Duration timeout) {
        Arguments.positive(timeout);
        return context.callNow(() -> NodeWatch.awaitCondition(context, path, snapshot -> !snapshot.exists(), timeout));
    }

    @Override
    public String toString() {
        return "DistributedBarrier[" + path + "]";
    }
}
