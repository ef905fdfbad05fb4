package dev.baton.spring.job;

import dev.baton.data.InternalApi;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for jobs.
 *
 * @param enabled Whether this instance schedules its @ClusterScheduled methods. Locks and direct calls work either way.
 */
@ConfigurationProperties("baton.jobs")
@InternalApi
public record BatonJobProperties(@DefaultValue("true") boolean enabled) {}
