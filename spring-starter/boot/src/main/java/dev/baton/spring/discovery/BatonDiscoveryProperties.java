package dev.baton.spring.discovery;

import dev.baton.data.InternalApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for service discovery. The descriptions become configuration metadata.
 *
 * @param root Root path under which all services register. The default is the same as in Spring Cloud Zookeeper.
 * @param register Whether this application registers itself.
 * @param serviceName Name under which this application registers. The default is spring.application.name.
 * @param instanceId ID of this instance, unique within its service. The default is random.
 * @param address Host name or IP address to advertise. The default is the address of the first non-loopback network
 *     interface.
 * @param port Port to advertise. The default is the port of the web server. An application without a web server
 *     registers only if this is set.
 * @param zone Zone in which this instance runs. Also published as the metadata entry that Spring Cloud LoadBalancer
 *     reads.
 * @param weight Share of requests relative to other instances, from 1 to 1000. Set it on all instances of a service or
 *     on none, because Spring Cloud LoadBalancer counts a missing weight as 1.
 * @param metadata Additional metadata that other applications can read.
 * @param initialStatus Status with which this instance registers. With OUT_OF_SERVICE, it receives no requests until an
 *     operator sets the status to UP.
 * @param order Order of Baton among the discovery clients of the application. Lower values are asked first, and other
 *     registries have 0 by default.
 * @param drainTime How long the instance stays registered as DRAINING during a graceful shutdown. The web server keeps
 *     serving requests in the meantime.
 * @param readTimeout Maximum time that the first lookup of a service waits for its instances.
 * @param lastKnownDir Directory for the last known instances, which let the application find other services even if it
 *     starts while no server is available.
 */
@ConfigurationProperties("baton.discovery")
@InternalApi
public record BatonDiscoveryProperties(
        @DefaultValue("/services") String root,
        @DefaultValue("true") boolean register,
        @Nullable String serviceName,
        @Nullable String instanceId,
        @Nullable String address,
        @Nullable Integer port,
        @DefaultValue("") String zone,
        @Nullable Integer weight,
        @DefaultValue Map<String, String> metadata,
        @DefaultValue("UP") String initialStatus,
        @DefaultValue("1") int order,
        @DefaultValue("1s") Duration drainTime,
        @DefaultValue("5s") Duration readTimeout,
        @Nullable Path lastKnownDir) {}
