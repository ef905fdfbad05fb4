package dev.baton.recipes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.Transaction;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests retries, timeouts and cancellation against real servers. {@link JobSchedulesTest} covers the timing. */
class JobAttemptsIT extends RecipeSuite {
    private static final JobSpec ONCE = JobSpec.ofFixedDelay("job", Duration.ofDays(1_000));
    private static final JobSpec THRICE = ONCE.withMaxAttempts(3).withBackoff(Duration.ZERO, Duration.ZERO);
    private static final Duration SHORT = Duration.ofMillis(200);

    private final BlockingQueue<JobContext> started = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @AfterEach
    void releaseHungTasks() {
        released.complete(null);
    }

    private ScheduledJob schedule(BatonClient client, String instance, JobSpec spec, JobTask task) {
        return closing(DistributedScheduler.on(client, path, instance).schedule(spec, run -> {
            started.add(run);
            task.run(run);
        }));
    }

    /** Returns normally after an interrupt, with the flag restored. */
    private void stopWhenInterrupted(JobContext run) throws Exception {
        try {
            released.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void ignoreInterrupts(JobContext run) {
        released.join();
    }

    private static JobTask onFirstAttempt(JobTask task) {
        return run -> {
            assertThat(Thread.interrupted()).isFalse();
            if (run.attempt() == 1) {
                task.run(run);
            }
        };
    }

    private JobContext nextAttempt() throws InterruptedException {
        JobContext run = started.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(run).as("an attempt").isNotNull();
        return run;
    }

    private static List<JobRun> awaitEnded(ScheduledJob job, int count) {
        await(count + " attempts").atMost(LIMIT).until(() -> {
            JobStatus status = job.status();
            return status.running().isEmpty() && status.history().size() >= count;
        });
        return job.history();
    }

    @ParameterizedTest
    @OnBackEnds
    void anotherInstanceFinishesARunThatAShutdownCutShort(BackEnd kind) throws Exception {
        ScheduledJob first = schedule(client(kind), "first", THRICE, this::stopWhenInterrupted);
        first.runNow();
        JobContext interrupted = nextAttempt();
        get(first.closeAsync());
        awaitChildren(kind, path + "/job/lock", 0);

        ScheduledJob second = schedule(client(kind), "second", THRICE, run -> {});

        assertThat(nextAttempt().due()).isEqualTo(interrupted.due());
        assertThat(awaitEnded(second, 2))
                .extracting(JobRun::instance, JobRun::attempt, JobRun::outcome)
                .containsExactly(tuple("second", 2, JobOutcome.DONE), tuple("first", 1, JobOutcome.FAILED));
    }

    @ParameterizedTest
    @OnBackEnds
    void aTaskThatIgnoresItsInterruptDoesNotKeepItsPermit(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        DistributedScheduler scheduler =
                DistributedScheduler.on(client, path, "a").withConcurrency(1);
        Function<String, ScheduledJob> hanging = name -> closing(scheduler.schedule(
                JobSpec.ofFixedDelay(name, Duration.ofDays(1_000)).withGracePeriod(Duration.ofMillis(10)), run -> {
                    started.add(run);
                    ignoreInterrupts(run);
                }));
        ScheduledJob cancelled = hanging.apply("cancelled");
        cancelled.runNow();
        nextAttempt();

        hanging.apply("lost").runNow();
        cancelled.cancel();
        nextAttempt();

        hanging.apply("last").runNow();
        client.delete(path + "/lost/lock/" + children(kind, path + "/lost/lock").get(0));
        nextAttempt();
    }

    @ParameterizedTest
    @OnBackEnds
    void aRunThatLosesItsLockIsRetried(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        ScheduledJob job = schedule(client, "a", THRICE, onFirstAttempt(this::stopWhenInterrupted));
        job.runNow();
        nextAttempt();

        client.delete(path + "/job/lock/" + children(kind, path + "/job/lock").get(0));

        assertThat(awaitEnded(job, 2))
                .extracting(JobRun::outcome)
                .containsExactly(JobOutcome.DONE, JobOutcome.ABANDONED);
    }

    @ParameterizedTest
    @OnBackEnds
    void aRunThatTimesOutIsInterruptedAndFails(BackEnd kind) {
        JobSpec spec = ONCE.withTimeout(SHORT).withGracePeriod(Duration.ofDays(1));
        ScheduledJob job = schedule(client(kind), "a", spec, this::stopWhenInterrupted);
        job.runNow();

        assertThat(awaitEnded(job, 1))
                .extracting(JobRun::outcome, JobRun::message)
                .containsExactly(tuple(JobOutcome.FAILED, "the run timed out after 200ms"));
        assertThat(job.status().nextAttempt()).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aRunThatIgnoresTheInterruptLosesItsLeaseAndTheOnlyInstanceContinues(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        CompletableFuture<Thread> hungThread = new CompletableFuture<>();
        ScheduledJob job = schedule(client, "a", ONCE.withGracePeriod(SHORT), run -> {
            if (hungThread.complete(Thread.currentThread())) {
                ignoreInterrupts(run);
            } else {
                new CompletableFuture<Void>().get();
            }
        });
        job.runNow();
        JobContext hung = nextAttempt();
        Transaction late = hung.fence(client.transaction().create(path + "/late", null));
        job.runNow();

        assertThat(job.cancel()).isTrue();

        JobContext next = nextAttempt();
        assertThat(next.fencingToken()).isGreaterThan(hung.fencingToken());
        assertThat(hung.isHeld()).isFalse();
        assertThatThrownBy(hung::requireHeld).isInstanceOf(LockLostException.class);
        assertThat(hung.exclusiveHolds().get(0).confirm()).isFalse();
        assertThatThrownBy(late::commit).isInstanceOf(BatonException.class);

        released.complete(null);
        get(hungThread).join();
        assertThat(next.isCancelled()).isFalse();
        assertThat(job.history())
                .extracting(JobRun::outcome, JobRun::message)
                .containsExactly(
                        tuple(JobOutcome.RUNNING, ""),
                        tuple(JobOutcome.FAILED, "the run was cancelled, and ignored the interrupt for 200ms"));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    @Tag("extended")
    void anInstanceStartsNoMoreTasksWhileTooManyHang(BackEnd kind) {
        CapturedLog log = closing(new CapturedLog(ScheduledJob.class));
        JobSpec spec = THRICE.withMaxAttempts(1_000).withTimeout(SHORT).withGracePeriod(Duration.ZERO);
        ScheduledJob job = schedule(client(kind), "a", spec, this::ignoreInterrupts);
        job.runNow();

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(log.warningsWith(path)).anyMatch(line -> line.contains("to others")));
        assertThat(started).hasSizeLessThanOrEqualTo(10);

        released.complete(null);
        await().atMost(LIMIT).until(() -> job.status().lastSuccess().isPresent());
    }

    @ParameterizedTest
    @OnBackEnds
    void aCancelledRunIsNotRetried(BackEnd kind) throws Exception {
        JobInspector operator = JobInspector.on(client(kind));
        ScheduledJob job = schedule(client(kind), "a", THRICE, this::stopWhenInterrupted);
        assertThat(job.cancel()).isFalse();
        job.runNow();
        nextAttempt();

        assertThat(operator.job(job.path()).cancel()).isTrue();

        assertThat(awaitEnded(job, 1))
                .extracting(JobRun::outcome, JobRun::message)
                .containsExactly(tuple(JobOutcome.FAILED, "the run was cancelled"));
        assertThat(job.status().nextAttempt()).isEmpty();
        assertThat(operator.job(job.path()).cancel()).isFalse();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aStoppedAttemptLosesItsLeaseImmediatelyAndRunsItsCancellationActions(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        List<ThrowingConsumer<ScheduledJob>> stops = List.of(
                ScheduledJob::cancel,
                ScheduledJob::close,
                job -> client.delete(job.path() + "/lock/"
                        + children(kind, job.path() + "/lock").get(0)));
        for (ThrowingConsumer<ScheduledJob> stop : stops) {
            Duration forever = Duration.ofDays(1_000);
            JobSpec spec =
                    JobSpec.ofFixedDelay("job" + stops.indexOf(stop), forever).withGracePeriod(forever);
            ScheduledJob job = schedule(client, "a", spec, this::ignoreInterrupts);
            job.runNow();
            JobContext run = nextAttempt();
            CompletableFuture<Boolean> heldWhenCancelled = new CompletableFuture<>();
            run.onCancel(() -> {
                throw new IllegalStateException("thrown by the test");
            });
            run.onCancel(() -> heldWhenCancelled.complete(run.isHeld()));

            stop.accept(job);

            assertThat(get(heldWhenCancelled)).isFalse();
            assertThat(run.remainingLease()).isZero();
            assertThatThrownBy(run::requireHeld).isInstanceOf(LockLostException.class);
            assertThatThrownBy(() -> run.fence(client.transaction().create(path + "/late", null))
                            .commit())
                    .isInstanceOf(BatonException.class);
            AtomicInteger lateActions = new AtomicInteger();
            run.onCancel(lateActions::incrementAndGet);
            assertThat(lateActions).hasValue(1);
        }
        releaseHungTasks();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void theLogSaysHowEachAttemptEndedAndWhatFollows(BackEnd kind) throws Exception {
        CapturedLog log = closing(new CapturedLog(ScheduledJob.class));
        BatonClient client = client(kind);
        ScheduledJob job = schedule(client, "a", THRICE.withMaxAttempts(2), run -> {
            onFirstAttempt(this::stopWhenInterrupted).run(run);
            throw new IllegalStateException("the mail server is down");
        });
        job.runNow();
        JobContext first = nextAttempt();

        client.delete(path + "/job/lock/" + children(kind, path + "/job/lock").get(0));

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(log.warningsWith(job.path() + " due=" + first.due()))
                        .satisfiesExactly(
                                line -> assertThat(line)
                                        .contains("abandoned on attempt 1 of 2 and will be retried at 2"),
                                line -> assertThat(line)
                                        .contains(
                                                "failed on attempt 2 of 2 and will not be retried",
                                                "the next run is due",
                                                "the mail server is down")));
        assertThat(log.errorsWith(job.path())).singleElement().asString().contains("exception", "attempt=2");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aSuccessThatCannotBeRecordedIsLogged(BackEnd kind) throws Exception {
        CapturedLog log = closing(new CapturedLog(ScheduledJob.class));
        var link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        ScheduledJob job = schedule(client, "a", ONCE, run -> {
            thread.complete(Thread.currentThread());
            released.get();
        });
        job.runNow();
        nextAttempt();
        cut(link, client);
        releaseHungTasks();
        get(thread).join();

        client(kind)
                .delete(path + "/job/lock/" + children(kind, path + "/job/lock").get(0));
        link.heal();

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(log.warningsWith(job.path()))
                        .anyMatch(line -> line.contains("task finished on attempt 1")));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aCancellationAndAGracefulShutdownAreNoErrors(BackEnd kind) throws Exception {
        CapturedLog log = closing(new CapturedLog(ScheduledJob.class));
        ScheduledJob job = schedule(client(kind), "a", ONCE, run -> released.get());
        job.runNow();
        nextAttempt();
        job.cancel();
        job.runNow();
        nextAttempt();

        CompletableFuture<Void> closed = job.closeAsync(LIMIT);
        releaseHungTasks();
        get(closed);

        assertThat(log.errorsWith(job.path())).isEmpty();
    }
}
