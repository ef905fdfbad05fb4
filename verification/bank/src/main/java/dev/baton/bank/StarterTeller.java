package dev.baton.bank;

import dev.baton.recipes.LockLostException;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.lock.LockTemplate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Makes the deposits of a {@link Teller} in a Spring Boot application with Baton's starter. It sets no property of the
 * fence, and neither checks its lock nor handles a token.
 */
final class StarterTeller implements Teller.Service {
    private final LockTemplate locks;
    private final TransactionTemplate transactions;
    private final JdbcTemplate sql;
    private final Path holding;

    StarterTeller(Servers servers, DataSource database, Path holding) {
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE); // keeps the logging of the other tellers
        ApplicationContext context = Instances.application(servers)
                .initializers((GenericApplicationContext beans) -> beans.registerBean(DataSource.class, () -> database))
                .properties("baton.session-timeout=" + Locks.TIMEOUT.toMillis() + "ms")
                .run();
        this.locks = context.getBean(LockTemplate.class).withTimeout(Locks.WAIT);
        this.transactions = context.getBean(TransactionTemplate.class);
        this.sql = context.getBean(JdbcTemplate.class);
        this.holding = holding;
    }

    @Override
    public void serve(int account) throws Exception {
        var committed = new AtomicBoolean();
        try {
            locks.callChecked("accounts", account, () -> {
                Files.createFile(holding);
                try {
                    deposit(account);
                    committed.set(true);
                    return true;
                } finally {
                    Files.delete(holding);
                }
            });
        } catch (LockNotAcquiredException e) {
            if (!e.isBusy()) {
                throw e;
            }
        } catch (LockLostException e) {
            if (committed.get()) {
                throw e; // the lock was lost after the commit, so nothing was stopped
            }
            System.out.println(Teller.STOPPED);
        }
    }

    private void deposit(int account) throws InterruptedException {
        long balance = transactions.execute(
                read -> Objects.requireNonNull(sql.queryForObject(Teller.readBalance(account), Long.class)));

        TimeUnit.NANOSECONDS.sleep(Teller.WORK.toNanos());

        transactions.executeWithoutResult(
                write -> Teller.writeBalance(account, balance + 1).forEach(sql::update));
    }
}
