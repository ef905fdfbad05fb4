package dev.baton.recipes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that one wrong clock, on an instance or on the server, neither stops a job nor makes it run twice for the same
 * time.
 */
class JobClocksTest {
    private static final long HOUR = 3_600_000;
    private static final long MINUTE = 60_000;
    private static final JobSpec EVERY_MINUTE = JobSpec.of("job", Duration.ofMinutes(1));
    private static final JobSpec FIXED_DELAY = JobSpec.ofFixedDelay("job", Duration.ofMinutes(1));

    private final List<Long> dues = new ArrayList<>();
    private long now = 1_000 * 24 * HOUR;
    private @Nullable JobState state;
    private int rewinds;

    @ParameterizedTest
    @ValueSource(longs = {8 * HOUR, -8 * HOUR})
    void anInstanceWithAWrongClockKeepsTheSchedule(long error) {
        for (JobSpec spec : List.of(EVERY_MINUTE, FIXED_DELAY)) {
            state = null;
            dues.clear();
            long start = now;
            runFor(10 * MINUTE, spec, 0, 0);
            runFor(10 * MINUTE, spec, error, 0);
            runFor(10 * MINUTE, spec, 0, 0);
            assertEveryMinuteSince(start);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {8 * HOUR, -8 * HOUR})
    void aServerWithAWrongClockKeepsTheSchedule(long error) {
        long start = now;
        runFor(10 * MINUTE, EVERY_MINUTE, 0, 0);
        runFor(10 * MINUTE, EVERY_MINUTE, 0, error);
        runFor(10 * MINUTE, EVERY_MINUTE, 0, 0);
        assertEveryMinuteSince(start);
    }

    @Test
    void aFastInstanceThatCreatesTheJobKeepsTheSchedule() {
        long start = now;
        runFor(10 * MINUTE, EVERY_MINUTE, 8 * HOUR, 0);
        runFor(10 * MINUTE, EVERY_MINUTE, 0, 0);
        assertEveryMinuteSince(start);
    }

    @Test
    void aJobRecoversAfterBothClocksWereAhead() {
        for (JobSpec spec : List.of(EVERY_MINUTE, FIXED_DELAY)) {
            state = null;
            runFor(10 * MINUTE, spec, 8 * HOUR, 8 * HOUR);
            dues.clear();
            runFor(10 * MINUTE, spec, 0, 0);
            assertThat(dues).hasSize(10).last().isEqualTo(now);
        }
        assertThat(rewinds).isEqualTo(2);
    }

    @Test
    void aDailyRunThatWasHoursEarlyIsNotRepeated() {
        JobSpec daily = JobSpec.of("job", Duration.ofDays(1));
        long start = now;
        runFor(17 * HOUR, daily, 8 * HOUR, 8 * HOUR);
        runFor(32 * HOUR, daily, 0, 0);
        assertThat(dues).containsExactly(start + 24 * HOUR, start + 48 * HOUR);
    }

    private void assertEveryMinuteSince(long start) {
        assertThat(dues)
                .isEqualTo(Stream.iterate(start + MINUTE, due -> due <= now, due -> due + MINUTE)
                        .toList());
        assertThat(rewinds).isZero();
    }

    /** Runs one instance alone, in virtual time. */
    private void runFor(long millis, JobSpec spec, long instanceError, long serverError) {
        Instance instance = new Instance(spec, instanceError, serverError);
        long end = now + millis;
        while (instance.wakeAt <= end) {
            now = instance.wakeAt;
            instance.machine.tick();
            while (!instance.replies.isEmpty()) {
                instance.replies.remove().run();
            }
        }
        now = end;
    }

    private final class Instance implements JobMachine.Commands {
        final Queue<Runnable> replies = new ArrayDeque<>();
        final JobMachine machine;
        final long error;
        final long serverError;
        long wakeAt = now;
        long token;

        Instance(JobSpec spec, long error, long serverError) {
            this.machine = new JobMachine(spec, MINUTE, "instance", this);
            this.error = error;
            this.serverError = serverError;
        }

        @Override
        public void read() {
            replies.add(() -> machine.seen(state, true, now + error));
        }

        @Override
        public boolean takePermit() {
            return true;
        }

        @Override
        public void releasePermit() {}

        @Override
        public void waitingLong(Duration time) {}

        @Override
        public void tryLock() {
            replies.add(() -> machine.locked(++token, serverError - error));
        }

        @Override
        public void write(JobState next) {
            state = next;
            replies.add(machine::committed);
        }

        @Override
        public void runTask(JobRun run) {
            dues.add(run.due().toEpochMilli());
            replies.add(() -> machine.ran(JobOutcome.DONE, "", "", now + error));
        }

        @Override
        public void unlock() {
            // Nothing to do, since there is no other instance.
        }

        @Override
        public void waitFor(long millis) {
            wakeAt = now + millis;
        }

        @Override
        public void backOff() {
            throw new AssertionError("no request fails");
        }

        @Override
        public void recorded(JobState written) {}

        @Override
        public void rewinding(Instant from, Instant to) {
            rewinds++;
        }

        @Override
        public void finished() {
            throw new AssertionError("the job is never closed");
        }
    }
}
