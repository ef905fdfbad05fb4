package dev.baton.bindings.jdbc;

import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import java.util.function.BiPredicate;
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

    /**
     * Tests an error against all databases, because its connection may be closed; their codes do not clash. For a batch,
     * this includes the errors of its statements.
     */
    static boolean any(SQLException failure, BiPredicate<Dialect, SQLException> test) {
        Iterable<Throwable> errors = failure instanceof BatchUpdateException ? failure : List.of(failure);
        for (Throwable error : errors) {
            for (Dialect dialect : List.of(new PostgresDialect(), new MySqlDialect(), new H2Dialect())) {
                if (error instanceof SQLException e && test.test(dialect, e)) {
                    return true;
                }
            }
        }
        return false;
    }

    // Connections

    /** Returns a cheap text expression for {@link DatabaseId#server}, which has no side effects. */
    String serverExpression();

    /** Asks the database for its identity. */
    DatabaseId identify(Connection connection) throws SQLException;

    /** Returns the driver's own session behind a connection, or null if it cannot be found. Sends nothing. */
    @Nullable
    DriverSession sessionOf(Connection connection) throws SQLException;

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

    /** Recognizes a conflict with another transaction, after which a new attempt can succeed. */
    boolean isConflict(SQLException failure);

    /** Recognizes a wait for a lock that the database has ended. */
    boolean isLockTimeout(SQLException failure);

    /** Recognizes a statement that has reached its query timeout. */
    boolean isQueryTimeout(SQLException failure);

    boolean isMissingTable(SQLException failure);

    /** Recognizes a statement that the database does not understand or allow, however often it is sent. */
    boolean isRefusal(SQLException failure);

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

    /** Returns whether a transaction can lose its locks, and still go on to commit later statements. */
    default boolean canLoseLocks() {
        return true;
    }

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

    // The outbox

    /** Describes the versions and the settings with which a relay works, for a message. */
    String needsOfRelay();

    /** Refuses a compatible database that accepts {@code SKIP LOCKED}, but does not obey it. */
    default void requireSkipLocked(Connection connection) throws SQLException {}

    /**
     * Refuses a text that a column cannot hold, although it has no more characters than the column's length.
     *
     * @param name what the text is, for the message
     * @throws IllegalArgumentException instead of an error of the database, which would abort the transaction
     */
    default void requireStorable(Connection connection, String name, String text, int length) throws SQLException {}

    // Tasks

    /**
     * Returns a statement that inserts a row, or replaces the one with the same id.
     *
     * @param into the part of an INSERT from {@code INTO} on
     * @param columns the columns apart from the id
     */
    String upsert(String into, List<String> columns);

    /** Returns the condition for the tasks of a queue, in the form that the index of the keys needs. */
    default Expression isTaskOf(String queue) {
        return Expression.of("queue_path = ?", queue);
    }

    /** Returns what must follow the table's name for a search by key to use that index well. */
    default String keyIndexHint() {
        return "";
    }

    /** Returns whether each index sorts the rows with equal values by their primary key. */
    default boolean indexesEndWithId() {
        return false;
    }

    /** Returns a task's key as that index sorts it. */
    default String taskKey() {
        return "task_key";
    }

    /** Returns the condition for the tasks whose keys begin with exactly this text, which is not empty. */
    default Expression hasKeyPrefix(String prefix) {
        return Expression.of(taskKey() + " LIKE ? ESCAPE '!'", prefix.replaceAll("[!%_]", "!$0") + "%");
    }

    /** Locks the key of a task. If it has no row, this inserts the placeholder, whose first value is the id. */
    void lockTask(Connection connection, Table table, String into, Object[] placeholder) throws SQLException;
}
