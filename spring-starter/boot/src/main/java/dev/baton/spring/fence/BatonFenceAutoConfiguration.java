package dev.baton.spring.fence;

import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.internal.PostProcessorConfiguration;
import dev.baton.spring.transaction.Fence;
import dev.baton.spring.transaction.Fences;
import dev.baton.spring.transaction.TransactionGuardConfiguration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/**
 * Fences what an application writes with JDBC and JPA under a lock, a leadership, a job or a queue item, unless
 * {@code baton.fence.enabled=false}.
 */
@AutoConfiguration(
        beforeName = { // so that Spring Boot asks PoolMetadata before its own providers
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
            "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration"
        })
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class BatonFenceAutoConfiguration {
    private static final String SPRING_JDBC = "org.springframework.jdbc.datasource.DataSourceUtils";

    BatonFenceAutoConfiguration() {}

    /** Post-processors need the properties before {@code @ConfigurationProperties} beans are available. */
    private static BatonFenceProperties propertiesIn(Environment environment) {
        return Binder.get(environment).bindOrCreate("baton.fence", BatonFenceProperties.class);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = SPRING_JDBC)
    @Import(TransactionGuardConfiguration.class)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static class JdbcConfiguration extends PostProcessorConfiguration {
        @Bean(Fence.FACTORY_BEAN_NAME)
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        Fence.Factory batonTransactionFences() {
            BatonFenceProperties properties = propertiesIn(environment());
            // Not a condition, which Spring AOT would evaluate during the build.
            Boolean enabled = properties.enabled();
            if (enabled == null) {
                return new DefaultFences(beans(), properties);
            }
            return enabled ? new TableFences(beans(), properties) : (manager, name) -> null;
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        DataSourceProxies batonDataSourceProxies() {
            Object fences = beans().getBean(Fence.FACTORY_BEAN_NAME);
            return new DataSourceProxies(beans(), fences instanceof DefaultFences defaults ? defaults : null);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = {SPRING_JDBC, "org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider"})
    static class PoolConfiguration {
        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        PoolMetadata batonPoolMetadata(ObjectProvider<DataSourcePoolMetadataProvider> providers) {
            return new PoolMetadata(providers);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.r2dbc.spi.ConnectionFactory")
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static class R2dbcConfiguration extends PostProcessorConfiguration {
        @Bean(Fences.REACTIVE_BEAN_NAME)
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        R2dbcCheck batonR2dbcCheck() {
            return new R2dbcCheck(beans(), propertiesIn(environment()));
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
