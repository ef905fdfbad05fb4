package dev.baton.spring.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.recipes.config.Acknowledgments;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.config.ConfigVersion;
import dev.baton.spring.ClosedPort;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.env.DefaultPropertiesPropertySource;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.security.crypto.encrypt.TextEncryptor;

/** Starts applications that import their configuration from a server. */
@Timeout(180)
@ExtendWith(OutputCaptureExtension.class)
class ConfigImportTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** The number of versions to publish. {@code -Dbaton.full=true} raises it to 1,000. */
    private static final int PUBLICATIONS = Boolean.getBoolean("baton.extended") ? 1_000 : 100;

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
        server = TestServer.start(dir.resolve("server"));
        client = BatonClient.connect(server.connectString());
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    /** A bean that Spring Cloud rebinds after a change. */
    @ConfigurationProperties("shop")
    public static class Shop {
        private volatile int tax;
        private volatile String name;

        public String getName() {
            return name;
        }

        public void setName(String name) {
            this.name = name;
        }

        public int getTax() {
            return tax;
        }

        public void setTax(int tax) {
            this.tax = tax;
        }
    }

    /** An immutable bean, which cannot be rebound. */
    @ConfigurationProperties("address")
    record Address(String city) {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class,
        BatonConfigAutoConfiguration.class
    })
    @EnableConfigurationProperties({Shop.class, Address.class})
    static class Application {
        @Bean
        AtomicInteger refreshes() {
            return new AtomicInteger();
        }

        @Bean
        ApplicationListener<EnvironmentChangeEvent> counter(AtomicInteger refreshes) {
            return event -> refreshes.incrementAndGet();
        }
    }

    private ConfigurableApplicationContext run(String location, String... more) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties(
                        "baton.connect-string=" + server.connectString(),
                        "baton.config.read-timeout=60s",
                        "spring.application.name=orders",
                        "spring.config.import=" + location)
                .properties(more)
                .run();
    }

    private void put(String path, String value) {
        byte[] data = value.getBytes(StandardCharsets.UTF_8);
        if (client.exists(path).isPresent()) {
            client.setData(path, data);
        } else {
            client.create(path, data, CreateOptions.DEFAULT.withParents());
        }
    }

    private static String property(ConfigurableApplicationContext application, String key) {
        return application.getEnvironment().getProperty(key);
    }

    @Test
    void theMostSpecificZnodeTakesPrecedence() throws Exception {
        put("/config/application/a", "shared");
        put("/config/application/b", "shared");
        put("/config/application/c", "shared");
        put("/config/application/d", "shared");
        put("/config/application,test/b", "shared, test");
        put("/config/application,test/c", "shared, test");
        put("/config/application,test/d", "shared, test");
        put("/config/orders/c", "orders");
        put("/config/orders/d", "orders");
        put("/config/orders,test/d", "orders, test");
        put("/config/orders/nested/key", "with a dot");
        put("/config/elsewhere/x", "of another application");
        try (ConfigurableApplicationContext application = run("baton:", "spring.profiles.active=test")) {
            assertThat(property(application, "a")).isEqualTo("shared");
            assertThat(property(application, "b")).isEqualTo("shared, test");
            assertThat(property(application, "c")).isEqualTo("orders");
            assertThat(property(application, "d")).isEqualTo("orders, test");
            assertThat(property(application, "nested.key")).isEqualTo("with a dot");
            assertThat(property(application, "nested")).isNull();
            assertThat(property(application, "x")).isNull();
        }
    }

    @Test
    void aChangedZnodeReachesBeansWithoutARestart() throws Exception {
        put("/config/orders/shop.tax", "19");
        try (ConfigurableApplicationContext application = run("baton:")) {
            Shop shop = application.getBean(Shop.class);
            assertThat(shop.getTax()).isEqualTo(19);
            put("/config/orders/shop.tax", "7");
            await().atMost(PATIENCE).until(() -> shop.getTax() == 7);
            put("/config/orders,default/shop.tax", "5");
            await("a source that did not exist").atMost(PATIENCE).until(() -> shop.getTax() == 5);
            client.delete("/config/orders,default/shop.tax");
            await("the next source").atMost(PATIENCE).until(() -> shop.getTax() == 7);
        }
    }

    @Test
    void manyPublicationsCauseFewRefreshesAndTheLastOneCounts() throws Exception {
        ConfigStore store = ConfigStore.on(client, "/settings/shop");
        store.publish(tax(0));
        try (ConfigurableApplicationContext application = run("baton:/settings/shop", "baton.config.instance-id=one")) {
            Shop shop = application.getBean(Shop.class);
            AtomicInteger refreshes = application.getBean(AtomicInteger.class);
            long begunNanos = System.nanoTime();
            ConfigVersion last = ConfigVersion.NONE;
            for (int i = 1; i <= PUBLICATIONS; i++) {
                last = store.publish(tax(i));
                pace(begunNanos, i);
            }
            Acknowledgments all = store.awaitApplied(last.number(), 1, PATIENCE);
            Duration taken = Duration.ofNanos(System.nanoTime() - begunNanos);
            assertThat(all.applied())
                    .singleElement()
                    .satisfies(one -> assertThat(one.instanceId()).isEqualTo("one"));
            assertThat(shop.getTax()).isEqualTo(PUBLICATIONS);
            System.out.println(PUBLICATIONS + " publications, applied after " + taken.toMillis() + " ms, caused "
                    + refreshes + " refreshes");
            assertThat(refreshes.get()).isBetween(2, 2 + (int) (taken.toMillis() / 500) + 1);
        }
    }

    /** Limits the rate to 200 publications per second. */
    private static void pace(long begunNanos, int done) {
        long due = begunNanos + done * Duration.ofMillis(5).toNanos();
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1)).until(() -> System.nanoTime() >= due);
    }

    private static ConfigUpdate tax(int tax) {
        return ConfigUpdate.of(Map.of("shop.tax", String.valueOf(tax)), "ann", "test");
    }

    @Test
    void aReconnectionLosesNothing() throws Exception {
        ConfigStore store = ConfigStore.on(client, "/settings/shop");
        store.publish(tax(1));
        put("/config/orders/greeting", "before");
        try (ConfigurableApplicationContext application = run("baton:,baton:/settings/shop")) {
            Shop shop = application.getBean(Shop.class);
            assertThat(shop.getTax()).isEqualTo(1);
            for (int i = 2; i < 5; i++) {
                CompletableFuture<ConfigVersion> next = store.publishAsync(tax(i));
                server.stop();
                server.restart();
                next.get();
                put("/config/orders/greeting", "after " + i);
                int expected = i;
                await().atMost(PATIENCE).until(() -> shop.getTax() == expected);
                await().atMost(PATIENCE)
                        .until(() -> property(application, "greeting").equals("after " + expected));
            }
        }
    }

    @Test
    void aZnodeOfAWrongTypeHoldsBackItsSubtreeUntilItIsCorrected(CapturedOutput output) throws Exception {
        put("/config/orders/shop.tax", "19");
        put("/config/orders/shop.name", "Berlin");
        try (ConfigurableApplicationContext application = run("baton:")) {
            Shop shop = application.getBean(Shop.class);
            put("/config/orders/shop.tax", "a lot");
            put("/config/orders/shop.name", "Hamburg");
            put("/config/orders/address.city", "Hamburg");
            put("/config/application/greeting", "from another subtree");
            await().atMost(PATIENCE).until(() -> property(application, "greeting") != null);
            await().atMost(PATIENCE).until(() -> output.getAll().contains("from /config/orders: shop.tax: "));
            assertThat(property(application, "shop.name")).isEqualTo("Berlin");

            put("/config/orders/shop.tax", "7");
            await().atMost(PATIENCE).until(() -> shop.getTax() == 7 && "Hamburg".equals(shop.getName()));
            assertThat(output).contains("property=address.city path=/config/orders bean=" + Address.class.getName());
        }
    }

    @Test
    void theLastKnownCopyStartsTheApplicationWhileTheServerIsAway() throws Exception {
        ConfigStore.on(client, "/settings/shop").publish(tax(19));
        put("/config/orders/greeting", "Grüße = ja");
        String copies = "baton.config.last-known-dir=" + dir.resolve("copies");
        String imports = "baton:,baton:/settings/shop";
        run(imports, copies).close();
        server.stop();
        try (ConfigurableApplicationContext application =
                run(imports, copies, "baton.config.read-timeout=300ms", "baton.close-timeout=100ms")) {
            assertThat(application.getBean(Shop.class).getTax()).isEqualTo(19);
            assertThat(property(application, "greeting")).isEqualTo("Grüße = ja");
            server.restart();
            put("/config/orders/greeting", "new");
            await().atMost(PATIENCE)
                    .until(() -> property(application, "greeting").equals("new"));
        }
    }

    @Test
    void aDeletedVersionDoesNotReplaceTheLastKnownCopy() throws Exception {
        ConfigStore.on(client, "/settings/shop").publish(tax(19));
        String copies = "baton.config.last-known-dir=" + dir.resolve("copies");
        String imports = "baton:,baton:/settings/shop";
        run(imports, copies).close();
        client.delete("/settings/shop/current");
        try (ConfigurableApplicationContext application = run(imports, copies)) {
            put("/config/orders/greeting", "a reason for a refresh");
            await().atMost(PATIENCE).until(() -> property(application, "greeting") != null);
            // Poll, because Spring briefly resets the bean before it binds the new values.
            await().atMost(PATIENCE).until(() -> application.getBean(Shop.class).getTax() == 19);
        }
    }

    @Test
    void onlyAnOptionalImportStartsWithoutServerAndCopy() throws Exception {
        server.stop();
        String[] quick = {"baton.config.read-timeout=300ms", "baton.close-timeout=100ms"};
        // On a busy machine, the timeout can expire before the first connection attempt has failed.
        await().atMost(PATIENCE)
                .pollInSameThread()
                .untilAsserted(() -> assertThatThrownBy(() -> run("baton:", quick))
                        .isInstanceOf(BatonConfigurationException.class)
                        .hasMessageContaining("no server responded within 300 ms")
                        .hasMessageContaining(ClosedPort.refusal()));
        try (ConfigurableApplicationContext application = run("optional:baton:", quick)) {
            assertThat(application.getBean(Shop.class).getTax()).isZero();
            server.restart();
            put("/config/orders/shop.tax", "19");
            await().atMost(PATIENCE).until(() -> application.getBean(Shop.class).getTax() == 19);
        }
    }

    @Test
    void anImportOfAVersionNeedsAPublication() {
        assertThatThrownBy(() -> run("baton:/settings/none"))
                .isInstanceOf(BatonConfigurationException.class)
                .hasMessageContaining("no version is published there");
        run("optional:baton:/settings/none").close();
        assertThatThrownBy(() -> run("baton:settings/none"))
                .isInstanceOf(BatonConfigurationException.class)
                .hasMessageContaining("the path must begin with a slash");
    }

    @Test
    void propertiesDisableTheImport() throws Exception {
        put("/config/orders/shop.tax", "19");
        for (String property : new String[] {"baton.enabled=false", "baton.config.enabled=false"}) {
            try (ConfigurableApplicationContext application = run("baton:", property)) {
                assertThat(property(application, "shop.tax")).isNull();
                assertThat(application.getBeanProvider(ConfigFollower.class).getIfAvailable())
                        .isNull();
            }
        }
    }

    /** Wraps the imported sources as Jasypt does, and decodes their values to upper case. */
    static class Wrapping implements BeanFactoryPostProcessor {
        @Override
        public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
            MutablePropertySources sources =
                    beans.getBean(ConfigurableEnvironment.class).getPropertySources();
            for (PropertySource<?> source : sources) {
                if (source instanceof BatonPropertySource imported) {
                    sources.replace(source.getName(), new MapPropertySource(source.getName(), imported.getSource()) {
                        @Override
                        public Object getProperty(String name) {
                            return imported.getProperty(name) instanceof String text
                                    ? text.toUpperCase(Locale.ROOT)
                                    : null;
                        }
                    });
                }
            }
        }
    }

    @Test
    void aChangeArrivesThroughTheWrapperOfItsSource() {
        put("/config/orders/shop.tax", "19");
        try (ConfigurableApplicationContext application =
                run("baton:", "spring.main.sources=" + Wrapping.class.getName())) {
            ConfigurationPropertyCaching.get(application.getEnvironment()).enable();
            Shop shop = application.getBean(Shop.class);
            put("/config/orders/shop.name", "berlin");
            await().atMost(PATIENCE).until(() -> "BERLIN".equals(shop.getName()) && shop.getTax() == 19);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangedCipherValueIsDecrypted(boolean bootstrap, CapturedOutput output) {
        TextEncryptor encryptor = new EncryptorFactory().create("example");
        put("/config/orders/shop.name", "{cipher}" + encryptor.encrypt("first"));
        try (ConfigurableApplicationContext application =
                run("baton:", "encrypt.key=example", "spring.cloud.bootstrap.enabled=" + bootstrap)) {
            Shop shop = application.getBean(Shop.class);
            put("/config/orders/shop.name", "{cipher}" + encryptor.encrypt("second"));
            await().atMost(PATIENCE).until(() -> "second".equals(shop.getName()));

            put("/config/orders/shop.name", "{cipher}damaged");
            put("/config/orders/shop.tax", "7");
            await().atMost(PATIENCE).until(() -> output.getAll().contains("orders: Cannot decrypt: key=shop.name"));
            assertThat(shop.getName()).isEqualTo("second");
            assertThat(shop.getTax()).isZero();

            put("/config/orders/shop.name", "plain");
            await().atMost(PATIENCE).until(() -> "plain".equals(shop.getName()));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutTheWatchOnlyAManualRefreshAppliesChanges(boolean bootstrap) {
        put("/config/orders/shop.tax", "19");
        try (ConfigurableApplicationContext application =
                run("baton:", "baton.config.watch=false", "spring.cloud.bootstrap.enabled=" + bootstrap)) {
            assertThat(application.getBean(ConfigFollower.class).isRunning()).isFalse();
            client.delete("/config/orders/shop.tax");
            assertThat(application.getBean(ContextRefresher.class).refresh()).contains("shop.tax");
            assertThat(property(application, "shop.tax")).isNull();
        }
    }

    @Test
    void contextsThatShareAnImportAreAllRefreshed() {
        put("/config/orders/shop.tax", "19");
        try (ConfigurableApplicationContext first = run("baton:");
                var second = new AnnotationConfigApplicationContext()) {
            // a child context merges its parent's environment like this
            second.getEnvironment().merge(first.getEnvironment());
            second.register(Application.class);
            second.refresh();

            put("/config/orders/shop.tax", "7");

            await().atMost(PATIENCE).until(() -> first.getBean(Shop.class).getTax() == 7);
            await().atMost(PATIENCE).until(() -> second.getBean(Shop.class).getTax() == 7);
        }
    }

    @Test
    void aManualRefreshDuringAnOutageKeepsDecryptedValues() {
        TextEncryptor encryptor = new EncryptorFactory().create("example");
        put("/config/orders/shop.name", "{cipher}" + encryptor.encrypt("imported"));
        try (ConfigurableApplicationContext application =
                run("optional:baton:", "encrypt.key=example", "shop.name={cipher}" + encryptor.encrypt("local"))) {
            DefaultPropertiesPropertySource.addOrMerge(
                    Map.of("baton.config.read-timeout", "100ms"),
                    application.getEnvironment().getPropertySources());
            server.stop();

            application.getBean(ContextRefresher.class).refresh();

            assertThat(application.getBean(Shop.class).getName()).isEqualTo("imported");
        }
    }

    @Test
    void anAutomaticRefreshExcludesManualOnes() {
        try (ConfigurableApplicationContext application = run("baton:")) {
            CompletableFuture<Boolean> exclusive = new CompletableFuture<>();
            application.addApplicationListener(event -> {
                if (event instanceof EnvironmentChangeEvent) {
                    exclusive.complete(Thread.holdsLock(application.getBean(ContextRefresher.class)));
                }
            });
            put("/config/orders/shop.tax", "19");
            assertThat(exclusive).succeedsWithin(PATIENCE).isEqualTo(true);
        }
    }

    @Test
    void startupNamesTheLeftoversOfSpringCloudZookeeper(CapturedOutput output) {
        run(
                        "optional:zookeeper:",
                        "spring.cloud.bootstrap.enabled=true",
                        "spring.cloud.config.discovery.enabled=true",
                        "spring.cloud.zookeeper.connect-string=already-replaced:2181",
                        "spring.cloud.zookeeper.config.defaultContext=apps",
                        "spring.cloud.zookeeper.dependencies.stock.path=/eu/stock",
                        "spring.cloud.zookeeper.discovery.metadata.token=top-secret",
                        "SPRING_CLOUD_ZOOKEEPER_DISCOVERY_INSTANCE_HOST=shop")
                .close();

        assertThat(output)
                .containsOnlyOnce("config.defaultContext: set baton.config.default-context")
                .contains(
                        "DISCOVERY_INSTANCE_HOST: set baton.discovery.address",
                        "metadata.token: set baton.discovery.metadata.token",
                        "dependencies.stock.path: it has no equivalent",
                        "spring.config.import: replace zookeeper: with baton:",
                        "spring.cloud.config.discovery.enabled: set spring.cloud.config.uri",
                        "the bootstrap context: add spring.config.import=baton:")
                .doesNotContain("zookeeper.connect-string", "top-secret");
    }
}
