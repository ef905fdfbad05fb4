package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.error.ClientClosedException;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests for recipe bugs that were reported against other libraries and that no other suite covers. */
class ReportedLockBugsIT extends RecipeSuite {
    /**
     * In python-zk/kazoo#732 and #760, a non-blocking attempt left its znode behind if the connection broke during
     * cleanup.
     */
    @ParameterizedTest
    @OnBackEnds
    void anAttemptThatDoesNotWaitLeavesNothingWhenTheConnectionBreaks(BackEnd kind) throws Exception {
        LockHandle held = Mutex.on(client(kind), path).acquire(LIMIT);
        FaultProxy link = link(kind);
        Mutex mutex = Mutex.on(client(link, LONG_SESSION), path);
        for (int round = 0; round < 30; round++) {
            link.cutAfterBytes(Direction.TO_CLIENT, round * 13L);
            assertThat(mutex.tryAcquire()).isEmpty();
        }
        link.heal();
        awaitChildren(kind, path, 1);
        assertHeld(held);
    }

    /** In python-zk/kazoo#430 and #650, non-blocking attempts blocked each other, as did readers and writers. */
    @ParameterizedTest
    @OnBackEnds
    void attemptsThatDoNotWaitNeverBlockEachOther(BackEnd kind) throws Exception {
        DistributedSemaphore one = DistributedSemaphore.on(client(kind), path + "/s", 2);
        DistributedSemaphore other = DistributedSemaphore.on(client(kind), path + "/s", 2);
        DistributedReadWriteLock reading = DistributedReadWriteLock.on(client(kind), path + "/rw");
        DistributedReadWriteLock writing = DistributedReadWriteLock.on(client(kind), path + "/rw");
        for (int round = 0; round < 20; round++) {
            var first = one.tryAcquireAsync(2);
            var second = other.tryAcquireAsync();
            var reader = reading.readLock().tryAcquireAsync();
            var writer = writing.writeLock().tryAcquireAsync();
            get(first).ifPresent(LockHandle::release);
            get(second).ifPresent(LockHandle::release);
            get(reader).ifPresent(LockHandle::release);
            get(writer).ifPresent(LockHandle::release);
        }
        awaitChildren(kind, path + "/s/leases", 0);
        awaitChildren(kind, path + "/s/locks", 0);
        awaitChildren(kind, path + "/rw", 0);
    }

    /** In python-zk/kazoo#482, an acquisition on a closed client hung forever. */
    @ParameterizedTest
    @OnBackEnds(slow = true)
    void everyAcquisitionOnAClosedClientFailsAtOnce(BackEnd kind) {
        BatonClient client = client(kind);
        Mutex mutex = Mutex.on(client, path + "/m");
        DistributedReadWriteLock readWrite = DistributedReadWriteLock.on(client, path + "/rw");
        DistributedSemaphore semaphore = DistributedSemaphore.on(client, path + "/s", 1);
        LeaderLatch latch = LeaderLatch.on(client, path + "/l", LeaderOptions.of("late"));
        client.close();
        List<FencedLock> locks = List.of(mutex, readWrite.readLock(), readWrite.writeLock(), CohortLock.of(mutex, 2));
        for (FencedLock lock : locks) {
            assertThatThrownBy(() -> lock.acquire(LIMIT)).as("%s", lock).isInstanceOf(ClientClosedException.class);
            assertThatThrownBy(lock::tryAcquire).as("%s", lock).isInstanceOf(ClientClosedException.class);
        }
        MultiLock several = MultiLock.of(locks.subList(0, 2));
        assertThatThrownBy(() -> several.acquire(LIMIT)).isInstanceOf(ClientClosedException.class);
        assertThatThrownBy(several::tryAcquire).isInstanceOf(ClientClosedException.class);
        assertThatThrownBy(() -> semaphore.acquire(LIMIT)).isInstanceOf(ClientClosedException.class);
        assertThatThrownBy(() -> semaphore.tryAcquire()).isInstanceOf(ClientClosedException.class);
        assertThatThrownBy(() -> get(latch.start().elected()))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(ClientClosedException.class);
    }

    /** In etcd-io/etcd#11456 and #16221, a client acquired a lock although its lease had expired during the wait. */
    @ParameterizedTest
    @OnBackEnds(slow = true)
    @Tag("extended")
    void whoeverLosesItsSessionWhileItWaitsIsAdmittedWithTheNextOne(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient waiter = client(link, SHORT_SESSION);
        LockHandle lock = Mutex.on(client(kind), path + "/m").acquire(LIMIT);
        LockHandle writer = DistributedReadWriteLock.on(client(kind), path + "/rw")
                .writeLock()
                .acquire(LIMIT);
        LockHandle permit =
                DistributedSemaphore.on(client(kind), path + "/s", 1).acquire(LIMIT);
        CompletableFuture<LockHandle> mutex = Mutex.on(waiter, path + "/m").acquireAsync(LIMIT);
        CompletableFuture<LockHandle> reader =
                DistributedReadWriteLock.on(waiter, path + "/rw").readLock().acquireAsync(LIMIT);
        CompletableFuture<LockHandle> permits =
                DistributedSemaphore.on(waiter, path + "/s", 1).acquireAsync(LIMIT);
        awaitChildren(kind, path + "/m", 2);
        awaitChildren(kind, path + "/rw", 2);
        awaitChildren(kind, path + "/s/leases", 2);
        long session = waiter.sessionId();
        link.blackHole();
        awaitChildren(kind, path + "/m", 1);
        awaitChildren(kind, path + "/s/leases", 1);
        lock.release();
        writer.release();
        permit.release();
        assertThat(mutex).isNotDone();
        link.heal();
        link.cut();
        assertThat(get(mutex).sessionId()).isEqualTo(waiter.sessionId()).isNotEqualTo(session);
        assertThat(get(reader).sessionId()).isEqualTo(waiter.sessionId());
        assertThat(get(permits).sessionId()).isEqualTo(waiter.sessionId());
        await().atMost(LIMIT).until(() -> get(mutex).isHeld() && get(reader).isHeld());
    }
}
