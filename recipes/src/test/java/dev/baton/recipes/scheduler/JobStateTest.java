package dev.baton.recipes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests what a job's state keeps and drops over many writes. */
class JobStateTest {
    private byte[] stored = JobJson.write(JobState.NEW, new byte[0]);
    private long now;

    private void update(UnaryOperator<JobState> change) throws IOException {
        stored = JobJson.write(change.apply(JobJson.read(stored)), stored);
    }

    private void run(JobOutcome outcome, String stackTrace) throws IOException {
        Instant time = Instant.ofEpochMilli(++now);
        JobRun run = new JobRun(time, time, time, outcome, "pod-7", now, "", false, 1, stackTrace);
        update(state -> state.ended(run));
    }

    private JobStatus status() throws IOException {
        return JobJson.read(stored).toStatus("/job");
    }

    @Test
    void onlyTheLatestFailuresKeepTheirStackTraces() throws IOException {
        for (int i = 1; i <= 50; i++) {
            run(JobOutcome.FAILED, "trace " + i);
        }

        assertThat(status().history())
                .hasSize(50)
                .extracting(JobRun::stackTrace)
                .filteredOn(trace -> !trace.isEmpty())
                .containsExactly("trace 50", "trace 49", "trace 48");
    }

    @Test
    void runsWithoutAStackTraceDoNotDisplaceOne() throws IOException {
        run(JobOutcome.FAILED, "trace");
        for (int i = 0; i < 49; i++) {
            run(i % 2 == 0 ? JobOutcome.DONE : JobOutcome.ABANDONED, "");
        }

        assertThat(status().history().getLast().stackTrace()).isEqualTo("trace");
    }

    @Test
    void onlyTheLatestPausesAreKept() throws IOException {
        for (int i = 0; i < 30; i++) {
            update(state -> state.paused(++now));
            update(state -> state.resumed(++now));
        }

        assertThat(status().pauseHistory())
                .hasSize(20)
                .startsWith(
                        new JobPauseEvent(Instant.ofEpochMilli(now), false),
                        new JobPauseEvent(Instant.ofEpochMilli(now - 1), true));
    }

    @Test
    void aJobThatAnEarlierReleaseHasPausedCanBeResumed() throws IOException {
        stored = "{\"cursor\":1,\"mode\":\"PAUSED\",\"history\":[]}".getBytes(StandardCharsets.UTF_8);

        update(state -> state.paused(2));
        update(state -> state.resumed(3));

        assertThat(status().paused()).isFalse();
        assertThat(status().pauseHistory()).containsExactly(new JobPauseEvent(Instant.ofEpochMilli(3), false));
    }
}
