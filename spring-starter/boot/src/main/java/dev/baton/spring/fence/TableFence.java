package dev.baton.spring.fence;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.bindings.jdbc.internal.databases.SqlErrors;
import dev.baton.bindings.jdbc.internal.fence.AdvisoryFence;
import dev.baton.client.error.RequestInterruptedException;
import dev.baton.recipes.FencedLease;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.jdbc.ManagedDataSource;
import dev.baton.spring.transaction.Fence;
import dev.baton.spring.transaction.TrackedTransaction;
import dev.baton.spring.transaction.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Fences each new transaction in the fence table, with all leases that the current thread holds. */
final class TableFence implements Fence {
    private final AbstractPlatformTransactionManager manager;
    private final DataSource source;
    private final FenceTable table;

    TableFence(ManagedDataSource managed, FenceTable table) {
        this.manager = managed.manager();
        this.source = managed.source();
        this.table = table;
    }

    /** Returns the leases of this thread, outermost first. All threads lock in this order. */
    private static List<FencedLease> leases() {
        return LeaseScope.leases(LeaseScope.current());
    }

    /**
     * This applies to read-only transactions too, because a method may read in one transaction and write in the next, as
     * calls to a Spring Data repository do.
     */
    @Override
    public void takeOver(TransactionExecution transaction) {
        List<FencedLease> leases = leases();
        if (leases.isEmpty()) {
            return;
        }
        OpenEntityManager open = Transactions.hasJpa() ? OpenEntityManager.find(manager) : null;
        try {
            translated(leases, () -> {
                takeOver(open == null ? source : open.connectionOr(source), leases, transaction.isReadOnly());
                return Raised.NONE;
            });
        } catch (RuntimeException e) {
            if (open != null) {
                open.discardChanges();
            }
            throw e;
        }
    }

    @Override
    public Raised raise(DefaultTransactionStatus transaction) {
        List<FencedLease> leases = leases();
        try {
            return leases.isEmpty() ? Raised.NONE : translated(leases, () -> raise(leases, transaction.isReadOnly()));
        } catch (RuntimeException | Error e) {
            abort(transaction, e);
            throw e;
        }
    }

    /** Returns the connection of the current transaction. */
    private Connection connection() throws SQLException {
        if (TransactionSynchronizationManager.getResource(source) instanceof ConnectionHolder holder) {
            return holder.getConnection();
        }
        throw new SQLFeatureNotSupportedException(manager.getClass().getName()
                + " does not expose its JDBC connection. Configure the JpaDialect of your JPA provider");
    }

    /**
     * Rolls back a transaction that could not be fenced, because Spring does not roll back when a listener throws.
     * Spring does resume any suspended outer transaction, so the status passed to the rollback leaves that transaction
     * out.
     */
    private void abort(DefaultTransactionStatus status, Throwable failure) {
        try {
            manager.rollback(new DefaultTransactionStatus(
                    status.getTransactionName(),
                    status.getTransaction(),
                    /* newTransaction= */ true,
                    status.isNewSynchronization(),
                    /* nested= */ false,
                    status.isReadOnly(),
                    status.isDebug(),
                    /* suspendedResources= */ null));
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    @FunctionalInterface
    private interface Step {
        Raised run() throws SQLException;
    }

    private Raised translated(List<FencedLease> leases, Step step) {
        try {
            return step.run();
        } catch (SQLException e) {
            throw new CannotCreateTransactionException(describe(e, AdvisoryFence.nameOf(leases)), e);
        } catch (RequestInterruptedException e) {
            throw new CannotCreateTransactionException(
                    "interrupted while raising the fence of " + AdvisoryFence.nameOf(leases), e);
        }
    }

    /** Fences off former holders, on connections that are not in a transaction. */
    private void takeOver(DataSource connections, List<FencedLease> leases, boolean readOnly) throws SQLException {
        // The connection may lead to another primary of the same database, where a takeover would abort the outer
        // transaction.
        List<FencedLease> fresh = new ArrayList<>(leases);
        fresh.removeIf(lease -> outerTables(lease).anyMatch(table::equals));
        table.takeOver(fresh, connections);
        for (FencedLease lease : leases) {
            int nesting = nesting(lease);
            if (nesting > 0 && !readOnly) {
                table.fence.prepareNested(connections, lease, nesting);
            }
        }
    }

    private Raised raise(List<FencedLease> leases, boolean readOnly) throws SQLException {
        if (readOnly) {
            return Raised.NONE;
        }
        Connection connection = connection();
        List<Row> rows =
                leases.stream().map(lease -> new Row(lease, nesting(lease))).toList();
        for (Row row : rows) {
            table.fence.raise(connection, row.lease(), row.nesting());
        }
        return new LockedRows(table.fence, connection, rows);
    }

    private record Row(FencedLease lease, int nesting) {}

    private record LockedRows(JdbcFence fence, Connection connection, List<Row> rows) implements Raised {
        @Override
        public void beforeCommit() {
            for (Row row : rows) {
                try {
                    fence.checkBeforeCommit(connection, row.lease(), row.nesting());
                } catch (SQLException e) {
                    // Spring would not roll back after a TransactionException.
                    throw new UncategorizedSQLException("checking the fence of " + row.lease(), null, e);
                }
            }
        }
    }

    /** Returns how many other transactions of this thread have locked a row of the lease in the same table. */
    private int nesting(FencedLease lease) {
        return (int) outerTables(lease)
                .filter(other -> other.sharesRowsWith(table, lease))
                .count();
    }

    /** Returns the table of each of this thread's transactions that has locked a row of the lease. */
    private static Stream<FenceTable> outerTables(FencedLease lease) {
        return TrackedTransaction.all().stream()
                .filter(outer -> outer.beganUnder(lease))
                .flatMap(outer -> outer.fence() instanceof TableFence other ? Stream.of(other.table) : Stream.empty());
    }

    @Override
    public boolean refusesLateLeader() {
        return true;
    }

    private String describe(SQLException failure, String leases) {
        if (!SqlErrors.isTimeout(failure)) {
            // The fence is merely the first to use the database, so it meets an exhausted pool or a restart first.
            return "cannot begin a database transaction under " + leases + ": " + failure.getMessage();
        }
        return "cannot raise the fence of " + leases + " in the table " + table.schema + ": " + failure.getMessage()
                + ". Look for another open transaction under this lock: a paused holder's, another thread's, or an"
                + " outer one on another connection pool";
    }
}
