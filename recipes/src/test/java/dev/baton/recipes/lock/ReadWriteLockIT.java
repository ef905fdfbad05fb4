package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests {@link DistributedReadWriteLock} on both servers, alone and together with Curator's clients. */
class ReadWriteLockIT extends RecipeSuite {
    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void readersShareAndWritersDoNot(BackEnd kind) throws Exception {
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client(kind), path);
        DistributedReadWriteLock other = DistributedReadWriteLock.on(client(kind), path);
        LockHandle first = lock.readLock().acquire(LIMIT);
        LockHandle second = other.readLock().acquire(LIMIT);
        assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
        assertThat(other.writeLock().tryAcquire()).isEmpty();
        CompletableFuture<LockHandle> writer = other.writeLock().acquireAsync(LIMIT);
        awaitChildren(kind, path, 3);
        assertThat(lock.readLock().tryAcquire())
                .as("a reader behind a waiting writer")
                .isEmpty();
        CompletableFuture<LockHandle> late = lock.readLock().acquireAsync(LIMIT);
        awaitChildren(kind, path, 4);
        first.release();
        awaitChildren(kind, path, 3);
        assertThat(writer).isNotDone();
        second.release();
        LockHandle writing = get(writer);
        assertThat(writing.fencingToken()).isGreaterThan(second.fencingToken());
        assertThat(late).isNotDone();
        writing.release();
        assertThat(get(late).fencingToken()).isGreaterThan(writing.fencingToken());
        get(get(late).releaseAsync());
        awaitChildren(kind, path, 0);
    }

    /**
     * CURATOR-621: after a downgrade, a waiting writer acquired the lock while the reader still held it.
     */
    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void aDowngradedWriterKeepsWritersOut(BackEnd kind) throws Exception {
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client(kind), path);
        DistributedReadWriteLock other = DistributedReadWriteLock.on(client(kind), path);
        LockHandle writer = lock.writeLock().acquire(LIMIT);
        CompletableFuture<LockHandle> waitingWriter = other.writeLock().acquireAsync(LIMIT);
        awaitChildren(kind, path, 2);
        LockHandle reader = get(lock.downgradeAsync(writer));
        awaitChildren(kind, path, 2);
        assertHeld(reader);
        assertThat(writer.isHeld()).isFalse();
        assertThat(reader.fencingToken()).isEqualTo(writer.fencingToken());
        assertThat(other.readLock().tryAcquire())
                .as("behind the waiting writer")
                .isEmpty();
        assertThat(waitingWriter).isNotDone();
        assertThat(get(lock.participantsAsync()))
                .first()
                .matches(first -> first.participantPath().equals(reader.participantPath()));
        reader.release();
        assertHeld(get(waitingWriter));
    }

    /**
     * A downgraded lock must still exclude waiting writers of the same client, even if the downgrade was made through a
     * lock object on another view of that client.
     */
    @ParameterizedTest
    @OnBackEnds
    void aWriterDowngradedByAnotherObjectExcludesWriters(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client, path);
        LockHandle writer = lock.writeLock().acquire(LIMIT);
        CompletableFuture<LockHandle> waitingWriter = lock.writeLock().acquireAsync(LIMIT);
        awaitChildren(kind, path, 2);
        LockHandle reader =
                get(DistributedReadWriteLock.on(client.namespace("/"), path).downgradeAsync(writer));
        get(writer.releaseAsync());
        get(client.syncAsync(path));
        assertHeld(reader);
        assertThat(waitingWriter).isNotDone();
        reader.release();
        assertHeld(get(waitingWriter));
    }

    @ParameterizedTest
    @OnBackEnds
    void aLostLockCannotBeDowngraded(BackEnd kind) throws Exception {
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client(kind), path);
        LockHandle writer = lock.writeLock().acquire(LIMIT);
        get(observer(kind).deleteAsync(writer.participantPath()));
        assertThatThrownBy(() -> get(lock.downgradeAsync(writer)))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(LockLostException.class);
        awaitChildren(kind, path, 0);
        LockHandle reader = lock.readLock().acquire(LIMIT);
        assertThatThrownBy(() -> lock.downgradeAsync(reader)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @OnBackEnds
    void aDowngradeOutlastsBrokenConnections(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client(link, LONG_SESSION), path);
        for (int round = 0; round < 12; round++) {
            LockHandle writer = lock.writeLock().acquire(LIMIT);
            link.cutAfterBytes(Direction.TO_CLIENT, round * 11L);
            LockHandle reader = get(lock.downgradeAsync(writer));
            assertThat(reader.fencingToken()).isEqualTo(writer.fencingToken());
            get(reader.releaseAsync());
        }
        link.heal();
        awaitChildren(kind, path, 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void participantsHaveTheirOwners(BackEnd kind) throws Exception {
        LockOptions options = LockOptions.DEFAULT.withOwner(LockOwner.of("bil ling%", "pod-7"));
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client(kind), path, options);
        LockHandle writer = lock.writeLock().acquire(LIMIT);
        var participants = get(lock.participantsAsync());
        assertThat(participants).hasSize(1);
        assertThat(participants.get(0).fencingToken()).isEqualTo(writer.fencingToken());
        assertThat(participants.get(0).sessionId()).isEqualTo(writer.sessionId());
        assertThat(DistributedReadWriteLock.isWriter(participants.get(0))).isTrue();
        LockOwner owner = participants.get(0).owner().orElseThrow();
        assertThat(owner.service()).isEqualTo("bil ling%");
        assertThat(owner.instance()).isEqualTo("pod-7");
        assertThat(owner.pid()).isEqualTo(ProcessHandle.current().pid());
        assertThat(owner.thread()).isEqualTo(Thread.currentThread().getName());
    }

    /** A revocation request must reach all holders, since one of two readers releasing the lock is not enough. */
    @ParameterizedTest
    @OnBackEnds
    void readersAndWritersReceiveRequestsForRevocation(BackEnd kind) throws Exception {
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client(kind), path);
        DistributedReadWriteLock other = DistributedReadWriteLock.on(
                client(kind), path, LockOptions.DEFAULT.withRevocationGrace(Duration.ofMillis(300)));
        LockHandle patient = lock.readLock().acquire(LIMIT);
        LockHandle impatient = other.readLock().acquire(LIMIT);
        CompletableFuture<LockHandle> writer = other.writeLock().acquireAsync(LIMIT);
        awaitChildren(kind, path, 3);
        List<LockParticipant> participants = get(other.participantsAsync());
        for (LockParticipant reader : participants.subList(0, 2)) {
            assertThat(DistributedReadWriteLock.isWriter(reader)).isFalse();
            assertThat(get(other.requestRevocationAsync(reader))).contains(reader);
        }
        assertThat(get(impatient.lost())).isEqualTo(LostReason.REVOKED);
        get(patient.revocationRequested());
        assertHeld(patient); // the holder may ignore a revocation request
        assertThat(writer).isNotDone();
        patient.release();
        LockHandle writing = get(writer);
        assertThat(writing.revocationRequested()).isNotDone();
        await("only the writer is seen")
                .atMost(LIMIT)
                .until(() -> get(lock.participantsAsync()).size() == 1);
        LockParticipant holder = get(lock.participantsAsync()).get(0);
        get(lock.requestRevocationAsync(holder));
        assertThat(get(writing.lost())).isEqualTo(LostReason.REVOKED);
        await("the holder has left")
                .atMost(LIMIT)
                .until(() -> get(lock.requestRevocationAsync(holder)).isEmpty());
        awaitChildren(kind, path, 0);
    }

    /** Runs readers and writers of Baton and Curator in random order, with some downgrades. */
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void sharesTheLayoutWithCurator(BackEnd kind) throws Exception {
        Occupancy room = new Occupancy();
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            List<Future<?>> runs = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                Random random = new Random(77 + i);
                BatonClient client = client(kind);
                CuratorFramework curator = curator(kind);
                runs.add(threads.submit(() -> batonVisits(DistributedReadWriteLock.on(client, path), room, random)));
                runs.add(threads.submit(
                        () -> curatorVisits(new InterProcessReadWriteLock(curator, path), room, random)));
            }
            for (Future<?> run : runs) {
                run.get(LIMIT.toSeconds() * 2, TimeUnit.SECONDS);
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(room.violations()).isEmpty();
        assertThat(room.visits()).isEqualTo(4 * VISITS);
        awaitChildren(kind, path, 0);
    }

    private static final int VISITS = 60;

    private static Void batonVisits(DistributedReadWriteLock lock, Occupancy room, Random random) throws Exception {
        for (int i = 0; i < VISITS; i++) {
            boolean writes = random.nextInt(3) == 0;
            FencedLock side = writes ? lock.writeLock() : lock.readLock();
            try (LockHandle handle = side.acquire(LIMIT)) {
                room.visit(writes);
                if (writes && random.nextBoolean()) {
                    LockHandle reader = get(lock.downgradeAsync(handle));
                    room.visit(false);
                    reader.release();
                }
            }
            room.count();
        }
        return null;
    }

    private static Void curatorVisits(InterProcessReadWriteLock lock, Occupancy room, Random random) throws Exception {
        for (int i = 0; i < VISITS; i++) {
            boolean writes = random.nextInt(3) == 0;
            InterProcessLock side = writes ? lock.writeLock() : lock.readLock();
            side.acquire();
            room.visit(writes);
            if (writes && random.nextBoolean()) {
                lock.readLock().acquire();
                side.release();
                room.visit(false);
                lock.readLock().release();
            } else {
                side.release();
            }
            room.count();
        }
        return null;
    }

    /** Tracks the current holders, and records whether mutual exclusion was ever violated. */
    private static final class Occupancy {
        private final List<String> violations = new ArrayList<>();
        private final AtomicInteger visits = new AtomicInteger();
        private int readers;
        private int writers;

        /** Holds the lock long enough for the test to notice other holders. */
        void visit(boolean writes) {
            enter(writes);
            long until = System.nanoTime() + 300_000;
            while (System.nanoTime() - until < 0) {
                Thread.yield();
            }
            leave(writes);
        }

        private synchronized void enter(boolean writes) {
            readers += writes ? 0 : 1;
            writers += writes ? 1 : 0;
            if (writers > 1 || (writers == 1 && readers > 0)) {
                violations.add(writers + " writers, " + readers + " readers");
            }
        }

        private synchronized void leave(boolean writes) {
            readers -= writes ? 0 : 1;
            writers -= writes ? 1 : 0;
        }

        void count() {
            visits.incrementAndGet();
        }

        int visits() {
            return visits.get();
        }

        synchronized List<String> violations() {
            return List.copyOf(violations);
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void aHandleOfACohortCannotBeDowngraded(BackEnd on) throws Exception {
        BatonClient client = client(on);
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client, path + "/rw");
        FencedLock cohort = CohortLock.of(lock.writeLock(), 64);

        try (LockHandle writer = cohort.acquire(LIMIT)) {
            assertThatThrownBy(() -> lock.downgrade(writer).release())
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("cannot downgrade");
            assertHeld(writer);
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void aMutexAtTheSamePathExcludesReaders(BackEnd on) throws Exception {
        closing(Mutex.on(client(on), path).acquire(LIMIT));
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client(on), path);

        assertThat(lock.readLock().tryAcquire()).isEmpty();
        assertThat(lock.participants()).first().matches(DistributedReadWriteLock::isWriter);
    }

    @ParameterizedTest
    @OnBackEnds
    void aMutexAtTheSamePathWaitsForADowngradedWriter(BackEnd on) throws Exception {
        BatonClient client = client(on);
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client, path);

        for (BatonClient waiter : List.of(client(on), client)) {
            LockHandle writer = lock.writeLock().acquire(LIMIT);
            var mutex = Mutex.on(waiter, path).acquireAsync(LIMIT);
            awaitChildren(on, path, 2);
            awaitAnswer(waiter);

            LockHandle reader = lock.downgrade(writer);
            get(writer.releaseAsync());
            for (int i = 0; i < 5; i++) { // lets the mutex react to the deletion of the writer's znode
                awaitAnswer(waiter);
            }

            assertThat(mutex).isNotDone();
            reader.release();
            get(get(mutex).releaseAsync());
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void aThreadDoesNotWaitForItselfThroughAnotherJavaLock(BackEnd kind) {
        BatonClient client = client(kind);
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client, path + "/a");
        List<Lock> views = List.of(
                lock.writeLock().asJavaLock(),
                DistributedReadWriteLock.on(client, lock.path()).readLock().asJavaLock(),
                CohortLock.of(lock.writeLock(), 2).asJavaLock(),
                MultiLock.of(List.of(lock.writeLock(), Mutex.on(client, path + "/b")))
                        .asJavaLock());
        Lock unrelated = Mutex.on(client, path + "/c").asJavaLock();

        unrelated.lock();
        for (Lock held : views) {
            held.lock();
            views.stream().filter(other -> other != held).forEach(ReadWriteLockIT::assertRefused);
            held.unlock();
        }
        unrelated.unlock();
    }

    private static void assertRefused(Lock lock) {
        assertThat(lock.tryLock()).isFalse();
        assertThatIllegalStateException().isThrownBy(() -> lock.tryLock(5, TimeUnit.SECONDS));
        assertThatIllegalStateException().isThrownBy(lock::lockInterruptibly);
        assertThatIllegalStateException().isThrownBy(lock::lock).withMessageContaining("downgrade()");
    }
}
