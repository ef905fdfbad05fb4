package dev.baton.client.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ConnectionStateListener;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.stream.Freshness;
import dev.baton.data.AddWatchMode;
import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the znodes that were read, including those that do not exist. Its size is limited in bytes. A hit sends no
 * request.
 *
 * <p>One recursive watch on the root removes changed znodes from the cache. After a disconnection, the cache confirms
 * each znode with one request before it returns it again. Thread-safe. All paths must be the root or below it.
 */
public final class NearCache implements AutoCloseable {
    /** The default maximum for data and paths: 64 MiB. */
    public static final long DEFAULT_BYTES_MAX = 64L << 20;

    private static final int ENTRY_BYTES = 160;
    private static final Duration RETRY = Duration.ofMillis(500);

    private final Source source;
    private final String root;
    private final Cache<String, Entry> entries;
    private volatile Trust trust = new Trust(0, false);
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile ListenerRegistration states = () -> {};
    private volatile Freshness freshness = new Freshness(Freshness.Level.STALE, Instant.now(), 0);
    private volatile @Nullable ListenerRegistration watch;
    private volatile boolean closed;
    /** Whether a request for the watch is in flight. */
    private final AtomicBoolean asking = new AtomicBoolean();

    /** Decides which entries are valid: those of this epoch, while it is live. */
    private record Trust(long epoch, boolean live) {}

    /** The result of a read in an epoch. The stat is null if the znode did not exist. */
    record Entry(@Nullable Stat stat, byte @Nullable [] data, long epoch) {}

    /** The functions of a client that the cache needs. All callbacks run on one thread, in the order of the server. */
    interface Source {
        CompletableFuture<NodeData> getDataAsync(String path);

        CompletableFuture<Optional<Stat>> existsAsync(String path);

        CompletableFuture<ListenerRegistration> watchBelowAsync(String path, Watcher watcher);

        ListenerRegistration addStateListener(ConnectionStateListener listener);

        boolean isConnected();

        long lastZxid();

        <T> T await(CompletableFuture<T> future) throws InterruptedException;

        /** Returns a future for the user, whose code must not run on that thread. */
        <T> CompletableFuture<T> forUser(CompletableFuture<T> result);

        /** Runs a task after a pause. */
        void later(Runnable what);
    }

    private NearCache(Source source, String root, long bytesMax) {
        this.source = source;
        this.root = root;
        entries = emptyStore(bytesMax);
    }

    /** Returns a cache for a znode and all its descendants, with the default maximum size. Sends no request. */
    @CheckReturnValue
    public static NearCache on(BatonClient client, String root) {
        return on(client, root, DEFAULT_BYTES_MAX);
    }

    /**
     * Returns a cache with a maximum size.
     *
     * @param bytesMax maximum for data and paths, in bytes
     */
    @CheckReturnValue
    public static NearCache on(BatonClient client, String root, long bytesMax) {
        return on(new ClientSource(ClientHooks.onEventLoop(client)), root, bytesMax);
    }

    static NearCache on(Source source, String root, long bytesMax) {
        return new NearCache(source, root, bytesMax);
    }

    /**
     * Watches the znodes until {@link #close}. Returns at once; until the watch exists, reads go to the server. The first
     * read starts the cache, too. A second call does nothing.
     */
    public NearCache start() {
        if (!started.get() && !started.getAndSet(true) && !closed) {
            states = source.addStateListener(this::stateChanged);
            if (closed) {
                states.close();
            } else if (source.isConnected()) {
                renewWatch();
            }
        }
        return this;
    }

    /** Creates the store. The metadata for native images names its classes, which depend on these settings. */
    static Cache<String, Entry> emptyStore(long bytesMax) {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumWeight(bytesMax)
                .weigher(NearCache::weight)
                .build();
    }

