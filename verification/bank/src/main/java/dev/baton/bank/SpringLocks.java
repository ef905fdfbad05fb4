package dev.baton.bank;

import java.sql.Connection;
import java.util.ConcurrentModificationException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** Spring Integration's {@link JdbcLockRegistry}, in the bank's own database. */
final class SpringLocks implements Locks {
    private final JdbcLockRegistry registry;

    SpringLocks(DataSource database) {
        registry = new JdbcLockRegistry(repository(database), TIMEOUT);
    }

    static DefaultLockRepository repository(DataSource database) {
        var repository = new DefaultLockRepository(database);
        repository.setTransactionManager(new JdbcTransactionManager(database));
        // The reference guide suggests this for PostgreSQL.
        repository.setInsertQuery(repository.getInsertQuery() + " ON CONFLICT DO NOTHING");
        repository.afterPropertiesSet();
        repository.afterSingletonsInstantiated();
        return repository;
    }

    @Override
    public Optional<Held> tryLock(int account) throws InterruptedException {
        String key = "account-" + account;
        Lock lock = registry.obtain(key);
        return lock.tryLock(WAIT.toMillis(), TimeUnit.MILLISECONDS)
                ? Optional.of(new Acquisition(registry, key, lock))
                : Optional.empty();
    }

    private record Acquisition(JdbcLockRegistry registry, String key, Lock lock) implements Held {
        @Override
        public boolean isHeld() {
            try {
                registry.renewLock(key);
                return true;
            } catch (IllegalStateException expired) {
                return false;
            }
        }

        @Override
        public boolean fence(Connection transaction) {
            throw new UnsupportedOperationException("a JDBC lock of Spring Integration has no fencing token");
        }

        @Override
        public void unlock() {
            try {
                lock.unlock();
            } catch (ConcurrentModificationException expired) {
                // There is nothing left to release.
            }
        }
    }
}
