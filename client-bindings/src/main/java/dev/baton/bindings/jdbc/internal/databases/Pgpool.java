package dev.baton.bindings.jdbc.internal.databases;

import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;

/** What the statements for PostgreSQL need to know about Pgpool-II. */
final class Pgpool {
    /** A further column for a query that must not go to a standby. Pgpool-II sends those on a catalog to the primary. */
    static final String ON_PRIMARY = ", (SELECT 1 FROM pg_namespace LIMIT 1)";

    /** The value of pgjdbc's {@code QueryExecutor.QUERY_EXECUTE_AS_SIMPLE}. */
    private static final int SIMPLE_PROTOCOL = 1024;

    private static final String STREAMING_REPLICATION = "1";

    private Pgpool() {}

    /**
     * Returns the settings of Pgpool-II, or none if a wrapper hides the driver. PostgreSQL itself refuses the statement.
     */
    static Map<String, String> settings(Connection connection) throws SQLException {
        Map<String, String> settings = new HashMap<>();
        DriverSession session = new PostgresDialect().sessionOf(connection);
        if (session == null) {
            return settings;
        }
        // Pgpool-II answers only in the simple protocol, which JDBC cannot choose for one statement.
        try (Statement statement = ((Connection) session.key()).createStatement()) {
            statement
                    .getClass()
                    .getMethod("executeWithFlags", String.class, int.class)
                    .invoke(statement, "SHOW pool_status", SIMPLE_PROTOCOL);
            ResultSet rows = statement.getResultSet();
            while (rows.next()) {
                settings.put(rows.getString(1), rows.getString(2));
            }
        } catch (ReflectiveOperationException e) {
            throw e instanceof InvocationTargetException && e.getCause() instanceof SQLException failure
                    ? failure
                    : new SQLException("cannot ask through this driver whether Pgpool-II is in use: " + e, e);
        }
        return settings;
    }

    /** Returns whether Pgpool-II takes an ended session for a shutdown of its server. Before 4.3, it always does. */
    static boolean failsOver(Map<String, String> settings) {
        return !settings.isEmpty()
                && !("0".equals(settings.get("failover_on_backend_shutdown"))
                        && STREAMING_REPLICATION.equals(settings.get("backend_clustering_mode")));
    }
}
