package dev.baton.bindings.jdbc.internal.databases;

import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Classifies errors. Each method tests the codes of all supported databases, because the connection of an error may be
 * closed; their codes do not clash. For a batch, it includes the errors of the statements.
 */
public final class SqlErrors {
    // MySQL and MariaDB have the general SQLSTATE HY000 for most of these.
    private static final int NO_PRIVILEGE = 1142;
    private static final int LOCK_WAIT_TIMEOUT = 1205;
    private static final int NEEDS_ROW_LOGGING = 1665;
    private static final int MARIADB_STATEMENT_TIMEOUT = 1969;
    private static final int MYSQL_STATEMENT_TIMEOUT = 3024;
    private static final Set<Integer> MYSQL_CONFLICTS = Set.of(
            1020, // a row has changed since the snapshot, with MariaDB's innodb_snapshot_isolation
            1180, // the commit has failed, as after a conflict in a Galera cluster
            1412, // a table was created or rebuilt after the snapshot
            1467); // a deadlock on the lock of an auto-increment column

    private SqlErrors() {}

    /** Recognizes deadlocks, serialization failures, and a race to create a table. A new attempt can succeed. */
    public static boolean isConflict(Throwable failure) {
        // MySQL's driver also reports a lock timeout with SQLSTATE class 40. Do not treat that as a conflict, since
        // retrying would multiply the wait for a paused holder.
        return failure instanceof SQLException e
                && !isLockTimeout(e)
                && (hasState(e, "40")
                        // In PostgreSQL, CREATE TABLE IF NOT EXISTS can meet a duplicate key, table or type.
                        || hasState(e, "23505", "42P07", "42710")
                        // In H2, another transaction has changed or deleted a row.
                        || hasState(e, "90112", "90131", "90143")
                        || any(e, error -> MYSQL_CONFLICTS.contains(error.getErrorCode())));
    }

    /**
     * Returns whether a query, lock or network timeout has ended a statement. A timeout of a pool or of a login does not
     * count.
     */
    public static boolean isTimeout(SQLException failure) {
        if (failure instanceof SQLTransientConnectionException && failure.getCause() instanceof SQLException) {
            return false; // HikariCP's timeout has the codes of the last error that the pool has seen
        }
        return failure instanceof NetworkTimeout.Expired || isLockTimeout(failure) || isQueryTimeout(failure);
    }

    /** Recognizes a wait for a lock that the database has ended. */
    static boolean isLockTimeout(SQLException failure) {
        return hasState(failure, "55P03", "HYT00") || hasCode(failure, LOCK_WAIT_TIMEOUT);
    }

    /** Recognizes a statement that has reached its query timeout. */
    static boolean isQueryTimeout(SQLException failure) {
        // A driver may also kill the query itself. MariaDB's then reports the state of an interrupted query, and
        // MySQL's reports no state. SQLTimeoutException alone would include a login timeout.
        return hasState(failure, "57014")
                || hasCode(failure, MARIADB_STATEMENT_TIMEOUT)
                || hasCode(failure, MYSQL_STATEMENT_TIMEOUT)
                || any(failure, error -> error instanceof SQLTimeoutException && "70100".equals(error.getSQLState()))
                || any(failure, error -> error.getClass().getSimpleName().equals("MySQLTimeoutException"));
    }

    public static boolean isMissingTable(SQLException failure) {
        return hasState(failure, "42P01", "42S02", "42S03", "42S04");
    }

    public static boolean isMissingPrivilege(SQLException failure) {
        return hasState(failure, "42501", "90096") || hasCode(failure, NO_PRIVILEGE);
    }

    /** Recognizes a statement that the database does not understand or allow, however often it is sent. */
    public static boolean isRefusal(SQLException failure) {
        // Class 42 has syntax errors and missing objects. 0A and H2's HYC00 mean "not supported".
        // A duplicate prepared statement, 42P05, depends on the session that a pooler has chosen.
        return (hasState(failure, "42", "0A", "HYC00") && !hasState(failure, "42P05"))
                || isMissingPrivilege(failure)
                || hasCode(failure, NEEDS_ROW_LOGGING);
    }

    /** Recognizes an error without a class, with which a database that only imitates another may reject a statement. */
    public static boolean isUnclassified(SQLException failure) {
        return hasState(failure, "HY000", "XX000") && !isTimeout(failure) && !isConflict(failure);
    }

    /** Recognizes a script that has failed because other sessions are using or changing its tables. */
    static boolean isBusy(SQLException failure) {
        return isLockTimeout(failure) || hasState(failure, "42S01"); // a table exists, which H2Dialect uses as a mutex
    }

    /** Tests for SQLSTATEs, or for their classes of two characters. */
    static boolean hasState(SQLException failure, String... states) {
        return any(failure, error -> Stream.of(states).anyMatch(String.valueOf(error.getSQLState())::startsWith));
    }

    private static boolean hasCode(SQLException failure, int code) {
        return any(failure, error -> error.getErrorCode() == code);
    }

    private static boolean any(SQLException failure, Predicate<SQLException> test) {
        Iterable<Throwable> errors = failure instanceof BatchUpdateException ? failure : List.of(failure);
        for (Throwable error : errors) {
            if (error instanceof SQLException e && test.test(e)) {
                return true;
            }
        }
        return false;
    }
}
