package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.DeleteOptions;
import dev.baton.client.error.RecipeException;
import dev.baton.data.CreateMode;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerUnderTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests recipes below znodes whose sequence counters are about to overflow. */
class SequenceExhaustedIT extends RecipeSuite {
    private static final int LAST = Integer.MAX_VALUE;

    /** In python-zk/kazoo#730, an overflow of the sequence numbers changed the order of the participants. */
    @ParameterizedTest
    @MethodSource("dev.baton.testing.harness.ServerProduct#tested")
    void recipesThatOrderBySequenceNumbersFailWithAdvice(ServerProduct kind) throws Exception {
        ServerUnderTest server = closing(kind.server());
        writeSnapshot(server, "/plain", "/mutex", "/rw", "/semaphore/locks", "/election", "/simple", "/work");
        BatonClient client = client(server.start().connectString(), LONG_SESSION);

        CreateOptions sequential = CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL);
        assertThat(List.of(
                        client.create("/plain/a", null, sequential).path(),
                        client.create("/plain/b", null, sequential).path(),
                        client.create("/plain/c", null, sequential).path()))
                .as("the counter stops instead of wrapping")
                .containsExactly("/plain/a" + (LAST - 1), "/plain/b" + LAST, "/plain/c" + LAST);

        DistributedReadWriteLock readWrite = DistributedReadWriteLock.on(client, "/rw");
        for (FencedLock lock : List.of(Mutex.on(client, "/mutex"), readWrite.writeLock())) {
            assertHeld(lock.acquire(LIMIT));
            for (int i = 0; i < 3; i++) {
                assertExhausted(lock.tryAcquireAsync());
            }
            await().atMost(LIMIT)
                    .until(() -> client.getChildren(lock.path()).names().size() == 1);
        }
        assertExhausted(readWrite.readLock().acquireAsync(LIMIT));

        DistributedSemaphore semaphore = DistributedSemaphore.on(client, "/semaphore", 2);
        assertHeld(semaphore.acquire(LIMIT));
        assertExhausted(semaphore.acquireAsync(LIMIT));

        LeaderLatch leader = closing(LeaderLatch.on(client, "/election").start());
        await().atMost(LIMIT).until(leader::isLeader);
        try (CapturedLog log = new CapturedLog(LeaderLatch.class);
                LeaderLatch late = LeaderLatch.on(client, "/election").start()) {
            await().atMost(LIMIT)
                    .until(() -> !log.messagesWith("path=/election").isEmpty());
            assertThat(late.isLeader()).isFalse();
        }

        assertExhausted(SimpleQueue.on(client, "/simple", DataCodec.utf8()).putAsync("item"));
        assertExhausted(WorkQueue.on(client, "/work", DataCodec.utf8()).putAllAsync(List.of("item")));

        client.delete("/mutex", DeleteOptions.DEFAULT.withChildren());
        assertHeld(Mutex.on(client, "/mutex").acquire(LIMIT));
    }

    private static void assertExhausted(CompletableFuture<?> call) {
        assertThatThrownBy(() -> get(call))
                .cause()
                .isInstanceOf(RecipeException.class)
                .hasMessageContaining("delete it");
    }

    /** Writes a snapshot in which each path has one usable sequence number left. */
    private static void writeSnapshot(ServerUnderTest server, String... paths) throws Exception {
        DataTree tree = new DataTree();
        tree.createNode("/semaphore", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, -1, 1, 0);
        for (String each : paths) {
            tree.createNode(each, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, -1, 1, 0);
            tree.setCversionPzxid(each, LAST - 1, 1);
        }
        Path file = Files.createDirectories(server.filesDir()).resolve("snapshot.1");
        new FileSnap(server.filesDir().toFile()).serialize(tree, Map.of(), file.toFile(), false);
    }
}
