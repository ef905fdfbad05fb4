package dev.baton.spring.fence;

import dev.baton.client.error.RequestInterruptedException;
import dev.baton.recipes.FencedLease;
import dev.baton.spring.jdbc.ManagedDataSource;
import dev.baton.spring.transaction.Fence;
import dev.baton.spring.transaction.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** What both kinds of fence do for a JDBC or JPA transaction manager: find the connections, and undo a failed start. */
abstract sealed class ManagerFence implements Fence permits TableFence, DefaultFence {
    final AbstractPlatformTransactionManager manager;
    final DataSource source;

    ManagerFence(ManagedDataSource managed) {
        this.manager = managed.manager();
        this.source = managed.source();
    }

    /** Returns the leases of this thread that are to be fenced, outermost first. All threads lock in this order. */
    abstract List<FencedLease> leases();

    /** Fences off former holders, on connections that are not in a transaction. */
    abstract void takeOver(DataSource connections, List<FencedLease> leases, boolean readOnly) throws SQLException;

    /** Fences the transaction that has just begun on {@link #connection}. */
    abstract Raised raise(List<FencedLease> leases, boolean readOnly) throws SQLException;

    /** Returns the message for a failure. */
    String describe(SQLException failure, String leases) {
        // The fence is merely the first to use the database, so it meets an exhausted pool or a restart first.
        return "cannot begin a database transaction under " + leases + ": " + failure.getMessage();
    }

    /**
     * This applies to read-only transactions too, because a method may read in one transaction and write in the next, as
     * calls to a Spring Data repository do.
     */
    @Override
    public final void takeOver(TransactionExecution transaction) {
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
    public final Raised raise(DefaultTransactionStatus transaction) {
        List<FencedLease> leases = leases();
        try {
            return leases.isEmpty() ? Raised.NONE : translated(leases, () -> raise(leases, transaction.isReadOnly()));
        } catch (RuntimeException | Error e) {
            abort(transaction, e);
            throw e;
        }
    }

    /** Returns the connection of the current transaction. */
    final Connection connection() throws SQLException {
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
            throw new CannotCreateTransactionException(describe(e, nameOf(leases)), e);
        } catch (RequestInterruptedException e) {
            throw new CannotCreateTransactionException("interrupted while raising the fence of " + nameOf(leases), e);
        }
    }

    static String nameOf(List<FencedLease> leases) {
        int others = leases.size() - 1;
        return leases.get(others) + (others == 0 ? "" : " and " + others + " more");
    }
}
