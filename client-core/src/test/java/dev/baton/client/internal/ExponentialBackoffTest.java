package dev.baton.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ExponentialBackoffTest {
    private final ExponentialBackoff backoff = new ExponentialBackoff(Duration.ofNanos(100), Duration.ofNanos(1_000));

    @Test
    void pausesDoubleUpToTheLimit() {
        assertThat(LongStream.of(0, 1, 2, 3, 4, 5, 6, Integer.MAX_VALUE)
                        .map(failures -> backoff.pauseNanos((int) failures, limit -> limit - 1))
                        .toArray())
                .containsExactly(100, 100, 200, 400, 800, 1_000, 1_000, 1_000);
    }

    @Test
    void halfOfAPauseIsRandom() {
        assertThat(backoff.pauseNanos(3, limit -> 0)).isEqualTo(200);
        assertThat(backoff.pauseNanos(3, limit -> 50)).isEqualTo(250);
    }

    @Test
    void clientsThatFailTogetherWaitForDifferentTimes() {
        ExponentialBackoff second = new ExponentialBackoff(Duration.ofSeconds(1), Duration.ofSeconds(1));
        assertThat(LongStream.range(0, 10).map(client -> second.pauseNanos(1)).distinct())
                .hasSizeGreaterThan(1);
        assertThat(ExponentialBackoff.randomized(Duration.ofSeconds(1)))
                .isBetween(Duration.ofMillis(500), Duration.ofSeconds(1));
    }
}
