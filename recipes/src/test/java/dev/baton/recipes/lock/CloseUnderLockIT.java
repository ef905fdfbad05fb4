package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.error.ClientClosedException;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests for which locks a closing client waits. Its close timeout is so long that a needless wait fails the test. */
class CloseUnderLockIT extends RecipeSuite {
    private final CompletableFuture<Boolean> testOver = new CompletableFuture<>();

    private interface Acquisition {
        AutoCloseable on(BatonClient client) throws Exception;
    }

    @AfterEach
    void endWorkers() {
        testOver.complete(true);
    }

    private BatonClient client(BackEnd on, Duration closeTimeout) {
        return closing(BatonClient.connect(ClientOptions.of(on.connectString()).withCloseTimeout(closeTimeout)));
    }

    private BatonClient patientClient(BackEnd on) {
        return client(on, LIMIT.multipliedBy(2));
    }

    /** Makes a call on a thread that lives until the test is over. */
    private <T> CompletableFuture<T> onWorker(Callable<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        result.complete(call.call());
                    } catch (Throwable e) {
                        result.completeExceptionally(e);
                    }
                    testOver.join();
                })
                .start();
        return result;
    }

    /** Requires that the session and all its znodes last until a worker has released what it has acquired. */
    private void assertKeptUntilRelease(BackEnd on, Acquisition acquisition) throws Exception {
        BatonClient client = patientClient(on);
        CompletableFuture<List<String>> held = new CompletableFuture<>();
        CompletableFuture<Boolean> closing = new CompletableFuture<>();
        CompletableFuture<List<String>> heldAtLast = onWorker(() -> {
            try (AutoCloseable unused = acquisition.on(client)) {
                held.complete(client.getEphemerals(path));
                closing.join();
                for (int i = 0; i < 10; i++) {
                    client.setData(path, bytes("written"));
                }
                return client.getEphemerals(path);
            }
        });
        assertThat(get(held)).isNotEmpty();

        CompletableFuture<Void> closed = client.closeAsync();
        closing.complete(true);

        assertThat(get(heldAtLast)).containsExactlyInAnyOrderElementsOf(get(held));
        get(closed);
    }

    private Mutex mutex(BatonClient client, String name) {
        return Mutex.on(client, path + "/" + name);
    }

    @SuppressWarnings("LockNotBeforeTry") // the caller closes the result
    private static AutoCloseable locked(Lock lock) {
        lock.lock();
        return () -> {
            lock.lock();
            lock.unlock();
            lock.unlock();
        };
    }

    @ParameterizedTest
    @OnBackEnds
    void waitsForEachKindOfBlockingAcquisition(BackEnd on) throws Exception {
        for (Acquisition acquisition : List.<Acquisition>of(
                client -> mutex(client, "a").acquire(LIMIT),
                client -> mutex(client, "a").tryAcquire().orElseThrow(),
                client -> mutex(client, "a").tryAcquire(LIMIT).orElseThrow(),
                client -> locked(mutex(client, "a").asJavaLock()),
                client -> cohort(client).acquire(LIMIT),
                client -> cohort(client).tryAcquire().orElseThrow(),
                client -> cohort(client).tryAcquire(LIMIT).orElseThrow(),
                client -> locked(cohort(client).asJavaLock()),
                client -> multi(client).acquire(LIMIT),
                client -> multi(client).tryAcquire().orElseThrow(),
                client -> multi(client).tryAcquire(LIMIT).orElseThrow(),
                client -> locked(multi(client).asJavaLock()),
                client -> semaphore(client).acquire(LIMIT),
                client -> semaphore(client).acquire(3, LIMIT),
                client -> semaphore(client).tryAcquire().orElseThrow(),
                client -> semaphore(client).tryAcquire(3).orElseThrow(),
                client -> semaphore(client).tryAcquire(LIMIT).orElseThrow(),
                client -> semaphore(client).tryAcquire(3, LIMIT).orElseThrow(),
                client -> readWrite(client).readLock().acquire(LIMIT),
                client -> readWrite(client)
                        .downgrade(readWrite(client).writeLock().acquire(LIMIT)))) {
            assertKeptUntilRelease(on, acquisition);
        }
    }

    private CohortLock cohort(BatonClient client) {
        return CohortLock.of(mutex(client, "a"), 10);
    }

    private MultiLock multi(BatonClient client) {
        return MultiLock.of(List.of(mutex(client, "a"), mutex(client, "b")));
    }

    private DistributedSemaphore semaphore(BatonClient client) {
        return DistributedSemaphore.on(client, path + "/permits", 3);
    }

    private DistributedReadWriteLock readWrite(BatonClient client) {
        return DistributedReadWriteLock.on(client, path + "/shared");
    }

    @ParameterizedTest
    @OnBackEnds
    void aMultiLockKeepsItsPartInAnotherClient(BackEnd on) throws Exception {
        BatonClient open = client(on);
        BatonClient client = patientClient(on);
        MultiLockHandle both = get(onWorker(() ->
                MultiLock.of(List.of(mutex(open, "a"), mutex(client, "b"))).acquire(LIMIT)));

        CompletableFuture<Void> closed = client.closeAsync();
        get(both.lost());

        assertThat(mutex(open, "a").tryAcquire()).isEmpty();
        assertThat(mutex(open, "b").tryAcquire()).isEmpty();
        both.release();
        get(closed);
        awaitChildren(on, path + "/a", 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void doesNotWaitForLocksThatNoOtherThreadUses(BackEnd on) throws Exception {
        BatonClient client = patientClient(on);
        assertHeld(mutex(client, "own").acquire(LIMIT));
        assertHeld(get(onWorker(() -> get(mutex(client, "async").acquireAsync(LIMIT)))));
        new Thread(() -> mutex(client, "ended").tryAcquire().orElseThrow()).start();
        awaitChildren(on, path + "/ended", 1);
        LockHandle lost = get(onWorker(() -> mutex(client, "lost").acquire(LIMIT)));
        observer(on).delete(lost.participantPath());
        get(lost.lost());
        CompletableFuture<LockHandle> waiter =
                onWorker(() -> mutex(client, "own").acquire(LIMIT.multipliedBy(2)));
        awaitChildren(on, path + "/own", 2);

        get(client.closeAsync());

        assertThatThrownBy(() -> get(waiter)).hasCauseInstanceOf(ClientClosedException.class);
    }

    @ParameterizedTest
    @OnBackEnds
    void aWorkerLearnsOfTheCloseAndCannotTakeTheLockAgain(BackEnd on) throws Exception {
        BatonClient client = patientClient(on);
        CompletableFuture<LockHandle> first = new CompletableFuture<>();
        CompletableFuture<LockHandle> second = onWorker(() -> {
            try (LockHandle lock = mutex(client, "a").acquire(LIMIT)) {
                first.complete(lock);
                assertThat(get(lock.lost())).isEqualTo(LostReason.CLIENT_CLOSED);
            }
            return mutex(client, "a").acquire(LIMIT);
        });
        assertHeld(get(first));

        get(client.closeAsync());

        assertThatThrownBy(() -> get(second)).hasCauseInstanceOf(ClientClosedException.class);
    }

    @ParameterizedTest
    @OnBackEnds
    void aWorkerThatClosesTheClientTooDoesNotWaitForItself(BackEnd on) throws Exception {
        BatonClient client = patientClient(on);
        CompletableFuture<LockHandle> held = new CompletableFuture<>();
        CompletableFuture<Boolean> closed = onWorker(() -> {
            held.complete(mutex(client, "a").acquire(LIMIT));
            get(get(held).lost());
            client.close();
            return true;
        });
        assertHeld(get(held));

        runOnCallbackThread(client, client::close);

        assertThat(get(closed)).isTrue();
    }

    @ParameterizedTest
    @OnBackEnds
    void closesTheSessionAfterTheTimeoutWithoutAnInterrupt(BackEnd on) throws Exception {
        BatonClient client = client(on, Duration.ofSeconds(1));
        CompletableFuture<Boolean> held = new CompletableFuture<>();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        CompletableFuture<Boolean> unlocked = onWorker(() -> {
            JavaLock lock = mutex(client, "a").asJavaLock();
            lock.lock();
            try {
                held.complete(true);
                return get(closed);
            } finally {
                lock.unlock();
            }
        });
        get(held);

        client.close();
        closed.complete(true);

        awaitChildren(on, path + "/a", 0);
        assertThatThrownBy(() -> get(unlocked)).hasCauseInstanceOf(LockLostException.class);
    }
}
