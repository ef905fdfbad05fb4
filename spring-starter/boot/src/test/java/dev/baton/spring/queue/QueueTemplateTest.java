package dev.baton.spring.queue;

import static dev.baton.spring.queue.OutboxSuite.awaitFast;
import static dev.baton.spring.queue.OutboxSuite.queues;
import static dev.baton.spring.queue.OutboxSuite.transactions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.baton.bindings.jdbc.TaskQuery;
import dev.baton.bindings.jdbc.WaitingTask;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.testing.TestClock;
import dev.baton.testing.harness.RoundTrips;
import io.micrometer.common.KeyValue;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanDefinitionCustomizer;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests the calls that could not follow their transaction, the round trips of puts and scrapes, and which queues get meters. */
@Timeout(180)
class QueueTemplateTest {
    private static final String OUTBOX = "baton.outbox.enabled=true";
    private static final BeanDefinitionCustomizer LAZY = definition -> definition.setLazyInit(true);

    private static TestServer server;
    private static BatonClient client;

    private final String queue = "q-" + UUID.randomUUID();
    private final Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
    private final EmbeddedDatabase source = new EmbeddedDatabaseBuilder()
            .setType(EmbeddedDatabaseType.H2)
            .generateUniqueName(true)
            .build();
    private final ApplicationContextRunner plain = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(BatonQueueAutoConfiguration.class, BatonOutboxAutoConfiguration.class))
            .withInitializer(context -> context.getBeanFactory().registerSingleton("client", client));
    private final ApplicationContextRunner jdbc =
            plain.withBean("transactions", PlatformTransactionManager.class, () -> new JdbcTransactionManager(source));

    @BeforeAll
    static void start(@TempDir Path dir) {
        server = TestServer.start(dir);
        client = BatonClient.connect(ClientOptions.of(server.connectString()));
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    @AfterEach
    void dropDatabase() {
        source.shutdown();
    }

    private static ApplicationContextRunner withReactiveManager(ApplicationContextRunner runner) {
        return runner.withBean(
                "reactiveManager",
                ReactiveTransactionManager.class,
                () -> {
                    throw new AssertionError("a lazy manager was created");
                },
                LAZY,
                definition -> definition.setPrimary(true));
    }

    private static void onNonBlockingThread(Runnable call) {
        Mono.fromRunnable(call).subscribeOn(Schedulers.parallel()).block();
    }

    @Test
    void aReadWriteTransactionNeedsADecisionAboutTheOutbox() {
        jdbc.run(context -> {
            QueueTemplate queues = queues(context);
            TransactionTemplate transaction = transactions(context);
            assertThatIllegalStateException()
                    .isThrownBy(() -> transaction.executeWithoutResult(status -> queues.putAfterCommit(queue, "x")))
                    .withMessageContainingAll(queue, OUTBOX, "false");
            assertThat(queues.queue(queue).size()).isZero();

            transaction.executeWithoutResult(status -> queues.put(queue, "immediately"));
            queues.putAfterCommit(queue, "without a transaction");
            transaction.setReadOnly(true);
            transaction.executeWithoutResult(status -> queues.putAfterCommit(queue, "read-only"));
            assertThat(queues.queue(queue).size()).isEqualTo(3);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withAReactiveManagerPutAfterCommitNeedsAJdbcTransaction(boolean outbox) {
        withReactiveManager(jdbc)
                .withPropertyValues("baton.outbox.enabled=" + outbox)
                .run(context -> {
                    QueueTemplate queues = queues(context);
                    assertThatIllegalStateException()
                            .isThrownBy(() -> queues.putAfterCommit(queue, "x"))
                            .withMessageContainingAll(queue, "reactive transaction manager", "JDBC");
                    assertThat(queues.queue(queue).size()).isZero();

                    queues.put(queue, "immediately");
                    transactions(context).executeWithoutResult(status -> queues.putAfterCommit(queue, "x"));
                    awaitFast().until(() -> queues.queue(queue).size() == 2);
                });
    }

    @Test
    void withAReactiveManagerAChangeOfATaskNeedsAJdbcTransaction() {
        withReactiveManager(jdbc).withPropertyValues(OUTBOX).run(context -> {
            QueueTemplate queues = queues(context);
            transactions(context).executeWithoutResult(status -> queues.schedule(queue, "waits", "x", tomorrow));
            List<Runnable> changes = List.of(
                    () -> queues.schedule(queue, "new", "x", tomorrow),
                    () -> queues.scheduleIfAbsent(queue, "absent", "x", tomorrow),
                    () -> queues.runNow(queue, "waits"),
                    () -> queues.cancel(queue, "waits"));
            for (Runnable change : changes) {
                for (Runnable call : List.<Runnable>of(change, () -> onNonBlockingThread(change))) {
                    assertThatIllegalStateException()
                            .isThrownBy(call::run)
                            .withMessageContainingAll(queue, "reactive transaction manager", "JDBC")
                            .withMessageNotContaining("boundedElastic");
                }
            }
            assertThat(queues.listTasks(queue, TaskQuery.byDueTime(), String.class)
                            .tasks())
                    .containsExactly(new WaitingTask<>("waits", tomorrow, "x"));

            transactions(context).executeWithoutResult(status -> changes.forEach(Runnable::run));
            assertThat(queues.countTasks()).containsEntry(queue, 2L);
        });
    }

    static class Background {
        private final QueueTemplate queues;

        Background(QueueTemplate queues) {
            this.queues = queues;
        }

        @QueueListener("${queue}")
        public void listen(String key) {
            queues.schedule("/later", key, "x", Instant.MAX);
        }

        @ClusterScheduled(name = "${queue}", fixedDelay = 1_000)
        public void job() {
            queues.schedule("/later", "of the job", "x", Instant.MAX);
        }
    }

    @Test
    void withAReactiveManagerJobsAndListenersStillChangeTasks() {
        withReactiveManager(jdbc)
                .withConfiguration(
                        AutoConfigurations.of(BatonJobAutoConfiguration.class, BatonLockAutoConfiguration.class))
                .withPropertyValues(OUTBOX, "queue=" + queue, "spring.application.name=a")
                .withBean(Background.class)
                .run(context -> {
                    queues(context).put(queue, "of the listener");
                    awaitFast().until(() -> queues(context).countTasks().getOrDefault("/later", 0L) == 2);
                });
    }

    static class Mail {
        final List<String> sent = new CopyOnWriteArrayList<>();

        @QueueListener("${queue} ")
        public void send(String mail) {
            sent.add(mail);
        }
    }

    @Test
    void aNameThatEndsWithASpaceIsRefused() {
        jdbc.withPropertyValues(OUTBOX, "queue=" + queue)
                .withBean(Mail.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("ends with a space", "'/queues/" + queue + " '"));
        jdbc.withPropertyValues(OUTBOX).run(context -> {
            QueueTemplate queues = queues(context);
            for (Runnable call : List.<Runnable>of(
                    () -> queues.put("mail ", "x"),
                    () -> queues.putAfterCommit("/queues/mail ", "x"),
                    () -> queues.schedule("/queues/mail ", "k", "x", tomorrow))) {
                assertThatIllegalArgumentException().isThrownBy(call::run).withMessageContaining("ends with a space");
            }
            queues.schedule("air mail", "k ", "x", tomorrow);
        });
    }

    @Test
    void whatIsStoredUnderSuchANameIsStillDeliveredByItsPath() {
        String path = "/queues/" + queue + " ";
        WorkQueue.on(client, path, DataCodec.utf8()).put("item");
        jdbc.withPropertyValues(OUTBOX, "queue=/queues/" + queue, "baton.outbox.clock=clock")
                .withBean("clock", TestClock.class, () -> new TestClock())
                .withBean(Mail.class)
                .run(context -> {
                    QueueTemplate queues = queues(context);
                    queues.schedule(queue, "k", "task", tomorrow);
                    new JdbcTemplate(source).update("update baton_outbox_tasks set queue_path = ?", path);
                    assertThat(queues.countTasks()).containsOnlyKeys(path);

                    context.getBean(TestClock.class).advance(Duration.ofDays(2));
                    queues.deliverDue(Duration.ofMinutes(1));
                    assertThat(context.getBean(Mail.class).sent).containsExactlyInAnyOrder("item", "task");
                });
    }

    @Test
    void aNonBlockingThreadNeedsAJdbcTransaction() {
        jdbc.withPropertyValues(OUTBOX).run(context -> {
            QueueTemplate queues = queues(context);
            queues.schedule(queue, "waits", "x", tomorrow);
            List<Runnable> calls = List.of(
                    () -> queues.putAfterCommit(queue, "x"),
                    () -> queues.schedule(queue, "new", "x", tomorrow),
                    () -> queues.cancel(queue, "waits"));
            for (Runnable call : calls) {
                assertThatIllegalStateException()
                        .isThrownBy(() -> onNonBlockingThread(call))
                        .withMessageContainingAll(queue, "non-blocking", "thread that may block");
            }
            assertThat(queues.cancel(queue, "new")).isFalse();
            assertThat(queues.cancel(queue, "waits")).isTrue();

            for (Runnable call : calls) {
                onNonBlockingThread(() -> transactions(context).executeWithoutResult(status -> call.run()));
                Mono.fromRunnable(call).subscribeOn(Schedulers.boundedElastic()).block();
            }
            awaitFast().until(() -> queues.queue(queue).size() == 2);
        });
    }

    @Test
    void theOutboxNeverAdvisesAReactiveManager() {
        ApplicationContextRunner two = jdbc.withBean("other", JdbcTransactionManager.class, source);
        assertAdvice(two, "[transactions, other]");
        assertAdvice(plain, "a JdbcTransactionManager");
    }

    private static void assertAdvice(ApplicationContextRunner runner, String expected) {
        withReactiveManager(runner)
                .withPropertyValues(OUTBOX)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(BatonConfigurationException.class)
                        .extracting("action", InstanceOfAssertFactories.STRING)
                        .contains(expected)
                        .doesNotContain("reactiveManager"));
    }

    @Test
    void theOutboxFindsALazyManagerThatIsDeclaredWithTheGeneralType() {
        plain.withBean(TransactionManager.class, () -> new JdbcTransactionManager(source), LAZY)
                .withPropertyValues(OUTBOX)
                .run(context -> assertThat(context).hasNotFailed());
    }

    /** Runs an application whose client has its round trips counted. */
    private void counting(BiConsumer<AssertableApplicationContext, RoundTrips> test) {
        try (RoundTrips trips = new RoundTrips(server.connectString());
                BatonClient counted = BatonClient.connect(trips.connectString())) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(BatonQueueAutoConfiguration.class))
                    .withInitializer(context -> context.getBeanFactory().registerSingleton("client", counted))
                    .withBean(
                            "transactions", PlatformTransactionManager.class, () -> new JdbcTransactionManager(source))
                    .withPropertyValues("baton.outbox.enabled=false")
                    .run(context -> test.accept(context, trips));
        }
    }

    @Test
    void thePutsOfATransactionTravelTogetherAndKeepTheirOrder() {
        List<String> items = IntStream.range(0, 250).mapToObj(i -> "item " + i).toList();
        counting((context, trips) -> {
            int count = trips.of(() -> transactions(context)
                    .executeWithoutResult(
                            status -> items.forEach(item -> queues(context).putAfterCommit(queue, item))));

            assertThat(count).isBetween(1, items.size() / 3);
            String path = "/queues/" + queue;
            assertThat(queues(context).queue(queue).size()).isEqualTo(items.size());
            assertThat(client.getChildren(path).names().stream().sorted())
                    .map(id -> client.getData(path + "/" + id).text().replaceAll("(?s).*(item \\d+).*", "$1"))
                    .isEqualTo(items);
        });
    }

    @Test
    void aPutThatFailsAfterTheCommitKeepsNoOtherFromItsQueue() {
        ObservationRegistry observations = ObservationRegistry.create();
        List<Boolean> failed = new CopyOnWriteArrayList<>();
        observations.observationConfig().observationHandler(context -> true).observationFilter(context -> {
            failed.add(context.getError() != null);
            return context;
        });
        jdbc.withPropertyValues("baton.outbox.enabled=false")
                .withBean(ObservationRegistry.class, () -> observations)
                .run(context -> {
                    QueueTemplate queues = queues(context);
                    assertThatExceptionOfType(RequestTooLargeException.class)
                            .isThrownBy(() -> transactions(context).executeWithoutResult(status -> {
                                queues.putAfterCommit(queue, "before");
                                queues.putAfterCommit(queue, new byte[2 << 20]);
                                queues.putAfterCommit(queue, "after");
                            }));
                    assertThat(queues.queue(queue).size()).isEqualTo(2);
                    assertThat(failed).containsExactly(false, true, false);
                });
    }

    @Test
    void aScrapeReadsAllQueuesTogether() {
        int queues = 40;
        counting((context, trips) -> {
            SimpleMeterRegistry meters = new SimpleMeterRegistry();
            context.getBean(MeterBinder.class).bindTo(meters);
            IntStream.range(0, queues).forEach(i -> queues(context).put(queue + i, "x"));
            Collection<Gauge> depths = meters.get("baton.queue.depth").gauges();

            assertThat(trips.of(() -> depths.forEach(Gauge::value))).isLessThan(queues / 2);
            // On a busy machine, the first scrape may not have waited long enough.
            awaitFast().untilAsserted(() -> assertThat(depths).map(Gauge::value).containsOnly(1.0));
        });
    }

    static class Listener {
        @QueueListener("${queue}")
        void receive(String text) {}
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theQueueOfAListenerHasMetersBesideThoseOfAHundredOthers(boolean listenerFirst) {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        ObservationRegistry observations = ObservationRegistry.create();
        List<KeyValue> tags = new CopyOnWriteArrayList<>();
        observations.observationConfig().observationHandler(context -> true).observationFilter(context -> {
            tags.add(context.getLowCardinalityKeyValue("queue"));
            return context;
        });
        plain.withBean(ObservationRegistry.class, () -> observations)
                .withBean(Listener.class)
                .withPropertyValues("queue=" + queue, "baton.listeners.enabled=" + listenerFirst)
                .run(context -> {
                    context.getBean(MeterBinder.class).bindTo(meters);
                    IntStream.range(0, 101).forEach(i -> queues(context).queue("tenant-" + i));
                    QueueListeners listeners = context.getBean(QueueListeners.class);
                    if (!listenerFirst) {
                        listeners.start(true, /* virtualThreads= */ false);
                    }

                    queues(context).put(queue, "x");

                    assertThat(meters.get("baton.queue.depth").gauges())
                            .extracting(gauge -> gauge.getId().getTag("queue"))
                            .contains("/queues/" + queue, "/queues/tenant-99")
                            .hasSize(101);
                    awaitFast().until(() -> tags.size() == 2); // the put and the listener
                    assertThat(tags).containsOnly(KeyValue.of("queue", "/queues/" + queue));
                });
    }
}
