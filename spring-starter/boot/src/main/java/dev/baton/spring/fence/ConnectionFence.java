package dev.baton.spring.fence;

import dev.baton.bindings.jdbc.internal.databases.Databases;
import dev.baton.bindings.jdbc.internal.databases.DriverTransaction;
import dev.baton.bindings.jdbc.internal.databases.SqlAction;
import dev.baton.bindings.jdbc.internal.fence.Progress;
import dev.baton.spring.fence.SqlText.Kind;
import dev.baton.spring.intercept.LeaseScope.Call;
import dev.baton.spring.transaction.Transactions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The default fence on one borrowed connection. It follows the connection's transactions, and decides when the leases of
 * the calling thread pass and share; {@code AdvisoryFence} explains those steps. Used by one thread at a time.
 *
 * <ul>
 *   <li>A lease passes before its first statement.
 *   <li>A transaction shares before its commit at the latest, which is all that safety needs. It shares earlier so that a
 *       successor can find and end its session: a read-write transaction of Spring at its first statement, and any other
 *       at its first write, because after a mere read it may stay open beyond the lease.
 *   <li>Settings go before the share, which takes the transaction's snapshot on PostgreSQL.
 *   <li>In auto-commit mode, a write under a lock or a leadership is a transaction of its own.
 * </ul>
 */
final class ConnectionFence {
    /** Bound while a fence uses its connection. A wrapper that does not unwrap can hide another fence behind that. */
    private static final ScopedValue<Boolean> FENCING = ScopedValue.newInstance();

    final Connection connection;
    private final FencedSource source;

    /** Whether the connection has been asked for its database. A lazy one must not be before its first statement. */
    private boolean asked;

    /**
     * Null until then, and if there is nothing to do: the database is embedded, an inner fence acts, or a test method
     * runs in a transaction, which outlasts its locks.
     */
    private @Nullable ConnectionLocks locks;

    private @Nullable ConnectionFence inner;
    private Transaction transaction = new Transaction();

    /** Whether the application has the driver's own objects, with which it can write unseen. */
    private boolean exposed;

    /** The last statement, whose rows may still be on their way. */
    private @Nullable Statement last;

    // What the application has set on the connection.
    boolean readOnly;

    @Nullable
    Integer isolation;

    /** What has happened since the last commit or rollback. */
    private static final class Transaction {
        boolean empty = true;
        boolean begunBySql;
        boolean begunInSpring;
        boolean wrote;
        OptionalLong firstReadNanos = OptionalLong.empty();

        /** The leases under which it may have written without a share. */
        final Set<ThreadLease> owed = new LinkedHashSet<>();

        void markRead() {
            if (firstReadNanos.isEmpty()) {
                firstReadNanos = OptionalLong.of(System.nanoTime());
            }
        }
    }

    ConnectionFence(Connection connection, FencedSource source) {
        this.connection = connection;
        this.source = source;
    }

    /** Returns whether the calling thread is sending the statements of a fence. */
    static boolean isFencing() {
        return FENCING.isBound();
    }

    private static void fencing(SqlAction action) throws SQLException {
        ScopedValue.where(FENCING, true).call(() -> {
            action.run();
            return true;
        });
    }

    /** Returns the outermost fence in a connection, if any. */
    static @Nullable ConnectionFence find(Connection connection) {
        try {
            return connection.isWrapperFor(ConnectionFence.class) ? connection.unwrap(ConnectionFence.class) : null;
        } catch (SQLException | UnsupportedOperationException | AbstractMethodError e) {
            return null; // some drivers cannot unwrap
        }
    }

    /** Returns why the connection's statements under a lease have gone without a fence, if they have. */
    @Nullable
    SQLException refusal() {
        return inner != null ? inner.refusal() : locks == null ? null : locks.refusal();
    }

    /** Notes that the application takes an object of the driver, such as PostgreSQL's for COPY. */
    @Nullable
    Object expose(Call call) throws Throwable {
        exposed = true;
        return execute(SqlText.QUERY, null, call);
    }

