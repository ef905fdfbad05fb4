package dev.baton.recipes.internal.contention;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SequenceOverflowWarningTest {
    @Test
    void warnsOnceForEachPathWhenFourFifthsAreUsed() {
        assertThat(ContentionDriver.warnOfOverflow("/watched/a", "_c_x-lock-1717986911"))
                .isFalse();
        assertThat(ContentionDriver.warnOfOverflow("/watched/a", "_c_x-lock-1717986912"))
                .isTrue();
        assertThat(ContentionDriver.warnOfOverflow("/watched/a", "_c_x-lock-1717986913"))
                .isFalse();
        assertThat(ContentionDriver.warnOfOverflow("/watched/b", "_c_x-lock--2147483648"))
                .as("beyond the overflow")
                .isTrue();
        assertThat(ContentionDriver.warnOfOverflow("/watched/c", "no number")).isFalse();
    }
}
