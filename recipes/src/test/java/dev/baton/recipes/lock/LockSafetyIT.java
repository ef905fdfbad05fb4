package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests that no acquisition returns a lost lock, that no task starts under it, and that the client cancels running
 * tasks.
 */
class LockSafetyIT extends RecipeSuite {
    private static final Duration SOON = Duration.ofMillis(100);

    @ParameterizedTest
    @OnBackEnds
    void severalLocksOfWhichOneIsLostMeanwhileAreNotAcquired(BackEnd kind) throws Exception {
        LockHandle b = Mutex.on(client(kind), path + "/b").acquire(LIMIT);
        Mutex a = Mutex.on(client(kind), path + "/a");
        CompletableFuture<MultiLockHandle> waiting =
                MultiLock.of(List.of(a, Mutex.on(client(kind), path + "/b"))).acquireAsync(LIMIT.multipliedBy(10));
        awaitChildren(kind, path + "/b", 2);
        get(observer(kind).deleteAsync(get(a.participantsAsync()).get(0).participantPath()));
        assertThatThrownBy(() -> get(waiting)).cause().isInstanceOf(LockLostException.class);
        awaitChildren(kind, path + "/b", 1);
        assertHeld(b);
    }

    @ParameterizedTest
    @OnBackEnds
    void noTaskStartsUnderALostLock(BackEnd kind) throws Exception {
        LockHandle held = Mutex.on(client(kind), path).acquire(LIMIT);
        get(observer(kind).deleteAsync(held.participantPath()));
        assertThat(get(held.lost())).isEqualTo(LostReason.NODE_DELETED);
        AtomicBoolean begun = new AtomicBoolean();
        assertThatThrownBy(() -> held.run(context -> {
                    begun.set(true);
                    return null;
                }))
                .isInstanceOf(LockLostException.class);
        assertThat(begun).isFalse();
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }

    @ParameterizedTest
    @OnBackEnds
    void aFailedCancelActionDoesNotStopTheOthers(BackEnd kind) throws Exception {
        LockHandle held = Mutex.on(client(kind), path).acquire(LIMIT);
        AtomicBoolean told = new AtomicBoolean();
        AtomicBoolean interrupted = new AtomicBoolean();
        assertThatThrownBy(() -> held.run(context -> {
                    context.onCancel(() -> {
                        throw new IllegalStateException("on purpose");
                    });
                    context.onCancel(() -> told.set(true));
                    var unused = observer(kind).deleteAsync(held.participantPath());
                    try {
                        return new CountDownLatch(1).await(20, TimeUnit.SECONDS);
                    } catch (InterruptedException e) {
                        interrupted.set(true);
                        throw e;
                    }
                }))
                .isInstanceOf(LockLostException.class);
        assertThat(told).isTrue();
        assertThat(interrupted).isTrue();
    }

