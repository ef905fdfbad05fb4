package dev.baton.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WallClockTest {
    private static final long MILLI = 1_000_000;

    private long wallMillis = 1_800_000_000_000L;
    private long nanos = -5 * MILLI;
    private long pauseMillis;
    private final WallClock clock = new WallClock(this::wallAfterPause, () -> nanos);

    @Test
    void aStepBackNeitherUndoesASleepNorHidesTheNext() {
        assertThat(gainedAfter(5_000)).isEqualTo(5_000);
        assertThat(gainedAfter(-3_600_000)).isEqualTo(5_000);
        assertThat(gainedAfter(7_000)).isEqualTo(12_000);
    }

    @Test
    void theTicksOfACoarseClockDoNotAddUp() {
        for (int i = 0; i < 100; i++) {
            assertThat(gainedAfter(16)).isZero();
            assertThat(gainedAfter(-16)).isZero();
        }
    }

    @Test
    void smallGainsAddUp() {
        assertThat(gainedAfter(15)).isZero();
        assertThat(gainedAfter(15)).isEqualTo(30);
    }

    @Test
    void aPauseOfTheReaderIsNoGain() {
        pauseMillis = 3_000;
        assertThat(gainedAfter(0)).isZero();
        assertThat(gainedAfter(0)).isZero();
    }

    private long gainedAfter(long stepMillis) {
        wallMillis += stepMillis;
        return clock.read().gainedNanos() / MILLI;
    }

    private long wallAfterPause() {
        wallMillis += pauseMillis;
        nanos += pauseMillis * MILLI;
        pauseMillis = 0;
        return wallMillis;
    }
}
