package dev.baton.spring.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.config.Acknowledgment;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.spring.TestServer;
import dev.baton.spring.actuator.BatonEndpoint;
import dev.baton.spring.actuator.BatonEndpointAutoConfiguration;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.logging.logback.LogbackLoggingSystem;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.io.ResourceLoader;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.Assert;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** Checks that an instance applies a version whole or not at all, and says which. */
@Timeout(120)
class RefusedVersionTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Map<String, String> GOOD =
            Map.of("price.amount", "10", "price.currency", "USD", "limit", "1", "work.zone", "UTC");

    /** The currencies that the environment has had during a refresh of the shared application. */
    private static final Set<String> SEEN = ConcurrentHashMap.newKeySet();

    private static TestServer server;
    private static BatonClient client;
    private static ConfigurableApplicationContext shared;

    @ConfigurationProperties("price")
    public static class Price implements Validator, InitializingBean {
        private volatile int amount;
        private volatile String currency;

        public int getAmount() {
            return amount;
        }

        public void setAmount(int amount) {
            this.amount = amount;
        }

        public String getCurrency() {
            return currency;
        }

        public void setCurrency(String currency) {
            this.currency = currency;
        }

        @Override
        public boolean supports(Class<?> type) {
            return type == Price.class;
        }

        @Override
        public void validate(Object target, Errors errors) {
            if (amount <= 0) {
                errors.rejectValue("amount", "positive", "must be positive");
            }
        }

        @Override
        public void afterPropertiesSet() {
            Assert.state(amount != 13, "13 is unlucky");
        }
    }

    @ConfigurationProperties("delivery")
    record Delivery(int days, Carrier carrier) {}

    /** A type that only the application's converter can create. */
    interface Carrier {}

    static class CarrierConverter implements Converter<String, Carrier> {
        @Override
        public Carrier convert(String name) {
            Assert.isTrue(name.equals("post"), "unknown carrier");
            return new Carrier() {};
        }
    }

    /** A class from another library, which is invalid without the name that its {@code @Bean} method passes. */
    public static class Pool implements Validator {
        private final String name;
        private int size;

        Pool(String name) {
            this.name = Objects.requireNonNull(name);
        }

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }

        @Override
        public boolean supports(Class<?> type) {
            return type == Pool.class;
        }

        @Override
        public void validate(Object target, Errors errors) {
            if (name == null) {
                errors.reject("name", "needs a name");
            }
        }
    }

    /** Properties whose setter needs a dependency. */
    @ConfigurationProperties("mail")
    public static class Mail {
        private final ResourceLoader resources;

        @Autowired
        Mail(ResourceLoader resources) {
            this.resources = resources;
        }

        public void setTemplate(String location) {
            resources.getResource(location);
        }
    }

    static class Retries {
        @Value("${retries:3}")
        int count;

        @Value("#{${retry-delays:{1,2}}}")
        List<Integer> delays;
    }

    static class Work {
        @Scheduled(cron = "${work.cron:@yearly}", zone = "${work.zone}")
        public void locally() {}

        @ClusterScheduled(name = "work", cron = "${work.job:-}")
        public void once() {}

        @ClusterLock(name = "work", timeout = "${work.timeout:1s}")
        @QueueListener(value = "work", concurrency = "${work.threads:1}")
        public void process(String item) {}
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class,
        BatonConfigAutoConfiguration.class,
        BatonJobAutoConfiguration.class,
        BatonLockAutoConfiguration.class,
        BatonQueueAutoConfiguration.class,
        BatonEndpointAutoConfiguration.class
    })
    @EnableConfigurationProperties({Price.class, Delivery.class, Mail.class})
    static class Application {
        @Bean
        @ConfigurationPropertiesBinding
        static CarrierConverter carrierConverter() {
            return new CarrierConverter();
        }

        @Bean
        @ConfigurationProperties("pool")
        Pool pool() {
            return new Pool("main");
        }

        /** Changes the levels of the real loggers, which this test does not let Spring Boot reconfigure. */
        @Bean
        @Primary
        LoggingSystem logback() {
            return new LogbackLoggingSystem(getClass().getClassLoader());
        }

        @Bean
        Work work() {
            return new Work();
        }

        @Bean
        Retries retries() {
            return new Retries();
        }

        @Bean
        @RefreshScope
        Runnable limiter(@Value("${limit}") int limit) {
            Assert.isTrue(limit > 0, "no limit");
            return () -> {};
        }
    }

    @BeforeAll
    static void start(@TempDir Path dir) {
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
        server = TestServer.start(dir);
        client = BatonClient.connect(server.connectString());
        publish("/shared", GOOD);
        shared = run("/shared");
        shared.addApplicationListener(event -> {
            if (event instanceof EnvironmentChangeEvent) {
                SEEN.add(shared.getEnvironment().getProperty("price.currency"));
            }
        });
    }

    @AfterAll
    static void stop() {
        shared.close();
        client.close();
        server.close();
        System.clearProperty(LoggingSystem.SYSTEM_PROPERTY);
    }

    private static ConfigurableApplicationContext run(String path, String... more) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties(
                        "baton.connect-string=" + server.connectString(),
                        "baton.config.read-timeout=60s",
                        "baton.listeners.enabled=false",
                        "baton.scope=shop",
                        "baton.config.refresh-pause=10ms",
                        "management.endpoints.web.exposure.include=baton",
                        "spring.config.import=baton:" + path)
                .properties(more)
                .run();
    }

    private static long publish(String path, Map<String, String> values) {
        return ConfigStore.on(client, path)
                .publish(ConfigUpdate.replaceAll(values, "ann", "test"))
                .number();
    }

    /** Publishes a version and returns the answer of the only instance. */
    private static Acknowledgment answerTo(String path, Map<String, String> values) {
        long number = publish(path, values);
        return await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .until(
                        () -> ConfigStore.on(client, path)
                                .awaitApplied(number, 0, PATIENCE)
                                .all()
                                .get(0),
                        answer -> answer.number() == number);
    }

    /** Returns the good values in another currency and with one more change. A null value removes the key. */
    private static Map<String, String> inYen(String key, String value) {
        Map<String, String> values = new HashMap<>(GOOD);
        values.put("price.currency", "JPY");
        values.compute(key, (name, old) -> value);
        return values;
    }

    private static void assertGoodPrice(ConfigurableApplicationContext application) {
        assertThat(application.getBean(Price.class))
                .extracting(Price::getAmount, Price::getCurrency)
                .containsExactly(10, "USD");
        assertThat(application.getEnvironment().resolvePlaceholders("${price.amount} ${price.currency}"))
                .isEqualTo("10 USD");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "price.amount | 1,600 | price.amount: For input string: \"1,600\"",
                "price.amount | -1 | price: amount must be positive",
                "price.amount | | price: amount must be positive",
                "delivery.days | soon | delivery.days: ",
                "delivery.carrier | pigeon | delivery.carrier: unknown carrier",
                "pool.size | large | pool.size: ",
                "retries | often | ${retries:3}: ",
                "limit | none | ${limit}: ",
                "limit | | Could not resolve placeholder 'limit'",
                "retry-delays | {1, | #{${retry-delays:{1,2}}}: ",
                "work.cron | 0 3 * * * | Cron expression must consist of 6 fields",
                "work.zone | | Could not resolve placeholder 'work.zone'",
                "work.job | daily | @ClusterScheduled on ",
                "work.timeout | 5 s | @ClusterLock on ",
                "work.threads | 0 | @QueueListener on ",
                "logging.level.shop | loud | logging.level.shop: "
            })
    void noValueOfARefusedVersionIsEverVisible(String key, String value, String reason) {
        assertThat(answerTo("/shared", GOOD).applied()).isTrue();
        SEEN.clear();

        Acknowledgment answer = answerTo("/shared", inYen(key, value));

        assertThat(answer.applied()).isFalse();
        assertThat(answer.message()).startsWith(reason);
        shared.getBean(ContextRefresher.class).refresh();
        assertGoodPrice(shared);
        assertThat(SEEN).containsExactly("USD");
    }

    @ParameterizedTest
    @CsvSource({"price.amount, 13, 13 is unlucky", "limit, 0, no limit"})
    void aVersionThatFailsDuringTheRefreshIsUndone(String key, String value, String reason) {
        assertThat(answerTo("/shared", GOOD).applied()).isTrue();

        assertThat(answerTo("/shared", inYen(key, value)).message()).isEqualTo(reason);

        assertGoodPrice(shared);
        shared.getBean("limiter", Runnable.class).run();
    }

    @ParameterizedTest
    @CsvSource({
        "delivery.carrier, post",
        "pool.size, 5",
        "logging.level.shop, false",
        "retries, 5",
        "mail.template, welcome.txt",
        "work.job, @daily",
        "work.job, 0 0 0 31 2 ?",
        "work.cron, -"
    })
    void aGoodVersionFollowsARefusedOne(String key, String value) {
        assertThat(answerTo("/shared", inYen("price.amount", "1,600")).applied())
                .isFalse();

        assertThat(answerTo("/shared", inYen(key, value)).message()).isEmpty();

        assertThat(shared.getBean(Price.class).getCurrency()).isEqualTo("JPY");
    }

    @Test
    void aLogLevelGoesWithItsVersion() {
        Logger logger = LoggerFactory.getLogger("incident");
        Map<String, String> tracing = inYen("logging.level.incident", "trace");
        answerTo("/shared", tracing);
        assertThat(logger.isTraceEnabled()).isTrue();

        answerTo("/shared", GOOD);
        assertThat(logger.isTraceEnabled()).isFalse();

        tracing.put("limit", "0");
        assertThat(answerTo("/shared", tracing).applied()).isFalse();
        assertThat(logger.isTraceEnabled()).isFalse();
    }

    @Test
    void aRefusalShowsInTheEndpointAndInAMeter() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        shared.getBean("batonConfigMetrics", MeterBinder.class).bindTo(registry);
        answerTo("/shared", GOOD);
        double before = registry.get("baton.config.refusals").functionCounter().count();

        answerTo("/shared", inYen("price.amount", "1,600"));
        assertThat(refusalsInTheEndpoint()).contains("path=/shared", "reason=price.amount: ", "resolved=false");

        answerTo("/shared", GOOD);
        assertThat(refusalsInTheEndpoint()).contains("resolved=true");
        assertThat(registry.get("baton.config.refusals").functionCounter().count())
                .isEqualTo(before + 1);
    }

    private static String refusalsInTheEndpoint() {
        return String.valueOf(shared.getBean(BatonEndpoint.class).state().get("configRefusals"));
    }

    @Test
    void aRefusedVersionDoesNotHoldBackAnotherSource() {
        publish("/first", GOOD);
        publish("/second", Map.of("greeting", "hello"));
        try (ConfigurableApplicationContext application = run("/first;/second")) {
            publish("/first", inYen("price.amount", "1,600"));

            assertThat(answerTo("/second", Map.of("greeting", "bye")).applied()).isTrue();
            assertThat(application.getEnvironment().getProperty("greeting")).isEqualTo("bye");
            await().atMost(PATIENCE)
                    .until(() -> application.getBean(ConfigRefusals.class).count() == 1);
            await().atMost(PATIENCE).untilAsserted(() -> assertGoodPrice(application));
        }
    }

    @Test
    void aRefusedVersionNeverReplacesTheLastKnownCopy(@TempDir Path dir) {
        String[] properties = {"baton.config.last-known-dir=" + dir, "baton.config.watch=false"};
        publish("/copied", GOOD);
        try (ConfigurableApplicationContext application = run("/copied", properties)) {
            publish("/copied", inYen("price.amount", "1,600"));
            assertThat(application.getBean(ContextRefresher.class).refresh()).isEmpty();
            assertGoodPrice(application);
        }
        assertThatThrownBy(() -> run("/copied", properties)).hasStackTraceContaining("1,600");

        assertThat(dir.resolve("copied.subtree.properties")).content().contains("USD");
    }
}
