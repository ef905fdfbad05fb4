package dev.baton.spring.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.lock.LockTemplate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanDefinitionCustomizer;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.scheduling.concurrent.ThreadPoolExecutorFactoryBean;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.testcontainers.lifecycle.Startable;

/** Checks that a task keeps its lock while its thread pool waits for it at shutdown. */
@Timeout(180)
class ShutdownOrderTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static TestServer server;

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(BatonAutoConfiguration.class, BatonRecipesAutoConfiguration.class))
            .withPropertyValues("baton.connect-string=" + server.connectString(), "baton.close-timeout=100ms");

    @BeforeAll
    static void start(@TempDir Path dir) {
        server = TestServer.start(dir);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"executor,false", "scheduler,false", "factory bean,false", "executor,true"})
    void theClientClosesAfterAPoolThatWasCreatedBeforeIt(String kind, boolean ownClient) throws Exception {
        ExecutorConfigurationSupport pool = switch (kind) {
            case "executor" -> new ThreadPoolTaskExecutor();
            case "scheduler" -> new ThreadPoolTaskScheduler();
            default -> new ThreadPoolExecutorFactoryBean();
        };
        pool.setWaitForTasksToCompleteOnShutdown(true);
        pool.setAwaitTerminationSeconds(120);
        @SuppressWarnings("unchecked")
        Class<Object> type = (Class<Object>) (Class<?>) pool.getClass();
        ApplicationContextRunner runner = application.withBean("pool", type, () -> pool);
        if (ownClient) {
            ClientOptions options = ClientOptions.of(server.connectString()).withCloseTimeout(Duration.ofMillis(100));
            runner = runner.withPropertyValues("baton.enabled=false")
                    .withBean(
                            "own",
                            BatonClient.class,
                            () -> BatonClient.connect(options),
                            bean -> bean.setDependsOn("pool"));
        }
        CompletableFuture<Boolean> heldToTheEnd = new CompletableFuture<>();
        runner.run(context -> {
            LockHandle lock =
                    Mutex.on(context.getBean(BatonClient.class), "/lock").acquire(PATIENCE);
            ExecutorService threads = threadsOf(context.getBean("pool", Executor.class));
            threads.execute(() -> {
                try (lock) {
                    await().atMost(PATIENCE).until(threads::isShutdown);
                    heldToTheEnd.complete(lock.isHeld());
                }
            });
        });
        assertThat(heldToTheEnd.get(60, TimeUnit.SECONDS)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aLockOutlivesTheContextOnlyIfItsTaskDoes(boolean outlives) {
        String name = "outlives-" + outlives;
        CompletableFuture<Void> result = new CompletableFuture<>();
        application
                .withConfiguration(AutoConfigurations.of(BatonLockAutoConfiguration.class))
                .withPropertyValues("baton.close-timeout=" + (outlives ? "100ms" : "60s"))
                .run(context -> {
                    var unused = context.getBean(LockTemplate.class).call(name, () -> result);
                    if (!outlives) {
                        result.complete(null);
                    }
                });

        try (BatonClient next = BatonClient.connect(server.connectString())) {
            assertThat(Mutex.on(next, "/locks/" + name).tryAcquire().isEmpty()).isEqualTo(outlives);
        }
    }

    record Container(Runnable onStop) implements Startable {
        @Override
        public void start() {}

        @Override
        public void stop() {
            onStop.run();
        }
    }

    @Test
    void theOtherBeansKeepTheirOrderAndTheServersOutliveTheClient() {
        AtomicReference<BatonClient> client = new AtomicReference<>();
        List<String> destroyed = new ArrayList<>();
        Function<String, Runnable> log = name ->
                () -> destroyed.add(name + (client.get().state() == ConnectionState.CLOSED ? " after" : " before"));
        ThreadPoolTaskExecutor pool = new ThreadPoolTaskExecutor() {
            @Override
            public void destroy() {
                log.apply("pool").run();
                super.destroy();
            }
        };
        application
                .withBean("service", DisposableBean.class, () -> log.apply("service")::run)
                .withBean("network", DisposableBean.class, () -> log.apply("network")::run)
                .withBean(
                        Container.class,
                        () -> new Container(log.apply("container")),
                        dependsOn("network"),
                        bean -> bean.setDestroyMethodName("stop"))
                .withBean("pool", ThreadPoolTaskExecutor.class, () -> pool)
                .withBean("tunnel", DisposableBean.class, () -> log.apply("tunnel")::run)
                .withBean("flusher", DisposableBean.class, () -> log.apply("flusher")::run)
                .withBean(BatonClient.class, () -> BatonClient.connect(server.connectString()), dependsOn("tunnel"))
                .run(context -> client.set(context.getBean(BatonClient.class)));
        assertThat(destroyed)
                .containsExactly(
                        "flusher before",
                        "pool before",
                        "service before",
                        "tunnel after",
                        "container after",
                        "network after");
    }

    private static BeanDefinitionCustomizer dependsOn(String name) {
        return bean -> bean.setDependsOn(name);
    }

    @Test
    @Tag("extended")
    void aWaitForALockCannotHoldUpTheShutdownButHoldersKeepTheirLocks() throws Exception {
        ExecutorService threads = Executors.newSingleThreadExecutor();
        List<Throwable> failures = new ArrayList<>();
        CompletableFuture<Boolean> heldToTheEnd = new CompletableFuture<>();
        try (BatonClient rival = BatonClient.connect(server.connectString());
                LockHandle busy = Mutex.on(rival, "/busy").acquire(PATIENCE)) {
            application
                    .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=200ms")
                    .withBean(DisposableBean.class, () -> () -> {
                        threads.shutdown();
                        threads.awaitTermination(120, TimeUnit.SECONDS);
                    })
                    .run(context -> {
                        BatonClient client = context.getBean(BatonClient.class);
                        LockHandle held = Mutex.on(client, "/held").acquire(PATIENCE);
                        threads.execute(() -> {
                            // One wait begins before the shutdown, and one during it.
                            failures.add(
                                    catchThrowable(Mutex.on(client, "/busy").asJavaLock()::lock));
                            failures.add(
                                    catchThrowable(Mutex.on(client, "/busy").asJavaLock()::lock));
                            await().atMost(PATIENCE).until(() -> participants(rival) == 1);
                            heldToTheEnd.complete(held.isHeld());
                        });
                        await().atMost(PATIENCE).until(() -> participants(rival) == 2);
                    });
            assertThat(heldToTheEnd).isCompletedWithValue(true);
            assertThat(failures).hasSize(2).hasOnlyElementsOfType(ClientClosedException.class);
        } finally {
            threads.shutdownNow();
        }
    }

    private static int participants(BatonClient client) {
        return client.exists("/busy").orElseThrow().numChildren();
    }

    private static ExecutorService threadsOf(Executor pool) {
        if (pool instanceof ThreadPoolTaskExecutor executor) {
            return executor.getThreadPoolExecutor();
        }
        return pool instanceof ThreadPoolTaskScheduler scheduler
                ? scheduler.getScheduledExecutor()
                : (ExecutorService) pool;
    }
}
