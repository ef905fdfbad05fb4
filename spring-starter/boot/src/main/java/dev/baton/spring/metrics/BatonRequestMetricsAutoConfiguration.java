package dev.baton.spring.metrics;

import dev.baton.bindings.metrics.RequestMetrics;
import dev.baton.bindings.metrics.RequestObservations;
import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonClientCustomizer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Records metrics for each request if {@code baton.metrics.detailed=true}. Creates an observation for each
 * request if {@code baton.tracing.enabled=true}, which Micrometer Tracing turns into a span.
 */
@AutoConfiguration(before = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, RequestMetrics.class})
public final class BatonRequestMetricsAutoConfiguration {
    private static final String CLIENT = "batonClient";

    BatonRequestMetricsAutoConfiguration() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @ConditionalOnProperty(name = "baton.metrics.detailed", havingValue = "true")
    static class MetricsConfiguration {
        @Bean
        BatonClientCustomizer batonRequestMetrics(ObjectProvider<MeterRegistry> registry) {
            return options -> registry.stream().findAny().isEmpty()
                    ? options
                    : RequestListeners.add(options, new RequestMetrics(registry.getObject(), CLIENT));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ObservationRegistry.class)
    @ConditionalOnProperty(name = "baton.tracing.enabled", havingValue = "true")
    static class TracingConfiguration {
        @Bean
        BatonClientCustomizer batonRequestObservations(ObjectProvider<ObservationRegistry> registry) {
            return options -> {
                ObservationRegistry unique = registry.getIfAvailable();
                return unique == null ? options : RequestListeners.add(options, new RequestObservations(unique, false));
            };
        }
    }
}
