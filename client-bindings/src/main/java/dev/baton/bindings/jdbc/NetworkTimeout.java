package dev.baton.bindings.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Limits how long a connection waits for its database, until this object is closed. Unlike a query timeout, it needs no
 * help from the server. When it expires, the driver closes the connection.
 */
final class NetworkTimeout implements AutoCloseable {
    private static final int UNCHANGED = -1;

    private final Connection connection;
    private final int previousMillis;

    private NetworkTimeout(Connection connection, int previousMillis) {
        this.connection = connection;
        this.previousMillis = previousMillis;
    }

    /** Lowers the connection's timeout. Does nothing if that is shorter already, or if the driver has none. */
    static NetworkTimeout set(Connection connection, Duration timeout) throws SQLException {
        // For JDBC, 0 means no limit.
        int millis = (int) Math.max(1, Math.min(Integer.MAX_VALUE, TimeUnit.MILLISECONDS.convert(timeout)));
        try {
            int previous = connection.getNetworkTimeout();
            if (previous > 0 && previous <= millis) {
                return new NetworkTimeout(connection, UNCHANGED);
            }
            connection.setNetworkTimeout(Runnable::run, millis);
            return new NetworkTimeout(connection, previous);
        } catch (SQLFeatureNotSupportedException | UnsupportedOperationException | AbstractMethodError e) {
            return new NetworkTimeout(connection, UNCHANGED);
        }
    }

    /** Restores the previous timeout, unless the connection has been closed. */
    @Override
    public void close() throws SQLException {
        if (previousMillis != UNCHANGED && !connection.isClosed()) {
            connection.setNetworkTimeout(Runnable::run, previousMillis);
        }
    }
}
