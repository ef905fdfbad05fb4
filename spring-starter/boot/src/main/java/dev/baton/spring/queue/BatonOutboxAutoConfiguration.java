package dev.baton.spring.queue;

import dev.baton.bindings.metrics.OutboxMetrics;
import dev.baton.recipes.queue.WorkQueue;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;

/** Makes {@code putAfterCommit} use a transactional outbox if {@code baton.outbox.enabled=true}. */
@AutoConfiguration
@ConditionalOnBooleanProperty(TransactionalOutbox.ENABLED)
@ConditionalOnClass({WorkQueue.class, JdbcTemplate.class})
public final class BatonOutboxAutoConfiguration {
    BatonOutboxAutoConfiguration() {}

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
