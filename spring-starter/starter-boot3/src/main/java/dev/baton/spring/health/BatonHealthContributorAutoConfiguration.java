package dev.baton.spring.health;

import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.recipes.RecipeSource;
import java.util.Map;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.health.CompositeHealthContributorConfiguration;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.HealthContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Reports the health of every client bean as {@code baton}. {@code management.health.baton.enabled=false} disables it.
 */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnBean(BatonClient.class)
@ConditionalOnEnabledHealthIndicator("baton")
public final class BatonHealthContributorAutoConfiguration
        extends CompositeHealthContributorConfiguration<BatonHealthIndicator, BatonClient> {
    BatonHealthContributorAutoConfiguration(ObjectProvider<RecipeSource> recipes) {
        super(client -> new BatonHealthIndicator(client, recipes::stream));
    }

    @Bean
    @ConditionalOnMissingBean(name = {"batonHealthIndicator", "batonHealthContributor"})
    HealthContributor batonHealthContributor(ConfigurableListableBeanFactory beanFactory) {
        // Spring Boot 3.4.0 cannot look up the beans itself, and an injected map would lack non-default candidates.
        Map<String, BatonClient> clients =
                BeanFactoryUtils.beansOfTypeIncludingAncestors(beanFactory, BatonClient.class);
        clients.keySet().removeIf(ScopedProxyUtils::isScopedTarget);
        return createContributor(clients);
    }
}
