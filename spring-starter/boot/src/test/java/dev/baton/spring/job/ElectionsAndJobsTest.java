package dev.baton.spring.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.Leadership;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.scheduler.JobControl;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.annotation.LeadershipGainedEvent;
import dev.baton.spring.annotation.LeadershipLostEvent;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.recipes.RecipeSource;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.Banner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.MapPropertySource;
import org.springframework.samples.clinic.Reminders;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Checks when elections and jobs begin, and which applications share them. */
@BatonTest
@Timeout(180)
class ElectionsAndJobsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final String servers;

    ElectionsAndJobsTest(@ConnectString String servers) {
        this.servers = servers;
    }

    /** Records what has run in one application. */
    static class Runs {
        final List<String> names = new CopyOnWriteArrayList<>();
    }

    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        BatonJobAutoConfiguration.class,
        BatonLeaderAutoConfiguration.class,
        BatonLockAutoConfiguration.class
    })
    @Import(Runs.class)
    static class Base {}

    private ConfigurableApplicationContext start(Class<?> type, String... properties) {
        return new SpringApplicationBuilder(Base.class, type)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties("baton.connect-string=" + servers, "baton.election.first-result-timeout=10m")
                .properties(properties)
                .run();
    }

    private static List<String> runs(ConfigurableApplicationContext application) {
        return application.getBean(Runs.class).names;
    }

    @EnableScheduling
    static class Daily implements CommandLineRunner {
        @Autowired
        private Runs runs;

        @LeaderOnly("daily")
        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
        public void daily() {
            runs.names.add("daily");
        }

        @Override
        @LeaderOnly("daily")
        public void run(String... arguments) {
            runs.names.add("runner");
        }

        @LeaderOnly("ready")
        @EventListener(ApplicationReadyEvent.class)
        public void ready() {
            runs.names.add("ready");
        }
    }

    /**
     * Calls during startup wait for the first election result, not for leadership. Otherwise the follower would block
     * and the test would time out.
     */
    @Test
    void earlyCallsWaitForTheFirstResultOfTheElection() {
        try (ConfigurableApplicationContext only = start(Daily.class, "spring.application.name=early")) {
            assertThat(runs(only)).contains("runner", "ready");
            await().atMost(PATIENCE).until(() -> runs(only).contains("daily"));

            try (ConfigurableApplicationContext follower = start(Daily.class, "spring.application.name=early")) {
                assertThat(runs(follower)).isEmpty();
            }
        }
    }

    static class Listener implements CommandLineRunner {
        @Autowired
        private Runs runs;

        @Override
        @LeaderOnly("events")
        public void run(String... arguments) {
            runs.names.add("runner");
        }

        @EventListener(ApplicationReadyEvent.class)
        @Order(0)
        public void ready() {
            runs.names.add("ready");
        }

        @LeaderOnly("events")
        @EventListener
        public void gained(LeadershipGainedEvent event) {
            runs.names.add("gained " + event.election() + " " + (event.leadership() == CurrentLease.get()));
        }

        @EventListener
        public void lost(LeadershipLostEvent event) {
            runs.names.add("lost " + event.election() + " " + event.leadership().isHeld());
        }
    }

    @Test
    void eventsReportEachLeadershipOnceTheApplicationIsReady() {
        List<String> runs;
        try (ConfigurableApplicationContext application = start(Listener.class, "spring.application.name=events")) {
            runs = runs(application);
            await().atMost(Duration.ofSeconds(30)).until(() -> runs.size() == 3);

            application
                    .getBean("batonLeaderGates", RecipeSource.class)
                    .recipes()
                    .forEach(latch -> ((LeaderLatch) latch).resign(Duration.ZERO));
            await().atMost(PATIENCE).until(() -> runs.size() == 5);
        }

        assertThat(runs)
                .containsExactly(
                        "runner",
                        "ready",
                        "gained events true",
                        "lost events false",
                        "gained events true",
                        "lost events false");
    }

    static class Shared {
        @Autowired
        private Runs runs;

        @LeaderOnly("billing")
        @EventListener(ApplicationReadyEvent.class)
        public void bill() {
            runs.names.add("bill");
        }

        @ClusterScheduled(name = "clean-up", cron = "@yearly")
        public void cleanUp() {}

        @ClusterLock(name = "stock")
        public String lock() {
            return ((LockHandle) CurrentLease.get()).participantPath();
        }
    }

    private static Stream<String> jobs(ConfigurableApplicationContext application) {
        return application.getBean(ClusterJobs.class).recipes().map(JobControl::path);
    }

    @Test
    void onlyApplicationsWithTheSameScopeShareNames() {
        try (ConfigurableApplicationContext orders = start(Shared.class, "spring.application.name=orders");
                ConfigurableApplicationContext stock = start(Shared.class, "spring.application.name=stock");
                ConfigurableApplicationContext batch =
                        start(Shared.class, "spring.application.name=batch", "baton.scope=orders")) {
            List<ConfigurableApplicationContext> all = List.of(orders, stock, batch);

            assertThat(all.stream().map(one -> runs(one).contains("bill"))).containsExactly(true, true, false);
            assertThat(all.stream().flatMap(ElectionsAndJobsTest::jobs))
                    .containsExactly(
                            "/scopes/orders/jobs/clean-up",
                            "/scopes/stock/jobs/clean-up",
                            "/scopes/orders/jobs/clean-up");
            assertThat(all.stream().map(one -> one.getBean(Shared.class).lock()))
                    .allMatch(path -> path.startsWith("/locks/stock/"));
        }
    }

    static class LazyJob {
        @ClusterScheduled(name = "lazy", cron = "@yearly")
        public void run() {}
    }

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class ProxiedJob {
        @ClusterScheduled(name = "proxied", cron = "@yearly")
        public void run() {}
    }

    @Scope("prototype")
    static class PrototypeJob {
        @ClusterScheduled(name = "prototype", cron = "@yearly")
        public void run() {}
    }

    static class LazyLeader {
        @LeaderOnly("${election}")
        public void run(Runnable work) {
            work.run();
        }
    }

    @Import({LazyJob.class, ProxiedJob.class, PrototypeJob.class, LazyLeader.class})
    static class Lazy {}

    /**
     * A refresh-scoped job bean. Spring Cloud marks its proxy as synthetic, which hides it from all post-processors.
     */
    @RefreshScope
    static class RefreshedJob {
        @ClusterScheduled(name = "refreshed", cron = "@yearly")
        public void run() {}
    }

    @Import({RefreshedJob.class, org.springframework.cloud.context.scope.refresh.RefreshScope.class})
    static class Refreshed {}

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.INTERFACES)
    static class JobBehindInterface implements Runnable {
        @Override
        @ClusterScheduled(name = "hidden", cron = "@yearly")
        public void run() {}
    }

    @Import(org.springframework.cloud.context.scope.refresh.RefreshScope.class)
    static class RefreshedInterface {
        @Bean
        @RefreshScope
        Runnable job() {
            return new JobBehindInterface();
        }
    }

    static Stream<Arguments> unusualBeans() {
        return Stream.of(
                Arguments.of(Refreshed.class, "refreshed"),
                Arguments.of(JobBehindInterface.class, "hidden"),
                Arguments.of(RefreshedInterface.class, "hidden"),
                Arguments.of(Reminders.class, "reminders"));
    }

    @ParameterizedTest
    @MethodSource("unusualBeans")
    void theJobsOfUnusualBeansAreScheduled(Class<?> type, String job) {
        try (ConfigurableApplicationContext application = start(type, "baton.scope=unusual")) {
            assertThat(jobs(application)).containsExactly("/scopes/unusual/jobs/" + job);
        }
    }

    @Test
    void lazyAndScopedBeansTakePart() {
        try (ConfigurableApplicationContext application =
                start(Lazy.class, "baton.scope=lazy", "spring.main.lazy-initialization=true", "election=first")) {
            assertThat(jobs(application).map(path -> path.substring(path.lastIndexOf('/') + 1)))
                    .containsExactlyInAnyOrder("lazy", "proxied", "prototype");
            // Each of these calls creates another instance of the job bean.
            application.getBean(ProxiedJob.class).run();
            application.getBean(PrototypeJob.class).run();

            application
                    .getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("refresh", Map.of("election", "second")));
            List<String> paths = new ArrayList<>();
            application
                    .getBean(LazyLeader.class)
                    .run(() -> paths.add(((Leadership) CurrentLease.get()).participantPath()));
            assertThat(paths).singleElement().asString().startsWith("/scopes/lazy/leaders/first/");
        }
    }
}
