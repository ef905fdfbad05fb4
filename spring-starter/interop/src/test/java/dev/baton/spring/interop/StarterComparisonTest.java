package dev.baton.spring.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jasypt.encryption.StringEncryptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.EnableDiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.DefaultRequestContext;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.restart.RestartEndpoint;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.zookeeper.serviceregistry.ServiceInstanceRegistration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.security.crypto.encrypt.TextEncryptor;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/**
 * Runs the features in the reference documentation of Spring Cloud Commons and Spring Cloud Zookeeper on both starters,
 * and expects the application to see the same. An expected value that uses {@link Starter#either} is an intended
 * difference, which the migration guide lists. {@link ConfigPrecedenceTest} compares the order of the property sources.
 */
@ParameterizedClass
@EnumSource(Starter.class)
@Timeout(300)
class StarterComparisonTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Deployment deployment = new Deployment();
    private final Starter starter;

    StarterComparisonTest(Starter starter) {
        this.starter = starter;
    }

    @AfterEach
    void close() {
        deployment.close();
    }

    @ConfigurationProperties("shop")
    static class Settings {
        private volatile String name = "";
        private volatile List<String> cities = List.of();

        public void setName(String name) {
            this.name = name;
        }

        public void setCities(List<String> cities) {
            this.cities = cities;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableConfigurationProperties(Settings.class)
    @RestController
    static class Application {
        private final List<String> events = new CopyOnWriteArrayList<>();

        @Bean
        @RefreshScope
        Supplier<String> scopedName(@Value("${shop.name:}") String name) {
            return () -> name;
        }

        @Bean
        @LoadBalanced
        RestTemplate balanced() {
            return new RestTemplate();
        }

        @GetMapping("/count")
        String count() {
            return "7";
        }

        @EventListener({InstancePreRegisteredEvent.class, InstanceRegisteredEvent.class, HeartbeatEvent.class})
        void onDiscoveryEvent(Object event) {
            events.add(event.getClass().getSimpleName());
        }

        @EventListener
        void onChange(EnvironmentChangeEvent event) {
            events.addAll(event.getKeys());
        }
    }

    // ---- registration ----

    @Test
    void bothDiscoveryClientsShowTheRegistration() throws Exception {
        var shop = start(
                starter.property("discovery.root=/registry"),
                starter.property("discovery.instance-id=shop-7"),
                starter.property("discovery.metadata.team=blue"),
                "management.server.port=0");

        ServiceInstance found = onlyInstance(shop, "shop");
        assertThat(found.getInstanceId()).isEqualTo("shop-7");
        assertThat(found.getUri()).isEqualTo(uri(shop, ""));
        assertThat(found.isSecure()).isFalse();
        assertThat(found.getMetadata()).isEqualTo(Map.of("team", "blue", "instance_status", "UP"));
        assertThat(deployment.client().exists("/registry/shop/shop-7")).isPresent();
        assertThat(events(shop)).containsSubsequence("InstancePreRegisteredEvent", "InstanceRegisteredEvent");
        ReactiveDiscoveryClient reactive = shop.getBean(ReactiveDiscoveryClient.class);
        assertThat(reactive.getInstances("shop").blockLast(PATIENCE).getUri()).isEqualTo(found.getUri());
        eventually(() -> reactive.getServices().collectList().block(PATIENCE), List.of("shop"));
        assertThat(shop.getBean(DiscoveryClient.class).getServices()).containsExactly("shop");
        assertThat(instances(shop, "unknown")).isEmpty();
        assertThat(shop.getBean(RestTemplate.class).getForObject("http://shop/count", String.class))
                .isEqualTo("7");
    }

    @Test
    void aListenerAddsMetadataBeforeTheRegistration() {
        var shop = application(starter.property("discovery.metadata.weight=3"), fixedPort())
                .listeners(event -> {
                    if (event instanceof InstancePreRegisteredEvent before) {
                        if (before.getRegistration() instanceof ServiceInstanceRegistration lazy) {
                            lazy.getServiceInstance(); // Spring Cloud Zookeeper has no metadata before this call
                        }
                        before.getRegistration().getMetadata().put("version", "2");
                    }
                })
                .run();

        assertThat(onlyInstance(shop, "shop").getMetadata())
                .containsEntry("version", "2")
                .containsEntry("weight", "3");
    }

    @Test
    void theAddressComesFromInetUtils() {
        var shop = deployment
                .application(starter, Application.class)
                .properties("spring.cloud.inetutils.ignored-interfaces=.*", fixedPort())
                .run();

        InetUtils.HostInfo host = shop.getBean(InetUtils.class).findFirstNonLoopbackHostInfo();
        assertThat(onlyInstance(shop, "shop").getUri())
                .hasToString("http://" + starter.either(host.getHostname(), host.getIpAddress()) + ":81");
    }

    @Test
    void anApplicationThatDoesNotRegisterIsHealthyAndCanRegisterLater() throws Exception {
        var shop = start(starter.property("discovery.register=false"), fixedPort());

        assertThat(instances(shop, "shop")).isEmpty();
        for (String indicator :
                List.of("discoveryComposite", "reactiveDiscoveryClients", starter.either("zookeeper", "baton"))) {
            assertThat(get(shop, "/actuator/health/" + indicator))
                    .contains("UP")
                    .doesNotContain("UNKNOWN");
        }
        registry(shop).register(shop.getBean(Registration.class));
        assertThat(onlyInstance(shop, "shop").getPort()).isEqualTo(81);
    }

    @EnableDiscoveryClient(autoRegister = false)
    static class WithoutAutoRegistration {}

    @Test
    void anApplicationRegistersOthersButNotItself() {
        var shop = application().sources(WithoutAutoRegistration.class).run();
        Registration stock = register(shop, "a", Map.of());
        assertThat(onlyInstance(shop, "stock").getUri()).hasToString("http://a:80");
        assertThat(instances(shop, "shop")).isEmpty();

        stock.getMetadata().put("version", "2");
        registry(shop).register(stock);
        eventually(() -> onlyInstance(shop, "stock").getMetadata().get("version"), "2");

        registry(shop).deregister(stock);
        eventually(() -> instances(shop, "stock"), List.of());
    }

    @Test
    void aRegistrationBeanReplacesTheDefaultOne() {
        Registration custom = starter.registration("custom", "a", Map.of());
        var shop = application()
                .initializers(context -> context.getBeanFactory().registerSingleton("custom", custom))
                .run();

        assertThat(onlyInstance(shop, "custom").getInstanceId()).isEqualTo("a");
    }

    @Test
    void theStatusChangesOnlyThroughTheEndpoint() throws Exception {
        var shop = start(
                starter.property("discovery.initial-status=OUT_OF_SERVICE"),
                starter.property("discovery.instance-id=a"));
        assertThat(get(shop, "/actuator/serviceregistry")).isEqualTo("OUT_OF_SERVICE");
        post(shop, "/actuator/serviceregistry", "{\"status\":\"UP\"}");
        eventually(() -> choices(shop, "shop", 1), List.of("a"));

        post(shop, "/actuator/serviceregistry", "{\"status\":\"OUT_OF_SERVICE\"}");
        AvailabilityChangeEvent.publish(shop, ReadinessState.REFUSING_TRAFFIC);
        AvailabilityChangeEvent.publish(shop, ReadinessState.ACCEPTING_TRAFFIC);
        assertThat(get(shop, "/actuator/serviceregistry")).isEqualTo("OUT_OF_SERVICE");
        post(shop, "/actuator/refresh", "");

        eventually(() -> choices(shop, "shop", 1), List.of("none"));
        assertThat(instances(shop, "shop")).hasSize(starter.either(1, 0));
    }

    // ---- discovery and load balancing ----

    @Test
    void aServiceNameCanBeAPath() {
        deployment.put("/config/eu/shop/shop.name", "nested");
        var shop = start("spring.application.name=/eu/shop");

        assertThat(onlyInstance(shop, "/eu/shop").getUri())
                .isEqualTo(onlyInstance(shop, "eu/shop").getUri());
        assertThat(deployment.client().getChildren("/services/eu/shop").names()).hasSize(1);
        awaitName(shop, "nested");
    }

    @Test
    void aCallerFollowsInstancesThatAreNotMigratedYet() {
        var shop = start();
        var old = deployment
                .application(Starter.SPRING_CLOUD_ZOOKEEPER, Application.class)
                .properties(
                        "spring.application.name=old",
                        "spring.cloud.zookeeper.discovery.instance-host=old",
                        "spring.cloud.zookeeper.discovery.instance-ssl-port=8443",
                        "spring.cloud.zookeeper.discovery.uri-spec={scheme}://{address}:{ssl-port}/api")
                .run();
        List<Registration> stock = Stream.of("a", "b", "c")
                .map(id -> Starter.SPRING_CLOUD_ZOOKEEPER.registration("stock", id, Map.of("instance_status", "")))
                .toList();
        stock.forEach(registry(old)::register);
        eventually(() -> choices(shop, "stock", 3), List.of("a", "b", "c"));
        Collections.shuffle(instances(shop, "stock")); // callers may modify the list

        stock.subList(0, 2).forEach(registry(old)::deregister);

        eventually(() -> choices(shop, "stock", 3), List.of("c", "c", "c"));
        assertThat(onlyInstance(shop, "old").getUri()).hasToString("https://old:8443/api");
        assertThat(onlyInstance(shop, "old").isSecure()).isTrue();
    }

    @Test
    void theOrderDecidesBetweenDiscoveryClients() {
        var shop = start(
                starter.property("discovery.order=1"),
                "spring.cloud.discovery.client.simple.instances.shop[0].uri=http://fixed:80",
                "spring.cloud.discovery.client.simple.instances.legacy[0].instance-id=fixed",
                "spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://fixed:80");

        assertThat(onlyInstance(shop, "shop").getHost()).isEqualTo("fixed");
        // Spring Cloud Zookeeper's load balancer ignores instances that are not registered in the ensemble.
        assertThat(choices(shop, "legacy", 1)).containsExactly(starter.either("none", "fixed"));
    }

    static class Suppliers {
        @Bean
        ServiceInstanceListSupplier supplier(ConfigurableApplicationContext context) {
            return ServiceInstanceListSupplier.builder()
                    .withBlockingDiscoveryClient()
                    .withZonePreference()
                    .withHints()
                    .withWeighted()
                    .build(context);
        }
    }

    @org.springframework.cloud.loadbalancer.annotation.LoadBalancerClient(
            name = "stock",
            configuration = Suppliers.class)
    static class WithSuppliers {}

    @Test
    void theLoadBalancerUsesZonesWeightsAndHints() {
        var shop = application("spring.cloud.loadbalancer.zone=eu")
                .sources(WithSuppliers.class)
                .run();
        register(shop, "far", Map.of("zone", "us"));
        eventually(() -> choices(shop, "stock", 1), List.of("far"));

        register(shop, "heavy", Map.of("zone", "eu", "weight", "3"));
        register(shop, "light", Map.of("zone", "eu", "hint", "canary"));

        eventually(() -> choices(shop, "stock", 4), List.of("heavy", "heavy", "heavy", "light"));
        var hinted = new DefaultRequest<>(new DefaultRequestContext("request", "canary"));
        assertThat(Stream.generate(() -> shop.getBean(LoadBalancerClient.class)
                                .choose("stock", hinted)
                                .getInstanceId())
                        .limit(4))
                .containsOnly("light");
    }

    @Test
    void aPropertySelectsTheSupplier() {
        var shop = start(
                "spring.cloud.loadbalancer.zone=eu",
                "spring.cloud.loadbalancer.clients.stock.configurations=zone-preference");
        register(shop, "far", Map.of("zone", "us"));
        register(shop, "near", Map.of("zone", "eu"));

        eventually(() -> instances(shop, "stock").size(), 2);
        assertThat(choices(shop, "stock", 2)).containsExactly(starter.either("far", "near"), "near");
    }

    @Test
    void theGatewayRoutesToAServiceThatStartsSlowly() {
        var gateway = start(
                "add-on=gateway",
                "spring.main.web-application-type=reactive",
                "spring.cloud.gateway.server.webflux.discovery.locator.enabled=true");
        // The service becomes ready only some time after the gateway has seen its name.
        ApplicationRunner warmUp = arguments -> await().atMost(PATIENCE)
                .during(Duration.ofSeconds(2))
                .until(() ->
                        gateway.getBean(DiscoveryClient.class).getServices().contains("stock"));
        var stock = application("spring.application.name=stock")
                .initializers(context -> context.getBeanFactory().registerSingleton("warmUp", warmUp))
                .run();
        eventually(() -> get(gateway, "/stock/count"), "7");

        registry(stock).deregister(stock.getBean(Registration.class));
        eventually(() -> get(gateway, "/stock/count").contains("\"status\":404"), true);
    }

    @Test
    void aChangeToAServiceThatWasNeverLookedUpCausesAHeartbeat() {
        var shop = start();
        for (String id : List.of("a", "b", "c")) {
            events(shop).clear();
            register(shop, id, Map.of());
            eventually(() -> events(shop).contains("HeartbeatEvent"), true);
        }
    }

    // ---- configuration ----

    @Test
    void beansFollowAddedChangedAndDeletedProperties() {
        deployment.put("/settings/all/shop/name", "shared");
        var shop = start(
                "spring.profiles.active=eu",
                starter.property("config.root=/settings"),
                starter.property("config.default-context=all"),
                starter.property("config.profile-separator=::"));
        awaitName(shop, "shared");

        deployment.put("/settings/shop::eu/shop.name", "Köln ${spring.application.name}");
        awaitName(shop, "Köln shop");
        assertThat(events(shop)).contains("shop.name");
        deployment.client().delete("/settings/shop::eu/shop.name");
        awaitName(shop, "shared");

        deployment.put("/settings/shop/shop.cities[0]", "Bonn");
        deployment.put("/settings/shop/shop.cities[1]", "Ulm");
        eventually(() -> shop.getBean(Settings.class).cities, List.of("Bonn", "Ulm"));
        deployment.client().delete("/settings/shop/shop.cities[1]");
        eventually(() -> shop.getBean(Settings.class).cities, List.of("Bonn"));
    }

    @Test
    void anImportNamesItsContexts() {
        deployment.put("/first/shop.name", "first");
        deployment.put("/second/shop.name", "second");
        var shop = start("spring.config.import=" + starter.either("zookeeper:" + deployment.connectString(), "baton:")
                + "/first;/second");
        awaitName(shop, "second");

        deployment.put("/second/shop.name", "changed");
        awaitName(shop, "changed");
    }

    @Test
    void onlyAnOptionalImportToleratesAnUnreadableContext() {
        deployment.put("/config/application/shop.name", "shared");
        deployment.put("/config/shop/shop.name", "secret");
        deployment.client().setAcl("/config/shop", List.of(new Acl(Perms.ALL, new AclId("ip", "192.0.2.1"))));

        assertThatThrownBy(this::start).hasStackTraceContaining("/config/shop");
        awaitName(
                start(
                        "spring.config.import=optional:" + starter.either("zookeeper:", "baton:"),
                        "spring.cloud.zookeeper.config.fail-fast=false"),
                "shared");
    }

    @Test
    void aLogLevelChanges() {
        start();
        String logger = "comparison." + starter.either("old", "new");
        System.clearProperty(LoggingSystem.SYSTEM_PROPERTY); // lets Spring Cloud find Logback

        deployment.put("/config/shop/logging.level." + logger, "TRACE");
        eventually(() -> LoggerFactory.getLogger(logger).isTraceEnabled(), true);
    }

    @Test
    void aBeanCanBeExcludedFromRefreshes() {
        var shop = start();
        deployment.put("/config/shop/shop.name", "first");
        awaitName(shop, "first");

        deployment.put("/config/shop/spring.cloud.refresh.never-refreshable", Settings.class.getName());
        eventually(() -> events(shop).contains("spring.cloud.refresh.never-refreshable"), true);
        deployment.put("/config/shop/shop.name", "second");
        eventually(() -> shop.getBean("scopedName", Supplier.class).get(), "second");
        assertThat(shop.getBean(Settings.class).name).isEqualTo("first");
    }

    @Test
    void cipherValuesAreDecrypted() {
        TextEncryptor encryptor = new EncryptorFactory().create("example");
        deployment.put("/config/shop/shop.name", "{cipher}" + encryptor.encrypt("first"));
        var shop = start("encrypt.key=example");
        awaitName(shop, "first");

        deployment.put("/config/shop/shop.name", "{cipher}" + encryptor.encrypt("second"));
        awaitName(shop, "second");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jasyptDecryptsChangedValues(boolean proxies) throws Exception {
        deployment.put("/config/shop/shop.name", "plain");
        var shop = start(
                "add-on=jasypt",
                "jasypt.encryptor.password=example",
                "jasypt.encryptor.proxy-property-sources=" + proxies);
        StringEncryptor encryptor = shop.getBean(StringEncryptor.class);
        awaitName(shop, "plain");

        for (String name : List.of("first", "second", "after a manual refresh")) {
            deployment.put("/config/shop/shop.name", "ENC(" + encryptor.encrypt(name) + ")");
            awaitName(shop, name);
            if (name.equals("second")) {
                post(shop, "/actuator/refresh", "");
            }
        }
    }

    @Test
    void withoutTheWatcherTheRefreshEndpointAppliesChanges() throws Exception {
        deployment.put("/config/application/shop.name", "shared");
        var shop = start(starter.property(starter.either("config.watcher.enabled=false", "config.watch=false")));

        deployment.put("/config/shop/shop.name", "specific");
        await().atMost(PATIENCE)
                .during(Duration.ofSeconds(1))
                .until(() -> !events(shop).contains("shop.name"));
        assertThat(post(shop, "/actuator/refresh", "")).isEqualTo("[\"shop.name\"]");
        awaitName(shop, "specific");

        deployment.client().delete("/config/shop/shop.name");
        assertThat(post(shop, "/actuator/refresh", "")).isEqualTo("[\"shop.name\"]");
        awaitName(shop, "shared");
    }

    @Test
    void anApplicationWorksAfterAPauseAndARestart() throws Exception {
        var shop = start("management.endpoint.restart.access=unrestricted");
        RestartEndpoint endpoint = shop.getBean(RestartEndpoint.class);
        endpoint.doPause();
        assertThat(onlyInstance(shop, "shop").getUri()).isEqualTo(uri(shop, ""));
        endpoint.doResume();

        var restarted = endpoint.doRestart();

        eventually(() -> onlyInstance(restarted, "shop").getUri(), uri(restarted, ""));
        deployment.put("/config/shop/shop.name", "restarted");
        awaitName(restarted, "restarted");
    }

    @Test
    void anApplicationHasABootstrapContext(@TempDir Path dir) throws IOException {
        deployment.put("/config/renamed/shop.name", "first");
        Path bootstrap =
                Files.writeString(dir.resolve("bootstrap.properties"), starter.property("config.name=renamed"));
        Path file = Files.writeString(
                dir.resolve("application.properties"), starter.either("", "spring.config.import=baton:"));
        var shop = start(
                "spring.cloud.bootstrap.enabled=true",
                "jasypt.encryptor.bootstrap=false",
                "spring.config.import=",
                "spring.cloud.bootstrap.location=" + bootstrap.toUri(),
                "spring.config.location=" + file.toUri());
        awaitName(shop, "first");

        deployment.put("/config/renamed/shop.name", "second");
        awaitName(shop, "second");
    }

    private SpringApplicationBuilder application(String... properties) {
        return deployment
                .application(starter, Application.class)
                .properties(
                        starter.property(starter.either("discovery.instance-host", "discovery.address")) + "=127.0.0.1")
                .properties(properties);
    }

    private String fixedPort() {
        return starter.property(starter.either("discovery.instance-port=81", "discovery.port=81"));
    }

    private ConfigurableApplicationContext start(String... properties) {
        return application(properties).run();
    }

    private Registration register(ConfigurableApplicationContext application, String id, Map<String, String> metadata) {
        Registration registration = starter.registration("stock", id, metadata);
        registry(application).register(registration);
        return registration;
    }

    @SuppressWarnings("unchecked")
    private static ServiceRegistry<Registration> registry(ConfigurableApplicationContext application) {
        return application.getBean(ServiceRegistry.class);
    }

    private static List<String> events(ConfigurableApplicationContext application) {
        return application.getBean(Application.class).events;
    }

    private static List<ServiceInstance> instances(ConfigurableApplicationContext application, String service) {
        return application.getBean(DiscoveryClient.class).getInstances(service);
    }

    private static ServiceInstance onlyInstance(ConfigurableApplicationContext application, String service) {
        return await().atMost(PATIENCE)
                .until(() -> instances(application, service), all -> all.size() == 1)
                .get(0);
    }

    /** Returns the sorted IDs of the instances that the load balancer chooses next. */
    private static List<String> choices(ConfigurableApplicationContext application, String service, int count) {
        return Stream.generate(
                        () -> application.getBean(LoadBalancerClient.class).choose(service))
                .limit(count)
                .map(instance -> instance == null ? "none" : instance.getInstanceId())
                .sorted()
                .toList();
    }

    /** Waits until the environment, a rebound bean and a bean in the refresh scope all have the name. */
    private static void awaitName(ConfigurableApplicationContext application, String name) {
        eventually(() -> application.getEnvironment().getProperty("shop.name"), name);
        eventually(() -> application.getBean(Settings.class).name, name);
        eventually(() -> application.getBean("scopedName", Supplier.class).get(), name);
    }

    private static void eventually(Callable<?> actual, Object expected) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(actual.call()).isEqualTo(expected));
    }

    private static URI uri(ConfigurableApplicationContext application, String path) {
        return URI.create("http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port") + path);
    }

    private static String get(ConfigurableApplicationContext application, String path) throws Exception {
        return HTTP.send(HttpRequest.newBuilder(uri(application, path)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static String post(ConfigurableApplicationContext application, String path, String json) throws Exception {
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(uri(application, path))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        return response.body();
    }
}
