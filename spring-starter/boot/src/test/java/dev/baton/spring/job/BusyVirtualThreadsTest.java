package dev.baton.spring.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.recipes.scheduler.JobContext;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.testing.EmbeddedBaton;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Loses a lease while jobs occupy all carrier threads. The JDK does not preempt them, so no other virtual thread runs. */
@Tag("extended")
@Timeout(180)
class BusyVirtualThreadsTest {
    private static final String TEN_YEARS = "3650d";

    private final VirtualThreadSchedulerMXBean carriers =
            ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    private final int parallelism = carriers.getParallelism();
    private final Set<String> events = ConcurrentHashMap.newKeySet();
    private Schedulers.Snapshot schedulers;

    @AutoClose
    private final EmbeddedBaton server = EmbeddedBaton.start();

    static class Jobs {
        private final Set<String> events;

        Jobs(Set<String> events) {
            this.events = events;
        }

        @ClusterScheduled(name = "first", fixedDelayString = TEN_YEARS)
        public void first(JobContext run) {
            spin("first", run);
        }

        @ClusterScheduled(name = "second", fixedDelayString = TEN_YEARS)
        public void second(JobContext run) {
            spin("second", run);
        }

        private void spin(String name, JobContext run) {
            assertThat(Thread.currentThread().isVirtual()).isTrue();
            events.add(name + " started");
            while (!events.contains("end of test")) {
                if (Thread.currentThread().isInterrupted() && !run.isHeld()) {
                    events.add(name + " stopped");
                }
            }
        }

        @ClusterScheduled(name = "future", fixedDelayString = TEN_YEARS)
        public CompletableFuture<Void> future() {
            CompletableFuture<Void> work = new CompletableFuture<>();
            var unused = work.whenComplete((_, _) -> events.add("future stopped"));
            events.add("future started");
            return work;
        }

        @ClusterScheduled(name = "mono", fixedDelayString = TEN_YEARS)
        public Mono<Void> mono() {
            return endless("mono");
        }

        @ClusterLock(name = "stock")
        public Mono<Void> locked() {
            return endless("locked");
        }

        private Mono<Void> endless(String name) {
            return Mono.<Void>never()
                    .doOnRequest(_ -> events.add(name + " started"))
                    .doOnCancel(() -> events.add(name + " stopped"));
        }
    }

    @BeforeEach
    void useTwoCarriers() {
        carriers.setParallelism(2);
        // Spring Boot's switch also moves boundedElastic to virtual threads, but only before Reactor is loaded.
        schedulers = Schedulers.setFactoryWithSnapshot(new Schedulers.Factory() {
            @Override
            public Scheduler newBoundedElastic(int threads, int tasks, ThreadFactory factory, int ttlSeconds) {
                return Schedulers.fromExecutorService(Executors.newVirtualThreadPerTaskExecutor());
            }
        });
    }

    @AfterEach
    void restoreCarriers() {
        carriers.setParallelism(parallelism);
        Schedulers.resetFrom(schedulers);
    }

    @Test
    void twoBusyJobsDoNotDelayTheLossOfALease() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        BatonAutoConfiguration.class,
                        BatonJobAutoConfiguration.class,
                        BatonLockAutoConfiguration.class))
                .withBean(Jobs.class, () -> new Jobs(events))
                .withPropertyValues(
                        "baton.connect-string=" + server.connectString(),
                        "baton.scope=shop",
                        "baton.session-timeout=6s",
                        "baton.close-timeout=100ms",
                        "spring.lifecycle.timeout-per-shutdown-phase=100ms",
                        "spring.threads.virtual.enabled=true")
                .run(context -> {
                    List<String> jobs = List.of("mono", "future", "first", "second");
                    try {
                        var unused = context.getBean(Jobs.class).locked().toFuture();
                        awaitEvent("locked started");
                        for (String job : jobs) {
                            context.getBean(BatonJobRegistry.class).get(job).runNow();
                            awaitEvent(job + " started");
                        }
                        Thread bystander = Thread.startVirtualThread(() -> {});

                        server.kill();

                        jobs.forEach(job -> awaitEvent(job + " stopped"));
                        awaitEvent("locked stopped");
                        assertThat(bystander.isAlive())
                                .as("the carriers were busy all the time")
                                .isTrue();
                    } finally {
                        events.add("end of test");
                    }
                });
    }

    private void awaitEvent(String event) {
        await(event).atMost(Duration.ofSeconds(30)).until(() -> events.contains(event));
    }
}
