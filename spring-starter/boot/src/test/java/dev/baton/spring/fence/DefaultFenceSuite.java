package dev.baton.spring.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.TestLease;
import dev.baton.spring.embedded.BatonEmbeddedAutoConfiguration;
import dev.baton.spring.fence.Applications.Job;
import dev.baton.spring.fence.Applications.Leader;
import dev.baton.spring.fence.Applications.Locked;
import dev.baton.spring.lock.LockTemplate;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks the fence of an application that sets no property. {@code AdvisoryFenceSuite} checks its single steps. */
@Tag("extended")
abstract class DefaultFenceSuite extends FenceSuite {
    @Override
    String kind() {
        return null;
    }

    /** Returns how many of the fence's locks the sessions of the server hold. */
    abstract int locksHeld();

    @AfterEach
    void noPooledConnectionHasALock() {
        until(() -> locksHeld() == 0);
    }

    /** The holder's client knows that its lease is over. */
    private AutoCloseable expire(Instance holder, FencedLease lease) {
        assertThat(server.expireSession(holder.client().sessionId())).isTrue();
        until(() -> !lease.isHeld());
        return () -> {};
    }

    /** The holder's machine stands still together with its clock, so that only the database's clock shows the pause. */
    private AutoCloseable stopClock(Instance holder, FencedLease lease) {
        source.stoppedMillis.addAndGet(60_000);
        return revokeSilently(holder, lease);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "TOKEN_COLUMN")
    void noUpdateIsLostWhereverTheHolderPauses(Style style) throws Exception {
        poolSettings = connection -> connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        assertThat(pointsThatLoseAnUpdate(first, second, style, this::expire, () -> {}))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "TOKEN_COLUMN")
    void noUpdateIsLostWhereverTheHoldersClockStops(Style style) throws Exception {
        assertThat(pointsThatLoseAnUpdate(first, second, style, this::stopClock, () -> {}))
                .isEmpty();
    }

