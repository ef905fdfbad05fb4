package dev.baton.bindings.jdbc.internal.databases;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Answers the starter's questions about a database, which need not be a supported one. None of them sends a statement. */
public final class Databases {
    /** The URLs of HSQLDB, Derby, SQLite and DuckDB, unless they name a server. */
    private static final Pattern EMBEDDED = Pattern.compile("jdbc:(hsqldb:(?!hsql|http)|derby:(?!//)|sqlite:|duckdb:)");

    private Databases() {}

    /** Returns whether a database runs in this process, and no other one uses it. */
    public static boolean isEmbedded(Connection connection) throws SQLException {
        Product product = productOf(connection);
        if (product != null && product != Product.H2) {
            return false;
        }
        String url = urlOf(connection);
        if (url.startsWith("jdbc:h2:")) {
            // The URL does not tell: with AUTO_SERVER, a second process that opens the file is a client of the first.
            return "0".equals(connection.getClientInfo("numServers"));
        }
        return EMBEDDED.matcher(url).lookingAt();
    }

    /** Returns whether a supported database keeps its tables only in memory. */
    public static boolean isInMemory(Connection connection) throws SQLException {
        return urlOf(connection).startsWith("jdbc:h2:mem:");
    }

    /** Returns whether the fence's locks need a transaction, and end with it. Others belong to the session. */
    public static boolean hasTransactionLocks(Connection connection) throws SQLException {
        return productOf(connection) == Product.POSTGRESQL;
    }

    /** Requires a database with {@linkplain #hasTransactionLocks transaction locks}. */
    public static DriverTransaction transactionOf(Connection connection) {
        return PostgresTransactions.stateOf(connection);
    }

    /** Returns a key for what is known about a database. It can contain a password. */
    public static String keyOf(Connection connection) throws SQLException {
        return connection.getMetaData().getDatabaseProductName() + " " + urlOf(connection);
    }

    private static @Nullable Product productOf(Connection connection) throws SQLException {
        return Product.named(connection.getMetaData().getDatabaseProductName());
    }

    private static String urlOf(Connection connection) throws SQLException {
        Product product = productOf(connection);
        try {
            return product == Product.MYSQL
                    ? MySqlDialect.urlOf(connection)
                    : String.valueOf(connection.getMetaData().getURL());
        } catch (SQLException e) {
            if (product != null) {
                throw e;
            }
            return ""; // the drivers of some warehouses implement little of the metadata
        }
    }
}
