package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.Perms;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.group.GroupMembership;
import dev.baton.recipes.group.Partition;
import dev.baton.recipes.group.PartitionAssigner;
import dev.baton.recipes.group.PartitionAssignerOptions;
import dev.baton.recipes.group.PartitionListener;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.params.ParameterizedTest;

/** Background work that the server rejects logs a warning with the cause, and continues once it is permitted. */
class BackgroundFailuresIT extends RecipeSuite {
    private static final List<Acl> READ_ONLY = List.of(new Acl(Perms.READ | Perms.ADMIN, AclId.ANYONE));
    private static final List<Acl> NO_DELETE = List.of(new Acl(Perms.ALL & ~Perms.DELETE, AclId.ANYONE));
    private static final List<Acl> OPEN = List.of(new Acl(Perms.ALL, AclId.ANYONE));

    private final CapturedLog log = closing(new CapturedLog("dev.baton.recipes"));

    private static void create(BatonClient client, String node, List<Acl> acl) throws Exception {
        get(client.createAsync(node, null, CreateOptions.DEFAULT.withParents().withAcl(acl)));
    }

    private void awaitWarning(String node, String text) {
        await("a warning about " + node)
                .atMost(LIMIT)
                .untilAsserted(() -> assertThat(log.warningsWith(node)).anyMatch(line -> line.contains(text)));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void everyRecipeReportsAMissingPermissionAndRecovers(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        List<String> denied = List.of(
                "/jobs", "/node", "/group", "/config/acks", "/election", "/claiming/claims", "/assigning/assignment");
        for (String node : denied) {
            create(client, path + node, READ_ONLY);
        }
        CompletableFuture<Boolean> ran = new CompletableFuture<>();
        closing(DistributedScheduler.on(client, path + "/jobs", "a")
                .schedule("job", Duration.ofSeconds(1), run -> ran.complete(true)));
        PersistentNode node = closing(
                PersistentNode.on(client, path + "/node/ephemeral", new byte[0]).start());
        PersistentNode ttl = closing(PersistentNode.withTtl(client, path + "/node/ttl", new byte[0], LIMIT)
                .start());
        GroupMembership member =
                closing(ProcessGroup.on(client, path + "/group").join("a", new byte[0]));
        closing(ConfigStore.on(client, path + "/config").subscribe("a", version -> {}));
        LeaderLatch latch = closing(LeaderLatch.on(client, path + "/election").start());
        PartitionAssigner claiming = assigner(client, path + "/claiming");
        PartitionAssigner assigning = assigner(client, path + "/assigning");

        List<String> subjects = List.of(
                "/jobs/job",
                "/node/ephemeral",
                "/node/ttl",
                "/group/a",
                "/config/acks/a",
                "/election",
                "/claiming",
                "/assigning/assignment");
        await("warnings")
                .atMost(LIMIT)
                .untilAsserted(() -> assertThat(subjects)
                        .allMatch(subject -> log.warningsWith(path + subject).stream()
                                .anyMatch(line -> line.contains("NoAuthException"))));

        for (String each : denied) {
            get(client.setAclAsync(path + each, OPEN));
        }
        get(ran);
        assertThat(latch.await(LIMIT)).isTrue();
        awaitChildren(kind, path + "/config/acks", 1);
        await("recovery")
                .atMost(LIMIT)
                .until(() -> node.isPresent()
                        && ttl.isPresent()
                        && member.isPresent()
                        && !claiming.held().isEmpty()
                        && !assigning.held().isEmpty());
    }

    private PartitionAssigner assigner(BatonClient client, String root) {
        return assigner(client, root, "a", List.of("p"));
    }

    private PartitionAssigner assigner(BatonClient client, String root, String id, List<String> partitions) {
        PartitionListener idle = new PartitionListener() {
            @Override
            public void onAssigned(Partition partition) {
                // Nothing to do: the test polls held() instead.
            }

            @Override
            public CompletionStage<Void> onEnded(Partition partition, boolean lost) {
                return CompletableFuture.completedFuture(null);
            }
        };
        return closing(PartitionAssigner.join(
                client, root, partitions, PartitionAssignerOptions.of(id).withQuietPeriod(Duration.ofMillis(1)), idle));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aJobThatCannotWriteItsStateWarnsAndCanBeClosed(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        get(client.createAsync(
                path + "/job/state",
                bytes("{\"cursor\":0,\"history\":[]}"),
                CreateOptions.DEFAULT.withParents().withAcl(READ_ONLY)));
        ScheduledJob job = DistributedScheduler.on(client, path, "a").schedule("job", Duration.ofSeconds(1), run -> {});

        awaitWarning(path + "/job", "NoAuthException");

        // The instance whose write was rejected must release the job's lock, because another instance might have the
        // permission.
        Mutex.on(client, path + "/job/lock").acquire(LIMIT).release();
        get(job.closeAsync());
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aJobOverItsQuotaWarns(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        create(client, path, OPEN);
        limit(client, path, "byteHardLimit=-1;countHardLimit=1");

        closing(DistributedScheduler.on(client, path, "a").schedule("job", Duration.ofSeconds(1), run -> {}));

        awaitWarning(path + "/job", "QuotaExceededException");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aDeadLetterWithoutRoomForItsErrorIsStillParked(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        limit(client, path + "-dead", "byteHardLimit=1;countHardLimit=-1");
        limit(client, path + "-state", "byteHardLimit=800;countHardLimit=-1");
        WorkQueue<String> queue =
                closing(WorkQueue.on(client, path, DataCodec.utf8(), WorkQueueOptions.DEFAULT.withMaxAttempts(1)));
        queue.put("item");

        queue.take(LIMIT).fail(new IllegalStateException("x".repeat(1_000)));

        awaitWarning(path, "stays in the queue");
        assertThat(queue.purgeDeadLetters()).isOne();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void theWarningsOfADeadLetterAreSingleLinesAndEndWithACommandThatCanBePasted(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        String name = path + "/Bob's mail; $HOME";
        limit(client, name + "-dead", "byteHardLimit=1;countHardLimit=-1");
        WorkQueue<String> queue =
                closing(WorkQueue.on(client, name, DataCodec.utf8(), WorkQueueOptions.DEFAULT.withMaxAttempts(1)));
        queue.put("item");

        queue.take(LIMIT).fail(new IllegalStateException("first\nWARN second\r\nthird"));

        awaitWarning(name, "is now a dead letter");
        assertThat(log.warningsWith(name))
                .allSatisfy(warning -> assertThat(warning).hasLineCount(1))
                .anyMatch(warning -> warning.endsWith("baton queues --requeue '" + path + "/Bob'\\''s mail; $HOME'"));
    }

    private void limit(BatonClient client, String node, String hardLimits) throws Exception {
        assumeFalse(System.getProperty("baton.zookeeper.jars", "").contains("3.6."), "3.6 has no hard quotas");
        String quota = "/zookeeper/quota" + node;
        CreateOptions options = CreateOptions.DEFAULT.withParents();
        get(client.createAsync(quota + "/zookeeper_limits", bytes("count=-1,bytes=-1=;" + hardLimits), options));
        get(client.createAsync(quota + "/zookeeper_stats", bytes("count=0,bytes=0"), options));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void cleanUpThatIsNotPermittedWarns(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        create(client, path + "/config/versions", NO_DELETE);
        create(client, path + "/queue-claims", NO_DELETE);
        ConfigStore store = ConfigStore.on(client, path + "/config").withMaxHistory(1);
        WorkQueue<String> queue = closing(WorkQueue.on(client, path + "/queue", DataCodec.utf8()));

        for (String value : List.of("1", "2", "3")) {
            store.publish(ConfigUpdate.of(Map.of("key", value), "ann", "a test"));
        }
        queue.put("item");
        queue.take(LIMIT).release();

        awaitWarning(path + "/config/versions", "cannot delete version");
        awaitWarning(path + "/queue-claims", "cannot delete a claim");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aRejectedDeletionIsRetriedOnceItIsPermitted(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        List<String> parents = List.of("/lock", "/election", "/group", "/nodes", "/queue-claims");
        for (String parent : parents) {
            create(client, path + parent, NO_DELETE);
        }
        Mutex.on(client, path + "/lock").acquire(LIMIT).release();
        try (LeaderLatch latch = LeaderLatch.on(client, path + "/election").start();
                GroupMembership member =
                        ProcessGroup.on(client, path + "/group").join("a", new byte[0]);
                PersistentNode node = PersistentNode.on(client, path + "/nodes/a", new byte[0])
                        .start()) {
            await().atMost(LIMIT).until(() -> latch.isLeader() && member.isPresent() && node.isPresent());
        }
        WorkQueue<String> queue = closing(WorkQueue.on(client, path + "/queue", DataCodec.utf8()));
        queue.put("item");
        queue.take(LIMIT).release();
        parents.forEach(parent -> awaitWarning(path + parent, "cannot delete"));

        for (String parent : parents) {
            get(client.setAclAsync(path + parent, OPEN));
        }

        for (String parent : parents) {
            awaitChildren(kind, path + parent, 0);
        }
        assertThat(queue.take(LIMIT).value()).isEqualTo("item");
    }

    /**
     * A client must be able to read back any data that it can write, even though a reply has more overhead than the
     * request.
     */
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void whateverAClientCanWriteItCanReadBack(BackEnd kind) throws Exception {
        BatonClient client = closing(
                BatonClient.connect(ClientOptions.of(kind.connectString()).withMaxFrameBytes(2_000)));
        // Use a short path, because a long one would make the request larger than the reply.
        String node = "/" + UUID.randomUUID().toString().substring(0, 8);
        client.create(node, new byte[0], CreateOptions.of(CreateMode.EPHEMERAL));

        client.setData(node, new byte[1_960]);

        assertThat(client.getData(node).data()).hasSize(1_960);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void membersWithDifferentPartitionsWarn(BackEnd kind) {
        BatonClient client = client(kind);
        PartitionAssigner leader = assigner(client, path, "a", List.of("common", "old"));
        await().atMost(LIMIT).until(() -> leader.held().size() == 2);
        assertThat(log.warningsWith(path)).isEmpty();

        assigner(client, path, "b", List.of("common", "new"));

        awaitWarning(path, "unassigned=[new] unknown=[old]");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aJobThatCanNeverRunWarns(BackEnd kind) {
        JobSpec never = JobSpec.of("job", time -> null, "times", ZoneOffset.UTC);

        closing(DistributedScheduler.on(client(kind), path, "a").schedule(never, run -> {}));

        awaitWarning(path + "/job", "no future time");
    }
}
