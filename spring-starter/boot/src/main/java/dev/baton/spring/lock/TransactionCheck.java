package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.spring.intercept.Transactions;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;

/**
 * Makes the application's client beans reject a lock that would be released before the current transaction commits,
 * since the next holder would not see the changes.
 *
 * <p>Read-only transactions are exempt. So is the transaction that Spring starts for a test method and rolls back,
 * because the code under test often manages its own transactions correctly.
 */
final class TransactionCheck implements BeanPostProcessor, PriorityOrdered {
    /** Spring creates this processor first, so that it also sees a client that other post-processors depend on. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        // The state of a mock is null.
        if (bean instanceof BatonClient client && client.state() != null) {
            RecipeContext.of(client).setLockCheck(TransactionCheck::check);
        }
        return bean;
    }

    private static void check(String path) {
        if (Transactions.isBeforeCommit()) {
            throw new IllegalStateException("the lock " + path
                    + " would be released before the current transaction commits, and its next holder would not see the"
                    + " changes. Acquire the lock first, and begin the transaction while holding it."
                    + " Alternatively, use a LockRegistry lock, which is released only after the transaction"
                    + " completes");
        }
    }
}
