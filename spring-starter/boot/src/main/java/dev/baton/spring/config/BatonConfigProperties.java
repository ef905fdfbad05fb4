package dev.baton.spring.config;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties for importing configuration from the ensemble. The descriptions become configuration metadata.
 *
 * @param enabled Whether spring.config.import=baton: has an effect.
 * @param root Root path under which the baton: import looks for each application's configuration. The default is the
 *     same as in Spring Cloud Zookeeper.
 * @param name Name of this application's configuration. The default is spring.application.name.
 * @param defaultContext Name of the configuration that all applications share.
 * @param profileSeparator Separator between the application name and a profile.
 * @param readTimeout Maximum time that startup waits for the configuration.
 * @param watch Whether changes are applied automatically. If not, they take effect at the next restart or call of the
 *     refresh endpoint.
 * @param refreshPause Minimum interval between refreshes. Changes within this interval are combined into one refresh.
 * @param lastKnownDir Directory for local copies of the configuration, which let the application start while no server
 *     is available. The copies are plain text, so protect the directory as you would the configuration.
 * @param instanceId ID under which this application acknowledges versions. The default is the host name and process ID.
 */
@ConfigurationProperties("baton.config")
public record BatonConfigProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("/config") String root,
        @Nullable String name,
        @DefaultValue("application") String defaultContext,
        @DefaultValue(",") String profileSeparator,
        @DefaultValue("5s") Duration readTimeout,
        @DefaultValue("true") boolean watch,
        @DefaultValue("500ms") Duration refreshPause,
        @Nullable Path lastKnownDir,
        @Nullable String instanceId) {}
