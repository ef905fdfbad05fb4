package dev.baton.spring.recipes;

import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/**
 * Starts each {@code LeaderLatch} bean when the application is ready. Closes latch, job, queue consumer, registration
 * and group member beans before the application's thread pools shut down, and the client after all other beans. Keeps the JVM alive while
 * the application has jobs or queue consumers.
 */
@AutoConfiguration(after = BatonAutoConfiguration.class)
@ConditionalOnClass(LeaderLatch.class)
public final class BatonRecipesAutoConfiguration {
    BatonRecipesAutoConfiguration() {}

    /**
     * Starts and closes the recipe beans with the application. They stay open while the context is paused, since they
     * cannot be restarted.
     */
    @Bean
    RecipeLifecycle<RecipeBeans> batonRecipeBeans(ListableBeanFactory beans) {
        AtomicBoolean started = new AtomicBoolean();
        return RecipeLifecycle.graceful(
                () -> RecipeBeans.start(beans, started.getAndSet(true)), RecipeBeans::closeAsync, false);
    }

    @Bean
    static ShutdownOrder batonShutdownOrder(ConfigurableListableBeanFactory beans) {
        return new ShutdownOrder(beans);
    }

    @Bean
    KeepAlive batonKeepAlive() {
        return new KeepAlive();
    }
}
