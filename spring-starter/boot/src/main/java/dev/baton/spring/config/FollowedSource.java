package dev.baton.spring.config;

import dev.baton.client.BatonClient;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.cache.TreeCacheListener;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.StreamItem;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigSubscriber;
import dev.baton.recipes.config.ConfigVersion;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Watches one source in the ensemble and requests a refresh after each change. */
interface FollowedSource extends AutoCloseable {
    /** The result for a source whose state is currently unknown. */
    Reading UNKNOWN = new Reading.Unavailable("not read yet");

    /** Returns the latest state of the source. */
    Reading latest();

    @Override
    void close();

    /**
     * Starts watching a source.
     *
     * @param instanceId the id under which this application acknowledges versions
     * @param refresh requests a refresh and returns a future for its completion, which fails if the application
     *     refuses the properties of this source
     */
    static FollowedSource start(
            BatonClient client, ConfigSource source, String instanceId, Supplier<CompletableFuture<Void>> refresh) {
        return source.isDocument()
                ? new Znodes(client, source, refresh)
                : new Subtree(client, source, instanceId, refresh);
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
        private @Nullable FollowedSource current; // guarded by this
        private boolean closed; // guarded by this

        Subtree(BatonClient client, ConfigSource source, String instanceId, Supplier<CompletableFuture<Void>> refresh) {
            versions = () -> new Versions(client, source.path(), instanceId, refresh);
            // Check for a ConfigStore first, since watching one as plain znodes would cache all of its versions. If the
            // check fails, assume plain znodes; latest() detects a store later.
            var unused = isStore(client, source.path())
                    .exceptionally(error -> false)
                    .thenCompose(isStore -> {
                        follow(isStore ? versions.get() : new Znodes(client, source, refresh));
                        // A refresh that ran before follow() found no source to read.
                        return refresh.get();
                    });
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
        public void close() {
            cache.close();
        }
    }

    /**
     * Watches the versions of a {@link ConfigStore}. The subscriber acknowledges a version after the refresh that
     * includes it, or reports why it was refused.
     */
    final class Versions implements FollowedSource {
        private final ConfigSubscriber subscriber;
        private volatile Reading latest = UNKNOWN;

        Versions(BatonClient client, String path, String instanceId, Supplier<CompletableFuture<Void>> refresh) {
            subscriber = ConfigStore.on(client, path).subscribe(instanceId, version -> apply(version, refresh));
        }

        private void apply(ConfigVersion version, Supplier<CompletableFuture<Void>> refresh) {
            latest = new Reading.Found(version.values());
            try {
                refresh.get().join();
            } catch (CompletionException e) {
                // The acknowledgment is final, so a later refresh must not apply this version after all.
                latest = UNKNOWN;
                // A refresh is cancelled when the application shuts down, which is no refusal. It does not matter that
                // the version gets acknowledged, since the acknowledgment disappears with the application.
                if (!(e.getCause() instanceof CancellationException)) {
                    throw e.getCause() instanceof RefusedChangeException refused ? refused : e;
                }
            }
        }

        @Override
        public Reading latest() {
            return latest;
        }

        @Override
        public void close() {
            subscriber.close();
        }
    }
}
