package dev.baton.recipes.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.BuildDirectory;
import dev.baton.testing.harness.OnBackEnds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests that subscribers apply versions, and that a publisher learns the results. */
class ConfigSubscriberIT extends RecipeSuite {
    private static final int INSTANCES = 10;

    @TempDir(factory = BuildDirectory.class, cleanup = CleanupMode.NEVER)
    Path directory;

    private static ConfigUpdate update(String value) {
        return ConfigUpdate.of(Map.of("key", value), "ann", "a test");
    }

    /** Applies all versions except "bad". */
    private static final class Instance {
        final ConcurrentLinkedQueue<String> applied = new ConcurrentLinkedQueue<>();
        ConfigSubscriber subscriber;

        void apply(ConfigVersion version) throws IOException {
            String value = version.values().get("key");
            if (value.equals("bad")) {
                throw new IOException("bad is bad");
            }
            applied.add(value);
        }
    }

    private List<Instance> fleet(ConfigStore store) throws Exception {
        List<Instance> fleet = new ArrayList<>();
        for (int i = 0; i < INSTANCES; i++) {
            Instance instance = new Instance();
            instance.subscriber = closing(store.subscribe("pod-" + i, instance::apply));
            fleet.add(instance);
        }
        for (Instance instance : fleet) {
            get(instance.subscriber.joined());
        }
        return fleet;
    }

    private static long withVersion(List<Instance> fleet, ConfigVersion version) {
        return fleet.stream()
                .filter(one -> one.subscriber.applied().number() == version.number())
                .count();
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void instancesKeepTheirVersionIfTheyRefuseTheNextOne(BackEnd kind) throws Exception {
        ConfigStore store = ConfigStore.on(client(kind), path);
        List<Instance> fleet = fleet(store);
        ConfigVersion good = store.publish(update("good"));
        assertThat(store.awaitApplied(good.number(), 1, LIMIT).applied()).hasSize(INSTANCES);

        ConfigVersion bad = store.publish(update("bad"));
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(
                                store.awaitApplied(bad.number(), 0, LIMIT).failed())
                        .hasSize(INSTANCES)
                        .allMatch(one -> one.message().contains("bad is bad")));
        assertThat(withVersion(fleet, good)).isEqualTo(INSTANCES);

        ConfigVersion restored = store.rollback(good.number(), "ann", "refused");
        assertThat(store.awaitApplied(restored.number(), 1, LIMIT).applied()).hasSize(INSTANCES);
        assertThat(withVersion(fleet, restored)).isEqualTo(INSTANCES);
    }

    @ParameterizedTest
    @OnBackEnds
    void aWaitCountsSilentInstancesAndFailsWhenItsVersionIsReplaced(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        ConfigStore store = ConfigStore.on(client, path);
        get(closing(store.subscribe("quick", version -> {})).joined());
        client.create(path + "/acks/silent", bytes("{\"number\":0}"));
        long number = store.publish(update("one")).number();
        CompletableFuture<Acknowledgments> all = store.awaitAppliedAsync(number, 1, LIMIT);

        Acknowledgments half = store.awaitApplied(number, 0.5, LIMIT);
        assertThat(half.applied()).extracting(Acknowledgment::instanceId).containsExactly("quick");
        assertThat(half.isApplied(1)).isFalse();

        store.publish(update("two"));
        assertThatThrownBy(() -> get(all)).hasCauseInstanceOf(ConfigRefusedException.class);
    }

    /** The local file holds the last version that the instance applied successfully. */
    @ParameterizedTest
    @OnBackEnds
    void aSubscriberWithoutAConnectionAppliesTheVersionOfItsFile(BackEnd kind) throws Exception {
        Path file = directory.resolve("config");
        ConfigStore store = ConfigStore.on(client(kind), path);
        String self = "one";
        Instance before = new Instance();
        before.subscriber = closing(store.subscribe(self, file, before::apply));
        ConfigVersion good = store.publish(update("good"));
        assertThat(get(store.awaitAppliedAsync(good.number(), 1, LIMIT)).isApplied(1))
                .isTrue();
        await("file")
                .atMost(LIMIT)
                .until(() ->
                        Files.exists(file) && text(Files.readAllBytes(file)).contains("good"));
        ConfigVersion bad = store.publish(update("bad"));
        await("refusal")
                .atMost(LIMIT)
                .until(() -> get(store.awaitAppliedAsync(bad.number(), 0, LIMIT))
                                .failed()
                                .size()
                        == 1);
        get(before.subscriber.closeAsync());
        FaultProxy dead = link(kind);
        dead.refuse();
        Instance after = new Instance();
        after.subscriber =
                closing(ConfigStore.on(client(dead, LONG_SESSION), path).subscribe(self, file, after::apply));
        await("cold start").atMost(LIMIT).until(() -> after.subscriber.applied().number() == good.number());
        assertThat(after.applied).containsExactly("good");
        assertThat(after.subscriber.joined()).isNotDone();
        dead.heal();
        get(after.subscriber.joined());
        await("its acknowledgment")
                .atMost(LIMIT)
                .until(() -> get(store.awaitAppliedAsync(bad.number(), 0, LIMIT))
                                .failed()
                                .size()
                        == 1);
        assertThat(after.applied).containsExactly("good");
    }
}
