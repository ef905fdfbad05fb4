package dev.baton.spring.actuator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.lock.BatonLockRegistry;
import dev.baton.spring.lock.BatonLockRegistryAutoConfiguration;
import dev.baton.spring.metrics.BatonMetricsAutoConfiguration;
import dev.baton.spring.queue.QueueTemplate;
import dev.baton.spring.recipes.RecipeSource;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Checks the actuator endpoint's output, and the conditions under which it is configured. */
@Timeout(180)
class BatonEndpointAutoConfigurationTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    BatonAutoConfiguration.class,
                    BatonJobAutoConfiguration.class,
                    BatonLeaderAutoConfiguration.class,
                    BatonLockAutoConfiguration.class,
                    BatonEndpointAutoConfiguration.class))
            .withPropertyValues(
                    "management.endpoints.web.exposure.include=baton",
                    "baton.connect-string=127.0.0.1:1",
                    "baton.scope=shop",
                    "baton.close-timeout=100ms");

    static class Shop {
        @ClusterLock(name = "orders", key = "#id")
        public Map<String, Object> look(long id, Supplier<Map<String, Object>> endpoint) {
            Map<String, Object> seen = endpoint.get();
            assertThat(seen.get("locks"))
                    .asInstanceOf(LIST)
                    .singleElement()
                    .satisfies(lock -> assertThat(lock)
                            .hasFieldOrPropertyWithValue("path", "/locks/orders:" + id)
                            .hasFieldOrPropertyWithValue("state", "HELD")
                            .hasFieldOrPropertyWithValue("fencingToken", Long.toString(CurrentLease.fencingToken()))
                            .hasFieldOrProperty("remainingLease"));
            return seen;
        }

        @LeaderOnly("billing")
        public void bill() {}

        @ClusterScheduled(name = "clean-up", cron = "* * * * * *")
        public void cleanUp() {}
    }

    @Test
    void showsTheSessionAndAllThatTheInstanceHolds(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir)) {
            runner.withPropertyValues(
                            "baton.connect-string=" + server.connectString(),
                            "baton.startup=wait",
                            "baton.startup-timeout=60s")
                    .withBean(Shop.class)
                    .run(context -> {
                        BatonEndpoint endpoint = context.getBean(BatonEndpoint.class);
                        await("the leadership and a run")
                                .atMost(PATIENCE)
                                .until(
                                        () -> endpoint.state().toString(),
                                        text -> text.contains("leader=true") && text.contains("outcome=DONE"));
                        Map<String, Object> seen = context.getBean(Shop.class).look(7, endpoint::state);
                        assertThat(seen)
                                .containsOnlyKeys(
                                        "clients",
                                        "locks",
                                        "leaderships",
                                        "jobs",
                                        "consumers",
                                        "registrations",
                                        "configRefusals");
                        assertThat(seen.get("clients"))
                                .extracting("batonClient")
                                .hasFieldOrPropertyWithValue("state", "CONNECTED")
                                .extracting("history")
                                .asString()
                                .contains("SESSION_OPENED");
                        assertThat(seen.get("leaderships")).asString().contains("path=/scopes/shop/leaders/billing");
                        assertThat(seen.get("jobs")).asString().contains("path=/scopes/shop/jobs/clean-up");
                        assertThat(endpoint.state().get("locks")).isEqualTo(List.of());
                    });
        }
    }

    @Test
    void showsTheLocksOfItsOwnRegistryAndNotThoseOfAnotherApplication(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir)) {
            ApplicationContextRunner application = runner.withPropertyValues(
                            "baton.connect-string=" + server.connectString())
                    .withConfiguration(AutoConfigurations.of(BatonLockRegistryAutoConfiguration.class))
                    .withPropertyValues("baton.lock.registry-enabled=true");
            application.run(first -> application.run(second -> {
                Lock lock = first.getBean(BatonLockRegistry.class).obtain("stock");
                lock.lock();
                try {
                    assertThat(first.getBean(BatonEndpoint.class).state().get("locks"))
                            .asString()
                            .contains("path=/locks/stock");
                    assertThat(second.getBean(BatonEndpoint.class).state().get("locks"))
                            .isEqualTo(List.of());
                } finally {
                    lock.unlock();
                }
            }));
        }
    }

    static class Report {
        @ClusterScheduled(name = "report", fixedDelayString = "3650d")
        public void report() {}
    }

    @Test
    void operatesJobsAndMetersFollow(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir)) {
            runner.withPropertyValues("baton.connect-string=" + server.connectString())
                    .withConfiguration(AutoConfigurations.of(BatonMetricsAutoConfiguration.class))
                    .withBean(Report.class)
                    .run(context -> {
                        BatonEndpoint endpoint = context.getBean(BatonEndpoint.class);
                        MeterRegistry meters = new SimpleMeterRegistry();
                        context.getBeanProvider(MeterBinder.class).forEach(binder -> binder.bindTo(meters));
                        Gauge paused = meters.get("baton.job.paused")
                                .tag("name", "report")
                                .gauge();

                        assertThat(endpoint.operate("jobs", "report", "pause"))
                                .asInstanceOf(MAP)
                                .containsEntry("paused", true);
                        await().atMost(PATIENCE).until(() -> paused.value() == 1);
                        assertThat(endpoint.operate("jobs", "report", "run"))
                                .asInstanceOf(MAP)
                                .containsEntry("accepted", true);
                        await().atMost(PATIENCE)
                                .until(() -> endpoint.state().toString().contains("lastSuccess="));
                        assertThat(endpoint.operate("jobs", "report", "cancel"))
                                .asInstanceOf(MAP)
                                .containsEntry("accepted", false);
                        assertThat(endpoint.operateOnJob("jobs", "report", "resume"))
                                .asInstanceOf(MAP)
                                .containsEntry("paused", false);
                        assertThat(endpoint.operate("jobs", "typo", "run"))
                                .isInstanceOfSatisfying(WebEndpointResponse.class, response -> {
                                    assertThat(response.getStatus()).isEqualTo(400);
                                    assertThat(response.getBody()).asString().contains("expected one of [report]");
                                });
                    });
        }
    }

    @Test
    void aRunWithoutItsInstanceIsAbandoned(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir);
                BatonClient client = BatonClient.connect(server.connectString())) {
            String state = "{\"cursor\":0,\"history\":[],\"running\":{\"instance\":\"vm:1\"}}";
            client.create(
                    "/jobs/report/state", state.getBytes(StandardCharsets.UTF_8), CreateOptions.DEFAULT.withParents());
            DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
            beans.registerSingleton("jobs", (RecipeSource)
                    () -> Stream.of(JobInspector.on(client).job("/jobs/report")));
            BatonEndpoint endpoint = new BatonEndpoint(
                    Map.of(),
                    beans.getBeanProvider(RecipeSource.class),
                    beans.getBeanProvider(QueueTemplate.class),
                    null);

            // The endpoint waits only a second for the servers.
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(endpoint.state().toString())
                            .contains("outcome=ABANDONED")
                            .doesNotContain("runningOn=vm"));
        }
    }

    @Test
    void answersWithoutAServer() {
        runner.run(context -> assertThat(context.getBean(BatonEndpoint.class).state())
                .extractingByKey("clients")
                .extracting("batonClient")
                .hasFieldOrPropertyWithValue("state", "CONNECTING"));
    }

    @Test
    @Tag("extended")
    void manyJobsDelayTheAnswerWithoutAServerOnlyOnce() {
        runner.run(context -> {
            BatonClient client = context.getBean(BatonClient.class);
            DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
            beans.registerSingleton("jobs", (RecipeSource) () ->
                    IntStream.range(0, 30).mapToObj(i -> JobInspector.on(client).job("/jobs/job-" + i)));
            BatonEndpoint endpoint = new BatonEndpoint(
                    Map.of(),
                    beans.getBeanProvider(RecipeSource.class),
                    beans.getBeanProvider(QueueTemplate.class),
                    null);

            assertThat(assertTimeout(Duration.ofSeconds(10), endpoint::state).get("jobs"))
                    .asString()
                    .contains("/jobs/job-29");
        });
    }

    @Test
    void existsOnlyIfItIsExposed() {
        runner.withPropertyValues("management.endpoints.web.exposure.include=health")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(BatonEndpoint.class));
        runner.withPropertyValues("management.endpoint.baton.access=NONE")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(BatonEndpoint.class));
    }

    @Test
    void needsActuatorRecipesAndAClient() {
        runner.withClassLoader(new FilteredClassLoader(ConditionalOnAvailableEndpoint.class))
                .run(context -> assertThat(context).hasNotFailed().hasSingleBean(BatonClient.class));
        runner.withClassLoader(new FilteredClassLoader(Mutex.class))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(BatonEndpoint.class));
        runner.withPropertyValues("baton.enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(BatonEndpoint.class));
    }

    @Test
    void backsOffForTheUsersEndpoint() {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        BatonEndpoint own = new BatonEndpoint(
                Map.of(), beans.getBeanProvider(RecipeSource.class), beans.getBeanProvider(QueueTemplate.class), null);
        runner.withBean("own", BatonEndpoint.class, () -> own)
                .run(context -> assertThat(context).getBean(BatonEndpoint.class).isSameAs(own));
    }
}
