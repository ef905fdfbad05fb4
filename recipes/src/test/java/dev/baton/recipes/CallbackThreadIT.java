package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ConsistencyToken;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.DeleteOptions;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.event.ConnectionState;
import dev.baton.data.AddWatchMode;
import dev.baton.data.CreateMode;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockInspector;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests blocking calls in callbacks: requests work, and calls that could deadlock are refused. */
class CallbackThreadIT extends RecipeSuite {
    /** ZOOKEEPER-4504: deleting a subtree in a callback blocked forever. */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    void requestsWorkInACallback(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        Map<String, ThrowingCallable> calls = requests(client);
        locks(client).forEach((name, lock) -> {
            calls.put(name, () -> lock.tryAcquire().orElseThrow().release());
            calls.put(
                    name + " without a timeout",
                    () -> lock.tryAcquire(Duration.ZERO).ifPresent(LockHandle::release));
        });
        calls.put("several", () -> several(client).tryAcquire().orElseThrow().release());

        assertThat(thrownInCallback(client, calls))
                .allSatisfy((name, error) -> assertThat(error).isNull());
    }

    @ParameterizedTest
    @OnBackEnds
    void waitsForOtherClientsAreRefusedBeforeAnythingIsSent(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        Map<String, ThrowingCallable> calls = waits(client);
        locks(client).forEach((name, lock) -> calls.put(name, () -> lock.acquire(LIMIT)));
        calls.put("several", () -> several(client).acquire(LIMIT));

        assertThat(thrownInCallback(client, calls))
                .allSatisfy((name, error) -> assertThat(error)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContainingAll("callback thread", "Executor"));
        get(client.syncAsync("/"));
        assertThat(children(kind, path)).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aListenerRegistersAgainAfterAReconnection(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        CreateOptions options = CreateOptions.of(CreateMode.EPHEMERAL).withParents();
        client.addConnectionStateListener(change -> {
            if (change.previous() == ConnectionState.SUSPENDED && change.state() == ConnectionState.CONNECTED) {
                client.create(path + "/worker", bytes(""), options);
            }
        });
        awaitAnswer(client);

        cut(link, client);
        link.heal();

        awaitChildren(kind, path, 1);
    }

    /** A listener that retries its requests during an outage must not keep a holder at work beside its successor. */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    void noCallbackDelaysTheNoticeOfAnotherHolder(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        CompletableFuture<Void> over = new CompletableFuture<>();
        closing(() -> over.complete(null));
        LeaderLatch blocking = closing(LeaderLatch.on(client, path + "/blocking"));
        closing(blocking.addListener(leadership -> over.join(), reason -> {}));
        assertThat(blocking.start().await(LIMIT)).isTrue();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        LeaderLatch latch = closing(LeaderLatch.on(client, path + "/leader"));
        closing(latch.addListener(leadership -> {}, reason -> ended.complete(null)));
        assertThat(latch.start().await(LIMIT)).isTrue();
        LockHandle lock = Mutex.on(client, path + "/lock").acquire(LIMIT);
        CompletableFuture<Void> told = new CompletableFuture<>();
        closing(lock.addListener(state -> {
            if (state == LockState.LOST) {
                told.complete(null);
            }
        }));
        CompletableFuture<?> lost = lock.lost();
        runOnCallbackThread(client, over::join);

        kind.endSession(client.sessionId());

        get(CompletableFuture.allOf(ended, told, lost));
        over.complete(null);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aLeadersListenerMayTakeALockAndCloseTheClient(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        LeaderLatch latch = LeaderLatch.on(client, path + "/leader");
        closing(latch.addListener(
                leadership -> thrown.complete(catchThrowable(() -> {
                    Mutex.on(client, path + "/lock").acquire(LIMIT).release();
                    client.close();
                })),
                reason -> {}));

        latch.start();

        assertThat(get(thrown)).isNull();
        awaitChildren(kind, path + "/leader", 0);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void listenersOfCachesMayWaitForLocksOnTheirExecutor(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        ExecutorService pool = Executors.newCachedThreadPool();
        closing(pool::shutdown);
        Set<String> locked = ConcurrentHashMap.newKeySet();
        Consumer<String> lock =
                name -> assertThatCode(() -> Mutex.on(client, path + "/lock").withLock(LIMIT, held -> locked.add(name)))
                        .doesNotThrowAnyException();
        client.create(path + "/value", bytes("x"), CreateOptions.DEFAULT.withParents());

        closing(closing(TreeCache.on(client, path + "/value")).addListener(change -> lock.accept("tree"), pool));
        closing(closing(NodeValue.on(client, path + "/value", DataCodec.utf8()))
                .addListener(value -> lock.accept("value"), pool));
        closing(closing(ServiceDiscovery.on(client, path + "/services").view("orders"))
                .addListener(instances -> lock.accept("service"), pool));

        await("all locks").atMost(LIMIT).until(() -> locked.equals(Set.of("tree", "value", "service")));
    }

    private static Map<String, Throwable> thrownInCallback(BatonClient client, Map<String, ThrowingCallable> calls)
            throws Exception {
        Map<String, Throwable> thrown = new LinkedHashMap<>();
        CompletableFuture<Void> called = new CompletableFuture<>();
        runOnCallbackThread(client, () -> {
            calls.forEach((name, call) -> thrown.put(name, catchThrowable(call)));
            called.complete(null);
        });
        get(called);
        return thrown;
    }

    private MultiLock several(BatonClient client) {
        return MultiLock.of(List.of(Mutex.on(client, path + "/a"), Mutex.on(client, path + "/b")));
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

    private Map<String, ThrowingCallable> waits(BatonClient client) {
        Map<String, ThrowingCallable> calls = new LinkedHashMap<>();
        calls.put(
                "queue",
                () -> SimpleQueue.on(client, path + "/queue", DataCodec.bytes()).take(LIMIT));
        calls.put(
                "work",
                () -> WorkQueue.on(client, path + "/work", DataCodec.bytes()).poll(LIMIT));
        calls.put(
                "semaphore",
                () -> DistributedSemaphore.on(client, path + "/semaphore", 1).acquire(LIMIT));
        calls.put(
                "barrier",
                () -> DistributedBarrier.on(client, path + "/barrier").await(LIMIT));
        calls.put(
                "double barrier",
                () -> DistributedDoubleBarrier.on(client, path + "/double", 1).enter(LIMIT));
        calls.put(
                "election",
                () -> closing(LeaderLatch.on(client, path + "/leader")).await(LIMIT));
        return calls;
    }

    private Map<String, ThrowingCallable> requests(BatonClient client) {
        byte[] item = bytes("item");
        SimpleQueue<byte[]> queue = closing(SimpleQueue.on(client, path + "/queue", DataCodec.bytes()));
        WorkQueue<byte[]> work = closing(WorkQueue.on(client, path + "/work", DataCodec.bytes()));
        NodeValue<String> value = NodeValue.on(client, path + "/value", DataCodec.utf8());
        ServiceDiscovery discovery = ServiceDiscovery.on(client, path + "/services");
        ConfigStore config = ConfigStore.on(client, path + "/config");
        Map<String, ThrowingCallable> calls = new LinkedHashMap<>();
        calls.put("create", () -> client.create(path + "/tree/leaf", item, CreateOptions.DEFAULT.withParents()));
        calls.put(
                "transaction",
                () -> client.transaction().setData(path + "/tree/leaf", item).commit());
        calls.put(
                "watch",
                () -> client.addWatch(path + "/tree", AddWatchMode.PERSISTENT, event -> {})
                        .close());
        calls.put(
                "cache",
                () -> assertThat(closing(TreeCache.on(client, path + "/tree")).awaitReady(LIMIT))
                        .isTrue());
        calls.put("delete", () -> client.delete(path + "/tree", DeleteOptions.DEFAULT.withChildren()));
        calls.put("token", () -> ConsistencyToken.readLinearizable(client, () -> client.exists(path)));
        calls.put("queue", () -> queue.put(item));
        calls.put("poll", () -> queue.poll().orElseThrow());
        calls.put("work", () -> work.put(item));
        calls.put("ack", () -> work.poll().orElseThrow().ack());
        calls.put(
                "counter",
                () -> DistributedCounter.on(client, path + "/counter").updateAndGet(count -> count + 1));
        calls.put("update", () -> value.updateAndGet(text -> "x"));
        calls.put("value", () -> value.get().orElseThrow());
        calls.put("ids", () -> IdAllocator.on(client, path + "/ids", 10).next());
        calls.put("publish", () -> config.publish(ConfigUpdate.of(Map.of("key", "value"), "operator", "a test")));
        calls.put(
                "config",
                () -> assertThat(closing(config.view()).awaitReady(LIMIT)).isTrue());
        calls.put(
                "semaphore",
                () -> DistributedSemaphore.on(client, path + "/semaphore", 1)
                        .tryAcquire()
                        .orElseThrow()
                        .release());
        calls.put(
                "barrier",
                () -> DistributedBarrier.on(client, path + "/barrier").setBarrier());
        calls.put(
                "countdown",
                () -> DistributedCountDownLatch.on(client, path + "/countdown").setCount(1));
        calls.put("register", () -> {
            var registration = closing(discovery.register(ServiceInstance.of("orders", "a", "host", 1)));
            assertThat(registration.awaitRegistered(LIMIT)).isTrue();
            registration.update(instance -> instance.withWeight(2));
        });
        calls.put(
                "view",
                () -> assertThat(closing(discovery.view("orders")).awaitReady(LIMIT))
                        .isTrue());
        calls.put("survey", () -> LockInspector.on(client, path).locks());
        return calls;
    }
}
