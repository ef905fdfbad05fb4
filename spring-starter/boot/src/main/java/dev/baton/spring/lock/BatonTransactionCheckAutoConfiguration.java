package dev.baton.spring.lock;

import dev.baton.recipes.lock.Mutex;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Lazy;

/** Rejects a blocking lock acquisition inside a transaction that would commit only after the lock is released. */
@AutoConfiguration
@ConditionalOnClass(Mutex.class)
@Lazy(false) // the constructor must run even with lazy initialization
public final class BatonTransactionCheckAutoConfiguration {
    BatonTransactionCheckAutoConfiguration() {
        TransactionCheck.install();
    }
}
