package dev.baton.bindings.jdbc.internal.databases;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** The SQL of the outbox and its tasks that differs between databases. The implementations have no state. */
public sealed interface OutboxDialect permits PostgresOutboxDialect, MySqlOutboxDialect, H2OutboxDialect {
    /** The length of the columns for a path and a key. */
    int TEXT_COLUMN_LENGTH = 500;

    static OutboxDialect of(Connection connection) throws SQLException {
        return switch (Product.of(connection)) {
            case POSTGRESQL -> new PostgresOutboxDialect();
            case MYSQL -> new MySqlOutboxDialect();
            case H2 -> new H2OutboxDialect();
        };
    }

    // The relay

    /** Describes the versions and the settings with which a relay works, for a message. */
    String needsOfRelay();

    /** Refuses a compatible database that accepts {@code SKIP LOCKED}, but does not obey it. */
    default void requireSkipLocked(Connection connection) throws SQLException {}

    /** Returns the schema in which the connection finds an unqualified table, and fails if there is no such table. */
    String schemaOf(Connection connection, Table table) throws SQLException;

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

    /** Deletes rows that the connection has locked, at READ COMMITTED. */
    default void deleteRows(Connection connection, Table table, List<?> ids) throws SQLException {
        table.executeOnRows(connection, ids, "DELETE FROM " + table);
    }

    // Producers and tasks

    /**
     * Refuses a text that a column cannot hold, although it has no more characters than the column's length.
     *
     * @param name what the text is, for the message
     * @throws IllegalArgumentException instead of an error of the database, which would abort the transaction
     */
    default void requireStorable(Connection connection, String name, String text, int length) throws SQLException {}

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
