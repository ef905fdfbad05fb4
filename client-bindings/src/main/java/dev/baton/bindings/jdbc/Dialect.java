package dev.baton.bindings.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The SQL and the errors of a supported database. The implementations have no state. */
sealed interface Dialect permits PostgresDialect, MySqlDialect, H2Dialect {
    static Dialect of(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        return switch (product) {
            case "PostgreSQL" -> new PostgresDialect();
            case "MySQL", "MariaDB" -> new MySqlDialect();
            case "H2" -> new H2Dialect();
            default ->
                throw new SQLFeatureNotSupportedException(
                        "Baton supports PostgreSQL, MySQL, MariaDB and H2, but the database is " + product);
        };
    }

    /** Classifies an error without its connection, which may be closed. The databases' own codes do not overlap. */
    static boolean any(Predicate<Dialect> test) {
        return List.of(new PostgresDialect(), new MySqlDialect(), new H2Dialect()).stream()
                .anyMatch(test);
    }

    // Connections

    /** Returns a cheap text expression for {@link DatabaseId#server}, which has no side effects. */
    String serverExpression();

    /** Asks the database for its identity. */
    DatabaseId identify(Connection connection) throws SQLException;

    /** Returns the driver's own session behind a connection, or null if it cannot be found. Sends nothing. */
    @Nullable
    DriverSession sessionOf(Connection connection) throws SQLException;

    /** Returns what selects the database apart from the URL. Sends nothing. */
    default String routeSuffix(java.sql.DatabaseMetaData database) throws SQLException {
        return "";
    }

    /** Refuses a connection whose driver would repeat a transaction on another session. Sends nothing. */
    default void requireNoReplay(Connection connection) throws SQLException {}

    /** Returns whether a query timeout can be set for a single statement. */
    default boolean hasQueryTimeout() {
        return true;
    }

    /** Runs work like {@link Table#inTransaction}, but at READ COMMITTED. The connection keeps its own level. */
    default void atReadCommitted(Connection connection, Table table, Table.Work work) throws SQLException {
        int isolation = connection.getTransactionIsolation();
        boolean differs = isolation != Connection.TRANSACTION_READ_COMMITTED;
        if (differs) {
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        }
        try {
            Table.inTransaction(connection, work);
        } finally {
            if (differs && !connection.isClosed()) {
                connection.setTransactionIsolation(isolation);
            }
        }
    }

    // Errors

    /** Recognizes a conflict with another transaction, apart from the standard SQLSTATE class 40. */
    boolean isConflict(SQLException failure);

    /** Recognizes a wait for a lock that the database has ended. */
    boolean isLockTimeout(SQLException failure);

    boolean isMissingTable(SQLException failure);

    /** Recognizes a script that has failed because other sessions are using or changing its tables. */
    default boolean isBusy(SQLException failure) {
        return isLockTimeout(failure);
    }

    // Tables

    /** Returns the database's part in the names of the scripts. */
    String scriptName();

    /** Runs a script, and gives up soon if it has to wait for a table, because writers queue up behind it. */
    void runScript(Connection connection, Table table, List<String> statements) throws SQLException;

    default String quote(String identifier) {
        return '"' + identifier.replace("\"", "\"\"") + '"';
    }

    /** Returns the schema in which the connection finds an unqualified table, and fails if there is no such table. */
    String schemaOf(Connection connection, Table table) throws SQLException;

    /** Deletes rows that the connection has locked, at READ COMMITTED. */
    default void deleteRows(Connection connection, Table table, List<?> ids) throws SQLException {
        table.executeOnRows(connection, ids, "DELETE FROM " + table);
    }

    // The fence

    /** Like {@link FenceRow#lockIfPresent}, but inserts a missing row. */
    long lockOrInsert(Connection connection, FenceRow row) throws SQLException;

    /** Gives the holder's token to a row that the transaction has locked. */
    default void storeToken(Connection connection, FenceRow row) throws SQLException {
        String update = "UPDATE " + row.table() + " SET token = ?" + FenceRow.WHERE;
        row.table().execute(connection, update, row.token(), row.id(), row.nesting());
    }

    /** Tries the usual takeover in one round trip: the recipe has a single row, with an older token. */
    default FenceRow.Shortcut tryTakeOver(Connection connection, FenceRow row) throws SQLException {
        return FenceRow.Shortcut.NOTHING;
    }

    /** Returns the time to store in a row that is used now, in milliseconds since the epoch. */
    default long usedAt() {
        return System.currentTimeMillis();
    }

    // The fence without a table

    /** Returns the database's locks, as seen through one connection. */
    DatabaseLocks locks(Connection connection, DatabaseId database) throws SQLException;

    // Tasks

    /**
     * Returns a statement that inserts a row, or replaces the one with the same id.
     *
     * @param into the part of an INSERT from {@code INTO} on
     * @param columns the columns apart from the id
     */
    String upsert(String into, List<String> columns);

    /** Locks the key of a task. If it has no row, this may insert the placeholder, whose first value is the id. */
    void lockTask(Connection connection, Table table, String into, Object[] placeholder) throws SQLException;
}
