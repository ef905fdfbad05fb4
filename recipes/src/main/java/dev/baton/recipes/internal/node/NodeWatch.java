package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.statemachine.NodeConditionMachine;
import dev.baton.recipes.internal.statemachine.NodeInput;
import dev.baton.recipes.internal.statemachine.NodeNotice;
import dev.baton.recipes.internal.statemachine.NodeOutput;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * Observes one znode by a {@link NodeConditionMachine} whose condition is never met. If the server refuses to show the
 * znode, the client logs this once and tries again from time to time.
 */
public final class NodeWatch {
    private static final Logger LOG = SafeLogger.of(NodeWatch.class);

    private final Consumer<NodeSnapshot> listener;
    private boolean told;
    private NodeSnapshot last = NodeSnapshot.MISSING;

    private NodeWatch(Consumer<NodeSnapshot> listener) {
        this.listener = listener;
    }

    /**
     * Calls a listener with the current state of a znode, and then after each change, until the registration is closed.
     * The znode need not exist. The listener runs on the event loop, so it must not run code of the user.
     */
    public static ListenerRegistration start(BatonClient client, String path, Consumer<NodeSnapshot> listener) {
        return start(client, path, listener, () -> {});
    }

    /**
     * Does the same as {@link #start(BatonClient, String, Consumer)}.
     *
     * @param clientClosed runs after all other calls, if the client is closed before the registration
     */
    public static ListenerRegistration start(
            BatonClient client, String path, Consumer<NodeSnapshot> listener, Runnable clientClosed) {
        NodeWatch watch = new NodeWatch(listener);
        NodeDriver driver =
                NodeDriver.start(client, path, NodeConditionMachine.continuous(NodeOutput.Form.DATA), notice -> {
                    if (notice instanceof NodeNotice.ConditionNotMet seen) {
                        watch.seen(seen.snapshot());
                    } else if (notice instanceof NodeNotice.Refused) {
                        LOG.warn(
                                "the server refuses to show an observed znode; the client tries again from time to"
                                        + " time path={}",
                                path);
                    } else if (notice instanceof NodeNotice.GaveUp end
                            && end.reason() == NodeNotice.Quit.CLIENT_CLOSED) {
                        clientClosed.run();
                    }
                });
        return () -> driver.tell(new NodeInput.Stop());
    }

    /** Reads a znode after a sync, so that the result includes all earlier commits. */
    public static CompletableFuture<NodeSnapshot> readAsync(BatonClient client, String path) {
        return readAsync(client, path, client.operationTimeout());
    }

    /** Does the same as {@link #readAsync(BatonClient, String)} within a time. */
    public static CompletableFuture<NodeSnapshot> readAsync(BatonClient client, String path, Duration timeout) {
        BatonClient onLoop = ClientHooks.onEventLoop(client).withTimeout(timeout);
        CompletableFuture<Void> synced = onLoop.syncAsync(path);
        CompletableFuture<NodeData> read = onLoop.getDataAsync(path);
        return snapshot(synced.thenCompose(done -> read), NodeWatch::of);
    }

    /** Reads the data of a znode, which need not exist; with {@code sync}, the result includes all earlier commits. */
    static CompletableFuture<NodeSnapshot> readDataAsync(BatonClient client, String path, boolean sync) {
        return snapshot(RecipeUtils.afterSync(sync, client, path, () -> client.getDataAsync(path)), NodeWatch::of);
    }

    /** Does the same for the children of a znode. */
    static CompletableFuture<NodeSnapshot> readChildrenAsync(BatonClient client, String path, boolean sync) {
        return snapshot(
                RecipeUtils.afterSync(sync, client, path, () -> client.getChildrenAsync(path)),
                list -> NodeSnapshot.of(list.stat(), null, list.names()));
    }

    private static NodeSnapshot of(NodeData node) {
        return NodeSnapshot.of(node.stat(), node.data(), List.of());
    }

    private static <T> CompletableFuture<NodeSnapshot> snapshot(
            CompletableFuture<T> read, Function<T, NodeSnapshot> snapshotOf) {
        CompletableFuture<NodeSnapshot> result = new CompletableFuture<>();
        read.whenComplete((reply, error) -> {
            if (error == null) {
                result.complete(snapshotOf.apply(reply));
            } else if (RecipeUtils.unwrapped(error) instanceof NoNodeException) {
                result.complete(NodeSnapshot.MISSING);
            } else {
                result.completeExceptionally(RecipeUtils.unwrapped(error));
            }
        });
        return result;
    }

    private void seen(NodeSnapshot snapshot) {
        if (!told || snapshot.mzxid() != last.mzxid() || snapshot.exists() != last.exists()) {
            told = true;
            last = snapshot;
            try {
                listener.accept(snapshot);
            } catch (Throwable e) {
                LOG.warn("a listener threw an exception", e);
            }
        }
    }
}
