package dev.baton.bindings.jdbc;

import dev.baton.client.internal.Arguments;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The table in which tasks and delayed items wait until they are due. A row is locked only by a transaction that
 * schedules or cancels its key, and by a relay's short move to the outbox. So exactly one of a cancellation and a move
 * gets the row, and neither waits for the ensemble.
 *
 * @param outbox the table to which due rows are moved. This table has the same schema and name, with a suffix
 * @param chroot that of the client; the rows of other chroots are left alone
 */
record TaskTable(Table outbox, String chroot) {
    /** The most rows that a move takes from each end of the due ones. A cancellation may have to wait for it. */
    static final int MOVE_ROWS = 100;

    /** What the name of this table adds to that of the outbox. */
    static final String SUFFIX = "_tasks";

    /** The key of a delayed item, which can be neither replaced nor cancelled. */
    static final String NO_KEY = "";

    private static final int KEY_COLUMN_LENGTH = 500;
    private static final int ID_BYTES = 16;
    private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE);

    /** The columns after the id. */
    private static final List<String> COLUMNS =
            List.of("chroot", "queue_path", "task_key", "payload", "trace_context", "due_at");

    /** Rejects a key that a database would truncate, or for which PostgreSQL would abort the transaction. */
    static String checkKey(String key) {
        Arguments.between("the length of the key", key.length(), 1, KEY_COLUMN_LENGTH);
        if (key.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("the key must not contain the character U+0000");
        }
        return key;
    }

    /** Returns the table for a relay's statements. */
    Table table() {
        return new Table(outbox.kind(), outbox.name() + SUFFIX, outbox.timeoutSeconds());
    }

    /** Returns the table for an application's statements, which wait for a row as long as its transaction allows. */
    private Table tableOfCaller() {
        return table().withTimeoutSeconds(0);
    }

    /** Adds a task, or replaces the one with its key. */
    void schedule(Connection connection, String queue, String key, byte[] item, String trace, Instant time)
            throws SQLException {
        String upsert = Dialect.of(connection).upsert(into(), COLUMNS);
        tableOfCaller().execute(connection, upsert, idOf(queue, key), chroot, queue, key, item, trace, dueAt(time));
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
     * Moves due rows to the outbox. Most become retries there, so that a burst does not hold up new rows, and so that
     * the relay skips them while their queue is full. The connection must be in a transaction at READ COMMITTED.
     *
     * @param aheadMax how many rows may go ahead of the new ones instead
     * @return the number of rows. If it is at least {@link #MOVE_ROWS}, more may be due
     */
    int moveDue(Connection connection, long nowMillis, int aheadMax) throws SQLException {
        // Start with the latest rows, and among them with the queues that have the fewest. A task that falls due while
        // a burst is being worked off thus overtakes it, both here and in the outbox.
        List<byte[]> latest = lockDue(connection, nowMillis, "DESC");
        int ahead = Math.min(aheadMax, latest.size());
        move(connection, latest.subList(0, ahead), nowMillis, JdbcOutbox.AHEAD_OF_NEW_ROWS);
        move(connection, latest.subList(ahead, latest.size()), nowMillis, nowMillis);
        // The earliest rows get a turn too, in case tasks keep falling due faster than they are moved.
        List<byte[]> earliest = latest.size() < MOVE_ROWS ? List.of() : lockDue(connection, nowMillis, "ASC");
        move(connection, earliest, nowMillis, nowMillis);
        return latest.size() + earliest.size();
    }

    /** Locks the first due rows in the given order. Returns their ids by queue, the smallest group first. */
    private List<byte[]> lockDue(Connection connection, long nowMillis, String order) throws SQLException {
        // Without the lower bound, PostgreSQL would scan the whole table until it has analyzed it.
        String sql = "SELECT queue_path, id FROM " + table() + " WHERE chroot = ? AND due_at BETWEEN 0 AND ?"
                + " ORDER BY due_at " + order + " LIMIT " + MOVE_ROWS + " FOR UPDATE SKIP LOCKED";
        Map<String, List<byte[]>> byQueue = new HashMap<>();
        table().query(connection, sql, row -> Map.entry(row.getString(1), row.getBytes(2)), chroot, nowMillis)
                .forEach(row -> byQueue.computeIfAbsent(row.getKey(), queue -> new ArrayList<>())
                        .add(row.getValue()));
        return byQueue.values().stream()
                .sorted(Comparator.comparingInt(List::size))
                .flatMap(List::stream)
                .toList();
    }

    private void move(Connection connection, List<byte[]> ids, long nowMillis, long retryAt) throws SQLException {
        String copy = "INSERT INTO " + outbox + " " + JdbcOutbox.COLUMNS
                + " SELECT chroot, queue_path, payload, trace_context, ?, ? FROM " + table();
        table().executeOnRows(connection, ids, copy, nowMillis, retryAt);
        table().deleteRows(connection, ids);
    }

    /** Returns the first due time after the given one, or {@link Long#MAX_VALUE} if there is none. */
    long firstDueAfter(Connection connection, long millis) throws SQLException {
        // The index has no chroot, because MariaDB would then read and sort all rows of a chroot. So do not filter by
        // it
        // here, which could take as long; the tasks of another chroot only cause needless checks.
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
        String name = key.equals(NO_KEY) ? UUID.randomUUID().toString() : chroot + '\0' + queue + '\0' + key;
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
