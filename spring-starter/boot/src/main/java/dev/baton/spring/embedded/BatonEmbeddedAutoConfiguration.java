package dev.baton.spring.embedded;

import dev.baton.client.BatonClient;
import dev.baton.server.BatonServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import java.util.List;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.env.Profiles;

/**
 * Starts an embedded server if {@code baton.embedded.enabled=true} and no bean provides the connection details or the
 * client. Startup fails if {@code dev.baton:baton-testing} is not on the class path.
 */
@AutoConfiguration(before = BatonAutoConfiguration.class)
@ConditionalOnClass(BatonClient.class)
@ConditionalOnProperty(name = "baton.embedded.enabled", havingValue = "true")
@ConditionalOnMissingBean({BatonConnectionDetails.class, BatonClient.class})
@EnableConfigurationProperties(BatonEmbeddedProperties.class)
public final class BatonEmbeddedAutoConfiguration {
    private static final String PROPERTY = "baton.embedded.enabled";

    BatonEmbeddedAutoConfiguration() {}

    // The nested classes check baton.enabled, because @ConditionalOnProperty is not repeatable in Spring Boot 3.4.
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(BatonServer.class)
    @ConditionalOnProperty(name = "baton.enabled", havingValue = "true", matchIfMissing = true)
    static class ServerConfiguration {
        @Bean(destroyMethod = "close")
        EmbeddedBatonServer embeddedBatonServer(BatonEmbeddedProperties properties, Environment environment) {
            if (environment.acceptsProfiles(Profiles.of("prod", "production"))) {
                throw new BatonConfigurationException(
                        PROPERTY,
                        "true",
                        "the embedded server is for development only, but a production profile is active",
                        "Remove the property from this profile, and set baton.connect-string to the addresses of the"
                                + " ensemble.");
            }
            if (!overridesConnectString(environment)) {
                throw new BatonConfigurationException(
                        PROPERTY,
                        "true",
                        "baton.connect-string is set too, and each instance would lock on its own embedded server",
                        "Remove one of the two properties, or enable the embedded server only in a development profile.");
            }
            return EmbeddedBatonServer.start(properties);
        }

        /** Returns false if a connect string comes from the same property source, or from one that takes precedence. */
        private static boolean overridesConnectString(Environment environment) {
            for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
                Binder binder = new Binder(List.of(source), new PropertySourcesPlaceholdersResolver(environment));
                BindResult<String> connectString = binder.bind("baton.connect-string", String.class);
                if (connectString.isBound()) {
                    return connectString.get().isBlank();
                }
                if (binder.bind(PROPERTY, String.class).isBound()) {
                    break;
                }
            }
            return true;
        }

        @Bean
        BatonConnectionDetails embeddedBatonConnectionDetails(EmbeddedBatonServer server) {
            return new EmbeddedConnectionDetails(server);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass("dev.baton.server.BatonServer")
    @ConditionalOnProperty(name = "baton.enabled", havingValue = "true", matchIfMissing = true)
    static class NoServerConfiguration {
        @Bean
        BatonConnectionDetails embeddedBatonConnectionDetails() {
            throw new BatonConfigurationException(
                    PROPERTY,
                    "true",
                    "the server is not on the class path",
                    "Add the dependency dev.baton:baton-testing, which contains it, in the runtime scope."
                            + " Add it for development only, for example in a Maven profile.");
        }
    }

    private record EmbeddedConnectionDetails(EmbeddedBatonServer server) implements BatonConnectionDetails {
        @Override
        public String getConnectString() {
            return server.connectString();
        }

        @Override
        public String describeSource() {
            return PROPERTY;
        }
    }
}
