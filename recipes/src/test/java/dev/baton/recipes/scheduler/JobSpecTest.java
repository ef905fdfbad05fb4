package dev.baton.recipes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

class JobSpecTest {
    @Test
    void aJobWithAPeriodRunsAtItsMultiples() {
        JobSpec job = JobSpec.of("report", Duration.ofSeconds(90));
        assertThat(job.nextAfter(89_999)).isEqualTo(90_000);
        assertThat(job.nextAfter(90_000)).isEqualTo(180_000);
        assertThatThrownBy(() -> JobSpec.of("report", Duration.ofMillis(999))).hasMessageContaining("period");
    }

    @Test
    void aFunctionGivesTheLocalTimes() {
        JobSpec job = JobSpec.of(
                "report", time -> time.toLocalDate().plusDays(1).atStartOfDay(), "times", ZoneOffset.ofHours(2));
        assertThat(job.nextAfter(0)).isEqualTo(Duration.ofHours(22).toMillis());
    }

    /**
     * A schedule function that fails or does not advance must yield no further times. Otherwise the scheduler would
     * spin forever.
     */
    @Test
    void aFunctionThatFailsOrDoesNotAdvanceHasNoTimes() {
        assertThat(JobSpec.of("report", time -> time, "times", ZoneOffset.UTC).nextAfter(0))
                .isEqualTo(Long.MAX_VALUE);
        assertThat(JobSpec.of("report", time -> time.plusYears(Integer.MAX_VALUE), "times", ZoneOffset.UTC)
                        .nextAfter(0))
                .isEqualTo(Long.MAX_VALUE);
    }

    /**
     * An {@code Error} from a schedule function must be caught. If it reached the job's state machine, it would stop
     * the job for good, possibly while it holds the lock.
     */
    @Test
    void aFunctionThatThrowsAnErrorHasNoTimes() {
        JobSpec spec = JobSpec.of(
                "report",
                time -> {
                    throw new NoClassDefFoundError("calendar");
                },
                "times",
                ZoneOffset.UTC);

        assertThat(spec.nextAfter(0)).isEqualTo(Long.MAX_VALUE);
    }
}
