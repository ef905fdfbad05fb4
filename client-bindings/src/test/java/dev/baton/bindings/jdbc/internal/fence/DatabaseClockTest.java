package dev.baton.bindings.jdbc.internal.fence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Reading;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DatabaseClockTest {
    private static final Duration SESSION = Duration.ofSeconds(20);
    private static final Duration REMAINING = Duration.ofSeconds(10);
    private static final long EPOCH = 1_800_000_000_000L;

    private final DatabaseClock clock = DatabaseClock.beforeAnyLease(at(0, 0));

    private static Reading at(long ours, long stopped) {
        return new Reading(ours, EPOCH + ours + stopped, ours);
    }

    private boolean vouches(Reading reading) {
        return clock.vouchesFor(reading, REMAINING, SESSION);
    }

    @Test
    void aJumpInEitherDirectionIsDoubtedForOneSessionTimeout() {
        assertThat(vouches(at(1_000, 0))).isTrue();
        assertThat(vouches(at(2_000, 30_000))).isFalse();
        assertThat(vouches(at(21_999, 30_000))).isFalse();
        assertThat(vouches(at(22_000, 30_000))).isTrue();
        assertThat(vouches(at(23_000, 0))).isFalse();
        assertThat(vouches(at(43_000, 0))).isTrue();
    }

    @Test
    void aFirstReadingUnderALeaseIsDoubted() {
        DatabaseClock late = DatabaseClock.inDoubt(at(0, 0), SESSION);
        assertThat(late.vouchesFor(at(19_999, 0), REMAINING, SESSION)).isFalse();
        assertThat(late.vouchesFor(at(20_000, 0), REMAINING, SESSION)).isTrue();
    }

    @Test
    void aSlowStatementIsNoJump() {
        assertThat(vouches(new Reading(1_000, EPOCH + 1_000, 6_000))).isTrue();
        assertThat(vouches(new Reading(6_000, EPOCH + 11_000, 11_000))).isTrue();
    }

    /** The last renewal is at time 0, and the ensemble may admit a successor one session timeout later. */
    @Test
    void noLeaseIsVouchedForThatHasReallyRunOut() {
        int vouched = 0;
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            long lead = random.nextInt(250); // drift since the first reading
            DatabaseClock fresh = DatabaseClock.beforeAnyLease(at(-1, lead));
            int longestStop = 1 << random.nextInt(15);
            long stopped = 0;
            for (long ours = 0; ours < SESSION.toMillis(); ours += 1 + random.nextInt(400)) {
                stopped += random.nextInt(longestStop);
                if (fresh.vouchesFor(at(ours, stopped), SESSION.minusMillis(ours), SESSION)) {
                    assertThat(ours + stopped).as("seed %d", seed).isLessThan(SESSION.toMillis());
                    vouched++;
                }
            }
        }
        assertThat(vouched).isPositive();
    }
}
