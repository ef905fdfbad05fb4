package dev.baton.bindings.jdbc.internal.outbox;

import dev.baton.bindings.jdbc.internal.databases.Expression;
import dev.baton.bindings.jdbc.internal.databases.OutboxDialect;
import dev.baton.bindings.jdbc.internal.databases.Schema;
import dev.baton.bindings.jdbc.internal.databases.Schema.Step;
import dev.baton.bindings.jdbc.internal.databases.Table;
import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Scan;
import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Settlement;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The table in which items wait for a relay. Only this class knows how the indexed column {@code retry_at} stores a
 * row's {@linkplain OutboxRow line}: a retry has the time at which its backoff ends, and any other row has the number of
 * its line. As times, these numbers lie before 1988, so the relays of earlier releases take such rows too.
 *
 * @param chroot that of the client, after any mark. Other rows are left alone
 */
public record OutboxTable(Table table, String chroot) {
    /** The columns that an INSERT sets. */
    static final String COLUMNS = "(chroot, queue_path, task_key, payload, trace_context, created_at, retry_at)";

    /** A scan reads items of up to this size, which saves most batches a statement. */
    private static final int SMALL_ITEM_BYTES = 2048;

    private static final long BACKOFF_MILLIS_MIN = 500;
    private static final long BACKOFF_MILLIS_MAX = 30_000;

    /** How many rows of each table {@link #hasRowsOfOtherMark} looks at, so that it takes no time. */
    private static final int SAMPLE_ROWS = 10_000;

    /** How many rows of each table {@link #describeUndelivered} names. */
    private static final int DESCRIBED_ROWS = 20;

    /** Values of {@code retry_at}, including both ends. */
    private record Range(long from, long to) {}

    /** The components of an {@code OutboxStatus}. */
    public record Status(long rows, Optional<Instant> oldest) {}

    public Schema schema() {
        Step delaysBecomeTasks = new Step(1, "", "delay_millis", /* onlyAdds= */ false);
        Step tasksKeepKeys = new Step(2, "", "task_key", /* onlyAdds= */ true);
        return new Schema(table, List.of("", TaskTable.SUFFIX), List.of(delaysBecomeTasks, tasksKeepKeys));
    }

    public TaskTable tasks() {
        return new TaskTable(this);
    }

    public void insert(Connection connection, String queue, byte[] item, String trace) throws SQLException {
        String sql = "INSERT INTO " + table + " " + COLUMNS + " VALUES (?, ?, '', ?, ?, ?, ?)";
        table.execute(connection, sql, chroot, queue, item, trace, System.currentTimeMillis(), OutboxRow.NEW);
    }

    /** Locks the first rows of a scan that no other transaction has locked. */
    List<OutboxRow> lock(Connection connection, Scan scan, long nowMillis) throws SQLException {
        List<Range> ranges = new ArrayList<>();
        long from = scan.fromLine() == OutboxRow.NEW ? -1 : scan.fromLine(); // earlier releases store -1 too
        for (long skipped : scan.skipped()) {
            ranges.add(new Range(from, skipped - 1));
            from = skipped + 1;
        }
        ranges.add(new Range(from, scan.toLine() == OutboxRow.RETRIES ? nowMillis : scan.toLine()));
        List<OutboxRow> rows = new ArrayList<>();
        for (Range range : ranges.size() == 1 ? ranges : withRows(connection, ranges)) {
            if (rows.size() < scan.limit()) {
                rows.addAll(lock(connection, range, scan.limit() - rows.size()));
            }
        }
        return rows;
    }

