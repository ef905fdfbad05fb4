package dev.baton.recipes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class JobSpecTest {
    @Test
    void aJobWithAPeriodRunsAtItsMultiples() {
        JobSpec job = JobSpec.of("report", Duration.ofSeconds(90));
        assertThat(job.nextAfter(89_999)).isEqualTo(90_000);
        assertThat(job.nextAfter(90_000)).isEqualTo(180_000);
        assertThatThrownBy(() -> JobSpec.of("report", Duration.ofMillis(999))).hasMessageContaining("period");
    }
}
