package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.error.ClientClosedException;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests {@link LockInspector}: listing the participants of many locks, and forcing releases. */
class LockInspectorIT extends RecipeSuite {

    @ParameterizedTest
    @OnBackEnds
    void forceUnlockTakesTheLockFromTheGivenHolder(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        LockOptions traced = LockOptions.DEFAULT.withTrace("request-4711");
        LockHandle stuck = Mutex.on(client, path + "/a", traced).acquire(LIMIT);
        get(Mutex.on(client(kind), path + "/a").requestRevocationAsync());
        CompletableFuture<LockHandle> next = Mutex.on(client(kind), path + "/a").acquireAsync(LIMIT);
        awaitChildren(kind, path + "/a", 2);
        LockInspector inspector = LockInspector.on(observer(kind), path);
        LockParticipant holder = inspector.locks().get(0).holders().get(0);
        assertThat(holder.owner().orElseThrow().trace()).isEqualTo("request-4711");
        assertThat(holder.fencingToken()).isEqualTo(stuck.fencingToken());
        LockParticipant other = new LockParticipant(
                holder.participantPath(),
                holder.fencingToken() + 1,
                holder.sessionId(),
                holder.since(),
                holder.owner());
        assertThat(get(inspector.forceUnlockAsync(other)))
                .as("not the one that was seen")
                .isFalse();
        assertHeld(stuck);

        assertThat(get(inspector.forceUnlockAsync(holder))).isTrue();
        assertThat(get(stuck.lost())).isEqualTo(LostReason.NODE_DELETED);
        assertThat(get(next).fencingToken()).isGreaterThan(stuck.fencingToken());
        assertThat(get(inspector.forceUnlockAsync(holder)))
                .as("the holder has already lost the lock")
                .isFalse();
        assertHeld(get(next));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void locksOfEveryKindAreShownInOrder(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        CuratorFramework curator = curator(kind);
        InterProcessMutex theirs = new InterProcessMutex(curator, path + "/theirs");
        theirs.acquire();
        LockHandle mine = Mutex.on(client, path + "/lock-0000000017").acquire(LIMIT);
        DistributedReadWriteLock shared = DistributedReadWriteLock.on(client, path + "/shared");
        List<LockHandle> readers =
                List.of(shared.readLock().acquire(LIMIT), shared.readLock().acquire(LIMIT));
        CompletableFuture<LockHandle> writer = shared.writeLock().acquireAsync(LIMIT);
        CompletableFuture<LockHandle> behind = shared.readLock().acquireAsync(LIMIT);
        awaitChildren(kind, shared.path(), 4);
        DistributedSemaphore.on(client, path + "/permits", 1).acquire(LIMIT);
        get(client.createAsync(path + "/no-lock", bytes("data")));
        get(observer(kind).syncAsync("/"));

        List<LockInspector.LockStatus> locks =
                LockInspector.on(observer(kind), path).locks();
        assertThat(locks)
                .extracting(LockInspector.LockStatus::path)
                .containsExactly(
                        mine.participantPath()
                                .substring(0, mine.participantPath().lastIndexOf('/')),
                        path + "/permits/leases",
                        shared.path(),
                        path + "/theirs");
        assertThat(locks.get(0).holders())
                .extracting(LockParticipant::fencingToken)
                .containsExactly(mine.fencingToken());
        assertThat(locks.get(2).holders())
                .extracting(LockParticipant::fencingToken)
                .containsExactlyElementsOf(
                        readers.stream().map(LockHandle::fencingToken).toList());
        assertThat(locks.get(2).waiters())
                .extracting(DistributedReadWriteLock::isWriter)
                .containsExactly(true, false);
        LockParticipant foreign = locks.get(3).holders().get(0);
        assertThat(foreign.owner()).isEmpty();
        assertThat(foreign.sessionId())
                .isEqualTo(curator.getZookeeperClient().getZooKeeper().getSessionId());
        assertThat(LockInspector.on(client, path + "/nowhere").locks()).isEmpty();
        assertThat(writer).isNotDone();
        readers.forEach(LockHandle::release);
        get(writer).release();
        get(behind).release();
        theirs.release();
        await().atMost(LIMIT)
                .until(() ->
                        LockInspector.on(observer(kind), shared.path()).locks().isEmpty());
    }

    /** Uses more participants than the inspector reads in one batch, spread over several levels. */
    @ParameterizedTest
    @OnBackEnds
    void aThousandParticipantsAreRead(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        for (int i = 0; i < 1_000; i++) {
            var unused = Mutex.on(client, path + "/" + i % 7 + "/lock").acquireAsync(LIMIT);
        }
        for (int i = 0; i < 7; i++) {
            awaitChildren(kind, path + "/" + i + "/lock", i < 6 ? 143 : 142);
        }
        assertThat(LockInspector.on(observer(kind), path).locks())
                .extracting(lock -> lock.holders().size() + lock.waiters().size())
                .containsExactly(143, 143, 143, 143, 143, 143, 142);
    }

    /**
     * As for any other request, futures fail with the original exception rather than a wrapper, so that callers can
     * tell failures apart.
     */
    @ParameterizedTest
    @OnBackEnds
    void futuresFailWithTheOriginalException(BackEnd kind) throws Exception {
        LockParticipant gone = new LockParticipant(path + "/lock-0000000001", 1, 1, Instant.EPOCH, Optional.empty());
        BatonClient client = client(kind);
        LockInspector inspector = LockInspector.on(client, path);
        client.close();
        assertThat(failureOf(inspector.locksAsync())).isInstanceOf(ClientClosedException.class);
        assertThat(failureOf(inspector.forceUnlockAsync(gone))).isInstanceOf(ClientClosedException.class);
        assertThat(failureOf(Mutex.on(client, path).participantsAsync())).isInstanceOf(ClientClosedException.class);
        assertThat(failureOf(Mutex.on(client, path).requestRevocationAsync()))
                .isInstanceOf(ClientClosedException.class);
    }

    private static Throwable failureOf(CompletableFuture<?> future) throws Exception {
        return get(future.handle((done, error) -> error));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void theHeadOfASemaphoresQueueIsAWaiter(BackEnd kind) throws Exception {
        BatonClient waiting = client(kind);
        new InterProcessSemaphoreV2(curator(kind), path, 2).acquire();
        LockHandle held = DistributedSemaphore.on(waiting, path, 2).acquire(LIMIT);
        awaitChildren(kind, path + "/locks", 0);
        CompletableFuture<LockHandle> first =
                DistributedSemaphore.on(waiting, path, 2).acquireAsync(2, LIMIT);
        awaitChildren(kind, path + "/leases", 4);
        CompletableFuture<LockHandle> second =
                DistributedSemaphore.on(client(kind), path, 2).acquireAsync(LIMIT);
        awaitChildren(kind, path + "/locks", 2);

        assertThat(LockInspector.on(observer(kind), path).locks())
                .singleElement()
                .satisfies(semaphore -> {
                    assertThat(semaphore.path()).isEqualTo(path + "/leases");
                    assertThat(semaphore.holders()).hasSize(2);
                    assertThat(semaphore.holders().get(1).participantPath()).isEqualTo(held.participantPath());
                    assertThat(semaphore.waiters()).hasSize(2);
                    assertThat(semaphore.waiters().get(0).sessionId()).isEqualTo(waiting.sessionId());
                });
        assertThat(List.of(first, second)).noneMatch(CompletableFuture::isDone);
    }
}
