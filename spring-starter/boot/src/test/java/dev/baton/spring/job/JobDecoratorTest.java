package dev.baton.spring.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.recipes.scheduler.JobContext;
import dev.baton.recipes.scheduler.JobControl;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.task.ThreadPoolTaskSchedulerCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.task.TaskDecorator;
import reactor.core.publisher.Mono;

/** Checks the thread and the context in which a job runs, which Spring Boot's settings for {@code @Scheduled} choose. */
@BatonTest
@Timeout(180)
class JobDecoratorTest {
    private static final ScopedValue<String> USER = ScopedValue.newInstance();
    private static final String TEN_YEARS = "3650d";

    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final ApplicationContextRunner runner;

    JobDecoratorTest(@ConnectString String servers) {
        runner = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        BatonAutoConfiguration.class,
                        BatonJobAutoConfiguration.class,
                        BatonLockAutoConfiguration.class,
                        TaskSchedulingAutoConfiguration.class))
                .withBean(Jobs.class, () -> new Jobs(seen))
                .withPropertyValues("baton.connect-string=" + servers, "baton.scope=" + UUID.randomUUID());
    }

    static class Jobs {
        private final List<String> seen;

        Jobs(List<String> seen) {
            this.seen = seen;
        }

        @ClusterScheduled(name = "user", fixedDelayString = TEN_YEARS)
        public void noteUser() {
            seen.add(USER.orElse("nobody"));
        }

        @ClusterScheduled(name = "thread", fixedDelayString = TEN_YEARS)
        public void noteThread() {
            note();
        }

        @ClusterScheduled(name = "mono", fixedDelayString = TEN_YEARS)
        public Mono<Void> noteThreadOnSubscription() {
            return Mono.fromRunnable(this::note);
        }

        private void note() {
            seen.add(USER.orElse("nobody") + ", virtual="
                    + Thread.currentThread().isVirtual());
        }

        @ClusterScheduled(name = "retried", fixedDelayString = TEN_YEARS, maxAttempts = "2", backoff = "1ms")
        public void failOnce(JobContext run) throws IOException {
            seen.add(USER.orElse("nobody"));
            if (run.attempt() == 1) {
                throw new IOException("no paper");
            }
        }
    }

    private record Appending(String word, int order) implements TaskDecorator, Ordered {
        @Override
        public Runnable decorate(Runnable task) {
            return () -> ScopedValue.where(USER, USER.orElse("") + word).run(task);
        }

        @Override
        public int getOrder() {
            return order;
        }
    }

    private ApplicationContextRunner decoratedBy(TaskDecorator decorator) {
        return runner.withBean("asSystem", TaskDecorator.class, () -> decorator);
    }

    /** Starts a run, and returns the first of its attempts when they have all ended. */
    private static JobRun run(ApplicationContext context, String name, int attempts) {
        JobControl job = context.getBean(BatonJobRegistry.class).get(name);
        job.runNow();
        return await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(60))
                .until(
                        () -> job.status().history(),
                        runs -> runs.size() == attempts && runs.getFirst().outcome() != JobOutcome.RUNNING)
                .getLast();
    }

    @ParameterizedTest
    @CsvSource({"thread, false", "thread, true", "mono, false", "mono, true"})
    void aRunIsDecoratedOnEitherKindOfThread(String job, boolean virtual) {
        decoratedBy(new Appending("system", 0))
                .withPropertyValues("spring.threads.virtual.enabled=" + virtual)
                .run(context -> {
                    assertThat(run(context, job, 1).outcome()).isEqualTo(JobOutcome.DONE);
                    assertThat(seen).containsExactly("system, virtual=" + virtual);
                });
    }

    @Test
    void severalDecoratorsNestAsForSpringsScheduler() {
        runner.withBean("outer", TaskDecorator.class, () -> new Appending("system", 2))
                .withBean("inner", TaskDecorator.class, () -> new Appending(" of acme", 1))
                .run(context -> {
                    run(context, "user", 1);
                    assertThat(seen).containsExactly("system of acme");
                });
    }

    @Test
    void aCustomizerOfTheSchedulerCanReplaceADecoratorThatIsMeantForRequests() {
        decoratedBy(task -> {
                    throw new IllegalStateException("no request");
                })
                .withBean(
                        ThreadPoolTaskSchedulerCustomizer.class,
                        () -> scheduler -> scheduler.setTaskDecorator(task -> task))
                .run(context -> assertThat(run(context, "user", 1).outcome()).isEqualTo(JobOutcome.DONE));
    }

    @Test
    void aDirectCallKeepsTheContextOfItsCaller() {
        decoratedBy(new Appending("system", 0)).run(context -> {
            ScopedValue.where(USER, "alice").run(context.getBean(Jobs.class)::noteUser);
            assertThat(seen).containsExactly("alice");
        });
    }

    @Test
    void eachAttemptIsDecoratedUnderItsLease() {
        decoratedBy(task -> new Appending("attempt " + ((JobContext) CurrentLease.get()).attempt(), 0).decorate(task))
                .run(context -> {
                    assertThat(run(context, "retried", 2).message()).startsWith("java.io.IOException: no paper");
                    assertThat(seen).containsExactly("attempt 1", "attempt 2");
                });
    }

    @Test
    void anExceptionThatTheDecoratorSwallowsStillFailsTheAttempt() {
        decoratedBy(task -> () -> {
                    try {
                        task.run();
                    } catch (RuntimeException e) {
                        seen.add("caught");
                    }
                })
                .run(context -> {
                    assertThat(run(context, "retried", 2).message()).contains("no paper");
                    assertThat(seen).containsExactly("nobody", "caught", "nobody");
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"while decorating", "before", "after"})
    void aDecoratorThatThrowsFailsTheAttemptAndIsNamed(String when) {
        decoratedBy(task -> {
                    failIf(when.equals("while decorating"));
                    return () -> {
                        failIf(when.equals("before"));
                        task.run();
                        failIf(when.equals("after"));
                    };
                })
                .run(context -> {
                    JobRun run = run(context, "user", 1);
                    assertThat(run.outcome()).isEqualTo(JobOutcome.FAILED);
                    assertThat(run.message())
                            .contains("asSystem", "no request", when.equals("after") ? "after" : "before");
                    assertThat(seen).hasSize(when.equals("after") ? 1 : 0);
                });
    }

    private static void failIf(boolean condition) {
        if (condition) {
            throw new IllegalStateException("no request");
        }
    }

    @Test
    void aDecoratorThatDoesNotRunTheJobOnItsThreadFailsTheAttempt() {
        CompletableFuture<Runnable> handedOver = new CompletableFuture<>();
        decoratedBy(task -> () -> handedOver.complete(task)).run(context -> {
            JobRun run = run(context, "user", 1);
            assertThat(run.outcome()).isEqualTo(JobOutcome.FAILED);
            assertThat(run.message()).contains("asSystem", "did not run");

            assertThatThrownBy(handedOver.join()::run).hasMessageContaining("asSystem");
            assertThat(seen).isEmpty();
        });
    }
}
