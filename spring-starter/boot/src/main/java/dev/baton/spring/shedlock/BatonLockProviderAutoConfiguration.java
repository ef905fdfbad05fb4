package dev.baton.spring.shedlock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.internal.ScopedPath;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Creates a lock provider if ShedLock is on the class path and there is no other provider. */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass({BatonClient.class, Mutex.class, LockProvider.class})
@ConditionalOnSingleCandidate(BatonClient.class)
public final class BatonLockProviderAutoConfiguration {
    BatonLockProviderAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    BatonLockProvider batonLockProvider(BatonClient client, Environment environment) {
        return new BatonLockProvider(client, ScopedPath.of(environment, "shedlock", "the LockProvider for ShedLock"));
    }
}
