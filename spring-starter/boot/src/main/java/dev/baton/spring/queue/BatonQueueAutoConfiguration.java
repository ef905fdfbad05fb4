package dev.baton.spring.queue;

import dev.baton.bindings.metrics.OutboxMetrics;
import dev.baton.client.BatonClient;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.workqueue.WorkQueues;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Creates the {@code QueueTemplate}, which adds items to work queues, and its outbox if
 * {@code baton.outbox.enabled=true}.
 */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, WorkQueue.class})
public final class BatonQueueAutoConfiguration {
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
            WorkQueues queues, ObjectProvider<QueueTemplate.Outbox> outbox, Environment environment) {
        QueueTemplate.Outbox found = outbox.getIfAvailable();
        if (found == null && environment.getProperty(TransactionalOutbox.ENABLED, Boolean.class, false)) {
            throw new BatonConfigurationException(
                    TransactionalOutbox.ENABLED,
                    "true",
                    "the outbox works with JDBC and JPA, but spring-jdbc is not on the class path",
                    "Add spring-boot-starter-jdbc or spring-boot-starter-data-jpa, or remove the property.");
        }
        return new QueueTemplate(queues, found);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBooleanProperty(TransactionalOutbox.ENABLED)
    @ConditionalOnClass(JdbcTemplate.class)
    static class OutboxConfiguration {
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static TransactionalOutbox batonOutbox(ListableBeanFactory beans, Environment environment) {
            // Post-processors are created before @ConfigurationProperties beans are available.
            return new TransactionalOutbox(
                    beans, Binder.get(environment).bindOrCreate("baton.outbox", BatonOutboxProperties.class));
        }

        @Configuration(proxyBeanMethods = false)
        @ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
        static class MetricsConfiguration {
            @Bean
            OutboxMetrics batonOutboxMetrics(TransactionalOutbox outbox) {
                return new OutboxMetrics(outbox.table(), outbox::lastKnownStatus);
            }
        }
    }
}
