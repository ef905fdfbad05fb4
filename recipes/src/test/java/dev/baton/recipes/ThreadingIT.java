package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.RequestListener;
import dev.baton.client.Transaction;
import dev.baton.client.error.BatonException;
import dev.baton.client.internal.SharedThreads;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.group.GroupView;
import dev.baton.recipes.group.GroupViewOptions;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.EndReason;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderListener;
import dev.baton.recipes.leader.Leadership;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.MultiLockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.lang.management.ManagementFactory;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests the recipes' guarantees while the event loop or the callback thread is stuck, and their ordering of calls. */
class ThreadingIT extends RecipeSuite {
    private final CountDownLatch unblocked = new CountDownLatch(1);

    private void block() {
        try {
            unblocked.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    @Tag("extended")
    void aStalledEventLoopMakesNothingLookHeld(BackEnd on) throws Exception {
        SharedThreads.separate(); // other tests must not share the loop that stalls
        BatonClient client = client(on.connectString(), SHORT_SESSION);
        closing(unblocked::countDown);
        LockHandle unobserved = Mutex.on(client, path + "/a").acquire(LIMIT);
        MultiLockHandle both = MultiLock.of(List.of(Mutex.on(client, path + "/b"), Mutex.on(client, path + "/c")))
                .acquire(LIMIT);
        List<LockState> states = new CopyOnWriteArrayList<>();
        both.addListener(states::add);
        LeaderLatch latch = closing(LeaderLatch.on(client, path + "/leader"));
        CompletableFuture<Leadership> suspended = new CompletableFuture<>();
        latch.addListener(new LeaderListener() {
            @Override
            public void onElected(Leadership leadership) {}

            @Override
            public void onEnded(Leadership leadership, EndReason reason) {}

            @Override
            public void onSuspended(Leadership leadership) {
                suspended.complete(leadership);
            }
        });
        get(latch.start().elected());
        CompletableFuture<Leadership> leading = new CompletableFuture<>();
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        closing(LeaderLatch.on(client, path + "/task")).runWhileLeader(leadership -> {
            leading.complete(leadership);
            block();
            interrupted.complete(Thread.interrupted());
        });
        get(leading);

        assertThatThrownBy(() -> Mutex.on(client, path + "/d").withLock(LIMIT, lock -> {
                    RecipeContext.of(client).execute(this::block);
                    return unblocked.await(LIMIT.toSeconds(), TimeUnit.SECONDS);
                }))
                .isInstanceOf(LockLostException.class)
                .hasCauseInstanceOf(InterruptedException.class);

        get(suspended);
        assertThat(get(interrupted)).isTrue();
        await().atMost(LIMIT).until(() -> states.contains(LockState.SUSPENDED) && unobserved.state() != LockState.HELD);
        assertThat(unobserved.isHeld()).isFalse();
        assertThat(both.isHeld()).isFalse();
        assertThat(latch.isLeader()).isFalse();
        assertThat(latch.await(Duration.ofMillis(1))).isFalse();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void aCachedValueFollowsWhileACallbackBlocks(BackEnd on) throws Exception {
        BatonClient client = client(on);
        closing(unblocked::countDown);
        RecipeContext.of(client).callback(this::block);
        NodeValue<String> value =
                closing(NodeValue.on(client, path, DataCodec.utf8())).start();

        value.set("new");

        await().atMost(LIMIT).until(() -> value.cached().equals(Optional.of("new")));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void cancellingGivesBackAResultThatWaitsForABlockedCallback(BackEnd on) throws Exception {
        BatonClient client = client(on);
        closing(unblocked::countDown);
        SimpleQueue<String> queue = closing(SimpleQueue.on(client, path + "/queue", DataCodec.utf8()));
        queue.put("item");
        RecipeContext.of(client).callback(this::block);
        var lock = Mutex.on(client, path + "/lock").acquireAsync(LIMIT);
        var item = queue.takeAsync(LIMIT);
        awaitChildren(on, path + "/lock", 1);
        awaitChildren(on, path + "/queue", 0);
        client.sync("/");

        assertThat(lock.cancel(false) & item.cancel(false)).isTrue();

        awaitChildren(on, path + "/lock", 0);
        awaitChildren(on, path + "/queue", 1);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void completingAFutureStopsTheWaitBehindIt(BackEnd on) throws Exception {
        BatonClient client = client(on);
        Mutex free = Mutex.on(client, path + "/a");
        Mutex taken = Mutex.on(client, path + "/b");
        closing(Mutex.on(client(on), taken.path()).acquire(LIMIT));
        List<Function<Duration, CompletableFuture<? extends Optional<?>>>> calls =
                List.of(MultiLock.of(List.of(free, taken))::tryAcquireAsync, CohortLock.of(taken, 1)::tryAcquireAsync);
        for (var call : calls) {
            @SuppressWarnings("unchecked") // the test completes it only with an empty result
            var wait = (CompletableFuture<Optional<?>>) call.apply(Duration.ofHours(1));
            awaitChildren(on, taken.path(), 2);

            wait.complete(Optional.empty());

            awaitChildren(on, taken.path(), 1);
            awaitChildren(on, free.path(), 0);
        }

        SimpleQueue<String> queue = closing(SimpleQueue.on(client, path + "/queue", DataCodec.utf8()));
        queue.pollAsync(Duration.ofHours(1)).complete(Optional.empty());
        queue.put("item");
        client.sync("/");
        assertThat(children(on, path + "/queue")).containsExactly("qn-0000000000");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void aRunRequestThatIsCancelledBeforeItsWriteIsNotStored(BackEnd on) throws Exception {
        ScheduledJob job =
                closing(DistributedScheduler.on(client(on), path, "a").schedule("job", Duration.ofDays(1), run -> {}));
        await().atMost(LIMIT).until(() -> job.lastKnownStatus().isPresent());
        job.closeAsync().get();
        CompletableFuture<CompletableFuture<?>> request = new CompletableFuture<>();
        BatonClient client = client(link(on), LONG_SESSION, new RequestListener() {
            @Override
            public void onEnd(String operation, String node, long nanos, BatonException error) {}

            @Override
            public Pending onStart(String operation, String node) {
                if (operation.equals("setData")) {
                    request.join().cancel(false);
                }
                return error -> {};
            }
        });

        request.complete(JobInspector.on(client).job(job.path()).runNowAsync());

        await().atMost(LIMIT).until(request.join()::isCancelled);
        client.sync("/");
        assertThat(job.runNow()).as("no earlier request is pending").isTrue();
    }

    /**
     * Tasks must not be interrupted from the event loop: interrupting a thread closes the channel that it is using,
     * which can block.
     */
    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void tasksAreNotInterruptedOnTheEventLoop(BackEnd on) throws Exception {
        BatonClient client = client(on);
        List<StuckChannel> channels =
                Stream.generate(StuckChannel::new).limit(3).toList();
        new Thread(() -> assertThatThrownBy(() -> Mutex.on(client, path + "/lock")
                                .withLock(LIMIT, lock -> channels.get(0).read()))
                        .isInstanceOf(LockLostException.class))
                .start();
        closing(LeaderLatch.on(client, path + "/leader"))
                .runWhileLeader(leadership -> channels.get(1).read());
        WorkQueue<String> queue = WorkQueue.on(client, path + "/queue", DataCodec.utf8());
        queue.put("item");
        queue.consume(item -> channels.get(2).read());
        await().atMost(LIMIT).until(() -> channels.stream().allMatch(channel -> channel.reading));

        client.close();

        for (StuckChannel channel : channels) {
            assertThat(get(channel.closedOn)).doesNotStartWith("baton-client-loop");
        }
    }

    /** A channel whose read returns only when an interrupt has closed the channel. */
    private static final class StuckChannel extends AbstractInterruptibleChannel {
        final CompletableFuture<String> closedOn = new CompletableFuture<>();
        volatile boolean reading;

        String read() {
            begin();
            reading = true;
            String closer = closedOn.join();
            try {
                end(true);
            } catch (AsynchronousCloseException expected) {
                // the test needs only the name of the closing thread
            }
            return closer;
        }

        @Override
        protected void implCloseChannel() {
            closedOn.complete(Thread.currentThread().getName());
        }
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    @Tag("extended")
    void thousandsOfWaitingCallsLeaveTheEventLoopTimeForPings(BackEnd on) throws Exception {
        SharedThreads.separate(); // measure only this client's work
        BatonClient client = client(on);
        WorkQueue<String> queue = closing(WorkQueue.on(client, path + "/queue", DataCodec.utf8()));
        assertLinear(30_000, count -> cpuNanosToStartAndCancel(client, queue, count));
    }

    private static long cpuNanosToStartAndCancel(BatonClient client, WorkQueue<String> queue, int count)
            throws Exception {
        long before = loopCpuNanos(client);
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            calls.add(queue.takeAsync(LIMIT));
        }
        loopCpuNanos(client); // waits until the event loop has started the calls
        calls.forEach(call -> call.cancel(false));

        return loopCpuNanos(client) - before;
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    @Tag("extended")
    void thousandsOfWatchesOnOneZnodeLeaveTheEventLoopTimeForPings(BackEnd on) throws Exception {
        SharedThreads.separate();
        BatonClient client = client(on);
        BatonClient other = client(on);
        assertLinear(2_000, count -> cpuNanosToWake(client, other, count));
    }

    private long cpuNanosToWake(BatonClient client, BatonClient other, int count) throws Exception {
        String latchPath = path + "/" + UUID.randomUUID();
        DistributedCountDownLatch latch = DistributedCountDownLatch.on(client, latchPath, 1);
        List<CompletableFuture<Boolean>> waits =
                Stream.generate(() -> latch.awaitAsync(LIMIT)).limit(count).toList();
        for (int i = 0; i < 5; i++) { // give the waiting calls time to set their watches
            client.sync("/");
        }
        long before = loopCpuNanos(client);

        DistributedCountDownLatch.on(other, latchPath, 1).countDown();

        for (CompletableFuture<Boolean> wait : waits) {
            assertThat(get(wait)).isTrue();
        }
        client.sync("/");
        return loopCpuNanos(client) - before;
    }

    private interface Cost {
        long of(int calls) throws Exception;
    }

    /** Compares one batch with the same calls in 40 batches. If the work is quadratic, it costs 40 times as much. */
    private static void assertLinear(int calls, Cost cost) throws Exception {
        int batches = 40;
        long inBatches = 0;
        for (int i = 0; i < batches; i++) {
            inBatches += cost.of(calls / batches);
        }
        assertThat(cost.of(calls)).isLessThan(8 * inBatches);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void aCancelledUpdateIsLeftOutOfTheWriteThatItShares(BackEnd on) throws Exception {
        DistributedCounter counter = DistributedCounter.on(client(on), path);
        CompletableFuture<Void> queued = new CompletableFuture<>();
        CompletableFuture<CompletableFuture<?>> cancelled = new CompletableFuture<>();
        // Keep the first update running, so that the next two updates queue up and share one write.
        var first = counter.updateAndGetAsync(
                value -> queued.thenApply(done -> value + 1).join());
        cancelled.complete(counter.updateAndGetAsync(value -> value + 100));
        var last = counter.updateAndGetAsync(value -> {
            cancelled.join().cancel(false);
            return value + 1;
        });
        queued.complete(null);

        assertThat(get(first)).isEqualTo(1);
        assertThat(get(last)).isEqualTo(2);
        assertThat(counter.get()).isEqualTo(2);
    }

    private static long loopCpuNanos(BatonClient client) throws Exception {
        return get(CompletableFuture.supplyAsync(
                ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime, RecipeContext.of(client)::execute));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    @Tag("extended")
    void aQueryOfALargeServiceStaysBelowTheLimitOnRequestsInFlight(BackEnd on) throws Exception {
        BatonClient client = client(on);
        ServiceDiscovery discovery = ServiceDiscovery.on(client, path);
        get(closing(discovery.register(ServiceInstance.of("shop", "first", "host", 80)))
                .registered());
        byte[] instance = client.getData(path + "/shop/first").data();
        for (int batch = 0; batch < 10; batch++) {
            Transaction others = client.transaction();
            for (int i = 0; i < 1_000; i++) {
                others = others.create(path + "/shop/" + batch + "-" + i, instance);
            }
            others.commit();
        }

        assertThat(discovery.queryForInstances("shop")).hasSize(10_001);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void aViewOfALargeGroupFollowsItsChanges(BackEnd on) throws Exception {
        BatonClient client = client(on);
        client.create(path, null, CreateOptions.DEFAULT.withParents());
        Transaction members = client.transaction();
        for (int i = 0; i < 1_500; i++) {
            members = members.create(path + "/m" + i, null);
        }
        members.commit();
        GroupView view = closing(ProcessGroup.on(client, path).view(GroupViewOptions.DEFAULT.withoutData()));
        assertThat(get(view.ready()).members()).hasSize(1_500);

        for (int i = 0; i < 20; i++) {
            client.delete(path + "/m" + i);
        }

        await().atMost(LIMIT)
                .until(() -> view.snapshot().members().size() == 1_480
                        && view.snapshot().current());
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, slow = true)
    void codecsAndUpdateFunctionsDoNotRunOnTheEventLoop(BackEnd on) throws Exception {
        List<String> threads = new CopyOnWriteArrayList<>();
        DataCodec<String> codec = new DataCodec<>() {
            @Override
            public byte[] encode(String text) {
                threads.add(Thread.currentThread().getName());
                return bytes(text);
            }

            @Override
            public String decode(byte[] data) {
                threads.add(Thread.currentThread().getName());
                return text(data);
            }
        };
        BatonClient client = client(on);
        NodeValue<String> value =
                closing(NodeValue.on(client, path + "/value", codec)).start();
        value.set("a");
        value.updateAndGet(old -> old.orElseThrow() + "b");
        get(value.getAsync());
        SimpleQueue<String> queue = closing(SimpleQueue.on(client, path + "/queue", codec));
        queue.putAll(List.of("a", "b"));
        queue.take(LIMIT);
        get(queue.takeAsync(LIMIT));
        WorkQueue<String> work = closing(WorkQueue.on(client, path + "/work", codec));
        work.put("a");
        work.take(LIMIT).value();

        assertThat(threads).noneMatch(name -> name.startsWith("baton-client-loop"));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, slow = true)
    void aRequestAfterAReleaseSeesTheRelease(BackEnd on) throws Exception {
        BatonClient client = client(on);
        Mutex mutex = Mutex.on(client, path);
        for (int i = 0; i < 20; i++) {
            LockHandle lock = mutex.acquire(LIMIT);
            lock.release();
            assertThat(client.exists(lock.participantPath())).isEmpty();
        }
    }
}
