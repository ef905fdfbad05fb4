package dev.baton.bindings.jdbc.internal.databases;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * One of Baton's tables, and the JDBC calls with which it is used.
 *
 * @param kind {@code fence} or {@code outbox}, which names the scripts and the default table
 * @param timeoutSeconds the query timeout of each statement, or 0 to keep that of the connection
 */
public record Table(String kind, String name, int timeoutSeconds) {
    static final int ATTEMPTS = 5;

    private static final Pattern NAME = Pattern.compile("([A-Za-z_]\\w*\\.)?[A-Za-z_]\\w*");

    @FunctionalInterface
    public interface Work {
        void run(Connection connection) throws SQLException;
    }

    @FunctionalInterface
    public interface RowMapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    /** Returns the default table of a kind, with a timeout of one minute. */
    public static Table of(String kind) {
        return new Table(kind, "baton_" + kind, 60);
    }

    public Table withName(String newName) {
        if (!NAME.matcher(newName).matches()) {
            throw new IllegalArgumentException("invalid table name '" + newName + "': expected a name such as baton_"
                    + kind + " or shop.baton_" + kind);
        }
        return new Table(kind, newName, timeoutSeconds);
    }

    /** Qualifies the name with a schema, unless it has one or the schema is null. */
    public Table inSchema(Connection connection, @Nullable String schema) throws SQLException {
        if (schema == null || name.contains(".")) {
            return this;
        }
        return new Table(kind, Product.of(connection).quote(schema) + "." + name, timeoutSeconds);
    }

    public Table withTimeoutSeconds(int seconds) {
        return new Table(kind, name, seconds);
    }

    /** Runs a statement, and returns the number of rows that it has changed. */
    public int execute(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(connection, statement, parameters);
            return statement.executeUpdate();
        }
    }

    /** Runs a statement with a WHERE clause for the rows with the given ids. */
    public void executeOnRows(Connection connection, List<?> ids, String sql, Object... parameters)
            throws SQLException {
        if (!ids.isEmpty()) {
            List<Object> all = new ArrayList<>(List.of(parameters));
            all.addAll(ids);
            execute(connection, sql + " WHERE id IN " + placeholders(ids.size()), all.toArray());
        }
    }

    public static String placeholders(int count) {
        return "(?" + ", ?".repeat(count - 1) + ")";
    }

    public static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JDK", e);
        }
    }

    /**
     * Runs a statement for each of several keys. One statement with a list of keys would not do: InnoDB may scan the
     * table for it, and then waits for the rows that other transactions have locked.
     */
    public void executeBatch(Connection connection, String sql, List<Object[]> keys) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (Object[] key : keys) {
                bind(connection, statement, key);
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    public <T> List<T> query(Connection connection, String sql, RowMapper<T> mapper, Object... parameters)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(connection, statement, parameters);
            try (ResultSet rows = statement.executeQuery()) {
                List<T> result = new ArrayList<>();
                while (rows.next()) {
                    result.add(mapper.map(rows));
                }
                return result;
            }
        }
    }

    private void bind(Connection connection, PreparedStatement statement, Object[] parameters) throws SQLException {
        if (timeoutSeconds > 0 && Product.of(connection).hasQueryTimeout()) {
            statement.setQueryTimeout(timeoutSeconds);
        }
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
    }

    /** Runs work in a new transaction, and retries it if it conflicts with another one. */
    public static void inTransaction(DataSource database, Work work) throws SQLException {
        try (Connection connection = database.getConnection()) {
            inTransaction(connection, work);
        }
    }

    public static void inTransaction(Connection connection, Work work) throws SQLException {
        boolean autoCommit = connection.getAutoCommit();
        connection.setAutoCommit(false);
        for (int attempt = 1; ; attempt++) {
            try {
                work.run(connection);
                connection.commit();
                connection.setAutoCommit(autoCommit);
                return;
            } catch (Throwable failure) {
                boolean retry = attempt < ATTEMPTS && SqlErrors.isConflict(failure);
                try {
                    connection.rollback();
                    connection.setAutoCommit(autoCommit && !retry);
                } catch (SQLException e) {
                    failure.addSuppressed(e);
                    retry = false;
                }
                if (!retry) {
                    throw failure;
                }
            }
        }
    }

    /** Returns the name, for use in statements and messages. */
    @Override
    public String toString() {
        return name;
    }
}
