package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.Transaction;
import dev.baton.client.error.NoNodeException;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.Revoker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests the JDK lock adapter, multi-locks, cohorts, limits, revocation, fences and tasks. */
class LockFeaturesIT extends RecipeSuite {
    private static final Duration SOON = Duration.ofMillis(300);

    /**
     * CURATOR-337 and CURATOR-24.2: stale ownership records made a thread release locks that it did not
     * hold.
     */
    @ParameterizedTest
    @OnBackEnds(slow = true)
    void anOwnerWhoseLockWasLostAcquiresANewOne(BackEnd kind) throws Exception {
        Mutex locks = Mutex.on(client(kind), path);
        LockHandle first = locks.acquire(LIMIT);
        get(observer(kind).deleteAsync(first.participantPath()));
        assertThat(get(first.lost())).isEqualTo(LostReason.NODE_DELETED);
        LockHandle second = locks.acquire(LIMIT);
        assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
        first.release();
        assertHeld(second);
        CompletableFuture<LockHandle> cancelled = locks.acquireAsync(LIMIT);
        awaitChildren(kind, path, 2);
        cancelled.cancel(false);
        awaitChildren(kind, path, 1);
        assertHeld(second);
    }

    @ParameterizedTest
    @OnBackEnds
    void servesAsTheLockOfTheJdk(BackEnd kind) throws Exception {
        Lock lock = Mutex.on(client(kind), path).asJavaLock();
        Lock other = Mutex.on(client(kind), path).asJavaLock();
        lock.lock();
        assertThat(lock.tryLock()).isTrue();
        assertThat(other.tryLock()).isFalse();
        assertThat(other.tryLock(100, TimeUnit.MILLISECONDS)).isFalse();
        lock.unlock();
        assertThat(other.tryLock(0, TimeUnit.MILLISECONDS)).isFalse();
        CompletableFuture<Throwable> foreign = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            try {
                lock.unlock();
                foreign.complete(new AssertionError("unlocked by another thread"));
            } catch (IllegalMonitorStateException expected) {
                foreign.complete(expected);
            }
        });
        thread.start();
        assertThat(get(foreign)).isInstanceOf(IllegalMonitorStateException.class);
        lock.unlock();
        assertThat(other.tryLock(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThatThrownBy(lock::newCondition).isInstanceOf(UnsupportedOperationException.class);
        String node =
                get(Mutex.on(observer(kind), path).participantsAsync()).get(0).participantPath();
        get(observer(kind).deleteAsync(node));
        awaitChildren(kind, path, 0);
        // Until this client learns that its znode was deleted, tryLock re-enters the old lock; afterwards, tryLock
        // acquires the lock anew. Poll on this thread, since it owns the lock.
        await().pollInSameThread().atMost(LIMIT).until(() -> other.tryLock() && isNewAndUnlocked(kind, other));
        assertThatThrownBy(other::unlock).isInstanceOf(LockLostException.class);
        assertThatThrownBy(other::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    private boolean isNewAndUnlocked(BackEnd kind, Lock lock) throws Exception {
        boolean isNew = childCount(kind, path) == 1;
        lock.unlock();
        return isNew;
    }

    /**
     * A thread must not wait for itself if it uses a new lock object for each use, even through different views of a
     * client.
     */
    @ParameterizedTest
    @OnBackEnds
    void aThreadDoesNotWaitForItselfAtASecondLockObject(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        Mutex.on(client, path + "/lock").asJavaLock().lock();
        Lock again = Mutex.on(client.namespace(path), "/lock").asJavaLock();
        assertThat(again.tryLock()).isTrue();
        again.unlock();
        assertThat(childCount(kind, path + "/lock")).isEqualTo(1);
        Lock writer =
                DistributedReadWriteLock.on(client, path + "/rw").writeLock().asJavaLock();
        writer.lock();
        assertThat(DistributedReadWriteLock.on(client, path + "/rw")
                        .readLock()
                        .asJavaLock()
                        .tryLock())
                .as("the read lock is another lock")
                .isFalse();
        writer.unlock();
        again.unlock();
        awaitChildren(kind, path + "/lock", 0);
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void severalLocksAreAcquiredInOneOrderOrNotAtAll(BackEnd kind) throws Exception {
        BatonClient one = client(kind);
        BatonClient two = client(kind);
        MultiLock forward = MultiLock.of(List.of(Mutex.on(one, path + "/a"), Mutex.on(one, path + "/b")));
        MultiLock backward = MultiLock.of(List.of(Mutex.on(two, path + "/b"), Mutex.on(two, path + "/a")));
        List<CompletableFuture<Boolean>> turns = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            turns.add((i % 2 == 0 ? forward : backward).acquireAsync(LIMIT).thenApply(all -> {
                boolean held = all.isHeld() || all.state() == LockState.SUSPENDED;
                all.release();
                return held;
            }));
        }
        for (CompletableFuture<Boolean> turn : turns) {
            assertThat(get(turn)).isTrue();
        }
        LockHandle b = Mutex.on(one, path + "/b").acquire(LIMIT);
        assertThat(backward.tryAcquire()).isEmpty();
        assertThatThrownBy(() -> backward.acquire(SOON)).isInstanceOf(LockTimeoutException.class);
        awaitChildren(kind, path + "/a", 0);
        CompletableFuture<MultiLockHandle> waiting = backward.acquireAsync(LIMIT);
        awaitChildren(kind, path + "/a", 1);
        waiting.cancel(false);
        awaitChildren(kind, path + "/a", 0);
        b.release();
        MultiLockHandle all = forward.acquire(LIMIT);
        get(observer(kind)
                .deleteAsync(Mutex.on(one, path + "/b").participants().get(0).participantPath()));
        assertThat(get(all.lost())).isEqualTo(LostReason.NODE_DELETED);
        assertThat(all.state()).isEqualTo(LockState.LOST);
        awaitChildren(kind, path + "/a", 0);
        assertThatThrownBy(() -> MultiLock.of(List.of(Mutex.on(one, path), Mutex.on(two, path))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @OnBackEnds
    void aMultiLockIsReentrantAsAJavaLock(BackEnd kind) {
        BatonClient client = client(kind);
        Mutex a = Mutex.on(client, path + "/a");
        Mutex b = Mutex.on(client, path + "/b");
        Lock outer = MultiLock.of(List.of(a, b)).asJavaLock();
        Lock inner = MultiLock.of(List.of(b, a)).asJavaLock();

        assertThat(outer.tryLock()).isTrue();
        assertThat(inner.tryLock()).isTrue();
        inner.unlock();
        assertThat(b.tryAcquire()).isEmpty();
        outer.unlock();

        awaitChildren(kind, a.path(), 0);
        awaitChildren(kind, b.path(), 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void theClientOfAnyPartWaitsForTheTaskOfAMultiLock(BackEnd kind) throws Exception {
        BatonClient ofSecondPart = client(kind);
        Mutex rival = Mutex.on(client(kind), path + "/b");
        MultiLock both =
                MultiLock.of(List.of(Mutex.on(client(kind), path + "/a"), Mutex.on(ofSecondPart, rival.path())));

        assertThatThrownBy(() -> both.withLock(LIMIT, locks -> {
                    assertThat(locks.fencingToken(rival.path()))
                            .isEqualTo(rival.participants().get(0).fencingToken());
                    var closed = ofSecondPart.closeAsync();
                    assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
                    assertThat(rival.tryAcquire(SOON)).isEmpty();
                    return closed;
                }))
                .isInstanceOf(LockLostException.class)
                .hasNoCause();
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void aCohortPassesTheLockOnAndThenReleasesIt(BackEnd kind) throws Exception {
        int maxHandOvers = 5;
        CohortLock cohort = CohortLock.of(Mutex.on(client(kind), path), maxHandOvers);
        List<Long> tokens = new ArrayList<>();
        LockHandle first = cohort.acquire(LIMIT);
        CompletableFuture<LockHandle> other = Mutex.on(client(kind), path).acquireAsync(LIMIT);
        awaitChildren(kind, path, 2);
        List<CompletableFuture<LockHandle>> turns = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            turns.add(cohort.acquireAsync(LIMIT));
        }
        assertThat(childCount(kind, path)).as("one node for the process").isEqualTo(2);
        assertThat(turns).as("another member holds it").noneMatch(CompletableFuture::isDone);
        first.release();
        assertThat(first.state()).isEqualTo(LockState.RELEASED);
        for (int i = 0; i < turns.size(); i++) {
            if (i == maxHandOvers) {
                LockHandle otherHeld = get(other);
                assertThat(turns.get(i)).as("the other member is next").isNotDone();
                otherHeld.release();
            }
            LockHandle turn = get(turns.get(i));
            // a hand-over needs no request, so a second one would have happened by now
            assertThat(turns.stream().filter(CompletableFuture::isDone)).hasSize(i + 1);
            assertThat(other.isDone()).isEqualTo(i >= maxHandOvers);
            tokens.add(turn.fencingToken());
            turn.release();
        }
        assertThat(tokens.subList(0, maxHandOvers))
                .as("hand-overs before the other one")
                .containsOnly(first.fencingToken());
        assertThat(tokens).hasSize(40).isSorted();
        // Each znode is used by its first holder plus at most maxHandOvers more. It may be fewer if a broken connection
        // makes the cohort release the lock early.
        assertThat(tokens.stream().collect(Collectors.groupingBy(token -> token, Collectors.counting())))
                .allSatisfy((token, count) -> assertThat(count).isLessThanOrEqualTo(maxHandOvers + 1))
                .containsValue(maxHandOvers + 1L);
        awaitChildren(kind, path, 0);
        LockHandle held = Mutex.on(client(kind), path).acquire(LIMIT);
        assertThatThrownBy(() -> cohort.acquire(SOON)).isInstanceOf(LockTimeoutException.class);
        awaitChildren(kind, path, 1);
        assertThat(cohort.tryAcquire()).isEmpty();
        held.release();
        LockHandle lost = cohort.acquire(LIMIT);
        get(observer(kind).deleteAsync(lost.participantPath()));
        assertThat(get(lost.lost())).isEqualTo(LostReason.NODE_DELETED);
        assertHeld(cohort.acquire(LIMIT));
    }

    /**
     * In etcd-io/etcd#17470, a client kept renewing a lease although the code that used it had failed. Baton releases
     * such a lock only if it has a {@code maxHold} or a health check.
     */
    @ParameterizedTest
    @OnBackEnds
    void aLockIsGivenUpWhenItWasHeldTooLong(BackEnd kind) throws Exception {
        Mutex mutex = Mutex.on(client(kind), path, LockOptions.DEFAULT.withMaxHold(SOON));
        LockHandle held = mutex.acquire(LIMIT);
        CompletableFuture<Boolean> heldAtHandOver = new CompletableFuture<>();
        Mutex.on(client(kind), path)
                .acquireAsync(LIMIT)
                .thenAccept(next ->
                        heldAtHandOver.complete(held.isHeld() || !held.lost().isDone()));
        assertThat(get(heldAtHandOver)).isFalse();
        assertThat(get(held.lost())).isEqualTo(LostReason.HELD_TOO_LONG);
        LockHandle brief = Mutex.on(client(kind), path + "2", LockOptions.DEFAULT.withMaxHold(LIMIT))
                .acquire(LIMIT);
        get(brief.releaseAsync());
        assertThat(brief.state()).isEqualTo(LockState.RELEASED);
        assertThat(brief.lost()).isNotDone();
    }

    /**
     * A holder whose health check fails must stop its task and lose the lock, although its session is still alive. In
     * etcd-io/etcd#17470, a client kept renewing the lease of such a holder.
     */
    @ParameterizedTest
    @OnBackEnds
    void anUnhealthyHolderStopsItsTaskAndLosesTheLock(BackEnd kind) throws Exception {
        AtomicBoolean healthy = new AtomicBoolean(true);
        Duration often = Duration.ofMillis(20);
        Mutex mutex = Mutex.on(
                client(kind), path, LockOptions.DEFAULT.withHealthCheck(HealthCheck.polling(healthy::get, often)));
        LockHandle held = mutex.acquire(LIMIT);
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        CompletableFuture<LockContext> task = new CompletableFuture<>();
        CompletableFuture<Boolean> cancelledAtHandOver = new CompletableFuture<>();
        Mutex.on(client(kind), path).acquireAsync(LIMIT).thenAccept(next -> {
            // The task's cancellation actions run on another thread, so only its state can be checked at this point.
            cancelledAtHandOver.complete(task.isDone() && task.join().isCancelled());
            next.release();
        });
        awaitChildren(kind, path, 2);
        assertThatThrownBy(() -> held.run(context -> {
                    task.complete(context);
                    context.onCancel(() -> cancelled.complete(true));
                    healthy.set(false);
                    new CountDownLatch(1).await();
                    return null;
                }))
                .isInstanceOf(LockLostException.class);
        assertThat(get(held.lost())).isEqualTo(LostReason.UNHEALTHY);
        assertThat(get(cancelledAtHandOver)).isTrue();
        assertThat(cancelled).isDone();
        awaitChildren(kind, path, 0);

        CompletableFuture<Boolean> never = new CompletableFuture<>();
        closing(() -> never.complete(true));
        LockHandle hanging = Mutex.on(
                        client(kind),
                        path,
                        LockOptions.DEFAULT.withHealthCheck(
                                HealthCheck.polling(never::join, often).withTimeout(SOON)))
                .acquire(LIMIT);
        assertThat(get(hanging.lost())).isEqualTo(LostReason.UNHEALTHY);
    }

    @ParameterizedTest
    @OnBackEnds
    void aHolderLosesTheLockAfterTheRevocationGrace(BackEnd kind) throws Exception {
        LockHandle patient = Mutex.on(client(kind), path).acquire(LIMIT);
        assertThat(get(Mutex.on(client(kind), path).requestRevocationAsync())
                        .orElseThrow()
                        .fencingToken())
                .isEqualTo(patient.fencingToken());
        get(patient.revocationRequested());
        assertHeld(patient);
        patient.release();
        Mutex impatient = Mutex.on(client(kind), path, LockOptions.DEFAULT.withRevocationGrace(SOON));
        LockHandle held = impatient.acquire(LIMIT);
        assertThat(held.revocationRequested()).isNotDone();
        get(impatient.requestRevocationAsync());
        assertThat(get(held.lost())).isEqualTo(LostReason.REVOKED);
        awaitChildren(kind, path, 0);
        assertThat(get(impatient.requestRevocationAsync())).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds
    void aRequestForRevocationReachesAHolderWhileHoldersChange(BackEnd kind) throws Exception {
        AtomicBoolean finished = new AtomicBoolean();
        List<CompletableFuture<Void>> holders =
                List.of(takeTurns(client(kind), finished), takeTurns(client(kind), finished));
        try {
            for (int i = 0; i < 50; i++) {
                get(Mutex.on(observer(kind), path).requestRevocationAsync());
            }
        } finally {
            finished.set(true);
        }
        for (CompletableFuture<Void> holder : holders) {
            get(holder);
        }
    }

    /** Takes and releases the lock, and holds it for a few requests each time. */
    private CompletableFuture<Void> takeTurns(BatonClient client, AtomicBoolean finished) {
        return Mutex.on(client, path)
                .acquireAsync(LIMIT)
                .thenCompose(held -> client.syncAsync(path)
                        .thenCompose(first -> client.syncAsync(path))
                        .thenCompose(second -> client.syncAsync(path))
                        .thenRun(held::release))
                .thenCompose(released ->
                        finished.get() ? CompletableFuture.completedFuture(null) : takeTurns(client, finished));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void revocationIsSharedWithCurator(BackEnd kind) throws Exception {
        CuratorFramework curator = curator(kind);
        LockHandle held = Mutex.on(client(kind), path).acquire(LIMIT);
        Revoker.attemptRevoke(curator, held.participantPath());
        get(held.revocationRequested());
        held.release();
        InterProcessMutex theirs = new InterProcessMutex(curator, path);
        CountDownLatch asked = new CountDownLatch(1);
        theirs.makeRevocable(lock -> asked.countDown());
        theirs.acquire();
        get(Mutex.on(client(kind), path).requestRevocationAsync());
        assertThat(asked.await(30, TimeUnit.SECONDS)).isTrue();
        theirs.release();
    }

    /** In etcd-io/etcd#10811, a holder that was cut off continued to write. */
    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void aFencedTransactionFailsAfterTheRelease(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        LockHandle held = Mutex.on(client, path + "/lock").acquire(LIMIT);
        String data = path + "/data";
        get(client.createAsync(data, new byte[] {1}));
        Transaction write = client.transaction().setData(data, new byte[] {2});
        get(held.fence(write).commitAsync());
        // a request for revocation changes the version of the node, but the lock is still held
        get(Mutex.on(observer(kind), path + "/lock").requestRevocationAsync());
        get(held.fence(write).commitAsync());
        get(observer(kind).deleteAsync(held.participantPath()));
        assertThatThrownBy(() -> get(held.fence(client.transaction().setData(data, new byte[] {3}))
                        .commitAsync()))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(NoNodeException.class);
        assertThat(get(observer(kind).getDataAsync(data)).data()).containsExactly(2);
    }

    @ParameterizedTest
    @OnBackEnds
    void withLockReturnsTheResultAndReleases(BackEnd kind) throws Exception {
        FencedLock lock = Mutex.on(client(kind), path);
        long token = lock.withLock(LIMIT, context -> {
            assertThat(context.isHeld()).isTrue();
            assertThat(context.remainingLease()).isPositive();
            assertThat(lock.tryAcquire()).isEmpty();
            return context.fencingToken();
        });
        assertThat(token).isPositive();
        assertThatThrownBy(() -> lock.withLock(LIMIT, context -> {
                    throw new IllegalStateException("the work's own");
                }))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("the work's own");
        awaitChildren(kind, path, 0);
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }

    /** CURATOR-465: work continued although the client had lost the lock. */
    @ParameterizedTest
    @OnBackEnds(slow = true)
    @Tag("extended")
    void aTaskIsCancelledBeforeItsLeaseEnds(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        FencedLock lock = Mutex.on(client(link, SHORT_SESSION), path);
        CompletableFuture<LockContext> inside = new CompletableFuture<>();
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        AtomicBoolean cancelled = new AtomicBoolean();
        Thread worker = new Thread(() -> {
            try {
                lock.withLock(LIMIT, context -> {
                    context.onCancel(() -> cancelled.set(true));
                    inside.complete(context);
                    new CountDownLatch(1).await();
                    return null;
                });
                stopped.completeExceptionally(new AssertionError("not cancelled"));
            } catch (LockLostException expected) {
                stopped.complete(expected.getCause() instanceof InterruptedException
                        && expected.getStackTrace().length > 0
                        && cancelled.get()
                        && !Thread.currentThread().isInterrupted());
            } catch (InterruptedException | RuntimeException e) {
                stopped.completeExceptionally(e);
            }
        });
        worker.start();
        LockContext context = get(inside);
        CompletableFuture<Boolean> stoppedAtHandOver = new CompletableFuture<>();
        Mutex.on(client(kind), path).acquireAsync(LIMIT).thenRun(() -> stoppedAtHandOver.complete(stopped.isDone()));
        awaitChildren(kind, path, 2);
        link.blackHole();
        assertThat(get(stopped)).isTrue();
        assertThat(context.isCancelled()).isTrue();
        assertThat(get(stoppedAtHandOver))
                .as("stopped before the next was admitted")
                .isTrue();
    }

    /** A short disconnection must not cancel a task. */
    @ParameterizedTest
    @OnBackEnds
    void aTaskContinuesAfterAShortDisconnection(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        boolean held = Mutex.on(client, path).withLock(LIMIT, context -> {
            cut(link, client);
            context.requireHeld();
            link.heal();
            awaitAnswer(client);
            return !context.isCancelled();
        });
        assertThat(held).isTrue();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aCohortMemberIsFencedOffAfterItsHandOver(BackEnd on) throws Exception {
        BatonClient client = client(on);
        CohortLock cohort = CohortLock.of(Mutex.on(client, path), 64);
        LockHandle first = cohort.acquire(LIMIT);
        var waiting = cohort.acquireAsync(LIMIT);
        first.release();
        LockHandle second = get(waiting);

        assertThatThrownBy(() ->
                        first.fence(client.transaction().setData(path, null)).commit())
                .isInstanceOf(NoNodeException.class);
        second.fence(client.transaction().setData(path, null)).commit();
    }

    @ParameterizedTest
    @OnBackEnds
    void aMultiLockIdentifiesItsPartsByTheirServerPaths(BackEnd on) throws Exception {
        BatonClient client = client(on);
        Mutex billing = Mutex.on(client.namespace(path + "/billing"), "/z");
        BatonClient orders = client.namespace(path + "/orders");

        MultiLockHandle all = MultiLock.of(List.of(Mutex.on(orders, "/a"), CohortLock.of(billing, 1)))
                .acquire(LIMIT);
        assertThat(all.exclusiveHolds())
                .extracting(ExclusiveHold::serverPath)
                .containsExactly(path + "/billing/z", path + "/orders/a");
        all.release();

        MultiLockHandle namesakes =
                MultiLock.of(List.of(billing, Mutex.on(orders, "/z"))).acquire(LIMIT);
        assertThatThrownBy(() -> namesakes.fencingToken("/z")).hasMessageContaining("exclusiveHolds()");
        assertThatThrownBy(() -> MultiLock.of(List.of(billing, Mutex.on(client, path + "/billing/z"))))
                .hasMessageContaining("twice");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    @Tag("extended")
    void aJavaLockIsLostWhenItsLeaseRunsOut(BackEnd on) throws Exception {
        FaultProxy link = link(on);
        BatonClient client = client(link, SHORT_SESSION);
        JavaLock unlocked = Mutex.on(client, path + "/a").asJavaLock();
        JavaLock reentered = Mutex.on(client, path + "/b").asJavaLock();
        unlocked.lock();
        reentered.lock();
        LockHandle handle = reentered.handle();

        cut(link, client);
        await().atMost(LIMIT).until(() -> handle.remainingLease().isZero());

        assertThatThrownBy(unlocked::unlock).isInstanceOf(LockLostException.class);
        assertThat(reentered.tryLock(1, TimeUnit.MILLISECONDS)).isFalse();
        link.heal();
        get(handle.lost());
        awaitChildren(on, path + "/b", 0);
    }
}
