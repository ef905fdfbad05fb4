package dev.baton.recipes.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests the task of {@link LeaderLatch#runWhileLeader(LeaderTask)}: when it runs, and what happens when it returns,
 * fails or is late.
 */
class LeaderTaskIT extends RecipeSuite {
    private static final Duration OFTEN = Duration.ofMillis(20);
    private static final Duration SOON = Duration.ofMillis(300);

    /** A task that ignores interrupts until the test releases it. */
    private static final class StubbornWork implements LeaderTask {
        private final CompletableFuture<Leadership> begun = new CompletableFuture<>();
        private final CompletableFuture<Void> interrupted = new CompletableFuture<>();
        private final CountDownLatch end = new CountDownLatch(1);

        @Override
        public void lead(Leadership leadership) {
            begun.complete(leadership);
            while (end.getCount() > 0) {
                try {
                    end.await();
                } catch (InterruptedException e) {
                    interrupted.complete(null);
                }
            }
        }
    }

    private final StubbornWork work = new StubbornWork();

    private ExecutorService threads() {
        ExecutorService threads = Executors.newCachedThreadPool();
        closing((AutoCloseable) threads::shutdownNow);
        closing((AutoCloseable) work.end::countDown);
        return threads;
    }

    private LeaderLatch leader(BatonClient client, LeaderOptions options) {
        closing((AutoCloseable) work.end::countDown);
        return closing(LeaderLatch.on(client, path, options)).runWhileLeader(work);
    }

    private LeaderLatch nextInLine(BackEnd kind) {
        LeaderLatch next = closing(LeaderLatch.on(client(kind), path, LeaderOptions.of("next")))
                .start();
        awaitChildren(kind, path, 2);
        return next;
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void noOtherLeaderIsElectedAfterCloseUntilTheTaskReturns(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        LeaderLatch latch = leader(client, LeaderOptions.of("one"));
        Leadership leadership = get(work.begun);
        LeaderLatch next = nextInLine(kind);
        CompletableFuture<Void> closed = latch.closeAsync();
        get(work.interrupted);
        assertThat(get(leadership.ended())).isEqualTo(EndReason.CLOSED);
        assertThat(leadership.isHeld()).isFalse();
        assertThat(get(client.existsAsync(leadership.participantPath())))
                .as("the node")
                .isPresent();
        assertThat(closed).isNotDone();
        assertThat(next.isLeader()).isFalse();
        work.end.countDown();
        get(closed);
        assertThat(get(next.elected()).fencingToken()).isGreaterThan(leadership.fencingToken());
    }

    @ParameterizedTest
    @OnBackEnds
    void noOtherLeaderIsElectedAfterAResignationUntilTheTaskReturns(BackEnd kind) throws Exception {
        closing((AutoCloseable) work.end::countDown);
        LeaderLatch latch = closing(LeaderLatch.on(client(kind), path, LeaderOptions.of("one")));
        CompletableFuture<Leadership> elected = new CompletableFuture<>();
        CompletableFuture<EndReason> revoked = new CompletableFuture<>();
        latch.addListener(new LeaderListener() {
            @Override
            public void onElected(Leadership leadership) {
                elected.complete(leadership);
            }

            @Override
            public void onEnded(Leadership leadership, EndReason reason) {
                revoked.complete(reason);
            }
        });
        latch.resign(Duration.ofHours(1)); // no effect, since it is not the leader
        latch.runWhileLeader(work);
        assertThat(get(work.begun)).isSameAs(get(elected));
        LeaderLatch next = nextInLine(kind);
        latch.resign(Duration.ofHours(1));
        assertThat(get(revoked)).isEqualTo(EndReason.RESIGNED);
        get(work.interrupted);
        assertThat(next.isLeader()).isFalse();
        work.end.countDown();
        get(next.elected());
        awaitChildren(kind, path, 1);
        next.resign(Duration.ZERO);
        assertThat(get(next.elected()).isHeld()).as("the only participant").isTrue();
    }

    @ParameterizedTest
    @OnBackEnds
    void aRequestForRevocationInterruptsTheTask(BackEnd kind) throws Exception {
        LeaderLatch latch = leader(client(kind), LeaderOptions.of("one"));
        Leadership leadership = get(work.begun);
        LeaderLatch next = nextInLine(kind);
        assertThat(get(latch.requestRevocationAsync()).orElseThrow().fencingToken())
                .isEqualTo(leadership.fencingToken());
        assertThat(get(leadership.ended())).isEqualTo(EndReason.PREEMPTED);
        get(work.interrupted);
        work.end.countDown();
        get(next.elected());
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    void noOtherLeaderIsElectedAfterAFailedHealthCheckUntilTheTaskReturns(BackEnd kind) throws Exception {
        AtomicBoolean healthy = new AtomicBoolean(true);
        BatonClient client = client(kind);
        leader(client, LeaderOptions.of("one").withHealthCheck(HealthCheck.polling(healthy::get, OFTEN)));
        Leadership leadership = get(work.begun);
        LeaderLatch next = nextInLine(kind);
        healthy.set(false);
        get(work.interrupted);
        assertThat(get(leadership.ended())).isEqualTo(EndReason.UNHEALTHY);
        assertThat(get(client.existsAsync(leadership.participantPath())))
                .as("the node")
                .isPresent();
        assertThat(next.isLeader()).isFalse();
        work.end.countDown();
        get(next.elected());
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    void anotherLeaderIsElectedAfterALostSessionWhileTheTaskRuns(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        LeaderLatch latch = leader(client, LeaderOptions.of("one"));
        Leadership leadership = get(work.begun);
        LeaderLatch next = nextInLine(kind);
        loseSession(kind, link, client);
        get(next.elected());
        assertThat(get(leadership.ended())).isEqualTo(EndReason.SESSION_LOST);
        get(work.interrupted);
        CompletableFuture<Void> closed = latch.closeAsync();
        get(closed);
        assertThat(work.end.getCount()).as("the task still runs").isOne();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    @Tag("extended")
    void aTaskThatEndsWithTheLeaseHasNotResigned(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SHORT_SESSION);
        CompletableFuture<Leadership> begun = new CompletableFuture<>();
        closing(LeaderLatch.on(client, path)).runWhileLeader(leadership -> {
            begun.complete(leadership);
            new CountDownLatch(1).await(); // block until the latch interrupts the task
        });
        Leadership leadership = get(begun);
        cut(link, client);
        assertThat(get(leadership.ended())).isEqualTo(EndReason.LEASE_EXPIRING);
        link.heal();
    }

    @ParameterizedTest
    @OnBackEnds
    void aLatchTakesPartAgainWhenItsTaskHasReturned(BackEnd kind) throws Exception {
        leader(client(kind), LeaderOptions.of("one"));
        Leadership leadership = get(work.begun);
        LeaderLatch next = nextInLine(kind);
        get(observer(kind).deleteAsync(leadership.participantPath()));
        get(work.interrupted);
        get(next.elected());
        assertThat(childCount(kind, path)).as("the next leader alone").isOne();
        work.end.countDown();
        awaitChildren(kind, path, 2);
    }

    @ParameterizedTest
    @OnBackEnds
    void anotherLeaderIsElectedAfterTheRevocationGrace(BackEnd kind) throws Exception {
        LeaderLatch latch = leader(client(kind), LeaderOptions.of("one").withRevocationGrace(SOON));
        Leadership leadership = get(work.begun);
        LeaderLatch next = nextInLine(kind);
        latch.resign(Duration.ZERO);
        get(work.interrupted);
        assertThat(get(leadership.ended())).isEqualTo(EndReason.RESIGNED);
        assertThat(get(next.elected()).fencingToken()).isGreaterThan(leadership.fencingToken());
        assertThat(childCount(kind, path)).as("the next leader alone").isOne();
        work.end.countDown();
        awaitChildren(kind, path, 2);
        get(next.closeAsync());
        awaitChildren(kind, path, 1);
    }

    @ParameterizedTest
    @OnBackEnds
    void closeWaitsForTheTaskNoLongerThanTheRevocationGrace(BackEnd kind) throws Exception {
        LeaderLatch latch = leader(client(kind), LeaderOptions.of("one").withRevocationGrace(SOON));
        Leadership leadership = get(work.begun);
        get(latch.closeAsync());
        assertThat(get(leadership.ended())).isEqualTo(EndReason.CLOSED);
        assertThat(work.end.getCount()).as("the task still runs").isOne();
        awaitChildren(kind, path, 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void aTaskThatReturnsEndsTheLeadershipAndRunsAgain(BackEnd kind) throws Exception {
        List<Long> tokens = new CopyOnWriteArrayList<>();
        List<EndReason> reasons = new CopyOnWriteArrayList<>();
        LeaderLatch latch = closing(LeaderLatch.on(client(kind), path));
        latch.addListener(leadership -> {}, reasons::add);
        latch.runWhileLeader(leadership -> tokens.add(leadership.fencingToken()));
        await().atMost(LIMIT).until(() -> tokens.size() >= 3);
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        assertThat(reasons).isNotEmpty().containsOnly(EndReason.RESIGNED);
    }

    @ParameterizedTest
    @OnBackEnds
    void aTaskThatThrowsEndsTheLeadershipAndRunsAgainAfterAPause(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        List<List<Long>> tasks = List.of(
                startsOfFailingTask(client, path + "/failed", new IllegalStateException("thrown by the test")),
                startsOfFailingTask(client, path + "/interrupted", new InterruptedException("not by the latch")));
        for (List<Long> startNanos : tasks) {
            await().atMost(LIMIT).until(() -> startNanos.size() >= 2);
            assertThat(Duration.ofNanos(startNanos.get(1) - startNanos.get(0))).isGreaterThan(Duration.ofMillis(900));
        }
    }

    private List<Long> startsOfFailingTask(BatonClient client, String election, Exception failure) {
        List<Long> startNanos = new CopyOnWriteArrayList<>();
        closing(LeaderLatch.on(client, election)).runWhileLeader(leadership -> {
            startNanos.add(System.nanoTime());
            throw failure;
        });
        return startNanos;
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    void closeDoesNotWaitForATaskThatHasNotBegun(BackEnd kind) throws Exception {
        CompletableFuture<Runnable> kept = new CompletableFuture<>();
        LeaderLatch latch = closing(LeaderLatch.on(client(kind), path, LeaderOptions.of("one")))
                .runWhileLeader(work, kept::complete);
        Runnable task = get(kept);
        get(latch.closeAsync());
        awaitChildren(kind, path, 0);
        task.run();
        assertThat(work.begun).isNotDone();
    }

    /**
     * A task that the executor rejects must end the leadership. Otherwise a briefly saturated executor would leave a
     * leader that never runs its task.
     */
    @ParameterizedTest
    @OnBackEnds(slow = true)
    void aRejectedTaskEndsTheLeadershipAndRunsLater(BackEnd kind) throws Exception {
        ExecutorService threads = threads();
        AtomicBoolean full = new AtomicBoolean(true);
        LeaderLatch other = closing(LeaderLatch.on(client(kind), path, LeaderOptions.of("other")));
        CompletableFuture<Void> refused = new CompletableFuture<>();
        closing(LeaderLatch.on(client(kind), path, LeaderOptions.of("one"))).runWhileLeader(work, task -> {
            if (full.get()) {
                refused.complete(null);
                throw new RejectedExecutionException("full");
            }
            threads.execute(task);
        });
        get(refused);
        get(other.start().elected());
        full.set(false);
        awaitChildren(kind, path, 2);
        get(other.closeAsync());
        assertThat(get(work.begun).isHeld()).isTrue();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aFailedTaskIsAnErrorUnlessItWasToldToStop(BackEnd kind) throws Exception {
        CapturedLog log = closing(new CapturedLog(LeaderLatch.class.getPackageName()));
        BatonClient client = client(kind);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        LeaderLatch stopping = closing(LeaderLatch.on(client, path, LeaderOptions.of("stopping")));
        stopping.runWhileLeader(
                leadership -> {
                    begun.complete(null);
                    try {
                        new CompletableFuture<Void>().get();
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                },
                threads());
        get(begun);
        get(stopping.closeAsync());
        assertThat(log.errorsWith(path)).isEmpty();

        closing(LeaderLatch.on(client, path, LeaderOptions.of("failing")))
                .runWhileLeader(
                        leadership -> {
                            throw new IllegalStateException("thrown by the test");
                        },
                        threads());
        await().atMost(LIMIT).until(() -> !log.errorsWith(path).isEmpty());
    }
}
