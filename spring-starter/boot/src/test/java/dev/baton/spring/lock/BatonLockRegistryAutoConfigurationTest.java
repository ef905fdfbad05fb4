package dev.baton.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.recipes.lock.GaveUpReason;
import dev.baton.recipes.lock.LockListener;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

class BatonLockRegistryAutoConfigurationTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(BatonAutoConfiguration.class, BatonLockRegistryAutoConfiguration.class))
            .withPropertyValues("baton.lock.registry-enabled=true")
            .withPropertyValues("baton.connect-string=127.0.0.1:1", "baton.close-timeout=100ms");

    @Test
    void createsARegistry() {
        runner.run(
                context -> assertThat(context.getBean(BatonLockRegistry.class).pathOfKey("x"))
                        .isEqualTo("/locks/x"));
    }

    @Test
    void readsTheRootFromAProperty() {
        runner.withPropertyValues("baton.lock.root=/SpringIntegration-LockRegistry")
                .run(context -> assertThat(
                                context.getBean(BatonLockRegistry.class).pathOfKey("x"))
                        .isEqualTo("/SpringIntegration-LockRegistry/x"));
    }

    @Test
    void aListenerObservesItsLocks() {
        CompletableFuture<String> told = new CompletableFuture<>();
        LockListener listener = new LockListener() {
            @Override
            public void onGaveUp(String path, Duration waited, GaveUpReason reason) {
                told.complete(path + " " + reason);
            }
        };
        runner.withBean(LockListener.class, () -> listener).run(context -> {
            FencedRegistryLock lock = context.getBean(BatonLockRegistry.class).obtain("x");
            assertThat(lock.tryLock(50, TimeUnit.MILLISECONDS)).isFalse();
            assertThat(told.get(60, TimeUnit.SECONDS)).isEqualTo("/locks/x TIMEOUT");
        });
    }

    @Test
    void aWrongRootNamesItsProperty() {
        runner.withPropertyValues("baton.lock.root=locks").run(context -> {
            assertThat(context).hasFailed();
            assertThat(context.getStartupFailure()).hasStackTraceContaining("baton.lock.root=locks");
        });
    }

    @Test
    void needsSpringIntegrationOnTheClassPath() {
        runner.withClassLoader(new FilteredClassLoader(LockRegistry.class))
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(BatonClient.class)
                        .doesNotHaveBean(BatonLockRegistryAutoConfiguration.class));
    }

    @Test
    void needsRecipesOnTheClassPath() {
        runner.withClassLoader(new FilteredClassLoader(Mutex.class))
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(BatonClient.class)
                        .doesNotHaveBean(BatonLockRegistryAutoConfiguration.class));
    }

    @Test
    void needsTheClientOnTheClassPath() {
        runner.withClassLoader(new FilteredClassLoader(BatonClient.class))
                .run(context ->
                        assertThat(context).hasNotFailed().doesNotHaveBean(BatonLockRegistryAutoConfiguration.class));
    }

    @Test
    void needsAClientInTheContext() {
        runner.withPropertyValues("baton.enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(LockRegistry.class));
    }

    @Test
    void needsAPrimaryClientAmongSeveral() {
        runner.withUserConfiguration(TwoClients.class)
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(LockRegistry.class));
    }

    @Configuration(proxyBeanMethods = false)
    static class TwoClients {
        @Bean
        BatonClient left() {
            return BatonClient.connect(ClientOptions.of("127.0.0.1:1").withCloseTimeout(Duration.ofMillis(100)));
        }

        @Bean
        BatonClient right() {
            return BatonClient.connect(ClientOptions.of("127.0.0.1:1").withCloseTimeout(Duration.ofMillis(100)));
        }
    }

    @Test
    void openInViewNeedsAnExplicitChoice() {
        ApplicationContextRunner web = runner.withBean("openEntityManagerInViewInterceptor", Object.class);

        web.run(context -> assertThat(context).getFailure().hasStackTraceContaining("spring.jpa.open-in-view"));
        web.withPropertyValues("spring.jpa.open-in-view=true")
                .run(context -> assertThat(context).hasSingleBean(LockRegistry.class));
    }

    @Test
    void canBeDisabled() {
        runner.withPropertyValues("baton.lock.registry-enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(LockRegistry.class));
    }

    @Test
    void backsOffForTheUsersRegistry() {
        runner.withBean(DefaultLockRegistry.class)
                .run(context ->
                        assertThat(context).hasSingleBean(LockRegistry.class).doesNotHaveBean(BatonLockRegistry.class));
    }
}