    /** Probes the index once for each range. With NOT IN, PostgreSQL would read all the rows between them. */
    private List<Range> withRows(Connection connection, List<Range> ranges) throws SQLException {
        String probe = "SELECT MIN(retry_at) FROM " + table + " WHERE retry_at BETWEEN ? AND ?";
        String sql = String.join(" UNION ALL ", Collections.nCopies(ranges.size(), probe));
        Object[] ends = ranges.stream()
                .flatMap(range -> Stream.of(range.from(), range.to()))
                .toArray();
        // An empty range yields 0, which lies in none of them.
        List<Long> firsts = table.query(connection, sql, row -> row.getLong(1), ends);
        return ranges.stream()
                .filter(range -> firsts.stream().anyMatch(first -> range.from() <= first && first <= range.to()))
                .toList();
    }

    private List<OutboxRow> lock(Connection connection, Range range, int limit) throws SQLException {
        String sql = "SELECT id, queue_path, retry_at, OCTET_LENGTH(payload), trace_context,"
                + " CASE WHEN OCTET_LENGTH(payload) <= " + SMALL_ITEM_BYTES + " THEN payload END, task_key FROM "
                + table
                + " WHERE retry_at BETWEEN ? AND ? AND chroot = ? ORDER BY retry_at, id LIMIT " + limit
                + " FOR UPDATE SKIP LOCKED";
        return table.query(connection, sql, this::readRow, range.from(), range.to(), chroot);
    }

    private OutboxRow readRow(ResultSet row) throws SQLException {
        String queue = row.getString(2);
        long line = Math.clamp(row.getLong(3), OutboxRow.NEW, OutboxRow.RETRIES);
        return new OutboxRow(
                row.getLong(1),
                queue,
                line,
                lineOf(queue),
                row.getInt(4),
                row.getString(5),
                keyOf(row, 7),
                row.getBytes(6));
    }

    /** The rows that an earlier release has written have a null. */
    private static String keyOf(ResultSet row, int column) throws SQLException {
        return Objects.requireNonNullElse(row.getString(column), TaskTable.NO_KEY);
    }

    private long lineOf(String queue) {
        byte[] hash = Table.sha256((chroot + '\0' + queue).getBytes(StandardCharsets.UTF_8));
        return 1 + Math.floorMod(ByteBuffer.wrap(hash).getLong(), OutboxRow.RETRIES - 1);
    }

    /** Returns an expression for the line of a row's queue, which must be one of the given ones. */
    Expression lineAmong(Collection<String> queues) {
        List<Object> parameters = new ArrayList<>();
        queues.stream().distinct().forEach(queue -> parameters.addAll(List.of(queue, lineOf(queue))));
        // The last branch gives H2 the type of the others.
        String cases = " WHEN ? THEN ?".repeat(parameters.size() / 2) + " ELSE " + OutboxRow.RETRIES;
        return new Expression("CASE queue_path" + cases + " END", parameters);
    }

    /** Returns the items of locked rows by their ids. */
    Map<Long, byte[]> items(Connection connection, List<OutboxRow> rows) throws SQLException {
        Map<Long, byte[]> items = new HashMap<>();
        List<Long> large = new ArrayList<>();
        for (OutboxRow row : rows) {
            if (row.item() == null) {
                large.add(row.id());
            } else {
                items.put(row.id(), row.item());
            }
        }
        if (!large.isEmpty()) {
            String sql = "SELECT id, payload FROM " + table + " WHERE id IN " + Table.placeholders(large.size());
            table.query(connection, sql, row -> Map.entry(row.getLong(1), row.getBytes(2)), large.toArray())
                    .forEach(entry -> items.put(entry.getKey(), entry.getValue()));
        }
        return items;
    }

    void apply(Connection connection, Settlement settlement, long nowMillis) throws SQLException {
        OutboxDialect.of(connection).deleteRows(connection, table, idsOf(settlement.deleted()));
        List<OutboxRow> linedUp = settlement.linedUp();
        setRetryAt(
                connection,
                linedUp,
                lineAmong(linedUp.stream().map(OutboxRow::queue).toList()));
        // A backoff that is proportional to the age grows exponentially, without a count of attempts.
        String time =
                "? + GREATEST(" + BACKOFF_MILLIS_MIN + ", LEAST((? - created_at) / 2, " + BACKOFF_MILLIS_MAX + "))";
        setRetryAt(connection, settlement.postponed(), new Expression(time, List.of(nowMillis, nowMillis)));
    }

