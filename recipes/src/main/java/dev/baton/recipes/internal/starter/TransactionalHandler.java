package dev.baton.recipes.internal.starter;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Implemented by a queue's item handler that runs database transactions, as the Spring Boot starter's listeners do. */
public interface TransactionalHandler {
    /**
     * Called on the thread that acknowledges an item.
     *
     * @return null if the thread is not in a transaction that works on the item. Otherwise, tells after the handler has
     *     ended whether that transaction has committed
     */
    @Nullable
    BooleanSupplier pendingCommit(Object item);
}
