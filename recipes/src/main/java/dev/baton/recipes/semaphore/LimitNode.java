package dev.baton.recipes.semaphore;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.WatcherType;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The limit of a semaphore in a znode, which one watch follows. The client orders values by the zxids of their
 * transactions, so a late reply does not restore an old value. The semaphore grants no permits before the first reply.
 * Thread-safe.
 */
final class LimitNode {
    private static final Logger LOG = SafeLogger.of(LimitNode.class);
    private static final Duration RETRY = Duration.ofMillis(500);

    private final BatonClient client;
    private final String path;
    private final int initially;
    private final AtomicInteger looks = new AtomicInteger();
    private final Watcher watcher = event -> look();
    private final CompletableFuture<Void> known = new CompletableFuture<>();
    private final AtomicBoolean warned = new AtomicBoolean();

    private volatile int value;
    private volatile boolean seen;
    private volatile boolean closed;
    private volatile @Nullable ListenerRegistration states;

    // written by the client's event loop only
    private volatile long zxid;
    private volatile long session;
    private volatile Runnable changed = () -> {};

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

    /** Follows the znode until the client or this object is closed. */
    void follow(Runnable onChange) {
        changed = onChange;
        // the server keeps the watch until the session ends
        states = ClientHooks.addListener(client, change -> {
            if (change.current().isFinal()) {
                known.complete(null);
            } else if (change.current().isConnected() && change.newSessionId() != session) {
                session = change.newSessionId();
                look();
            }
        });
        if (client.state().isFinal()) {
            known.complete(null);
        }
        look();
    }

    /** Stops following the znode. */
    void close() {
        closed = true;
        ListenerRegistration registered = states;
        if (registered != null) {
            registered.close();
        }
        unwatch();
        known.complete(null);
        changed.run();
    }

    private void unwatch() {
        RecipeUtils.unwatch(client, path, WatcherType.DATA, watcher);
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * Reads the limit with a watch. Only one read runs at a time; if something changes meanwhile, another one follows.
     */
    private void look() {
        if (closed || client.state().isFinal() || looks.getAndIncrement() != 0) {
            return;
        }
        client.existsAsync(path, watcher)
                .thenCompose(stat -> stat.isEmpty() ? missing() : read())
                .whenComplete((done, error) -> {
                    boolean again = looks.getAndSet(0) > 1;
                    if (closed) {
                        unwatch(); // this read has set a watch after the end
                    } else if (error != null && !client.state().isFinal()) {
                        tellOf(unwrapped(error));
                        var unused = RecipeTimer.after(ExponentialBackoff.randomised(RETRY), this::look);
                    } else if (again) {
                        look();
                    }
                });
    }

    private void tellOf(Throwable error) {
        boolean passing = error instanceof BatonException known && known.retryable();
        if (!passing && warned.compareAndSet(false, true)) {
            LOG.warn("cannot read the limit of a semaphore, trying again path={}", path, error);
        } else {
            LOG.debug("could not read the limit of a semaphore path={}", path, error);
        }
    }

    private CompletableFuture<Void> missing() {
        settle(initially);
        return CompletableFuture.completedFuture(null);
    }

    private void settle(int newValue) {
        value = newValue;
        seen = true;
        changed.run();
        known.complete(null);
    }

    private CompletableFuture<Void> read() {
        return client.getDataAsync(path)
                .thenAccept(node -> take(node.data(), node.stat().mzxid()));
    }

    private void take(byte @Nullable [] data, long mzxid) {
        if (mzxid < zxid) {
            return;
        }
        zxid = mzxid;
        if (data == null || data.length != Integer.BYTES) {
            LOG.warn(
                    "ignoring a limit that is not four bytes long path={} bytes={}",
                    path,
                    data == null ? 0 : data.length);
            return;
        }
        settle(Math.max(0, ByteBuffer.wrap(data).getInt()));
    }

    /** Writes the limit, and creates the znode if it is missing. */
    CompletableFuture<Void> set(int newValue) {
        byte[] data = ByteBuffer.allocate(Integer.BYTES).putInt(newValue).array();
        return client.setDataAsync(path, data)
                .handle((stat, error) -> error == null
                        ? CompletableFuture.<Void>completedFuture(null)
                        : unwrapped(error) instanceof NoNodeException
                                ? create(data, newValue)
                                : CompletableFuture.<Void>failedFuture(unwrapped(error)))
                .thenCompose(next -> next);
    }

    private CompletableFuture<Void> create(byte[] data, int newValue) {
        return client.createAsync(path, data, CreateOptions.DEFAULT.withParents())
                .handle((made, error) -> error == null
                        ? CompletableFuture.<Void>completedFuture(null)
                        : unwrapped(error) instanceof NodeExistsException
                                ? set(newValue)
                                : CompletableFuture.<Void>failedFuture(unwrapped(error)))
                .thenCompose(next -> next);
    }

    private static Throwable unwrapped(Throwable error) {
        return error instanceof CompletionException && error.getCause() instanceof BatonException cause ? cause : error;
    }

    @Override
    public String toString() {
        return path + "=" + value + " (initially " + initially + ")";
    }
}
