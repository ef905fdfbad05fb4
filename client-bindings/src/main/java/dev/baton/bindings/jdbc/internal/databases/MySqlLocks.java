package dev.baton.bindings.jdbc.internal.databases;

import dev.baton.client.internal.SafeLogger;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The named locks of MySQL and MariaDB. They are exclusive, so a key has one for each transaction that may share it,
 * and a pass must find them all free. They are server-wide, so their names contain the schema of the URL; the current
 * schema would not do, because a pool does not undo a USE. And they belong to the
 * session, so each must be released before its connection returns to the pool.
 *
 * <p>A key has one more lock, its <em>gate</em>, which is held while sessions are ended. Nothing identifies a
 * transaction here, and a pooled session that was listed could hold the same slot for a later holder by the time of the
 * KILL. But that holder cannot pass while the gate is held.
 */
final class MySqlLocks extends DatabaseLocks {
    private static final SafeLogger LOG = SafeLogger.of(MySqlLocks.class);
    private static final Dialect DIALECT = new MySqlDialect();
    private static final int SLOTS = 16;
    private static final String GATE = "gate";
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(10);
    private static final int NO_SUCH_SESSION = 1094;

    /** Percona XtraDB Cluster prohibits GET_LOCK with this code. Other servers also use it for outages. */
    private static final int UNKNOWN_ERROR = 1105;

    private final String prefix;

    /** The session that has last been asked for a lock, or 0. */
    private long session;

    static MySqlLocks of(Connection connection, DatabaseId current) throws SQLException {
        String address = MySqlDialect.urlOf(connection).split("\\?", 2)[0];
        // A connection for replication shows the URL of a balanced one, which it uses internally.
        if (address.startsWith("jdbc:mysql") && address.contains(":loadbalance:")) {
            throw new SQLFeatureNotSupportedException("with jdbc:mysql:loadbalance: or jdbc:mysql:replication:, MySQL's"
                    + " driver can change the session at each commit, before Baton can release the database's lock."
                    + " Use a plain or a failover URL");
        }
        int slash = address.lastIndexOf('/');
        String schema = slash > address.indexOf("//") + 1 ? address.substring(slash + 1) : "";
        return new MySqlLocks(connection, new DatabaseId(current.server(), current.start(), schema));
    }

    private MySqlLocks(Connection connection, DatabaseId database) {
        super(connection, database);
        // A hash, because a lock's name has at most 64 characters. Some servers ignore the case of a schema's name.
        prefix = "baton." + HexFormat.of().toHexDigits(keyOf(database.catalog().toLowerCase(Locale.ROOT))) + ".";
    }

    private String name(long key, Object slot) {
        return prefix + HexFormat.of().toHexDigits(key) + "." + slot;
    }

    private List<String> names(List<Lock> locks) {
        return locks.stream().map(lock -> name(lock.key(), lock.slot())).toList();
    }

    private List<String> gates(List<Long> keys) {
        return keys.stream().map(key -> name(key, GATE)).toList();
    }

    /** The gates come first, so that a pass waits for them before it touches a slot. */
    private List<String> allNames(List<Long> keys) {
        Stream<String> slots =
                keys.stream().flatMap(key -> IntStream.range(0, 2 * SLOTS).mapToObj(slot -> name(key, slot)));
        return Stream.concat(gates(keys).stream(), slots).toList();
    }

    private Reply attemptAt(String locking, List<String> names) throws SQLException {
        // NOW() would be the time at which the statement began. InnoDB takes no snapshot before a read of a table.
        String sql = "SELECT CASE WHEN " + DIALECT.serverExpression() + " = ? THEN IFNULL(" + locking
                + ", 0) END, CAST(UNIX_TIMESTAMP(SYSDATE(3)) * 1000 AS SIGNED), CONNECTION_ID(), 0";
        List<String> parameters = new ArrayList<>(List.of(database.server()));
        parameters.addAll(names);
        Reply reply = attempt(sql, parameters);
        session = reply.session();
        return reply;
    }

    @Override
    public int slots() {
        return SLOTS;
    }

