package dev.baton.bindings.jdbc;

import dev.baton.client.error.BatonException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.Arguments;
import dev.baton.recipes.DistributedLease;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.LockLostException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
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
 *     connection.commit();
 * }
 * }</pre>
 *
 * <p>The fence is a table with one row per recipe path. Raising it locks that row until the transaction ends and stores
 * the lease's fencing token. A former holder's transaction therefore either finishes before the new holder's first read
 * or is rejected. As a consequence, transactions under one lease run one at a time, and a paused holder's open
 * transaction blocks its successor until the holder resumes or the database aborts the transaction.
 *
 * <p>Rows can be deleted at any time; see {@link #removeUnused}. A holder that finds no row asks the ensemble to
 * {@linkplain ExclusiveHold#confirm() confirm} its lease, so do not use the fence on the client's callback thread.
 * If the client is disconnected, that call waits for the connection as long as the lease lasts.
 *
 * <p>The supported databases are PostgreSQL, MySQL 8, MariaDB 10.6 and H2 2.2, and later versions. Instances are
 * immutable and thread-safe.
 */
@SuppressWarnings("exports") // applications that use this class depend on the recipes themselves
public final class JdbcFence {
    private static final String DEFAULT_TABLE = "baton_fence";
    private static final Pattern TABLE_NAME = Pattern.compile("([A-Za-z_]\\w*\\.)?[A-Za-z_]\\w*");
    private static final int PATH_COLUMN_LENGTH = 500;
    private static final int DELETE_BATCH = 500;
    private static final int ATTEMPTS = 5;
    private static final String DUPLICATE_KEY = "23505";
    private static final String ROW = " WHERE id = ? AND nesting = ?";
    private static final int MYSQL_LOCK_TIMEOUT = 1205;

    /**
     * The SQL states with which PostgreSQL fails a concurrent {@code CREATE TABLE IF NOT EXISTS}: duplicate key, table
     * or type.
     */
    private static final Set<String> CONCURRENT_CREATION = Set.of(DUPLICATE_KEY, "42P07", "42710");

    /**
     * The placeholder token of a newly inserted row, which says nothing about earlier holders. Real tokens are
     * positive.
     */
    private static final long UNKNOWN = 0;

    private static final long NO_ROW = -1;

    /** The default fence, which uses the table {@code baton_fence} and a timeout of one minute. */
    public static final JdbcFence DEFAULT = new JdbcFence(DEFAULT_TABLE, 60);

    private final String table;
    private final int timeoutSeconds;

    private JdbcFence(String table, int timeoutSeconds) {
        this.table = table;
        this.timeoutSeconds = timeoutSeconds;
    }

    /**
     * Returns a fence that uses a different table. All holders of a lock must use the same table.
     *
     * @param name an unquoted table name, optionally qualified with a schema
     * @throws IllegalArgumentException if the name has any other form
     */
    public JdbcFence withTable(String name) {
        if (!TABLE_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "invalid table name '" + name + "': expected a name such as baton_fence or shop.baton_fence");
        }
        return new JdbcFence(name, timeoutSeconds);
    }

    /**
     * Returns a fence with a different query timeout, which limits the wait for other transactions. The database's own
     * lock timeout also applies; in H2, it is the only one that does.
     *
     * @param timeout between one second and one day; rounded up to whole seconds, the unit of JDBC
     * @throws IllegalArgumentException if the timeout is out of range
     */
    public JdbcFence withTimeout(Duration timeout) {
        Arguments.between("timeout", timeout, Duration.ofSeconds(1), Duration.ofDays(1));
        return new JdbcFence(table, (int) timeout.plusSeconds(1).minusNanos(1).toSeconds());
    }

    /** Returns the name of the table. */
    public String table() {
        return table;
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
     * @throws SQLException if the table is missing, or the wait times out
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
        Arguments.atLeast("nesting", nesting, 0);
        List<ExclusiveHold> holds = lease.exclusiveHolds();
        if (connection.getAutoCommit()) {
            throw new IllegalStateException("cannot fence " + lease + ": the connection is in auto-commit mode, so the"
                    + " fence would be released before the next statement. Call setAutoCommit(false) first");
        }
        for (ExclusiveHold hold : holds) {
            // Only the outermost transaction may insert its row in the fence table. takeOver sees only committed rows,
            // so it would not wait for a nested transaction whose row is newly inserted and still uncommitted.
            long stored = nesting == 0 ? lockOrInsert(connection, hold, 0) : lockIfPresent(connection, hold, nesting);
            if (stored == NO_ROW) {
                throw new SQLTransientException("the row of " + hold.serverPath() + " in " + table
                        + " was removed while a nested transaction began; retry the transaction");
            }
            store(connection, lease, hold, nesting, stored);
        }
        // Check the lease too, because the table does not reveal every later holder: the members of a cohort lock share
        // one token, and holders of a read lock store no token.
        lease.requireHeld();
    }

    /**
     * Raises the fence in a separate transaction. When this method returns, all fenced transactions of former holders
     * have finished, and no new one can start. Call it first if you read outside the fenced transaction that writes. It
     * throws the same exceptions as {@link #raise(Connection, DistributedLease)}.
     */
    public void takeOver(DataSource database, DistributedLease lease) throws SQLException {
        for (ExclusiveHold hold : lease.exclusiveHolds()) {
            inTransaction(database, connection -> {
                store(connection, lease, hold, 0, lockOrInsert(connection, hold, 0));
                // Lock the rows of nested transactions too. A former holder's nested transaction can still be running
                // if the database has aborted its outer transaction.
                for (int nesting : nestedRows(connection, hold)) {
                    long stored = lockIfPresent(connection, hold, nesting);
                    if (stored != NO_ROW) {
                        store(connection, lease, hold, nesting, stored);
                    }
                }
            });
        }
        lease.requireHeld();
    }

    /** Commits the rows that {@link #raise(Connection, DistributedLease, int)} needs for a nested transaction. */
    public void prepareNested(DataSource database, DistributedLease lease, int nesting) throws SQLException {
        Arguments.atLeast("nesting", nesting, 0);
        for (ExclusiveHold hold : lease.exclusiveHolds()) {
            inTransaction(database, connection -> lockOrInsert(connection, hold, nesting));
        }
    }

    /**
     * Deletes the rows that have not been used for at least {@code age}. Call it periodically, because every recipe
     * path, such as each item of a queue, leaves a row behind. It skips rows that are in use, and any number of
     * processes can run it concurrently.
     *
     * <p>Any age is safe, even zero: the next holder of a deleted row just needs one more request to the ensemble.
     */
    public void removeUnused(DataSource database, Duration age) throws SQLException {
        Arguments.notNegative("age", age);
        // convert() saturates instead of overflowing, unlike toMillis()
        long cutoff = System.currentTimeMillis() - TimeUnit.MILLISECONDS.convert(age);
        List<Object[]> batch = new ArrayList<>();
        do {
            inTransaction(database, connection -> {
                batch.clear();
                String select = "SELECT id, nesting FROM " + table + " WHERE used_at <= ? LIMIT " + DELETE_BATCH
                        + " FOR UPDATE SKIP LOCKED";
                try (PreparedStatement statement = prepare(connection, select, cutoff);
                        ResultSet rows = statement.executeQuery()) {
                    while (rows.next()) {
                        batch.add(new Object[] {rows.getString(1), rows.getInt(2)});
                    }
                }
                for (Object[] key : batch) {
                    execute(connection, "DELETE FROM " + table + ROW, key);
                }
            });
        } while (batch.size() == DELETE_BATCH);
    }

    /**
     * Creates the table if it does not exist. To create it with a migration tool instead, copy the script for your
     * database from this jar: {@code dev/baton/bindings/jdbc/schema-postgresql.sql}, {@code schema-mysql.sql} or
     * {@code schema-h2.sql}.
     */
    public void createTable(DataSource database) throws SQLException {
        inTransaction(database, connection -> {
            String script = resource(FenceDialect.of(connection).schema)
                    .replaceAll("\\b" + DEFAULT_TABLE + "\\b", table)
                    .replace("EXISTS " + DEFAULT_TABLE + "_used_at", "EXISTS " + table.replace('.', '_') + "_used_at");
            for (String statement : script.strip().split(";", -1)) {
                if (!statement.isEmpty()) {
                    execute(connection, statement);
                }
            }
        });
    }

    /** Locks a row, inserting it if necessary, and returns its token. */
    private long lockOrInsert(Connection connection, ExclusiveHold hold, int nesting) throws SQLException {
        FenceDialect dialect = FenceDialect.of(connection);
        String insert = "INSERT INTO " + table + " (id, nesting, recipe_path, token, used_at) VALUES (?, ?, ?, ?, ?)"
                + dialect.onConflict;
        Object[] row = {idOf(hold), nesting, shortPath(hold), UNKNOWN, System.currentTimeMillis()};
        if (dialect == FenceDialect.POSTGRESQL) {
            // At the SERIALIZABLE level, a SELECT would take a predicate lock that also covers the rows of other keys.
            return queryToken(connection, insert + " RETURNING token", row);
        }
        if (dialect == FenceDialect.MYSQL) {
            execute(connection, insert, row);
            return storedToken(connection, hold, nesting);
        }
        for (int attempt = 1; ; attempt++) {
            long stored = lockIfPresent(connection, hold, nesting);
            if (stored != NO_ROW) {
                return stored;
            }
            try {
                execute(connection, insert, row);
                return UNKNOWN;
            } catch (SQLException e) {
                // Another transaction has inserted the row first. In H2, that does not abort this transaction.
                if (!DUPLICATE_KEY.equals(e.getSQLState()) || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Locks a row and returns its token, or {@link #NO_ROW}. */
    private long lockIfPresent(Connection connection, ExclusiveHold hold, int nesting) throws SQLException {
        String update = "UPDATE " + table + " SET used_at = ?" + ROW;
        execute(connection, update, System.currentTimeMillis(), idOf(hold), nesting);
        return storedToken(connection, hold, nesting);
    }

    /**
     * Stores the hold's token in a row that this transaction has locked, given the token that is currently
     * {@code stored} there.
     */
    private void store(Connection connection, DistributedLease lease, ExclusiveHold hold, int nesting, long stored)
            throws SQLException {
        long token = hold.fencingToken();
        if (stored > token) {
            // A larger stored token normally means that this holder is stale. But if the ensemble confirms that it is
            // still the holder, the tokens must have restarted from a lower value. If the lease has expired, there is
            // no need to ask the ensemble.
            RuntimeException rejection = lease.isHeld() && confirm(lease, hold)
                    ? new TokensRestartedException(hold, stored, table)
                    : stale(hold, "the table " + table + " has the newer token " + stored);
            rejection.fillInStackTrace();
            throw rejection;
        }
        // The row was just inserted, but a later holder may have had a row that has since been deleted, so ask the
        // ensemble whether we are still the holder. The row is already locked, so anyone who acquires the lock
        // afterwards waits for this transaction.
        if (stored == UNKNOWN && !confirm(lease, hold)) {
            RuntimeException rejection = stale(hold, "its znode no longer exists");
            rejection.fillInStackTrace();
            throw rejection;
        }
        if (stored < token) {
            execute(connection, "UPDATE " + table + " SET token = ?" + ROW, token, idOf(hold), nesting);
        }
    }

    /** Asks the ensemble whether the hold still exists. While disconnected, this waits until the lease runs out. */
    private static boolean confirm(DistributedLease lease, ExclusiveHold hold) {
        lease.requireHeld();
        try {
            return hold.confirm();
        } catch (BatonException e) {
            lease.requireHeld();
            throw e;
        }
    }

    private static LockLostException stale(ExclusiveHold hold, String why) {
        return new LockLostException(
                new ErrorContext("fence", hold.serverPath(), 0), "token " + hold.fencingToken() + " is stale: " + why);
    }

    private long storedToken(Connection connection, ExclusiveHold hold, int nesting) throws SQLException {
        // Use FOR UPDATE. A plain SELECT would establish InnoDB's snapshot now, before the transaction has waited for
        // the locks on its other fence rows.
        return queryToken(connection, "SELECT token FROM " + table + ROW + " FOR UPDATE", idOf(hold), nesting);
    }

    private long queryToken(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(connection, sql, parameters);
                ResultSet row = statement.executeQuery()) {
            return row.next() ? row.getLong(1) : NO_ROW;
        }
    }

    private List<Integer> nestedRows(Connection connection, ExclusiveHold hold) throws SQLException {
        String select = "SELECT nesting FROM " + table + " WHERE id = ? AND nesting > 0 ORDER BY nesting";
        List<Integer> levels = new ArrayList<>();
        try (PreparedStatement statement = prepare(connection, select, idOf(hold));
                ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                levels.add(rows.getInt(1));
            }
        }
        return levels;
    }

    /**
     * Hashes the path, because it may be too long for a key and must not be compared with a case-insensitive collation.
     */
    private static String idOf(ExclusiveHold hold) {
        try {
            byte[] path = hold.serverPath().getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(path));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JDK", e);
        }
    }

    /** Returns a human-readable path for anyone who inspects the table. */
    private static String shortPath(ExclusiveHold hold) {
        String path = hold.serverPath();
        return path.substring(0, Math.min(path.length(), PATH_COLUMN_LENGTH));
    }

    private int execute(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(connection, sql, parameters)) {
            return statement.executeUpdate();
        }
    }

    private PreparedStatement prepare(Connection connection, String sql, Object... parameters) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        try {
            // H2 would apply a query timeout to all later statements on the connection. Its own lock timeout is short
            // anyway.
            if (FenceDialect.of(connection) != FenceDialect.H2) {
                statement.setQueryTimeout(timeoutSeconds);
            }
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            return statement;
        } catch (SQLException | RuntimeException e) {
            statement.close();
            throw e;
        }
    }

    @FunctionalInterface
    private interface Work {
        void run(Connection connection) throws SQLException;
    }

    /** Runs work in a new transaction, and retries it if it conflicts with another one. */
    private static void inTransaction(DataSource database, Work work) throws SQLException {
        try (Connection connection = database.getConnection()) {
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(false);
            for (int attempt = 1; ; attempt++) {
                try {
                    work.run(connection);
                    connection.commit();
                    connection.setAutoCommit(autoCommit);
                    return;
                } catch (Throwable failure) {
                    boolean retry = attempt < ATTEMPTS && isConflict(failure);
                    try {
                        connection.rollback();
                        connection.setAutoCommit(autoCommit && !retry);
                    } catch (SQLException e) {
                        failure.addSuppressed(e);
                        retry = false;
                    }
                    if (!retry) {
                        throw failure;
                    }
                }
            }
        }
    }

    /** Recognizes deadlocks and serialization failures (SQLSTATE class 40), and a race to create the table. */
    private static boolean isConflict(Throwable failure) {
        // MySQL's driver also reports a lock timeout with SQLSTATE class 40. Do not treat that as a conflict, since
        // retrying would multiply the wait for a paused holder.
        String state =
                failure instanceof SQLException e && e.getErrorCode() != MYSQL_LOCK_TIMEOUT ? e.getSQLState() : null;
        return state != null && (state.startsWith("40") || CONCURRENT_CREATION.contains(state));
    }

    private static String resource(String name) {
        try (InputStream in = Objects.requireNonNull(JdbcFence.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return "JdbcFence[" + table + "]";
    }
}
