package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.RequestListener;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests locks with so many waiters in one client that they share their listings. */
class CrowdedLockIT extends RecipeSuite {

    private static final int CROWD = 40;

    private static List<CompletableFuture<LockHandle>> queueUp(
            int waiters, Supplier<CompletableFuture<LockHandle>> acquisition) {
        List<CompletableFuture<LockHandle>> line = new ArrayList<>();
        for (int i = 0; i < waiters; i++) {
            line.add(acquisition.get());
        }
        return line;
    }

    /** Takes each turn, and checks that nobody behind it has been admitted. */
    private static void serveInOrder(List<CompletableFuture<LockHandle>> line) throws Exception {
        for (int i = 0; i < line.size(); i++) {
            LockHandle held = get(line.get(i));
            assertThat(line.subList(i + 1, line.size())).noneMatch(CompletableFuture::isDone);
            held.release();
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aCrowdIsServedInOrderWithFewListings(BackEnd kind) throws Exception {
        AtomicInteger listings = new AtomicInteger();
        RequestListener listener =
                (operation, at, elapsedNanos, error) -> listings.addAndGet(operation.startsWith("getChildren") ? 1 : 0);
        BatonClient client = client(link(kind), LONG_SESSION, listener);
        FencedLock lock = DistributedReadWriteLock.on(client, path).writeLock();
        LockHandle first = lock.acquire(LIMIT);
        List<CompletableFuture<LockHandle>> line = queueUp(3 * CROWD, () -> lock.acquireAsync(LIMIT));

        first.release();
        serveInOrder(line);

        assertThat(listings).hasValueLessThan(CROWD);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void crowdsOfTwoClientsTakeTurnsInOrder(BackEnd kind) throws Exception {
        List<Mutex> locks = List.of(Mutex.on(client(kind), path), Mutex.on(client(kind), path));
        List<CompletableFuture<LockHandle>> line = new ArrayList<>();
        for (int run = 0; run < 12; run++) {
            Mutex lock = locks.get(run % 2);
            line.addAll(queueUp(run % 3 == 2 ? CROWD : 2, () -> lock.acquireAsync(LIMIT)));
            awaitChildren(kind, path, line.size());
        }
        for (int i = line.size() - 1; i > 0; i -= 7) {
            line.remove(i).cancel(false);
        }

        serveInOrder(line);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aCrowdDoesNotOvertakeCurator(BackEnd kind) throws Exception {
        Mutex lock = Mutex.on(client(kind), path);
        List<CompletableFuture<LockHandle>> before = queueUp(CROWD, () -> lock.acquireAsync(LIMIT));
        awaitChildren(kind, path, CROWD);
        InterProcessMutex theirs = new InterProcessMutex(curator(kind), path);
        CompletableFuture<Boolean> served = new CompletableFuture<>();
        Thread curator = new Thread(() -> {
            try {
                theirs.acquire();
                served.complete(true);
                theirs.release();
            } catch (Exception e) {
                served.completeExceptionally(e);
            }
        });
        curator.start();
        awaitChildren(kind, path, CROWD + 1);
        List<CompletableFuture<LockHandle>> after = queueUp(CROWD, () -> lock.acquireAsync(LIMIT));

        serveInOrder(before);

        get(after.get(0));
        assertThat(served).isCompletedWithValue(true);
        serveInOrder(after);
        curator.join();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aCrowdOfWritersWaitsForTheReaderOfADowngrade(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client, path);
        LockHandle writer = lock.writeLock().acquire(LIMIT);
        List<CompletableFuture<LockHandle>> line =
                queueUp(CROWD, () -> lock.writeLock().acquireAsync(LIMIT));
        awaitChildren(kind, path, CROWD + 1);

        LockHandle reader = lock.downgrade(writer);
        get(writer.releaseAsync());

        assertThatThrownBy(() -> lock.writeLock().acquire(Duration.ofMillis(100)))
                .isInstanceOf(LockTimeoutException.class);
        assertThat(line).noneMatch(CompletableFuture::isDone);
        reader.release();
        serveInOrder(line);
    }

    /** The simulator runs this test with random faults. */
    @ParameterizedTest
    @OnBackEnds
    void crowdsOfReadersAndWritersExcludeEachOtherAcrossALostConnection(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient cutOff = client(link, LONG_SESSION);
        List<DistributedReadWriteLock> locks =
                List.of(DistributedReadWriteLock.on(cutOff, path), DistributedReadWriteLock.on(client(kind), path));
        Map<LockHandle, Boolean> holders = new ConcurrentHashMap<>();
        List<CompletableFuture<?>> turns = new ArrayList<>();
        for (int i = 0; i < 3 * CROWD; i++) {
            DistributedReadWriteLock lock = locks.get(i % 5 == 0 ? 1 : 0);
            boolean writes = i % 4 < 2;
            turns.add((writes ? lock.writeLock() : lock.readLock())
                    .acquireAsync(LIMIT)
                    .thenCompose(held -> {
                        holders.put(held, writes);
                        holders.forEach((other, otherWrites) -> assertThat(
                                        other != held && (writes || otherWrites) && other.isHeld() && held.isHeld())
                                .as("%s and %s are both held", held, other)
                                .isFalse());
                        return cutOff.existsAsync(path)
                                .handle((stat, error) -> held)
                                .thenRun(held::release);
                    }));
        }

        get(turns.get(0));
        link.cut();

        for (CompletableFuture<?> turn : turns) {
            get(turn);
        }
        awaitChildren(kind, path, 0);
    }

    @Tag("extended")
    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void aLongHoldDoesNotRetainTheTurnsOfACohort(BackEnd kind) throws Exception {
        CohortLock lock = CohortLock.of(Mutex.on(client(kind), path), 100);
        List<CompletableFuture<LockHandle>> line = queueUp(4, () -> lock.acquireAsync(LIMIT));
        get(line.remove(0)).release();
        WeakReference<LockHandle> second = new WeakReference<>(get(line.get(0)));
        get(line.remove(0)).release();
        get(line.remove(0)).release();

        await().atMost(LIMIT).until(() -> {
            System.gc();
            return second.get() == null;
        });
        assertHeld(get(line.get(0)));
    }

    @Tag("extended")
    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void fourThousandWaitersAreServedAtLeastHalfAsFastAsThirtyTwo(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        Mutex mutex = Mutex.on(client, path + "/mutex");
        FencedLock writer = DistributedReadWriteLock.on(client, path + "/rw").writeLock();
        DistributedSemaphore semaphore = DistributedSemaphore.on(client, path + "/semaphore", 2);
        Duration patience = Duration.ofMinutes(5);
        List<Supplier<CompletableFuture<LockHandle>>> acquisitions = List.of(
                () -> mutex.acquireAsync(patience),
                () -> writer.acquireAsync(patience),
                () -> semaphore.acquireAsync(patience));

        for (Supplier<CompletableFuture<LockHandle>> acquisition : acquisitions) {
            // Repeat a failed comparison, because the load of the machine can change between the two runs.
            double slowdown = Double.MAX_VALUE;
            for (int attempt = 0; attempt < 3 && slowdown > 2; attempt++) {
                slowdown = nanosPerTurn(4_000, 2, acquisition) / nanosPerTurn(32, 50, acquisition);
            }
            assertThat(slowdown).isLessThanOrEqualTo(2);
        }
    }

    /** Returns the average time of a turn, for callers that queue again after each turn. */
    private static double nanosPerTurn(int callers, int rounds, Supplier<CompletableFuture<LockHandle>> acquisition) {
        long start = System.nanoTime();
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int caller = 0; caller < callers; caller++) {
            CompletableFuture<?> turns = CompletableFuture.completedFuture(null);
            for (int turn = 0; turn < rounds; turn++) {
                turns = turns.thenCompose(done -> acquisition.get().thenAccept(LockHandle::release));
            }
            all.add(turns);
        }
        all.forEach(CompletableFuture::join);
        return (double) (System.nanoTime() - start) / (callers * rounds);
    }
}
