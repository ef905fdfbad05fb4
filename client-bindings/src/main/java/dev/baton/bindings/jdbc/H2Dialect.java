package dev.baton.bindings.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The SQL and the errors of H2. */
final class H2Dialect implements Dialect {
    private static final String DUPLICATE_KEY = "23505";
    private static final String NO_PRIVILEGE = "90096";
    private static final String TABLE_EXISTS = "42S01";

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

    /** H2 would apply it to all later statements on the connection. Its own lock timeout is short anyway. */
    @Override
    public boolean hasQueryTimeout() {
        return false;
    }

    /** H2 has three states of its own for a row that another transaction has changed or deleted. */
    @Override
    public boolean isConflict(SQLException failure) {
        return Table.isRollback(failure) || Table.hasState(failure, DUPLICATE_KEY, "90112", "90131", "90143");
    }

    @Override
    public boolean isLockTimeout(SQLException failure) {
        return Table.hasState(failure, "HYT00");
    }

    @Override
    public boolean isQueryTimeout(SQLException failure) {
        return Table.hasState(failure, "57014");
    }

    @Override
    public boolean isMissingTable(SQLException failure) {
        return Table.hasState(failure, "42S02", "42S03", "42S04");
    }

    @Override
    public boolean isRefusal(SQLException failure) {
        return Table.isAccessError(failure) || Table.hasState(failure, NO_PRIVILEGE, "HYC00"); // not supported
    }

    @Override
    public boolean isBusy(SQLException failure) {
        return isLockTimeout(failure) || Table.hasState(failure, TABLE_EXISTS);
    }

    @Override
    public String scriptName() {
        return "h2";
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

    @Override
    public String schemaOf(Connection connection, Table table) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("SELECT id FROM " + table)) {
            return statement.getMetaData().getSchemaName(1);
        }
    }

    @Override
    public long lockOrInsert(Connection connection, FenceRow row) throws SQLException {
        for (int attempt = 1; ; attempt++) {
            long stored = row.lockIfPresent(connection);
            if (stored != FenceRow.NO_ROW) {
                return stored;
            }
            Object[] values = {row.id(), row.nesting(), row.path(), usedAt()};
            if (insertUnlessRaced(connection, row.table(), attempt, row.insert(), values)) {
                return FenceRow.UNKNOWN;
            }
        }
    }

    @Override
    public DatabaseLocks locks(Connection connection, DatabaseId database) throws SQLException {
        throw new SQLFeatureNotSupportedException("H2 has no advisory locks");
    }

    @Override
    public String needsOfRelay() {
        return "H2 2.2 or later, in a mode that has LIMIT, unlike MSSQLServer and Oracle";
    }

    @Override
    public String upsert(String into, List<String> columns) {
        return "MERGE" + into;
    }

    @Override
    public void lockTask(Connection connection, Table table, String into, Object[] placeholder) throws SQLException {
        String lock = "UPDATE " + table + " SET due_at = due_at WHERE id = ?";
        for (int attempt = 1; table.execute(connection, lock, placeholder[0]) == 0; attempt++) {
            if (insertUnlessRaced(connection, table, attempt, "INSERT" + into, placeholder)) {
                return;
            }
        }
    }

    /** Returns false if another transaction has inserted the row first. That does not abort this transaction. */
    private static boolean insertUnlessRaced(
            Connection connection, Table table, int attempt, String insert, Object... values) throws SQLException {
        try {
            table.execute(connection, insert, values);
            return true;
        } catch (SQLException e) {
            if (!Table.hasState(e, DUPLICATE_KEY) || attempt == Table.ATTEMPTS) {
                throw e;
            }
            return false;
        }
    }
}