    @Override
    Reply probe(long key) throws SQLException {
        requireOnePrimary();
        String name = name(key, 0);
        // The server may refuse all of these functions, so first try one that leaves nothing to release.
        holdersOf(List.of(name));
        boolean prohibited = false;
        try {
            return attemptAt("GET_LOCK(?, 0) AND IS_USED_LOCK(?) = CONNECTION_ID()", List.of(name, name));
        } catch (SQLException e) {
            prohibited = e.getErrorCode() == UNKNOWN_ERROR || SqlErrors.isRefusal(e);
            throw prohibited
                    ? new SQLFeatureNotSupportedException("the database prohibits GET_LOCK: " + e.getMessage(), e)
                    : e;
        } finally {
            if (!prohibited) { // the release would fail too, and close the connection
                free(List.of(name));
            }
        }
    }

    /** Refuses a cluster in which holders can write on different servers, and so never meet at a lock. */
    private void requireOnePrimary() throws SQLException {
        Map<String, String> variables = new HashMap<>();
        String sql = "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('wsrep_on', 'wsrep_provider',"
                + " 'group_replication_group_name', 'group_replication_single_primary_mode')";
        query(sql, List.of(), row -> Map.entry(row.getString(1), Objects.requireNonNullElse(row.getString(2), "")))
                .forEach(variable -> variables.put(variable.getKey(), variable.getValue()));
        // Galera has no setting for a single writer. Whether all clients use one server is up to their proxy.
        boolean galera = "ON".equals(variables.get("wsrep_on")) && !"none".equals(variables.get("wsrep_provider"));
        boolean group = "OFF".equals(variables.get("group_replication_single_primary_mode"))
                && !variables.getOrDefault("group_replication_group_name", "").isEmpty();
        if (galera || group) {
            throw new SQLFeatureNotSupportedException("the database is " + (galera ? "a Galera" : "a multi-primary")
                    + " cluster, which accepts writes on several servers, but a lock of the database holds only on"
                    + " one. Use the fence's table");
        }
    }

    @Override
    public Reply tryPass(List<Long> keys) throws SQLException {
        List<String> names = allNames(keys);
        // The connection's transaction may still hold a slot for an earlier lease.
        return attemptAt(each(names, "IFNULL(IS_USED_LOCK(?) = CONNECTION_ID(), 1)", " AND "), names);
    }

    @Override
    public Reply tryPassAndShare(List<Long> keys, List<Lock> locks) throws SQLException {
        List<String> free = allNames(keys);
        return attemptAt(
                each(free, "IS_FREE_LOCK(?)", " AND ") + " AND " + each(locks, "GET_LOCK(?, 0)", " AND "),
                Stream.concat(free.stream(), names(locks).stream()).toList());
    }

    @Override
    public void awaitPass(List<Long> keys) throws SQLException {
        List<String> names = allNames(keys);
        Map<String, Long> holders = holdersOf(names);
        List<String> first =
                names.stream().filter(holders::containsKey).limit(1).toList();
        if (first.isEmpty()) {
            return;
        }
        try {
            String sql = "SELECT GET_LOCK(?, 1) AND RELEASE_LOCK(?)";
            queryOne(sql, List.of(first.get(0), first.get(0)), row -> row.getBoolean(1));
        } catch (SQLException e) {
            free(first);
            if (!SqlErrors.isQueryTimeout(e)) {
                throw e;
            }
        }
    }

    @Override
    public Reply tryShare(List<Lock> locks) throws SQLException {
        List<String> names = names(locks);
        return attemptAt(each(names, "GET_LOCK(?, 0)", " AND "), names);
    }

    @Override
    public void release(List<Lock> locks) {
        free(names(locks));
    }

    private void free(List<String> names) {
        boolean freed = false;
        try (NetworkTimeout unused = NetworkTimeout.set(connection, RELEASE_TIMEOUT)) {
            // A driver or a proxy may have moved the connection, and keep the session that has the locks.
            freed = callOnEach("RELEASE_LOCK(?)", names) == session || session == 0;
        } catch (SQLException | RuntimeException e) {
            LOG.debug("cannot release the fence's locks; closing the connection instead", e);
        } finally {
            if (!freed) {
                abort();
            }
        }
    }

    /** Returns the session. Unlike CONCAT or an operator, CONCAT_WS goes on after a call that returns null. */
    private long callOnEach(String call, List<String> names) throws SQLException {
        String sql = "SELECT CONCAT_WS(',', " + each(names, call, ", ") + "), CONNECTION_ID()";
        return queryOne(sql, names, row -> row.getLong(2));
    }

