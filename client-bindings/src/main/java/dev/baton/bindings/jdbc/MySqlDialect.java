package dev.baton.bindings.jdbc;

import static java.util.stream.Collectors.joining;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The SQL and the errors of MySQL and MariaDB, with the driver of either. */
final class MySqlDialect implements Dialect {
    private static final int DUPLICATE_COLUMN = 1060;
    private static final int DUPLICATE_INDEX = 1061;
    private static final int LOCK_WAIT_TIMEOUT = 1205;
    private static final int NEEDS_ROW_LOGGING = 1665;
    private static final int MARIADB_STATEMENT_TIMEOUT = 1969;
    private static final int MYSQL_STATEMENT_TIMEOUT = 3024;

    /** The conflicts that have the general SQLSTATE HY000. */
    private static final Set<Integer> CONFLICTS = Set.of(
            1020, // a row has changed since the snapshot, with MariaDB's innodb_snapshot_isolation
            1180, // the commit has failed, as after a conflict in a Galera cluster
            1412, // a table was created or rebuilt after the snapshot
            1467); // a deadlock on the lock of an auto-increment column

    private static final Pattern REPLAY = Pattern.compile("[?&]transactionReplay=true", Pattern.CASE_INSENSITIVE);

    @Override
    public String serverExpression() {
        return "CONCAT_WS(' ', @@hostname, @@port, @@server_id)";
    }

    @Override
    public DatabaseId identify(Connection connection) throws SQLException {
        // The upper bits of UUID_SHORT() are the server's ID and its start time (MySQL Reference Manual, 14.23).
        return DatabaseId.select(connection, serverExpression() + ", UUID_SHORT() >> 24, DATABASE()");
    }

    /** Both drivers can move a connection to another server, and then replace the object that is looked up here. */
    @Override
    public @Nullable DriverSession sessionOf(Connection connection) throws SQLException {
        return isMariaDbDriver(connection)
                ? DriverSession.find(
                        connection,
                        "org.mariadb.jdbc.Connection",
                        List.of("getContext"),
                        List.of("getContext", "getDatabase"))
                : DriverSession.find(
                        connection,
                        "com.mysql.cj.jdbc.JdbcConnection",
                        List.of("getSession", "getServerSession"),
                        List.of("getDatabase"));
    }

    private static boolean isMariaDbDriver(Connection connection) throws SQLException {
        return connection.getMetaData().getDriverName().startsWith("MariaDB");
    }

    @Override
    public void requireNoReplay(Connection connection) throws SQLException {
        // The driver builds this URL from all its settings, including those that were given as properties.
        if (isMariaDbDriver(connection)
                && REPLAY.matcher(connection.getMetaData().getURL()).find()) {
            throw new SQLFeatureNotSupportedException("cannot fence a connection with transactionReplay=true: after a"
                    + " lost connection, MariaDB's driver would repeat a former holder's transaction past the fence."
                    + " Remove transactionReplay from the URL and the properties of the data source");
        }
    }

    @Override
    public boolean isConflict(SQLException failure) {
        return Table.isRollback(failure) || CONFLICTS.contains(failure.getErrorCode());
    }

    @Override
    public boolean isLockTimeout(SQLException failure) {
        return failure.getErrorCode() == LOCK_WAIT_TIMEOUT;
    }

    @Override
    public boolean isQueryTimeout(SQLException failure) {
        // A driver may also kill the query itself. MariaDB's then reports the state of an interrupted query, and
        // MySQL's reports no state. SQLTimeoutException alone would include a login timeout.
        return failure.getErrorCode() == MARIADB_STATEMENT_TIMEOUT
                || failure.getErrorCode() == MYSQL_STATEMENT_TIMEOUT
                || (failure instanceof SQLTimeoutException && Table.hasState(failure, "70100"))
                || failure.getClass().getSimpleName().equals("MySQLTimeoutException");
    }

    @Override
    public boolean isMissingTable(SQLException failure) {
        return Table.hasState(failure, "42S02");
    }

    @Override
    public boolean isRefusal(SQLException failure) {
        return Table.isAccessError(failure) || failure.getErrorCode() == NEEDS_ROW_LOGGING;
    }

    @Override
    public String scriptName() {
        return "mysql";
    }

