package dev.baton.bindings.jdbc.internal.databases;

import static java.util.stream.Collectors.joining;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;

/** The outbox on MySQL and MariaDB. */
final class MySqlOutboxDialect implements OutboxDialect {
    @Override
    public String needsOfRelay() {
        return "MySQL 8.0 or MariaDB 10.6 or later, with binlog_format ROW or MIXED";
    }

    @Override
    public void requireSkipLocked(Connection connection) throws SQLException {
        String comment = Table.of("none")
                .query(connection, "SELECT @@version_comment", row -> row.getString(1))
                .get(0);
        String version = connection.getMetaData().getDatabaseProductVersion() + " (" + comment + ")";
        if (version.contains("TiDB") || version.contains("Dolt")) {
            throw new SQLFeatureNotSupportedException("the database " + version + " locks no rows with SKIP LOCKED, so"
                    + " relays would deliver the same items, and cancelled tasks too. Use " + needsOfRelay());
        }
    }

    @Override
    public String schemaOf(Connection connection, Table table) throws SQLException {
        String sql = "SELECT DATABASE(), COUNT(*) FROM " + table + " WHERE 1 = 0";
        return table.query(connection, sql, row -> row.getString(1)).get(0);
    }

    @Override
    public void deleteRows(Connection connection, Table table, List<?> ids) throws SQLException {
        // InnoDB may scan the table for a list of ids, even with FORCE INDEX. A DELETE would then wait for the rows
        // that others have locked, whereas an UPDATE at READ COMMITTED skips them.
        if (!ids.isEmpty()) {
            List<Object[]> keys = ids.stream().map(id -> new Object[] {id}).toList();
            table.executeBatch(connection, "DELETE FROM " + table + " WHERE id = ?", keys);
        }
    }

    @Override
    public String upsert(String into, List<String> columns) {
        return "INSERT" + into + " ON DUPLICATE KEY UPDATE "
                + columns.stream().map(name -> name + " = VALUES(" + name + ")").collect(joining(", "));
    }

    @Override
    public boolean indexesEndWithId() {
        return true;
    }

    /** Otherwise MariaDB reads a queue's keys from the first one on, also for a late page. */
    @Override
    public String keyIndexHint() {
        return " FORCE INDEX (by_key)";
    }

    /**
     * Names the range itself. The one that the server derives from LIKE misses the keys in which a control character or
     * an emoji follows the prefix. A key sorts as if it were padded with spaces, so the prefix is not the lowest one.
     */
    @Override
    public Expression hasKeyPrefix(String prefix) {
        int room = TEXT_COLUMN_LENGTH - prefix.length();
        String highest = prefix + Character.toString(Character.MAX_CODE_POINT).repeat(room);
        return Expression.of(
                "task_key BETWEEN ? AND ? AND LOCATE(?, task_key) = 1",
                room == 0 ? prefix : prefix + '\0',
                highest,
                prefix);
    }

    @Override
    public void lockTask(Connection connection, Table table, String into, Object[] placeholder) throws SQLException {
        table.execute(connection, "INSERT" + into + " ON DUPLICATE KEY UPDATE id = id", placeholder);
    }
}
