package dev.baton.bindings.jdbc.internal.outbox;

import dev.baton.bindings.jdbc.internal.databases.Expression;
import dev.baton.bindings.jdbc.internal.databases.OutboxDialect;
import dev.baton.bindings.jdbc.internal.databases.Table;
import dev.baton.client.internal.Arguments;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The table in which tasks and delayed items wait until they are due. A row is locked only by a transaction that
 * changes its key, and by a relay's short move to the outbox. So exactly one of a cancellation and a move
 * gets the row, and neither waits for the ensemble.
 *
 * @param outbox the table to which due rows are moved. This table has the same schema, the same name with a suffix, and
 *     the same chroot
 */
public record TaskTable(OutboxTable outbox) {
    /** The most rows that a move takes from each end of the due ones. A cancellation may have to wait for it. */
    static final int MOVE_ROWS = 200;

    /** What the name of this table adds to that of the outbox. */
    static final String SUFFIX = "_tasks";

    /** The key of a delayed item, which can be neither replaced nor cancelled. */
    public static final String NO_KEY = "";

    private static final int ID_BYTES = 16;

    /** The columns after the id. */
    private static final List<String> COLUMNS =
            List.of("chroot", "queue_path", "task_key", "payload", "trace_context", "due_at", "rounding_nanos");

    private record Due(String queue, byte[] id) {}

    /** A task to be written, or to be compared with a row. */
    public record NewTask(String queue, String key, byte[] item, String trace, DueTime due) {}

    @FunctionalInterface
    private interface Change {
        boolean apply(byte[] id) throws SQLException;
    }

    /** Rejects a key that a database would truncate, or for which PostgreSQL would abort the transaction. */
    public static String checkKey(String key) {
        Arguments.between("the length of the key", key.length(), 1, OutboxDialect.TEXT_COLUMN_LENGTH);
        if (key.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("the key must not contain the character U+0000");
        }
        return key;
    }

    /** Returns the table for a relay's statements. */
    public Table table() {
        Table main = outbox.table();
        return new Table(main.kind(), main.name() + SUFFIX, main.timeoutSeconds());
    }

    /** Returns the table for an application's statements, which wait for a row as long as its transaction allows. */
    Table tableOfCaller() {
        return table().withTimeoutSeconds(0);
    }

    public TaskReader reader() {
        return new TaskReader(this);
    }

    /** Adds a task, or replaces the one with its key. */
    public void schedule(Connection connection, NewTask task) throws SQLException {
        String upsert = OutboxDialect.of(connection).upsert(into(), COLUMNS);
        tableOfCaller().execute(connection, upsert, valuesOf(idOf(task.queue(), task.key()), outbox.chroot(), task));
    }

    /**
     * Adds a task unless its key has one, and returns whether it did. An existing task is locked, so that it runs only
     * after the caller's transaction, whose changes it may be meant to handle.
     */
    public boolean scheduleIfAbsent(Connection connection, NewTask task) throws SQLException {
        return withKeyLocked(connection, task.queue(), task.key(), id -> {
            String sql = "UPDATE " + table() + " SET id = ?, " + String.join(" = ?, ", COLUMNS) + " = ?"
                    + " WHERE id = ? AND queue_path = ''";
            Object[] values = Stream.concat(Stream.of(valuesOf(id, outbox.chroot(), task)), Stream.of((Object) id))
                    .toArray();
            return tableOfCaller().execute(connection, sql, values) > 0;
        });
    }

    /** Deletes the task with a key, and returns whether there was one. */
    public boolean cancel(Connection connection, String queue, String key) throws SQLException {
        return withKeyLocked(connection, queue, key, id -> {
            String sql = "DELETE FROM " + table() + " WHERE id = ? AND queue_path <> ''";
            boolean found = tableOfCaller().execute(connection, sql, (Object) id) > 0;
            if (!found) {
                deletePlaceholder(connection, id);
            }
            return found;
        });
    }

    /** Makes the task with a key due, unless it already is, and returns whether there is one. */
    public boolean runNow(Connection connection, String queue, String key, Instant now) throws SQLException {
        long millis = DueTime.of(now, now).millis();
        return withKeyLocked(connection, queue, key, id -> {
            boolean found = !deletePlaceholder(connection, id);
            if (found) {
                String sql = "UPDATE " + table() + " SET due_at = ?, rounding_nanos = 0 WHERE id = ? AND due_at > ?";
                tableOfCaller().execute(connection, sql, millis, id, millis);
            }
            return found;
        });
    }

    /** Makes a task due if its row still has the same due time and payload, and returns whether it has. */
    public boolean runIfUnchanged(Connection connection, NewTask task, Instant now) throws SQLException {
        DueTime due = task.due().toInstant().isAfter(now) ? DueTime.of(now, now) : task.due();
        String update =
                "UPDATE " + table() + " SET due_at = " + due.millis() + ", rounding_nanos = " + due.roundingNanos();
        return executeIfUnchanged(connection, update, task);
    }

    /** Deletes a task if its row still has the same due time and payload, and returns whether it has. */
    public boolean cancelIfUnchanged(Connection connection, NewTask task) throws SQLException {
        return executeIfUnchanged(connection, "DELETE FROM " + table(), task);
    }

    private boolean executeIfUnchanged(Connection connection, String change, NewTask task) throws SQLException {
        String sql = change + " WHERE id = ? AND due_at = ? AND COALESCE(rounding_nanos, 0) = ? AND payload = ?";
        DueTime due = task.due();
        byte[] id = idOf(task.queue(), task.key());
        return tableOfCaller().execute(connection, sql, id, due.millis(), due.roundingNanos(), task.item()) > 0;
    }