    @Override
    public void runScript(Connection connection, Table table, List<String> statements) throws SQLException {
        long seconds = table.query(connection, "SELECT @@lock_wait_timeout", row -> row.getLong(1))
                .get(0);
        table.execute(connection, "SET lock_wait_timeout = 1");
        try {
            for (String statement : statements) {
                executeUnlessDone(connection, table, statement);
            }
        } finally {
            if (!connection.isClosed()) {
                table.execute(connection, "SET lock_wait_timeout = " + seconds);
            }
        }
    }

    /** MySQL has no IF NOT EXISTS for a column or an index. */
    private static void executeUnlessDone(Connection connection, Table table, String statement) throws SQLException {
        try {
            table.execute(connection, statement);
        } catch (SQLException e) {
            // Another instance, or an attempt that was interrupted, may have committed this statement.
            if (e.getErrorCode() != DUPLICATE_COLUMN && e.getErrorCode() != DUPLICATE_INDEX) {
                throw e;
            }
        }
    }

    @Override
    public String quote(String identifier) {
        return '`' + identifier.replace("`", "``") + '`';
    }

    @Override
    public String schemaOf(Connection connection, Table table) throws SQLException {
        String sql = "SELECT DATABASE(), COUNT(*) FROM " + table + " WHERE 1 = 0";
        return table.query(connection, sql, row -> row.getString(1)).get(0);
    }

    @Override
    public void deleteRows(Connection connection, Table table, List<?> ids) throws SQLException {
        // InnoDB may scan the table for a list of ids, even with FORCE INDEX. A DELETE would then wait for the rows
        // that others have locked, whereas an UPDATE at READ COMMITTED skips them.
        if (!ids.isEmpty()) {
            List<Object[]> keys = ids.stream().map(id -> new Object[] {id}).toList();
            table.executeBatch(connection, "DELETE FROM " + table + " WHERE id = ?", keys);
        }
    }

    /** Uses an upsert, because an UPDATE that finds no row locks the gap, and thus other keys. */
    @Override
    public long lockOrInsert(Connection connection, FenceRow row) throws SQLException {
        String sql = row.insert() + " ON DUPLICATE KEY UPDATE used_at = VALUES(used_at), token = " + row.newerToken();
        row.table().execute(connection, sql, row.upsertParameters(usedAt()));
        return row.storedToken(connection);
    }

    @Override
    public DatabaseLocks locks(Connection connection, DatabaseId database) throws SQLException {
        return MySqlLocks.of(connection, database);
    }

    @Override
    public String needsOfRelay() {
        return "MySQL 8.0 or MariaDB 10.6 or later, with binlog_format ROW or MIXED";
    }

    @Override
    public void requireSkipLocked(Connection connection) throws SQLException {
        String comment = Table.of("none")
                .query(connection, "SELECT @@version_comment", row -> row.getString(1))
                .get(0);
        String version = connection.getMetaData().getDatabaseProductVersion() + " (" + comment + ")";
        if (version.contains("TiDB") || version.contains("Dolt")) {
            throw new SQLFeatureNotSupportedException("the database " + version + " locks no rows with SKIP LOCKED, so"
                    + " relays would deliver the same items, and cancelled tasks too. Use " + needsOfRelay());
        }
    }

    @Override
    public String upsert(String into, List<String> columns) {
        return "INSERT" + into + " ON DUPLICATE KEY UPDATE "
                + columns.stream().map(name -> name + " = VALUES(" + name + ")").collect(joining(", "));
    }

    @Override
    public boolean indexesEndWithId() {
        return true;
    }

    /** Otherwise MariaDB reads a queue's keys from the first one on, also for a late page. */
    @Override
    public String keyIndexHint() {
        return " FORCE INDEX (by_key)";
    }

    /**
     * Names the range itself. The one that the server derives from LIKE misses the keys in which a control character or
     * an emoji follows the prefix. A key sorts as if it were padded with spaces, so the prefix is not the lowest one.
     */
    @Override
    public Expression hasKeyPrefix(String prefix) {
        int room = JdbcOutbox.TEXT_COLUMN_LENGTH - prefix.length();
        String highest = prefix + Character.toString(Character.MAX_CODE_POINT).repeat(room);
        return Expression.of(
                "task_key BETWEEN ? AND ? AND LOCATE(?, task_key) = 1",
                room == 0 ? prefix : prefix + '\0',
                highest,
                prefix);
    }

    @Override
    public void lockTask(Connection connection, Table table, String into, Object[] placeholder) throws SQLException {
        table.execute(connection, "INSERT" + into + " ON DUPLICATE KEY UPDATE id = id", placeholder);
    }
}
