package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.cache.StreamIterator;
import dev.baton.client.cache.WatchStream;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceView;
import dev.baton.recipes.group.GroupView;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests that a blocking user callback delays only other user callbacks. */
class BlockedCallbacksIT extends RecipeSuite {
    /**
     * The time limit for a call. It is well below the operation timeout, which a call would use up if it waited for the
     * blocked callback.
     */
    private static final Duration PROMPT = LIMIT.dividedBy(2);

    private final CountDownLatch release = new CountDownLatch(1);

    /** Blocks the callback thread until the end of the test. */
    private void blockCallbacks(BatonClient client) throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(1);
        closing(release::countDown);
        runOnCallbackThread(client, () -> {
            blocked.countDown();
            try {
                release.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        blocked.await();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void keepNoServiceOutOfDiscoveryElectionsAndGroups(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        ServiceView services = closing(ServiceDiscovery.on(observer(kind), path).view("orders"));
        GroupView group =
                closing(ProcessGroup.on(observer(kind), path + "/group").view());
        closing(ServiceDiscovery.on(client, path).register(ServiceInstance.of("orders", "a", "host", 1)));
        closing(ProcessGroup.on(client, path + "/group").join("a", bytes("")));
        AtomicInteger terms = new AtomicInteger();
        LeaderLatch latch = closing(LeaderLatch.on(client, path + "/leader").runWhileLeader(leadership -> {
            terms.incrementAndGet();
            new CountDownLatch(1).await();
        }));
        await("everything")
                .atMost(LIMIT)
                .until(() -> services.snapshot().up().size() == 1
                        && group.snapshot().ids().size() == 1
                        && terms.get() == 1);
        blockCallbacks(client);

        long session = client.sessionId();
        kind.endSession(session);

        await("a new session").atMost(LIMIT).until(() -> client.sessionId() != 0 && client.sessionId() != session);
        await("everything again").atMost(PROMPT).until(() -> {
            boolean present = services.snapshot().up().size() == 1
                    && group.snapshot().ids().size() == 1;
            return present && latch.isLeader() && terms.get() == 2;
        });
    }

    /**
     * Blocking calls must complete promptly while a callback is blocked. This test does not run in the simulator, whose
     * client delivers replies and events through one queue.
     */
    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void delayNoBlockingCall(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        Mutex mutex = Mutex.on(client, path + "/lock");
        assertThat(client.awaitConnected(LIMIT)).isTrue();
        blockCallbacks(client);
        long start = System.nanoTime();
        client.getData("/");
        try (LockHandle lock = mutex.acquire(LIMIT)) {
            assertThat(lock.isHeld()).isTrue();
        }
        assertThat(DistributedCounter.on(client, path + "/counter").updateAndGet(number -> number + 2))
                .isEqualTo(2);
        SimpleQueue<byte[]> queue = closing(SimpleQueue.on(client, path + "/queue", DataCodec.bytes()));
        queue.put(bytes("item"));
        assertThat(text(queue.take(LIMIT))).isEqualTo("item");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(PROMPT);
        assertThat(client.state()).isEqualTo(ConnectionState.CONNECTED);
    }

    /**
     * A blocked callback must not delay cancelling a task whose lock is lost, or the task would keep running
     * concurrently with the next holder.
     */
    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void delayNoCancellationOfATaskWhoseLockIsLost(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        Mutex mutex = Mutex.on(client, path, LockOptions.DEFAULT);
        blockCallbacks(client);
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        AtomicBoolean running = new AtomicBoolean();
        Thread worker = new Thread(() -> {
            try {
                mutex.withLock(LIMIT, context -> {
                    running.set(true);
                    new CountDownLatch(1).await();
                    return true;
                });
            } catch (InterruptedException | RuntimeException e) {
                stopped.complete(true);
            }
        });
        worker.start();
        await("the task").atMost(LIMIT).until(running::get);
        BatonClient operator = observer(kind);
        for (String name : children(kind, path)) {
            operator.delete(path + "/" + name);
        }
        await("the end of the task").atMost(PROMPT).until(stopped::isDone);
    }

    /** An update must time out even if the user's update function never returns. */
    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void endNoUpdateLaterThanItsTimeout(BackEnd kind) throws Exception {
        DistributedCounter counter = DistributedCounter.on(client(kind).withTimeout(Duration.ofSeconds(1)), path);
        closing(release::countDown);
        CompletableFuture<Long> blocked = counter.updateAndGetAsync(number -> {
            try {
                release.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return number;
        });
        await("the end of the call").atMost(PROMPT).until(blocked::isDone);
        assertThat(blocked).isCompletedExceptionally();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void delayNoStream(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        blockCallbacks(client);

        StreamIterator items = closing(closing(WatchStream.on(client, path)).iterator());

        assertThat(items.next(PROMPT)).isPresent();
    }
}
