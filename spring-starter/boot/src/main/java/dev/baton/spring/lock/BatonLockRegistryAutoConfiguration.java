package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockListener;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.transaction.OpenInView;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Creates a Spring Integration {@code LockRegistry} if {@code baton.lock.registry-enabled=true} and the application
 * declares none.
 */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, Mutex.class, LockRegistry.class})
@ConditionalOnSingleCandidate(BatonClient.class)
@ConditionalOnProperty(name = "baton.lock.registry-enabled", havingValue = "true")
@EnableConfigurationProperties(BatonLockProperties.class)
public final class BatonLockRegistryAutoConfiguration {
    BatonLockRegistryAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    BatonLockRegistry batonLockRegistry(
            BatonClient client,
            BatonLockProperties properties,
            ObjectProvider<LockListener> listener,
            ObjectProvider<ObservationRegistry> observations,
            BeanFactory beans) {
        OpenInView.requireExplicit(beans);
        LockListener unique = listener.getIfUnique();
        LockOptions options = unique == null
                ? LockOptions.DEFAULT
                : LockOptions.DEFAULT.withListener(NamedLockMetrics.forRegistry(unique));
        String root = BatonConfigurationException.checkedPath("baton.lock.root", properties.root());
        return new BatonLockRegistry(
                client,
                root,
                options.withLayout(properties.layout()),
                properties.keyMapping(),
                LockObservations.of(observations).forRegistry());
    }
}
