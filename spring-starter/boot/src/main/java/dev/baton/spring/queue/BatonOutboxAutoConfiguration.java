package dev.baton.spring.queue;

import dev.baton.bindings.metrics.OutboxMetrics;
import dev.baton.recipes.queue.WorkQueue;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;

/** Makes {@code putAfterCommit} use a transactional outbox if {@code baton.outbox.enabled=true}. */
@AutoConfiguration
@ConditionalOnProperty(name = TransactionalOutbox.ENABLED, havingValue = "true")
@ConditionalOnClass({WorkQueue.class, JdbcTemplate.class})
@EnableConfigurationProperties(BatonOutboxProperties.class)
public final class BatonOutboxAutoConfiguration {
    BatonOutboxAutoConfiguration() {}

    @Bean
    TransactionalOutbox batonOutbox(ListableBeanFactory beans, BatonOutboxProperties properties) {
        return new TransactionalOutbox(beans, properties);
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
