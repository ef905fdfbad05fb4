package dev.baton.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.testing.BatonTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.MapPropertySource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Checks {@link ClusterLock} with result types that are known only at call time, and with calls that do not
 * wait.
 */
@BatonTest
@SpringBootTest(classes = LockedResultsTest.Application.class)
@Timeout(180)
class LockedResultsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @ImportAutoConfiguration({BatonAutoConfiguration.class, BatonLockAutoConfiguration.class})
    @Import(Service.class)
    static class Application {}

    public static class Service {
        @ClusterLock(name = "any", key = "#key")
        public <T> T call(Object key, Supplier<T> work) {
            return work.get();
        }

        @ClusterLock(name = "${lock.name:first}")
        public FencedLease named() {
            return CurrentLease.get();
        }

        @ClusterLock(name = "any", key = "#key")
        public CompletableFuture<String> future(String key, CompletableFuture<String> work) {
            return work;
        }

        @ClusterLock(name = "write")
        @Transactional
        public Mono<String> write() {
            return Mono.just("wrote");
        }

        @ClusterLock(name = "any", key = "#key", timeout = "20s")
        public <T> Mono<T> mono(String key, Supplier<Mono<T>> work) {
            return work.get();
        }

        @ClusterLock(name = "any", key = "#key", timeout = "20s")
        public <T> Flux<T> flux(String key, Supplier<Flux<T>> work) {
            return work.get();
        }

        @ClusterLock(name = "any", key = "#key", timeout = "${lock.timeout:50ms}")
        public Mono<String> impatientMono(String key) {
            return Mono.just("done");
        }
    }

    @Autowired
    private Service service;

    @Autowired
    private BatonClient client;

    @Autowired
    private ConfigurableApplicationContext application;

    @BeforeEach
    void awaitSession() {
        client.sync("/");
    }

    @AfterEach
    void resetProperties() {
        application.getEnvironment().getPropertySources().remove("changed");
    }

    private void set(String property, String value) {
        application
                .getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("changed", Map.of(property, value)));
    }

    private Mutex mutex(String key) {
        return Mutex.on(client, "/locks/any:" + key);
    }

    private void awaitFree(String key) {
        await("the release")
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(30))
                .until(() -> mutex(key).participants().isEmpty());
    }

    private static String thread() {
        return Thread.currentThread().getName();
    }

    /**
     * A reactive method must run with its application's class loader. Applications that share Reactor's jar also share
     * its threads, which keep the class loader of their first user.
     */
    @Test
    void aReactiveMethodAndItsCallerContinueWithTheClassLoaderOfTheirApplication() {
        ClassLoader loader = new FilteredClassLoader("nothing");
        Supplier<ClassLoader> current = () -> Thread.currentThread().getContextClassLoader();
        service.mono("loader", Mono::empty).block(PATIENCE);

        new ApplicationContextRunner()
                .withClassLoader(loader)
                .withBean(BatonConnectionDetails.class, () -> application.getBean(BatonConnectionDetails.class))
                .withUserConfiguration(Application.class)
                .run(second -> {
                    Mono<List<ClassLoader>> seen = second.getBean(Service.class)
                            .mono("loader", () -> Mono.just(current.get()))
                            .map(inside -> List.of(inside, current.get()));
                    assertThat(seen.block(PATIENCE)).containsOnly(loader);
                });
    }

    @Test
    void aChangedPropertyDoesNotRenameALock() {
        set("lock.name", "second");

        assertThat(((LockHandle) service.named()).participantPath()).startsWith("/locks/first/");
    }

    @Test
    void anUndeclaredPublisherIsRejected() {
        assertThatThrownBy(() -> service.call("undeclared", () -> Mono.just("later")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("Declare the return type");
        awaitFree("undeclared");
    }

    @Test
    void aFutureThatTheCallerHasCancelledStillReleasesTheLock() {
        CompletableFuture<String> work = new CompletableFuture<>();

        service.future("cancelled", work).cancel(true);
        assertThat(mutex("cancelled").tryAcquire()).as("while the work runs").isEmpty();

        work.complete("done");
        awaitFree("cancelled");
    }

    @Test
    void aTimeoutOfZeroDoesNotWait() throws InterruptedException {
        AtomicInteger runs = new AtomicInteger();
        DocumentedBusyLock catalog = (DocumentedBusyLock) application
                .getAutowireCapableBeanFactory()
                .initializeBean(new DocumentedBusyLock(runs::incrementAndGet), "catalog");
        LockHandle other = Mutex.on(client, "/locks/reindex").acquire(PATIENCE);

        assertThatExceptionOfType(LockNotAcquiredException.class)
                .isThrownBy(catalog::reindex)
                .withMessageContaining("another caller holds it")
                .satisfies(e -> assertThat(new DocumentedBusyLock.LockErrors()
                                .notAcquired(e)
                                .getStatus())
                        .isEqualTo(409));

        other.releaseAsync().join();
        for (int i = 0; i < 20; i++) {
            catalog.reindex(); // must not mistake the previous call's znode for another holder
        }
        assertThat(runs).hasValue(20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0s", "50ms"})
    void aPublisherReportsABusyLockOffTheCallbackThread(String timeout) throws InterruptedException {
        set("lock.timeout", timeout);
        LockHandle other = mutex("busy").acquire(PATIENCE);

        String outcome = service.impatientMono("busy")
                .onErrorResume(LockNotAcquiredException.class, e -> Mono.just(thread() + " busy=" + e.isBusy()))
                .block(PATIENCE);
        other.releaseAsync().join();

        assertThat(outcome).doesNotContain("baton").endsWith("busy=true");
    }

    @Test
    void aPublisherReleasesTheLockBeforeItCompletes() {
        set("lock.timeout", "0s");

        assertThat(service.impatientMono("repeated").repeat(19).count().block(PATIENCE))
                .isEqualTo(20);
    }

    @Test
    void noUserCodeRunsOnTheCallbackThread() {
        List<String> threads = new CopyOnWriteArrayList<>();

        service.mono("thread", () -> {
                    threads.add("method " + thread());
                    return Mono.fromCallable(() -> threads.add("operator " + thread()));
                })
                .doOnNext(value -> threads.add("caller " + thread()))
                .thenMany(service.flux("thread", () -> Flux.just(1).doOnNext(one -> threads.add("flux " + thread()))))
                .doOnNext(value -> threads.add("next " + thread()))
                .doOnComplete(() -> threads.add("completion " + thread()))
                .blockLast(PATIENCE);

        assertThat(threads).hasSize(6).noneMatch(thread -> thread.contains("baton"));
    }

    @Test
    void aLostLockCancelsThePublisherOffTheCallbackThread() throws Exception {
        CompletableFuture<LockHandle> held = new CompletableFuture<>();
        CompletableFuture<String> cancelled = new CompletableFuture<>();
        CompletableFuture<String> outcome = service.mono("lost", () -> {
                    LockHandle lock = (LockHandle) CurrentLease.get();
                    return Mono.<String>never()
                            .doOnRequest(demand -> held.complete(lock))
                            .doOnCancel(() -> cancelled.complete(thread()));
                })
                .onErrorResume(LockLostException.class, e -> Mono.just(thread()))
                .toFuture();

        client.delete(held.get().participantPath());

        assertThat(outcome.get()).doesNotContain("baton");
        assertThat(cancelled.get(20, TimeUnit.SECONDS)).isEqualTo("baton-cancel"); // which serves only this call
    }

    @Test
    void operatorsFindTheLeaseInTheContextAndTheCallerDoesNot() {
        List<Long> tokens = service.flux(
                        "context",
                        () -> Flux.concat(
                                Mono.fromCallable(CurrentLease::fencingToken),
                                Mono.delay(Duration.ofMillis(1))
                                        .then(Mono.deferContextual(context -> Mono.just(
                                                context.get(FencedLease.class).fencingToken())))))
                .doOnNext(token -> assertThatThrownBy(CurrentLease::get).isInstanceOf(IllegalStateException.class))
                .collectList()
                .block(PATIENCE);

        assertThat(tokens).hasSize(2).containsOnly(tokens.get(0));
    }

    @Test
    void aPublisherCanCallMethodsWithTheSameLock() {
        Mono<String> inner = service.mono("nested", () -> Mono.just("inner"));

        assertThat(service.mono("nested", () -> Mono.delay(Duration.ofMillis(1)).then(inner))
                        .block(PATIENCE))
                .isEqualTo("inner");
        assertThat(service.<String>call(
                        "nested",
                        () -> service.mono("nested", () -> Mono.just("inner")).block(PATIENCE)))
                .isEqualTo("inner");
        awaitFree("nested");
    }

    @Test
    void aCancelledPublisherKeepsTheLockWhileItsCodeRuns() throws Exception {
        CompletableFuture<FencedLease> running = new CompletableFuture<>();
        CompletableFuture<String> finish = new CompletableFuture<>();
        Disposable subscription = service.mono("running", () -> {
                    FencedLease lease = CurrentLease.get();
                    return Mono.fromCallable(() -> {
                        running.complete(lease);
                        return finish.join();
                    });
                })
                .subscribe();
        FencedLease lease = running.get();

        subscription.dispose();
        boolean held = lease.isHeld();
        finish.complete("done");

        assertThat(held).isTrue();
        awaitFree("running");
    }

    @Test
    void aCancellationAtAnyMomentLeavesNoLockBehind() {
        for (int i = 0; i < 100; i++) {
            Disposable subscription = service.mono("race", Mono::never).subscribe();
            CompletableFuture.runAsync(
                            subscription::dispose, CompletableFuture.delayedExecutor(i * 30L, TimeUnit.MICROSECONDS))
                    .join();
        }

        awaitFree("race");
    }

    @Test
    void aReactiveTransactionOfTheCallerIsRejected() {
        Mono<String> inTransaction = TransactionalOperator.create(new EmptyTransactions())
                .transactional(service.mono("transaction", () -> Mono.just("ran")));

        assertThatThrownBy(() -> inTransaction.block(PATIENCE))
                .hasMessageContaining("Service.mono is called in a transaction");
    }

    @Test
    void aReadOnlyReactiveTransactionOfTheCallerIsRejectedOnlyByAMethodThatWrites() {
        DefaultTransactionDefinition definition = new DefaultTransactionDefinition();
        definition.setReadOnly(true);
        TransactionalOperator readOnly = TransactionalOperator.create(new EmptyTransactions(), definition);

        assertThat(readOnly.transactional(service.mono("read-only", () -> Mono.just("ran")))
                        .block(PATIENCE))
                .isEqualTo("ran");
        assertThatThrownBy(() -> readOnly.transactional(service.write()).block(PATIENCE))
                .hasMessageContaining("would join a read-only transaction");
    }

    static final class EmptyTransactions extends AbstractReactiveTransactionManager {
        @Override
        protected Object doGetTransaction(TransactionSynchronizationManager manager) {
            return this;
        }

        @Override
        protected Mono<Void> doBegin(
                TransactionSynchronizationManager manager, Object transaction, TransactionDefinition definition) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.empty();
        }
    }
}
