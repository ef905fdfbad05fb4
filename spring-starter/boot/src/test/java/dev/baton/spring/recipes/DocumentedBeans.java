package dev.baton.spring.recipes;

import dev.baton.client.BatonClient;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderTask;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The example bean from {@code docs/spring/leadership.md}, which the build compiles. */
@Configuration(proxyBeanMethods = false)
class DocumentedBeans {
    // tag::page[]
    @Bean
    RecipeLifecycle<LeaderLatch> reports(BatonClient client, LeaderTask writeReports) {
        return new RecipeLifecycle<>(
                () -> LeaderLatch.on(client, "/leaders/reports").runWhileLeader(writeReports), LeaderLatch::closeAsync);
    }
    // end::page[]
}
