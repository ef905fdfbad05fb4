package dev.baton.bindings.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.recipes.scheduler.JobStatus;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.opentest4j.TestAbortedException;

@Isolated("A new process briefly inherits every socket, which keeps other tests from reusing their ports.")
class JobMetricsTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private static Instant ago(int seconds) {
        return NOW.minusSeconds(seconds);
    }

    private static JobRun run(int startedAgo, Instant ended, JobOutcome outcome) {
        return new JobRun(ago(startedAgo), ago(startedAgo), ended, outcome, "other", 1, "", false, 1, "");
    }

    private static Optional<JobStatus> status(Optional<Instant> dueSince, Optional<JobRun> success, JobRun... runs) {
        return Optional.of(new JobStatus(
                "/jobs/report",
                "daily",
                dueSince.isEmpty(),
                false,
                Optional.of(ago(900)),
                dueSince,
                Optional.empty(),
                dueSince,
                success,
                List.of(runs),
                List.of()));
    }

    private static List<String> scrape(Optional<JobStatus> status) {
        MockClock clock = new MockClock();
        clock.add(Duration.ofMillis(NOW.toEpochMilli() - clock.wallTime()));
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), clock);
        new JobMetrics("/jobs/report", () -> status).bindTo(registry);
        return registry.scrape()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.replace("{name=\"report\",path=\"/jobs/report\"}", ""))
                .toList();
    }

    @Test
    void aJobThatHasNeverSucceededCountsFromItsCreation() {
        assertThat(scrape(status(Optional.of(ago(600)), Optional.empty())))
                .containsExactly(
                        "baton_job_last_success_age_seconds 900.0",
                        "baton_job_overdue_seconds 600.0",
                        "baton_job_paused 0.0");
    }

    @Test
    void aPausedJobIsNotOverdue() {
        assertThat(scrape(status(Optional.empty(), Optional.of(run(500, ago(400), JobOutcome.DONE)))))
                .containsExactly(
                        "baton_job_last_success_age_seconds 400.0",
                        "baton_job_overdue_seconds 0.0",
                        "baton_job_paused 1.0");
    }

    @Test
    void aRunIsOverdueAfterTwiceTheUsualTime() {
        Optional<JobRun> took100Seconds = Optional.of(run(500, ago(400), JobOutcome.DONE));

        assertThat(scrape(status(Optional.of(ago(230)), took100Seconds, run(230, Instant.EPOCH, JobOutcome.RUNNING))))
                .contains("baton_job_overdue_seconds 30.0");
    }

    @Test
    void anUnknownStateIsNotHealthy() throws IOException {
        assertThat(scrape(Optional.empty()))
                .allMatch(line -> line.endsWith(" NaN"))
                .contains("baton_job_overdue_seconds NaN");
        assertThat(Files.readString(Path.of("monitoring/applications-alerts.yml")))
                .contains("(baton_job_overdue_seconds)");
    }

    @Test
    @Tag("extended")
    void eachAlertFiresWhenItShould() throws IOException, InterruptedException {
        Process promtool;
        try {
            promtool = new ProcessBuilder(
                            "promtool", "test", "rules", "src/test/resources/applications-alerts-test.yml")
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new TestAbortedException("promtool of Prometheus is not installed", e);
        }
        String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
        // Check the output too, because promtool only warns if it does not find the rules.
        assertThat(output).contains("SUCCESS").doesNotContain("WARNING");
    }
}
