package dev.baton.spring.leader;

import dev.baton.client.BatonClient;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.intercept.AnnotationPostProcessor;
import dev.baton.spring.internal.PostProcessorConfiguration;
import dev.baton.spring.recipes.RecipeLifecycle;
import dev.baton.spring.transaction.TransactionGuardConfiguration;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.LeaderEventPublisher;

/** Enables {@code @LeaderOnly}, and publishes the events of its elections. */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, LeaderLatch.class})
@EnableConfigurationProperties(BatonElectionProperties.class)
@Import(TransactionGuardConfiguration.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class BatonLeaderAutoConfiguration extends PostProcessorConfiguration {
    BatonLeaderAutoConfiguration() {}

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    LeaderGates batonLeaderGates() {
        return new LeaderGates(beans(), environment());
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    AnnotationPostProcessor batonLeaderOnly() {
        LeaderGates gates = beans().getBean("batonLeaderGates", LeaderGates.class);
        return new AnnotationPostProcessor(beans(), LeaderOnly.class, gates, (type, method) -> gates.add(method), 1);
    }

    @Bean
    RecipeLifecycle<LeaderGates> batonLeaders(LeaderGates gates) {
        return RecipeLifecycle.graceful(gates::start, LeaderGates::closeAsync);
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
}
