package dev.baton.spring.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.event.ConnectionState;
import dev.baton.data.WatcherType;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.discovery.BatonDiscoveryAutoConfiguration;
import dev.baton.spring.metrics.BatonClientMetrics;
import dev.baton.spring.metrics.BatonMetricsAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;

/** Checks that a closed context leaves nothing behind on a client that outlives it. */
@BatonTest
@Timeout(180)
class SharedClientTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final String path = "/" + UUID.randomUUID();
    private final BatonClient client;
    private final BatonClient rival;
    private final ApplicationContextRunner empty = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(BatonRecipesAutoConfiguration.class))
            .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=0s");
    private final ApplicationContextRunner application;

    SharedClientTest(@ConnectString String servers, BatonClient rival) {
        this.client = BatonClient.connect(servers);
        this.rival = rival;
        application = empty.withInitializer(context -> context.getBeanFactory().registerSingleton("shared", client));
    }

    @AfterEach
    void close() {
        client.close();
    }

    private static ConditionFactory soon() {
        return await().pollInterval(Duration.ofMillis(5)).atMost(PATIENCE);
    }

    /** Blocks a new thread on the lock, which the rival must hold. */
    private Future<LockHandle> waitForLock(Duration timeout) {
        int before = rival.getChildren(path).names().size();
        FutureTask<LockHandle> wait = new FutureTask<>(
                () -> Mutex.on(client, path).tryAcquire(timeout).orElse(null));
        new Thread(wait).start();
        soon().until(() -> wait.isDone() || rival.getChildren(path).names().size() > before);
        return wait;
    }

    @Test
    @Tag("extended")
    void waitsAreUnlimitedAgainAfterTheShutdown() throws Exception {
        try (LockHandle busy = Mutex.on(rival, path).acquire(PATIENCE)) {
            Future<LockHandle> before = waitForLock(PATIENCE);
            application.run(context -> {});
            empty.withBean(BatonClient.class, () -> client, bean -> bean.setDestroyMethodName(""))
                    .run(context -> {});

            assertThat(waitForLock(Duration.ofMillis(1500)).get())
                    .as("timed out")
                    .isNull();
            busy.release();
            before.get().release();
        }
    }

    @Test
    @Tag("extended")
    void theLimitLastsUntilTheLastContextHasDestroyedItsLastBean() throws Exception {
        CompletableFuture<Future<LockHandle>> wait = new CompletableFuture<>();
        try (LockHandle busy = Mutex.on(rival, path).acquire(PATIENCE)) {
            application
                    .withBean(DisposableBean.class, () -> () -> {
                        application.run(overlapping -> {});
                        wait.complete(waitForLock(PATIENCE));
                        soon().until(wait.get()::isDone);
                    })
                    .run(context -> {});

            assertThatThrownBy(() -> wait.get().get(0, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(ClientClosedException.class);
        }
    }

    @Test
    void theMetersStopListening() {
        MeterRegistry registry = new SimpleMeterRegistry();
        application
                .withConfiguration(AutoConfigurations.of(BatonMetricsAutoConfiguration.class))
                .run(context -> context.getBean(BatonClientMetrics.class).bindTo(registry));
        CompletableFuture<Void> notified = new CompletableFuture<>();
        client.addConnectionStateListener(change -> {
            if (change.state() == ConnectionState.CLOSED) {
                notified.complete(null);
            }
        });

        client.close();

        assertThat(notified).succeedsWithin(PATIENCE);
        assertThat(registry.get("baton.client.state.changes")
                        .tag("state", "CLOSED")
                        .counter()
                        .count())
                .isZero();
    }

    @Test
    void discoveryWatchesTheRegistryOnlyWhileTheContextRuns() {
        application
                .withConfiguration(
                        AutoConfigurations.of(UtilAutoConfiguration.class, BatonDiscoveryAutoConfiguration.class))
                .withPropertyValues(
                        "baton.discovery.enabled=true",
                        "baton.discovery.register=false",
                        "baton.discovery.root=" + path)
                .run(context -> {
                    soon().until(this::isWatching);
                    context.stop();
                    context.start();
                    soon().until(this::isWatching);
                });

        soon().until(() -> !isWatching());
    }

    private boolean isWatching() {
        return client.checkWatches(path, WatcherType.PERSISTENT_RECURSIVE);
    }
}
