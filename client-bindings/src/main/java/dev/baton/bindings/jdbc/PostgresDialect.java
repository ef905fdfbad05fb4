package dev.baton.bindings.jdbc;

import static java.util.stream.Collectors.joining;

import dev.baton.bindings.jdbc.FenceRow.Shortcut;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The SQL and the errors of PostgreSQL. */
final class PostgresDialect implements Dialect {
    private static final String DRIVER_TYPE = "org.postgresql.jdbc.PgConnection";
    private static final long MINUTE_MILLIS = 60_000;
    private static final String ON_FENCE_CONFLICT =
            " ON CONFLICT (id, nesting) DO UPDATE SET used_at = EXCLUDED.used_at, token = ";

    @Override
    public String serverExpression() {
        // The text of a timestamp or of a floating-point number would depend on the session's settings.
        return "CONCAT_WS(' ', current_database(),"
                + " CAST(date_part('epoch', pg_postmaster_start_time()) * 1000000 AS BIGINT))";
    }

    @Override
    public DatabaseId identify(Connection connection) throws SQLException {
        return DatabaseId.select(connection, serverExpression() + ", '', ''");
    }

    @Override
    public @Nullable DriverSession sessionOf(Connection connection) {
        return DriverSession.find(connection, DRIVER_TYPE, List.of(), List.of());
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

    /** A concurrent {@code CREATE TABLE IF NOT EXISTS} fails with a duplicate key, table or type. */
    @Override
    public boolean isConflict(SQLException failure) {
        return Table.isRollback(failure) || Table.hasState(failure, "23505", "42P07", "42710");
    }

    @Override
    public boolean isLockTimeout(SQLException failure) {
        return Table.hasState(failure, "55P03");
    }

    @Override
    public boolean isQueryTimeout(SQLException failure) {
        return Table.hasState(failure, "57014");
    }

    @Override
    public boolean isMissingTable(SQLException failure) {
        return Table.hasState(failure, "42P01");
    }

    @Override
    public boolean isRefusal(SQLException failure) {
        return Table.isAccessError(failure) || Table.hasState(failure, "0A000"); // not supported
    }

    @Override
    public String scriptName() {
        return "postgresql";
    }

    @Override
    public void runScript(Connection connection, Table table, List<String> statements) throws SQLException {
        int commit = statements.stream().map(String::strip).toList().indexOf("COMMIT");
        if (commit >= 0) { // it would end the savepoint and the timeouts
            runScript(connection, table, statements.subList(0, commit));
            connection.commit();
            runScript(connection, table, statements.subList(commit + 1, statements.size()));
            return;
        }
        Savepoint before = connection.setSavepoint();
        try {
            table.execute(connection, "SET LOCAL lock_timeout = '500ms'");
            table.execute(connection, "SET LOCAL statement_timeout = '5s'"); // building an index blocks writers
            for (String statement : statements) {
                table.execute(connection, statement);
            }
        } catch (SQLException e) {
            // HikariCP may have set the schema in this transaction. After a full rollback, the next attempt would
            // create the tables elsewhere.
            if (!connection.isClosed()) {
                connection.rollback(before);
                connection.commit();
            }
            throw e;
        }
    }

    @Override
    public String schemaOf(Connection connection, Table table) throws SQLException {
        // The table need not be in the current schema, only on the search path.
        String sql = "SELECT nspname FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace"
                + " WHERE pg_class.oid = '" + table + "'::regclass";
        return table.query(connection, sql, row -> row.getString(1)).get(0);
    }

    /** DDL is transactional, and after an error, the transaction refuses all further statements. */
    @Override
    public boolean canLoseLocks() {
        return false;
    }

    /** Uses an upsert, because at SERIALIZABLE, the predicate lock of an UPDATE would also cover other keys. */
    @Override
    public long lockOrInsert(Connection connection, FenceRow row) throws SQLException {
        String sql = row.insert() + ON_FENCE_CONFLICT + row.newerToken() + " RETURNING token";
        return row.queryToken(connection, sql, row.upsertParameters(usedAt()));
    }

    @Override
    public void storeToken(Connection connection, FenceRow row) throws SQLException {
        row.table().execute(connection, row.insert() + ON_FENCE_CONFLICT + "?", row.upsertParameters(usedAt()));
    }

    @Override
    public Shortcut tryTakeOver(Connection connection, FenceRow row) throws SQLException {
        // Do not turn auto-commit on: that would end a transaction in which the data source has run SET LOCAL.
        if (!connection.getAutoCommit()) {
            return Shortcut.NOTHING;
        }
        Table table = row.table();
        // The search for nested rows misses those that are inserted later, but they have no token. Druid's wall
        // filter cannot parse the shorter EXISTS (TABLE name).
        String sql = "WITH nested_rows AS (SELECT 1 FROM " + table + " WHERE id = ? AND nesting > 0),"
                + " updated AS (UPDATE " + table + " SET token = ?, used_at = ? WHERE id = ? AND nesting = 0"
                + " AND token BETWEEN 1 AND ? AND NOT EXISTS (SELECT 1 FROM nested_rows) RETURNING 1)"
                + " SELECT CASE WHEN EXISTS (SELECT 1 FROM updated) THEN 'DONE'"
                + " WHEN EXISTS (SELECT 1 FROM nested_rows) THEN 'NOTHING' ELSE 'NO_NESTED_ROWS' END";
        Object[] parameters = {row.id(), row.token(), usedAt(), row.id(), row.token()};
        try {
            return table.query(connection, sql, result -> Shortcut.valueOf(result.getString(1)), parameters)
                    .get(0);
        } catch (SQLException e) {
            if (Table.isConflict(e)) {
                return Shortcut.NOTHING; // it had to wait, and the pool's isolation level is REPEATABLE READ or above
            }
            throw e;
        }
    }

    /** Rounds up, because PostgreSQL adds no index entries for an update that changes no indexed column (HOT). */
    @Override
    public long usedAt() {
        return (System.currentTimeMillis() / MINUTE_MILLIS + 1) * MINUTE_MILLIS;
    }

    @Override
    public DatabaseLocks locks(Connection connection, DatabaseId database) {
        return new PostgresLocks(connection, database);
    }

    @Override
    public String needsOfRelay() {
        return "PostgreSQL 10 or later";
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
        DriverSession session = DriverSession.find(connection, DRIVER_TYPE, List.of("getParameterStatuses"), List.of());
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
