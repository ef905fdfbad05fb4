package dev.baton.spring.job;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.intercept.AnnotationPostProcessor;
import dev.baton.spring.intercept.CallLocks;
import dev.baton.spring.internal.PostProcessorConfiguration;
import dev.baton.spring.recipes.RecipeLifecycle;
import dev.baton.spring.recipes.RecipeSource;
import dev.baton.spring.transaction.TransactionGuardConfiguration;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;

/**
 * Enables {@code @ClusterScheduled}, creates the {@code BatonJobRegistry}, and registers meters for every job.
 * Requires {@code BatonLockAutoConfiguration}, because a direct call takes the lock of its job.
 */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, Mutex.class, ScheduledJob.class})
@EnableConfigurationProperties(BatonJobProperties.class)
@Import(TransactionGuardConfiguration.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class BatonJobAutoConfiguration extends PostProcessorConfiguration {
    BatonJobAutoConfiguration() {}

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    ClusterJobs batonClusterJobs() {
        return new ClusterJobs(beans(), environment(), LockOwner.currentProcess());
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    AnnotationPostProcessor batonJobCalls() {
        ClusterJobs jobs = beans().getBean("batonClusterJobs", ClusterJobs.class);
        CallLocks locks = beans().getBean(CallLocks.BEAN_NAME, CallLocks.class);
        // Runs before a @ClusterLock on the same method, so that direct calls and scheduled runs lock in the same
        // order.
        AnnotationPostProcessor processor = new AnnotationPostProcessor(
                beans(),
                ClusterScheduled.class,
                new JobCallInterceptor(jobs, locks),
                (type, method) -> JobCheck.check(beans(), type, method),
                1);
        // An interface-based proxy would hide a job method that no interface declares.
        processor.setProxyTargetClass(true);
        return processor;
    }

    @Bean
    RecipeLifecycle<ClusterJobs> batonJobs(ClusterJobs jobs) {
        return RecipeLifecycle.graceful(jobs::start, ClusterJobs::closeAsync);
    }

    @Bean
    @ConditionalOnMissingBean
    BatonJobRegistry batonJobRegistry(ObjectProvider<RecipeSource> sources) {
        return new BatonJobRegistry(sources);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class MetricsConfiguration {
        @Bean
        BatonJobMetrics batonJobMetrics() {
            return new BatonJobMetrics();
        }
    }
}