    /** Runs a statement, or a call that counts as one. */
    @Nullable
    Object execute(SqlText sql, @Nullable Statement statement, Call call) throws Throwable {
        return switch (sql.kind()) {
            case COMMIT -> {
                // MySQL's drivers do not show whether an earlier text has begun a transaction.
                transaction.begunBySql = true;
                transaction.empty = false;
                yield commit(call);
            }
            case ROLLBACK -> rollback(call);
            case ROLLBACK_TO_SAVEPOINT -> rollbackToSavepoint(call);
            default -> fenceAndRun(sql, statement, call);
        };
    }

    private @Nullable Object fenceAndRun(SqlText sql, @Nullable Statement statement, Call call) throws Throwable {
        if (statement != null) {
            last = statement;
        }
        List<ThreadLease> leases = source.fences.leases();
        ConnectionLocks acting = leases.isEmpty() && (transaction.owed.isEmpty() || !sql.mayEnd()) ? null : locks();
        if (acting == null) {
            return run(sql, call);
        }
        DriverTransaction state = follow(acting);
        if (state != DriverTransaction.IDLE || sql.kind() == Kind.BEGIN) {
            fencing(() -> beforeStatement(acting, sql, leases, state));
            Object result = run(sql, call);
            if (sql.writes() && sql.needsNoSnapshot() && !sql.mayEnd()) { // the commit may come after the lease
                leases.removeIf(one -> one.kind() == ThreadLease.Kind.SHEDLOCK);
                fencing(() -> share(acting, leases));
            }
            return result;
        }
        // Other work passes before a read, on which its next transaction may rely. It may also read after its end.
        leases.removeIf(one -> one.kind() != ThreadLease.Kind.EXCLUSIVE
                && (sql.writes() || !one.lease().isHeld()));
        if (leases.isEmpty()) {
            return run(sql, call);
        }
        if (statement != null && sql.writes() && !(sql.calls() && acting.endWithTransaction)) {
            return acting.endWithTransaction && acting.refusal() == null
                    ? writeInTransaction(acting, sql, leases, statement, call)
                    : writeInSession(acting, sql, leases, statement, call);
        }
        fencing(() -> acting.pass(leases, Progress.NONE));
        reportRefusal(acting, /* needsFence= */ sql.writes());
        if (sql.writes() && acting.refusal() == null) {
            leases.forEach(one -> one.lease().requireHeld());
        }
        return run(sql, call);
    }

    private @Nullable Object run(SqlText sql, Call call) throws Throwable {
        if (transaction.empty) {
            transaction.empty = false;
            transaction.begunInSpring = TransactionSynchronizationManager.isActualTransactionActive();
        }
        if (sql.writes() || sql.kind() == Kind.OTHER) {
            transaction.markRead();
        }
        transaction.wrote |= sql.writes();
        if (sql.mayEnd()) {
            return rollbackToSavepoint(call); // either way, the share may be gone afterwards
        }
        Object result = call.run();
        transaction.begunBySql |= sql.kind() == Kind.BEGIN;
        return result;
    }

    private @Nullable ConnectionLocks locks() throws SQLException {
        if (!asked) {
            fencing(() -> {
                inner = find(connection);
                if (inner != null && inner.source.manager == null) {
                    inner.source.manager = source.manager;
                }
                locks = inner != null || Transactions.isInTransactionalTest() || Databases.isEmbedded(connection)
                        ? null
                        : new ConnectionLocks(connection, source);
            });
            asked = true;
        }
        return locks;
    }

    /**
     * Catches up with what the application has sent as SQL or past this proxy, as far as the driver shows it. Returns
     * {@code IDLE} if a statement would commit by itself, and otherwise {@code OPEN} or {@code FAILED}.
     */
    private DriverTransaction follow(ConnectionLocks acting) throws SQLException {
        DriverTransaction state = acting.endWithTransaction
                ? ScopedValue.where(FENCING, true).call(() -> Databases.transactionOf(connection))
                : DriverTransaction.UNKNOWN;
        boolean manual = !connection.getAutoCommit();
        if (state == DriverTransaction.OPEN || state == DriverTransaction.FAILED) {
            transaction.empty = false;
            return state;
        }
        if (state == DriverTransaction.IDLE || !(manual || transaction.begunBySql)) {
            end();
        }
        return manual || transaction.begunBySql ? DriverTransaction.OPEN : DriverTransaction.IDLE;
    }

