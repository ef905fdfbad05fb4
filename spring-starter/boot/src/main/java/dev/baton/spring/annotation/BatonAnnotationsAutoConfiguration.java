package dev.baton.spring.annotation;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockListener;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.lock.BatonLockRegistryProperties;
import dev.baton.spring.metrics.LockObservations;
import dev.baton.spring.recipes.BatonJobRegistry;
import dev.baton.spring.recipes.RecipeLifecycle;
import dev.baton.spring.recipes.RecipeSource;
import io.micrometer.observation.ObservationRegistry;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.LeaderEventPublisher;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Enables {@code @ClusterLock}, {@code @LeaderOnly}, {@code @ClusterScheduled} and {@code @QueueListener}. Without a
 * client, the annotated methods do not run.
 */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, Mutex.class})
// Registers the reflection hints that a native image needs to bind these properties.
@EnableConfigurationProperties({BatonElectionProperties.class, BatonLockRegistryProperties.class})
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class BatonAnnotationsAutoConfiguration {
    BatonAnnotationsAutoConfiguration() {}

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotationPostProcessor batonClusterLocks(
            ConfigurableListableBeanFactory beans,
            Environment environment,
            ObjectProvider<BatonClient> client,
            ObjectProvider<LockListener> listener,
            ObjectProvider<ObservationRegistry> observations) {
        LockRequest.Factory requests = requests(beans, environment);
        LockOptions.Layout layout = lockProperties(environment).layout();
        ClusterLockInterceptor interceptor = new ClusterLockInterceptor(
                () -> required(client),
                () -> options(listener).withLayout(layout),
                LockObservations.of(observations),
                requests);
        return proxies(
                new AnnotationPostProcessor(beans, ClusterLock.class, interceptor, requests::check, 2), environment);
    }

    private static LockRequest.Factory requests(ConfigurableListableBeanFactory beans, Environment environment) {
        BatonLockRegistryProperties locks = lockProperties(environment);
        return new LockRequest.Factory(
                beans,
                BatonConfigurationException.checkedPath("baton.lock-registry.root", locks.root()),
                locks.keyMapping());
    }

    /** Binds the properties directly, because post-processors are created before the beans that hold them. */
    private static BatonLockRegistryProperties lockProperties(Environment environment) {
        return Binder.get(environment).bindOrCreate("baton.lock-registry", BatonLockRegistryProperties.class);
    }

    private static BatonClient required(ObjectProvider<BatonClient> client) {
        BatonClient only = client.getIfAvailable();
        if (only == null) {
            throw new IllegalStateException(
                    "there is no BatonClient, so methods with @ClusterLock cannot run. Set baton.enabled=true, or"
                            + " define a BatonClient bean.");
        }
        return only;
    }

    private static LockOptions options(ObjectProvider<LockListener> listener) {
        LockListener unique = listener.getIfUnique();
        return unique == null ? LockOptions.DEFAULT : LockOptions.DEFAULT.withListener(unique);
    }

    /** Applies the same proxy settings as the rest of Spring Boot. */
    private static AnnotationPostProcessor proxies(AnnotationPostProcessor processor, Environment environment) {
        processor.setProxyTargetClass(environment.getProperty("spring.aop.proxy-target-class", Boolean.class, true));
        return processor;
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LeaderGates batonLeaderGates(ConfigurableListableBeanFactory beans, Environment environment) {
        return new LeaderGates(beans, environment);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotationPostProcessor batonLeaderOnly(
            ConfigurableListableBeanFactory beans, LeaderGates gates, Environment environment) {
        return proxies(new AnnotationPostProcessor(beans, LeaderOnly.class, gates, gates::add, 1), environment);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ClusterJobs batonClusterJobs(ConfigurableListableBeanFactory beans, Environment environment) {
        return new ClusterJobs(beans, environment, instance());
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotationPostProcessor batonJobCalls(
            ConfigurableListableBeanFactory beans,
            Environment environment,
            ClusterJobs jobs,
            ObjectProvider<BatonClient> client,
            ObjectProvider<LockListener> listener,
            ObjectProvider<ObservationRegistry> observations) {
        ClusterLockInterceptor locks = new ClusterLockInterceptor(
                () -> required(client),
                () -> options(listener),
                LockObservations.of(observations),
                requests(beans, environment));
        // Runs before a @ClusterLock on the same method, so that direct calls and scheduled runs lock in the same
        // order.
        AnnotationPostProcessor processor = new AnnotationPostProcessor(
                beans, ClusterScheduled.class, new JobCallInterceptor(jobs, locks), type -> {}, 1);
        // An interface-based proxy would hide a job method that no interface declares.
        processor.setProxyTargetClass(true);
        return processor;
    }

    @Bean
    @ConditionalOnMissingBean
    BatonJobRegistry batonJobRegistry(ObjectProvider<RecipeSource> sources) {
        return new BatonJobRegistry(sources);
    }

    private static String instance() {
        long process = ProcessHandle.current().pid();
        try {
            return InetAddress.getLocalHost().getHostName() + "-" + process;
        } catch (UnknownHostException e) {
            return "process-" + process;
        }
    }

    @Bean
    RecipeLifecycle<LeaderGates> batonLeaders(LeaderGates gates) {
        return RecipeLifecycle.graceful(gates::start, LeaderGates::closeAsync);
    }

    @Bean
    RecipeLifecycle<ClusterJobs> batonJobs(ClusterJobs jobs) {
        return RecipeLifecycle.graceful(jobs::start, ClusterJobs::closeAsync);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static QueueListeners batonQueueListeners(ConfigurableListableBeanFactory beans) {
        return new QueueListeners(beans);
    }

    @Bean
    RecipeLifecycle<QueueListeners> batonQueueConsumers(QueueListeners listeners, Environment environment) {
        boolean enabled = environment.getProperty(QueueListeners.ENABLED, Boolean.class, true);
        return RecipeLifecycle.graceful(() -> listeners.start(enabled), QueueListeners::closeAsync);
    }

    @Bean
    LeaderEvents batonLeadershipEvents(ApplicationEventPublisher events) {
        return new LeaderEvents.OfApplication(events);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LeaderEventPublisher.class)
    static class IntegrationConfiguration {
        @Bean
        LeaderEvents batonLeaderEvents(ApplicationEventPublisher events) {
            return new IntegrationLeaderEvents(new DefaultLeaderEventPublisher(events));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(TransactionExecutionListener.class)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static class TransactionConfiguration {
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static TransactionGuard batonTransactionGuard() {
            return new TransactionGuard();
        }
    }
}
