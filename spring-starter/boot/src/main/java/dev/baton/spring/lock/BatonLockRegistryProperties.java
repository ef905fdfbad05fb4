package dev.baton.spring.lock;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the lock registry.
 *
 * @param enabled Whether to create a Spring Integration LockRegistry backed by Baton locks.
 * @param root Root path for the locks of the registry and of @ClusterLock.
 */
@ConfigurationProperties("baton.lock-registry")
public record BatonLockRegistryProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("/locks") String root) {}
