package dev.baton.client.cache;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.mirror.TreeMirrorDriver;
import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.StreamItem;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/**
 * A copy of a subtree in memory, which follows the changes in the ensemble. A read sends no request and returns the
 * known state, however old: see {@link #freshness()}. Thread-safe.
 *
 * <p>Listeners run on the client's callback thread, in the order of the changes. When a listener receives a change, the
 * cache already shows it, or a later state.
 */
public final class TreeCache implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(TreeCache.class);

    private final String root;
    private final TreeMirrorDriver driver;

    private TreeCache(BatonClient client, String root, boolean withData) {
        this.root = root;
        driver = TreeMirrorDriver.ofSubtree(client, root, withData);
    }

    /** Returns a cache of a znode and all its descendants. Sends no request. */
    @CheckReturnValue
    public static TreeCache on(BatonClient client, String root) {
        return new TreeCache(client, root, true);
    }

    /** Returns a cache as {@link #on} does, which keeps stats but no data. */
    @CheckReturnValue
    public static TreeCache withoutData(BatonClient client, String root) {
        return new TreeCache(client, root, false);
    }

    /**
     * Reads the znodes in the background, and follows them until {@link #close}. Returns at once. The first read, wait or
     * listener starts the cache, too. A second call does nothing.
     */
    public TreeCache start() {
        driver.start();
        return this;
    }

    /**
     * Returns a future that completes when the cache is complete for the first time. It is cancelled if the cache is
     * closed before.
     */
    @CheckReturnValue
    public CompletableFuture<Void> ready() {
        return driver.ready();
    }

    /**
     * Waits for {@link #ready()}.
     *
     * @return whether the cache was complete in time
     * @throws IllegalStateException on the client's callback thread, which must not wait for the client
     */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return driver.awaitReady(timeout);
    }

    /** Returns how current the cache is. */
    public Freshness freshness() {
        return driver.freshness();
    }

    /** Returns a znode. The result is empty if the znode does not exist, or if the cache is not complete yet. */
    public Optional<CachedNode> get(String path) {
        NodeData node = driver.node(path);
        return node == null ? Optional.empty() : Optional.of(new CachedNode(path, node.stat(), node.data()));
    }

    /** Returns the names of a znode's children, sorted. The list is empty if the cache is not complete yet. */
    public List<String> children(String path) {
        List<String> names = driver.look(mirror -> {
            List<String> found = new ArrayList<>();
            for (String child : mirror.children(path)) {
                found.add(ZnodePath.name(child));
            }
            return found;
        });
        return names == null ? List.of() : names;
    }

    /** Returns a copy of all znodes by their paths. The map is empty if the cache is not complete yet. */
    public NavigableMap<String, CachedNode> snapshot() {
        NavigableMap<String, CachedNode> all = new TreeMap<>();
        driver.look(mirror -> {
            mirror.nodes().forEach((path, node) -> all.put(path, new CachedNode(path, node.stat(), node.data())));
            return all;
        });
        return all;
    }

    /**
     * Adds a listener that receives the current state first: a change of type {@code PRESENT} for each znode, and then
     * {@link TreeCacheListener#onResynced}. Then it receives each change, in order. This begins when the cache is
     * complete.
     */
    public ListenerRegistration addListener(TreeCacheListener listener) {
        return driver.addListener(new TreeMirrorDriver.Listener() {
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
                // the listener receives no further call
            }
        });
    }

    /** Removes the watch and the listeners. The known state can still be read. */
    @Override
    public void close() {
        driver.close();
    }

    @Override
    public String toString() {
        return "TreeCache[" + root + ", " + freshness().level() + "]";
    }
}
