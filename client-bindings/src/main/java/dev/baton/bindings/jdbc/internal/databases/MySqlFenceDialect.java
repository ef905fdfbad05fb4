package dev.baton.bindings.jdbc.internal.databases;

import java.sql.Connection;
import java.sql.SQLException;

/** The fence's table on MySQL and MariaDB. */
final class MySqlFenceDialect implements FenceDialect {
    /** Uses an upsert, because an UPDATE that finds no row locks the gap, and thus other keys. */
    @Override
    public long lockOrInsert(Connection connection, FenceRow row) throws SQLException {
        String sql = row.insert() + " ON DUPLICATE KEY UPDATE used_at = VALUES(used_at), token = " + row.newerToken();
        row.table().execute(connection, sql, row.upsertParameters(usedAt()));
        return row.storedToken(connection);
    }
}
