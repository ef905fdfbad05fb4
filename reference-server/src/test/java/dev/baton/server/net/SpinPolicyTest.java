package dev.baton.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SpinPolicyTest {
    private static final int SPIN_NANOS = 10;
    private static final int NEVER = Integer.MAX_VALUE;

    private final SpinPolicy spin = new SpinPolicy(SPIN_NANOS);
    private long nowNanos;

    /**
     * Simulates waiting for work that arrives at the given poll, with each poll taking 1 ns. Returns the number of
     * polls made.
     */
    private int await(int findingPoll) {
        int polls = 0;
        while (polls < findingPoll && spin.polls(nowNanos++)) {
            polls++;
        }
        spin.foundWork();
        return polls;
    }

    private int waitsWithPolls(int waits, int findingPoll) {
        int count = 0;
        for (int i = 0; i < waits; i++) {
            count += await(findingPoll) > 0 ? 1 : 0;
        }
        return count;
    }

    @Test
    void pollsUntilWorkComesOrTheTimeIsOver() {
        assertThat(await(3)).isEqualTo(3);
        assertThat(await(NEVER)).isEqualTo(SPIN_NANOS);
    }

    @Test
    void sleepsAtOnceAfterManyPollsWithoutSuccess() {
        waitsWithPolls(100, NEVER);

        assertThat(waitsWithPolls(6400, NEVER)).isBetween(1, 6400 / 32);
    }

    @Test
    void theCompletionsOfItsOwnWritesDoNotKeepAQuietLoopAwake() {
        int spins = 0;
        for (int i = 0; i < 6400; i++) {
            await(1);
            spins += await(NEVER) > 0 ? 1 : 0;
        }

        assertThat(spins).isBetween(1, 6400 / 16);
    }

    @Test
    void pingsThatOftenArriveCloseTogetherDoNotKeepTheLoopAwake() {
        int spins = 0;
        for (int i = 0; i < 3200; i++) {
            spins += waitsWithPolls(1, 3) + waitsWithPolls(1, NEVER);
        }

        assertThat(spins).isLessThan(6400 / 16);
    }

    @Test
    void aBusyClientThatIsSometimesLateKeepsTheLoopAwake() {
        int spins = 0;
        for (int i = 0; i < 100; i++) {
            spins += waitsWithPolls(9, 3) + waitsWithPolls(1, NEVER);
        }

        assertThat(spins).isEqualTo(1000);
    }

    @Test
    void beginsAgainWhenRequestsComeFastAgain() {
        waitsWithPolls(1000, NEVER);
        int found = 0;
        for (int i = 0; i < 1000; i++) {
            await(1);
            found += await(3) == 3 ? 1 : 0;
        }

        assertThat(found).isGreaterThan(900);
    }
}
