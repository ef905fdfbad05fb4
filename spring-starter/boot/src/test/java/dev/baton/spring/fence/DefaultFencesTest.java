package dev.baton.spring.fence;

import static dev.baton.spring.fence.Applications.transact;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.fence.Applications.Job;
import dev.baton.spring.fence.Applications.Locked;
import dev.baton.spring.fence.BatonFenceAutoConfigurationTest.BrokerTransactions;
import dev.baton.spring.lock.BatonLockRegistry;
import dev.baton.spring.lock.LockTemplate;
import io.r2dbc.spi.ConnectionFactory;
import io.r2dbc.spi.ConnectionFactoryMetadata;
import jakarta.transaction.Status;
import jakarta.transaction.UserTransaction;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;
import reactor.core.publisher.Mono;

/** Checks the applications that get no default fence. {@code DefaultFenceSuite} checks those that do. */
@Timeout(120)
class DefaultFencesTest {
    private static TestServer server;

    private final DataSource inMemory =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");

    @BeforeAll
    static void start(@TempDir Path dir) {
        server = TestServer.start(dir);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static ApplicationContextRunner with(DataSource source, Class<?>... beans) {
        return Applications.runner(server.connectString(), () -> new JdbcTransactionManager(source), beans);
    }

    private static void runsUnderALock(ApplicationContextRunner runner) {
        runner.run(context -> assertThat(context.getBean(Locked.class).call(() -> transact(context)))
                .isTrue());
    }

    private static void isRefusedForLocksOnly(Supplier<PlatformTransactionManager> manager, String cause) {
        Applications.assertRefusedForLocksOnly(server.connectString(), manager, cause);
    }

    /** Wraps a data source, a connection or its metadata. */
    @SuppressWarnings("unchecked")
    static <T> T posingAs(String product, String url, T target) {
        ProxyFactory proxy = new ProxyFactory(target);
        proxy.addAdvice((MethodInterceptor) call -> switch (call.getMethod().getName()) {
            case "getDatabaseProductName" -> product;
            case "getURL" -> url;
            case "getConnection", "getMetaData" -> posingAs(product, url, call.proceed());
            default -> call.proceed();
        });
        return (T) proxy.getProxy();
    }

    private DataSource oracle() {
        return posingAs("Oracle", "jdbc:oracle:thin:@shop", inMemory);
    }

    @Test
    void nothingHappensWithoutJdbcOrWithABroker() {
        runsUnderALock(Applications.runner(server.connectString(), BrokerTransactions::new, Locked.class));
        Applications.runner(server.connectString(), BrokerTransactions::new)
                .withClassLoader(new FilteredClassLoader("org.springframework.jdbc"))
                .run(context -> assertThat(context.getBean(LockTemplate.class).call("work", () -> transact(context)))
                        .isTrue());
    }

    @Test
    void anEmbeddedDatabaseGetsNoStatement() {
        AtomicInteger points = new AtomicInteger();
        PausableDataSource.AT_EACH_POINT.set(points::incrementAndGet);
        try {
            runsUnderALock(with(new PausableDataSource(inMemory), Locked.class));
        } finally {
            PausableDataSource.AT_EACH_POINT.remove();
        }
        assertThat(points).as("around the application's query and commit").hasValue(4);
        for (String url : List.of("jdbc:hsqldb:mem:shop", "jdbc:derby:memory:shop", "jdbc:sqlite:shop.db")) {
            runsUnderALock(with(posingAs("another", url, inMemory), Locked.class));
        }
    }

    @Test
    void anApplicationWithoutLocksDoesNotTouchItsDataSource() {
        List<String> calls = new CopyOnWriteArrayList<>();
        ProxyFactory source = new ProxyFactory(inMemory);
        source.addAdvice((MethodBeforeAdvice) (method, arguments, target) -> calls.add(method.getName()));
        with((DataSource) source.getProxy(), Job.class)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(calls).isEmpty();
    }

    @Test
    void anUnsupportedDatabaseIsRefusedForLocksOnly() {
        isRefusedForLocksOnly(() -> new JdbcTransactionManager(oracle()), "the database is Oracle");
    }

    @Test
    void anH2DatabaseOfAnotherProcessIsNotEmbedded() throws SQLException {
        Server owner = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
        try {
            DataSource remote = new DriverManagerDataSource("jdbc:h2:tcp://localhost:" + owner.getPort() + "/mem:shop");
            // This is how a second process sees a file with AUTO_SERVER=TRUE.
            with(posingAs("H2", "jdbc:h2:file:./shop", remote), Locked.class)
                    .run(context -> assertThat(context).getFailure().hasMessageContaining("H2 has no advisory locks"));
        } finally {
            owner.stop();
        }
    }

    @Test
    @Tag("extended") // waits for the limit
    void aDatabaseThatDoesNotAnswerDoesNotHoldUpTheStartup() {
        CompletableFuture<Void> started = new CompletableFuture<>();
        DataSource silent = new DelegatingDataSource(inMemory) {
            @Override
            public Connection getConnection() throws SQLException {
                started.orTimeout(60, TimeUnit.SECONDS).join();
                return super.getConnection();
            }
        };
        with(silent, Locked.class).run(context -> {
            assertThat(started.complete(null)).isTrue();
            assertThat(context.getBean(Locked.class).call(() -> transact(context)))
                    .isTrue();
        });
    }

    @Test
    void jtaIsRefusedForLocksOnly() {
        // This transaction only knows whether it has begun.
        ThreadLocal<Boolean> active = ThreadLocal.withInitial(() -> false);
        UserTransaction transaction = ProxyFactory.getProxy(UserTransaction.class, (MethodInterceptor) call -> {
            String name = call.getMethod().getName();
            if (name.equals("getStatus")) {
                return active.get() ? Status.STATUS_ACTIVE : Status.STATUS_NO_TRANSACTION;
            }
            active.set(name.equals("begin"));
            return name.equals("toString") ? "transaction" : null;
        });
        isRefusedForLocksOnly(() -> new JtaTransactionManager(transaction), "JTA");
    }

    @Test
    void aSecondDatabaseCanBeLeftOut() {
        ApplicationContextRunner both = with(inMemory, Locked.class)
                .withBean("reports", JdbcTransactionManager.class, () -> new JdbcTransactionManager(oracle()));
        both.run(context -> assertThat(context).getFailure().hasMessageContaining("the transactions of reports"));
        runsUnderALock(both.withPropertyValues("baton.fence.transaction-managers=transactions"));
        both.withPropertyValues("baton.fence.transaction-managers=transcations")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("named transcations"));
    }

