package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.stats.Summary;
import org.junit.jupiter.api.Test;

class SyncTimesTest {
    private static final long INTERVAL = SyncTimes.INTERVAL.toNanos();

    private final SyncTimes times = new SyncTimes(0);

    /** A long history of fast syncs must not hide that the disk has become slow. */
    @Test
    void thePercentilesShowADiskThatHasBecomeSlow() {
        for (int i = 0; i < 100_000; i++) {
            times.record(2_000, INTERVAL / 2);
        }
        for (int i = 0; i < 60; i++) {
            times.record(2_000_000, INTERVAL + i * INTERVAL / 30);
        }
        assertThat(times.view(3 * INTERVAL).p99()).isEqualTo(2_000);
        assertThat(times.view(3 * INTERVAL).count()).isEqualTo(100_060);
        assertThat(times.view(3 * INTERVAL).min()).isEqualTo(2);
    }

    @Test
    void thePercentilesForgetASlowDiskAfterTwoMinutes() {
        times.record(2_000_000, INTERVAL - 1);
        times.record(3_000, INTERVAL);
        assertThat(times.view(INTERVAL).p99()).isEqualTo(2_000);
        assertThat(times.view(2 * INTERVAL).p99()).isEqualTo(3);
        assertThat(times.view(4 * INTERVAL).p99()).isZero();
        assertThat(times.view(4 * INTERVAL).max()).isEqualTo(2_000);
    }

    @Test
    void theChartsShowADiskThatSyncsInLessThanAMillisecond() {
        times.record(350, 0);
        assertThat(times.p99Micros(0)).isEqualTo(350);
    }

    @Test
    void aResetForgetsAll() {
        times.record(2_000_000, 0);
        times.reset();
        assertThat(times.view(0)).isEqualTo(Summary.NONE);
    }
}
