package dev.baton.spring.metrics;

import dev.baton.bindings.metrics.QueueMetrics;
import dev.baton.client.BatonClient;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.workqueue.WorkQueues;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers meters for every client bean and every job with all meter registries. */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, MeterBinder.class})
@ConditionalOnBean(BatonClient.class)
public final class BatonMetricsAutoConfiguration {
    BatonMetricsAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean
    BatonClientMetrics batonClientMetrics(Map<String, BatonClient> clients) {
        return new BatonClientMetrics(clients);
    }

    @Bean
    MeterBinder batonQueueMetrics(ObjectProvider<WorkQueues> queues) {
        return registry ->
                queues.ifAvailable(all -> all.observe((path, queue) -> new QueueMetrics(queue, path).bindTo(registry)));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ScheduledJob.class)
    static class JobConfiguration {
        @Bean
        BatonJobMetrics batonJobMetrics() {
            return new BatonJobMetrics();
        }
    }
}
