package dev.baton.spring.annotation;

import dev.baton.recipes.leader.LeaderOptions;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for sharing the elections of {@link LeaderOnly} with other libraries.
 *
 * @param root Parent path of the LeaderOnly elections, to which their names are appended unchanged. By default, they
 *     are in the application's scope.
 * @param layout Znode layout of the LeaderOnly elections. Curator's LeaderSelector and Spring Integration's
 *     LeaderInitiator need selector.
 */
@ConfigurationProperties("baton.election")
public record BatonElectionProperties(
        @Nullable String root, @DefaultValue("latch") LeaderOptions.Layout layout) {}
