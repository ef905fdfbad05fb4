package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockListener;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.intercept.AnnotationPostProcessor;
import dev.baton.spring.intercept.TransactionGuardConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/**
 * Enables {@code @ClusterLock}. Rejects a blocking lock acquisition inside a transaction that would commit only after
 * the lock is released.
 */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, Mutex.class})
@EnableConfigurationProperties(BatonLockProperties.class)
@Import({LockedCalls.class, TransactionGuardConfiguration.class})
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class BatonLockAutoConfiguration {
    BatonLockAutoConfiguration() {}

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ClusterLockInterceptor batonClusterLockInterceptor(
            ConfigurableListableBeanFactory beans, Environment environment, LockedCalls locks) {
        // Post-processors are created before @ConfigurationProperties beans are available.
        BatonLockProperties properties = Binder.get(environment).bindOrCreate("baton.lock", BatonLockProperties.class);
        return new ClusterLockInterceptor(beans, properties, locks);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotationPostProcessor batonClusterLocks(
            ConfigurableListableBeanFactory beans, ClusterLockInterceptor interceptor) {
        return new AnnotationPostProcessor(beans, ClusterLock.class, interceptor, interceptor::check, 2);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static TransactionCheck batonTransactionCheck() {
        return new TransactionCheck();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @ConditionalOnProperty(name = "baton.metrics.detailed", havingValue = "true")
    static class MetricsConfiguration {
        @Bean
        @ConditionalOnMissingBean(LockListener.class)
        LockListener batonLockMetrics(ObjectProvider<MeterRegistry> registry) {
            // Without a registry bean, fall back to an empty composite, which discards all metrics.
            return new NamedLockMetrics(() -> registry.getIfAvailable(CompositeMeterRegistry::new));
        }
    }
}
