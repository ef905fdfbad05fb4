package dev.baton.spring.lock;

import dev.baton.recipes.internal.hook.BlockingLockHook;
import dev.baton.spring.intercept.Transactions;

/**
 * Rejects acquiring a lock that would be released before the current transaction commits, since the next holder would
 * not see the changes.
 *
 * <p>Read-only transactions are exempt. So is the transaction that Spring starts for a test method and rolls back,
 * because the code under test often manages its own transactions correctly.
 */
public final class TransactionCheck {
    /** Set while this thread acquires a registry lock, which is released only after the transaction. */
    private static final ThreadLocal<Boolean> SUSPENDED = new ThreadLocal<>();

    private TransactionCheck() {}

    /**
     * Suspends the check for this thread until the result is closed, for callers that release the lock after the
     * transaction in another way.
     */
    public static Suspension suspend() {
        SUSPENDED.set(true);
        return SUSPENDED::remove;
    }

    /** A suspension of the check, which lasts until it is closed. */
    public interface Suspension extends AutoCloseable {
        @Override
        void close();
    }

    /** Installs the check for every blocking lock acquisition in this process. */
    static void install() {
        BlockingLockHook.set(TransactionCheck::check);
    }

    private static void check(String path) {
        if (SUSPENDED.get() == null && Transactions.isBeforeCommit()) {
            throw new IllegalStateException("the lock " + path
                    + " would be released before the current transaction commits, and its next holder would not see the"
                    + " changes. Acquire the lock first, and begin the transaction while holding it."
                    + " Alternatively, use a LockRegistry lock, which is released only after the transaction"
                    + " completes");
        }
    }
}
