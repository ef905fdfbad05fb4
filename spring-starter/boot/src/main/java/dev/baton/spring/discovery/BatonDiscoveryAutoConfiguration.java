package dev.baton.spring.discovery;

import dev.baton.client.BatonClient;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;

/**
 * Registers the application in the service registry, and finds the instances of other services, if
 * {@code baton.discovery.enabled=true}. Requires Spring Cloud Commons, and works beside another registry.
 */
@AutoConfiguration(
        after = BatonAutoConfiguration.class,
        afterName = "org.springframework.cloud.commons.util.UtilAutoConfiguration",
        beforeName = {
            "org.springframework.cloud.client.CommonsClientAutoConfiguration",
            "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration"
        })
@ConditionalOnClass({ServiceDiscovery.class, DiscoveryClient.class})
@ConditionalOnBean(BatonClient.class)
@ConditionalOnDiscoveryEnabled
@ConditionalOnProperty(name = "baton.discovery.enabled", havingValue = "true")
@EnableConfigurationProperties(BatonDiscoveryProperties.class)
public final class BatonDiscoveryAutoConfiguration {
    BatonDiscoveryAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean
    ServiceDiscovery batonServiceDiscovery(BatonClient client, BatonDiscoveryProperties properties) {
        return ServiceDiscovery.on(
                client, BatonConfigurationException.checkedPath("baton.discovery.root", properties.root()));
    }

    @Bean(destroyMethod = "close")
    ServiceViews batonServiceViews(
            BatonClient client, ServiceDiscovery discovery, BatonDiscoveryProperties properties) {
        return new ServiceViews(client, discovery, properties.readTimeout(), properties.lastKnownDir());
    }

    @Bean
    ServiceCatalog batonServiceCatalog(
            BatonClient client, ServiceDiscovery discovery, ServiceViews views, ApplicationContext context) {
        ServiceCatalog catalog = new ServiceCatalog(client, discovery, context);
        // Also publish a HeartbeatEvent when a service's cached instances change. The catalog publishes an event as
        // soon as its own watch fires, but the cache can lag behind, so listeners may still see the old instances at
        // that point.
        views.onChange(catalog::requestUpdate);
        return catalog;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBlockingDiscoveryEnabled
    static class BlockingConfiguration {
        @Bean
        BatonDiscoveryClient batonDiscoveryClient(
                ServiceViews views, ServiceCatalog catalog, BatonDiscoveryProperties properties) {
            return new BatonDiscoveryClient(views, catalog, properties.order());
        }
    }

    /** Configures the reactive discovery client if Reactor is on the class path. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "reactor.core.publisher.Flux")
    @ConditionalOnReactiveDiscoveryEnabled
    static class ReactiveConfiguration {
        @Bean
        BatonReactiveDiscoveryClient batonReactiveDiscoveryClient(
                ServiceViews views,
                ServiceCatalog catalog,
                BatonDiscoveryProperties properties,
                ObjectProvider<ReactiveDiscoveryClient> clients) {
            return new BatonReactiveDiscoveryClient(views, catalog, properties.order(), clients);
        }
    }

    /** Configures load balancing if Spring Cloud LoadBalancer is on the class path. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ServiceInstanceListSupplier.class)
    @ConditionalOnProperty(name = "spring.cloud.loadbalancer.enabled", havingValue = "true", matchIfMissing = true)
    @LoadBalancerClients(defaultConfiguration = BatonLoadBalancerConfiguration.class)
    static class LoadBalancerConfiguration {}

    /**
     * These beans are fallbacks, because Spring Cloud and applications inject a single bean of each of their interfaces.
     * Beside another registry, they keep getting that registry's beans.
     */
    @Configuration(proxyBeanMethods = false)
    static class RegistryConfiguration {
        @Bean(destroyMethod = "close")
        @Fallback
        BatonServiceRegistry batonServiceRegistry(ServiceDiscovery discovery) {
            return new BatonServiceRegistry(discovery);
        }

        @Configuration(proxyBeanMethods = false)
        @ConditionalOnProperty(
                name = "spring.cloud.service-registry.auto-registration.enabled",
                havingValue = "true",
                matchIfMissing = true)
        static class RegistrationConfiguration {
            @Bean
            @Fallback
            @ConditionalOnMissingBean
            BatonRegistration batonRegistration(
                    BatonDiscoveryProperties properties, InetUtils network, Environment environment) {
                return registration(properties, network, environment);
            }

            @Bean
            @Fallback
            @ConditionalOnSingleCandidate(BatonRegistration.class)
            RegistrationLifecycle batonRegistrationLifecycle(
                    ApplicationContext context,
                    BatonServiceRegistry registry,
                    BatonRegistration registration,
                    BatonDiscoveryProperties properties) {
                return new RegistrationLifecycle(context, registry, registration, properties);
            }
        }
    }

    private static BatonRegistration registration(
            BatonDiscoveryProperties properties, InetUtils network, Environment environment) {
        String name = or(properties.serviceName(), environment.getProperty("spring.application.name", "application"));
        String address = properties.address();
        Map<String, String> metadata = new HashMap<>(properties.metadata());
        metadata.putIfAbsent(ZookeeperPayload.STATUS, properties.initialStatus());
        if (!properties.zone().isEmpty()) {
            metadata.put("zone", properties.zone());
        }
        BatonConfigurationException.checked(
                "baton.discovery.service-name",
                name,
                () -> ServiceInstance.builder().name(name));
        int port = Objects.requireNonNullElse(properties.port(), 0);
        ServiceInstance sample = BatonConfigurationException.checked(
                "baton.discovery.port", port, () -> ServiceInstance.of(name, "sample", port));
        Integer weight = properties.weight();
        if (weight != null) {
            BatonConfigurationException.checked("baton.discovery.weight", weight, () -> sample.withWeight(weight));
            metadata.put("weight", weight.toString());
        }
        if (address != null) {
            BatonConfigurationException.checked(
                    "baton.discovery.address", address, () -> ServiceInstance.of(name, address, port));
        }
        return new BatonRegistration(
                name,
                or(properties.instanceId(), UUID.randomUUID().toString()),
                address != null ? address : localAddress(network),
                port,
                isSecure(environment),
                metadata);
    }

    private static String localAddress(InetUtils network) {
        // The host info has the configured default address, but it waits for a reverse DNS lookup.
        InetAddress found = network.findFirstNonLoopbackAddress();
        return found != null
                ? found.getHostAddress()
                : network.findFirstNonLoopbackHostInfo().getIpAddress();
    }

    private static String or(@Nullable String value, String other) {
        return value == null || value.isBlank() ? other : value;
    }

    /** Returns whether the web server uses TLS, according to Spring Boot's properties. */
    private static boolean isSecure(Environment environment) {
        boolean configured = environment.containsProperty("server.ssl.bundle")
                || environment.containsProperty("server.ssl.key-store")
                || environment.containsProperty("server.ssl.certificate");
        return configured && environment.getProperty("server.ssl.enabled", Boolean.class, true);
    }
}