    /**
     * Locks a key, with a placeholder if it has no row, which the change must replace or delete. A statement that finds
     * no row would lock the gap in MySQL, which blocks other keys. Elsewhere, it would miss a row that is newer than its
     * snapshot, as when it has waited for a transaction that cancelled the key and scheduled it again.
     */
    private boolean withKeyLocked(Connection connection, String queue, String key, Change change) throws SQLException {
        if (connection.getAutoCommit()) {
            AtomicBoolean result = new AtomicBoolean();
            Table.inTransaction(connection, transaction -> result.set(withKeyLocked(transaction, queue, key, change)));
            return result.get();
        }
        byte[] id = idOf(queue, key);
        // The placeholder has no queue, and is never due.
        NewTask placeholder = new NewTask("", NO_KEY, new byte[0], "", DueTime.of(Instant.MAX));
        OutboxDialect.of(connection).lockTask(connection, tableOfCaller(), into(), valuesOf(id, "", placeholder));
        return change.apply(id);
    }

    private boolean deletePlaceholder(Connection connection, byte[] id) throws SQLException {
        String sql = "DELETE FROM " + table() + " WHERE id = ? AND queue_path = ''";
        return tableOfCaller().execute(connection, sql, (Object) id) > 0;
    }

    private static Object[] valuesOf(byte[] id, String chroot, NewTask task) {
        DueTime due = task.due();
        return new Object[] {
            id, chroot, task.queue(), task.key(), task.item(), task.trace(), due.millis(), due.roundingNanos()
        };
    }

    /**
     * Moves due rows to the lines of their queues in the outbox. The connection must be in a transaction at READ
     * COMMITTED.
     *
     * @param now the time by the outbox's clock
     * @return the number of rows. If it is at least {@link #MOVE_ROWS}, more may be due
     */
    int moveDue(Connection connection, Instant now) throws SQLException {
        List<Due> rows = new ArrayList<>(lockDue(connection, DueTime.of(now), "ASC"));
        if (rows.size() == MOVE_ROWS) {
            // A task that falls due during a burst in another queue does not wait for it.
            Set<String> inBurst = rows.stream().map(Due::queue).collect(Collectors.toSet());
            lockDue(connection, DueTime.of(now), "DESC").stream()
                    .filter(row -> !inBurst.contains(row.queue()))
                    .forEach(rows::add);
        }
        move(connection, rows);
        return rows.size();
    }

    /** Locks the first due rows in the given order. */
    private List<Due> lockDue(Connection connection, DueTime now, String order) throws SQLException {
        Expression due = isDueAt(now);
        String sql = "SELECT queue_path, id FROM " + table() + " WHERE " + due.sql() + " ORDER BY due_at " + order
                + " LIMIT " + MOVE_ROWS + " FOR UPDATE SKIP LOCKED";
        return table().query(
                        connection,
                        sql,
                        row -> new Due(row.getString(1), row.getBytes(2)),
                        due.parameters().toArray());
    }

    Expression isDueAt(DueTime now) {
        return Expression.of("chroot = ?", outbox.chroot()).and(now.orEarlier());
    }

    private void move(Connection connection, List<Due> rows) throws SQLException {
        Expression line = outbox.lineAmong(rows.stream().map(Due::queue).toList());
        String copy = "INSERT INTO " + outbox.table() + " " + OutboxTable.COLUMNS
                + " SELECT chroot, queue_path, task_key, payload, trace_context, ?, " + line.sql() + " FROM " + table();
        List<byte[]> ids = rows.stream().map(Due::id).toList();
        Object[] parameters = Stream.concat(Stream.of(System.currentTimeMillis()), line.parameters().stream())
                .toArray();
        table().executeOnRows(connection, ids, copy, parameters);
        OutboxDialect.of(connection).deleteRows(connection, table(), ids);
    }

    /** Runs the statements of a move on no row. */
    void rehearse(Connection connection) throws SQLException {
        var unused = lockDue(connection, new DueTime(-1, 0), "ASC");
        move(connection, List.of(new Due("/", idOf("/", NO_KEY))));
    }

    /** Returns the first due time after the given one, or {@link Long#MAX_VALUE} if there is none. */
    long firstDueAfter(Connection connection, long millis) throws SQLException {
        // The index has no chroot, because MariaDB would then read and sort all rows of a chroot. So do not filter
        // by it here, which could take as long; the tasks of another chroot only cause needless checks.
        String sql = "SELECT due_at FROM " + table() + " WHERE due_at > ? ORDER BY due_at LIMIT 1";
        return table().query(connection, sql, row -> row.getLong(1), millis).stream()
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    private String into() {
        return " INTO " + table() + " (id, " + String.join(", ", COLUMNS) + ") VALUES "
                + Table.placeholders(1 + COLUMNS.size());
    }

    /** Returns a hash, so that keys are compared exactly whatever the collation is, and the index stays small. */
    byte[] idOf(String queue, String key) {
        String name = key.equals(NO_KEY) ? UUID.randomUUID().toString() : outbox.chroot() + '\0' + queue + '\0' + key;
        ByteBuffer chars = ByteBuffer.allocate(name.length() * Character.BYTES);
        chars.asCharBuffer().put(name); // a charset would replace unpaired surrogates
        return Arrays.copyOf(Table.sha256(chars.array()), ID_BYTES);
    }
}
