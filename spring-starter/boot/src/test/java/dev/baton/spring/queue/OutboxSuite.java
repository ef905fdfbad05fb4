package dev.baton.spring.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.bindings.jdbc.OutboxRelay;
import dev.baton.bindings.jdbc.OutboxStatus;
import dev.baton.bindings.metrics.OutboxMetrics;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.recipes.queue.QueueOrder;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.autoconfigure.SchemaInitialization;
import dev.baton.testing.EmbeddedBaton;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks the outbox, with and without Spring. Each subclass provides a database. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OutboxSuite {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration OFTEN = Duration.ofMillis(20);

    /** A poll interval with which items arrive only if a commit wakes the relay. */
    static final Duration NEVER = Duration.ofDays(1);

    private final Deque<AutoCloseable> ofSuite = new ArrayDeque<>();
    private final Deque<AutoCloseable> ofTest = new ArrayDeque<>();
    private Path directory;
    String url;
    EmbeddedBaton server;
    BatonClient client;
    DataSource source;
    JdbcTemplate database;
    JdbcOutbox outbox;
    String queue;

    /** Starts the database and returns its URL. Aborts the test if the server is not installed. */
    abstract String startDatabase(Path dir) throws Exception;

    <T extends AutoCloseable> T closeAtEnd(T resource) {
        ofSuite.push(resource);
        return resource;
    }

    <T extends AutoCloseable> T closeAfterTest(T resource) {
        ofTest.push(resource);
        return resource;
    }

    @BeforeAll
    void rememberDirectory(@TempDir Path dir) {
        directory = dir;
    }

    /** Starts the database here, so that JUnit reports each test as not run if it is missing. */
    @BeforeEach
    void startOnce() throws Exception {
        if (outbox == null) {
            url = startDatabase(directory);
            source = new DriverManagerDataSource(url);
            database = new JdbcTemplate(source);
            database.execute("create table orders (id varchar(40) primary key)");
            server = closeAtEnd(EmbeddedBaton.start(options -> options.with("enforceQuota", "true")));
            client = closeAtEnd(connect());
            outbox = JdbcOutbox.on(client, source).withPollInterval(OFTEN);
            outbox.createTables();
        }
        database.update("delete from baton_outbox");
        database.update("delete from baton_outbox_tasks");
        queue = "/queues/" + UUID.randomUUID();
    }

    @AfterEach
    void closeTest() throws Exception {
        while (!ofTest.isEmpty()) {
            ofTest.pop().close();
        }
    }

    @AfterAll
    void closeSuite() throws Exception {
        for (AutoCloseable resource : ofSuite) {
            resource.close();
        }
    }

    @Test
    void anItemExistsIfAndOnlyIfItsTransactionCommitsWhereverTheProducerDies() throws Exception {
        Crashes commits = crashAtEachPoint(true, false);
        assertThat(commits.lost).isEmpty();
        assertThat(commits.uncommitted).isEmpty();
        // These show that the crashes did hit before the commit, after it, and after the put.
        assertThat(commits.deliveries).contains(0, 1, 2).endsWith(1);

        assertThat(crashAtEachPoint(true, true).deliveries).containsOnly(0);
    }

    @Test
    void withoutTheOutboxACrashAfterTheCommitLosesTheItem() throws Exception {
        assertThat(crashAtEachPoint(false, false).lost).isNotEmpty();
    }

    private static final class Crashes {
        final List<Integer> deliveries = new ArrayList<>();
        final List<Integer> lost = new ArrayList<>();
        final List<Integer> uncommitted = new ArrayList<>();
    }

    @Test
    void aBlockedCallbackDoesNotHoldUpTheRelay() throws Exception {
        CompletableFuture<Void> release = new CompletableFuture<>();
        closeAfterTest(outbox.startRelay());
        closeAfterTest(client.addConnectionStateListener(change -> release.join()));
        closeAfterTest(() -> release.complete(null));

        commit(outbox, queue, List.of("item"));

        awaitRows(0);
    }

    /** Places an order again and again, with a crash at the next point each time, until a run has no more points. */
    private Crashes crashAtEachPoint(boolean withOutbox, boolean rollBack) throws Exception {
        Crashes crashes = new Crashes();
        for (int point = 1; ; point++) {
            String order = UUID.randomUUID().toString();
            boolean crashed = placeOrder(order, point, withOutbox, rollBack);
            try (OutboxRelay survivor = outbox.startRelay()) {
                awaitRows(0);
            }
            boolean committed =
                    database.queryForObject("select count(*) from orders where id = ?", int.class, order) > 0;
            List<String> items = drain(queue);
            assertThat(items).allMatch(order::equals);
            crashes.deliveries.add(items.size());
            if (committed == items.isEmpty()) {
                (committed ? crashes.lost : crashes.uncommitted).add(point);
            }
            if (!crashed) {
                return crashes;
            }
        }
    }

    private boolean placeOrder(String order, int point, boolean withOutbox, boolean rollBack) throws Exception {
        CrashingDataSource crashing = new CrashingDataSource(url);
        try (BatonClient own = connect()) {
            application(own, crashing)
                    .withPropertyValues("baton.outbox.enabled=" + withOutbox)
                    .run(context -> {
                        // The relay rests during the order. Its rounds would pass points at arbitrary times, so that
                        // the runs could skip all points after the put.
                        Optional<TransactionalOutbox> relay =
                                Optional.ofNullable(context.getBeanProvider(TransactionalOutbox.class)
                                        .getIfAvailable());
                        relay.ifPresent(TransactionalOutbox::stop);
                        crashing.crashAt(point, own::close);
                        Throwable failure =
                                catchThrowable(() -> transactions(context).executeWithoutResult(transaction -> {
                                    new JdbcTemplate(crashing).update("insert into orders values (?)", order);
                                    queues(context).putAfterCommit(queue, order);
                                    if (rollBack) {
                                        transaction.setRollbackOnly();
                                    }
                                }));
                        assertThat(failure == null || crashing.hasCrashed()).isTrue();
                        relay.ifPresent(TransactionalOutbox::start);
                    }); // closing the context waits for the relay
        }
        return crashing.hasCrashed();
    }

    @ParameterizedTest
    @CsvSource({"jdbc,true", "jdbc,false", "jpa,true", "jpa,false"})
    void followsEachKindOfTransactionWithoutPolling(String manager, boolean autoCommit) {
        HikariDataSource pool = pool(3);
        pool.setAutoCommit(autoCommit);
        PlatformTransactionManager transactions = manager.equals("jpa") ? jpa(pool) : new JdbcTransactionManager(pool);
        application(client, transactions).run(context -> {
            QueueTemplate queues = queues(context);
            queues.putAfterCommit(queue, "without a transaction");
            awaitItems(queue, 1);

            transactions(context).executeWithoutResult(outer -> {
                queues.putAfterCommit(queue, "rolled back");
                transactions(context, TransactionDefinition.PROPAGATION_REQUIRES_NEW)
                        .executeWithoutResult(inner -> queues.putAfterCommit(queue, "inner"));
                transactions(context, TransactionDefinition.PROPAGATION_NOT_SUPPORTED)
                        .executeWithoutResult(none -> queues.putAfterCommit(queue, "suspended"));
                awaitItems(queue, 3);
                queues.putAfterCommit(queue, "rolled back too");
                outer.setRollbackOnly();
            });
            transactions(context).executeWithoutResult(outer -> {
                queues.putAfterCommit(queue, "outer");
                if (manager.equals("jdbc")) { // JPA has no savepoints
                    transactions(context, TransactionDefinition.PROPAGATION_NESTED)
                            .executeWithoutResult(nested -> {
                                queues.putAfterCommit(queue, "after a savepoint");
                                nested.setRollbackOnly();
                            });
                }
            });
            awaitItems(queue, 4);

            transactions(context).executeWithoutResult(transaction -> {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        queues.putAfterCommit(queue, "afterCommit");
                    }

                    @Override
                    public void afterCompletion(int status) { // where @TransactionalEventListener methods run
                        queues.putAfterCommit(queue, "afterCompletion");
                    }
                });
            });
            awaitItems(queue, 6);

            TransactionTemplate readOnly = transactions(context);
            readOnly.setReadOnly(true);
            readOnly.executeWithoutResult(transaction -> {
                queues.putAfterCommit(queue, "read-only");
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int status) {
                        queues.putAfterCommit(queue, "after read-only");
                    }
                });
            });
            awaitItems(queue, 8);
            assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        });
        assertThat(drain(queue))
                .containsExactlyInAnyOrder(
                        "without a transaction",
                        "inner",
                        "suspended",
                        "outer",
                        "afterCommit",
                        "afterCompletion",
                        "read-only",
                        "after read-only");
    }

    @Test
    void rejectsATransactionOfAnotherDatabase() {
        DataSource other = new DriverManagerDataSource("jdbc:h2:mem:");
        ApplicationContextRunner both = application(client, source)
                .withBean("other", JdbcTransactionManager.class, () -> new JdbcTransactionManager(other));
        both.run(context -> assertThat(context).getFailure().hasMessageContaining("baton.outbox.transaction-manager"));

        both.withPropertyValues("baton.outbox.transaction-manager=transactions").run(context -> {
            Runnable elsewhere = () -> assertThatIllegalStateException()
                    .isThrownBy(() -> new TransactionTemplate(context.getBean("other", JdbcTransactionManager.class))
                            .executeWithoutResult(transaction -> queues(context).putAfterCommit(queue, "x")))
                    .withMessageContaining("not on the outbox's database");
            elsewhere.run();
            transactions(context).executeWithoutResult(outer -> elsewhere.run());
            TransactionTemplate notABean = new TransactionTemplate(new JdbcTransactionManager(other));
            transactions(context)
                    .executeWithoutResult(outer -> assertThatIllegalStateException()
                            .isThrownBy(() -> notABean.executeWithoutResult(
                                    inner -> queues(context).putAfterCommit(queue, "x"))));
        });
        assertThat(drain(queue)).isEmpty();
    }

    /** Leads to a thread's own data source, if it has one. It is not one of Spring's routers. */
    static final class Router extends DelegatingDataSource {
        @SuppressWarnings("ThreadLocalUsage")
        private final ThreadLocal<DataSource> ofThread = new ThreadLocal<>();

        volatile DataSource byDefault;

        Router(DataSource byDefault) {
            super(byDefault);
            this.byDefault = byDefault;
        }

        @Override
        public Connection getConnection() throws SQLException {
            return Objects.requireNonNullElse(ofThread.get(), byDefault).getConnection();
        }

        void on(DataSource target, Runnable work) {
            ofThread.set(target);
            try {
                work.run();
            } finally {
                ofThread.remove();
            }
        }
    }

    /** Creates a database with the same migrations, on another server unless a subclass knows better. */
    DataSource otherDatabase() throws SQLException {
        DataSource other = new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        JdbcOutbox.on(client, other).createTables();
        return other;
    }

    void putInTransaction(ApplicationContext context) {
        transactions(context)
                .executeWithoutResult(transaction -> queues(context).putAfterCommit(queue, "x"));
    }

    @Test
    void theItemOfATenantWithItsOwnSchemaArrives() throws SQLException {
        database.execute("create schema tenant");
        JdbcOutbox.on(client, source).withTable("tenant.baton_outbox").createTables();
        DataSource tenant = new DelegatingDataSource(source) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                if (url.matches("jdbc:(mysql|mariadb):.*")) {
                    connection.setCatalog("tenant");
                } else {
                    connection.setSchema(url.startsWith("jdbc:h2:") ? "TENANT" : "tenant");
                }
                return connection;
            }
        };
        Router router = new Router(source);
        application(client, router).run(context -> {
            router.on(tenant, () -> putInTransaction(context));
            awaitItems(queue, 1);

            router.byDefault = tenant; // as if a tenant had left its schema on the pool's connections
            putInTransaction(context);
            awaitItems(queue, 2);
            router.on(source, () -> putInTransaction(context));
            awaitItems(queue, 3);

            router.on(tenant, () -> queues(context).schedule(queue, "later", "x", Instant.MAX));
            router.on(
                    source,
                    () -> assertThat(queues(context).cancel(queue, "later")).isTrue());
            router.on(tenant, () -> queues(context).schedule(queue, "now", "x", Instant.MIN));
            awaitItems(queue, 4);
        });
    }

    @Test
    void aPutFailsOnTheDatabaseOfAnotherTenant() throws SQLException {
        DataSource tenant = otherDatabase();
        Router router = new Router(source);
        application(client, router).run(context -> {
            assertThatIllegalStateException()
                    .isThrownBy(() -> router.on(tenant, () -> putInTransaction(context)))
                    .withMessageContaining("routing");
            assertThatIllegalStateException()
                    .isThrownBy(() -> router.on(tenant, () -> queues(context).schedule(queue, "k", "x", Instant.MIN)));
            assertThatIllegalStateException()
                    .isThrownBy(() -> router.on(tenant, () -> queues(context).cancel(queue, "k")));
            putInTransaction(context);
            awaitItems(queue, 1);

            router.byDefault = new DriverManagerDataSource("jdbc:unavailable");
            assertThatIllegalStateException()
                    .as("while the relay cannot look")
                    .isThrownBy(() -> router.on(tenant, () -> putInTransaction(context)));
        });
    }

    @Test
    void aPutWorksAfterAFailoverThatTheRelayHasNotSeenYet() throws SQLException {
        DataSource standby = otherDatabase();
        Router router = new Router(source);
        application(client, router).run(context -> {
            router.byDefault = standby;
            putInTransaction(context);
            awaitItems(queue, 1);
        });
    }

    /** The put could be the first one after a failover, or one of a tenant behind a router of an unknown type. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPutOnAnUnknownDatabaseFailsWhileTheRelayHasNoConnection(boolean sinceStartup) throws SQLException {
        DataSource unavailable = new DriverManagerDataSource("jdbc:unavailable");
        DataSource other = otherDatabase();
        Router router = new Router(sinceStartup ? unavailable : source);
        application(client, router).run(context -> {
            router.byDefault = unavailable;
            assertThatIllegalStateException()
                    .isThrownBy(() -> router.on(other, () -> putInTransaction(context)))
                    .withMessageContainingAll(queue, "cannot be checked now", "Retry");
            assertThat(new JdbcTemplate(other).queryForList("select id from baton_outbox"))
                    .isEmpty();

            router.byDefault = other;
            putInTransaction(context);
            awaitItems(queue, 1);
        });
    }

    @Test
    void aPutAtStartupNeedsNoSecondConnection() {
        application(client, pool(1))
                .withInitializer(context -> ((GenericApplicationContext) context).registerBean(String.class, () -> {
                    queues(context).putAfterCommit(queue, "x");
                    return "puts at startup";
                }))
                .run(context -> awaitItems(queue, 1));
    }

    /** Spring's router, with a tenant that new threads inherit. */
    private static final class TenantRouter extends AbstractRoutingDataSource {
        @SuppressWarnings("ThreadLocalUsage")
        final ThreadLocal<String> tenant = new InheritableThreadLocal<>();

        TenantRouter(DataSource byDefault, Map<Object, Object> ofTenants) {
            setDefaultTargetDataSource(byDefault);
            setTargetDataSources(ofTenants);
            afterPropertiesSet();
        }

        @Override
        protected Object determineCurrentLookupKey() {
            return tenant.get();
        }

        void on(String name, Runnable work) {
            tenant.set(name);
            try {
                work.run();
            } finally {
                tenant.remove();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void behindARouterAPutFailsWhileTheDefaultDatabaseIsDown(boolean sinceStartup) throws SQLException {
        DataSource unavailable = new DriverManagerDataSource("jdbc:unavailable");
        Router byDefault = new Router(sinceStartup ? unavailable : source);
        DataSource other = otherDatabase();
        TenantRouter router = new TenantRouter(byDefault, Map.of("other", other, "same", source));
        application(client, new DelegatingDataSource(router)).run(context -> {
            byDefault.byDefault = unavailable;
            assertThatIllegalStateException()
                    .isThrownBy(() -> router.on("other", () -> putInTransaction(context)))
                    .withMessageContaining("cannot be checked now");
            assertThat(new JdbcTemplate(other).queryForList("select id from baton_outbox"))
                    .isEmpty();

            byDefault.byDefault = source;
            router.on("same", () -> putInTransaction(context));
            awaitItems(queue, 1);
        });
    }

    @Test
    void behindARouterAPutAtStartupWorksOnlyOnTheDefaultDatabase() throws SQLException {
        TenantRouter router = new TenantRouter(source, Map.of("other", otherDatabase()));
        application(client, router)
                .withInitializer(context -> ((GenericApplicationContext) context).registerBean(String.class, () -> {
                    assertThatIllegalStateException()
                            .isThrownBy(() -> router.on("other", () -> putInTransaction(context)))
                            .withMessageContaining("another database");
                    putInTransaction(context);
                    return "puts at startup";
                }))
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    awaitItems(queue, 1);
                });
    }

    @Test
    void aPutWorksThroughAnotherUrlOfTheSameDatabase() {
        Router router = new Router(source);
        DataSource alias = new DriverManagerDataSource(url.replace("127.0.0.1", "localhost"));
        application(client, router).run(context -> {
            router.on(alias, () -> putInTransaction(context));
            awaitItems(queue, 1);
        });
    }

    @Test
    void aPutSendsOneStatement() throws SQLException {
        JdbcOutbox started = JdbcOutbox.on(client, source).withPollInterval(NEVER);
        closeAfterTest(started.startRelay());
        CrashingDataSource counting = new CrashingDataSource(url);
        Connection connection = closeAfterTest(counting.getConnection());
        started.put(connection, queue, new byte[0]);
        assertThat(counting.executions())
                .as("a new connection is asked for its database")
                .isEqualTo(2);
        started.put(connection, queue, new byte[0]);
        assertThat(counting.executions()).isEqualTo(3);
    }

    @Test
    void aPutAfterAReadOnlyTransactionLeavesItsConnectionReadOnly() {
        List<Boolean> readOnly = new ArrayList<>();
        application(client, source).run(context -> {
            TransactionTemplate reading = transactions(context);
            reading.setReadOnly(true);
            ConnectionCallback<Boolean> mode = Connection::isReadOnly;
            reading.executeWithoutResult(transaction ->
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            readOnly.add(database.execute(mode));
                            transactions(context).executeWithoutResult(service -> {
                                rows();
                                queues(context).putAfterCommit(queue, "x");
                            });
                            readOnly.add(database.execute(mode));
                        }
                    }));
            assertThat(readOnly).hasSize(2).containsOnly(readOnly.get(0));
            awaitItems(queue, 1);
        });
    }

    @Test
    void needsSpringJdbcButNeitherMicrometerNorAClient() {
        application(client, source)
                .withClassLoader(new FilteredClassLoader("org.springframework.jdbc"))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("spring-jdbc is not on the"));
        application(client, source)
                .withClassLoader(new FilteredClassLoader("io.micrometer.core"))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(OutboxMetrics.class));
        new ApplicationContextRunner() // as with baton.enabled=false
                .withConfiguration(
                        AutoConfigurations.of(BatonQueueAutoConfiguration.class, BatonOutboxAutoConfiguration.class))
                .withPropertyValues("baton.outbox.enabled=true")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void createsOrChecksTheTableAtStartup() {
        ApplicationContextRunner named = application(client, source).withPropertyValues("baton.outbox.table-name=mail");
        named.withPropertyValues("baton.outbox.initialize-schema=never")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("cannot use the table mail"));
        named.withPropertyValues("baton.outbox.initialize-schema=always").run(context -> {
            queues(context).putAfterCommit(queue, "x");
            awaitItems(queue, 1);
        });
    }

    @ParameterizedTest
    @EnumSource(SchemaInitialization.class)
    void aTableOfVersion1StopsTheStartupUntilItIsUpgraded(SchemaInitialization initialization) throws SQLException {
        outbox.withTable("aged").createTables();
        database.execute("alter table aged add delay_millis bigint");
        ApplicationContextRunner aged = application(client, source)
                .withPropertyValues("baton.outbox.table-name=aged", "baton.outbox.initialize-schema=" + initialization);

        aged.run(context -> assertThat(context)
                .getFailure()
                .isInstanceOf(BatonConfigurationException.class)
                .hasMessageContainingAll("aged has version 1", "-1-to-2.sql"));

        database.execute("alter table aged drop column delay_millis");
        aged.run(context -> {
            putInTransaction(context);
            awaitItems(queue, 1);
        });
    }

    @Test
    void transactionsCommitAndRowsWaitWhileTheEnsembleIsDown() throws Exception {
        HikariDataSource pool = pool(1);
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        application(client, pool)
                .withPropertyValues("baton.outbox.poll-interval=20ms")
                .run(context -> {
                    context.getBean(OutboxMetrics.class).bindTo(meters);
                    server.stop();
                    try {
                        awaitFast().until(() -> !client.state().isConnected());
                        queues(context).schedule(queue, "overdue", "task", Instant.MIN);
                        for (int i = 1; i < 20; i++) {
                            String item = "item " + i;
                            transactions(context)
                                    .executeWithoutResult(
                                            transaction -> queues(context).putAfterCommit(queue, item));
                        }
                        awaitFast()
                                .until(() ->
                                        meters.get("baton.outbox.rows").gauge().value() == 20);
                        assertThat(meters.get("baton.outbox.oldest.age").gauge().value())
                                .isPositive();
                    } finally {
                        server.restart();
                    }
                    awaitFast()
                            .until(() -> meters.get("baton.outbox.rows").gauge().value() == 0);
                    assertThat(meters.get("baton.outbox.oldest.age").gauge().value())
                            .isZero();
                });
        assertThat(drain(queue)).hasSize(20).doesNotHaveDuplicates();
    }

    @Test
    void delaysAndTracesSurvive() {
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new ObservationHandler<SenderContext<Object>>() {
            @Override
            public void onStart(SenderContext<Object> context) {
                context.getSetter().set(context.getCarrier(), "traceparent", "00-17");
            }

            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof SenderContext;
            }
        });
        application(client, source)
                .withBean(ObservationRegistry.class, () -> observations)
                .run(context -> {
                    context.getBean(TransactionalOutbox.class)
                            .stop(); // another instance relays the rows, an hour later
                    queues(context).putAfterCommit(queue, "later", Duration.ofHours(2));
                    queues(context).putAfterCommit(queue, "due", Duration.ofMinutes(30));
                });
        database.update("update baton_outbox_tasks set due_at = due_at - 3600000");
        closeAfterTest(outbox.startRelay());
        awaitItems(queue, 1);

        WorkQueue<String> items = closeAfterTest(WorkQueue.on(client, queue, DataCodec.utf8()));
        WorkItem<String> due = items.poll().orElseThrow();
        assertThat(due.value()).isEqualTo("due");
        assertThat(due.traceContext()).hasValue("traceparent=00-17\n");
        assertThat(items.poll()).isEmpty();
    }

    @Test
    void concurrentRelaysPutEachItemOnce() throws Exception {
        List<String> items = IntStream.range(0, 300).mapToObj(i -> "item " + i).toList();
        for (int i = 0; i < 3; i++) {
            HikariDataSource pool = pool(1);
            pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
            closeAfterTest(JdbcOutbox.on(client, pool).withPollInterval(OFTEN).startRelay());
        }
        commit(outbox, queue, items);
        awaitRows(0);
        assertThat(WorkQueue.on(client, queue, DataCodec.utf8()).size()).isEqualTo(items.size());
    }

    @Test
    void aRelayThatWaitsBlocksNeitherProducersNorOtherRelays() throws Exception {
        CompletableFuture<Void> waiting = new CompletableFuture<>();
        CompletableFuture<Void> resume = new CompletableFuture<>();
        commit(outbox, queue, List.of("first"));
        closeAfterTest(outbox.withQueueOptions(path -> {
                    waiting.complete(null);
                    resume.join();
                    return WorkQueueOptions.DEFAULT;
                })
                .startRelay());
        closeAfterTest(() -> resume.complete(null));
        waiting.join();

        // These are nearly all rows, so a database would rather scan the table than look them up.
        commit(outbox, queue, Collections.nCopies(40, "later"));
        closeAfterTest(outbox.startRelay());
        awaitRows(1);
        assertThat(drain(queue)).hasSize(40).containsOnly("later");

        resume.complete(null);
        awaitRows(0);
        assertThat(drain(queue)).containsExactly("first");
    }

    @Test
    void smallItemsReachTheirQueueInOneTransaction() throws Exception {
        commit(outbox, queue, List.of("a", "b", "c"));
        closeAfterTest(outbox.startRelay());
        awaitRows(0);

        assertThat(client.getChildren(queue).names().stream()
                        .map(item -> client.getData(queue + "/" + item).stat().czxid())
                        .distinct())
                .hasSize(1);
        assertThat(drain(queue)).containsExactly("a", "b", "c");
    }

    @Test
    void aFullQueueAndItemsThatCanNeverBePutBlockNoOthers() throws Exception {
        String full = queue + "-full";
        commit(outbox, full, IntStream.range(0, 130).mapToObj(i -> "item " + i).toList());
        commit(outbox, queue, List.of("large"));
        database.update("update baton_outbox set payload = ? where queue_path = ?", new byte[1_100_000], queue);
        commit(outbox, queue, List.of("damaged"));
        database.update(
                "update baton_outbox set queue_path = 'no path' where octet_length(payload) = 7 and queue_path = ?",
                queue);
        commit(outbox, queue, List.of("fine"));

        OutboxRelay relay = closeAfterTest(outbox.withPollInterval(NEVER)
                .withQueueOptions(path -> WorkQueueOptions.DEFAULT.withMaxItems(10))
                .startRelay());
        awaitRows(122);
        assertThat(drain(queue)).containsExactly("fine");
        relay.close();

        closeAfterTest(outbox.startRelay()); // with the default limit
        awaitRows(2);
        assertThat(WorkQueue.on(client, full, DataCodec.utf8()).size()).isEqualTo(130);
    }

    @Test
    void rowsThatFailArePostponedTogetherAndEachByItsAge() throws Exception {
        commit(outbox, queue, Collections.nCopies(40, "item"));
        long first = database.queryForObject("select min(id) from baton_outbox", long.class);
        long start = System.currentTimeMillis();
        database.update("update baton_outbox set created_at = 0");
        database.update("update baton_outbox set created_at = ? where id = ?", start + 3_600_000, first);
        database.update("update baton_outbox set created_at = ? where id = ?", start - 20_000, first + 1);

        // The relay must wait neither for a row that another relay has locked, nor for an uncommitted one.
        Connection other = closeAfterTest(source.getConnection());
        other.setAutoCommit(false);
        closeAfterTest(other::rollback);
        closeAfterTest(other.createStatement()).execute("delete from baton_outbox where id = " + (first + 20));
        outbox.put(other, queue, new byte[0]);

        CrashingDataSource counting = new CrashingDataSource(url);
        try (OutboxRelay relay = JdbcOutbox.on(client, counting)
                .withPollInterval(NEVER)
                .withQueueOptions(path -> WorkQueueOptions.of(QueueOrder.<byte[]>priority(item -> {
                    throw new IllegalArgumentException("has no priority");
                })))
                .startRelay()) {
            awaitFast().until(() -> relay.lastKnownStatus().isPresent());
        }

        // Fewer than one for each row, although this includes the checks at the start.
        assertThat(counting.executions()).isLessThan(39);
        List<Long> retries = database.queryForList("select retry_at from baton_outbox order by id", Long.class);
        long elapsed = System.currentTimeMillis() - start;
        assertThat(retries.get(0) - start).isBetween(500L, 500 + elapsed);
        assertThat(retries.get(1) - start).isBetween(10_000L, 10_000 + 2 * elapsed);
        assertThat(retries.get(39) - start).isBetween(30_000L, 30_000 + elapsed);
    }

    @Test
    void aFullQueueGetsItsOldestRowsFirstFromAnyRelay() throws Exception {
        JdbcOutbox limited = outbox.withQueueOptions(path -> WorkQueueOptions.DEFAULT.withMaxItems(5));
        // Some are too large to be read with their row.
        List<String> items = IntStream.range(0, 30)
                .mapToObj(i -> i + "x".repeat(i % 3 * 2_000))
                .toList();
        commit(limited, queue, items.subList(0, 20));
        limited.startRelay().close();
        commit(limited, queue, items.subList(20, 30));

        closeAfterTest(limited.startRelay());
        WorkQueue<String> consumer = closeAfterTest(WorkQueue.on(client, queue, DataCodec.utf8()));
        awaitFast().until(() -> database.queryForObject("select min(retry_at) from baton_outbox", long.class) > 0);
        for (String expected : items) {
            WorkItem<String> item = consumer.take(PATIENCE);
            assertThat(item.value()).isEqualTo(expected);
            item.ack();
        }
    }

    @Test
    void itemsThatExceedAQuotaBlockNoSmallerOnes() throws Exception {
        queue = "/limited/queue";
        client.create("/limited", null);
        String quota = "/zookeeper/quota/limited";
        client.create(quota, null);
        client.create(
                quota + "/zookeeper_limits", "count=-1,bytes=-1=;byteHardLimit=1000;countHardLimit=-1".getBytes(UTF_8));
        client.create(quota + "/zookeeper_stats", "count=0,bytes=0".getBytes(UTF_8));
        commit(outbox, queue, Collections.nCopies(10, "x".repeat(2_000)));
        closeAfterTest(outbox.startRelay());
        awaitFast().until(() -> database.queryForObject("select min(retry_at) from baton_outbox", long.class) > 0);

        commit(outbox, queue, List.of("small"));
        awaitRows(10);
        assertThat(drain(queue)).containsExactly("small");
    }

    @Test
    void theTasksOfFreeQueuesPassBetweenManyFullOnes() throws Exception {
        JdbcOutbox limited = outbox.withQueueOptions(path -> WorkQueueOptions.DEFAULT.withMaxItems(1));
        Connection connection = closeAfterTest(source.getConnection());
        for (int i = 0; i < 200; i++) {
            limited.put(connection, queue + "-full" + i / 2, new byte[0]);
        }
        closeAfterTest(limited.startRelay());
        awaitRows(100);

        for (int i = 0; i < 10; i++) {
            limited.schedule(connection, queue + "-" + i, "key", new byte[0], Instant.MIN);
        }
        for (int i = 0; i < 10; i++) {
            awaitItems(queue + "-" + i, 1);
        }
    }

    @Test
    void aBatchHoldsOnlyAFewLargeItems() throws Exception {
        commit(outbox, queue, Collections.nCopies(6, "x".repeat(900_000)));
        List<Integer> rowsAtEachPut = new CopyOnWriteArrayList<>();
        QueueOrder<byte[]> counting = QueueOrder.priority(item -> {
            rowsAtEachPut.add(rows());
            return 0;
        });

        closeAfterTest(
                outbox.withQueueOptions(path -> WorkQueueOptions.of(counting)).startRelay());

        awaitRows(0);
        assertThat(rowsAtEachPut).containsExactly(6, 6, 6, 6, 2, 2);
    }

    @Test
    void aQueueThatOnlyTheRelayFeedsGetsItsMeters() throws SQLException {
        commit(outbox, queue, List.of("for a queue that has been renamed"));
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        application(client, source).run(context -> {
            context.getBean("batonQueueMetrics", MeterBinder.class).bindTo(meters);
            awaitItems(queue, 1);
            assertThat(meters.get("baton.queue.depth")
                            .tag("queue", queue)
                            .gauge()
                            .value())
                    .isOne();
        });
    }

    @Test
    void theStatusHasTheOverdueTasksOfAnyChrootButNoneWithAnotherMark() throws SQLException {
        Connection connection = closeAfterTest(source.getConnection());
        JdbcOutbox former = JdbcOutbox.on(client.namespace("/former"), source);
        JdbcOutbox marked = outbox.withMark("embedded");
        former.schedule(connection, queue, "overdue", new byte[1], Instant.MIN);
        database.update("update baton_outbox_tasks set due_at = 1000");
        former.schedule(connection, queue, "later", new byte[1], Instant.MAX);
        former.put(connection, queue, new byte[1]);
        marked.schedule(connection, queue, "overdue", new byte[1], Instant.MIN);
        marked.put(connection, queue, new byte[1]);

        OutboxRelay relay = closeAfterTest(outbox.startRelay());

        OutboxStatus expected = new OutboxStatus(2, Optional.of(Instant.ofEpochMilli(1000)));
        awaitFast().until(relay::lastKnownStatus, Optional.of(expected)::equals);
    }

    @Test
    void theBacklogOfAFullQueueDoesNotHoldUpTheRetriesOfAnother() throws Exception {
        commit(
                outbox,
                queue + "-full",
                IntStream.range(0, 200).mapToObj(i -> "item " + i).toList());
        commit(outbox, queue, List.of("last"));
        database.update("update baton_outbox set retry_at = 1");

        closeAfterTest(outbox.withPollInterval(NEVER)
                .withQueueOptions(path -> WorkQueueOptions.DEFAULT.withMaxItems(1))
                .startRelay());
        awaitItems(queue, 1);
    }

    @Test
    void worksOnceTheDatabaseIsBackIfTheApplicationStartedWithoutIt() {
        AtomicBoolean down = new AtomicBoolean(true);
        DataSource flaky = new DelegatingDataSource(pool(1)) {
            @Override
            public Connection getConnection() throws SQLException {
                if (down.get()) {
                    throw new SQLException("the database is down");
                }
                return super.getConnection();
            }
        };
        application(client, flaky)
                .withPropertyValues(
                        "baton.outbox.table-name=late",
                        "baton.outbox.initialize-schema=always",
                        "baton.outbox.poll-interval=20ms")
                .run(context -> {
                    down.set(false);
                    awaitFast()
                            .until(() -> context.getBean(TransactionalOutbox.class)
                                    .lastKnownStatus()
                                    .isPresent());
                    transactions(context)
                            .executeWithoutResult(transaction -> queues(context).putAfterCommit(queue, "x"));
                    awaitItems(queue, 1);
                });
    }

    @Test
    void anItemThatIsTooLargeFailsItsTransaction() {
        assertThatThrownBy(() -> commit(
                        outbox,
                        queue,
                        List.of("x".repeat(ClientOptions.of("any").maxFrameBytes() - 100))))
                .isInstanceOf(RequestTooLargeException.class);
    }

    @Test
    void aRelayLeavesTheRowsOfAnotherNamespaceAlone() throws Exception {
        BatonClient other = client.namespace("/other");
        JdbcOutbox others = JdbcOutbox.on(other, source);
        commit(others, queue, List.of("theirs"));
        commit(outbox, queue, List.of("ours"));

        outbox.startRelay().close();
        assertThat(drain(queue)).containsExactly("ours");

        others.startRelay().close();
        assertThat(WorkQueue.on(other, queue, DataCodec.utf8()).size()).isEqualTo(1);
    }

    @Test
    void theExampleOfTheGuideWorks() throws Exception {
        JdbcOutbox withoutPolling = outbox.withPollInterval(NEVER);
        OutboxRelay relay = closeAfterTest(withoutPolling.startRelay());
        awaitFast().until(() -> relay.lastKnownStatus().isPresent());
        accept(source, withoutPolling, relay, "17");
        awaitItems("/queues/orders", 1);
    }

    // tag::page[]
    static void accept(DataSource database, JdbcOutbox outbox, OutboxRelay relay, String order) throws SQLException {
        try (Connection connection = database.getConnection();
                var insert = connection.prepareStatement("insert into orders (id) values (?)")) {
            connection.setAutoCommit(false);
            try {
                insert.setString(1, order);
                insert.executeUpdate();
                outbox.put(connection, "/queues/orders", DataCodec.utf8().encode(order));
                connection.commit();
                relay.wakeUp(); // otherwise, the item waits for the next poll
            } finally {
                connection.rollback(); // has no effect after the commit
            }
        }
    }
    // end::page[]

    BatonClient connect() throws InterruptedException {
        BatonClient connected = BatonClient.connect(server.connectString());
        assertThat(connected.awaitConnected(PATIENCE)).isTrue();
        return connected;
    }

    HikariDataSource pool(int size) {
        HikariDataSource pool = closeAfterTest(new HikariDataSource());
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(size);
        return pool;
    }

    JpaTransactionManager jpa(DataSource pool) {
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(pool);
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(PersistenceManagedTypes.of());
        factory.afterPropertiesSet();
        return new JpaTransactionManager(closeAfterTest(factory.getObject()));
    }

    static ApplicationContextRunner application(BatonClient client, DataSource source) {
        return application(client, new JdbcTransactionManager(source));
    }

    static ApplicationContextRunner application(BatonClient client, PlatformTransactionManager manager) {
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(BatonQueueAutoConfiguration.class, BatonOutboxAutoConfiguration.class))
                .withInitializer(context -> context.getBeanFactory().registerSingleton("client", client))
                .withBean("transactions", PlatformTransactionManager.class, () -> manager)
                .withPropertyValues("baton.outbox.enabled=true", "baton.outbox.poll-interval=" + NEVER);
    }

    static QueueTemplate queues(ApplicationContext context) {
        return context.getBean(QueueTemplate.class);
    }

    static TransactionTemplate transactions(ApplicationContext context) {
        return transactions(context, TransactionDefinition.PROPAGATION_REQUIRED);
    }

    private static TransactionTemplate transactions(ApplicationContext context, int propagation) {
        TransactionTemplate template =
                new TransactionTemplate(context.getBean("transactions", PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation);
        return template;
    }

    void commit(JdbcOutbox target, String path, List<String> items) throws SQLException {
        try (Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            for (String item : items) {
                target.put(connection, path, item.getBytes(UTF_8));
            }
            connection.commit();
        }
    }

    int rows() {
        return database.queryForObject("select count(*) from baton_outbox", int.class);
    }

    private void awaitRows(int count) {
        awaitFast().until(this::rows, rows -> rows == count);
    }

    void awaitItems(String path, int count) {
        awaitFast().until(WorkQueue.on(client, path, DataCodec.utf8())::size, size -> size == count);
    }

    static ConditionFactory awaitFast() {
        return await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5));
    }

    List<String> drain(String path) {
        List<String> values = new ArrayList<>();
        try (WorkQueue<String> items = WorkQueue.on(client, path, DataCodec.utf8())) {
            for (Optional<WorkItem<String>> item = items.poll(); item.isPresent(); item = items.poll()) {
                values.add(item.get().value());
                item.get().ack();
            }
        }
        return values;
    }
}
