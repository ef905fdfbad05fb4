package dev.baton.recipes.internal.queue.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests that a consumer claims enough ahead to keep quick handlers busy, and that no other hoards items. */
class ClaimWindowTest {
    private static final long MILLI = 1_000_000;

    /** Returns a window with round trips of 5 ms, whose handlers have just finished items at the time 0. */
    private static ClaimWindow after(int handlers, int successes, long handlerMillis) {
        ClaimWindow window = new ClaimWindow(handlers, 0);
        window.claimed(5 * MILLI);
        for (int i = 0; i < successes; i++) {
            window.succeeded(handlerMillis * MILLI, 0);
        }
        return window;
    }

    @Test
    void itGrowsWithEachSuccessUpToThreeItemsForEachHandler() {
        assertThat(after(2, 0, 0).size(0)).isZero();
        assertThat(after(2, 1, 0).size(0)).isOne();
        assertThat(after(2, 100, 0).size(0)).isEqualTo(6);
    }

    @Test
    void slowHandlersGetOnlyWhatTheyFinishInAFewRoundTrips() {
        assertThat(after(16, 100, 40).size(0)).isEqualTo(8);
        assertThat(after(16, 100, 1_000).size(0)).isZero();
    }

    @Test
    void oneSlowItemClosesIt() {
        ClaimWindow window = after(1, 100, 0);
        window.succeeded(100 * MILLI, 0);
        assertThat(window.size(0)).isZero();
    }

    @Test
    void stalledHandlersDoNotCount() {
        ClaimWindow window = after(16, 100, 0);
        window.succeeded(0, 100 * MILLI);
        assertThat(window.size(100 * MILLI)).isOne();
    }

    @Test
    void aVerySlowClaimDoesNotMakeSlowHandlersLookQuick() {
        ClaimWindow window = after(1, 3, 1_000);
        window.claimed(30_000 * MILLI);
        assertThat(window.size(0)).isZero();
    }

    @Test
    void aFailureClosesItUntilTheNextSuccess() {
        ClaimWindow window = after(1, 100, 0);
        window.failed();
        assertThat(window.size(0)).isZero();
        window.succeeded(0, 0);
        assertThat(window.size(0)).isOne();
    }

    @Test
    void itStaysClosedForAWhileAfterItemsWereGivenBack() {
        ClaimWindow window = after(1, 100, 0);
        window.suspend(0);
        window.succeeded(0, 100 * MILLI);
        assertThat(window.size(100 * MILLI)).isZero();
        window.succeeded(0, 1_000 * MILLI);
        assertThat(window.size(1_000 * MILLI)).isOne();
    }
}
