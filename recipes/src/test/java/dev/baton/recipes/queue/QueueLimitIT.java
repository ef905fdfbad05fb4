package dev.baton.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;

/** A queue never grows beyond what its consumers can list. */
class QueueLimitIT extends RecipeSuite {
    private static final int FRAME_BYTES = 4_096;

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aLimitThatNoConsumerCouldListIsRejected(BackEnd kind) {
        BatonClient client = client(kind);
        WorkQueueOptions<Object> options = WorkQueueOptions.DEFAULT.withMaxItems(100_000);

        assertThatThrownBy(() -> closing(WorkQueue.on(client, path, DataCodec.utf8(), options)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("maxFrameBytes");
        WorkQueueOptions<Object> afterRequeue = options.withMaxItems(25_000).withMaxDeadLetters(10_000);
        assertThatThrownBy(() -> closing(WorkQueue.on(client, path, DataCodec.utf8(), afterRequeue)))
                .hasMessageContaining("maxDeadLetters");
        assertThatThrownBy(() -> closing(SimpleQueue.on(client, path, DataCodec.utf8(), 100_000)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("maxFrameBytes");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aQueueFilledToTheLargestAcceptedLimitCanBeConsumed(BackEnd kind) throws Exception {
        BatonClient small = closing(
                BatonClient.connect(ClientOptions.of(kind.connectString()).withMaxFrameBytes(FRAME_BYTES)));
        List<QueueOrder<String>> orders = List.of(
                QueueOrder.arrival(), QueueOrder.priority(item -> -1), QueueOrder.dueTime(item -> Instant.now()));
        for (QueueOrder<String> order : orders) {
            String node = path + "/" + order;
            WorkQueueOptions<String> options = WorkQueueOptions.of(order).withMaxDeadLetters(1);
            int limit = largestLimit(small, options);
            WorkQueue<String> producer = closing(WorkQueue.on(observer(kind), node, DataCodec.utf8(), order));
            // Delayed items have the longest names.
            get(CompletableFuture.allOf(Stream.generate(() -> producer.putAsync("item", Duration.ofNanos(1)))
                    .limit(limit)
                    .toArray(CompletableFuture<?>[]::new)));

            WorkQueue<String> consumer =
                    closing(WorkQueue.on(small, node, DataCodec.utf8(), options.withMaxItems(limit)));
            assertThat(consumer.take(LIMIT).value()).isEqualTo("item");
        }
    }

    private int largestLimit(BatonClient client, WorkQueueOptions<String> options) {
        for (int limit = FRAME_BYTES / 10; ; limit--) {
            try {
                WorkQueue.on(client, path, DataCodec.utf8(), options.withMaxItems(limit))
                        .close();
                return limit;
            } catch (IllegalArgumentException tooLarge) {
                assertThat(limit).isGreaterThan(80);
            }
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aBurstOfAsynchronousPutsStopsAtTheLimit(BackEnd kind) throws Exception {
        SimpleQueue<String> queue = closing(SimpleQueue.on(client(kind), path, DataCodec.utf8(), 20));

        var puts = Stream.generate(() -> queue.putAsync("item").handle((done, error) -> error == null))
                .limit(200)
                .toList();

        int stored = 0;
        for (CompletableFuture<Boolean> put : puts) {
            stored += get(put) ? 1 : 0;
        }
        // The limit is approximate: a producer fills up to a quarter of the remaining capacity without checking the
        // size again.
        assertThat(queue.size()).isEqualTo(stored).isBetween(20, 25);
    }

    /** An item that fits into a request but not into a reply must be rejected, because no consumer could read it. */
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void anItemThatNoConsumerCouldReadIsRejected(BackEnd kind) throws Exception {
        BatonClient small = closing(BatonClient.connect(ClientOptions.of(kind.connectString())
                .withOperationTimeout(LIMIT)
                .withMaxFrameBytes(FRAME_BYTES)));
        SimpleQueue<byte[]> queue = closing(SimpleQueue.on(small, path, DataCodec.bytes(), 10));
        int unreadable = FRAME_BYTES - 87;
        int largest = FRAME_BYTES - 300;

        assertThatThrownBy(() -> queue.put(new byte[unreadable])).isInstanceOf(RequestTooLargeException.class);
        assertThatThrownBy(() -> queue.putAll(List.of(new byte[1], new byte[unreadable])))
                .isInstanceOf(RequestTooLargeException.class);
        queue.put(new byte[largest]);

        assertThat(queue.take(LIMIT)).hasSize(largest);
        assertThat(queue.size()).isZero();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void postponeRejectsAValueThatPutRejectsAndKeepsTheItem(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        WorkQueue<byte[]> queue =
                closing(WorkQueue.on(client, path, DataCodec.bytes(), QueueOrder.dueTime(item -> Instant.EPOCH)));
        byte[] large = new byte[RecipeContext.of(client).maxFrameBytes() - 1_200];
        assertThatThrownBy(() -> queue.put(large)).isInstanceOf(RequestTooLargeException.class);
        queue.put(new byte[1]);
        WorkItem<byte[]> item = queue.take(LIMIT);

        assertThatThrownBy(() -> item.postpone(large, Instant.EPOCH)).isInstanceOf(RequestTooLargeException.class);

        item.ack();
    }
}