    @Test
    void aLazyBeanIsRefusedAtStartupToo() {
        with(oracle())
                .withBean(Locked.class, Locked::new, bean -> bean.setLazyInit(true))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("the database is Oracle"));
    }

    @Test
    void anUnsupportedDatabaseThatWasDownAtStartupFailsTheFirstTransaction() {
        AtomicBoolean up = new AtomicBoolean();
        DataSource late = new DelegatingDataSource(oracle()) {
            @Override
            public Connection getConnection() throws SQLException {
                if (!up.get()) {
                    throw new SQLException("connection refused", "08001");
                }
                return super.getConnection();
            }
        };
        with(late, Locked.class).run(context -> {
            up.set(true);
            assertThatThrownBy(() -> context.getBean(Locked.class).call(() -> transact(context)))
                    .hasMessageContainingAll("the database is Oracle", "baton.fence.enabled=false");
        });
    }

    @Test
    void aWriteWithoutATransactionIsRefusedOnlyUnderALockAndOnAManagersDatabase() {
        new JdbcTemplate(inMemory).execute("create table notes (n int)");
        ApplicationContextRunner warehouse = Applications.runner()
                .withPropertyValues("baton.connect-string=" + server.connectString())
                .withBean("oracle", DataSource.class, this::oracle);
        warehouse.run(context -> context.getBean(LockTemplate.class).run("work", () -> insert(context)));
        warehouse.withUserConfiguration(Managed.class).run(context -> {
            LockTemplate locks = context.getBean(LockTemplate.class);
            locks.run("work", () -> new JdbcTemplate(context.getBean(DataSource.class)).execute("select 1"));
            assertThatThrownBy(() -> locks.run("work", () -> insert(context)))
                    .hasMessageContainingAll("the database is Oracle", "baton.fence.enabled=false");

            Lock lock = new BatonLockRegistry(context.getBean(BatonClient.class), "/locks").obtain("work");
            lock.lock();
            try {
                insert(context);
                assertThat(transact(context)).isTrue();
            } finally {
                lock.unlock();
            }
        });
        assertThat(new JdbcTemplate(inMemory).queryForObject("select count(*) from notes", Integer.class))
                .isEqualTo(2);
    }

    static class Managed {
        @Bean
        JdbcTransactionManager transactions(DataSource source) {
            return new JdbcTransactionManager(source);
        }
    }

    private static void insert(ApplicationContext context) {
        new JdbcTemplate(context.getBean(DataSource.class)).update("insert into notes values (1)");
    }

    public static class ReactiveLocked {
        @ClusterLock(name = "work")
        public Mono<String> call() {
            return Mono.just("done");
        }
    }

    public static class ReactiveLeader {
        @LeaderOnly("billing")
        public Mono<Void> lead() {
            return Mono.empty();
        }
    }

    private ApplicationContextRunner withR2dbc(String database, Class<?> bean) {
        ConnectionFactory factory = new ConnectionFactory() {
            @Override
            public Mono<io.r2dbc.spi.Connection> create() {
                return Mono.never();
            }

            @Override
            public ConnectionFactoryMetadata getMetadata() {
                return () -> database;
            }
        };
        return with(inMemory, bean).withBean(ConnectionFactory.class, () -> factory);
    }

    @ParameterizedTest
    @ValueSource(classes = {ReactiveLocked.class, ReactiveLeader.class})
    void aReactiveMethodWithR2dbcIsRefusedUnlessTheApplicationAcceptsThat(Class<?> bean) {
        ApplicationContextRunner reactive = withR2dbc("PostgreSQL", bean);
        for (ApplicationContextRunner refused :
                List.of(reactive, reactive.withClassLoader(new FilteredClassLoader("org.springframework.jdbc")))) {
            refused.run(context -> assertThat(context).getFailure().hasMessageContaining("R2DBC cannot be fenced"));
        }
        for (ApplicationContextRunner accepted : List.of(
                reactive.withPropertyValues("baton.fence.transaction-managers=transactions"),
                reactive.withPropertyValues("baton.fence.enabled=false"),
                withR2dbc("H2", bean),
                withR2dbc("PostgreSQL", Locked.class),
                with(inMemory, bean))) {
            accepted.run(context -> assertThat(context).hasNotFailed());
        }
    }
}
