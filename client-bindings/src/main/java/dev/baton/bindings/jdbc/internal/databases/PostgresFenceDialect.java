package dev.baton.bindings.jdbc.internal.databases;

import dev.baton.bindings.jdbc.internal.databases.FenceRow.Shortcut;
import java.sql.Connection;
import java.sql.SQLException;

/** The fence's table on PostgreSQL. */
final class PostgresFenceDialect implements FenceDialect {
    private static final long MINUTE_MILLIS = 60_000;
    private static final String ON_FENCE_CONFLICT =
            " ON CONFLICT (id, nesting) DO UPDATE SET used_at = EXCLUDED.used_at, token = ";

    /** DDL is transactional, and after an error, the transaction refuses all further statements. */
    @Override
    public boolean canLoseLocks() {
        return false;
    }

    /** Uses an upsert, because at SERIALIZABLE, the predicate lock of an UPDATE would also cover other keys. */
    @Override
    public long lockOrInsert(Connection connection, FenceRow row) throws SQLException {
        String sql = row.insert() + ON_FENCE_CONFLICT + row.newerToken() + " RETURNING token";
        return row.queryToken(connection, sql, row.upsertParameters(usedAt()));
    }

    @Override
    public void storeToken(Connection connection, FenceRow row) throws SQLException {
        row.table().execute(connection, row.insert() + ON_FENCE_CONFLICT + "?", row.upsertParameters(usedAt()));
    }

    @Override
    public Shortcut tryTakeOver(Connection connection, FenceRow row) throws SQLException {
        // Do not turn auto-commit on: that would end a transaction in which the data source has run SET LOCAL.
        if (!connection.getAutoCommit()) {
            return Shortcut.NOTHING;
        }
        Table table = row.table();
        // The search for nested rows misses those that are inserted later, but they have no token. Druid's wall
        // filter cannot parse the shorter EXISTS (TABLE name).
        String sql = "WITH nested_rows AS (SELECT 1 FROM " + table + " WHERE id = ? AND nesting > 0),"
                + " updated AS (UPDATE " + table + " SET token = ?, used_at = ? WHERE id = ? AND nesting = 0"
                + " AND token BETWEEN 1 AND ? AND NOT EXISTS (SELECT 1 FROM nested_rows) RETURNING 1)"
                + " SELECT CASE WHEN EXISTS (SELECT 1 FROM updated) THEN 'DONE'"
                + " WHEN EXISTS (SELECT 1 FROM nested_rows) THEN 'NOTHING' ELSE 'NO_NESTED_ROWS' END";
        Object[] parameters = {row.id(), row.token(), usedAt(), row.id(), row.token()};
        try {
            return table.query(connection, sql, result -> Shortcut.valueOf(result.getString(1)), parameters)
                    .get(0);
        } catch (SQLException e) {
            if (SqlErrors.isConflict(e)) {
                return Shortcut.NOTHING; // it had to wait, and the pool's isolation level is REPEATABLE READ or above
            }
            throw e;
        }
    }

    /** Rounds up, because PostgreSQL adds no index entries for an update that changes no indexed column (HOT). */
    @Override
    public long usedAt() {
        return (System.currentTimeMillis() / MINUTE_MILLIS + 1) * MINUTE_MILLIS;
    }
}
