package dev.baton.spring.fence;

import dev.baton.client.error.RequestInterruptedException;
import dev.baton.recipes.FencedLease;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.transaction.Fence;
import dev.baton.spring.transaction.TrackedTransaction;
import dev.baton.spring.transaction.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Fences each new transaction with all leases that the current thread holds. */
final class TransactionFence implements Fence {
    private final AbstractPlatformTransactionManager manager;
    private final FenceTable table;

    TransactionFence(AbstractPlatformTransactionManager manager, FenceTable table) {
        this.manager = manager;
        this.table = table;
    }

    /**
     * Fences off previous holders in a separate transaction. This applies to read-only transactions too, because a
     * method may read in one transaction and write in the next, as calls to a Spring Data repository do.
     */
    @Override
    public void takeOver(TransactionExecution transaction) {
        List<FencedLease> leases = leases();
        if (leases.isEmpty()) {
            return;
        }
        OpenEntityManager open = Transactions.hasJpa() ? OpenEntityManager.find(manager) : null;
        try {
            forEachLease(leases, lease -> {
                DataSource connections = open == null ? table.source : open.connectionOr(table.source);
                table.takeOver(lease, connections);
                int nesting = nesting(lease);
                if (nesting > 0 && !transaction.isReadOnly()) {
                    table.fence.prepareNested(connections, lease, nesting);
                }
            });
        } catch (RuntimeException e) {
            if (open != null) {
                open.discardChanges();
            }
            throw e;
        }
    }

    @Override
    public void raise(DefaultTransactionStatus transaction) {
        try {
            forEachLease(leases(), lease -> table.fence.raise(connection(), lease, nesting(lease)));
        } catch (RuntimeException | Error e) {
            abort(transaction, e);
            throw e;
        }
    }

    /** Returns the leases of this thread, outermost first. All threads lock the fence table's rows in this order. */
    private static List<FencedLease> leases() {
        return LeaseScope.leases(LeaseScope.current());
    }

    /** Returns how many other transactions of this thread have locked a row of the lease in the same table. */
    private int nesting(FencedLease lease) {
        return (int) TrackedTransaction.all().stream()
                .filter(outer -> outer.beganUnder(lease)
                        && outer.fence() instanceof TransactionFence other
                        && other.table.sharesRowsWith(table, lease))
                .count();
    }

    private Connection connection() {
        if (TransactionSynchronizationManager.getResource(table.source) instanceof ConnectionHolder holder) {
            return holder.getConnection();
        }
        throw new CannotCreateTransactionException(
                "cannot fence the transaction, because " + manager.getClass().getName()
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
                    /* readOnly= */ false,
                    status.isDebug(),
                    /* suspendedResources= */ null));
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    @FunctionalInterface
    private interface Step {
        void run(FencedLease lease) throws SQLException;
    }

    private void forEachLease(List<FencedLease> leases, Step step) {
        for (FencedLease lease : leases) {
            try {
                step.run(lease);
            } catch (SQLException e) {
                throw new CannotCreateTransactionException(describe(e, lease), e);
            } catch (RequestInterruptedException e) {
                throw new CannotCreateTransactionException("interrupted while raising the fence of " + lease, e);
            }
        }
    }

    private String describe(SQLException failure, FencedLease lease) {
        if (!isStatementTimeout(failure)) {
            // The fence is merely the first to use the database, so it meets an exhausted pool or a restart first.
            return "cannot begin a database transaction under " + lease + ": " + failure.getMessage();
        }
        return "cannot raise the fence of " + lease + " in the table " + table.schema + ": " + failure.getMessage()
                + ". Look for another open transaction under this lock: a paused holder's, another thread's, or an"
                + " outer one on another connection pool";
    }

    private static boolean isStatementTimeout(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        // Class 08 is for connection errors, which include a login timeout.
        return (failure instanceof SQLTimeoutException && !state.startsWith("08"))
                || state.equals("57014") // PostgreSQL's query_canceled
                || state.equals("55P03") // PostgreSQL's lock_not_available
                || failure.getErrorCode() == 1205; // MySQL's ER_LOCK_WAIT_TIMEOUT
    }
}
