package dev.baton.recipes.aborts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.data.CreateMode;
import dev.baton.recipes.aborts.AbortedCall.Abort;
import dev.baton.recipes.aborts.AbortedCall.Setup;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigType;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.discovery.InstanceState;
import dev.baton.recipes.discovery.LoadBalancingPolicy;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.discovery.ServiceType;
import dev.baton.recipes.group.GroupMembership;
import dev.baton.recipes.group.Partition;
import dev.baton.recipes.group.PartitionAssigner;
import dev.baton.recipes.group.PartitionAssignerOptions;
import dev.baton.recipes.group.PartitionListener;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderView;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.LockInspector;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.AbsentReason;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.recipes.node.PersistentNodeListener;
import dev.baton.recipes.queue.ItemOutcomeUnknownException;
import dev.baton.recipes.queue.QueueOrder;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.recipes.scheduler.JobSpec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/** The blocking and asynchronous methods of all recipes, each with the state that it needs and what it must preserve. */
public final class RecipeCalls {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final byte[] DATA = {1};
    private static final DataCodec<String> TEXT = DataCodec.utf8();
    private static final ConfigUpdate UPDATE = ConfigUpdate.of(Map.of("tax", "19"), "author", "reason");

    private final Map<String, Setup> calls = new LinkedHashMap<>();

    private RecipeCalls() {}

    /**
     * Returns the calls, keyed by name. Each name lists the recipe methods that the call covers, without the suffix
     * {@code Async}.
     */
    public static Map<String, Setup> all() {
        RecipeCalls all = new RecipeCalls();
        all.locks();
        all.semaphores();
        all.elections();
        all.barriers();
        all.values();
        all.simpleQueues();
        all.workQueues();
        all.configuration();
        all.discovery();
        all.nodesAndGroups();
        return all.calls;
    }

    private void add(String name, Setup setup) {
        calls.put(name, setup);
    }

    /**
     * Registers a named test case, in which {@code maker} creates the recipe object and {@code call} declares the
     * method call to abort on it.
     */
    private <R> void add(String name, Maker<R> maker, BiConsumer<AbortedCall, R> call) {
        add(name, c -> call.accept(c, maker.make(c)));
    }

    private interface Maker<R> {
        R make(AbortedCall call) throws Exception;
    }

    private void locks() {
        lock("Mutex.acquire Mutex.tryAcquire", Mutex::on);
        lock("read", (client, path) -> DistributedReadWriteLock.on(client, path).readLock());
        lock(
                "write",
                (client, path) -> DistributedReadWriteLock.on(client, path).writeLock());
        Maker<MultiLock> both =
                c -> MultiLock.of(List.of(Mutex.on(c.client, c.path), Mutex.on(c.client, c.path + "2")));
        add(
                "MultiLock.acquire, free",
                both,
                (c, m) -> c.is(() -> m.acquire(c.timeout), () -> m.acquireAsync(c.timeout)));
        add("MultiLock.tryAcquire, free", both, (c, m) -> c.is(m::tryAcquire, m::tryAcquireAsync));
        add("MultiLock.tryAcquire, held", c -> {
            MultiLock lock = both.make(c);
            c.is(() -> lock.tryAcquire(c.timeout), () -> lock.tryAcquireAsync(c.timeout))
                    .unblockedBy(Mutex.on(c.other, c.path + "2").acquire(LIMIT)::release);
        });
        add("MultiLock.withLock", c -> {
            MultiLock lock = both.make(c);
            c.is(() -> lock.withLock(c.timeout, locks -> fail("the task has started")), null)
                    .unblockedBy(Mutex.on(c.other, c.path + "2").acquire(LIMIT)::release);
        });
        add("MultiLockHandle.release", c -> c.is(null, both.make(c).acquire(LIMIT)::releaseAsync));
        lock("CohortLock.acquire CohortLock.tryAcquire", (client, path) -> CohortLock.of(Mutex.on(client, path), 3));
        add(
                "FencedLock.withLock",
                c -> c.is(
                                () -> Mutex.on(c.client, c.path).withLock(c.timeout, lock -> {
                                    throw new AssertionError("the task has started");
                                }),
                                null)
                        .unblockedBy(Mutex.on(c.other, c.path).acquire(LIMIT)::release));
        add("JavaLock.lockInterruptibly JavaLock.tryLock", c -> {
            var lock = Mutex.on(c.client, c.path).asJavaLock();
            c.isVoid(
                            () -> {
                                if (c.abort == Abort.TIMEOUT) {
                                    assertThat(lock.tryLock(c.timeout.toMillis(), TimeUnit.MILLISECONDS))
                                            .isFalse();
                                } else {
                                    lock.lockInterruptibly();
                                }
                            },
                            null)
                    .unblockedBy(Mutex.on(c.other, c.path).acquire(LIMIT)::release);
        });
        add("LockHandle.release", c -> c.is(null, Mutex.on(c.client, c.path).acquire(LIMIT)::releaseAsync));
        add("DistributedReadWriteLock.downgrade", c -> {
            var lock = DistributedReadWriteLock.on(c.client, c.path);
            var writer = c.own(lock.writeLock().acquire(LIMIT));
            c.is(() -> lock.downgrade(writer), () -> lock.downgradeAsync(writer))
                    .checking(() -> {
                        if (c.error != null && !c.abort.is("CLOSE")) {
                            assertThat(writer.isHeld())
                                    .as("the write lock is still held")
                                    .isTrue();
                        }
                    });
        });

        Maker<Mutex> mutex = c -> {
            c.own(Mutex.on(c.other, c.path).acquire(LIMIT));
            return Mutex.on(c.client, c.path);
        };
        add(
                "Mutex.participants",
                mutex,
                (c, m) -> c.is(m::participants, m::participantsAsync).plain());
        add(
                "Mutex.requestRevocation",
                mutex,
                (c, m) -> c.is(m::requestRevocation, m::requestRevocationAsync).plain());
        add("LockInspector.locks", mutex, (c, m) -> {
            var inspector = LockInspector.on(c.client, c.path);
            c.is(inspector::locks, inspector::locksAsync).plain();
        });
        add("LockInspector.forceUnlock", c -> {
            var holder = mutex.make(c).participants().get(0);
            var inspector = LockInspector.on(c.client, c.path);
            c.is(() -> inspector.forceUnlock(holder), () -> inspector.forceUnlockAsync(holder))
                    .plain();
        });
        add("DistributedReadWriteLock.participants", c -> {
            var lock = DistributedReadWriteLock.on(c.client, c.path);
            c.is(lock::participants, lock::participantsAsync).plain();
        });
        add("DistributedReadWriteLock.requestRevocation", c -> {
            c.own(DistributedReadWriteLock.on(c.other, c.path).readLock().acquire(LIMIT));
            var lock = DistributedReadWriteLock.on(c.client, c.path);
            var holder = lock.participants().get(0);
            c.is(() -> lock.requestRevocation(holder), () -> lock.requestRevocationAsync(holder))
                    .plain();
        });
    }

