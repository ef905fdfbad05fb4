package dev.baton.samples.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.config.Acknowledgment;
import dev.baton.recipes.config.ConfigRefusedException;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.discovery.InstanceState;
import dev.baton.recipes.discovery.LoadBalancer;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.discovery.ServiceView;
import dev.baton.recipes.group.GroupMember;
import dev.baton.recipes.group.GroupMembership;
import dev.baton.recipes.group.GroupView;
import dev.baton.recipes.group.Partition;
import dev.baton.recipes.group.PartitionAssigner;
import dev.baton.recipes.group.PartitionAssignerOptions;
import dev.baton.recipes.group.PartitionListener;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.Participant;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.recipes.queue.DeadLetter;
import dev.baton.recipes.queue.QueueOrder;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobPauseEvent;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.recipes.scheduler.JobStatus;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.testing.BatonTest;
import dev.baton.testing.TestEnsemble;
import dev.baton.testing.TestMember;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the documentation's examples do what their pages say. The examples use {@code client}, and {@code other}
 * stands for another process. Each test has its own server, because the examples share paths.
 */
@BatonTest(scope = BatonTest.Scope.METHOD, sessionTimeoutMillis = 40_000)
@ResourceLock(Resources.SYSTEM_OUT)
@Timeout(180)
class ExamplesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    private final FencedStore store = new FencedStore();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final List<Thread> threads = new ArrayList<>();
    private PrintStream console;
    private BatonClient client;
    private BatonClient other;
    private RecipeExamples locks;
    private NodeRecipeExamples nodes;
    private GroupExamples groups;
    private DiscoveryExamples services;
    private ConfigExamples configs;

    private interface Example {
        void run() throws Exception;
    }

    @BeforeEach
    void createExamples(BatonClient client, BatonClient other) {
        this.client = client;
        this.other = other;
        locks = new RecipeExamples(client, store);
        nodes = new NodeRecipeExamples(client);
        groups = new GroupExamples(client);
        services = new DiscoveryExamples(client, store);
        configs = new ConfigExamples(client);
        console = System.out;
        System.setOut(new PrintStream(output, true, UTF_8));
    }

    @AfterEach
    void cleanUp() {
        threads.forEach(Thread::interrupt);
        System.setOut(console);
        console.print(output.toString(UTF_8));
    }

    // Locks

    @Test
    void aMutexIsHeldDuringTheWrite() throws Exception {
        assertWritesUnderLock("/locks/ledger", locks::mutex);
    }

    @Test
    void aJavaLockIsHeldDuringTheWrite() throws Exception {
        assertWritesUnderLock("/locks/ledger", locks::reentrant);
    }

    @Test
    void withLockHoldsTheLockAndReturnsTheResult() throws Exception {
        assertWritesUnderLock(
                "/locks/ledger", () -> assertThat(locks.guardedWork()).isEqualTo(100));
    }

    @Test
    void eachKeyHasItsOwnLock() throws Exception {
        Mutex.on(other, "/locks/orders/18").acquire(PATIENCE);
        assertWritesUnderLock("/locks/orders/17", () -> locks.perKey(17));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/locks/accounts/17", "/locks/accounts/4"})
    void aMultiLockWaitsForEachOfItsLocks(String path) throws Exception {
        assertWritesUnderLock(path, locks::multi);
    }

    @Test
    void tryAcquireSkipsTheWriteWhileTheLockIsBusy() throws Exception {
        try (LockHandle busy = Mutex.on(other, "/locks/ledger").acquire(PATIENCE)) {
            locks.tryLock();
            assertThat(store.read()).isEmpty();
        }
        // On a busy machine, even a free lock can take longer than the example waits.
        eventually(() -> {
            locks.tryLock();
            assertThat(store.read()).containsExactly("an entry");
        });
    }

    @Test
    void theThreadsOfACohortShareOneToken() throws Exception {
        CompletableFuture<CohortLock> hot = new CompletableFuture<>();
        assertWritesUnderLock("/locks/ledger", () -> hot.complete(locks.cohort()));

        LockHandle first = hot.get().acquire(PATIENCE);
        long token = first.fencingToken();
        CompletableFuture<LockHandle> second = hot.get().acquireAsync(PATIENCE);
        first.release();
        assertThat(second.get().fencingToken()).isEqualTo(token);
    }

    @Test
    void theInspectorShowsTheOwnerFromTheOptions() throws Exception {
        Mutex mutex = locks.options();
        mutex.acquire(PATIENCE);
        LockOwner owner = mutex.participants().getFirst().owner().orElseThrow();
        assertThat(List.of(owner.service(), owner.instance())).containsExactly("billing", "pod-7");

        locks.survey();
        assertThat(printed()).anyMatch(line -> line.matches("/locks/ledger is held by .*pod-7.*; waiting: \\[]"));
    }

    @Test
    void aFailedHealthCheckGivesUpTheLock() throws Exception {
        store.becomeUnreachable();
        assertThat(locks.options().acquire(PATIENCE).lost().get()).isEqualTo(LostReason.UNHEALTHY);
    }

    @Test
    void aForcedUnlockTakesTheLockFromItsHolder() throws Exception {
        LockHandle stuck = Mutex.on(other, "/locks/stuck").acquire(PATIENCE);
        locks.forcedUnlock("/locks/stuck");
        assertThat(stuck.lost().get()).isEqualTo(LostReason.NODE_DELETED);
    }

    @Test
    void aFencedTransactionCommitsOnlyUnderItsLock() throws Exception {
        client.create("/ledger/head", new byte[] {1}, CreateOptions.DEFAULT.withParents());
        LockHandle lock = Mutex.on(client, "/locks/ledger").acquire(PATIENCE);
        locks.guardedTransaction(lock);
        assertThat(other.getData("/ledger/head").data()).containsExactly(7);

        other.setData("/ledger/head", new byte[] {8});
        other.delete(lock.participantPath());
        assertThatThrownBy(() -> locks.guardedTransaction(lock)).isInstanceOf(BatonException.class);
        assertThat(other.getData("/ledger/head").data()).containsExactly(8);
    }

    @Test
    void aDowngradeLetsNoWaitingWriterIn() throws Exception {
        DistributedReadWriteLock catalog = DistributedReadWriteLock.on(other, "/locks/catalog");
        LockHandle reader = catalog.readLock().acquire(PATIENCE);
        Future<?> example = start(locks::readWrite);
        eventually(() -> assertThat(catalog.participants()).hasSize(2));
        Future<?> nextWriter = start(() -> {
            try (LockHandle writer = catalog.writeLock().acquire(PATIENCE)) {
                store.write(writer.fencingToken(), "the next catalog");
            }
        });
        eventually(() -> assertThat(catalog.participants()).hasSize(3));
        assertThat(store.read()).isEmpty();

        reader.release();
        example.get();
        nextWriter.get();
        assertThat(printed()).contains("[a new catalog]");
    }

    @Test
    void aSemaphoreWaitsForAPermitAndRaisesTheLimitForAllClients() throws Exception {
        DistributedSemaphore reports = DistributedSemaphore.on(other, "/limits/reports", "/limits/reports-max", 3);
        LockHandle all = reports.acquire(3, PATIENCE);
        Future<?> example = start(locks::semaphore);
        eventually(() ->
                assertThat(other.getChildren("/limits/reports/leases").names()).hasSize(4));
        assertThat(printed()).doesNotContain("creating a report");

        all.release();
        example.get();
        assertThat(printed()).contains("creating a report");
        eventually(() -> assertThat(reports.maxPermits()).isEqualTo(5));
        reports.acquire(5, PATIENCE).release();
    }

    // Elections

    @Test
    void aLeaderTaskStartsWhenItsProcessIsElected() throws Exception {
        LeaderLatch first = LeaderLatch.on(other, "/leaders/billing").start();
        assertThat(first.await(PATIENCE)).isTrue();
        BlockingQueue<String> invoices = new LinkedBlockingQueue<>(List.of("first", "second"));
        locks.leaderTask(invoices);
        eventually(() -> assertThat(first.participants()).hasSize(2));
        assertThat(store.read()).isEmpty();

        first.close();
        eventually(() -> assertThat(store.read()).containsExactly("first", "second"));
    }

    @Test
    void callbacksAndAViewFollowTheLeader() {
        locks.leaderView();
        try (LeaderLatch latch = locks.latch()) {
            eventually(() -> assertThat(store.read()).containsExactly("a new leader"));
            awaitPrinted("leader: Optional[" + LockOwner.currentProcess() + "]");
        }
        eventually(() -> assertThat(printed()).anyMatch(line -> line.startsWith("no longer the leader: ")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaderStepsDownWhenItResignsOrItsHealthCheckFails(boolean resigns) throws Exception {
        LeaderLatch latch = locks.leaderOptions(_ -> new CountDownLatch(1).await());
        assertThat(latch.await(PATIENCE)).isTrue();
        LeaderLatch next = LeaderLatch.on(other, "/leaders/billing", "pod-8").start();
        eventually(() ->
                assertThat(next.participants()).extracting(Participant::id).containsExactly("pod-7", "pod-8"));

        if (resigns) {
            locks.resign(latch);
        } else {
            store.becomeUnreachable();
        }
        assertThat(next.await(PATIENCE)).isTrue();
        assertThat(latch.isLeader()).isFalse();
    }

    // Values

    @Test
    void aCounterIsSharedByAllClients() {
        DistributedCounter.on(other, "/counters/orders").set(41);
        assertThat(nodes.counter()).isEqualTo(42);
    }

    @Test
    void twoClientsGetDifferentIds() {
        assertThat(nodes.ids()).isNotEqualTo(new NodeRecipeExamples(other).ids());
    }

    @Test
    void aValueReportsItsOwnChangesAndThoseOfOthers() {
        nodes.nodeValue();
        awaitPrinted("closed today!");
        NodeValue.on(other, "/settings/banner", DataCodec.utf8()).set("open again");
        awaitPrinted("open again");
    }

    @Test
    void compareAndSetKeepsTheChangeOfAnotherClient() {
        NodeValue<String> banner = NodeValue.on(other, "/settings/banner", DataCodec.utf8());
        banner.set("closed");
        assertThat(nodes.compareAndSet(text -> text + " until noon")).isTrue();
        assertThat(banner.get()).contains("closed until noon");

        boolean saved = nodes.compareAndSet(text -> {
            banner.set("open");
            return text + " on Monday";
        });
        assertThat(saved).isFalse();
        assertThat(banner.get()).contains("open");
    }

    @Test
    void aCacheLoadsItsSubtreeAndReportsChanges() throws Exception {
        other.create("/settings/banner", null, CreateOptions.DEFAULT.withParents());
        nodes.cache();
        assertThat(printed()).contains("[banner]");
        other.create("/settings/color", null);
        awaitPrinted("changed: /settings/color");
    }

    // Barriers

    @Test
    void aBarrierHoldsOthersDuringTheMigration() throws Exception {
        Semaphore migrated = new Semaphore(0);
        Future<?> migration = start(() -> nodes.barrier(migrated::acquireUninterruptibly));
        eventually(() -> assertThat(migrated.hasQueuedThreads()).isTrue());
        assertThat(other.exists("/barriers/maintenance")).isPresent();
        Future<Boolean> waiting = call(new NodeRecipeExamples(other)::awaitBarrier);
        assertThat(waiting).isNotDone();

        migrated.release();
        migration.get();
        assertThat(waiting).succeedsWithin(PATIENCE).isEqualTo(true);
    }

    @Test
    void aLatchOpensWithTheThirdInstance() throws Exception {
        Future<Boolean> first = call(nodes::latch);
        Future<Boolean> second = call(nodes::latch);
        DistributedCountDownLatch loaded = DistributedCountDownLatch.on(other, "/latches/loaded");
        eventually(() -> assertThat(loaded.getCount()).isEqualTo(1));
        assertThat(List.of(first, second)).noneMatch(Future::isDone);

        assertThat(List.of(new NodeRecipeExamples(other).latch(), first.get(), second.get()))
                .containsOnly(true);
    }

    @Test
    void aDoubleBarrierOpensWithTheFourthParticipant() throws Exception {
        List<Future<?>> early =
                List.of(start(nodes::doubleBarrier), start(nodes::doubleBarrier), start(nodes::doubleBarrier));
        eventually(() -> assertThat(other.getChildren("/barriers/race").names()).hasSize(3));
        assertThat(printed()).doesNotContain("all four have entered");

        new NodeRecipeExamples(other).doubleBarrier();
        for (Future<?> participant : early) {
            participant.get();
        }
        assertThat(printed()).filteredOn("all four have entered"::equals).hasSize(4);
    }

    // Queues

    @Test
    void aSimpleQueueHandsOutItsItemOnce() throws Exception {
        assertThat(nodes.simpleQueue()).isEqualTo("hello");
        assertThat(SimpleQueue.on(other, "/queues/greetings", DataCodec.utf8()).poll())
                .isEmpty();
    }

    @Test
    void aConsumerProcessesAndAcknowledgesAnItem() {
        nodes.consumer();
        awaitPrinted("sent welcome");
        eventually(() -> assertThat(queue("/queues/mails").size()).isZero());
    }

    @Test
    void aConsumerShutsDownAfterItsHandlerHasFinished() throws Exception {
        WorkQueue<String> mails = queue("/queues/mails");
        Semaphore finish = new Semaphore(0);
        WorkQueueConsumer consumer = mails.consume(_ -> finish.acquire());
        mails.put("welcome");
        eventually(() -> assertThat(finish.hasQueuedThreads()).isTrue());
        Future<?> shutdown = start(() -> nodes.shutDown(consumer));
        assertThat(shutdown).isNotDone();

        finish.release();
        shutdown.get();
        assertThat(mails.size()).isZero();
    }

    @Test
    void anUrgentItemOvertakesAnEarlierOne() throws Exception {
        WorkQueue<String> jobs = WorkQueue.on(other, "/queues/jobs", DataCodec.utf8(), QueueOrder.priority(_ -> 7));
        jobs.put("routine");
        nodes.workQueue();
        assertThat(printed()).contains("sent urgent: restart");
        assertThat(jobs.size()).isEqualTo(1);
    }

    @Test
    void aDelayedItemDoesNotHoldUpOthers() throws Exception {
        WorkQueue<String> mails = queue("/queues/mails");
        nodes.delayed(mails);
        mails.put("welcome");
        assertThat(mails.take(PATIENCE).value()).isEqualTo("welcome");
        assertThat(mails.status().delayed()).isEqualTo(1);
    }

    @Test
    void thousandsOfHandlersProcessAnItem() {
        WorkQueue<String> mails = queue("/queues/slow");
        try (var _ = nodes.virtualThreads()) {
            mails.put("welcome");
            eventually(() -> assertThat(mails.size()).isZero());
        }
    }

    @Test
    void anItemThatAlwaysFailsBecomesADeadLetter() {
        WorkQueue<String> mails = queue("/queues/retried");
        nodes.retries();
        mails.put("");
        eventually(() ->
                assertThat(mails.deadLetters()).extracting(DeadLetter::attempts).containsExactly(5));
        assertThat(printed()).containsSubsequence("attempt 1", "attempt 5");
    }

    @Test
    void deadLettersAreRequeuedByTheirErrorAndTheRestIsPurged() throws Exception {
        WorkQueue<String> mails =
                WorkQueue.on(other, "/queues/mails", DataCodec.utf8(), WorkQueueOptions.DEFAULT.withMaxAttempts(1));
        mails.put("malformed");
        mails.take(PATIENCE).fail(new IllegalArgumentException());
        mails.put("undelivered");
        mails.take(PATIENCE).fail(new ConnectException());
        eventually(() -> assertThat(mails.deadLetters()).hasSize(2));

        nodes.deadLetters(mails);
        assertThat(mails.deadLetters()).isEmpty();
        assertThat(mails.size()).isEqualTo(1);
        assertThat(mails.take(PATIENCE).value()).isEqualTo("undelivered");
    }

    // Groups

    @Test
    void aViewFollowsTheMembersOfAGroup() {
        GroupMembership mine = groups.group();
        awaitPrinted("[worker-1]");
        ProcessGroup.on(other, "/groups/workers").join("worker-2", new byte[0]);
        awaitPrinted("[worker-1, worker-2]");
        mine.close();
        awaitPrinted("[worker-2]");
    }

    @Test
    void aViewCanSkipTheDataOfTheMembers() {
        ProcessGroup workers = ProcessGroup.on(other, "/groups/workers");
        workers.join("worker-1", new byte[] {7});
        GroupView view = groups.groupViews(workers);
        eventually(() -> assertThat(view.snapshot().ids()).containsExactly("worker-1"));
        assertThat(view.snapshot().members()).map(GroupMember::data).allMatch(data -> data.length == 0);
    }

    @Test
    void aSecondMemberTakesOverHalfOfThePartitions() {
        PartitionAssigner first = groups.partitioner();
        eventually(() -> assertThat(printed())
                .filteredOn(line -> line.matches("started p\\d with token [1-9]\\d*"))
                .hasSize(4));

        PartitionListener idle = new PartitionListener() {
            @Override
            public void onAssigned(Partition partition) {}

            @Override
            public CompletionStage<?> onEnded(Partition partition, boolean lost) {
                return CompletableFuture.completedFuture(null);
            }
        };
        List<String> partitions = List.of("p0", "p1", "p2", "p3");
        PartitionAssigner second = PartitionAssigner.join(
                other, "/partitions/orders", partitions, PartitionAssignerOptions.of("worker-2"), idle);
        eventually(() -> assertThat(second.held()).hasSize(2));
        assertThat(first.held()).hasSize(2);
        assertThat(second.held()).allSatisfy(moved -> assertThat(printed()).contains("stopped " + moved.name()));
    }

    @Test
    void aPersistentNodeComesBackWithItsLatestData(TestEnsemble servers) throws Exception {
        PersistentNode address = nodes.persistentNode();
        long created = other.exists("/gateways/eu-1").orElseThrow().czxid();
        servers.expireSession(client);
        eventually(() -> assertThat(other.exists("/gateways/eu-1"))
                .hasValueSatisfying(stat -> assertThat(stat.czxid()).isGreaterThan(created)));
        assertThat(other.getData("/gateways/eu-1").data()).asString(UTF_8).isEqualTo("10.0.0.8");

        address.close();
        eventually(() -> assertThat(other.exists("/gateways/eu-1")).isEmpty());
    }

    @Test
    void aNodeWithATimeToLiveOutlivesItsClient() throws Exception {
        assertThat(nodes.persistentTtlNode().awaitCreated(PATIENCE)).isTrue();
        client.close();
        assertThat(other.getData("/shards/7/owner").data()).asString(UTF_8).isEqualTo("10.0.0.7");
    }

    // Jobs

    @Test
    void aJobIsDueAtThreeInBerlinAndRecordsItsRuns() {
        ScheduledJob job = groups.scheduler();
        assertThat(nextRun(job).atZone(BERLIN).toLocalTime()).isEqualTo(LocalTime.of(3, 0));

        job.runNow();
        eventually(() -> assertThat(job.status().lastSuccess()).isPresent());
        JobRun run = job.status().lastSuccess().orElseThrow();
        assertThat(run.instance()).isEqualTo("pod-7");
        assertThat(printed()).contains("report for " + run.due());
    }

    @Test
    void aFailedRunIsRetriedAfterItsBackoff() {
        ScheduledJob job = groups.attempts(DistributedScheduler.on(client, "/jobs", "pod-7"), _ -> {
            throw new IllegalStateException("the mail server is down");
        });
        assumeTrue(nextRun(job).isAfter(Instant.now().plusSeconds(300)), "retries end when the next run is due");

        job.runNow();
        eventually(() -> assertThat(job.status().nextAttempt()).isPresent());
        JobStatus status = job.status();
        Instant failed = status.lastRun().orElseThrow().ended();
        assertThat(status.nextAttempt().orElseThrow()).isBetween(failed.plusSeconds(29), failed.plusSeconds(31));
    }

    @Test
    void aJobIsOperatedFromAnotherProcess() {
        ScheduledJob job = runningJob(new Semaphore(0));
        groups.operate();
        eventually(() -> assertThat(job.history()).hasSize(2).last().matches(JobRun::isCancelled));
        assertThat(job.status().pauseHistory()).map(JobPauseEvent::paused).containsExactly(false, true);
    }

    @Test
    void aJobShutsDownAfterItsRunHasFinished() throws Exception {
        Semaphore finish = new Semaphore(0);
        ScheduledJob job = runningJob(finish);
        Future<?> shutdown = start(() -> groups.shutDown(job));
        assertThat(shutdown).isNotDone();

        finish.release();
        shutdown.get();
        assertThat(job.history()).map(JobRun::outcome).containsExactly(JobOutcome.DONE);
    }

    // Discovery

    @Test
    void aServiceRegistersAndCallsAnother() throws Exception {
        registerPayments();
        assertThat(services.discovery()).isEqualTo("http://10.0.0.8:8080 order 17");
        ServiceView orders = discovery().view("orders");
        eventually(() ->
                assertThat(orders.snapshot().up()).map(ServiceInstance::host).containsExactly("10.0.0.7"));
    }

    @Test
    void anInstanceReceivesCallsOnlyWhileItIsHealthy() {
        ServiceView orders = discovery().view("orders");
        services.health();
        eventually(() -> assertThat(orders.snapshot().up()).hasSize(1));
        store.becomeUnreachable();
        eventually(() -> assertThat(orders.snapshot().up()).isEmpty());
    }

    @Test
    void othersSeeAnInstanceAsDraining() throws Exception {
        ServiceRegistration payments = registerPayments();
        Future<?> drain = start(() -> services.drain(payments));
        eventually(() -> assertThat(discovery().queryForInstances("payments"))
                .map(ServiceInstance::state)
                .containsExactly(InstanceState.DRAINING));
        assertThat(drain).isNotDone();
    }

    @Test
    void aPermanentInstanceOutlivesTheClientThatRegisteredIt() {
        services.permanent();
        client.close();
        assertThat(discovery().queryForInstances("database"))
                .map(ServiceInstance::id)
                .containsExactly("main");
    }

    @Test
    void aViewStartsFromItsFileWhileTheServerIsDown(TestMember server) throws Exception {
        // A view writes this file in the background, so JUnit could not delete a temporary directory safely.
        Path file = Path.of("target", "payments");
        Files.deleteIfExists(file);
        registerPayments();
        services.viewOptions(file);
        eventually(() -> assertThat(file).exists());

        server.kill();
        LoadBalancer balancer = new DiscoveryExamples(other, store).viewOptions(file);
        eventually(() -> assertThat(balancer.choose().id()).isEqualTo("payments-1"));
        server.restart(); // so that the clients need not wait for their close timeout
    }

    // Configuration

    @Test
    void aViewReceivesAPublishedVersion() {
        configs.config();
        awaitPrinted("{shipping=4.90, tax=19}");
    }

    @Test
    void aRollbackPublishesTheEarlierValuesAsANewVersion() {
        ConfigStore shop = ConfigStore.on(other, "/config/shop");
        long first = shop.publish(tax("19")).number();
        configs.configHistory();
        assertThat(printed()).contains("tax: 19 -> 91");
        assertThat(shop.current().values()).isEqualTo(Map.of("tax", "19"));
        assertThat(shop.current().number()).isEqualTo(first + 2);
    }

    @Test
    void aTypedConfigurationRefusesWhatItsCodecCannotRead() {
        DataCodec<ConfigExamples.Shop> onlyTax = DataCodec.of(
                shop -> ("{\"tax\":" + shop.tax() + "}").getBytes(UTF_8),
                json -> new ConfigExamples.Shop(
                        Integer.parseInt(new String(json, UTF_8).replaceAll("\\D", "")), List.of()));
        ConfigStore validated = configs.typedConfig(onlyTax);
        awaitPrinted("19");
        assertThatThrownBy(() -> validated.publish(tax("high"))).isInstanceOf(ConfigRefusedException.class);

        ConfigStore.on(other, "/config/shop").publish(tax("high"));
        eventually(() -> assertThat(printed()).anyMatch(line -> line.startsWith("java.lang.NumberFormatException")));
    }

    @Test
    void aPublisherWaitsUntilItsVersionIsApplied() throws Exception {
        assertThat(configs.subscribe().applied())
                .map(Acknowledgment::instanceId)
                .containsExactly("pod-7");
        assertThat(printed()).contains("applied {tax=7}");
    }

    /** Checks that the example waits for the lock, writes with a larger token, and releases the lock. */
    private void assertWritesUnderLock(String path, Example example) throws Exception {
        Mutex mutex = Mutex.on(other, path);
        LockHandle former = mutex.acquire(PATIENCE);
        long formerToken = former.fencingToken();
        Future<?> running = start(example);
        eventually(() -> assertThat(mutex.participants()).hasSize(2));
        assertThat(store.read()).isEmpty();

        former.release();
        running.get();
        assertThat(store.read()).isNotEmpty();
        assertThatThrownBy(() -> store.write(formerToken, "a late write")).isInstanceOf(IllegalStateException.class);
        eventually(() -> assertThat(mutex.participants()).isEmpty());
    }

    /** Returns a job of the other process that is running, and runs until it gets a permit. */
    private ScheduledJob runningJob(Semaphore finish) {
        ScheduledJob job = DistributedScheduler.on(other, "/jobs", "pod-8")
                .schedule("nightly-report", Duration.ofDays(3_650), _ -> finish.acquire());
        nextRun(job);
        job.runNow();
        eventually(() -> assertThat(finish.hasQueuedThreads()).isTrue());
        return job;
    }

    /** Waits until the job's schedule has been stored. */
    private static Instant nextRun(ScheduledJob job) {
        eventually(() -> assertThat(job.status().nextRun()).isPresent());
        return job.status().nextRun().orElseThrow();
    }

    private WorkQueue<String> queue(String path) {
        return WorkQueue.on(other, path, DataCodec.utf8());
    }

    private ServiceDiscovery discovery() {
        return ServiceDiscovery.on(other, "/services");
    }

    private ServiceRegistration registerPayments() throws InterruptedException {
        ServiceRegistration payments =
                discovery().register(ServiceInstance.of("payments", "payments-1", "10.0.0.8", 8080));
        assertThat(payments.awaitRegistered(PATIENCE)).isTrue();
        return payments;
    }

    private static ConfigUpdate tax(String rate) {
        return ConfigUpdate.of(Map.of("tax", rate), "bob", "a test");
    }

    private List<String> printed() {
        return output.toString(UTF_8).lines().toList();
    }

    private void awaitPrinted(String line) {
        eventually(() -> assertThat(printed()).contains(line));
    }

    private Future<?> start(Example example) {
        return call(() -> {
            example.run();
            return null;
        });
    }

    /** Starts the example on its own thread, and returns once it waits for something or has finished. */
    private <T> Future<T> call(Callable<T> example) {
        FutureTask<T> task = new FutureTask<>(example);
        Thread thread = Thread.ofPlatform().daemon().start(task);
        threads.add(thread);
        eventually(() -> assertThat(thread.getState()).isNotIn(Thread.State.RUNNABLE, Thread.State.BLOCKED));
        return task;
    }

    /** Also retries after a {@link BatonException}, because a recipe may not have created its znodes yet. */
    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .ignoreExceptionsInstanceOf(BatonException.class)
                .untilAsserted(assertion);
    }
}
