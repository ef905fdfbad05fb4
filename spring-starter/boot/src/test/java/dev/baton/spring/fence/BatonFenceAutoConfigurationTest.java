package dev.baton.spring.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.InstanceOfAssertFactories.THROWABLE;
import static org.awaitility.Awaitility.await;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.client.BatonClient;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingSupplier;

/** Checks the properties of the fence, and that it covers each annotation. {@code FenceSuite} checks that it is safe. */
@Timeout(120)
class BatonFenceAutoConfigurationTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final DataSource inMemory =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final ApplicationContextRunner withoutDatabase = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(BatonFenceAutoConfiguration.class))
            .withPropertyValues("baton.fence.enabled=true");

    private ApplicationContextRunner with(DataSource source) {
        return withoutDatabase.withBean("jdbc", JdbcTransactionManager.class, () -> new JdbcTransactionManager(source));
    }

    private static void failsWith(ApplicationContextRunner runner, String message) {
        runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @Test
    void createsTheTableOnlyInMemoryUnlessToldOtherwise(@TempDir Path dir) {
        DataSource file = new DriverManagerDataSource("jdbc:h2:file:" + dir.resolve("shop"));
        failsWith(with(file), "cannot use the table baton_fence");
        failsWith(with(inMemory).withPropertyValues("baton.fence.initialize-schema=never"), "cannot use the table");
        with(inMemory).run(context -> assertThat(context).hasNotFailed());
        with(file)
                .withPropertyValues("baton.fence.initialize-schema=always")
                .run(context -> assertThat(context).hasNotFailed());
        with(file).run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void namesASecondDataSourceThatHasNoTableAndHowToLeaveItOut(@TempDir Path dir) {
        DataSource reports = new DriverManagerDataSource("jdbc:h2:file:" + dir.resolve("reports"));
        ApplicationContextRunner both = with(inMemory)
                .withBean("reports", DataSource.class, () -> reports)
                .withBean(
                        "reportTransactions", JdbcTransactionManager.class, () -> new JdbcTransactionManager(reports));
        String remedy = "baton.fence.transaction-managers=jdbc";
        failsWith(both, "baton_fence in the data source reports (to leave it unfenced, set " + remedy + ")");
        both.withPropertyValues(remedy).run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void advisesToTurnItOffOnAnUnsupportedDatabase() {
        with(namedOracle(inMemory))
                .withPropertyValues("baton.fence.initialize-schema=always")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("the database is Oracle")
                        .isInstanceOfSatisfying(
                                BatonConfigurationException.class,
                                failure -> assertThat(failure.action()).startsWith("Set baton.fence.enabled=false")));
    }

    /** Wraps a data source, a connection or its metadata. */
    @SuppressWarnings("unchecked")
    private static <T> T namedOracle(T target) {
        ProxyFactory proxy = new ProxyFactory(target);
        proxy.addAdvice((MethodInterceptor) call -> switch (call.getMethod().getName()) {
            case "getDatabaseProductName" -> "Oracle";
            case "getConnection", "getMetaData" -> namedOracle(call.proceed());
            default -> call.proceed();
        });
        return (T) proxy.getProxy();
    }

    @Test
    void startsWhileTheDatabaseIsUnavailable() {
        with(new DriverManagerDataSource("jdbc:h2:mem:absent;IFEXISTS=TRUE"))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void failsIfSomethingCannotBeFenced() {
        failsWith(withoutDatabase, "there is no JDBC or JPA transaction manager to fence");
        failsWith(
                withoutDatabase.withClassLoader(new FilteredClassLoader("org.springframework.jdbc")),
                "spring-jdbc is not on the class path");
        failsWith(with(inMemory).withPropertyValues("baton.fence.transaction-managers=jbdc"), "named jbdc");

        ApplicationContextRunner withBroker = with(inMemory).withBean("broker", BrokerTransactions.class);
        failsWith(withBroker, "the transactions of broker");
        withBroker
                .withPropertyValues("baton.fence.transaction-managers=jdbc")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void anApplicationThatExitsImmediatelyStillRemovesUnusedRows() throws SQLException {
        JdbcFence.DEFAULT.withTable("fences").createTable(inMemory);
        JdbcTemplate database = new JdbcTemplate(inMemory);
        database.update("insert into fences select x, 0, '/locks/old', 1, 1 from system_range(1, 600)");
        with(inMemory)
                .withPropertyValues("baton.fence.table-name=fences")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(database.queryForObject("select count(*) from fences", Integer.class))
                .isZero();
    }

    @Test
    void runsLazyMigrationsBeforeItChecksTheTable() {
        ThrowingSupplier<Object> migration = () -> {
            JdbcFence.DEFAULT.createTable(inMemory);
            return "done";
        };
        with(inMemory)
                .withPropertyValues("baton.fence.initialize-schema=never")
                .withBean("migration", Object.class, migration, bean -> bean.setLazyInit(true))
                .withBean(JdbcTemplate.class, () -> new JdbcTemplate(inMemory), bean -> {
                    bean.setLazyInit(true);
                    bean.setDependsOn("migration"); // as Spring Boot does for Flyway
                })
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void fencesATransactionManagerBehindAProxy() {
        JdbcTransactionManager manager = new JdbcTransactionManager(inMemory);
        withoutDatabase
                .withBean(PlatformTransactionManager.class, () ->
                        (PlatformTransactionManager) new ProxyFactory(manager).getProxy())
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(manager.getTransactionExecutionListeners()).hasSize(1);
    }

    @Test
    void rejectsARetentionThatIsTooShort() {
        failsWith(with(inMemory).withPropertyValues("baton.fence.retention=1m"), "baton.fence.retention");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void warnsIfALazyConnectionMayBeRoutedToATenant(CapturedOutput output) {
        DataSource router = new AbstractDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return inMemory.getConnection();
            }

            @Override
            public Connection getConnection(String user, String password) throws SQLException {
                return getConnection();
            }
        };
        with(router).run(context -> assertThat(context).hasNotFailed());
        with(new LazyConnectionDataSourceProxy(inMemory))
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output).doesNotContain("choose the tenant");

        with(new LazyConnectionDataSourceProxy(router))
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output).containsOnlyOnce("choose the tenant before the locked call");
    }

    @Test
    void openInViewMustBeAnExplicitChoice() {
        ApplicationContextRunner openInView = with(inMemory)
                .withBean(
                        "openEntityManagerInViewInterceptor",
                        OpenEntityManagerInViewInterceptor.class,
                        OpenEntityManagerInViewInterceptor::new,
                        bean -> bean.setLazyInit(true));
        failsWith(openInView, "spring.jpa.open-in-view");
        openInView
                .withPropertyValues("spring.jpa.open-in-view=true")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void aHolderTakesOverInEachDatabaseBeforeItReadsThere(@TempDir Path dir) {
        DataSource other = new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        try (TestServer server = TestServer.start(dir);
                BatonClient client = BatonClient.connect(server.connectString())) {
            with(inMemory)
                    .withBean("other", JdbcTransactionManager.class, () -> new JdbcTransactionManager(other))
                    .run(context -> {
                        FencedLease lock = Mutex.on(client, "/lock").acquire(PATIENCE);
                        for (JdbcTransactionManager manager : context.getBeansOfType(JdbcTransactionManager.class)
                                .values()) {
                            TransactionTemplate readOnly = new TransactionTemplate(manager);
                            readOnly.setReadOnly(true);
                            Work work = new Work(new JdbcTemplate(manager.getDataSource()));
                            assertThat(LeaseScope.call(lock, null, () -> readOnly.execute(status -> work.locked())))
                                    .isEqualTo(List.of("/lock"));
                        }
                    });
        }
    }

    @Test
    void fencesEachAnnotation(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir);
                ConfigurableApplicationContext context = start(server)) {
            Work work = context.getBean(Work.class);
            assertThat(work.locked()).containsExactly("/locks/stock");
            assertThat(work.scheduledRun().join()).singleElement().asString().endsWith("/report/lock");

            AtomicReference<List<String>> led = new AtomicReference<>();
            await().atMost(PATIENCE).until(() -> {
                work.lead(led);
                return led.get() != null;
            });
            assertThat(led.get()).singleElement().asString().endsWith("/billing");

            TransactionTemplate caller = new TransactionTemplate(context.getBean(JdbcTransactionManager.class));
            assertThatIllegalStateException()
                    .isThrownBy(() -> caller.executeWithoutResult(status -> work.lead(led)))
                    .withMessageContainingAll("Work.lead", "Put @LeaderOnly on the method that begins");
        }
    }

    @Test
    void theFenceRejectsARunThatIgnoredItsTimeout(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir);
                ConfigurableApplicationContext context = start(server, HungJob.class)) {
            HungJob job = context.getBean(HungJob.class);
            assertThat(job.lateWrite()).succeedsWithin(PATIENCE, THROWABLE).isInstanceOf(LockLostException.class);
        }
    }

    private ConfigurableApplicationContext start(TestServer server, Class<?>... more) {
        return new SpringApplicationBuilder(Application.class)
                .sources(more)
                .web(WebApplicationType.NONE)
                .initializers(starting -> starting.getBeanFactory().registerSingleton("source", inMemory))
                .run(
                        "--spring.application.name=shop",
                        "--baton.connect-string=" + server.connectString(),
                        "--baton.startup=wait",
                        "--baton.startup-timeout=60s",
                        "--baton.fence.enabled=true");
    }

    /** A job whose first run hangs until a later one has written. */
    static class HungJob {
        private final TransactionTemplate transactions;
        private final AtomicBoolean first = new AtomicBoolean(true);
        private final CompletableFuture<Void> successorWrote = new CompletableFuture<>();
        private final CompletableFuture<Throwable> lateWrite = new CompletableFuture<>();

        HungJob(PlatformTransactionManager manager) {
            this.transactions = new TransactionTemplate(manager);
        }

        @ClusterScheduled(name = "hung", fixedDelayString = "1s", timeout = "300ms", gracePeriod = "100ms")
        public void run() {
            if (first.getAndSet(false)) {
                successorWrote.join(); // ignores the interrupt
                boolean unused = Thread.interrupted();
                lateWrite.complete(catchThrowable(() -> transactions.execute(status -> null)));
            } else {
                transactions.execute(status -> null);
                successorWrote.complete(null);
            }
        }

        public CompletableFuture<Throwable> lateWrite() {
            return lateWrite;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        BatonJobAutoConfiguration.class,
        BatonLeaderAutoConfiguration.class,
        BatonLockAutoConfiguration.class,
        BatonFenceAutoConfiguration.class
    })
    static class Application {
        @Bean
        JdbcTransactionManager transactionManager(DataSource source) {
            return new JdbcTransactionManager(source);
        }

        @Bean
        Work work(DataSource source) {
            return new Work(new JdbcTemplate(source));
        }
    }

    /**
     * A bean with one transactional method per annotation. Each method reports the recipe paths that the fence table
     * holds for the current fencing token.
     */
    static class Work {
        private final JdbcTemplate database;
        private final CompletableFuture<List<String>> scheduledRun = new CompletableFuture<>();

        Work(JdbcTemplate database) {
            this.database = database;
        }

        private List<String> fencedPaths() {
            return database.queryForList(
                    "select recipe_path from baton_fence where token = ?", String.class, CurrentLease.fencingToken());
        }

        @ClusterLock(name = "stock", timeout = "60s")
        @Transactional
        public List<String> locked() {
            return fencedPaths();
        }

        @LeaderOnly("billing")
        @Transactional
        public void lead(AtomicReference<List<String>> result) {
            result.set(fencedPaths());
        }

        @ClusterScheduled(name = "report", fixedDelayString = "1s")
        @Transactional
        public void report() {
            scheduledRun.complete(fencedPaths());
        }

        public CompletableFuture<List<String>> scheduledRun() {
            return scheduledRun;
        }
    }

    /** Stands in for the transaction manager of a message broker. */
    @SuppressWarnings("serial")
    static class BrokerTransactions extends AbstractPlatformTransactionManager {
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
}
