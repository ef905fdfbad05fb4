package dev.baton.recipes.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.Transaction;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.NoAuthException;
import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.data.WatcherType;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.group.GroupMember;
import dev.baton.recipes.group.GroupView;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests for bugs in znode recipes that were reported against other libraries and that no other suite covers. */
class ReportedNodeBugsIT extends RecipeSuite {
    private Map<String, CompletableFuture<?>> callsOn(BatonClient client) {
        Map<String, CompletableFuture<?>> calls = new LinkedHashMap<>();
        calls.put("counter add", DistributedCounter.on(client, path).addAndGetAsync(1));
        calls.put("counter get", DistributedCounter.on(client, path).getAsync());
        calls.put("value set", NodeValue.on(client, path, DataCodec.utf8()).setAsync("x"));
        calls.put("id", IdAllocator.on(client, path, 10).nextAsync());
        calls.put("barrier set", DistributedBarrier.on(client, path).setBarrierAsync());
        calls.put("barrier", DistributedBarrier.on(client, path).awaitAsync(LIMIT));
        calls.put("double barrier", DistributedDoubleBarrier.on(client, path, 2).enterAsync(LIMIT));
        calls.put("latch", DistributedCountDownLatch.on(client, path).awaitAsync(LIMIT));
        calls.put("queue put", SimpleQueue.on(client, path, DataCodec.bytes()).putAsync(bytes("x")));
        calls.put("queue take", SimpleQueue.on(client, path, DataCodec.bytes()).takeAsync(LIMIT));
        calls.put("queue poll", SimpleQueue.on(client, path, DataCodec.bytes()).pollAsync());
        calls.put("work take", WorkQueue.on(client, path, DataCodec.bytes()).takeAsync(LIMIT));
        calls.put(
                "register",
                ServiceDiscovery.on(client, path)
                        .register(ServiceInstance.of("s", "i", "h", 1))
                        .registered());
        calls.put("query", ServiceDiscovery.on(client, path).queryForInstancesAsync("s"));
        calls.put("view", ServiceDiscovery.on(client, path).view("s").ready());
        calls.put("join", ProcessGroup.on(client, path).join("m", bytes("")).joined());
        calls.put("keep", PersistentNode.on(client, path, bytes("")).start().created());
        calls.put("group", ProcessGroup.on(client, path).view().ready());
        calls.put("publish", ConfigStore.on(client, path).publishAsync(ConfigUpdate.of(Map.of("a", "1"), "a", "b")));
        calls.put("config", ConfigStore.on(client, path).currentAsync());
        ConfigStore store = ConfigStore.on(client, path);
        calls.put("config view", store.view().ready());
        calls.put("applied", store.awaitAppliedAsync(1, 1, LIMIT.multipliedBy(10)));
        calls.put("follow", store.subscribe("i", version -> {}).joined());
        return calls;
    }

    /** CURATOR-673, CURATOR-720 and python-zk/kazoo#482: a call on a closed client hung. */
    @ParameterizedTest
    @OnBackEnds
    void everyCallOnAClosedClientFailsAtOnce(BackEnd kind) {
        BatonClient client = client(kind);
        client.close();
        callsOn(client)
                .forEach((name, call) ->
                        assertThatThrownBy(() -> get(call)).as(name).hasCauseInstanceOf(ClientClosedException.class));
    }

    /** CURATOR-126: pending calls never completed after the client was closed. */
    @ParameterizedTest
    @OnBackEnds
    void everyCallEndsWhenTheClientIsClosed(BackEnd kind) {
        BatonClient client = client(kind);
        Map<String, CompletableFuture<?>> calls = callsOn(client);
        client.close();
        calls.forEach((name, call) -> await(name).atMost(LIMIT).until(call::isDone));
    }

    /**
     * CURATOR-343, 710 and 729, and python-zk/kazoo#354, #524 and #543: watches and caches remained after a recipe had
     * closed.
     */
    @ParameterizedTest
    @OnBackEnds
    void noWatchOutlivesWhatIsClosed(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        DistributedBarrier.on(client, path).setBarrier();
        CompletableFuture<Boolean> waiting = DistributedBarrier.on(client, path).awaitAsync(LIMIT);
        var watching = NodeValue.on(client, path + "/value", DataCodec.utf8()).addListener(value -> {});
        var view = ServiceDiscovery.on(client, path).view("s");
        var registration = ServiceDiscovery.on(client, path).register(ServiceInstance.of("s", "i", "h", 1));
        get(registration.registered());
        get(view.ready());
        assertThat(get(client.checkWatchesAsync(path, WatcherType.ANY))).isTrue();
        assertThat(get(client.checkWatchesAsync(path + "/value", WatcherType.ANY)))
                .isTrue();
        assertThat(get(client.checkWatchesAsync(path + "/s", WatcherType.ANY))).isTrue();
        waiting.cancel(false);
        watching.close();
        view.close();
        get(registration.closeAsync());
        for (String node : new String[] {path, path + "/value", path + "/s", registration.path()}) {
            await("watches on " + node)
                    .atMost(LIMIT)
                    .until(() -> !get(client.checkWatchesAsync(node, WatcherType.ANY)));
        }
        assertThat(children(kind, path + "/s")).isEmpty();
    }

    /**
     * CURATOR-690: a cache never loaded a znode with more than 65,535 children. This test also has more children than a
     * client can have requests in flight.
     */
    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false) // the number of children matters, not the server
    @Tag("extended")
    void whatHasMoreThan65536ChildrenIsLoaded(BackEnd kind) throws Exception {
        int children = 66_000;
        BatonClient client = client(kind);
        get(client.createAsync(
                path, bytes(""), CreateOptions.of(CreateMode.PERSISTENT).withParents()));
        List<CompletableFuture<?>> made = new ArrayList<>();
        for (int i = 0; i < children; i += 1_000) {
            Transaction thousand = client.transaction();
            for (int j = i; j < i + 1_000; j++) {
                thousand = thousand.create(path + "/" + j, bytes(Integer.toString(j)));
            }
            made.add(thousand.commitAsync());
        }
        get(CompletableFuture.allOf(made.toArray(new CompletableFuture<?>[0])));
        try (TreeCache cache = TreeCache.on(client, path).start()) {
            get(cache.ready());
            assertThat(cache.children(path)).hasSize(children);
            assertThat(cache.get(path + "/65999").orElseThrow().data()).isEqualTo(bytes("65999"));
        }
        try (GroupView group = ProcessGroup.on(client, path).view()) {
            List<GroupMember> members = get(group.ready()).members();
            assertThat(members).hasSize(children);
            assertThat(members).allMatch(member -> text(member.data()).equals(member.id()));
        }
    }

    /** In apache/curator#245, a new session lost the client's credentials, so the client could not read its znodes. */
    @ParameterizedTest
    @OnBackEnds(slow = true)
    void identitiesAreProvedToTheNextSession(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = closing(BatonClient.connect(ClientOptions.of(link.connectString())
                .withSessionTimeout(SESSION_TO_LOSE)
                .withAuth(AuthInfo.digest("alice", "secret"))));
        get(client.createAsync(
                path,
                bytes("mine"),
                CreateOptions.of(CreateMode.PERSISTENT).withParents().withAcl(Acl.CREATOR_ALL)));
        long session = client.sessionId();
        loseSession(kind, link, client);
        assertThat(text(get(client.getDataAsync(path)).data())).isEqualTo("mine");
        assertThat(client.sessionId()).isNotEqualTo(session);
        assertThatThrownBy(() -> get(observer(kind).getDataAsync(path))).hasCauseInstanceOf(NoAuthException.class);
    }
}
