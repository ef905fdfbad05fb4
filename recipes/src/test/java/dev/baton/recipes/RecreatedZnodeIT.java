package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.DeleteOptions;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.queue.ItemOutcomeUnknownException;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests recipes whose znode another client deletes and creates again, so that its version and child names repeat. */
class RecreatedZnodeIT extends RecipeSuite {
    private NodeValue<String> value(BatonClient client) {
        return NodeValue.on(client, path, DataCodec.utf8());
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anUpdateStartsFromTheNewValue(BackEnd on) throws Exception {
        NodeValue<String> value = value(client(on));
        value.set("old");
        observer(on).delete(path);
        value(observer(on)).set("new");

        assertThat(value.updateAndGet(text -> text.orElseThrow() + "!")).isEqualTo("new!");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void compareAndSetFailsAgainstTheOldValue(BackEnd on) throws Exception {
        NodeValue<String> value = value(client(on));
        value.set("old");
        NodeValue.Versioned<String> old = value.getVersioned();
        observer(on).delete(path);
        value(observer(on)).set("new");

        assertThat(value.compareAndSet(old, "mine")).isFalse();
        assertThat(value.get()).hasValue("new");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aCounterStartsAgain(BackEnd on) throws Exception {
        DistributedCounter counter = DistributedCounter.on(client(on), path);
        counter.addAndGet(100);
        observer(on).delete(path);
        DistributedCounter.on(observer(on), path).addAndGet(1);

        assertThat(counter.addAndGet(1)).isEqualTo(2);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aLatchCountsTheNewRound(BackEnd on) throws Exception {
        DistributedCountDownLatch latch = DistributedCountDownLatch.on(client(on), path);
        latch.setCount(2);
        latch.countDown();
        observer(on).delete(path);
        DistributedCountDownLatch other = DistributedCountDownLatch.on(observer(on), path);
        other.setCount(10);
        other.countDown();

        assertThat(latch.countDown()).isEqualTo(8);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void anUpdateThatOverwritesTheNewZnodeDoesNotReportSuccess(BackEnd on) throws Exception {
        BatonClient other = observer(on);
        value(other).set("old");

        assertThatThrownBy(() -> value(client(on)).updateAndGet(text -> {
                    other.transaction()
                            .delete(path)
                            .create(path, bytes("new"))
                            .commitAsync()
                            .join();
                    return text.orElseThrow() + "!";
                }))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("recreated");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anAllocatorDoesNotRepeatItsOwnIds(BackEnd on) throws Exception {
        IdAllocator ids = IdAllocator.on(client(on), path, 1);
        List<Long> taken = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            taken.add(ids.next());
            if (i == 4) {
                observer(on).delete(path);
            }
        }

        assertThat(taken).isSorted().doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void anAcknowledgmentLeavesANewItemWithTheSameName(BackEnd on) throws Exception {
        BatonClient client = client(on);
        WorkQueue<String> producer = closing(WorkQueue.on(observer(on), path, DataCodec.utf8()));
        producer.put("old");
        WorkItem<String> old =
                closing(WorkQueue.on(client, path, DataCodec.utf8())).take(LIMIT);
        observer(on).delete(path, DeleteOptions.DEFAULT.withChildren());
        producer.put("new");
        client.sync(path);

        assertThatThrownBy(old::ack).isInstanceOf(LockLostException.class);
        assertThat(producer.take(LIMIT).value()).isEqualTo("new");
    }

    /** Returns a consumer that has taken item A and prefetched item B. */
    private SimpleQueue<String> consumerThatKnowsB(BackEnd on, BatonClient client) throws Exception {
        SimpleQueue<String> consumer = closing(SimpleQueue.on(client, path, DataCodec.utf8()));
        SimpleQueue.on(observer(on), path, DataCodec.utf8()).putAll(List.of("A", "B"));
        assertThat(consumer.take(LIMIT)).isEqualTo("A");
        client.sync(path);
        return consumer;
    }

    /**
     * Takes item B, and recreates the emptied queue with items C and D, so that D gets the name that B had. The same
     * happens if the queue's znode is a container, as Curator creates it, and the server removes it.
     */
    private void takeBAndRecreateWithCAndD(BackEnd on) throws Exception {
        try (SimpleQueue<String> other = SimpleQueue.on(observer(on), path, DataCodec.utf8())) {
            assertThat(other.take(LIMIT)).isEqualTo("B");
            observer(on).delete(path);
            other.putAll(List.of("C", "D"));
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aQueueDeliversTheNewItems(BackEnd on) throws Exception {
        SimpleQueue<String> consumer = consumerThatKnowsB(on, client(on));
        takeBAndRecreateWithCAndD(on);

        assertThat(consumer.poll()).hasValue("C");
        assertThat(consumer.poll()).hasValue("D");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aTakeThatBeginsWithoutAConnectionDeliversTheNewItems(BackEnd on) throws Exception {
        FaultProxy link = link(on);
        BatonClient client = client(link, LONG_SESSION);
        SimpleQueue<String> consumer = consumerThatKnowsB(on, client);
        link.refuse();
        link.cut();
        CompletableFuture<Void> suspended = new CompletableFuture<>();
        client.addConnectionStateListener(change -> {
            if (!change.state().isConnected()) {
                suspended.complete(null);
            }
        });
        get(suspended);
        CompletableFuture<String> taking = consumer.takeAsync(LIMIT);
        takeBAndRecreateWithCAndD(on);
        link.heal();

        assertThat(get(taking)).isEqualTo("C");
        assertThat(consumer.take(LIMIT)).isEqualTo("D");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aRemovalThatHitsANewItemDoesNotDeliverTheOldOneAgain(BackEnd on) throws Exception {
        FaultProxy link = link(on);
        SimpleQueue<String> consumer = consumerThatKnowsB(on, client(link, LONG_SESSION));
        link.hold();
        CompletableFuture<String> taking = consumer.takeAsync(LIMIT);
        takeBAndRecreateWithCAndD(on);
        link.heal();

        assertThatThrownBy(() -> get(taking)).hasCauseInstanceOf(ItemOutcomeUnknownException.class);
    }
}
