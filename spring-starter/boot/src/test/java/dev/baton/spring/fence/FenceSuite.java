package dev.baton.spring.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.lock.LockTemplate;
import dev.baton.testing.ClientPause;
import dev.baton.testing.EmbeddedBaton;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionCallback;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;
import org.springframework.util.function.ThrowingSupplier;

/** Checks automatic fencing with two instances of an application. Subclasses choose the fence and the database. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FenceSuite {
    static final int INITIAL_STOCK = 10;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private Path directory;

    /** That of the first instance. */
    EntityManagerFactory entities;

    String url;
    HikariDataSource pool;
    PausableDataSource source;

    /** Another tenant's database on the same server. */
    HikariDataSource otherDatabase;

    EmbeddedBaton server;
    JdbcTemplate database;
    Instance first;
    Instance second;

    /** Prepares each connection of the two holders in a race, as the settings of their pool would. */
    ThrowingConsumer<Connection> poolSettings;

    /** Returns the value of {@code baton.fence.enabled}, or null to leave it unset. */
    abstract String kind();

    /** Starts the database and returns its URL. Aborts the test if the server is not installed. */
    abstract String startDatabase(Path dir) throws Exception;

    /** Returns whether some transaction waits for a lock. */
    abstract boolean hasWaiter();

    <T extends AutoCloseable> T closeAtEnd(T resource) {
        resources.push(resource);
        return resource;
    }

    @BeforeAll
    void rememberDirectory(@TempDir Path dir) {
        directory = dir;
    }

    /**
     * Starts the database and the applications before the first test. Doing so here makes JUnit report each test as not
     * run if the database is missing.
     */
    @BeforeEach
    void startOnce() throws Exception {
        if (second == null) {
            url = startDatabase(directory);
            pool = closeAtEnd(new HikariDataSource());
            pool.setJdbcUrl(url);
            pool.setMinimumIdle(0);
            source = new PausableDataSource(pool);
            database = new JdbcTemplate(source);
            database.execute("create table stock (name varchar(20) primary key, quantity int, token bigint)");
            database.update("insert into stock values ('tea', 0, 0)");
            if (!url.startsWith("jdbc:h2:")) {
                database.execute("create database other");
            }
            otherDatabase = closeAtEnd(new HikariDataSource());
            otherDatabase.setJdbcUrl(url.replaceFirst("(shop|postgres|fence)(?=[?;])", "other"));
            otherDatabase.setMinimumIdle(0);
            server = closeAtEnd(EmbeddedBaton.start());
            first = start(kind(), List.of());
            entities = first.context().getBean(EntityManagerFactory.class);
            second = start(kind(), List.of());
        }
        database.update("update stock set quantity = ?", INITIAL_STOCK);
        poolSettings = connection -> {};
    }

    static EntityManagerFactory entitiesOf(DataSource source, Map<String, ?> settings) {
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(source);
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setJpaPropertyMap(settings);
        factory.setManagedTypes(PersistenceManagedTypes.of(Shop.Item.class.getName()));
        factory.afterPropertiesSet();
        return factory.getObject();
    }

    Instance start(String kind, List<Class<?>> moreBeans, String... properties) {
        return new Instance(closeAtEnd(new SpringApplicationBuilder(Shop.class)
                .sources(moreBeans.toArray(Class<?>[]::new))
                .properties(properties)
                .properties(kind == null ? Map.of() : Map.of("baton.fence.enabled", kind))
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean("dataSource", DataSource.class, () -> source);
                    context.registerBean(
                            "entities",
                            EntityManagerFactory.class,
                            () -> entitiesOf(context.getBean("dataSource", DataSource.class), Map.of()));
                })
                .run(
                        "--baton.connect-string=" + server.connectString(),
                        "--baton.scope=shop",
                        "--baton.startup=wait",
                        "--baton.startup-timeout=60s",
                        "--baton.fence.initialize-schema=always")));
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    record Instance(ConfigurableApplicationContext context) {
        Shop.Stock stock() {
            return context.getBean(Shop.Stock.class);
        }

        DataSource source() {
            return context.getBean("dataSource", DataSource.class);
        }

        JdbcTemplate sql() {
            return new JdbcTemplate(source());
        }

        BatonClient client() {
            return context.getBean(BatonClient.class);
        }

        /** Returns a template that always begins a new transaction. */
        TransactionTemplate transactions(String manager) {
            TransactionTemplate template =
                    new TransactionTemplate(context.getBean(manager, PlatformTransactionManager.class));
            template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            return template;
        }
    }

    /** A way in which an application reads the stock and writes it back. */
    sealed interface Way permits Style, Custom {}

    non-sealed interface Custom extends Way {
        /** Tells the race about a lease that is not the current one of an annotated method. */
        ThreadLocal<FencedLease> LEASE = new ThreadLocal<>();

        void sell(Instance instance, Runnable afterRead) throws Exception;
    }

    /** The ways that both fences cover. */
    enum Style implements Way {
        JDBC,
        JPA,
        /** Takes the lock in code, and calls a transactional service. */
        LOCK_TEMPLATE,
        /** Reads and writes in two transactions, as a repository's {@code findById} and {@code save} do. */
        READ_ONLY_THEN_WRITE,
        /** Writes in a nested transaction. The database aborts the outer one during the pause. */
        REQUIRES_NEW,
        /** Begins with a transaction in another database behind the same router, as on a replica or for a tenant. */
        SECOND_TENANT,
        /** The router chooses the database only as the transaction begins. */
        LATE_ROUTE,
        /** Uses a hand-written fence, which is safe even without the automatic one. */
        TOKEN_COLUMN
    }

    @Test
    void aLeaseThatEndsInABeforeCommitCallbackRollsBack() {
        Runnable addCallback =
                () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        ((LockHandle) CurrentLease.get()).release();
                    }
                });
        assertThatThrownBy(() -> first.stock().sellWithJdbc(addCallback)).isInstanceOf(LockLostException.class);
        assertThatThrownBy(() -> first.stock().sellWithJpa(addCallback)).isInstanceOf(LockLostException.class);
        assertThat(quantity()).isEqualTo(INITIAL_STOCK);
    }

    @Test
    void aSessionThatIsFlushedManuallyWritesNothing() {
        first.stock()
                .sellWithJpa(() -> EntityManagerFactoryUtils.getTransactionalEntityManager(entities)
                        .unwrap(Session.class)
                        .setHibernateFlushMode(FlushMode.MANUAL));
        assertThat(quantity()).isEqualTo(INITIAL_STOCK);
    }

    @Test
    void anExhaustedPoolIsNotBlamedOnTheFence() {
        PausableDataSource.EXHAUSTED.set(true);
        try {
            assertThatThrownBy(() -> first.stock().sellWithJdbc(() -> {}))
                    .hasStackTraceContaining("the pool is exhausted")
                    .hasMessageNotContainingAny("fence", "paused");
        } finally {
            PausableDataSource.EXHAUSTED.remove();
        }
    }

    /** How a paused holder loses its lock. */
    interface Loss {
        /** Returns what ends the pause of the holder's client, if that was paused too. */
        AutoCloseable take(Instance holder, FencedLease lease);
    }

    /** Pauses the client too, so that it never learns that it has lost the lock and only the fence can stop its update. */
    AutoCloseable revokeSilently(Instance holder, FencedLease lease) {
        ClientPause pause = ClientPause.of(holder.client());
        revokeLock();
        return pause;
    }

    List<Integer> pointsThatLoseAnUpdate(Instance holder, Instance successor, Way style, Loss loss, Executable cleanUp)
            throws Exception {
        List<Integer> losing = new ArrayList<>();
        int point = 1;
        for (; ; point++) {
            database.update("update stock set quantity = ?", INITIAL_STOCK);
            int confirmed = race(holder, successor, style, point, loss, cleanUp);
            if (confirmed == 0) {
                break;
            }
            if (quantity() != INITIAL_STOCK - confirmed) {
                losing.add(point);
            }
        }
        assertThat(point).as("points around the read, the write and the commit").isGreaterThan(6);
        return losing;
    }

    /**
     * Pauses a stock update at the given point, and lets another instance take over the lock. The former holder resumes
     * as soon as its successor has read the stock or is blocked by the database, and the successor writes as late as it
     * can.
     *
     * @return the number of confirmed sales, or 0 if the update finishes before reaching that point
     */
    private int race(Instance holder, Instance successor, Way style, int point, Loss loss, Executable cleanUp)
            throws Exception {
        assertThatNoException().isThrownBy(cleanUp::execute);
        CompletableFuture<FencedLease> paused = new CompletableFuture<>();
        CompletableFuture<Void> resume = new CompletableFuture<>();
        AtomicInteger passed = new AtomicInteger();
        Sale former = new Sale(holder, style, () -> {});
        former.start(() -> {
            if (passed.incrementAndGet() == point) {
                paused.complete(Custom.LEASE.get() == null ? CurrentLease.get() : Custom.LEASE.get());
                resume.join();
            }
        });
        CompletableFuture.anyOf(paused, former.done).join();
        if (!paused.isDone()) {
            return 0;
        }
        CompletableFuture<Void> hasRead = new CompletableFuture<>();
        CompletableFuture<Void> mayWrite = new CompletableFuture<>();
        // Never let the successor use a nested transaction. It would block on the row that the former holder's nested
        // transaction has locked in the fence table, which could hide a fencing bug.
        Sale current = new Sale(successor, style == Style.REQUIRES_NEW ? Style.JDBC : style, () -> {
            hasRead.complete(null);
            mayWrite.join();
        });
        former.abortOuterTransaction();
        try (AutoCloseable pause = loss.take(holder, paused.join())) {
            current.start(() -> {});
            until(() -> hasRead.isDone() || current.done.isDone() || hasWaiter());
            assertThatNoException().isThrownBy(cleanUp::execute);
            resume.complete(null);
            until(() -> {
                if (former.asksTheEnsemble()) {
                    pause.close();
                }
                return former.done.isDone() || (hasRead.isDone() && hasWaiter());
            });
        } finally {
            resume.complete(null);
            mayWrite.complete(null);
        }
        current.done.join();
        assertThat(current.confirmed).isTrue();
        Throwable failure = former.done.handle((result, error) -> error).join();
        if (failure != null) {
            assertThat(failure).as("at point %d", point).isInstanceOf(LockLostException.class);
        }
        return former.confirmed ? 2 : 1;
    }

    /** Deletes the holder's znode, as the expiry of its session does. */
    void revokeLock() {
        BatonClient client = second.client();
        client.sync("/locks/stock");
        for (String holder : client.getChildren("/locks/stock").names()) {
            client.delete("/locks/stock/" + holder);
        }
    }

    private final class Sale {
        final CompletableFuture<Void> done = new CompletableFuture<>();
        volatile boolean confirmed;

        private final Instance instance;
        private final Way way;
        private final Runnable afterRead;
        private volatile Connection outer;
        private Thread thread;

        Sale(Instance instance, Way way, Runnable afterRead) {
            this.instance = instance;
            this.way = way;
            this.afterRead = afterRead;
        }

        void start(Runnable atEachPoint) {
            thread = new Thread(() -> {
                PausableDataSource.AT_EACH_POINT.set(atEachPoint);
                PausableDataSource.SETTINGS.set(poolSettings);
                try {
                    switch (way) {
                        case Style style -> sell(style);
                        case Custom custom -> custom.sell(instance, afterRead);
                    }
                    confirmed = true;
                    done.complete(null);
                } catch (Throwable e) {
                    done.completeExceptionally(e);
                }
            });
            thread.setDaemon(true);
            thread.start();
        }

        private void sell(Style style) {
            Shop.Stock stock = instance.stock();
            switch (style) {
                case JDBC -> stock.sellWithJdbc(afterRead);
                case TOKEN_COLUMN -> stock.sellWithTokenColumn(afterRead);
                case JPA -> stock.sellWithJpa(afterRead);
                case LOCK_TEMPLATE ->
                    instance.context()
                            .getBean(LockTemplate.class)
                            .withTimeout(Duration.ofSeconds(60))
                            .run("stock", () -> stock.sellWithoutLock(afterRead));
                case READ_ONLY_THEN_WRITE -> stock.locked(this::sellInTwoTransactions);
                case SECOND_TENANT ->
                    stock.locked(() -> {
                        PausableDataSource.routed(
                                otherDatabase,
                                () -> instance.transactions("jdbc").execute(status -> count("select 1")));
                        sellInTwoTransactions();
                    });
                case LATE_ROUTE -> {
                    PausableDataSource.NEXT_ROUTE.set(otherDatabase);
                    stock.sellWithJdbc(afterRead);
                }
                case REQUIRES_NEW -> stock.locked(this::sellInNestedTransaction);
            }
        }

        private void sellInTwoTransactions() {
            TransactionTemplate readOnly = instance.transactions("jdbc");
            readOnly.setReadOnly(true);
            int quantity = readOnly.execute(status -> quantity());
            afterRead.run();
            instance.transactions("jdbc").executeWithoutResult(status -> write(quantity - 1));
        }

        private void sellInNestedTransaction() {
            TransactionTemplate transactions = instance.transactions("jdbc");
            transactions.executeWithoutResult(status -> {
                outer = DataSourceUtils.getConnection(source);
                count("select 1");
                try {
                    transactions.executeWithoutResult(nested -> {
                        int quantity = quantity();
                        afterRead.run();
                        write(quantity - 1);
                    });
                    confirmed = true; // the sale has committed, whatever happens to the outer transaction
                } finally {
                    outer = null;
                }
            });
        }

        /**
         * Aborts the outer transaction and so releases its row locks, as a database timeout or an administrator would.
         */
        void abortOuterTransaction() throws SQLException {
            if (outer != null) {
                outer.rollback();
            }
        }

        boolean asksTheEnsemble() {
            return Stream.of(thread.getStackTrace())
                    .anyMatch(frame -> frame.getMethodName().equals("confirm"));
        }
    }

    enum Recipe {
        LOCK,
        QUEUE_ITEM
    }

    /** Returns the successive holders of a new lock or item. Their clocks have stopped, so none notices its successor. */
    Supplier<FencedLease> holdersOf(Recipe recipe) {
        String path = "/" + UUID.randomUUID();
        Duration timeout = Duration.ofSeconds(60);
        Callable<AutoCloseable> acquire;
        if (recipe == Recipe.LOCK) {
            acquire = () -> Mutex.on(first.client(), path).acquire(timeout);
        } else {
            WorkQueue<String> queue = closeAtEnd(WorkQueue.on(first.client(), path, DataCodec.utf8()));
            queue.put("tea");
            acquire = () -> queue.take(timeout);
        }
        Deque<AutoCloseable> held = new ArrayDeque<>();
        return ThrowingSupplier.of(() -> {
            if (!held.isEmpty()) {
                held.pop().close();
            }
            AutoCloseable lease = acquire.call();
            held.push(lease);
            return (FencedLease) Proxy.newProxyInstance(
                    FencedLease.class.getClassLoader(),
                    new Class<?>[] {FencedLease.class},
                    (proxy, method, arguments) -> switch (method.getName()) {
                        case "isHeld" -> true;
                        case "requireHeld" -> null;
                        case "equals" -> proxy == arguments[0];
                        default -> method.invoke(lease, arguments);
                    });
        });
    }

    /** Runs a transaction as an annotated method with this lease would. */
    static <T> T under(FencedLease lease, TransactionTemplate transactions, TransactionCallback<T> work) {
        LeaseScope previous = LeaseScope.swap(new LeaseScope(lease, null, null));
        try {
            return transactions.execute(work);
        } finally {
            LeaseScope.swap(previous);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSuccessorWaitsForTheNestedTransactionOfAFormerHolder(Recipe recipe) {
        TransactionTemplate transactions = first.transactions("jdbc");
        Supplier<FencedLease> holders = holdersOf(recipe);

        CompletableFuture<Integer> successor = under(holders.get(), transactions, outer -> {
            Connection aborted = DataSourceUtils.getConnection(source);
            quantity();
            outer.setRollbackOnly();
            return transactions.execute(nested -> {
                assertThatNoException().isThrownBy(aborted::rollback);
                return sellWhileASuccessorBegins(holders);
            });
        });

        successor.join();
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 2);
    }

    @ParameterizedTest
    @EnumSource
    void aSuccessorAtRepeatableReadSucceedsAfterWaitingForAFormerHolder(Recipe recipe) {
        Supplier<FencedLease> holders = holdersOf(recipe);

        under(holders.get(), first.transactions("jdbc"), status -> sellWhileASuccessorBegins(holders))
                .join();

        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 2);
    }

    /** Sells an item in the current transaction. The successor begins its own sale between the read and the write. */
    CompletableFuture<Integer> sellWhileASuccessorBegins(Supplier<FencedLease> holders) {
        int read = quantity();
        FencedLease successor = inAnotherThread(holders::get);
        TransactionTemplate transactions = second.transactions("jdbc");
        transactions.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        CompletableFuture<Integer> sale = CompletableFuture.supplyAsync(
                () -> under(successor, transactions, status -> sellOne()), task -> new Thread(task).start());
        until(() -> sale.isDone() || hasWaiter());
        write(read - 1);
        return sale;
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "jpa"})
    void nestedTransactionsDoNotWaitForTheOuterOnes(String manager) {
        TransactionTemplate transactions = first.transactions(manager);
        first.stock()
                .locked(() -> transactions.executeWithoutResult(outer -> transactions.executeWithoutResult(middle -> {
                    quantity();
                    transactions.executeWithoutResult(inner -> write(1));
                    transactions.executeWithoutResult(inner -> write(2));
                })));
        assertThat(quantity()).isEqualTo(2);
    }

    @Test
    void aTransactionDoesNotWaitForAnOuterOneOnAnotherDataSourceOfTheSameDatabase() {
        first.stock()
                .locked(() -> first.transactions("jdbc")
                        .executeWithoutResult(
                                outer -> first.transactions("audit").executeWithoutResult(inner -> write(1))));
        assertThat(quantity()).isEqualTo(1);
    }

    /**
     * A request must not need a second connection, or requests that each hold one and wait for another would exhaust
     * the pool.
     */
    @Test
    void aRequestWithAnOpenEntityManagerNeedsNoSecondConnection() {
        PausableDataSource.CONNECTIONS.set(0);
        openInView(open -> {
            open.createNativeQuery("select count(*) from stock").getSingleResult();
            first.stock().sellWithJpa(() -> {});
        });
        assertThat(PausableDataSource.CONNECTIONS.get()).isEqualTo(1);
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 1);
    }

    @Test
    void aLaterTransactionOfTheRequestDoesNotFlushARejectedChange() {
        TransactionTemplate transactions = first.transactions("jpa");
        openInView(open -> {
            assertThatThrownBy(() -> first.stock().locked(() -> {
                        open.find(Shop.Item.class, "tea").quantity--;
                        ((LockHandle) CurrentLease.get()).release();
                        transactions.executeWithoutResult(save -> {});
                    }))
                    .isInstanceOf(LockLostException.class);
            transactions.executeWithoutResult(unrelated -> {});
        });
        assertThat(quantity()).isEqualTo(INITIAL_STOCK);
    }

    private void openInView(Consumer<EntityManager> request) {
        try (EntityManager open = entities.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(entities, new EntityManagerHolder(open));
            request.accept(open);
        } finally {
            TransactionSynchronizationManager.unbindResource(entities);
        }
    }

    @Test
    void serializableTransactionsUnderDifferentKeysDoNotConflict() {
        TransactionTemplate transactions = first.transactions("jdbc");
        transactions.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);
        first.stock()
                .withItem(
                        "tea",
                        () -> transactions.execute(tea -> {
                            inAnotherThread(() -> second.stock()
                                    .withItem("coffee", () -> transactions.execute(coffee -> quantity())));
                            write(1);
                            return null;
                        }));
        assertThat(quantity()).isEqualTo(1);
    }

    static <T> T inAnotherThread(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        result.complete(work.call());
                    } catch (Throwable e) {
                        result.completeExceptionally(e);
                    }
                })
                .start();
        return result.join();
    }

    static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(3))
                .atMost(Duration.ofSeconds(60))
                .until(condition);
    }

    int count(String query) {
        return database.queryForObject(query, Integer.class);
    }

    int quantity() {
        return count("select quantity from stock");
    }

    int sellOne() {
        return write(quantity() - 1);
    }

    int write(int quantity) {
        return database.update("update stock set quantity = ?", quantity);
    }
}
