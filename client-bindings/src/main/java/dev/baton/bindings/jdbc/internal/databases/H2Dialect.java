package dev.baton.bindings.jdbc.internal.databases;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Connections and scripts on H2. */
final class H2Dialect implements Dialect {
    private static final String DUPLICATE_KEY = "23505";

    @Override
    public String serverExpression() {
        return "COALESCE(DATABASE_PATH(), CURRENT_CATALOG)";
    }

    @Override
    public DatabaseId identify(Connection connection) throws SQLException {
        DatabaseId id = DatabaseId.select(connection, serverExpression() + ", '', ''");
        // H2 tells neither its host nor the full name of a database in memory. Its URL has no settings and no user.
        String url = connection.getMetaData().getURL();
        return url.matches("jdbc:h2:(mem|tcp|ssl):.*") ? new DatabaseId(id.server(), url, "") : id;
    }

    @Override
    public @Nullable DriverSession sessionOf(Connection connection) {
        return DriverSession.find(connection, "org.h2.jdbc.JdbcConnection", List.of(), List.of());
    }

    @Override
    public void runScript(Connection connection, Table table, List<String> statements) throws SQLException {
        // H2's own lock timeout is short. But it alters a table by replacing it, which only one session at a time may
        // do. The temporary table is their mutex.
        String mutex = table + "_changing";
        table.execute(connection, "CREATE GLOBAL TEMPORARY TABLE " + mutex + " (id INT)");
        try {
            for (String statement : statements) {
                table.execute(connection, statement);
            }
        } finally {
            if (!connection.isClosed()) {
                table.execute(connection, "DROP TABLE " + mutex);
            }
        }
    }

    /** Returns false if another transaction has inserted the row first. That does not abort this transaction. */
    static boolean insertUnlessRaced(Connection connection, Table table, int attempt, String insert, Object... values)
            throws SQLException {
        try {
            table.execute(connection, insert, values);
            return true;
        } catch (SQLException e) {
            if (!SqlErrors.hasState(e, DUPLICATE_KEY) || attempt == Table.ATTEMPTS) {
                throw e;
            }
            return false;
        }
    }
}
