package dev.baton.spring.actuator;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.config.ConfigRefusals;
import dev.baton.spring.queue.QueueTemplate;
import dev.baton.spring.recipes.RecipeSource;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.OperationFilter;
import org.springframework.boot.actuate.endpoint.jmx.JmxOperation;
import org.springframework.boot.actuate.endpoint.web.WebOperation;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Creates the {@code /actuator/baton} endpoint if it is exposed through
 * {@code management.endpoints.web.exposure.include} or JMX.
 */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, Mutex.class, ConditionalOnAvailableEndpoint.class})
@ConditionalOnBean(BatonClient.class)
@ConditionalOnAvailableEndpoint(BatonEndpoint.class)
public final class BatonEndpointAutoConfiguration {
    private final BatonEndpointAccess access;

    BatonEndpointAutoConfiguration(Environment environment) {
        access = new BatonEndpointAccess(environment);
        access.warnOfOlderProperties();
    }

    @Bean
    OperationFilter<WebOperation> batonWebOperationFilter() {
        return access.filter();
    }

    @Bean
    OperationFilter<JmxOperation> batonJmxOperationFilter() {
        return access.filter();
    }

    @Bean
    @ConditionalOnMissingBean
    BatonEndpoint batonEndpoint(
            Map<String, BatonClient> clients,
            ObjectProvider<RecipeSource> recipes,
            ObjectProvider<QueueTemplate> queues,
            ObjectProvider<ConfigRefusals> refusals) {
        return new BatonEndpoint(clients, recipes, queues, refusals.getIfAvailable());
    }
}
