package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.cache.TreeCache;
import dev.baton.data.Acl;
import dev.baton.recipes.config.Acknowledgments;
import dev.baton.recipes.config.ConfigRefusedException;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.config.ConfigVersion;
import dev.baton.recipes.config.ConfigView;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceView;
import dev.baton.recipes.group.GroupMembership;
import dev.baton.recipes.group.GroupView;
import dev.baton.recipes.group.Partition;
import dev.baton.recipes.group.PartitionAssigner;
import dev.baton.recipes.group.PartitionAssignerOptions;
import dev.baton.recipes.group.PartitionListener;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests callbacks that throw errors instead of exceptions. The other listeners still get every event, and no recipe
 * hangs.
 */
class ListenerErrorsIT extends RecipeSuite {
    private static Error error() {
        return new NoClassDefFoundError("thrown by the test");
    }

    private static ConfigUpdate publication(String value) {
        return ConfigUpdate.of(Map.of("key", value), "operator", "a test");
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    void everyListenerIsToldOfEverything(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        Queue<String> told = new ConcurrentLinkedQueue<>();
        GroupView group = closing(ProcessGroup.on(client, path + "/group").view());
        ServiceView services = closing(ServiceDiscovery.on(client, path).view("service"));
        ConfigView config = closing(ConfigStore.on(client, path + "/config").view());
        TreeCache cache = closing(TreeCache.on(client, path + "/value").start());
        get(cache.ready());
        for (boolean throwing : new boolean[] {true, false}) {
            group.addListener(members -> {
                failIf(throwing);
                members.members().forEach(member -> told.add("group " + member.id()));
            });
            services.addListener(now -> {
                failIf(throwing);
                now.instances().forEach(instance -> told.add("service " + instance.id()));
            });
            config.addListener(version -> {
                failIf(throwing);
                told.add("config " + version.values().get("key"));
            });
            closing(NodeValue.on(client, path + "/value", DataCodec.utf8()).addListener(value -> {
                failIf(throwing);
                told.add("value " + value.orElse(""));
            }));
            cache.addListener(item -> {
                failIf(throwing);
                told.add("cache");
            });
        }
        for (String name : List.of("first", "second")) {
            closing(ProcessGroup.on(client, path + "/group").join(name, bytes("")));
            closing(ServiceDiscovery.on(client, path).register(ServiceInstance.of("service", name, "host", 1)));
            ConfigStore.on(client, path + "/config").publish(publication(name));
            get(NodeValue.on(client, path + "/value", DataCodec.utf8()).setAsync(name));
            await(name)
                    .atMost(LIMIT)
                    .untilAsserted(() -> assertThat(told)
                            .contains("group " + name, "service " + name, "config " + name, "value " + name, "cache"));
        }
    }

    private static void failIf(boolean throwing) {
        if (throwing) {
            throw error();
        }
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    void anInstanceThatCannotApplySaysSoAndGoesOn(BackEnd kind) throws Exception {
        ConfigStore store = ConfigStore.on(client(kind), path);
        closing(store.subscribe(
                "one", version -> failIf(version.values().get("key").equals("bad"))));
        ConfigVersion bad = store.publish(publication("bad"));
        Acknowledgments said = get(store.awaitAppliedAsync(bad.number(), 0, LIMIT));
        await("its word")
                .atMost(LIMIT)
                .until(() -> !get(store.awaitAppliedAsync(bad.number(), 0, LIMIT))
                        .failed()
                        .isEmpty());
        assertThat(said.applied()).isEmpty();
        ConfigVersion good = store.publish(publication("good"));
        assertThat(get(store.awaitAppliedAsync(good.number(), 1, LIMIT)).applied())
                .hasSize(1);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    void aCallWhoseFunctionThrowsFails(BackEnd kind) {
        BatonClient client = client(kind);
        ConfigStore refusing = ConfigStore.on(client, path).withValidator(version -> {
            throw error();
        });
        assertThatThrownBy(() -> get(refusing.publishAsync(publication("x"))))
                .hasCauseInstanceOf(ConfigRefusedException.class);
        NodeValue<String> value = NodeValue.on(client, path + "/value", DataCodec.utf8());
        assertThatThrownBy(() -> get(value.updateAndGetAsync(before -> {
                    throw error();
                })))
                .hasCauseInstanceOf(NoClassDefFoundError.class);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    void aMemberGivesBackWhatItCannotEnd(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        PartitionAssigner member = closing(PartitionAssigner.join(
                client, path, List.of("a", "b"), PartitionAssignerOptions.of("one"), new PartitionListener() {
                    @Override
                    public void onAssigned(Partition partition) {
                        throw error();
                    }

                    @Override
                    public CompletionStage<Void> onEnded(Partition partition, boolean lost) {
                        throw error();
                    }
                }));
        await("all").atMost(LIMIT).until(() -> member.held().size() == 2);
        CompletableFuture<Void> gone = member.closeAsync();
        get(gone);
        assertThat(member.held()).isEmpty();
    }

    /**
     * Every recipe creates znodes. If the ACL provider throws, the failure must reach the caller, who can then retry.
     */
    @ParameterizedTest
    @OnBackEnds
    void aProviderOfAclsThatThrowsFailsWhoeverMakesANode(BackEnd kind) throws Exception {
        AtomicBoolean throwing = new AtomicBoolean(true);
        BatonClient client = closing(
                BatonClient.connect(ClientOptions.of(kind.connectString()).withAclProvider(at -> {
                    failIf(throwing.get());
                    return Acl.OPEN;
                })));
        Mutex mutex = Mutex.on(client, path + "/lock");
        GroupMembership member =
                closing(ProcessGroup.on(client, path + "/group").join("one", bytes("")));
        assertThatThrownBy(() -> get(mutex.acquireAsync(LIMIT)))
                .hasRootCauseInstanceOf(NoClassDefFoundError.class)
                .hasCauseInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> get(member.joined())).hasRootCauseInstanceOf(NoClassDefFoundError.class);

        throwing.set(false);
        assertHeld(get(mutex.acquireAsync(LIMIT)));
        awaitChildren(kind, path + "/group", 1);
    }
}
