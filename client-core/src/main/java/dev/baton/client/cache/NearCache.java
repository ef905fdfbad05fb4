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
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.stream.Freshness;
import dev.baton.data.AddWatchMode;
import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A read-through cache of znodes, bounded by size in bytes. It also remembers that a znode does not exist. A cache hit
 * sends no request.
 *
 * <p>A single recursive watch on the root invalidates znodes when they change. After a disconnection, each znode is
 * read again before it is returned. All paths must be at or below the root. This class is thread-safe.
 *
 * <p>Servers send no events for ACL changes or for znodes that the client is not permitted to read. The entry for such
 * a znode remains until the next reconnection or {@link BatonClient#addAuth}.
 *
 * <p>This class needs {@code com.github.ben-manes.caffeine:caffeine}, which the application must add to its
 * dependencies. Without it, {@link #on} throws an {@link IllegalStateException}.
 */
public final class NearCache implements AutoCloseable {
    /** The default limit on the total size of data and paths: 64 MiB. */
    static final long DEFAULT_BYTES_MAX = 64L << 20;

    private static final int ENTRY_BYTES = 160;
    private static final Duration RETRY = Duration.ofMillis(500);

    private final Source source;
    private final String root;
    private final FailureLog failures;
    private final Cache<String, Entry> entries;
    private final AtomicLong events = new AtomicLong();

    private volatile Trust trust = new Trust(0, false);
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile ListenerRegistration states = () -> {};
    private volatile Freshness freshness = new Freshness(Freshness.Level.STALE, Instant.now(), 0);
    private volatile @Nullable ListenerRegistration watch;
    private volatile boolean closed;
    /** Whether the request that adds the watch is in flight. */
    private final AtomicBoolean asking = new AtomicBoolean();

    /**
     * Whether the cache is currently receiving watch events (live), and its epoch, which changes whenever events may
     * have been missed. A cache entry is valid only if the cache is live and the entry was read in the current epoch.
     */
    private record Trust(long epoch, boolean live) {}

    /**
     * The result of reading a znode, and the cache's epoch when the read was sent. If the epoch has changed since,
     * events may have been missed. The stat is null if the znode did not exist.
     */
    record Entry(@Nullable Stat stat, byte @Nullable [] data, long epoch) {}

    /** The client operations that the cache needs. All callbacks run on one thread, in server order. */
    interface Source {
        CompletableFuture<NodeData> getDataAsync(String path);

        CompletableFuture<ListenerRegistration> watchBelowAsync(String path, Watcher watcher);

        ListenerRegistration addStateListener(ConnectionStateListener listener);

        ListenerRegistration addAuthListener(Runnable listener);

        boolean isConnected();

        long lastZxid();

        <T> T await(String path, CompletableFuture<T> future);

        /** Returns a future that is safe to hand to user code, which must not run on the event loop. */
        <T> CompletableFuture<T> forUser(CompletableFuture<T> result);

        /** Runs a task after a delay. */
        void later(Runnable what);
    }

    private NearCache(Source source, String root, long bytesMax) {
        this.source = source;
        this.root = Arguments.anyPath(root);
        this.failures = new FailureLog(SafeLogger.of(NearCache.class), root);
        try {
            entries = emptyStore(Arguments.atLeast("bytesMax", bytesMax, 1));
        } catch (NoClassDefFoundError | IllegalAccessError e) {
            // The second error means that the client is on the module path, and Caffeine on the class path.
            throw new IllegalStateException(
                    "cannot create a NearCache for " + root + " without Caffeine. Add the dependency"
                            + " com.github.ben-manes.caffeine:caffeine. If your application is a module, also add"
                            + " 'requires com.github.benmanes.caffeine'.",
                    e);
        }
    }

    /** Creates a cache for a znode and all its descendants, with a size limit of 64 MiB. Sends no request. */
    @CheckReturnValue
    public static NearCache on(BatonClient client, String root) {
        return on(client, root, DEFAULT_BYTES_MAX);
    }

    /**
     * Creates a cache with the given size limit.
     *
     * @param bytesMax the limit on the total size of data and paths, in bytes
     */
    @CheckReturnValue
    public static NearCache on(BatonClient client, String root, long bytesMax) {
        return on(new ClientSource(RecipeContext.of(client)), root, bytesMax);
    }

    static NearCache on(Source source, String root, long bytesMax) {
        return new NearCache(source, root, bytesMax);
    }

    /**
     * Starts watching the subtree until {@link #close} is called. Returns immediately; until the watch is in place,
     * reads go to the server. The first read also starts the cache. Calling this method again has no effect.
     */
    public NearCache start() {
        if (!started.get() && !started.getAndSet(true) && !closed) {
            ListenerRegistration connection = source.addStateListener(this::stateChanged);
            ListenerRegistration credentials = source.addAuthListener(this::credentialsAdded);
            states = () -> {
                connection.close();
                credentials.close();
            };
            if (closed) {
                states.close();
            } else if (source.isConnected()) {
                renewWatch();
            }
        }
        return this;
    }

    /**
     * Creates the backing Caffeine cache. Its settings determine which classes Caffeine loads, and the native-image
     * metadata must list those.
     */
    static Cache<String, Entry> emptyStore(long bytesMax) {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumWeight(bytesMax)
                .weigher(NearCache::weight)
                .build();
    }

    /**
     * Returns a znode, or empty if it does not exist. The result is as recent as the connected server's state, and is
     * served from the cache if the cached entry is known to be current.
     */
    public Optional<CachedNode> get(String path) {
        return source.await(path, getAsync(path));
    }

    /** Asynchronous version of {@link #get(String)}. */
    @CheckReturnValue
    public CompletableFuture<Optional<CachedNode>> getAsync(String path) {
        if (!isInside(Arguments.anyPath(path))) {
            throw new IllegalArgumentException("'" + path + "' is not below the cache's root " + root);
        }
        start();
        Trust now = trust;
        Entry entry = entries.getIfPresent(path);
        if (entry != null && now.live() && entry.epoch() == now.epoch()) {
            return CompletableFuture.completedFuture(nodeOf(path, entry));
        }
        return source.forUser(load(path, now));
    }

    /**
     * Returns the cached znode, however stale, without sending a request. The result is empty if the cache has no entry
     * or the znode did not exist.
     */
    public Optional<CachedNode> getStale(String path) {
        Arguments.anyPath(path);
        Entry entry = entries.getIfPresent(path);
        return entry == null ? Optional.empty() : nodeOf(path, entry);
    }

    /** Returns how up to date the results of {@link #getStale(String)} are. */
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
                // Same session: the client restores the watch before it sends any other request on this connection.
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
                failures.failed("cannot watch a subtree; nothing is cached until a retry succeeds", error);
                // Schedule a retry of the watch. A reconnection would also trigger one, but the connection may stay up.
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

    private void credentialsAdded() {
        if (trust.live()) {
            becomeLive(); // invalidate all entries: the server sent no events for znodes that were unreadable
        }
    }

    private void onEvent(WatchedEvent event) {
        events.incrementAndGet();
        entries.invalidate(event.path());
    }

    private CompletableFuture<Optional<CachedNode>> load(String path, Trust asked) {
        CompletableFuture<Optional<CachedNode>> result = new CompletableFuture<>();
        long eventsBefore = events.get();
        AtomicBoolean attached = new AtomicBoolean();
        source.getDataAsync(path).whenComplete((node, error) -> {
            if (error == null || error instanceof NoNodeException) {
                Entry read = entryOf(node, asked);
                // Replies and events are normally handled in server order. But a reply that arrived before this
                // callback was attached is handled on the calling thread, possibly after a later event for the znode.
                // Cache such a reply only if no event has arrived since the read was sent.
                entries.asMap().compute(path, (unused, former) -> {
                    boolean inOrder = attached.get() || events.get() == eventsBefore;
                    return inOrder && isCurrent(read) ? read : former;
                });
                result.complete(nodeOf(path, read));
            } else {
                result.completeExceptionally(error);
            }
        });
        attached.set(true);
        return result;
    }

    /** Returns whether the cache is certain to have seen every event since it requested this entry. */
    private boolean isCurrent(Entry entry) {
        Trust now = trust;
        return now.live() && now.epoch() == entry.epoch();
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

    private record ClientSource(RecipeContext context) implements Source {
        @Override
        public CompletableFuture<NodeData> getDataAsync(String path) {
            CompletableFuture<NodeData> read = new CompletableFuture<>();
            context.execute(() ->
                    Futures.forward(context.whenRoom(() -> context.client().getDataAsync(path)), read));
            return read;
        }

        @Override
        public ListenerRegistration addAuthListener(Runnable listener) {
            return context.addAuthListener(listener);
        }

        @Override
        public CompletableFuture<ListenerRegistration> watchBelowAsync(String path, Watcher watcher) {
            return context.client().addWatchAsync(path, AddWatchMode.PERSISTENT_RECURSIVE, watcher);
        }

        @Override
        public ListenerRegistration addStateListener(ConnectionStateListener listener) {
            return context.addStateListener(listener);
        }

        @Override
        public boolean isConnected() {
            return context.client().state().isConnected();
        }

        @Override
        public long lastZxid() {
            return context.client().lastZxid();
        }

        @Override
        public <T> T await(String path, CompletableFuture<T> future) {
            // A cache hit does not block, so return it even on the event loop or an interrupted thread.
            return future.isDone() && !future.isCompletedExceptionally()
                    ? future.join()
                    : context.awaitRead("getData", path, () -> future);
        }

        @Override
        public <T> CompletableFuture<T> forUser(CompletableFuture<T> result) {
            return context.observe(result);
        }

        @Override
        public void later(Runnable what) {
            context.schedule(ExponentialBackoff.randomized(RETRY), what);
        }
    }
}
