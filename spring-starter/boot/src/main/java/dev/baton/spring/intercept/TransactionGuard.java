package dev.baton.spring.intercept;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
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
        List<LeaseScope> scopes = new ArrayList<>();
        for (LeaseScope scope = LeaseScope.current(); scope != null; scope = scope.outer()) {
            scopes.add(scope);
        }
        if (!scopes.isEmpty()) {
            TransactionSynchronizationManager.registerSynchronization(new CommitCheck(transaction, scopes));
        }
    }

    private record CommitCheck(TransactionExecution transaction, List<LeaseScope> scopes)
            implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean readOnly) {
            requireHeld();
            if (!readOnly && transaction.isNewTransaction() && transaction instanceof TransactionStatus status) {
                // JPA would send its updates only after this check, and they can take longer than the whole method.
                status.flush();
                requireHeld();
            }
        }

        private void requireHeld() {
            scopes.forEach(scope -> scope.lease().requireHeld());
        }

        @Override
        public void afterCommit() {
            for (LeaseScope scope : scopes) {
                if (scope.holder() != null) {
                    scope.holder().committed();
                }
            }
        }
    }
}
