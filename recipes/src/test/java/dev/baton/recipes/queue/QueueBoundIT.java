package dev.baton.recipes.queue;

import static dev.baton.recipes.queue.ItemRanks.ranked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.DataCodec;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests the maximum size of queues. A single producer reaches the limit exactly. */
class QueueBoundIT extends RecipeSuite {
    private static final int ITEMS_MAX = 10;

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aSimpleQueueTakesSingleItemsUntilItIsFull(BackEnd kind) throws Exception {
        SimpleQueue<byte[]> queue = closing(SimpleQueue.on(client(kind), path, DataCodec.bytes(), ITEMS_MAX));
        for (int i = 0; i < ITEMS_MAX; i++) {
            queue.put(bytes("" + i));
        }
        assertThatThrownBy(() -> queue.put(bytes("more")))
                .isInstanceOf(QueueFullException.class)
                .hasMessageContaining("the queue is full with 10 items (the limit is 10)");
        assertThat(text(queue.take(LIMIT))).isEqualTo("0");
        queue.put(bytes("more"));
        assertThatThrownBy(() -> queue.put(bytes("too many"))).isInstanceOf(QueueFullException.class);
        assertThat(get(queue.sizeAsync())).isEqualTo(ITEMS_MAX);
    }

    /** A claimed item counts toward the queue's size until a consumer acknowledges it. */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aWorkQueueTakesItemsUntilItIsFull(BackEnd kind) throws Exception {
        WorkQueue<byte[]> queue = closing(WorkQueue.on(
                client(kind),
                path,
                DataCodec.bytes(),
                WorkQueueOptions.of(ItemRanks.BY_PRIORITY).withMaxItems(ITEMS_MAX)));
        get(queue.putAllAsync(ranked(List.of(bytes("0"), bytes("1"), bytes("2")), 1)));
        for (int i = 3; i < ITEMS_MAX; i++) {
            get(queue.putAsync(ranked(bytes("" + i), 1)));
        }
        assertThatThrownBy(() -> get(queue.putAsync(ranked(bytes("more"), 1))))
                .hasCauseInstanceOf(QueueFullException.class);
        WorkItem<byte[]> item = queue.take(LIMIT);
        assertThatThrownBy(() -> get(queue.putAllAsync(ranked(List.of(bytes("more")), 0))))
                .hasCauseInstanceOf(QueueFullException.class);
        item.ack();
        get(queue.putAsync(ranked(bytes("more"), 0)));
        assertThat(get(queue.sizeAsync())).isEqualTo(ITEMS_MAX);
    }
}
