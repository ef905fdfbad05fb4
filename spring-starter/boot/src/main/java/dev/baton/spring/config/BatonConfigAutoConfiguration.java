package dev.baton.spring.config;

import dev.baton.client.BatonClient;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Watches the configuration imported by {@code spring.config.import=baton:} and updates the environment when it
 * changes. With Spring Cloud Context on the class path, beans are refreshed too.
 */
@AutoConfiguration(
        after = BatonAutoConfiguration.class,
        afterName = "org.springframework.cloud.autoconfigure.RefreshAutoConfiguration")
@ConditionalOnClass(ConfigStore.class)
@ConditionalOnBean(BatonClient.class)
@ConditionalOnProperty(name = "baton.config.enabled", havingValue = "true", matchIfMissing = true)
@EnableConfigurationProperties(BatonConfigProperties.class)
public final class BatonConfigAutoConfiguration {
    BatonConfigAutoConfiguration() {}

    @Bean
    ConfigRefusals batonConfigRefusals() {
        return new ConfigRefusals();
    }

    @Bean
    ConfigFollower batonConfigFollower(
            BatonClient client,
            ConfigurableApplicationContext context,
            BatonConfigProperties properties,
            ConfigRefusals refusals,
            ObjectProvider<RefreshListener> listener) {
        return new ConfigFollower(
                client, new EnvironmentUpdate(context, listener.getIfAvailable()), properties, refusals);
    }

    @Bean
    static ImportedServersCheck batonImportedServersCheck(
            ListableBeanFactory beans, ConfigurableEnvironment environment) {
        return new ImportedServersCheck(beans, environment);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class MetricsConfiguration {
        @Bean
        MeterBinder batonConfigMetrics(ConfigRefusals refusals) {
            return registry -> FunctionCounter.builder("baton.config.refusals", refusals, ConfigRefusals::count)
                    .description("Changes to the imported configuration that this instance has refused")
                    .register(registry);
        }
    }

    /** Refreshes beans after a change. Applies only if Spring Cloud Context is on the class path. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RefreshScope.class)
    @ConditionalOnBean(RefreshScope.class)
    static class SpringCloudConfiguration {
        @Bean
        SpringCloudRefresh batonSpringCloudRefresh(ConfigurableApplicationContext context, RefreshScope scope) {
            return new SpringCloudRefresh(context, scope);
        }
    }
}
