package dev.baton.recipes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests schedule changes, pauses, manual runs and retries over several days of virtual time, starting on January 1 at
 * midnight.
 */
class JobSchedulesTest {
    private static final JobSpec AT_3 = cron("0 3 * * *");
    private static final JobSpec AT_9 = cron("0 9 * * *");

    private final List<String> runs = new ArrayList<>();
    private final List<Instance> instances = new ArrayList<>();
    private final Queue<Runnable> replies = new ArrayDeque<>();
    private long now = time("01T00:00").toEpochMilli();
    private @Nullable JobState state;
    private JobOutcome outcome = JobOutcome.DONE;
    private boolean hanging;
    private boolean losingReplies;
    private boolean locked;
    private long token;

    private static JobSpec cron(String text) {
        return JobSpec.of("job", text, ZoneOffset.UTC);
    }

    private static JobSpec function(String cron) {
        return JobSpec.of("job", new Cron(cron)::nextAfter, "times", ZoneOffset.UTC);
    }

    static Stream<Arguments> changes() {
        JobSpec daily = JobSpec.of("job", Duration.ofDays(1));
        return Stream.of(
                Arguments.of(AT_3, AT_9, "01T03:00", "02T09:00"),
                Arguments.of(AT_3, JobSpec.of("job", "0 3 * * *", ZoneOffset.ofHours(-6)), "01T03:00", "02T09:00"),
                Arguments.of(function("0 3 * * *"), function("0 9 * * *"), "01T03:00", "02T09:00"),
                Arguments.of(AT_3, JobSpec.of("job", Duration.ofHours(8)), "01T03:00", "01T16:00"),
                Arguments.of(AT_3, JobSpec.ofFixedDelay("job", Duration.ofHours(2)), "01T03:00", "01T12:00"),
                Arguments.of(daily, AT_9, null, "02T09:00"));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void aChangedScheduleRunsNoTimeThatHasPassed(JobSpec before, JobSpec after, String oldRun, String newRun) {
        Instance old = new Instance(before);
        runUntil("01T10:00");
        old.close();
        new Instance(after.withMisfire(MisfirePolicy.RUN_ALL));
        runUntil(newRun);

        assertThat(runs).isEqualTo(oldRun == null ? List.of(newRun) : List.of(oldRun, newRun));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void reschedulingRunsNoTimeThatHasPassed(JobSpec before, JobSpec after, String oldRun, String newRun) {
        Instance only = new Instance(before);
        runUntil("01T10:00");
        only.reschedule(after.withMisfire(MisfirePolicy.RUN_ALL));
        runUntil(newRun);

        assertThat(runs).isEqualTo(oldRun == null ? List.of(newRun) : List.of(oldRun, newRun));
    }

    @Test
    void theLatestChangeAppliesWhileInstancesDisagree() {
        new Instance(AT_3);
        Instance changing = new Instance(AT_3);
        runUntil("01T12:00");
        changing.reschedule(AT_9);
        runUntil("02T12:00");
        changing.reschedule(AT_3);
        runUntil("03T12:00");

        assertThat(runs).containsExactly("01T03:00", "02T09:00", "03T03:00");
    }

    @Test
    void theSameScheduleAgainIsNoChange() {
        Instance old = new Instance(AT_3);
        new Instance(AT_9);
        old.reschedule(cron("0 3 * * *"));
        runUntil("01T12:00");

        assertThat(runs).containsExactly("01T09:00");
    }

    @Test
    void reschedulingDuringARunWaitsForItsEnd() {
        hanging = true;
        Instance running = new Instance(AT_3);
        Instance other = new Instance(AT_3);
        runUntil("01T03:30");
        running.reschedule(cron("0 * * * *"));
        other.reschedule(running.spec);
        runUntil("01T05:30");
        hanging = false;
        running.machine.ran(JobOutcome.DONE, "", "", now);
        runUntil("01T06:30");

        assertThat(runs).containsExactly("01T03:00", "01T06:00");
        assertThat(status().history()).allMatch(run -> run.outcome() == JobOutcome.DONE);
    }

    @Test
    void reschedulingNeitherEndsNorRestartsTheInitialDelay() {
        Instance only = new Instance(AT_3.withInitialDelay(Duration.ofHours(4)));
        only.reschedule(cron("0 * * * *"));
        runUntil("01T04:00");
        only.machine.delayElapsed();
        only.reschedule(AT_9.withInitialDelay(Duration.ofDays(1)));
        runUntil("01T12:00");

        assertThat(runs).containsExactly("01T09:00");
    }

    /** An instance is always up and runs take no time, so a run that starts late could only come from a change. */
    @Test
    void noSequenceOfChangesAndRestartsFiresARun() {
        List<JobSpec> specs = Stream.of(
                        AT_3,
                        AT_9,
                        cron("0 * * * *"),
                        JobSpec.of("job", Duration.ofMinutes(20)),
                        JobSpec.ofFixedDelay("job", Duration.ofMinutes(45)))
                .map(spec -> spec.withMisfire(MisfirePolicy.RUN_ALL))
                .toList();
        Random random = new Random(1);
        List.of(AT_3, AT_3, AT_9).forEach(Instance::new);
        for (int step = 0; step < 400; step++) {
            int runsBefore = runs.size();
            Instance instance = instances.get(random.nextInt(instances.size()));
            JobSpec spec = specs.get(random.nextInt(specs.size()));
            if (random.nextInt(4) == 0) {
                instance.close();
                new Instance(spec);
            } else {
                instance.reschedule(spec);
            }
            assertThat(runs).hasSize(runsBefore);
            runUntil(now + random.nextInt(7_200_000));
            assertThat(status().history()).allMatch(run -> run.started().equals(run.due()));
        }
        assertThat(runs).hasSizeGreaterThan(100).doesNotHaveDuplicates();
    }

    @Test
    void onlyTheNewScheduleRunsDuringARollingDeployment() {
        new Instance(AT_3);
        runUntil("01T10:00");
        new Instance(AT_9);
        runUntil("02T10:00");

        assertThat(runs).containsExactly("01T03:00", "02T09:00");
    }

    @Test
    void theOldScheduleReturnsWhenTheLastNewInstanceIsGone() {
        new Instance(AT_3);
        runUntil("01T04:00");
        Instance canary = new Instance(AT_9);
        runUntil("02T04:00");
        canary.close();
        runUntil("03T10:00");

        assertThat(runs).containsExactly("01T03:00", "01T09:00", "03T03:00");
    }

    @Test
    void aMissedTimeThatBothSchedulesHaveStillRuns() {
        new Instance(AT_3).close();
        runUntil("01T04:00");
        new Instance(cron("0 2,3 * * *"));

        assertThat(runs).containsExactly("01T03:00");
    }

    @ParameterizedTest
    @EnumSource(MisfirePolicy.class)
    void aPauseSurvivesRestartsAndItsTimesAreSkipped(MisfirePolicy misfire) {
        Instance first = new Instance(AT_3.withMisfire(misfire));
        operate(job -> job.paused(now));
        first.close();
        new Instance(AT_3.withMisfire(misfire));
        runUntil("03T04:00");
        assertThat(overdue()).isZero();
        operate(job -> job.resumed(now));
        assertThat(overdue()).isZero();
        runUntil("04T04:00");

        assertThat(runs).containsExactly("04T03:00");
    }

    @Test
    void aScheduleThatChangesDuringAPauseAppliesAfterIt() {
        new Instance(AT_3);
        operate(job -> job.paused(now));
        new Instance(AT_9);
        runUntil("01T01:00");
        operate(job -> job.resumed(now));
        runUntil("01T10:00");

        assertThat(runs).containsExactly("01T09:00");
    }

    @Test
    void aManualRunLeavesTheScheduleAlone() {
        new Instance(AT_3);
        runUntil("01T02:00");
        operate(job -> job.requested());
        runUntil("01T04:00");

        assertThat(runs).containsExactly("01T02:00 manual", "01T03:00");
    }

    @Test
    void theInitialDelayHoldsBackOnlyScheduledRuns() {
        Instance instance = new Instance(AT_3.withInitialDelay(Duration.ofHours(4)));
        operate(job -> job.requested());
        runUntil("01T04:00");
        instance.machine.delayElapsed();
        runUntil("02T04:00");

        assertThat(runs).containsExactly("01T00:00 manual", "02T03:00");
    }

    @Test
    void aJobIsOverdueFromTheFirstTimeThatNoSuccessHasFollowed() {
        Instance instance = new Instance(cron("* 3 * * *"));
        runUntil("02T02:00");
        assertThat(overdue()).isZero();

        outcome = JobOutcome.FAILED;
        runUntil("02T05:00"); // 60 failures, which push the success out of the history
        assertThat(overdue()).isEqualTo(Duration.ofHours(2));
        assertThat(status().lastSuccess().map(JobRun::due)).contains(time("01T03:59"));

        outcome = JobOutcome.DONE;
        operate(job -> job.requested());
        assertThat(overdue()).isZero();

        instance.close();
        runUntil("03T04:00");
        assertThat(overdue()).isEqualTo(Duration.ofHours(1));
    }

    @Test
    void pausingAndResumingDoesNotHideARunThatHangs() {
        hanging = true;
        new Instance(AT_3);
        runUntil("01T05:00");
        operate(job -> job.paused(now));
        assertThat(overdue()).isZero();
        operate(job -> job.resumed(now));
        runUntil("03T03:00");

        assertThat(overdue()).isEqualTo(Duration.ofDays(2));
    }

    @ParameterizedTest
    @EnumSource(names = {"RUN_ONCE", "RUN_ALL"})
    @Timeout(value = 20, threadMode = ThreadMode.SEPARATE_THREAD)
    void aScheduleFunctionThatFailsOnceOnlyDelaysARun(MisfirePolicy misfire) {
        for (int call = 0; call < 20; call++) {
            int failing = call;
            state = null;
            runs.clear();
            now = time("01T02:55").toEpochMilli();
            Instance instance =
                    new Instance(at3FailingOn(number -> number == failing).withMisfire(misfire));
            runUntil("01T04:00");
            instance.close();

            assertThat(runs).as("call %d fails", failing).containsExactly("01T03:00");
        }
    }

    @Test
    void aFailureOfTheScheduleFunctionIsNotMistakenForAChange() {
        new Instance(function("0 3 * * *")).close();
        runUntil("02T04:00");
        new Instance(at3FailingOn(call -> call == 0 || call == 2).withMisfire(MisfirePolicy.RUN_ALL));
        runUntil("02T05:00");

        assertThat(runs).containsExactly("01T03:00", "02T03:00");
    }

    @Test
    @Timeout(value = 20, threadMode = ThreadMode.SEPARATE_THREAD)
    void aScheduleFunctionThatOutrunsEveryClockChangeDoesNotBlockTheJob() {
        new Instance(JobSpec.of("job", time -> time.plusYears(1), "times", ZoneId.of("Europe/Berlin")));

        assertThat(locked).isFalse();
    }

    private static JobSpec retrying(JobSpec spec, int maxAttempts) {
        return spec.withMaxAttempts(maxAttempts).withBackoff(Duration.ofHours(1), Duration.ofHours(3));
    }

    @ParameterizedTest
    @EnumSource(MisfirePolicy.class)
    void attemptsAndBackoffSurviveAChangeOfInstance(MisfirePolicy misfire) {
        outcome = JobOutcome.FAILED;
        Instance first = new Instance(retrying(AT_3.withMisfire(misfire), 4));
        runUntil("01T05:00");
        first.close();
        assertThat(status().nextAttempt()).contains(time("01T06:00:00.250"));
        new Instance(first.spec);
        runUntil("02T03:30");

        assertThat(runs)
                .containsExactly(
                        "01T03:00",
                        "01T03:00 #2 at 01T04:00",
                        "01T03:00 #3 at 01T06:00",
                        "01T03:00 #4 at 01T09:00",
                        "02T03:00");
    }

    @Test
    void instancesTakeTurnsAtTheAttemptsOfARun() {
        outcome = JobOutcome.FAILED;
        Instance nearest = new Instance(retrying(AT_3, 5));
        Instance second = new Instance(nearest.spec);
        Instance third = new Instance(nearest.spec);
        runUntil("02T00:00");

        assertThat(nearest.reported).extracting(JobRun::attempt).containsExactly(1, 4);
        assertThat(second.reported).extracting(JobRun::attempt).containsExactly(2, 5);
        assertThat(third.reported).extracting(JobRun::attempt).containsExactly(3);
    }

    @Test
    void theOnlyInstanceStartsARetryThatIsDueJustBeforeTheNextRun() {
        outcome = JobOutcome.FAILED;
        Duration backoff = Duration.ofDays(1).minusMillis(100);
        new Instance(AT_3.withMaxAttempts(2).withBackoff(backoff, backoff));
        runUntil("02T04:00");

        assertThat(runs).containsExactly("01T03:00", "01T03:00 #2 at 02T02:59", "02T03:00");
    }

    @Test
    void eachOutcomeIsReportedOnceAlthoughRepliesAreLost() {
        outcome = JobOutcome.FAILED;
        losingReplies = true;
        Instance only = new Instance(retrying(AT_3, 2));
        runUntil("02T00:00");

        assertThat(only.reported).extracting(JobRun::attempt).containsExactly(1, 2);
    }

    @Test
    void anAbandonedRunIsRetriedUntilItSucceeds() {
        hanging = true;
        Instance dead = new Instance(retrying(AT_3, 5));
        runUntil("01T03:30");
        instances.remove(dead);
        locked = false;
        hanging = false;
        new Instance(dead.spec);
        runUntil("02T00:00");

        assertThat(runs).containsExactly("01T03:00", "01T03:00 #2 at 01T04:30");
        assertThat(overdue()).isZero();
    }

    private static JobSpec everyHalfHour(MisfirePolicy misfire, int attempts) {
        return retrying(cron("0,30 3,4 * * *").withMisfire(misfire), attempts);
    }

    @ParameterizedTest
    @CsvSource({
        "RUN_ALL, 2, '01T03:00,01T03:00 #2 at 01T04:40,01T03:30,01T04:00,01T04:30'",
        "RUN_ALL, 1, '01T03:00,01T03:30,01T04:00,01T04:30'",
        "RUN_ONCE, 2, '01T03:00,01T03:30,01T04:00,01T04:30'",
        "SKIP, 2, '01T03:00,01T04:00,01T04:30'"
    })
    void onlyRunAllRetriesACrashedRunBeforeLaterTimes(MisfirePolicy misfire, int attempts, String expected) {
        hanging = true;
        Instance dead = new Instance(everyHalfHour(misfire, attempts));
        runUntil("01T03:40");
        instances.remove(dead);
        locked = false;
        hanging = false;
        new Instance(dead.spec);
        runUntil("02T00:00");

        assertThat(runs).containsExactly(expected.split(","));
    }

    @Test
    void withRunAllLaterTimesWaitUntilARunHasUsedUpItsAttempts() {
        outcome = JobOutcome.FAILED;
        new Instance(everyHalfHour(MisfirePolicy.RUN_ALL, 2));
        runUntil("01T03:01");
        long locksTaken = token;
        runUntil("01T03:59");
        assertThat(token).as("locks taken while the retry waits").isEqualTo(locksTaken);
        runUntil("01T04:01");

        assertThat(runs).containsExactly("01T03:00", "01T03:00 #2 at 01T04:00", "01T03:30");
    }

    @Test
    void withRunAllLaterTimesDoNotWaitForARetryThatIsNoLongerAllowed() {
        outcome = JobOutcome.FAILED;
        Instance old = new Instance(everyHalfHour(MisfirePolicy.RUN_ALL, 2));
        runUntil("01T03:10");
        instances.remove(old);
        new Instance(everyHalfHour(MisfirePolicy.RUN_ALL, 1));
        runUntil("01T04:01");

        assertThat(runs).containsExactly("01T03:00", "01T03:30", "01T04:00");
    }

    @Test
    void withRunAllARequestStartsTheRetryAndACancellationDropsIt() {
        outcome = JobOutcome.FAILED;
        new Instance(everyHalfHour(MisfirePolicy.RUN_ALL, 5));
        runUntil("01T03:40");
        operate(JobState::requested);
        operate(job -> job.cancelled(status().lastRun().orElseThrow()));

        assertThat(runs).containsExactly("01T03:00", "01T03:00 #2 at 01T03:40", "01T03:30");
    }

    @Test
    void retriesEndWhenTheNextRunIsDue() {
        outcome = JobOutcome.FAILED;
        new Instance(retrying(cron("0 3,6 * * *"), 5));
        runUntil("01T05:00");
        assertThat(status().nextAttempt()).isEmpty();
        runUntil("01T06:30");

        assertThat(runs).containsExactly("01T03:00", "01T03:00 #2 at 01T04:00", "01T06:00");
    }

    @Test
    void aFixedDelayCountsFromTheLastAttempt() {
        outcome = JobOutcome.FAILED;
        new Instance(retrying(JobSpec.ofFixedDelay("job", Duration.ofHours(2)), 5));
        runUntil("01T05:30");

        assertThat(runs).containsExactly("01T02:00", "01T02:00 #2 at 01T03:00", "01T05:00");
    }

    @ParameterizedTest
    @CsvSource({"01T12:00, 01T03:00 #2 at 01T12:00", "02T12:00,"})
    void aPauseHoldsARetryBackUntilTheNextScheduledTime(String resumed, @Nullable String retry) {
        outcome = JobOutcome.FAILED;
        new Instance(retrying(AT_3, 2));
        runUntil("01T03:30");
        operate(job -> job.paused(now));
        runUntil(resumed);
        operate(job -> job.resumed(now));

        assertThat(runs).isEqualTo(retry == null ? List.of("01T03:00") : List.of("01T03:00", retry));
        assertThat(status().nextAttempt()).isEmpty();
    }

    @Test
    void aManualRunReplacesARetryAndIsRetriedEvenDuringAPause() {
        outcome = JobOutcome.FAILED;
        new Instance(retrying(cron("0 3,5 * * *"), 3));
        runUntil("01T03:30");
        operate(job -> job.paused(now).requested());
        runUntil("02T00:00");

        assertThat(runs)
                .containsExactly(
                        "01T03:00",
                        "01T03:30 manual",
                        "01T03:30 manual #2 at 01T04:30",
                        "01T03:30 manual #3 at 01T06:30");
    }

    @Test
    void aRetrySurvivesAChangeOfTheSchedule() {
        outcome = JobOutcome.FAILED;
        new Instance(retrying(AT_3, 2));
        runUntil("01T03:30");
        new Instance(retrying(AT_9, 2));
        runUntil("01T09:30");

        assertThat(runs).containsExactly("01T03:00", "01T03:00 #2 at 01T04:00", "01T09:00");
    }

    @Test
    void aCancellationDropsTheRetryOfItsRunButNotOfALaterOne() {
        outcome = JobOutcome.FAILED;
        new Instance(retrying(AT_3, 2));
        runUntil("01T03:30");
        JobRun cancelled = status().lastRun().orElseThrow();
        operate(job -> job.cancelled(cancelled));
        runUntil("02T03:30");
        operate(job -> job.cancelled(cancelled));
        runUntil("02T12:00");

        assertThat(runs).containsExactly("01T03:00", "02T03:00", "02T03:00 #2 at 02T04:00");
    }

    private Instance busyInstance(JobSpec spec) {
        Instance instance = new Instance(spec);
        assertThat(instance.startOtherJob()).isTrue();
        return instance;
    }

    @ParameterizedTest
    @EnumSource(MisfirePolicy.class)
    void aWaitForAPermitIsLoggedButIsNoMisfire(MisfirePolicy misfire) {
        Instance busy = busyInstance(AT_3.withMisfire(misfire));
        runUntil("01T03:00:59");
        assertThat(busy.longWaits).isEmpty();
        runUntil("01T04:00");
        assertThat(busy.longWaits).startsWith(Duration.ofMinutes(1)).endsWith(Duration.ofHours(1));
        assertThat(runs).isEmpty();
        assertThat(locked).isFalse();

        busy.endOtherJob();

        assertThat(runs).containsExactly("01T03:00");
        assertThat(busy.startOtherJob()).isTrue();
    }

    @Test
    void aFreeInstanceRunsTheJobOnTimeAndTheWaiterDoesNotRepeatIt() {
        Instance busy = busyInstance(AT_3);
        new Instance(AT_3);
        runUntil("01T03:00");
        assertThat(runs).containsExactly("01T03:00");

        busy.endOtherJob();

        assertThat(busy.startOtherJob()).isTrue();
        runUntil("01T04:00");
        assertThat(runs).containsExactly("01T03:00");
    }

    @Test
    void aWaiterLeavesTheLineWhileAnotherInstanceRunsTheJob() {
        Instance busy = busyInstance(AT_3);
        new Instance(AT_3);
        hanging = true;
        runUntil("01T03:10");

        busy.permits.release(busy.otherJob);

        assertThat(busy.startOtherJob()).isTrue();
        assertThat(busy.longWaits).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"01T04:00:20,DONE", "01T04:02,MISSED"})
    void anotherInstanceSkipsARunOnlyIfNobodyHasWaitedForItLately(String start, JobOutcome expected)
            throws IOException {
        JobSpec skipping = AT_3.withMisfire(MisfirePolicy.SKIP);
        Instance busy = busyInstance(skipping);
        runUntil("01T04:00");
        busy.close();
        runUntil(start);
        state = JobJson.read(JobJson.write(Objects.requireNonNull(state), new byte[0]));

        new Instance(skipping);

        assertThat(status().history()).extracting(JobRun::outcome).containsExactly(expected);
    }

    @Test
    void aWaitDoesNotBringBackARunThatWasAlreadyMissed() {
        JobSpec skipping = AT_3.withMisfire(MisfirePolicy.SKIP);
        Instance busy = busyInstance(skipping);
        now = time("01T03:05").toEpochMilli();

        operate(JobState::requested);
        runUntil("01T03:10");
        busy.endOtherJob();

        assertThat(runs).containsExactly("01T03:10 manual");
        assertThat(status().history().get(0).outcome()).isEqualTo(JobOutcome.MISSED);
    }

    @Test
    void aScheduledRunIsNotMissedBehindAManualRunThatWaits() {
        Instance busy = busyInstance(AT_3.withMisfire(MisfirePolicy.SKIP));
        runUntil("01T02:59");
        operate(JobState::requested);
        runUntil("01T03:10");

        busy.endOtherJob();

        assertThat(runs).containsExactly("01T03:10 manual", "01T03:00");
    }

    @Test
    void aRetryNeedsAPermit() {
        Instance instance =
                new Instance(AT_3.withMaxAttempts(2).withBackoff(Duration.ofMinutes(1), Duration.ofMinutes(1)));
        outcome = JobOutcome.FAILED;
        runUntil("01T03:00");
        assertThat(instance.startOtherJob()).isTrue();
        runUntil("01T03:10");

        instance.endOtherJob();

        assertThat(runs).containsExactly("01T03:00", "01T03:00 #2 at 01T03:10");
    }

    @Test
    void bookkeepingNeedsNoPermit() {
        Instance crashing = new Instance(AT_3);
        Instance busy = busyInstance(AT_3);
        hanging = true;
        runUntil("01T03:01");
        instances.remove(crashing);
        locked = false;
        runUntil("01T03:02");
        assertThat(status().history()).extracting(JobRun::outcome).containsExactly(JobOutcome.ABANDONED);

        busy.reschedule(AT_9);

        assertThat(status().nextRun()).contains(time("01T09:00"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"close", "pause", "reschedule", "busy lock"})
    void aWaitThatEndsWithoutARunKeepsNoPermit(String end) {
        Instance busy = busyInstance(AT_3);
        runUntil("01T03:01");
        switch (end) {
            case "close" -> busy.close();
            case "pause" -> operate(job -> job.paused(now));
            case "reschedule" -> busy.reschedule(AT_9);
            default -> locked = true;
        }
        assertThat(instances.isEmpty()).as("closed").isEqualTo(end.equals("close"));

        busy.endOtherJob();

        assertThat(runs).isEmpty();
        assertThat(busy.startOtherJob()).isTrue();
    }

    @Test
    void aJobKeepsItsPlaceInTheLineWhileItNotesItsWait() {
        Instance busy = busyInstance(AT_3.withMisfire(MisfirePolicy.SKIP));
        runUntil("01T03:00");
        busy.permits.take(() -> runs.add("a later job"));
        locked = true; // as by another instance that notes its wait
        runUntil("01T03:00:40");
        locked = false;
        runUntil("01T03:05");

        busy.endOtherJob();

        assertThat(runs).containsExactly("01T03:00", "a later job");
    }

    private static JobSpec at3FailingOn(IntPredicate failingCall) {
        Cron cron = new Cron("0 3 * * *");
        AtomicInteger calls = new AtomicInteger();
        UnaryOperator<LocalDateTime> times = time -> {
            if (failingCall.test(calls.getAndIncrement())) {
                throw new IllegalStateException("the calendar is unavailable");
            }
            return cron.nextAfter(time);
        };
        return JobSpec.of("job", times, "times", ZoneOffset.UTC);
    }

    private JobStatus status() {
        return Objects.requireNonNull(state).toStatus("/job");
    }

    private Duration overdue() {
        return status().overdue(Instant.ofEpochMilli(now));
    }

    private static Instant time(String dayAndTime) {
        return LocalDateTime.parse("2030-01-" + dayAndTime).toInstant(ZoneOffset.UTC);
    }

    private void operate(UnaryOperator<JobState> change) {
        state = change.apply(Objects.requireNonNull(state));
        instances.forEach(instance -> instance.machine.changed());
        deliverReplies();
    }

    private void runUntil(String dayAndTime) {
        runUntil(time(dayAndTime).toEpochMilli());
    }

    private void runUntil(long end) {
        while (true) {
            deliverReplies();
            long next = instances.stream().mapToLong(one -> one.wakeAt).min().orElse(Long.MAX_VALUE);
            now = Math.min(next, end);
            if (next > end) {
                return;
            }
            for (Instance instance : instances) {
                if (instance.wakeAt == next) {
                    instance.wakeAt = Long.MAX_VALUE;
                    instance.machine.tick();
                }
            }
        }
    }

    private void deliverReplies() {
        while (!replies.isEmpty()) {
            replies.remove().run();
        }
    }

    private final class Instance implements JobMachine.Commands {
        JobSpec spec;
        final JobMachine machine;
        final List<JobRun> reported = new ArrayList<>();
        final List<Duration> longWaits = new ArrayList<>();
        final JobPermits permits = new JobPermits(1);
        final Runnable otherJob = () -> {};
        final Runnable onPermit;
        long wakeAt = Long.MAX_VALUE;

        Instance(JobSpec spec) {
            this.spec = spec;
            machine = new JobMachine(spec, 60_000, "instance", this);
            onPermit = () -> replies.add(machine::permitted);
            instances.add(this);
            machine.registered();
            deliverReplies();
        }

        void reschedule(JobSpec newSpec) {
            boolean registers = !newSpec.hasScheduleOf(spec);
            spec = newSpec;
            machine.reschedule(newSpec);
            if (registers) {
                replies.add(machine::registered);
            }
            deliverReplies();
        }

        void close() {
            machine.stop();
        }

        @Override
        public void read() {
            replies.add(() -> machine.seen(
                    state,
                    state != null
                            && instances.stream()
                                    .anyMatch(one -> one.spec
                                            .schedule()
                                            .equals(state.plan().schedule())),
                    now));
        }

        /** Lets another job take the instance's only permit, and returns whether it was free. */
        boolean startOtherJob() {
            return permits.take(otherJob);
        }

        void endOtherJob() {
            permits.release(otherJob);
            deliverReplies();
        }

        @Override
        public boolean takePermit() {
            return permits.take(onPermit);
        }

        @Override
        public void releasePermit() {
            permits.release(onPermit);
        }

        @Override
        public void waitingLong(Duration time) {
            longWaits.add(time);
        }

        @Override
        public void tryLock() {
            replies.add(locked ? machine::busy : () -> machine.locked(++token, 0));
            locked = true;
        }

        @Override
        public void write(JobState next) {
            state = next;
            replies.add(losingReplies ? machine::uncertain : machine::committed);
        }

        @Override
        public void runTask(JobRun run) {
            String retry = run.attempt() == 1
                    ? ""
                    : " #" + run.attempt() + " at " + run.started().toString().substring(8, 16);
            runs.add(run.due().toString().substring(8, 16) + (run.manual() ? " manual" : "") + retry);
            if (!hanging) {
                replies.add(() -> machine.ran(outcome, "", "", now));
            }
        }

        @Override
        public void unlock() {
            locked = false;
        }

        @Override
        public void waitFor(long millis) {
            wakeAt = now + millis;
        }

        @Override
        public void backOff() {
            assertThat(losingReplies).as("a request has failed").isTrue();
            waitFor(250);
        }

        @Override
        public void recorded(JobState written) {
            reported.add(written.history().get(0));
        }

        @Override
        public void rewinding(Instant from, Instant to) {
            throw new AssertionError("all clocks are right");
        }

        @Override
        public void finished() {
            instances.remove(this);
        }
    }
}
