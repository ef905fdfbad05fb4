package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.LockTimeoutException;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * A lock timeout's message says what was blocking the acquisition. The client waits only briefly for that information,
 * so the tests retry if the server was too slow.
 */
class LockTimeoutIT extends RecipeSuite {
    private static final Duration SOON = Duration.ofMillis(100);

    private static void assertTimesOut(Callable<?> acquisition, String message) {
        assertTimesOut(acquisition, message, /* busy= */ true);
    }

    private static void assertTimesOut(Callable<?> acquisition, String message, boolean busy) {
        await().atMost(LIMIT)
                .pollInSameThread()
                .untilAsserted(() -> assertThatThrownBy(acquisition::call)
                        .isInstanceOfSatisfying(
                                LockTimeoutException.class,
                                e -> assertThat(e.isBusy()).isEqualTo(busy))
                        .hasMessageFindingMatch(message));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void namesAForeignHolderAndCountsTheWaiters(BackEnd on) throws Exception {
        LockOptions billing = LockOptions.DEFAULT.withOwner(LockOwner.of("billing", "pod-7"));
        BatonClient other = client(on);
        closing(Mutex.on(other, path + "/lock", billing).acquire(LIMIT));
        var waiter = Mutex.on(other, path + "/lock").acquireAsync(Duration.ofHours(1));
        awaitChildren(on, path + "/lock", 2);
        closing(DistributedSemaphore.on(other, path + "/permits", 1, billing).acquire(LIMIT));
        BatonClient client = client(on);

        String expected = "held by billing/pod-7 on host .* for at least \\d+ ms, 1 other is waiting.*crashed";
        assertTimesOut(() -> Mutex.on(client, path + "/lock").acquire(SOON), expected);
        assertTimesOut(
                () -> DistributedSemaphore.on(client, path + "/permits", 1).acquire(SOON),
                "1 requested, limit 1; the oldest permit is held by billing/pod-7 on host .* for at least \\d+ ms");
        assertTimesOut(() -> CohortLock.of(Mutex.on(client, path + "/lock"), 8).acquire(SOON), expected);
        assertTimesOut(() -> CohortLock.of(Mutex.on(client, path + "/lock"), 8).acquire(Duration.ofNanos(1)), expected);
        MultiLock several = MultiLock.of(List.of(Mutex.on(client, path + "/free"), Mutex.on(client, path + "/lock")));
        assertTimesOut(() -> several.acquire(SOON), expected);
        assertThat(waiter).isNotDone();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    @Tag("extended")
    void suspectsACrashOnlyOfAnotherProcessThatWasFirstThroughout(BackEnd on) throws Exception {
        BatonClient other = client(on);
        BatonClient client = client(on);
        LockHandle first = Mutex.on(other, path + "/lock").acquire(LIMIT);
        closing(DistributedSemaphore.on(other, path + "/permits", 1).acquire(LIMIT));

        String crash = "may have crashed.* about one session timeout \\(\\w+ for this client\\) after the crash";
        assertTimesOut(() -> Mutex.on(client, path + "/lock").acquire(SOON), crash);
        assertTimesOut(() -> CohortLock.of(Mutex.on(client, path + "/lock"), 8).acquire(SOON), crash);
        assertTimesOut(
                () -> DistributedSemaphore.on(client, path + "/permits", 1).acquire(SOON), crash);
        String slow = "why the holder takes so long";
        assertTimesOut(() -> acquireOnAnotherThread(Mutex.on(other, path + "/lock"), SOON), slow);

        var next = Mutex.on(other, path + "/lock").acquireAsync(LIMIT);
        awaitChildren(on, path + "/lock", 2);
        var waiting = Mutex.on(client, path + "/lock").acquireAsync(Duration.ofSeconds(1));
        await().atMost(LIMIT).until(() -> childCount(on, path + "/lock") == 3 || waiting.isDone());
        awaitAnswer(client);
        first.release();
        closing(get(next));
        // A stalled host may have let the wait expire before the handover.
        boolean handedOver = !waiting.isDone();
        assertThatThrownBy(() -> get(waiting)).hasMessageFindingMatch(handedOver ? slow : "");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    @Tag("extended")
    void doesNotSuspectAHolderThatHasOutlivedASessionTimeout(BackEnd on) throws Exception {
        closing(Mutex.on(client(on), path).acquire(LIMIT));
        BatonClient client = client(on.connectString(), SHORT_SESSION);
        assertTimesOut(() -> Mutex.on(client, path).acquire(SHORT_SESSION.plusSeconds(1)), "takes so long");
    }

    private static LockHandle acquireOnAnotherThread(Mutex mutex, Duration timeout) throws Exception {
        FutureTask<LockHandle> task = new FutureTask<>(() -> mutex.acquire(timeout));
        new Thread(task).start();
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw (Exception) e.getCause();
        }
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void tellsAThreadThatItWaitsForItself(BackEnd on) throws Exception {
        BatonClient client = client(on);
        closing(Mutex.on(client, path).acquire(LIMIT));

        assertTimesOut(() -> Mutex.on(client, path).acquire(SOON), "held by the calling thread itself.*not reentrant");
        assertTimesOut(
                () -> MultiLock.of(List.of(Mutex.on(client, path))).acquire(SOON), "held by the calling thread itself");
        CohortLock cohort = CohortLock.of(Mutex.on(client, path + "-cohort"), 8);
        closing(cohort.acquire(LIMIT));
        assertTimesOut(() -> cohort.acquire(SOON), "held by the calling thread itself");
        assertTimesOut(() -> Mutex.on(client, path + "-cohort").acquire(SOON), "held by this process");
        assertTimesOut(
                () -> CohortLock.of(Mutex.on(client, path), 8).acquire(SOON), "held by the calling thread itself");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void tellsAThreadThatItWaitsForItsOwnPermits(BackEnd on) throws Exception {
        DistributedSemaphore semaphore = DistributedSemaphore.on(client(on), path, 3);
        closing(semaphore.acquire(2, LIMIT));
        assertTimesOut(() -> semaphore.acquire(2, SOON), "every permit in use is held by the calling thread itself");

        closing(DistributedSemaphore.on(client(on), path, 3).acquire(LIMIT));
        assertTimesOut(() -> semaphore.acquire(SOON), "the calling thread itself holds 2");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void doesNotMistakeAThreadOfTheSameNameForTheCaller(BackEnd on) throws Exception {
        Mutex mutex = Mutex.on(client(on), path);
        String name = Thread.currentThread().getName();
        closing(get(CompletableFuture.supplyAsync(
                () -> mutex.tryAcquire().orElseThrow(), task -> new Thread(task, name).start())));

        assertTimesOut(() -> mutex.acquire(SOON), "held by this process, acquired on thread");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void namesTheMemberThatHoldsACohortLock(BackEnd on) throws Exception {
        CohortLock cohort = CohortLock.of(Mutex.on(client(on), path), 8);
        closing(get(CompletableFuture.supplyAsync(
                        () -> cohort.acquireAsync(LIMIT), task -> new Thread(task, "importer").start())
                .thenCompose(acquisition -> acquisition)));
        var waiter = cohort.acquireAsync(Duration.ofHours(1));

        assertTimesOut(() -> cohort.acquire(SOON), "thread 'importer' for at least \\d+ ms, 1 other is waiting");
        assertThat(waiter.cancel(false)).isTrue();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void saysThatThereIsNoConnection(BackEnd on) {
        FaultProxy link = link(on);
        link.refuse();
        BatonClient client = client(link, LONG_SESSION);

        assertNothingIsBusy(client, "no connection to the ensemble");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void aSilentServerDoesNotMakeALockBusy(BackEnd on) {
        FaultProxy link = link(on);
        BatonClient client = client(link, LONG_SESSION);
        assertThat(client.exists("/")).isPresent();
        link.blackHole();

        assertNothingIsBusy(client, "the server did not reply in time");
    }

    private void assertNothingIsBusy(BatonClient client, String message) {
        assertTimesOut(() -> Mutex.on(client, path).acquire(SOON), message, false);
        assertTimesOut(() -> CohortLock.of(Mutex.on(client, path), 8).acquire(SOON), message, false);
        assertTimesOut(() -> DistributedSemaphore.on(client, path, 1).acquire(SOON), message, false);
    }
}
