package dev.baton.recipes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests that a job runs once per scheduled time across all instances, with fencing tokens and a history. */
class SchedulerIT extends RecipeSuite {
    private static final ZoneId UTC = ZoneId.of("UTC");

    private static JobSpec everySecond(MisfirePolicy misfire) {
        return JobSpec.of("tick", "* * * * * *", UTC).withMisfire(misfire);
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void aJobRunsOnceForEachTimeOnAllInstancesTogether(BackEnd kind) throws Exception {
        List<JobRun> seen = new ArrayList<>();
        BlockingQueue<Instant> dues = new LinkedBlockingQueue<>();
        List<ScheduledJob> jobs = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            DistributedScheduler scheduler = DistributedScheduler.on(client(kind), path, "i" + i);
            jobs.add(closing(scheduler.schedule(everySecond(MisfirePolicy.RUN_ALL), run -> {
                run.requireHeld();
                dues.add(run.due());
            })));
        }
        await("some runs").atMost(LIMIT).until(() -> dues.size() >= 4);
        for (ScheduledJob job : jobs) {
            get(job.closeAsync(LIMIT)); // without a timeout, closing would cancel a run that has just started
        }
        seen.addAll(get(jobs.get(0).historyAsync()));
        List<Instant> inOrder = new ArrayList<>(dues);
        assertThat(new HashSet<>(inOrder)).hasSameSizeAs(inOrder);
        for (int i = 1; i < inOrder.size(); i++) {
            assertThat(inOrder.get(i)).isEqualTo(inOrder.get(i - 1).plusSeconds(1));
        }
        assertThat(seen).hasSameSizeAs(inOrder).allMatch(run -> run.outcome() == JobOutcome.DONE);
        for (int i = 1; i < seen.size(); i++) {
            assertThat(seen.get(i).fencingToken()).isLessThan(seen.get(i - 1).fencingToken());
        }
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    void theMisfirePolicyDecidesAboutPassedTimes(BackEnd kind) throws Exception {
        for (MisfirePolicy misfire : MisfirePolicy.values()) {
            AtomicLong now = new AtomicLong(1_000_000_000_000L);
            InstantSource clock = () -> Instant.ofEpochMilli(now.get());
            BatonClient client = client(kind);
            String below = path + "/" + misfire;
            BlockingQueue<Instant> dues = new LinkedBlockingQueue<>();
            JobSpec spec = JobSpec.of("job", "*/10 * * * *", UTC).withMisfire(misfire);
            DistributedScheduler scheduler =
                    DistributedScheduler.on(client, below, "i").withClock(clock);
            ScheduledJob before = scheduler.schedule(spec, run -> dues.add(run.due()));
            await("the state of the job")
                    .atMost(LIMIT)
                    .until(() -> get(client.existsAsync(below + "/job/state")).isPresent());
            get(before.closeAsync());
            now.addAndGet(35 * 60_000); // advance the clock past 01:50, 02:00, 02:10 and 02:20
            ScheduledJob after = closing(scheduler.schedule(spec, run -> dues.add(run.due())));
            int runs = misfire == MisfirePolicy.RUN_ALL ? 4 : misfire == MisfirePolicy.RUN_ONCE ? 1 : 0;
            await("history of " + misfire)
                    .atMost(LIMIT)
                    .until(() -> get(after.historyAsync()).stream()
                                    .filter(run -> run.outcome() != JobOutcome.RUNNING)
                                    .count()
                            == Math.max(1, runs));
            assertThat(dues).hasSize(runs);
            JobRun last = get(after.historyAsync()).get(0);
            assertThat(last.outcome()).isEqualTo(misfire == MisfirePolicy.SKIP ? JobOutcome.MISSED : JobOutcome.DONE);
        }
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    @Tag("extended")
    void anotherInstanceRecordsARunThatLostItsSession(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient failing = client(link, SHORT_SESSION);
        JobSpec spec = everySecond(MisfirePolicy.RUN_ONCE);
        CompletableFuture<Long> began = new CompletableFuture<>();
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        closing(DistributedScheduler.on(failing, path, "first").schedule(spec, run -> {
            began.complete(run.fencingToken());
            try {
                new CompletableFuture<Void>().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                stopped.complete(run.isCancelled());
                throw e;
            } catch (Exception e) {
                stopped.completeExceptionally(e);
            }
        }));
        long token = get(began);
        BatonClient client = client(kind);
        BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
        ScheduledJob second =
                closing(DistributedScheduler.on(client, path, "second").schedule(spec, run -> {
                    get2(run.fence(client.transaction().create(path + "/of-" + run.fencingToken(), null))
                            .commitAsync());
                    tokens.add(run.fencingToken());
                }));
        link.refuse();
        link.cut();
        assertThat(get(stopped)).isTrue();
        await("the other one runs").atMost(LIMIT).until(() -> !tokens.isEmpty());
        assertThat(tokens.peek()).isGreaterThan(token);
        await("history")
                .atMost(LIMIT)
                .until(() -> get(second.historyAsync()).stream()
                        .anyMatch(run -> run.fencingToken() == token
                                && run.outcome() == JobOutcome.ABANDONED
                                && run.instance().equals("first")));
        link.heal();
    }

    /** Variant of {@code get} for use in tasks, whose exceptions are recorded in the history. */
    private static <T> T get2(CompletableFuture<T> future) {
        try {
            return get(future);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    void theHistoryHasTheExceptionOfATask(BackEnd kind) throws Exception {
        ScheduledJob job = DistributedScheduler.on(client(kind), path, "i")
                .schedule(everySecond(MisfirePolicy.SKIP), run -> {
                    throw new IllegalStateException("no paper");
                });
        await("a failure")
                .atMost(LIMIT)
                .until(() -> get(job.historyAsync()).stream()
                        .anyMatch(run -> run.outcome() == JobOutcome.FAILED
                                && run.message().contains("no paper")));
        get(job.closeAsync());
        awaitChildren(kind, path + "/tick/lock", 0);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void anInstanceWhoseClockIsHoursAheadFollowsTheServer(BackEnd kind) throws Exception {
        CapturedLog log = closing(new CapturedLog(ScheduledJob.class));
        InstantSource fast = InstantSource.offset(InstantSource.system(), Duration.ofHours(8));
        CompletableFuture<Instant> due = new CompletableFuture<>();

        closing(DistributedScheduler.on(client(kind), path, "fast")
                .withClock(fast)
                .schedule("job", Duration.ofSeconds(1), run -> due.complete(run.due())));

        assertThat(get(due)).isBefore(Instant.now().plus(LIMIT));
        assertThat(log.warningsWith(path)).anyMatch(line -> line.contains("ahead of the server's"));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void aJobContinuesAfterItsClockHasThrown(BackEnd kind) throws Exception {
        AtomicBoolean broken = new AtomicBoolean();
        InstantSource clock = () -> {
            if (broken.getAndSet(false)) {
                throw new IllegalStateException("on purpose");
            }
            return Instant.now();
        };
        AtomicInteger runs = new AtomicInteger();

        closing(DistributedScheduler.on(client(kind), path, "a")
                .withClock(clock)
                .schedule("job", Duration.ofSeconds(1), run -> broken.set(runs.incrementAndGet() == 1)));

        await().atMost(LIMIT).until(() -> runs.get() > 1);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aJobWhoseLastRunIsInTheFutureContinues(BackEnd kind) throws Exception {
        CapturedLog log = closing(new CapturedLog(ScheduledJob.class));
        BatonClient client = client(kind);
        long future = Instant.now().plus(Duration.ofHours(8)).toEpochMilli();
        byte[] state = JobJson.write(JobState.NEW.withMode(JobState.Mode.ACTIVE).withCursor(future), new byte[0]);
        get(client.createAsync(path + "/job/state", state, CreateOptions.DEFAULT.withParents()));
        CompletableFuture<Instant> due = new CompletableFuture<>();

        closing(DistributedScheduler.on(client, path, "right")
                .schedule("job", Duration.ofSeconds(1), run -> due.complete(run.due())));

        assertThat(get(due)).isBefore(Instant.now().plus(LIMIT));
        assertThat(log.warningsWith(path)).anyMatch(line -> line.contains("in the future"));
    }
}
