package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests that each recipe creates the connect string's chroot if it does not exist yet. */
class MissingChrootIT extends RecipeSuite {
    @FunctionalInterface
    private interface Use {
        void run(BatonClient client) throws Exception;
    }

    @ParameterizedTest
    @OnBackEnds
    void eachRecipeCreatesThePathOfTheConnectString(BackEnd kind) throws Exception {
        Map<String, String> failures = new TreeMap<>();
        for (Map.Entry<String, Use> recipe : uses().entrySet()) {
            String chroot = path + "/" + recipe.getKey();
            try {
                recipe.getValue().run(client(kind.connectString() + chroot, LONG_SESSION));
                assertThat(get(observer(kind).existsAsync(chroot))).isPresent();
            } catch (Exception | AssertionError e) {
                failures.put(recipe.getKey(), e.toString());
            }
        }
        assertThat(failures).isEmpty();
    }

    private Map<String, Use> uses() {
        Map<String, Use> all = new LinkedHashMap<>();
        all.put("mutex", client -> Mutex.on(client, "/x").acquire(LIMIT));
        all.put(
                "mutex-of-kazoo",
                client -> Mutex.on(client, "/x", LockOptions.DEFAULT.withLayout(LockOptions.Layout.KAZOO))
                        .acquire(LIMIT));
        all.put(
                "reader",
                client -> DistributedReadWriteLock.on(client, "/x").readLock().acquire(LIMIT));
        all.put("semaphore", client -> DistributedSemaphore.on(client, "/x", 2).acquire(LIMIT));
        all.put(
                "shared-limit",
                client -> closing(DistributedSemaphore.on(client, "/x", "/limit", 2))
                        .setMaxPermits(3));
        all.put(
                "leader",
                client -> get(closing(LeaderLatch.on(client, "/x")).start().elected()));
        all.put("counter", client -> DistributedCounter.on(client, "/x").addAndGet(1));
        all.put("ids", client -> IdAllocator.on(client, "/x").next());
        all.put("barrier", client -> DistributedBarrier.on(client, "/x").setBarrier());
        all.put(
                "count-down",
                client -> DistributedCountDownLatch.on(client, "/x").setCount(1));
        all.put("double", client -> DistributedDoubleBarrier.on(client, "/x", 1).enter(LIMIT));
        all.put(
                "node",
                client -> assertThat(closing(PersistentNode.on(client, "/x", new byte[0])
                                        .start())
                                .awaitCreated(LIMIT))
                        .isTrue());
        all.put(
                "group",
                client -> get(closing(ProcessGroup.on(client, "/x").join("one", new byte[0]))
                        .joined()));
        all.put(
                "queue",
                client ->
                        closing(SimpleQueue.on(client, "/x", DataCodec.bytes())).put(new byte[1]));
        all.put(
                "work",
                client -> closing(WorkQueue.on(client, "/x", DataCodec.bytes())).put(new byte[1]));
        all.put(
                "service",
                client -> get(closing(ServiceDiscovery.on(client, "/x")
                                .register(ServiceInstance.of("shop", "one", "host", 80)))
                        .registered()));
        return all;
    }
}