    private void setRetryAt(Connection connection, List<OutboxRow> rows, Expression value) throws SQLException {
        String sql = "UPDATE " + table + " SET retry_at = " + value.sql();
        table.executeOnRows(connection, idsOf(rows), sql, value.parameters().toArray());
    }

    private static List<Long> idsOf(List<OutboxRow> rows) {
        return rows.stream().map(OutboxRow::id).toList();
    }

    /**
     * Counts the rows and the overdue tasks of all chroots that have this outbox's mark.
     *
     * @param nowMillis the time by the outbox's clock
     * @param lagMillis how far that clock is behind the real time, in which the result tells a task's age
     */
    Status status(Connection connection, long nowMillis, long lagMillis) throws SQLException {
        String sql = "SELECT COUNT(*), MIN(created_at) FROM " + table + " WHERE chroot LIKE ? UNION ALL"
                + " SELECT COUNT(*), MIN(due_at) + ? FROM " + tasks().table()
                + " WHERE due_at BETWEEN 0 AND ? AND chroot LIKE ?";
        Table.RowMapper<long[]> countAndOldest = row -> new long[] {row.getLong(1), row.getLong(2)};
        List<long[]> parts = table.query(connection, sql, countAndOldest, sameMark(), lagMillis, nowMillis, sameMark());
        Optional<Instant> oldest = parts.stream()
                .filter(part -> part[0] > 0)
                .map(part -> Instant.ofEpochMilli(part[1]))
                .min(Instant::compareTo);
        return new Status(parts.stream().mapToLong(part -> part[0]).sum(), oldest);
    }

    /** Describes some of the due tasks and the rows. The tasks are read first, because they move to the outbox. */
    List<String> describeUndelivered(Connection connection, Instant now) throws SQLException {
        List<String> lines = new ArrayList<>(describe(connection, tasks().table(), tasks().isDueAt(DueTime.of(now))));
        lines.addAll(describe(connection, table, Expression.of("chroot = ?", chroot)));
        return lines;
    }

    private static List<String> describe(Connection connection, Table from, Expression where) throws SQLException {
        String sql = "SELECT queue_path, task_key FROM " + from + " WHERE " + where.sql() + " LIMIT " + DESCRIBED_ROWS;
        Table.RowMapper<String> line = row -> "an item for " + row.getString(1)
                + (keyOf(row, 2).isEmpty() ? "" : ", key=" + keyOf(row, 2)) + ": it is still in the table " + from
                + ", because its queue is full or cannot be reached, or an open transaction has locked it";
        return from.query(connection, sql, line, where.parameters().toArray());
    }

    /** Returns whether a sample of the two tables has a row with another mark than this outbox's, which may be none. */
    boolean hasRowsOfOtherMark(Connection connection) throws SQLException {
        for (Table sampled : List.of(table, tasks().table())) {
            String sql = "SELECT chroot FROM (SELECT chroot FROM " + sampled + " LIMIT " + SAMPLE_ROWS + ") sampled"
                    + " WHERE chroot NOT LIKE ? LIMIT 1";
            if (!table.query(connection, sql, row -> true, sameMark()).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private String sameMark() {
        return chroot.substring(0, chroot.indexOf('/')) + "/%";
    }

    /** Runs the statements with which a relay locks and changes rows, on no row. */
    void rehearse(Connection connection) throws SQLException {
        var unused = lock(connection, new Range(2, 1), 1); // an empty range
        List<OutboxRow> none =
                List.of(new OutboxRow(Long.MIN_VALUE, "/", OutboxRow.NEW, OutboxRow.NEW, 0, "", "", null));
        apply(connection, new Settlement(none, none, none), 0);
        tasks().rehearse(connection);
    }
}
