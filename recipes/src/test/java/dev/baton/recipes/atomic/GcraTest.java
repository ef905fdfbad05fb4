package dev.baton.recipes.atomic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.error.ErrorContext;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Tests processes that share a rate while the leader's wall clock jumps. No process may starve, and together they may
 * exceed the rate only slightly.
 */
class GcraTest {
    private static final long SECOND = 1_000_000;
    private static final long HOUR = 3_600 * SECOND;
    private static final int BURST = 10;
    private static final DistributedRateLimiter.Rate RATE =
            DistributedRateLimiter.Rate.of(BURST, Duration.ofMillis(100L * BURST));

    /** The true time. The leader's wall clock is this value plus its offset. */
    private long nowMicros = 1_700_000_000 * SECOND;

    private long aheadMicros;
    private NodeSnapshot node = NodeSnapshot.MISSING;
    private long given;

    /** A process whose monotonic clock has an arbitrary origin. */
    private final class Process {
        final LeaderClock clock;
        final Gcra gcra;

        Process(long beginMicros) {
            clock = new LeaderClock(() -> nowMicros - beginMicros);
            gcra = new Gcra(RATE, clock);
        }

        /** Requests one permit without waiting, and returns the time until it would be free. */
        long ask() {
            long begun = clock.monotonicMicros();
            if (!clock.isKnown()) {
                write(node.bytes());
                clock.learn(begun, node.mtimeMillis());
            }
            Gcra.Step step = gcra.advance(node, begun);
            if (step.bytes() != null) {
                write(step.bytes());
                clock.learn(begun, node.mtimeMillis());
                given++;
            }
            return step.fromMicros() - begun;
        }

        /** Simulates a write to the znode, with the mtime halfway between the request and the reply. */
        private void write(byte[] bytes) {
            nowMicros += 1_500;
            node = new NodeSnapshot(
                    true, bytes, List.of(), node.version() + 1, 1, 1, (nowMicros + aheadMicros) / 1_000, 0);
            nowMicros += 1_500;
        }
    }

    @Test
    void processesReachTheRateButDoNotExceedIt() {
        Process process = new Process(0);
        long begun = nowMicros;
        run(List.of(process, new Process(7 * HOUR)), 60 * SECOND);
        assertThat(given).isBetween(560L, BURST + 1 + 10 * (nowMicros - begun) / SECOND);
    }

    @Test
    void noProcessStarvesWhenTheLeadersTimeJumps() {
        List<Process> processes = new ArrayList<>(List.of(new Process(0), new Process(HOUR), new Process(-HOUR)));
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 40; round++) {
            aheadMicros = random.nextLong(-HOUR, HOUR);
            // Replace a process with a new one, which has not seen the earlier clock readings.
            processes.set(round % 3, new Process(random.nextLong(-HOUR, HOUR)));
            long before = given;
            long begun = nowMicros;
            run(processes, 20 * SECOND);
            long rated = 10 * (nowMicros - begun) / SECOND;
            assertThat(given - before).as("round %s", round).isBetween(rated * 9 / 10 - BURST, rated + 4 * BURST + 1);
        }
    }

    /**
     * A process with a stale reading of the leader's clock writes a state that claims that all permits are used up for
     * an hour. Other processes must correct that state.
     */
    @Test
    void dataOfAWriterWithAnOldTimeAreCorrected() {
        Process old = new Process(0);
        aheadMicros = HOUR;
        old.ask();
        aheadMicros = 0;
        old.ask();
        Process other = new Process(5);
        for (int i = 0; i < BURST; i++) {
            other.ask();
        }
        assertThat(other.ask()).isBetween(0L, SECOND);
    }

    @Test
    void aSlowReplyDoesNotWorsenTheEstimate() {
        LeaderClock clock = new LeaderClock(() -> nowMicros);
        clock.learn(nowMicros, (nowMicros + HOUR) / 1_000);
        assertThat(clock.micros() - nowMicros - HOUR).isBetween(-1_000L, 1_000L);
        long begun = nowMicros;
        nowMicros += 30 * SECOND;
        clock.learn(begun, (nowMicros + HOUR) / 1_000);
        assertThat(clock.micros() - nowMicros - HOUR).isBetween(-1_000L, 1_000L);
        clock.learn(nowMicros, nowMicros / 1_000);
        assertThat(clock.micros() - nowMicros).isBetween(-1_000L, 1_000L);
    }

    private void run(List<Process> processes, long micros) {
        long end = nowMicros + micros;
        for (int i = 0; nowMicros < end; i++) {
            long wait = processes.get(i % processes.size()).ask();
            assertThat(wait).isLessThanOrEqualTo(2 * SECOND);
            nowMicros += 20_000;
        }
    }

    @Test
    void aRejectionReportsTheWaitInMilliseconds() {
        assertThat(new RateExceededException(
                        new ErrorContext("acquire", "/rate", 0), Duration.ofNanos(46_214_123_000L)))
                .hasMessageContaining("available in 46215ms");
    }
}
