package dev.baton.spring.fence;

import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.internal.PostProcessorConfiguration;
import dev.baton.spring.transaction.Fence;
import dev.baton.spring.transaction.TransactionGuardConfiguration;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;

/**
 * Fences the JDBC and JPA transactions of {@code @ClusterLock}, {@code @LeaderOnly}, {@code @ClusterScheduled} and
 * {@code @QueueListener}, unless {@code baton.fence.enabled=false}.
 */
@AutoConfiguration
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class BatonFenceAutoConfiguration {
    private static final String SPRING_JDBC = "org.springframework.jdbc.datasource.DataSourceUtils";

    BatonFenceAutoConfiguration() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = SPRING_JDBC)
    @Import(TransactionGuardConfiguration.class)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static class JdbcConfiguration extends PostProcessorConfiguration {
        @Bean(Fence.FACTORY_BEAN_NAME)
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        Fence.Factory batonTransactionFences() {
            // The guard, a post-processor, needs this bean before @ConfigurationProperties beans are available.
            BatonFenceProperties properties =
                    Binder.get(environment()).bindOrCreate("baton.fence", BatonFenceProperties.class);
            // Not a condition, which Spring AOT would evaluate during the build.
            Boolean enabled = properties.enabled();
            if (enabled == null) {
                return new DefaultFences(beans(), properties);
            }
            return enabled ? new TableFences(beans(), properties) : (manager, name) -> null;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass(SPRING_JDBC)
    @ConditionalOnProperty(name = Fence.ENABLED, havingValue = "true")
    @Lazy(false) // the constructor must run even with lazy initialization
    static class NoJdbcConfiguration {
        NoJdbcConfiguration() {
            throw new BatonConfigurationException(
                    Fence.ENABLED,
                    "true",
                    "the fence works with JDBC and JPA, but spring-jdbc is not on the class path",
                    "Add spring-boot-starter-jdbc or spring-boot-starter-data-jpa, or remove the property.");
        }
    }
}
