package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.DeleteOptions;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.data.Acl;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;

/** While its session survives, a call takes effect exactly once, and returns what it would have without the fault. */
class ExactlyOnceIT extends RecipeSuite {
    private static final String QUEUE = "/queue";
    private static final String RECEIPTS = "/baton-receipts";

    private FaultProxy link;

    /** The client under test, which has a chroot. */
    private BatonClient client;

    /** Another client with the same root. */
    private BatonClient other;

    private void connect(BackEnd kind) {
        observer(kind).create(path, null, CreateOptions.DEFAULT.withParents());
        other = client(kind).namespace(path);
        link = link(kind);
        client = client(link.connectString() + path, LONG_SESSION);
        awaitAnswer(client);
    }

    private WorkQueue<String> queueOf(BatonClient user) {
        return closing(WorkQueue.on(user, QUEUE, DataCodec.utf8()));
    }

    /** Starts a call, and returns when its write is applied. The reply is lost, and the link stays broken. */
    private <T> CompletableFuture<T> withLostReply(Callable<CompletableFuture<T>> call, Callable<Boolean> isApplied)
            throws Exception {
        link.refuse();
        link.loseReply(1);
        CompletableFuture<T> result = call.call();
        await("the write").atMost(LIMIT).until(isApplied);
        cut(link, client);
        return result;
    }

    private static List<String> drain(WorkQueue<String> queue) {
        List<String> values = new ArrayList<>();
        for (var item = queue.poll(); item.isPresent(); item = queue.poll()) {
            values.add(item.get().value());
            item.get().ack();
        }
        return values;
    }

