package dev.baton.bindings.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads waiting tasks for an application, on its connection. It locks no row. */
record TaskReader(TaskTable tasks) {
    private record Row(byte[] id, long dueMillis, WaitingTask<byte[]> task) {}

    Optional<WaitingTask<byte[]>> find(Connection connection, String queue, String key) throws SQLException {
        return select(connection, "", Expression.of("id = ?", (Object) tasks.idOf(queue, key)), "").stream()
                .map(Row::task)
                .findFirst();
    }

    TaskPage<byte[]> list(Connection connection, String queue, TaskQuery query) throws SQLException {
        Dialect dialect = Dialect.of(connection);
        Expression where = dialect.isTaskOf(queue).and(ofChroot());
        String sorted = query.keyPrefix == null ? "due_at" : dialect.taskKey();
        if (query.keyPrefix == null) {
            where = where.and(DueTime.of(query.from).orLater())
                    .and(DueTime.of(query.until).orEarlier());
        } else if (!query.keyPrefix.isEmpty()) {
            where = where.and(dialect.hasKeyPrefix(query.keyPrefix));
        }
        if (query.position instanceof TaskQuery.Position(Object value, byte[] id)) {
            // Keys tie too: delayed items have none, and MySQL ignores trailing spaces when it sorts.
            where = where.and(Expression.of(sorted + " >= ? AND (" + sorted + " > ? OR id > ?)", value, value, id));
        }
        String hint = query.keyPrefix == null ? "" : dialect.keyIndexHint();
        // The additional row tells whether there is another page.
        List<Row> rows = select(connection, hint, where, " ORDER BY " + sorted + ", id LIMIT " + (query.limit + 1));
        Optional<String> next = rows.size() <= query.limit
                ? Optional.empty()
                : Optional.of(rows.get(query.limit - 1))
                        .map(last -> query.cursorOf(last.id(), last.task().key(), last.dueMillis()));
        return new TaskPage<>(rows.stream().limit(query.limit).map(Row::task).toList(), next);
    }

    SortedMap<String, Long> count(Connection connection) throws SQLException {
        Table table = tasks.tableOfCaller();
        String sql = "SELECT queue_path, COUNT(*) FROM " + table + " WHERE chroot = ? GROUP BY queue_path";
        SortedMap<String, Long> counts = new TreeMap<>();
        table.query(
                        connection,
                        sql,
                        row -> Map.entry(row.getString(1), row.getLong(2)),
                        tasks.outbox().chroot())
                .forEach(queue -> counts.put(queue.getKey(), queue.getValue()));
        return Collections.unmodifiableSortedMap(counts);
    }

    private Expression ofChroot() {
        return Expression.of("chroot = ?", tasks.outbox().chroot());
    }

    private List<Row> select(Connection connection, String hint, Expression where, String order) throws SQLException {
        Table table = tasks.tableOfCaller();
        String sql = "SELECT id, task_key, due_at, rounding_nanos, payload FROM " + table + hint + " WHERE "
                + where.sql() + order;
        return table.query(
                connection, sql, TaskReader::readRow, where.parameters().toArray());
    }

    private static Row readRow(ResultSet row) throws SQLException {
        DueTime due = new DueTime(row.getLong(3), row.getInt(4));
        return new Row(
                row.getBytes(1), due.millis(), new WaitingTask<>(row.getString(2), due.toInstant(), row.getBytes(5)));
    }
}
