package dev.baton.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.queue.RetryingItem;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.spring.TestServer;
import dev.baton.spring.actuator.BatonEndpoint;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.internal.PackagePrivateListener;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.metrics.BatonMetricsAutoConfiguration;
import dev.baton.spring.recipes.BatonRecipesAutoConfiguration;
import dev.baton.spring.recipes.RecipeSource;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.annotation.ReflectiveRuntimeHintsRegistrar;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@Timeout(180)
class QueueListenerTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static TestServer server;

    private final String queue = "q-" + UUID.randomUUID();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    BatonAutoConfiguration.class,
                    BatonLockAutoConfiguration.class,
                    BatonQueueAutoConfiguration.class,
                    BatonMetricsAutoConfiguration.class))
            .withPropertyValues(
                    "baton.connect-string=" + server.connectString(), "spring.application.name=test", "queue=" + queue)
            .withBean(
                    ObjectMapper.class,
                    () -> new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE));

    @BeforeAll
    static void start(@TempDir Path dir) {
        server = TestServer.start(dir);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    record Line(String itemName) {}

    abstract static class Generic<T> {
        abstract CompletableFuture<?> process(T payload, int attempt);

        @QueueListener(value = "${queue}", maxAttempts = "${attempts:2}", backoff = "1ms", concurrency = "2")
        @Transactional
        public CompletableFuture<?> receive(List<T> payload, WorkItem<List<T>> item) {
            assertThat(TransactionSynchronizationManager.isActualTransactionActive())
                    .isTrue();
            assertThat(CurrentLease.get()).isSameAs(item);
            return process(payload.get(0), item.attempt());
        }
    }

    static class Lines extends Generic<Line> {
        private final List<String> calls;

        Lines(List<String> calls) {
            this.calls = calls;
        }

        @Override
        CompletableFuture<?> process(Line line, int attempt) {
            calls.add(line.itemName() + attempt);
            return line.itemName().equals("poison")
                    ? CompletableFuture.failedFuture(new IllegalStateException("bad line"))
                    : CompletableFuture.completedFuture(null);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class WithTransactions {}

    @SuppressWarnings("serial")
    static final class Transactions extends AbstractPlatformTransactionManager {
        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    @Test
    void aListenerGetsTypedPayloadsUntilTheyAreDeadLetters() {
        runner.withUserConfiguration(WithTransactions.class)
                .withBean(Transactions.class)
                .withBean(Lines.class, () -> new Lines(calls))
                .run(context -> {
                    SimpleMeterRegistry meters = new SimpleMeterRegistry();
                    context.getBeansOfType(MeterBinder.class).values().forEach(binder -> binder.bindTo(meters));
                    QueueTemplate queues = context.getBean(QueueTemplate.class);
                    queues.put(queue, List.of(new Line("poison")));
                    queues.put(queue, List.of(new Line("tea")));
                    queues.put(queue, List.of(new Line("later")), Duration.ofHours(1));

                    await().atMost(LIMIT).until(() -> queues.queue(queue).size() == 1);
                    assertThat(calls).containsExactlyInAnyOrder("poison1", "poison2", "tea1");
                    assertThat(queues.queue(queue).deadLetters())
                            .singleElement()
                            .satisfies(letter -> {
                                assertThat(letter.lastError()).isEqualTo("java.lang.IllegalStateException: bad line");
                                assertThat(new String(letter.value(), StandardCharsets.UTF_8))
                                        .contains("item_name");
                            });
                    for (String gauge : List.of("depth", "delayed", "dead.letters")) {
                        await().atMost(LIMIT)
                                .until(() -> meters.get("baton.queue." + gauge)
                                                .gauge()
                                                .value()
                                        == 1);
                    }
                    assertThat(new BatonEndpoint(
                                            Map.of(),
                                            context.getBeanProvider(RecipeSource.class),
                                            context.getBeanProvider(QueueTemplate.class),
                                            null)
                                    .state()
                                    .get("consumers")
                                    .toString())
                            .contains("/queues/" + queue, "concurrency=2");
                });
    }

    @Test
    void onlyPutAfterCommitFollowsTheTransaction() {
        runner.withPropertyValues("baton.outbox.enabled=false").run(context -> {
            QueueTemplate queues = context.getBean(QueueTemplate.class);
            TransactionTemplate transaction = new TransactionTemplate(new Transactions());
            transaction.executeWithoutResult(status -> {
                queues.put(queue, "stays");
                queues.putAfterCommit(queue, "is dropped");
                status.setRollbackOnly();
            });
            transaction.executeWithoutResult(status -> {
                queues.putAfterCommit(queue, "follows");
                assertThat(queues.queue(queue).size()).isEqualTo(1);
            });
            queues.putAfterCommit(queue, "without a transaction");
            assertThat(queues.queue(queue).size()).isEqualTo(3);
        });
    }

    @Test
    void aNameCannotReferToTheZnodesOfAnotherQueue() {
        runner.run(context -> {
            QueueTemplate queues = context.getBean(QueueTemplate.class);
            for (String suffix : List.of("-claims", "-state", "-dead")) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> queues.put(queue + suffix, "item"))
                        .withMessageContaining(suffix);
            }
            assertThat(queues.put("/queues/" + queue + "-claims", "item")).isNotEmpty();
            assertThatThrownBy(() -> queues.put(queue, "item"))
                    .hasMessageContaining("collides with the queue /queues/" + queue + "-claims");
        });
    }

    static class Slow {
        final CountDownLatch started = new CountDownLatch(1);
        final CountDownLatch proceed = new CountDownLatch(1);

        @QueueListener(value = "${queue}", maxAttempts = "1")
        void receive(String text) {
            started.countDown();
            try {
                proceed.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Test
    void anInstanceWhoseListenersAreSwitchedOffStillPutsLocksAndCalls() {
        runner.withBean(Slow.class)
                .withBean(Locked.class)
                .withPropertyValues("baton.listeners.enabled=false")
                .run(context -> {
                    Slow slow = context.getBean(Slow.class);
                    slow.proceed.countDown();
                    QueueTemplate queues = context.getBean(QueueTemplate.class);
                    queues.put(queue, "item");

                    context.getBean(Locked.class).run(() -> slow.receive("direct"));

                    assertThat(slow.started.getCount()).isZero();
                    assertThat(context.getBean(QueueListeners.class).recipes()).isEmpty();
                    assertThat(queues.queue(queue).poll()).isPresent();
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shutdownLetsAnItemFinishOrGivesItsAttemptBack(boolean finishes) {
        Slow slow = new Slow();
        runner.withBean(Slow.class, () -> slow)
                .withInitializer(
                        context -> context.getEnvironment().setConversionService(new ApplicationConversionService()))
                .withPropertyValues(
                        "spring.lifecycle.timeout-per-shutdown-phase=" + (finishes ? "60s" : "10ms"),
                        "baton.close-timeout=60s")
                .run(context -> {
                    context.getBean(QueueTemplate.class).put(queue, "item");
                    assertThat(slow.started.await(60, TimeUnit.SECONDS)).isTrue();
                    QueueListeners listeners = context.getBean(QueueListeners.class);
                    Object consumer = listeners.recipes().findFirst().orElseThrow();
                    CompletableFuture<?> closed =
                            CompletableFuture.runAsync(context::close, task -> new Thread(task).start());
                    await().atMost(LIMIT).until(() -> consumer.toString().contains("closed"));
                    if (finishes) {
                        slow.proceed.countDown();
                    }
                    closed.get(60, TimeUnit.SECONDS);
                });
        runner.run(context -> assertThat(context.getBean(QueueTemplate.class)
                        .queue(queue)
                        .poll()
                        .map(WorkItem::attempt)
                        .orElse(0))
                .isEqualTo(finishes ? 0 : 1));
    }

    /** Stands in for a handler that has a transaction to roll back, and for the connection pool that it needs. */
    static class RollsBack implements DisposableBean {
        final CountDownLatch started = new CountDownLatch(1);
        final CountDownLatch destroyed = new CountDownLatch(1);
        volatile boolean rolledBack;

        /** Makes Spring destroy this bean before the client, whose close() would also wait for the handler. */
        @Autowired
        BatonClient client;

        void receive(String text) throws InterruptedException {
            try {
                started.countDown();
                destroyed.await();
            } catch (InterruptedException e) {
                rolledBack = !destroyed.await(200, TimeUnit.MILLISECONDS);
                throw e;
            }
        }

        @Override
        public void destroy() {
            destroyed.countDown();
        }
    }

    static class ListenerThatRollsBack extends RollsBack {
        @Override
        @QueueListener("${queue}")
        void receive(String text) throws InterruptedException {
            super.receive(text);
        }
    }

    static class ConsumerThatRollsBack extends RollsBack {
        @Bean
        WorkQueueConsumer consumer(Environment environment) {
            return WorkQueue.on(client, "/queues/" + environment.getProperty("queue"), DataCodec.utf8())
                    .consume(item -> receive(item.value()));
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {ListenerThatRollsBack.class, ConsumerThatRollsBack.class})
    void aHandlerIsInterruptedAtTheShutdownTimeoutAndRollsBackBeforeBeansAreDestroyed(Class<?> type) {
        runner.withConfiguration(AutoConfigurations.of(BatonRecipesAutoConfiguration.class))
                .withUserConfiguration(type)
                .withInitializer(
                        context -> context.getEnvironment().setConversionService(new ApplicationConversionService()))
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=10ms")
                .run(context -> {
                    RollsBack handler = context.getBean(RollsBack.class);
                    context.getBean(QueueTemplate.class).put(queue, "item");
                    assertThat(handler.started.await(60, TimeUnit.SECONDS)).isTrue();
                    // Allow less than the consumer's default timeout of 30 seconds, to show that the context's timeout
                    // applies.
                    CompletableFuture.runAsync(context::close, task -> new Thread(task).start())
                            .get(25, TimeUnit.SECONDS);
                    assertThat(handler.rolledBack).isTrue();
                });
    }

    static class Flusher implements DisposableBean {
        private final QueueTemplate queues;
        private final String queue;

        Flusher(QueueTemplate queues, Environment environment) {
            this.queues = queues;
            this.queue = environment.getRequiredProperty("queue");
        }

        @Override
        public void destroy() {
            queues.put(queue, new Line("last"));
        }
    }

    @Test
    void aBeanCanPutWhileItIsDestroyed() {
        runner.withBean(Flusher.class).run(context -> {});

        runner.run(context -> assertThat(
                        context.getBean(QueueTemplate.class).queue(queue).size())
                .isEqualTo(1));
    }

    static class Locked {
        @ClusterLock(name = "${queue}")
        public void run(Runnable work) {
            work.run();
        }
    }

    record CleanUp(Locked locked, CountDownLatch done) implements DisposableBean {
        @Override
        public void destroy() {
            locked.run(done::countDown);
        }
    }

    @Test
    void aBeanCanLockWhileItIsDestroyed() {
        CountDownLatch done = new CountDownLatch(1);

        runner.withBean(Locked.class)
                .withBean(CountDownLatch.class, () -> done)
                .withBean(CleanUp.class)
                .run(context -> {});

        assertThat(done.getCount()).isZero();
    }

    abstract static class Recorder {
        final CompletableFuture<Object> received = new CompletableFuture<>();
    }

    abstract static class OfWildcard<T> extends Recorder {
        @QueueListener("${queue}")
        void receive(List<? extends T> payload) { // Kotlin compiles List<T> to this signature
            received.complete(payload.get(0));
        }
    }

    static class WildcardLines extends OfWildcard<Line> {}

    abstract static class OfArray<T> extends Recorder {
        @QueueListener("${queue}")
        void receive(T[] payload) {
            received.complete(payload[0]);
        }
    }

    static class ArrayLines extends OfArray<Line> {}

    abstract static class OfAnything<T> extends Recorder {
        @QueueListener("${queue}")
        void receive(WorkItem<T> item) {
            received.complete(((List<?>) item.value()).get(0));
        }
    }

    abstract static class OfBatch<E> extends OfAnything<List<E>> {}

    static class BatchLines extends OfBatch<Line> {}

    abstract static class NotPublic<T> extends Recorder {
        @QueueListener("${queue}")
        public void receive(List<T> payload) {
            received.complete(payload.get(0));
        }
    }

    /**
     * The payload type must be resolved even though the compiler adds a bridge method that has the annotation but no
     * generic types.
     */
    public static class BridgedLines extends NotPublic<Line> {}

    @ParameterizedTest
    @ValueSource(classes = {WildcardLines.class, ArrayLines.class, BatchLines.class, BridgedLines.class})
    void typeVariablesAreResolvedAnywhereInThePayloadType(Class<? extends Recorder> type) {
        runner.withBean(type).run(context -> {
            context.getBean(QueueTemplate.class).put(queue, List.of(new Line("tea")));
            assertThat(context.getBean(type).received.get(60, TimeUnit.SECONDS)).isEqualTo(new Line("tea"));
        });
    }

    interface OfLines {
        @QueueListener("${queue}")
        void receive(List<Line> lines);
    }

    @Test
    void aLambdaGetsThePayloadTypeOfItsInterface() {
        CompletableFuture<Object> received = new CompletableFuture<>();
        runner.withBean(OfLines.class, () -> received::complete).run(context -> {
            context.getBean(QueueTemplate.class).put(queue, List.of(new Line("tea")));
            assertThat(received.get(60, TimeUnit.SECONDS)).isEqualTo(List.of(new Line("tea")));
        });
    }

    interface Receiver<T> {
        @QueueListener("${queue}")
        void receive(T payload);
    }

    @Test
    void aLambdaWhosePayloadTypeIsErasedFailsTheStart() {
        Receiver<Line> lambda = line -> {};
        runner.withBean(Receiver.class, () -> lambda)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("cannot be determined"));
    }

    interface Shipping {}

    static class Shipper extends Recorder implements Shipping {
        @QueueListener("${queue}")
        void receive(String text) {
            received.complete(text);
        }
    }

    static class ShippingFactory implements FactoryBean<Shipping> {
        @Override
        public Shipping getObject() {
            return new Shipper();
        }

        @Override
        public Class<?> getObjectType() {
            return Shipping.class;
        }
    }

    record Customer(Shipping shipping) {}

    @Test
    void aListenerIsFoundInTheProductOfAFactoryBean() {
        runner.withBean(ShippingFactory.class).withBean(Customer.class).run(context -> {
            context.getBean(QueueTemplate.class).put(queue, "item");
            Recorder shipper = (Recorder) context.getBean(Customer.class).shipping();
            assertThat(shipper.received.get(60, TimeUnit.SECONDS)).isEqualTo("item");
        });
    }

    static class LazyShipping {
        @Bean
        @Lazy
        Shipping shipping() {
            return new Shipper();
        }
    }

    static class PrototypeShipping {
        @Bean
        @Scope(BeanDefinition.SCOPE_PROTOTYPE)
        Shipping shipping() {
            return new Shipper();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {LazyShipping.class, PrototypeShipping.class})
    void aListenerThatTheDeclaredTypeHidesIsRejectedWhenItsBeanIsCreated(Class<?> configuration) {
        runner.withUserConfiguration(configuration)
                .run(context -> assertThatThrownBy(() -> context.getBean(Shipping.class))
                        .rootCause()
                        .hasMessageContaining("@QueueListener"));
    }

    static class InOtherPackage extends PackagePrivateListener {
        @Transactional
        public void other() {}
    }

    @Test
    void aListenerThatWouldBypassItsProxyFailsTheStart() {
        runner.withUserConfiguration(WithTransactions.class)
                .withBean(Transactions.class)
                .withBean(InOtherPackage.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("package-private"));
    }

    /**
     * The listener must continue the producer's trace even if the baggage does not fit into the item. The cases are
     * baggage that is too long, that leaves no room for the next header, and that has multibyte characters.
     */
    @ParameterizedTest
    @CsvSource({"x, 1000", "x, 500", "\u00e4, 400"})
    void theSpanOfTheListenerContinuesTheTraceOfThePut(String baggage, int length) {
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }

            @Override
            public void onStart(Observation.Context context) {
                if (context instanceof SenderContext<?> sender) {
                    inject(sender);
                } else if (context instanceof ReceiverContext<?> receiver) {
                    calls.add(context.getName() + " " + extract(receiver));
                }
            }

            private <C> void inject(SenderContext<C> sender) {
                sender.getSetter().set(sender.getCarrier(), "baggage", baggage.repeat(length));
                sender.getSetter().set(sender.getCarrier(), "traceparent", "00-17");
            }

            private <C> String extract(ReceiverContext<C> receiver) {
                return receiver.getGetter().get(receiver.getCarrier(), "traceparent");
            }
        });
        Slow slow = new Slow();
        slow.proceed.countDown();
        runner.withBean(Slow.class, () -> slow)
                .withBean(ObservationRegistry.class, () -> observations)
                .run(context -> {
                    context.getBean(QueueTemplate.class).put(queue, "item");
                    await().atMost(LIMIT).until(() -> !calls.isEmpty());
                    assertThat(calls).containsExactly("baton.queue.process 00-17");
                });
    }

    static class Closed {
        @QueueListener("${queue}")
        void receive(String text) {
            throw new IllegalStateException("the post office is closed");
        }
    }

    @Test
    void byDefaultAnItemOutlastsAnOutageOfThreeHours() {
        runner.withBean(Closed.class).run(context -> {
            QueueTemplate queues = context.getBean(QueueTemplate.class);
            queues.put(queue, "item");
            WorkQueue<byte[]> items = queues.queue(queue);
            Map<Integer, Duration> backoffs = new HashMap<>();
            await().atMost(LIMIT).pollInterval(Duration.ofMillis(5)).until(() -> {
                for (RetryingItem<byte[]> item : items.retryingItems()) {
                    if (item.nextAttempt().filter(Instant.now()::isBefore).isPresent()) {
                        backoffs.putIfAbsent(
                                item.attempts(),
                                Duration.between(
                                        Instant.now(), item.nextAttempt().get()));
                        items.retryNow();
                    }
                }
                return !items.deadLetters().isEmpty();
            });

            assertThat(backoffs.values().stream().reduce(Duration.ZERO, Duration::plus))
                    .isBetween(Duration.ofHours(3), Duration.ofHours(4));
            queues.deliverDue(LIMIT); // a dead letter is finished
        });
    }

    static class NoPayload {
        @QueueListener("a")
        void receive() {}
    }

    static class TwoPayloads {
        @QueueListener("a")
        void receive(String one, String other) {}
    }

    static class UnknownPayload {
        @QueueListener("a")
        void receive(WorkItem<?> item) {}
    }

    static class UnknownElements<T> {
        @QueueListener("a")
        void receive(List<T> payload) {}
    }

    static class IgnoredResult {
        @QueueListener("a")
        boolean receive(String text) {
            return false;
        }
    }

    static class Asynchronous {
        @Async
        @QueueListener("a")
        void receive(String text) {}
    }

    static class NoAttempts {
        @QueueListener(value = "a", maxAttempts = "0")
        void receive(String text) {}
    }

    static class BadName {
        @QueueListener("a//b")
        void receive(String text) {}
    }

    static class DeadLetterQueue {
        @QueueListener("a-dead")
        void receive(String text) {}
    }

    static class SimilarQueues {
        @QueueListener("/similar/orders")
        void one(String text) {}

        @QueueListener("/similar/orders-deadline")
        void other(String text) {}
    }

    @Test
    void queuesWithSimilarPathsCanHaveListeners() {
        runner.withBean(SimilarQueues.class).run(context -> assertThat(context).hasNotFailed());
    }

    static class CollidingQueues {
        @QueueListener("/app/orders")
        void one(String text) {}

        @QueueListener("/app/orders-dead")
        void other(String text) {}
    }

    static class SameQueue {
        @QueueListener("a")
        void one(String text) {}

        @QueueListener("/queues/a")
        void other(String text) {}
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                CollidingQueues.class,
                NoPayload.class,
                TwoPayloads.class,
                UnknownPayload.class,
                UnknownElements.class,
                IgnoredResult.class,
                Asynchronous.class,
                NoAttempts.class,
                BadName.class,
                DeadLetterQueue.class,
                SameQueue.class
            })
    void aListenerThatCannotWorkFailsTheStart(Class<?> type) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(BatonQueueAutoConfiguration.class))
                .withBean(ObjectMapper.class, ObjectMapper::new)
                .withBean(type)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(BatonConfigurationException.class)
                        .hasMessageContaining("@QueueListener"));
    }

    static class Plain {
        @QueueListener("a")
        void receive(WorkItem<List<Line>> item) {}
    }

    @Test
    void aNativeImageCanReadThePayload() {
        RuntimeHints hints = new RuntimeHints();
        new ReflectiveRuntimeHintsRegistrar().registerRuntimeHints(hints, Plain.class);
        assertThat(hints.reflection().getTypeHint(Line.class)).isNotNull();
    }
}
