package dev.baton.spring.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.example.reports.FailingReports;
import dev.baton.client.BatonClient;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.Leadership;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobContext;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.recipes.scheduler.MisfirePolicy;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Checks how long jobs and leader methods hold their lease: for each kind of result, in direct calls and at shutdown. */
@BatonTest
@Timeout(180)
class JobRunsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String TEN_YEARS = "3650d";

    private final String scope = UUID.randomUUID().toString();
    private final Works works = new Works();
    private final BatonClient other;
    private final ApplicationContextRunner runner;

    JobRunsTest(@ConnectString String servers, BatonClient other) {
        this.other = other;
        runner = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        BatonAutoConfiguration.class,
                        BatonJobAutoConfiguration.class,
                        BatonLockAutoConfiguration.class,
                        BatonLeaderAutoConfiguration.class))
                .withBean(Works.class, () -> works)
                .withPropertyValues(
                        "baton.connect-string=" + servers,
                        "baton.scope=" + scope,
                        "baton.election.first-result-timeout=10m",
                        "spring.lifecycle.timeout-per-shutdown-phase=10m");
    }

    /** One execution of a method, which the test completes. */
    record Work(FencedLease lease, CompletableFuture<String> result) {}

    static class Works {
        private final BlockingQueue<Work> started = new LinkedBlockingQueue<>();
        private final AtomicReference<Mono<String>> followUp = new AtomicReference<>();

        CompletableFuture<String> start(FencedLease lease) {
            Work work = new Work(lease, new CompletableFuture<>());
            started.add(work);
            return work.result();
        }

        Mono<String> mono() {
            return Mono.deferContextual(context -> Mono.fromFuture(start(context.get(FencedLease.class))));
        }

        Work next() throws InterruptedException {
            Work work = started.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertThat(work).as("an execution").isNotNull();
            return work;
        }
    }

    /** Implements an interface that declares none of the job methods. */
    static class Jobs implements Runnable {
        @Autowired
        private Works works;

        @Autowired
        private ApplicationContext context;

        @Override
        public void run() {}

        @ClusterScheduled(name = "blocking", fixedDelayString = TEN_YEARS, misfire = MisfirePolicy.SKIP)
        public void blocking() throws InterruptedException, ExecutionException {
            CompletableFuture<String> result = works.start(CurrentLease.get());
            try {
                if (result.get().equals("again")) {
                    context.getBean(Jobs.class).blocking();
                }
            } finally {
                result.cancel(false);
            }
        }

        @ClusterScheduled(name = "future", fixedDelayString = TEN_YEARS)
        public CompletionStage<String> future() {
            return works.start(CurrentLease.get());
        }

        @ClusterScheduled(name = "mono", fixedDelayString = TEN_YEARS)
        @ClusterScheduled(name = "second", fixedDelayString = TEN_YEARS)
        public Mono<String> mono() {
            return works.mono();
        }

        @ClusterScheduled(name = "flux", fixedDelayString = TEN_YEARS)
        public Flux<String> flux() {
            return Flux.just("first").concatWith(works.mono());
        }
    }

    private static ConditionFactory soon() {
        return await().pollInterval(Duration.ofMillis(5)).atMost(PATIENCE);
    }

    private String pathOf(String job) {
        return "/scopes/" + scope + "/jobs/" + job;
    }

    private static ScheduledJob job(ApplicationContext context, String name) {
        return (ScheduledJob) context.getBean(BatonJobRegistry.class).get(name);
    }

    private List<JobRun> ended(String job, int count) {
        return soon().until(
                        () -> JobInspector.on(other).job(pathOf(job)).status().history(),
                        runs -> runs.size() == count && runs.get(0).outcome() != JobOutcome.RUNNING);
    }

    private boolean isLocked(String job) {
        var lock = Mutex.on(other, pathOf(job) + "/lock").tryAcquire();
        lock.ifPresent(handle -> handle.releaseAsync().join());
        return lock.isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"blocking", "future", "mono", "flux"})
    void aRunLastsUntilItsResultCompletesFailsOrIsCancelled(String name) {
        runner.withBean(Jobs.class).run(context -> {
            ScheduledJob job = job(context, name);
            job.runNow();
            Work succeeding = works.next();
            assertThat(isLocked(name)).isTrue();
            assertThat(job.status().running().map(JobRun::fencingToken))
                    .contains(succeeding.lease().fencingToken());
            succeeding.result().complete("done");
            assertThat(ended(name, 1).get(0).outcome()).isEqualTo(JobOutcome.DONE);

            job.runNow();
            works.next().result().completeExceptionally(new IllegalStateException("no paper"));
            JobRun failed = ended(name, 2).get(0);
            assertThat(failed.outcome()).isEqualTo(JobOutcome.FAILED);
            assertThat(failed.message()).contains("no paper");

            job.runNow();
            Work losing = works.next();
            String lock = pathOf(name) + "/lock";
            other.sync(lock);
            other.delete(lock + "/" + other.getChildren(lock).names().get(0));
            soon().until(losing.result()::isCancelled);
        });
    }

    @Test
    void aFailedRunNamesTheMethodAndItsLine() {
        runner.withBean(FailingReports.class).run(context -> {
            job(context, "report").runNow();

            assertThat(ended("report", 1).getFirst().stackTrace())
                    .startsWith("java.lang.NumberFormatException")
                    .containsPattern("FailingReports\\.send\\(FailingReports\\.java:\\d+\\)");
        });
    }

    static class Late {
        @Autowired
        private Works works;

        @ClusterScheduled(name = "late", fixedDelayString = TEN_YEARS)
        public CompletionStage<String> run() {
            return works.start(CurrentLease.get());
        }
    }

    @Test
    void allJobsShareTheConcurrencyLimitButDirectCallsDoNot() {
        runner.withBean(Jobs.class)
                .withBean(CleanUp.class)
                .withPropertyValues("baton.jobs.concurrency=1")
                .run(context -> {
                    job(context, "future").runNow();
                    Work first = works.next();
                    // A job that is scheduled later, as after a refresh.
                    context.getAutowireCapableBeanFactory().createBean(Late.class);
                    job(context, "late").runNow();
                    assertThat(context.getBean(CleanUp.class).deleteOldOrders()).isEqualTo(7);
                    await().pollInterval(Duration.ofMillis(5))
                            .during(Duration.ofMillis(200))
                            .atMost(PATIENCE)
                            .until(works.started::isEmpty);

                    first.result().complete("done");

                    works.next().result().complete("done");
                    assertThat(ended("late", 1).get(0).outcome()).isEqualTo(JobOutcome.DONE);
                });
    }

    @Test
    void aConcurrencyBelowOneIsRefused() {
        runner.withPropertyValues("baton.jobs.concurrency=0")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessage("baton.jobs.concurrency=0: must be at least 1"));
    }

    static class CleanUp {
        @ClusterScheduled(name = "count", fixedDelayString = TEN_YEARS)
        public int deleteOldOrders() {
            return 7;
        }
    }

    @Test
    void aRunIsObservedUnderATagThatPrometheusDoesNotReserve() {
        List<Observation.Context> observed = new CopyOnWriteArrayList<>();
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(observed::add);
        runner.withBean(CleanUp.class)
                .withBean(ObservationRegistry.class, () -> observations)
                .run(context -> {
                    job(context, "count").runNow();
                    ended("count", 1);
                    assertThat(observed)
                            .filteredOn(run -> "baton.job.run".equals(run.getName()))
                            .flatExtracting(run ->
                                    run.getLowCardinalityKeyValues().stream().toList())
                            .containsExactly(KeyValue.of("name", "count"));
                });
    }

    @Test
    void aRunIgnoresAValueThatADirectCallReturns() {
        runner.withBean(CleanUp.class).run(context -> {
            job(context, "count").runNow();
            assertThat(ended("count", 1).get(0).outcome()).isEqualTo(JobOutcome.DONE);
            assertThat(context.getBean(CleanUp.class).deleteOldOrders()).isEqualTo(7);
        });
    }

    @Test
    void aDirectCallWaitsForARunAndCanBeNested() {
        runner.withBean(Jobs.class)
                .withPropertyValues("spring.aop.proxy-target-class=false")
                .run(context -> {
                    assertThat(job(context, "blocking").toString()).contains("SKIP");
                    job(context, "blocking").runNow();
                    Work run = works.next();
                    run.result().complete("again");
                    Work nestedInRun = works.next();
                    assertThat(nestedInRun.lease()).isSameAs(run.lease());

                    CompletableFuture<Throwable> direct = new CompletableFuture<>();
                    new Thread(() -> {
                                try {
                                    callUntilNotBusy(context.getBean(Jobs.class));
                                } catch (InterruptedException | ExecutionException e) {
                                    direct.complete(e);
                                }
                            })
                            .start();
                    soon().until(() -> other.getChildren(pathOf("blocking") + "/lock")
                                            .names()
                                            .size()
                                    == 2
                            || !works.started.isEmpty());
                    assertThat(works.started).isEmpty();
                    nestedInRun.result().complete("done");

                    Work call = works.next();
                    assertThat(call.lease().fencingToken())
                            .isGreaterThan(run.lease().fencingToken());
                    call.result().complete("again");
                    Work nestedInCall = works.next();
                    assertThat(nestedInCall.lease()).isSameAs(call.lease());
                    nestedInCall.result().completeExceptionally(new IllegalStateException("no paper"));
                    assertThat(direct.get()).hasRootCauseMessage("no paper");
                });
    }

    @Test
    @Tag("extended") // waits ten seconds
    void aDirectCallThatGivesUpAdvisesRunNow() {
        runner.withBean(Jobs.class).run(context -> {
            job(context, "blocking").runNow();
            job(context, "flux").runNow();
            List<Work> runs = List.of(works.next(), works.next());
            Jobs jobs = context.getBean(Jobs.class);
            try {
                CompletableFuture<Void> reactive = jobs.flux().then().toFuture();

                assertThatThrownBy(jobs::blocking)
                        .isInstanceOfSatisfying(
                                LockNotAcquiredException.class,
                                e -> assertThat(e.isBusy()).isTrue())
                        .hasMessageContainingAll(pathOf("blocking"), "runNow()");
                assertThat(reactive).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("runNow()");
            } finally {
                runs.forEach(run -> run.result().complete("done"));
            }
        });
    }

    /** Retries the call, since a busy machine can take longer than a direct call waits. */
    private static void callUntilNotBusy(Jobs jobs) throws InterruptedException, ExecutionException {
        try {
            jobs.blocking();
        } catch (LockNotAcquiredException e) {
            callUntilNotBusy(jobs);
        }
    }

    @Test
    void aDirectCallHoldsTheLocksOfAllJobsOfItsMethod() {
        runner.withBean(Jobs.class).run(context -> {
            CompletableFuture<String> call = context.getBean(Jobs.class)
                    .mono()
                    .retry(5) // a busy machine may need several attempts
                    .toFuture();
            Work work = works.next();
            assertThat(List.of(isLocked("mono"), isLocked("second"))).containsOnly(true);
            work.result().complete("result");
            assertThat(call.get()).isEqualTo("result");
            soon().until(() -> !isLocked("mono") && !isLocked("second"));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"blocking", "mono"})
    void closingLetsARunFinishAndStartsNoOther(String name) {
        runner.withBean(Jobs.class).run(context -> {
            ScheduledJob job = job(context, name);
            job.runNow();
            Work work = works.next();
            job.runNow();
            JobInspector inspector = JobInspector.on(other);
            soon().until(() -> inspector.instanceCount(job.path()) == 1);
            BatonClient client = context.getBean(BatonClient.class);

            Thread closing =
                    new Thread(context.getSourceApplicationContext(ConfigurableApplicationContext.class)::close);
            closing.start();
            soon().until(() -> inspector.instanceCount(job.path()) == 0);
            client.sync("/");
            assertThat(work.result().complete("done")).as("not cancelled").isTrue();
            closing.join();

            assertThat(ended(name, 1).get(0).outcome()).isEqualTo(JobOutcome.DONE);
            assertThat(inspector.job(job.path()).status().runRequested()).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"blocking", "future", "mono"})
    void closingCancelsARunAfterTheTimeout(String name) {
        runner.withBean(Jobs.class)
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=20ms")
                .run(context -> {
                    job(context, name).runNow();
                    Work work = works.next();
                    context.close();
                    soon().until(work.result()::isCancelled);
                });
    }

    @Test
    void closingWaitsForARunEvenIfEventsAreDeliveredAsynchronously() {
        // Gives each listener its own thread, and a head start on the thread that closes the context.
        SimpleApplicationEventMulticaster events = new SimpleApplicationEventMulticaster();
        events.setTaskExecutor(listener -> {
            Thread thread = new Thread(listener);
            thread.start();
            soon().until(() -> !thread.isAlive() || isIn(thread, "awaitStop"));
        });
        runner.withBean(Jobs.class)
                .withBean("applicationEventMulticaster", SimpleApplicationEventMulticaster.class, () -> events)
                .run(context -> {
                    job(context, "blocking").runNow();
                    Work work = works.next();

                    Thread closing = new Thread(context::close);
                    closing.start();
                    soon().until(() -> !closing.isAlive() || isIn(closing, "awaitStop"));

                    assertThat(work.result().complete("done"))
                            .as("not cancelled")
                            .isTrue();
                    closing.join();
                    assertThat(ended("blocking", 1).get(0).outcome()).isEqualTo(JobOutcome.DONE);
                });
    }

    private static boolean isIn(Thread thread, String method) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals(method));
    }

    static class ReactiveJobs {
        @Autowired
        private Works works;

        @Autowired
        private ApplicationContext context;

        /** Returns a Mono that runs entirely on the subscribing thread and ignores interrupts. */
        @ClusterScheduled(name = "synchronous", fixedDelayString = TEN_YEARS)
        public Mono<Void> synchronous() {
            CompletableFuture<String> result = works.start(CurrentLease.get());
            return Flux.<Boolean>generate(sink -> sink.next(result.isDone()))
                    .takeUntil(done -> done)
                    .doOnCancel(() -> result.cancel(false))
                    .then();
        }

        /** Returns a Mono that blocks the subscribing thread, and consumes its interrupt. */
        @ClusterScheduled(name = "waiting", fixedDelayString = TEN_YEARS)
        public Mono<String> waiting() {
            return Mono.fromCallable(() -> works.start(CurrentLease.get()).get());
        }

        @ClusterScheduled(name = "fatal", fixedDelayString = TEN_YEARS)
        public Mono<Void> fatal() {
            return Mono.fromRunnable(() -> {
                throw new NoClassDefFoundError("Printer");
            });
        }

        @ClusterScheduled(name = "repeating", fixedDelayString = TEN_YEARS)
        public Mono<String> repeating() {
            if (works.followUp.getAndSet(Mono.empty()) != null) {
                return works.mono();
            }
            works.followUp.set(context.getBean(ReactiveJobs.class).repeating());
            return Mono.empty();
        }

        @ClusterScheduled(name = "paging", fixedDelayString = TEN_YEARS)
        public Mono<String> paging() {
            return works.mono()
                    .publishOn(Schedulers.parallel())
                    .flatMap(page -> page.equals("again")
                            ? context.getBean(ReactiveJobs.class).paging()
                            : Mono.just(page));
        }
    }

    @Test
    void losingTheLockCancelsASynchronousPublisher() {
        runner.withBean(ReactiveJobs.class).run(context -> {
            job(context, "synchronous").runNow();
            Work work = works.next();
            try {
                String lock = pathOf("synchronous") + "/lock";
                other.sync(lock);
                other.delete(lock + "/" + other.getChildren(lock).names().get(0));

                soon().until(work.result()::isCancelled);
            } finally {
                work.result().complete("stop");
            }
        });
    }

    @Test
    void cancellingEndsAPublisherThatBlocks() {
        runner.withBean(ReactiveJobs.class).run(context -> {
            job(context, "waiting").runNow();
            works.next();

            job(context, "waiting").cancel();

            assertThat(ended("waiting", 1).get(0).message()).isEqualTo("the run was cancelled");
        });
    }

    @Test
    void anErrorThatReactorTreatsAsFatalFailsARunOrACall() {
        runner.withBean(ReactiveJobs.class).run(context -> {
            job(context, "fatal").runNow();
            assertThat(ended("fatal", 1).get(0).message()).contains("NoClassDefFoundError");

            CompletableFuture<Void> call =
                    context.getBean(ReactiveJobs.class).fatal().toFuture();
            assertThat(call).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("Printer");
            soon().until(() -> !isLocked("fatal"));
        });
    }

    @Test
    void aPublisherThatARunCreatesTakesTheLockIfItIsSubscribedLater() {
        runner.withBean(ReactiveJobs.class).run(context -> {
            job(context, "repeating").runNow();
            JobRun run = ended("repeating", 1).get(0);

            CompletableFuture<String> call = works.followUp.get().toFuture();
            soon().until(() -> call.isDone() || !works.started.isEmpty());

            assertThat(call).isNotDone();
            Work work = works.next();
            assertThat(work.lease().fencingToken()).isGreaterThan(run.fencingToken());
            assertThat(isLocked("repeating")).isTrue();
            work.result().complete("done");
            assertThat(call).succeedsWithin(PATIENCE);
        });
    }

    @Test
    void aReactiveRunCanCallItsOwnMethodFromAnotherThread() {
        runner.withBean(ReactiveJobs.class).run(context -> {
            job(context, "paging").runNow();
            Work run = works.next();
            run.result().complete("again");

            Work nested = works.next();
            nested.result().complete("done");

            assertThat(nested.lease()).isSameAs(run.lease());
            assertThat(ended("paging", 1).get(0).outcome()).isEqualTo(JobOutcome.DONE);
        });
    }

    static class Retried {
        @Autowired
        private Works works;

        @ClusterScheduled(name = "retried", fixedDelayString = TEN_YEARS, maxAttempts = "${attempts:2}", backoff = "0")
        public CompletableFuture<String> work(JobContext run) {
            return works.start(run);
        }
    }

    @Test
    void aRetryHasTheSameDueTimeAndTheNextAttempt() {
        runner.withBean(Retried.class).run(context -> {
            job(context, "retried").runNow();
            Work first = works.next();
            first.result().completeExceptionally(new IllegalStateException("no paper"));
            Work second = works.next();
            second.result().complete("done");

            JobContext retry = (JobContext) second.lease();
            assertThat(retry.attempt()).isEqualTo(2);
            assertThat(retry.due()).isEqualTo(((JobContext) first.lease()).due());
            assertThat(ended("retried", 2))
                    .extracting(JobRun::outcome)
                    .containsExactly(JobOutcome.DONE, JobOutcome.FAILED);
        });
    }

    @Test
    void withJobsSwitchedOffNothingIsScheduledButADirectCallWorks() {
        runner.withBean(Jobs.class)
                .withPropertyValues("baton.jobs.enabled=false")
                .run(context -> {
                    CompletionStage<String> call = context.getBean(Jobs.class).future();
                    Work work = works.next();
                    assertThat(isLocked("future")).isTrue();
                    work.result().complete("done");

                    assertThat(call).succeedsWithin(PATIENCE).isEqualTo("done");
                    assertThat(JobInspector.on(other).jobs("/scopes/" + scope)).isEmpty();

                    // The instance can still operate a job that another one runs.
                    CompletableFuture<Boolean> manual = new CompletableFuture<>();
                    try (ScheduledJob elsewhere = DistributedScheduler.on(other, "/scopes/" + scope + "/jobs", "worker")
                            .schedule("future", Duration.ofDays(9_999), run -> manual.complete(run.isManual()))) {
                        elsewhere.pause();
                        context.getBean(BatonJobRegistry.class).get("future").runNow();
                        assertThat(manual).succeedsWithin(PATIENCE).isEqualTo(true);
                    }
                });
    }

    static class Leader {
        @Autowired
        private Works works;

        @LeaderOnly("leader")
        public CompletableFuture<String> future() {
            return works.start(CurrentLease.get());
        }

        @LeaderOnly("leader")
        public Mono<String> mono() {
            return works.mono();
        }
    }

    private static Function<Leader, CompletableFuture<String>> call(String kind) {
        return kind.equals("future") ? Leader::future : leader -> leader.mono().toFuture();
    }

    @ParameterizedTest
    @ValueSource(strings = {"future", "mono"})
    void theNextLeaderWaitsForTheResultOfALeaderMethod(String kind) {
        runner.withBean(Leader.class).run(context -> {
            Leader leader = context.getBean(Leader.class);
            CompletableFuture<String> result = call(kind).apply(leader);
            Work work = works.next();
            Leadership leadership = (Leadership) work.lease();
            try (LeaderLatch next = LeaderLatch.on(other, "/scopes/" + scope + "/leaders/leader")
                    .start()) {
                soon().until(() -> next.participants().size() == 2);
                next.requestRevocation();
                leadership.ended().get();

                assertThat(call(kind).apply(leader).get()).as("a skipped call").isNull();
                assertThat(other.exists(leadership.participantPath())).isPresent();
                work.result().complete("done");
                assertThat(result.get()).isEqualTo("done");
                assertThat(next.await(PATIENCE)).isTrue();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"future", "mono"})
    void theLossOfTheLeadershipCancelsTheResult(String kind) {
        runner.withBean(Leader.class).run(context -> {
            CompletableFuture<String> result = call(kind).apply(context.getBean(Leader.class));
            Work work = works.next();

            other.delete(((Leadership) work.lease()).participantPath());

            soon().until(work.result()::isCancelled);
            assertThatThrownBy(result::get).hasCauseInstanceOf(LockLostException.class);
        });
    }
}
