package dev.baton.bindings.jdbc.internal.databases;

import java.sql.Array;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL's advisory locks. They belong to one database and end with the transaction, so they work behind PgBouncer.
 *
 * <p>Druid's wall filter allows system functions only in a SELECT without FROM, and {@code pg_database} nowhere.
 */
final class PostgresLocks extends DatabaseLocks {
    private static final Dialect DIALECT = new PostgresDialect();
    private static final Locking EXCLUSIVE = new Locking("pg_try_advisory_xact_lock(?)");
    private static final Locking SHARED = new Locking("pg_try_advisory_xact_lock_shared(?)");
    private static final String BOTH_OF_ONE_KEY = bothOf(List.of(0L), List.of(0L));
    private static final String GRANTED = " FROM pg_locks l JOIN pg_stat_activity a ON a.pid = l.pid"
            + " WHERE l.locktype = 'advisory' AND l.granted AND l.objsubid = 1";
    private static final String KEY = "(CAST(l.classid AS bigint) << 32) + CAST(l.objid AS bigint)";

    /** Includes an aborted transaction, which keeps its locks if it has a savepoint. */
    private static final String IDLE_MILLIS = " CASE WHEN a.state LIKE 'idle in transaction%'"
            + " THEN CAST(date_part('epoch', clock_timestamp() - a.state_change) * 1000 AS bigint) ELSE -1 END";

    /** Whether the application has sent nothing in the connection's transaction. */
    private final boolean empty;

    PostgresLocks(Connection connection, DatabaseId database, boolean empty) {
        super(connection, database);
        this.empty = empty;
    }

    private static String select(String locking) {
        return "SELECT CASE WHEN " + DIALECT.serverExpression() + " = ? THEN " + locking + " END,"
                + " CAST(date_part('epoch', clock_timestamp()) * 1000 AS bigint), pg_backend_pid(),"
                + " current_setting('transaction_isolation') NOT IN ('read committed', 'read uncommitted')";
    }

    /** Has a parameter for each key. With an array, the server would plan the statement anew each time. */
    private record Locking(String call, String ofOneKey) {
        Locking(String call) {
            this(call, select(call));
        }

        String sql(List<Long> keys) {
            return keys.size() == 1 ? ofOneKey : select(each(keys, call, " AND "));
        }
    }

    private Reply attemptAt(String sql, List<Long> keys) throws SQLException {
        return attempt(sql, parametersOf(keys));
    }

    private List<Object> parametersOf(List<Long> keys) {
        List<Object> parameters = new ArrayList<>(List.of(database.server()));
        parameters.addAll(keys);
        return parameters;
    }

    /** Without Pgpool-II, the database logs an error, so ask only once for each server, and before ending a session. */
    private Pgpool pgpool() throws SQLException {
        try {
            return apart(() -> Pgpool.of(connection));
        } catch (SQLException e) {
            if (connection.isClosed()) {
                throw e;
            }
            return Pgpool.NONE;
        }
    }

    @Override
    public int slots() {
        return 0;
    }

    @Override
    Reply probe(long key) throws SQLException {
        // Some compatible databases have these functions, but lock nothing.
        String locking = "pg_try_advisory_xact_lock(?) AND pg_try_advisory_xact_lock_shared(?)"
                + " AND EXISTS (SELECT 1 FROM pg_locks l WHERE l.locktype = 'advisory' AND " + KEY + " = ?)";
        Reply reply = apart(() -> attemptAt(select(locking), List.of(key, key, key)));
        if (reply.outcome() == Outcome.GRANTED) {
            pgpool().requireReadsOnPrimary();
        }
        return reply;
    }

    @Override
    public Reply tryPass(List<Long> keys) throws SQLException {
        return apart(() -> attemptAt(EXCLUSIVE.sql(keys), keys));
    }

    /**
     * The exclusive lock must not last, or it would hold up the lease's other transactions. A lock of the session could be
     * freed without a savepoint, but would make proxies pin the connection.
     */
    @Override
    public Reply tryPassAndShare(List<Long> keys, List<Lock> locks) throws SQLException {
        List<Object> parameters = parametersOf(keys);
        if (locks.isEmpty()) {
            return attempt(passOf(keys), parameters);
        }
        List<Long> shared = keysOf(locks);
        parameters.addAll(parametersOf(shared));
        return attempt(shared.size() == 1 && keys.size() == 1 ? BOTH_OF_ONE_KEY : bothOf(keys, shared), parameters);
    }

