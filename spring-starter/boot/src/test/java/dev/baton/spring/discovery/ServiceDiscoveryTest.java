package dev.baton.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.recipes.discovery.InstanceState;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.discovery.ServiceType;
import dev.baton.recipes.discovery.ServiceView;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.HeartbeatMonitor;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycleValidator;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Mono;

/** Starts applications that find each other through a server. */
@Timeout(180)
class ServiceDiscoveryTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path dir;

    private TestServer server;
    private BatonClient client;

    @BeforeAll
    static void keepLogConfiguration() {
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
    }

    @AfterAll
    static void forgetLogConfiguration() {
        System.clearProperty(LoggingSystem.SYSTEM_PROPERTY);
    }

    @BeforeEach
    void start() {
        server = TestServer.start(dir);
        client = BatonClient.connect(server.connectString());
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    /** An application that records the state of its registration while its runners are still running. */
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        UtilAutoConfiguration.class,
        LoadBalancerAutoConfiguration.class,
        BatonDiscoveryAutoConfiguration.class
    })
    static class Application {
        @Bean
        List<String> statesDuringTheStart() {
            return new CopyOnWriteArrayList<>();
        }

        @Bean
        ApplicationRunner runner(
                BatonServiceRegistry registry, BatonRegistration registration, List<String> statesDuringTheStart) {
            return arguments -> statesDuringTheStart.add(registry.getStatus(registration));
        }

        @Bean
        Set<String> heartbeats() {
            return new TreeSet<>();
        }

        @Bean
        ApplicationListener<HeartbeatEvent> heartbeatListener(Set<String> heartbeats, DiscoveryClient discovery) {
            return event -> {
                synchronized (heartbeats) {
                    heartbeats.add(String.valueOf(discovery.getServices()));
                }
            };
        }
    }

    private ConfigurableApplicationContext run(String name, String instance, int port, String... more) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties(
                        "baton.discovery.enabled=true",
                        "baton.connect-string=" + server.connectString(),
                        "spring.application.name=" + name,
                        "baton.discovery.instance-id=" + instance,
                        "baton.discovery.address=127.0.0.1",
                        "baton.discovery.read-timeout=60s",
                        "baton.discovery.drain-time=0s",
                        "baton.discovery.port=" + port)
                .properties(more)
                .run();
    }

    @Test
    void anApplicationIsStartingThenUpThenDrainingThenGone() throws Exception {
        try (ServiceView orders = ServiceDiscovery.on(client, "/services").view("orders")) {
            List<InstanceState> states = new CopyOnWriteArrayList<>();
            orders.addListener(snapshot -> snapshot.instances().forEach(instance -> states.add(instance.state())));
            // On a busy machine, the view needs time to read the state before the application deletes the znode.
            ConfigurableApplicationContext application =
                    run("orders", "orders-1", 8080, "baton.discovery.drain-time=5s");
            assertThat(application.getBean("statesDuringTheStart")).isEqualTo(List.of("STARTING"));
            await().atMost(PATIENCE).until(() -> orders.snapshot().up().size() == 1);
            application.close();
            await().atMost(PATIENCE).until(() -> orders.snapshot().instances().isEmpty());
            await().atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(states).contains(InstanceState.UP).last().isEqualTo(InstanceState.DRAINING));
        }
    }

    @Test
    void theClientsFindInstancesThatAreUp() throws Exception {
        ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
        ServiceRegistration up = discovery.register(ServiceInstance.of("payments", "p-1", "10.0.0.1", 80));
        ServiceRegistration draining = discovery.register(
                ServiceInstance.of("payments", "p-2", "10.0.0.2", 80).withState(InstanceState.DRAINING));
        assertThat(up.awaitRegistered(PATIENCE)).isTrue();
        assertThat(draining.awaitRegistered(PATIENCE)).isTrue();
        try (ConfigurableApplicationContext application = run("orders", "orders-1", 8080)) {
            DiscoveryClient blocking = application.getBean(DiscoveryClient.class);
            ReactiveDiscoveryClient reactive = application.getBean(ReactiveDiscoveryClient.class);
            assertThat(blocking.getInstances("payments"))
                    .singleElement()
                    .satisfies(instance -> assertThat(instance.getUri()).hasToString("http://10.0.0.1:80"));
            assertThat(reactive.getInstances("payments").collectList().block(PATIENCE))
                    .isEqualTo(blocking.getInstances("payments"));
            assertThat(blocking.getInstances("unknown")).isEmpty();
            await().atMost(PATIENCE).until(() -> blocking.getServices().equals(List.of("orders", "payments")));
            assertThat(reactive.getServices().collectList().block(PATIENCE)).containsExactly("orders", "payments");
        }
    }

    @Test
    void aNewServiceCausesAHeartbeat() throws Exception {
        try (ConfigurableApplicationContext application = run("orders", "orders-1", 8080)) {
            client.create("/services/later", null, CreateOptions.DEFAULT.withParents());
            Set<?> heartbeats = (Set<?>) application.getBean("heartbeats");
            await().atMost(PATIENCE).until(() -> {
                synchronized (heartbeats) {
                    return heartbeats.contains("[later, orders]");
                }
            });
        }
    }

    /**
     * The load balancer must drop a draining instance immediately. Spring Cloud's default supplier would keep returning
     * it for another 35 seconds.
     */
    @Test
    void theLoadBalancerDoesNotChooseAnInstanceThatDrains() throws Exception {
        ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
        ServiceRegistration first = discovery.register(ServiceInstance.of("payments", "p-1", "10.0.0.1", 80));
        ServiceRegistration second = discovery.register(ServiceInstance.of("payments", "p-2", "10.0.0.2", 80));
        assertThat(first.awaitRegistered(PATIENCE) && second.awaitRegistered(PATIENCE))
                .isTrue();
        try (ConfigurableApplicationContext application = run("orders", "orders-1", 8080)) {
            LoadBalancerClientFactory balancers = application.getBean(LoadBalancerClientFactory.class);
            assertThat(choose(balancers, 4)).containsExactlyInAnyOrder("p-1", "p-2");
            first.setState(InstanceState.DRAINING);
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> choose(balancers, 4).equals(Set.of("p-2")));
        }
    }

    /**
     * The load balancer must skip an instance that refuses connections, since the znode of a killed process stays until
     * its session expires.
     */
    @Test
    void theLoadBalancerLeavesOutAnInstanceThatRefusesConnections() throws Exception {
        registerTwoInstances();
        try (ConfigurableApplicationContext application = run("orders", "orders-1", 8080)) {
            LoadBalancerClientFactory balancers = application.getBean(LoadBalancerClientFactory.class);
            assertThat(choose(balancers, 4)).containsExactlyInAnyOrder("p-1", "p-2");
            reportRefusal(balancers, "p-1");
            assertThat(choose(balancers, 4)).containsExactly("p-2");
            reportRefusal(balancers, "p-2");
            assertThat(choose(balancers, 4)).as("all if none is left").containsExactlyInAnyOrder("p-1", "p-2");
        }
    }

    @Test
    @Tag("extended")
    void theLoadBalancerTriesASkippedInstanceAgain() throws Exception {
        registerTwoInstances();
        try (ConfigurableApplicationContext application = run("orders", "orders-1", 8080)) {
            LoadBalancerClientFactory balancers = application.getBean(LoadBalancerClientFactory.class);
            reportRefusal(balancers, "p-1");
            assertThat(choose(balancers, 4)).containsExactly("p-2");
            await().atMost(PATIENCE).until(() -> choose(balancers, 4).contains("p-1"));
        }
    }

    private void registerTwoInstances() throws InterruptedException {
        ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
        ServiceRegistration first = discovery.register(ServiceInstance.of("payments", "p-1", "10.0.0.1", 80));
        ServiceRegistration second = discovery.register(ServiceInstance.of("payments", "p-2", "10.0.0.2", 80));
        assertThat(first.awaitRegistered(PATIENCE) && second.awaitRegistered(PATIENCE))
                .isTrue();
    }

    /** Reports a completed call as Spring Cloud's HTTP clients do. */
    @SuppressWarnings({"rawtypes", "unchecked"})
    private static void reportRefusal(LoadBalancerClientFactory balancers, String id) {
        var chosen = new DefaultServiceInstance(id, "payments", "10.0.0.1", 80, false);
        Set<LoadBalancerLifecycle> all = LoadBalancerLifecycleValidator.getSupportedLifecycleProcessors(
                balancers.getInstances("payments", LoadBalancerLifecycle.class),
                RequestDataContext.class,
                ResponseData.class,
                org.springframework.cloud.client.ServiceInstance.class);
        all.forEach(one -> one.onComplete(new CompletionContext<>(
                CompletionContext.Status.FAILED,
                new IOException(new ConnectException("Connection refused")),
                new DefaultRequest<>(),
                new DefaultResponse(chosen))));
    }

    private static Set<String> choose(LoadBalancerClientFactory balancers, int times) {
        Set<String> chosen = new TreeSet<>();
        for (int i = 0; i < times; i++) {
            chosen.add(Mono.from(balancers.getInstance("payments").choose())
                    .block(PATIENCE)
                    .getServer()
                    .getInstanceId());
        }
        return chosen;
    }

    @Test
    void theLastKnownInstancesStayWhileTheServerIsAway() throws Exception {
        ServiceRegistration up = ServiceDiscovery.on(client, "/services")
                .register(ServiceInstance.of("payments", "p-1", "10.0.0.1", 80));
        assertThat(up.awaitRegistered(PATIENCE)).isTrue();
        Path copies = dir.resolve("copies");
        String copy = "baton.discovery.last-known-dir=" + copies;
        try (ConfigurableApplicationContext application = run("orders", "orders-1", 8080, copy)) {
            DiscoveryClient discovery = application.getBean(DiscoveryClient.class);
            assertThat(discovery.getInstances("payments")).hasSize(1);
            await().atMost(PATIENCE)
                    .until(() -> copies.resolve("payments.instances").toFile().isFile());
            server.stop();
            assertThat(discovery.getInstances("payments")).hasSize(1);
        }
        try (ConfigurableApplicationContext application = run("orders", "orders-1", 8080, copy)) {
            assertThat(application.getBean(DiscoveryClient.class).getInstances("payments"))
                    .hasSize(1);
        }
    }

    @Test
    void onlyOneLookupWaitsForAnOutage() {
        ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
        discovery.put(ServiceInstance.of("stock", "host", 80).withType(ServiceType.STATIC));
        try (ServiceViews views = new ServiceViews(client, discovery, Duration.ofMillis(200), null)) {
            server.stop();
            await().atMost(PATIENCE).until(() -> !client.state().isConnected());
            assertThat(views.instances("payments").join()).isEmpty();

            assertThat(views.instances("payments")).isCompletedWithValue(List.of());
            assertThat(views.instances("stock")).isCompletedWithValue(List.of());

            server.restart();
            await().atMost(PATIENCE).until(() -> views.instances("stock").join().size() == 1);
        }
    }

    @Test
    void theFirstLookupRidesOutAnElection() {
        ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
        discovery.put(ServiceInstance.of("stock", "host", 80).withType(ServiceType.STATIC));
        try (ServiceViews views = new ServiceViews(client, discovery, PATIENCE, null)) {
            server.stop();
            await().atMost(PATIENCE).until(() -> !client.state().isConnected());
            var lookup = views.instances("stock");
            server.restart();

            assertThat(lookup.join()).hasSize(1);
        }
    }

    @Test
    void theRegistrySetsTheStatus() {
        try (ConfigurableApplicationContext application = run("orders", "orders-1", 8080)) {
            BatonServiceRegistry registry = application.getBean(BatonServiceRegistry.class);
            BatonRegistration registration = application.getBean(BatonRegistration.class);
            registry.setStatus(registration, "OUT_OF_SERVICE");
            assertThat(registry.<String>getStatus(registration)).isEqualTo("OUT_OF_SERVICE");
            registry.setStatus(registration, "up");
            assertThat(registry.<String>getStatus(registration)).isEqualTo("UP");
            assertThat(registry.recipes()).hasSize(1);
            registry.deregister(registration);
            assertThat(registry.<String>getStatus(registration)).isEqualTo("UNKNOWN");
        }
    }

    @Test
    void eachChangeOfTheUsableInstancesCausesAHeartbeat() {
        try (ConfigurableApplicationContext application = run("gateway", "gateway-1", 8080)) {
            DiscoveryClient discovery = application.getBean(DiscoveryClient.class);
            HeartbeatMonitor monitor = new HeartbeatMonitor();
            AtomicInteger routes = new AtomicInteger(-1);
            application.addApplicationListener(event -> {
                if (event instanceof HeartbeatEvent heartbeat && monitor.update(heartbeat.getValue())) {
                    routes.set(discovery.getInstances("stock").size());
                }
            });
            ServiceRegistration stock = ServiceDiscovery.on(client, "/services")
                    .register(ServiceInstance.of("stock", "host", 80).withState(InstanceState.STARTING));
            await().atMost(PATIENCE).until(() -> discovery.getServices().contains("stock") && routes.get() == 0);

            stock.setState(InstanceState.UP);
            await().atMost(PATIENCE).until(() -> routes.get() == 1);
            stock.close();
            await().atMost(PATIENCE).until(() -> routes.get() == 0);
        }
    }

    @Test
    void onlyAnOperatorPutsAnInstanceBackIntoService() {
        try (ConfigurableApplicationContext application = run("orders", "orders-1", 8080)) {
            BatonServiceRegistry registry = application.getBean(BatonServiceRegistry.class);
            BatonRegistration registration = application.getBean(BatonRegistration.class);
            registry.setStatus(registration, "OUT_OF_SERVICE");

            AvailabilityChangeEvent.publish(application, ReadinessState.REFUSING_TRAFFIC);
            AvailabilityChangeEvent.publish(application, ReadinessState.ACCEPTING_TRAFFIC);
            assertThat(registry.<String>getStatus(registration)).isEqualTo("OUT_OF_SERVICE");
            awaitPublished(InstanceState.DRAINING, "OUT_OF_SERVICE");

            long expired = application.getBean(BatonClient.class).sessionId();
            server.expireSession(expired);
            await().atMost(PATIENCE)
                    .until(() -> client.exists("/services/orders/orders-1")
                            .filter(stat -> stat.ephemeralOwner() != expired)
                            .isPresent());
            awaitPublished(InstanceState.DRAINING, "OUT_OF_SERVICE");

            application.stop();
            application.start();
            awaitPublished(InstanceState.DRAINING, "OUT_OF_SERVICE");

            AvailabilityChangeEvent.publish(application, ReadinessState.REFUSING_TRAFFIC);
            registry.setStatus(registration, "UP");
            awaitPublished(InstanceState.STARTING, "STARTING");
            AvailabilityChangeEvent.publish(application, ReadinessState.ACCEPTING_TRAFFIC);
            awaitPublished(InstanceState.UP, "UP");
        }
    }

    @Test
    void aStatusThatAnOperatorWritesToTheZnodeSurvivesAChangeOfReadiness() {
        try (ConfigurableApplicationContext application = run("orders", "orders-1", 8080)) {
            awaitPublished(InstanceState.UP, "UP");
            String path = "/services/orders/orders-1";
            String json = new String(client.getData(path).data(), StandardCharsets.UTF_8);
            client.setData(
                    path,
                    json.replace("status\":\"UP", "status\":\"OUT_OF_SERVICE").getBytes(StandardCharsets.UTF_8));
            ServiceRegistration registration = (ServiceRegistration) application
                    .getBean(BatonServiceRegistry.class)
                    .recipes()
                    .findAny()
                    .orElseThrow();
            await().atMost(PATIENCE)
                    .until(() -> registration.instance().payload().contains("OUT_OF_SERVICE"));

            AvailabilityChangeEvent.publish(application, ReadinessState.REFUSING_TRAFFIC);
            awaitPublished(InstanceState.STARTING, "OUT_OF_SERVICE");
            AvailabilityChangeEvent.publish(application, ReadinessState.ACCEPTING_TRAFFIC);
            awaitPublished(InstanceState.UP, "OUT_OF_SERVICE");
        }
    }

    private void awaitPublished(InstanceState state, String status) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                ServiceDiscovery.on(client, "/services").queryForInstances("orders"))
                        .singleElement()
                        .satisfies(instance -> {
                            assertThat(instance.state()).isEqualTo(state);
                            assertThat(ZookeeperPayload.metadata(instance.payload()))
                                    .containsEntry("instance_status", status);
                        }));
    }

    @Test
    void aServiceNameCanBeAPath() {
        Path copies = dir.resolve("copies");
        try (ConfigurableApplicationContext application =
                run("/eu/orders", "orders-1", 8080, "baton.discovery.last-known-dir=" + copies)) {
            DiscoveryClient discovery = application.getBean(DiscoveryClient.class);
            await().atMost(PATIENCE)
                    .until(() -> discovery.getInstances("/eu/orders").size() == 1);
            assertThat(client.exists("/services/eu/orders/orders-1")).isPresent();
            await().atMost(PATIENCE)
                    .until(() ->
                            copies.resolve("%2Feu%2Forders.instances").toFile().isFile());
            assertThatIllegalArgumentException().isThrownBy(() -> discovery.getInstances("../config"));
        }
    }

    @Test
    void instancesOfBatonStayUsableIfAllOfThemVanish() {
        try (ConfigurableApplicationContext application = run("orders", "orders-1", 8080)) {
            DiscoveryClient discovery = application.getBean(DiscoveryClient.class);
            BatonServiceRegistry registry = application.getBean(BatonServiceRegistry.class);
            List<String> ids = List.of("a", "b", "c");
            for (String id : ids) {
                ServiceDiscovery.on(client, "/services")
                        .put(stock(id).toInstance().withType(ServiceType.STATIC));
            }
            await().atMost(PATIENCE).until(() -> discovery.getInstances("stock").size() == 3);

            ids.forEach(id -> client.delete("/services/stock/" + id));
            registry.register(stock("d"));

            await().atMost(PATIENCE).until(() -> discovery.getInstances("stock").size() == 4);
        }
    }

    private static BatonRegistration stock(String id) {
        return new BatonRegistration("stock", id, "host", 80, false, Map.of("city", "Köln"));
    }

    @Test
    void theFirstLookupDoesNotWaitForABlockedCallback() throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        client.exists("/trigger", event -> released.join());
        client.create("/trigger", new byte[0]);
        try (ServiceViews views =
                new ServiceViews(client, ServiceDiscovery.on(client, "/services"), Duration.ofDays(1), null)) {
            assertThat(views.instances("orders")).succeedsWithin(PATIENCE);
        } finally {
            released.complete(null);
        }
    }
}
