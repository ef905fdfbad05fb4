package dev.baton.bindings.jdbc;

import dev.baton.bindings.jdbc.internal.databases.Dialect;
import dev.baton.bindings.jdbc.internal.databases.FenceDialect;
import dev.baton.bindings.jdbc.internal.databases.FenceRow;
import dev.baton.bindings.jdbc.internal.databases.FenceRow.Shortcut;
import dev.baton.bindings.jdbc.internal.databases.NetworkTimeout;
import dev.baton.bindings.jdbc.internal.databases.Schema;
import dev.baton.bindings.jdbc.internal.databases.Table;
import dev.baton.bindings.jdbc.internal.fence.Holders;
import dev.baton.client.error.BatonException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.Durations;
import dev.baton.recipes.DistributedLease;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.LockLostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * Uses fencing tokens to keep former lock holders out of a relational database. Raise the fence as the first statement
 * of a transaction:
 *
 * <pre>{@code
 * try (LockHandle lock = mutex.acquire(timeout); Connection connection = dataSource.getConnection()) {
 *     connection.setAutoCommit(false);
 *     JdbcFence.DEFAULT.raise(connection, lock);
 *     ... // read and write
 *     JdbcFence.DEFAULT.checkBeforeCommit(connection, lock);
 *     connection.commit();
 * }
 * }</pre>
 *
 * <p>The fence is a table with one row per recipe path. Raising it locks that row until the transaction ends and stores
 * the lease's fencing token. A former holder's transaction therefore either finishes before the new holder's first read
 * or is rejected. As a consequence, transactions under one lease run one at a time, and a paused holder's open
 * transaction blocks its successor until the holder resumes or the database aborts the transaction.
 *
 * <p>On MySQL, MariaDB and H2, the row can be freed early: {@code TRUNCATE} and other DDL commit the transaction, and a
 * deadlock rolls it back. Further statements then run in a new one, which {@link #checkBeforeCommit} fences.
 *
 * <p>Old rows can be deleted; see {@link #removeUnused}. A holder that finds no row asks the ensemble to
 * {@linkplain ExclusiveHold#confirm() confirm} its lease. If the client is disconnected, that call waits for the
 * connection as long as the lease lasts.
 *
 * <p>The supported databases are PostgreSQL, MySQL 8, MariaDB 10.6 and H2 2.2, and later versions. The option
 * {@code transactionReplay} of MariaDB's driver is refused. Instances are immutable and thread-safe.
 *
 * <h2>Several transactions under one lease</h2>
 *
 * <p>{@link #raise} alone protects one transaction. A holder that carries what it has read from one transaction to
 * another calls {@link #takeOver} first. From then on, no former holder can commit:
 *
 * <ul>
 *   <li>Every fenced transaction locks a row, one for each level of nesting. The takeover waits for each of these rows
 *       and commits the new token there, so a former holder's transaction has either finished or finds that token.
 *   <li>A row that the takeover did not see was inserted after this holder was admitted. A new row has no token, and
 *       lets a transaction pass only if the ensemble confirms its holder after it has locked the row.
 * </ul>
 *
 * <p>The takeover cannot share the commit of the holder's first transaction. If that transaction reads and then rolls
 * back or loses its connection, the table is as if the holder had never existed. A former holder whose clock has
 * stopped cannot tell the difference, and would commit. Also, a transaction that waits for a former holder fails at
 * PostgreSQL's {@code REPEATABLE READ}; the takeover is simply retried, but the application's transaction cannot be.
 * Finally, the takeover confirms the holder of a new row, so that its transactions need not wait for the ensemble.
 */
public final class JdbcFence {
    private static final int DELETE_BATCH = 500;

    /** How much longer than the timeout a row is kept at least, for the transaction itself and for clock skew. */
    private static final Duration RETENTION_MARGIN = Duration.ofMinutes(1);

    /** How much longer than the query timeout the network timeout is. Only the former keeps the connection open. */
    private static final Duration NETWORK_MARGIN = Duration.ofSeconds(5);

    /** The default fence, which uses the table {@code baton_fence} and a timeout of one minute. */
    public static final JdbcFence DEFAULT = new JdbcFence(Table.of("fence"));

    private final Table table;

    private JdbcFence(Table table) {
        this.table = table;
    }

    /**
     * Returns a fence that uses a different table. All holders of a lock must use the same table.
     *
     * @param name an unquoted table name, optionally qualified with a schema
     * @throws IllegalArgumentException if the name has any other form
     */
    public JdbcFence withTable(String name) {
        return new JdbcFence(table.withName(name));
    }

    /**
     * Returns a fence with a different query timeout, which limits the wait for other transactions. The database's own
     * lock timeout also applies; in H2, it is the only one that does.
     *
     * <p>A query timeout can have no effect, for example behind several poolers. So if the database has not answered five
     * seconds later, the driver closes the connection. The application's statements keep their own network timeout.
     *
     * @param timeout between one second and one day; rounded up to whole seconds, the unit of JDBC
     * @throws IllegalArgumentException if the timeout is out of range
     */
    public JdbcFence withTimeout(Duration timeout) {
        Arguments.between("timeout", timeout, Duration.ofSeconds(1), Duration.ofDays(1));
        return new JdbcFence(table.withTimeoutSeconds(
                (int) timeout.plusSeconds(1).minusNanos(1).toSeconds()));
    }

    /** Returns the name of the table. */
    public String table() {
        return table.name();
    }

    /** Returns the smallest age that {@link #removeUnused} accepts: one minute more than the timeout. */
    public Duration minRetention() {
        return RETENTION_MARGIN.plusSeconds(table.timeoutSeconds());
    }

    /**
     * Fences the connection's transaction, which must not have read anything yet. Waits for open transactions under the
     * same recipe, and then stores the lease's fencing token. Roll the transaction back if this method throws.
     *
     * @throws LockLostException if the lease belongs to a former holder, or is not
     *     {@linkplain DistributedLease#isHeld() held}
     * @throws TokensRestartedException if the table contains a token that this ensemble did not issue
     * @throws BatonException if the lease has to be confirmed and the ensemble rejects the request, or the thread is
     *     interrupted while waiting for it
     * @throws IllegalStateException if the connection is in auto-commit mode, or the lease is not
     *     {@linkplain DistributedLease#exclusiveHolds() exclusive}
     * @throws SQLException if the table is missing, the wait times out, or the driver would replay transactions
     */
    public void raise(Connection connection, DistributedLease lease) throws SQLException {
        raise(connection, lease, 0);
    }

    /**
     * Fences a transaction that may run while its thread has suspended others under the same lease. This is for
     * frameworks that support nested transactions. Each level locks its own row, so it does not wait for the outer
     * levels and stays fenced if the database aborts them. Every holder of the recipe must call {@link #takeOver}
     * before its first transaction, and {@link #prepareNested} before each nested one.
     *
     * @param nesting the number of suspended transactions under this lease
     * @see #raise(Connection, DistributedLease)
     */
    public void raise(Connection connection, DistributedLease lease, int nesting) throws SQLException {
        List<ExclusiveHold> holds = holdsToFence(connection, lease, nesting);
        use(connection, transaction -> {
            for (ExclusiveHold hold : holds) {
                // Only the outermost transaction may insert its row in the fence table. takeOver sees only committed
                // rows, so it would not wait for a nested transaction whose row is newly inserted and uncommitted.
                FenceRow row = FenceRow.of(table, hold, nesting);
                long stored = nesting == 0 ? lockOrInsert(transaction, row) : lockIfPresent(transaction, row);
                if (stored == FenceRow.NO_ROW) {
                    throw new SQLTransientException("the row of " + hold.serverPath() + " in " + table
                            + " was removed while a nested transaction began; retry the transaction");
                }
                admit(transaction, lease, hold, row, stored);
            }
        });
        // Check the lease too, because the table does not reveal every later holder: the members of a cohort lock share
        // one token, and holders of a read lock store no token.
        lease.requireHeld();
    }

    /**
     * Checks that a transaction is still fenced, and keeps it so until it ends. Call it as the last statement before the
     * commit, and roll back if it throws. It sends one statement for each lock, and none on PostgreSQL.
     *
     * <p>This protects the statements since the last implicit commit or rollback. It cannot undo a {@code TRUNCATE}, or
     * the statements between two implicit commits. It throws the same exceptions as
     * {@link #raise(Connection, DistributedLease)}.
     *
     * @throws SQLTransactionRollbackException if a rollback has removed the lease's token from the table
     */
    public void checkBeforeCommit(Connection connection, DistributedLease lease) throws SQLException {
        checkBeforeCommit(connection, lease, 0);
    }

    /**
     * Like {@link #checkBeforeCommit(Connection, DistributedLease)}, but for a transaction that may be nested.
     *
     * @param nesting the value that was passed to {@link #raise(Connection, DistributedLease, int)}
     */
    public void checkBeforeCommit(Connection connection, DistributedLease lease, int nesting) throws SQLException {
        List<ExclusiveHold> holds = holdsToFence(connection, lease, nesting);
        if (FenceDialect.of(connection).canLoseLocks()) {
            for (ExclusiveHold hold : holds) {
                use(connection, transaction -> checkRow(transaction, lease, hold, FenceRow.of(table, hold, nesting)));
            }
        }
        lease.requireHeld();
    }

    private void checkRow(Connection connection, DistributedLease lease, ExclusiveHold hold, FenceRow row)
            throws SQLException {
        long stored = row.storedToken(connection);
        if (stored < row.token()) {
            // Do not store the token again. Without it, a former holder may have changed what this one has read.
            lease.requireHeld();
            throw new SQLTransactionRollbackException(
                    "the token of " + hold.serverPath() + " is not in " + table + ": the transaction was rolled back,"
                            + " as after a deadlock, or its fence was not raised. Roll back, and retry all of it",
                    "40000");
        }
        admit(connection, lease, hold, row, stored);
    }

    private static List<ExclusiveHold> holdsToFence(Connection connection, DistributedLease lease, int nesting)
            throws SQLException {
        Arguments.atLeast("nesting", nesting, 0);
        List<ExclusiveHold> holds = lease.exclusiveHolds();
        if (connection.getAutoCommit()) {
            throw new IllegalStateException("cannot fence " + lease + ": the connection is in auto-commit mode, so the"
                    + " fence would be released before the next statement. Call setAutoCommit(false) first");
        }
        return holds;
    }

    /**
     * Raises the fence in a separate transaction. When this method returns, all fenced transactions of former holders
     * have finished, and no new one can start. Call it first if you read outside the fenced transaction that writes. It
     * throws the same exceptions as {@link #raise(Connection, DistributedLease)}.
     */
    public void takeOver(DataSource database, DistributedLease lease) throws SQLException {
        for (ExclusiveHold hold : lease.exclusiveHolds()) {
            use(database, connection -> {
                FenceRow row = FenceRow.of(table, hold, 0);
                Shortcut shortcut = FenceDialect.of(connection).tryTakeOver(connection, row);
                if (shortcut == Shortcut.DONE) {
                    return;
                }
                Table.inTransaction(connection, transaction -> {
                    admit(transaction, lease, hold, row, lockOrInsert(transaction, row));
                    if (shortcut != Shortcut.NO_NESTED_ROWS) {
                        takeOverNestedRows(transaction, lease, hold);
                    }
                });
            });
        }
        lease.requireHeld();
    }

    /** Commits the rows that {@link #raise(Connection, DistributedLease, int)} needs for a nested transaction. */
    public void prepareNested(DataSource database, DistributedLease lease, int nesting) throws SQLException {
        Arguments.atLeast("nesting", nesting, 0);
        for (ExclusiveHold hold : lease.exclusiveHolds()) {
            inTransaction(database, connection -> lockOrInsert(connection, FenceRow.of(table, hold, nesting)));
        }
    }

    /**
     * Deletes the rows that have not been used for at least {@code age}. Call it periodically, because every recipe
     * path, such as each item of a queue, leaves a row behind. It skips rows that are in use, and any number of
     * processes can run it concurrently.
     *
     * <p>The next holder of a deleted row just needs one more request to the ensemble. But a row must outlive the
     * transactions that overlap with its last use. With PostgreSQL's {@code REPEATABLE READ}, a successor takes its
     * snapshot before it waits at the fence, and only the row tells it that the snapshot is out of date.
     *
     * @param age longer than any fenced transaction, for example one hour
     * @throws IllegalArgumentException if the age is less than {@link #minRetention()}
     */
    public void removeUnused(DataSource database, Duration age) throws SQLException {
        if (age.compareTo(minRetention()) < 0) {
            throw new IllegalArgumentException("age is " + Durations.format(age) + "; it must be at least "
                    + Durations.format(minRetention()) + ", so that a row outlives the transactions that wait for it");
        }
        // convert() saturates instead of overflowing, unlike toMillis()
        long cutoff = System.currentTimeMillis() - TimeUnit.MILLISECONDS.convert(age);
        List<Object[]> batch = new ArrayList<>();
        do {
            inTransaction(database, connection -> {
                batch.clear();
                String select = "SELECT id, nesting FROM " + table + " WHERE used_at <= ? LIMIT " + DELETE_BATCH
                        + " FOR UPDATE SKIP LOCKED";
                batch.addAll(
                        table.query(connection, select, row -> new Object[] {row.getString(1), row.getInt(2)}, cutoff));
                table.executeBatch(connection, "DELETE FROM " + table + FenceRow.WHERE, batch);
            });
        } while (batch.size() == DELETE_BATCH);
    }

    /**
     * Creates the table if it does not exist. To create it with a migration tool instead, copy the script for your
     * database from this jar: {@code dev/baton/bindings/jdbc/fence-postgresql.sql}, {@code fence-mysql.sql} or
     * {@code fence-h2.sql}.
     */
    public void createTable(DataSource database) throws SQLException {
        new Schema(table, List.of(""), List.of()).create(database);
    }

    private static long lockOrInsert(Connection connection, FenceRow row) throws SQLException {
        return FenceDialect.of(connection).lockOrInsert(connection, row);
    }

    private static long lockIfPresent(Connection connection, FenceRow row) throws SQLException {
        return row.lockIfPresent(connection, FenceDialect.of(connection).usedAt());
    }

    private void inTransaction(DataSource database, Table.Work work) throws SQLException {
        use(database, connection -> Table.inTransaction(connection, work));
    }

    private void use(DataSource database, Table.Work work) throws SQLException {
        try (Connection connection = database.getConnection()) {
            use(connection, work);
        }
    }

    /** Runs the fence's own statements, with its network timeout. */
    private void use(Connection connection, Table.Work work) throws SQLException {
        Dialect.of(connection).requireNoReplay(connection);
        NetworkTimeout.run(connection, NETWORK_MARGIN.plusSeconds(table.timeoutSeconds()), work);
    }

    /** A former holder's nested transaction can still be running if the database has aborted its outer transaction. */
    private void takeOverNestedRows(Connection connection, DistributedLease lease, ExclusiveHold hold)
            throws SQLException {
        for (int nesting : FenceRow.of(table, hold, 0).nestedLevels(connection)) {
            FenceRow row = FenceRow.of(table, hold, nesting);
            long stored = lockIfPresent(connection, row);
            if (stored != FenceRow.NO_ROW) {
                admit(connection, lease, hold, row, stored);
            }
        }
    }

    /**
     * Rejects a former holder, given the token that is {@code stored} in a row that this transaction has locked. If
     * this method returns, the row has the holder's token.
     */
    private void admit(Connection connection, DistributedLease lease, ExclusiveHold hold, FenceRow row, long stored)
            throws SQLException {
        long token = hold.fencingToken();
        if (stored == token) {
            return;
        }
        if (stored > token) {
            // A larger stored token normally means that this holder is stale. But if the ensemble confirms that it is
            // still the holder, the tokens must have restarted from a lower value. If the lease has expired, there is
            // no need to ask the ensemble.
            RuntimeException rejection = lease.isHeld() && Holders.confirm(lease, hold)
                    ? new TokensRestartedException(hold, stored, table.name())
                    : Holders.stale(hold, "the table " + table + " has the newer token " + stored);
            rejection.fillInStackTrace();
            throw rejection;
        }
        // The row was just inserted, but a later holder may have had a row that has since been deleted, so ask the
        // ensemble whether we are still the holder. The row is already locked, so anyone who acquires the lock
        // afterwards waits for this transaction.
        Holders.requireConfirmed(lease, hold);
        FenceDialect.of(connection).storeToken(connection, row);
    }

    @Override
    public String toString() {
        return "JdbcFence[" + table + "]";
    }
}