    /**
     * Returns a znode, or empty if it does not exist. The result is as new as the connected server knows it, and comes
     * from the cache if that is certain.
     */
    public Optional<CachedNode> get(String path) throws InterruptedException {
        return source.await(getAsync(path));
    }

    /** Returns a znode, as {@link #get(String)} does, without waiting. */
    @CheckReturnValue
    public CompletableFuture<Optional<CachedNode>> getAsync(String path) {
        if (!isInside(path)) {
            throw new IllegalArgumentException("'" + path + "' is not below the cache's root " + root);
        }
        start();
        Trust now = trust;
        Entry entry = entries.getIfPresent(path);
        if (entry != null && now.live() && entry.epoch() == now.epoch()) {
            return CompletableFuture.completedFuture(nodeOf(path, entry));
        }
        return source.forUser(entry != null && entry.stat() != null ? confirm(path, entry, now) : load(path, now));
    }

    /**
     * Returns a znode as the cache knows it, however old, without a request. The result is empty if the cache has no
     * entry, or if the znode did not exist.
     */
    public Optional<CachedNode> getStale(String path) {
        Entry entry = entries.getIfPresent(path);
        return entry == null ? Optional.empty() : nodeOf(path, entry);
    }

    /** Returns how current the results of {@link #getStale(String)} are. */
    public Freshness freshness() {
        return freshness;
    }

    /** Returns the number of entries. */
    public long size() {
        entries.cleanUp();
        return entries.estimatedSize();
    }

    @Override
    public void close() {
        closed = true;
        trust = new Trust(trust.epoch() + 1, false);
        freshness = new Freshness(Freshness.Level.ENDED, Instant.now(), source.lastZxid());
        states.close();
        ListenerRegistration watched = watch;
        if (watched != null) {
            watched.close();
        }
        entries.invalidateAll();
    }

    // ---- on the event loop, in the server's order ----

    private void stateChanged(ConnectionStateChange change) {
        ConnectionState now = change.state();
        if (now.isConnected()) {
            if (change.opensNewSession() || watch == null) {
                renewWatch();
            } else {
                // The client registers the watch again before all other requests on this connection.
                becomeLive();
            }
        } else if (now != ConnectionState.CONNECTING) {
            if (now == ConnectionState.LOST) {
                watch = null;
            }
            trust = new Trust(trust.epoch() + 1, false);
            freshness = new Freshness(Freshness.Level.STALE, Instant.now(), source.lastZxid());
            if (now.isFinal()) {
                close();
            }
        }
    }

    private void renewWatch() {
        freshness = new Freshness(Freshness.Level.RESYNCING, Instant.now(), source.lastZxid());
        if (asking.compareAndSet(false, true)) {
            source.watchBelowAsync(root, this::onEvent).whenComplete(this::watchAnswered);
        }
    }

    private void watchAnswered(@Nullable ListenerRegistration made, @Nullable Throwable error) {
        if (error == null) {
            watch = made;
        }
        asking.set(false);
        if (closed) {
            if (made != null) {
                made.close();
            }
        } else if (source.isConnected()) {
            if (error == null) {
                becomeLive();
            } else {
                // If the connection breaks, the next one causes another attempt. If it continues, only this timer does.
                source.later(this::renewMissingWatch);
            }
        }
    }

    private void renewMissingWatch() {
        if (!closed && watch == null && source.isConnected()) {
            renewWatch();
        }
    }

    private void becomeLive() {
        trust = new Trust(trust.epoch() + 1, !closed);
        freshness = new Freshness(Freshness.Level.LIVE, Instant.now(), source.lastZxid());
    }

    private void onEvent(WatchedEvent event) {
        entries.invalidate(event.path());
    }

    private CompletableFuture<Optional<CachedNode>> load(String path, Trust asked) {
        CompletableFuture<Optional<CachedNode>> result = new CompletableFuture<>();
        source.getDataAsync(path).whenComplete((node, error) -> {
            if (error == null || error instanceof NoNodeException) {
                result.complete(nodeOf(path, keep(path, entryOf(node, asked))));
            } else {
                result.completeExceptionally(error);
            }
        });
        return result;
    }

