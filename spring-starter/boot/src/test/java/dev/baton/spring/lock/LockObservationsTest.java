package dev.baton.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Mono;

/** Checks the observations of locks and jobs, and how they are nested. */
@Timeout(180)
class LockObservationsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    static Path dir;

    private static TestServer server;
    private static ConfigurableApplicationContext context;
    private static Shop shop;
    private static ObservationRegistry registry;

    /** The completed observations, each in the form {@code parent > name key=value ...}. */
    private static final List<String> ENDED = new CopyOnWriteArrayList<>();

    static class Shop {
        private final ObservationRegistry registry;

        Shop(ObservationRegistry registry) {
            this.registry = registry;
        }

        private Observation query() {
            return Observation.createNotStarted("query", registry);
        }

        @ClusterLock(name = "orders", key = "#id", timeout = "60s")
        public long ship(long id) {
            query().observe(() -> {});
            return CurrentLease.fencingToken();
        }

        @ClusterLock(name = "orders", key = "#id", timeout = "100ms")
        public void shipAtOnce(long id) {
            throw new AssertionError("must not run");
        }

        @ClusterLock(name = "orders", key = "#id")
        public Mono<Long> shipLater(long id) {
            return Mono.deferContextual(reactor -> {
                Observation hold = reactor.get("micrometer.observation");
                query().parentObservation(hold).observe(() -> {});
                return Mono.just(id);
            });
        }

        @ClusterScheduled(name = "clean-up", cron = "* * * * * *")
        public void cleanUp() {
            query().observe(() -> {});
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        BatonJobAutoConfiguration.class,
        BatonLockAutoConfiguration.class,
        BatonLockRegistryAutoConfiguration.class
    })
    static class Application {
        @Bean
        ObservationRegistry observations() {
            ObservationRegistry observations = ObservationRegistry.create();
            observations.observationConfig().observationHandler(new Recorder());
            return observations;
        }

        @Bean
        Shop shop(ObservationRegistry observations) {
            return new Shop(observations);
        }
    }

    private static final class Recorder implements ObservationHandler<Observation.Context> {
        static volatile boolean failing;

        @Override
        public void onStart(Observation.Context begun) {
            failIfAsked(begun);
        }

        private static void failIfAsked(Observation.Context observation) {
            if (failing && observation.getName().startsWith("baton.lock.")) {
                throw new IllegalStateException("a broken handler");
            }
        }

        @Override
        public void onStop(Observation.Context ended) {
            failIfAsked(ended);
            StringBuilder text = new StringBuilder();
            if (ended.getParentObservation() != null) {
                text.append(nameOf(ended.getParentObservation().getContextView()))
                        .append(" > ");
            }
            text.append(nameOf(ended));
            List<String> keys = new ArrayList<>();
            for (KeyValue key : ended.getLowCardinalityKeyValues()) {
                keys.add(" " + key.getKey() + "=" + key.getValue());
            }
            keys.stream().sorted().forEach(text::append);
            ENDED.add(text.toString());
        }

        private static String nameOf(Observation.ContextView observation) {
            return observation.getContextualName() == null ? observation.getName() : observation.getContextualName();
        }

        @Override
        public boolean supportsContext(Observation.Context any) {
            return true;
        }
    }

    @BeforeAll
    static void open() {
        server = TestServer.start(dir);
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--baton.scope=shop",
                        "--baton.lock.registry-enabled=true",
                        "--baton.connect-string=" + server.connectString(),
                        "--baton.startup=wait",
                        "--baton.startup-timeout=60s");
        shop = context.getBean(Shop.class);
        registry = context.getBean(ObservationRegistry.class);
    }

    @AfterAll
    static void close() {
        context.close();
        server.close();
    }

    @AfterEach
    void forget() {
        ENDED.clear();
    }

    private static void inRequest(Runnable work) {
        Observation.createNotStarted("request", registry).observe(work);
    }

    private static List<String> ofLocks() {
        return ENDED.stream().filter(one -> one.contains(" lock ")).toList();
    }

    @Test
    void whatAMethodDoesBelongsToItsLock() {
        inRequest(() -> shop.ship(7));
        assertThat(ofLocks())
                .containsExactly(
                        "request > acquire lock orders acquired=true lock=orders",
                        "hold lock orders > query",
                        "request > hold lock orders lock=orders lost=false");
    }

    @Test
    void aPublisherHasTheSameObservations() {
        Observation request = Observation.start("request", registry);
        assertThat(shop.shipLater(7)
                        .contextWrite(reactor -> reactor.put("micrometer.observation", request))
                        .block(PATIENCE))
                .isEqualTo(7);
        request.stop();
        assertThat(ofLocks())
                .containsExactly(
                        "request > acquire lock orders acquired=true lock=orders",
                        "hold lock orders > query",
                        "request > hold lock orders lock=orders lost=false");
    }

    @Test
    void aLockOfTheRegistryIsObservedInsideOfOthers() {
        BatonLockRegistry locks = context.getBean(BatonLockRegistry.class);
        Lock lock = locks.obtain("orders:8");
        lock.lock();
        lock.unlock();
        assertThat(ofLocks()).isEmpty();
        inRequest(() -> {
            lock.lock();
            lock.unlock();
        });
        assertThat(ofLocks())
                .containsExactly(
                        "request > acquire lock orders acquired=true lock=orders",
                        "request > hold lock orders lock=orders lost=false");
    }

    @Test
    void aKeyOfTheRegistryIsNotATag() {
        Lock lock = context.getBean(BatonLockRegistry.class).obtain("order-8");
        inRequest(() -> {
            lock.lock();
            lock.unlock();
        });
        assertThat(ofLocks())
                .containsExactly(
                        "request > acquire lock other acquired=true lock=other",
                        "request > hold lock other lock=other lost=false");
    }

    @Test
    void aTimeoutIsAnError() throws InterruptedException {
        try (BatonClient other = BatonClient.connect(server.connectString());
                LockHandle held = Mutex.on(other, "/locks/orders:9").acquire(PATIENCE)) {
            assertThat(held.isHeld()).isTrue();
            assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> shop.shipAtOnce(9));
        }
        assertThat(ofLocks()).containsExactly("acquire lock orders acquired=false lock=orders");
    }

    @Test
    void aBrokenHandlerDoesNotKeepTheLock() {
        Recorder.failing = true;
        try {
            long first = shop.ship(10);
            assertThat(shop.ship(10)).isGreaterThan(first);
        } finally {
            Recorder.failing = false;
        }
    }

    @Test
    void aRunOfAJobIsObserved() {
        // Wait for a complete run, because the list may have been cleared in the middle of one.
        await("a whole run")
                .atMost(PATIENCE)
                .until(() -> ENDED.containsAll(List.of("run job clean-up name=clean-up", "run job clean-up > query")));
    }
}
