package dev.baton.recipes.queue;

import static dev.baton.recipes.queue.ItemRanks.ranked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.framework.state.ConnectionState;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests that Curator's queues and Baton's queues can share their znodes. */
class CuratorQueuesIT extends RecipeSuite {
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorsSimpleQueueUsesTheSameZnodes(BackEnd kind) throws Exception {
        var theirs = new SimpleDistributedQueue(curator(kind), path);
        SimpleQueue<byte[]> ours = closing(SimpleQueue.on(client(kind), path, DataCodec.bytes()));
        theirs.offer(bytes("from curator"));
        assertThat(text(ours.take(LIMIT))).isEqualTo("from curator");
        ours.put(bytes("1"));
        ours.put(bytes("2"));
        assertThat(text(theirs.poll(60, TimeUnit.SECONDS))).isEqualTo("1");
        assertThat(text(theirs.take())).isEqualTo("2");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorsQueuesUseTheSameZnodes(BackEnd kind) throws Exception {
        CuratorFramework curator = curator(kind);
        List<String> consumed = Collections.synchronizedList(new ArrayList<>());
        String locks = path + "/locks";
        String items = path + "/items";
        WorkQueue<byte[]> ours = closing(
                WorkQueue.on(client(kind), items, DataCodec.bytes(), WorkQueueOptions.DEFAULT.withClaimPath(locks)));
        try (DistributedQueue<String> producer = QueueBuilder.builder(
                        curator, (QueueConsumer<String>) null, TEXT, items)
                .lockPath(locks)
                .buildQueue()) {
            producer.start();
            producer.put("theirs");
            assertThat(producer.flushPuts(30, TimeUnit.SECONDS)).isTrue();
            WorkItem<byte[]> item = ours.take(LIMIT);
            assertThat(text(item.value())).isEqualTo("theirs");
            item.ack();
        }
        get(ours.putAsync(bytes("ours 1")));
        WorkItem<byte[]> held = ours.take(LIMIT);
        get(ours.relayAsync(List.of(new WorkQueue.Relayed<>(bytes("ours 2"), "trace", "the key of a task"))));
        try (DistributedQueue<String> consumer = QueueBuilder.builder(curator, new Consumer(consumed), TEXT, items)
                .lockPath(locks)
                .buildQueue()) {
            consumer.start();
            await().atMost(LIMIT).until(() -> consumed.contains("ours 2"));
            assertThat(consumed).doesNotContain("ours 1");
            get(held.releaseAsync());
            get(ours.putAsync(bytes("ours 3")));
            await().atMost(LIMIT).until(() -> consumed.containsAll(List.of("ours 1", "ours 3")));
        }
        awaitChildren(kind, items, 0);
        WorkQueue<byte[]> priorities =
                closing(WorkQueue.on(client(kind), path + "/p", DataCodec.bytes(), ItemRanks.BY_PRIORITY));
        try (var theirs = QueueBuilder.builder(curator, (QueueConsumer<String>) null, TEXT, path + "/p")
                .buildPriorityQueue(1)) {
            theirs.start();
            theirs.put("five", 5);
            theirs.put("minus one", -1);
            assertThat(theirs.flushPuts(30, TimeUnit.SECONDS)).isTrue();
        }
        get(priorities.putAsync(ranked(bytes("two"), 2)));
        for (String expected : List.of("minus one", "two", "five")) {
            assertThat(text(priorities.take(LIMIT).value())).isEqualTo(expected);
        }
        WorkQueue<byte[]> delays =
                closing(WorkQueue.on(client(kind), path + "/d", DataCodec.bytes(), ItemRanks.BY_DUE_TIME));
        try (var theirs = QueueBuilder.builder(curator, (QueueConsumer<String>) null, TEXT, path + "/d")
                .buildDelayQueue()) {
            theirs.start();
            theirs.put("due", System.currentTimeMillis() + 300);
            assertThat(theirs.flushPuts(30, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(text(delays.take(LIMIT).value())).isEqualTo("due");
    }

    private static final QueueSerializer<String> TEXT = new QueueSerializer<>() {
        @Override
        public byte[] serialize(String item) {
            return bytes(item);
        }

        @Override
        public String deserialize(byte[] data) {
            return text(data);
        }
    };

    private record Consumer(List<String> consumed) implements QueueConsumer<String> {
        @Override
        public void consumeMessage(String message) {
            consumed.add(message);
        }

        @Override
        public void stateChanged(CuratorFramework client, ConnectionState state) {
            // The test does not need this event.
        }
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorsConsumerKeepsWorkingAfterTheLastClaimIsGone(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        WorkQueue<String> ours = closing(WorkQueue.on(client, path, DataCodec.utf8()));
        ours.put("first");
        WorkItem<String> first = ours.take(LIMIT); // creates the parent of the claims
        List<String> consumed = new CopyOnWriteArrayList<>();
        closing(QueueBuilder.builder(curator(kind), new Consumer(consumed), TEXT, path)
                        .lockPath(path + "-claims")
                        .buildQueue())
                .start();
        first.ack();
        // Wait for two runs of the server's container reaper, detecting each by the deletion of a test container. The
        // second run is certain to have started after the item was acknowledged.
        for (String container : List.of(path + "-round-1", path + "-round-2")) {
            get(client.createAsync(container + "/child", null, CreateOptions.DEFAULT.withParents()));
            get(client.deleteAsync(container + "/child"));
            await().atMost(LIMIT).until(() -> get(client.existsAsync(container)).isEmpty());
        }

        ours.put("second");
        ours.put("delayed", Duration.ofDays(1)); // Curator ignores the delay

        await().atMost(LIMIT).until(() -> consumed.containsAll(List.of("second", "delayed")));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorsConsumersHonorOurPrioritiesAndDueTimes(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        CuratorFramework curator = curator(kind);
        List<String> consumed = new CopyOnWriteArrayList<>();
        var byPriority = WorkQueueOptions.of(QueueOrder.<String>priority(Integer::parseInt));
        closing(WorkQueue.on(client, path + "/p", DataCodec.utf8(), byPriority)).putAll(List.of("5", "-1", "2"));
        closing(QueueBuilder.builder(curator, new Consumer(consumed), TEXT, path + "/p")
                        .buildPriorityQueue(1))
                .start();
        await().atMost(LIMIT).untilAsserted(() -> assertThat(consumed).containsExactly("-1", "2", "5"));

        consumed.clear();
        String due = "2001-01-01T00:00:00Z";
        var byDueTime = WorkQueueOptions.of(QueueOrder.<String>dueTime(Instant::parse));
        closing(WorkQueue.on(client, path + "/d", DataCodec.utf8(), byDueTime))
                .putAll(List.of("2201-01-01T00:00:00Z", due));
        closing(QueueBuilder.builder(curator, new Consumer(consumed), TEXT, path + "/d")
                        .buildDelayQueue())
                .start();
        await().atMost(LIMIT).untilAsserted(() -> assertThat(consumed).containsExactly(due));
        awaitChildren(kind, path + "/d", 1);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aConsumerWithoutALockPathIgnoresClaimsAndMustStopBeforeOursStart(BackEnd kind) throws Exception {
        WorkQueue<String> ours = closing(WorkQueue.on(client(kind), path, DataCodec.utf8()));
        ours.put("claimed");
        assertThat(ours.take(LIMIT).value()).isEqualTo("claimed");
        List<String> consumed = new CopyOnWriteArrayList<>();
        try (CuratorFramework curator = curator(kind);
                var theirs = QueueBuilder.builder(curator, new Consumer(consumed), TEXT, path)
                        .buildQueue()) {
            theirs.start();
            await().atMost(LIMIT).until(() -> consumed.contains("claimed"));
        }

        ours.put("while nobody consumes");

        assertThat(ours.take(LIMIT).value()).isEqualTo("while nobody consumes");
        assertThat(consumed).containsExactly("claimed");
    }
}
