package dev.baton.spring.lock;

import dev.baton.data.InternalApi;
import dev.baton.recipes.lock.LockOptions;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for locks.
 *
 * @param registryEnabled Whether to create a Spring Integration LockRegistry backed by Baton locks.
 * @param root Root path for the locks of the registry and of @ClusterLock.
 * @param keyMapping How keys become paths. By default, verbatim below /SpringIntegration-LockRegistry, and otherwise
 *     encoded.
 * @param layout Znode layout of the locks, for sharing them with Curator or kazoo clients.
 */
@ConfigurationProperties("baton.lock")
@InternalApi
public record BatonLockProperties(
        @DefaultValue("false") boolean registryEnabled,
        @DefaultValue("/locks") String root,
        @Nullable KeyMapping keyMapping,
        @DefaultValue("curator") LockOptions.Layout layout) {
    /** Returns the configured mapping, or the default for the root. */
    @Override
    public KeyMapping keyMapping() {
        return keyMapping != null ? keyMapping : KeyMapping.defaultFor(root);
    }

    /** Returns the path of the lock with a registry key, such as {@code orders:7}. */
    String pathOf(String key) {
        return keyMapping().pathOf(root, key);
    }
}
