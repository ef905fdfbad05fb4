package dev.baton.spring.job;

import dev.baton.data.InternalApi;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for jobs.
 *
 * @param enabled Whether this instance schedules its @ClusterScheduled methods. Locks and direct calls work either way.
 * @param concurrency Maximum number of jobs that run at once on this instance. The others wait, unless another instance
 *     runs them. Direct calls do not count. By default, there is no limit.
 */
@ConfigurationProperties("baton.jobs")
@InternalApi
public record BatonJobProperties(
        @DefaultValue("true") boolean enabled, @Nullable Integer concurrency) {}
