package dev.baton.spring.transaction;

import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

/**
 * A transaction manager's part in the database fence, which the {@link TransactionGuard} calls for each new transaction.
 * The table works here. The default fence works on the connection, and only checks here that it is in place.
 */
public interface Fence {
    String ENABLED = "baton.fence.enabled";
    String FACTORY_BEAN_NAME = "batonTransactionFences";

    /** Fences off the previous holders of this thread's leases, before the transaction begins. */
    default void takeOver(TransactionExecution transaction) {}

    /** Fences a transaction that has just begun. If that fails, it rolls the transaction back. */
    default Raised raise(DefaultTransactionStatus transaction) {
        return Raised.NONE;
    }

    /** Returns whether {@code @LeaderOnly} is refused in a transaction that began outside the leadership. */
    default boolean refusesLateLeader() {
        return false;
    }

    /** The fence in one transaction. */
    interface Raised {
        Raised NONE = new Raised() {};

        /** Throws if the transaction must not commit. */
        default void beforeCommit() {}
    }

    /** Provides the fences. There is a bean only with spring-jdbc. */
    @FunctionalInterface
    interface Factory {
        /** Returns the fence for the manager with this bean name, or null if it is not to be fenced. */
        @Nullable
        Fence fenceOf(TransactionManager manager, String name);

        /** Checks the configuration and prepares the tables, once all singletons exist. */
        default void initialize() {}

        /** Notes that a method relies on the fence, so that a database without one fails the startup. */
        default void require() {}
    }
}
