package dev.baton.bindings.jdbc.internal.databases;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The statements with which the {@code AdvisoryFence} uses the locks of one database, on one connection. Only
 * {@link #awaitPass} waits, and only briefly, so no timeout of the database, the driver or a pooler ends a longer wait.
 */
public abstract sealed class DatabaseLocks permits PostgresLocks, MySqlLocks {
    /** Has no query timeout, for which some drivers start a timer. */
    private static final Table NO_TABLE = Table.of("fence").withTimeoutSeconds(0);

    final Connection connection;

    /** Where the connection is believed to lead. A pooler or a driver may have moved it since. */
    public final DatabaseId database;

    DatabaseLocks(Connection connection, DatabaseId database) {
        this.connection = connection;
        this.database = database;
    }

    /**
     * Returns the locks of the database to which a connection leads.
     *
     * @param afresh whether to ask the database who it is, even if the connection is known
     * @param empty whether the application has sent nothing in the connection's transaction, which may then be committed
     * @throws SQLFeatureNotSupportedException if the database or the driver cannot be fenced
     */
    public static DatabaseLocks of(Connection connection, boolean afresh, boolean empty) throws SQLException {
        Dialect.of(connection).requireNoReplay(connection);
        try {
            // The names of the locks do not depend on the current catalog.
            DatabaseId known = afresh ? null : DatabaseId.known(connection, /* anyCatalog= */ true);
            Step<DatabaseId> identify = () -> DatabaseId.query(connection);
            return switch (Product.of(connection)) {
                case POSTGRESQL ->
                    new PostgresLocks(
                            connection,
                            known == null ? PostgresTransactions.apart(connection, empty, identify) : known,
                            empty);
                case MYSQL -> MySqlLocks.of(connection, known == null ? identify.run() : known);
                case H2 -> throw new SQLFeatureNotSupportedException("H2 has no advisory locks");
            };
        } catch (SQLException e) {
            throw unlessRefused(e);
        }
    }

    /**
     * Checks that the locks work. The outcome is {@code GRANTED} or {@code ELSEWHERE}.
     *
     * @throws SQLFeatureNotSupportedException if they do not
     */
    public final Reply probe() throws SQLException {
        try {
            Reply reply = probe(ThreadLocalRandom.current().nextLong());
            if (reply.outcome() == Outcome.BLOCKED) {
                throw new SQLFeatureNotSupportedException(
                        "the database has functions for locks, but they lock nothing");
            }
            return reply;
        } catch (SQLException e) {
            throw unlessRefused(e);
        }
    }

    /** Tells a database that lacks or forbids a function from one that is unavailable. */
    private static SQLException unlessRefused(SQLException failure) {
        return SqlErrors.isRefusal(failure)
                ? new SQLFeatureNotSupportedException(
                        "the database lacks what the fence needs for its locks, or has not granted it to this user: "
                                + failure.getMessage(),
                        failure)
                : failure;
    }

    /**
     * A lock as one transaction takes it.
     *
     * @param slot which of the key's {@linkplain #slots() slots} it takes
     */
    public record Lock(long key, int slot) {}

    public enum Outcome {
        GRANTED,
        BLOCKED,
        /** Nothing was locked, because the connection leads to another database. */
        ELSEWHERE
    }

    /**
     * One reading of the database's clock.
     *
     * @param sent our time before the statement
     * @param received our time after it
     */
    public record Reading(long sent, long database, long received) {}

    /**
     * The answer to an attempt.
     *
     * @param clock read after the locks were taken
     * @param session the database's number for the connection
     * @param tookSnapshot whether the transaction's later statements will see only what this one saw
     */
    public record Reply(Outcome outcome, Reading clock, long session, boolean tookSnapshot) {}

    /**
     * A session that holds a lock.
     *
     * @param mark recognizes that the session is still in the way, in the statement that ends it
     * @param description says who it is, for messages
     * @param spared whether it must not be ended, because its commit waits for a standby
     * @param idleMillis how long it has been waiting for its client; -1 if it is busy, or if its state is hidden
     */
    public record Blocker(long session, String mark, String description, boolean spared, long idleMillis) {}

    @FunctionalInterface
    public interface Step<T> {
        T run() throws SQLException;
    }

    /** Returns the key of a recipe. Instances of all releases must agree on it. */
    public static long keyOf(String serverPath) {
        return ByteBuffer.wrap(Table.sha256(serverPath.getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }

    public static List<Long> keysOf(List<Lock> locks) {
        return locks.stream().map(Lock::key).toList();
    }

    /**
     * Returns how many threads can share a lock, or 0 if there is no limit. Their nested transactions have as many slots
     * again, so that they do not wait for the outer ones.
     */
    public abstract int slots();

    /** Takes and frees a lock with an unused key. The outcome is {@code GRANTED} if the database has really locked it. */
    abstract Reply probe(long key) throws SQLException;

    /** Checks that no other session holds any of the keys. */
    public abstract Reply tryPass(List<Long> keys) throws SQLException;

    /** Waits until {@link #tryPass} is worth repeating, for about a second at most. */
    public abstract void awaitPass(List<Long> keys) throws SQLException;

    /** Returns whether the locks end with their transaction. Others need {@link #release}. */
    public final boolean endWithTransaction() {
        return slots() == 0;
    }

    /**
     * Does {@link #tryPass} and {@link #tryShare} in one round trip, which needs a transaction if the locks end with it.
     * It may take the locks even if the pass is blocked.
     */
    public abstract Reply tryPassAndShare(List<Long> keys, List<Lock> locks) throws SQLException;

    /** Takes locks for the connection's transaction. Call {@link #release} afterwards, whatever has happened. */
    public abstract Reply tryShare(List<Lock> locks) throws SQLException;

    /** Frees the locks that outlive a transaction. If that fails, it closes the physical connection. */
    public abstract void release(List<Lock> locks);

    /** Returns the sessions that keep {@link #tryPass} from succeeding. */
    public abstract List<Blocker> blockersOfPass(List<Long> keys) throws SQLException;

    /** Returns the sessions that keep {@link #tryShare} from succeeding. */
    public abstract List<Blocker> blockersOfShare(List<Lock> locks) throws SQLException;

    /** Runs an action that lists and {@linkplain #end ends} the sessions that hold some keys. */
    public abstract void whileEnding(List<Long> keys, SqlAction action) throws SQLException;

    /** Returns why no session may be ended on this database, and the remedy; null if there is no such reason. */
    public @Nullable String objectionToEnding() throws SQLException {
        return null;
    }

    /** Ends a session if it is still in the way, and returns whether it was. */
    public abstract boolean end(Blocker blocker) throws SQLException;

    /** Says what to grant, and to whom, in order to end the sessions of other users. */
    public abstract String grantToEnd();

    /** Runs a step so that neither its locks nor its failure affect the connection's transaction, if there is one. */
    public abstract <T> T apart(Step<T> step) throws SQLException;

    /**
     * Runs queries for a flag that is null on another database, the clock in milliseconds, the session, and whether a
     * snapshot was taken. The reply is the last one, or the first that was not granted.
     */
    final Reply attempt(String sql, List<?> parameters) throws SQLException {
        long sent = nowMillis();
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.size(); i++) {
                statement.setObject(i + 1, parameters.get(i));
            }
            Reply reply = null;
            boolean rows = statement.execute();
            for (; rows || statement.getUpdateCount() >= 0; rows = statement.getMoreResults()) {
                if (rows && (reply == null || reply.outcome() == Outcome.GRANTED)) {
                    reply = replyOf(statement.getResultSet(), sent);
                }
            }
            return Objects.requireNonNull(reply);
        }
    }

    private static Reply replyOf(ResultSet row, long sent) throws SQLException {
        row.next();
        Outcome outcome = row.getBoolean(1) ? Outcome.GRANTED : row.wasNull() ? Outcome.ELSEWHERE : Outcome.BLOCKED;
        return new Reply(outcome, new Reading(sent, row.getLong(2), nowMillis()), row.getLong(3), row.getBoolean(4));
    }

    /** Repeats a call with one parameter for each argument. */
    static String each(List<?> arguments, String call, String separator) {
        return String.join(separator, Collections.nCopies(arguments.size(), call));
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    final <T> T queryOne(String sql, List<?> parameters, Table.RowMapper<T> mapper) throws SQLException {
        return query(sql, parameters, mapper).get(0);
    }

    final <T> List<T> query(String sql, List<?> parameters, Table.RowMapper<T> mapper) throws SQLException {
        return NO_TABLE.query(connection, sql, mapper, parameters.toArray());
    }
}
