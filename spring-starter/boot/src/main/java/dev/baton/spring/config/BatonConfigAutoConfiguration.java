package dev.baton.spring.config;

import dev.baton.client.BatonClient;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Watches the configuration imported by {@code spring.config.import=baton:} and updates the environment when it
 * changes. With Spring Cloud Context on the class path, beans are refreshed too.
 */
@AutoConfiguration(
        after = BatonAutoConfiguration.class,
        afterName = "org.springframework.cloud.autoconfigure.RefreshAutoConfiguration")
@ConditionalOnClass(ConfigStore.class)
@ConditionalOnBean(BatonClient.class)
@ConditionalOnBooleanProperty(name = "baton.config.enabled", matchIfMissing = true)
@EnableConfigurationProperties(BatonConfigProperties.class)
public final class BatonConfigAutoConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(BatonConfigAutoConfiguration.class);

    BatonConfigAutoConfiguration() {}

    @Bean
    ConfigFollower batonConfigFollower(
            BatonClient client,
            ConfigurableEnvironment environment,
            BatonConfigProperties properties,
            ObjectProvider<RefreshListener> listeners) {
        EnvironmentUpdate update =
                new EnvironmentUpdate(environment, listeners.orderedStream().toList());
        warnOfOtherServers(update, StartupReader.connectString(Binder.get(environment)));
        return new ConfigFollower(client, update, properties);
    }

    /** Spring Boot processes the imports of application.yaml before it reads application-prod.yaml. */
    private static void warnOfOtherServers(EnvironmentUpdate update, String servers) {
        if (update.current().stream()
                .anyMatch(source -> !source.from().connectString().equals(servers))) {
            LOG.warn("spring.config.import read from different servers than the application uses, because"
                    + " baton.connect-string was set after the import. Beans were created with the values from those"
                    + " servers. Set the property in the file that contains the import, or in the environment.");
        }
    }

    /** Requires Spring Cloud Context. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RefreshScope.class)
    @ConditionalOnBean(RefreshScope.class)
    static class SpringCloudConfiguration {
        @Bean
        SpringCloudRefresh batonSpringCloudRefresh(ConfigurableApplicationContext context, RefreshScope scope) {
            return new SpringCloudRefresh(context, scope);
        }
    }
}
