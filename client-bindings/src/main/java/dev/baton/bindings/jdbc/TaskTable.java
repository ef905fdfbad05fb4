package dev.baton.bindings.jdbc;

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
 * schedules or cancels its key, and by a relay's short move to the outbox. So exactly one of a cancellation and a move
 * gets the row, and neither waits for the ensemble.
 *
 * @param outbox the table to which due rows are moved. This table has the same schema, the same name with a suffix, and
 *     the same chroot
 */
record TaskTable(OutboxTable outbox) {
    /** The most rows that a move takes from each end of the due ones. A cancellation may have to wait for it. */
    static final int MOVE_ROWS = 200;

    /** What the name of this table adds to that of the outbox. */
    static final String SUFFIX = "_tasks";

    /** The key of a delayed item, which can be neither replaced nor cancelled. */
    static final String NO_KEY = "";

    private static final int ID_BYTES = 16;
    private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE);

    /** The columns after the id. */
    private static final List<String> COLUMNS =
            List.of("chroot", "queue_path", "task_key", "payload", "trace_context", "due_at");

    private record Due(String queue, byte[] id) {}

    /** Rejects a key that a database would truncate, or for which PostgreSQL would abort the transaction. */
    static String checkKey(String key) {
        Arguments.between("the length of the key", key.length(), 1, JdbcOutbox.TEXT_COLUMN_LENGTH);
        if (key.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("the key must not contain the character U+0000");
        }
        return key;
    }

    /** Returns the table for a relay's statements. */
    Table table() {
        Table main = outbox.table();
        return new Table(main.kind(), main.name() + SUFFIX, main.timeoutSeconds());
    }

    /** Returns the table for an application's statements, which wait for a row as long as its transaction allows. */
    private Table tableOfCaller() {
        return table().withTimeoutSeconds(0);
    }

    /** Adds a task, or replaces the one with its key. */
    void schedule(Connection connection, String queue, String key, byte[] item, String trace, Instant time)
            throws SQLException {
        String upsert = Dialect.of(connection).upsert(into(), COLUMNS);
        Object[] values = {idOf(queue, key), outbox.chroot(), queue, key, item, trace, dueAt(time)};
        tableOfCaller().execute(connection, upsert, values);
    }

    /** Deletes the task with a key, and returns whether there was one. */
    boolean cancel(Connection connection, String queue, String key) throws SQLException {
        if (connection.getAutoCommit()) {
            AtomicBoolean cancelled = new AtomicBoolean();
            Table.inTransaction(connection, transaction -> cancelled.set(cancel(transaction, queue, key)));
            return cancelled.get();
        }
        // Lock the key first, with a placeholder if it has no row. A DELETE that finds no row locks the gap in MySQL,
        // which blocks other keys. Elsewhere, it misses a row that is newer than its snapshot, as when it has waited
        // for a transaction that cancelled the key and scheduled it again.
        Table table = tableOfCaller();
        Object id = idOf(queue, key);
        // The placeholder has no queue, and is never due.
        Object[] placeholder = {id, "", "", "", new byte[0], "", Long.MAX_VALUE};
        Dialect.of(connection).lockTask(connection, table, into(), placeholder);
        if (table.execute(connection, "DELETE FROM " + table + " WHERE id = ? AND queue_path <> ''", id) > 0) {
            return true;
        }
        table.execute(connection, "DELETE FROM " + table + " WHERE id = ? AND queue_path = ''", id);
        return false;
    }

    /**
     * Moves due rows to the lines of their queues in the outbox. The connection must be in a transaction at READ
     * COMMITTED.
     *
     * @return the number of rows. If it is at least {@link #MOVE_ROWS}, more may be due
     */
    int moveDue(Connection connection, long nowMillis) throws SQLException {
        List<Due> rows = new ArrayList<>(lockDue(connection, nowMillis, "ASC"));
        if (rows.size() == MOVE_ROWS) {
            // A task that falls due during a burst in another queue does not wait for it.
            Set<String> inBurst = rows.stream().map(Due::queue).collect(Collectors.toSet());
            lockDue(connection, nowMillis, "DESC").stream()
                    .filter(row -> !inBurst.contains(row.queue()))
                    .forEach(rows::add);
        }
        move(connection, rows, nowMillis);
        return rows.size();
    }

    /** Locks the first due rows in the given order. */
    private List<Due> lockDue(Connection connection, long nowMillis, String order) throws SQLException {
        // Without the lower bound, PostgreSQL would scan the whole table until it has analyzed it.
        String sql = "SELECT queue_path, id FROM " + table() + " WHERE chroot = ? AND due_at BETWEEN 0 AND ?"
                + " ORDER BY due_at " + order + " LIMIT " + MOVE_ROWS + " FOR UPDATE SKIP LOCKED";
        return table().query(
                        connection, sql, row -> new Due(row.getString(1), row.getBytes(2)), outbox.chroot(), nowMillis);
    }

    private void move(Connection connection, List<Due> rows, long nowMillis) throws SQLException {
        OutboxTable.Expression line =
                outbox.lineAmong(rows.stream().map(Due::queue).toList());
        String copy = "INSERT INTO " + outbox.table() + " " + OutboxTable.COLUMNS
                + " SELECT chroot, queue_path, payload, trace_context, ?, " + line.sql() + " FROM " + table();
        List<byte[]> ids = rows.stream().map(Due::id).toList();
        Object[] parameters =
                Stream.concat(Stream.of(nowMillis), line.parameters().stream()).toArray();
        table().executeOnRows(connection, ids, copy, parameters);
        table().deleteRows(connection, ids);
    }

    /** Runs the statements of a move on no row. */
    void rehearse(Connection connection) throws SQLException {
        var unused = lockDue(connection, -1, "ASC");
        move(connection, List.of(new Due("/", idOf("/", NO_KEY))), 0);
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
    private byte[] idOf(String queue, String key) {
        String name = key.equals(NO_KEY) ? UUID.randomUUID().toString() : outbox.chroot() + '\0' + queue + '\0' + key;
        ByteBuffer chars = ByteBuffer.allocate(name.length() * Character.BYTES);
        chars.asCharBuffer().put(name); // a charset would replace unpaired surrogates
        return Arrays.copyOf(Table.sha256(chars.array()), ID_BYTES);
    }

    /** Rounds up, so that a task is never early. A time in the past gets no priority over the tasks that are due. */
    private static long dueAt(Instant time) {
        Instant now = Instant.now();
        if (!time.isAfter(now)) {
            return now.toEpochMilli();
        }
        return time.isBefore(LATEST) ? time.plusNanos(999_999).toEpochMilli() : Long.MAX_VALUE;
    }
}