    /** Checks an entry from before a disconnection: whether the znode is still the same and has the same data. */
    private CompletableFuture<Optional<CachedNode>> confirm(String path, Entry old, Trust asked) {
        CompletableFuture<Optional<CachedNode>> result = new CompletableFuture<>();
        Stat known = Objects.requireNonNull(old.stat());
        source.existsAsync(path).whenComplete((stat, error) -> {
            if (error != null) {
                result.completeExceptionally(error);
            } else if (stat.isPresent()
                    && stat.get().czxid() == known.czxid()
                    && stat.get().mzxid() == known.mzxid()) {
                result.complete(nodeOf(path, keep(path, new Entry(stat.get(), old.data(), asked.epoch()))));
            } else {
                load(path, asked).whenComplete((node, failure) -> {
                    if (failure == null) {
                        result.complete(node);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
            }
        });
        return result;
    }

    /**
     * Stores the result of a read, if it is still valid. Replies and events arrive in the order of the server. So an
     * event never removes an entry before the older reply has stored it. The cache does not keep a reply of an earlier
     * epoch, since it may have missed events since then.
     */
    private Entry keep(String path, Entry read) {
        Trust now = trust;
        if (now.live() && now.epoch() == read.epoch()) {
            entries.asMap().merge(path, read, (former, newer) -> isOlder(newer, former) ? former : newer);
        }
        return read;
    }

    private static boolean isOlder(Entry entry, Entry than) {
        Stat stat = entry.stat();
        Stat other = than.stat();
        return stat != null && other != null && stat.mzxid() < other.mzxid();
    }

    private static Entry entryOf(@Nullable NodeData node, Trust asked) {
        return node == null ? new Entry(null, null, asked.epoch()) : new Entry(node.stat(), node.data(), asked.epoch());
    }

    private static Optional<CachedNode> nodeOf(String path, Entry entry) {
        Stat stat = entry.stat();
        return stat == null ? Optional.empty() : Optional.of(new CachedNode(path, stat, entry.data()));
    }

    private static int weight(String path, Entry entry) {
        byte[] data = entry.data();
        return ENTRY_BYTES + path.length() + (data == null ? 0 : data.length);
    }

    private boolean isInside(String path) {
        return path.equals(root)
                || root.equals(ZnodePath.ROOT)
                || (path.startsWith(root) && path.charAt(root.length()) == '/');
    }

    /** @param client the view for the library */
    private record ClientSource(BatonClient client) implements Source {
        @Override
        public CompletableFuture<NodeData> getDataAsync(String path) {
            return client.getDataAsync(path);
        }

        @Override
        public CompletableFuture<Optional<Stat>> existsAsync(String path) {
            return client.existsAsync(path);
        }

        @Override
        public CompletableFuture<ListenerRegistration> watchBelowAsync(String path, Watcher watcher) {
            return client.addWatchAsync(path, AddWatchMode.PERSISTENT_RECURSIVE, watcher);
        }

        @Override
        public ListenerRegistration addStateListener(ConnectionStateListener listener) {
            return ClientHooks.addListener(client, listener);
        }

        @Override
        public boolean isConnected() {
            return client.state().isConnected();
        }

        @Override
        public long lastZxid() {
            return client.lastZxid();
        }

        @Override
        public <T> T await(CompletableFuture<T> future) throws InterruptedException {
            return ClientHooks.await(client, future);
        }

        @Override
        public <T> CompletableFuture<T> forUser(CompletableFuture<T> result) {
            return CallbackFuture.of(result, task -> ClientHooks.runCallback(client, task), unused -> {});
        }

        @Override
        public void later(Runnable what) {
            ClientHooks.runOnEventLoop(client, what, ExponentialBackoff.randomised(RETRY));
        }
    }
}
