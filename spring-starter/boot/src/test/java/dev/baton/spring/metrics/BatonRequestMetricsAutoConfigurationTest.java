package dev.baton.spring.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.bindings.metrics.RequestMetrics;
import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockListener;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonClientCustomizer;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.lock.BatonLockRegistry;
import dev.baton.spring.lock.BatonLockRegistryAutoConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.search.MeterNotFoundException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Timeout(180)
class BatonRequestMetricsAutoConfigurationTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    BatonRequestMetricsAutoConfiguration.class,
                    BatonAutoConfiguration.class,
                    BatonLockAutoConfiguration.class))
            .withPropertyValues("baton.connect-string=127.0.0.1:1", "baton.close-timeout=100ms");

    static class Shop {
        @ClusterLock(name = "orders", key = "#id")
        public void ship(long id) {}
    }

    @Test
    void measuresAndTracesRequestsAndLocks(@TempDir Path dir) {
        ObservationRegistry observations = ObservationRegistry.create();
        List<String> spans = new CopyOnWriteArrayList<>();
        observations.observationConfig().observationHandler(new ObservationHandler<Observation.Context>() {
            @Override
            public void onStop(Observation.Context context) {
                spans.add(context.getContextualName());
            }

            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }
        });
        try (TestServer server = TestServer.start(dir)) {
            runner.withPropertyValues(
                            "baton.connect-string=" + server.connectString(),
                            "baton.metrics.detailed=true",
                            "baton.tracing.enabled=true")
                    .withBean(MeterRegistry.class, SimpleMeterRegistry::new)
                    .withBean(ObservationRegistry.class, () -> observations)
                    .withBean(Shop.class)
                    .run(context -> {
                        MeterRegistry meters = context.getBean(MeterRegistry.class);
                        context.getBean(BatonClient.class).exists("/");
                        assertThat(meters.get("baton.client.requests")
                                        .tag("operation", "exists")
                                        .timer()
                                        .count())
                                .isEqualTo(1);
                        assertThat(spans).contains("baton exists");
                        context.getBean(Shop.class).ship(7);
                        await("the listener runs later")
                                .atMost(Duration.ofSeconds(60))
                                .ignoreException(MeterNotFoundException.class)
                                .until(() -> meters.get("baton.lock.hold")
                                                .tag("lock", "orders")
                                                .timer()
                                                .count()
                                        == 1);
                    });
        }
    }

    @Test
    void theKeysOfTheRegistryCreateNoMeters(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir)) {
            runner.withConfiguration(AutoConfigurations.of(BatonLockRegistryAutoConfiguration.class))
                    .withPropertyValues("baton.lock.registry-enabled=true")
                    .withPropertyValues("baton.connect-string=" + server.connectString(), "baton.metrics.detailed=true")
                    .withBean(MeterRegistry.class, SimpleMeterRegistry::new)
                    .withBean(Shop.class)
                    .run(context -> {
                        for (String key : List.of("order-1", "order-2", "invoices:1")) {
                            Lock lock = context.getBean(BatonLockRegistry.class).obtain(key);
                            lock.lock();
                            lock.unlock();
                        }
                        context.getBean(Shop.class).ship(7);

                        var holds = context.getBean(MeterRegistry.class).find("baton.lock.hold");
                        await("the listener runs later")
                                .atMost(Duration.ofSeconds(60))
                                .until(() -> holds.timers().stream()
                                                .mapToLong(Timer::count)
                                                .sum()
                                        == 4);
                        assertThat(holds.timers())
                                .extracting(timer -> timer.getId().getTag("lock"))
                                .containsExactlyInAnyOrder("other", "invoices", "orders");
                    });
        }
    }

    @Test
    void isOffByDefault() {
        runner.withBean(MeterRegistry.class, SimpleMeterRegistry::new)
                .withBean(ObservationRegistry.class, ObservationRegistry::create)
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .doesNotHaveBean(BatonClientCustomizer.class)
                        .doesNotHaveBean(LockListener.class));
    }

    @Test
    void worksWithoutRegistries() {
        runner.withPropertyValues("baton.metrics.detailed=true", "baton.tracing.enabled=true")
                .run(context -> assertThat(context).hasNotFailed().hasSingleBean(BatonClient.class));
        for (Class<?> missing : new Class<?>[] {MeterRegistry.class, RequestMetrics.class, Mutex.class}) {
            runner.withClassLoader(new FilteredClassLoader(missing))
                    .withPropertyValues("baton.metrics.detailed=true")
                    .run(context -> assertThat(context).hasNotFailed().hasSingleBean(BatonClient.class));
        }
    }

    @Test
    void backsOffForTheUsersLockListener() {
        LockListener own = new LockListener() {};
        runner.withPropertyValues("baton.metrics.detailed=true")
                .withBean(LockListener.class, () -> own)
                .run(context -> assertThat(context).getBean(LockListener.class).isSameAs(own));
    }
}