    /**
     * A lock must still be given up in time if the application blocks the JDK's common pool, here on a simulated host
     * with two processors.
     */
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aLockEndsInTimeWhileTheCommonPoolIsBlocked(BackEnd kind) throws Exception {
        int threads = Math.max(1, ForkJoinPool.getCommonPoolParallelism());
        CountDownLatch blocked = new CountDownLatch(threads);
        CountDownLatch over = new CountDownLatch(1);
        for (int i = 0; i < threads; i++) {
            ForkJoinPool.commonPool().execute(() -> {
                blocked.countDown();
                await(over);
            });
        }
        try {
            assertThat(blocked.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            LockHandle held = Mutex.on(client(kind), path, LockOptions.DEFAULT.withMaxHold(SOON))
                    .acquire(LIMIT);
            assertThat(get(held.lost())).isEqualTo(LostReason.HELD_TOO_LONG);
        } finally {
            over.countDown();
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void aCohortReleasesTheLockAfterARequestForRevocation(BackEnd kind) throws Exception {
        CohortLock cohort = CohortLock.of(Mutex.on(client(kind), path), 1_000);
        Mutex other = Mutex.on(client(kind), path);
        LockHandle first = cohort.acquire(LIMIT);
        CompletableFuture<LockHandle> theirs = other.acquireAsync(LIMIT);
        awaitChildren(kind, path, 2);
        CompletableFuture<LockHandle> next = cohort.acquireAsync(LIMIT);
        get(other.requestRevocationAsync());
        get(first.revocationRequested());
        assertHeld(first); // the holder may ignore a revocation request
        first.release();
        // Check right away: a hand-over would have reached the next member immediately.
        assertThat(next).isNotDone();
        get(theirs).release();
        assertThat(get(next).fencingToken()).isGreaterThan(get(theirs).fencingToken());
    }

    /** The process has no valid lease on the lock, so the next member must acquire it from the ensemble. */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    @Tag("extended")
    void aCohortDoesNotPassOnASuspendedLock(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_SUSPEND);
        CohortLock cohort = CohortLock.of(Mutex.on(client, path), 1_000, LIMIT);
        LockHandle first = cohort.acquire(LIMIT);
        CompletableFuture<Boolean> heldWhenGiven = cohort.acquireAsync(LIMIT).thenApply(LockHandle::isHeld);
        cutUntilLeaseEnds(link, client);
        first.release();
        link.heal();
        assertThat(get(heldWhenGiven)).isTrue();
    }

    /** The next member would be told to stop almost as soon as it had started. */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    @Tag("extended")
    void aCohortDoesNotPassOnALockWhoseLeaseIsAboutToEnd(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_SUSPEND);
        CohortLock cohort = CohortLock.of(Mutex.on(client, path), 1_000, LIMIT);
        LockHandle first = cohort.acquire(LIMIT);
        CompletableFuture<LockHandle> next = cohort.acquireAsync(LIMIT);
        cut(link, client);
        Awaitility.await()
                .atMost(LIMIT)
                .until(() -> first.remainingLease().compareTo(SESSION_TO_SUSPEND.dividedBy(7)) < 0);
        first.release();
        link.heal();
        assertThat(get(next).fencingToken()).isGreaterThan(first.fencingToken());
    }

    @ParameterizedTest
    // not simulated: the work would take no virtual time, so the time limit would never be reached
    @OnBackEnds(slow = true, simulated = false)
    void aBusyCohortReleasesTheLockAfterItsTime(BackEnd kind) throws Exception {
        CohortLock cohort = CohortLock.of(Mutex.on(client(kind), path), Integer.MAX_VALUE, SOON);
        AtomicBoolean enough = new AtomicBoolean();
        CountDownLatch turns = new CountDownLatch(100);
        // Use two threads, so that one is always waiting when the other releases the lock.
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            threads.execute(() -> takeTurns(cohort, turns, enough));
            threads.execute(() -> takeTurns(cohort, turns, enough));
            assertThat(turns.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            get(Mutex.on(client(kind), path).acquireAsync(LIMIT)).release();
        } finally {
            enough.set(true);
            threads.shutdown();
        }
    }

    private static void takeTurns(CohortLock cohort, CountDownLatch turns, AtomicBoolean enough) {
        cohort.acquireAsync(LIMIT).thenAccept(handle -> {
            turns.countDown();
            if (!enough.get()) {
                takeTurns(cohort, turns, enough);
            }
            handle.release();
        });
    }

    @ParameterizedTest
    @OnBackEnds
    void theOwnerIsKnownAfterARequestForRevocation(BackEnd kind) throws Exception {
        LockOptions options = LockOptions.DEFAULT.withOwner(LockOwner.of("billing", "pod-7"));
        LockHandle held = Mutex.on(client(kind), path, options).acquire(LIMIT);
        Mutex other = Mutex.on(client(kind), path);
        get(other.requestRevocationAsync());
        get(held.revocationRequested());
        LockOwner owner =
                get(other.requestRevocationAsync()).orElseThrow().owner().orElseThrow();
        assertThat(owner.service()).isEqualTo("billing");
        assertThat(owner.host()).isNotEmpty();
        assertThat(get(other.participantsAsync()).get(0).owner()).contains(owner);
        assertHeld(held);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aMultiLockWaitsForOneLockAtATimeUntilItIsCancelled(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        Mutex first = Mutex.on(client, path + "/a");
        Mutex second = Mutex.on(client, path + "/b");
        closing(first.acquire(LIMIT));

        CompletableFuture<MultiLockHandle> both =
                MultiLock.of(List.of(second, first)).acquireAsync(LIMIT);
        awaitChildren(kind, first.path(), 2);
        assertThat(second.participants()).isEmpty();

        both.cancel(false);
        awaitChildren(kind, first.path(), 1);
    }
}
