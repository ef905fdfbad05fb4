package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.cache.WatchStream;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.barrier.DoubleBarrierEntry;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigType;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceViewOptions;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.LockContext;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.MultiLockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.BatonTest;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the documented way to wait indefinitely works for every blocking call, although the duration overflows a
 * {@code long} of nanoseconds.
 */
@BatonTest
@Timeout(120)
class UnlimitedWaitTest {
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
    private static final byte[] EMPTY = {};

    private interface Wait {
        /** Returns the result of the wait, which must be neither false nor empty. */
        Object run(BatonClient client, String path) throws Exception;
    }

    @ParameterizedTest
    @MethodSource("waits")
    void endsWithSuccess(Wait wait, BatonClient client) throws Exception {
        assertThat(wait.run(client, "/" + UUID.randomUUID())).isNotIn(false, Optional.empty());
    }

    /** Starts a wait, checks that it blocks, and returns its result after another participant has unblocked it. */
    private static Object blocked(BatonClient client, Callable<?> wait, AutoCloseable release) throws Exception {
        FutureTask<?> result = new FutureTask<>(wait);
        Thread waiter = new Thread(result);
        waiter.setDaemon(true);
        waiter.start();
        await().pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(60))
                .until(() -> waiter.getState() != Thread.State.RUNNABLE);
        for (int i = 0; i < 10; i++) {
            client.sync("/"); // gives the waiter time for one more request
        }
        assertThat(result).isNotDone();
        release.close();
        return result.get(60, TimeUnit.SECONDS);
    }

    private static Object contended(BatonClient client, FencedLock lock) throws Exception {
        LockHandle second = (LockHandle) blocked(client, () -> lock.acquire(FOREVER), lock.acquire(FOREVER));
        return blocked(client, () -> lock.tryAcquire(FOREVER), second);
    }

    private static Named<Wait> wait(String name, Wait wait) {
        return Named.of(name, wait);
    }

    static Stream<Named<Wait>> waits() {
        return Stream.of(
                wait("connection", (client, path) -> client.awaitConnected(FOREVER)),
                wait("tree cache", (client, path) -> TreeCache.on(client, path).awaitReady(FOREVER)),
                wait("stream", (client, path) -> {
                    client.create(path, EMPTY);
                    return WatchStream.on(client, path).iterator().next(FOREVER);
                }),
                wait("mutex", (client, path) -> contended(client, Mutex.on(client, path))),
                wait(
                        "write lock",
                        (client, path) -> contended(
                                client,
                                DistributedReadWriteLock.on(client, path).writeLock())),
                wait("multi-lock", (client, path) -> {
                    MultiLock lock = MultiLock.of(List.of(Mutex.on(client, path)));
                    Mutex rival = Mutex.on(client, path);
                    ((MultiLockHandle) blocked(client, () -> lock.acquire(FOREVER), rival.acquire(FOREVER))).release();
                    return blocked(client, () -> lock.tryAcquire(FOREVER), rival.acquire(FOREVER));
                }),
                wait("cohort", (client, path) -> contended(client, CohortLock.of(Mutex.on(client, path), 5, FOREVER))),
                wait(
                        "withLock",
                        (client, path) -> Mutex.on(client, path, LockOptions.DEFAULT.withMaxHold(FOREVER))
                                .withLock(FOREVER, LockContext::isHeld)),
                wait("semaphore", (client, path) -> {
                    DistributedSemaphore semaphore = DistributedSemaphore.on(client, path, 1);
                    LockHandle second =
                            (LockHandle) blocked(client, () -> semaphore.acquire(FOREVER), semaphore.acquire(FOREVER));
                    return blocked(client, () -> semaphore.tryAcquire(FOREVER), second);
                }),
                wait("leader", (client, path) -> {
                    LeaderLatch first = LeaderLatch.on(client, path).start();
                    assertThat(first.await(FOREVER)).isTrue();
                    return blocked(
                            client, () -> LeaderLatch.on(client, path).start().await(FOREVER), first);
                }),
                wait("barrier", (client, path) -> {
                    DistributedBarrier barrier = DistributedBarrier.on(client, path);
                    barrier.setBarrier();
                    return blocked(client, () -> barrier.await(FOREVER), barrier::removeBarrier);
                }),
                wait("countdown latch", (client, path) -> {
                    DistributedCountDownLatch latch = DistributedCountDownLatch.on(client, path, 1);
                    return blocked(client, () -> latch.await(FOREVER), latch::countDown);
                }),
                wait("double barrier", (client, path) -> {
                    DistributedDoubleBarrier barrier = DistributedDoubleBarrier.on(client, path, 2);
                    CompletableFuture<DoubleBarrierEntry> other = new CompletableFuture<>();
                    var own = (DoubleBarrierEntry)
                            blocked(client, () -> barrier.enter(FOREVER), () -> other.complete(barrier.enter(FOREVER)));
                    return blocked(
                            client, () -> own.leave(FOREVER), () -> other.join().leave(FOREVER));
                }),
                wait("simple queue", (client, path) -> {
                    SimpleQueue<String> queue = SimpleQueue.on(client, path, DataCodec.utf8());
                    blocked(client, () -> queue.take(FOREVER), () -> queue.put("first"));
                    return blocked(client, () -> queue.poll(FOREVER), () -> queue.put("second"));
                }),
                wait("work queue", (client, path) -> {
                    WorkQueue<String> queue = WorkQueue.on(client, path, DataCodec.utf8());
                    queue.consume(item -> {}).close(FOREVER);
                    blocked(client, () -> queue.take(FOREVER), () -> queue.put("first"));
                    return blocked(client, () -> queue.poll(FOREVER), () -> queue.put("second"));
                }),
                wait(
                        "persistent node",
                        (client, path) ->
                                PersistentNode.on(client, path, EMPTY).start().awaitCreated(FOREVER)),
                wait("group", (client, path) -> {
                    ProcessGroup group = ProcessGroup.on(client, path);
                    return group.join("member", EMPTY).awaitJoined(FOREVER)
                            && group.view().awaitReady(FOREVER);
                }),
                wait("discovery", (client, path) -> {
                    ServiceDiscovery discovery = ServiceDiscovery.on(client, path);
                    ServiceViewOptions options = ServiceViewOptions.DEFAULT.withMassExpiry(0.5, FOREVER, FOREVER);
                    return discovery
                                    .register(ServiceInstance.of("orders", "host", 80))
                                    .awaitRegistered(FOREVER)
                            && discovery.view("orders", options).awaitReady(FOREVER);
                }),
                wait("configuration", (client, path) -> {
                    ConfigStore store = ConfigStore.on(client, path);
                    ConfigUpdate update = ConfigUpdate.of(Map.of("key", "value"), "author", "reason");
                    long number = store.publish(update).number();
                    assertThat(store.subscribe("instance", version -> {}).awaitJoined(FOREVER))
                            .isTrue();
                    assertThat(store.view().awaitReady(FOREVER)).isTrue();
                    assertThat(store.view(ConfigType.of(DataCodec.utf8())).awaitReady(FOREVER))
                            .isTrue();
                    return store.awaitApplied(number, 1, FOREVER).isApplied(1);
                }));
    }
}
