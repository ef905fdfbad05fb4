package dev.baton.spring.recipes;

import dev.baton.client.BatonClient;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderTask;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.recipes.scheduler.JobTask;
import dev.baton.recipes.scheduler.ScheduledJob;
import java.time.ZoneOffset;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The example beans from {@code docs/how-to/use-spring-boot.md}, which the build compiles. */
@Configuration(proxyBeanMethods = false)
class DocumentedBeans {
    // tag::page[]
    @Bean
    RecipeLifecycle<LeaderLatch> reports(BatonClient client, LeaderTask writeReports) {
        return new RecipeLifecycle<>(
                () -> LeaderLatch.on(client, "/leaders/reports").runWhileLeader(writeReports), LeaderLatch::closeAsync);
    }

    @Bean
    RecipeLifecycle<ScheduledJob> cleanUp(BatonClient client, JobTask deleteOldOrders) {
        DistributedScheduler scheduler = DistributedScheduler.on(client, "/jobs", "orders-1");
        return RecipeLifecycle.graceful(
                () -> scheduler.schedule(JobSpec.of("clean-up", "0 3 * * *", ZoneOffset.UTC), deleteOldOrders),
                ScheduledJob::closeAsync);
    }
    // end::page[]
}
