package dev.baton.bindings.jdbc.internal.databases;

import static java.util.stream.Collectors.joining;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** The outbox on PostgreSQL. */
final class PostgresOutboxDialect implements OutboxDialect {
    @Override
    public String needsOfRelay() {
        return "PostgreSQL 10 or later";
    }

    @Override
    public String schemaOf(Connection connection, Table table) throws SQLException {
        // The table need not be in the current schema, only on the search path.
        String sql = "SELECT nspname FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace"
                + " WHERE pg_class.oid = '" + table + "'::regclass";
        return table.query(connection, sql, row -> row.getString(1)).get(0);
    }

    @Override
    public void atReadCommitted(Connection connection, Table table, Table.Work work) throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.commit(); // a pool's test query leaves a transaction open, whose level can no longer change
        }
        // JDBC sets the level of the session, which a pooler such as PgBouncer passes on to its other clients.
        Table.inTransaction(connection, transaction -> {
            table.execute(transaction, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
            work.run(transaction);
        });
    }

    @Override
    public void requireStorable(Connection connection, String name, String text, int length) throws SQLException {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == text.length()) {
            return;
        }
        String encoding = encodingOf(connection);
        String charset = encoding.replace("WIN", "windows-");
        if (encoding.equals("SQL_ASCII") && bytes > length) {
            throw new IllegalArgumentException("the " + name + " has " + bytes + " bytes in UTF-8, but a database with"
                    + " the encoding SQL_ASCII holds only " + length + "; shorten it, or use a hash of it");
        }
        if (!encoding.equals("UTF8")
                && Charset.isSupported(charset)
                && !Charset.forName(charset).newEncoder().canEncode(text)) {
            throw new IllegalArgumentException("the " + name + " has a character that the database's encoding "
                    + encoding + " lacks; leave it out, or use a hash of the " + name);
        }
    }

    private static String encodingOf(Connection connection) throws SQLException {
        DriverSession session =
                DriverSession.find(connection, PostgresDialect.DRIVER_TYPE, List.of("getParameterStatuses"), List.of());
        if (session != null && ((Map<?, ?>) session.key()).get("server_encoding") instanceof String known) {
            return known;
        }
        return Table.of("none")
                .query(connection, "SELECT current_setting('server_encoding')", row -> row.getString(1))
                .get(0);
    }

    @Override
    public String upsert(String into, List<String> columns) {
        return "INSERT" + into + " ON CONFLICT (id) DO UPDATE SET "
                + columns.stream().map(name -> name + " = EXCLUDED." + name).collect(joining(", "));
    }

    @Override
    public Expression isTaskOf(String queue) {
        // The index omits paths of more than 1,000 bytes, and is used only if the query excludes them too.
        String indexed = queue.length() <= 250 ? " AND OCTET_LENGTH(queue_path) <= 1000" : "";
        return Expression.of("queue_path COLLATE \"C\" = ?" + indexed, queue);
    }

    @Override
    public String taskKey() {
        return "task_key COLLATE \"C\"";
    }

    @Override
    public void lockTask(Connection connection, Table table, String into, Object[] placeholder) throws SQLException {
        String sql = "INSERT" + into + " ON CONFLICT (id) DO UPDATE SET due_at = 0 WHERE FALSE";
        table.execute(connection, sql, placeholder);
    }
}
