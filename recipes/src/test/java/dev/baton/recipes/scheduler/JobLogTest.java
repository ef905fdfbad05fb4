package dev.baton.recipes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.testing.harness.CapturedLog;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobLogTest {
    private final String path = "/" + UUID.randomUUID();
    private final CapturedLog captured = new CapturedLog(ScheduledJob.class);
    private final JobLog log = new JobLog(path, 2);

    @AfterEach
    void closeLog() {
        captured.close();
    }

    private static JobRun attempt(int number) {
        return new JobRun(
                Instant.EPOCH, Instant.EPOCH, Instant.EPOCH, JobOutcome.RUNNING, "a", number, "", false, number, "");
    }

    @ParameterizedTest
    @CsvSource({"FAILED, the run timed out", "FAILED, the run was interrupted by a shutdown", "ABANDONED, a crashed"})
    void aFailureWithoutAnExceptionIsAnErrorUnlessItIsRetried(JobOutcome outcome, String reason) {
        JobState failed = JobState.NEW.ended(attempt(1).endedAt(1, outcome, reason));

        log.recorded(failed.withRetry(2));
        assertThat(captured.errorsWith(path)).isEmpty();

        log.recorded(failed);
        assertThat(captured.errorsWith(path)).singleElement().asString().contains(reason);
    }

    @Test
    void aRetryThatTheNextScheduledRunReplacesIsAnError() {
        JobState pending = JobState.NEW
                .ended(attempt(1).endedAt(1, JobOutcome.FAILED, "broken"))
                .withRetry(2);

        log.wrote(pending, pending.started(attempt(2)));
        log.wrote(pending.requested(), pending.started(attempt(1)));
        assertThat(captured.errorsWith(path)).isEmpty();

        log.wrote(pending, pending.started(attempt(1)));
        assertThat(captured.errorsWith(path)).singleElement().asString().contains("broken");
    }
}
