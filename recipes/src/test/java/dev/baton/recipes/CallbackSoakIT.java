package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceView;
import dev.baton.recipes.group.GroupView;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Checks the recipes' guarantees while user callbacks randomly block, throw and re-enter the client, and sessions
 * expire. For a long run, use {@code -Dbaton.soak.seconds=600}.
 */
@Timeout(900)
@Tag("extended")
class CallbackSoakIT extends RecipeSuite {
    private static final Duration RUN = Duration.ofSeconds(Long.getLong("baton.soak.seconds", 9));
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    /** The longest time that a call can take beyond its timeout on a heavily loaded host. */
    private static final Duration SLACK = Duration.ofSeconds(3);

    private static final int CLIENTS = 3;

    private final RestlessUser user = new RestlessUser();
    private final AtomicBoolean over = new AtomicBoolean();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final Queue<Step> lockSteps = new ConcurrentLinkedQueue<>();
    private final Queue<Step> leaderSteps = new ConcurrentLinkedQueue<>();
    private final AtomicInteger added = new AtomicInteger();
    private final AtomicInteger perhapsAdded = new AtomicInteger();
    private final List<Thread> threads = new ArrayList<>();

    /** An interval during which a participant had a valid lease as the only lock holder or leader. */
    private record Step(long token, long from, long to) {}

    private interface Work {
        void run() throws InterruptedException;
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void everyRecipeKeepsItsGuarantee(BackEnd kind) throws Exception {
        List<FaultProxy> links = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            FaultProxy link = link(kind);
            links.add(link);
            join(client(link, Duration.ofSeconds(2)), "member-" + i);
        }
        ServiceView services = closing(ServiceDiscovery.on(observer(kind), path).view("orders"));
        GroupView group =
                closing(ProcessGroup.on(observer(kind), path + "/group").view());

        long end = System.nanoTime() + RUN.toNanos();
        while (System.nanoTime() - end < 0) {
            expireOneSession(links.get(ThreadLocalRandom.current().nextInt(CLIENTS)));
        }

        over.set(true);
        user.rest();
        for (Thread thread : threads) {
            thread.join(LIMIT.toMillis());
            assertThat(thread.isAlive()).as(thread.getName() + " still waits").isFalse();
        }
        await("all members")
                .atMost(LIMIT)
                .until(() -> services.snapshot().up().size() == CLIENTS
                        && group.snapshot().ids().size() == CLIENTS);
        assertThat(violations).isEmpty();
        assertThat(user.libraryThreads()).isEmpty();
        assertThat(user.callbackCount()).isGreaterThan(RUN.toSeconds());
        assertAlone(lockSteps);
        assertAlone(leaderSteps);
        assertThat(DistributedCounter.on(observer(kind), path + "/counter").get())
                .isBetween((long) added.get(), (long) added.get() + perhapsAdded.get());
    }

    /** Waits briefly, and then keeps a link down long enough for its session to expire. */
    private static void expireOneSession(FaultProxy link) {
        pass(Duration.ofMillis(500));
        link.refuse();
        link.cut();
        pass(Duration.ofMillis(2_500));
        link.heal();
    }

    private static void pass(Duration time) {
        long until = System.nanoTime() + time.toNanos();
        await().pollInterval(Duration.ofMillis(20)).atMost(LIMIT).until(() -> System.nanoTime() - until > 0);
    }

    /** Uses all recipes with one client. */
    private void join(BatonClient client, String id) {
        client.addConnectionStateListener(change -> user.callback(client));
        closing(ServiceDiscovery.on(client, path).register(ServiceInstance.of("orders", id, "host", 1)));
        closing(ProcessGroup.on(client, path + "/group").join(id, bytes("")));
        closing(ServiceDiscovery.on(client, path).view("orders")).addListener(snapshot -> user.callback(client));
        LeaderLatch latch = closing(LeaderLatch.on(client, path + "/leader"));
        latch.addListener(leadership -> user.callback(client), reason -> user.callback(client));
        latch.start();
        Mutex mutex = Mutex.on(client, path + "/lock");
        DistributedCounter counter = DistributedCounter.on(client.withTimeout(CALL_TIMEOUT), path + "/counter");
        repeat("lock of " + id, CALL_TIMEOUT, () -> {
            try (LockHandle lock = mutex.acquire(CALL_TIMEOUT)) {
                lock.addListener(state -> user.callback(client));
                var unused = lock.lost().thenRun(() -> user.callback(client));
                hold(lock, lockSteps);
            }
        });
        repeat("leader " + id, CALL_TIMEOUT, () -> {
            latch.leadership().ifPresent(leadership -> hold(leadership, leaderSteps));
            pass(Duration.ofMillis(20));
        });
        repeat("counter of " + id, CALL_TIMEOUT, () -> add(client, counter));
        repeat("reader " + id, client.operationTimeout(), () -> {
            client.getData("/");
            var unused = client.getDataAsync("/").thenRun(() -> user.callback(client));
            pass(Duration.ofMillis(20));
        });
    }

    /** Calls a blocking method repeatedly until the test ends, and checks that it never overruns its timeout. */
    private void repeat(String name, Duration timeout, Work work) {
        Thread thread = new Thread(
                () -> {
                    while (!over.get()) {
                        long start = System.nanoTime();
                        try {
                            work.run();
                        } catch (BatonException e) {
                            pass(Duration.ofMillis(10)); // the session has expired, or the lock was not free
                        } catch (InterruptedException e) {
                            return;
                        }
                        Duration spent = Duration.ofNanos(System.nanoTime() - start);
                        if (spent.compareTo(timeout.plus(SLACK)) > 0) {
                            violations.add(name + " took " + spent);
                        }
                    }
                },
                name);
        threads.add(thread);
        thread.start();
    }

    /** Records a short interval if the participant's lease is still valid at the end of it. */
    private static void hold(FencedLease lease, Queue<Step> steps) {
        long from = System.nanoTime();
        boolean before = lease.isHeld();
        pass(Duration.ofMillis(10));
        long to = System.nanoTime();
        if (before && lease.isHeld()) {
            steps.add(new Step(lease.fencingToken(), from, to));
        }
    }

    private void add(BatonClient client, DistributedCounter counter) throws InterruptedException {
        try {
            counter.updateAndGet(number -> {
                if (ThreadLocalRandom.current().nextInt(10) == 0) {
                    user.callback(client);
                }
                return number + 1;
            });
            added.incrementAndGet();
        } catch (IllegalStateException | AssertionError e) {
            // The update function threw this exception, so the counter is unchanged.
        } catch (BatonException e) {
            perhapsAdded.addAndGet(e.applied() == Applied.NO ? 0 : 1);
            throw e;
        }
    }

    private static void assertAlone(Queue<Step> steps) {
        List<Step> inOrder = new ArrayList<>(steps);
        inOrder.sort(Comparator.comparingLong(Step::from));
        assertThat(inOrder).isNotEmpty();
        for (int i = 1; i < inOrder.size(); i++) {
            Step former = inOrder.get(i - 1);
            Step next = inOrder.get(i);
            if (former.token() != next.token()) {
                assertThat(next.token()).as("tokens grow").isGreaterThan(former.token());
                assertThat(next.from()).as("one at a time").isGreaterThanOrEqualTo(former.to());
            }
        }
    }
}