    private void beforeStatement(ConnectionLocks acting, SqlText sql, List<ThreadLease> leases, DriverTransaction state)
            throws SQLException {
        if (isLeftOver(acting)) {
            connection.commit();
            end();
        }
        boolean goesFirst = !sql.mayEnd()
                && (sql.writes() ? sql.needsNoSnapshot() && acting.endWithTransaction : sql.kind() != Kind.OTHER);
        boolean mayWrite = sql.writes() || sql.mayEnd() || (!goesFirst && isInSpring() && !isReadOnly());
        List<ThreadLease> toShare = new ArrayList<>(sql.mayEnd() ? transaction.owed : List.of());
        List<ThreadLease> toPass = new ArrayList<>();
        for (ThreadLease one : leases) {
            boolean later = goesFirst
                    || state == DriverTransaction.FAILED
                    || (one.kind() == ThreadLease.Kind.SHEDLOCK && !sql.mayEnd());
            (mayWrite && !later ? toShare : toPass).add(one);
            if (mayWrite && later) {
                transaction.owed.add(one);
            }
        }
        if (state != DriverTransaction.FAILED) {
            // Within a transaction, PostgreSQL's pass would take the snapshot too.
            if (!goesFirst || transaction.empty || !acting.endWithTransaction) {
                acting.pass(toPass, progress(acting));
            }
            share(acting, toShare);
        }
        reportRefusal(acting, /* needsFence= */ true);
    }

