package dev.baton.spring.lock;

import dev.baton.recipes.lock.Mutex;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Lazy;

/** Refuses a blocking acquisition of a lock in a transaction that commits only after the release. */
@AutoConfiguration
@ConditionalOnClass(Mutex.class)
@Lazy(false) // the constructor must run, also with lazy initialisation
public final class BatonTransactionCheckAutoConfiguration {
    BatonTransactionCheckAutoConfiguration() {
        TransactionCheck.install();
    }
}
