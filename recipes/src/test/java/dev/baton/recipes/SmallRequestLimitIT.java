package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import org.junit.jupiter.params.ParameterizedTest;

/** Recipes send several requests together, which the application's limit on requests in flight must not prevent. */
class SmallRequestLimitIT extends RecipeSuite {
    @ParameterizedTest
    @OnBackEnds
    void recipesMakeProgressWithALimitOfOne(BackEnd kind) throws Exception {
        BatonClient client =
                closing(BatonClient.connect(ClientOptions.of(link(kind).connectString())
                        .withSessionTimeout(LONG_SESSION)
                        .withOperationTimeout(LIMIT)
                        .withMaxInFlight(1)));
        WorkQueue<String> queue = closing(WorkQueue.on(
                client, path + "/a/b/queue", DataCodec.utf8(), WorkQueueOptions.DEFAULT.withMaxAttempts(1)));

        queue.put("item");
        assertThat(queue.status().depth()).isEqualTo(1);
        queue.take(LIMIT).fail(new IllegalStateException("rejected"));
        assertThat(queue.requeueDeadLetters()).isEqualTo(1);
        assertThat(DistributedCounter.on(client, path + "/c/d/counter").incrementAndGet())
                .isEqualTo(1);
    }
}
