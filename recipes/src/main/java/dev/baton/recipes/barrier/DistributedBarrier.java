package dev.baton.recipes.barrier;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.ClientHooks;
import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A barrier that stops all clients until a client removes it. Thread-safe. It needs no closing.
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
 *   <li><b>The connection breaks, or the session is lost:</b> {@code await} continues after the reconnection. The znode
 *       is persistent.
 *   <li><b>The reply is lost:</b> the client repeats {@code set} until it is certain. It repeats {@code remove} while
 *       it finds the same znode. If another client has removed the barrier and set it again since, the new one stays.
 *   <li><b>The client is closed:</b> calls fail with {@link dev.baton.client.error.ClientClosedException}.
 * </ul>
 *
 * <p>Curator's {@code DistributedBarrier} uses the same znode. {@code set} and {@code remove} end after the
 * {@linkplain BatonClient#withTimeout timeout of the client}.
 */
public final class DistributedBarrier {
    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;

    private DistributedBarrier(BatonClient client, String path) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = path;
    }

    /** Returns the barrier at a path. Sends no request. */
    public static DistributedBarrier on(BatonClient client, String path) {
        return new DistributedBarrier(client, RecipeUtils.path(path));
    }

    /** Sets the barrier, if it is not set. */
    public void setBarrier() throws InterruptedException {
        RecipeUtils.await(client, () -> setBarrierAsync());
    }

    /** Does the same as {@link #setBarrier()} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> setBarrierAsync() {
        CreateOptions options = CreateOptions.of(CreateMode.PERSISTENT).withParents();
        return callbacks.result(RecipeUtils.retry(
                client.operationTimeout(),
                left -> RecipeUtils.ensureExists(client.withTimeout(left), path, new byte[0], options)));
    }

    /**
     * Removes the barrier, if it is set, so that all waiting clients continue. If another client removes the barrier
     * and sets it again at the same moment, this call can remove the new one. The reason is that a deletion names only
     * the path.
     */
    public void removeBarrier() throws InterruptedException {
        RecipeUtils.await(client, () -> removeBarrierAsync());
    }

    /** Does the same as {@link #removeBarrier()} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> removeBarrierAsync() {
        AtomicReference<@Nullable Stat> first = new AtomicReference<>();
        return callbacks.result(RecipeUtils.retry(
                client.operationTimeout(),
                left -> client.withTimeout(left)
                        .syncAsync(path)
                        .thenCompose(synced -> client.withTimeout(left).existsAsync(path))
                        .thenCompose(found -> removeIfSame(first, found.orElse(null), left))));
    }

    /** Deletes the znode that the first attempt found. A later znode at this path stays. */
    private CompletableFuture<Void> removeIfSame(
            AtomicReference<@Nullable Stat> first, @Nullable Stat found, Duration timeout) {
        Stat target = first.get();
        if (found == null || (target != null && target.czxid() != found.czxid())) {
            return CompletableFuture.completedFuture(null);
        }
        first.set(found);
        return client.withTimeout(timeout)
                .deleteAsync(path)
                .exceptionally(error -> RecipeUtils.ignoring(NoNodeException.class, error));
    }

    /**
     * Waits until the barrier is not set.
     *
     * @return false if it is still set after the timeout
     */
    @CheckReturnValue
    public boolean await(Duration timeout) throws InterruptedException {
        return RecipeUtils.await(client, () -> awaitAsync(timeout));
    }

    /** Does the same as {@link #await} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Boolean> awaitAsync(Duration timeout) {
        RecipeUtils.positive(timeout);
        var removal = NodeWatch.awaitAsync(client, path, snapshot -> !snapshot.exists(), true);
        return callbacks.result(RecipeUtils.endsInTime(removal, timeout));
    }

    @Override
    public String toString() {
        return "DistributedBarrier[" + path + "]";
    }
}
