package dev.baton.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NotEmptyException;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;

/** A consumer gets the first free item, whatever has changed since it last looked at the queue. */
class QueueOrderIT extends RecipeSuite {
    private static final QueueOrder<String> URGENT_FIRST = QueueOrder.priority(item -> item.equals("urgent") ? 1 : 7);
    private static final QueueOrder<String> URGENT_EARLIEST =
            QueueOrder.dueTime(item -> Instant.ofEpochMilli(item.equals("urgent") ? 1 : 7));

    private WorkQueue<String> queue(BatonClient client, String node, QueueOrder<String> order) {
        return closing(WorkQueue.on(client, node, DataCodec.utf8(), order));
    }

    /** The low limit makes the producer check the size often. */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    void asynchronousPutsOfOneThreadKeepTheirOrder(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        WorkQueueOptions<String> options = WorkQueueOptions.of(URGENT_FIRST).withMaxItems(60);
        WorkQueue<String> work = closing(WorkQueue.on(client, path + "/work", DataCodec.utf8(), options));
        SimpleQueue<String> simple = closing(SimpleQueue.on(client, path + "/simple", DataCodec.utf8(), 60));
        List<String> values = IntStream.range(0, 60).mapToObj(i -> "item " + i).toList();
        List<CompletableFuture<String>> puts = new ArrayList<>();
        List<CompletableFuture<Void>> simplePuts = new ArrayList<>();
        for (String value : values) {
            puts.add(work.putAsync(value, Duration.ofHours(puts.size() % 7 == 1 ? 1 : 0)));
            simplePuts.add(simple.putAsync(value));
            if (puts.size() % 10 == 0) {
                get(puts.get(puts.size() - 5)); // later calls then arrive while earlier ones are in flight
            }
        }

        List<String> ids = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            ids.add(get(puts.get(i)));
            get(simplePuts.get(i));
            assertThat(simple.take(LIMIT)).isEqualTo(values.get(i));
        }
        assertThat(ids).extracting(QueueLayout::sequenceOf).isSorted();
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true, calm = true)
    void anUrgentItemOvertakesTheBacklog(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        for (QueueOrder<String> order : List.of(URGENT_FIRST, URGENT_EARLIEST)) {
            WorkQueue<String> consumer = queue(client, path + "/" + order, order);
            consumer.putAll(Collections.nCopies(10, "bulk"));
            consumer.take(LIMIT).ack();

            consumer.put("urgent");
            assertThat(consumer.take(LIMIT).value()).as("own item, %s", order).isEqualTo("urgent");

            queue(observer(kind), path + "/" + order, order).put("urgent");
            assertThat(consumer.poll().orElseThrow().value())
                    .as("other item, %s", order)
                    .isEqualTo("urgent");
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void dueTimesBefore1970KeepTheirOrder(BackEnd kind) throws Exception {
        WorkQueue<String> queue =
                queue(client(kind), path, QueueOrder.dueTime(item -> Instant.ofEpochMilli(Long.parseLong(item))));
        List<String> ordered = List.of(Long.toString(Long.MIN_VALUE), "-300000000000", "-1", "0", "1");
        queue.putAll(List.of("1", "0", "-1", ordered.get(0), ordered.get(1)));

        for (String expected : ordered) {
            assertThat(queue.take(LIMIT).value()).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aReleasedItemKeepsItsPlace(BackEnd kind) throws Exception {
        WorkQueue<String> ours = queue(client(kind), path, QueueOrder.arrival());
        BatonClient other = client(kind);
        WorkQueue<String> theirs = queue(other, path, QueueOrder.arrival());
        ours.putAll(List.of("1", "2", "3", "4", "5"));

        ours.take(LIMIT).release(); // release() does not wait for the server
        WorkItem<String> first = ours.take(LIMIT);
        assertThat(first.value()).isEqualTo("1");

        assertThat(theirs.take(LIMIT).value()).isEqualTo("2");
        get(first.releaseAsync());
        assertThat(theirs.poll().orElseThrow().value()).isEqualTo("1");

        assertThat(ours.take(LIMIT).value()).isEqualTo("3");
        other.close();
        awaitChildren(kind, path + "-claims", 2);
        assertThat(ours.poll().orElseThrow().value()).isEqualTo("1");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void changesDuringADisconnectionTakeTheirPlace(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        WorkQueue<String> consumer = queue(client, path, URGENT_FIRST);
        consumer.putAll(Collections.nCopies(3, "bulk"));
        consumer.take(LIMIT).ack();

        cut(link, client);
        queue(observer(kind), path, URGENT_FIRST).put("urgent");
        link.heal();
        awaitAnswer(client);

        assertThat(consumer.poll().orElseThrow().value()).isEqualTo("urgent");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anUnreadableItemIsReportedAndBlocksNoOther(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        List<Acl> unreadable = List.of(new Acl(Perms.ADMIN, AclId.ANYONE));
        WorkQueue<String> work = queue(client, path + "/work", QueueOrder.arrival());
        SimpleQueue<String> simple = closing(SimpleQueue.on(client, path + "/simple", DataCodec.utf8()));
        get(client.setAclAsync(
                path + "/work/" + work.putAll(List.of("secret", "public")).get(0), unreadable));
        simple.putAll(List.of("secret", "public"));
        get(client.setAclAsync(path + "/simple/qn-0000000000", unreadable));

        assertThatThrownBy(() -> get(work.takeAsync(LIMIT))).hasCauseInstanceOf(NoAuthException.class);
        assertThat(work.take(LIMIT).value()).isEqualTo("public");
        assertThatThrownBy(() -> get(work.takeAsync(LIMIT))).hasCauseInstanceOf(NoAuthException.class);

        assertThatThrownBy(() -> simple.take(LIMIT)).isInstanceOf(NoAuthException.class);
        assertThat(simple.take(LIMIT)).isEqualTo("public");
        assertThatThrownBy(() -> simple.take(LIMIT)).isInstanceOf(NoAuthException.class);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void producersAndConsumersWithWrongClocksWarn(BackEnd kind) throws Exception {
        CapturedLog log = closing(new CapturedLog(WorkQueue.class));
        BatonClient client = client(kind);
        QueueOrder<String> dueNow = QueueOrder.dueTime(item -> Instant.now());
        long error = Duration.ofHours(8).toMillis();
        var fast = WorkQueueOptions.of(dueNow).withClock(() -> System.currentTimeMillis() + error);
        var slow = WorkQueueOptions.of(dueNow).withClock(() -> System.currentTimeMillis() - error);
        // A consumer's clock is checked even in a FIFO queue, because it determines when a failed item is retried.
        queue(client, path + "/fast-consumer", QueueOrder.arrival()).put("item");
        queue(client, path + "/slow-consumer", dueNow).put("item");
        assertThat(log.warningsWith(path)).isEmpty();

        closing(WorkQueue.on(client, path + "/fast-producer", DataCodec.utf8(), fast))
                .put("item");
        closing(closing(WorkQueue.on(
                        client,
                        path + "/fast-consumer",
                        DataCodec.utf8(),
                        WorkQueueOptions.DEFAULT.withClock(() -> System.currentTimeMillis() + error)))
                .take(LIMIT));
        var unused = closing(WorkQueue.on(client, path + "/slow-consumer", DataCodec.utf8(), slow))
                .takeAsync(LIMIT);

        await().atMost(LIMIT).untilAsserted(() -> {
            assertThat(log.warningsWith(path + "/fast-producer")).anyMatch(line -> line.contains("ahead of"));
            assertThat(log.warningsWith(path + "/fast-consumer")).anyMatch(line -> line.contains("ahead of"));
            assertThat(log.warningsWith(path + "/slow-consumer")).anyMatch(line -> line.contains("behind"));
        });
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void anItemThatCannotBeDeletedHoldsUpNoOther(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        SimpleQueue<String> queue = closing(SimpleQueue.on(client, path, DataCodec.utf8()));
        queue.put("stuck");
        client.create(path + "/" + children(kind, path).get(0) + "/child", null);
        queue.put("next");

        assertThatThrownBy(() -> queue.take(LIMIT)).isInstanceOf(NotEmptyException.class);

        assertThat(queue.take(LIMIT)).isEqualTo("next");
    }
}
