package dev.baton.spring.queue;

import dev.baton.client.BatonClient;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.workqueue.WorkQueues;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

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
    QueueTemplate batonQueueTemplate(WorkQueues queues) {
        return new QueueTemplate(queues);
    }
}
