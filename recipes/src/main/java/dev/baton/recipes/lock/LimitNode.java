package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * The limit of a semaphore in a znode, which one watch follows. The client orders values by the zxids of their
 * transactions, so a late reply does not restore an old value. The semaphore grants no permits before the first reply.
 * Thread-safe.
 */
final class LimitNode {
    private static final Logger LOG = SafeLogger.of(LimitNode.class);

    private final BatonClient client;
    private final String path;
    private final int initially;
    private final CompletableFuture<Void> known = new CompletableFuture<>();
    private final AtomicBoolean started = new AtomicBoolean();

    private volatile int value;
    private volatile boolean seen;
    private volatile boolean closed;
    private volatile ListenerRegistration watch = () -> {};
    private volatile Runnable changed = () -> {};

    /** The zxid of the last value; only the listener of the watch uses it. */
    private long zxid;

    LimitNode(BatonClient client, String path, int initially) {
        this.client = client;
        this.path = path;
        this.initially = initially;
        this.value = initially;
    }

    String path() {
        return path;
    }

    /** Returns the limit that the client knows; the initial one before the first reply. */
    int value() {
        return value;
    }

    /** Returns how many permits can be taken now; 0 before the first reply and after {@link #close}. */
    int grantable() {
        return seen && !closed ? value : 0;
    }

    /** Returns a future that completes when the limit is known, or when the client or this object is closed. */
    CompletableFuture<Void> known() {
        return known;
    }

    /** Follows the znode until the client or this object is closed. A second call does nothing. */
    void follow(Runnable onChange) {
        if (!started.getAndSet(true) && !closed) {
            changed = onChange;
            watch = NodeWatch.start(client, path, this::take, () -> known.complete(null));
            if (closed) {
                watch.close();
            }
        }
    }

    /** Stops following the znode. */
    void close() {
        closed = true;
        watch.close();
        known.complete(null);
        changed.run();
    }

    boolean isClosed() {
        return closed;
    }

    private void take(NodeSnapshot node) {
        if (!node.exists()) {
            settle(initially);
        } else if (node.mzxid() >= zxid) {
            zxid = node.mzxid();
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
        return client.createAsync(
                        path, data, CreateOptions.DEFAULT.withParents().withOverwrite())
                .thenApply(written -> null);
    }

    @Override
    public String toString() {
        return path + "=" + value + " (initially " + initially + ")";
    }
}
