package dev.baton.spring.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.recipes.BatonRecipesAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.Scheduler;
import org.quartz.TriggerBuilder;
import org.quartz.listeners.SchedulerListenerSupport;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.quartz.SchedulerFactoryBean;

@BatonTest
@Timeout(180)
class QuartzTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @ImportAutoConfiguration({BatonAutoConfiguration.class, BatonRecipesAutoConfiguration.class})
    static class Application {
        @Bean
        SchedulerFactoryBean quartz() {
            SchedulerFactoryBean quartz = new SchedulerFactoryBean();
            quartz.setWaitForJobsToCompleteOnShutdown(true);
            return quartz;
        }
    }

    @Test
    void aJobKeepsItsLockWhileTheSchedulerWaitsForItAtShutdown(@ConnectString String servers) throws Exception {
        CountDownLatch running = new CountDownLatch(1);
        CompletableFuture<Boolean> shuttingDown = new CompletableFuture<>();
        CompletableFuture<Boolean> heldToTheEnd = new CompletableFuture<>();
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            Map<String, Object> properties = Map.of("baton.connect-string", servers, "baton.close-timeout", "100ms");
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
            context.register(Application.class);
            context.refresh();
            LockHandle lock =
                    Mutex.on(context.getBean(BatonClient.class), "/lock").acquire(PATIENCE);
            Scheduler scheduler = context.getBean(Scheduler.class);
            scheduler.getListenerManager().addSchedulerListener(new SchedulerListenerSupport() {
                @Override
                public void schedulerShuttingdown() {
                    shuttingDown.complete(true);
                }
            });
            scheduler.setJobFactory((trigger, unused) -> execution -> {
                try (lock) {
                    running.countDown();
                    shuttingDown.join();
                    heldToTheEnd.complete(lock.isHeld());
                }
            });
            scheduler.scheduleJob(
                    JobBuilder.newJob(Job.class).build(),
                    TriggerBuilder.newTrigger().startNow().build());
            running.await();
        }
        assertThat(heldToTheEnd).isCompletedWithValue(true);
    }
}
