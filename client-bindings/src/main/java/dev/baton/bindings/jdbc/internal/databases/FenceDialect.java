package dev.baton.bindings.jdbc.internal.databases;

import java.sql.Connection;
import java.sql.SQLException;

/** The SQL for the table of a {@code JdbcFence} that differs between databases. The implementations have no state. */
public sealed interface FenceDialect permits PostgresFenceDialect, MySqlFenceDialect, H2FenceDialect {
    static FenceDialect of(Connection connection) throws SQLException {
        return switch (Product.of(connection)) {
            case POSTGRESQL -> new PostgresFenceDialect();
            case MYSQL -> new MySqlFenceDialect();
            case H2 -> new H2FenceDialect();
        };
    }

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
}
