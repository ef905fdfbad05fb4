package dev.baton.client.cache;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.mirror.TreeMirrorDriver;
import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.StreamItem;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * An in-memory copy of a subtree that is kept up to date with the ensemble. Reads send no request and return the last
 * known state, however stale; see {@link #freshness()}. This class is thread-safe.
 *
 * <p>Listeners run on the client's callback thread or their own executor, in the order of the changes. By the time a listener is notified of
 * a change, the cache already reflects that change or a later one.
 *
 * <p>If the ensemble is restored or rebuilt, the cache shows the ensemble's data once it is live again, even if that
 * data is older.
 *
 * <p>If the client is not permitted to read the root, the cache does not become live and keeps retrying. Other
 * unreadable znodes are omitted and listed in {@link #unreadable()}. The cache retries them after
 * {@link BatonClient#addAuth} and after every reconnection. Servers send no event when an ACL changes or an unreadable
 * znode is created, so those are also the only times the cache notices such changes.
 */
public final class TreeCache implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(TreeCache.class);

    private final String root;
    private final TreeMirrorDriver driver;

    private TreeCache(BatonClient client, String root, boolean withData) {
        this.root = root;
        driver = TreeMirrorDriver.ofSubtree(client, root, withData);
    }

    /** Creates a cache of a znode and all its descendants. Sends no request. */
    @CheckReturnValue
    public static TreeCache on(BatonClient client, String root) {
        return new TreeCache(client, root, true);
    }

    /** Creates a cache like {@link #on}, but one that stores only stats and no data. */
    @CheckReturnValue
    public static TreeCache withoutData(BatonClient client, String root) {
        return new TreeCache(client, root, false);
    }

    /**
     * Starts loading the subtree in the background and keeps it up to date until {@link #close} is called. Returns
     * immediately. The cache also starts when it is first read, awaited or given a listener. Calling this method again
     * has no effect.
     */
    public TreeCache start() {
        driver.start();
        return this;
    }

    /**
     * Returns a future that completes when the initial load has finished. The future is cancelled if the cache is
     * closed first. It fails with {@link NoAuthException} if the client is not permitted to read the root; call this
     * method again after adding credentials.
     */
    @CheckReturnValue
    public CompletableFuture<Void> ready() {
        return driver.ready();
    }

    /**
     * Waits for {@link #ready()}.
     *
     * @return whether the initial load finished within the timeout
     * @throws NoAuthException if the client is not permitted to read the root
     */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return driver.awaitReady(timeout);
    }

    /** Returns how up to date the cache is. */
    public Freshness freshness() {
        return driver.freshness();
    }

    /**
     * Returns the paths that the client was not permitted to read, sorted. These znodes and their descendants are
     * missing from the cache.
     */
    public List<String> unreadable() {
        return driver.denied();
    }

    /**
     * Returns a znode, or empty if it does not exist or the initial load has not finished.
     *
     * @throws NoAuthException if the znode is missing because it or an ancestor is {@linkplain #unreadable unreadable}
     */
    public Optional<CachedNode> get(String path) {
        driver.requireReadable(Arguments.anyPath(path));
        NodeData node = driver.node(path);
        return node == null ? Optional.empty() : Optional.of(new CachedNode(path, node.stat(), node.data()));
    }

    /**
     * Returns the names of a znode's readable children, sorted. The list is empty until the initial load has finished.
     *
     * @throws NoAuthException in the same cases as {@link #get}
     */
    public List<String> children(String path) {
        driver.requireReadable(Arguments.anyPath(path));
        List<String> names = driver.look(mirror -> {
            List<String> found = new ArrayList<>();
            for (String child : mirror.children(path)) {
                found.add(ZnodePath.name(child));
            }
            return found;
        });
        return names == null ? List.of() : names;
    }

    /**
     * Returns a copy of all readable znodes, keyed by path. The map is empty until the initial load has finished.
     *
     * @throws NoAuthException if the cache is empty because the client is not permitted to read the root
     */
    public NavigableMap<String, CachedNode> snapshot() {
        driver.requireReadable(root);
        NavigableMap<String, CachedNode> all = new TreeMap<>();
        driver.look(mirror -> {
            mirror.nodes().forEach((path, node) -> all.put(path, new CachedNode(path, node.stat(), node.data())));
            return all;
        });
        return all;
    }

    /**
     * Adds a listener. Once the cache is loaded, the listener receives the current state as one {@code PRESENT} change
     * per znode, followed by {@link TreeCacheListener#onResynced}. After that it receives every change, in order.
     */
    public ListenerRegistration addListener(TreeCacheListener listener) {
        return driver.addListener(adapt(listener));
    }

    /**
     * Adds a listener that runs on an executor, where it may block for long and acquire locks. It is still called one
     * change at a time and in order.
     */
    public ListenerRegistration addListener(TreeCacheListener listener, Executor executor) {
        return driver.addListener(adapt(listener), executor);
    }

    private TreeMirrorDriver.Listener adapt(TreeCacheListener listener) {
        Objects.requireNonNull(listener, "listener");
        return new TreeMirrorDriver.Listener() {
            @Override
            public void begin(List<StreamItem> state) {
                state.forEach(this::item);
            }

            @Override
            public void item(StreamItem item) {
                if (freshness().level() == Freshness.Level.ENDED) {
                    return;
                }
                try {
                    if (item instanceof StreamItem.Change change) {
                        listener.onChange(change);
                    } else if (item instanceof StreamItem.Gap gap) {
                        listener.onGap(gap);
                    } else if (item instanceof StreamItem.Resynced resynced) {
                        listener.onResynced(resynced);
                    }
                } catch (Throwable e) {
                    LOG.warn("listener of {} failed: item={}", TreeCache.this, item, e);
                }
            }

            @Override
            public void ended() {
                // nothing to do: listeners are not notified when the cache closes
            }
        };
    }

    /** Removes the watch and the listeners. The last known state remains readable. */
    @Override
    public void close() {
        driver.close();
    }

    @Override
    public String toString() {
        return "TreeCache[" + root + ", " + freshness().level() + "]";
    }
}
