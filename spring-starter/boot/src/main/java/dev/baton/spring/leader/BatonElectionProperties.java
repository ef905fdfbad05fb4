package dev.baton.spring.leader;

import dev.baton.data.InternalApi;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.spring.annotation.LeaderOnly;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the elections of {@link LeaderOnly}. The root and the layout are for sharing them with
 * other libraries.
 *
 * @param root Parent path of the LeaderOnly elections, to which their names are appended unchanged. By default, they
 *     are in the application's scope.
 * @param layout Znode layout of the LeaderOnly elections. Curator's LeaderSelector and Spring Integration's
 *     LeaderInitiator need selector.
 * @param firstResultTimeout Maximum time that calls to LeaderOnly methods wait for the first result of their election.
 */
@ConfigurationProperties("baton.election")
@InternalApi
public record BatonElectionProperties(
        @Nullable String root,
        @DefaultValue("latch") LeaderOptions.Layout layout,
        @DefaultValue("10s") Duration firstResultTimeout) {}
