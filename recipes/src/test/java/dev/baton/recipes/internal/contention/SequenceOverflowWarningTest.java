package dev.baton.recipes.internal.contention;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SequenceOverflowWarningTest {
    private final LocalParticipants participants = new LocalParticipants(Runnable::run);

    /** In python-zk/kazoo#730, an overflow of the sequence numbers changed the order of the participants. */
    @Test
    void warnsOnceForEachPathWhenFourFifthsAreUsed() {
        assertThat(participants.warnOfOverflow("/watched/a", "_c_x-lock-1717986911"))
                .isFalse();
        assertThat(participants.warnOfOverflow("/watched/a", "_c_x-lock-1717986912"))
                .isTrue();
        assertThat(participants.warnOfOverflow("/watched/a", "_c_x-lock-1717986913"))
                .isFalse();
        assertThat(participants.warnOfOverflow("/watched/b", "_c_x-lock--2147483648"))
                .as("beyond the overflow")
                .isTrue();
        assertThat(participants.warnOfOverflow("/watched/c", "no number")).isFalse();
    }
}
