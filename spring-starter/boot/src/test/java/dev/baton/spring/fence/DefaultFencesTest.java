package dev.baton.spring.fence;

import static dev.baton.spring.fence.Applications.transact;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.spring.TestServer;
import dev.baton.spring.fence.Applications.Job;
import dev.baton.spring.fence.Applications.Locked;
import dev.baton.spring.fence.BatonFenceAutoConfigurationTest.BrokerTransactions;
import dev.baton.spring.lock.LockTemplate;
import jakarta.persistence.EntityManagerFactory;
import jakarta.transaction.Status;
import jakarta.transaction.UserTransaction;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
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
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;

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

    private DataSource router() {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return "tenant";
            }
        };
        router.setTargetDataSources(new HashMap<>(Map.of("tenant", inMemory)));
        router.afterPropertiesSet();
        return router;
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
        assertThat(points).as("before and after the application's commit").hasValue(2);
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
    void aRouterBehindALazyProxyIsRefusedForLocksOnly() {
        // Tracing libraries put a wrapper around each data source.
        DataSource lazy =
                new DelegatingDataSource(new LazyConnectionDataSourceProxy(new DelegatingDataSource(router())));
        isRefusedForLocksOnly(() -> new JdbcTransactionManager(lazy), "at the first statement");
    }

    @Test
    void anyDataSourceOfTheApplicationBehindALazyProxyMayBeARouter() {
        DataSource choosesSchema = new DelegatingDataSource(inMemory) {};
        with(new LazyConnectionDataSourceProxy(choosesSchema), Locked.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("setReadOnlyDataSource"));
        runsUnderALock(with(new LazyConnectionDataSourceProxy(new DelegatingDataSource(inMemory)), Locked.class));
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
    void aRouterThatHibernateAsksLateIsRefused() {
        var settings = Map.of("hibernate.connection.provider_disables_autocommit", true);
        try (EntityManagerFactory factory = FenceSuite.entitiesOf(router(), settings)) {
            Applications.runner(server.connectString(), () -> new JpaTransactionManager(factory), Locked.class)
                    .run(context -> assertThat(context).getFailure().hasMessageContaining("at the first statement"));
        }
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
}
