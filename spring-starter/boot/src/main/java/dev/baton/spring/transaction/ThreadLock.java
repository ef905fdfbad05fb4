package dev.baton.spring.transaction;

import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A lock that a thread owns, as in the {@code LockRegistry}, and that its transactions can see. Requires spring-tx. */
public record ThreadLock(String path) {
    /** Returns how often this thread has locked it without unlocking, even if a release waits for a transaction. */
    public int holdCount() {
        return TransactionSynchronizationManager.getResource(this) instanceof Integer count ? count : 0;
    }

    /** Sets the count. Zero also stops the {@link LockCheck} that this lock owns. */
    public void setHoldCount(int count) {
        TransactionSynchronizationManager.unbindResourceIfPossible(this);
        if (count > 0) {
            TransactionSynchronizationManager.bindResource(this, count);
        } else {
            LockCheck.stop(this);
        }
    }

    static boolean isAnyHeld() {
        return TransactionSynchronizationManager.getResourceMap().keySet().stream()
                .anyMatch(ThreadLock.class::isInstance);
    }
}
