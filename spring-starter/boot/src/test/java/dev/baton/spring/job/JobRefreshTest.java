package dev.baton.spring.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.config.Acknowledgment;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.scheduler.JobContext;
import dev.baton.recipes.scheduler.JobControl;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.config.BatonConfigAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.Assert;

/** Checks that jobs follow a refresh. The scheduler's own tests cover which times run after a change. */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class JobRefreshTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String NEW_YEAR = "0 0 3 1 1 *";
    private static final String MIDSUMMER = "0 0 3 21 6 *";
    private static final String EVERY_SECOND = "* * * * * *";

    private static TestServer server;
    private static BatonClient client;

    private final String scope = UUID.randomUUID().toString();
    private final ConfigStore store = ConfigStore.on(client, "/settings/" + scope);
    private final Map<String, String> published = new HashMap<>();
    private final Map<String, Object> local = new ConcurrentHashMap<>();
    private Source source;
    private ConfigurableApplicationContext application;

    enum Source {
        BATON,
        BATON_WITH_SPRING_CLOUD,
        CONTEXT_REFRESHER,
        ENVIRONMENT_CHANGE_EVENT;

        boolean isBaton() {
            return this == BATON || this == BATON_WITH_SPRING_CLOUD;
        }
    }

    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        BatonConfigAutoConfiguration.class,
        BatonJobAutoConfiguration.class,
        BatonLockAutoConfiguration.class
    })
    static class WithBaton {}

    @ImportAutoConfiguration({RefreshAutoConfiguration.class, ConfigurationPropertiesRebinderAutoConfiguration.class})
    static class WithSpringCloud {
        @Bean
        @RefreshScope
        Runnable limiter(@Value("${limit:1}") int limit) {
            Assert.isTrue(limit > 0, "no limit");
            return () -> {};
        }
    }

    static class Reports {
        final BlockingQueue<JobContext> started = new LinkedBlockingQueue<>();
        final Semaphore permits = new Semaphore(0);

        @ClusterScheduled(
                name = "${name:report}",
                cron = "${cron:}",
                zone = "${zone:}",
                fixedRateString = "${rate:}",
                fixedDelayString = "${delay:}",
                initialDelayString = "${initial:}")
        @ClusterScheduled(name = "second", cron = "${second:-}")
        void send(JobContext run) throws InterruptedException {
            started.add(run);
            permits.acquire();
        }

        JobContext nextRun() throws InterruptedException {
            JobContext run = started.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertThat(run).as("a run").isNotNull();
            return run;
        }

        void finishRuns() {
            permits.release(1_000);
        }
    }

    @BeforeAll
    static void startServer(@TempDir Path dir) {
        server = TestServer.start(dir);
        client = BatonClient.connect(server.connectString());
    }

    @AfterAll
    static void stopServer() {
        client.close();
        server.close();
    }

    @AfterEach
    void stopApplication() {
        if (application != null && application.isActive()) {
            application.getBeanProvider(Reports.class).ifAvailable(Reports::finishRuns);
            application.close();
        }
    }

    private void start(Source from, Map<String, String> values, Class<?>... beans) {
        source = from;
        SpringApplicationBuilder builder = new SpringApplicationBuilder(WithBaton.class)
                .sources(beans)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .initializers(context ->
                        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("local", local)))
                .properties(
                        "baton.connect-string=" + server.connectString(),
                        "baton.scope=" + scope,
                        "baton.config.read-timeout=60s",
                        "baton.config.refresh-pause=10ms");
        if (from != Source.BATON) {
            builder.sources(WithSpringCloud.class);
        }
        if (from.isBaton()) {
            publish(values);
            builder.properties("spring.config.import=baton:/settings/" + scope);
        } else {
            local.putAll(values);
        }
        application = builder.run();
    }

    private long publish(Map<String, String> values) {
        published.putAll(values);
        return store.publish(ConfigUpdate.replaceAll(published, "ann", "test")).number();
    }

    private Acknowledgment answerTo(Map<String, String> values) {
        long number = publish(values);
        return soon().ignoreException(IndexOutOfBoundsException.class)
                .until(() -> store.awaitApplied(number, 0, PATIENCE).all().get(0), one -> one.number() == number);
    }

    private void change(Map<String, String> values) {
        if (source.isBaton()) {
            assertThat(answerTo(values).message()).isEmpty();
        } else if (source == Source.CONTEXT_REFRESHER) {
            local.putAll(values);
            application.getBean(ContextRefresher.class).refresh();
        } else {
            changeLocally(values);
        }
    }

    private void changeLocally(Map<String, String> values) {
        local.putAll(values);
        application.publishEvent(new EnvironmentChangeEvent(Set.copyOf(values.keySet())));
    }

    private static ConditionFactory soon() {
        return await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10));
    }

    private BatonJobRegistry jobs() {
        return application.getBean(BatonJobRegistry.class);
    }

    private Reports reports() {
        return application.getBean(Reports.class);
    }

    private void awaitSchedule(String job, String schedule) {
        soon().untilAsserted(
                        () -> assertThat(jobs().get(job).status().schedule()).startsWith(schedule));
    }

    private void awaitInstances(JobControl job, int count) {
        soon().until(() -> JobInspector.on(client).instanceCount(job.path()) == count);
    }

    @ParameterizedTest
    @EnumSource
    void eachPartOfAScheduleFollowsButTheNameDoesNot(Source from) {
        start(from, Map.of("cron", NEW_YEAR), Reports.class);
        awaitSchedule("report", NEW_YEAR + " in UTC");

        change(Map.of("cron", MIDSUMMER, "name", "renamed", "second", NEW_YEAR));
        awaitSchedule("report", MIDSUMMER + " in UTC");
        awaitSchedule("second", NEW_YEAR);
        change(Map.of("zone", "Asia/Tokyo"));
        awaitSchedule("report", MIDSUMMER + " in Asia/Tokyo");
        change(Map.of("cron", "", "rate", "10000d"));
        awaitSchedule("report", "every ");
        change(Map.of("rate", "", "delay", "5h"));
        awaitSchedule("report", "5h after each run");
        change(Map.of("cron", NEW_YEAR, "zone", "", "delay", ""));
        awaitSchedule("report", NEW_YEAR + " in UTC");

        assertThat(jobs().all()).extracting(JobControl::name).containsExactly("report", "second");
        assertThat(jobs().get("report").history()).isEmpty();
    }

    @Test
    void aRunOutlastsAChangeADisablingAndAnEnabling() throws InterruptedException {
        start(Source.ENVIRONMENT_CHANGE_EVENT, Map.of("cron", NEW_YEAR), Reports.class);
        jobs().get("report").runNow();
        JobContext run = reports().nextRun();

        change(Map.of("cron", MIDSUMMER));
        change(Map.of("cron", "-"));
        awaitInstances(jobs().get("report"), 0);
        change(Map.of("cron", MIDSUMMER));
        awaitInstances(jobs().get("report"), 1);

        assertThat(run.isHeld()).isTrue();
        reports().finishRuns();
        soon().untilAsserted(() -> assertThat(jobs().get("report").history())
                .extracting(JobRun::outcome)
                .containsExactly(JobOutcome.DONE));
    }

    @Test
    void theShutdownCoversTheRunOfADisabledJob() throws InterruptedException {
        start(
                Source.ENVIRONMENT_CHANGE_EVENT,
                Map.of("cron", NEW_YEAR, "spring.lifecycle.timeout-per-shutdown-phase", "100ms"),
                Reports.class);
        JobControl job = JobInspector.on(client).job(jobs().get("report").path());
        jobs().get("report").runNow();
        reports().nextRun();
        change(Map.of("cron", "-"));

        application.close();

        assertThat(job.history()).extracting(JobRun::outcome).containsExactly(JobOutcome.FAILED);
    }

    @Test
    void aJobHasMetersWhileItIsEnabled() {
        start(Source.BATON, Map.of("cron", "-"), Reports.class);
        MeterRegistry meters = new SimpleMeterRegistry();
        application.getBean(BatonJobMetrics.class).bindTo(meters);

        change(Map.of("cron", NEW_YEAR));
        soon().until(() -> meters.get("baton.job.paused").gauge().value() == 0);
        change(Map.of("cron", "-"));
        assertThat(meters.getMeters()).isEmpty();
        jobs().get("report").pause();
        change(Map.of("cron", MIDSUMMER));
        soon().until(() -> meters.get("baton.job.paused").gauge().value() == 1);
        change(Map.of("cron", NEW_YEAR));
        jobs().get("report").resume();
        soon().until(() -> meters.get("baton.job.paused").gauge().value() == 0);
    }

    @Test
    @Tag("extended")
    void enablingCatchesUpWithoutAnotherInitialDelay() throws InterruptedException {
        start(Source.BATON, Map.of("delay", "1s", "initial", "1s"), Reports.class);
        reports().finishRuns();
        reports().nextRun();
        change(Map.of("cron", "-", "delay", ""));
        awaitInstances(jobs().get("report"), 0);
        Instant missed = soon().until(
                        jobs().get("report")::status, status -> status.running().isEmpty())
                .nextRun()
                .orElseThrow();
        soon().until(() -> Instant.now().isAfter(missed.plusSeconds(1)));

        change(Map.of("cron", "", "delay", "1s", "initial", "1h"));

        // The description of a job mentions a delay only if there is one.
        assertThat(jobs().get("report").toString()).doesNotContain("begins after");
        soon().untilAsserted(() -> assertThat(jobs().get("report").history())
                .extracting(JobRun::due)
                .contains(missed));
    }

    @Test
    void aJobThatIsEnabledEarlyWaitsForTheRestOfItsInitialDelay() {
        start(Source.ENVIRONMENT_CHANGE_EVENT, Map.of("cron", "-", "initial", "1h"), Reports.class);

        change(Map.of("cron", EVERY_SECOND, "initial", ""));

        assertThat(jobs().get("report").toString()).contains("begins after");
    }

    @Test
    void anInvalidChangeFromSpringCloudAffectsOnlyItsJob(CapturedOutput log) {
        start(Source.CONTEXT_REFRESHER, Map.of("cron", NEW_YEAR), Reports.class);

        change(Map.of("cron", "sometimes", "second", MIDSUMMER));

        awaitSchedule("second", MIDSUMMER);
        awaitSchedule("report", NEW_YEAR);
        assertThat(log.getAll().lines().filter(line -> line.contains("ERROR")))
                .singleElement()
                .asString()
                .contains("keeps its schedule", "name=report", "sometimes");
        change(Map.of("cron", MIDSUMMER));
        awaitSchedule("report", MIDSUMMER);
    }

    @Test
    void aRefusedVersionNeverReachesAJob() {
        start(Source.BATON_WITH_SPRING_CLOUD, Map.of("cron", NEW_YEAR), Reports.class);

        assertThat(answerTo(Map.of("cron", "sometimes", "second", MIDSUMMER)).applied())
                .isFalse();
        // This version passes the trial, and is undone only after Spring Cloud's events.
        assertThat(answerTo(Map.of("cron", MIDSUMMER, "limit", "0")).message()).isEqualTo("no limit");

        assertThat(jobs().all()).extracting(JobControl::name).containsExactly("report");
        awaitSchedule("report", NEW_YEAR);
    }

    @Test
    void aJobThatIsInvalidAlreadyDoesNotHideAnother() {
        start(Source.BATON_WITH_SPRING_CLOUD, Map.of("cron", NEW_YEAR), Reports.class);

        changeLocally(Map.of("zone", "Atlantis"));
        assertThat(answerTo(Map.of("second", "sometimes")).applied()).isFalse();
        change(Map.of("second", MIDSUMMER));

        changeLocally(Map.of("zone", "", "second", "sometimes"));
        assertThat(answerTo(Map.of("cron", "sometimes")).applied()).isFalse();
    }

    @ConfigurationProperties("times")
    public static class Times {
        private volatile String cron;

        public String getCron() {
            return cron;
        }

        public void setCron(String cron) {
            this.cron = cron;
        }
    }

    public static class Scoped {
        @Value("${times.cron}")
        private String cron;

        public String getCron() {
            return cron;
        }

        @ClusterScheduled(name = "on-scoped", cron = "${times.cron}")
        public void run() {}
    }

    static class Prototype {
        @ClusterScheduled(name = "${name:prototype}", cron = "${times.cron}")
        @ClusterScheduled(name = "rebound", cron = "#{@times.cron}")
        @ClusterScheduled(name = "scoped", cron = "#{@scoped.cron}")
        void run() {}
    }

    static class RecreatedBeans {
        @Bean
        Times times() {
            return new Times();
        }

        @Bean
        @RefreshScope
        Scoped scoped() {
            return new Scoped();
        }

        @Bean
        @Scope("prototype")
        Prototype prototype() {
            return new Prototype();
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "BATON")
    void jobsFollowBeansThatAreReboundOrRecreated(Source from) {
        start(from, Map.of("times.cron", NEW_YEAR), RecreatedBeans.class);

        change(Map.of("times.cron", MIDSUMMER, "name", "renamed"));
        application.getBean(Prototype.class);

        assertThat(jobs().all())
                .extracting(JobControl::name)
                .containsExactly("on-scoped", "prototype", "rebound", "scoped");
        awaitSchedule("on-scoped", MIDSUMMER);
        awaitSchedule("prototype", MIDSUMMER);
        awaitSchedule("rebound", MIDSUMMER);
        // The event alone recreates no bean.
        awaitSchedule("scoped", from == Source.ENVIRONMENT_CHANGE_EVENT ? NEW_YEAR : MIDSUMMER);
    }
}