    /** The numbers are JDBC's for the isolation levels, from READ UNCOMMITTED to SERIALIZABLE. */
    @ParameterizedTest
    @CsvSource({"1, true", "2, false", "4, true", "4, false", "8, true", "8, false"})
    void noUpdateIsLostAtAnyIsolationLevel(int isolation, boolean autoCommit) throws Exception {
        poolSettings = connection -> {
            connection.setTransactionIsolation(isolation);
            connection.setAutoCommit(autoCommit);
        };
        for (Style style : List.of(Style.JDBC, Style.JPA, Style.READ_ONLY_THEN_WRITE)) {
            assertThat(pointsThatLoseAnUpdate(first, second, style, this::stopClock, () -> {}))
                    .as("%s", style)
                    .isEmpty();
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aSuccessorEndsTheTransactionOfADeadHolderAndWarns(CapturedOutput output) {
        Instance impatient = start(kind(), List.of(), "baton.fence.timeout=2s");
        assertThat(sellPastADeadHolder(impatient)).isNull();
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 1);
        assertThat(output).contains("ended a former holder's database session", "may have succeeded");
    }

    @Test
    void aSuccessorThatMayEndNoSessionFailsAfterTheTimeout() {
        Instance polite = start(kind(), List.of(), "baton.fence.timeout=1s", "baton.fence.end-sessions=false");
        assertThat(sellPastADeadHolder(polite)).hasMessageContainingAll("/locks/stock", "waited for 1s", "(user ");
    }

    /** Returns the successor's failure, if any. */
    private Throwable sellPastADeadHolder(Instance successor) {
        CompletableFuture<Throwable> outcome = new CompletableFuture<>();
        assertThatThrownBy(() -> first.stock().sellWithJdbc(() -> {
                    FencedLease lease = CurrentLease.get();
                    outcome.complete(inAnotherThread(() -> {
                        expire(first, lease).close();
                        return catchThrowable(() -> successor.stock().sellWithJdbc(() -> {}));
                    }));
                }))
                .isInstanceOf(RuntimeException.class);
        return outcome.join();
    }

    @Test
    void anApplicationWithTheEmbeddedServerEndsNoSession() {
        Applications.runner()
                .withConfiguration(AutoConfigurations.of(BatonEmbeddedAutoConfiguration.class))
                .withPropertyValues("baton.embedded.enabled=true", "baton.fence.timeout=1s")
                .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(pool))
                .run(laptop -> first.stock()
                        .sellWithJdbc(() -> assertThat(inAnotherThread(() -> catchThrowable(
                                        () -> laptop.getBean(LockTemplate.class).run("stock", () -> fenced(laptop)))))
                                .hasMessageContaining("ends no sessions")));
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "jpa", "audit"})
    void aTransactionThatFailsKeepsNoLock(String manager) {
        TransactionTemplate transactions = first.transactions(manager);
        // One manager has no callbacks at all.
        first.context()
                .getBean("audit", JdbcTransactionManager.class)
                .setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER);
        Runnable fail = () -> {
            throw new IllegalStateException("failed");
        };
        TransactionSynchronization failingCallback = new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                fail.run();
            }
        };
        List<Runnable> failures =
                List.of(fail, () -> TransactionSynchronizationManager.registerSynchronization(failingCallback), () -> {
                    Thread.currentThread().interrupt();
                    fail.run();
                });
        try {
            for (Runnable failure : failures) {
                assertThatThrownBy(() -> first.stock()
                                .locked(() -> transactions.executeWithoutResult(status -> {
                                    assertThat(inAnotherThread(this::locksHeld)).isEqualTo(1);
                                    failure.run();
                                })))
                        .isInstanceOf(IllegalStateException.class);
                boolean unused = Thread.interrupted();
                assertThat(locksHeld()).isZero();
            }
        } finally {
            first.context()
                    .getBean("audit", JdbcTransactionManager.class)
                    .setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_ALWAYS);
        }
    }

    @Test
    void aRejectedTransactionIsRolledBackAndTheOuterOneResumes() throws InterruptedException {
        TransactionTemplate transactions = first.transactions("jpa");
        LockHandle released = Mutex.on(first.client(), "/locks/work").acquire(Duration.ofSeconds(60));
        under(released, transactions, status -> null); // it has passed, so it is rejected only once it has begun
        released.release();
        transactions.executeWithoutResult(outer -> {
            assertThatThrownBy(() -> under(released, transactions, status -> write(1)))
                    .isInstanceOf(LockLostException.class);
            write(2);
        });
        assertThat(quantity()).isEqualTo(2);
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    /** A caller that saw a failure would repeat the work. */
    @Test
    void aTaskThatLosesItsLockAfterTheCommitSucceeds() {
        first.context().getBean(LockTemplate.class).run("stock", () -> {
            first.transactions("jdbc").execute(status -> sellOne());
            LockHandle lock = (LockHandle) CurrentLease.get();
            expire(first, lock);
            lock.lost().join();
        });
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 1);
    }

    // Whom the default must not hurt

    private ApplicationContextRunner application(Supplier<PlatformTransactionManager> manager, Class<?>... beans) {
        return Applications.runner(server.connectString(), manager, beans);
    }

    ApplicationContextRunner application(DataSource source, Class<?>... beans) {
        return application(() -> new JdbcTransactionManager(source), beans);
    }

    /** Runs a transaction, and returns whether it has a lock of the fence. */
    boolean fenced(ApplicationContext context) {
        return new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                .execute(status -> inAnotherThread(this::locksHeld) > 0);
    }

    boolean fencedUnderLock(ApplicationContext context) {
        return context.getBean(Locked.class).call(() -> fenced(context));
    }

    @Test
    void aJobIsFencedAndOpenInViewIsNotItsConcern() {
        application(pool, Job.class)
                .withBean(
                        "openEntityManagerInViewInterceptor",
                        OpenEntityManagerInViewInterceptor.class,
                        OpenEntityManagerInViewInterceptor::new,
                        bean -> bean.setLazyInit(true))
                .run(context ->
                        assertThat(Job.run(context, () -> fenced(context))).isTrue());
    }

    @Test
    void aJobIsFencedAgainAfterADatabaseHasRefusedTheFence() {
        AtomicBoolean refusing = new AtomicBoolean(true);
        DataSource moody = new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                return refusing.get() ? DefaultFencesTest.posingAs("Oracle", url, connection) : connection;
            }
        };
        application(moody, Job.class)
                .run(context -> assertThat(Job.run(context, () -> {
                            assertThat(fenced(context)).isFalse();
                            refusing.set(false);
                            return fenced(context);
                        }))
                        .isTrue());
    }

    @Test
    void aTestLeaseRunsItsTransactions() {
        try (TestLease lease = TestLease.open(42)) {
            first.transactions("jdbc").executeWithoutResult(status -> write((int) lease.fencingToken()));
        }
        assertThat(quantity()).isEqualTo(42);
    }

    @Test
    void aLeaderIsFencedAndMayAlsoJoinItsCallersTransaction() {
        application(pool, Leader.class).run(context -> {
            Leader leader = context.getBean(Leader.class);
            AtomicBoolean fenced = new AtomicBoolean();
            until(() -> {
                leader.lead(() -> fenced.set(fenced(context)));
                return fenced.get();
            });
            AtomicBoolean ran = new AtomicBoolean();
            new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                    .executeWithoutResult(status -> leader.lead(() -> ran.set(true)));
            assertThat(ran).isTrue();
        });
    }

    @Test
    void aDatabaseThatIsDownAtStartupIsFencedOnceItIsUp() {
        AtomicBoolean up = new AtomicBoolean();
        DataSource late = new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                if (!up.get()) {
                    throw new SQLException("connection refused", "08001");
                }
                return super.getConnection();
            }
        };
        application(late, Locked.class).run(context -> {
            up.set(true);
            assertThat(fencedUnderLock(context)).isTrue();
        });
    }

    @Test
    void aRouterWithoutADefaultIsFencedForEachTenant() {
        ThreadLocal<String> tenant = new ThreadLocal<>();
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return tenant.get();
            }
        };
        router.setTargetDataSources(new HashMap<>(Map.of("one", pool, "other", otherDatabase)));
        router.afterPropertiesSet();
        application(router, Locked.class)
                .run(context -> context.getBean(Locked.class).call(() -> {
                    for (String name : List.of("one", "other", "one")) {
                        tenant.set(name);
                        assertThat(fenced(context)).isTrue();
                    }
                    return true;
                }));
    }

    @Test
    void aLazyProxyWithoutARouterIsFenced() {
        for (DataSource target : List.of(pool, new DriverManagerDataSource(url))) {
            application(new LazyConnectionDataSourceProxy(target), Locked.class)
                    .run(context -> assertThat(fencedUnderLock(context)).isTrue());
        }
    }

    @Test
    void aPoolOfOneConnectionIsEnoughAlsoWithOpenInView() {
        try (HikariDataSource single = new HikariDataSource()) {
            single.setJdbcUrl(url);
            single.setMaximumPoolSize(1);
            single.setConnectionTimeout(5_000);
            try (EntityManagerFactory factory = entitiesOf(single, Map.of())) {
                application(() -> new JpaTransactionManager(factory), Locked.class)
                        .run(context -> {
                            assertThat(fencedUnderLock(context)).isTrue();
                            try (EntityManager open = factory.createEntityManager()) {
                                TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(open));
                                open.find(Shop.Item.class, "tea");
                                assertThat(fencedUnderLock(context)).isTrue();
                            } finally {
                                TransactionSynchronizationManager.unbindResource(factory);
                            }
                        });
            }
        }
    }

    @Test
    void aProviderThatReturnsItsConnectionAtTheCommitIsRefusedUnlessLocksEndThere() {
        var settings =
                Map.of("hibernate.connection.handling_mode", "DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION");
        try (EntityManagerFactory factory = entitiesOf(pool, settings)) {
            if (url.startsWith("jdbc:postgresql")) {
                application(() -> new JpaTransactionManager(factory), Locked.class)
                        .run(context -> assertThat(fencedUnderLock(context)).isTrue());
            } else {
                Applications.assertRefusedForLocksOnly(
                        server.connectString(), () -> new JpaTransactionManager(factory), "returns its connection");
            }
        }
    }
}
