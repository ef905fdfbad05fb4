package dev.baton.spring.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.job.BatonJobRegistry;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Checks {@link LeaderOnly} and {@link ClusterScheduled} with two instances of an application. */
@Timeout(180)
class LeaderOnlyTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private TestServer server;
    private ConfigurableApplicationContext first;
    private ConfigurableApplicationContext second;

    /** Records which methods have run. */
    static class Billing {
        final List<Long> invoices = new CopyOnWriteArrayList<>();
        final Map<Long, Thread> cleanUps = new ConcurrentHashMap<>();
        final CountDownLatch paused = new CountDownLatch(1);
        volatile CountDownLatch pause = new CountDownLatch(0);

        @Scheduled(fixedDelay = 20)
        @LeaderOnly("${shop.job}")
        void sendInvoices() throws InterruptedException {
            invoices.add(CurrentLease.fencingToken());
            if (pause.getCount() > 0) {
                paused.countDown();
                pause.await();
            }
        }

        @ClusterScheduled(name = "clean-up", cron = "* * * * * *")
        void cleanUp() {
            cleanUps.put(CurrentLease.fencingToken(), Thread.currentThread());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        BatonJobAutoConfiguration.class,
        BatonLockAutoConfiguration.class,
        BatonLeaderAutoConfiguration.class
    })
    static class Shop {
        @Bean
        Billing billing() {
            return new Billing();
        }
    }

    @BeforeEach
    void open(@TempDir Path dir) {
        server = TestServer.start(dir);
        first = start();
        await("the first leads").atMost(PATIENCE).until(() -> !runs(first).isEmpty());
        second = start();
        // Wait until the second instance has joined, or the first could give up the leadership and win it again.
        await("the second takes part")
                .atMost(PATIENCE)
                .until(() -> first.getBean(LeaderGates.class)
                        .recipes()
                        .anyMatch(latch -> latch.participants().size() == 2));
    }

    private ConfigurableApplicationContext start() {
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .run("--baton.connect-string=" + server.connectString(), "--baton.scope=shop", "--shop.job=billing");
    }

    /** Returns the bean behind the proxy, since the proxy does not share its fields. */
    private static Billing billing(ConfigurableApplicationContext context) {
        return (Billing) AopProxyUtils.getSingletonTarget(context.getBean(Billing.class));
    }

    private static List<Long> runs(ConfigurableApplicationContext context) {
        return billing(context).invoices;
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
        server.close();
    }

    @Test
    void onlyTheLeaderRunsTheMethod() {
        int before = runs(first).size();
        await("more runs").atMost(PATIENCE).until(() -> runs(first).size() > before + 5);
        assertThat(runs(second)).isEmpty();
        assertThat(runs(first)).containsOnly(runs(first).get(0));

        assertThat(server.expireSession(first.getBean(BatonClient.class).sessionId()))
                .isTrue();
        await("the second leads").atMost(PATIENCE).until(() -> !runs(second).isEmpty());
        assertThat(runs(second).get(0))
                .as("fencing token")
                .isGreaterThan(runs(first).get(0));
    }

    @Test
    void theNextLeaderWaitsForARunningMethod() throws Exception {
        Billing old = billing(first);
        old.pause = new CountDownLatch(1);
        old.paused.await();
        Thread closing = new Thread(first::close);
        closing.start();
        await("no other leader")
                .during(Duration.ofMillis(500))
                .atMost(PATIENCE)
                .until(() -> runs(second).isEmpty());
        old.pause.countDown();
        closing.join();
        await("the second leads").atMost(PATIENCE).until(() -> !runs(second).isEmpty());
    }

    @Test
    void aScheduledMethodRunsOncePerClusterAndTime() {
        await("some runs")
                .atMost(PATIENCE)
                .until(() -> billing(first).cleanUps.size()
                                + billing(second).cleanUps.size()
                        >= 3);
        List<JobRun> history = first.getBean(BatonJobRegistry.class).all().get(0).history().stream()
                .filter(run -> run.outcome() == JobOutcome.DONE)
                .toList();
        assertThat(history).extracting(JobRun::due).doesNotHaveDuplicates();
        for (JobRun run : history) {
            long token = run.fencingToken();
            assertThat(billing(first).cleanUps.containsKey(token)
                            != billing(second).cleanUps.containsKey(token))
                    .as("exactly one instance ran %s", run)
                    .isTrue();
        }
    }
}
