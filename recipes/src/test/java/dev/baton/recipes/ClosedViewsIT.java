package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigType;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderView;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests that no listener call starts after a view is closed, not even one that is already queued. An application may
 * tear down what its listeners use as soon as it has closed the view.
 */
class ClosedViewsIT extends RecipeSuite {
    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void noListenerIsCalledAfterItsViewWasClosed(BackEnd on) throws Exception {
        BatonClient client = client(on);
        ConfigStore store = ConfigStore.on(client, path + "/config");
        store.publish(ConfigUpdate.of(Map.of("k", "v"), "ann", "test"));
        get(closing(LeaderLatch.on(client, path + "/leader").start()).elected());
        var config = store.view();
        var typed = store.view(ConfigType.of(DataCodec.utf8()));
        var group = ProcessGroup.on(client, path + "/group").view();
        var service = ServiceDiscovery.on(client, path + "/services").view("orders");
        var leader = LeaderView.on(client, path + "/leader").start();
        get(CompletableFuture.allOf(config.ready(), typed.ready(), group.ready(), service.ready()));
        await().atMost(LIMIT).until(() -> leader.leader().isPresent());
        List<String> calls = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> drained = new CompletableFuture<>();

        // Add the listeners from the callback thread, so that their first calls stay queued until this action has
        // returned.
        runOnCallbackThread(client, () -> {
            config.addListener(event -> calls.add("config"));
            typed.addListener(event -> calls.add("typed"));
            group.addListener(event -> calls.add("group"));
            service.addListener(event -> calls.add("service"));
            leader.addListener(event -> calls.add("leader"));
            config.close();
            typed.close();
            group.close();
            service.close();
            leader.close();
            client.existsAsync("/").thenRun(() -> drained.complete(null));
        });

        get(drained);
        client.close(); // waits for pending callbacks to finish
        assertThat(calls).isEmpty();
    }
}
