package dev.baton.spring.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.TransactionExecutionListener;

class AnnotationsWithoutServerTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    BatonAutoConfiguration.class,
                    BatonJobAutoConfiguration.class,
                    BatonLeaderAutoConfiguration.class,
                    BatonLockAutoConfiguration.class,
                    BatonQueueAutoConfiguration.class))
            .withPropertyValues(
                    "baton.connect-string=127.0.0.1:1",
                    "baton.close-timeout=100ms",
                    "baton.scope=shop",
                    "baton.election.first-result-timeout=50ms");

    static class Shop {
        @ClusterLock(name = "orders", timeout = "50ms")
        public void ship() {
            throw new AssertionError("must not run");
        }

        @LeaderOnly("billing")
        public void bill() {
            throw new AssertionError("must not run");
        }

        @ClusterScheduled(name = "clean-up", cron = "* * * * * *")
        public void cleanUp() {
            throw new AssertionError("must not run");
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void withoutAServerNothingRuns(CapturedOutput output) {
        runner.withBean(Shop.class).run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.bill();
            shop.bill();
            assertThat(output).containsOnlyOnce("skipping Shop.bill");
            assertThatExceptionOfType(LockNotAcquiredException.class)
                    .isThrownBy(shop::ship)
                    .withMessageContaining("Shop.ship did not run because it could not acquire the lock /locks/orders")
                    .matches(e -> !e.isBusy(), "is not busy");
        });
    }

    @Test
    void withoutAClientNothingRuns() {
        runner.withPropertyValues("baton.enabled=false").withBean(Shop.class).run(context -> {
            assertThat(context).hasNotFailed().doesNotHaveBean(BatonClient.class);
            Shop shop = context.getBean(Shop.class);
            shop.bill();
            assertThatExceptionOfType(IllegalStateException.class)
                    .isThrownBy(shop::ship)
                    .withMessageContaining("there is no BatonClient");
        });
    }

    @Test
    void locksFollowTheRootOfTheRegistry() {
        runner.withPropertyValues("baton.lock.root=/elsewhere")
                .withBean(Shop.class)
                .run(context -> assertThatExceptionOfType(LockNotAcquiredException.class)
                        .isThrownBy(context.getBean(Shop.class)::ship)
                        .withMessageContaining("/elsewhere/orders"));
    }

    @Test
    void needsTheClientAndTheRecipes() {
        for (Class<?> missing : new Class<?>[] {BatonClient.class, Mutex.class}) {
            runner.withClassLoader(new FilteredClassLoader(missing))
                    .run(context ->
                            assertThat(context).hasNotFailed().doesNotHaveBean(BatonLockAutoConfiguration.class));
        }
    }

    @Test
    void worksWithoutTransactions() {
        runner.withClassLoader(new FilteredClassLoader(TransactionExecutionListener.class))
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(BatonLockAutoConfiguration.class)
                        .doesNotHaveBean("batonTransactionGuard"));
    }
}
