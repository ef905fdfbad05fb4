package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.BatchedNodeUpdater;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A semaphore's limit, stored in a znode and kept up to date by a watch. The semaphore grants no permits until the
 * first reply arrives, or while the server rejects reads. Confined to the event loop, except for {@link #value}.
 */
final class LimitNode {
    private static final SafeLogger LOG = SafeLogger.of(LimitNode.class);

    private final BatonClient client;
    private final String path;
    private final int initially;
    private final BatchedNodeUpdater updater;
    private final Runnable changed;
    private volatile int value;
    private CompletableFuture<Void> known = new CompletableFuture<>();
    private boolean seen;
    private boolean closed;
    private @Nullable ListenerRegistration watch;

    LimitNode(BatonClient client, String path, int initially, Runnable changed) {
        this.changed = changed;
        this.client = client;
        this.path = path;
        this.updater = new BatchedNodeUpdater(client, path);
        this.initially = initially;
        this.value = initially;
    }

    String path() {
        return path;
    }

    /** Returns the last known limit, or the initial limit before the first reply. */
    int value() {
        return value;
    }

    /** Returns how many permits can be taken now; 0 while the limit is unknown and after {@link #close}. */
    int grantable() {
        return seen && !closed ? value : 0;
    }

    /** Returns a future that completes when the limit is known, or when the client or this object is closed. */
    CompletableFuture<Void> known() {
        return known;
    }

    /** Watches the znode until the client or this object is closed. Further calls have no effect. */
    void follow() {
        if (watch == null && !closed) {
            watch = NodeWatch.start(client, path, this::take, this::forget, () -> known.complete(null));
        }
    }

    /** Stops watching the znode. */
    void close() {
        closed = true;
        if (watch != null) {
            watch.close();
        }
        known.complete(null);
        changed.run();
    }

    private void forget() {
        if (seen && !closed) {
            seen = false;
            known = new CompletableFuture<>();
        }
    }

    private void take(NodeSnapshot node) {
        // A znode that has never had data was only created as a parent of another znode, so it stores no limit.
        if (!node.exists() || (node.version() == 0 && node.bytes().length == 0)) {
            settle(initially);
        } else {
            byte[] data = node.bytes();
            if (data.length == Integer.BYTES) {
                settle(Math.max(0, ByteBuffer.wrap(data).getInt()));
            } else {
                LOG.warn("ignoring a limit that is not four bytes long path={} bytes={}", path, data.length);
            }
        }
    }

    private void settle(int newValue) {
        value = newValue;
        seen = true;
        changed.run();
        known.complete(null);
    }

    /** Writes the limit, and creates the znode if it is missing. */
    CompletableFuture<Void> set(int newValue) {
        byte[] data = ByteBuffer.allocate(Integer.BYTES).putInt(newValue).array();
        return Futures.mapped(
                updater.change("setMaxPermits", node -> data, client.operationTimeout()), written -> null);
    }

    @Override
    public String toString() {
        return path + "=" + value + " (initially " + initially + ")";
    }
}