    private void lock(String kind, BiFunction<BatonClient, String, FencedLock> locks) {
        add("FencedLock.acquire, free, " + kind, c -> {
            FencedLock lock = locks.apply(c.client, c.path);
            c.is(() -> lock.acquire(c.timeout), () -> lock.acquireAsync(c.timeout));
        });
        add("FencedLock.tryAcquire, free, " + kind, c -> {
            FencedLock lock = locks.apply(c.client, c.path);
            c.is(lock::tryAcquire, lock::tryAcquireAsync);
        });
        add("FencedLock.tryAcquire, held, " + kind, c -> {
            FencedLock lock = locks.apply(c.client, c.path);
            FencedLock rival = kind.equals("read")
                    ? DistributedReadWriteLock.on(c.other, c.path).writeLock()
                    : locks.apply(c.other, c.path);
            c.is(() -> lock.tryAcquire(c.timeout), () -> lock.tryAcquireAsync(c.timeout))
                    .unblockedBy(rival.acquire(LIMIT)::release);
        });
    }

    private void semaphores() {
        Maker<DistributedSemaphore> shared =
                c -> c.recipe(DistributedSemaphore.on(c.client, c.path, c.path + "-limit", 2));
        add("DistributedSemaphore.acquire", c -> {
            var permits = shared.make(c);
            c.is(() -> permits.acquire(2, c.timeout), () -> permits.acquireAsync(2, c.timeout))
                    .unblockedBy(DistributedSemaphore.on(c.other, c.path, 2).acquire(LIMIT)::release);
        });
        add("DistributedSemaphore.tryAcquire", shared, (c, s) -> c.is(s::tryAcquire, s::tryAcquireAsync));
        Maker<DistributedSemaphore> taken = c -> {
            c.own(DistributedSemaphore.on(c.other, c.path, 2).acquire(LIMIT));
            return c.own(DistributedSemaphore.on(c.client, c.path, c.path + "-limit", 2));
        };
        add(
                "DistributedSemaphore.setMaxPermits",
                taken,
                (c, s) -> c.isVoid(() -> s.setMaxPermits(3), () -> s.setMaxPermitsAsync(3))
                        .plain());
        add(
                "DistributedSemaphore.permitsTaken",
                taken,
                (c, s) -> c.is(s::permitsTaken, s::permitsTakenAsync).plain());
        add(
                "DistributedSemaphore.participants",
                taken,
                (c, s) -> c.is(s::participants, s::participantsAsync).plain());
        add(
                "DistributedSemaphore.requestRevocation",
                taken,
                (c, s) -> c.is(s::requestRevocation, s::requestRevocationAsync).plain());
    }

