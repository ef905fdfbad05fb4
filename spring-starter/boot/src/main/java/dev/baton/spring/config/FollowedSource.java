package dev.baton.spring.config;

import dev.baton.client.BatonClient;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.cache.TreeCacheListener;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.StreamItem;
import dev.baton.recipes.config.ConfigInstance;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigSubscriber;
import dev.baton.recipes.config.ConfigVersion;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Watches one source in the ensemble and requests a refresh after each change. */
interface FollowedSource extends AutoCloseable {
    /** The result for a source whose state is currently unknown. */
    Reading UNKNOWN = new Reading.Unavailable("not read yet");

    /** Returns the latest state of the source. */
    Reading latest();

    /** Returns a future that completes when the source has been read for the first time. */
    CompletableFuture<Void> ready();

    @Override
    void close();

    /**
     * Starts watching a source.
     *
     * @param instance the instance that acknowledges versions
     * @param refresh requests a refresh and returns a future for its completion
     */
    static FollowedSource start(
            BatonClient client,
            ConfigSource source,
            ConfigInstance instance,
            Supplier<CompletableFuture<Void>> refresh) {
        return source.isDocument()
                ? new Znodes(client, source, refresh)
                : new Subtree(client, source, instance, refresh);
    }

    /** Finds out whether a path belongs to a {@link ConfigStore}. */
    static CompletableFuture<Boolean> isStore(BatonClient client, String path) {
        return client.getChildrenAsync(ZnodeProperties.versionsOf(path))
                .thenApply(children -> ZnodeProperties.isStore(children.names()))
                .exceptionallyCompose(error -> error.getCause() instanceof NoNodeException
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(error));
    }

    /** Watches a subtree as plain znodes, unless it is or becomes a {@link ConfigStore}. */
    final class Subtree implements FollowedSource {
        private final Supplier<FollowedSource> versions;
        private final CompletableFuture<Void> ready;
        private @Nullable FollowedSource current; // guarded by this
        private boolean closed; // guarded by this

        Subtree(
                BatonClient client,
                ConfigSource source,
                ConfigInstance instance,
                Supplier<CompletableFuture<Void>> refresh) {
            versions = () -> new Versions(client, source.path(), instance, refresh);
            // Check for a ConfigStore first, since watching one as plain znodes would cache all of its versions. If the
            // check fails, assume plain znodes; latest() detects a store later.
            ready = isStore(client, source.path())
                    .exceptionally(error -> false)
                    .thenCompose(isStore -> follow(isStore ? versions.get() : new Znodes(client, source, refresh))
                            .ready()
                            // Request another refresh, because a refresh that ran before follow() found no source to
                            // read.
                            .thenRun(() -> {
                                var unused = refresh.get();
                            }));
        }

        private FollowedSource follow(FollowedSource next) {
            FollowedSource obsolete;
            synchronized (this) {
                obsolete = closed ? next : current;
                current = next;
            }
            if (obsolete != null) {
                obsolete.close();
            }
            return next;
        }

        @Override
        public Reading latest() {
            FollowedSource now;
            synchronized (this) {
                now = current;
            }
            if (now == null) {
                return UNKNOWN;
            }
            // Read the properties before checking for a ConfigStore, so that a store created in between is not mistaken
            // for plain properties.
            Reading reading = now.latest();
            return now instanceof Znodes znodes && znodes.isStore()
                    ? follow(versions.get()).latest()
                    : reading;
        }

        @Override
        public CompletableFuture<Void> ready() {
            return ready;
        }

        @Override
        public void close() {
            FollowedSource last;
            synchronized (this) {
                closed = true;
                last = current;
            }
            if (last != null) {
                last.close();
            }
        }
    }

    /** Watches a subtree with one property per znode, or a document. */
    final class Znodes implements FollowedSource {
        private final ConfigSource source;
        private final TreeCache cache;

        /** Whether the last change was a deletion observed while connected, rather than discovered after an outage. */
        private volatile boolean deleted;

        Znodes(BatonClient client, ConfigSource source, Supplier<CompletableFuture<Void>> refresh) {
            this.source = source;
            this.cache = TreeCache.on(client, source.path()).start();
            cache.addListener(new TreeCacheListener() {
                @Override
                public void onChange(StreamItem.Change change) {
                    deleted = change.type() == StreamItem.ChangeType.DELETED
                            && change.zxid() != StreamItem.Change.ZXID_UNKNOWN;
                    var unused = refresh.get();
                }

                @Override
                public void onResynced(StreamItem.Resynced resynced) {
                    var unused = refresh.get();
                }
            });
            // A cache that is not permitted to read its root never calls its listener, so request a refresh to report
            // the problem.
            var unused = cache.ready().handle((done, error) -> refresh.get());
        }

        boolean isStore() {
            return cache.unreadable().isEmpty()
                    && ZnodeProperties.isStore(cache.children(ZnodeProperties.versionsOf(source.path())));
        }

        /**
         * Returns the cached properties, or an unknown state if the cache is not live and may therefore be incomplete.
         * The listener triggers a refresh when it is live again.
         */
        @Override
        public Reading latest() {
            if (cache.freshness().level() != Freshness.Level.LIVE
                    && cache.unreadable().isEmpty()) {
                return UNKNOWN;
            }
            Reading reading = ZnodeProperties.read(source, cache);
            // If the client saw the znodes being deleted, an operator has removed the properties, so report them as
            // empty. A wiped ensemble sends no delete events, so its sources are still reported as missing.
            if (!deleted || source.isDocument()) {
                return reading;
            }
            if (reading instanceof Reading.Found found) {
                return new Reading.Found(found.values());
            }
            return reading instanceof Reading.Missing ? new Reading.Found(Map.of()) : reading;
        }

        @Override
        public CompletableFuture<Void> ready() {
            return cache.ready();
        }

        @Override
        public void close() {
            cache.close();
        }
    }

    /**
     * Watches the versions of a {@link ConfigStore}. The subscriber acknowledges a version after the refresh that
     * includes it, or reports that the refresh has failed.
     */
    final class Versions implements FollowedSource {
        private final AtomicReference<@Nullable Map<String, String>> latest = new AtomicReference<>();
        private final CompletableFuture<Void> ready;
        private final ConfigSubscriber subscriber;

        Versions(BatonClient client, String path, ConfigInstance instance, Supplier<CompletableFuture<Void>> refresh) {
            ConfigStore store = ConfigStore.on(client, path);
            this.ready = store.currentAsync().thenAccept(version -> {
                if (!version.equals(ConfigVersion.NONE)) {
                    latest.compareAndSet(null, version.values());
                }
            });
            this.subscriber = store.subscribe(instance, version -> {
                latest.set(version.values());
                awaitRefresh(refresh.get());
            });
        }

        private static void awaitRefresh(CompletableFuture<Void> refresh) {
            try {
                refresh.join();
            } catch (CancellationException closed) {
                // The refresh was cancelled because the application is shutting down. It does not matter that the
                // version gets acknowledged, since the acknowledgement disappears with the application.
            }
        }

        @Override
        public Reading latest() {
            Map<String, String> values = latest.get();
            return values == null ? UNKNOWN : new Reading.Found(values);
        }

        @Override
        public CompletableFuture<Void> ready() {
            return ready;
        }

        @Override
        public void close() {
            subscriber.close();
        }
    }
}
