package dev.baton.spring.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.scheduling.concurrent.ThreadPoolExecutorFactoryBean;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Checks that a task keeps its lock while its thread pool waits for it at shutdown. */
@Timeout(180)
class ShutdownOrderTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static TestServer server;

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
        ApplicationContextRunner runner = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(BatonAutoConfiguration.class, BatonRecipesAutoConfiguration.class))
                .withPropertyValues("baton.connect-string=" + server.connectString(), "baton.close-timeout=100ms")
                .withBean("pool", type, () -> pool);
        if (ownClient) {
            ClientOptions options = ClientOptions.of(server.connectString()).withCloseTimeout(Duration.ofMillis(100));
            runner = runner.withPropertyValues("baton.enabled=false")
                    .withBean("own", BatonClient.class, () -> BatonClient.connect(options));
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

    private static ExecutorService threadsOf(Executor pool) {
        if (pool instanceof ThreadPoolTaskExecutor executor) {
            return executor.getThreadPoolExecutor();
        }
        return pool instanceof ThreadPoolTaskScheduler scheduler
                ? scheduler.getScheduledExecutor()
                : (ExecutorService) pool;
    }
}
