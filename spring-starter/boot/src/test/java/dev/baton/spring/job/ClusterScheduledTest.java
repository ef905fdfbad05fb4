package dev.baton.spring.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.recipes.scheduler.JobControl;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

/** Compares {@link ClusterScheduled} with how Spring interprets a {@link Scheduled} with the same attributes. */
@Timeout(180)
class ClusterScheduledTest {
    private static JobSpec ofBaton(Map<String, ?> attributes) {
        Map<String, Object> named = new HashMap<>(attributes);
        named.put("name", "job");
        ClusterScheduled annotation =
                MergedAnnotation.of(ClusterScheduled.class, named).synthesize();
        return new JobSpecReader(annotation, text -> text).spec("job").orElseThrow();
    }

    private static Task ofSpring(Map<String, ?> attributes) {
        Scheduled annotation = MergedAnnotation.of(Scheduled.class, attributes).synthesize();
        ScheduledAnnotationBeanPostProcessor spring = new ScheduledAnnotationBeanPostProcessor();
        Runnable bean = () -> {};
        ReflectionTestUtils.invokeMethod(
                spring, "processScheduled", annotation, ClassUtils.getMethod(Runnable.class, "run"), bean);
        return spring.getScheduledTasks().iterator().next().getTask();
    }

    private static Instant next(JobSpec job, Instant after) {
        return Instant.ofEpochMilli(ReflectionTestUtils.<Long>invokeMethod(job, "nextAfter", after.toEpochMilli()));
    }

