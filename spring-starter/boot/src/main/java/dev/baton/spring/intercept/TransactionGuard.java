package dev.baton.spring.intercept;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Prevents a transaction from committing unless the client can prove that it still holds the leases of the annotated
 * methods on this thread. Registers itself with all transaction managers.
 */
final class TransactionGuard implements BeanPostProcessor, TransactionExecutionListener {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ConfigurableTransactionManager manager) {
            manager.addListener(this);
        }
        return bean;
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        if (failure != null || !TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        for (LeaseScope scope = LeaseScope.current(); scope != null; scope = scope.outer()) {
            TransactionSynchronizationManager.registerSynchronization(new CommitCheck(scope));
        }
    }

    private record CommitCheck(LeaseScope scope) implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean readOnly) {
            scope.lease().requireHeld();
        }

        @Override
        public void afterCommit() {
            if (scope.holder() != null) {
                scope.holder().committed();
            }
        }
    }
}