    private static String passOf(List<Long> keys) {
        return PostgresTransactions.SAVEPOINT + "; " + EXCLUSIVE.sql(keys) + "; " + PostgresTransactions.UNDO;
    }

    private static String bothOf(List<Long> keys, List<Long> shared) {
        return passOf(keys) + "; " + SHARED.sql(shared);
    }

    @Override
    public void awaitPass(List<Long> keys) throws SQLException {
        // The server ends the wait. A waiter holds up everyone who comes later, so it must not outlive its client.
        String sql = "SELECT set_config('lock_timeout', '1s', true),"
                + " (SELECT count(pg_advisory_xact_lock(k)) FROM unnest(CAST(? AS bigint[])) AS k)";
        try {
            apart(() -> queryOne(sql, List.of(array(keys)), row -> row.getLong(2)));
        } catch (SQLException e) {
            if (!SqlErrors.isLockTimeout(e) && !SqlErrors.isQueryTimeout(e) && !SqlErrors.isConflict(e)) {
                throw e;
            }
        }
    }

    @Override
    public Reply tryShare(List<Lock> locks) throws SQLException {
        List<Long> keys = keysOf(locks);
        return attemptAt(SHARED.sql(keys), keys);
    }

    @Override
    public void release(List<Lock> locks) {}

    @Override
    public List<Blocker> blockersOfPass(List<Long> keys) throws SQLException {
        return blockers(keys, "");
    }

    @Override
    public List<Blocker> blockersOfShare(List<Lock> locks) throws SQLException {
        return blockers(keysOf(locks), " AND l.mode = 'ExclusiveLock'");
    }

    private List<Blocker> blockers(List<Long> keys, String mode) throws SQLException {
        // A transaction would otherwise see the sessions as they were at its first look.
        String settings =
                "SELECT current_database(), current_setting('synchronous_standby_names'), pg_stat_clear_snapshot()"
                        + Pgpool.ON_PRIMARY;
        List<String> found = queryOne(settings, List.of(), row -> List.of(row.getString(1), row.getString(2)));
        boolean hasStandby = !found.get(1).isEmpty();
        String sql = "SELECT DISTINCT l.pid, l.virtualtransaction, a.usename, a.state, a.wait_event," + IDLE_MILLIS
                + GRANTED + " AND a.datname = ? AND " + KEY + " = ANY(CAST(? AS bigint[]))" + mode;
        return query(sql, List.of(found.get(0), array(keys)), row -> {
            boolean hidden = row.getString(4) == null;
            boolean committing = "SyncRep".equals(row.getString(5));
            String state = hidden
                    ? "whose state is hidden without pg_read_all_stats"
                    : committing ? "whose COMMIT waits for a standby" : row.getString(4);
            String description = "pid " + row.getLong(1) + " (user " + row.getString(3) + ", " + state + ")";
            return new Blocker(
                    row.getLong(1),
                    row.getString(2),
                    description,
                    committing || (hidden && hasStandby),
                    row.getLong(6));
        });
    }

    /** Needs no precaution, because {@link #end} recognizes the very transaction that was listed. */
    @Override
    public void whileEnding(List<Long> keys, SqlAction action) throws SQLException {
        action.run();
    }

    @Override
    public @Nullable String objectionToEnding() throws SQLException {
        return pgpool().failsOver()
                ? "Pgpool-II would then fail the database over. Set its failover_on_backend_shutdown=off (with"
                        + " streaming replication), or let idle_in_transaction_session_timeout end such sessions"
                : null;
    }

    @Override
    public boolean end(Blocker blocker) throws SQLException {
        String sql = "SELECT pg_terminate_backend(l.pid)" + GRANTED
                + " AND l.pid = ? AND l.virtualtransaction = ? AND COALESCE(a.wait_event, '') <> 'SyncRep' LIMIT 1";
        return apart(() -> query(sql, List.of(blocker.session(), blocker.mark()), row -> row.getBoolean(1)))
                .contains(true);
    }

    @Override
    public String grantToEnd() {
        return "pg_signal_backend and pg_read_all_stats to this connection's user, or to the role that it sets";
    }

    @Override
    public <T> T apart(Step<T> step) throws SQLException {
        return PostgresTransactions.apart(connection, empty, step);
    }

    private Array array(List<Long> keys) throws SQLException {
        return connection.createArrayOf("int8", keys.toArray(Long[]::new));
    }
}
