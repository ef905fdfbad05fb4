package dev.baton.bindings.jdbc.internal.databases;

import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Limits how long a connection waits for its database, until this object is closed. Unlike a query timeout, it needs no
 * help from the server. When it expires, the driver closes the connection.
 */
public final class NetworkTimeout implements AutoCloseable {
    private static final int UNCHANGED = -1;

    private final Connection connection;
    private final int previousMillis;

    private NetworkTimeout(Connection connection, int previousMillis) {
        this.connection = connection;
        this.previousMillis = previousMillis;
    }

    /** Lowers the connection's timeout. Does nothing if that is shorter already, or if the driver has none. */
    public static NetworkTimeout set(Connection connection, Duration timeout) throws SQLException {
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

    /** Runs work under a timeout, and throws {@link Expired} if the connection's network timeout ends it. */
    public static void run(Connection connection, Duration timeout, Table.Work work) throws SQLException {
        try (NetworkTimeout unused = set(connection, timeout)) {
            work.run(connection);
        } catch (SQLException e) {
            for (Throwable cause : e) {
                if (cause instanceof SocketTimeoutException) {
                    throw new Expired(e);
                }
            }
            throw e;
        }
    }

    /** Has its own type, because drivers report a timeout during the login just like one of an open connection. */
    static final class Expired extends SQLTimeoutException {
        private static final long serialVersionUID = 1L;

        private Expired(SQLException cause) {
            super(
                    "the database did not answer in time, so the connection was closed. Look for a transaction that"
                            + " blocks this one, or check the network",
                    cause.getSQLState(),
                    cause.getErrorCode(),
                    cause);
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
