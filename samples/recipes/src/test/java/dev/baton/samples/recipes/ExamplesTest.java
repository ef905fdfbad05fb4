package dev.baton.samples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderView;
import dev.baton.recipes.leader.Leadership;
import dev.baton.recipes.leader.Participant;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.testing.BatonTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the documentation's examples against a server, except those that wait for a long time or for an operator: the
 * barrier and the countdown latch.
 */
@BatonTest
@Timeout(180)
class ExamplesTest {
    private static final byte[] NOTHING = {};

    /** What each participant of an example does. */
    private interface Part {
        void run() throws Exception;
    }

    @Test
    void locksAndSemaphores(BatonClient client) throws Exception {
        RecipeExamples examples = new RecipeExamples(client);
        examples.mutex();
        examples.tryLock();
        examples.guardedWork();
        examples.options().acquire(Duration.ofSeconds(60)).release();
        examples.perKey(17);
        examples.reentrant();
        examples.readWrite();
        examples.multi();
        examples.survey();
        examples.semaphore();
    }

    @Test
    void aLockThatIsTakenFromItsHolder(BatonClient client) throws Exception {
        LockHandle stuck = Mutex.on(client, "/locks/stuck").acquire(Duration.ofSeconds(60));
        new RecipeExamples(client).forcedUnlock("/locks/stuck");
        assertThat(stuck.lost().get(60, TimeUnit.SECONDS)).isEqualTo(LostReason.NODE_DELETED);
    }

    @Test
    void aCohort(BatonClient client) throws Exception {
        new RecipeExamples(client).cohort();
    }

    @Test
    void aGuardedTransaction(BatonClient client) throws Exception {
        client.createAsync("/ledger", NOTHING).get(60, TimeUnit.SECONDS);
        client.createAsync("/ledger/head", NOTHING).get(60, TimeUnit.SECONDS);
        try (var lock = Mutex.on(client, "/locks/ledger").acquire(Duration.ofSeconds(60))) {
            new RecipeExamples(client).guardedTransaction(lock);
            assertThat(client.getDataAsync("/ledger/head")
                            .get(60, TimeUnit.SECONDS)
                            .data())
                    .containsExactly(7);
        }
    }

    @Test
    void aLeaderAndItsView(BatonClient client) throws Exception {
        RecipeExamples examples = new RecipeExamples(client);
        examples.leaderView();
        examples.latch();
        try (LeaderView view = LeaderView.on(client, "/leaders/billing").start()) {
            CompletableFuture<Participant> leader = new CompletableFuture<>();
            view.addListener(found -> found.ifPresent(leader::complete));
            assertThat(leader.get(60, TimeUnit.SECONDS).id())
                    .endsWith(":" + ProcessHandle.current().pid());
        }
    }

    @Test
    void aLeaderTaskWithOptions(BatonClient client) throws Exception {
        CompletableFuture<Leadership> leading = new CompletableFuture<>();
        RecipeExamples examples = new RecipeExamples(client);
        try (var latch = examples.leaderOptions(leading::complete)) {
            assertThat(leading.get(60, TimeUnit.SECONDS).fencingToken()).isPositive();
            examples.resign(latch);
        }
    }

    @Test
    void valuesAndCounters(BatonClient client) throws Exception {
        NodeRecipeExamples examples = new NodeRecipeExamples(client);
        examples.counter();
        examples.nodeValue();
        examples.compareAndSet();
        examples.ids();
    }

    @Test
    void queues(BatonClient client) throws Exception {
        NodeRecipeExamples examples = new NodeRecipeExamples(client);
        examples.simpleQueue();
        examples.consumer();
        examples.workQueue();
    }

    @Test
    void anItemThatAlwaysFailsBecomesADeadLetter(BatonClient client) {
        NodeRecipeExamples examples = new NodeRecipeExamples(client);
        try (WorkQueue<String> mails = WorkQueue.on(client, "/queues/retried", DataCodec.utf8());
                WorkQueueConsumer consumer = examples.retries()) {
            mails.put("");
            examples.delayed(mails);
            await().atMost(Duration.ofSeconds(90)).until(() -> mails.size() == 1);
            assertThat(mails.deadLetters().get(0).attempts()).isEqualTo(5);
            examples.deadLetters(mails);
            assertThat(mails.deadLetters()).isEmpty();
            assertThat(consumer).isNotNull();
        }
    }

    @Test
    void aGroupAndItsPartitions(BatonClient client) throws Exception {
        GroupExamples examples = new GroupExamples(client);
        examples.group();
        examples.groupViews(ProcessGroup.on(client, "/groups/workers"));
        examples.partitioner();
        examples.scheduler();
    }

    @Test
    void persistentNodes(BatonClient client) throws Exception {
        new NodeRecipeExamples(client).persistentNode();
    }

    @Test
    void aCallToAnotherService(BatonClient client) throws Exception {
        try (var payments = ServiceDiscovery.on(client, "/services")
                .register(ServiceInstance.of("payments", "payments-1", "10.0.0.8", 8080))) {
            payments.registered().get(60, TimeUnit.SECONDS);
            new DiscoveryExamples(client).discovery();
        }
    }

    @Test
    void otherExamplesOfDiscovery(BatonClient client) throws Exception {
        DiscoveryExamples examples = new DiscoveryExamples(client);
        examples.health();
        examples.permanent();
        // The view writes this file in the background, so JUnit cannot delete its directory safely.
        examples.viewOptions(Path.of("target", "payments"));
    }

    @Test
    void configurations(BatonClient client) throws Exception {
        ConfigExamples examples = new ConfigExamples(client);
        examples.config();
        examples.configHistory();
        examples.subscribe();
    }

    @Test
    void meetings(BatonClient client) throws Exception {
        together(4, () -> new NodeRecipeExamples(client).doubleBarrier());
    }

    private static void together(int parties, Part part) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(parties);
        try {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < parties; i++) {
                running.add(threads.submit(() -> {
                    part.run();
                    return null;
                }));
            }
            for (Future<?> one : running) {
                one.get(90, TimeUnit.SECONDS);
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
