package dev.baton.bindings.jdbc.internal.databases;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Connections and scripts on PostgreSQL. */
final class PostgresDialect implements Dialect {
    static final String DRIVER_TYPE = "org.postgresql.jdbc.PgConnection";

    @Override
    public String serverExpression() {
        // The text of a timestamp or of a floating-point number would depend on the session's settings.
        return "CONCAT_WS(' ', current_database(),"
                + " CAST(date_part('epoch', pg_postmaster_start_time()) * 1000000 AS BIGINT))";
    }

    @Override
    public DatabaseId identify(Connection connection) throws SQLException {
        return DatabaseId.select(connection, serverExpression() + ", '', ''" + Pgpool.ON_PRIMARY);
    }

    @Override
    public @Nullable DriverSession sessionOf(Connection connection) {
        return DriverSession.find(connection, DRIVER_TYPE, List.of(), List.of());
    }

    @Override
    public void runScript(Connection connection, Table table, List<String> statements) throws SQLException {
        int commit = statements.stream().map(String::strip).toList().indexOf("COMMIT");
        if (commit >= 0) { // it would end the savepoint and the timeouts
            runScript(connection, table, statements.subList(0, commit));
            connection.commit();
            runScript(connection, table, statements.subList(commit + 1, statements.size()));
            return;
        }
        Savepoint before = connection.setSavepoint();
        try {
            table.execute(connection, "SET LOCAL lock_timeout = '500ms'");
            table.execute(connection, "SET LOCAL statement_timeout = '5s'"); // building an index blocks writers
            for (String statement : statements) {
                table.execute(connection, statement);
            }
        } catch (SQLException e) {
            // HikariCP may have set the schema in this transaction. After a full rollback, the next attempt would
            // create the tables elsewhere.
            if (!connection.isClosed()) {
                connection.rollback(before);
                connection.commit();
            }
            throw e;
        }
    }
}
