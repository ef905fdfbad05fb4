package dev.baton.spring.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import reactor.core.publisher.Mono;

class ListenerCheckTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(BatonLockAutoConfiguration.class, BatonJobAutoConfiguration.class));

    static class AfterCommit {
        @ClusterLock(name = "index")
        @TransactionalEventListener
        public void on(String event) {}
    }

    static class AfterRollback {
        @ClusterLock(name = "index")
        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        public CompletableFuture<String> on(String event) {
            return CompletableFuture.completedFuture(event);
        }
    }

    static class Job {
        @ClusterScheduled(name = "index", cron = "@daily")
        @TransactionalEventListener(String.class)
        public void on() {}
    }

    @ParameterizedTest
    @ValueSource(classes = {AfterCommit.class, AfterRollback.class, Job.class})
    void aListenerThatWouldDropEveryEventFailsTheStart(Class<?> listener) {
        runner.withBean(listener)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOfSatisfying(
                                BatonConfigurationException.class,
                                e -> assertThat(e.action())
                                        .contains("@Async", "NOT_SUPPORTED", "the publisher holds the lock")));
    }

    @Async
    @TransactionalEventListener
    @Retention(RetentionPolicy.RUNTIME)
    @interface BackgroundListener {}

    static class Usable {
        @ClusterLock(name = "index")
        @BackgroundListener
        public void composed(String event) {}

        @ClusterLock(name = "index")
        @TransactionalEventListener
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void inNewTransaction(String event) {}

        @ClusterLock(name = "index")
        @TransactionalEventListener(fallbackExecution = true)
        public void alsoWithoutATransaction(String event) {}

        @ClusterLock(name = "index")
        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        public void whereThePublisherSeesAFailure(String event) {}

        @ClusterLock(name = "index")
        @TransactionalEventListener
        public Mono<Void> reactive(String event) {
            return Mono.empty();
        }
    }

    @Async
    static class AsyncClass extends AfterCommit {}

    @Async
    static class AsyncBase {
        @ClusterLock(name = "index")
        @TransactionalEventListener
        public void on(String event) {}
    }

    static class InheritsAsync extends AsyncBase {}

    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    static class Suspending {
        @ClusterLock(name = "index")
        @TransactionalEventListener
        public void on(String event) {}
    }

    @EnableAsync
    static class Asynchronous {}

    @Test
    void listenersThatCanTakeTheLockAreAccepted() {
        runner.withUserConfiguration(
                        Asynchronous.class, Usable.class, AsyncClass.class, InheritsAsync.class, Suspending.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void asyncWithoutEnableAsyncFailsTheStart() {
        runner.withBean(AsyncClass.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOfSatisfying(
                                BatonConfigurationException.class,
                                e -> assertThat(e.action()).contains("@EnableAsync")));
    }

    @Test
    void theApplicationMayDeclareTheAsyncProcessorItself() {
        runner.withBean("background", AsyncAnnotationBeanPostProcessor.class)
                .withBean(AsyncClass.class)
                .run(context -> assertThat(context).hasNotFailed());
    }
}
