package dev.baton.bindings.jdbc.internal.databases;

import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Step;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.List;

/** Keeps Baton's statements out of the application's transaction, which an error would abort on PostgreSQL. */
final class PostgresTransactions {
    static final String SAVEPOINT = "SAVEPOINT baton";
    static final String UNDO = "ROLLBACK TO SAVEPOINT baton; RELEASE SAVEPOINT baton";

    private PostgresTransactions() {}

    /** Sends nothing. */
    static DriverTransaction stateOf(Connection connection) {
        DriverSession found =
                DriverSession.find(connection, PostgresDialect.DRIVER_TYPE, List.of("getTransactionState"), List.of());
        return found == null
                ? DriverTransaction.UNKNOWN
                : DriverTransaction.valueOf(found.key().toString());
    }

    /**
     * Runs a step so that its locks end with it, and its failure does no harm.
     *
     * @param empty whether the application has sent nothing in the transaction. The step then takes no snapshot for it
     */
    static <T> T apart(Connection connection, boolean empty, Step<T> step) throws SQLException {
        if (!empty || connection.getAutoCommit()) {
            return inSavepoint(connection, step);
        }
        connection.setAutoCommit(true); // saves the round trip of a commit
        try {
            return inSavepoint(connection, step); // a wrapper may have ignored the change
        } finally {
            if (!connection.isClosed()) {
                connection.setAutoCommit(false);
            }
        }
    }

    private static <T> T inSavepoint(Connection connection, Step<T> step) throws SQLException {
        if (!connection.getAutoCommit()) {
            Savepoint before = connection.setSavepoint();
            try {
                return step.run();
            } finally {
                connection.rollback(before);
                connection.releaseSavepoint(before);
            }
        }
        if (stateOf(connection) != DriverTransaction.OPEN) {
            return step.run();
        }
        // The application has sent BEGIN itself, and the driver has no savepoints in auto-commit mode.
        try (Statement statement = connection.createStatement()) {
            statement.execute(SAVEPOINT);
            try {
                return step.run();
            } finally {
                statement.execute(UNDO);
            }
        }
    }
}
