package dev.baton.spring.queue;

import dev.baton.bindings.metrics.QueueMetrics;
import dev.baton.client.BatonClient;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.internal.AotBuild;
import dev.baton.spring.internal.PostProcessorConfiguration;
import dev.baton.spring.internal.VirtualThreadSwitch;
import dev.baton.spring.recipes.RecipeLifecycle;
import dev.baton.spring.transaction.TransactionGuardConfiguration;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/** Enables {@code @QueueListener}, creates the {@code QueueTemplate}, and registers meters for every queue. */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, WorkQueue.class})
@EnableConfigurationProperties(BatonListenerProperties.class)
@Import(TransactionGuardConfiguration.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class BatonQueueAutoConfiguration extends PostProcessorConfiguration {
    BatonQueueAutoConfiguration() {}

    @Bean
    WorkQueues batonWorkQueues(ConfigurableListableBeanFactory beans) {
        // The client is looked up lazily, so Spring would otherwise close it before beans that put items on shutdown.
        for (String client : beans.getBeanNamesForType(BatonClient.class, true, false)) {
            beans.registerDependentBean(client, "batonWorkQueues");
        }
        return new WorkQueues(beans);
    }

    @Bean
    @ConditionalOnMissingBean
    QueueTemplate batonQueueTemplate(
            WorkQueues queues,
            ObjectProvider<QueueTemplate.Outbox> outbox,
            Environment environment,
            ListableBeanFactory beans) {
        QueueTemplate.Outbox found = outbox.getIfAvailable();
        Boolean enabled = environment.getProperty(TransactionalOutbox.ENABLED, Boolean.class);
        if (found == null && Boolean.TRUE.equals(enabled)) {
            AotBuild.refuseLateProperty(TransactionalOutbox.ENABLED, "true");
            throw new BatonConfigurationException(
                    TransactionalOutbox.ENABLED,
                    "true",
                    "the outbox works with JDBC and JPA, but spring-jdbc is not on the class path",
                    "Add spring-boot-starter-jdbc or spring-boot-starter-data-jpa, or set the property to false.");
        }
        return new QueueTemplate(queues, found, found == null && enabled == null, beans, /* forOperators= */ false);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    OutboxCheck batonOutboxCheck() {
        return new OutboxCheck(beans(), environment());
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    QueueListeners batonQueueListeners() {
        return new QueueListeners(beans());
    }

    @Bean
    RecipeLifecycle<QueueListeners> batonQueueConsumers(QueueListeners listeners, BatonListenerProperties properties) {
        boolean virtual = VirtualThreadSwitch.isOn(environment());
        return RecipeLifecycle.graceful(
                () -> listeners.start(properties.enabled(), virtual), QueueListeners::closeAsync);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class MetricsConfiguration {
        @Bean
        MeterBinder batonQueueMetrics(WorkQueues queues) {
            QueueMetrics.Group group = new QueueMetrics.Group();
            return registry ->
                    queues.observe((path, queue) -> group.add(queue, path).bindTo(registry));
        }
    }
}