    private static LeaderLatch leader(AbortedCall c, BatonClient client) throws InterruptedException {
        LeaderLatch latch = c.own(LeaderLatch.on(client, c.path, "leader").start());
        assertThat(latch.await(LIMIT)).isTrue();
        return latch;
    }

    private void elections() {
        add("LeaderLatch.await LeaderLatch.elected", c -> {
            var leader = leader(c, c.other);
            var latch = c.recipe(LeaderLatch.on(c.client, c.path).start());
            c.is(() -> latch.await(c.timeout), latch::elected).untimed().unblockedBy(leader::close);
        });
        add("LeaderLatch.close", c -> c.is(null, leader(c, c.client)::closeAsync));
        add("ExclusiveHold.confirm", c -> {
            var leadership = leader(c, c.client).leadership().orElseThrow();
            c.is(leadership.exclusiveHolds().get(0)::confirm, null);
        });
        add("Leadership.publish", c -> {
            var leadership = leader(c, c.client).leadership().orElseThrow();
            c.isVoid(() -> leadership.publish("address"), () -> leadership.publishAsync("address"));
        });
        Maker<LeaderLatch> follower = c -> {
            // Create a bare znode that acts as the current leader, so that nothing resigns when asked to.
            c.other.create(
                    c.path + "/latch-",
                    DATA,
                    CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL).withParents());
            return LeaderLatch.on(c.client, c.path);
        };
        add(
                "LeaderLatch.participants",
                follower,
                (c, l) -> c.is(l::participants, l::participantsAsync).plain());
        add(
                "LeaderLatch.requestRevocation",
                follower,
                (c, l) -> c.is(l::requestRevocation, l::requestRevocationAsync).plain());
        add("LeaderView.requestRevocation", follower, (c, l) -> {
            var view = c.own(LeaderView.on(c.client, c.path));
            c.is(view::requestRevocation, view::requestRevocationAsync).plain();
        });
    }

    private void barriers() {
        Maker<DistributedBarrier> closed = c -> {
            c.other.create(c.path, DATA, CreateOptions.DEFAULT.withParents());
            c.client.sync("/");
            return DistributedBarrier.on(c.client, c.path);
        };
        add(
                "DistributedBarrier.setBarrier",
                c -> DistributedBarrier.on(c.client, c.path),
                (c, b) -> c.isVoid(b::setBarrier, b::setBarrierAsync).plain());
        add(
                "DistributedBarrier.removeBarrier",
                closed,
                (c, b) -> c.isVoid(b::removeBarrier, b::removeBarrierAsync).plain());
        add(
                "DistributedBarrier.await",
                closed,
                (c, b) -> c.is(() -> b.await(c.timeout), () -> b.awaitAsync(c.timeout)));

        Maker<DistributedCountDownLatch> latch = c -> DistributedCountDownLatch.on(c.client, c.path, 3);
        add(
                "DistributedCountDownLatch.setCount",
                latch,
                (c, l) ->
                        c.isVoid(() -> l.setCount(2), () -> l.setCountAsync(2)).plain());
        add(
                "DistributedCountDownLatch.countDown",
                latch,
                (c, l) -> c.is(l::countDown, l::countDownAsync).plain());
        add(
                "DistributedCountDownLatch.getCount",
                latch,
                (c, l) -> c.is(l::getCount, l::getCountAsync).plain());
        add(
                "DistributedCountDownLatch.await",
                latch,
                (c, l) -> c.is(() -> l.await(c.timeout), () -> l.awaitAsync(c.timeout)));

        add("DistributedDoubleBarrier.enter", c -> {
            var barrier = DistributedDoubleBarrier.on(c.client, c.path, 2);
            c.is(() -> barrier.enter(c.timeout), () -> barrier.enterAsync(c.timeout));
        });
        add("DoubleBarrierEntry.leave", c -> {
            var first = DistributedDoubleBarrier.on(c.other, c.path, 2).enterAsync(LIMIT);
            var entry = DistributedDoubleBarrier.on(c.client, c.path, 2).enter(LIMIT);
            c.is(() -> entry.leave(c.timeout), () -> entry.leaveAsync(c.timeout))
                    .unblockedBy(first.get()::close);
        });
    }

    private void values() {
        Maker<DistributedCounter> counter = c -> DistributedCounter.on(c.client, c.path);
        add(
                "DistributedCounter.get",
                counter,
                (c, n) -> c.is(n::get, n::getAsync).plain());
        add(
                "DistributedCounter.set",
                counter,
                (c, n) -> c.isVoid(() -> n.set(2), () -> n.setAsync(2)).plain());
        add(
                "DistributedCounter.addAndGet",
                counter,
                (c, n) -> c.is(() -> n.addAndGet(2), () -> n.addAndGetAsync(2)).plain());
        add(
                "DistributedCounter.incrementAndGet",
                counter,
                (c, n) -> c.is(n::incrementAndGet, n::incrementAndGetAsync).plain());
        add(
                "DistributedCounter.updateAndGet",
                counter,
                (c, n) -> c.is(() -> n.updateAndGet(x -> 2), () -> n.updateAndGetAsync(x -> 2))
                        .plain());
        add(
                "DistributedCounter.compareAndSet",
                counter,
                (c, n) -> c.is(() -> n.compareAndSet(0, 2), () -> n.compareAndSetAsync(0, 2))
                        .plain());

        Maker<NodeValue<String>> value = c -> NodeValue.on(c.client, c.path, TEXT);
        var absent = new NodeValue.Versioned<String>(Optional.empty(), 0, 0);
        add("NodeValue.get", value, (c, v) -> c.is(v::get, v::getAsync).plain());
        add(
                "NodeValue.getVersioned",
                value,
                (c, v) -> c.is(v::getVersioned, v::getVersionedAsync).plain());
        add(
                "NodeValue.set",
                value,
                (c, v) -> c.isVoid(() -> v.set("a"), () -> v.setAsync("a")).plain());
        add(
                "NodeValue.updateAndGet",
                value,
                (c, v) -> c.is(() -> v.updateAndGet(x -> "a"), () -> v.updateAndGetAsync(x -> "a"))
                        .plain());
        add(
                "NodeValue.compareAndSet",
                value,
                (c, v) -> c.is(() -> v.compareAndSet(absent, "a"), () -> v.compareAndSetAsync(absent, "a"))
                        .plain());

        add("IdAllocator.next", c -> {
            var ids = IdAllocator.on(c.client, c.path);
            c.is(ids::next, ids::nextAsync).checking(() -> {
                if (c.error != null && !c.abort.is("CLOSE") && !c.abort.is("TIMEOUT")) {
                    assertThat(ids.next()).as("the next id").isEqualTo(1);
                }
            });
        });
    }

    private void simpleQueues() {
        Maker<SimpleQueue<String>> empty = c -> c.own(SimpleQueue.on(c.client, c.path, TEXT));
        List<String> twoChunks = Collections.nCopies(2, "x".repeat(140_000));
        add(
                "SimpleQueue.put",
                empty,
                (c, q) -> c.isVoid(() -> q.put("a"), () -> q.putAsync("a")).plain());
        add(
                "SimpleQueue.putAll",
                empty,
                (c, q) -> c.isVoid(() -> q.putAll(twoChunks), () -> q.putAllAsync(twoChunks))
                        .plain());
        add("SimpleQueue.size", empty, (c, q) -> c.is(q::size, q::sizeAsync).plain());
        add(
                "SimpleQueue.take, filled",
                c -> simpleQueue(c, true),
                (c, q) -> c.is(() -> q.take(c.timeout), () -> q.takeAsync(c.timeout)));
        add(
                "SimpleQueue.take, empty",
                c -> simpleQueue(c, false),
                (c, q) -> c.is(() -> q.take(c.timeout), () -> q.takeAsync(c.timeout)));
        add("SimpleQueue.poll", c -> simpleQueue(c, true), (c, q) -> c.is(q::poll, q::pollAsync));
    }

    /**
     * Returns a queue, and registers a check that its two items are each delivered once and in order, either by the
     * aborted call or afterwards.
     */
    private static SimpleQueue<String> simpleQueue(AbortedCall c, boolean filled) throws InterruptedException {
        var others = c.own(SimpleQueue.on(c.other, c.path, TEXT));
        if (filled) {
            others.putAll(List.of("a", "b"));
            c.client.sync("/");
        } else {
            c.unblockedBy(() -> others.putAll(List.of("a", "b")));
        }
        c.checking(() -> {
            List<Object> items = new ArrayList<>();
            if (c.error instanceof ItemOutcomeUnknownException unknown) {
                items.add(new String(unknown.item(), StandardCharsets.UTF_8));
            } else if (c.result != null) {
                items.addAll(
                        c.result instanceof Optional<?> item ? item.stream().toList() : List.of(c.result));
            }
            for (var item = others.poll(); item.isPresent(); item = others.poll()) {
                items.add(item.get());
            }
            assertThat(items).containsExactly("a", "b");
        });
        return c.recipe(SimpleQueue.on(c.client, c.path, TEXT));
    }

    private void workQueues() {
        Maker<WorkQueue<String>> empty = c -> c.own(WorkQueue.on(c.client, c.path, TEXT));
        add(
                "WorkQueue.put",
                empty,
                (c, q) -> c.is(() -> q.put("a"), () -> q.putAsync("a")).plain());
        add(
                "WorkQueue.putAll",
                empty,
                (c, q) -> c.is(() -> q.putAll(List.of("a")), () -> q.putAllAsync(List.of("a")))
                        .plain());
        List<WorkQueue.Relayed<String>> relayed = List.of(new WorkQueue.Relayed<>("a", "", "key"));
        add(
                "WorkQueue.relay",
                empty,
                (c, q) -> c.is(() -> q.relay(relayed), () -> q.relayAsync(relayed))
                        .plain());
        add("WorkQueue.pause", empty, (c, q) -> c.is(q::pause, q::pauseAsync).plain());
        add("WorkQueue.resume", c -> {
            var queue = empty.make(c);
            queue.pause();
            c.is(queue::resume, queue::resumeAsync).plain();
        });
        add("WorkQueue.size", empty, (c, q) -> c.is(q::size, q::sizeAsync).plain());
        Duration delay = Duration.ofHours(1);
        add(
                "WorkQueue.put, delayed",
                empty,
                (c, q) -> c.is(() -> q.put("a", delay), () -> q.putAsync("a", delay))
                        .plain());
        add("WorkQueue.status", empty, (c, q) -> c.is(q::status, q::statusAsync).plain());
        Maker<WorkQueue<String>> retrying = c -> {
            var queue = c.own(WorkQueue.on(c.client, c.path, TEXT, WorkQueueOptions.DEFAULT.withBackoff(delay, delay)));
            queue.put("a");
            queue.take(LIMIT).fail(new IllegalStateException());
            return queue;
        };
        add(
                "WorkQueue.retryingItems",
                retrying,
                (c, q) -> c.is(q::retryingItems, q::retryingItemsAsync).plain());
        add(
                "WorkQueue.retryNow",
                retrying,
                (c, q) -> c.is(q::retryNow, q::retryNowAsync).plain());
        Maker<WorkQueue<String>> dead = c -> {
            var queue = c.own(WorkQueue.on(c.client, c.path, TEXT, WorkQueueOptions.DEFAULT.withMaxAttempts(1)));
            queue.put("a");
            queue.take(LIMIT).fail(new IllegalStateException());
            return queue;
        };
        String first = "queue-0000000000";
        add(
                "WorkQueue.deadLetters",
                dead,
                (c, q) -> c.is(q::deadLetters, q::deadLettersAsync).plain());
        add(
                "WorkQueue.requeueDeadLetters",
                dead,
                (c, q) ->
                        c.is(q::requeueDeadLetters, q::requeueDeadLettersAsync).plain());
        add(
                "WorkQueue.purgeDeadLetters",
                dead,
                (c, q) -> c.is(q::purgeDeadLetters, q::purgeDeadLettersAsync).plain());
        add(
                "WorkQueue.requeueDeadLetter",
                dead,
                (c, q) -> c.is(() -> q.requeueDeadLetter(first), () -> q.requeueDeadLetterAsync(first))
                        .plain());
        add(
                "WorkQueue.purgeDeadLetter",
                dead,
                (c, q) -> c.is(() -> q.purgeDeadLetter(first), () -> q.purgeDeadLetterAsync(first))
                        .plain());
        add("WorkItem.fail", c -> {
            var queue = empty.make(c);
            queue.put("a");
            WorkItem<String> item = queue.take(LIMIT);
            Exception error = new IllegalStateException();
            c.isVoid(() -> item.fail(error), () -> item.failAsync(error)).checking(() -> {
                if (!c.abort.is("CLOSE")) {
                    assertThat(queue.poll(LIMIT).map(c::own).map(WorkItem::attempt))
                            .contains(2);
                }
            });
        });
        add("WorkQueue.remove", c -> {
            var queue = empty.make(c);
            String id = queue.put("a");
            c.is(() -> queue.remove(id), () -> queue.removeAsync(id)).plain();
        });
        add(
                "WorkQueue.take, filled",
                c -> workQueue(c, true),
                (c, q) -> c.is(() -> q.take(c.timeout), () -> q.takeAsync(c.timeout)));
        add(
                "WorkQueue.take, empty",
                c -> workQueue(c, false),
                (c, q) -> c.is(() -> q.take(c.timeout), () -> q.takeAsync(c.timeout)));
        add("WorkQueue.poll", c -> workQueue(c, true), (c, q) -> c.is(q::poll, q::pollAsync));
        add("WorkItem.release", c -> {
            var queue = empty.make(c);
            queue.put("a");
            c.is(null, queue.take(LIMIT)::releaseAsync).checking(() -> {
                if (!c.abort.is("CLOSE")) {
                    assertThat(queue.poll().map(c::own)).as("the released item").isPresent();
                }
            });
        });
        add("WorkQueueConsumer.close", c -> {
            var queue = empty.make(c);
            queue.put("a");
            CompletableFuture<Void> running = new CompletableFuture<>();
            var consumer = queue.consume(handled -> {
                running.complete(null);
                AbortedCall.pass(Duration.ofMinutes(10));
            });
            running.get();
            c.is(null, () -> consumer.closeAsync(Duration.ofSeconds(1))).checking(() -> {
                if (!c.abort.is("CLOSE")) {
                    assertThat(queue.poll(LIMIT).map(c::own))
                            .as("the item of the interrupted handler")
                            .isPresent();
                }
            });
        });
        Maker<WorkItem<String>> item = c -> {
            var queue = c.own(
                    WorkQueue.on(c.client, c.path, TEXT, QueueOrder.dueTime(text -> Instant.EPOCH.plusSeconds(1))));
            queue.put("a");
            c.checking(() -> {
                if (!c.abort.is("CLOSE") && !c.abort.is("TIMEOUT")) {
                    assertThat(queue.poll().map(c::own)).as("the finished item").isEmpty();
                }
            });
            return queue.take(LIMIT);
        };
        Instant later = Instant.parse("2100-01-01T00:00:00Z");
        add("WorkItem.ack", item, (c, i) -> c.isVoid(i::ack, i::ackAsync));
        add(
                "WorkItem.postpone",
                item,
                (c, i) -> c.isVoid(() -> i.postpone("b", later), () -> i.postponeAsync("b", later)));
    }

    /**
     * Returns a work queue, and registers a check that another client can still claim its item after the aborted call.
     */
    private static WorkQueue<String> workQueue(AbortedCall c, boolean filled) throws InterruptedException {
        var others = c.own(WorkQueue.on(c.other, c.path, TEXT));
        if (filled) {
            others.put("a");
            c.client.sync("/");
        } else {
            c.unblockedBy(() -> others.put("a"));
        }
        c.checking(
                () -> assertThat(others.poll(LIMIT).map(c::own)).as("the item").isPresent());
        return c.recipe(WorkQueue.on(c.client, c.path, TEXT));
    }

    private void configuration() {
        Maker<ConfigStore> fresh = c -> ConfigStore.on(c.client, c.path);
        Maker<ConfigStore> store = c -> {
            fresh.make(c).publish(UPDATE);
            return fresh.make(c);
        };
        add(
                "ConfigStore.publish",
                fresh,
                (c, s) -> c.is(() -> s.publish(UPDATE), () -> s.publishAsync(UPDATE))
                        .plain());
        add(
                "ConfigStore.rollback",
                store,
                (c, s) -> c.is(() -> s.rollback(1, "a", "r"), () -> s.rollbackAsync(1, "a", "r"))
                        .plain());
        add(
                "ConfigStore.current",
                store,
                (c, s) -> c.is(s::current, s::currentAsync).plain());
        add(
                "ConfigStore.version",
                store,
                (c, s) -> c.is(() -> s.version(1), () -> s.versionAsync(1)).plain());
        add(
                "ConfigStore.versionNumbers",
                store,
                (c, s) -> c.is(s::versionNumbers, s::versionNumbersAsync).plain());
        add(
                "ConfigStore.awaitApplied",
                store,
                (c, s) -> c.is(() -> s.awaitApplied(1, 1, c.timeout), () -> s.awaitAppliedAsync(1, 1, c.timeout)));
        // The views start reading when they are created, so they are created as part of the call.
        add(
                "ConfigView.awaitReady ConfigView.ready",
                store,
                (c, s) -> c.is(
                                () -> c.recipe(s.view()).awaitReady(c.timeout),
                                () -> c.recipe(s.view()).ready())
                        .createsRecipe());
        ConfigType<String> type = ConfigType.of(TEXT);
        add(
                "TypedConfigView.awaitReady TypedConfigView.ready",
                store,
                (c, s) -> c.is(
                                () -> c.recipe(s.view(type)).awaitReady(c.timeout),
                                () -> c.recipe(s.view(type)).ready())
                        .createsRecipe());
        String instance = "a";
        add(
                "ConfigSubscriber.awaitJoined ConfigSubscriber.joined",
                store,
                (c, s) -> c.is(
                                () -> c.recipe(s.subscribe(instance, version -> {}))
                                        .awaitJoined(c.timeout),
                                () -> c.recipe(s.subscribe(instance, version -> {}))
                                        .joined())
                        .createsRecipe());
        add("ConfigSubscriber.close", c -> {
            var subscriber = store.make(c).subscribe(instance, version -> {});
            subscriber.awaitJoined(LIMIT);
            c.is(null, subscriber::closeAsync);
        });
    }

    private void discovery() {
        ServiceInstance instance = ServiceInstance.of("service", "host", 80);
        ServiceInstance permanent = instance.withType(ServiceType.PERMANENT);
        Maker<ServiceDiscovery> empty = c -> ServiceDiscovery.on(c.client, c.path);
        Maker<ServiceDiscovery> filled = c -> {
            empty.make(c).put(permanent);
            return empty.make(c);
        };
        add(
                "ServiceDiscovery.put",
                empty,
                (c, d) -> c.isVoid(() -> d.put(permanent), () -> d.putAsync(permanent))
                        .plain());
        add(
                "ServiceDiscovery.remove",
                filled,
                (c, d) -> c.is(() -> d.remove("service", instance.id()), () -> d.removeAsync("service", instance.id()))
                        .plain());
        add(
                "ServiceDiscovery.queryForNames",
                filled,
                (c, d) -> c.is(d::queryForNames, d::queryForNamesAsync).plain());
        add(
                "ServiceDiscovery.queryForInstances",
                filled,
                (c, d) -> c.is(() -> d.queryForInstances("service"), () -> d.queryForInstancesAsync("service"))
                        .plain());
        add("ServiceDiscovery.loadBalancer", filled, (c, d) -> c.is(() -> d.loadBalancer("service"), null));
        add(
                "ServiceView.loadBalancer",
                filled,
                (c, d) -> c.is(() -> c.recipe(d.view("service")).loadBalancer(LoadBalancingPolicy.roundRobin()), null)
                        .createsRecipe());
        add(
                "ServiceView.awaitReady ServiceView.ready",
                filled,
                (c, d) -> c.is(
                                () -> c.recipe(d.view("service")).awaitReady(c.timeout),
                                () -> c.recipe(d.view("service")).ready())
                        .createsRecipe());
        add(
                "ServiceRegistration.awaitRegistered ServiceRegistration.registered",
                empty,
                (c, d) -> c.is(
                                () -> c.recipe(d.register(instance)).awaitRegistered(c.timeout),
                                () -> c.recipe(d.register(instance)).registered())
                        .createsRecipe());

        Maker<ServiceRegistration> registered = c -> {
            ServiceRegistration registration = empty.make(c).register(instance);
            registration.awaitRegistered(LIMIT);
            return registration;
        };
        InstanceState state = InstanceState.STARTING;
        add(
                "ServiceRegistration.update ServiceRegistration.setState",
                registered,
                (c, r) -> c.isVoid(() -> r.setState(state), () -> r.setStateAsync(state))
                        .recipe(r));
        add("ServiceRegistration.close", registered, (c, r) -> c.is(null, r::closeAsync));
        add(
                "ServiceRegistration.drain",
                registered,
                (c, r) -> c.isVoid(() -> r.drain(c.timeout), () -> r.drainAsync(c.timeout))
                        .recipe(r));
    }

    private void nodesAndGroups() {
        Map<String, BiFunction<BatonClient, String, PersistentNode>> kinds = new LinkedHashMap<>();
        kinds.put("ephemeral", (client, path) -> PersistentNode.on(client, path, DATA));
        kinds.put("sequential", (client, path) -> PersistentNode.sequential(client, path, DATA));
        kinds.put("TTL", (client, path) -> PersistentNode.withTtl(client, path, DATA, Duration.ofSeconds(4)));
        kinds.forEach((kind, nodes) -> {
            Maker<PersistentNode> node = c -> c.recipe(nodes.apply(c.client, c.path));
            add(
                    "PersistentNode.awaitCreated PersistentNode.created, " + kind,
                    node,
                    (c, n) -> c.is(() -> n.awaitCreated(c.timeout), n::created));
            add(
                    "PersistentNode.setData, " + kind,
                    node,
                    (c, n) -> c.is(() -> n.setData(new byte[2]), () -> n.setDataAsync(new byte[2])));
        });
        add("PersistentNode.close", c -> {
            var node = PersistentNode.on(c.client, c.path, DATA);
            node.awaitCreated(LIMIT);
            List<AbsentReason> reasons = new ArrayList<>();
            var unused = node.addListener(new PersistentNodeListener() {
                @Override
                public void onPresent(String path, long fencingToken) {
                    // Nothing to do, since the test checks only why the znode becomes absent.
                }

                @Override
                public void onAbsent(AbsentReason reason) {
                    reasons.add(reason);
                }
            });
            c.is(null, node::closeAsync)
                    .checking(() -> assertThat(reasons).containsAnyOf(AbsentReason.CLOSED, AbsentReason.CLIENT_CLOSED));
        });

        Maker<ProcessGroup> group = c -> ProcessGroup.on(c.client, c.path);
        Maker<GroupMembership> member = c -> {
            GroupMembership membership = group.make(c).join("a", DATA);
            membership.awaitJoined(LIMIT);
            return membership;
        };
        add(
                "GroupView.awaitReady GroupView.ready",
                group,
                (c, g) -> c.is(
                                () -> c.recipe(g.view()).awaitReady(c.timeout),
                                () -> c.recipe(g.view()).ready())
                        .createsRecipe());
        add(
                "GroupMembership.awaitJoined GroupMembership.joined",
                group,
                (c, g) -> c.is(
                                () -> c.recipe(g.join("a", DATA)).awaitJoined(c.timeout),
                                () -> c.recipe(g.join("a", DATA)).joined())
                        .createsRecipe());
        add(
                "GroupMembership.setData",
                member,
                (c, m) -> c.isVoid(() -> m.setData(new byte[2]), () -> m.setDataAsync(new byte[2]))
                        .recipe(m));
        add("GroupMembership.close", member, (c, m) -> c.is(null, m::closeAsync));
        add("PartitionAssigner.close", c -> {
            var assigner = PartitionAssigner.join(
                    c.client, c.path, List.of("p"), PartitionAssignerOptions.of("a"), new PartitionListener() {
                        @Override
                        public void onAssigned(Partition partition) {
                            // Nothing to do, since the test does no work on its partition.
                        }

                        @Override
                        public CompletableFuture<Void> onEnded(Partition partition, boolean lost) {
                            return CompletableFuture.completedFuture(null);
                        }
                    });
            await().atMost(Duration.ofMinutes(1)).until(() -> !assigner.held().isEmpty());
            c.is(null, assigner::closeAsync);
        });
        add("JobControl.history", c -> {
            var job = c.own(
                    DistributedScheduler.on(c.client, c.path, "a").schedule("job", Duration.ofSeconds(1), run -> {}));
            c.is(job::history, job::historyAsync);
        });
        // Close the job, so that only the call under test changes its state.
        Maker<JobInspector> inspector = c -> {
            var job = DistributedScheduler.on(c.other, c.path, "a").schedule("job", Duration.ofDays(9_999), run -> {});
            AbortedCall.pass(Duration.ofMillis(500));
            job.closeAsync().get();
            AbortedCall.pass(Duration.ofMillis(100));
            return JobInspector.on(c.client);
        };
        add("JobInspector.jobs", inspector, (c, i) -> c.is(() -> i.jobs(c.path), () -> i.jobsAsync(c.path)));
        add(
                "JobControl.status",
                inspector,
                (c, i) -> c.is(
                        () -> i.job(c.path + "/job").status(),
                        () -> i.job(c.path + "/job").statusAsync()));
        add(
                "JobInspector.instanceCount",
                inspector,
                (c, i) -> c.is(() -> i.instanceCount(c.path + "/job"), () -> i.instanceCountAsync(c.path + "/job")));
        add(
                "JobControl.runNow",
                inspector,
                (c, i) -> c.is(
                                () -> i.job(c.path + "/job").runNow(),
                                () -> i.job(c.path + "/job").runNowAsync())
                        .plain());
        add(
                "JobControl.pause",
                inspector,
                (c, i) -> c.is(
                                () -> i.job(c.path + "/job").pause(),
                                () -> i.job(c.path + "/job").pauseAsync())
                        .plain());
        add("JobControl.resume", inspector, (c, i) -> {
            i.job(c.path + "/job").pause();
            c.is(
                            () -> i.job(c.path + "/job").resume(),
                            () -> i.job(c.path + "/job").resumeAsync())
                    .plain();
        });
        add("JobControl.cancel", c -> {
            JobSpec spec = JobSpec.of("job", Duration.ofDays(9_999))
                    .withMaxAttempts(2)
                    .withBackoff(Duration.ofHours(1), Duration.ofHours(1));
            var job = DistributedScheduler.on(c.other, c.path, "a").schedule(spec, run -> {
                throw new IllegalStateException("on purpose");
            });
            job.runNow();
            AbortedCall.pass(Duration.ofMillis(500));
            job.closeAsync().get();
            AbortedCall.pass(Duration.ofMillis(100));
            JobInspector i = JobInspector.on(c.client);
            c.is(
                            () -> i.job(c.path + "/job").cancel(),
                            () -> i.job(c.path + "/job").cancelAsync())
                    .plain();
        });
        add("ScheduledJob.close", c -> {
            CompletableFuture<Void> running = new CompletableFuture<>();
            var job = DistributedScheduler.on(c.client, c.path, "a").schedule("job", Duration.ofSeconds(1), run -> {
                running.complete(null);
                AbortedCall.pass(Duration.ofMinutes(10));
            });
            running.get();
            c.is(null, job::closeAsync);
        });
    }
}