    /**
     * The {@code scheduler} attribute is left out, because it names a thread pool and each run of a job has its own
     * thread.
     */
    @Test
    void hasTheAttributesOfSpring() throws NoSuchMethodException {
        for (Method attribute : Scheduled.class.getDeclaredMethods()) {
            if (!attribute.getName().equals("scheduler")) {
                assertThat(ClusterScheduled.class.getMethod(attribute.getName()).getDefaultValue())
                        .as(attribute.getName())
                        .isEqualTo(attribute.getDefaultValue());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@yearly",
                "@annually",
                "@monthly",
                "@weekly",
                "@daily",
                "@midnight",
                "@hourly",
                "@DAILY",
                "0 0 12 L * *",
                "0 0 12 L-3 * *",
                "0 0 12 1W * *",
                "0 0 12 15W * *",
                "0 0 12 LW * *",
                "0 0 12 1,L * ?",
                "0 0 12 * * 5L",
                "0 0 12 * * THUL",
                "0 0 12 ? * 5#2",
                "0 0 12 ? * MON#1,FRI#3",
                "0 0 12 * * */2",
                "0 0/30 8-10 * * MON-FRI",
                "0 0 0 25 DEC ?",
                "0 0 0 29 2 *",
                "*/10 * * * * *",
                "0 0 6,19 * * SUN-TUE"
            })
    void aCronExpressionHasTheTimesOfSpring(String cron) {
        for (String zone : List.of("UTC", "Europe/Berlin", "Asia/Kolkata", "PST", "GMT+2:00")) {
            Map<String, String> attributes = Map.of("cron", cron, "zone", zone);
            JobSpec job = ofBaton(attributes);
            CronTask spring = (CronTask) ofSpring(attributes);
            Instant time = Instant.parse("2026-01-15T10:11:12.345Z");
            for (int run = 0; run < 30; run++) {
                Instant expected = spring.getTrigger().nextExecution(new SimpleTriggerContext(time, time, time));
                time = next(job, time);
                assertThat(time).as("run %d in %s", run, zone).isEqualTo(expected);
            }
        }
    }

    /** In Berlin, clocks go from 02:00 to 03:00 on 2026-03-29, and from 03:00 to 02:00 on 2026-10-25. */
    @ParameterizedTest
    @CsvSource({
        "0 30 2 * * *, Europe/Berlin, 2026-03-28T12:00:00Z, 2026-03-29T01:00:00Z",
        "0 30 2 * * *, Europe/Berlin, 2026-10-25T00:30:00Z, 2026-10-26T01:30:00Z",
        "@hourly,      Europe/Berlin, 2026-10-25T00:00:00Z, 2026-10-25T01:00:00Z",
        "30 2 L * *,   '',            2026-02-01T00:00:00Z, 2026-02-28T02:30:00Z",
    })
    void aChangeOfTheClocksLosesAndRepeatsNoRunAndSecondsAndZoneAreOptional(
            String cron, String zone, Instant after, Instant expected) {
        assertThat(next(ofBaton(Map.of("cron", cron, "zone", zone)), after)).isEqualTo(expected);
    }

    static List<Map<String, ?>> intervals() {
        return List.of(
                Map.of("fixedRate", 5000L),
                Map.of("fixedRate", 5L, "initialDelay", 2L, "timeUnit", TimeUnit.MINUTES),
                Map.of("fixedRateString", "5000", "initialDelayString", "PT1M"),
                Map.of("fixedRateString", "2", "timeUnit", TimeUnit.HOURS),
                Map.of("fixedRateString", "90s", "timeUnit", TimeUnit.HOURS),
                Map.of("fixedDelay", 1L, "timeUnit", TimeUnit.DAYS),
                Map.of("fixedDelayString", "P1DT2H", "initialDelayString", "250ms"),
                Map.of("fixedDelayString", "1h12m27s", "initialDelay", 0L));
    }

    @ParameterizedTest
    @MethodSource("intervals")
    void anIntervalIsThatOfSpring(Map<String, ?> attributes) {
        IntervalTask spring = (IntervalTask) ofSpring(attributes);
        JobSpec expected = spring instanceof FixedDelayTask
                ? JobSpec.ofFixedDelay("job", spring.getIntervalDuration())
                : JobSpec.of("job", spring.getIntervalDuration());
        assertThat(ofBaton(attributes))
                .hasToString(expected.withInitialDelay(spring.getInitialDelayDuration())
                        .toString());
    }

    static List<Map<String, ?>> errors() {
        return List.of(
                Map.of(),
                Map.of("cron", "@sometimes"),
                Map.of("cron", "0 0 0 * * MON#0"),
                Map.of("cron", "@daily", "zone", "Atlantis"),
                Map.of("cron", "@daily", "fixedRate", 5000L),
                Map.of("fixedDelay", 5000L, "fixedDelayString", "5s"),
                Map.of("fixedRateString", "5 minutes"));
    }

    @ParameterizedTest
    @MethodSource("errors")
    void bothRefuseAnError(Map<String, ?> attributes) {
        assertThatThrownBy(() -> ofSpring(attributes)).hasMessageContaining("invalid @Scheduled");
        assertThatThrownBy(() -> ofBaton(attributes)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aJobNeedsTimesThatTheInstancesCanShare() {
        assertThatThrownBy(() -> ofBaton(Map.of("fixedDelay", 999L)))
                .hasMessageContainingAll("must be between 1s and", "@LeaderOnly");
        assertThatThrownBy(() -> ofBaton(Map.of("initialDelay", 5000L)))
                .hasMessageContainingAll("exactly one of", "@LeaderOnly");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-", "0 0 0 31 2 ?", "0 0 30 2 *"})
    void aDashOrADateThatNeverComesDisablesAJob(String cron) {
        ClusterScheduled annotation = MergedAnnotation.of(ClusterScheduled.class, Map.of("name", "job", "cron", cron))
                .synthesize();

        assertThat(new JobSpecReader(annotation, text -> text).spec("job")).isEmpty();
    }

    @Test
    void attemptsAndTimeoutsAreRead() {
        JobSpec job = ofBaton(
                Map.of("cron", "@daily", "maxAttempts", "3", "backoff", "5m", "timeout", "1h", "gracePeriod", "2s"));

        assertThat(job.toString()).contains("maxAttempts=3, backoff=5min..5min, timeout=1h");
        assertThat(ReflectionTestUtils.<Duration>invokeMethod(job, "gracePeriod"))
                .hasSeconds(2);
        assertThatThrownBy(() -> ofBaton(Map.of("cron", "@daily", "timeout", "soon")))
                .hasMessageContaining("timeout = \"soon\" is not valid");
    }

    @Retention(RetentionPolicy.RUNTIME)
    @ClusterScheduled(name = "composed", cron = "@daily")
    @interface Daily {}

    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        BatonJobAutoConfiguration.class,
        BatonLockAutoConfiguration.class
    })
    static class Shop {
        @ClusterScheduled(name = "${shop.job}", fixedDelayString = "#{1000 * ${shop.seconds}}", initialDelay = 10)
        @ClusterScheduled(name = "later", fixedRateString = "1s", initialDelayString = "${shop.later:1h}")
        @ClusterScheduled(name = "disabled", cron = "${shop.cron:-}")
        void work() {}

        @Daily
        void report() {}
    }

    @Test
    void anApplicationRunsTheJobs(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir);
                ConfigurableApplicationContext context = new SpringApplicationBuilder(Shop.class)
                        .web(WebApplicationType.NONE)
                        .run(
                                "--baton.connect-string=" + server.connectString(),
                                "--baton.scope=shop",
                                "--shop.job=paused",
                                "--shop.seconds=1")) {
            Map<String, JobControl> jobs = context.getBean(ClusterJobs.class)
                    .recipes()
                    .collect(Collectors.toMap(JobControl::path, job -> job));
            assertThat(jobs)
                    .containsOnlyKeys(
                            "/scopes/shop/jobs/paused", "/scopes/shop/jobs/later", "/scopes/shop/jobs/composed");
            List<JobRun> runs = await().atMost(Duration.ofSeconds(60))
                    .until(jobs.get("/scopes/shop/jobs/paused")::history, history -> history.size() >= 2);
            assertThat(runs.get(1).outcome()).isEqualTo(JobOutcome.DONE);
            assertThat(runs.get(0).due()).isEqualTo(runs.get(1).ended().plusSeconds(1));
            assertThat(jobs.get("/scopes/shop/jobs/later").history()).isEmpty();
        }
    }
}
