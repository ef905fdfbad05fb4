package dev.baton.spring.queue;

import dev.baton.data.InternalApi;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for queue listeners.
 *
 * @param enabled Whether methods with @QueueListener receive items on this instance. Puts and direct calls work either
 *     way.
 */
@ConfigurationProperties("baton.listeners")
@InternalApi
public record BatonListenerProperties(@DefaultValue("true") boolean enabled) {}
