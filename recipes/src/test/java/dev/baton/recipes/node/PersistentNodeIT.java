package dev.baton.recipes.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoAuthException;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.data.Stat;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.discovery.ServiceType;
import dev.baton.recipes.discovery.ServiceView;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests persistent znodes on both servers, with and without a sequence number, and together with Curator's clients. */
class PersistentNodeIT extends RecipeSuite {
    private static final String NUMBERED = "_c_[0-9a-f-]{36}-n[0-9]{10}";

    /** Records the calls to a listener in order: the reason for each absence, or {@code present}. */
    private static final class Diary implements PersistentNodeListener {
        private final List<String> entries = new CopyOnWriteArrayList<>();

        @Override
        public void onPresent(String path, long token) {
            entries.add("present");
        }

        @Override
        public void onAbsent(AbsentReason reason) {
            entries.add(reason.name());
        }
    }

    private String text(BackEnd on, String at) throws Exception {
        get(observer(on).syncAsync(at));
        return text(get(observer(on).getDataAsync(at)).data());
    }

    /** Returns the czxid of a child, or 0 if it does not exist. */
    private long czxid(BackEnd on, String name) throws Exception {
        return get(observer(on).existsAsync(path + "/" + name)).map(Stat::czxid).orElse(0L);
    }

    private static void awaitLaterThan(long token, PersistentNode node) {
        await("there again").atMost(LIMIT).until(() -> node.isPresent() && node.fencingToken() > token);
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void aZnodeSurvivesLostSessionsAndDeletions(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        PersistentNode node = PersistentNode.on(client, path, bytes("one")).start();
        Diary diary = new Diary();
        closing(node.addListener(diary));
        assertThat(node.awaitCreated(LIMIT)).isTrue();
        assertThat(node.path()).isEqualTo(path);
        assertThat(text(kind, path)).isEqualTo("one");
        assertThat(node.setData(bytes("two"))).isTrue();
        long first = node.fencingToken();
        loseSession(kind, link, client);
        awaitLaterThan(first, node);
        assertThat(text(kind, path)).isEqualTo("two");
        long second = node.fencingToken();
        get(observer(kind).deleteAsync(path));
        awaitLaterThan(second, node);
        assertThat(text(kind, path)).isEqualTo("two");
        get(node.closeAsync());
        awaitChildren(kind, ZnodePath.parent(path), 0);
        await().atMost(LIMIT).until(() -> diary.entries.contains("CLOSED"));
        assertThat(diary.entries)
                .startsWith("present")
                .containsSubsequence("SUSPENDED", "SESSION_LOST", "present", "present", "CLOSED")
                .endsWith("CLOSED");
        Diary late = new Diary();
        closing(node.addListener(late));
        await().atMost(LIMIT).until(() -> late.entries.equals(List.of("CLOSED")));
    }

    /**
     * A closed listener must not be called, even if it was added by another listener, in which case the client defers
     * its registration.
     */
    @ParameterizedTest
    @OnBackEnds
    void aClosedListenerGetsNoCall(BackEnd kind) throws Exception {
        PersistentNode node =
                closing(PersistentNode.on(client(kind), path, bytes("a")).start());
        Diary closedAtOnce = new Diary();
        CompletableFuture<Void> told = new CompletableFuture<>();
        closing(node.addListener(new PersistentNodeListener() {
            @Override
            public void onPresent(String at, long token) {
                node.addListener(closedAtOnce).close();
                told.complete(null);
            }

            @Override
            public void onAbsent(AbsentReason reason) {}
        }));
        get(told);
        Diary last = new Diary();
        closing(node.addListener(last));
        get(node.closeAsync());
        await().atMost(LIMIT).until(() -> last.entries.contains("CLOSED"));
        assertThat(closedAtOnce.entries).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void aSequentialZnodeKeepsItsUniqueName(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        PersistentNode mine =
                PersistentNode.sequential(client, path + "/n", bytes("mine")).start();
        PersistentNode other = PersistentNode.sequential(client(kind), path + "/n", bytes("other"))
                .start();
        get(mine.created());
        get(other.created());
        String first = mine.path();
        assertThat(ZnodePath.name(first)).matches(NUMBERED);
        assertThat(children(kind, path)).hasSize(2).contains(ZnodePath.name(first), ZnodePath.name(other.path()));
        get(mine.setDataAsync(bytes("changed")));
        assertThat(text(kind, first)).isEqualTo("changed");
        long token = mine.fencingToken();
        get(observer(kind).deleteAsync(first));
        awaitLaterThan(token, mine);
        assertThat(mine.path()).isEqualTo(first);
        long second = mine.fencingToken();
        loseSession(kind, link, client);
        awaitLaterThan(second, mine);
        awaitChildren(kind, path, 2);
        assertThat(mine.path()).isEqualTo(first);
        assertThat(text(kind, first)).isEqualTo("changed");
        get(mine.closeAsync());
        awaitChildren(kind, path, 1);
        assertThat(children(kind, path)).containsExactly(ZnodePath.name(other.path()));
        get(other.closeAsync());
        assertThat(children(kind, path)).isEmpty();
    }

    /**
     * The connection breaks at different bytes of the reply to the create. Exactly one znode must exist afterwards, and
     * none after close.
     */
    @ParameterizedTest
    @OnBackEnds
    void aLostReplyToASequentialCreationLeavesOneZnode(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        get(client.existsAsync("/"));
        for (int round = 0; round < 12; round++) {
            link.cutAfterBytes(Direction.TO_CLIENT, round * 17L);
            PersistentNode node = PersistentNode.sequential(client, path + "/n", bytes("r" + round))
                    .start();
            if (round % 3 != 0) {
                get(node.created());
                assertThat(children(kind, path)).containsExactly(ZnodePath.name(node.path()));
            }
            get(node.closeAsync());
            assertThat(children(kind, path)).isEmpty();
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void aRefusedZnodeIsReportedAndTriedAgain(BackEnd kind) throws Exception {
        List<Acl> readOnly = List.of(new Acl(Perms.READ | Perms.ADMIN, AclId.ANYONE));
        get(PersistentNode.on(client(kind), path + "/other", bytes("")).start().created());
        get(observer(kind).setAclAsync(path, readOnly));
        PersistentNode plain =
                PersistentNode.on(client(kind), path + "/plain", bytes("a")).start();
        PersistentNode numbered =
                PersistentNode.sequential(client(kind), path + "/n", bytes("b")).start();
        for (PersistentNode node : List.of(plain, numbered)) {
            assertThatThrownBy(() -> get(node.created())).hasCauseInstanceOf(NoAuthException.class);
            Diary diary = new Diary();
            closing(node.addListener(diary));
            await().atMost(LIMIT).until(() -> diary.entries.contains("REFUSED"));
        }
        get(observer(kind).setAclAsync(path, Acl.OPEN));
        await().atMost(LIMIT).until(() -> plain.isPresent() && numbered.isPresent());
        assertThat(children(kind, path)).hasSize(3);
    }

    /**
     * Sequential znodes of Curator and Baton must not replace each other, and both must be recreated after a deletion
     * and after a lost session.
     */
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorsSequentialZnodesAndOursDoNotDisturbEachOther(BackEnd kind) throws Exception {
        CuratorFramework curator = curator(kind);
        var theirs = closing(new org.apache.curator.framework.recipes.nodes.PersistentNode(
                curator, CreateMode.EPHEMERAL_SEQUENTIAL, true, path + "/n", bytes("theirs")));
        theirs.start();
        assertThat(theirs.waitForInitialCreate(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        BatonClient client = client(kind);
        PersistentNode ours =
                PersistentNode.sequential(client, path + "/n", bytes("ours")).start();
        get(ours.created());
        assertThat(children(kind, path)).hasSize(2).allMatch(name -> name.matches(NUMBERED));
        List<String> names = children(kind, path);
        for (int round = 0; round < 2; round++) {
            long before = Math.max(czxid(kind, names.get(0)), czxid(kind, names.get(1)));
            if (round == 0) {
                for (String name : names) {
                    get(observer(kind).deleteAsync(path + "/" + name));
                }
            } else {
                kind.endSession(curator.getZookeeperClient().getZooKeeper().getSessionId());
                kind.endSession(client.sessionId());
            }
            for (String name : names) {
                await(name).atMost(LIMIT).until(() -> czxid(kind, name) > before);
            }
            assertThat(children(kind, path)).hasSize(2);
        }
        await().atMost(LIMIT).until(ours::isPresent);
        assertThat(text(kind, ours.path())).isEqualTo("ours");
    }

    private ServiceInstance sequential(String id) {
        return ServiceInstance.of("orders", id, "10.0.0.1", 8080).withType(ServiceType.DYNAMIC_SEQUENTIAL);
    }

    @ParameterizedTest
    @OnBackEnds
    void aSequentialInstanceIsRegisteredAsAnyOther(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        ServiceView view = closing(ServiceDiscovery.on(observer(kind), path).view("orders"));
        ServiceRegistration mine = ServiceDiscovery.on(client, path).register(sequential("n"));
        get(mine.registered());
        assertThat(ZnodePath.name(mine.path())).matches(NUMBERED);
        CompletableFuture<Void> update = mine.updateAsync(now -> now.withZone("z"));
        get(update);
        await().atMost(LIMIT).until(() -> view.snapshot().up().equals(List.of(mine.instance())));
        long token = mine.fencingToken();
        loseSession(kind, link, client);
        await().atMost(LIMIT).until(() -> mine.isRegistered() && mine.fencingToken() > token);
        awaitChildren(kind, path + "/orders", 1);
        assertThat(get(ServiceDiscovery.on(observer(kind), path).queryForInstancesAsync("orders")))
                .containsExactly(mine.instance());
        get(mine.closeAsync());
        awaitChildren(kind, path + "/orders", 0);
        assertThatThrownBy(() -> ServiceDiscovery.on(client, path).putAsync(sequential("n")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorSeesOurSequentialInstancesAndWeSeeCurators(BackEnd kind) throws Exception {
        org.apache.curator.x.discovery.ServiceDiscovery<String> theirs =
                closing(ServiceDiscoveryBuilder.builder(String.class)
                        .client(curator(kind))
                        .basePath(path)
                        .build());
        theirs.start();
        var cache = closing(theirs.serviceCacheBuilder().name("orders").build());
        cache.start();
        theirs.registerService(org.apache.curator.x.discovery.ServiceInstance.<String>builder()
                .name("orders")
                .id("theirs")
                .address("10.1.1.1")
                .port(1)
                .serviceType(org.apache.curator.x.discovery.ServiceType.DYNAMIC_SEQUENTIAL)
                .build());
        ServiceRegistration mine = ServiceDiscovery.on(client(kind), path).register(sequential("ours"));
        get(mine.registered());
        assertThat(children(kind, path + "/orders")).hasSize(2).anyMatch(name -> name.matches("theirs[0-9]{10}"));
        ServiceView view = closing(ServiceDiscovery.on(client(kind), path).view("orders"));
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(view.snapshot().up())
                        .extracting(ServiceInstance::id, ServiceInstance::type)
                        .containsExactly(
                                tuple("ours", ServiceType.DYNAMIC_SEQUENTIAL),
                                tuple("theirs", ServiceType.DYNAMIC_SEQUENTIAL)));
        assertThat(theirs.queryForInstances("orders"))
                .extracting(org.apache.curator.x.discovery.ServiceInstance::getId)
                .containsExactlyInAnyOrder("ours", "theirs");
        await().atMost(LIMIT).until(() -> cache.getInstances().size() == 2);
        get(mine.closeAsync());
        await().atMost(LIMIT).until(() -> cache.getInstances().size() == 1);
    }
}
