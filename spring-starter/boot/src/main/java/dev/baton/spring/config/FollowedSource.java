package dev.baton.spring.config;

import dev.baton.client.BatonClient;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.cache.TreeCacheListener;
import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.StreamItem;
import dev.baton.recipes.config.ConfigInstance;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigSubscriber;
import dev.baton.recipes.config.ConfigVersion;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Follows one source in the ensemble, and asks for a refresh after each change. */
interface FollowedSource extends AutoCloseable {
    /** Returns the latest properties, or empty if they are not known at the moment. */
    Optional<Map<String, String>> latest();

    /** Completes when the latest properties are known for the first time. */
    CompletableFuture<Void> ready();

    @Override
    void close();

    /**
     * Starts to follow a source.
     *
     * @param instance the instance that acknowledges versions
     * @param refresh asks for a refresh; the future completes after it
     */
    static FollowedSource start(
            BatonClient client,
            ConfigSource source,
            ConfigInstance instance,
            Supplier<CompletableFuture<Void>> refresh) {
        return source.kind() == ConfigSource.Kind.ZNODES
                ? new Znodes(client, source.path(), refresh)
                : new Versions(client, source.path(), instance, refresh);
    }

    /** Follows one property per znode. */
    final class Znodes implements FollowedSource {
        private final String root;
        private final TreeCache cache;

        Znodes(BatonClient client, String root, Supplier<CompletableFuture<Void>> refresh) {
            this.root = root;
            this.cache = TreeCache.on(client, root).start();
            cache.addListener(new TreeCacheListener() {
                @Override
                public void onChange(StreamItem.Change change) {
                    var unused = refresh.get();
                }

                @Override
                public void onResynced(StreamItem.Resynced resynced) {
                    var unused = refresh.get();
                }
            });
        }

        /** A copy that is not live can be incomplete. The listener refreshes when it is live again. */
        @Override
        public Optional<Map<String, String>> latest() {
            return cache.freshness().level() == Freshness.Level.LIVE
                    ? Optional.of(ZnodeProperties.read(root, cache.snapshot()))
                    : Optional.empty();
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
     * Follows the versions of a {@link ConfigStore}. The subscriber acknowledges a version after the refresh that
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
                // The application closes, and its acknowledgement ends with it.
            }
        }

        @Override
        public Optional<Map<String, String>> latest() {
            return Optional.ofNullable(latest.get());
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
