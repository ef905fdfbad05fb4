package dev.baton.bindings.jdbc.internal.databases;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Identifies a database and its driver's connections, and runs scripts. The implementations have no state. */
public sealed interface Dialect permits PostgresDialect, MySqlDialect, H2Dialect {
    static Dialect of(Connection connection) throws SQLException {
        return switch (Product.of(connection)) {
            case POSTGRESQL -> new PostgresDialect();
            case MYSQL -> new MySqlDialect();
            case H2 -> new H2Dialect();
        };
    }

    /** Returns a cheap text expression for {@link DatabaseId#server}, which has no side effects. */
    String serverExpression();

    /** Asks the database for its identity. */
    DatabaseId identify(Connection connection) throws SQLException;

    /** Returns the driver's own session behind a connection, or null if it cannot be found. Sends nothing. */
    @Nullable
    DriverSession sessionOf(Connection connection) throws SQLException;

    /** Refuses a connection whose driver would repeat a transaction on another session. Sends nothing. */
    default void requireNoReplay(Connection connection) throws SQLException {}

    /** Runs a script, and gives up soon if it has to wait for a table, because writers queue up behind it. */
    void runScript(Connection connection, Table table, List<String> statements) throws SQLException;
}
