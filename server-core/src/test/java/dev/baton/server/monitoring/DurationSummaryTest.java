package dev.baton.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.stats.Summary;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DurationSummaryTest {
    private final DurationSummary durations = new DurationSummary();

    @Test
    void isEmptyAtFirstAndAfterAReset() {
        Summary empty = new Summary(0, 0, 0, 0, 0, 0, 0, 0, 0);
        assertThat(durations.view()).isEqualTo(empty);
        assertThat(durations.view().avg()).isZero();
        durations.record(-1);
        assertThat(durations.view()).as("a clock that went back").isEqualTo(empty);
        durations.record(7);
        durations.reset();
        assertThat(durations.view()).isEqualTo(empty);
    }

    @Test
    void shortDurationsAreExact() {
        for (int millis = 1; millis <= 20; millis++) {
            durations.record(millis);
        }
        assertThat(durations.view()).isEqualTo(new Summary(20, 210, 1, 20, 10, 18, 19, 20, 20));
        assertThat(durations.view().avg()).isEqualTo(10.5);
    }

    @Test
    void percentilesOfLongDurationsAreAtMostSixPercentTooHigh() {
        Random random = new Random(1);
        long[] all = random.longs(5_000, 0, 3_000_000).toArray();
        Arrays.stream(all).forEach(durations::record);
        Arrays.sort(all);
        Summary summary = durations.view();
        assertThat(summary.max()).isEqualTo(all[all.length - 1]);
        assertThat(summary.min()).isEqualTo(all[0]);
        assertNear(summary.p50(), all[all.length / 2 - 1]);
        assertNear(summary.p99(), all[all.length * 99 / 100 - 1]);
        durations.record(Long.MAX_VALUE);
        assertThat(durations.view().max()).isEqualTo(Integer.MAX_VALUE);
    }

    private static void assertNear(long percentile, long exact) {
        assertThat(percentile).isBetween(exact, exact + exact * 6 / 100 + 1);
    }
}
