package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.LockInspector;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests calling the recipes' blocking methods from a callback. That would block the thread that delivers the replies,
 * so without a check the client would deadlock.
 */
class CallbackThreadIT extends RecipeSuite {
    @ParameterizedTest
    @OnBackEnds
    void aBlockingCallInACallbackIsRefusedBeforeAnythingIsSent(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        Map<String, ThrowingCallable> calls = blockingCalls(client);
        locks(client).forEach((name, lock) -> {
            calls.put(name, () -> lock.acquire(LIMIT));
            calls.put(name + ", if it is free", lock::tryAcquire);
        });
        MultiLock several = MultiLock.of(List.of(Mutex.on(client, path + "/a"), Mutex.on(client, path + "/b")));
        calls.put("several", () -> several.acquire(LIMIT));
        calls.put("several, if they are free", several::tryAcquire);
        Map<String, Throwable> thrown = new LinkedHashMap<>();
        CompletableFuture<Void> called = new CompletableFuture<>();
        runOnCallbackThread(client, () -> {
            calls.forEach((name, call) -> thrown.put(name, catchThrowable(call)));
            called.complete(null);
        });
        get(called);

        assertThat(thrown)
                .hasSameSizeAs(calls)
                .allSatisfy((name, error) -> assertThat(error)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("callback thread"));
        get(client.syncAsync("/"));
        assertThat(children(kind, path)).isEmpty();
    }

    private Map<String, FencedLock> locks(BatonClient client) {
        Mutex mutex = Mutex.on(client, path + "/mutex");
        return Map.of(
                "mutex",
                mutex,
                "read lock",
                DistributedReadWriteLock.on(client, path + "/read-write").readLock(),
                "cohort",
                CohortLock.of(mutex, 2));
    }

    private Map<String, ThrowingCallable> blockingCalls(BatonClient client) {
        byte[] item = bytes("item");
        Map<String, ThrowingCallable> calls = new LinkedHashMap<>();
        calls.put(
                "queue",
                () -> SimpleQueue.on(client, path + "/queue", DataCodec.bytes()).put(item));
        calls.put(
                "work",
                () -> WorkQueue.on(client, path + "/work", DataCodec.bytes()).put(item));
        calls.put(
                "counter",
                () -> DistributedCounter.on(client, path + "/counter").addAndGet(1));
        calls.put(
                "value",
                () -> NodeValue.on(client, path + "/value", DataCodec.utf8()).set("x"));
        calls.put("ids", () -> IdAllocator.on(client, path + "/ids", 10).next());
        calls.put(
                "config",
                () -> ConfigStore.on(client, path + "/config")
                        .publish(ConfigUpdate.of(Map.of("key", "value"), "operator", "a test")));
        calls.put(
                "semaphore",
                () -> DistributedSemaphore.on(client, path + "/semaphore", 1).acquire(LIMIT));
        calls.put(
                "barrier",
                () -> DistributedBarrier.on(client, path + "/barrier").setBarrier());
        calls.put(
                "double barrier",
                () -> DistributedDoubleBarrier.on(client, path + "/double", 1).enter(LIMIT));
        calls.put(
                "countdown",
                () -> DistributedCountDownLatch.on(client, path + "/countdown").setCount(1));
        calls.put(
                "view",
                () -> closing(ServiceDiscovery.on(client, path + "/services").view("orders"))
                        .awaitReady(LIMIT));
        calls.put("survey", () -> LockInspector.on(client, path).locks());
        return calls;
    }
}
