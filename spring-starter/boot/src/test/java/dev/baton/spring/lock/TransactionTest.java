package dev.baton.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingSupplier;

/** Checks that the next holder of a lock sees what a transaction has written under it. */
@Timeout(180)
class TransactionTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int THREADS = 8;
    private static final int INCREMENTS = 25;

    @TempDir
    private static Path dir;

    private static TestServer server;
    private static BatonClient here;
    private static BatonClient there;

    private final DriverManagerDataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:counters;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000");
    private final JdbcTemplate sql = new JdbcTemplate(database);
    private final TransactionTemplate transactions = new TransactionTemplate(new JdbcTransactionManager(database));
    private final BatonLockRegistry registry = new BatonLockRegistry(here, "/registry");
    private final BatonLockRegistry elsewhere = new BatonLockRegistry(there, "/registry");

    @BeforeAll
    static void start() {
        server = TestServer.start(dir);
        here = BatonClient.connect(ClientOptions.of(server.connectString()));
        there = BatonClient.connect(ClientOptions.of(server.connectString()));
        // Only the first client is a bean.
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(BatonLockAutoConfiguration.class))
                .withBean(BatonClient.class, () -> here, definition -> definition.setDestroyMethodName(""))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @AfterAll
    static void stop() {
        here.close();
        there.close();
        server.close();
    }

    @BeforeEach
    void resetCounter() {
        sql.execute("create table if not exists counter (amount int)");
        sql.update("delete from counter");
        sql.update("insert into counter values (0)");
    }

    @Test
    void incrementsUnderALockInATransactionAllSurvive() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<Future<?>> workers = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                CounterService service = i % 2 == 0
                        ? new CounterService(locks(here), here, transactions, sql)
                        : new CounterService(locks(there), there, transactions, sql);
                workers.add(threads.submit(() -> {
                    for (int n = 0; n < INCREMENTS; n++) {
                        transactions.executeWithoutResult(status -> {
                            service.addOneWithRegistry();
                            workOn();
                        });
                        service.addOneWithMutex();
                    }
                    return true;
                }));
            }
            for (Future<?> worker : workers) {
                worker.get(120, TimeUnit.SECONDS);
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(amount()).isEqualTo(2 * THREADS * INCREMENTS);
    }

    /** Keeps the transaction open after it has used the lock. The next holder must wait during that time. */
    private static void workOn() {
        for (int i = 0; i < 10; i++) {
            here.existsAsync("/").join();
        }
    }

    /** Returns a registry whose locks have the same paths as the mutex in the documentation. */
    private static BatonLockRegistry locks(BatonClient client) {
        return new BatonLockRegistry(client, "/locks");
    }

    private void increment(FencedRegistryLock lock) {
        lock.lock();
        try {
            sql.update("update counter set amount = ?", amount() + 1);
        } finally {
            lock.unlock();
        }
    }

    private int amount() {
        return Objects.requireNonNull(sql.queryForObject("select amount from counter", Integer.class));
    }

    @Test
    void theLockIsHeldUntilTheTransactionHasEnded() throws Exception {
        FencedRegistryLock other = elsewhere.obtain("until the end");
        transactions.executeWithoutResult(status -> {
            increment(registry.obtain("until the end"));
            increment(registry.obtain("until the end"));
            assertThat(other.tryLock()).isFalse();
            status.setRollbackOnly();
        });
        assertThat(other.tryLock(60, TimeUnit.SECONDS)).isTrue();
        other.unlock();
        assertThatExceptionOfType(IllegalMonitorStateException.class)
                .isThrownBy(() -> registry.obtain("until the end").unlock());
    }

    @Test
    @Tag("extended")
    void onlyAWaitBehindADeferredReleaseIsLimited() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (BatonClient client = BatonClient.connect(
                ClientOptions.of(server.connectString()).withSessionTimeout(Duration.ofSeconds(2)))) {
            BatonLockRegistry locks = new BatonLockRegistry(client, "/registry");
            Lock busy = elsewhere.obtain("busy");
            busy.lock();
            Future<?> patient = threads.submit(() -> transactions.executeWithoutResult(status -> {
                lockAndUnlock(locks.obtain("held"));
                locks.obtain("held").lock();
                increment(locks.obtain("busy"));
                locks.obtain("held").unlock();
            }));

            CyclicBarrier bothKeepALock = new CyclicBarrier(2);
            List<Future<Throwable>> cycle = new ArrayList<>();
            for (List<String> keys : List.of(List.of("a", "b"), List.of("b", "a"))) {
                cycle.add(threads.submit(() -> catchThrowable(() -> transactions.executeWithoutResult(status -> {
                    lockAndUnlock(locks.obtain(keys.get(0)));
                    ThrowingSupplier.of(bothKeepALock::await).get();
                    Thread.currentThread().interrupt();
                    try {
                        lockAndUnlock(locks.obtain(keys.get(1)));
                    } finally {
                        assertThat(Thread.interrupted()).isTrue();
                    }
                }))));
            }
            List<Throwable> failures = new ArrayList<>();
            for (Future<Throwable> transaction : cycle) {
                failures.add(transaction.get(60, TimeUnit.SECONDS));
            }
            assertThat(failures)
                    .filteredOn(Objects::nonNull)
                    .isNotEmpty()
                    .allSatisfy(failure -> assertThat(failure)
                            .isInstanceOf(CannotAcquireLockException.class)
                            .hasMessageContainingAll("/registry/a", "/registry/b", "tryLock"));

            // The same for lockInterruptibly, which also leaves the patient transaction well past the limit.
            assertThatExceptionOfType(CannotAcquireLockException.class)
                    .isThrownBy(() -> transactions.executeWithoutResult(status -> {
                        lockAndUnlock(locks.obtain("a"));
                        ThrowingSupplier.of(() -> {
                                    locks.obtain("busy").lockInterruptibly();
                                    return true;
                                })
                                .get();
                    }));
            busy.unlock();
            patient.get(60, TimeUnit.SECONDS);
        } finally {
            threads.shutdownNow();
        }
    }

    private static void lockAndUnlock(Lock lock) {
        lock.lock();
        lock.unlock();
    }

    /** A mutex acquired inside a transaction would be released before the commit, so acquiring it must fail. */
    @Test
    void aTransactionCannotAcquireAMutex() {
        Mutex mutex = Mutex.on(here, "/locks/refused");
        transactions.executeWithoutResult(status -> {
            assertThatExceptionOfType(IllegalStateException.class)
                    .isThrownBy(() -> mutex.acquire(PATIENCE))
                    .withMessageContaining("the lock /locks/refused would be released before")
                    .withMessageContaining("begin the transaction while holding it");
            assertThatExceptionOfType(IllegalStateException.class).isThrownBy(mutex::tryAcquire);
            assertThatExceptionOfType(IllegalStateException.class)
                    .isThrownBy(() -> mutex.asJavaLock().lock());
            assertThatExceptionOfType(IllegalStateException.class)
                    .isThrownBy(Mutex.on(here.namespace("/view"), "/refused")::tryAcquire);
            assertThatExceptionOfType(IllegalStateException.class).isThrownBy(MultiLock.of(List.of(mutex))::tryAcquire);
        });
        transactions.setReadOnly(true);
        transactions.executeWithoutResult(
                status -> mutex.acquireAsync(PATIENCE).join().release());
        transactions.executeWithoutResult(status -> mutex.asJavaLock().lock());
        mutex.asJavaLock().unlock();
    }

    @Test
    void aClientThatIsNotABeanIsNotChecked() {
        transactions.executeWithoutResult(status ->
                Mutex.on(there, "/locks/other").tryAcquire().orElseThrow().release());
    }

    /** A service under the lock would join the transaction, and its changes would commit after the release. */
    @Test
    void aCallbackAfterTheTransactionCannotAcquireAMutex() {
        AtomicReference<Throwable> failure = new AtomicReference<>();
        transactions.executeWithoutResult(status ->
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int outcome) {
                        failure.set(catchThrowable(Mutex.on(here, "/locks/after")::tryAcquire));
                    }
                }));
        assertThat(failure.get()).hasMessageContainingAll("the lock /locks/after", "@Async");
    }

    @Test
    void aTransactionThatLostItsLockRollsBack() {
        FencedRegistryLock lock = registry.obtain("lost");
        assertThatExceptionOfType(ConcurrentModificationException.class)
                .isThrownBy(() -> transactions.executeWithoutResult(status -> {
                    increment(lock);
                    assertThat(server.expireSession(here.sessionId())).isTrue();
                    await("the loss")
                            .pollInSameThread()
                            .atMost(PATIENCE)
                            .until(lock.handle().lost()::isDone);
                }));
        assertThat(amount()).isZero();
        assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(lock::unlock);
    }
}
