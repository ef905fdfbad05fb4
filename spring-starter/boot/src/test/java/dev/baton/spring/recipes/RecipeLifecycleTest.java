package dev.baton.spring.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.task.TaskRejectedException;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Checks that recipes work only while the application is ready and its thread pools accept tasks. */
@Timeout(180)
class RecipeLifecycleTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** The applications of this test must not change the log configuration of the other tests. */
    @BeforeAll
    static void keepLogConfiguration() {
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
    }

    @AfterAll
    static void forgetLogConfiguration() {
        System.clearProperty(LoggingSystem.SYSTEM_PROPERTY);
    }

    /** The start and stop events, in order. */
    private static final class Events extends CopyOnWriteArrayList<String> {
        private static final long serialVersionUID = 1L;

        void addWithPool(String event, ThreadPoolTaskScheduler pool) {
            try {
                pool.execute(() -> {});
                add(event + ", the pool is open");
            } catch (TaskRejectedException e) {
                add(event + ", the pool is closed");
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Pool {
        @Bean
        Events events() {
            return new Events();
        }

        /** Refuses tasks as soon as the context begins to close. */
        @Bean
        ThreadPoolTaskScheduler pool() {
            return new ThreadPoolTaskScheduler();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({BatonAutoConfiguration.class, BatonRecipesAutoConfiguration.class})
    static class WithLatch extends Pool {
        @Bean
        LeaderLatch latch(BatonClient client, Events events, ThreadPoolTaskScheduler pool) {
            LeaderLatch latch = LeaderLatch.on(client, "/leaders/reports");
            latch.addListener(
                    elected -> events.addWithPool("elected", pool), reason -> events.addWithPool("revoked", pool));
            return latch;
        }

        @Bean
        ApplicationRunner runner(BatonClient client, LeaderLatch latch, Events events) {
            return arguments -> {
                assertThat(client.awaitConnected(PATIENCE)).isTrue();
                for (int i = 0; i < 50; i++) {
                    // Allow a few round trips, after which a started latch would have created its znode.
                    client.sync("/");
                }
                events.add("runner, participants: " + latch.participants());
            };
        }
    }

    @Test
    void aLatchTakesPartOnlyWhileTheApplicationIsReady(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir)) {
            ConfigurableApplicationContext application =
                    run(WithLatch.class, "baton.connect-string=" + server.connectString());
            Events events = application.getBean(Events.class);
            await("the election").atMost(PATIENCE).until(() -> events.size() == 2);
            application.close();
            assertThat(events)
                    .containsExactly(
                            "runner, participants: []", "elected, the pool is open", "revoked, the pool is open");
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class WithRecipe extends Pool {
        @Bean
        RecipeLifecycle<String> recipe(Events events, ThreadPoolTaskScheduler pool) {
            return new RecipeLifecycle<>(
                    () -> {
                        events.addWithPool("started", pool);
                        return "a recipe";
                    },
                    recipe -> CompletableFuture.runAsync(() -> events.addWithPool("stopped", pool)));
        }

        @Bean
        ApplicationRunner runner(Events events) {
            return arguments -> events.add("runner");
        }
    }

    @Test
    void aRecipeStartsAfterTheRunnersAndEndsBeforeThePools() {
        ConfigurableApplicationContext application = run(WithRecipe.class);
        Events events = application.getBean(Events.class);
        RecipeLifecycle<?> lifecycle = application.getBean(RecipeLifecycle.class);
        assertThat(lifecycle.recipe()).get().isEqualTo("a recipe");
        application.close();
        assertThat(events).containsExactly("runner", "started, the pool is open", "stopped, the pool is open");
    }

    @Test
    void aContextThatStartsAgainCreatesANewRecipe() {
        try (ConfigurableApplicationContext application = run(WithRecipe.class)) {
            List<String> events = application.getBean(Events.class);
            application.stop();
            RecipeLifecycle<?> lifecycle = application.getBean(RecipeLifecycle.class);
            assertThat(lifecycle.recipe()).isEmpty();
            application.start();
            assertThat(events).hasSize(4).last().asString().startsWith("started");
        }
    }

    /**
     * A context without SpringApplication publishes no ready event, so it must start the recipe in its last lifecycle
     * phase.
     */
    @Test
    void aContextWithoutSpringApplicationStartsARecipeInItsLastPhase() {
        new ApplicationContextRunner()
                .withUserConfiguration(WithRecipe.class)
                .run(context -> assertThat(context.getBean(Events.class)).containsExactly("started, the pool is open"));
    }

    private static ConfigurableApplicationContext run(Class<?> application, String... properties) {
        return new SpringApplicationBuilder(application)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties(properties)
                .run();
    }
}
