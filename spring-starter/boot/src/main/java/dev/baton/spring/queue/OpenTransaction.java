package dev.baton.spring.queue;

import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A transaction on a data source that has begun and not yet committed or rolled back. Confined to its thread.
 *
 * <p>Spring cannot tell whether there is one. It also binds a connection to the thread during the transactions of other
 * resources, and in the callbacks after a commit, where nothing would commit a row.
 */
final class OpenTransaction implements TransactionSynchronization {
    /** The key of this thread-bound resource. Spring unbinds it from the data source to suspend the transaction. */
    private final Object connectionHolder;

    private Runnable afterCommit = () -> {};

    /** Tracks the transactions of one transaction manager. */
    record Tracker(DataSource source) implements TransactionExecutionListener {
        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
            Object holder = TransactionSynchronizationManager.getResource(source);
            if (beginFailure == null
                    && transaction.isNewTransaction()
                    && holder != null
                    && TransactionSynchronizationManager.isSynchronizationActive()) {
                OpenTransaction open = new OpenTransaction(holder);
                TransactionSynchronizationManager.bindResource(holder, open);
                TransactionSynchronizationManager.registerSynchronization(open);
            }
        }
    }

    private OpenTransaction(Object connectionHolder) {
        this.connectionHolder = connectionHolder;
    }

    /** Returns this thread's open transaction on a data source, or null. */
    static @Nullable OpenTransaction on(DataSource source) {
        Object holder = TransactionSynchronizationManager.getResource(source);
        return holder == null ? null : (OpenTransaction) TransactionSynchronizationManager.getResource(holder);
    }

    /** Returns whether this thread is in a transaction of another resource than the data source. */
    static boolean isElsewhere(DataSource source) {
        Object holder = TransactionSynchronizationManager.getResource(source);
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .noneMatch(
                                callback -> callback instanceof OpenTransaction own && own.connectionHolder == holder);
    }

    /** Sets the action to run if the transaction commits. */
    void runAfterCommit(Runnable action) {
        afterCommit = action;
    }

    /** Goes first, so that the application's callbacks find the transaction ended. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCommit() {
        TransactionSynchronizationManager.unbindResourceIfPossible(connectionHolder);
        afterCommit.run();
    }

    @Override
    public void afterCompletion(int status) {
        TransactionSynchronizationManager.unbindResourceIfPossible(connectionHolder);
    }
}
