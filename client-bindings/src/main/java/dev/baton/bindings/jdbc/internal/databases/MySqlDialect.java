package dev.baton.bindings.jdbc.internal.databases;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Connections and scripts on MySQL and MariaDB, with the driver of either. */
final class MySqlDialect implements Dialect {
    private static final int DUPLICATE_COLUMN = 1060;
    private static final int DUPLICATE_INDEX = 1061;

    private static final Pattern REPLAY = Pattern.compile("[?&]transactionReplay=true", Pattern.CASE_INSENSITIVE);

    /** By {@link DriverSession#key}. */
    private static final Map<Object, String> URLS = Collections.synchronizedMap(new WeakHashMap<>());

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

    /** Asks each physical connection once. MariaDB's driver builds the URL anew, and searches the class path for it. */
    static String urlOf(Connection connection) throws SQLException {
        DriverSession session = new MySqlDialect().sessionOf(connection);
        String url = session == null ? null : URLS.get(session.key());
        if (url == null) {
            url = connection.getMetaData().getURL();
            if (session != null) {
                URLS.put(session.key(), url);
            }
        }
        return url;
    }

    @Override
    public void requireNoReplay(Connection connection) throws SQLException {
        // The driver builds this URL from all its settings, including those that were given as properties.
        if (isMariaDbDriver(connection) && REPLAY.matcher(urlOf(connection)).find()) {
            throw new SQLFeatureNotSupportedException("cannot fence a connection with transactionReplay=true: after a"
                    + " lost connection, MariaDB's driver would repeat a former holder's transaction past the fence."
                    + " Remove transactionReplay from the URL and the properties of the data source");
        }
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
}
