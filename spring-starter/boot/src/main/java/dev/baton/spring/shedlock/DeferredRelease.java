package dev.baton.spring.shedlock;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Releases a lock after the current transaction. Requires spring-tx.
 *
 * @param release must be idempotent
 */
record DeferredRelease(String path, Runnable release) implements TransactionSynchronization {
    static void register(String path, Runnable release) {
        TransactionSynchronizationManager.registerSynchronization(new DeferredRelease(path, release));
    }

    /** Releases the lock at a path if only the current transaction still keeps it. */
    static void runNow(String path) {
        for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
            if (callback instanceof DeferredRelease deferred && deferred.path.equals(path)) {
                deferred.release.run();
            }
        }
    }

    @Override
    public void afterCompletion(int status) {
        release.run();
    }
}
