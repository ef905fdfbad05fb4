package dev.baton.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MomentTest {
    private static Moment at(int seconds, int... times) {
        Moment moment = new Moment(seconds * 1_000L);
        for (int i = 0; i < times.length; i++) {
            moment.add(i + 1, times[i] * 1_000L);
        }
        return moment;
    }

    @Test
    void findsTheLastTransactionUntilATime() {
        assertThat(at(25, 10, 20, 30).zxid()).isEqualTo(2);
        assertThat(at(30, 10, 20, 30).zxid()).isEqualTo(3);
        assertThat(at(5, 10, 20, 30).zxid()).isZero();
    }

    /** The clocks of two leaders never agree exactly, so transaction times can step back slightly. */
    @Test
    void aSmallStepBackAddsNoLaterChanges() {
        Moment moment = at(25, 10, 20, 30, 22, 40);
        assertThat(moment.zxid()).isEqualTo(2);
        assertThat(moment.again()).isZero();
    }

    /** If a clock was briefly an hour ahead, a restore must not silently leave out all later changes. */
    @Test
    void aClockThatWasWrongLeavesTwoStates() {
        Moment moment = at(25, 10, 3_620, 22, 24, 40);
        assertThat(moment.zxid()).isEqualTo(1);
        assertThat(moment.again()).isEqualTo(4);
        assertThat(at(4_000, 10, 3_620, 22, 24, 40).again()).isZero();
    }
}