    @ParameterizedTest
    @OnBackEnds
    void putsKeepTheirOrderAndTheirIdsWhileConnectionsBreak(BackEnd kind) throws Exception {
        connect(kind);
        WorkQueue<String> queue = queueOf(client);
        List<CompletableFuture<String>> puts = new ArrayList<>();
        for (int round = 0; round < 6; round++) {
            link.cutAfterBytes(round % 2 == 0 ? Direction.TO_CLIENT : Direction.TO_SERVER, 1_500);
            for (int i = 0; i < 30; i++) {
                puts.add(queue.putAsync("item " + puts.size()));
            }
            get(puts.get(puts.size() - 1));
        }
        link.heal();

        assertThat(link.acceptedCount()).isGreaterThan(6);
        List<String> names = children(kind, path + QUEUE).stream().sorted().toList();
        assertThat(names).hasSameSizeAs(puts);
        for (int i = 0; i < puts.size(); i++) {
            assertThat(get(puts.get(i))).isEqualTo(names.get(i));
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, simulated = false)
    void putAllReturnsTheIdsOfTheItemsThatAreLeft(BackEnd kind) throws Exception {
        connect(kind);
        WorkQueue<String> consumer = queueOf(other);
        String earlier = consumer.put("earlier");
        WorkQueue<String> queue = queueOf(client);

        var put = withLostReply(() -> queue.putAllAsync(List.of("a", "b", "c", "d")), () -> consumer.size() == 5);
        List<String> names = children(kind, path + QUEUE).stream().sorted().toList();
        consumer.remove(names.get(1));
        consumer.remove(names.get(4));
        consumer.put("later");
        link.heal();

        List<String> ids = get(put);
        assertThat(ids).doesNotHaveDuplicates().doesNotContain(earlier);
        assertThat(ids.stream().map(queue::remove)).containsExactly(false, true, true, false);
        assertThat(drain(consumer)).containsExactly("earlier", "later");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, simulated = false)
    void aPutIsNotRepeatedAfterItsItemWasProcessed(BackEnd kind) throws Exception {
        connect(kind);
        WorkQueue<String> consumer = queueOf(other);
        consumer.put("first");
        WorkQueue<String> queue = queueOf(client);

        var put = withLostReply(() -> queue.putAsync("second"), () -> consumer.size() == 2);
        assertThat(drain(consumer)).containsExactly("first", "second");
        link.heal();

        assertThat(queue.remove(get(put))).isFalse();
        assertThat(queue.size()).isZero();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, simulated = false)
    void aDelayedPutKeepsItsDelay(BackEnd kind) throws Exception {
        connect(kind);
        WorkQueue<String> consumer = queueOf(other);
        consumer.put("first", Duration.ofDays(1));
        WorkQueue<String> queue = queueOf(client);

        var put = withLostReply(() -> queue.putAsync("second", Duration.ofDays(1)), () -> consumer.size() == 2);
        link.heal();

        String id = get(put);
        assertThat(consumer.poll()).isEmpty();
        assertThat(consumer.remove(id)).isTrue();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, simulated = false)
    void removalsAndAcknowledgmentsReportTheirSuccess(BackEnd kind) throws Exception {
        connect(kind);
        WorkQueue<String> producer = queueOf(other);
        List<String> ids = producer.putAll(List.of("a", "b"));
        WorkQueue<String> queue = queueOf(client);
        WorkItem<String> item = queue.take(LIMIT);
        SimpleQueue<String> simple = closing(SimpleQueue.on(client, "/simple", DataCodec.utf8()));
        simple.put("c");

        var ack = withLostReply(item::ackAsync, () -> producer.size() == 1);
        link.heal();
        get(ack);
        var removal = withLostReply(() -> queue.removeAsync(ids.get(1)), () -> producer.size() == 0);
        link.heal();
        assertThat(get(removal)).isTrue();
        var take = withLostReply(() -> simple.takeAsync(LIMIT), () -> childCount(kind, path + "/simple") == 0);
        link.heal();
        assertThat(get(take)).isEqualTo("c");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, simulated = false)
    void anUpdateOfARecreatedZnodeDoesNotSucceedBecauseItsReplyWasLost(BackEnd kind) throws Exception {
        connect(kind);
        NodeValue<String> value = NodeValue.on(other, "/value", DataCodec.utf8());
        value.set("old");

        var update = withLostReply(
                () -> NodeValue.on(client, "/value", DataCodec.utf8()).updateAndGetAsync(old -> {
                    other.delete("/value");
                    value.set("new"); // has the same version as the znode that the update has read
                    return old.orElseThrow() + " and changed";
                }),
                () -> value.get().equals(Optional.of("old and changed")));
        link.heal();
        assertThatThrownBy(() -> get(update)).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, simulated = false)
    void anUpdateReturnsItsOwnResultAfterOthersHaveWritten(BackEnd kind) throws Exception {
        connect(kind);
        DistributedCounter counter = DistributedCounter.on(other, "/counter");
        NodeValue<String> value = NodeValue.on(other, "/value", DataCodec.utf8());
        DistributedBarrier barrier = DistributedBarrier.on(other, "/barrier");

        var increment = withLostReply(
                () -> DistributedCounter.on(client, "/counter").addAndGetAsync(1), () -> counter.get() == 1);
        counter.addAndGet(10);
        link.heal();
        assertThat(get(increment)).isEqualTo(1);
        assertThat(counter.get()).isEqualTo(11);

        value.set("a");
        var update = withLostReply(
                () -> NodeValue.on(client, "/value", DataCodec.utf8())
                        .updateAndGetAsync(old -> old.orElseThrow() + "b"),
                () -> value.get().orElseThrow().equals("ab"));
        value.set("a");
        link.heal();
        assertThat(get(update)).isEqualTo("ab");
        assertThat(value.get()).contains("a");

        var set = withLostReply(
                DistributedBarrier.on(client, "/barrier")::setBarrierAsync,
                () -> children(kind, path).contains("barrier"));
        barrier.removeBarrier();
        link.heal();
        get(set);
        assertThat(children(kind, path)).doesNotContain("barrier");
    }

    @ParameterizedTest
    @OnBackEnds
    void receiptsAreBoundedAndEndWithTheSession(BackEnd kind) throws Exception {
        connect(kind);
        WorkQueue<String> queue = queueOf(client);

        get(CompletableFuture.allOf(
                IntStream.range(0, 300).mapToObj(i -> queue.putAsync("item")).toArray(CompletableFuture<?>[]::new)));

        assertThat(childCount(kind, path + RECEIPTS)).isBetween(1, 128);
        client.close();
        awaitChildren(kind, path + RECEIPTS, 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void deletedReceiptsAreReplaced(BackEnd kind) throws Exception {
        connect(kind);
        WorkQueue<String> queue = queueOf(client);
        List<String> items = IntStream.range(0, 10).mapToObj(i -> "item " + i).toList();
        items.stream().limit(5).forEach(queue::put);
        other.sync("/");
        other.delete(RECEIPTS, DeleteOptions.DEFAULT.withChildren());

        // The first of these puts gets the deleted receipt, and the others need new ones.
        link.hold();
        var puts = items.stream().skip(5).map(queue::putAsync).toList();
        link.heal();
        for (var put : puts) {
            get(put);
        }

        assertThat(drain(queue)).isEqualTo(items);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, simulated = false)
    void withoutPermissionForReceiptsOnlyALostReplyIsAnError(BackEnd kind) throws Exception {
        connect(kind);
        other.create(QUEUE, null);
        other.create(QUEUE + "-claims", null);
        other.create(QUEUE + "-state", null);
        other.setAcl("/", Acl.READ_ONLY);
        CapturedLog log = closing(new CapturedLog("dev.baton.client"));
        WorkQueue<String> queue = queueOf(client);
        WorkQueue<String> consumer = queueOf(other);

        for (var put : List.of(queue.putAsync("a"), queue.putAsync("b"), queue.putAsync("c"))) {
            get(put);
        }
        var lost = withLostReply(() -> queue.putAsync("d"), () -> consumer.size() == 4);
        link.heal();

        assertThatThrownBy(() -> get(lost)).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(drain(consumer)).containsExactly("a", "b", "c", "d");
        assertThat(log.warningsWith(path + RECEIPTS)).singleElement().asString().contains("NO_AUTH");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, simulated = false)
    void receiptsWorkIfAnotherIdentityOwnsTheirParent(BackEnd kind) throws Exception {
        connect(kind);
        other.create(RECEIPTS, null, CreateOptions.DEFAULT.withAcl(Acl.READ_ONLY));
        WorkQueue<String> queue = queueOf(client);
        WorkQueue<String> consumer = queueOf(other);
        queue.put("a");

        var put = withLostReply(() -> queue.putAsync("b"), () -> consumer.size() == 2);
        link.heal();

        get(put);
        assertThat(drain(consumer)).containsExactly("a", "b");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void theFirstCallCreatesAMissingChrootWhicheverReplyIsLost(BackEnd kind) throws Exception {
        observer(kind).create(path, null, CreateOptions.DEFAULT.withParents());
        for (int write = 1; write <= 6; write++) {
            FaultProxy lossy = link(kind);
            lossy.loseReply(write);
            BatonClient rooted = client(lossy.connectString() + path + "/" + write, LONG_SESSION);

            assertThat(DistributedCounter.on(rooted, "/counter").addAndGet(1)).isOne();
        }
    }
}
