package dev.baton.recipes.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HealthStatusTest {
    private static final long VALID_NANOS = 10;

    @Test
    void anInstanceIsUnhealthyBeforeTheFirstResult() {
        HealthStatus status = new HealthStatus(VALID_NANOS);
        assertThat(status.isHealthy(Long.MIN_VALUE)).isFalse();
        assertThat(status.isHealthy(0)).isFalse();
        assertThat(status.nextReviewNanos(0)).isEqualTo(VALID_NANOS);
    }

    @Test
    void aGoodResultIsValidUntilItExpiresOrABadOneFollows() {
        long start = Long.MAX_VALUE - 5; // start close to an overflow of the clock
        HealthStatus status = new HealthStatus(VALID_NANOS);
        status.report(true, start);
        assertThat(status.isHealthy(start + VALID_NANOS - 1)).isTrue();
        assertThat(status.nextReviewNanos(start + 4)).isEqualTo(6);
        assertThat(status.isHealthy(start + VALID_NANOS)).isFalse();
        assertThat(status.nextReviewNanos(start + VALID_NANOS)).isEqualTo(VALID_NANOS);
        status.report(true, start + 20);
        assertThat(status.isHealthy(start + 20)).isTrue();
        status.report(false, start + 21);
        assertThat(status.isHealthy(start + 21)).isFalse();
    }
}
