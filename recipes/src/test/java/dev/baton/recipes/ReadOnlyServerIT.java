package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceView;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.ServerProduct;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what recipes can do with a server that has lost its quorum. */
class ReadOnlyServerIT extends RecipeSuite {
    @ParameterizedTest
    @MethodSource("dev.baton.testing.harness.ServerProduct#tested")
    void readsAndViewsWorkButProveNothing(ServerProduct kind) throws Exception {
        EnsembleUnderTest.Part part = EnsembleUnderTest.Part.of(kind);
        // Enable local sessions, the only kind that a read-only Apache ZooKeeper server opens.
        EnsembleUnderTest ensemble = closing(EnsembleUnderTest.of(
                        List.of(part, part),
                        settings -> settings.withProperty("readonlymode.enabled", "true")
                                .withConfig("localSessionsEnabled", "true")
                                .withConfig("localSessionsUpgradingEnabled", "true")))
                .start();
        String survivor = ensemble.member(1).connectString();
        try (BatonClient writer = client(survivor, LONG_SESSION)) {
            LocalCopy.writeAll(writer, path, 7);
            DistributedCounter.on(writer, path + "/counter").set(7);
            SimpleQueue.on(writer, path + "/queue", DataCodec.utf8()).put("item");
        }
        ensemble.kill(2);
        await().atMost(LIMIT).until(() -> ensemble.mode(1).equals("read-only"));
        BatonClient client = closing(BatonClient.connect(
                ClientOptions.of(survivor).withOperationTimeout(LIMIT).withReadOnlyAllowed(true)));

        LocalCopy.awaitAll(LocalCopy.openAll(client, path), 7);
        assertThat(DistributedCounter.on(client, path + "/counter").get()).isEqualTo(7);
        assertThat(DistributedCountDownLatch.on(client, path + "/counter").getCount())
                .isEqualTo(7);
        assertThat(NodeValue.on(client, path + "/" + LocalCopy.CACHED_VALUE, DataCodec.utf8())
                        .get())
                .hasValue("7");
        assertThat(ConfigStore.on(client, path + "/" + LocalCopy.CONFIG_VIEW)
                        .current()
                        .values())
                .containsEntry("n", "7");
        assertThat(SimpleQueue.on(client, path + "/queue", DataCodec.utf8()).size())
                .isOne();

        ServiceView view =
                ServiceDiscovery.on(client, path + "/" + LocalCopy.SERVICE_VIEW).view("db");
        assertThat(get(view.ready()).current()).isFalse();
        assertThat(DistributedBarrier.on(client, path + "/barrier").await(Duration.ofMillis(100)))
                .as("the rest of the ensemble may have set the barrier")
                .isFalse();

        ensemble.restart(2);
        await().atMost(LIMIT).until(() -> view.snapshot().current());
    }
}
