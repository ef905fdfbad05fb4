package dev.baton.spring.fence;

import dev.baton.recipes.LockLostException;
import dev.baton.spring.fence.FenceSuite.Instance;
import dev.baton.spring.lock.BatonLockRegistry;
import dev.baton.spring.lock.FencedRegistryLock;
import dev.baton.spring.shedlock.BatonLockProvider;
import dev.baton.spring.transaction.LockCheck;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.ConcurrentModificationException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The ways to sell an item that only the default fence covers. */
enum Write implements FenceSuite.Custom {
    AUTO_COMMIT,
    /** A transaction without a manager, as jOOQ runs it. */
    OWN_TRANSACTION,
    TRANSACTION_IN_SQL,
    /** Commits on the connection of Spring's transaction, and goes on. */
    AFTER_MANUAL_COMMIT,
    /** Takes its share after a savepoint, and rolls back to that. */
    AFTER_SAVEPOINT,
    REGISTRY,
    REGISTRY_AUTO_COMMIT,
    SHEDLOCK,
    /** Reads in auto-commit mode and writes in a transaction, as a derived query and {@code save} do. */
    SHEDLOCK_QUERY_THEN_SAVE;

    @Override
    public void sell(Instance instance, Runnable afterRead) {
        JdbcTemplate pooled = instance.sql();
        Consumer<JdbcTemplate> sale = sql -> {
            int quantity = sql.queryForObject("select quantity from stock", Integer.class);
            afterRead.run();
            sql.update("update stock set quantity = ?", quantity - 1);
        };
        Runnable work = switch (this) {
            case AUTO_COMMIT, REGISTRY_AUTO_COMMIT -> () -> sale.accept(pooled);
            case OWN_TRANSACTION ->
                () -> pooled.execute((Connection connection) -> {
                    connection.setAutoCommit(false);
                    sale.accept(new JdbcTemplate(new SingleConnectionDataSource(connection, true)));
                    connection.commit();
                    return null;
                });
            case TRANSACTION_IN_SQL ->
                () -> pooled.execute((Connection connection) -> {
                    JdbcTemplate sql = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
                    sql.execute("begin");
                    try {
                        sale.accept(sql);
                        sql.execute("commit");
                    } catch (RuntimeException e) {
                        sql.execute("rollback");
                        throw e;
                    }
                    return null;
                });
            case SHEDLOCK_QUERY_THEN_SAVE ->
                () -> {
                    int quantity = pooled.queryForObject("select quantity from stock", Integer.class);
                    afterRead.run();
                    instance.transactions("jdbc")
                            .execute(status -> pooled.update("update stock set quantity = ?", quantity - 1));
                };
            default ->
                () -> instance.transactions("jdbc").executeWithoutResult(status -> {
                    if (this == AFTER_MANUAL_COMMIT) {
                        pooled.execute("select 1");
                        pooled.execute((ConnectionCallback<Object>) connection -> {
                            connection.commit();
                            return null;
                        });
                    } else if (this == AFTER_SAVEPOINT) {
                        Object savepoint = status.createSavepoint();
                        pooled.execute("select 1");
                        status.rollbackToSavepoint(savepoint);
                    }
                    sale.accept(pooled);
                });
        };
        switch (this) {
            case REGISTRY, REGISTRY_AUTO_COMMIT -> underRegistryLock(instance, work);
            case SHEDLOCK, SHEDLOCK_QUERY_THEN_SAVE -> underShedLock(instance, work);
            default -> underLock(instance, work);
        }
    }

    /** Without a transaction of Spring, the call reports a lost lock even if its write has committed. */
    private static void underLock(Instance instance, Runnable work) {
        AtomicBoolean sold = new AtomicBoolean();
        try {
            instance.stock().locked(() -> {
                work.run();
                sold.set(true);
            });
        } catch (LockLostException e) {
            if (!sold.get()) {
                throw e;
            }
        }
    }

    private static void underRegistryLock(Instance instance, Runnable work) {
        FencedRegistryLock lock = new BatonLockRegistry(instance.client(), "/locks").obtain("stock");
        lock.lock();
        LEASE.set(lock.handle());
        try {
            work.run();
        } finally {
            try {
                lock.unlock();
            } catch (ConcurrentModificationException e) {
                // The race wants the outcome of the work.
            }
        }
    }

    private static void underShedLock(Instance instance, Runnable work) {
        BatonLockProvider provider = new BatonLockProvider(instance.client(), "/locks");
        Optional<SimpleLock> lock = Optional.empty();
        while (lock.isEmpty()) {
            lock = provider.lock(new LockConfiguration(Instant.now(), "stock", Duration.ofHours(1), Duration.ZERO));
        }
        LEASE.set(LockCheck.ofThread(instance.context().getBeanFactory())
                .iterator()
                .next()
                .handle());
        try {
            work.run();
        } finally {
            lock.get().unlock();
        }
    }
}
