package dev.baton.spring.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.baton.client.DataCodec;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.TestLease;
import dev.baton.spring.embedded.BatonEmbeddedAutoConfiguration;
import dev.baton.spring.fence.Applications.Job;
import dev.baton.spring.fence.Applications.Leader;
import dev.baton.spring.fence.Applications.Locked;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.jdbc.ManagedDataSource;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockRegistry;
import dev.baton.spring.lock.LockTemplate;
import dev.baton.spring.shedlock.BatonLockProvider;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.aopalliance.intercept.MethodInterceptor;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.jdbc.connections.spi.AbstractDataSourceBasedMultiTenantConnectionProviderImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.GeneratedKeyHolder;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.KeyHolder;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.transaction.TransactionalTestExecutionListener;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks the fence of an application that sets no property. {@code AdvisoryFenceSuite} checks its single steps. */
@Tag("extended")
abstract class DefaultFenceSuite extends FenceSuite {
    /** Counts as a write, and returns rows. */
    private static final String STREAMED_WRITE =
            "with o as (select 1 n union select 2 union select 3) select n from o where 'update' <> ''";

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
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"TOKEN_COLUMN", "LATE_ROUTE"})
    void noUpdateIsLostWhereverTheHolderPauses(Style style) throws Exception {
        poolSettings = connection -> connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        assertThat(pointsThatLoseAnUpdate(first, second, style, this::expire, () -> {}))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"TOKEN_COLUMN", "LATE_ROUTE"})
    void noUpdateIsLostWhereverTheHoldersClockStops(Style style) throws Exception {
        assertThat(pointsThatLoseAnUpdate(first, second, style, this::stopClock, () -> {}))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void noUpdateIsLostWhicheverWayItIsSent(Write write) throws Exception {
        for (Loss loss : List.<Loss>of(this::expire, this::stopClock)) {
            assertThat(pointsThatLoseAnUpdate(first, second, write, loss, () -> {}))
                    .isEmpty();
        }
    }

    /** The numbers are JDBC's for the isolation levels, from READ UNCOMMITTED to SERIALIZABLE. */
    @ParameterizedTest
    @CsvSource({"1, true", "2, false", "4, true", "4, false", "8, true", "8, false"})
    void noUpdateIsLostAtAnyIsolationLevel(int isolation, boolean autoCommit) throws Exception {
        poolSettings = connection -> {
            connection.setTransactionIsolation(isolation);
            connection.setAutoCommit(autoCommit);
        };
        for (Way style : List.of(Style.JDBC, Style.JPA, Style.READ_ONLY_THEN_WRITE, Write.OWN_TRANSACTION)) {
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
                                    new JdbcTemplate(ManagedDataSource.of(transactions.getTransactionManager())
                                                    .source())
                                            .update("update stock set quantity = 1");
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
        under(released, transactions, status -> quantity()); // it has passed, so only its share is rejected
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

    ApplicationContextRunner application(Supplier<PlatformTransactionManager> manager, Class<?>... beans) {
        return Applications.runner(server.connectString(), manager, beans);
    }

    ApplicationContextRunner application(DataSource source, Class<?>... beans) {
        return application(() -> new JdbcTransactionManager(source), beans);
    }

    /** Runs a transaction, and returns whether it has a lock of the fence. */
    boolean fenced(ApplicationContext context) {
        PlatformTransactionManager manager = context.getBean(PlatformTransactionManager.class);
        return new TransactionTemplate(manager).execute(status -> {
            Applications.query(manager);
            return inAnotherThread(this::locksHeld) > 0;
        });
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

    /** An application whose pool is a bean, and whose JPA manager uses that. */
    ApplicationContextRunner withJpa(Supplier<DataSource> source, Map<String, ?> settings, Class<?>... beans) {
        return Applications.runner()
                .withPropertyValues("baton.connect-string=" + server.connectString())
                .withInitializer(context -> {
                    GenericApplicationContext app = (GenericApplicationContext) context;
                    app.registerBean(DataSource.class, source);
                    app.registerBean(
                            EntityManagerFactory.class, () -> entitiesOf(app.getBean(DataSource.class), settings));
                    app.registerBean(
                            "transactions",
                            JpaTransactionManager.class,
                            () -> new JpaTransactionManager(app.getBean(EntityManagerFactory.class)));
                })
                .withUserConfiguration(beans);
    }

    HikariDataSource newPool(int size) {
        HikariDataSource created = new HikariDataSource();
        created.setJdbcUrl(url);
        created.setMaximumPoolSize(size);
        created.setConnectionTimeout(5_000);
        return created;
    }

    private static void inView(ApplicationContext context, Consumer<EntityManager> request) {
        EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
        try (EntityManager open = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(open));
            request.accept(open);
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    @Test
    void aPoolOfOneConnectionIsEnoughAlsoWithOpenInView() {
        withJpa(() -> newPool(1), Map.of(), Locked.class).run(context -> {
            assertThat(fencedUnderLock(context)).isTrue();
            inView(context, open -> {
                open.find(Shop.Item.class, "tea");
                assertThat(fencedUnderLock(context)).isTrue();
            });
        });
    }

    @Test
    void aLockedTransactionDoesNotContinueTheSnapshotOfOpenInView() {
        HikariDataSource manual = newPool(1);
        manual.setAutoCommit(false);
        manual.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
        withJpa(() -> manual, Map.of())
                .run(context -> inView(context, open -> {
                    Supplier<Object> read = () ->
                            open.createNativeQuery("select quantity from stock").getSingleResult();
                    assertThat(read.get()).isEqualTo(INITIAL_STOCK);
                    write(3);
                    TransactionTemplate transactions =
                            new TransactionTemplate(context.getBean(JpaTransactionManager.class));
                    Object locked = context.getBean(LockTemplate.class)
                            .call("work", () -> transactions.execute(t -> read.get()));
                    assertThat(locked).isEqualTo(3);
                }));
    }

    @Test
    void aProviderMayReturnItsConnectionAtTheCommit() {
        var settings =
                Map.of("hibernate.connection.handling_mode", "DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION");
        withJpa(() -> newPool(2), settings, Locked.class).run(context -> {
            assertThat(fencedUnderLock(context)).isTrue();
            assertThat(locksHeld()).isZero();
        });
    }

    @Test
    void jpaWhoseDataSourceIsNoBeanIsRefusedForLocksOnly() {
        try (EntityManagerFactory factory = entitiesOf(pool, Map.of())) {
            Applications.assertRefusedForLocksOnly(
                    server.connectString(), () -> new JpaTransactionManager(factory), "through a bean");
        }
    }

    @Test
    void hibernatesTenantsWithTheirOwnPoolsAreRefusedBeforeTheyCommit() {
        var provider = new AbstractDataSourceBasedMultiTenantConnectionProviderImpl<String>() {
            @Override
            protected DataSource selectAnyDataSource() {
                return pool;
            }

            @Override
            protected DataSource selectDataSource(String tenant) {
                return pool;
            }
        };
        var resolver = new CurrentTenantIdentifierResolver<String>() {
            @Override
            public String resolveCurrentTenantIdentifier() {
                return "one";
            }

            @Override
            public boolean validateExistingCurrentSessions() {
                return false;
            }
        };
        var settings = Map.of(
                "hibernate.multi_tenant_connection_provider", provider,
                "hibernate.tenant_identifier_resolver", resolver);
        withJpa(() -> newPool(1), settings, Locked.class).run(context -> {
            TransactionTemplate transactions = new TransactionTemplate(context.getBean(JpaTransactionManager.class));
            JdbcTemplate sql = new JdbcTemplate(context.getBean(DataSource.class));
            assertThatThrownBy(() -> context.getBean(Locked.class)
                            .call(() -> transactions.execute(t -> sql.update("update stock set quantity = 0") > 0)))
                    .hasMessageContaining("through a bean");
        });
        assertThat(quantity()).isEqualTo(INITIAL_STOCK);
    }

    @Test
    void aLazyProxyOverARouterChoosesItsDatabaseAtTheFirstStatement() {
        ThreadLocal<String> tenant = new ThreadLocal<>();
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return tenant.get();
            }
        };
        router.setTargetDataSources(new HashMap<>(Map.of("one", source)));
        router.afterPropertiesSet();
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(router);
        lazy.setDefaultAutoCommit(true);
        lazy.setDefaultTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        application(lazy, Locked.class).run(context -> {
            TransactionTemplate transactions = new TransactionTemplate(context.getBean(JdbcTransactionManager.class));
            Locked locked = context.getBean(Locked.class);
            PausableDataSource.CONNECTIONS.set(0);
            locked.call(() -> transactions.execute(empty -> true));
            locked.call(() -> transactions.execute(status -> {
                assertThat(PausableDataSource.CONNECTIONS.get()).isZero();
                tenant.set("one");
                new JdbcTemplate(lazy).update("update stock set quantity = 1");
                assertThat(inAnotherThread(this::locksHeld)).isOne();
                return true;
            }));
        });
        assertThat(quantity()).isOne();
    }

    @Test
    void aTransactionMayBeginWithSetTransaction() {
        first.stock()
                .locked(() -> first.transactions("jdbc").executeWithoutResult(status -> {
                    database.execute("set transaction isolation level serializable");
                    sellOne();
                    assertThat(inAnotherThread(this::locksHeld)).isOne();
                }));
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 1);
    }

    private static LockConfiguration shedLockFor(Duration atMost) {
        return new LockConfiguration(Instant.now(), "stock", atMost, Duration.ZERO);
    }

    @Test
    void aShedLockTaskThatOutrunsItsLimitCommitsAndHoldsNobodyUp() {
        Instance polite = start(kind(), List.of(), "baton.fence.timeout=1s", "baton.fence.end-sessions=false");
        SimpleLock lock = new BatonLockProvider(first.client(), "/locks")
                .lock(shedLockFor(Duration.ofHours(1)))
                .orElseThrow();
        first.transactions("jdbc").executeWithoutResult(status -> {
            write(1);
            SimpleLock brief = lock.extend(Duration.ofMillis(1), Duration.ZERO).orElseThrow();
            inAnotherThread(() -> {
                polite.stock().locked(() -> polite.transactions("jdbc").execute(next -> count("select 1")));
                return null;
            });
            write(2);
            brief.unlock();
        });
        assertThat(quantity()).isEqualTo(2);
    }

    /** Returns the most locks that were held around any statement or commit of some work. */
    private int mostLocksDuring(Runnable work) {
        AtomicInteger most = new AtomicInteger();
        PausableDataSource.AT_EACH_POINT.set(() -> most.accumulateAndGet(inAnotherThread(this::locksHeld), Math::max));
        try {
            work.run();
        } finally {
            PausableDataSource.AT_EACH_POINT.remove();
        }
        return most.get();
    }

    /** JPA sends the write only at the commit, after the thread has left the lock. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLockInsideATransactionFencesItsDeferredWrites(boolean registry) {
        Runnable sale = () -> first.transactions("jpa").executeWithoutResult(status -> {
            Shop.Item tea = EntityManagerFactoryUtils.getTransactionalEntityManager(entities)
                    .find(Shop.Item.class, "tea");
            Runnable unlock;
            if (registry) {
                Lock lock = new BatonLockRegistry(first.client(), "/locks").obtain("stock");
                lock.lock();
                unlock = lock::unlock;
            } else {
                unlock = new BatonLockProvider(first.client(), "/locks")
                        .lock(shedLockFor(Duration.ofHours(1)))
                        .orElseThrow()::unlock;
            }
            tea.quantity--;
            unlock.run();
        });
        assertThat(mostLocksDuring(sale)).isOne();
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 1);
        first.stock().locked(() -> {}); // the release is asynchronous
    }

    @Test
    void aLeaderInItsCallersTransactionIsFencedAndFailsOnlyAnOldSnapshot() {
        Instance instance = start(kind(), List.of(BatonLeaderAutoConfiguration.class, Leader.class));
        Leader leader = instance.context().getBean(Leader.class);
        AtomicBoolean leads = new AtomicBoolean();
        until(() -> {
            leader.lead(() -> leads.set(true));
            return leads.get();
        });
        TransactionTemplate transactions = instance.transactions("jdbc");
        transactions.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        Runnable tick = () -> transactions.executeWithoutResult(status -> {
            quantity();
            leader.lead(this::sellOne);
        });

        assertThatThrownBy(tick::run).isInstanceOf(TransientDataAccessException.class);
        assertThat(mostLocksDuring(tick)).isOne();

        EntityManager shared = SharedEntityManagerCreator.createSharedEntityManager(
                instance.context().getBean(EntityManagerFactory.class));
        assertThat(mostLocksDuring(() -> instance.transactions("jpa").executeWithoutResult(status -> {
                    Shop.Item tea = shared.find(Shop.Item.class, "tea");
                    leader.lead(() -> tea.quantity--);
                })))
                .isOne();
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 2);
        instance.context().close();
    }

    @Test
    void aTransactionThatStaysOpenAfterItsLockIsEndedOnlyIfItHasWritten() throws SQLException {
        Instance impatient = start(kind(), List.of(), "baton.fence.timeout=2s");
        try (Connection connection = first.source().getConnection()) {
            connection.setAutoCommit(false);
            JdbcTemplate own = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            first.stock().locked(() -> own.execute("select 1"));
            assertThat(locksHeld()).isZero();

            first.stock().locked(() -> own.update("update stock set quantity = 0"));
            impatient.stock().sellWithJdbc(() -> {});

            assertThatThrownBy(connection::commit).isInstanceOf(SQLException.class);
        }
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 1);
    }

    @Test
    void aJobSendsNothingMoreForAWriteInAutoCommitMode() {
        AtomicInteger points = new AtomicInteger();
        withJpa(() -> source, Map.of(), Job.class)
                .run(context -> Job.run(context, () -> {
                    PausableDataSource.AT_EACH_POINT.set(points::incrementAndGet);
                    try {
                        return new JdbcTemplate(context.getBean(DataSource.class))
                                        .update("update stock set quantity = 1")
                                > 0;
                    } finally {
                        PausableDataSource.AT_EACH_POINT.remove();
                    }
                }));
        assertThat(points).hasValue(2);
    }

    @Test
    void aListenerReadsOnlyAfterTheFormerConsumerButAlsoAfterItsAck() throws Exception {
        Instance polite = start(kind(), List.of(), "baton.fence.timeout=1s", "baton.fence.end-sessions=false");
        WorkQueue<String> queue = closeAtEnd(WorkQueue.on(first.client(), "/redelivered", DataCodec.utf8()));
        queue.put("tea");
        WorkItem<String> former = queue.take(Duration.ofSeconds(60));
        assertThatThrownBy(() -> under(former, first.transactions("jdbc"), status -> {
                    quantity();
                    former.release();
                    return inAnotherThread(() -> {
                        WorkItem<String> item = queue.take(Duration.ofSeconds(60));
                        LeaseScope.swap(new LeaseScope(item, null, null));
                        assertThatThrownBy(() -> polite.sql().execute("select 1"))
                                .isInstanceOf(QueryTimeoutException.class);
                        item.ack();
                        assertThatNoException().isThrownBy(() -> polite.sql().execute("select 1"));
                        return null;
                    });
                }))
                .isInstanceOf(LockLostException.class);
    }

    /** Such a test keeps its transaction open after each locked call, and has often read its fixture before. */
    @Test
    @Transactional
    void theTransactionOfATestMethodHoldsNobodyUp(TestInfo info) throws Exception {
        TestContext test = new TestContextManager(getClass()).getTestContext();
        test.updateState(this, info.getTestMethod().orElseThrow(), null);
        var spring = new TransactionalTestExecutionListener() {
            @Override
            protected PlatformTransactionManager getTransactionManager(TestContext context, String qualifier) {
                return first.transactions("jdbc").getTransactionManager();
            }
        };
        spring.beforeTestMethod(test);
        try {
            first.stock().sellWithJdbc(() -> {});
            assertThat(quantity()).isEqualTo(INITIAL_STOCK - 1);
            assertThat(inAnotherThread(this::locksHeld)).isZero();
        } finally {
            spring.afterTestMethod(test);
        }
        assertThat(quantity()).isEqualTo(INITIAL_STOCK);
    }

    @Test
    void aWriteInAutoCommitModeKeepsItsMeaning() throws SQLException {
        database.execute("create table orders (id serial primary key, n int not null)");
        try (Connection connection = first.source().getConnection()) {
            JdbcTemplate sql = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            first.stock().locked(() -> {
                KeyHolder keys = new GeneratedKeyHolder();
                sql.update(own -> own.prepareStatement("insert into orders (n) values (1)", new String[] {"id"}), keys);
                assertThat(keys.getKey().intValue()).isOne();
                sql.batchUpdate("insert into orders (n) values (2)", "insert into orders (n) values (3)");
                assertThatThrownBy(() -> sql.update("insert into orders (n) values (null)"))
                        .isInstanceOf(DataIntegrityViolationException.class);
                assertThat(count("select count(*) from orders")).isEqualTo(3);

                sql.execute("begin");
                sql.update("delete from orders");
                sql.execute("rollback");

                sql.setFetchSize(url.startsWith("jdbc:mysql") ? Integer.MIN_VALUE : 1);
                assertThat(sql.queryForList(STREAMED_WRITE, Integer.class)).containsExactlyInAnyOrder(1, 2, 3);
                assertThat(locksHeld()).isZero();
            });
            assertThat(connection.getAutoCommit()).isTrue();
        }
    }

    /** The failure stands for any error, timeout or interrupt. The connection stays borrowed, as with open-in-view. */
    @Test
    void aWriteInAutoCommitModeKeepsNoLockAndIsNotRepeatedWhereverItFails() throws SQLException {
        for (int point = 1, passed = 1; passed >= point - 1; point++) {
            write(INITIAL_STOCK);
            AtomicInteger points = new AtomicInteger();
            int at = point;
            try (HikariDataSource own = newPool(1)) {
                PausableDataSource.NEXT_ROUTE.set(own);
                Connection connection = first.source().getConnection();
                JdbcTemplate sql = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
                PausableDataSource.AT_EACH_POINT.set(() -> {
                    if (points.incrementAndGet() == at) {
                        throw new IllegalStateException("injected");
                    }
                });
                Throwable failure = catchThrowable(
                        () -> first.stock().locked(() -> sql.update("update stock set quantity = quantity - 1")));
                PausableDataSource.AT_EACH_POINT.remove();

                until(() -> locksHeld() == 0);
                assertThat(INITIAL_STOCK - quantity()).as("at point %d", at).isBetween(failure == null ? 1 : 0, 1);
                assertThat(!connection.isValid(10) || connection.getAutoCommit())
                        .isTrue();
            }
            passed = points.get();
        }
    }

    @Test
    void aWriteThatTimesOutAtTheFenceIsNotSentAndKeepsNoLock() {
        Instance polite = start(kind(), List.of(), "baton.fence.timeout=1s", "baton.fence.end-sessions=false");
        Supplier<FencedLease> holders = holdersOf(Recipe.LOCK);
        under(holders.get(), first.transactions("jdbc"), status -> {
            quantity();
            return inAnotherThread(() -> {
                LeaseScope.swap(new LeaseScope(holders.get(), null, null));
                assertThatThrownBy(() -> polite.sql().update("update stock set quantity = 0"))
                        .isInstanceOf(QueryTimeoutException.class);
                return null;
            });
        });
        assertThat(quantity()).isEqualTo(INITIAL_STOCK);
    }

    @Test
    void twoProxiesActAsOneEvenIfAWrapperHidesTheInner() {
        for (boolean opaque : List.of(false, true)) {
            DataSource wrapper = new DelegatingDataSource(first.source()) {
                @Override
                public Connection getConnection() throws SQLException {
                    ProxyFactory proxy = new ProxyFactory(Connection.class, (MethodInterceptor) call ->
                            opaque && call.getMethod().getName().equals("isWrapperFor") ? false : call.proceed());
                    proxy.setTarget(super.getConnection());
                    return (Connection) proxy.getProxy();
                }
            };
            withJpa(() -> wrapper, Map.of(), Locked.class).run(context -> {
                assertThat(fencedUnderLock(context)).isTrue();
                JdbcTemplate sql = new JdbcTemplate(context.getBean(DataSource.class));
                context.getBean(Locked.class).call(() -> sql.update("update stock set quantity = quantity - 1") > 0);
            });
        }
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 2);
    }

    @Test
    void withAListOnlyTheListedManagersDataSourceActs() {
        application(pool, Locked.class)
                .withBean("warehouse", DataSource.class, () -> source)
                .withPropertyValues("baton.fence.transaction-managers=transactions")
                .run(context -> {
                    assertThat(fencedUnderLock(context)).isTrue();
                    JdbcTemplate other = new JdbcTemplate(context.getBean(DataSource.class));
                    assertThat(mostLocksDuring(() -> context.getBean(Locked.class)
                                    .call(() -> other.update("update stock set quantity = 1") > 0)))
                            .isZero();
                });
    }

    @ParameterizedTest
    @CsvSource({"42883, true", "HY000, true", "42883, false"})
    @ExtendWith(OutputCaptureExtension.class)
    void aWarehouseThatRejectsTheProbeIsLeftAlone(String state, boolean autoCommit, CapturedOutput output) {
        AtomicInteger rejected = new AtomicInteger();
        DataSource warehouse = new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                connection.setAutoCommit(autoCommit);
                ProxyFactory proxy = new ProxyFactory(Connection.class, (MethodInterceptor) call -> {
                    if (call.getMethod().getName().equals("prepareStatement")) {
                        rejected.incrementAndGet();
                        throw new SQLException("unknown function", state);
                    }
                    return call.proceed();
                });
                proxy.setTarget(connection);
                return (Connection) proxy.getProxy();
            }
        };
        Applications.runner()
                .withPropertyValues("baton.connect-string=" + server.connectString())
                .withBean("warehouse", DataSource.class, () -> warehouse)
                .withUserConfiguration(Locked.class)
                .run(context -> {
                    JdbcTemplate sql = new JdbcTemplate(context.getBean(DataSource.class));
                    for (int i = 0; i < 3; i++) {
                        context.getBean(Locked.class).call(() -> sql.update("update stock set quantity = 1") > 0);
                    }
                });
        assertThat(rejected).hasValue(1);
        assertThat(output.getAll()).containsOnlyOnce("the data source warehouse is not fenced");
    }

    @Test
    void aResultSetLeadsBackToTheFencedConnection() throws SQLException {
        Connection connection = first.source().getConnection();
        Statement statement = connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE);
        ResultSet rows = statement.executeQuery("select name, quantity from stock");
        assertThat(rows.getStatement()).isSameAs(statement);
        assertThat(connection.getMetaData().getConnection()).isSameAs(connection);
        rows.next();
        rows.updateInt("quantity", 1);
        first.stock().locked(() -> {
            ((LockHandle) CurrentLease.get()).release();
            assertThatThrownBy(rows::updateRow).isInstanceOf(LockLostException.class);
        });
        first.stock().locked(() -> assertThatNoException().isThrownBy(rows::updateRow));
        rows.getStatement().getConnection().close();
        assertThat(quantity()).isOne();
    }

    @Test
    void aConnectionThatIsClosedWithAnOpenStreamStaysUsable() {
        withJpa(() -> newPool(1), Map.of()).run(context -> {
            DataSource single = context.getBean(DataSource.class);
            context.getBean(LockTemplate.class).callChecked("work", () -> {
                try (Connection connection = single.getConnection()) {
                    Statement statement = connection.createStatement();
                    statement.setFetchSize(url.startsWith("jdbc:mysql") ? Integer.MIN_VALUE : 1);
                    return statement.executeQuery(STREAMED_WRITE).next();
                }
            });
            assertThat(new JdbcTemplate(single).queryForObject("select 1", Integer.class))
                    .isOne();
            assertThat(locksHeld()).isZero();
        });
    }

    /** Without an annotation, the fence has not read the clock at startup, and so asks the ensemble. */
    @Test
    void aThreadThatHasRestoredItsInterruptFlagCanWrite() {
        withJpa(() -> newPool(1), Map.of()).run(context -> {
            try (Connection connection = context.getBean(DataSource.class).getConnection()) {
                context.getBean(LockTemplate.class).run("work", () -> {
                    Thread.currentThread().interrupt();
                    new JdbcTemplate(new SingleConnectionDataSource(connection, true))
                            .update("update stock set quantity = 1");
                    assertThat(Thread.interrupted()).isTrue();
                });
            }
        });
        assertThat(quantity()).isOne();
    }
}
