package dev.baton.spring.config;

import dev.baton.client.BatonClient;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.internal.PostProcessorConfiguration;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.type.AnnotatedTypeMetadata;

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
@Conditional(BatonConfigAutoConfiguration.OnImport.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class BatonConfigAutoConfiguration extends PostProcessorConfiguration {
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
    ImportedServersCheck batonImportedServersCheck() {
        return new ImportedServersCheck(beans(), environment());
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

    static final class OnImport extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            // AOT processing fixes the set of beans, but a deployment can still add an import.
            boolean needed = Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING)
                    || !BatonPropertySource.in((ConfigurableEnvironment) context.getEnvironment())
                            .isEmpty();
            return new ConditionOutcome(needed, "requires spring.config.import=baton:");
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