    private void abort() {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException | RuntimeException e) {
            LOG.debug("cannot abort the connection, which is probably closed already", e);
        }
    }

    @Override
    public List<Blocker> blockersOfPass(List<Long> keys) throws SQLException {
        return blockers(allNames(keys));
    }

    /** Includes the holders of the gates, because nobody else can be ended while they hold them. */
    @Override
    public List<Blocker> blockersOfShare(List<Lock> locks) throws SQLException {
        return blockers(Stream.concat(gates(keysOf(locks)).stream(), names(locks).stream())
                .toList());
    }

    /** A row of the process list, which lacks the sessions of other users without the privilege PROCESS. */
    private record Activity(long session, String detail, long idleMillis) {
        static Activity of(ResultSet row) throws SQLException {
            String state = Objects.requireNonNullElse(row.getString("State"), "");
            String who = "user " + row.getString("User") + " at " + row.getString("Host");
            // Time also grows during a query. MySQL does not reset it afterwards, so there it includes the last one.
            long idleMillis = "Sleep".equals(row.getString("Command")) ? 1000 * row.getLong("Time") : -1;
            return new Activity(
                    row.getLong("Id"), " (" + who + (state.isEmpty() ? "" : ", " + state) + ")", idleMillis);
        }
    }

    private List<Blocker> blockers(List<String> names) throws SQLException {
        Map<Long, Blocker> blockers = new HashMap<>();
        Map<String, Long> holders = holdersOf(names);
        Map<Long, Activity> activities = new HashMap<>();
        query("SHOW PROCESSLIST", List.of(), Activity::of).forEach(one -> activities.put(one.session(), one));
        for (String name : names) {
            Long holder = holders.get(name);
            if (holder != null) {
                Activity activity = activities.getOrDefault(holder, new Activity(holder, "", -1));
                String description = "connection " + holder + activity.detail();
                boolean committing = description.contains("semi-sync ACK");
                blockers.putIfAbsent(holder, new Blocker(holder, name, description, committing, activity.idleMillis()));
            }
        }
        return List.copyOf(blockers.values());
    }

    /** Returns the other sessions that hold some of these locks, by the name of the lock. */
    private Map<String, Long> holdersOf(List<String> names) throws SQLException {
        String sql = "SELECT CONCAT_WS(',', " + each(names, "IFNULL(IS_USED_LOCK(?), 0)", ", ") + "), CONNECTION_ID()";
        return queryOne(sql, names, row -> {
            Map<String, Long> holders = new HashMap<>();
            String[] sessions = row.getString(1).split(",", -1);
            for (int i = 0; i < sessions.length; i++) {
                long holder = Long.parseLong(sessions[i]);
                if (holder != 0 && holder != row.getLong(2)) {
                    holders.put(names.get(i), holder);
                }
            }
            return holders;
        });
    }

    @Override
    public void whileEnding(List<Long> keys, SqlAction action) throws SQLException {
        List<String> gates = gates(keys);
        try {
            session = callOnEach("GET_LOCK(?, 0)", gates);
            action.run();
        } finally {
            free(gates);
        }
    }

    @Override
    public boolean end(Blocker blocker) throws SQLException {
        String name = blocker.mark(); // has only letters, digits and dots
        String gate = name.substring(0, name.lastIndexOf('.') + 1) + GATE;
        String inTheWay = "IS_USED_LOCK('" + name + "') = " + blocker.session()
                + (name.equals(gate) ? "" : " AND IS_USED_LOCK('" + gate + "') = CONNECTION_ID()");
        try (Statement statement = connection.createStatement()) {
            statement.execute("KILL CONNECTION IF(" + inTheWay + ", " + blocker.session() + ", 0)");
            return true;
        } catch (SQLException e) {
            if (e.getErrorCode() == NO_SUCH_SESSION) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public String grantToEnd() {
        return "PROCESS and CONNECTION_ADMIN (in MariaDB, CONNECTION ADMIN) to this connection's user";
    }

    @Override
    public <T> T apart(Step<T> step) throws SQLException {
        return step.run();
    }
}
