package dev.baton.spring.lock;

import dev.baton.recipes.lock.Mutex;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Lazy;

/** Makes the locks of this process refuse transactions that commit after their release, see {@link TransactionCheck}. */
@AutoConfiguration
@ConditionalOnClass(Mutex.class)
@Lazy(false) // the constructor must run, also with lazy initialisation
public final class BatonTransactionCheckAutoConfiguration {
    BatonTransactionCheckAutoConfiguration() {
        TransactionCheck.install();
    }
}