    /**
     * Returns whether Spring's transaction continues one that has only read, and so has an old snapshot. That happens
     * with open-in-view on a pool without auto-commit.
     */
    private boolean isLeftOver(ConnectionLocks acting) throws SQLException {
        if (transaction.firstReadNanos.isEmpty()
                || transaction.begunInSpring
                || transaction.begunBySql
                || transaction.wrote
                || acting.isSharing()
                || exposed
                || !isInSpring()) {
            return false;
        }
        transaction.begunInSpring = true; // ask only once
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            ConnectionFence outer = resource instanceof ConnectionHolder holder ? find(holder.getConnection()) : null;
            for (; outer != null; outer = outer.inner) {
                if (outer == this) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean isInSpring() {
        return TransactionSynchronizationManager.isActualTransactionActive();
    }

    private boolean isReadOnly() {
        return readOnly || TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    private Progress progress(ConnectionLocks acting) {
        if (!transaction.empty && acting.endWithTransaction) {
            transaction.markRead(); // the fence's own statement will
        }
        return new Progress(transaction.empty, transaction.firstReadNanos);
    }

    private void share(ConnectionLocks acting, List<ThreadLease> leases) throws SQLException {
        if (!leases.isEmpty()) {
            acting.share(leases, progress(acting), isolation);
        }
    }

    /** Fails a statement that a manager's database cannot fence, if its leases require that. */
    private void reportRefusal(ConnectionLocks acting, boolean needsFence) throws SQLException {
        SQLException refusal = acting.refusal();
        String problem = refusal == null ? null : source.fences.report(source, refusal, needsFence);
        if (problem != null) {
            throw new SQLFeatureNotSupportedException(problem, refusal);
        }
    }

    /** Surrounds a write in auto-commit mode with a transaction, which is the only way to hold PostgreSQL's lock. */
    private @Nullable Object writeInTransaction(
            ConnectionLocks acting, SqlText sql, List<ThreadLease> leases, Statement statement, Call call)
            throws Throwable {
        int fetchSize = statement.getFetchSize();
        connection.setAutoCommit(false);
        try (AutoCloseable _ = () -> returnToAutoCommit(statement, fetchSize)) {
            statement.setFetchSize(0); // the driver would now use a cursor, which the commit closes
            fencing(() -> beforeStatement(acting, sql, leases, DriverTransaction.OPEN));
            return run(sql, call);
        }
    }

    /** Commits whatever the database has accepted, as it would have without the fence. After an error, that is nothing. */
    private void returnToAutoCommit(Statement statement, int fetchSize) throws SQLException {
        try {
            beforeCommit();
            connection.commit();
        } finally {
            end();
            if (!connection.isClosed()) {
                connection.setAutoCommit(true);
                statement.setFetchSize(fetchSize);
            }
        }
    }

    private @Nullable Object writeInSession(
            ConnectionLocks acting, SqlText sql, List<ThreadLease> leases, Statement statement, Call call)
            throws Throwable {
        fencing(() -> share(acting, leases));
        reportRefusal(acting, /* needsFence= */ true);
        boolean streams = false;
        try {
            Object result = run(sql, call);
            // While rows are on their way, the connection accepts no other statement.
            streams = (result instanceof ResultSet || Boolean.TRUE.equals(result)) && statement.getFetchSize() != 0;
            return result;
        } finally {
            if (!streams) {
                end();
            }
        }
    }

    /** Frees the locks of a write in auto-commit mode whose rows were streamed. */
    void afterClosingStatement() throws SQLException {
        if (locks != null && locks.isSharing() && !locks.endWithTransaction && !connection.isClosed()) {
            follow(locks);
        }
    }

    @Nullable
    Object commit(Call call) throws Throwable {
        try {
            beforeCommit();
            return call.run();
        } finally {
            end();
        }
    }

    private void beforeCommit() throws SQLException {
        if (transaction.empty && !exposed) {
            return;
        }
        List<ThreadLease> leases = isReadOnly() && !transaction.wrote ? new ArrayList<>() : source.fences.leases();
        leases.addAll(transaction.owed);
        if (transaction.wrote) {
            leases.addAll(ThreadLease.ofCommit());
        }
        try {
            ConnectionLocks acting = leases.isEmpty() ? null : locks();
            if (acting != null && follow(acting) == DriverTransaction.OPEN) {
                if (!transaction.empty || !acting.endWithTransaction) {
                    fencing(() -> share(acting, leases));
                    reportRefusal(acting, /* needsFence= */ true);
                }
            }
        } catch (SQLException | RuntimeException e) {
            discard(e);
            throw e;
        }
    }

    /** After a failed commit, Spring does not roll back, and its return to auto-commit mode would commit. */
    private void discard(Exception failure) {
        try {
            fencing(() -> {
                if (!connection.getAutoCommit()) {
                    connection.rollback();
                    return;
                }
                try (Statement statement = connection.createStatement()) {
                    statement.execute("ROLLBACK");
                }
            });
        } catch (SQLException broken) {
            failure.addSuppressed(broken);
        }
    }

    @Nullable
    Object rollback(Call call) throws Throwable {
        try {
            return call.run();
        } finally {
            end();
        }
    }

    /** PostgreSQL frees the locks that are younger than the savepoint, and undoes the writes that they have covered. */
    @Nullable
    Object rollbackToSavepoint(Call call) throws Throwable {
        try {
            return call.run();
        } finally {
            if (locks != null && locks.endWithTransaction) {
                locks.release();
            }
        }
    }

    @Nullable
    Object setAutoCommit(boolean on, Call call) throws Throwable {
        if (transaction.empty || on == connection.getAutoCommit()) {
            return call.run();
        }
        if (on) {
            return commit(call);
        }
        if (!transaction.begunBySql) {
            end();
        }
        return call.run();
    }

    /** This must not roll back: the connection may be a handle on somebody else's transaction. */
    void beforeClose() {
        if (last != null && locks != null && locks.isSharing() && !locks.endWithTransaction) {
            JdbcUtils.closeStatement(last); // an open stream would fail the release
        }
        end();
    }

    /** Forgets the transaction, and frees its locks. */
    private void end() {
        transaction = new Transaction();
        ConnectionLocks acting = locks;
        if (acting != null && acting.isSharing()) {
            ScopedValue.where(FENCING, true).run(acting::release);
        }
    }
}
