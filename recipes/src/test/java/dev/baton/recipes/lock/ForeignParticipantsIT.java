package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.data.CreateMode;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests locks against participants that the test creates in kazoo's layout:
 * {@code <32 hexadecimal digits>__lock__<number>}, with {@code __rlock__} for readers.
 */
class ForeignParticipantsIT extends RecipeSuite {
    private static final LockOptions SHARED = LockOptions.DEFAULT.withLayout(LockOptions.Layout.CURATOR_AND_KAZOO);

    private String contend(BatonClient client, String parent, String label) throws Exception {
        String name = UUID.randomUUID().toString().replace("-", "") + label;
        CreateOptions inLine = CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL).withParents();
        return get(client.createAsync(parent + "/" + name, bytes("host-1"), inLine))
                .path();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void areInOneQueueWithBatonsParticipants(BackEnd kind) throws Exception {
        BatonClient foreign = client(kind);
        Mutex mutex = Mutex.on(client(kind), path, SHARED);
        String first = contend(foreign, path, "__lock__");
        assertThat(mutex.tryAcquire()).isEmpty();
        CompletableFuture<LockHandle> ours = mutex.acquireAsync(LIMIT);
        awaitChildren(kind, path, 2);
        String last = contend(foreign, path, "__lock__");
        assertThat(get(mutex.participantsAsync()))
                .extracting(one -> one.owner().isPresent())
                .containsExactly(false, true, false);
        assertThat(ours).isNotDone();
        get(foreign.deleteAsync(first));
        LockHandle held = get(ours);
        // kazoo orders by the number after the last label, which must put Baton's participant before kazoo's next one.
        List<String> inOrder = QueuePosition.inOrder(children(kind, path));
        assertThat(held.participantPath()).endsWith(inOrder.get(0));
        assertThat(last).endsWith(inOrder.get(1));
        assertThat(number(inOrder.get(0))).isLessThan(number(inOrder.get(1)));
        get(held.releaseAsync());
        assertThat(mutex.tryAcquire()).isEmpty();
        get(foreign.deleteAsync(last));
    }

    private static int number(String name) {
        return Integer.parseInt(name.substring(name.length() - 10));
    }

    @ParameterizedTest
    @OnBackEnds
    void readersPassReadersAndWaitForWriters(BackEnd kind) throws Exception {
        BatonClient foreign = client(kind);
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client(kind), path, SHARED);
        String reader = contend(foreign, path, "__rlock__");
        LockHandle beside = lock.readLock().acquire(LIMIT);
        assertThat(lock.writeLock().tryAcquire()).isEmpty();
        String writer = contend(foreign, path, "__lock__");
        assertThat(lock.readLock().tryAcquire()).isEmpty();
        CompletableFuture<LockHandle> behind = lock.readLock().acquireAsync(LIMIT);
        awaitChildren(kind, path, 4);
        assertThat(behind).isNotDone();
        get(foreign.deleteAsync(writer));
        get(behind).release();
        beside.release();
        get(foreign.deleteAsync(reader));
        lock.writeLock().acquire(LIMIT).release();
    }

    /** A sequential znode of another program must not block the lock, since its owner may never delete it. */
    @ParameterizedTest
    @OnBackEnds
    void aSequentialZnodeOfAnotherProgramBlocksNoLock(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        CreateOptions backup =
                CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL).withParents();
        get(client.createAsync(path + "/backup-", bytes("x"), backup));
        Mutex mutex = Mutex.on(client, path);
        try (LockHandle lock = mutex.acquire(LIMIT)) {
            assertThat(mutex.participants())
                    .extracting(LockParticipant::fencingToken)
                    .containsExactly(lock.fencingToken());
        }
    }
}
