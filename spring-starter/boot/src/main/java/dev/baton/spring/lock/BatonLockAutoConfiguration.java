package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockListener;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.intercept.AnnotationPostProcessor;
import dev.baton.spring.intercept.CallLocks;
import dev.baton.spring.internal.PostProcessorConfiguration;
import dev.baton.spring.transaction.TransactionGuardConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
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
import org.springframework.util.function.SingletonSupplier;

/**
 * Enables {@code @ClusterLock} and {@link LockTemplate}. Rejects a blocking lock acquisition inside a transaction that would commit only after
 * the lock is released.
 */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, Mutex.class})
@EnableConfigurationProperties(BatonLockProperties.class)
@Import(TransactionGuardConfiguration.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class BatonLockAutoConfiguration extends PostProcessorConfiguration {
    /**
     * Bound here, because post-processors are created before {@code @ConfigurationProperties} beans. Bound once, so that
     * the annotation and the template agree on the paths even after a refresh.
     */
    private final SingletonSupplier<BatonLockProperties> properties =
            SingletonSupplier.of(() -> Binder.get(environment()).bindOrCreate("baton.lock", BatonLockProperties.class));

    BatonLockAutoConfiguration() {}

    @Bean(CallLocks.BEAN_NAME)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    LockedCalls batonCallLocks() {
        return new LockedCalls(beans());
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    ClusterLockInterceptor batonClusterLockInterceptor() {
        return new ClusterLockInterceptor(beans(), properties.obtain(), calls());
    }

    @Bean
    @ConditionalOnMissingBean
    LockTemplate batonLockTemplate() {
        BatonLockProperties bound = properties.obtain();
        LockedCalls calls = calls();
        return new LockTemplate(
                (locks, timeout, task) ->
                        calls.invokeTask(task, locks.stream().map(bound::pathOf).toList(), timeout, bound.layout()),
                null);
    }

    private LockedCalls calls() {
        return beans().getBean(CallLocks.BEAN_NAME, LockedCalls.class);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    AnnotationPostProcessor batonClusterLocks() {
        var interceptor = beans().getBean("batonClusterLockInterceptor", ClusterLockInterceptor.class);
        return new AnnotationPostProcessor(beans(), ClusterLock.class, interceptor, interceptor::check, 2)
                .insideEventPublications();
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
