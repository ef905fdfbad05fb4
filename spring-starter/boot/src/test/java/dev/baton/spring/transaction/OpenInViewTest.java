package dev.baton.spring.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.lock.LockTemplate;
import dev.baton.spring.shedlock.BatonLockProvider;
import dev.baton.testing.EmbeddedBaton;
import jakarta.persistence.EntityManager;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

class OpenInViewTest {
    private final ApplicationContextRunner web = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(BatonLockAutoConfiguration.class))
            .withBean("openEntityManagerInViewInterceptor", Object.class);

    static class Locked {
        @ClusterLock(name = "account")
        public void deposit() {}
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLockedMethodNeedsAnExplicitChoice(boolean lazy) {
        ApplicationContextRunner locked = web.withBean(Locked.class, Locked::new, bean -> bean.setLazyInit(lazy));
        locked.run(context -> assertThat(context).getFailure().hasStackTraceContaining("spring.jpa.open-in-view"));
        locked.withPropertyValues("spring.jpa.open-in-view=true")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void falseComesTooLateAfterAnAotBuild() {
        ApplicationContextRunner locked = web.withBean(Locked.class);
        // Switch only after the configuration classes have been read, as the generated code would have it.
        ApplicationContextRunner built = locked.withInitializer(context ->
                        context.addBeanFactoryPostProcessor(beans -> System.setProperty("spring.aot.enabled", "true")))
                .withSystemProperties("spring.aot.enabled=false");
        built.withPropertyValues("spring.jpa.open-in-view=false")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("AOT"));
        built.withPropertyValues("spring.jpa.open-in-view=true")
                .run(context -> assertThat(context).hasNotFailed());
        // Without AOT, an interceptor of that name is the application's own choice.
        locked.withPropertyValues("spring.jpa.open-in-view=false")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void aLockOfTheRecipesNeedsTheChoiceOnlyInARequest() {
        try (EmbeddedBaton server = EmbeddedBaton.start()) {
            ApplicationContextRunner connected =
                    web.withBean(BatonClient.class, () -> BatonClient.connect(server.connectString()));
            connected.run(context -> {
                for (Runnable lock : locksOf(context.getBean(BatonClient.class))) {
                    lock.run();
                    assertThatThrownBy(() -> inRequest(lock))
                            .isInstanceOf(IllegalStateException.class)
                            .hasMessageContaining("Set spring.jpa.open-in-view=false");
                }
            });
            connected.withPropertyValues("spring.jpa.open-in-view=true").run(context -> {
                for (Runnable lock : locksOf(context.getBean(BatonClient.class))) {
                    assertThatCode(() -> inRequest(lock)).doesNotThrowAnyException();
                }
            });
        }
    }

    private static List<Runnable> locksOf(BatonClient client) {
        var task = new LockConfiguration(Instant.now(), "report", Duration.ofMinutes(1), Duration.ZERO);
        var shedLock = new BatonLockProvider(client, "/shedlock");
        return List.of(
                () -> Mutex.on(client, "/locks/account")
                        .tryAcquire()
                        .orElseThrow()
                        .release(),
                () -> shedLock.lock(task).orElseThrow().unlock());
    }

    /** Binds an entity manager to the thread, as Spring's interceptor does. */
    private static void inRequest(Runnable work) {
        var entities = (EntityManager) Proxy.newProxyInstance(
                EntityManager.class.getClassLoader(), new Class<?>[] {EntityManager.class}, (_, _, _) -> null);
        TransactionSynchronizationManager.bindResource("factory", new EntityManagerHolder(entities));
        try {
            work.run();
        } finally {
            TransactionSynchronizationManager.unbindResource("factory");
        }
    }

    @Test
    void anApplicationWithoutALockedMethodStartsButCannotLockInCode() {
        web.run(context -> {
            LockTemplate locks = context.getBean(LockTemplate.class);
            for (int call = 0; call < 2; call++) {
                assertThatThrownBy(() -> locks.run("account", () -> {}))
                        .hasMessageContaining("Set spring.jpa.open-in-view=false");
            }
        });
        web.withPropertyValues("spring.jpa.open-in-view=true")
                .run(context -> assertThatThrownBy(
                                () -> context.getBean(LockTemplate.class).run("account", () -> {}))
                        .hasMessageContaining("there is no BatonClient"));
    }
}
