package dev.baton.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.ConsistencyToken;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.OverloadPolicy;
import dev.baton.client.cache.NearCache;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.cache.WatchStream;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.JavaLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.FaultProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/**
 * Makes blocking calls on virtual threads, in a JVM with one carrier thread. While a call waits, another virtual thread
 * must be able to run. That is impossible if the call pins the carrier.
 */
final class VirtualThreadsProgram {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int READERS = 10_000;
    private static final int LOCKERS = 200;
    private static final CompletableFuture<Void> UNPINNED = new CompletableFuture<>();

    private final FaultProxy proxy;
    private final BatonClient client;

    private interface Call {
        void run() throws Exception;
    }

    private record Running(Thread thread, FutureTask<Void> result) {
        void join() throws Exception {
            result.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** Blocks in a class initializer, which pins the carrier thread. */
    private static final class Pinning {
        static {
            UNPINNED.join();
        }
    }

    private VirtualThreadsProgram(FaultProxy proxy, BatonClient client) {
        this.proxy = proxy;
        this.client = client;
    }

    public static void main(String[] arguments) throws Exception {
        theCheckFindsAPinnedCarrier();
        try (FaultProxy proxy = FaultProxy.to(arguments[0]);
                BatonClient client = BatonClient.connect(ClientOptions.of(proxy.connectString())
                        .withSessionTimeout(LIMIT)
                        .withCloseTimeout(LIMIT)
                        .withOverloadPolicy(OverloadPolicy.AWAIT))) {
            VirtualThreadsProgram program = new VirtualThreadsProgram(
                    proxy, client.namespace(arguments[1]).withTimeout(LIMIT));
            program.requests();
            program.locks();
            program.otherRecipes();
            program.interrupts();
            program.manyThreads();
            program.waitsForTheServer("close", client::close);
        }
        System.out.println("all checks have passed");
    }

    private static void theCheckFindsAPinnedCarrier() throws Exception {
        Running pinned = waiting("initializer", Pinning::new);
        Running other = start(() -> {});
        other.thread().join(200);
        assertThat(other.result()).isNotDone();
        UNPINNED.complete(null);
        pinned.join();
        other.join();
    }

    private void requests() throws Exception {
        client.create("/a/b", null, CreateOptions.DEFAULT.withParents());
        waitsForTheServer("create", () -> client.create("/c", null));
        waitsForTheServer("getData", () -> client.getData("/c"));
        waitsForTheServer("transaction", () -> client.transaction().delete("/c").commit());
        waitsForTheServer(
                "linearizable read", () -> ConsistencyToken.readLinearizable(client, () -> client.getData("/a")));
        waitsForTheServer("tree cache", () -> TreeCache.on(client, "/a").start().awaitReady(LIMIT));
        waitsForTheServer("near cache", () -> NearCache.on(client, "/a").start().get("/a/b"));
        waitsForTheServer(
                "stream", () -> WatchStream.on(client, "/a").iterator().next(LIMIT));
        waitsForTheServer(
                "counter", () -> DistributedCounter.on(client, "/counter").incrementAndGet());
        waitsForTheServer("ids", () -> IdAllocator.on(client, "/ids").next());
        waitsForTheServer(
                "value", () -> NodeValue.on(client, "/value", DataCodec.utf8()).updateAndGet(old -> "new"));
        waitsForTheServer(
                "configuration", () -> ConfigStore.on(client, "/config").current());
        waitsForTheServer(
                "discovery", () -> ServiceDiscovery.on(client, "/services").loadBalancer("prices"));
    }

    private void locks() throws Exception {
        Mutex mutex = Mutex.on(client, "/mutex");
        for (FencedLock lock : List.of(
                mutex,
                CohortLock.of(mutex, 8),
                DistributedReadWriteLock.on(client, "/shared").writeLock())) {
            waitsFor(lock.toString(), () -> lock.acquire(LIMIT).release(), lock.acquire(LIMIT)::release);
        }
        MultiLock both = MultiLock.of(List.of(mutex, Mutex.on(client, "/other")));
        waitsFor(both.toString(), () -> both.acquire(LIMIT).release(), both.acquire(LIMIT)::release);
        CountDownLatch end = new CountDownLatch(1);
        waitsFor("withLock", () -> mutex.withLock(LIMIT, lock -> true), mutex.acquire(LIMIT)::release);
        try (LockHandle held = mutex.acquire(LIMIT)) {
            waitsFor("a task under a lock", () -> held.run(lock -> end.await(1, TimeUnit.HOURS)), end::countDown);
        }
        // Lock ownership must be per virtual thread, even though both threads run on the same carrier thread.
        JavaLock owned = mutex.asJavaLock();
        CountDownLatch unlock = new CountDownLatch(1);
        CountDownLatch locked = new CountDownLatch(1);
        Call lockAndUnlock = () -> {
            owned.lock();
            try {
                locked.countDown();
                unlock.await();
            } finally {
                owned.unlock();
            }
        };
        Running owner = start(lockAndUnlock);
        locked.await();
        start(() -> assertThat(owned.tryLock()).isFalse()).join();
        waitsFor("JavaLock", lockAndUnlock, unlock::countDown);
        owner.join();
        DistributedSemaphore permits = DistributedSemaphore.on(client, "/permits", 1);
        waitsFor("semaphore", () -> permits.acquire(LIMIT).release(), permits.acquire(LIMIT)::release);
    }

    private void otherRecipes() throws Exception {
        LeaderLatch leader = LeaderLatch.on(client, "/leader").start();
        assertThat(leader.await(LIMIT)).isTrue();
        waitsFor("election", () -> LeaderLatch.on(client, "/leader").start().await(LIMIT), leader::close);
        DistributedBarrier barrier = DistributedBarrier.on(client, "/barrier");
        barrier.setBarrier();
        waitsFor("barrier", () -> barrier.await(LIMIT), barrier::removeBarrier);
        DistributedCountDownLatch latch = DistributedCountDownLatch.on(client, "/latch");
        latch.setCount(1);
        waitsFor("latch", () -> latch.await(LIMIT), latch::countDown);
        Call enter = () ->
                DistributedDoubleBarrier.on(client, "/double", 2).enter(LIMIT).leave(LIMIT);
        waitsFor("double barrier", enter, enter);
        SimpleQueue<String> simple = SimpleQueue.on(client, "/simple", DataCodec.utf8());
        waitsFor("simple queue", () -> simple.take(LIMIT), () -> simple.put("item"));
        WorkQueue<String> work = WorkQueue.on(client, "/work", DataCodec.utf8());
        waitsFor("work queue", () -> work.take(LIMIT).ack(), () -> work.put("item"));
    }

    private void interrupts() throws Exception {
        Mutex mutex = Mutex.on(client, "/interrupted");
        LockHandle held = mutex.acquire(LIMIT);
        Running waiter = waiting("acquire", () -> mutex.acquire(LIMIT).release());
        waiter.thread().interrupt();
        assertThatThrownBy(waiter::join).hasCauseInstanceOf(InterruptedException.class);

        Running task = waiting("task", () -> held.run(lock -> new CountDownLatch(1).await(1, TimeUnit.HOURS)));
        client.delete(held.participantPath());
        assertThatThrownBy(task::join).hasCauseInstanceOf(LockLostException.class);
        mutex.acquire(LIMIT).release(); // proves that the interrupted waiter left no znode behind
    }

    private void manyThreads() throws Exception {
        Mutex mutex = Mutex.on(client, "/many");
        AtomicInteger count = new AtomicInteger();
        List<Running> all = new ArrayList<>();
        for (int i = 0; i < LOCKERS; i++) {
            all.add(start(() -> mutex.withLock(LIMIT, lock -> {
                int before = count.get();
                client.sync("/"); // other virtual threads run while this call blocks
                count.set(before + 1);
                return true;
            })));
        }
        joinAll(all);
        assertThat(count).hasValue(LOCKERS);

        proxy.hold();
        for (int i = 0; i < READERS; i++) {
            all.add(start(() -> client.getData("/a/b")));
        }
        waitsFor("a request beyond the maximum in flight", () -> client.getData("/a/b"), proxy::heal);
        joinAll(all);
    }

    private static void joinAll(List<Running> all) throws Exception {
        for (Running one : all) {
            one.join();
        }
    }

    private void waitsForTheServer(String name, Call call) throws Exception {
        proxy.hold();
        waitsFor(name, call, proxy::heal);
    }

    /** Checks that another virtual thread runs while a call waits, and then unblocks the call. */
    private static void waitsFor(String name, Call call, Call end) throws Exception {
        Running running = waiting(name, call);
        Running other = start(() -> {});
        other.thread().join(LIMIT.toMillis() / 2);
        assertThat(other.result()).as("another thread alongside " + name).isDone();
        assertThat(running.result()).as(name).isNotDone();
        end.run();
        running.join();
    }

    private static Running waiting(String name, Call call) {
        Running running = start(call);
        Awaitility.await(name)
                .pollInterval(Duration.ofMillis(10))
                .atMost(LIMIT)
                .until(
                        running.thread()::getState,
                        state -> state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING);
        return running;
    }

    private static Running start(Call call) {
        FutureTask<Void> result = new FutureTask<>(() -> {
            call.run();
            return null;
        });
        return new Running(Thread.startVirtualThread(result), result);
    }
}
