package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.data.CreateMode;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.config.Acknowledgment;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigVersion;
import dev.baton.recipes.discovery.InstanceState;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceType;
import dev.baton.recipes.group.Partition;
import dev.baton.recipes.group.PartitionAssigner;
import dev.baton.recipes.group.PartitionAssignerOptions;
import dev.baton.recipes.group.PartitionListener;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.Participant;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.recipes.queue.DeadLetter;
import dev.baton.recipes.queue.FailedItem;
import dev.baton.recipes.queue.QueueOrder;
import dev.baton.recipes.queue.RetryingItem;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobControl;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobPauseEvent;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.recipes.scheduler.JobStatus;
import dev.baton.recipes.scheduler.MisfirePolicy;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Opens the znodes that released builds wrote. If one of these tests fails, an upgrade loses data, or the instances of
 * a rolling deployment no longer exclude each other.
 */
class ReleasedZnodesIT extends RecipeSuite {
    /** The sample that has every recipe. */
    private static final String ALL_RECIPES = "47ee8a3e1";

    /** The sample that adds task keys, pauses and stack traces. */
    private static final String WITH_DETAILS = "897a96352";

    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    private static final String PROCESS = "h1:5284";
    private static final Pattern ZXID_IN_NAME = Pattern.compile("(?<=~)\\w+(?=~)");

    private BatonClient client;

    private void load(BackEnd on, String... prefixes) throws IOException {
        load(ALL_RECIPES, on, prefixes);
    }

    /** Creates the znodes whose paths have one of the prefixes. Another session owns the ephemeral ones. */
    private void load(String commit, BackEnd on, String... prefixes) throws IOException {
        client = client(on);
        Map<String, String> zxids = new HashMap<>();
        List<String> lines;
        try (InputStream in = ReleasedZnodesIT.class.getResourceAsStream("/released/" + commit + "/znodes.txt")) {
            lines = text(in.readAllBytes()).lines().toList();
        }
        for (String line : lines) {
            if (Stream.of(prefixes).anyMatch(line::startsWith)) {
                String[] fields = (line + "\t").split("\t", -1);
                // The name of an item's note contains the creation zxid of its queue, which differs on this server.
                String name = ZXID_IN_NAME
                        .matcher(fields[0])
                        .replaceAll(zxid -> zxids.getOrDefault(zxid.group(), zxid.group()));
                byte[] data = URLDecoder.decode(fields[3], StandardCharsets.ISO_8859_1)
                        .getBytes(StandardCharsets.ISO_8859_1);
                CreateOptions mode = CreateOptions.of(CreateMode.valueOf(fields[1]));
                continueSequence(on, path + name);
                var created = observer(on).create(path + name, data, mode.withParents());
                zxids.put(
                        Long.toString(Long.parseLong(fields[2]), 36),
                        Long.toString(created.stat().czxid(), 36));
            }
        }
        client.sync(path);
    }

