package dev.baton.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.RequestListener;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests that consumers do not race for items. Rejected writes count too, because they cost the ensemble as much as any
 * other.
 */
class QueueCostIT extends RecipeSuite {
    private static final Set<String> WRITES = Set.of("multi", "create", "delete", "setData");
    private static final int ITEMS = 160;

    private final AtomicInteger writes = new AtomicInteger();

    private BatonClient countingClient(BackEnd kind) {
        RequestListener counting = (operation, at, nanos, error) -> {
            if (WRITES.contains(operation) && (at == null || at.startsWith(path))) {
                writes.incrementAndGet();
            }
        };
        return closing(BatonClient.connect(ClientOptions.of(kind.connectString())
                .withSessionTimeout(LONG_SESSION)
                .withRequestListener(counting)));
    }

    private void startConsumers(BackEnd kind, int count) {
        for (int i = 0; i < count; i++) {
            closing(closing(WorkQueue.on(countingClient(kind), path, DataCodec.utf8()))
                    .consume(item -> {}));
        }
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aBacklogCostsAtMostThreeAndAHalfTransactionsPerItem(BackEnd kind) throws Exception {
        WorkQueue.on(observer(kind), path, DataCodec.utf8()).putAll(Collections.nCopies(ITEMS, "item"));

        startConsumers(kind, 8);

        awaitChildren(kind, path, 0);
        assertThat(writes.get() / (double) ITEMS).isBetween(0.02, 3.5);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void soDoItemsThatTrickleInFor32IdleConsumers(BackEnd kind) throws Exception {
        WorkQueue<String> producer = WorkQueue.on(observer(kind), path, DataCodec.utf8());
        startConsumers(kind, 32);
        awaitChildren(kind, path + "-state/waiters", 32);

        for (int i = 0; i < ITEMS; i++) {
            producer.put("item");
        }

        awaitChildren(kind, path, 0);
        assertThat(writes.get() / (double) ITEMS).isBetween(0.02, 3.5);
    }

    /** The next call begins before the acknowledgment has brought its ticket, and must not create another one. */
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void onANearlyEmptyQueueAnItemCostsItsClaimAndItsAcknowledgment(BackEnd kind) throws Exception {
        int items = 20;
        WorkQueue<String> producer = WorkQueue.on(observer(kind), path, DataCodec.utf8());
        Semaphore handled = new Semaphore(0);
        for (int i = 0; i < 2; i++) {
            closing(closing(WorkQueue.on(countingClient(kind), path, DataCodec.utf8()))
                    .consume(2, item -> handled.release()));
        }
        awaitChildren(kind, path + "-state/waiters", 4);
        writes.set(0);

        for (int i = 0; i < items; i++) {
            producer.put("item");
            handled.acquire();
        }

        awaitChildren(kind, path, 0);
        assertThat(writes.get() / (double) items).isBetween(1.8, 2.4);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void theCostOfAFailureDoesNotGrowWithTheIdleHandlers(BackEnd kind) throws Exception {
        int attempts = 10;
        Duration backoff = Duration.ofMillis(10);
        WorkQueueOptions<Object> options =
                WorkQueueOptions.DEFAULT.withMaxAttempts(attempts).withBackoff(backoff, backoff);
        for (int i = 0; i < 2; i++) {
            closing(closing(WorkQueue.on(countingClient(kind), path, DataCodec.utf8(), options))
                    .consume(32, item -> {
                        throw new IllegalStateException("thrown by the test");
                    }));
        }
        awaitChildren(kind, path + "-state/waiters", 64);
        writes.set(0);

        WorkQueue.on(observer(kind), path, DataCodec.utf8()).put("item");

        awaitChildren(kind, path, 0);
        // An attempt needs a claim, its outcome and a new ticket.
        assertThat(writes.get() / (double) attempts).isBetween(2.0, 5.0);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aConsumerThatMissesItsTurnDoesNotKeepTheItem(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        var unused = closing(WorkQueue.on(client(link, LONG_SESSION), path, DataCodec.utf8()))
                .takeAsync(LIMIT);
        awaitChildren(kind, path + "-state/waiters", 1);
        link.hold();
        WorkQueue<String> other = closing(WorkQueue.on(client(kind), path, DataCodec.utf8()));
        other.put("item");

        assertThat(other.poll()).isPresent();
        link.heal();
    }
}
