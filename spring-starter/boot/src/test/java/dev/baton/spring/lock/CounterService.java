package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The ways to combine a lock of the registry or the recipes with a transaction. {@code TransactionTest} runs them. */
class CounterService {
    private final BatonLockRegistry locks;
    private final BatonClient client;
    private final TransactionTemplate transactions;
    private final JdbcTemplate database;

    CounterService(
            BatonLockRegistry locks, BatonClient client, TransactionTemplate transactions, JdbcTemplate database) {
        this.locks = locks;
        this.client = client;
        this.transactions = transactions;
        this.database = database;
    }

    @Transactional
    public void addOneWithRegistry() {
        Lock lock = locks.obtain("counter");
        lock.lock();
        try {
            write(read() + 1);
        } finally {
            lock.unlock(); // takes effect after the commit
        }
    }

    public void addOneWithMutex() throws InterruptedException {
        try (LockHandle lock = Mutex.on(client, "/locks/counter").acquire(Duration.ofSeconds(10))) {
            transactions.executeWithoutResult(status -> write(read() + 1)); // commits before the release
        }
    }

    private int read() {
        Integer amount = database.queryForObject("select amount from counter", Integer.class);
        return amount == null ? 0 : amount;
    }

    private void write(int amount) {
        database.update("update counter set amount = ?", amount);
    }
}
