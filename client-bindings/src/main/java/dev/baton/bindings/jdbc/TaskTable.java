package dev.baton.bindings.jdbc;

import dev.baton.client.internal.Arguments;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * The table in which tasks and delayed items wait until they are due. A row is locked only by a transaction that
 * schedules or cancels its key, and by a relay's short move to the outbox. So exactly one of a cancellation and a move
 * gets the row, and neither waits for the ensemble.
 *
 * @param outbox the table to which due rows are moved. This table has the same schema and name, with a suffix
 * @param chroot that of the client; the rows of other chroots are left alone
 */
record TaskTable(Table outbox, String chroot) {
    /** The most rows in one move, for which a cancellation may have to wait. */
    static final int MOVE_ROWS = 200;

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
        return new Table(outbox.kind(), outbox.name() + "_tasks", outbox.timeoutSeconds());
    }

    /** Returns the table for an application's statements, which wait for a row as long as its transaction allows. */
    private Table tableOfCaller() {
        return table().withTimeoutSeconds(0);
    }

    /** Adds a task, or replaces the one with its key. */
    void schedule(Connection connection, String queue, String key, byte[] item, String trace, Instant time)
            throws SQLException {
        String upsert = switch (Dialect.of(connection)) {
            case POSTGRESQL -> "INSERT" + into() + " ON CONFLICT (id) DO UPDATE SET " + set("EXCLUDED.%s");
            case MYSQL -> "INSERT" + into() + " ON DUPLICATE KEY UPDATE " + set("VALUES(%s)");
            case H2 -> "MERGE" + into();
        };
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
        Dialect dialect = Dialect.of(connection);
        if (dialect == Dialect.H2) {
            table.execute(connection, "UPDATE " + table + " SET due_at = due_at WHERE id = ?", id);
        } else {
            String ifPresent = dialect == Dialect.POSTGRESQL
                    ? " ON CONFLICT (id) DO UPDATE SET due_at = 0 WHERE FALSE"
                    : " ON DUPLICATE KEY UPDATE id = id";
            // The placeholder has no chroot, so relays do not come across it.
            table.execute(connection, "INSERT" + into() + ifPresent, id, "", "", "", new byte[0], "", 0L);
        }
        if (table.execute(connection, "DELETE FROM " + table + " WHERE id = ? AND queue_path <> ''", id) > 0) {
            return true;
        }
        table.execute(connection, "DELETE FROM " + table + " WHERE id = ? AND queue_path = ''", id);
        return false;
    }

    /**
     * Moves up to {@link #MOVE_ROWS} due rows to the outbox, and returns their number. They become retries, so that
     * they do not hold up new rows, and so that the relay skips them while their queue is full. The connection must be
     * in a transaction at READ COMMITTED.
     */
    int moveDue(Connection connection, long nowMillis) throws SQLException {
        Table table = table();
        List<byte[]> ids = table.query(
                connection,
                "SELECT id FROM " + table + " WHERE chroot = ? AND due_at <= ? ORDER BY chroot, due_at LIMIT "
                        + MOVE_ROWS + " FOR UPDATE SKIP LOCKED",
                row -> row.getBytes(1),
                chroot,
                nowMillis);
        table.executeOnRows(
                connection,
                ids,
                "INSERT INTO " + outbox + " " + JdbcOutbox.COLUMNS
                        + " SELECT chroot, queue_path, payload, trace_context, ?, ? FROM " + table,
                nowMillis,
                nowMillis);
        table.deleteRows(connection, ids);
        return ids.size();
    }

    /** Returns the first due time after the given one, in milliseconds since the epoch. */
    OptionalLong nextDue(Connection connection, long nowMillis) throws SQLException {
        String sql =
                "SELECT due_at FROM " + table() + " WHERE chroot = ? AND due_at > ? ORDER BY chroot, due_at LIMIT 1";
        return table().query(connection, sql, row -> row.getLong(1), chroot, nowMillis).stream()
                .mapToLong(Long::longValue)
                .findFirst();
    }

    private String into() {
        return " INTO " + table() + " (id, " + String.join(", ", COLUMNS) + ") VALUES "
                + Table.placeholders(1 + COLUMNS.size());
    }

    private static String set(String newValue) {
        return COLUMNS.stream()
                .map(column -> column + " = " + newValue.replace("%s", column))
                .collect(Collectors.joining(", "));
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
