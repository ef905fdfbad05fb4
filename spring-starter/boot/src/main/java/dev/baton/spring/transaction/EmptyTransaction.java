package dev.baton.spring.transaction;

import dev.baton.spring.intercept.LeaseScope;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The scope of {@code NOT_SUPPORTED} or {@code SUPPORTS}. It has no transaction, but Spring shares one entity manager
 * throughout it, so a query under a lock would return the entities that the caller had loaded before the lock.
 */
public final class EmptyTransaction {
    private EmptyTransaction() {}

    /** Runs the body outside this thread's scope, if there is one. A new transaction suspends it in the same way. */
    public static @Nullable Object runOutside(LeaseScope.Call body) throws Throwable {
        if (!Transactions.areAvailable()
                || !TransactionSynchronizationManager.isSynchronizationActive()
                || TransactionSynchronizationManager.isActualTransactionActive()) {
            return body.run();
        }
        List<TransactionSynchronization> callbacks = TransactionSynchronizationManager.getSynchronizations();
        callbacks.forEach(TransactionSynchronization::suspend);
        TransactionSynchronizationManager.clearSynchronization();
        try {
            return body.run();
        } finally {
            TransactionSynchronizationManager.initSynchronization();
            callbacks.forEach(TransactionSynchronization::resume);
            callbacks.forEach(TransactionSynchronizationManager::registerSynchronization);
        }
    }
}