    /** Uses up the sequence numbers that the original server had given to znodes that are gone. */
    private void continueSequence(BackEnd on, String node) {
        if (node.matches(".*-0{9}[1-9]")) {
            for (char number = '0'; number < node.charAt(node.length() - 1); number++) {
                observer(on).create(node, new byte[0], CreateOptions.DEFAULT.withParents());
                observer(on).delete(node);
            }
        }
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void countersAndValues(BackEnd on) throws Exception {
        load(on, "/counter", "/ids", "/value", "/node/ttl");

        assertThat(DistributedCounter.on(client, path + "/counter/long").get()).isEqualTo(5_000_000_000L);
        assertThat(DistributedCounter.on(client, path + "/counter/int", DistributedCounter.Format.INT)
                        .get())
                .isEqualTo(42);
        assertThat(IdAllocator.on(client, path + "/ids").next()).isEqualTo(101);
        assertThat(closing(NodeValue.on(client, path + "/value", DataCodec.utf8()))
                        .get())
                .contains("grün");
        get(closing(PersistentNode.withTtl(client, path + "/node/ttl", bytes("here"), Duration.ofHours(1)))
                .start()
                .created());
        assertThat(children(on, path + "/node/ttl")).containsExactly("touch");
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void barriers(BackEnd on) throws Exception {
        load(on, "/barrier", "/latch", "/double-barrier");

        assertThat(DistributedBarrier.on(client, path + "/barrier").await(Duration.ofMillis(1)))
                .isFalse();
        assertThat(DistributedCountDownLatch.on(client, path + "/latch").getCount())
                .isEqualTo(2);
        DistributedDoubleBarrier.on(client, path + "/double-barrier/waiting", 2).enter(LIMIT);
        String zxid = "0x\\p{XDigit}+";
        assertThat(client.getData(path + "/double-barrier/waiting/ready").text().replaceAll(zxid, ""))
                .isEqualTo(client.getData(path + "/double-barrier/full/ready")
                        .text()
                        .replaceAll(zxid, ""));
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void locksAreStillHeld(BackEnd on) throws Exception {
        load(on, "/mutex", "/read", "/write", "/semaphore");

        Mutex mutex = Mutex.on(client, path + "/mutex");
        assertThat(mutex.tryAcquire()).isEmpty();
        assertThat(mutex.participants().get(0).owner().orElseThrow())
                .extracting(
                        LockOwner::service,
                        LockOwner::instance,
                        LockOwner::host,
                        LockOwner::pid,
                        LockOwner::thread,
                        LockOwner::trace)
                .containsExactly("shop", "pod 1", "host-1", 7979L, "main", "trace-1");
        LockOptions kazoo = LockOptions.DEFAULT.withLayout(LockOptions.Layout.KAZOO);
        assertThat(Mutex.on(client, path + "/mutex-kazoo", kazoo).tryAcquire()).isEmpty();

        DistributedReadWriteLock read = DistributedReadWriteLock.on(client, path + "/read");
        assertThat(read.writeLock().tryAcquire()).isEmpty();
        assertThat(read.readLock().tryAcquire()).isPresent();
        assertThat(DistributedReadWriteLock.on(client, path + "/write")
                        .readLock()
                        .tryAcquire())
                .isEmpty();

        DistributedSemaphore twoOfThreeTaken =
                closing(DistributedSemaphore.on(client, path + "/semaphore", path + "/semaphore-limit", 1));
        assertHeld(twoOfThreeTaken.acquire(LIMIT));
        assertThat(twoOfThreeTaken.tryAcquire()).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void theLeaderStaysInOffice(BackEnd on) throws Exception {
        load(on, "/election");
        String election = path + "/election";
        LeaderLatch latch = closing(LeaderLatch.on(client, election, "second")).start();
        awaitChildren(on, election, 2);
        // The published value names its leader's token, which differs on this server.
        String token = Long.toHexString(latch.participants().get(0).fencingToken());
        client.setData(election, bytes(client.getData(election).text().replace("d3127670000002d", token)));

        assertThat(latch.participants()).extracting(Participant::id).containsExactly("first", "second");
        assertThat(latch.participants().get(0).value()).contains("10.0.0.1:80");
        assertThat(latch.isLeader()).isFalse();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void groupsAndPartitions(BackEnd on) throws Exception {
        load(on, "/group", "/partitions");

        assertThat(get(closing(ProcessGroup.on(client, path + "/group").view()).ready())
                        .members())
                .extracting(member -> member.id() + "=" + text(member.data()))
                .containsExactly("member-1=data");

        String root = path + "/partitions";
        PartitionListener idle = new PartitionListener() {
            @Override
            public void onAssigned(Partition partition) {}

            @Override
            public CompletionStage<?> onEnded(Partition partition, boolean lost) {
                return CompletableFuture.completedFuture(null);
            }
        };
        PartitionAssigner member = closing(
                PartitionAssigner.join(client, root, List.of("p0", "p1"), PartitionAssignerOptions.of("new"), idle));
        await().atMost(LIMIT).until(() -> member.assignment().equals(Map.of("p0", "old", "p1", "old")));
        awaitChildren(on, root + "/members", 2);
        awaitChildren(on, root + "/leader", 2);

        client.setData(root + "/assignment", bytes("{\"p0\":\"old\",\"p1\":\"new\"}"));
        awaitChildren(on, root + "/claims/p1", 2);
        assertThat(member.held()).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void configuration(BackEnd on) throws Exception {
        load(on, "/config");
        ConfigStore store = ConfigStore.on(client, path + "/config");

        assertThat(store.current())
                .isEqualTo(new ConfigVersion(
                        2,
                        new TreeMap<>(Map.of("pool", "20")),
                        "bob",
                        "more load",
                        1799161960073L,
                        "1156f7e0-bc66-4dc2-affb-0737b717019e"));
        assertThat(store.awaitApplied(2, 0.5, LIMIT).all())
                .containsExactly(
                        new Acknowledgment("accepts", 2, true, ""),
                        new Acknowledgment("refuses", 2, false, "java.lang.IllegalStateException: too large"));
        assertThat(store.rollback(1, "eve", "undo").values()).isEqualTo(Map.of("pool", "10"));
        assertThat(store.versionNumbers()).containsExactly(1L, 2L, 3L);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void serviceInstances(BackEnd on) throws Exception {
        load(on, "/services");
        ServiceDiscovery discovery = ServiceDiscovery.on(client, path + "/services");

        List<ServiceInstance> orders = discovery.queryForInstances("orders");
        assertThat(orders)
                .extracting(
                        ServiceInstance::id,
                        ServiceInstance::type,
                        ServiceInstance::state,
                        ServiceInstance::zone,
                        ServiceInstance::weight,
                        ServiceInstance::payload,
                        ServiceInstance::registrationTimeMillis,
                        instance -> instance.uri().toString())
                .containsExactlyInAnyOrder(
                        tuple(
                                "a",
                                ServiceType.DYNAMIC,
                                InstanceState.UP,
                                "west",
                                30,
                                "{\"v\":1}",
                                1799161960093L,
                                "https://10.0.0.1:443/api"),
                        tuple(
                                "b",
                                ServiceType.PERMANENT,
                                InstanceState.STARTING,
                                "",
                                100,
                                null,
                                1799161960109L,
                                "http://10.0.0.2:80"));

        // An operator has disabled this instance, and a restart must not undo that.
        get(closing(discovery.register(ServiceInstance.of("billing", "c", "10.0.0.4", 80)))
                .registered());
        assertThat(discovery.queryForInstances("billing"))
                .extracting(ServiceInstance::host, ServiceInstance::state)
                .containsExactly(tuple("10.0.0.4", InstanceState.DRAINING));
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void aServiceInstanceThatNamesItsProcess(BackEnd on) throws Exception {
        load(WITH_DETAILS, on, "/services");

        assertThat(ServiceDiscovery.on(client, path + "/services").queryForInstances("orders"))
                .extracting(
                        ServiceInstance::id,
                        ServiceInstance::state,
                        instance -> instance.uri().toString())
                .containsExactly(tuple("a", InstanceState.UP, "http://10.0.0.1:80"));
    }

    private WorkQueue<String> queue(String name, WorkQueueOptions<? super String> options) {
        return closing(WorkQueue.on(client, path + "/queues/" + name, DataCodec.utf8(), options));
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void itemsKeepTheirOrderAndDueTimes(BackEnd on) throws Exception {
        load(on, "/queues/simple", "/queues/plain", "/queues/priority", "/queues/due");

        assertThat(closing(SimpleQueue.on(client, path + "/queues/simple", DataCodec.utf8()))
                        .poll())
                .contains("first");

        WorkQueue<String> plain = queue("plain", WorkQueueOptions.DEFAULT);
        WorkItem<String> item = plain.take(LIMIT);
        assertThat(item.value()).isEqualTo("now");
        assertThat(item.traceContext()).contains(TRACE);
        assertThat(plain.poll()).isEmpty();
        assertThat(plain.status().delayed()).isOne();

        WorkQueue<String> priority = queue("priority", WorkQueueOptions.of(QueueOrder.priority(Integer::parseInt)));
        priority.put("3");
        for (String expected : List.of("-1", "3", "7")) {
            assertThat(priority.take(LIMIT).value()).isEqualTo(expected);
        }

        WorkQueue<String> due = queue("due", WorkQueueOptions.of(QueueOrder.dueTime(Instant::parse)));
        assertThat(due.take(LIMIT).value()).isEqualTo("2020-01-01T00:00:00Z");
        assertThat(due.poll()).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void itemsKeepTheirClaimsAndAttempts(BackEnd on) throws Exception {
        load(on, "/queues/backoff", "/queues/claimed", "/queues/elsewhere", "/queues/idle");

        assertThat(queue("backoff", WorkQueueOptions.DEFAULT).poll()).isEmpty();
        assertThat(queue("idle", WorkQueueOptions.DEFAULT).status().idleConsumers())
                .isOne();
        assertThat(queue("claimed", WorkQueueOptions.DEFAULT).status().claimed())
                .isOne();
        WorkQueue<String> claimed = queue(
                "claimed",
                WorkQueueOptions.DEFAULT
                        .withClaimPath(path + "/queues/elsewhere")
                        .withMaxAttempts(1));
        assertThat(claimed.poll()).isEmpty();
        assertThat(claimed.deadLetters()).isEmpty();

        observer(on).close(); // the item's consumer crashes
        await().atMost(LIMIT)
                .until(() -> claimed.poll().isEmpty() && !claimed.deadLetters().isEmpty());
        assertThat(claimed.deadLetters().get(0).lastError()).contains("crashed", "attempt 1");
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void deadLettersCanBeListedAndRequeued(BackEnd on) throws Exception {
        load(on, "/queues/dead");
        WorkQueue<String> queue = queue("dead", WorkQueueOptions.DEFAULT);

        assertThat(queue.poll()).isEmpty();
        assertThat(queue.deadLetters())
                .extracting(DeadLetter::value, DeadLetter::attempts, DeadLetter::lastError)
                .containsExactlyInAnyOrder(
                        tuple("moved", 1, "java.lang.IllegalStateException: first"),
                        tuple("parked", 1, "java.lang.IllegalStateException: second"));
        assertThat(queue.requeueDeadLetters()).isEqualTo(2);
        assertThat(List.of(queue.take(LIMIT), queue.take(LIMIT)))
                .extracting(WorkItem::value, WorkItem::attempt)
                .containsExactlyInAnyOrder(tuple("moved", 1), tuple("parked", 1));
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void tasksKeepTheirKeysAndQueuesTheirPauses(BackEnd on) throws Exception {
        load(WITH_DETAILS, on, "/queues/tasks", "/queues/paused");

        WorkQueue<String> tasks = queue("tasks", WorkQueueOptions.DEFAULT);
        assertThat(List.of(tasks.take(LIMIT), tasks.take(LIMIT)))
                .extracting(WorkItem::value, WorkItem::key, WorkItem::traceContext)
                .containsExactly(
                        tuple("traced", Optional.of("order-1"), Optional.of(TRACE)),
                        tuple("untraced", Optional.of("Grüße 2"), Optional.empty()));

        WorkQueue<String> paused = queue("paused", WorkQueueOptions.DEFAULT);
        assertThat(paused.status().paused()).isTrue();
        assertThat(paused.poll()).isEmpty();
        assertThat(paused.resume()).isTrue();
        assertThat(paused.take(LIMIT).value()).isEqualTo("waits");
    }

    private static String error(String message) {
        return "java.io.IOException: refused; wrapped by java.lang.IllegalStateException: " + message;
    }

    /** Asserts the details of an exception that the sample's program has thrown in the given line. */
    private static void assertFailure(FailedItem<String> item, String message, int line) {
        assertThat(item.attempts()).isOne();
        assertThat(item.lastError()).isEqualTo(error(message));
        assertThat(item.instance()).isEqualTo(PROCESS);
        assertThat(item.stackTrace().lines())
                .containsExactly(
                        "java.io.IOException: refused",
                        "  at com.example.shop.Shop.failure(Shop.java:17)",
                        "  at com.example.shop.Shop.main(Shop.java:" + line + ")",
                        "Wrapped by: java.lang.IllegalStateException: " + message,
                        "  at com.example.shop.Shop.failure(Shop.java:17)");
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void retriesKeepTheirFailures(BackEnd on) throws Exception {
        load(WITH_DETAILS, on, "/queues/backoff", "/queues/retried");

        RetryingItem<String> running =
                queue("retried", WorkQueueOptions.DEFAULT).retryingItems().getFirst();
        assertFailure(running, "once", 31);
        assertThat(running.key()).contains("order-4");
        assertThat(running.failingSince()).isEqualTo(at(1799520458105L));
        assertThat(running.nextAttempt()).isEmpty();

        WorkQueue<String> backoff = queue("backoff", WorkQueueOptions.DEFAULT);
        RetryingItem<String> waiting = backoff.retryingItems().getFirst();
        assertFailure(waiting, "boom", 28);
        assertThat(waiting.nextAttempt()).contains(at(Long.parseLong("xzlrb6ly", 36)));
        assertThat(backoff.status().failingSince()).contains(at(1799520458037L));
        assertThat(backoff.retryNow()).isOne();
        assertThat(backoff.take(LIMIT))
                .extracting(WorkItem::value, WorkItem::key, WorkItem::attempt)
                .containsExactly("waits", Optional.of("order-3"), 2);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void deadLettersKeepTheirFailuresAndKeys(BackEnd on) throws Exception {
        load(WITH_DETAILS, on, "/queues/dead");
        WorkQueue<String> queue = queue("dead", WorkQueueOptions.DEFAULT);

        Map<String, DeadLetter<String>> letters = queue.deadLetters().stream()
                .collect(Collectors.toMap(letter -> letter.key().orElseThrow(), letter -> letter));
        assertThat(letters).containsOnlyKeys("order-5", "order-6");
        assertFailure(letters.get("order-5"), "first", 35);
        assertFailure(letters.get("order-6"), "second", 36);
        assertThat(queue.requeueDeadLetters()).isEqualTo(2);
        assertThat(List.of(queue.take(LIMIT), queue.take(LIMIT)))
                .extracting(WorkItem::value, WorkItem::key, WorkItem::traceContext)
                .containsExactlyInAnyOrder(
                        tuple("moved", Optional.of("order-5"), Optional.of(TRACE)),
                        tuple("parked", Optional.of("order-6"), Optional.empty()));
    }

    private static Instant at(long millis) {
        return Instant.ofEpochMilli(millis);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void jobsKeepTheirStates(BackEnd on) throws Exception {
        load(on, "/jobs");
        JobInspector inspector = JobInspector.on(client);

        JobControl report = inspector.job(path + "/jobs/report");
        JobStatus paused = report.status();
        assertThat(paused.paused()).isTrue();
        assertThat(paused.runRequested()).isTrue();
        assertThat(paused.history())
                .extracting(JobRun::outcome, JobRun::attempt, JobRun::manual)
                .containsExactly(
                        tuple(JobOutcome.RUNNING, 1, true),
                        tuple(JobOutcome.DONE, 2, true),
                        tuple(JobOutcome.FAILED, 1, true));
        assertThat(paused.lastSuccess()).contains(paused.history().get(1));
        assertThat(report.cancel()).as("the run has already been cancelled").isFalse();

        JobStatus failed = inspector.job(path + "/jobs/sync").status();
        assertThat(failed.created()).contains(at(1799161962232L));
        assertThat(failed.dueSince()).contains(at(1799161965000L));
        assertThat(failed.nextAttempt()).contains(at(1799165565010L));
        assertThat(failed.nextRun()).contains(Instant.parse("2200-01-01T00:00:00Z"));
        assertThat(failed.lastRun().orElseThrow())
                .extracting(
                        JobRun::due,
                        JobRun::started,
                        JobRun::ended,
                        JobRun::instance,
                        JobRun::fencingToken,
                        JobRun::message)
                .containsExactly(
                        at(1799161965000L),
                        at(1799161965006L),
                        at(1799161965010L),
                        "old",
                        950584319687000217L,
                        "java.lang.IllegalStateException: down");
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void jobsKeepTheirStackTracesAndPauses(BackEnd on) throws Exception {
        load(WITH_DETAILS, on, "/jobs", "/limited/import");
        JobInspector inspector = JobInspector.on(client);
        JobControl report = inspector.job(path + "/jobs/report");

        JobStatus status = report.status();
        assertThat(status.pauseHistory())
                .extracting(JobPauseEvent::time, JobPauseEvent::paused)
                .containsExactly(
                        tuple(at(1799520459309L), true),
                        tuple(at(1799520459089L), false),
                        tuple(at(1799520458864L), true));
        assertThat(status.history())
                .extracting(JobRun::outcome, JobRun::isCancelled, JobRun::instance, JobRun::message)
                .containsExactly(
                        tuple(JobOutcome.FAILED, true, PROCESS, "the run was cancelled"),
                        tuple(JobOutcome.FAILED, false, PROCESS, error("boom")));
        assertThat(status.history().getLast().stackTrace())
                .startsWith("java.io.IOException: refused\n  at com.example.shop.Shop.failure(Shop.java:17)\n")
                .contains("\nWrapped by: java.lang.IllegalStateException: boom\n");

        JobStatus rewritten = report.resume();
        assertThat(rewritten.history()).isEqualTo(status.history());
        assertThat(rewritten.pauseHistory()).hasSize(4).containsSequence(status.pauseHistory());

        assertThat(inspector.job(path + "/limited/import").status().running())
                .map(JobRun::instance)
                .contains(PROCESS);
    }

    /** The run is 75 seconds late, but an instance has recorded that it waited for a permit during the first 30. */
    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void aRunThatHasWaitedForAPermitIsNotMissed(BackEnd on) throws Exception {
        load(WITH_DETAILS, on, "/limited/digest");
        Instant due = Instant.parse("2027-01-09T18:47:42Z");

        ScheduledJob job = closing(DistributedScheduler.on(client, path + "/limited", "new")
                .withClock(InstantSource.fixed(due.plusSeconds(75)))
                .schedule(
                        JobSpec.of("digest", "42 47 18 * * *", ZoneId.of("UTC")).withMisfire(MisfirePolicy.SKIP),
                        run -> {}));

        await().atMost(LIMIT).until(() -> job.status().lastRun().isPresent());
        assertThat(job.history()).extracting(JobRun::due, JobRun::outcome).containsExactly(tuple(due, JobOutcome.DONE));
    }

    /** Otherwise an upgrade would look like a new schedule, which drops the runs that are due. */
    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void schedulesKeepTheirDescriptions(BackEnd on) throws Exception {
        load(on, "/jobs");
        for (JobSpec spec : List.of(
                JobSpec.of("report", Duration.ofDays(10_000)),
                JobSpec.of("cron", "0 0 3 * * *", ZoneId.of("Europe/Berlin")),
                JobSpec.ofFixedDelay("delay", Duration.ofHours(1)))) {
            ScheduledJob job = closing(
                    DistributedScheduler.on(client, path + "/new", "new").schedule(spec, run -> {}));
            String released = path + "/jobs/" + job.name();
            String schedule = JobInspector.on(client).job(released).status().schedule();

            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(job.status().schedule()).isEqualTo(schedule));
            // The name of an instance's znode begins with a hash of its schedule.
            awaitChildren(on, job.path() + "/instances", 1);
            assertThat(children(on, job.path() + "/instances").get(0))
                    .startsWith(children(on, released + "/instances").get(0).split("-", 2)[0]);
        }
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void aJobWaitsForTheRunOfAnOlderInstance(BackEnd on) throws Exception {
        load(on, "/jobs/report");
        String lock = path + "/jobs/report/lock";
        int changes = client.getData(lock).stat().cversion();

        ScheduledJob job = closing(DistributedScheduler.on(client, path + "/jobs", "new")
                .schedule("report", Duration.ofDays(10_000), run -> {}));

        await("a try of the same lock")
                .atMost(LIMIT)
                .until(() -> client.getData(lock).stat().cversion() > changes);
        assertThat(job.status().running()).map(JobRun::instance).contains("old");
    }
}
