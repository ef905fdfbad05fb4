package dev.baton.spring.autoconfigure;

import dev.baton.client.BatonClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Creates the client, which connects in the background. {@code baton.enabled=false} disables it and everything that
 * uses it.
 */
@AutoConfiguration(after = SslAutoConfiguration.class)
@ConditionalOnClass(BatonClient.class)
@ConditionalOnProperty(name = "baton.enabled", havingValue = "true", matchIfMissing = true)
@EnableConfigurationProperties(BatonProperties.class)
public final class BatonAutoConfiguration {
    BatonAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean(BatonConnectionDetails.class)
    PropertiesBatonConnectionDetails batonConnectionDetails(
            BatonProperties properties, ObjectProvider<SslBundles> bundles) {
        return new PropertiesBatonConnectionDetails(properties, bundles.getIfAvailable());
    }

    /**
     * Creates the client together with its lifecycle bean. An application that defines its own client also controls
     * when it connects.
     */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingBean(BatonClient.class)
    static class ClientConfiguration {
        @Bean(destroyMethod = "close")
        BatonClient batonClient(
                BatonProperties properties,
                BatonConnectionDetails details,
                ObjectProvider<SslBundles> bundles,
                ObjectProvider<BatonClientCustomizer> customizers) {
            return ClientFactory.connect(
                    properties,
                    details,
                    bundles.getIfAvailable(),
                    customizers.orderedStream().toList());
        }

        @Bean
        BatonClientLifecycle batonClientLifecycle(
                BatonClient batonClient, BatonProperties properties, BatonConnectionDetails details) {
            return new BatonClientLifecycle(batonClient, properties, details);
        }
    }
}
