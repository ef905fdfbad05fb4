package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.spring.transaction.TransactionState;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;

/**
 * Makes the application's client beans reject a lock that would be released before the current transaction commits,
 * since the next holder would not see the changes. See {@link TransactionState}.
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
        TransactionState state = TransactionState.outsideTests();
        if (state == TransactionState.ENDED) {
            throw state.refusal("the lock " + path);
        }
        if (state == TransactionState.OPEN) {
            throw new IllegalStateException("the lock " + path
                    + " would be released before the current transaction commits, and its next holder would not see the"
                    + " changes. Acquire the lock first, and begin the transaction while holding it."
                    + " Alternatively, use a LockRegistry lock, which is released only after the transaction"
                    + " completes");
        }
    }
}
