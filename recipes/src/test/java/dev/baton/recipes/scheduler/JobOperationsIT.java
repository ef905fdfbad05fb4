package dev.baton.recipes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.NoAuthException;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.ReplyBlackhole;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import dev.baton.wire.op.OpCode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests manual runs, pauses and graceful shutdown against real servers. {@link JobSchedulesTest} covers the timing. */
class JobOperationsIT extends RecipeSuite {
    private static final JobSpec IN_YEARS = JobSpec.of("job", Duration.ofDays(10_000));

    private final String job = path + "/job";
    private final BlockingQueue<JobContext> started = new LinkedBlockingQueue<>();
    private final BlockingQueue<Boolean> permits = new LinkedBlockingQueue<>();

    private ScheduledJob schedule(BatonClient client, JobSpec spec, JobTask task) {
        return closing(DistributedScheduler.on(client, path, "instance").schedule(spec, task));
    }

    private void workUntilPermitted(JobContext run) throws InterruptedException {
        started.add(run);
        permits.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private JobContext nextRun() throws InterruptedException {
        JobContext run = started.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(run).as("a run").isNotNull();
        return run;
    }

    private static JobStatus awaitStatus(ScheduledJob scheduled, Predicate<JobStatus> condition) {
        AtomicReference<JobStatus> last = new AtomicReference<>();
        await("status").atMost(LIMIT).until(() -> {
            last.set(scheduled.status());
            return condition.test(last.get());
        });
        return last.get();
    }

    private static boolean isIdle(JobStatus status) {
        return !status.runRequested() && status.running().isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds
    void requestsDuringARunShareOneRunAfterIt(BackEnd kind) throws Exception {
        ScheduledJob first = schedule(client(kind), IN_YEARS, this::workUntilPermitted);
        assertThat(first.runNow()).as("before the job has written its state").isTrue();
        JobContext one = nextRun();
        ScheduledJob second = schedule(client(kind), IN_YEARS, this::workUntilPermitted);

        var requests = List.of(first.runNowAsync(), second.runNowAsync());
        assertThat(List.of(get(requests.get(0)), get(requests.get(1)))).containsExactlyInAnyOrder(true, false);
        assertThat(second.status().runRequested()).isTrue();
        assertThat(started).isEmpty();

        permits.addAll(List.of(true, true));
        assertThat(nextRun().fencingToken()).isGreaterThan(one.fencingToken());
        assertThat(awaitStatus(second, JobOperationsIT::isIdle).history())
                .hasSize(2)
                .allMatch(run -> run.manual() && run.outcome() == JobOutcome.DONE);
        await("the watch")
                .atMost(LIMIT)
                .until(() -> first.lastKnownStatus().equals(second.lastKnownStatus())
                        && first.lastKnownStatus().orElseThrow().equals(second.status()));
    }

    @ParameterizedTest
    @OnBackEnds
    void aRunIsAbandonedEvenIfNoInstanceIsLeftToRecordThat(BackEnd kind) throws Exception {
        JobInspector operator = JobInspector.on(client(kind));
        BatonClient dying = client(kind);
        schedule(dying, IN_YEARS, this::workUntilPermitted).runNow();
        nextRun();
        JobRun run = operator.job(job).status().running().orElseThrow();

        dying.close();
        awaitChildren(kind, job + "/lock", 0);

        JobStatus status = operator.job(job).status();
        assertThat(status.running()).isEmpty();
        assertThat(status.history()).containsExactly(run.abandonedAt(0));
        assertThat(status.unfinished()).isEqualTo(status.lastRun());
        assertThat(operator.jobs(path)).containsExactly(status);
        assertThat(operator.job(job).pause().running()).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds
    void cancellingAGivenRunSparesALaterOne(BackEnd kind) throws Exception {
        ScheduledJob scheduled = schedule(client(kind), IN_YEARS, this::workUntilPermitted);
        scheduled.runNow();
        nextRun();
        JobRun first = scheduled.status().unfinished().orElseThrow();
        permits.add(true);
        scheduled.runNow();
        nextRun();

        assertThat(scheduled.cancel(first)).isFalse();
        assertThat(scheduled.cancel(scheduled.status().unfinished().orElseThrow()))
                .isTrue();

        JobStatus status = awaitStatus(scheduled, JobOperationsIT::isIdle);
        assertThat(status.history()).extracting(JobRun::isCancelled).containsExactly(true, false);
        assertThat(status.unfinished()).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds
    void aRescheduledInstanceFinishesItsRunAndThenOverridesTheOthers(BackEnd kind) throws Exception {
        JobInspector operator = JobInspector.on(client(kind));
        ScheduledJob changing = schedule(client(kind), IN_YEARS, this::workUntilPermitted);
        changing.runNow();
        JobContext run = nextRun();
        String original = changing.status().schedule();
        ScheduledJob other = schedule(client(kind), IN_YEARS, this::workUntilPermitted);
        await("two instances").atMost(LIMIT).until(() -> operator.instanceCount(job) == 2);

        changing.reschedule(JobSpec.ofFixedDelay("job", Duration.ofDays(1)));
        assertThat(other.status().running()).isPresent();
        assertThat(run.isCancelled()).isFalse();
        permits.add(true);
        awaitStatus(other, status -> status.schedule().endsWith("after each run"));

        changing.reschedule(IN_YEARS);
        assertThat(awaitStatus(other, status -> status.schedule().equals(original))
                        .history())
                .extracting(JobRun::outcome)
                .containsExactly(JobOutcome.DONE);
        assertThatThrownBy(() -> changing.reschedule(JobSpec.of("other", Duration.ofDays(1))))
                .hasMessageContaining("cannot rename");

        get(changing.closeAsync());
        changing.reschedule(JobSpec.of("job", Duration.ofDays(1)));
        await("no leftover registration").atMost(LIMIT).until(() -> operator.instanceCount(job) == 1);
    }

    @ParameterizedTest
    @OnBackEnds
    void aRequestAndAPauseWaitForTheNextInstance(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        JobInspector operator = JobInspector.on(client(kind));
        ScheduledJob before = schedule(client, IN_YEARS, run -> {});
        awaitStatus(before, status -> status.nextRun().isPresent());
        get(before.closeAsync());
        await("no instance").atMost(LIMIT).until(() -> operator.instanceCount(job) == 0);

        assertThat(operator.job(job).pause().paused()).isTrue();
        assertThat(operator.job(job).runNow()).isTrue();
        ScheduledJob after = schedule(client, JobSpec.of("job", Duration.ofSeconds(1)), started::add);
        assertThat(nextRun().isManual()).isTrue();
        JobStatus paused = awaitStatus(after, JobOperationsIT::isIdle);
        assertThat(paused.paused()).isTrue();
        assertThat(paused.nextRun()).isEmpty();

        Instant resumed = Instant.now().minusMillis(1);
        assertThat(operator.job(job).resume().paused()).isFalse();
        JobContext scheduled = nextRun();
        assertThat(scheduled.isManual()).isFalse();
        assertThat(scheduled.due()).isAfter(resumed);
    }

    @ParameterizedTest
    @OnBackEnds
    @Tag("extended")
    void anInstanceWithoutASessionDoesNotReportAStalePause(BackEnd kind) {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SHORT_SESSION);
        ScheduledJob scheduled = schedule(client, IN_YEARS, run -> {});
        scheduled.pause();
        awaitKnownStatus(scheduled, JobStatus::paused);

        link.refuse();
        link.cut();
        JobInspector.on(client(kind)).job(job).resume();
        await("an unknown status")
                .atMost(LIMIT)
                .until(() -> scheduled.lastKnownStatus().isEmpty());

        link.heal();
        awaitKnownStatus(scheduled, status -> !status.paused());
    }

    @ParameterizedTest
    @OnBackEnds
    void theStatusIsUnknownWhileTheStateCannotBeRead(BackEnd kind) {
        BatonClient client = client(kind);
        ScheduledJob scheduled = schedule(client, JobSpec.of("job", Duration.ofSeconds(1)), run -> {});
        awaitKnownStatus(scheduled, status -> true);

        client.setAcl(job + "/state", List.of(new Acl(Perms.ADMIN, AclId.ANYONE)));
        await("an unknown status")
                .atMost(LIMIT)
                .until(() -> scheduled.lastKnownStatus().isEmpty());

        client.setAcl(job + "/state", Acl.OPEN);
        awaitKnownStatus(scheduled, status -> true);
    }

    private static void awaitKnownStatus(ScheduledJob scheduled, Predicate<JobStatus> condition) {
        await("a known status")
                .atMost(LIMIT)
                .until(() -> scheduled.lastKnownStatus().filter(condition).isPresent());
    }

    @ParameterizedTest
    @OnBackEnds
    void aRequestWhoseReplyIsLostRunsOnce(BackEnd kind) throws Exception {
        ScheduledJob scheduled = schedule(client(kind), IN_YEARS, run -> {});
        awaitStatus(scheduled, status -> status.nextRun().isPresent());
        FaultProxy link = link(kind);
        ReplyBlackhole replies = new ReplyBlackhole(link, OpCode.SET_DATA, job + "/state");
        BatonClient operator = client(link, LONG_SESSION, replies);

        CompletableFuture<Boolean> request = JobInspector.on(operator).job(job).runNowAsync();
        // Let the job handle the manual run request before the requesting client can check whether it was stored.
        awaitStatus(scheduled, status -> status.lastSuccess().isPresent());
        link.cut();
        replies.end();

        assertThat(get(request)).isTrue();
        assertThat(awaitStatus(scheduled, JobOperationsIT::isIdle).history()).hasSize(1);
    }

    @ParameterizedTest
    @OnBackEnds
    void theHistoryShowsEachPauseAndResumeOnce(BackEnd kind) throws Exception {
        ScheduledJob scheduled = schedule(client(kind), IN_YEARS, run -> {});
        awaitStatus(scheduled, status -> status.nextRun().isPresent());
        assertThat(scheduled.resume().pauseHistory()).isEmpty();
        FaultProxy link = link(kind);
        ReplyBlackhole replies = new ReplyBlackhole(link, OpCode.SET_DATA, job + "/state");
        BatonClient operator = client(link, LONG_SESSION, replies);

        CompletableFuture<JobStatus> pause = JobInspector.on(operator).job(job).pauseAsync();
        awaitStatus(scheduled, JobStatus::paused);
        link.cut();
        replies.end();
        get(pause);
        scheduled.pause();
        scheduled.resume();
        scheduled.resume();

        // The instance has written the state again once it shows the next run.
        assertThat(awaitStatus(scheduled, status -> status.nextRun().isPresent())
                        .pauseHistory())
                .extracting(JobPauseEvent::paused)
                .containsExactly(false, true);
    }

    @ParameterizedTest
    @OnBackEnds
    void aHugeFailureIsRecordedInTwoKilobytes(BackEnd kind) {
        ScheduledJob scheduled = schedule(client(kind), IN_YEARS, JobOperationsIT::failAtLength);
        scheduled.runNow();

        JobRun failed = awaitStatus(scheduled, status -> status.lastRun().isPresent())
                .lastRun()
                .orElseThrow();

        assertThat(failed.stackTrace()).startsWith("java.io.IOException");
        assertThat(bytes(failed.message() + failed.stackTrace())).hasSizeLessThanOrEqualTo(2_048);
    }

    private static void failAtLength(JobContext run) throws Exception {
        Exception failure = new IOException("ü".repeat(10_000));
        for (int i = 0; i < 15; i++) {
            failure = new IllegalStateException(failure);
        }
        throw failure;
    }

    @ParameterizedTest
    @OnBackEnds
    void aStoppedRunShowsWhereItWasWaiting(BackEnd kind) throws Exception {
        ScheduledJob scheduled = schedule(client(kind), IN_YEARS, this::workUntilPermitted);
        scheduled.runNow();
        nextRun();

        scheduled.cancel();

        JobRun failed = awaitStatus(scheduled, status -> status.lastRun().isPresent())
                .lastRun()
                .orElseThrow();
        assertThat(failed.message()).contains("cancelled");
        assertThat(failed.stackTrace()).contains("workUntilPermitted(JobOperationsIT.java:");
    }

    @ParameterizedTest
    @OnBackEnds
    void aGracefulShutdownLetsTheRunFinishAndStartsNoOther(BackEnd kind) throws Exception {
        ScheduledJob scheduled = schedule(client(kind), IN_YEARS, this::workUntilPermitted);
        scheduled.runNow();
        JobContext run = nextRun();
        scheduled.runNow();

        CompletableFuture<Void> closed = scheduled.closeAsync(Duration.ofDays(1));
        awaitChildren(kind, job + "/instances", 0);
        assertThat(run.isCancelled()).isFalse();
        assertThat(closed).isNotDone();
        permits.add(true);
        scheduled.close(Duration.ofDays(1));

        JobStatus status = scheduled.status();
        assertThat(status.history()).extracting(JobRun::outcome).containsExactly(JobOutcome.DONE);
        assertThat(status.runRequested()).as("left for another instance").isTrue();
    }

    @ParameterizedTest
    @OnBackEnds
    void aRunThatIgnoresTheInterruptAfterTheTimeoutKeepsTheLock(BackEnd kind) throws Exception {
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        ScheduledJob scheduled = schedule(client(kind), IN_YEARS, run -> {
            try {
                workUntilPermitted(run);
            } catch (InterruptedException e) {
                interrupted.complete(run.isCancelled());
                workUntilPermitted(run);
            }
        });
        scheduled.runNow();
        nextRun();

        scheduled.close(Duration.ofMillis(10));

        assertThat(get(interrupted)).isTrue();
        assertThat(Mutex.on(client(kind), job + "/lock").tryAcquire()).isEmpty();
        permits.add(true);
        get(scheduled.closeAsync());
        assertThat(scheduled.history()).extracting(JobRun::outcome).containsExactly(JobOutcome.FAILED);
    }

    @ParameterizedTest
    @OnBackEnds
    void theScheduleOfTheNewestInstanceIsInForceWhileItIsUp(BackEnd kind) throws Exception {
        ScheduledJob old = schedule(client(kind), IN_YEARS, run -> {});
        awaitChildren(kind, job + "/instances", 1);
        String first = awaitStatus(old, status -> status.nextRun().isPresent()).schedule();
        ScheduledJob canary = schedule(client(kind), JobSpec.of("job", "0 3 29 2 *", ZoneOffset.UTC), run -> {});
        awaitStatus(old, status -> status.schedule().equals("0 3 29 2 * in UTC"));

        get(canary.closeAsync());
        awaitChildren(kind, job + "/instances", 1);
        old.pause(); // wakes the instance, which would otherwise look again after five seconds

        assertThat(awaitStatus(old, status -> status.schedule().equals(first)).history())
                .isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void theInspectorTellsJobsFromEverythingElse(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        JobInspector inspector = JobInspector.on(client);
        awaitStatus(
                schedule(client, IN_YEARS, run -> {}),
                status -> status.nextRun().isPresent());
        CreateOptions withParents = CreateOptions.DEFAULT.withParents();
        client.create(path + "/partition/state", bytes("{\"leader\":1}"), withParents);
        client.create(path + "/reader/state", bytes("{\"cursor\":7,\"topic\":\"orders\"}"), withParents);

        assertThat(inspector.jobs(path)).extracting(JobStatus::path).containsExactly(job);
        assertThatThrownBy(() -> inspector.job(path + "/partition").pause())
                .isInstanceOf(MalformedValueException.class);
        assertThatThrownBy(() -> inspector.job(path + "/reader").pause()).isInstanceOf(MalformedValueException.class);
        assertThatThrownBy(() -> inspector.job(path + "/typo").runNow()).isInstanceOf(NoSuchJobException.class);
        assertThatThrownBy(() -> inspector.job(path + "/typo").pause()).isInstanceOf(NoSuchJobException.class);
        assertThatThrownBy(() -> inspector.job(path + "/typo").resume()).isInstanceOf(NoSuchJobException.class);
        assertThat(children(kind, path)).containsExactlyInAnyOrder("job", "partition", "reader");

        client.setAcl(job + "/state", List.of(new Acl(Perms.ADMIN, AclId.ANYONE)));
        assertThatThrownBy(() -> inspector.jobs(path)).isInstanceOf(NoAuthException.class);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aJobThatIsClosedWhileItRecordsAStartDoesNotRunItsTask(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        client.create(path + "/job/state", bytes("{\"cursor\":0,\"history\":[]}"), CreateOptions.DEFAULT.withParents());
        LocalDateTime due = LocalDateTime.parse("2000-01-01T00:00");
        CompletableFuture<ScheduledJob> job = new CompletableFuture<>();
        UnaryOperator<LocalDateTime> times = time -> {
            // The scheduler calls this function with the due time while it records the start of the run, so close the
            // job at that point.
            if (time.equals(due)) {
                job.join().close();
            }
            return time.isBefore(due) ? due : due.plusYears(1_000);
        };
        AtomicBoolean ran = new AtomicBoolean();

        job.complete(DistributedScheduler.on(client, path, "a")
                .schedule(JobSpec.of("job", times, "times", ZoneOffset.UTC), run -> ran.set(true)));

        await().atMost(LIMIT).until(() -> !get(job).history().isEmpty());
        get(get(job).closeAsync());
        assertThat(ran).isFalse();
        assertThat(get(job).history()).extracting(JobRun::outcome).containsExactly(JobOutcome.FAILED);
    }
}
