package dev.baton.bindings.jdbc.internal.fence;

import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Outcome;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Reply;
import dev.baton.bindings.jdbc.internal.databases.NetworkTimeout;
import dev.baton.bindings.jdbc.internal.databases.SqlAction;
import dev.baton.client.internal.Arguments;
import dev.baton.recipes.DistributedLease;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.LockLostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps former lock holders out of PostgreSQL, MySQL or MariaDB, without storing anything. This is the starter's default
 * fence. It uses a lock of the database, whose key is a hash of the recipe's {@linkplain ExclusiveHold#serverPath()
 * path}. Thread-safe.
 *
 * <ol>
 *   <li>Before its first statement on a database, a lease {@linkplain #pass passes} through that lock in exclusive
 *       mode.
 *   <li>Before its commit at the latest, each transaction that may write checks its lease, {@linkplain #share shares}
 *       the lock until it ends, and checks the lease again.
 *   <li>If the database's clock suggests that ours has stopped, the ensemble does the second check.
 *   <li>A holder ends the sessions that block it once it has waited too long, or once they have been idle for a
 *       session timeout.
 * </ol>
 *
 * <h2>Why no update is lost</h2>
 *
 * <p>Let T be a transaction of a former holder that commits. Its second check succeeded, so it had the shared lock before
 * the successor was admitted, and thus before the successor's pass began. The pass cannot end while T has that lock.
 * So T has ended before the successor reads. The argument is about one running database, which is why a pass counts
 * only for the {@link DatabaseId} that has answered it, and a pass through a replica not for its primary.
 *
 * <p>The first check is for progress. Without it, a former holder's nested transaction would wait behind the successor's
 * pass, which waits for the outer transaction.
 *
 * <p>The second check is only as good as the lease, which is measured on this machine's clock. That stands still in a
 * paused virtual machine. So the statement that takes the lock also reads the database's clock; see
 * {@link DatabaseClock}. A stop after that statement does no harm, because the successor waits. A lease can also be wrong
 * for the {@linkplain DistributedLease reasons} that involve no clock, or if the database was paused too. Only
 * {@code JdbcFence} covers those, and several primaries.
 *
 * <h2>Why no rightful transaction is ended</h2>
 *
 * <p>The blockers are listed first, and then the ensemble confirms this holder. No later holder had been admitted when the
 * list was made, so it has only former holders, and this lease's own transactions, which are spared. The statement that
 * ends a session checks that it is still in the listed transaction, however long this thread has paused meanwhile.
 */
public final class AdvisoryFence {
    /** Allows for the statement that is running when a wait reaches the timeout. */
    private static final Duration NETWORK_MARGIN = Duration.ofSeconds(5);

    private final Supplier<Duration> sessionTimeout;
    private final Duration timeout;
    private final boolean endsSessions;

    /** The clocks of the servers whose locks are known to work, by their identity without the catalog. */
    private final Map<List<String>, DatabaseClock> clocks = new ConcurrentHashMap<>();

    /** The classes of the connections that have refused several statements in one text. */
    final Set<Class<?>> filtered = ConcurrentHashMap.newKeySet();

    /** The locks of one transaction. */
    public interface Share {
        /** Returns whether taking them has fixed the transaction's snapshot. A separate {@link #pass} is then faster. */
        boolean tookSnapshot();

        /**
         * Call this after the commit or the rollback, and before the connection returns to its pool. It throws nothing,
         * and has no effect the second time.
         */
        void release();
    }

    /**
     * Creates a fence without connecting to a database.
     *
     * @param sessionTimeout returns that of the client whose leases are fenced
     * @param timeout how long a call waits for other transactions; between one second and one day
     * @param endsSessions whether to end the sessions of former holders
     */
    public AdvisoryFence(Supplier<Duration> sessionTimeout, Duration timeout, boolean endsSessions) {
        Arguments.between("timeout", timeout, Duration.ofSeconds(1), Duration.ofDays(1));
        this.sessionTimeout = sessionTimeout;
        this.timeout = timeout;
        this.endsSessions = endsSessions;
    }

    /**
     * Checks that a database can be fenced, and reads its clock.
     *
     * @param connection is not in a transaction of the application
     * @param beforeAnyLease returns whether the application is still starting, and so has held no lease
     * @throws SQLFeatureNotSupportedException if it cannot be fenced
     */
    public void check(Connection connection, BooleanSupplier beforeAnyLease) throws SQLException {
        limited(connection, () -> {
            DatabaseLocks locks = DatabaseLocks.of(connection, /* afresh= */ true, /* empty= */ true);
            Reply reply = locks.probe();
            if (reply.outcome() == Outcome.GRANTED && beforeAnyLease.getAsBoolean()) {
                clocks.putIfAbsent(serverOf(locks), DatabaseClock.beforeAnyLease(reply.clock()));
            }
        });
    }

    /**
     * Waits for the transactions of former holders, unless the leases have already passed on this database. An empty
     * transaction stays empty.
     *
     * @param leases outermost first
     * @throws LockLostException if a lease that has to pass is not held
     * @throws SQLFeatureNotSupportedException if the database cannot be fenced
     * @throws SQLTimeoutException if a transaction is still in the way after the timeout
     * @throws SQLTransactionRollbackException if the transaction's snapshot is too old
     */
    public void pass(Connection connection, List<? extends DistributedLease> leases, Progress progress)
            throws SQLException {
        limited(connection, () -> new FenceCall(this, connection, leases, progress).run(/* shares= */ false));
    }

    /**
     * Fences a transaction, after a {@link #pass} if one is due. It throws like that method, and also if a lease that has
     * passed is not held.
     *
     * @param connection may be in auto-commit mode if the database's locks belong to the session
     */
    public Share share(Connection connection, List<? extends DistributedLease> leases, Progress progress)
            throws SQLException {
        FenceCall call = new FenceCall(this, connection, leases, progress);
        try {
            limited(connection, () -> call.run(/* shares= */ true));
        } catch (Throwable failure) {
            call.release();
            throw failure;
        }
        return call;
    }

    /** Names the innermost of some leases, for a message. */
    public static String nameOf(List<? extends DistributedLease> leases) {
        return leases.getLast() + (leases.size() == 1 ? "" : " and " + (leases.size() - 1) + " more");
    }

    private void limited(Connection connection, SqlAction action) throws SQLException {
        NetworkTimeout.run(connection, timeout.plus(NETWORK_MARGIN), same -> action.run());
    }

    Duration sessionTimeout() {
        return sessionTimeout.get();
    }

    FenceWait newWait(List<? extends DistributedLease> leases) {
        return new FenceWait(leases, timeout, endsSessions ? sessionTimeout() : null);
    }

    /** Returns the clock of a database, after checking once that its locks work. Null if the connection has moved. */
    @Nullable
    DatabaseClock clockOf(DatabaseLocks locks) throws SQLException {
        DatabaseClock known = clocks.get(serverOf(locks));
        if (known != null) {
            return known;
        }
        Reply reply = locks.probe();
        return reply.outcome() == Outcome.ELSEWHERE
                ? null
                : clocks.computeIfAbsent(
                        serverOf(locks), server -> DatabaseClock.inDoubt(reply.clock(), sessionTimeout()));
    }

    private static List<String> serverOf(DatabaseLocks locks) {
        return List.of(locks.database.server(), locks.database.start());
    }
}
