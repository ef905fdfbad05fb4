package dev.baton.bank;

import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * A process that deposits 1 into random accounts until it is killed. The code is the same for all libraries,
 * except that {@link StarterTeller} runs the statements in Spring transactions.
 *
 * <p>It reads the balance in one transaction and writes it in another, with some work in between. That is the case for
 * a distributed lock: within one transaction, {@code SELECT FOR UPDATE} would do.
 */
public final class Teller {
    static final int ACCOUNTS = 4;

    /** The line that a teller prints when its protection has stopped a deposit. */
    static final String STOPPED = "stopped";

    /** The start of the line that a teller prints when a deposit has failed for another reason. */
    static final String FAILED = "failed: ";

    static final Duration WORK = Duration.ofMillis(10);

    private final DataSource database;
    private final Protection protection;

    /** Makes one deposit, unless the account's lock is busy. */
    interface Service {
        void serve(int account) throws Exception;
    }

    private Teller(DataSource database, Protection protection) {
        this.database = database;
        this.protection = protection;
    }

    /**
     * Takes the library, the protection, the three addresses, a file that is to exist while a lock is held, and whether
     * PostgreSQL aborts idle transactions.
     */
    public static void main(String[] args) {
        Protection protection = Protection.valueOf(args[1]);
        Servers servers = new Servers(args[2], args[3], args[4]);
        Path holding = Path.of(args[5]);
        var database = new HikariDataSource();
        database.setJdbcUrl(servers.postgres());
        database.setMaximumPoolSize(2);
        if (Boolean.parseBoolean(args[6])) {
            // Otherwise, a teller that freezes inside a transaction would keep its rows locked, and nobody could take
            // over.
            database.setConnectionInitSql("set idle_in_transaction_session_timeout = " + Locks.TIMEOUT.toMillis());
        }
        Service service;
        if (protection == Protection.DEFAULT) {
            service = new StarterTeller(servers, database, holding);
        } else {
            Locks locks = Library.valueOf(args[0]).connect(servers, database, protection);
            var teller = new Teller(database, protection);
            service = account -> teller.serve(locks, account, holding);
        }
        while (true) {
            try {
                service.serve(ThreadLocalRandom.current().nextInt(ACCOUNTS));
            } catch (Exception e) {
                System.out.println(FAILED + e);
            }
        }
    }

    private void serve(Locks locks, int account, Path holding) throws Exception {
        Optional<Locks.Held> lock = locks.tryLock(account);
        if (lock.isEmpty()) {
            return;
        }
        try {
            Files.createFile(holding);
            if (!deposit(lock.get(), account)) {
                System.out.println(STOPPED);
            }
        } finally {
            Files.delete(holding);
            lock.get().unlock();
        }
    }

    /** Returns false if the protection has stopped the deposit. Closing a pooled connection rolls it back. */
    private boolean deposit(Locks.Held lock, int account) throws SQLException, InterruptedException {
        long balance;
        try (Connection read = database.getConnection();
                Statement sql = read.createStatement()) {
            if (!begin(read, lock)) {
                return false;
            }
            ResultSet row = sql.executeQuery(readBalance(account));
            row.next();
            balance = row.getLong(1) + 1;
            if (!commit(read, lock)) {
                return false;
            }
        }

        TimeUnit.NANOSECONDS.sleep(WORK.toNanos());

        try (Connection write = database.getConnection();
                Statement sql = write.createStatement()) {
            if (!begin(write, lock) || (protection == Protection.CHECK && !lock.isHeld())) {
                return false;
            }
            for (String statement : writeBalance(account, balance)) {
                sql.executeUpdate(statement);
            }
            return commit(write, lock);
        }
    }

    static String readBalance(int account) {
        return "select balance from account where id = " + account;
    }

    static List<String> writeBalance(int account, long balance) {
        return List.of(
                "update account set balance = " + balance + " where id = " + account,
                // The account's row is locked now, so the journal lists its deposits in the order of their commits.
                "insert into journal (teller, account, balance) values (%d, %d, %d)"
                        .formatted(ProcessHandle.current().pid(), account, balance));
    }

    private boolean begin(Connection connection, Locks.Held lock) throws SQLException {
        connection.setAutoCommit(false);
        return protection != Protection.FENCE || lock.fence(connection);
    }

    private boolean commit(Connection connection, Locks.Held lock) throws SQLException {
        if (protection == Protection.FENCE && !lock.checkBeforeCommit(connection)) {
            return false;
        }
        connection.commit();
        return true;
    }
}
