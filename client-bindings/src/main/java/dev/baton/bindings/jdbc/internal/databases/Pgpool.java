package dev.baton.bindings.jdbc.internal.databases;

import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * The Pgpool-II in front of a PostgreSQL server, if any.
 *
 * @param settings as it reports them, with numbers for choices
 */
record Pgpool(Map<String, String> settings) {
    static final Pgpool NONE = new Pgpool(Map.of());

    /** A further column for a query that must not go to a standby. Pgpool-II sends those on a catalog to the primary. */
    static final String ON_PRIMARY = ", (SELECT 1 FROM pg_namespace LIMIT 1)";

    /** The value of pgjdbc's {@code QueryExecutor.QUERY_EXECUTE_AS_SIMPLE}. */
    private static final int SIMPLE_PROTOCOL = 1024;

    private static final String STREAMING_REPLICATION = "1";

    /** The values {@code off} and {@code dml_adaptive}, with which a read can follow a lock to another server. */
    private static final Set<String> BALANCING_AFTER_WRITES = Set.of("1", "5");

    private static final List<String> LOCK_FUNCTIONS =
            List.of("pg_try_advisory_xact_lock", "pg_try_advisory_xact_lock_shared", "pg_advisory_xact_lock");

    /** Asks for the settings, unless the driver is out of reach. PostgreSQL itself refuses the statement. */
    static Pgpool of(Connection connection) throws SQLException {
        DriverSession session = new PostgresDialect().sessionOf(connection);
        if (session == null) {
            return NONE;
        }
        // Pgpool-II answers only in the simple protocol, which JDBC cannot choose for one statement.
        try (Statement statement = ((Connection) session.key()).createStatement()) {
            statement
                    .getClass()
                    .getMethod("executeWithFlags", String.class, int.class)
                    .invoke(statement, "SHOW pool_status", SIMPLE_PROTOCOL);
            Map<String, String> settings = new HashMap<>();
            ResultSet rows = statement.getResultSet();
            while (rows.next()) {
                settings.put(rows.getString(1), rows.getString(2));
            }
            return new Pgpool(settings);
        } catch (ReflectiveOperationException e) {
            if (e instanceof InvocationTargetException && e.getCause() instanceof SQLException failure) {
                throw failure;
            }
            return NONE;
        }
    }

    /** Returns whether it takes an ended session for a shutdown of the server. Before version 4.3, it always does. */
    boolean failsOver() {
        return !settings.isEmpty()
                && !(get("failover_on_backend_shutdown").equals("0")
                        && get("backend_clustering_mode").equals(STREAMING_REPLICATION));
    }

    /**
     * Refuses settings with which a transaction can read from a standby after it has taken the fence's lock. It would
     * miss the commits that it has waited for. By default, the lock counts as a write, which keeps it on the primary.
     */
    void requireReadsOnPrimary() throws SQLFeatureNotSupportedException {
        if (!get("load_balance_mode").equals("1")) {
            return;
        }
        String writing = get("write_function_list");
        String remedy;
        if (BALANCING_AFTER_WRITES.contains(get("disable_load_balance_on_write"))) {
            remedy = "With either fence, set its disable_load_balance_on_write to transaction";
        } else if (LOCK_FUNCTIONS.stream().anyMatch(name -> matches(get("read_only_function_list"), name))) {
            remedy = "Take the advisory lock functions out of its read_only_function_list";
        } else if (!writing.isEmpty() && !LOCK_FUNCTIONS.stream().allMatch(name -> matches(writing, name))) {
            remedy = "Empty its write_function_list, or begin that with pg_.*advisory.*"; // it reports only the start
        } else {
            return;
        }
        throw new SQLFeatureNotSupportedException(
                "Pgpool-II can send the reads of a locked transaction to a standby. " + remedy);
    }

    private String get(String name) {
        return settings.getOrDefault(name, "");
    }

    /** Like Pgpool-II, this takes a space after a comma for a part of the next pattern. */
    private static boolean matches(String patterns, String function) {
        return Stream.of(patterns.split(",")).anyMatch(pattern -> {
            try {
                return Pattern.compile(pattern, Pattern.CASE_INSENSITIVE)
                        .matcher(function)
                        .matches();
            } catch (PatternSyntaxException e) {
                return false; // the end of a long list is cut off
            }
        });
    }
}
