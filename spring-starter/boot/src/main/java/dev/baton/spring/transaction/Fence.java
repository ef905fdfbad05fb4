package dev.baton.spring.transaction;

import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** The database fence of one transaction manager, which the {@link TransactionGuard} calls for each new transaction. */
public interface Fence {
    String ENABLED = "baton.fence.enabled";
    String FACTORY_BEAN_NAME = "batonTransactionFences";

    /** Fences off the previous holders of this thread's leases, before the transaction begins. */
    void takeOver(TransactionExecution transaction);

    /** Checks the tokens in a transaction that has just begun. If that fails, it rolls the transaction back. */
    void raise(DefaultTransactionStatus transaction);

    /** Provides the fences. There is a bean only if the fence is enabled. */
    interface Factory {
        /** Returns the fence for the manager with this bean name, or null if it is not to be fenced. */
        @Nullable
        Fence fenceOf(TransactionManager manager, String name);

        /** Checks the configuration and prepares the tables, once all singletons exist. */
        void initialize();
    }
}
