package dev.baton.bindings.jdbc.internal.outbox;

import dev.baton.bindings.jdbc.internal.databases.Expression;
import dev.baton.bindings.jdbc.internal.databases.OutboxDialect;
import dev.baton.bindings.jdbc.internal.databases.Table;
import dev.baton.bindings.jdbc.internal.outbox.TaskSelection.Position;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads waiting tasks for an application, on its connection. It locks no row. */
public record TaskReader(TaskTable tasks) {
    public record Row(byte[] id, String key, DueTime due, byte[] item) {}

    public Optional<Row> find(Connection connection, String queue, String key) throws SQLException {
        return select(connection, "", Expression.of("id = ?", (Object) tasks.idOf(queue, key)), "").stream()
                .findFirst();
    }

    /** Returns the rows of a page, and one more if there is another page. */
    public List<Row> list(Connection connection, String queue, TaskSelection query) throws SQLException {
        OutboxDialect dialect = OutboxDialect.of(connection);
        Expression where = dialect.isTaskOf(queue).and(ofChroot());
        int wanted = query.limit() + 1;
        return query.keyPrefix() == null
                ? byDueTime(connection, where, query, wanted)
                : byKey(connection, where, query.keyPrefix(), query.position(), wanted);
    }

    private List<Row> byKey(
            Connection connection, Expression ofQueue, String prefix, @Nullable Position position, int wanted)
            throws SQLException {
        OutboxDialect dialect = OutboxDialect.of(connection);
        String key = dialect.taskKey();
        Expression where = prefix.isEmpty() ? ofQueue : ofQueue.and(dialect.hasKeyPrefix(prefix));
        if (position instanceof Position(Object value, byte[] id)) {
            // Keys tie too: delayed items have none, and MySQL ignores trailing spaces when it sorts.
            where = where.and(Expression.of(key + " >= ? AND (" + key + " > ? OR id > ?)", value, value, id));
        }
        return select(connection, dialect.keyIndexHint(), where, " ORDER BY " + key + ", id LIMIT " + wanted);
    }

    /**
     * Writes the times into the statements. With parameters, PostgreSQL soon settles on a plan that expects few rows in
     * the period, and sorts all of them for each page.
     */
    private List<Row> byDueTime(Connection connection, Expression ofQueue, TaskSelection query, int wanted)
            throws SQLException {
        Expression period =
                DueTime.of(query.from()).orLater().and(DueTime.of(query.until()).orEarlier());
        Expression where = ofQueue.and(period.withNumbersInline());
        List<Row> rows = new ArrayList<>();
        if (query.position() instanceof Position(Long millis, byte[] id)) {
            // Many tasks can have one due time, and a page must not read those of the earlier pages again.
            Expression tied = Expression.of("due_at = " + millis + " AND id > ?", (Object) id);
            String later = "due_at > " + millis;
            if (OutboxDialect.of(connection).indexesEndWithId()) {
                where = where.and(Expression.of("(" + later + " OR (" + tied.sql() + "))", (Object) id));
            } else {
                rows.addAll(select(connection, "", where.and(tied), " ORDER BY id LIMIT " + wanted));
                where = where.and(Expression.of(later));
            }
        }
        if (rows.size() < wanted) {
            rows.addAll(select(connection, "", where, " ORDER BY due_at, id LIMIT " + (wanted - rows.size())));
        }
        return rows;
    }

    public SortedMap<String, Long> count(Connection connection) throws SQLException {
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
        return new Row(row.getBytes(1), row.getString(2), due, row.getBytes(5));
    }
}
