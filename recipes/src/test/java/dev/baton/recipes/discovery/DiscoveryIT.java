package dev.baton.recipes.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.BuildDirectory;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.OnBackEnds;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.x.discovery.DiscoveryPathConstructor;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.UriSpec;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests service discovery on both servers, and together with Curator's clients. */
class DiscoveryIT extends RecipeSuite {
    @TempDir(factory = BuildDirectory.class, cleanup = CleanupMode.NEVER)
    Path directory;

    private ServiceInstance instance(String id) {
        return ServiceInstance.of("orders", id, "10.0.0.1", 8080);
    }

    private String service() {
        return path + "/orders";
    }

    private static void awaitUp(ServiceView view, String... ids) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(view.snapshot().up())
                        .extracting(ServiceInstance::id)
                        .containsExactly(ids));
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void othersSeeAnInstanceFromRegistrationToClose(BackEnd kind) throws Exception {
        ServiceView view = closing(ServiceDiscovery.on(client(kind), path).view("orders"));
        assertThat(view.awaitReady(LIMIT)).isTrue();
        assertThat(view.snapshot().instances()).isEmpty();
        LoadBalancer balancer = view.loadBalancer(LoadBalancingPolicy.roundRobin(), OutlierOptions.DEFAULT);
        assertThatThrownBy(() -> balancer.call(ServiceInstance::id))
                .isInstanceOf(NoInstanceException.class)
                .hasMessageContaining("service 'orders'")
                .hasMessageContaining("none is registered");
        ServiceDiscovery discovery = ServiceDiscovery.on(client(kind), path);
        ServiceRegistration mine = discovery.register(instance("a").withState(InstanceState.STARTING));
        assertThat(mine.awaitRegistered(LIMIT)).isTrue();
        assertThat(mine.fencingToken()).isPositive();
        await().atMost(LIMIT).until(() -> view.snapshot().instances().size() == 1);
        assertThat(view.snapshot().up()).isEmpty();
        assertThatThrownBy(() -> balancer.call(ServiceInstance::id)).hasMessageContaining("none is UP");
        mine.setState(InstanceState.UP);
        awaitUp(view, "a");
        assertThat(balancer.call(ServiceInstance::id)).isEqualTo("a");
        assertThat(discovery.queryForInstances("orders"))
                .isEqualTo(view.snapshot().instances());
        assertThat(discovery.queryForNames()).containsExactly("orders");
        get(mine.closeAsync());
        assertThat(children(kind, service())).isEmpty();
        await().atMost(LIMIT).until(() -> view.snapshot().instances().isEmpty());
        assertThatThrownBy(() -> get(mine.setStateAsync(InstanceState.UP))).isInstanceOf(CancellationException.class);
    }

    /** An update is a single write, so the instance never disappears from a view. */
    @ParameterizedTest
    @OnBackEnds
    void anUpdateLeavesNoGap(BackEnd kind) throws Exception {
        ServiceDiscovery discovery = ServiceDiscovery.on(client(kind), path);
        ServiceRegistration mine = discovery.register(instance("a"));
        get(mine.registered());
        long token = mine.fencingToken();
        ServiceView view = closing(ServiceDiscovery.on(client(kind), path).view("orders"));
        List<Integer> sizes = Collections.synchronizedList(new ArrayList<>());
        get(view.ready());
        closing(view.addListener(services -> sizes.add(services.instances().size())));
        List<CompletableFuture<Void>> updates = new ArrayList<>();
        for (int weight = 1; weight <= 100; weight++) {
            int now = weight;
            updates.add(mine.updateAsync(instance -> instance.withWeight(now)));
        }
        for (CompletableFuture<Void> update : updates) {
            get(update);
        }
        await().atMost(LIMIT).until(() -> view.snapshot().instances().get(0).weight() == 100);
        assertThat(sizes).containsOnly(1);
        assertThat(mine.fencingToken()).isEqualTo(token);
        assertThatThrownBy(() -> mine.updateAsync(now -> instance("b"))).isInstanceOf(IllegalArgumentException.class);
    }

    /** CURATOR-146, 164 and 181: an old or a wrong registration came back. */
    @ParameterizedTest
    @OnBackEnds
    void theNextSessionRegistersTheInstanceWithItsLastUpdate(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        ServiceRegistration mine = ServiceDiscovery.on(client, path).register(instance("a"));
        get(mine.registered());
        long token = mine.fencingToken();
        long session = client.sessionId();
        cut(link, client);
        CompletableFuture<Void> update = mine.updateAsync(now -> now.withZone("later"));
        await().atMost(LIMIT).until(() -> !mine.isRegistered());
        loseSession(kind, link, client);
        get(update);
        await().atMost(LIMIT).until(mine::isRegistered);
        assertThat(mine.fencingToken()).isGreaterThan(token);
        assertThat(client.sessionId()).isNotEqualTo(session);
        ServiceInstance seen = get(ServiceDiscovery.on(observer(kind), path).queryForInstancesAsync("orders"))
                .get(0);
        assertThat(seen.zone()).isEqualTo("later");
        assertThat(get(observer(kind).existsAsync(mine.path())).orElseThrow().ephemeralOwner())
                .isEqualTo(client.sessionId());
    }

    /**
     * A new registration must replace the znode left by the process's previous run, and must survive the expiry of that
     * run's session.
     */
    @ParameterizedTest
    @OnBackEnds
    void aRegistrationReplacesThatOfTheFormerRunOnce(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient former = client(link, SESSION_TO_LOSE);
        ServiceRegistration stale =
                ServiceDiscovery.on(former, path).register(instance("a").withZone("stale"));
        get(stale.registered());
        BatonClient present = client(kind);
        CapturedLog log = closing(new CapturedLog(ServiceRegistration.class));
        ServiceRegistration mine =
                ServiceDiscovery.on(present, path).register(instance("a").withZone("fresh"));
        get(mine.registered());
        assertThat(mine.fencingToken()).isGreaterThan(stale.fencingToken());
        await().atMost(LIMIT).until(() -> !stale.isRegistered());
        await("the warning of the former process")
                .atMost(LIMIT)
                .untilAsserted(() -> assertThat(log.messagesWith(stale.path()))
                        .anyMatch(line -> line.contains("another process has registered the same id")));
        loseSession(kind, link, former);
        awaitAnswer(former);
        ServiceInstance seen = get(ServiceDiscovery.on(observer(kind), path).queryForInstancesAsync("orders"))
                .get(0);
        assertThat(seen.zone()).isEqualTo("fresh");
        assertThat(mine.isRegistered()).isTrue();
        assertThat(stale.isRegistered()).isFalse();
        get(mine.closeAsync());
        await("the former registration returns").atMost(LIMIT).until(stale::isRegistered);
    }

    @ParameterizedTest
    @OnBackEnds
    void theClientCreatesADeletedZnodeAndItsParentsAgain(BackEnd kind) throws Exception {
        ServiceRegistration mine = ServiceDiscovery.on(client(kind), path).register(instance("a"));
        get(mine.registered());
        for (int round = 0; round < 3; round++) {
            long token = mine.fencingToken();
            if (round == 0) {
                get(observer(kind).deleteAsync(mine.path()));
            } else {
                get(observer(kind)
                        .transaction()
                        .delete(mine.path())
                        .delete(service())
                        .delete(path)
                        .commitAsync());
            }
            await().atMost(LIMIT).until(() -> mine.isRegistered() && mine.fencingToken() > token);
        }
        awaitChildren(kind, service(), 1);
    }

    /**
     * A value of {@code enabled} set by an operator takes precedence, even in later sessions. Other edits are preserved
     * too.
     */
    @ParameterizedTest
    @OnBackEnds
    void anOperatorsEditStays(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, kind.isSimulated() ? SHORT_SESSION : LONG_SESSION);
        ServiceRegistration mine = ServiceDiscovery.on(client, path).register(instance("a"));
        get(mine.registered());
        ServiceView view = closing(ServiceDiscovery.on(observer(kind), path).view("orders"));
        awaitUp(view, "a");
        edit(kind, mine, "\"enabled\":true", "\"enabled\":false");
        await().atMost(LIMIT).until(mine::isDisabled);
        awaitUp(view);
        get(mine.updateAsync(now -> now.withState(InstanceState.UP).withZone("z")));
        edit(kind, mine, "\"weight\":100", "\"weight\":7");
        await().atMost(LIMIT).until(() -> mine.instance().weight() == 7);
        loseSession(kind, link, client);
        await().atMost(LIMIT).until(mine::isRegistered);
        get(mine.setStateAsync(InstanceState.UP));
        await().atMost(LIMIT).until(() -> view.snapshot().instances().size() == 1);
        assertThat(view.snapshot().up()).isEmpty();
        assertThat(view.snapshot().instances().get(0))
                .isEqualTo(mine.instance().withState(InstanceState.DRAINING))
                .matches(seen -> seen.zone().equals("z") && seen.weight() == 7);
        edit(kind, mine, "\"enabled\":false", "\"enabled\":true");
        awaitUp(view, "a");
        await().atMost(LIMIT).until(() -> !mine.isDisabled());
        get(observer(kind).setDataAsync(mine.path(), bytes("not an instance")));
        awaitUp(view, "a");
    }

    private void edit(BackEnd kind, ServiceRegistration mine, String from, String to) throws Exception {
        get(observer(kind).syncAsync(mine.path()));
        String json = new String(get(observer(kind).getDataAsync(mine.path())).data(), StandardCharsets.UTF_8);
        assertThat(json).contains(from);
        get(observer(kind).setDataAsync(mine.path(), bytes(json.replace(from, to))));
    }

    @ParameterizedTest
    @OnBackEnds
    void closeWithoutAConnectionDeletesTheZnodeLater(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        ServiceRegistration mine = ServiceDiscovery.on(client, path).register(instance("a"));
        get(mine.registered());
        cut(link, client);
        CompletableFuture<Void> closed = mine.closeAsync();
        assertThat(closed).isNotDone();
        link.heal();
        get(closed);
        assertThat(children(kind, service())).isEmpty();
    }

    /**
     * Closing a registration must leave no znode behind, at whichever byte of the create's reply the connection breaks.
     */
    @ParameterizedTest
    @OnBackEnds
    void aRegistrationWithAnUnknownOutcomeLeavesNoZnodeAfterClose(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        get(client.existsAsync("/"));
        ServiceDiscovery discovery = ServiceDiscovery.on(client, path);
        for (int round = 0; round < 12; round++) {
            link.cutAfterBytes(Direction.TO_CLIENT, round * 17L);
            ServiceRegistration mine = discovery.register(instance("i" + round));
            if (round % 3 == 0) {
                get(mine.closeAsync());
            } else {
                get(mine.registered());
                get(mine.closeAsync());
            }
        }
        link.heal();
        assertThat(children(kind, service())).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds
    void closingTheClientEndsTheRegistration(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        ServiceRegistration mine = ServiceDiscovery.on(client, path).register(instance("a"));
        get(mine.registered());
        client.close();
        await().atMost(LIMIT).until(() -> !mine.isRegistered());
        awaitChildren(kind, service(), 0);
        ServiceRegistration late = ServiceDiscovery.on(client, path).register(instance("a"));
        assertThatThrownBy(() -> get(late.registered())).hasCauseInstanceOf(ClientClosedException.class);
    }

    @ParameterizedTest
    @OnBackEnds
    void aViewKeepsItsInstancesAndReadsThemAgainAfterTheReconnection(BackEnd kind) throws Exception {
        ServiceRegistration a = ServiceDiscovery.on(client(kind), path).register(instance("a"));
        ServiceRegistration b = ServiceDiscovery.on(client(kind), path).register(instance("b"));
        get(a.registered());
        get(b.registered());
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        ServiceView view = closing(ServiceDiscovery.on(client, path).view("orders"));
        awaitUp(view, "a", "b");
        cut(link, client);
        await().atMost(LIMIT).until(() -> !view.snapshot().current());
        awaitUp(view, "a", "b");
        get(a.closeAsync());
        get(b.updateAsync(now -> now.withZone("z")));
        loseSession(kind, link, client);
        await().atMost(LIMIT).until(() -> view.snapshot().current());
        awaitUp(view, "b");
        assertThat(view.snapshot().instances().get(0).zone()).isEqualTo("z");
    }

    @ParameterizedTest
    @OnBackEnds
    void aViewKeepsSuspectsAndReadsItsFileWithoutAConnection(BackEnd kind) throws Exception {
        Path file = directory.resolve("orders");
        ServiceView view = closing(ServiceDiscovery.on(client(kind), path)
                .view("orders", ServiceViewOptions.DEFAULT.withLastKnownFile(file)));
        BatonClient owner = client(kind);
        for (String id : List.of("a", "b", "c", "d")) {
            get(ServiceDiscovery.on(owner, path).register(instance(id)).registered());
        }
        awaitUp(view, "a", "b", "c", "d");
        await().atMost(LIMIT).until(() -> Files.exists(file) && Files.size(file) > 400);
        owner.close();
        await().atMost(LIMIT).until(() -> view.snapshot().suspectIds().size() == 4);
        awaitUp(view, "a", "b", "c", "d");

        FaultProxy dead = link(kind);
        dead.refuse();
        ServiceDiscovery unreachable = ServiceDiscovery.on(client(dead, LONG_SESSION), path);
        // Poll, because the view writes its last-known file asynchronously.
        await().atMost(LIMIT).until(() -> {
            try (ServiceView cold = unreachable.view("orders", ServiceViewOptions.DEFAULT.withLastKnownFile(file))) {
                return cold.snapshot().instances().size() == 4
                        && !cold.snapshot().current();
            }
        });

        get(ServiceDiscovery.on(client(kind), path).register(instance("b")).registered());
        ServiceView late = closing(ServiceDiscovery.on(client(kind), path)
                .view("orders", ServiceViewOptions.DEFAULT.withLastKnownFile(file)));
        await().atMost(LIMIT).until(() -> late.snapshot().current());
        awaitUp(late, "a", "b", "c", "d");
        assertThat(late.snapshot().suspectIds()).containsExactly("a", "c", "d");
    }

    /**
     * Curator instances must be removed from the view as soon as they vanish. Curator does not signal a deliberate
     * close, so a rolling deployment would otherwise look like a registry failure.
     */
    @ParameterizedTest
    @OnBackEnds
    void instancesOfCuratorDoNotBecomeSuspects(BackEnd kind) throws Exception {
        BatonClient curator = client(kind);
        for (String id : List.of("a", "b", "c")) {
            String json = "{\"name\":\"orders\",\"id\":\"" + id + "\",\"address\":\"host\",\"port\":80}";
            curator.create(
                    service() + "/" + id,
                    bytes(json),
                    CreateOptions.of(CreateMode.EPHEMERAL).withParents());
        }
        ServiceView view = closing(ServiceDiscovery.on(client(kind), path).view("orders"));
        awaitUp(view, "a", "b", "c");

        curator.close();
        awaitChildren(kind, service(), 0);
        get(ServiceDiscovery.on(client(kind), path).register(instance("new")).registered());

        await().atMost(LIMIT)
                .until(() ->
                        view.snapshot().up().stream().anyMatch(one -> one.id().equals("new")));
        assertThat(view.snapshot().suspectIds()).isEmpty();
        awaitUp(view, "new");
    }

    /**
     * With a low threshold for mass expiry, the view retains a vanished instance even if it is only one of four. With
     * the default threshold, the view removes it.
     */
    @ParameterizedTest
    @OnBackEnds
    void theOptionsDecideWhenInstancesBecomeSuspects(BackEnd kind) throws Exception {
        ServiceDiscovery discovery = ServiceDiscovery.on(client(kind), path);
        ServiceViewOptions wary =
                ServiceViewOptions.DEFAULT.withMassExpiry(0.2, Duration.ofMinutes(1), Duration.ofMillis(500));
        ServiceView view = closing(discovery.view("orders", wary));
        ServiceView common = closing(discovery.view("orders"));
        for (String id : List.of("a", "b", "c")) {
            get(discovery.register(instance(id)).registered());
        }
        BatonClient owner = client(kind);
        get(ServiceDiscovery.on(owner, path).register(instance("d")).registered());
        awaitUp(view, "a", "b", "c", "d");
        awaitUp(common, "a", "b", "c", "d");
        List<List<String>> suspects = Collections.synchronizedList(new ArrayList<>());
        closing(view.addListener(services -> suspects.add(services.suspectIds())));
        List<List<String>> commonSuspects = Collections.synchronizedList(new ArrayList<>());
        closing(common.addListener(services -> commonSuspects.add(services.suspectIds())));
        owner.close();
        awaitUp(common, "a", "b", "c");
        awaitUp(view, "a", "b", "c");
        await("the listener").atMost(LIMIT).until(() -> suspects.contains(List.of("d")));
        assertThat(commonSuspects).containsOnly(List.of());
    }

    /**
     * The view must never retain a closed instance as a suspected mass expiry, whether or not it was draining, and
     * whether or not its owner waits for the close to finish.
     */
    @ParameterizedTest
    @OnBackEnds
    void closedInstancesDoNotBecomeSuspects(BackEnd kind) throws Exception {
        ServiceView view = closing(ServiceDiscovery.on(client(kind), path).view("orders"));
        BatonClient owner = client(kind);
        List<ServiceRegistration> all = new ArrayList<>();
        for (String id : List.of("a", "b", "c", "d", "e", "f")) {
            all.add(ServiceDiscovery.on(owner, path).register(instance(id)));
        }
        awaitUp(view, "a", "b", "c", "d", "e", "f");
        var unused = all.get(2).setStateAsync(InstanceState.DRAINING);
        for (ServiceRegistration gone : all.subList(2, 6)) {
            gone.close();
        }
        awaitChildren(kind, service(), 2);
        await().atMost(LIMIT)
                .until(() -> view.snapshot().instances().size()
                                - view.snapshot().suspectIds().size()
                        == 2);
        assertThat(view.snapshot().suspectIds()).isEmpty();
        awaitUp(view, "a", "b");
    }

    @ParameterizedTest
    @OnBackEnds
    void permanentInstancesSurviveTheirClientAndInvalidOnesAreIgnored(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        ServiceDiscovery discovery = ServiceDiscovery.on(client, path);
        get(discovery.putAsync(instance("p").withType(ServiceType.PERMANENT)));
        get(discovery.putAsync(instance("p").withType(ServiceType.PERMANENT).withZone("second")));
        client.close();
        ServiceDiscovery other = ServiceDiscovery.on(observer(kind), path);
        get(observer(kind).createAsync(service() + "/junk", bytes("not an instance")));
        ServiceView view = closing(other.view("orders"));
        awaitUp(view, "p");
        assertThat(get(other.queryForInstancesAsync("orders")))
                .extracting(ServiceInstance::zone)
                .containsExactly("second");
        assertThat(get(other.removeAsync("orders", "p"))).isTrue();
        assertThat(get(other.removeAsync("orders", "p"))).isFalse();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorAndBatonSeeTheInstancesOfEachOther(BackEnd kind) throws Exception {
        CuratorFramework curator = curator(kind);
        org.apache.curator.x.discovery.ServiceDiscovery<String> theirs =
                closing(ServiceDiscoveryBuilder.builder(String.class)
                        .client(curator)
                        .basePath(path)
                        .build());
        theirs.start();
        ServiceView view = closing(ServiceDiscovery.on(client(kind), path).view("orders"));
        theirs.registerService(org.apache.curator.x.discovery.ServiceInstance.<String>builder()
                .name("orders")
                .id("theirs")
                .address("10.1.1.1")
                .port(1)
                .sslPort(2)
                .payload("their payload")
                .uriSpec(new UriSpec("{scheme}://{address}:{port}"))
                .build());
        // Curator registers the instance again when it connects, so the instance can be missing for a moment.
        ServiceInstance seen = await().atMost(LIMIT)
                .until(() -> view.snapshot().up(), up -> !up.isEmpty())
                .get(0);
        assertThat(seen.payload()).isEqualTo("\"their payload\"");
        assertThat(seen.port()).isEqualTo(1);
        assertThat(seen.sslPort()).isEqualTo(2);
        assertThat(seen.uri()).hasToString("https://10.1.1.1:1");

        ServiceRegistration mine = ServiceDiscovery.on(client(kind), path)
                .register(instance("ours")
                        .withPayload("\"our payload\"")
                        .withZone("z")
                        .withUriTemplate("{scheme}://{address}:{port}/{name}?of={id}&is={service-type}")
                        .withWeight(7));
        get(mine.registered());
        await().atMost(LIMIT).until(() -> theirs.queryForInstance("orders", "ours") != null);
        var ours = theirs.queryForInstance("orders", "ours");
        assertThat(ours.getPayload()).isEqualTo("our payload");
        assertThat(ours.getAddress()).isEqualTo("10.0.0.1");
        assertThat(ours.getPort()).isEqualTo(8080);
        String uri = "http://10.0.0.1:8080/orders?of=ours&is=";
        // Curator converts the type with the default locale, which gives a dotless i in Turkish.
        assertThat(ours.buildUriSpec()).isEqualTo(uri + "DYNAMIC".toLowerCase(Locale.getDefault()));
        assertThat(mine.instance().uri()).hasToString(uri + "dynamic");
        assertThat(ours.isEnabled()).isTrue();
        assertThat(theirs.queryForInstances("orders")).hasSize(2);
        get(mine.setStateAsync(InstanceState.DRAINING));
        await().atMost(LIMIT)
                .until(() -> !theirs.queryForInstance("orders", "ours").isEnabled());
        var provider =
                closing(theirs.serviceProviderBuilder().serviceName("orders").build());
        provider.start();
        await().atMost(LIMIT)
                .until(() -> provider.getAllInstances().stream()
                        .map(org.apache.curator.x.discovery.ServiceInstance::getId)
                        .toList()
                        .equals(List.of("theirs")));
        ServiceSnapshot both = view.snapshot();
        assertThat(both.instances()).hasSize(2);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aLayoutMatchesCuratorsPathConstructor(BackEnd kind) throws Exception {
        org.apache.curator.x.discovery.ServiceDiscovery<String> theirs =
                closing(ServiceDiscoveryBuilder.builder(String.class)
                        .client(curator(kind))
                        .pathConstructor(new DiscoveryPathConstructor() {
                            @Override
                            public String getBasePath() {
                                return path;
                            }

                            @Override
                            public String getPathForInstances(String service) {
                                return path + "/" + service + "/instances";
                            }
                        })
                        .build());
        theirs.start();
        ServiceDiscovery discovery =
                ServiceDiscovery.on(client(kind), path).withLayout(service -> path + "/" + service + "/instances");
        ServiceView view = closing(discovery.view("orders"));
        ServiceRegistration mine = discovery.register(instance("ours"));
        get(mine.registered());
        assertThat(mine.path()).isEqualTo(service() + "/instances/ours");
        await().atMost(LIMIT).until(() -> theirs.queryForInstance("orders", "ours") != null);
        theirs.registerService(org.apache.curator.x.discovery.ServiceInstance.<String>builder()
                .name("orders")
                .id("theirs")
                .address("10.1.1.1")
                .build());
        awaitUp(view, "ours", "theirs");
        assertThat(get(discovery.queryForInstancesAsync("orders"))).hasSize(2);
        assertThat(get(discovery.queryForNamesAsync())).containsExactly("orders");
    }

    /**
     * A view must never be empty while a client replaces an instance with the same id, which it does in one
     * transaction.
     */
    @ParameterizedTest
    @OnBackEnds
    void aViewIsNeverEmptyWhileAnInstanceIsReplaced(BackEnd kind) throws Exception {
        ServiceView view = closing(ServiceDiscovery.on(client(kind), path).view("orders"));
        Queue<Integer> sizes = new ConcurrentLinkedQueue<>();
        for (int i = 0; i < 4; i++) {
            ServiceRegistration next = ServiceDiscovery.on(client(kind), path)
                    .register(ServiceInstance.of("orders", "a", "10.0.0." + i, 8080));
            get(next.registered());
            String host = "10.0.0." + i;
            await("instance " + i)
                    .atMost(LIMIT)
                    .until(() -> view.snapshot().up().stream()
                            .anyMatch(one -> one.host().equals(host)));
            if (i == 0) {
                closing(view.addListener(
                        snapshot -> sizes.add(snapshot.instances().size()))::close);
            }
        }
        assertThat(sizes).isNotEmpty().containsOnly(1);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void lateRequestsOfAReplacedRegistrationDoNotAffectItsSuccessor(BackEnd on) throws Exception {
        FaultProxy link = link(on);
        BatonClient oldClient = client(link, LONG_SESSION);
        BatonClient newClient = client(on);

        for (String late : List.of("close", "update")) {
            ServiceRegistration old =
                    ServiceDiscovery.on(oldClient, path).register(ServiceInstance.of("orders", late, "old-host", 1));
            get(old.registered());
            awaitAnswer(oldClient);
            link.hold();
            ServiceRegistration successor =
                    ServiceDiscovery.on(newClient, path).register(ServiceInstance.of("orders", late, "new-host", 1));
            get(successor.registered());
            var before = newClient.exists(successor.path());

            var unused = late.equals("close") ? old.closeAsync() : old.setStateAsync(InstanceState.DRAINING);
            get(RecipeContext.of(oldClient).call(() -> CompletableFuture.completedFuture("the request is sent")));
            link.heal();
            awaitAnswer(oldClient);

            assertThat(oldClient.exists(successor.path()))
                    .as("after a late " + late)
                    .isEqualTo(before);
        }
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aTakeoverNeedsNoWritePermission(BackEnd on) throws Exception {
        observer(on).create(path + "/orders/1", null, CreateOptions.DEFAULT.withParents());
        BatonClient client = closing(
                BatonClient.connect(ClientOptions.of(on.connectString()).withAclProvider(any -> Acl.READ_ONLY)));

        get(ServiceDiscovery.on(client, path)
                .register(ServiceInstance.of("orders", "1", "host", 1))
                .registered());
    }
}
