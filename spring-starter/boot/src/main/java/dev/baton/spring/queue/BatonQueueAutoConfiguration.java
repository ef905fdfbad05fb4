package dev.baton.spring.queue;

import dev.baton.client.BatonClient;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.workqueue.WorkQueues;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Creates the {@code QueueTemplate}, which adds items to work queues. */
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
}
